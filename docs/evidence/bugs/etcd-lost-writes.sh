#!/usr/bin/env bash
# An etcd member loses writes permanently if its power fails just after it has applied a snapshot. All settings are defaults.
# Needs etcd 3.6, etcdctl and curl. Exits with 0 if the bug shows, and with 1 if it does not.
. "$(dirname "$0")/power.sh"

# usage: start MEMBER FOLDER
start() {
  local client=http://127.0.0.$1:2379 peer=http://127.0.0.$1:2380
  etcd --name "n$1" --data-dir "$2/n$1" --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster n1=http://127.0.0.1:2380,n2=http://127.0.0.2:2380,n3=http://127.0.0.3:2380 >>"n$1.log" 2>&1 &
  pid=$!
}
on() { etcdctl --endpoints "127.0.0.$1:2379" "${@:2}"; }
write() { curl --no-progress-meter --noproxy '*' --parallel --data '{"key":"eA=="}' "127.0.0.1:2379/v3/kv/put?[1-$1]" >/dev/null; }

mkdir others
mount -t tmpfs tmpfs others
start 1 others
start 2 others
eventually on 1 put colour old
start 3 disk

# A commit of ext4's journal can save the rename in time.
for attempt in 1 2 3; do
  # For 30 s after sending a snapshot, the leader does not compact its log.
  ((attempt == 1)) || sleep 30
  eventually on 3 put colour old
  write 200
  kill $pid
  wait $pid || true
  eventually on 1 put colour new
  # The leader keeps 5,000 entries for slow followers, so n3 will need a snapshot.
  write 5500
  : >n3.log
  start 3 disk
  eventually grep 'closed old backend file' n3.log
  cut_power $pid
  start 3 disk
  eventually on 3 put other key
  for n in 1 2 3; do echo "attempt $attempt: a linearizable read on n$n returns $(on $n get colour --print-value-only)"; done
  [ "$(on 3 get colour --print-value-only)" != old ] || exit 0
done
exit 1
