"""Three nodes of Torc as the store of a trial."""
import contextlib
import itertools
import threading

from processes import Ring, until
from wire import Link


def answers(node):
    try:
        with contextlib.closing(Link(node.address, 1)) as link: return link.ask(b'PING', timeout=1) == b'+PONG\r\n'
    except OSError: return False


class TorcStore:
    """Clients go in turn to the nodes that pass a health check; with `spares_clients` all go to one that no fault hits."""

    def __init__(self, binaries, *flags, spares_clients=False):
        self.ring = Ring(binaries, 3, '-fsync', 'always', *flags, storage='rocksdb')
        self.spared = self.ring.nodes[0] if spares_clients else None
        self.healthy, self.turns, self.closed = list(self.ring.nodes), itertools.count(), threading.Event()
        threading.Thread(target=self._check_health, daemon=True).start()

    def _check_health(self):
        while not self.closed.wait(0.25): self.healthy = list(filter(answers, list(self.ring.nodes))) or self.healthy

    def address(self):
        nodes = [self.spared] if self.spared else self.healthy
        return nodes[next(self.turns) % len(nodes)].address

    def _exposed(self):
        """The one that has run longest first."""
        return [node for node in self.ring.nodes if node is not self.spared]

    def leader(self):
        """The lead is first moved to the oldest node. Left alone it returns to the node that was killed last, which has no clients."""
        node = self._exposed()[0]
        self.ring.order('MOVE', 'db1', node.name)
        until(lambda: self.ring.leader('db1') is node, 60, f'{node.name} leads')
        return node

    def follower(self):
        leader = self.ring.leader('db1')
        return next(node for node in self._exposed() if node is not leader)

    def restart(self, node):
        self.ring.nodes.remove(node)
        self.ring.nodes.append(node)
        node.start(self.ring.nodes[0]).await_ready()

    def replace(self, node):
        self.ring.nodes.remove(node)
        self.ring.await_led()
        self.ring.order('FORGET', node.name, '-even-if-alive')
        self.ring.add().await_ready(180)

    def await_whole(self): self.ring.await_settled(180)

    def close(self):
        self.closed.set()
        self.ring.close()
