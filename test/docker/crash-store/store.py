"""A set in a log and a snapshot, behind HTTP. VARIANT plants one mistake, or chooses another engine."""
import ctypes
import json
import mmap
import os
import socketserver
import sqlite3
import threading
import zlib

VARIANT = os.environ.get('VARIANT', 'correct')
SNAPSHOT_EVERY = 25
os.chdir('/data')
libc = ctypes.CDLL(None)


def set_up_asynchronous_io():
    io_setup = {'x86_64': 206, 'aarch64': 0}[os.uname().machine]
    if libc.syscall(io_setup, 1, ctypes.create_string_buffer(8)) < 0 and VARIANT != 'asynchronous':
        os._exit(1)


if VARIANT in ('asynchronous', 'asynchronous-only'):
    set_up_asynchronous_io()


def sync_folder():
    folder = os.open('.', os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


if VARIANT == 'pid-file':
    with open('owner', 'a+') as pid_file:
        pid_file.seek(0)
        owner = pid_file.read().strip('\0')
        if owner not in ('', str(os.getpid())):
            raise SystemExit(f'the data is locked by process {owner}')
        if not owner:
            pid_file.write(str(os.getpid()))


class LogStore:
    def __init__(self):
        self.elements = set(json.load(open('snapshot')) if os.path.exists('snapshot') else [])
        self.open_log()
        sync_folder()
        self.records = 0
        end = 0
        for line in open('log', 'rb'):
            checksum, _, text = line.rstrip(b'\n').partition(b' ')
            is_whole = line.endswith(b'\n') and checksum == b'%d' % zlib.crc32(text)
            if not is_whole and VARIANT != 'no-checksum':
                break
            self.elements.add(json.loads(text))
            self.records += 1
            end += len(line)
        os.ftruncate(self.log, end)
        os.fsync(self.log)

    def open_log(self):
        self.log = os.open('log', os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)

    def read(self):
        return sorted(self.elements)

    def add(self, element, acknowledge):
        text = json.dumps(element).encode()
        os.write(self.log, b'%d %s\n' % (zlib.crc32(text), text))
        if VARIANT == 'acknowledge-before-sync':
            acknowledge()
        os.fdatasync(self.log)
        self.elements.add(element)
        if VARIANT != 'acknowledge-before-sync':
            acknowledge()
        self.records += 1
        if self.records >= SNAPSHOT_EVERY:
            self.compact()

    def compact(self):
        if VARIANT == 'asynchronous-later':
            set_up_asynchronous_io()
        if VARIANT == 'truncate-before-snapshot':
            self.empty_log()
        name = 'snapshot' if VARIANT == 'overwrite-in-place' else 'snapshot.new'
        file = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        os.write(file, json.dumps(self.read()).encode())
        if VARIANT != 'rename-before-sync':
            os.fsync(file)
        os.rename(name, 'snapshot')
        if VARIANT == 'rename-before-sync':
            os.fsync(file)
        os.close(file)
        if VARIANT != 'no-directory-sync':
            sync_folder()
        self.empty_log()

    def empty_log(self):
        self.records = 0
        if VARIANT == 'unsynced-name':
            os.close(self.log)
            os.unlink('log')
            self.open_log()
        os.ftruncate(self.log, 0)
        os.fsync(self.log)


class OutsideStore(LogStore):
    """Correct, but it also keeps a copy outside the data folder. Only `outside-log` never reads that."""

    def __init__(self):
        super().__init__()
        if VARIANT != 'outside-log' and os.path.exists('/tmp/copy'):
            self.elements.update(json.load(open('/tmp/copy')))

    def compact(self):
        with open('/tmp/copy.new', 'w') as file:
            json.dump(self.read(), file)
            if VARIANT == 'outside':
                os.fsync(file.fileno())
        os.rename('/tmp/copy.new', '/tmp/copy')
        super().compact()


class SecondFolderStore:
    """Has its log in a second data folder. `second-unsynced` syncs only the file system of the first."""

    def __init__(self):
        self.log = open('/var/wal/log', 'a+', buffering=1)
        self.synced = os.open('.' if VARIANT == 'second-unsynced' else '/var/wal', os.O_RDONLY)

    def read(self):
        self.log.seek(0)
        return [json.loads(line.strip('\0')) for line in self.log if line.endswith('\n')]

    def add(self, element, acknowledge):
        self.log.write(f'{json.dumps(element):>31}\n')
        libc.syncfs(self.synced)
        acknowledge()


class MappedStore:
    """One byte for each small number, in mapped memory."""

    def __init__(self):
        file = os.open('bits', os.O_RDWR | os.O_CREAT, 0o600)
        os.ftruncate(file, 1 << 16)
        os.fsync(file)
        sync_folder()
        self.bits = mmap.mmap(file, 0)
        self.others = LogStore()

    def read(self):
        return [number for number, bit in enumerate(self.bits[:]) if bit] + self.others.read()

    def add(self, element, acknowledge):
        if not (isinstance(element, int) and 0 <= element < len(self.bits)):
            return self.others.add(element, acknowledge)
        self.bits[element] = 1
        self.bits.flush()
        acknowledge()


class SqliteStore:
    def __init__(self):
        self.database = sqlite3.connect('set.db', isolation_level=None, check_same_thread=False)
        journal, synchronous = VARIANT.split('-')[1:]
        self.database.execute(f'pragma journal_mode = {journal}')
        self.database.execute(f'pragma synchronous = {synchronous}')
        self.database.execute('pragma wal_autocheckpoint = 50')
        self.database.execute('create table if not exists elements (value primary key, padding)')

    def read(self):
        return [value for value, in self.database.execute('select value from elements')]

    def add(self, element, acknowledge):
        self.database.execute('insert or ignore into elements values (?, randomblob(300))', [element])
        acknowledge()


engines = {'outside': OutsideStore, 'second': SecondFolderStore, 'mapped': MappedStore, 'sqlite': SqliteStore}
store = engines.get(VARIANT.split('-')[0], LogStore)()
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def handle(self):
        while request := self.rfile.readline():
            while self.rfile.readline().strip():
                pass
            method, path, _ = request.decode().split()
            with lock:
                if method == 'PUT':
                    store.add(json.loads(path.rpartition('/')[2]), lambda: self.respond(None))
                else:
                    self.respond(store.read())

    def respond(self, value):
        body = json.dumps({'value': value}).encode()
        try:
            self.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s' % (len(body), body))
        except OSError:
            pass


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


Server(('', 8080), Handler).serve_forever()
