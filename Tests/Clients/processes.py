"""Servers as processes: a real redis-server, and rings of torc-node. All end with the run, by their process ids."""
import atexit
import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

from wire import Link, tree

HOST = '127.0.0.1'
VALUE_MAX = 128 << 20
LARGE = 17 << 20  # above the limit of earlier releases
_started, _folders = [], []
_launching = threading.RLock()


def kill(process):
    """With its children, where it has a session of its own."""
    if process.poll() is not None: return
    try: os.killpg(process.pid, signal.SIGKILL)
    except ProcessLookupError: process.kill()
    process.wait()


@atexit.register
def end_all():
    for process in _started: kill(process)
    for folder in _folders: shutil.rmtree(folder, ignore_errors=True)


def end_by_signal(number, frame):
    """At once: threads may be busy with servers for long, and atexit would wait for them."""
    # A second signal, as `timeout` sends one, would wait for ever for a lock that the first holds in `wait`.
    for other in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(other, signal.SIG_IGN)
    _launching.acquire()  # for good: a thread that restarts what has ended would leave it behind
    end_all()
    os._exit(128 + number)


def folder(prefix):
    """A folder that is gone at the end."""
    _folders.append(tempfile.mkdtemp(prefix=prefix))
    return _folders[-1]


def run(command, seconds):
    """A program to its end: its exit code and what it said. It ends with the run, however that ends."""
    process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, stdin=subprocess.DEVNULL, text=True)
    _started.append(process)
    try:
        output, errors = process.communicate(timeout=seconds)
    finally:
        if process.poll() is None: process.kill()
        _started.remove(process)
    return process.returncode, output, errors


def free_ports(count):
    """Ports free for TCP and UDP, below those that connections get, and with their port + 10000 free (Redis's bus)."""
    first, last = map(int, os.environ.get('TORC_TEST_PORTS', '10000-19999').split('-'))
    # Runs that begin together have neighbouring process ids, and would reach for the same ports.
    found, kept, candidate = [], [], first + os.getpid() * 211 % (last - first)
    while len(found) < count:
        candidate += 1
        if candidate > last: candidate = first
        sockets = []
        try:
            for number, kind in ((candidate, socket.SOCK_STREAM), (candidate, socket.SOCK_DGRAM),
                                 (candidate + 10000, socket.SOCK_STREAM)):
                item = socket.socket(socket.AF_INET, kind)
                sockets.append(item)
                item.bind((HOST, number))
        except OSError:
            for item in sockets: item.close()
            continue
        found.append(candidate)
        kept += sockets
    for item in kept: item.close()
    return found


def until(condition, seconds, what):
    """Polls; what is said of a condition that does not come true goes into the error."""
    began = time.monotonic()
    end = began + seconds
    while not (value := condition()):
        if time.monotonic() > end: raise TimeoutError(f'{what() if callable(what) else what}: not within {seconds} s')
        # A poll can cost the nodes more than the work that it waits for, so a long wait polls less often.
        time.sleep(min(max(0.02, (time.monotonic() - began) / 50), 0.5))
    if (left := end - time.monotonic()) < seconds / 2:
        caller = sys._getframe(1)
        print(f'close call: {seconds - left:.1f} of {seconds} s at {os.path.basename(caller.f_code.co_filename)}:{caller.f_lineno}', flush=True)
    return value


@contextlib.contextmanager
def stopped(*nodes):
    """Holds these servers with SIGSTOP."""
    def state(node):
        with open(f'/proc/{node.pid}/stat') as file: return file.read().split()[2]
    for node in nodes: os.kill(node.pid, signal.SIGSTOP)
    try:
        until(lambda: all(state(node) == 'T' for node in nodes), 10, 'they stand')
        yield
    finally:
        for node in nodes: os.kill(node.pid, signal.SIGCONT)


class Server:
    """One process with one port."""

    def __init__(self, port):
        self.port, self.address, self.process = port, (HOST, port), None

    def launch(self, command, folder, environment=None):
        os.makedirs(folder, exist_ok=True)
        self.out = os.path.join(folder, 'out')
        environment = dict(os.environ, SWIFT_BACKTRACE='enable=no') | (environment or {})
        with _launching, open(self.out, 'w') as out, open(os.path.join(folder, 'log'), 'a') as log:
            self.process = subprocess.Popen(
                command, stdout=out, stderr=log, stdin=subprocess.DEVNULL, cwd=folder, start_new_session=True,
                env=environment)
            _started.append(self.process)

    @property
    def pid(self): return self.process.pid

    def is_alive(self): return self.process.poll() is None

    def memory(self, kind='VmRSS'):
        """Resident memory in bytes; RssAnon leaves out the pages of the program."""
        with open(f'/proc/{self.pid}/status') as file:
            return next(int(line.split()[1]) << 10 for line in file if line.startswith(f'{kind}:'))

    def thread_count(self): return len(os.listdir(f'/proc/{self.pid}/task'))

    def processor_seconds(self):
        """Of its first thread, which runs the loop."""
        with open(f'/proc/{self.pid}/schedstat') as file: return int(file.read().split()[0]) / 1e9

    def end(self, number=signal.SIGKILL, seconds=60):
        """Its exit code."""
        if self.is_alive(): os.kill(self.pid, number)
        return self.process.wait(seconds)

    def ask(self, *args):
        link = Link(self.address)
        try: return tree(link.ask(*[arg if isinstance(arg, bytes) else str(arg).encode() for arg in args]))
        finally: link.close()


def install(*jobs):
    """Has scripts/setup install what these jobs need."""
    subprocess.run([os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', 'scripts', 'setup'), *jobs], check=True)


def newer_oracle(name):
    """The program of today's 'redis' or 'valkey', or of a release such as 'redis-7.2', which scripts/setup installs. Skips the test if it is missing."""
    program = os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', '..', '.build', name, 'bin', f'{name.split("-")[0]}-server')
    if not os.path.exists(program): install(name)
    if not os.path.exists(program): raise unittest.SkipTest(f'no {name} from conda-forge: install micromamba')
    return os.path.normpath(program)


class Redis(Server):
    """A redis-server, or another program that takes its options, that keeps nothing, with Torc's limits."""

    def __init__(self, *options, program='redis-server'):
        super().__init__(free_ports(1)[0])
        self.folder = folder('torc-clients-redis.')
        self.launch([program, '--port', str(self.port), '--bind', HOST, '--save', '', '--appendonly', 'no',
                     '--databases', '256', '--proto-max-bulk-len', str(VALUE_MAX), *options], self.folder)
        until(self.answers, 20, 'redis-server answers')

    def answers(self):
        if not self.is_alive(): raise RuntimeError(f'redis-server ended; see {self.folder}')
        try: return self.ask('PING') == ('+', b'PONG')
        except OSError: return False

    @classmethod
    def cluster(cls, count=1):
        """Some with cluster mode, that share the slots."""
        servers = [cls('--cluster-enabled', 'yes') for _ in range(count)]
        for number, server in enumerate(servers):
            first, last = 16384 * number // count, 16384 * (number + 1) // count - 1
            assert server.ask('CLUSTER', 'ADDSLOTSRANGE', first, last) == ('+', b'OK')
            if number: server.ask('CLUSTER', 'MEET', HOST, servers[0].port)
            if number: server.ask('CLUSTER', 'SET-CONFIG-EPOCH', number + 1)
        for server in servers:
            until(lambda: b'cluster_state:ok' in server.ask('CLUSTER', 'INFO')[1], 20, 'the Redis cluster is ok')
        return servers


class Node(Server):
    def __init__(self, ring, number, port):
        super().__init__(port)
        self.ring, self.name = ring, f'n{number}'
        self.folder = os.path.join(ring.folder, self.name)

    def start(self, *seeds):
        join = ['-join', ','.join(f'{HOST}:{seed.port}' for seed in seeds)] if seeds else []
        self.launch([self.ring.program, '-id', self.name, '-addr', f'{HOST}:{self.port}', '-data',
                     os.path.join(self.folder, 'data'), *self.ring.flags, *join], self.folder,
                    self.ring.environment(self))
        return self

    def advertised_port(self): return self.port

    def is_ready(self):
        if not self.is_alive():
            with open(os.path.join(self.folder, 'log')) as file: end = file.read()[-600:]
            raise RuntimeError(f'{self.name} ended with {self.process.returncode}: {end}')
        with open(self.out) as file: return ' ready on ' in file.read()

    def await_ready(self, seconds=60):
        until(self.is_ready, seconds, f'{self.name} is ready')
        return self

    def status(self):
        """What the ring is, as this node sees it."""
        with socket.create_connection(self.address, 5) as link, link.makefile('rb') as file:
            link.sendall(b'{"type":"STATUS"}\n')
            return json.loads(json.loads(file.readline())['value'])


class Gateway(Node):
    """Runs in a folder of its own under `parent`."""

    def __init__(self, program, parent, *flags, port=None):
        Server.__init__(self, port or free_ports(1)[0])
        self.name = f'gateway-{self.port}'
        self.folder = tempfile.mkdtemp(prefix=self.name, dir=parent)
        self.launch([program, '-role', 'gateway', '-addr', f'{HOST}:{self.port}', *map(str, flags)], self.folder)

    @property
    def log(self):
        with open(os.path.join(self.folder, 'log')) as file: return file.read()


def leader_port(node, slot):
    """The port of the slot's leader, as `node` knows it."""
    for line in node.ask('CLUSTER', 'LEADERS')[1].decode().splitlines():
        fields = line.split()
        ranges = [[int(end) for end in text.split('-')] for text in fields[8:]]
        if any(ends[0] <= slot <= ends[-1] for ends in ranges): return int(fields[1].rpartition('@')[2])
    return None


class Ring:
    """Nodes of Torc; `nodes` are those that are there."""

    def __init__(self, binaries, count, *flags, storage='memory', environment=lambda node: None):
        self.environment = environment
        self.program, self.flags = os.path.join(binaries, 'torc-node'), ['-storage', storage, '-fsync', 'never', *flags]
        self.folder = folder('torc-clients.')
        self.nodes, self.made = [], 0
        self.found(count)
        self.await_settled()

    def found(self, count):
        """From one list, which is quicker than to join one by one."""
        self.nodes = [Node(self, number, port) for number, port in enumerate(free_ports(count), 1)]
        self.made = count
        for node in self.nodes: node.start(*(self.nodes if count > 1 else []))
        for node in self.nodes: node.await_ready()

    def add(self):
        self.made += 1
        node = Node(self, self.made, free_ports(1)[0])
        node.start(*self.nodes[:1])
        self.nodes.append(node)
        return node

    def remove(self, node, number):
        """Ends one: SIGINT leaves the ring, SIGKILL does not. Its exit code."""
        self.nodes.remove(node)
        return node.end(number)

    def settled(self):
        """Every slot is led, and nothing waits."""
        status, there = self.nodes[0].status(), {node.name for node in self.nodes}
        nodes = [node for node in status['nodes'] if node['id'] in there]
        return sum(node['leads'] or 0 for node in nodes) == 16384 and not status['waiting'] and all(
            node['holds'] == node['targets'] for node in nodes)

    def led(self):
        """Every slot is led by a node that is there."""
        there = {node.name for node in self.nodes}
        return sum(node['leads'] or 0 for node in self.nodes[0].status()['nodes'] if node['id'] in there) == 16384

    def leader(self, key):
        """The node that leads the slot of a key; database n is in that of `db<n>`."""
        slot = int(self.nodes[0].ask('CLUSTER', 'KEYSLOT', key)[1])

        def named():
            port = leader_port(self.nodes[0], slot)
            return next((node for node in self.nodes if node.advertised_port() == port), None)
        return until(named, 30, f'slot {slot} is led')

    def order(self, *words):
        """A command of `torc`."""
        program = os.path.join(os.path.dirname(self.program), 'torc')
        code, output, errors = run([program, '-server', f'{HOST}:{self.nodes[0].port}', *words], 120)
        if code: raise RuntimeError(f'torc {" ".join(words)}: {errors or output}')

    def await_led(self, seconds=60): until(self.led, seconds, 'every slot is led')

    def await_settled(self, seconds=60):
        until(self.settled, seconds, lambda: f'the ring is at rest; waiting: {self.nodes[0].status()["waiting"][:3]}')

    def close(self):
        for node in self.nodes:
            if node.is_alive(): node.end()
        self.nodes.clear()
        shutil.rmtree(self.folder, ignore_errors=True)
