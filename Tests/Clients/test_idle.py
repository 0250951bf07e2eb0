"""An idle ring sleeps between its ticks."""

import contextlib
import pathlib
import re
import time
import unittest

import settings
from processes import Ring, until

WINDOW_SECONDS = 2
# A busy node has this many ticks alone.
WAKEUPS_PER_SECOND_MAX = 20


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Idle(unittest.TestCase):
    def test_the_loop_wakes_up_less_often_after_the_last_request(self) -> None:
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        node, samples = ring.nodes[0], []
        self.assertEqual(node.ask("SET", "key", "value"), ("+", b"OK"))

        def is_idle() -> bool:
            status = pathlib.Path(f"/proc/{node.pid}/status").read_text()
            now, count = time.monotonic(), int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", status, re.M)[1])
            samples.append((now, count))
            return any(now - then >= WINDOW_SECONDS and count - before < WAKEUPS_PER_SECOND_MAX * (now - then) for then, before in samples)

        until(is_idle, 30, "the node is idle")
        self.assertEqual(node.ask("GET", "key"), ("$", b"value"))
