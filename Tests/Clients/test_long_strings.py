"""Strings that get pages, beside redis-server: in one shard, across shards, over HTTP and through a backup."""

import contextlib
import os
import random
import unittest
import urllib.request

import redis

import processes
import settings
from processes import HOST, Redis, Ring

KEYS = ["a", "b", "c"]
PAGE_BYTES = 8_192
# Joining a string of this size takes a long command.
LONG_BYTES = 5_000_000
SCRIPT = "redis.call('SETBIT', KEYS[1], ARGV[1], 1) redis.call('APPEND', KEYS[2], 'x') return redis.call('BITCOUNT', KEYS[1])"


def connect(server: processes.Server) -> redis.Redis:
    return redis.Redis(*server.address, socket_timeout=120)


def run(client: redis.Redis, commands: list[tuple], is_transaction: bool) -> list:
    batch = client.pipeline(transaction=is_transaction)
    for command in commands:
        batch.execute_command(*command)
    return [type(reply) if isinstance(reply, Exception) else reply for reply in batch.execute(raise_on_error=False)]


@unittest.skipUnless(settings.target == "torc", "about Torc")
class LongStrings(unittest.TestCase):
    def setUp(self) -> None:
        self.random = random.Random(settings.seed)
        oracle = Redis()
        self.addCleanup(oracle.end)
        self.oracle = self.enterContext(connect(oracle))

    def ring(self, count: int) -> Ring:
        return self.enterContext(contextlib.closing(Ring(settings.binaries, count, storage="rocksdb")))

    def offset(self) -> int:
        near_a_page_end = PAGE_BYTES * self.random.randrange(1, 20) + self.random.randrange(-3, 3)
        return self.random.choice([self.random.randrange(200_000), near_a_page_end])

    def command(self) -> tuple:
        key, other = self.random.sample(KEYS, 2)
        value, bit = self.random.randbytes(self.random.choice([1, 300, 20_000, 70_000])), 8 * self.offset() + 3
        writes = [("SETBIT", key, bit, 1), ("APPEND", key, value), ("SETRANGE", key, self.offset(), value)]
        others = [
            ("GET", key),
            ("MGET", key, other),
            ("GETRANGE", key, self.offset(), self.offset()),
            ("BITPOS", key, 1, self.offset()),
            ("BITFIELD", key, "INCRBY", "i33", bit, 12_345),
            ("BITOP", "XOR", key, key, other),
            ("RENAME", key, other),
            ("COPY", key, other, "REPLACE"),
            ("GETSET", key, value),
            ("EVAL", SCRIPT, 2, key, other, bit),
        ]
        return self.random.choice(self.random.choice([writes, others]))

    def compare(self, ring: Ring, is_pipelined: bool) -> None:
        clients = [self.enterContext(connect(node)) for node in ring.nodes]
        for _ in range(settings.amount(150, 3_000)):
            is_transaction = self.random.random() < 0.3
            commands = [self.command() for _ in range(4 if is_transaction or is_pipelined else 1)]
            replies = [run(client, commands, is_transaction) for client in (self.random.choice(clients), self.oracle)]
            self.assertTrue(replies[0] == replies[1], [command[0] for command in commands])

    def assert_same(self, node: processes.Node) -> None:
        with connect(node) as client:
            for key in KEYS:
                expected = self.oracle.get(key)
                self.assertTrue(client.get(key) == expected, key)
                with urllib.request.urlopen(f"http://{HOST}:{node.port}/kv/{key}", timeout=60) as page:
                    self.assertTrue(page.read() == expected, key)

    def lengthen(self, ring: Ring) -> None:
        for client in (self.enterContext(connect(ring.nodes[0])), self.oracle):
            for key, offset in zip(KEYS, (100_000, 1_000_000, LONG_BYTES), strict=True):
                client.setrange(key, offset, "end")

    def test_one_shard_and_its_backup(self) -> None:
        ring, target = self.ring(3), self.ring(1)
        self.compare(ring, is_pipelined=True)
        self.lengthen(ring)
        self.assert_same(ring.nodes[1])
        backup = os.path.join(ring.folder, "backup")
        ring.order("backup", backup)
        target.order("restore", backup)
        self.assert_same(target.nodes[0])

    def test_across_shards(self) -> None:
        ring = self.ring(5)
        self.compare(ring, is_pipelined=False)
        self.lengthen(ring)
        self.assert_same(ring.nodes[4])
