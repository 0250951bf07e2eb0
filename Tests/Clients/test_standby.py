"""`torc standby` and `torc promote`: a second site. And `torc export -follow`: the way back to Redis."""

import json
import signal
import time
import unittest

import redis

import settings
from followers import (
    Bank,
    Distant,
    Follower,
    change_every_type,
    connect,
    content,
    fill_with_every_type,
    seconds_of,
    servers,
    torc,
)
from processes import HOST, Redis, Ring, until


@unittest.skipUnless(settings.target == "torc", "redis-server has replicas instead")
class Base(unittest.TestCase):
    def make_ring(self, count):
        ring = Ring(settings.binaries, count, "-fsync", "always", storage="rocksdb")
        self.addCleanup(ring.close)
        return ring

    def start(self, ring, *words):
        follower = Follower(ring, *words)
        self.addCleanup(follower.end)
        return follower.await_text("caught up")

    def await_equal(self, source, copy):
        def is_equal():
            try:
                return content(copy) == wanted
            except redis.ResponseError:  # a key has changed its type between two commands
                return False

        wanted = content(source)
        until(is_equal, 60, "the copy has all changes")


class Standby(Base):
    def test_a_larger_standby_follows_every_type_and_switches_there_and_back(self):
        first, second = self.make_ring(3), self.make_ring(5)
        zero, one = (self.enterContext(connect(first.nodes[1], db=db)) for db in (0, 1))
        reader = self.enterContext(connect(second.nodes[3]))
        fill_with_every_type(zero)
        reader.set("own", 1)
        reader.function_load("#!lua name=own\nredis.register_function('own', function() return 1 end)")
        self.assertIn("-flush", torc(second, "standby", servers(first), code=1))
        self.assertIn("same ring", torc(first, "standby", servers(first), code=2))
        self.assertIn("no standby", torc(second, "promote", code=2))
        follower = self.start(second, "standby", servers(first), "-flush")
        self.assertEqual(reader.function_list(), [])
        fill_with_every_type(one)
        for client in zero, one:
            change_every_type(client)
        zero.swapdb(1, 2)
        zero.execute_command("HEXPIRE", "hash", 3_600, "FIELDS", 1, "field9")
        zero.function_load("#!lua name=kept\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}")
        self.await_equal(first.nodes[0], second.nodes[0])
        self.assertEqual(reader.fcall("one", 0), 1)
        self.assertEqual(reader.eval("return redis.call('HGET', KEYS[1], 'field7')", 1, "hash"), b"new")
        for write in lambda: reader.set("own", 1), lambda: reader.flushall(), lambda: reader.eval("return redis.call('DEL', KEYS[1])", 1, "hash"):
            self.assertRaises(redis.ReadOnlyError, write)
        self.assertIn("cannot be followed", torc(second, "archive", follower.folder, code=2))
        status = second.nodes[0].status()["ring"]
        self.assertEqual(status["standby_of"], first.nodes[0].status()["ring"]["id"])
        self.assertIn("standby_lag_ms", status)

        # The standby must keep a key whose TTL runs out before the extension arrives.
        zero.pexpire("ranks", 3_000)
        until(lambda: reader.pttl("ranks") > 0, 30, "the TTL arrives")
        follower.end(signal.SIGKILL)
        self.assertTrue(zero.persist("ranks"))
        until(lambda: not reader.exists("ranks"), 30, "the standby hides the key")
        zero.zincrby("ranks", 1, "player4")
        follower.start()
        self.await_equal(first.nodes[0], second.nodes[0])
        self.assertNotIn("copying", follower.text)
        zero.flushall()
        fill_with_every_type(zero)
        self.await_equal(first.nodes[0], second.nodes[0])

        for source, target in (first, second), (second, first):
            bank = Bank(source)
            self.addCleanup(bank.stop)
            bank.await_transfers(200)
            self.assertIn("-from", torc(target, "promote", code=2))
            self.assertIn("nothing is lost", torc(target, "promote", "-from", servers(source)))
            print(f"writes paused for at most {time.time() - max(bank.acknowledged.values()):.2f} s")
            bank.stop()
            self.assertEqual(follower.await_text("has been promoted").process.wait(30), 0)
            client = self.enterContext(connect(target.nodes[0]))
            bank.check(self, client, time.time(), time.time())
            self.assertRaises(redis.ReadOnlyError, self.enterContext(connect(source.nodes[0])).set, "late", 1)
            client.delete(*client.keys("account:*"), *client.keys("journal:*"))
            change_every_type(client)
            fill_with_every_type(client, tag=len(target.nodes))
            follower = self.start(source, "standby", servers(target))
            self.await_equal(target.nodes[0], source.nodes[0])
            self.assertNotIn("copying", follower.text)

    def test_the_runbook_promotes_a_distant_standby_after_the_site_is_gone(self):
        source, standby = self.make_ring(3), self.make_ring(3)
        distant = Distant(source, 0.05)
        self.addCleanup(distant.close)
        bank = Bank(source)
        self.addCleanup(bank.stop)
        follower = self.start(standby, "standby", servers(distant))
        for ring in source, standby:
            node = ring.leader("account:1")
            node.end()
            bank.await_transfers(200)
            node.start().await_ready()
            follower.restart()
        joined = [source.add().await_ready() for _ in range(2)]
        source.await_settled()
        for node in joined:
            self.assertEqual(source.remove(node, signal.SIGINT), 0)
        bank.await_transfers(200)
        until(lambda: standby.nodes[0].status()["ring"]["standby_lag_ms"] < 1_500, 60, "the standby is up to date")
        self.assertNotIn("copying", follower.text)
        for process in *source.nodes, follower:
            process.end()
        lost = time.time()
        bank.stop()

        until(lambda: standby.nodes[0].status()["ring"]["standby_lag_ms"] > 3_000, 30, "the lag shows the loss")
        as_of = seconds_of(json.loads(torc(standby, "-json", "promote"))["time"])
        client = self.enterContext(connect(standby.nodes[2]))
        bank.check(self, client, as_of - 0.01, lost)
        self.assertTrue(client.set("again", 1))

        for node in source.nodes:
            node.start()
        for node in source.nodes:
            node.await_ready()
        self.assertIn("-flush", torc(source, "standby", servers(standby), code=1))
        self.start(source, "standby", servers(standby), "-flush")
        self.await_equal(standby.nodes[0], source.nodes[0])


class Export(Base):
    def test_a_redis_follows_and_is_complete_after_the_stop(self):
        ring, server = self.make_ring(3), Redis()
        self.addCleanup(server.end)
        url = f"redis://{HOST}:{server.port}"
        zero, one = (self.enterContext(connect(ring.nodes[1], db=db)) for db in (0, 1))
        target = self.enterContext(connect(server))
        fill_with_every_type(zero)
        target.set("own", 1)
        self.assertIn("-flush", torc(ring, "export", url, "-follow", code=1))
        self.assertIn("running server", torc(ring, "export", "dump.rdb", "-follow", code=2))
        follower = self.start(ring, "export", url, "-follow", "-flush")
        fill_with_every_type(one)
        one.flushdb()
        one.set("after", 1)
        change_every_type(zero)
        sha = zero.script_load("return 7")
        zero.function_load("#!lua name=kept\nredis.register_function('one', function() return 1 end)")
        bank = Bank(ring)
        self.addCleanup(bank.stop)
        bank.await_transfers(200)
        node = ring.leader("account:1")
        node.end()
        bank.await_transfers(200)
        node.start().await_ready()
        bank.stop()
        stopped = time.time()
        follower.stop()
        print(f"the stop took {time.time() - stopped:.2f} s")
        self.assertEqual(content(server), content(ring.nodes[0]))
        self.assertEqual((target.evalsha(sha, 0), target.fcall("one", 0)), (7, 1))
