#!/usr/bin/env python3
import sys

from antithesis.assertions import reachable

reachable("reached", {})
if len(sys.argv) > 1:
    reachable("in the command", {})
