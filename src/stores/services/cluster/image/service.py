"""
What both services need: a database, a way to ask the other service, the queue between them, and requests that are answered.
"""
import http.client
import json
import os
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pika
from pika.adapters.utils.connection_workflow import AMQPConnectorException

PORT = 8080
QUEUE = 'orders'
TIMEOUT_S = 1
# A handshake that times out is no AMQPError.
OUT_OF_REACH = (pika.exceptions.AMQPError, AMQPConnectorException, OSError)

# Every commit is on the disk when it returns.
database = sqlite3.connect('/data/service.db', isolation_level=None, check_same_thread=False)
database.execute('PRAGMA synchronous = FULL')
lock = threading.Lock()


def sql(statement, *values):
    """One transaction. Returns the rows that it reads."""
    with lock:
        return database.execute(statement, values).fetchall()


def queue():
    """A new connection to the broker."""
    parameters = pika.ConnectionParameters(
        os.environ['BROKER'], heartbeat=2, socket_timeout=TIMEOUT_S, stack_timeout=2 * TIMEOUT_S, blocked_connection_timeout=2
    )
    channel = pika.BlockingConnection(parameters).channel()
    channel.queue_declare(QUEUE, durable=True)
    return channel


def request(service, method, path, content):
    """Asks the other service by REST, and returns its status and its answer."""
    connection = http.client.HTTPConnection(service, PORT, timeout=TIMEOUT_S)
    try:
        connection.request(method, path, json.dumps(content))
        answer = connection.getresponse()
        return answer.status, json.loads(answer.read())
    finally:
        connection.close()


def serve(answers):
    """`answers` has a function for each method and path: it gets what was sent, and returns a status and the answer."""

    class Client(BaseHTTPRequestHandler):
        protocol_version = 'HTTP/1.1'
        wbufsize = -1
        disable_nagle_algorithm = True

        def answer(self):
            content = self.rfile.read(int(self.headers.get('content-length', 0)))
            status, body = answers[f'{self.command} {self.path}'](json.loads(content or 'null'))
            text = json.dumps(body).encode()
            self.send_response(status)
            self.send_header('content-length', str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        do_GET = do_POST = do_PUT = answer

        def log_message(self, *_):
            pass

    ThreadingHTTPServer(('', PORT), Client).serve_forever()
