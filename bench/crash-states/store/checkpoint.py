"""Keys in a log and a snapshot. WRONG: every 20,000 writes, it empties the log before it publishes the snapshot."""
import asyncio, json, os

os.chdir('/data')
folder = os.open('.', os.O_RDONLY)
log = os.open('log', os.O_RDWR | os.O_CREAT | os.O_APPEND)
values = json.load(open('snapshot')) if os.path.exists('snapshot') else {}
records = end = 0
for line in open('log', 'rb'):
    if not line.endswith(b'\n') or b'\0' in line:
        break
    values.update([json.loads(line)])
    records += 1
    end += len(line)
os.ftruncate(log, end)
os.fsync(log)
os.fsync(folder)


def checkpoint():
    with open('snapshot.new', 'w') as file:
        file.write(json.dumps(values))
        file.flush()
        os.fsync(file.fileno())
    os.ftruncate(log, 0)
    os.rename('snapshot.new', 'snapshot')
    os.fsync(folder)


def write(key, value):
    global records
    os.write(log, json.dumps([key, value]).encode() + b'\n')
    os.fdatasync(log)
    values[key] = value
    records += 1
    if records % 20_000 == 0:
        checkpoint()


async def serve(reader, writer):
    try:
        while words := (await reader.readuntil(b'\r\n\r\n')).decode().lower().split():
            method, key = words[:2]
            if method == 'put':
                write(key, (await reader.readexactly(int(words[words.index('content-length:') + 1]))).decode())
            body = values.get(key, '').encode() if method == 'get' else b''
            writer.write(b'HTTP/1.1 %d -\r\ncontent-length: %d\r\n\r\n%s' % (200 if key in values else 404, len(body), body))
    except (asyncio.IncompleteReadError, ConnectionError):
        writer.close()


async def main():
    await (await asyncio.start_server(serve, '', 8080)).serve_forever()


asyncio.run(main())
