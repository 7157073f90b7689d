"""Objects behind the S3 API. Like several real stores, it has its own region and ignores the conditions of writes.

With LAG_SECONDS it honours conditions, but reads show each write only after that time.
"""
import os
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlparse

lag = float(os.environ.get('LAG_SECONDS', 0))
versions = {}
lock = threading.Lock()


def value_of(key, age):
    until = time.monotonic() - age
    return next((value for at, value in reversed(versions.get(key, [])) if at <= until), None)


def etag_of(value):
    return f'"{hash(value)}"'


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    wbufsize = -1

    def serve(self):
        sent = self.rfile.read(int(self.headers.get('content-length', 0)))
        with lock:
            status, body = self.respond(sent)
        self.send_response(status)
        self.send_header('etag', etag_of(sent or body))
        self.send_header('x-amz-request-id', '1')
        self.send_header('content-length', len(body))
        self.end_headers()
        self.wfile.write(body)

    def respond(self, body):
        url = urlparse(self.path)
        key = unquote(url.path[1:].partition('/')[2])
        if '/attic/s3/' not in self.headers.get('authorization', ''):
            return 400, b'<Error><Code>AuthorizationHeaderMalformed</Code><Region>attic</Region></Error>'
        if not key:
            [prefix] = parse_qs(url.query).get('prefix', [''])
            shown = [each for each in sorted(versions) if each.startswith(prefix) and value_of(each, lag) is not None]
            keys = ''.join(f'<Contents><Key>{each}</Key></Contents>' for each in shown)
            return 200, f'<ListBucketResult><IsTruncated>false</IsTruncated>{keys}</ListBucketResult>'.encode()
        if lag and not self.meets_conditions(value_of(key, 0)):
            return 412, b'<Error><Code>PreconditionFailed</Code></Error>'
        if self.command == 'PUT':
            versions.setdefault(key, []).append((time.monotonic(), body))
            return 200, b''
        if self.command == 'DELETE':
            versions.setdefault(key, []).append((time.monotonic(), None))
            return 204, b''
        value = value_of(key, lag)
        return (404, b'<Error><Code>NoSuchKey</Code></Error>') if value is None else (200, value)

    def meets_conditions(self, value):
        if 'if-none-match' in self.headers:
            return value is None
        return self.headers.get('if-match') in (None, etag_of(value))

    do_GET = do_PUT = do_DELETE = serve


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(('', 9000), Handler).serve_forever()
