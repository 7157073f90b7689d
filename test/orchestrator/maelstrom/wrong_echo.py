"""Answers `init` as it should, and makes one mistake in every other answer. The first argument says which; with a second one, half of the answers are right."""
import json
import sys

mistakes = {
    "type": lambda reply: {**reply, "type": "echo"},
    "field": lambda reply: {"type": "echo_ok", "ehco": reply["echo"], "in_reply_to": reply["in_reply_to"]},
    "in_reply_to": lambda reply: {**reply, "in_reply_to": str(reply["in_reply_to"])},
    "newline": lambda reply: reply,
}

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "echo": body.get("echo"), "in_reply_to": body["msg_id"]}
    is_init = body["type"] == "init"
    if not is_init and (len(sys.argv) == 2 or body["echo"][-1] in "13579"):
        reply = mistakes[sys.argv[1]](reply)
    end = "" if sys.argv[1] == "newline" and not is_init else "\n"
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), end=end, flush=True)
