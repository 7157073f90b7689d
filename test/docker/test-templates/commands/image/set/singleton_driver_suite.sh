#!/bin/sh
# The run ends with this command, so it goes by the clock: a fast machine would do a fixed number of rounds before the first fault.
cd /opt/antithesis/test/v1/set
end=$(($(date +%s) + 10))
while [ "$(date +%s)" -lt "$end" ]; do ./parallel_driver_add.py || exit; done
