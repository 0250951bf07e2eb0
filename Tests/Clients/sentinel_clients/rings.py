"""Rings whose nodes answer as Sentinels."""
import settings
from cuts import CuttableRing, NodeBehindDoor
from processes import HOST, Ring, Server, free_ports, until

from .transcribed.connection import instance


class QuickCuttableRing(CuttableRing):
    """Its nodes start from one list. Joining one by one would move slots, which is slow with `-fsync always`."""

    def found(self, count):
        ports, self.made = free_ports(2 * count), count
        self.nodes = [NodeBehindDoor(self, index + 1, ports[index], ports[count + index]) for index in range(count)]
        for node in self.nodes: node.start(*self.nodes)
        for node in self.nodes: node.await_ready()


def environment(node):
    """Gives the node a Sentinel port, which it keeps through restarts."""
    # `free_ports` has found this one free too, and gives it to nobody.
    node.sentinel = Server(node.port + 10000)
    return {'TORC_SENTINEL_ADDR': f'{HOST}:{node.sentinel.port}', 'TORC_CLIENT_ADDR': f'{HOST}:{node.port}'}


def start(*flags, kind=Ring, database=1, count=3):
    """`mymaster` stands for that database. For database 0 this takes no flag."""
    names = ['-sentinel-name', f'mymaster={database},whole'] if database else []
    return kind(settings.binaries, count, '-fsync', 'always', *names, *flags, storage='rocksdb', environment=environment)


def named(node, name='mymaster'):
    """The data port of the master that the node names, or None."""
    kind, address = node.sentinel.ask('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', name)
    return None if kind == 'closed' else int(address[1][1])


def replicas(node, name='mymaster'):
    """The descriptions of the replicas that the node lists."""
    kind, listed = node.sentinel.ask('SENTINEL', 'REPLICAS', name)
    return [] if kind == 'closed' else [instance(replica) for replica in listed]


def live_replicas(node, name='mymaster'): return {int(replica['port']) for replica in replicas(node, name) if replica['flags'] == 'slave'}


def await_master(nodes, name='mymaster'):
    """The one of these nodes that all of them name."""
    def agreed():
        ports = {named(node, name) for node in nodes}
        return next((node for node in nodes if ports == {node.port}), None)
    return until(agreed, 60, f'all name the same master for {name}')


def await_whole(ring):
    """The master, once all nodes know each other and no slot changes hands."""
    ring.await_settled()
    usable = b'OK %d usable' % len(ring.nodes)
    for node in ring.nodes:
        until(lambda node=node: usable in node.sentinel.ask('SENTINEL', 'CKQUORUM', 'mymaster')[1], 60, 'all sentinels')
        until(lambda node=node: len(live_replicas(node)) == 2, 60, 'two replicas')
    return await_master(ring.nodes)
