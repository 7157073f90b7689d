#!/bin/bash
# Builds the image opensearch-store from conda-forge's OpenSearch. Needs micromamba.
set -eu

cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

micromamba create -y -q -p "$work/env" -c conda-forge opensearch=3.5.0
cp searchctl start "$work"
# The other modules only slow down each start.
find "$work/env/libexec/opensearch/modules" -mindepth 1 -maxdepth 1 ! -name transport-netty4 -exec rm -r {} +
docker build --quiet --tag opensearch-store --file Dockerfile "$work"
