"""What the test commands have in common. What was acknowledged is kept in a file."""
import json
import os
import time
import urllib.error
import urllib.request

log = "/shared/acknowledged"


def record(type, **event):
    """For ordeal, which judges whether the primary is linearizable."""
    line = json.dumps({"time": time.time_ns(), "process": os.getpid(), "type": type, **event})
    with open(f"{os.environ['ANTITHESIS_OUTPUT_DIR']}/ordeal.jsonl", "a") as file:
        file.write(f"{line}\n")


def add(element):
    """Whether the primary has acknowledged it."""
    record("invoke", f="add", value=str(element))
    try:
        urllib.request.urlopen(f"http://primary:8080/{element}", data=b"", timeout=5)
    except OSError as error:
        # Without an answer, nobody knows whether it is there.
        record("fail" if isinstance(error, urllib.error.HTTPError) else "info")
        return False
    record("ok")
    with open(log, "a") as file:
        file.write(f"{element}\n")
    return True


def acknowledged():
    try:
        with open(log) as file:
            return set(file.read().split())
    except FileNotFoundError:
        return set()


def read(node, timeout=5):
    """None when it does not answer."""
    try:
        with urllib.request.urlopen(f"http://{node}:8080", timeout=timeout) as answer:
            return set(answer.read().decode().split())
    except OSError:
        return None


def await_read(node):
    while (elements := read(node)) is None:
        time.sleep(0.1)
    return elements
