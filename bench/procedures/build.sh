#!/bin/bash
# Builds each release into $WORK/STORE-VERSION/bin, for reproduce.mjs. Needs Go and micromamba.
#
#     bench/procedures/build.sh [STORE:VERSION...]
set -eu

work=$(realpath -m "${WORK:-.ordeal/procedures}")
export CGO_ENABLED=0 GOFLAGS=-mod=mod

# In a module of its own, because `go install` refuses programs whose modules replace others.
compile() (
  mkdir -p "$folder/bin"
  cd "$folder"
  [ -f go.mod ] || go mod init program
  go get "$2@v$version"
  go build -o "bin/$1" "$2"
)

[ $# -gt 0 ] || set -- redis:{7.0.12,7.2.0} nats:2.10.{21,22} etcd:{3.5.19,3.5.20,3.6.0}
for release; do
  store=${release%:*} version=${release#*:}
  folder=$work/$store-$version
  case $store in
  nats) compile nats-server github.com/nats-io/nats-server/v2 ;;
  etcd) compile etcd go.etcd.io/etcd/server/v3 ;;
  redis) micromamba create --quiet --yes --prefix "$folder" --channel conda-forge "redis-server=$version" ;;
  *)
    echo "unknown store: $store" >&2
    exit 64
    ;;
  esac
done
