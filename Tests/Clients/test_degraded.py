"""Nodes that are half broken or drained, on rings with default flags."""

import contextlib
import os
import sys
import unittest

import redis

import settings
from half_broken.faults import stopping
from half_broken.sites import named_host, page
from half_broken.workload import Worker, through_sentinels
from processes import HOST, Node, Ring, free_ports, run, until
from queues.network import Machine
from queues.routes import MASTER_NAME
from queues.torc_store import RingOnMachines

NAMESPACES = ["unshare", "--net", "--mount"]


def torc(node: Node, *words: str) -> tuple[int, str, str]:
    return run([os.path.join(settings.binaries, "torc"), "-server", f"{HOST}:{node.port}", *words], 60)


@unittest.skipUnless(settings.target == "torc", "about Torc")
class HalfBrokenMachine(unittest.TestCase):
    def check(self, module: str, *arguments: int) -> None:
        if os.geteuid() or not os.path.exists("/dev/loop-control") or run([*NAMESPACES, "true"], 60)[0]:
            self.skipTest("needs root, namespaces and loop devices")
        path = f"PYTHONPATH={os.path.dirname(os.path.abspath(__file__))}"
        command = [sys.executable, "-B", "-m", f"half_broken.{module}", settings.binaries, *map(str, arguments)]
        code, output, errors = run(["env", path, *NAMESPACES, *command], 900)
        self.assertEqual(code, 0, output + errors)

    def test_each_fault_on_three_nodes(self) -> None:
        self.check("check", 3)

    def test_each_fault_on_five_nodes(self) -> None:
        self.check("check", 5)

    def test_load_scripts_backups_distance_and_joins_degrade_nobody(self) -> None:
        for nodes in settings.amount([3], [3, 5]):
            self.check("false_alarms", nodes, settings.amount(6, 60))


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Probation(unittest.TestCase):
    def test_throttled_leader_returns_without_a_restart(self) -> None:
        ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, "-fsync", "always", storage="rocksdb")))
        victim = ring.leader("key")
        ring.nodes.sort(key=lambda node: node is victim)
        with stopping(victim, 0.35, 0.15):
            until(lambda: ring.leader("key") is not victim, 30, "another node leads")
        until(lambda: ring.leader("key") is victim, 90, "it leads again")
        self.assertEqual(page(victim, "/healthz"), "ok\n")
        ring.await_settled()


@unittest.skipUnless(settings.target == "torc", "about Torc")
class Draining(unittest.TestCase):
    def start(self, count: int) -> RingOnMachines:
        ports = iter(free_ports(2 * count))
        machines = [Machine((HOST, next(ports)), (HOST, next(ports))) for _ in range(count)]
        return self.enterContext(contextlib.closing(RingOnMachines(settings.binaries, machines, sentinel_name=MASTER_NAME)))

    def leads(self, node: Node) -> int:
        return next(row["leads"] for row in node.status()["nodes"] if row["id"] == node.name)

    def test_drain_moves_leadership_and_sentinel_clients_until_it_is_undone(self) -> None:
        for count in (3, 5):
            ring = self.start(count)
            node, shards = ring.leader("db0"), ring.nodes[0].status()["ring"]["shards"]
            led = self.leads(node)
            until(lambda: named_host(ring.nodes[0].sentinel), 30, "a master is named")
            worker = Worker(through_sentinels([other.sentinel.address for other in ring.nodes]))
            self.addCleanup(worker.stop)
            until(lambda: worker.acknowledged, 30, "the client works")
            with redis.Redis(*node.sentinel.address, protocol=2).pubsub(ignore_subscribe_messages=True) as events:
                events.subscribe("+switch-master")
                self.assertIn(f"{node.name} is drained", torc(node, "DRAIN", node.name)[1])
                self.assertIn(f" {node.port} ".encode(), until(events.get_message, 30, "its own Sentinel tells")["data"])
            self.assertEqual(torc(node, "STATUS", "-wait", "settled")[0], 0)
            self.assertEqual((self.leads(node), node.status()["ring"]["shards"]), (0, shards))
            self.assertIn(f"{node.name} is drained. All keys are served. Any one node may fail.", node.status()["summary"])
            until(lambda: worker.client.connection_pool.master_address[1] != node.port, 30, "the client has moved")
            self.assertIn(f"torc UNDRAIN {node.name}", page(node, "/healthz"))
            self.assertEqual(node.ask("SET", "key", "value"), ("+", b"OK"))

            node.end()
            node.start().await_ready()
            ring.await_settled()
            self.assertEqual(self.leads(node), 0)
            self.assertEqual(torc(node, "UNDRAIN", node.name)[0], 0)
            until(lambda: self.leads(node) == led and page(node, "/healthz") == "ok\n", 60, "it leads again")
            worker.stop()
            with redis.Redis(*node.address) as reader:
                self.assertEqual(worker.lost(reader), [])
            ring.close()

    def test_the_ring_keeps_a_node_for_clients(self) -> None:
        first, second, third = self.start(3).nodes
        for node in (first, second):
            self.assertEqual(torc(first, "DRAIN", node.name)[0], 0)
        self.assertIn("no other node is left to lead", torc(first, "DRAIN", third.name)[2])
        self.assertIn("there is no active node nobody", torc(first, "DRAIN", "nobody")[2])
        until(lambda: "drained" in page(first, "/healthz"), 30, "its health check fails")
        third.end()
        until(lambda: page(first, "/healthz") == "ok\n", 30, "it is needed again")
        until(lambda: first.ask("SET", "key", "value") == ("+", b"OK"), 30, "a drained node leads")

    def test_the_leading_zone_leads(self) -> None:
        zones = {"n1": "eu west", "n2": "b", "n3": "c"}
        ring = Ring(settings.binaries, 3, storage="rocksdb", environment=lambda node: {"TORC_ZONE": zones[node.name]})
        self.addCleanup(ring.close)
        for node in ring.nodes:
            self.assertIn("leader-zone=", torc(node, "RING", f"leader-zone={zones[node.name]}")[1])
            until(lambda: ring.leader("key") is node, 30, f"{node.name} leads")
            ring.await_settled()
        self.assertIn("use one of b, c, eu west", torc(node, "RING", "leader-zone=d")[2])
        self.assertNotIn("leader-zone", torc(node, "RING", "leader-zone=")[1])
