"""Rings that split and merge, on disk and under load."""

import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import signal
import threading
import unittest

import redis

import reshaping
import settings
from cuts import CuttableRing
from processes import Node, Ring, until
from test_differential import compare
from test_single_database import torc

ACCOUNTS: list[str] = [f"account{number}" for number in range(8)]
KEY_COUNT: int = 20_000


class Bank:
    """Clients that move units between keys of different slots, and check the sum in every transaction."""

    def __init__(self, nodes: list[Node]) -> None:
        self.is_over = threading.Event()
        self.acknowledged: list[int] = [0] * len(nodes)
        self.errors: list[list[str]] = [[] for _ in nodes]
        self.pool = concurrent.futures.ThreadPoolExecutor(len(nodes))
        self.runs = [self.pool.submit(self.transfer, index, node) for index, node in enumerate(nodes)]

    def transfer(self, index: int, node: Node) -> None:
        with redis.Redis(*node.address, decode_responses=True, retry=None) as client:
            while not self.is_over.wait(0.005):
                number = self.acknowledged[index] + index
                transaction = client.pipeline()
                transaction.decr(ACCOUNTS[number % 8]).incr(ACCOUNTS[(number + 3) % 8]).incr(f"done{index}").mget(ACCOUNTS)
                try:
                    balances = transaction.execute()[-1]
                except redis.RedisError as error:
                    self.errors[index].append(repr(error))
                    continue
                self.acknowledged[index] += 1
                assert sum(int(balance or 0) for balance in balances) == 0, balances

    def await_progress(self, without: int | None = None) -> None:
        before = {index: count for index, count in enumerate(self.acknowledged) if index != without}
        until(lambda: all(self.acknowledged[index] > count + 20 for index, count in before.items()), 60, "every client gets on")

    def stop(self) -> None:
        self.is_over.set()
        self.pool.shutdown()
        for run in self.runs:
            run.result()


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Base(unittest.TestCase):
    def found(self, *flags: str, kind: type[Ring] = Ring) -> None:
        self.ring = kind(settings.binaries, 3, "-fsync", "always", *flags, storage="rocksdb")
        self.addCleanup(self.ring.close)
        # With a shard for each slot this MSET takes seconds, and by default redis-py would send it again after five.
        self.client = self.enterContext(redis.Redis(*self.ring.nodes[0].address, decode_responses=True, socket_timeout=120))
        self.client.mset({f"key{number}": number for number in range(KEY_COUNT)})

    def await_shards(self, count: int, seconds: int = 60) -> None:
        def counts() -> list[int]:
            return [node.status()["ring"].get("shards", 16_384) for node in self.ring.nodes]

        until(lambda: set(counts()) == {count} and self.ring.settled(), seconds, lambda: f"{count} shards, not {counts()}")

    def assert_keys_are_there(self) -> None:
        self.assertEqual(self.client.mget(f"key{number}" for number in range(KEY_COUNT)), [str(number) for number in range(KEY_COUNT)])

    def select_in_transaction(self) -> list:
        transaction = self.client.pipeline()
        transaction.set("here", 0).execute_command("SELECT", 1).set("here", 1).execute_command("SELECT", 0).get("here")
        return transaction.execute()

    def assert_nothing_is_lost(self, bank: Bank) -> None:
        bank.await_progress()
        bank.stop()
        for index, (acknowledged, errors) in enumerate(zip(bank.acknowledged, bank.errors, strict=True)):
            self.assertIn(int(self.client.get(f"done{index}")), range(acknowledged, acknowledged + len(errors) + 1))
        self.assert_keys_are_there()
        self.assertEqual(self.select_in_transaction()[-1], "0")


class UnderFaults(Base):
    def setUp(self) -> None:
        self.found(kind=CuttableRing)
        self.bank = Bank(self.ring.nodes[:3])
        self.addCleanup(self.bank.stop)
        self.pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        self.rounds = itertools.count()
        self.backups: list[str] = []

    def disturb(self, may_kill: bool = True) -> None:
        """Kills, pauses or cuts off one of the first three nodes until the others' clients get on, while a backup runs."""
        number = next(number for number in self.rounds if may_kill or number % 3)
        index = (number + number // 3) % 3
        victim, other = self.ring.nodes[index], self.ring.nodes[(index + 1) % 3]
        path = os.path.join(self.ring.folder, f"backup{number}")
        backup = self.pool.submit(torc, other, "backup", path)
        with contextlib.ExitStack() as undo:
            if number % 3 == 0:
                victim.end()
                undo.callback(lambda: victim.start(other).await_ready(120))
            elif number % 3 == 1:
                victim.process.send_signal(signal.SIGSTOP)
                undo.callback(victim.process.send_signal, signal.SIGCONT)
            else:
                for node in self.ring.nodes:
                    self.ring.cut(victim, node)
                undo.callback(self.ring.heal)
            self.bank.await_progress(without=index)
        self.bank.await_progress()
        if backup.result()[0] == 0:
            self.backups.append(path)

    def assert_backups_are_whole(self) -> None:
        self.assertGreater(len(self.backups), 3)
        scratch = self.enterContext(contextlib.closing(Ring(settings.binaries, 1, "-replicas", "1")))
        client = self.enterContext(redis.Redis(*scratch.nodes[0].address))
        for path in self.backups[:6] + self.backups[6:][-3:]:
            client.flushall()
            scratch.order("restore", path)
            self.assertEqual([sum(int(balance or 0) for balance in client.mget(ACCOUNTS)), len(client.keys("key*"))], [0, KEY_COUNT])

    def test_from_three_nodes_to_five_and_back(self) -> None:
        first = self.ring.nodes[0]
        self.await_shards(1)
        self.assertEqual(self.select_in_transaction()[-1], "0")
        self.assertIn("would split", torc(first, "PLAN", "-join", "another")[1])
        self.bank.await_progress()
        self.ring.add().await_ready()
        self.await_shards(4)
        self.assertNotIn("would split", torc(first, "PLAN", "-join", "another")[1])
        self.assertEqual(self.bank.errors, [[], [], []])

        fifth = self.ring.add()
        until(lambda: len(first.status()["nodes"]) == 5, 30, "the ring knows the fifth node")
        for _ in range(3):
            self.disturb()
        fifth.await_ready()
        self.ring.await_settled()
        for node in first.status()["nodes"]:
            self.assertAlmostEqual(node["keys"] / KEY_COUNT, 3 / 5, delta=0.08)

        added = self.ring.nodes[3:]
        for node in added:
            node.process.send_signal(signal.SIGINT)
        for _ in range(3):
            self.disturb()
        for node in added:
            self.assertEqual(node.process.wait(120), 0)
            self.ring.nodes.remove(node)
            node.door.close()
        # A leader merges nothing in the minute after its start.
        until(lambda: self.disturb(may_kill=False) or first.status()["ring"]["shards"] == 1, 300, "the ring is one shard")
        # After so many faults a node waits for up to 80 s before it leads again, and until then the ring is not settled.
        self.await_shards(1, seconds=80 + 60)
        self.assert_nothing_is_lost(self.bank)
        self.assert_backups_are_whole()


class Growing(Base):
    def setUp(self) -> None:
        self.found()

    def test_commands_on_whole_databases_after_a_split(self) -> None:
        self.ring.add().await_ready()
        self.await_shards(4)
        other = self.enterContext(redis.Redis(*self.ring.nodes[3].address, db=1, decode_responses=True))
        self.client.rpush("list", *("x" * 1_000 for _ in range(3_000)))
        self.assertEqual([self.client.move("list", 1), other.llen("list")], [True, 3_000])
        backup = os.path.join(self.ring.folder, "backup")
        self.ring.order("backup", backup)
        # Not by redis-py, which would swap a second time if a busy machine took more than 5 s.
        self.assertEqual(self.ring.nodes[0].ask("SWAPDB", "0", "1"), ("+", b"OK"))
        self.assertEqual([self.client.keys(), other.dbsize()], [["list"], KEY_COUNT])
        self.client.flushall()
        self.assertEqual([self.client.dbsize(), other.dbsize()], [0, 0])
        self.ring.order("restore", backup)
        self.assertEqual(len(self.client.keys("key*")), KEY_COUNT)
        self.assert_keys_are_there()

    def test_pins_that_differ_split_the_ring_with_a_warning(self) -> None:
        first = self.ring.nodes[0]
        until(lambda: torc(first, "MOVE", "db1", "n2")[0] == 0, 30, "the ring takes a pin")
        until(lambda: self.ring.leader("any").name == "n2", 30, "the whole shard follows the pin")
        self.await_shards(1)
        self.ring.order("MOVE", "db2", "n3")
        self.await_shards(3)
        self.assertIn("UNPIN some", torc(first, "STATUS")[1])
        self.assert_keys_are_there()


class Comparing(unittest.TestCase):
    def test_random_pipelines_have_the_replies_of_redis_while_the_ring_splits_and_merges(self) -> None:
        """Only the long run merges, which takes over a minute, and goes beyond 1,000 shards, which needs a quiet machine."""
        changes = settings.amount([reshaping.grow, reshaping.remove_added], [reshaping.split_often, reshaping.shrink, reshaping.grow])
        for _ in range(settings.amount(3, 1)):
            with contextlib.closing(Ring(settings.binaries, 3)) as ring, concurrent.futures.ThreadPoolExecutor(1) as pool:
                addresses = [node.address for node in ring.nodes]
                compare(self, addresses, 10)
                for change in changes:
                    changing = pool.submit(change, ring)
                    compare(self, addresses, 1_000_000, changing.done)
                    changing.result()


class Converting(Base):
    def test_a_ring_with_a_log_for_each_slot_becomes_one_shard(self) -> None:
        self.found("-sharding", "always")
        first, _, last = self.ring.nodes
        self.client.set("expiring", 1, ex=1_000)
        self.assertIn("can only be changed to auto", torc(first, "RING", "sharding=never")[2])
        bank = Bank(self.ring.nodes[:2])
        self.addCleanup(bank.stop)
        self.assertIn("sharding=auto", torc(first, "RING", "sharding=auto")[1])
        self.await_shards(1, seconds=240)
        self.assertEqual(bank.errors, [[], []])

        last.end()
        last.start(first).await_ready()
        self.assertIn("format 18\n", pathlib.Path(last.folder, "data", "torc").read_text())
        self.await_shards(1)
        self.assertEqual(self.client.info("keyspace")["db0"]["expires"], 1)
        self.assert_nothing_is_lost(bank)
