"""Ids of 64 bits, from the number in the name of the node and a counter. The nodes never talk to each other."""
import json
import sys

made = 0
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        name = body["node_id"]
        reply = {"type": "init_ok"}
    else:
        made += 1
        reply = {"type": "generate_ok", "id": (1 << 62) + made * 64 + int(name[1:])}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": name, "dest": message["src"], "body": reply}), flush=True)
