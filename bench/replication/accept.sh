#!/bin/bash
# Finds and accepts `lease-read`. The gates of the unchanged store must then pass, and one with a bug that loses writes must fail.
# Two gates run at once.
#
#     bench/replication/accept.sh NEW_FOLDER [GATES]
set -eu

root=$(cd "$(dirname "$0")/../.." && pwd)
mkdir "${1:?name a new folder}"
cd "$1"

# usage: step NAME ARGUMENTS OF ORDEAL...
step() {
  local began=$SECONDS status=0
  node "$root/dist/ordeal.js" "${@:2}" >"$1.txt" 2>&1 || status=$?
  echo "$1: exit code $status after $((SECONDS - began)) s"
}

sed 's/MUTANT: none/MUTANT: lease-read/' "$root/bench/replication/raft/ordeal.yaml" >ordeal.yaml
echo 'profiles: {gate: {fault: elections, time-limit: 15s, alongside: [write-once]}}' >>ordeal.yaml
step audit audit --fault elections --for 3m --bail --seed 1
step accept accept --budget 150s
for first in 1 2; do
  for seed in $(seq "$first" 2 "${2:-10}"); do step "gate-$seed" run --profile gate --seed "$seed" --out "gate-$seed"; done &
done
wait
sed -i 's/MUTANT: lease-read/&, DROPS_WRITES: "yes"/' ordeal.yaml
step second-bug run --profile gate --seed 11
