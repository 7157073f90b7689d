/**
 * The shell script that starts a sentinel. The container gets it as a file, so that it also runs in images of others.
 *
 * A sentinel looks for replicas when it starts, and then every ten seconds. So on the first start, the script waits
 * until the primary has all its replicas. After a restart, the sentinel knows them from its own file (`sentinel myid`),
 * and another node may be the primary, so the script does not wait.
 *
 * Arguments: the file of the sentinel, the address and port of the first primary, the number of replicas.
 */
export const startSentinel = `set -eu
file=$1 primary=$2 port=$3 replicas=$4
if ! grep -q '^sentinel myid' "$file"; then
  attempts=0
  until timeout 1 redis-cli -h "$primary" -p "$port" info replication 2>&1 | grep -q "^connected_slaves:$replicas"; do
    attempts=$((attempts + 1))
    if [ "$attempts" -ge 100 ]; then
      echo "start-sentinel: $primary does not have $replicas replicas yet; starting anyway" >&2
      break
    fi
    sleep 0.1
  done
fi
exec redis-sentinel "$file"
`;
