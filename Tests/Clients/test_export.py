"""`torc export` to running servers and to files, for each line of Redis and Valkey that conda-forge has."""

import os
import pathlib
import random
import time

import processes
import settings
from followers import Bank, Follower
from processes import HOST, until
from test_import import HOUR, LIBRARY, FollowCase, connect, fill_stream, ring, url

SERVERS = "redis-6.2", "debian", "redis-7.2", "redis-7.4", "redis-8.6", "redis", "valkey-9.0", "valkey"
WITH_FIELD_TTLS = SERVERS[3:]
# Where the encodings of strings, of listpack entries and of their back lengths change.
LENGTHS = [limit + step for limit in (0, 64, 127, 4_096, 16_383, 2_097_151) for step in range(-7, 2) if limit + step >= 0]
NUMBERS = [sign * (1 << bits) + step for bits in (7, 12, 15, 23, 31, 63) for sign in (1, -1) for step in (-1, 0)]


def run(server, *commands, database=0):
    with connect(server, database, socket_timeout=120) as client:
        pipeline = client.pipeline(transaction=False)
        for command in commands:
            pipeline.execute_command(*(command.split() if isinstance(command, str) else command))
        return pipeline.execute()


def read(ask, key):
    kind = ask("TYPE", key)
    if kind == b"stream":
        groups = [(row[1], row[3], row[7], [item[:2] + item[3:] for item in ask("XPENDING", key, row[1], "-", "+", 100_000)])
                  for row in ask("XINFO", "GROUPS", key)]
        info = ask("XINFO", "STREAM", key)
        return ask("XRANGE", key, "-", "+"), ask("XREVRANGE", key, "+", "-"), groups, info[info.index(b"last-generated-id") + 1]
    if kind == b"zset":
        rows = ask("ZRANGE", key, 0, -1, "WITHSCORES")
        return rows[::2], [float(score) for score in rows[1::2]]
    if kind == b"hash":
        rows = ask("HGETALL", key)
        fields = sorted(rows[::2])
        times = key.startswith(b"fields") and ask("HPEXPIRETIME", key, "FIELDS", len(fields), *fields)
        return dict(zip(rows[::2], rows[1::2], strict=True)), times
    return ask("GET", key) if kind == b"string" else ask("LRANGE", key, 0, -1) if kind == b"list" else sorted(ask("SMEMBERS", key))


def contents(server):
    """By commands that Redis 6.2 has too. TTLs are rounded to hours."""
    found = {}
    for database in 0, 3:
        with connect(server, database) as client:
            ask = client.execute_command
            found |= {(database, key): (read(ask, key), round(ask("PTTL", key) / HOUR)) for key in ask("KEYS", "*")}
    return found


def received_bytes(server):
    return int(run(server, "INFO stats")[0].split(b"total_net_input_bytes:")[1].split()[0])


class Base(FollowCase):
    def assert_equal_to(self, server, wanted=None):
        wanted, found = wanted or contents(self.node), contents(server)
        self.assertEqual([key for key in wanted | found if wanted.get(key) != found.get(key)], [])

    def export_and_follow(self, server, *flags):
        follower = Follower(ring(), "export", url(server), "-follow", *flags)
        self.addCleanup(follower.end)
        return follower.await_text("caught up")

    def await_round(self, server):
        (mark,) = run(self.node, "INCR mark")
        until(lambda: run(server, "GET mark") == [b"%d" % mark], 60, "the change arrives")


class Sizes(Base):
    def fill(self):
        draw = random.Random(settings.seed)
        values = [draw.randbytes(length) for length in LENGTHS] + [b"%d" % number for number in NUMBERS]
        for index, value in enumerate(values):
            run(self.node, ("XADD", f"stream{index}", "1-1", "f", value), ("XADD", f"stream{index}", "2-1", value, "v"))
            if len(value) < 1 << 20 or len(value) in range(2_097_145, 2_097_148):
                run(self.node, ("SET", f"text{index}", value, "PX", HOUR), ("RPUSH", f"list{index}", "a", value), ("SADD", f"set{index}", value),
                    ("HSET", f"hash{index}", value, value), ("ZADD", f"zset{index}", index / 7, value))
        for count in 127, 128, 129, 512, 513, 65_536:
            run(self.node, ("RPUSH", f"list{count}", *range(count)), ("SADD", f"set{count}", *range(count)),
                ("HSET", f"hash{count}", *range(2 * count)), ("ZADD", f"zset{count}", *range(2 * count)), database=3)
        with connect(self.node, 3) as client:
            for count in 3, 100, 101, 300:
                fill_stream(client.execute_command, f"stream{count}", count, "v")
            fill_stream(client.execute_command, "stream-with-a-long-value", 4, "v" * 16_378)
        run(self.node, "XGROUP CREATE empty group $ MKSTREAM", "ZADD far -inf a inf b 1e-320 c")

    def test_every_type_at_its_size_boundaries_arrives_at_every_server(self):
        self.fill()
        wanted = contents(self.node)
        for name in SERVERS:
            with self.subTest(name):
                server = self.source(name=name)
                self.assertIn(f"{len(wanted)} keys copied", self.torc("export", url(server)).replace(",", ""))
                self.assert_equal_to(server, wanted)
                server.end()

    def test_a_file_loads_in_the_servers_that_it_is_for_and_older_ones_refuse_it(self):
        self.fill()
        wanted = contents(self.node)
        for dialect, names in ("redis7", ["debian", "redis-7.4", "redis-8.6", "valkey-9.0"]), ("valkey", ["valkey"]), ("redis", ["redis"]):
            said = self.torc("export", os.path.join(self.folder, "dump.rdb"), "-for", dialect)
            self.assertEqual("or later (or export -for redis7)" in said, dialect != "redis7")
            for name in names:
                with self.subTest(dialect=dialect, name=name):
                    self.assert_equal_to(server := self.source("--dir", self.folder, name=name), wanted)
                    server.end()
        self.assertRaisesRegex(RuntimeError, "ended", self.source, "--dir", self.folder, name="redis-8.6")

    def test_field_ttls_arrive_where_the_server_has_them_and_stop_the_export_elsewhere(self):
        run(self.node, "HSET fields a 1 b 2", f"HPEXPIRE fields {HOUR} FIELDS 1 a")
        for name in SERVERS:
            with self.subTest(name):
                run(server := self.source(name=name), "SET own 1")
                said = self.torc("export", url(server), "-flush", code=0 if name in WITH_FIELD_TTLS else 2)
                if name in WITH_FIELD_TTLS:
                    self.assert_equal_to(server)
                else:
                    self.assertIn("needs Redis 7.4 or Valkey 9; nothing was changed", said)
                    self.assertEqual(run(server, "KEYS *"), [[b"own"]])


class Checks(Base):
    def test_a_server_that_cannot_take_the_keys_keeps_its_own(self):
        run(self.node, "RPUSH list a", ("SET", "large", "x" * 5_000_000), ("FUNCTION", "LOAD", LIBRARY), database=3)
        run(self.node, "SET list 1", "SET last 1", database=0)
        run(self.node, "SET other 1", database=1)
        for name, options, login, reason in (
            ("redis", ["--databases", "2"], "", "--databases 4"),
            ("redis", ["--maxmemory", "4mb"], "", "has a maxmemory of"),
            ("redis-6.2", [], "", "functions, which needs Redis 7"),
            ("valkey", ["--rename-command", "RESTORE", "hidden"], "", "unknown command"),
            ("debian", ["--user", *"mover on >pw ~* +@all -restore".split()], "mover:pw@", "NOPERM"),
            ("debian", ["--user", *"mover on >pw ~l* +@all".split()], "mover:pw@", "NOPERM"),
            ("debian", ["--user", *"mover on >pw ~* +@all -multi".split()], "mover:pw@", "refuses MULTI"),
        ):
            with self.subTest(reason):
                run(server := self.source(*options, name=name), "SET own 1")
                self.assertRegex(self.torc("export", url(server, login), "-flush", code=2), f"{reason}.*nothing was changed")
                self.assertEqual(run(server, "KEYS *"), [[b"own"]])

    def test_a_server_that_is_full_or_closes_idle_connections_gets_its_copy(self):
        run(self.node, ("SET", "large", "x" * 300_000), ("FUNCTION", "LOAD", LIBRARY))
        run(server := self.source("--timeout", "1"), "SETRANGE own 9000000 x", "CONFIG SET maxmemory 8mb")
        follower = self.export_and_follow(server, "-flush", "-rate", "100KB")
        with connect(server) as idle:
            listed = b"id=%d " % idle.execute_command("CLIENT", "ID")
            until(lambda: listed not in run(server, "CLIENT LIST")[0], 30, "the server closes an idle connection")
        self.await_round(server)
        follower.stop()
        self.assert_equal_to(server)
        self.assertEqual(run(server, "FCALL answer 0"), [42])

    def test_merge_keeps_the_servers_other_keys_also_through_a_flush_of_the_ring(self):
        run(server := self.source(), "SET own 1", "RPUSH shared theirs", ("FUNCTION", "LOAD", LIBRARY))
        run(self.node, "SADD shared ours", "SET new 1")
        self.assertIn("-merge keeps them", self.torc("export", url(server), code=1))
        follower = self.export_and_follow(server, "-merge")
        self.assertEqual(run(server, "MGET own new", "SMEMBERS shared"), [[b"1", b"1"], [b"ours"]])
        run(self.node, "FLUSHALL", "SET after 1")
        follower.stop()
        self.assertEqual([sorted(run(server, "KEYS *")[0]), *run(server, "FCALL answer 0")], [[b"after", b"own"], 42])

    def test_a_sentinel_with_a_password_names_the_target(self):
        master = self.source()
        until(lambda replica=self.source("--replicaof", HOST, str(master.port)): b"link_status:up" in run(replica, "INFO")[0], 30, "it follows")
        sentinel = self.sentinel(master)
        sentinel.ask("ACL", "SETUSER", "default", ">watchword")
        file = pathlib.Path(self.folder, "password")
        file.touch(0o600)
        file.write_text("watchword\n")
        run(self.node, "SET key 1")
        address = f"redis+sentinel://{HOST}:{sentinel.port}/main"
        self.assertIn("-sentinel-password-file", self.torc("export", address, code=3))
        self.torc("export", address, "-sentinel-password-file", file)
        self.assert_equal_to(master)


class Following(Base):
    WRITES = (
        "ZINCRBY zset 1.5 m#", "ZADD zset # new#", "ZREM zset m#", "ZPOPMIN zset 3", "ZREMRANGEBYRANK zset 50 400", "SADD set new#", "SREM set m#",
        "SPOP set 5", "HSET hash m# #", "HDEL hash m#", "HSET hash m# LONG", "RPUSH list # #", "LPUSH list LONG", "LPOP list 90", "RPOP list 3",
        "LSET list 700 #", "LINSERT list BEFORE m# #", "LREM list 1 m#", "LMOVE list list LEFT RIGHT", "SETRANGE text #0 abc", "APPEND text #",
        "SETBIT text #00 1", "XADD stream * f #", "XDEL stream #-1", "XTRIM stream MINID 200", "XREADGROUP GROUP workers c$ COUNT 9 STREAMS stream >",
        "XACK stream workers $-1 1$-1", "XAUTOCLAIM stream workers d$ 0 0 COUNT 2", "XGROUP DELCONSUMER stream workers c$", "PERSIST hash",
        f"PEXPIRE hash {HOUR}", f"PEXPIRE list {HOUR}", "SWAPDB 1 2", "COPY zset twin REPLACE", "ZADD twin # m#",
    )  # fmt: skip
    FIELD_WRITES = f"HPEXPIRE fields {HOUR} FIELDS 1 m#", "HPERSIST fields FIELDS 1 m#", "HSET fields m# #", "HDEL fields m#"

    def fill(self, count, has_field_ttls=False):
        names = [f"m{number}" for number in range(count)]
        pairs = [word for number, name in enumerate(names) for word in (name, number)]
        run(self.node, ("ZADD", "zset", *reversed(pairs)), ("SADD", "set", *names), ("HSET", "hash", *pairs), ("RPUSH", "list", *names),
            ("SETRANGE", "text", 100 * count, "end"), *(f"XADD stream {number + 1}-1 f {name}" for number, name in enumerate(names)),
            "XGROUP CREATE stream workers 0")
        if has_field_ttls:
            run(self.node, ("HSET", "fields", *pairs), ("HPEXPIRE", "fields", HOUR, "FIELDS", count // 2, *names[::2]))

    def test_any_changes_of_large_collections_leave_the_same_content(self):
        draw = random.Random(settings.seed)
        for name in "redis-6.2", "debian", "redis", "valkey":
            with self.subTest(name):
                run(self.node, "FLUSHALL")
                self.fill(6_000, name in WITH_FIELD_TTLS)
                follower = self.export_and_follow(server := self.source(name=name))
                for round_number in range(settings.amount(24, 200)):
                    lines = draw.choices(self.WRITES + self.FIELD_WRITES * (name in WITH_FIELD_TTLS), k=draw.choice([1, 5, 20]))
                    for line in lines:
                        line = line.replace("#", str(draw.randrange(6_000))).replace("$", str(draw.randrange(1, 5)))
                        run(self.node, line.replace("LONG", "v" * 5_000))
                    self.await_round(server)
                    if round_number % 8 == 7:
                        self.assert_equal_to(server)
                follower.stop()
                server.end()

    def test_the_copy_stays_equal_while_the_ring_grows_and_five_nodes_give_the_same(self):
        growing = processes.Ring(settings.binaries, 3, storage="rocksdb")
        self.addCleanup(growing.close)
        self.node, server = growing.nodes[0], self.source(name="redis")
        self.fill(6_000, has_field_ttls=True)
        follower = Follower(growing, "export", url(server), "-follow")
        self.addCleanup(follower.end)
        follower.await_text("caught up")
        bank = Bank(growing)
        self.addCleanup(bank.stop)
        for number in range(2):
            growing.add().await_ready()
            for line in self.WRITES + self.FIELD_WRITES:
                run(self.node, line.replace("#", str(1_000 + number)).replace("$", "1").replace("LONG", "v" * 5_000))
            growing.await_settled()
            bank.await_transfers(100)
        bank.stop()
        until(lambda: contents(server) == contents(self.node), 60, "the changes of all shards arrive")
        with connect(server) as client:
            bank.check(self, client, time.time(), time.time())
        follower.stop()
        self.torc("export", url(second := self.source(name="redis")))
        self.assert_equal_to(second)

    def test_a_small_change_of_a_large_collection_sends_little(self):
        self.fill(100_000)
        self.export_and_follow(server := self.source(name="valkey"))
        for line in "ZINCRBY zset 1 m7", "SADD set new", "HSET hash m7 new", "LMOVE list list LEFT RIGHT", "LSET list 50000 new", \
                "LINSERT list AFTER m7000 new", "SETBIT text 999999 1", "XADD stream * f v", "XREADGROUP GROUP workers c COUNT 1 STREAMS stream >":
            before = received_bytes(server)
            run(self.node, line)
            self.await_round(server)
            self.assertLess(received_bytes(server) - before, 50_000, line)
        self.assert_equal_to(server)

    def test_a_key_that_has_expired_at_the_server_is_sent_whole_when_its_ttl_is_extended(self):
        self.fill(6_000)
        run(self.node, f"PEXPIRE zset {HOUR}")
        follower = self.export_and_follow(server := self.source())
        with processes.stopped(follower):
            run(server, "DEL zset")
            run(self.node, "ZADD zset 1 new", "PERSIST zset")
        follower.stop()
        self.assert_equal_to(server)
