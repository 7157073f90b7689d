#!/bin/sh
# shellcheck source=/dev/null
[ ! -f /conf.d/settings.sh ] || . /conf.d/settings.sh
[ ! -e /data/log ] || sleep "${RECOVERY_SECONDS:-0}"
exec python3 -u /store.py
