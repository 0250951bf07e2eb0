"""A ring that serves while it loads its data after a start."""

import contextlib
import pathlib
import signal
import unittest

import redis

import settings
from processes import Node, Ring, until

# Enough for the nodes to load in the background.
COUNT: int = 150_000
LOADING: str = "the data is loaded in the background"
LOADED: str = "all data is in memory"


def log(node: Node) -> str:
    return pathlib.Path(node.folder, "log").read_text()


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Loading(unittest.TestCase):
    def restart(self, ring: Ring, how: signal.Signals) -> None:
        for node in ring.nodes:
            node.end(how)
        for node in ring.nodes:
            node.start()
        for node in ring.nodes:
            node.await_ready()
        ring.await_led()

    def test_counts_values_and_expiry_hold_through_the_load(self) -> None:
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        client = self.enterContext(redis.Redis(*ring.nodes[0].address, socket_timeout=60, decode_responses=True))
        for first in range(0, COUNT, 1_000):
            client.mset({f"key{number}": number for number in range(first, first + 1_000)})
        client.zadd("scores", {f"member{number}": number for number in range(3_000)})
        until(lambda: all(any(pathlib.Path(node.folder, "data", "db").glob("*.sst")) for node in ring.nodes), 60, "a checkpoint")
        self.restart(ring, signal.SIGTERM)
        client.connection_pool.disconnect()
        client.delete(*(f"key{number}" for number in range(1_000)))
        client.zincrby("scores", 5_000, "member7")
        client.pexpire("key2000", 1)
        self.restart(ring, signal.SIGKILL)
        client.connection_pool.disconnect()
        self.assertEqual(client.incr(f"key{COUNT - 1}"), COUNT)
        self.assertEqual(client.mget("key999", "key1000", "key2000"), [None, "1000", None])
        self.assertEqual(client.zrange("scores", -1, -1), ["member7"])
        # The expired key counts until it is removed.
        self.assertIn(client.dbsize(), (COUNT - 1_000, COUNT - 999))
        self.assertEqual(len(client.keys("key1499*")), 111)
        until(lambda: all(log(node).rfind(LOADED) > log(node).rfind(LOADING) > 0 for node in ring.nodes), 60, "all have loaded")
        ring.await_settled(60)
        until(lambda: client.dbsize() == COUNT - 1_000, 60, "the expired key is gone")
        self.assertEqual(sum(1 for _ in client.scan_iter(count=10_000)), COUNT - 1_000)
        for node in ring.nodes:
            self.assertNotRegex(log(node), "digest|checksum")
