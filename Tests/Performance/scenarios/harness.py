"""What the scenarios share: rings, requests, signals and tables. Servers and folders are removed when the run ends."""
import argparse
import json
import multiprocessing
import os
import signal
import socket
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from types import FrameType
from typing import Any

import processes
import settings
from processes import HOST, Node, Ring, Server
from tools import Failed
from wire import CLOSED, SILENT, Errand, Link, encode, exchange

MIB = 1 << 20
SLOTS = 16_384
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# Load generators inherit their data, and run in processes of their own so that they never wait for each other.
FORK = multiprocessing.get_context('fork')

Command = Sequence[object]


class BadArgument(Exception):
    """A mistake on the command line that argparse cannot see by itself."""


def positive(text: str) -> int:
    if (number := int(text)) < 1: raise argparse.ArgumentTypeError(f'at least 1, not {number}')
    return number


def handle_signals() -> None:
    """Makes a signal stop all servers and load generators. The generators themselves keep the default handlers."""
    def end(number: int, frame: FrameType | None) -> None:
        for child in multiprocessing.active_children(): child.kill()
        processes.end_by_signal(number, frame)

    def install(handler: Any) -> None:
        for number in SIGNALS: signal.signal(number, handler)
    install(end)
    os.register_at_fork(after_in_child=lambda: install(signal.SIG_DFL))


def wait_for(what: str, condition: Callable[[], object], seconds: float, pause: float) -> None:
    """Polls at a fixed rate, unlike `processes.until`, so that the time of the wait can be reported."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end: raise Failed(f'not within {seconds:.0f} s: {what}')
        time.sleep(pause)


class ReferenceRing(Ring):
    """Nodes with default flags: on disk, with `-fsync always`. A `with` block stops them."""

    def __init__(self, count: int = 3, *flags: str) -> None:
        super().__init__(settings.binaries, count, '-fsync', 'always', *flags, storage='rocksdb')

    def __enter__(self) -> 'ReferenceRing': return self

    def __exit__(self, *_: object) -> None: self.close()


class JoinedRing(ReferenceRing):
    """The first node founds the ring, and the others join it one by one."""

    def found(self, count: int) -> None:
        for _ in range(count): self.add().await_ready(120)


def torc(ring: Ring, *words: str) -> list[str]:
    """A command line of `torc` for the ring's first node."""
    return [os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{ring.nodes[0].port}', *words]


def encoded(commands: Iterable[Command]) -> list[bytes]:
    return [encode([word if isinstance(word, bytes) else str(word).encode() for word in command]) for command in commands]


def send(link: Link, requests: list[bytes], seconds: float = 600) -> list[bytes]:
    """Sends encoded commands as one pipeline, and fails if any is refused."""
    replies: list[bytes] = exchange([Errand(link, requests, len(requests))], seconds)[0]
    for reply in replies:
        if reply in (CLOSED, SILENT) or reply.startswith(b'-'): raise Failed(reply[:200].decode().strip())
    return replies


def timed(link: Link, *commands: Command) -> tuple[float, bytes]:
    """The seconds that a pipeline took, and its last reply."""
    requests = encoded(commands)
    begin = time.monotonic()
    replies = send(link, requests)
    return time.monotonic() - begin, replies[-1]


def fill_numbered(link: Link, count: int, step: int) -> None:
    """Sets the keys from 0 to `count - 1` to 100 bytes, `step` of them in each MSET."""
    for start in range(0, count, step):
        timed(link, ('MSET', *(word for key in range(start, min(start + step, count)) for word in (key, 'v' * 100))))


def connect(server: Server, database: int | None = None) -> socket.socket:
    link = socket.create_connection(server.address, 120)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if database is not None:
        link.sendall(encode([b'SELECT', b'%d' % database]))
        if (reply := link.recv(256)) != b'+OK\r\n': raise OSError(f'SELECT: {reply!r}')
    return link


def ask_json(node: Node, **request: str) -> Any:
    with connect(node) as link, link.makefile('rb') as file:
        link.sendall(json.dumps(request).encode() + b'\n')
        return json.loads(file.readline())


def status_of(node: Node) -> Any:
    """Waits longer than `Node.status`, since the node may be saturated."""
    return json.loads(ask_json(node, type='STATUS')['value'])


def log_of(server: Server) -> str: return Path(server.folder, 'log').read_text()


def processor_seconds(servers: Iterable[Server]) -> float:
    """The CPU time of all their threads."""
    fields = [Path(f'/proc/{server.pid}/stat').read_text().rpartition(')')[2].split() for server in servers]
    return sum(int(row[11]) + int(row[12]) for row in fields) / os.sysconf('SC_CLK_TCK')


def peak_mib(server: Server) -> int: return int(server.memory('VmHWM')) >> 20


def reset_peak(server: Server) -> None: Path(f'/proc/{server.pid}/clear_refs').write_text('5')


def print_row(*cells: object) -> None: print('|', ' | '.join(map(str, cells)), '|', flush=True)


def print_head(*names: str) -> None:
    print_row(*names)
    print('|---' * len(names) + '|', flush=True)
