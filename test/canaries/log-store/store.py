"""Keys in one log, behind HTTP. BUG plants a mistake that only a failing disk shows."""
import contextlib
import json
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

BUG = os.environ['BUG']
os.chdir('/data')
values = {}
lock = threading.Lock()


def append(file, entries):
    end = os.fstat(file).st_size
    records = ''.join(json.dumps(entry) + '\n' for entry in entries).encode()
    try:
        while records:
            records = records[os.write(file, records):]
        os.fsync(file)
    except OSError:
        if BUG != 'keeps-partial-write':
            os.ftruncate(file, end)
        raise


def recover():
    """Reads the log up to its first broken record, and returns a compacted one."""
    with contextlib.suppress(FileNotFoundError, ValueError), open('log') as records:
        for key, value in map(json.loads, records):
            values[key] = value
    name = 'log' if BUG == 'recovers-in-place' else 'log.new'
    file = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_APPEND, 0o600)
    append(file, values.items())
    os.rename(name, 'log')
    return file


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def do_GET(self):
        with lock:
            value = values.get(self.path)
        self.respond(404 if value is None else 200, value or '')

    def do_PUT(self):
        length = int(self.headers['Content-Length'])
        body = self.rfile.read(length)
        if len(body) < length:
            return
        try:
            with lock:
                append(log, [(self.path, body.decode())])
                values[self.path] = body.decode()
        except OSError:
            return self.respond(500)
        self.respond(200)

    def respond(self, status, text=''):
        body = text.encode()
        self.wfile.write(b'HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n%s' % (status, len(body), body))


class Server(ThreadingHTTPServer):
    request_queue_size = 128


log = recover()
Server(('', 8080), Handler).serve_forever()
