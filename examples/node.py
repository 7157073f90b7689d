"""A replicated store in 50 lines, which speaks the Maelstrom protocol: one JSON object a line on stdin and stdout.

    npx ordeal run --bin "python3 examples/node.py" --workload lin-kv --nodes 3 --fault partition-random-halves

The first node holds the data; the others forward what clients ask. During a partition they cannot answer, but nobody ever
reads an old value, so the run passes. Set STALE_READS = True to let every node answer reads from a copy of its own, and run it
again: ordeal shows the stale read.
"""
import json
import sys

STALE_READS = False

node = None
nodes = []
data = {}
next_id = 0
waiting = {}  # Requests that were forwarded: our message id -> (client, the client's message id).


def send(dest, body):
    print(json.dumps({"src": node, "dest": dest, "body": body}), flush=True)


def apply(body):
    """What the operation does to the data, and its answer. The error codes are those of the protocol."""
    key = str(body["key"])
    if body["type"] == "write":
        data[key] = body["value"]
        return {"type": "write_ok"}
    if body.get("create_if_not_exists"):
        data.setdefault(key, body["from"])
    if key not in data:
        return {"type": "error", "code": 20, "text": "there is no such key"}
    if body["type"] == "read":
        return {"type": "read_ok", "value": data[key]}
    if data[key] != body["from"]:
        return {"type": "error", "code": 22, "text": f"the value is {data[key]}"}
    data[key] = body["to"]
    return {"type": "cas_ok"}


for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    if body["type"] == "init":
        node, nodes = body["node_id"], body["node_ids"]
        send(source, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "copy":
        data[body["key"]] = body["value"]
    elif "in_reply_to" in body:
        client, msg_id = waiting.pop(body["in_reply_to"], (None, None))
        if client:
            send(client, {**body, "in_reply_to": msg_id})
    elif node == nodes[0] or (STALE_READS and body["type"] == "read"):
        send(source, {**apply(body), "in_reply_to": body["msg_id"]})
        if STALE_READS and body["type"] != "read":
            for other in nodes[1:]:
                send(other, {"type": "copy", "key": str(body["key"]), "value": data.get(str(body["key"]))})
    else:
        next_id += 1
        waiting[next_id] = (source, body["msg_id"])
        send(nodes[0], {**body, "msg_id": next_id})
