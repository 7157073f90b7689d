"""
Carries out transactions over several PostgreSQL servers: each takes effect on all of them or on none (two-phase commit).

1. Every server does its part and prepares. From now on it can commit, even if it dies in between.
2. The decision to commit is written to the log. From this moment on, the transaction is committed.
3. Every server commits, at once or when it can be reached again.

Each server keeps a list of what is prepared. So what a coordinator leaves behind when it dies is found by the next one: it is committed if
the log says so, and otherwise rolled back, because nobody was told that it was committed ("presumed abort").

A transaction locks all of its rows before it prepares, also those that it only reads, and each server keeps the locks until it commits. So
whoever reads sees all of a transaction or nothing. Everybody locks in the same order, so that no two transactions wait for each other.

    POST /   [["r", "x", null], ["append", "y", 5], ["w", "z", 7], ["add", "v", -3]]

    200      [[1, 2], 5, 7, -3]    committed; what each access has read or written
    409      "why"                 rolled back; it will never take effect
    no answer                      it may take effect
"""
import json
import os
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

SERVERS = json.loads(os.environ['SERVERS'])  # Their addresses, by name.
PORT = int(os.environ['PORT'])
LOG = os.open(os.environ['LOG'], os.O_RDWR | os.O_APPEND | os.O_CREAT)
FORGETS = os.environ['DECISIONS'] == 'forgotten'
LOCKS_READS = os.environ['READS'] == 'locked'
PAUSE_S = int(os.environ['PAUSE']) / 1000

# Neither a server without an answer nor a lock is waited for for ever.
OPTIONS = {
    'user': 'postgres',
    'connect_timeout': 2,
    'tcp_user_timeout': 2000,
    'keepalives_idle': 1,
    'keepalives_interval': 1,
    'keepalives_count': 2,
    # A server that was cut off does not learn that its session has been given up, and would keep the locks for ever.
    'options': '-c lock_timeout=1s -c idle_in_transaction_session_timeout=3s',
}

running = set()  # Transactions on which a client waits.
committed = set()  # What the log says.
in_order = dict.fromkeys(SERVERS, 0.0)  # When nothing was left behind on a server.


def connect(server):
    connection = psycopg2.connect(host=SERVERS[server], **OPTIONS)
    connection.autocommit = True  # The driver begins and ends no transactions by itself.
    return connection.cursor()


def execute(transaction, accesses, session_of):
    """Returns what each access has read or written. An error of a server means that the transaction is rolled back."""
    written = {key for f, key, _ in accesses if f != 'r'}
    keys = sorted({key for _, key, _ in accesses})
    sessions = {key: session_of(list(SERVERS)[ord(key[-1]) % len(SERVERS)]) for key in keys}
    participants = list(dict.fromkeys(sessions.values()))
    for session in participants:
        session.execute('BEGIN')
    values = {key: read(sessions[key], key, key in written) for key in keys}
    answer = [apply(values, *access) for access in accesses]
    if not written:
        # Whoever can still commit has kept its locks, so all of them were held at once.
        for session in participants:
            session.execute('COMMIT')
        return answer
    for key in written:
        sessions[key].execute('UPDATE ordeal SET value = %s WHERE key = %s', [json.dumps(values[key]), key])
    for session in participants:
        session.execute('PREPARE TRANSACTION %s', [transaction])
    decide(transaction)
    for nth, session in enumerate(participants):
        if nth > 0:
            time.sleep(PAUSE_S)
        try:
            session.execute('COMMIT PREPARED %s', [transaction])
        except psycopg2.Error:
            session.connection.close()  # It is committed all the same: see tidy_up.
    return answer


def read(session, key, is_written):
    """Locks the row. One that is not there cannot be locked, so it is created."""
    lock = 'FOR UPDATE' if is_written else 'FOR SHARE' if LOCKS_READS else ''
    create = 'INSERT INTO ordeal (key) VALUES (%s) ON CONFLICT DO NOTHING'
    session.execute(f'{create}; SELECT value FROM ordeal WHERE key = %s {lock}', [key, key])
    return session.fetchone()[0]


def apply(values, f, key, value):
    if f == 'r':
        return values[key]
    if f == 'append':
        values[key] = [*(values[key] or []), value]
    if f == 'add':
        values[key] = (values[key] or 0) + value
    if f == 'w':
        values[key] = value
    return value


def decide(transaction):
    """Returns when the decision is on the disk."""
    if FORGETS:
        return
    try:
        # The line break comes first, because the last process may have died in the middle of a line.
        os.write(LOG, f'\n{transaction}'.encode())
        os.fsync(LOG)
    except OSError as error:
        print(f'nobody knows what is in the log now: {error}')
        os._exit(1)
    committed.add(transaction)


def tidy_up(server):
    """Ends, again and again, what is prepared on this server and was left behind."""
    while True:
        try:
            session = connect(server)
            session.execute('CREATE TABLE IF NOT EXISTS ordeal (key text PRIMARY KEY, value jsonb)')
            while True:
                finishing = set(running)
                session.execute('SELECT gid FROM pg_prepared_xacts')
                for transaction in {gid for gid, in session.fetchall()} - finishing - running:
                    verb = 'COMMIT' if transaction in committed else 'ROLLBACK'
                    print(f'{server}: {verb} PREPARED {transaction}')
                    session.execute(f'{verb} PREPARED %s', [transaction])
                in_order[server] = time.monotonic()
                time.sleep(0.05)
        except psycopg2.Error as error:
            print(f'{server}: {error}')
            time.sleep(0.1)


class Client(BaseHTTPRequestHandler):
    """One connection, with sessions of its own."""

    protocol_version = 'HTTP/1.1'
    wbufsize = -1
    disable_nagle_algorithm = True

    def setup(self):
        super().setup()
        self.sessions = {}

    def session_of(self, server):
        if server not in self.sessions or self.sessions[server].connection.closed:
            self.sessions[server] = connect(server)
        return self.sessions[server]

    def do_POST(self):
        accesses = json.loads(self.rfile.read(int(self.headers['content-length'])))
        transaction = uuid.uuid4().hex
        running.add(transaction)
        try:
            self.answer(200, execute(transaction, accesses, self.session_of))
        except psycopg2.Error as error:
            self.close_sessions()
            self.answer(409, str(error).partition('\n')[0])
        finally:
            running.discard(transaction)

    def do_GET(self):
        """Returns the servers on which something may have been left behind."""
        self.answer(200, [server for server in SERVERS if time.monotonic() - in_order[server] > 1])

    def answer(self, status, content):
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header('content-length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass

    def finish(self):
        self.close_sessions()
        super().finish()

    def close_sessions(self):
        for session in self.sessions.values():
            session.connection.close()
        self.sessions = {}


os.fsync(LOG)
committed.update(os.pread(LOG, os.fstat(LOG).st_size, 0).decode().split('\n'))
for name in SERVERS:
    threading.Thread(target=tidy_up, args=[name], daemon=True).start()
ThreadingHTTPServer(('', PORT), Client).serve_forever()
