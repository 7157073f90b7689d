"""One replica of a grow-only set. Clients speak HTTP; replicas exchange updates over ZeroMQ, without a broker.

An update is (origin, sequence number, element). It is stored durably, acknowledged and published.

REPLICATION=pubsub    Each update is published once. A replica that is disconnected at that moment never gets it.
REPLICATION=catch-up  Replicas also announce how far they have read each origin's log, and peers publish the rest again.
"""
import json
import os
import signal
import socket
import sqlite3
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import zmq

CATCH_UP = {"pubsub": False, "catch-up": True}[os.environ["REPLICATION"]]
PEERS = [peer for peer in os.environ["PEERS"].split() if peer != socket.gethostname()]
ANNOUNCE_SECONDS = 0.5
# Each start begins a new log, so sequence numbers are never reused, even after the disk was lost.
ORIGIN = uuid.uuid4().hex

lock = threading.Lock()  # guards the database and the publisher
db = sqlite3.connect("/data/log.db", check_same_thread=False)
db.executescript("""
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    CREATE TABLE IF NOT EXISTS log (origin TEXT, sequence INTEGER, element TEXT, PRIMARY KEY (origin, sequence));
""")
context = zmq.Context()
publisher = context.socket(zmq.PUB)
publisher.bind("tcp://*:5556")


def last_sequence(origin):
    return db.execute("SELECT coalesce(max(sequence), 0) FROM log WHERE origin = ?", [origin]).fetchone()[0]


def positions():
    return dict(db.execute("SELECT origin, max(sequence) FROM log GROUP BY origin"))


def store(updates):
    with db:
        for origin, sequence, element in updates:
            # An update after a gap is dropped, so that the announced position asks for the gap.
            if not CATCH_UP or sequence == last_sequence(origin) + 1:
                db.execute("INSERT OR IGNORE INTO log VALUES (?, ?, ?)", [origin, sequence, element])


def publish_missing(theirs):
    query = "SELECT * FROM log WHERE origin = ? AND sequence > ? ORDER BY sequence"
    updates = [row for origin in positions() for row in db.execute(query, [origin, theirs.get(origin, 0)])]
    if updates:
        publisher.send_json({"updates": updates})


def replicate():
    subscriber = context.socket(zmq.SUB)
    subscriber.subscribe("")
    # Reconnect soon after a partition instead of waiting for TCP's backoff.
    subscriber.heartbeat_ivl = 1000
    subscriber.connect_timeout = 1000
    for peer in PEERS:
        subscriber.connect(f"tcp://{peer}:5556")
    announced = 0
    while True:
        message = subscriber.recv_json() if subscriber.poll(ANNOUNCE_SECONDS * 1000) else {}
        with lock:
            try:
                store(message.get("updates", []))
            except sqlite3.OperationalError as error:
                print("could not store updates:", error)
            if "positions" in message:
                publish_missing(message["positions"])
            if CATCH_UP and time.monotonic() - announced >= ANNOUNCE_SECONDS:
                publisher.send_json({"positions": positions()})
                announced = time.monotonic()


class Elements(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        element = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["element"]
        with lock:
            updates = [(ORIGIN, last_sequence(ORIGIN) + 1, json.dumps(element))]
            store(updates)
            publisher.send_json({"updates": updates})
        self.send_response(204)
        self.end_headers()

    def do_GET(self):
        with lock:
            elements = [json.loads(text) for (text,) in db.execute("SELECT DISTINCT element FROM log")]
        body = json.dumps({"elements": elements}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
threading.Thread(target=ThreadingHTTPServer(("", 8080), Elements).serve_forever, daemon=True).start()
replicate()
