"""Three nodes of Torc as the store of a trial."""
import contextlib
import itertools
import os
import threading

import processes
from processes import HOST, Node, Ring, Server, until
from wire import Link

from .job import DATABASE
from .network import Loopback, joined
from .routes import MASTER_NAME, named_master


def answers(node):
    try:
        with contextlib.closing(Link(node.address, 1)) as link: return link.ask(b'PING', timeout=1) == b'+PONG\r\n'
    except OSError: return False


class Member(Node):
    def __init__(self, ring, number, machine):
        super().__init__(ring, number, machine.data_address[1])
        self.machine, self.address, self.sentinel = machine, machine.data_address, Server(machine.sentinel_address[1])
        self.sentinel.address = machine.sentinel_address

    def start(self):
        self.launch([*self.machine.prefix, self.ring.program, '-id', self.name, '-addr', joined(self.address), '-data',
                     self.machine.disk or 'data', '-sentinel-addr', joined(self.sentinel.address), *self.ring.flags,
                     *(['-zone', self.name] if self.ring.has_zones else [])], self.folder)
        return self


class Gateway(Node):
    """On the clients' machine."""

    def start(self):
        self.launch([self.ring.program, '-role', 'gateway', '-addr', f'{HOST}:{self.port}', *self.ring.joining], self.folder)
        return self


class RingOnMachines(Ring):
    def __init__(self, binaries, machines, *flags, sentinel_name=MASTER_NAME, has_zones=False):
        self.machines, self.has_zones = machines, has_zones
        self.joining = ['-join', ','.join(joined(machine.data_address) for machine in machines)]
        if machines[0].data_address[0] != HOST: self.joining.append('-insecure')
        super().__init__(binaries, len(machines), '-fsync', 'always', '-sentinel-name', sentinel_name, *self.joining, *flags,
                         storage='rocksdb')

    def found(self, count):
        for machine in self.machines: self.add(machine)
        for node in self.nodes: node.await_ready()

    def add(self, machine):
        self.made += 1
        self.nodes.append(Member(self, self.made, machine).start())
        return self.nodes[-1]

    def order(self, *words):
        program = os.path.join(os.path.dirname(self.program), 'torc')
        code, output, errors = processes.run([program, '-server', joined(self.nodes[0].address), *words], 120)
        if code: raise RuntimeError(f'torc {" ".join(words)}: {errors or output}')


class TorcStore:
    """The reference ring: on disk, with default flags. Clients find their node by its Sentinel ports.
    Each node is a zone of its own, so that `leader-zone` can choose the leader without splitting the ring."""

    def __init__(self, binaries, *flags, network=None, database=DATABASE):
        self.network, self.database = network or Loopback(), database
        self.ring = RingOnMachines(binaries, self.network.machines, *flags, has_zones=True)

    def _named(self): return named_master(self.ring.nodes, [node.sentinel for node in self.ring.nodes])

    def master(self):
        """The lead is first moved to the node with the most clients. Left alone it returns to the node that failed last, while
        clients stay where they are, and the next fault would miss them."""
        named = self._named()
        clients = [line.split() for line in named.ask('CLIENT', 'LIST')[1].decode().splitlines()]
        busiest = max(self.ring.nodes, key=lambda node: sum(f'laddr={joined(node.address)}' in line for line in clients))
        if busiest is not named:
            self.ring.order('RING', f'leader-zone={busiest.name}')
            until(lambda: self._named() is busiest, 60, f'{busiest.name} is the master')
            self.await_whole()
        return busiest

    def follower(self):
        named = self._named()
        return next(node for node in self.ring.nodes if node is not named)

    def restart(self, node): node.start().await_ready()

    def replace(self, node):
        self.ring.nodes.remove(node)
        self.ring.await_led()
        self.ring.order('FORGET', node.name, '-even-if-alive')
        self.ring.add(node.machine).await_ready(180)

    def await_whole(self): self.ring.await_settled(180)

    def close(self):
        self.ring.close()
        self.network.close()


class BalancedTorcStore(TorcStore):
    """Connections go in turn to the nodes that pass a health check."""

    def __init__(self, *args, **options):
        super().__init__(*args, **options)
        self.healthy, self.turns, self.closed = list(self.ring.nodes), itertools.count(), threading.Event()
        threading.Thread(target=self._check_health, daemon=True).start()

    def _check_health(self):
        while not self.closed.wait(0.25): self.healthy = list(filter(answers, list(self.ring.nodes))) or self.healthy

    def address(self, role):
        nodes = self.healthy
        return nodes[next(self.turns) % len(nodes)].address

    def close(self):
        self.closed.set()
        super().close()


class GatewayStore(TorcStore):
    """Producers use one gateway and workers another. No fault hits those."""

    def __init__(self, *args, **options):
        super().__init__(*args, **options)
        self.gateways = {role: Gateway(self.ring, f'-{role}', port).start()
                         for role, port in zip(('produce', 'work'), processes.free_ports(2))}
        for gateway in self.gateways.values(): gateway.await_ready()

    def address(self, role): return self.gateways[role].address

    def master(self): return self._named()

    def close(self):
        for gateway in self.gateways.values(): gateway.end()
        super().close()
