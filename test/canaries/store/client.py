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


def perform(request):
    f, key = request['f'], request.get('key')
    if f == 'scan':
        request = {**request, 'key': key - key % 10}
    if f == 'batch':
        request = {**request, 'key': [key, key - 200000]}
    response = call(json.dumps(request).encode())
    if f == 'scan' and response['type'] == 'ok':
        return {**response, 'value': dict(response['value']).get(key)}
    return response


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({**perform(request), 'id': request['id']}), flush=True)
