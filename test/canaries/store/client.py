"""A client program for server.mjs. ordeal starts many, so it imports as little as it can."""
import json
import socket
import sys

host, port = json.loads(input())['endpoints']['8080'].rsplit(':', 1)
print('{"type":"ready"}', flush=True)


def call(request):
    try:
        connection = socket.create_connection((host, int(port)))
    except OSError as error:
        return {'type': 'fail', 'error': str(error)}
    with connection:
        try:
            connection.sendall(b'POST / HTTP/1.0\r\ncontent-length: %d\r\n\r\n%s' % (len(request), request))
            return json.loads(connection.makefile('rb').read().partition(b'\r\n\r\n')[2])
        except (OSError, ValueError) as error:
            return {'type': 'info', 'error': str(error)}


for line in sys.stdin:
    print(json.dumps({**call(line.encode()), 'id': json.loads(line)['id']}), flush=True)
