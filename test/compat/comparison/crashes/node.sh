#!/bin/sh
# A Maelstrom node that prints crash.log at its first request, and exits with the code in crash.code.
read -r _
echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'
read -r _ || exit 0
cat crash.log >&2
exit "$(cat crash.code)"
