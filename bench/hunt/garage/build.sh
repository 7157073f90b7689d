#!/bin/bash
# Builds the image garage-store from conda-forge's Garage. Needs micromamba.
set -eu

cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

micromamba create -y -q -p "$work/env" -c conda-forge garage=2.2.0
mkdir "$work/image"
cp "$work/env/bin/garage" garagectl "$work/image"
docker build --quiet --tag garage-store --file Dockerfile "$work/image"
