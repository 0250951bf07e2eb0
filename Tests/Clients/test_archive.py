"""`torc archive` and `torc restore -at`: going back to any second."""

import json
import os
import pathlib
import random
import re
import signal
import time
import unittest
import unittest.mock
import urllib.request

import redis

import settings
from followers import Bank, Follower, change_every_type, connect, content, fill_with_every_type, seconds_of, servers, stamp, torc
from processes import HOST, Ring, folder, until
from seaweed import ACCESS_KEY, SECRET_KEY, FaultyProxy, Seaweed


@unittest.skipUnless(settings.target == "torc", "redis-server has no archive")
class Base(unittest.TestCase):
    def setUp(self):
        self.ring = self.make_ring(3)
        self.folder = pathlib.Path(folder("torc-archive."))
        self.archive = self.folder / "archive"

    def make_ring(self, count, *flags, **variables):
        ring = Ring(settings.binaries, count, "-fsync", "always", *flags, storage="rocksdb", environment=lambda node: variables)
        self.addCleanup(ring.close)
        return ring

    def start(self, *flags, **variables):
        self.follower = Follower(self.ring, "archive", self.archive, *flags, **variables)
        self.addCleanup(self.follower.end)
        return self.follower.await_text("follows the ring")

    def reach(self):
        """The latest time that the names of the archive's files promise."""
        return max((int(path.name[-13:]) / 1_000 for path in self.archive.glob("changes-*[0-9]") if int(path.name.split("-")[3])), default=0)

    def pass_time(self, seconds=0):
        """Returns a time after all writes so far, once the archive has it."""
        start = time.time() + seconds
        until(lambda: self.reach() > start, 30 + seconds, lambda: f"the archive goes on: {self.follower.text}")
        return self.reach()

    def windows(self, *flags, code=0):
        return json.loads(torc(self.ring, "-json", "verify", self.archive, *flags, code=code).splitlines()[0])["windows"]


class Restores(Base):
    def test_twenty_seconds_of_transfers_through_kills_splits_and_merges(self):
        self.start()
        bank = Bank(self.ring)
        self.addCleanup(bank.stop)
        began = self.pass_time()

        def kill_and_restart(node):
            node.end()
            bank.await_transfers(300)
            node.start().await_ready()
            self.ring.await_settled()

        kill_and_restart(self.ring.leader("account:1"))
        self.follower.restart()
        joined = [self.ring.add().await_ready() for _ in range(2)]
        self.ring.await_settled()
        self.assertGreater(self.ring.nodes[0].status()["ring"]["shards"], 1)
        self.follower.restart()
        kill_and_restart(self.ring.nodes[1])
        for node in joined:
            self.assertEqual(self.ring.remove(node, signal.SIGINT), 0)
        if not settings.short:
            until(lambda: self.ring.nodes[0].status()["ring"]["shards"] == 1, 300, "the shards merge")
        bank.await_transfers(300)
        ended = self.pass_time()
        bank.stop()
        self.follower.stop()

        self.assertEqual(len(self.windows()), 1, self.follower.text)
        target = self.make_ring(1)
        client = self.enterContext(connect(target.nodes[0]))
        draw = random.Random(settings.seed)
        for _ in range(20):
            second = draw.randint(int(began) + 2, int(ended))
            torc(target, "restore", self.archive, "-at", stamp(second), "-flush")
            bank.check(self, client, second - 1, second)

    def check_moments(self, bank, start, end, count, inspect=lambda node: None):
        """Restores so many moments, evenly spread."""
        target = self.make_ring(1)
        client = self.enterContext(connect(target.nodes[0]))
        for number in range(count):
            moment = round(start + (end - start) * number / (count - 1), 3)
            torc(target, "restore", self.archive, "-at", stamp(moment), "-flush")
            bank.check(self, client, moment - 1, moment)
            inspect(target.nodes[0])

    def make_shards(self, *flags):
        self.ring.close()
        self.ring = self.make_ring(5, *flags)
        until(lambda: self.ring.nodes[0].status()["ring"]["shards"] > 1, 60, "the ring splits")
        self.ring.await_settled()

    def test_every_second_of_a_long_failover_in_several_shards(self):
        self.make_shards("-failover-after", "3s")
        self.start()
        bank = Bank(self.ring)
        self.addCleanup(bank.stop)
        bank.await_transfers(1)
        began = self.pass_time(1)
        leader = self.ring.leader("account:1")
        os.kill(leader.pid, signal.SIGSTOP)
        ended = self.pass_time(4)
        os.kill(leader.pid, signal.SIGCONT)
        bank.stop()
        self.check_moments(bank, began, ended, 8)

    def test_every_second_of_a_very_large_script(self):
        self.start()
        bank = Bank(self.ring)
        self.addCleanup(bank.stop)
        bank.await_transfers(1)
        began = self.pass_time(1)
        count = 200_000
        self.enterContext(connect(self.ring.nodes[0], db=1)).eval("for i = 1, ARGV[1] do redis.call('set', i, i) end", 0, count)
        ended = self.pass_time()
        bank.stop()
        sizes = set()
        self.check_moments(bank, began, ended, 4, lambda node: sizes.add(self.enterContext(connect(node, db=1)).dbsize()))
        self.assertEqual(sizes, {0, count})

    def restart_ring(self, number):
        for node in self.ring.nodes:
            os.kill(node.pid, number)
        for node in self.ring.nodes:
            node.process.wait(60)
        for node in self.ring.nodes:
            node.start()
        for node in self.ring.nodes:
            node.await_ready()

    def check_restarts(self):
        self.start()
        standby = Follower(copy := self.make_ring(1), "standby", servers(self.ring))
        self.addCleanup(standby.end)
        standby.await_text("caught up")
        self.restart_ring(signal.SIGTERM)
        bank = Bank(self.ring)
        self.addCleanup(bank.stop)
        bank.await_transfers(1)
        began = self.pass_time(1)
        for number in signal.SIGTERM, signal.SIGKILL:
            self.restart_ring(number)
            bank.await_transfers(100)
        # As when a machine with both on it shuts down.
        self.follower.stop()
        bank.await_transfers(100)
        self.restart_ring(signal.SIGTERM)
        bank.await_transfers(100)
        self.follower.start()
        bank.stop()
        ended = self.pass_time()
        self.follower.stop()
        until(lambda: content(copy.nodes[0]) == content(self.ring.nodes[0]), 60, "the standby has all changes")
        self.assertNotIn("new snapshot", self.follower.text + standby.text)
        self.assertEqual(len(self.windows()), 1)
        self.check_moments(bank, began, ended, 6)

    def test_restarts_of_the_whole_ring_leave_no_gap(self):
        self.check_restarts()

    def test_restarts_of_several_shards_leave_no_gap(self):
        self.make_shards()
        self.check_restarts()

    def test_restarts_of_a_lone_node_leave_no_gap(self):
        self.ring = self.make_ring(1)
        self.check_restarts()

    def test_history_lists_the_flushes_of_scripts_that_took_effect(self):
        client = self.enterContext(connect(self.ring.nodes[1], db=3))
        with self.assertRaises(redis.ResponseError):
            client.eval("redis.call('flushall') redis.call('get', string.rep('k', 70000))", 0)
        client.eval("redis.call('flushdb') redis.call('swapdb', 4, 5)", 0)
        # A script that has run before takes another route.
        for other in ("", "", 8):
            client.eval("if ARGV[1] ~= '' then redis.call('swapdb', 7, ARGV[1]) end", 0, other)
        client.function_load("#!lua name=tidy\nredis.register_function('tidy', function() return redis.call('flushdb') end)")
        torc(self.ring, "-database", 6, "FCALL", "tidy", 1, "key")

        def listed():
            return set(re.findall(rf"Z  (.+) in a script by default at {HOST}:\d+", torc(self.ring, "history")))

        until(lambda: len(listed()) >= 4, 20, "the flushes are listed")
        self.assertEqual(listed(), {"FLUSHDB of database 3", "SWAPDB 4 5", "SWAPDB 7 8", "FLUSHDB of database 6"})

    def test_history_lists_the_flushes_of_a_transaction_at_exec(self):
        client = self.enterContext(connect(self.ring.nodes[1], single_connection_client=True))
        undone = "MULTI,FLUSHALL,DISCARD,WATCH k,SET k 1,MULTI,FLUSHALL,EXEC"
        for command in f"{undone},MULTI,FLUSHDB,EXEC,MULTI,SELECT 7,FLUSHDB,SWAPDB 1 2,EXEC,WATCH k,MULTI,SWAPDB 3 4,EXEC".split(","):
            client.connection.send_command(*command.split())
            client.connection.read_response()

        def listed():
            return sorted(re.findall(rf"Z  (.+) by default at {HOST}:\d+", torc(self.ring, "history")))

        until(lambda: "SWAPDB 3 4" in listed(), 20, "the flushes are listed")
        self.assertEqual(listed(), ["FLUSHDB of database 0", "FLUSHDB of database 7", "SWAPDB 1 2", "SWAPDB 3 4"])

    def test_the_runbook_undoes_a_flushall(self):
        zero, one = (self.enterContext(connect(self.ring.nodes[1], db=db)) for db in (0, 1))
        fill_with_every_type(zero)
        self.start()
        fill_with_every_type(one)
        for client in zero, one:
            change_every_type(client)
        zero.swapdb(1, 2)
        one.set("late", 1)
        before = content(self.ring.nodes[0])
        self.pass_time(2)
        zero.flushall()
        zero.set("after", 1)
        self.pass_time()

        history = torc(self.ring, "history")
        self.assertRegex(history, rf"SWAPDB 1 2 by default at {HOST}:\d+")
        flushed = int(seconds_of(re.search(rf"(\S+)  FLUSHALL by default at {HOST}:\d+", history)[1]))
        self.assertIn("sends FLUSHALL", pathlib.Path(self.ring.nodes[1].folder, "log").read_text())
        self.assertIn(f"is intact: {len(before)} keys", torc(self.ring, "verify", self.archive, "-at", stamp(flushed)))
        self.assertIn("is intact: 1 key,", torc(self.ring, "verify", self.archive))
        self.assertIn("has keys already", torc(self.ring, "restore", self.archive, "-at", stamp(flushed), code=1))
        torc(self.ring, "-database", 2, "restore", self.archive, "-at", stamp(flushed), "-prefix", "ra")
        self.assertEqual(set(content(self.ring.nodes[0])), {(0, b"after"), (2, b"ranks")})
        torc(self.ring, "restore", self.archive, "-at", stamp(flushed), "-merge", "-no-users", "-no-settings")
        self.assertEqual(content(self.ring.nodes[0]), before | {(0, b"after"): (b"1", -1)})

        window = self.windows()[0]
        self.assertIn(window["from"], torc(self.ring, "restore", self.archive, "-at", "2001-01-01T00:00:00Z", "-flush", code=2))
        self.assertIn("with its zone", torc(self.ring, "restore", self.archive, "-at", "2001-01-01T00:00:00", code=2))
        self.assertIn("-at", torc(self.ring, "restore", self.archive, "-flush", code=2))
        self.assertIn("another torc ARCHIVE", torc(self.ring, "archive", self.archive, code=2))
        until(lambda: self.ring.nodes[2].status()["ring"]["archive_age_s"] < 30, 60, "STATUS shows that the archive is recent")
        with urllib.request.urlopen(f"http://{HOST}:{self.ring.nodes[2].port}/metrics") as page:
            self.assertRegex(page.read().decode(), r"(?s)\ntorc_backup_age_seconds \d.*\ntorc_archive_age_seconds \d")

    def test_a_gap_is_refused_and_damage_is_named_before_anything_is_written(self):
        self.ring.close()
        self.ring = self.make_ring(3, "-backlog", "4MB")
        client = self.enterContext(connect(self.ring.nodes[0]))
        cache = self.enterContext(connect(self.ring.nodes[0], db=1))
        cache.set("early", 1)
        self.start("-skip", 1)
        client.set("first", 1)
        cache.set("late", 1)
        first = self.pass_time()
        self.follower.stop()
        self.assertIn("another ring", torc(self.make_ring(1), "archive", self.archive, code=2))
        client.set("unseen", 1)
        cache.set("more than the logs keep", random.Random(1).randbytes(5 << 20))
        # A node that has not yet trimmed those writes from its log would still serve them. All nodes have them after the first of
        # these, hear that with the second, and have stored the trim with the third.
        for _ in range(3):
            cache.set("last", 1)
            self.assertEqual(cache.wait(2, 30_000), 2)
        missed = time.time() + 0.5
        for node in self.ring.nodes:
            node.end()
        for node in self.ring.nodes:
            node.start()
        self.ring.nodes[0].await_ready()
        self.follower.start()
        self.follower.await_text("a new snapshot is needed")
        self.pass_time()
        self.follower.stop()

        windows = self.windows(code=1)
        self.assertEqual(len(windows), 2)
        self.assertIn(f"{windows[0]['through']}, {windows[1]['from']}", torc(self.ring, "restore", self.archive, "-at", stamp(missed + 1), code=2))
        torc(self.ring, "restore", self.archive, "-at", stamp(first), "-flush")
        self.assertEqual(set(content(self.ring.nodes[0])), {(0, b"first")})
        torc(self.ring, "restore", self.archive, "-at", "latest", "-flush")
        last = max(self.archive.glob("changes-*"))
        os.truncate(last, last.stat().st_size - 1)
        self.assertIn(f"{last.name} is not whole", torc(self.ring, "verify", self.archive, code=2))
        self.assertIn("nothing was restored", torc(self.ring, "restore", self.archive, "-at", "latest", "-flush", code=2))
        self.assertEqual(set(content(self.ring.nodes[0])), {(0, b"first"), (0, b"unseen")})

    def backlog_mib(self):
        pages = [self.enterContext(urllib.request.urlopen(f"http://{HOST}:{node.port}/metrics")).read() for node in self.ring.nodes]
        return [int(re.search(rb"\ntorc_feed_backlog_bytes (\d+)", page)[1]) >> 20 for page in pages]

    def start_with_ageless_bursts(self):
        """Nodes drop any burst after ten seconds. These do not, so only the followers' bookmarks decide."""
        self.ring.close()
        self.ring = self.make_ring(3, TORC_FEED_BURST_SECONDS="3600")
        self.start()

    def write_burst(self):
        """More than the 64 MiB of the nodes' backlog."""
        value = random.Random(1).randbytes(1 << 20)
        with connect(self.ring.nodes[0]) as client:
            for number in range(80):
                client.set(f"large:{number % 4}", value)

    def test_the_nodes_drop_a_burst_once_the_archive_and_the_standby_have_stored_it(self):
        self.start_with_ageless_bursts()
        standby = Follower(self.make_ring(1), "standby", servers(self.ring))
        self.addCleanup(standby.end)
        standby.await_text("caught up")
        self.write_burst()
        until(lambda: max(self.backlog_mib()) <= 64, 60, "the burst is dropped")
        self.assertNotIn("new snapshot", self.follower.text + standby.text)

    def test_the_nodes_keep_a_burst_that_the_archive_has_read_but_not_stored(self):
        self.start_with_ageless_bursts()
        self.pass_time()
        away = self.archive.rename(self.folder / "away")
        self.write_burst()
        until(lambda: min(self.backlog_mib()) >= 80, 60, "all nodes have the whole burst")
        self.follower.end()
        away.rename(self.archive)
        self.follower.start()
        self.pass_time()
        self.assertNotIn("new snapshot", self.follower.text)

    def test_the_window_moves_on_and_the_feed_needs_its_permission(self):
        client = self.enterContext(connect(self.ring.nodes[0]))
        rules = "on >secret %R~* +dump +scan +select +cluster|info +acl|list".split()
        client.execute_command("ACL", "SETUSER", "keeper", *rules)
        login = {"TORC_USER": "keeper", "TORC_PASSWORD": "secret"}
        denied = Follower(self.ring, "archive", self.archive, **login)
        self.assertEqual(denied.await_text("'sync'").process.wait(30), 2)
        client.execute_command("ACL", "SETUSER", "keeper", "+sync")
        self.start("-keep", "10s", **login)
        oldest = min(self.archive.glob("snapshot-*"))
        until(lambda: not oldest.exists(), 90, "the first snapshot is deleted")
        self.follower.stop()
        (window,) = self.windows()
        self.assertGreaterEqual(seconds_of(window["through"]) - seconds_of(window["from"]), 10)


class Objects(Base):
    def test_an_encrypted_archive_in_s3_outlasts_an_outage_of_the_store(self):
        store = Seaweed()
        self.addCleanup(store.end)
        outage = {"refusals": None}

        def fault(method, target):
            if outage["refusals"] is not None:
                outage["refusals"] += 1
                return "refuse"

        proxy = FaultyProxy(store, fault)
        self.addCleanup(proxy.close)
        variables = {"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY, "AWS_ENDPOINT_URL": f"http://{HOST}:{proxy.port}"}
        self.enterContext(unittest.mock.patch.dict(os.environ, variables))
        self.archive, key = "s3://vault/shop", self.folder / "key"
        torc(self.ring, "secret", "new", key)
        self.start("-key-file", key)
        bank = Bank(self.ring)
        self.addCleanup(bank.stop)
        self.assertIn("another torc ARCHIVE", torc(self.ring, "archive", self.archive, "-key-file", key, code=2))
        bank.await_transfers(100)
        outage["refusals"] = 0
        until(lambda: outage["refusals"] >= 2, 30, "the store refuses")
        during = time.time()
        until(lambda: outage["refusals"] >= 4, 30, "the store goes on refusing")
        outage["refusals"] = None
        self.follower.await_text("takes files again")
        bank.stop()
        self.follower.stop()

        self.assertIn("-key-file", torc(self.ring, "restore", self.archive, "-at", stamp(during), "-flush", code=2))
        self.assertEqual(len(self.windows("-key-file", key)), 1)
        torc(self.ring, "restore", self.archive, "-at", stamp(during), "-flush", "-key-file", key)
        bank.check(self, self.enterContext(connect(self.ring.nodes[0])), during - 1, during)
