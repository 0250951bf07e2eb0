"""A client of one database that outlives its node, and what the measurements do to a ring."""
import itertools
import signal
import time

from processes import Ring, until
from wire import CLOSED, SILENT, Errand, Link, encode, exchange

OK, NULL = b'+OK\r\n', b'$-1\r\n'


def words(command): return [word if isinstance(word, bytes) else str(word).encode() for word in command]


def is_failure(reply): return reply in (CLOSED, SILENT) or reply.startswith(b'-')


class Client:
    """It stays with one server until that fails, and then goes on to the next."""

    def __init__(self, servers, database=0):
        self.servers, self.database, self.link = itertools.cycle(servers), database, None

    def connect(self):
        try: link = Link(next(self.servers).address)
        except OSError: return None
        if link.ask(b'SELECT', b'%d' % self.database) == OK: return link
        link.close()
        return None

    def send(self, commands):
        """One pipeline; its replies as they came."""
        if self.link is None: self.link = until(self.connect, 60, 'a server answers')
        replies = exchange([Errand(self.link, [b''.join(encode(words(command)) for command in commands)], len(commands))])[0]
        if replies and replies[-1] in (CLOSED, SILENT): self.close()
        return replies

    def ask(self, *command): return self.send([command])[0]

    def insist(self, commands):
        """Repeats the commands that fail, which must bear that."""
        replies, end = self.send(commands), time.monotonic() + 60
        while failed := [index for index, reply in enumerate(replies) if is_failure(reply)]:
            if time.monotonic() > end or replies[failed[0]].startswith((b'-OOM', b'-ERR C')): raise RuntimeError(replies[failed[0]])
            time.sleep(0.02)
            for index, reply in zip(failed, self.send([commands[index] for index in failed]), strict=True): replies[index] = reply
        return replies

    def close(self):
        if self.link: self.link.close()
        self.link = None


def reference_ring(binaries, *flags): return Ring(binaries, 3, '-fsync', 'always', *flags, storage='rocksdb')


def status(ring): return next(node for node in ring.nodes if node.is_alive() and node.is_ready()).status()


def database(ring, number):
    """Its row of STATUS."""
    return next((row for row in status(ring)['databases'] if row['number'] == number), None)


def kill_leader(ring, number):
    """Of that database, or any node for a sharded database 0."""
    name = database(ring, number)['leader']
    node = next((node for node in ring.nodes if node.name == name), ring.nodes[-1])
    node.end(signal.SIGKILL)
    return node


def bring_back(ring, node):
    node.start(*ring.nodes).await_ready(120)
    ring.await_settled(120)
