#!/usr/bin/env bash
# A NATS stream accepts no writes after a graceful restart and a power loss of its three servers. All settings are defaults.
# Needs nats-server. Exits with 0 if the bug shows, and with 1 if it does not.
. "$(dirname "$0")/power.sh"

start() {
  pids=()
  for n in 1 2 3; do
    nats-server --name n$n --port 422$n --jetstream --store_dir disk/n$n --cluster_name test --cluster nats://127.0.0.1:622$n \
      --routes nats://127.0.0.1:6221,nats://127.0.0.1:6222,nats://127.0.0.1:6223 >n$n.log 2>&1 &
    pids+=($!)
  done
}

# usage: request SUBJECT BODY; as `nats request`, but fails if the response is an error.
request() (
  exec 3<>/dev/tcp/127.0.0.1/4221
  printf '%s\r\n' 'CONNECT {}' "SUB reply.$BASHPID 1" "PUB $1 reply.$BASHPID ${#2}" "$2" >&3
  while read -r -t 2 line <&3; do [[ $line != '{'* ]] || break; done
  [[ $line == '{'* && $line != *'"error"'* ]] && echo "$line"
)
publish() { for _ in $(seq "$1"); do eventually request orders hello; done; }

start
eventually request '$JS.API.STREAM.CREATE.orders' '{"name":"orders","num_replicas":3}'
publish 1
sync --file-system disk
began=$SECONDS
publish 50
kill "${pids[@]}"
wait "${pids[@]}" || true
start
publish 10
cut_power "${pids[@]}"
echo "The power failed $((SECONDS - began)) s after the first unsynced message."
start
if (publish 1); then
  echo "The stream accepts writes: $(request orders hello)"
  exit 1
fi
grep --max-count 1 'no leader for stream' n?.log
