"""A client program for the secured example cluster. It takes its login from hello, and leaves redirects to ordeal."""
import json
import socket
import ssl
import sys


def ask(*words):
    link.write((" ".join(json.dumps(str(word)) for word in words) + "\r\n").encode())
    link.flush()
    line = link.readline().decode().strip()
    if line.startswith("-MOVED"):
        return {"type": "fail", "errorCode": "wrong-node", "redirect": line.split()[2]}
    if line.startswith("-WRONGPASS"):
        return {"type": "fail", "errorCode": "login-rejected", "error": line}
    if line.startswith("$"):
        return {"type": "ok", "value": None if line == "$-1" else json.loads(link.readline())}
    return {"type": "ok"} if line == "+OK" else {"type": "info", "error": line}


hello = json.loads(input())
tls = hello["connection"]["tls"]
context = ssl.create_default_context(cafile=tls["caFile"])
context.load_cert_chain(tls["certFile"], tls["keyFile"])
plain = socket.create_connection(tuple(hello["nodes"][hello["node"]]["6379"].split(":")))
link = context.wrap_socket(plain, server_hostname=tls["serverName"]).makefile("rwb")
print("logging in with", hello["connection"], file=sys.stderr)
login = ask("AUTH", hello["connection"]["password"])
print(json.dumps({"type": "ready"} if login["type"] == "ok" else login), flush=True)
for request in map(json.loads, sys.stdin):
    response = ask("GET", request["key"]) if request["f"] == "read" else ask("SET", request["key"], request["value"])
    print(json.dumps({**response, "id": request["id"]}), flush=True)
