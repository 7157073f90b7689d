#!/bin/sh
# An assertion that is written without an SDK.
cat >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl" <<END
{"antithesis_assert": {"hit": true, "must_hit": true, "condition": true, "assert_type": "reachability", "display_type": "Reachable", "id": "Something was read", "message": "Something was read", "location": {}}}
END
sleep 1
