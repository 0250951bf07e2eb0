"""What one SET takes from the operating system, on three nodes with default flags.

A slow request takes more, since timers fire meanwhile. So this runs alone, and counts the best of several rounds.
"""

import contextlib
import pathlib
import sys
import unittest

import settings
from processes import Ring, until
from test_write_costs import metric
from wire import Link

sys.path.append(str(pathlib.Path(__file__).parents[1] / "Performance"))
import usage

WAKEUPS_MAX, SYSTEM_CALLS_MAX = 14, 36
COUNT, ROUNDS = 200, 5


@unittest.skipUnless(settings.target == "torc", "about Torc")
class OneSet(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.ring = cls.enterClassContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        cls.pids = [node.pid for node in cls.ring.nodes]
        follower = next(node for node in cls.ring.nodes if node is not cls.ring.leader("key"))
        cls.link = cls.enterClassContext(contextlib.closing(Link(follower.address)))
        until(
            lambda: cls.send() and all(metric(node, "torc_log_direct_syncs_total") for node in cls.ring.nodes),
            60,
            "all nodes sync without a thread, which needs asynchronous direct writes in the temporary folder",
        )

    @classmethod
    def send(cls) -> int:
        for number in range(COUNT):
            assert cls.link.ask(b"SET", b"key%d" % number, b"v" * 100) == b"+OK\r\n"
        return COUNT

    def test_wakeups(self) -> None:
        def count() -> float:
            before = usage.of(self.pids)
            self.send()
            return (usage.of(self.pids) - before).wakeups / COUNT

        self.assertLessEqual(min(count() for _ in range(ROUNDS)), WAKEUPS_MAX)

    def test_system_calls(self) -> None:
        counts = [usage.system_calls(self.pids, self.send) for _ in range(ROUNDS)]
        if None in counts:
            self.skipTest("perf cannot trace system calls here")
        self.assertLessEqual(min(counts), SYSTEM_CALLS_MAX)
