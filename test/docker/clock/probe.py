"""Reads the time and waits as a Python program does, with the output of probe.c."""
import os
import threading
import time


def wait(name, act):
    true_start, start = os.times().elapsed, time.monotonic()
    act(0.2)
    print("wait", name, 1000 * (time.monotonic() - start), 1000 * (os.times().elapsed - true_start))


print("wall python", int(time.time()))
wait("python-sleep", time.sleep)
wait("python-event", threading.Event().wait)
