"""The key-value store of the tutorial. It has a bug, which the tutorial finds and fixes.

PUT /kv/KEY stores the body. GET /kv/KEY returns it, or 404.
"""
import json
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

values = {}
lock = threading.Lock()
log = open(os.environ.get("LOG", "/data/log"), "a+b", buffering=1 << 20)


def put(key, value):
    log.write(json.dumps([key, value]).encode() + b"\n")
    values[key] = value


def recover():
    log.seek(0)
    content = log.read()
    complete = content[: content.rfind(b"\n") + 1]  # a crash can cut the last line short
    log.truncate(len(complete))
    values.update(json.loads(line) for line in complete.splitlines())
    print(f"recovered {len(values)} keys from {len(complete)} bytes of log")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_PUT(self):
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:
            return self.respond(400)
        with lock:
            put(self.path, body.decode())
        self.respond(200)

    def do_GET(self):
        with lock:
            value = values.get(self.path)
        if value is None:
            return self.respond(404)
        self.respond(200, value.encode())

    def respond(self, status, body=b""):
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


recover()
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
