"""A client program for Tarantool: the Python template of `ordeal init`, filled in.

It calls the functions of init.lua over Tarantool's binary protocol. To run without any package, it brings the little
MessagePack that this takes; with the official connector, `Store.call` would be `Connection.call`.
"""
import json
import socket
import sys

# These errors are raised before a function of init.lua changes anything. All others, such as a
# timeout while waiting for the quorum, leave the outcome unknown.
DEFINITE_ERRORS = {
    1000: "wrong-node",  # raised by require_master
    7: "temporarily-unavailable",  # ER_READONLY: the master has not found its replicas yet
    33: "temporarily-unavailable",  # ER_NO_SUCH_PROC: init.lua is still running
    42: "temporarily-unavailable",  # ER_ACCESS_DENIED: the schema has not arrived yet
    116: "temporarily-unavailable",  # ER_LOADING
}


class StoreError(Exception):
    """Raise this for an error response. `leader` is the "host:port" to ask instead, if the store names one."""

    def __init__(self, code, message="", leader=None):
        super().__init__(f"{code} {message}".strip())
        self.code, self.leader = code, leader


class Store:
    def __init__(self, host, port, login):
        self.wire = socket.create_connection((host, port)).makefile("rwb")
        self.take(128)  # the greeting

    def read(self, key):
        return self.call("read", key)

    def write(self, key, value):
        self.call("write", key, value)

    def cas(self, key, expected, value):
        return self.call("cas", key, expected, value)

    def call(self, name, *arguments):
        # Two maps: {request type: call} and {function: name, arguments: [...]}.
        request = b"\x81\x00\x0a\x82\x22" + pack(name) + bytes([0x21, 0x90 + len(arguments)])
        request += b"".join(map(pack, arguments))
        self.wire.write(b"\xce" + len(request).to_bytes(4, "big") + request)
        self.wire.flush()
        _size, header, body = self.unpack(), self.unpack(), self.unpack()
        if header[0x00] != 0:
            code, message = header[0x00] - 0x8000, body[0x31]
            raise StoreError(code, message, leader=message if code == 1000 else None)
        return body[0x30][0]

    def take(self, count):
        data = self.wire.read(count)
        if len(data) < count:
            raise ConnectionError("the connection was closed")
        return data

    def unpack(self):
        tag = self.take(1)[0]
        if tag in CONSTANTS:
            return CONSTANTS[tag]
        if tag in SIZED:
            kind, width = SIZED[tag]
            number = int.from_bytes(self.take(width), "big")
        else:
            kind, first = next((kind, tags.start) for kind, tags in SMALL.items() if tag in tags)
            number = tag - first
        if kind is str:
            return self.take(number).decode()
        if kind is list:
            return [self.unpack() for _ in range(number)]
        if kind is dict:
            return dict((self.unpack(), self.unpack()) for _ in range(number))
        return number


# MessagePack's tags: a constant; a small number or length within the tag; or one that follows in so many bytes.
CONSTANTS = {0xC0: None, 0xC2: False, 0xC3: True}
SMALL = {int: range(0x80), dict: range(0x80, 0x90), list: range(0x90, 0xA0), str: range(0xA0, 0xC0)}
SIZED = {
    0xCC: (int, 1), 0xCD: (int, 2), 0xCE: (int, 4), 0xCF: (int, 8),
    0xD9: (str, 1), 0xDA: (str, 2), 0xDB: (str, 4),
    0xDC: (list, 2), 0xDD: (list, 4), 0xDE: (dict, 2), 0xDF: (dict, 4),
}


def pack(text):
    if text is None:
        return b"\xc0"
    data = text.encode()
    return b"\xdb" + len(data).to_bytes(4, "big") + data


def perform(store, f, key, value):
    if f == "role":
        return {"type": "ok", "value": {"leads": store.call("leads")}}
    if f == "read":
        found = store.read(key)
        return {"type": "ok", "value": None if found is None else decode(found)}
    if f == "write":
        store.write(key, json.dumps(value))
        return {"type": "ok"}
    if f == "cas":
        expected = None if value[0] is None else json.dumps(value[0])
        is_written = store.cas(key, expected, json.dumps(value[1]))
        return {"type": "ok"} if is_written else {"type": "fail", "value": "refused"}
    raise NotImplementedError


def decode(text):
    try:
        return json.loads(text)
    except ValueError:
        return str(text)  # No client wrote this, and the checker must see it.


def main():
    hello = json.loads(sys.stdin.readline())
    host, port = next(iter(hello["endpoints"].values())).rsplit(":", 1)
    print(json.dumps({"type": "ready"}), flush=True)
    store = None
    for line in sys.stdin:
        request = json.loads(line)
        f, can_have_effect = request["f"], False
        try:
            store = store or Store(host.strip("[]"), int(port), hello["connection"])
            can_have_effect = f != "read"
            response = perform(store, f, str(request["key"]), request["value"])
        except NotImplementedError:
            response = {"type": "fail", "errorCode": "not-supported", "error": f"fill in {f} in {sys.argv[0]}"}
        except Exception as error:
            response = {"type": "info" if can_have_effect else "fail", "error": f"{type(error).__name__}: {error}"}
            if isinstance(error, StoreError) and error.code in DEFINITE_ERRORS:
                response.update(type="fail", errorCode=DEFINITE_ERRORS[error.code], redirect=error.leader)
            if not isinstance(error, StoreError):
                store = None  # The connection may be broken, so the next operation opens a new one.
        print(json.dumps({**response, "id": request["id"]}), flush=True)


main()
