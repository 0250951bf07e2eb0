"""Measures how long clients wait when nodes fail, join and leave. Without an EVENT, it runs those in the manual.

kill3 kill5      kill -9 of one of 3 (5) nodes under load
pause3 pause5    SIGSTOP of one, then SIGCONT
stop3 stop5      SIGTERM of one: it gives its role away first
leave4           SIGINT of one of 4
join1 join2 join3  an empty node joins 1 (2, 3) nodes: all (all, three quarters) of the 16,384 slots take part
data data3       a node joins one (three) that hold -mib MiB of 1 KiB values; data-quiet: without other load
away             one of 3 nodes, which hold -mib MiB of 1 KiB values, is away for -away seconds while others write
                 -missed of them again, and comes back
backup           SIGSTOP of a node, waits of the slots that it only backs up

Load: -connections connections to nodes that live on, each with a key of its own (its own slot), a SET or GET
of 100 bytes every -pace ms, however long the answers take. A wait is from sending to the answer; so the
longest wait of one connection is about how long its slot was out of service.

It exits with 1 if a request fails or waits for 2 s while a node is killed, paused or stopped, leaves, or joins empty.
"""
import argparse
import collections
import dataclasses
import datetime
import json
import os
import random
import re
import select
import signal
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any, NamedTuple

from processes import Node, Server
from tools import Failed

from .harness import FORK, SLOTS, BadArgument, JoinedRing, connect, log_of, positive, processor_seconds, status_of, wait_for

SHORT = {'events': ['kill3', 'join1'], 'quiet': 0.5, 'mib': 2, 'away': 1}
CLOSED = r'(\d+) slots (kept|given away|taken over), closed for (\d+) ms \(median\), (\d+) ms \(p99\), (\d+) ms at most'
WAIT_SECONDS_MAX = 2
LIMITED = re.compile(r'(kill|pause|stop|leave|join)\d')

options: argparse.Namespace
collected: dict[str, list[dict[str, float]]] = {}  # the figures of each repetition


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-repeat', type=positive, default=1)
    parser.add_argument('-connections', type=positive, default=64)
    parser.add_argument('-pace', type=float, default=40, help='ms between two requests of a connection')
    parser.add_argument('-quiet', type=float, default=2, help='seconds of load before the event')
    parser.add_argument('-look', type=float, default=0.5, help='seconds between two questions for who leads what')
    parser.add_argument('-mib', type=int, default=1024)
    parser.add_argument('-away', type=float, default=30)
    parser.add_argument('-missed', type=int, default=2048, help='entries written while a node is away')
    parser.add_argument('-flags', default='', help='for every node, as "-fsync never"')
    parser.add_argument('-folder', help='parent of the data folders')
    parser.add_argument('-nice', type=int, default=0, help='nice value of nodes and load')
    parser.add_argument('-keep', action='store_true', help='keeps data and logs')
    parser.add_argument('-curve', action='store_true', help='shows how many slots were led when')
    parser.add_argument('-trace', type=os.path.abspath, help='file for strace of the syncs of that node')
    parser.add_argument('-perf', type=os.path.abspath, help='file for perf record of a node that takes over or joins')
    parser.add_argument('-perf-time', type=float, default=3)
    parser.add_argument('-log-level', default='info')
    parser.add_argument('events', nargs='*', metavar='EVENT', default=['kill3', 'kill5', 'pause3', 'stop3', 'join3', 'leave4'])


def be_nice(pid: int) -> None:
    """Where sessions are scheduled as groups, nice counts within its session only; the group has one of its own."""
    if not options.nice: return
    os.setpriority(os.PRIO_PROCESS, pid, options.nice)
    try: Path(f'/proc/{pid}/autogroup').write_text(str(options.nice))
    except OSError: pass


def await_ready(node: Node, seconds: float = 90) -> None: wait_for(f'{node.name} is ready', node.is_ready, seconds, 0.005)


def loop_times(node: Node) -> tuple[float, float]:
    """Seconds that its main thread has run, and that it was ready to run and had no processor."""
    ran, waited, _ = Path(f'/proc/{node.pid}/schedstat').read_text().split()
    return int(ran) / 1e9, int(waited) / 1e9


def await_idle(node: Node, seconds: float = 120) -> None:
    """Waits until all its threads together take less than a twentieth of a processor."""
    end, before = time.monotonic() + seconds, processor_seconds([node])
    while time.monotonic() < end:
        time.sleep(1)
        now = processor_seconds([node])
        if now - before < 0.05: return
        before = now
    print(f'  ({node.name} is still busy)')


class Ring(JoinedRing):
    def __init__(self, count: int) -> None: super().__init__(count, '-log-level', options.log_level, *options.flags.split())

    def add(self) -> Node:
        node = super().add()
        be_nice(node.pid)
        return node

    def await_settled(self, seconds: float = 60) -> None:
        """The measurement goes on even if the ring does not settle."""
        try: wait_for('settled', self.settled, seconds, 0.1)
        except Failed: print('  (not settled:', status_of(self.nodes[0])['waiting'][:3], ')')

    def show_closed(self, name: str, since: float) -> None:
        """What the nodes say of how long slots were closed, from the wall time `since` on: the most of any node."""
        most = {}
        for node in self.nodes:
            for line in (line for line in log_of(node).splitlines() if ' hand-over: ' in line):
                at = datetime.datetime.fromisoformat(line.split()[0].replace('Z', '+00:00')).timestamp()
                if at < since: continue
                for count, kind, p50, p99, top in re.findall(CLOSED, line):
                    old = most.get(kind, (0, 0, 0, 0))
                    most[kind] = (old[0] + int(count), max(old[1], int(p50)), max(old[2], int(p99)), max(old[3], int(top)))
        for kind, (count, p50, p99, top) in sorted(most.items()):
            print(f'  {count} slots {kind}: closed for {p50} ms (median), {p99} ms (p99), {top} ms at most', flush=True)
            collected.setdefault(f'{name} {kind}', []).append({'p50': p50 / 1e3, 'p99': p99 / 1e3, 'most': top / 1e3})

    def close(self) -> None:
        for node in self.nodes: node.end()
        if options.keep: print('  kept', Path(self.folder).rename(self.folder + '.kept'))
        super().close()


def led(status: Any) -> dict[str, int]: return {node['id']: node['leads'] or 0 for node in status['nodes']}


class Result(NamedTuple):
    events: list[tuple[float, float, int]]  # when a request was sent, its wait, and its connection
    errors: list[tuple[float, str]]


@dataclasses.dataclass
class Client:
    link: socket.socket
    key: str
    index: int
    unanswered: collections.deque[float] = dataclasses.field(default_factory=collections.deque)
    rest: bytes = b''

    def send(self, is_write: bool, now: float, result: Result) -> None:
        text = f'{{"type":"SET","key":"{self.key}","value":"{"v" * 100}"}}\n' if is_write else f'{{"type":"GET","key":"{self.key}"}}\n'
        try: self.link.send(text.encode())
        except OSError as error: result.errors.append((now, str(error)))
        else: self.unanswered.append(now)

    def receive(self, result: Result) -> bool:
        """Returns False if the connection has ended."""
        try: data = self.link.recv(65536)
        except OSError: data = b''
        now = time.monotonic()
        if not data:
            result.errors.extend([(now, 'connection ended')] * (len(self.unanswered) + 1))
            self.unanswered.clear()
            return False
        *lines, self.rest = (self.rest + data).split(b'\n')
        for line in lines:
            sent = self.unanswered.popleft()
            result.events.append((sent, now - sent, self.index))
            if b'"status":"ERROR"' in line and b'key not found' not in line: result.errors.append((sent, line.decode()[:200]))
        return True


class Load:
    """Sends requests from a process of its own, and reports every wait at its end."""

    def __init__(self, nodes: list[Node], keys: list[str] | None = None) -> None:
        keys = keys or [f'{random.getrandbits(48):x}' for _ in range(options.connections)]
        self.pipe, other = FORK.Pipe()
        self.process = FORK.Process(target=self.run, args=(other, nodes, keys), daemon=True)
        self.process.start()
        other.close()
        time.sleep(0.3)

    def run(self, pipe: Connection, nodes: list[Node], keys: list[str]) -> None:
        os.setsid()
        be_nice(os.getpid())
        stopped: list[float] = []
        signal.signal(signal.SIGTERM, lambda *_: stopped.append(time.monotonic()))
        poll, pace, result, begin = select.epoll(), options.pace / 1000, Result([], []), time.monotonic()
        clients = [Client(connect(nodes[index % len(nodes)]), key, index) for index, key in enumerate(keys)]
        by_descriptor = {client.link.fileno(): client for client in clients}
        for client in clients:
            client.link.setblocking(False)
            poll.register(client.link, select.EPOLLIN)
        due = [begin + pace * client.index / len(clients) for client in clients]
        position = number = 0
        while True:
            now = time.monotonic()
            # At the end, requests in flight still get time for their replies.
            if stopped and (now > stopped[0] + 3 or not any(client.unanswered for client in clients)): break
            while not stopped and due[position] <= now:
                number += 1
                clients[position].send((number + number // len(clients)) % 2 == 1, now, result)
                due[position] = max(due[position] + pace, now - 1)
                position = (position + 1) % len(due)
            for descriptor, _ in poll.poll(0.01 if stopped else max(0.0002, min(due[position] - time.monotonic(), 0.05))):
                if not by_descriptor[descriptor].receive(result): poll.unregister(descriptor)
        result.events.extend((sent, time.monotonic() - sent, client.index) for client in clients for sent in client.unanswered)
        # If the scenario has failed, nobody reads the pipe, and the send would block its exit.
        if pipe.poll(): pipe.send(result)

    def finish(self) -> Result:
        self.pipe.send('report')
        self.process.terminate()
        try: return self.pipe.recv()
        finally: self.process.join()


def percentile(values: list[float], part: float) -> float:
    values = sorted(values)
    return values[min(len(values) - 1, int(len(values) * part))] if values else float('nan')


def report(name: str, result: Result, at: float, until: float, extra: str = '', quiet_until: float | None = None) -> None:
    """Waits before the event at `at`, and from there to `until`."""
    events, quiet_until = result.events, quiet_until or at
    quiet = [wait for sent, wait, _ in events if sent + wait < quiet_until]
    during = [(sent, wait, link) for sent, wait, link in events if sent + wait >= at and sent < until]
    longest = {}
    for _, wait, link in during: longest[link] = max(longest.get(link, 0), wait)
    waits = [wait for _, wait, _ in during]
    per_slot = list(longest.values())
    line = dict(longest=max(waits), p99=percentile(waits, .99), quiet_p99=percentile(quiet, .99),
                quiet_max=max(quiet), slot_p50=percentile(per_slot, .5), slot_p99=percentile(per_slot, .99),
                errors=len(result.errors))
    text = ' '.join(f'{key} {value * 1000:.1f}' if key != 'errors' else f'{key} {value}' for key, value in line.items())
    print(f'{name}: {text} {extra} load {os.getloadavg()[0]:.1f}', flush=True)
    for error in result.errors[:3]: print('   ', error)
    collected.setdefault(name, []).append(line)


def watch_leads(node: Node, seconds: float, gone: str) -> tuple[float, dict[str, int]]:
    """How long until the slots that `gone` led are led by others: seconds, and who leads them."""
    link, begin, curve = connect(node), time.monotonic(), []
    file = link.makefile('rb')
    while time.monotonic() < begin + seconds:
        link.sendall(b'{"type":"STATUS"}\n')
        now = {name: count for name, count in led(json.loads(json.loads(file.readline())['value'])).items() if name != gone}
        curve.append(f'{time.monotonic() - begin:.2f}: {sum(now.values())}')
        if sum(now.values()) >= SLOTS:
            if options.curve: print('  slots led after s', ', '.join(curve))
            return time.monotonic() - begin, now
        time.sleep(options.look)
    return float('inf'), now


def profile(node: Node) -> None:
    commands = []
    if options.trace:
        commands.append(['strace', '-f', '-qq', '-ttt', '-T', '-e', 'trace=fsync,fdatasync', '-o', options.trace, '-p', str(node.pid)])
    if options.perf:
        commands.append(['perf', 'record', '-q', '-g', '-o', options.perf, '-p', str(node.pid), '--', 'sleep', str(options.perf_time)])
    for command in commands:
        Server(0).launch(command, os.path.join(node.folder, command[0]))
        time.sleep(0.3)


def take_away(name: str, count: int, number: signal.Signals) -> None:
    with Ring(count) as ring:
        victim, first = ring.nodes[1], ring.nodes[0]
        before = led(status_of(first))
        load = Load([node for node in ring.nodes if node is not victim])
        time.sleep(options.quiet)
        profile(first)
        at, began = time.monotonic(), time.time()
        ran, waited = loop_times(first)
        os.kill(victim.pid, number)
        seconds, after = watch_leads(first, 15, victim.name)
        taken = {node: after[node] - before[node] for node in after}
        used = [f'{new - old:.2f}' for new, old in zip(loop_times(first), (ran, waited))]
        if number in (signal.SIGTERM, signal.SIGINT):
            victim.process.wait(30)
            gone = f'exit after {time.monotonic() - at:.2f} s '
        else: gone = ''
        time.sleep(2)
        until = time.monotonic()
        if number == signal.SIGSTOP:
            os.kill(victim.pid, signal.SIGCONT)
            time.sleep(2)
        extra = f'taken over after {seconds:.2f} s by {taken} {gone}(n1 ran {used[0]} s, waited {used[1]} s for a processor)'
        report(name, load.finish(), at, until, extra)
        ring.show_closed(name, began)
        collected.setdefault(name + ' led by others', []).append({'s': seconds})


def join(name: str, count: int) -> None:
    with Ring(count) as ring:
        load = Load(ring.nodes)
        time.sleep(options.quiet)
        at, began = time.monotonic(), time.time()
        node = ring.add()
        profile(node)
        await_ready(node)
        ready = time.monotonic() - at
        ring.await_settled()
        settled = time.monotonic() - at
        time.sleep(1.5)
        until = time.monotonic()
        report(name, load.finish(), at, until, f'ready after {ready:.2f} s, settled after {settled:.2f} s')
        ring.show_closed(name, began)
        collected.setdefault(name + ' ready', []).append({'s': ready})


def fill(node: Node, mib: int) -> None:
    """Values of 1 KiB, pipelined; the keys are numbers."""
    links = [connect(node) for _ in range(4)]
    value = f'{random.getrandbits(4096):x}'.rjust(1024, 'x')
    total, window = mib * 1024, 1024
    for base in range(0, total, window * len(links)):
        counts = []
        for index, link in enumerate(links):
            keys = range(base + index * window, min(base + (index + 1) * window, total))
            counts.append(len(keys))
            link.sendall(''.join(f'{{"type":"SET","key":"k{key}","value":"{value}"}}\n' for key in keys).encode())
        for link, count in zip(links, counts):
            while count > 0:
                data = link.recv(1 << 20)
                if b'"ERROR"' in data: raise Failed(data[max(0, data.index(b'"ERROR"') - 300):][:600])
                count -= data.count(b'\n')


def data(name: str, loaded: bool, count: int = 1) -> None:
    with Ring(count) as ring:
        begin = time.monotonic()
        fill(ring.nodes[0], options.mib)
        print(f'  filled with {options.mib} MiB in {time.monotonic() - begin:.0f} s', flush=True)
        for node in ring.nodes: await_idle(node)
        load = Load(ring.nodes) if loaded else None
        time.sleep(options.quiet)
        at = time.monotonic()
        node = ring.add()
        profile(node)
        await_ready(node, 300)
        seconds = time.monotonic() - at
        until = time.monotonic()
        extra = f'{options.mib} MiB in {seconds:.2f} s: {options.mib * 1.048576 / seconds:.0f} MB/s'
        if load: report(name, load.finish(), at, until, extra)
        else: print(f'{name}: {extra} load {os.getloadavg()[0]:.1f}', flush=True)
        collected.setdefault(name + ' moved', []).append({'s': seconds})


def received(node: Node) -> int:
    """Bytes that came in on all connections of a process that are open."""
    text = subprocess.run(['ss', '-tinpOH', 'state', 'established'], capture_output=True, text=True).stdout
    lines = [line for line in text.splitlines() if f'pid={node.pid},' in line]
    return sum(int(number) for line in lines for number in re.findall(r'bytes_received:(\d+)', line))


def away(name: str) -> None:
    with Ring(3) as ring:
        fill(ring.nodes[0], options.mib)
        victim = ring.nodes[1]
        victim.end(signal.SIGTERM, 20)
        begin = time.monotonic()
        missed = options.missed // 1024
        fill(ring.nodes[0], missed)
        time.sleep(max(0, options.away - (time.monotonic() - begin)))
        at = time.monotonic()
        be_nice(victim.start(ring.nodes[0]).pid)
        await_ready(victim)
        ready = time.monotonic() - at
        ring.await_settled()
        settled, came = time.monotonic() - at, received(victim)
        lines = [line for line in log_of(victim).splitlines() if 'sync: ' in line]
        print(f'{name}: holds {options.mib * 1024} entries of 1 KiB, {missed * 1024} of them written again while it was '
              f'away: ready after {ready:.2f} s, settled after {settled:.2f} s, {came / 1048576:.2f} MiB came to it on '
              f'connections; load {os.getloadavg()[0]:.1f}', flush=True)
        for line in lines: print('   ', line.strip())


def backup(name: str) -> None:
    """Only slots that the stopped node backs up: found by who answers."""
    with Ring(3) as ring:
        victim, first = ring.nodes[1], ring.nodes[0]
        link = connect(first)
        file = link.makefile('rb')
        keys = []
        while len(keys) < options.connections:
            key = f'{random.getrandbits(48):x}'
            link.sendall(f'{{"type":"GET","key":"{key}"}}\n'.encode())
            if json.loads(file.readline())['node'] != victim.name: keys.append(key)
        load = Load([node for node in ring.nodes if node is not victim], keys)
        time.sleep(options.quiet)
        at = time.monotonic()
        os.kill(victim.pid, signal.SIGSTOP)
        time.sleep(8)
        until = time.monotonic()
        os.kill(victim.pid, signal.SIGCONT)
        result = load.finish()
        report(name + ', before its own slots are taken over', result, at, at + 0.9)
        report(name + ', while they are', result, at + 0.9, at + 4, '', at)
        report(name + ', after that', result, at + 4, until, '', at)


EVENTS: dict[str, Callable[[str], None]] = {
    'kill3': lambda name: take_away(name, 3, signal.SIGKILL), 'kill5': lambda name: take_away(name, 5, signal.SIGKILL),
    'pause3': lambda name: take_away(name, 3, signal.SIGSTOP), 'pause5': lambda name: take_away(name, 5, signal.SIGSTOP),
    'stop3': lambda name: take_away(name, 3, signal.SIGTERM), 'stop5': lambda name: take_away(name, 5, signal.SIGTERM),
    'leave4': lambda name: take_away(name, 4, signal.SIGINT),
    'join1': lambda name: join(name, 1), 'join2': lambda name: join(name, 2), 'join3': lambda name: join(name, 3),
    'data': lambda name: data(name, True), 'data3': lambda name: data(name, True, 3),
    'data-quiet': lambda name: data(name, False), 'away': away, 'backup': backup,
}


def run(asked: argparse.Namespace) -> None:
    global options
    options = asked
    if unknown := [name for name in options.events if name not in EVENTS]:
        raise BadArgument(f'there is no event {unknown[0]}; there are {", ".join(EVENTS)}')
    tempfile.tempdir = options.folder
    for _ in range(options.repeat):
        for name in options.events: EVENTS[name](name)
    for name, lines in collected.items() if options.repeat > 1 else []:
        medians = {key: statistics.median(line[key] for line in lines) for key in lines[0]}
        text = ' '.join(f'{key} {value:.2f} s' if key == 's' else f'{key} {value}' if key == 'errors' else f'{key} {value * 1000:.1f} ms'
                        for key, value in medians.items())
        print(f'median of {len(lines)}, {name}: {text}')
    late = [name for name, lines in collected.items()
            if LIMITED.fullmatch(name) and any(line['errors'] or line['longest'] >= WAIT_SECONDS_MAX for line in lines)]
    if late: raise Failed(f'a request failed or waited for {WAIT_SECONDS_MAX} s in {", ".join(late)}')
