"""`torc standby` and `torc promote`: a second site. And `torc export -follow`: the way back to Redis."""

import contextlib
import http.client
import itertools
import json
import math
import os
import pathlib
import signal
import socket
import struct
import threading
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
from processes import HOST, Redis, Ring, Server, folder, run, stopped, until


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
        sha = zero.script_load("return 7")
        zero.swapdb(1, 2)
        zero.execute_command("HEXPIRE", "hash", 3_600, "FIELDS", 1, "field9")
        zero.function_load("#!lua name=kept\nredis.register_function{function_name='one', callback=function() return 1 end, flags={'no-writes'}}")
        self.await_equal(first.nodes[0], second.nodes[0])
        until(reader.function_list, 30, "the library arrives")  # it was loaded after the last change of a key
        self.assertEqual((reader.fcall("one", 0), reader.evalsha(sha, 0)), (1, 7))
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


class Auditor:
    """Reads the standby in a loop, and notes each result that no state of the source had."""

    def __init__(self, node, read, is_right, **options):
        self.is_running, self.seen, self.wrong, self.refusals = True, set(), [], []
        self.thread = threading.Thread(target=self.work, args=(node, read, is_right, options), daemon=True)
        self.thread.start()

    def work(self, node, read, is_right, options):
        with connect(node, **options) as client:
            while self.is_running:
                try:
                    values = tuple(int(value or 0) for value in read(client))
                except redis.RedisError as error:
                    self.refusals.append(str(error))
                    continue
                self.seen.add(values)
                if not is_right(values):
                    self.wrong.append(values)
                time.sleep(0.002)  # the pace of the load

    def stop(self):
        self.is_running = False
        self.thread.join()


class Readers(Base):
    ACCOUNTS = tuple(f"account:{number}" for number in range(Bank.ACCOUNTS))

    def audit(self, standby, reads_copies):
        def in_multi(client):
            pipeline = client.pipeline()
            for key in self.ACCOUNTS:
                pipeline.get(key)
            return pipeline.execute()

        def from_copy(client):
            client.execute_command("READONLY")
            return client.mget(self.ACCOUNTS)

        script = "local all = {} for i, key in ipairs(KEYS) do all[i] = redis.call('GET', key) or 0 end return all"
        reads = [lambda client: client.mget(self.ACCOUNTS), in_multi, lambda client: client.eval_ro(script, len(self.ACCOUNTS), *self.ACCOUNTS)]
        reads += [from_copy] if reads_copies else []
        auditors = [Auditor(node, read, lambda values: sum(values) == 0) for node, read in zip(itertools.cycle(standby.nodes), reads)]
        auditors.append(Auditor(standby.nodes[1], lambda client: client.mget("a", "b"), lambda values: values[0] == values[1] > 0, db=1))
        for auditor in auditors:
            self.addCleanup(auditor.stop)
        return auditors

    def write_much(self, source, bank, rounds):
        """Makes batches that need several requests, and some with a flush inside a transaction."""
        with connect(source.nodes[0]) as zero, connect(source.nodes[0], db=1) as one:
            for _ in range(rounds):
                number = next(self.numbers)
                zero.mset({f"padding:{index}": bytes([number]) * 60_000 for index in range(100)})
                one.pipeline().flushdb().set("a", number).set("b", number).execute()
                bank.await_transfers(60)
        return number

    def await_number(self, standby, follower, number):
        def has_arrived():
            try:
                return client.get("a") == b"%d" % number
            except redis.ResponseError:
                return False

        with connect(standby.nodes[0], db=1) as client:
            until(has_arrived, 60, lambda: f"the standby has the last transaction; the follower says {follower.text!r}")

    def leave_batch_unfinished(self, node):
        """Does what a follower does that dies within a change that is too large to be stored. Its request flushes the empty database 9."""
        connection = http.client.HTTPConnection(*node.address, timeout=30)
        self.addCleanup(connection.close)

        def serial_without_a_batch():
            connection.request("GET", "/cluster/standby")
            state = connection.getresponse().read()
            step_count, steps_done = struct.unpack_from("<II", state, 41 + struct.unpack_from("<I", state, 16)[0])
            return step_count == steps_done and state[:8]

        serial = until(serial_without_a_batch, 30, "the standby has finished the follower's last batch")
        write = serial + struct.pack("<IBB12xIBI", 0, 2, 2, 1, 9, 0)
        connection.request("POST", "/cluster/standby/changes", write, {"Content-Type": "application/octet-stream"})
        self.assertEqual(connection.getresponse().status, 204)

    def test_readers_see_whole_transactions_on_one_shard_and_on_several(self):
        source, standby = self.make_ring(3), self.make_ring(3)
        self.numbers = itertools.count(1)
        bank = Bank(source)
        self.addCleanup(bank.stop)
        self.write_much(source, bank, 1)
        follower = self.start(standby, "standby", servers(source))
        for is_one_shard in True, False:
            auditors = self.audit(standby, reads_copies=is_one_shard)
            self.await_number(standby, follower, self.write_much(source, bank, 5))
            follower.stop()
            number = self.write_much(source, bank, 5)
            follower.start()
            self.await_number(standby, follower, number)
            for auditor in auditors:
                auditor.stop()
            print(f"states seen: {[len(auditor.seen) for auditor in auditors]}; refusals: {[auditor.refusals for auditor in auditors]}")
            self.assertEqual([len(auditor.wrong) for auditor in auditors], [0] * len(auditors))
            self.assertGreater(min(len(auditor.seen) for auditor in auditors), 2)
            self.assertNotIn("copying", follower.text)
            if not is_one_shard:
                break

            # An unfinished batch refuses readers, also in the parts of a split, until a follower is back.
            follower.stop()
            self.leave_batch_unfinished(standby.nodes[0])
            for _ in range(2):
                standby.add().await_ready()
            standby.await_settled()
            client = self.enterContext(connect(standby.nodes[4], socket_timeout=20))
            for key in self.ACCOUNTS[:4]:
                self.assertRaisesRegex(redis.ResponseError, "only a part", client.get, key)
            follower.start()
            self.await_number(standby, follower, self.write_much(source, bank, 1))


class Choke:
    """A node behind a proxy that stops passing requests on when its budget of bytes is used up."""

    def __init__(self, node):
        self.node, self.budget, self.listener = node, math.inf, socket.create_server((HOST, 0))
        self.nodes, self.change_requests = [Server(self.listener.getsockname()[1])], 0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near, far = self.listener.accept()[0], socket.create_connection(self.node.address)
                for ends in (near, far, True), (far, near, False):
                    threading.Thread(target=self.carry, args=ends, daemon=True).start()

    def carry(self, origin, target, counts):
        with origin, contextlib.suppress(OSError):
            while data := origin.recv(1 << 16):
                self.budget -= len(data) if counts else 0
                self.change_requests += data.count(b"POST /cluster/standby/changes ")
                if self.budget > 0:
                    target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)


class Loss(Base):
    def test_a_batch_that_the_lost_site_has_left_unfinished_is_finished_by_the_standby_itself_or_a_promotion(self):
        source, standby = self.make_ring(1), self.make_ring(3)
        choke = Choke(standby.nodes[0])
        self.addCleanup(choke.listener.close)
        reader, keys = self.enterContext(connect(standby.nodes[1])), [f"padding:{index}" for index in range(200)]

        def lose_site(value):
            """The standby gets the flush, and the first of the three requests that follow it."""
            choke.budget = math.inf
            follower = self.start(choke, "standby", servers(source))
            choke.budget, sent = 6 << 20, time.time()
            with connect(source.nodes[0]) as client:
                client.pipeline().flushall().mset(dict.fromkeys(keys, value)).execute()
            until(lambda: choke.budget <= 0, 60, "the follower is in the middle of the batch")
            for process in follower, source.nodes[0]:
                process.end()
            self.assertRaisesRegex(redis.ResponseError, "start it again, or run torc PROMOTE", reader.mget, keys)
            return sent

        lose_site(b"a" * 60_000)
        self.assertIn("reads are refused", torc(standby, "status", code=None))
        until(lambda: standby.nodes[1].ask("EXISTS", keys[0]) == (":", b"1"), 60, "the standby finishes the batch")
        self.assertTrue(set(reader.mget(keys)) == {b"a" * 60_000})
        self.assertIn("All keys are served", torc(standby, "status"))

        source.nodes[0].start().await_ready()
        sent, lost = lose_site(b"b" * 60_000), time.time()
        until(lambda: standby.nodes[0].status()["ring"]["standby_lag_ms"] > 3_000, 30, "the lag shows the loss")
        self.assertTrue(sent < seconds_of(json.loads(torc(standby, "-json", "promote"))["time"]) < lost)
        self.assertTrue(set(reader.mget(keys)) == {b"b" * 60_000})

    def test_a_follower_that_was_away_catches_up_in_few_batches(self):
        source, standby = self.make_ring(1), self.make_ring(1)
        choke = Choke(standby.nodes[0])
        self.addCleanup(choke.listener.close)
        follower = self.start(choke, "standby", servers(source))
        follower.stop()
        with connect(source.nodes[0]) as client:
            for _ in range(24):
                client.incr("count")
                time.sleep(0.3)  # the pace of the load: each write has its own point
        choke.change_requests = 0
        follower.start()
        self.await_equal(source.nodes[0], standby.nodes[0])
        self.assertIn(choke.change_requests, range(1, 12))

    def test_a_follower_that_stalls_while_it_takes_over_a_batch_goes_on_once_the_standby_has_finished_that(self):
        source, standby = self.make_ring(1), self.make_ring(3)
        choke = Choke(standby.nodes[0])
        self.addCleanup(choke.listener.close)
        client = self.enterContext(connect(source.nodes[0]))
        follower = self.start(choke, "standby", servers(source))
        choke.budget = 1 << 20
        client.mset({f"padding:{index}": b"a" * 60_000 for index in range(50)})
        until(lambda: choke.budget <= 0, 60, "the follower has stored the batch")
        follower.end()
        second = Choke(standby.nodes[0])
        self.addCleanup(second.listener.close)
        second.budget = 1 << 20
        follower = Follower(second, "standby", servers(source))
        self.addCleanup(follower.end)
        until(lambda: second.budget <= 0, 60, "the next follower has taken the batch over")
        with stopped(follower):
            until(lambda: standby.nodes[1].ask("EXISTS", "padding:0") == (":", b"1"), 60, "the standby finishes the batch")
            second.budget = math.inf
        client.set("later", 1)
        follower.await_text("caught up")
        self.await_equal(source.nodes[0], standby.nodes[1])


class Garbage(Base):
    def ask(self, node, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection(*node.address, timeout=30)) as connection:
            connection.request(method, path, body, {"Content-Type": "application/octet-stream"})
            response = connection.getresponse()
            self.assertLess(response.status, 300)
            return response.read()

    def leave_page(self, node, value):
        """Begins to restore a collection in slot 5, and never sends its head."""
        name = b"{\xff}\x04" + self.ask(node, "POST", "/cluster/ids?slot=5", b"") + bytes(4)
        self.ask(node, "POST", "/cluster/pages?slot=5", struct.pack(f"<II20s17xI{len(value)}s", 1, 20, name, len(value), value))

    def test_a_promoted_standby_collects_the_pages_without_a_head_and_no_others(self):
        source, standby = self.make_ring(1), self.make_ring(3)
        client, file = self.enterContext(connect(source.nodes[0])), pathlib.Path(folder("torc-backup."), "file")
        fill_with_every_type(client)
        torc(source, "backup", file)
        client.flushall()
        fill_with_every_type(self.enterContext(connect(source.nodes[0], db=1)))
        self.leave_page(source.nodes[0], b"orphan of the copy")
        follower = self.start(standby, "standby", servers(source))
        torc(source, "restore", file, "-merge")
        self.leave_page(source.nodes[0], b"orphan of the feed")

        def orphans():
            return self.ask(standby.nodes[0], "GET", "/cluster/slots/5").count(b"orphan of the")

        until(lambda: orphans() == 2, 30, "the standby has both pages")
        follower.stop()
        torc(standby, "promote", "-force")
        until(lambda: orphans() == 0, 30, "the pages are collected")
        self.assertEqual(content(standby.nodes[0]), content(source.nodes[0]))


class Backups(Base):
    def test_a_backup_of_a_standby_has_whole_transactions_on_one_shard_and_on_several(self):
        source, target = self.make_ring(1), self.make_ring(1)
        writer, restored = (self.enterContext(connect(ring.nodes[0])) for ring in (source, target))
        keys, file, is_done = [f"padding:{index}" for index in range(100)], pathlib.Path(folder("torc-backup."), "file"), threading.Event()

        def write():  # each transaction takes the follower two requests
            for number in itertools.count():
                writer.mset(dict.fromkeys(keys, b"%06d" % number * 10_000))
                if is_done.wait(0.25):
                    return

        writer.mset(dict.fromkeys(keys, "first"))
        for count in 3, 5:
            standby, thread, seen = self.make_ring(count), threading.Thread(target=write, daemon=True), set()
            standby.await_settled()
            follower = self.start(standby, "standby", servers(source))
            is_done.clear()
            self.addCleanup(is_done.set)
            thread.start()
            for _ in range(4):
                torc(standby, "backup", file, "-rate", 0)
                torc(target, "restore", file, "-flush")
                numbers = {value and value[:6] for value in restored.mget(keys)}
                self.assertEqual(len(numbers), 1, numbers)
                seen |= numbers
            self.assertGreater(len(seen), 1)
            is_done.set()
            thread.join()
            follower.stop()


class Configuration(Base):
    def torc_as(self, ring, user, *words):
        command = [os.path.join(settings.binaries, "torc"), "-server", servers(ring), *self.login(user), *words]
        code, output, errors = run(command, 60)
        self.assertEqual(code, 0, output + errors)
        return output + errors

    def login(self, user, prefix="-"):
        file = pathlib.Path(folder("torc-password."), user)
        file.touch(0o600)
        file.write_text(f"{user}-password")
        return f"{prefix}user", user, f"{prefix}password-file", str(file)

    def logs_in(self, ring, user, password):
        try:
            with connect(ring.nodes[0]) as client:
                return client.execute_command("AUTH", user, password)
        except redis.AuthenticationError:
            return False

    def test_a_protected_rings_data_never_reaches_a_standby_that_anybody_may_read(self):
        source, standby = self.make_ring(1), self.make_ring(1)
        source.nodes[0].ask("SET", "secret", 1)
        source.nodes[0].ask("ACL", "SETUSER", "root", "on", ">root-password", "~*", "&*", "+@all")
        source.nodes[0].ask("ACL", "SETUSER", "default", "off")
        words = "standby", servers(source), *self.login("root", "-source-")
        self.assertIn("anybody may read the standby", torc(standby, *words, code=2))
        self.assertEqual(standby.nodes[0].ask("DBSIZE"), (":", b"0"))
        standby.nodes[0].ask("CONFIG", "SET", "requirepass", "default-password")
        self.start(standby, *self.login("default"), *words)
        self.assertIn(b"NOAUTH", standby.nodes[0].ask("GET", "secret")[1])

    def test_users_and_settings_follow_and_nobody_is_locked_out(self):
        source, standby = self.make_ring(1), self.make_ring(3)
        first, second = (self.enterContext(connect(ring.nodes[0])) for ring in (source, standby))
        needed = "~* +dump +scan +select +cluster|info +sync"
        for client, user, rules in (
            (first, "root", ">first-root ~* &* +@all"),
            (first, "reader", f">reader-password {needed}"),
            (first, "follower", "off"),
            (first, "shop", ">one ~shop:* +@all -@admin (%R~* +get)"),
            (first, "gone", ">gone +ping"),
            (second, "root", ">root-password ~* &* +@all"),
            (second, "follower", f">follower-password {needed} +replconf +config|set +acl|list +acl|setuser +acl|deluser"),
            (second, "local", ">local +ping"),
        ):
            client.execute_command("ACL", "SETUSER", user, "on", *rules.split())
        first.execute_command("CONFIG", "SET", "maxmemory", "1gb", "db1.durability", "async", "read-leases", "yes")
        second.config_set("timeout", 600)
        follower = self.start(standby, *self.login("follower"), "standby", servers(source), *self.login("reader", "-source-"))
        wanted = {"maxmemory": str(1 << 30), "db1.durability": "async", "timeout": "0", "read-leases": "no", "standby": "yes"}
        until(lambda: second.config_get(*wanted) == wanted, 10, "the settings have arrived")
        denial = "cannot copy the users: user reader lacks the permission +acl|list at the source"
        self.assertIn(denial, follower.text)

        first.execute_command("ACL", "SETUSER", "reader", "+acl|list")
        until(lambda: self.logs_in(standby, "gone", "gone") and self.logs_in(standby, "shop", "one"), 10, "the users have arrived")
        follower.await_text("as they are: follower")
        self.assertEqual(follower.text.count(denial), 1)
        self.assertEqual(second.acl_getuser("shop"), first.acl_getuser("shop"))
        self.assertTrue(self.logs_in(standby, "root", "first-root"))
        first.config_set("maxmemory", "2gb")
        until(lambda: second.config_get("maxmemory") == {"maxmemory": str(2 << 30)}, 10, "a changed setting has arrived")

        follower.stop()
        first.acl_deluser("gone")
        first.execute_command("ACL", "SETUSER", "root", "resetpass", ">root-password")
        follower.start()
        follower.await_text("caught up")
        until(lambda: not self.logs_in(standby, "gone", "gone") and not self.logs_in(standby, "root", "first-root"), 10, "both are revoked")

        # The follower cannot see these, so they arrive by the switch.
        first.execute_command("ACL", "SETUSER", "reader", "-acl|list")
        until(lambda: follower.text.count(denial) == 2, 10, "the follower has lost its permission")
        first.execute_command("ACL", "SETUSER", "shop", "resetpass", ">two")
        first.config_set("maxmemory-policy", "allkeys-lru")
        self.assertIn("nothing is lost", self.torc_as(standby, "root", "promote", "-from", servers(source)))
        for user, password in ("shop", "two"), ("root", "root-password"), ("follower", "follower-password"), ("local", "local"):
            until(lambda user=user, password=password: self.logs_in(standby, user, password), 10, f"{user} logs in")
        self.assertFalse(self.logs_in(standby, "shop", "one"))
        self.assertEqual(second.config_get("maxmemory-policy"), {"maxmemory-policy": "allkeys-lru"})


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
