"""A store with its clients. Its master is on the first machine, which is the one that gets the faults."""
import json
import signal
import threading
import time
import urllib.error
import urllib.request

import processes
from processes import until
from queues.network import joined
from queues.routes import MASTER_NAME
from queues.sentinel_store import USUAL, SentinelStore
from queues.torc_store import Gateway, RingOnMachines

from .machines import Machines
from .workload import Worker, direct, through_sentinels


def page(node, path):
    """The body, whatever the status; empty if the node does not answer."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://{joined(node.address)}{path}', timeout=3) as reply:
            return reply.read().decode()
    except urllib.error.HTTPError as error:
        with error: return error.read().decode()
    except OSError: return ''


def named_host(sentinel):
    try: kind, reply = sentinel.ask('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', MASTER_NAME)
    except OSError: return None
    return reply[0][1].decode() if kind == '*' and reply else None


class MasterWatch(threading.Thread):
    """Notes each master that a sentinel names, and when."""

    def __init__(self, sentinel):
        super().__init__(daemon=True)
        self.sentinel, self.named, self.is_over = sentinel, [(time.monotonic(), named_host(sentinel))], threading.Event()
        self.start()

    def run(self):
        while not self.is_over.wait(0.1):
            if (host := named_host(self.sentinel)) not in (None, self.named[-1][1]): self.named.append((time.monotonic(), host))

    def stop(self):
        self.is_over.set()
        self.join()


class TorcSite:
    """A ring with default flags, and a gateway on the clients' machine."""

    def __init__(self, binaries, count, fragile_disks=1, has_journal=True):
        self.machines = Machines(count, fragile_disks, has_journal)
        self.ring = RingOnMachines(binaries, self.machines.machines, sentinel_name=MASTER_NAME)
        self.choose_victim(self.ring.nodes[0])
        self.ring.order('MOVE', 'db0', self.victim.name)
        self.gateway = Gateway(self.ring, '-gateway', processes.free_ports(1)[0]).start().await_ready()
        self.await_whole()

    def choose_victim(self, victim):
        # The ring is asked through its first node, which has to be a healthy one.
        self.ring.nodes.sort(key=lambda node: node is victim)
        self.victim, self.sentinel = victim, self.ring.nodes[0].sentinel

    @property
    def healthy(self): return [node for node in self.ring.nodes if node is not self.victim]

    def start_workers(self):
        """By where they connect."""
        return {'node': [Worker(direct(node.address)) for node in self.healthy[:2]], 'gateway': [Worker(direct(self.gateway.address))],
                'sentinel': [Worker(through_sentinels([machine.sentinel_address for machine in self.machines.machines]))]}

    def status(self): return json.loads(page(self.healthy[0], '/cluster'))

    def await_whole(self):
        self.ring.await_settled(120)
        until(lambda: named_host(self.sentinel) == self.victim.address[0], 30, 'the first machine has the master')

    def recover(self):
        """A restart also ends the probation."""
        self.victim.end(signal.SIGTERM)
        self.victim.start().await_ready()
        self.await_whole()

    def reader(self): return direct(self.healthy[0].address)

    def close(self):
        self.gateway.end()
        self.ring.close()
        self.machines.close()


class RedisSite:
    def __init__(self, program):
        self.machines = Machines(3)
        self.store = SentinelStore(USUAL, self.machines, program)
        self.victim, self.sentinel = self.store.servers[0], self.store.sentinels[-1]

    def start_workers(self):
        return {'sentinel': [Worker(through_sentinels([machine.sentinel_address for machine in self.machines.machines]))]}

    def recover(self):
        if not self.victim.is_alive(): self.store.restart(self.victim)
        self.store.await_whole()

    def reader(self): return direct(self.store.master().address)

    def close(self): self.store.close()
