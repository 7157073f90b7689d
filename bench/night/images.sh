#!/bin/sh
# Makes the images of newest releases that no system builds itself: Redis, PostgreSQL and Valkey as conda-forge has them. Needs micromamba.
set -eu

# The programs are installed under the same path as in the image, because they know where they are.
image() {
  prefix=/opt/ordeal-newest
  micromamba create --quiet --yes --prefix $prefix --channel conda-forge "$2"
  printf '%s\n' 'FROM debian:bookworm-slim' "COPY . $prefix" "ENV PATH=$prefix/bin:\$PATH" "$3" | docker build --quiet --tag "$1" --file - $prefix
  rm -r $prefix
}

image newest/redis:8.8.0 redis-server=8.8.0 'ENTRYPOINT ["redis-server"]'
image newest/postgres:18.6 postgresql=18.6 'RUN useradd postgres'
image newest/valkey:9.1.0 valkey-server=9.1.0 'ENTRYPOINT ["valkey-server"]'
