"""Objects behind the S3 API. Like several real stores, it has its own region and ignores the conditions of writes."""
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlparse

objects = {}


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    wbufsize = -1

    def serve(self):
        status, body = self.respond(self.rfile.read(int(self.headers.get('content-length', 0))))
        self.send_response(status)
        self.send_header('etag', f'"{hash(body)}"')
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
            keys = ''.join(f'<Contents><Key>{each}</Key></Contents>' for each in sorted(objects) if each.startswith(prefix))
            return 200, f'<ListBucketResult><IsTruncated>false</IsTruncated>{keys}</ListBucketResult>'.encode()
        if self.command == 'PUT':
            objects[key] = body
            return 200, b''
        if self.command == 'DELETE':
            objects.pop(key, None)
            return 204, b''
        value = objects.get(key)
        return (404, b'<Error><Code>NoSuchKey</Code></Error>') if value is None else (200, value)

    do_GET = do_PUT = do_DELETE = serve


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(('', 9000), Handler).serve_forever()
