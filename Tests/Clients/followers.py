"""What the tests of archives, standbys and live exports share: a load whose every state can be judged, and `torc` as a process."""

import asyncio
import datetime
import os
import pathlib
import random
import signal
import threading
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

import settings
from processes import HOST, Server, folder, free_ports, run, until


def connect(node, **options):
    return redis.Redis(*node.address, **{"socket_timeout": 60, "retry": Retry(NoBackoff(), 0)} | options)


def servers(ring):
    return ",".join(f"{HOST}:{node.port}" for node in ring.nodes)


def stamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def seconds_of(text):
    return datetime.datetime.fromisoformat(text).timestamp()


def torc(ring, *words, code=0):
    """Returns its output and errors."""
    found, output, errors = run([os.path.join(settings.binaries, "torc"), "-server", servers(ring), *map(str, words)], 300)
    assert code is None or found == code, f"torc {words} ended with {found}: {output}{errors}"
    return output + errors


class Follower(Server):
    """A `torc` that runs until it is stopped."""

    def __init__(self, ring, *words, **variables):
        super().__init__(0)
        self.ring, self.words, self.variables, self.folder = ring, words, variables, folder("torc-follower.")
        self.start()

    def start(self):
        self.launch([os.path.join(settings.binaries, "torc"), "-server", servers(self.ring), *map(str, self.words)], self.folder, self.variables)

    def restart(self):
        self.end()
        self.start()

    @property
    def text(self):
        """The errors of all its runs, and the output of the latest."""
        return "".join(pathlib.Path(self.folder, name).read_text() for name in ("log", "out"))

    def await_text(self, text, seconds=120):
        def has_said():
            is_alive = self.is_alive()
            assert is_alive or text in self.text, f"it ended with {self.process.returncode}: {self.text}"
            return text in self.text

        until(has_said, seconds, lambda: f"it says {text!r}, not only {self.text!r}")
        return self

    def stop(self):
        assert self.end(signal.SIGINT) == 0, self.text


class Bank:
    """Clients move money between accounts in transactions, and append each transfer to their own journal in the same transaction."""

    ACCOUNTS, CLIENTS = 50, 3

    def __init__(self, ring):
        self.ring, self.is_running = ring, True
        self.sent, self.acknowledged = {}, {}
        self.threads = [threading.Thread(target=self.work, args=(number,), daemon=True) for number in range(self.CLIENTS)]
        for thread in self.threads:
            thread.start()

    def work(self, number):
        draw, client = random.Random(settings.seed + number), None
        while self.is_running:
            payer, payee = draw.sample(range(self.ACCOUNTS), 2)
            transfer = f"{payer} {payee} {draw.randrange(100)} {draw.getrandbits(64)}".encode()
            client = client or connect(draw.choice(self.ring.nodes), socket_timeout=5)
            amount = int(transfer.split()[2])
            pipeline = client.pipeline().decrby(f"account:{payer}", amount).incrby(f"account:{payee}", amount)
            self.sent[transfer] = time.time()
            try:
                pipeline.rpush(f"journal:{number}", transfer).execute()
                self.acknowledged[transfer] = time.time()
            except redis.RedisError:
                client = client.close()
            time.sleep(draw.random() / 100)  # the pace of the load

    def stop(self):
        self.is_running = False
        for thread in self.threads:
            thread.join()

    def await_transfers(self, count):
        wanted = len(self.acknowledged) + count
        until(lambda: len(self.acknowledged) >= wanted, 120, "the clients get on")

    def check(self, test, client, acknowledged_by, sent_by):
        """The ring has whole transfers: all that were acknowledged by one time, and none that was sent after the other."""
        journal = [transfer for number in range(self.CLIENTS) for transfer in client.lrange(f"journal:{number}", 0, -1)]
        balances = [0] * self.ACCOUNTS
        for transfer in journal:
            payer, payee, amount, _ = map(int, transfer.split())
            balances[payer] -= amount
            balances[payee] += amount
        test.assertEqual([int(client.get(f"account:{number}") or 0) for number in range(self.ACCOUNTS)], balances)
        test.assertEqual(len(journal), len(set(journal)))
        test.assertEqual({item for item, at in list(self.acknowledged.items()) if at < acknowledged_by} - set(journal), set())
        test.assertEqual([item for item in journal if self.sent[item] > sent_by], [])


def fill_with_every_type(client, tag=""):
    """Most of them have pages."""
    client.set(f"text{tag}", "x" * 300, ex=3_600)
    client.set(f"large{tag}", random.Random(1).randbytes(200_000))
    client.setrange(f"large{tag}", 100_000, "paged")
    client.hset(f"hash{tag}", mapping={f"field{number}": number for number in range(2_000)})
    client.rpush(f"list{tag}", *range(3_000))
    client.sadd(f"set{tag}", *(f"member{number}" for number in range(2_000)))
    client.zadd(f"ranks{tag}", {f"player{number}": number for number in range(2_000)})
    for number in range(200):
        client.xadd(f"stream{tag}", {"n": "y" * 50}, id=f"{number + 1}-0")


def change_every_type(client):
    """Small changes, most of which are logged as patches."""
    client.append("text", "more")
    client.expire("text", 7_200)
    client.setrange("large", 5, "again")
    client.hset("hash", "field7", "new")
    client.hdel("hash", "field8")
    client.lpop("list", 700)
    client.srem("set", "member3")
    client.zincrby("ranks", 5_000, "player3")
    client.xadd("stream", {"n": "z"}, id="*")
    client.sunionstore("union", ["set"])
    client.rename("union", "renamed")


def content(node, databases=(0, 1, 2)):
    readers = {
        b"string": lambda client, key: client.get(key),
        b"hash": lambda client, key: client.hgetall(key),
        b"list": lambda client, key: client.lrange(key, 0, -1),
        b"set": lambda client, key: client.smembers(key),
        b"zset": lambda client, key: client.zrange(key, 0, -1, withscores=True),
        b"stream": lambda client, key: client.xrange(key),
    }
    found = {}
    for database in databases:
        with connect(node, db=database) as client:
            for key in client.keys():
                read = readers.get(client.type(key), lambda client, key: None)
                found[database, key] = (read(client, key), client.execute_command("PEXPIRETIME", key))
    return found


class Distant:
    """A ring as it looks from another site: each of its ports behind a proxy that delays both directions."""

    def __init__(self, ring, seconds):
        self.seconds, self.loop = seconds, asyncio.new_event_loop()
        self.nodes = [Server(port) for port in free_ports(len(ring.nodes))]
        self.listeners = [self.loop.run_until_complete(self.listen(own.port, node.port)) for own, node in zip(self.nodes, ring.nodes, strict=True)]
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def close(self):
        for listener in self.listeners:
            self.loop.call_soon_threadsafe(listener.close)

    async def listen(self, port, target):
        async def serve(reader, writer):
            try:
                far_reader, far_writer = await asyncio.open_connection(HOST, target)
            except OSError:
                return writer.close()
            await asyncio.gather(self.carry(reader, far_writer), self.carry(far_reader, writer))

        return await asyncio.start_server(serve, HOST, port)

    async def carry(self, reader, writer):
        queue = asyncio.Queue()

        async def deliver():
            while (item := await queue.get())[1]:
                await asyncio.sleep(item[0] - self.loop.time())
                writer.write(item[1])
            writer.close()

        delivery = asyncio.create_task(deliver())
        data = b"start"
        while data:
            try:
                data = await reader.read(1 << 20)
            except OSError:
                data = b""
            queue.put_nowait((self.loop.time() + self.seconds, data))
        await delivery
