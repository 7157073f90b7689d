#!/bin/sh
# Makes the images of old releases that no system builds itself. Needs micromamba.
set -eu

for version in 7.0.0 7.0.4; do
  "$(dirname "$0")/../conda-image.sh" older/redis:$version redis-server=$version 'ENTRYPOINT ["redis-server"]'
done
