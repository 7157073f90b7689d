"""A correct primary, n1, which streams its writes to a backup over one TCP connection."""
import contextlib
import json
import os
import queue
import socket
import threading
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

is_primary = os.environ["NODE"] == "n1"
values, lock, changes = {}, threading.Lock(), queue.Queue()


def ship():
    link = socket.socket()
    address = None
    while address is None or link.connect_ex(address):
        time.sleep(0.1)
        with contextlib.suppress(OSError):
            address = (socket.gethostbyname("n2"), 7000)
    while True:
        link.sendall(json.dumps(changes.get()).encode() + b"\n")


def follow():
    for line in socket.create_server(("", 7000)).accept()[0].makefile():
        values.update(json.loads(line))


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if is_primary:
            with lock:
                values[self.path] = body.decode()
                changes.put({self.path: body.decode()})
            return self.respond(200)
        try:
            urllib.request.urlopen(urllib.request.Request(f"http://n1:8080{self.path}", body, method="PUT"), timeout=0.5)
        except OSError:
            return self.respond(504)
        self.respond(200)

    def do_GET(self):
        value = values.get(self.path)
        self.respond(404 if value is None else 200, (value or "").encode())

    def respond(self, status, body=b""):
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


threading.Thread(target=ship if is_primary else follow, daemon=True).start()
ThreadingHTTPServer(("", 8080), Handler).serve_forever()
