"""Four shards in memory, each on one node. With BUG=late-freeze, a shard accepts writes after its copy was taken."""
import json
import os
import threading
import time
import zlib
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

NODE, NODES = os.environ['NODE'], ['n1', 'n2', 'n3']
lock = threading.Lock()
shards = [{'version': 0, 'owner': NODES[at % 3], 'data': {}} for at in range(4)]


def shard_of(key):
    return shards[zlib.crc32(key.encode()) % len(shards)]


def send(node, method, path, body):
    connection = HTTPConnection(node, 8080, timeout=1)
    connection.request(method, path, body)
    response = connection.getresponse()
    return response.status, response.read().decode()


def access(method, kind, key, value):
    shard = shard_of(key)
    with lock:
        owner, data = shard['owner'], shard['data']
        if owner == NODE and method == 'GET':
            return (200, data[key]) if key in data else (404, '')
        if owner == NODE:
            data[key] = value
            return 200, ''
    return send(owner, method, f'/forwarded/{key}', value) if kind == 'kv' else (503, '')


def move(key, to):
    """The shard is given up first, and then sent. A repeat only sends it again."""
    shard = shard_of(key)
    early_copy = dict(shard['data'])
    time.sleep(0.2)
    with lock:
        if shard['owner'] == NODE:
            data = early_copy if os.environ['BUG'] == 'late-freeze' else shard['data']
            shard.update(version=shard['version'] + 1, owner=to, data=data)
        message = json.dumps(shard)
    for node in [to, *NODES]:
        send(node, 'PUT', f'/install/{key}', message)
    return 200, ''


def install(key, given):
    with lock:
        if given['version'] > shard_of(key)['version']:
            shard_of(key).update(given)
    return 200, ''


class Handler(BaseHTTPRequestHandler):
    def respond(self):
        kind, key, *rest = self.path[1:].split('/')
        body = self.rfile.read(int(self.headers.get('content-length', 0))).decode()
        if kind == 'owner':
            return 200, shard_of(key)['owner']
        if kind == 'move':
            return move(key, rest[0])
        if kind == 'install':
            return install(key, json.loads(body))
        return access(self.command, kind, key, body)

    def do_GET(self):
        try:
            status, text = self.respond()
        except OSError as error:
            status, text = 504, str(error)
        self.send_response(status)
        self.send_header('content-length', len(text.encode()))
        self.end_headers()
        self.wfile.write(text.encode())

    do_PUT = do_GET

    def log_message(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(('', 8080), Handler).serve_forever()
