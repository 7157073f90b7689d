#!/bin/bash
# Shows, without ordeal, that Garage 2.2.0 nodes never meet again if all are killed within a minute of `garage node connect`.
# Garage saves its peers once a minute. Clusters with `bootstrap_peers` or another kind of discovery are not affected.
# Needs `garage` on the PATH, and the ports 39011 and 39012 on loopback.
#
# Usage: lost-peers.sh [control]    The control waits for that minute, and passes.
# Exit code: 0 the nodes met again, 1 they did not, 2 the experiment failed.
set -u

die() { echo "$*" >&2; exit 2; }
mode=${1:-}
[[ $mode =~ ^(control)?$ ]] || die "usage: $0 [control]"

work=$(mktemp -d)
pids=()
kill_all() { kill -9 "${pids[@]}"; wait; } &>/dev/null
trap 'kill_all; rm -rf "$work"' EXIT

on() { garage --config "$work/$1.toml" "${@:2}" 2>>"$work/log"; }

start_all() {
  pids=()
  for node in 1 2; do
    garage --config "$work/$node.toml" server &>>"$work/log" &
    pids+=($!)
  done
  sleep 5
}

is_whole() { [ "$(on 1 json-api GetClusterHealth | grep -c '"storageNodesUp": 2')" = 1 ]; }

for node in 1 2; do
  cat >"$work/$node.toml" <<TOML
metadata_dir = "$work/meta$node"
data_dir = "$work/data$node"
replication_factor = 2
rpc_bind_addr = "127.0.0.1:3901$node"
rpc_public_addr = "127.0.0.1:3901$node"
rpc_secret = "$(printf '%064d' 1)"
[s3_api]
s3_region = "garage"
TOML
done

start_all
on 1 node connect "$(on 2 node id --quiet)" || die "could not connect the nodes: $(tail -n 3 "$work/log")"
for node in 1 2; do on 1 layout assign --zone "z$node" --capacity 1G "$(on $node node id --quiet | cut -c1-16)" >/dev/null; done
on 1 layout apply --version 1 >/dev/null
sleep 2
is_whole || die 'the cluster did not form'

[ -z "$mode" ] || sleep 65
kill_all
start_all
for _ in {1..30}; do
  if is_whole; then echo 'The nodes met again.'; exit 0; fi
  sleep 5
done
echo 'The nodes have not met again after 150 s.'
exit 1
