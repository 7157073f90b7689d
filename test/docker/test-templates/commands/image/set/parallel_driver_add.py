#!/usr/bin/env python3
from antithesis.assertions import always, sometimes
from antithesis.random import get_random
from helper_set import acknowledged, add, read, record

for _ in range(5):
    sometimes(add(get_random()), "An element was acknowledged")
    before = acknowledged()
    # Whoever waits until a partition is over adds nothing while the backup is cut off.
    there = read("backup", timeout=0.5)
    if there is not None:
        always(before <= there, "The backup has every acknowledged element", {"lost": sorted(before - there)[:3]})
record("invoke", f="read")
there = read("primary")
record("fail" if there is None else "ok", value=sorted(there or []))
