"""A ring of one shard: three nodes with default flags, beside redis-server."""

import concurrent.futures
import functools
import json
import os
import signal
import threading
import unittest
from collections.abc import Callable

import redis

import cases
import collection_commands
import processes
import settings
import targets
from differ import Differ
from processes import HOST, Node, Ring, Server, until
from test_single_database import ask_json, torc

NEVER: tuple[str, str] = ("-sharding", "never")
KEYS: list[str] = [f"key{number}" for number in range(20)]


@functools.cache
def ring() -> Ring:
    return Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")


def leader() -> Node:
    def named() -> Node | None:
        living = [node for node in ring().nodes if node.is_alive()]
        name = ask_json(living[0], type="GET", key="any").get("node")
        return next((node for node in living if node.name == name), None)

    return until(named, 30, "the shard has a leader")


def follower() -> Node:
    leading = leader()
    return next(node for node in ring().nodes if node is not leading)


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Base(unittest.TestCase):
    def setUp(self) -> None:
        self.client().flushall()

    def client(self, server: Server | None = None, database: int = 0) -> redis.Redis:
        address = (server or follower()).address
        return self.enterContext(redis.Redis(*address, db=database, decode_responses=True, socket_timeout=120))


class AsOneRedis(Base):
    def both(self, play: Callable) -> None:
        """`play` gets a function that makes clients, and comes to the same on both servers."""
        self.client(targets.oracle()).flushall()
        self.assertEqual(*[play(functools.partial(self.client, server)) for server in (follower(), targets.oracle())])

    def test_generated_pipelines_have_the_replies_of_redis(self) -> None:
        differ = Differ({"alone": targets.oracle().address}, [node.address for node in ring().nodes], print)
        themes = [theme for theme in cases.THEMES if theme != "slots"]
        for number in range(settings.amount(2, 100) * len(themes)):
            differ.examine(cases.make(settings.seed + number, theme=themes[number % len(themes)], single=True))
        for seed in range(settings.seed, settings.seed + settings.amount(6, 400)):
            case = collection_commands.make(seed)
            case.database = 0
            differ.examine(case)
        print(f"{differ.commands} commands, {differ.errors} of them refused", flush=True)
        self.assertEqual(len(differ.found), 0, "differences, see above")

    def test_transactions_and_scripts_take_any_keys(self) -> None:
        def play(client: Callable) -> list:
            pipe = client().pipeline().mset(dict.fromkeys(KEYS, 1)).rename("key0", "other").dbsize().keys("oth*")
            pipe.eval("redis.call('incr', 'key1') return #redis.call('keys', '*')", 0)
            return [pipe.execute(), sorted(client().scan_iter(count=3)), client().flushdb(), client().randomkey()]

        self.both(play)

    def test_scripts_that_have_run_before_reply_and_publish_in_transactions_and_pipelines(self) -> None:
        publish = "redis.call('publish', 'news', redis.call('incr', KEYS[1])) return redis.call('get', KEYS[1])"
        fail = "redis.call('incr', KEYS[1]) return redis.error_reply('NO good')"

        def play(client: Callable) -> list:
            zero, listener, said = client(), self.enterContext(client().pubsub()), []
            listener.subscribe("news")
            listener.get_message(timeout=10)
            zero.config_resetstat()
            for scripts in ([publish], [fail], [publish, fail]) * 2:
                for is_transaction in (True, False):
                    pipe = zero.pipeline(transaction=is_transaction)
                    for script in scripts * 5:
                        pipe.eval(script, 1, "n").hincrby("h", "f")
                    said.append([str(reply) for reply in pipe.execute(raise_on_error=False)])
            counted = zero.info("errorstats")["errorstat_NO"]["count"] >= 20
            return [said, counted, [listener.get_message(timeout=10)["data"] for _ in range(40)]]

        self.both(play)

    def test_transactions_and_scripts_select_other_databases(self) -> None:
        def play(client: Callable) -> list:
            zero = client()
            zero.mset({"a": 1, "b": 2})
            pipe = zero.pipeline()
            pipe.watch("a", "b")
            pipe.multi()
            pipe.select(3).set("a", 3).move("a", 4).select(4).incr("a").dbsize().select(0).get("a").swapdb(3, 4)
            said = [pipe.execute(), zero.eval("redis.call('select', 3) return redis.call('incr', 'a')", 0), zero.get("a")]
            return [*said, zero.pipeline().flushall().set("c", 1).execute(), [client(number).dbsize() for number in range(5)]]

        self.both(play)

    def test_large_collections_change_their_slots_and_databases(self) -> None:
        def play(client: Callable) -> list:
            zero, one = client(0), client(1)
            zero.mset({"a": 1, "b": 2, "both": 0})
            one.mset({"c": 3, "d": 4, "both": 1})
            for start in range(0, 200_000, 10_000):
                zero.rpush("large", *range(start, start + 10_000))
            said = [zero.move("a", 1), one.move("c", 0), one.copy("d", "e", 0), zero.rename("large", "moved"), zero.copy("moved", "twin", 1)]
            said += [zero.swapdb(0, 1), one.lindex("moved", 123_456), zero.lindex("twin", -1)]
            return [*said, *[(sorted(side.keys()), side.get("both")) for side in (zero, one)]]

        self.both(play)

    def test_keyspace_events_come_in_the_order_of_the_pipeline(self) -> None:
        def play(client: Callable) -> list:
            writer, listener = client(), self.enterContext(client().pubsub())
            writer.config_set("notify-keyspace-events", "EA")
            self.addCleanup(writer.config_set, "notify-keyspace-events", "")
            listener.psubscribe("__keyevent@0__:*")
            listener.get_message(timeout=10)
            pipe = writer.pipeline(transaction=False)
            for key in KEYS:
                pipe.set(key, 1).rename(key, key + "x").lpush(key, 1)
            pipe.mset(dict.fromkeys(KEYS, 1)).delete(*KEYS).execute()
            return [(message["channel"], message["data"]) for message in (listener.get_message(timeout=10) for _ in range(120))]

        self.both(play)

    def test_a_pop_waits_for_keys_of_several_slots(self) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            popped = pool.submit(self.client().blpop, KEYS, 20)
            until(lambda: self.client().info("clients")["blocked_clients"] == 1, 10, "the client waits")
            self.client(leader()).rpush("key17", "job")
            self.assertEqual(popped.result(), ("key17", "job"))


class Concurrently(Base):
    def at_every_node(self, work: Callable[[redis.Redis], int]) -> int:
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            return sum(pool.map(work, [self.client(node) for node in ring().nodes * 2]))

    def test_a_lock_in_a_pipeline_loses_no_update(self) -> None:
        def work(client: redis.Redis) -> int:
            done = 0
            for _ in range(300):
                is_mine, cart = client.pipeline(transaction=False).set("lock", 1, nx=True).get("cart").execute()
                if is_mine:
                    client.pipeline(transaction=False).set("cart", int(cart or 0) + 1).delete("lock").execute()
                    done += 1
            return done

        self.assertEqual(str(self.at_every_node(work)), self.client().get("cart"))

    def test_mget_sees_no_part_of_an_mset(self) -> None:
        def work(client: redis.Redis) -> int:
            torn = 0
            for number in range(200):
                client.mset(dict.fromkeys(KEYS[:4], f"{id(client)} {number}"))
                torn += len(set(client.mget(KEYS[:4]))) > 1
            return torn

        self.assertEqual(self.at_every_node(work), 0)

    def test_a_rename_of_a_large_list_holds_only_its_keys(self) -> None:
        zero, other = self.client(), self.client(leader())
        for _ in range(40):
            zero.rpush("large", *["e" * 500] * 5_000)

        def is_served_meanwhile() -> bool:
            """Memory has grown by a quarter, so the copy is being written. The same transaction shows that it has not taken effect."""
            has_grown = other.info("memory")["used_memory_dataset"] > before * 5 // 4
            return has_grown and other.pipeline().incr("other").llen("large").exists("moved").execute()[1:] == [200_000, 0]

        before = other.info("memory")["used_memory_dataset"]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            renamed = pool.submit(zero.rename, "large", "moved")
            seen = False
            while not (seen or renamed.done()):
                seen = is_served_meanwhile()
            self.assertEqual([seen, renamed.result()], [True, True])
        self.assertEqual([other.exists("large"), other.llen("moved")], [0, 200_000])

    def test_a_long_script_holds_only_its_own_database(self) -> None:
        zero, one = self.client(), self.client(database=1)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            script = pool.submit(zero.eval, "redis.call('set', 'a', 1) while true do end", 0)

            def is_killed() -> bool:
                """Only a script that has run for a while can be killed, so it was running during the last SET."""
                one.set("served", 1)
                try:
                    return one.script_kill()
                except redis.ResponseError:
                    return False

            until(is_killed, 20, "the script is killed")
            self.assertRaises(redis.ResponseError, script.result)
        self.assertEqual([one.get("served"), zero.get("a")], ["1", None])


class Operating(Base):
    def test_data_survives_kill_of_all_nodes(self) -> None:
        self.client().mset({f"k{number}": number for number in range(50_000)})
        for node in ring().nodes:
            node.process.send_signal(signal.SIGKILL)
            node.process.wait()
        for node in ring().nodes:
            node.start()
        for node in ring().nodes:
            node.await_ready()
        self.assertEqual([self.client().dbsize(), self.client().get("k49999"), len(self.client().keys())], [50_000, "49999", 50_000])
        status = json.loads(ask_json(follower(), type="STATUS")["value"])
        self.assertEqual([node["holds"] for node in status["nodes"]], [16384] * 3)

    def test_a_backup_during_msets_has_one_of_them(self) -> None:
        path, stop = os.path.join(processes.folder("torc-one-shard."), "backup"), threading.Event()
        writer = self.client()
        writer.mset(dict.fromkeys(KEYS, 0))

        def write() -> None:
            while not stop.is_set():
                writer.mset(dict.fromkeys(KEYS, writer.incr("number")))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writing = pool.submit(write)
            code, _, errors = torc(follower(), "backup", path)
            stop.set()
            writing.result()
        self.assertEqual(code, 0, errors)
        writer.flushall()
        code, _, errors = torc(follower(), "restore", path)
        self.assertEqual(code, 0, errors)
        values = set(writer.mget(KEYS))
        self.assertEqual([len(values), None in values], [1, False], values)

    def test_a_backup_moves_data_to_a_ring_with_a_log_for_each_slot_and_back(self) -> None:
        other = Ring(settings.binaries, 3, "-sharding", "always", storage="rocksdb")
        self.addCleanup(other.close)
        self.client().mset(dict.fromkeys(KEYS, "zero"))
        self.client(database=1).rpush("list", *range(5_000))
        for source, target in ((follower(), other.nodes[1]), (other.nodes[2], follower())):
            path = os.path.join(processes.folder("torc-one-shard."), "backup")
            code, _, errors = torc(source, "backup", path)
            self.assertEqual(code, 0, errors)
            self.client(source).flushall()
            code, _, errors = torc(target, "restore", path)
            self.assertEqual(code, 0, errors)
            found = [self.client(target).mget(KEYS), self.client(target, 1).lindex("list", 4_321)]
            self.assertEqual(found, [["zero"] * len(KEYS), "4321"])

    def test_a_restore_keeps_keys_that_look_like_internal_names_among_ordinary_ones(self) -> None:
        client = redis.Redis(*follower().address)
        self.addCleanup(client.close)
        self.addCleanup(client.flushall)
        client.flushall()
        keys = [b"{%c}%cx" % (tag, kind) for tag in (0xFE, 0xFF) for kind in range(20)] + [b"key%d" % n for n in range(200)]
        for key in keys:
            client.set(key, key)
        path = os.path.join(processes.folder("torc-one-shard."), "backup")
        for arguments in ("backup", path), ("restore", path, "-flush"):
            code, _, errors = torc(follower(), *arguments)
            self.assertEqual(code, 0, errors)
        self.assertEqual([client.get(key) for key in keys], keys)

    def test_a_full_database_takes_nothing_from_another(self) -> None:
        zero, one = self.client(leader()), self.client(database=1)
        zero.set("a", 1)
        one.set("ballast", "x" * 200_000)
        script = zero.register_script("redis.call('select', 1) return redis.call('set', KEYS[1], 1)")
        script(keys=["before"])
        ring().order("RING", "db1.maxmemory=100kb")
        self.addCleanup(ring().order, "RING", "db1.maxmemory=default")

        def is_full() -> bool:
            try:
                return not one.set("probe", 1)
            except redis.OutOfMemoryError:
                return True

        until(is_full, 20, "database 1 is full")
        self.assertRaisesRegex(redis.ResponseError, "maxmemory", script, keys=["after"])
        self.assertRaisesRegex(redis.ResponseError, "maxmemory", zero.copy, "a", "after", 1)
        self.assertEqual([one.exists("after"), zero.set("b", 1)], [0, True])

    def test_json_commands_take_keys_of_any_slots(self) -> None:
        ask_json(follower(), type="COMMAND", command=["MSET", "a", "1", "b", "2"])
        self.assertEqual(self.client().mget("a", "b"), ["1", "2"])

    def test_a_pin_of_any_key_moves_the_whole_shard(self) -> None:
        chosen = follower()
        code, said, errors = torc(chosen, "MOVE", "some-key", chosen.name)
        self.assertEqual([code, f"is to be led by {chosen.name}" in said], [0, True], said + errors)
        until(lambda: leader() is chosen, 30, "the pinned node leads")
        self.assertEqual(json.loads(ask_json(chosen, type="STATUS")["value"])["ring"]["leader"], chosen.name)
        self.assertRegex(torc(chosen, "DATABASES")[1], rf"\n0 +{chosen.name} ")

    def test_sharding_never_keeps_one_shard_on_four_nodes(self) -> None:
        other = Ring(settings.binaries, 3, *NEVER, storage="rocksdb")
        self.addCleanup(other.close)
        del other.flags[-len(NEVER) :]  # A node that joins takes the ring's choice.
        added = other.add().await_ready()
        until(lambda: "the shard is to be led by n4" in torc(added, "MOVE", "some-key", "n4")[1], 30, "the ring takes a pin")
        until(lambda: other.leader("any") is added, 30, "the pinned node leads")
        self.assertEqual(added.status()["ring"]["shards"], 1)
        self.assertIn("sharding=never", torc(added, "RING")[1])

    def test_db0_single_is_refused_beside_sharding_never(self) -> None:
        program = os.path.join(settings.binaries, "torc-node")
        code, _, errors = processes.run([program, "-storage", "memory", "-addr", f"{HOST}:1", *NEVER, "-db0", "single"], 30)
        self.assertEqual([code, "leave -db0 single out" in errors], [2, True], errors)
