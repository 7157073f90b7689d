#!/bin/sh
# Two processes, each of which reports what it draws. Meanwhile the other service is killed, and starts again.
set -e
for process in one another; do
  python3 -c '
import sys
from antithesis.assertions import reachable
from antithesis.random import get_random
reachable(f"{sys.argv[1]} process drew {get_random()}", {})' $process
  echo "$process has drawn"
done
until [ -e /lives/2 ]; do sleep 0.1; done
