"""Small syncs need no thread, on three nodes with default flags."""

import contextlib
import unittest

import settings
from processes import Ring, until
from test_write_costs import metric
from wire import Link

COUNT = 200


@unittest.skipUnless(settings.target == "torc", "about Torc")
class DirectSyncs(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.ring = cls.enterClassContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        follower = next(node for node in cls.ring.nodes if node is not cls.ring.leader("key"))
        cls.link = cls.enterClassContext(contextlib.closing(Link(follower.address)))

    def send(self) -> int:
        for number in range(COUNT):
            self.assertEqual(self.link.ask(b"SET", b"key%d" % number, b"v" * 100), b"+OK\r\n")
        return COUNT

    def test_all_nodes_sync_without_a_thread(self) -> None:
        until(
            lambda: self.send() and all(metric(node, "torc_log_direct_syncs_total") for node in self.ring.nodes),
            60,
            "all nodes sync without a thread, which needs asynchronous direct writes in the temporary folder",
        )
