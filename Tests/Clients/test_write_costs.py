"""What a small change of a large value logs, on three nodes with default flags."""

import contextlib
import pathlib
import random
import re
import signal
import unittest
import urllib.request

import redis

import settings
from processes import HOST, Node, Ring, run, until

# Beyond the command's arguments, on average and on each node.
LOGGED_BYTES_MAX = 600
COUNT = 1_000


def metric(node: Node, name: str) -> int:
    with urllib.request.urlopen(f"http://{HOST}:{node.port}/metrics", timeout=10) as page:
        return int(re.search(rf"^{name} (\d+)$", page.read().decode(), re.M)[1])


@unittest.skipUnless(settings.target == "torc", "about Torc")
class OnARing(unittest.TestCase):
    """Each test has its own ring. Otherwise its writes would also log the expiry of the request ids that earlier tests have left."""

    def setUp(self) -> None:
        self.ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        # A new ring logs the start of its history, some 9 KB, about a second after it is ready.
        query = [f"{settings.binaries}/torc", "-server", f"{HOST}:{self.ring.nodes[0].port}", "QUERY", "-1"]
        until(lambda: run(query, 30)[0] == 0, 30, "the ring has a history")
        follower = next(node for node in self.ring.nodes if node is not self.ring.leader("key"))
        self.client = self.enterContext(redis.Redis(*follower.address, socket_timeout=120))
        self.random = random.Random(61)

    def send(self, commands: list[tuple], pipeline: int) -> None:
        for first in range(0, len(commands), pipeline):
            batch = self.client.pipeline(transaction=False)
            for command in commands[first : first + pipeline]:
                batch.execute_command(*command)
            batch.execute()

    def logged(self, commands: list[tuple], pipeline: int = 1) -> int:
        """The most that a node logs for a command, beyond its arguments."""
        self.client.set("barrier", 1)
        until(lambda: self.client.wait(2, 100) == 2, 30, "the third node has logged the earlier writes too")
        before = [metric(node, "torc_log_written_bytes_total") for node in self.ring.nodes]
        self.send(commands, pipeline)
        after = [metric(node, "torc_log_written_bytes_total") for node in self.ring.nodes]
        arguments = sum(len(str(word)) for command in commands for word in command)
        return (max(end - start for start, end in zip(before, after, strict=True)) - arguments) // len(commands)

    def assert_cheap(self, commands: list[tuple], pipeline: int = 1) -> None:
        self.assertLessEqual(self.logged(commands, pipeline), LOGGED_BYTES_MAX, commands[0])

    def assert_sorted_set_is_cheap(self, size: int) -> None:
        key = f"zset{size}"
        for first in range(0, size, 20_000):
            self.client.zadd(key, {f"member{number}": self.random.random() for number in range(first, min(size, first + 20_000))})
        for pipeline, name in ((1, "member"), (1, "new"), (16, "member")):
            updates = [("ZADD", key, self.random.random(), f"{name}{self.random.randrange(size)}") for _ in range(COUNT)]
            self.assert_cheap(updates, pipeline)


class Costs(OnARing):
    def test_trees_of_four_levels(self) -> None:
        self.assert_sorted_set_is_cheap(250_000)

    def test_strings(self) -> None:
        for size in (3_000, 1_250_000, 6_000_000):
            key = f"string{size}"
            self.client.set(key, self.random.randbytes(size))
            self.assert_cheap([("EXPIRE", key, 2_000 + number) for number in range(20)])
            # The first partial write of a long string logs it once more, as pages.
            self.client.append(key, "x")
            self.assert_cheap([("SETBIT", key, self.random.randrange(8 * size), 1) for _ in range(100)])
            self.assert_cheap([("APPEND", key, f"line {number}") for number in range(100)])
            self.assert_cheap([("EXPIRE", key, 1_000 + number) for number in range(100)])

    def test_hyperloglog(self) -> None:
        self.client.pfadd("visitors", *range(20_000))
        self.assert_cheap([("PFADD", "visitors", f"visitor{number}") for number in range(300)])

    def test_hashes(self) -> None:
        for size in (400, 50_000):
            key = f"hash{size}"
            self.client.hset(key, mapping={f"field{number}": 1 for number in range(size)})
            for pipeline in (1, 16):
                self.assert_cheap([("HINCRBY", key, f"field{self.random.randrange(size)}", 7) for _ in range(COUNT)], pipeline)

    def test_sorted_sets(self) -> None:
        for size in (400, 50_000):
            self.assert_sorted_set_is_cheap(size)

    def test_patched_values_survive_a_kill_of_all_nodes(self) -> None:
        bitmap, scores = bytearray(200_000), {f"member{number}".encode(): float(number) for number in range(2_000)}
        self.client.set("bitmap", bytes(bitmap))
        self.client.zadd("scores", scores)
        for _ in range(2):
            commands = []
            for _ in range(300):
                bit, member, score = self.random.randrange(8 * len(bitmap)), self.random.choice(list(scores)), self.random.random()
                bitmap[bit // 8] |= 0x80 >> bit % 8
                scores[member] = score
                commands += [("SETBIT", "bitmap", bit, 1), ("ZADD", "scores", score, member)]
            self.send(commands, pipeline=4)
            for node in self.ring.nodes:
                node.end(signal.SIGKILL)
            for node in self.ring.nodes:
                node.start()
            for node in self.ring.nodes:
                node.await_ready()
            self.ring.await_settled(60)
            self.assertEqual(self.client.get("bitmap"), bitmap)
            self.assertEqual(dict(self.client.zrange("scores", 0, -1, withscores=True)), scores)
        for node in self.ring.nodes:
            self.assertNotRegex(pathlib.Path(node.folder, "log").read_text(), "digest|checksum")
