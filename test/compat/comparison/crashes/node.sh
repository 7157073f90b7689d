#!/bin/sh
# A Maelstrom node that crashes at its first request, as the files in crash/ say.
read -r _
echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
read -r _ || exit 0
if printenv "$(cat crash/variable)" >/dev/null; then cat crash/verbose-log; else cat crash/log; fi >&2
exit "$(cat crash/code)"
