#!/bin/sh
# Makes the images of newest releases that no system builds itself: Redis, PostgreSQL and Valkey as conda-forge has them. Needs micromamba.
set -eu

image=$(dirname "$0")/../conda-image.sh
"$image" newest/redis:8.8.0 redis-server=8.8.0 'ENTRYPOINT ["redis-server"]'
"$image" newest/postgres:18.6 postgresql=18.6 'RUN useradd postgres'
"$image" newest/valkey:9.1.0 valkey-server=9.1.0 'ENTRYPOINT ["valkey-server"]'
