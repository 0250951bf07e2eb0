"""On five nodes, transactions and scripts use whole databases, and several of them, with the results that Redis gives."""

import concurrent.futures
import contextlib
import os
import pathlib
import random
import unittest

import redis

import settings
import targets
from processes import Redis, Ring, until
from test_cross_slot import OnSharedRing, pipeline
from test_order import KEYS, repeating
from test_single_database import torc
from wire import Link

MEMBERS: list[str] = [f"member:{index:040}" for index in range(2_000)]
SORTED_KEYS: str = "local keys = redis.call('keys', '*') table.sort(keys) return keys"


class Replies(OnSharedRing):
    def test_a_transaction_selects_moves_swaps_and_flushes(self) -> None:
        look = [("dbsize",), ("eval", SORTED_KEYS, 0)]
        self.agree(
            ("mset", *[word for key in KEYS for word in (key, key)]),
            ("rpush", "list", *MEMBERS),
            ("multi",),
            *[("move", "list", 1), ("copy", KEYS[0], "copy", "db", 2), ("select", 1), ("lpop", "list"), ("set", "own", 1), *look],
            *[("swapdb", 0, 1), *look, ("select", 0), ("lrange", "list", 0, -1), ("select", 2), ("get", "copy"), ("flushdb",), *look],
            ("exec",),
            *look,
            *[("select", 1), *look, ("multi",), ("flushall",), ("set", "last", 1), ("randomkey",), ("exec",), *look, ("select", 0), *look],
        )

    def test_a_watch_in_one_database_guards_writes_to_another(self) -> None:
        def guarded(*between: tuple) -> list[tuple]:
            transaction = [("multi",), ("select", 0), ("incr", "count"), ("select", 3), ("exec",)]
            return [("watch", "guard"), *between, *transaction]

        self.agree(("select", 3), *guarded(), *guarded(("set", "guard", 1)), *guarded(), ("select", 0), ("get", "count"))

    def test_a_script_that_changes_its_database_keeps_its_place(self) -> None:
        """Its first runs stay in their slot, so the node has no reason to expect the last one."""
        script = "redis.call('incr', 'own') redis.call('select', ARGV[1]) return redis.call('incr', 'count')"
        for arguments in [], list(range(40)):
            text = f"{script} -- {len(arguments)}"
            stay, leave = ("eval", text, 0, 4, *arguments), ("eval", text, 0, 0, *arguments)
            self.agree(("select", 4), stay, ("ping",), stay, ("ping",), leave, ("ping",), ("get", "own"), ("get", "count"), leave, ("get", "own"))

    def test_a_keyless_script_reaches_every_database(self) -> None:
        script = "for n = 0, 9 do redis.call('select', n) redis.call('set', 'n', n) end redis.call('swapdb', 0, 9) return redis.call('get', 'n')"
        self.agree(("eval", script, 0), ("get", "n"), ("eval", "return redis.call('flushall')", 0), ("select", 5), ("dbsize",))

    def test_a_count_in_a_transaction_sees_no_key_twice_or_not_at_all(self) -> None:
        mover, counter = self.link(), self.link(targets.sharded_addresses()[-1])
        pipeline(mover, [("set", KEYS[0], 1)])
        at = [0]

        def move() -> None:
            pipeline(mover, [("rename", KEYS[at[0] % len(KEYS)], KEYS[(at[0] + 1) % len(KEYS)])])
            at[0] += 1

        def count() -> None:
            self.assertRegex(pipeline(counter, [("multi",), ("dbsize",), ("keys", "*"), ("exec",)])[-1], rb"^\*2\r\n:1\r\n\*1\r\n")

        with repeating(move, count) as await_rounds:
            await_rounds(settings.amount(40, 400))

    def test_transactions_that_write_and_count_do_not_wait_for_each_other_for_ever(self) -> None:
        links = [self.link(targets.sharded_addresses()[index % len(targets.sharded_addresses())]) for index in range(4)]

        def count(link: Link) -> None:
            writes = [("incr", key) for key in random.sample(KEYS, 3)]
            self.assertRegex(pipeline(link, [("multi",), *writes, ("dbsize",), ("exec",)], 20)[-1], rb"^\*4\r\n:")

        with repeating(*[lambda link=link: count(link) for link in links]) as await_rounds:
            await_rounds(settings.amount(15, 200))


class Observing(OnSharedRing):
    def test_the_events_of_a_pipeline_or_transaction_come_in_the_order_of_its_commands(self) -> None:
        commands = [("set", key, 1) for key in KEYS] + [("rename", key, f"{key}:new") for key in KEYS]
        commands += [("multi",), *[("rename", f"{key}:new", key) for key in KEYS], ("exec",), ("del", *KEYS)]
        # Too large for one round of syncs.
        commands += [("eval", "for _, key in ipairs(KEYS) do redis.call('set', key, string.rep('x', 60000)) end", len(KEYS), *KEYS)]

        def events(address: tuple[str, int], other: tuple[str, int]) -> list[tuple[bytes, bytes]]:
            client = self.enterContext(redis.Redis(*other))
            client.flushall(), client.config_set("notify-keyspace-events", "EA")
            self.addCleanup(client.config_set, "notify-keyspace-events", "")
            with client.pubsub() as listener:
                listener.psubscribe("__keyevent*"), listener.get_message(timeout=10)
                pipeline(self.link(address), commands)
                return [(message["channel"], message["data"]) for message in [listener.get_message(timeout=10) for _ in range(7 * len(KEYS))]]

        ours, theirs = targets.sharded_addresses(), targets.oracle().address
        self.assertEqual(events(ours[0], ours[-1]), events(theirs, theirs))

    def test_a_script_sees_how_long_keys_have_been_idle_and_does_not_change_that(self) -> None:
        client = self.client()
        client.config_set("maxmemory-policy", "allkeys-lru")
        self.addCleanup(client.config_set, "maxmemory-policy", "noeviction")
        client.mset(dict.fromkeys(KEYS, 1))
        until(lambda: client.object("idletime", KEYS[-1]) >= 3, 10, "the keys are idle")
        client.get(KEYS[0])
        script = "local idle = 0 for _, key in ipairs(ARGV) do if redis.call('object', 'idletime', key) >= 2 then idle = idle + 1 end end return idle"
        self.assertEqual([client.eval(script, 0, *KEYS) for _ in range(2)], [len(KEYS) - 1] * 2)

    def test_a_request_behind_a_long_script_on_several_slots_gets_busy(self) -> None:
        client, other = self.client(), self.client(1)

        def is_busy() -> bool:
            try:
                other.get("b")
            except redis.ResponseError as error:
                return str(error).startswith("BUSY")
            return False

        with concurrent.futures.ThreadPoolExecutor() as pool:
            script = pool.submit(client.eval, "redis.call('mget', KEYS[1], KEYS[2]) while true do end", 2, "a", "b")
            try:
                until(is_busy, 30, "the script makes others busy")
            finally:
                other.script_kill()
            self.assertRaisesRegex(redis.ResponseError, "killed", script.result)


@unittest.skipUnless(targets.is_torc(), "about Torc")
class Export(unittest.TestCase):
    def setUp(self) -> None:
        self.ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 5)))
        self.path = os.path.join(self.ring.folder, "dump.rdb")

    def loaded(self) -> redis.Redis:
        server = Redis("--dir", self.ring.folder, "--dbfilename", "dump.rdb")
        self.addCleanup(server.end)
        return self.enterContext(redis.Redis(*server.address))

    def test_an_export_shows_one_moment(self) -> None:
        """The writer waits for each reply, so only real time orders its writes."""
        writer, other = (self.enterContext(redis.Redis(*self.ring.nodes[0].address, db=database)) for database in (0, 1))
        keys = random.Random(settings.seed).sample(KEYS, len(KEYS))
        writer.mset({f"filler:{number}": "x" * 100 for number in range(10_000)})
        other.rpush("list", *MEMBERS)

        def write() -> None:
            for key in keys:
                writer.incr(key)
            other.rpoplpush("list", "list")

        with repeating(write) as await_rounds:
            for _ in range(settings.amount(3, 20)):
                await_rounds(1)
                self.ring.order("export", self.path)
                loaded = self.loaded()
                counts = [int(count) for count in loaded.mget(keys)]
                self.assertEqual([counts, counts[0] - counts[-1] <= 1], [sorted(counts, reverse=True), True])
                loaded.execute_command("SELECT", 1)
                rotated = len(MEMBERS) - MEMBERS.index(loaded.lindex("list", 0).decode())
                self.assertIn(counts[-1] - rotated, (0, 1))
                self.assertEqual(loaded.llen("list"), len(MEMBERS))

    def test_a_user_who_may_not_take_backups_gets_each_key_and_a_warning(self) -> None:
        node = self.ring.nodes[0]
        node.ask("MSET", *[word for key in KEYS for word in (key, 1)])
        node.ask("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@all", "-select", "+select|0")
        password = pathlib.Path(self.ring.folder, "password")
        password.write_text("secret")
        code, _, errors = torc(node, "-user", "reader", "-password-file", str(password), "-database", "0", "export", self.path)
        self.assertEqual([code, "not read at one moment" in errors], [0, True], errors)
        self.assertEqual(self.loaded().dbsize(), len(KEYS))
