"""The replicated key-value store of the tutorial. It has a bug, which the tutorial finds and fixes.

PUT /kv/KEY stores the body. GET /kv/KEY returns it, or 404.

Each of three nodes keeps an entry, [version, value], for every key. A request needs a majority: the node itself and one peer.
Any two majorities share a node, so a read sees every acknowledged write.
"""
import json
import os
import socket
import threading
from concurrent.futures import ThreadPoolExecutor, as_completed
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import StreamRequestHandler, ThreadingTCPServer

PEERS = os.environ["PEERS"].split(",")
PEER_PORT = 7000
CONNECT_SECONDS = 0.2
RESPONSE_SECONDS = 1
MISSING = [0, None]

entries = {}
lock = threading.Lock()
log = open("/data/log", "a+b")
pool = ThreadPoolExecutor(256)
address_of = cache(socket.gethostbyname)


class Unreachable(OSError):
    """The network drops our packets. A peer that is slow still accepts connections, and one that is down refuses them."""


def get(key):
    try:
        return sync(key)
    except Unreachable:
        print(f"no peer responded to a read of {key}")
        return entries.get(key, MISSING)


def put(key, value):
    version, _ = sync(key)
    merge(key, [version + 1, value])
    sync(key)


def sync(key):
    """Exchanges entries with the peer that responds first. Returns the newer one, which a majority then has."""
    calls = [pool.submit(call, peer, [key, entries.get(key, MISSING)]) for peer in PEERS]
    for done in as_completed(calls):
        if not done.exception():
            merge(key, done.result())
            return done.result()
    if all(isinstance(each.exception(), Unreachable) for each in calls):
        raise Unreachable
    raise ConnectionError("both peers failed")


def call(peer, message):
    try:
        connection = socket.create_connection((address_of(peer), PEER_PORT), CONNECT_SECONDS)
    except TimeoutError as error:
        raise Unreachable from error
    with connection:
        connection.settimeout(RESPONSE_SECONDS)
        connection.sendall(encode(message))
        return json.loads(connection.makefile().readline())


def merge(key, entry):
    """Keeps and returns the newer entry. Of two with one version, the greater value wins."""
    with lock:
        if entry > entries.get(key, MISSING):
            log.write(encode([key, entry]))
            log.flush()
            os.fsync(log.fileno())
            entries[key] = entry
        return entries.get(key, MISSING)


def encode(message):
    return json.dumps(message).encode() + b"\n"


def recover():
    log.seek(0)
    content = log.read()
    complete = content[: content.rfind(b"\n") + 1]  # a crash can cut the last line short
    log.truncate(len(complete))
    entries.update(json.loads(line) for line in complete.splitlines())
    print(f"recovered {len(entries)} keys")


class PeerHandler(StreamRequestHandler):
    def handle(self):
        try:
            key, entry = json.loads(self.rfile.readline())
            self.wfile.write(encode(merge(key, entry)))
        except (ConnectionError, ValueError):
            pass  # the peer has given up, or crashed


class ClientHandler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_PUT(self):
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:
            return self.respond(400)
        try:
            put(self.path, body.decode())
        except OSError:
            return self.respond(503)
        self.respond(200)

    def do_GET(self):
        try:
            _, value = get(self.path)
        except OSError:
            return self.respond(503)
        if value is None:
            return self.respond(404)
        self.respond(200, value.encode())

    def respond(self, status, body=b""):
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


recover()
ThreadingTCPServer.allow_reuse_address = True
ThreadingTCPServer.request_queue_size = ThreadingHTTPServer.request_queue_size = 128
threading.Thread(target=ThreadingTCPServer(("0.0.0.0", PEER_PORT), PeerHandler).serve_forever, daemon=True).start()
ThreadingHTTPServer(("0.0.0.0", 8080), ClientHandler).serve_forever()
