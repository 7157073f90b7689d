#!/usr/bin/env bash
# Shows with curl alone that MinIO answers NoSuchKey for an existing object when a node sees only two drives, and they disagree.
# usage: bench/minio-missing-object.sh [IMAGE]; the default is the image of `ordeal run minio`. Exits with 0 if the bug shows.
set -euo pipefail
image=${1:-$(docker images --quiet ordeal/minio | head -1)}
name=minio-missing-$$
trap 'docker rm --force "$name"-{1..4} >/dev/null; docker network rm "$name" >/dev/null' EXIT
docker network create --internal --subnet 10.99.8.0/24 "$name" >/dev/null
for n in 1 2 3 4; do
  docker create --name "$name-$n" --network "$name" --ip "10.99.8.1$n" --entrypoint minio \
    -e MINIO_ROOT_USER=tester -e MINIO_ROOT_PASSWORD=test-secret -e MINIO_UPDATE=off -e MINIO_CALLHOME_ENABLE=off \
    -e MINIO_BROWSER=off -e MINIO_CI_CD=on "$image" server 'http://10.99.8.1{1...4}/drive' >/dev/null
done

start() { docker start "$name-$1" >/dev/null; }
stop() { docker kill "$name-$1" >/dev/null; }

# usage: s3 NODE PATH [FLAGS...]
s3() {
  curl --silent --noproxy '*' --max-time 10 --aws-sigv4 aws:amz:us-east-1:s3 --user tester:test-secret \
    --header x-amz-content-sha256:UNSIGNED-PAYLOAD "${@:3}" "http://10.99.8.1$1:9000/$2"
}

eventually() {
  s3 "$@" --fail --retry 40 --retry-delay 1 --retry-all-errors || { docker logs --tail 20 "$name-$1" >&2; exit 2; }
}

all_drives_online() {
  for n in 1 2 3 4; do eventually $n 'minio/health/cluster?maintenance=true'; done
}

for n in 1 2 3 4; do start $n; done
all_drives_online
eventually 1 bucket -X PUT
eventually 1 bucket/key -X PUT --data old
stop 1
eventually 4 bucket/key -X PUT --data new
# Node 4 remembers, in memory, that drive 1 needs repair.
stop 4
start 1
eventually 1 minio/health/cluster
stop 3
answer=$(s3 1 bucket/key --write-out ' HTTP %{http_code}')
echo "with drives 1 and 2: $answer"
start 3
start 4
echo "with all drives: $(eventually 1 bucket/key)"
[[ $answer == *NoSuchKey* ]]
