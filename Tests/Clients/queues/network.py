"""The three machines that a store runs on, and the links between them."""
import contextlib
import itertools
import os
import subprocess
import sys
from dataclasses import dataclass

from processes import HOST, free_ports

SWITCH = os.path.join(os.path.dirname(__file__), 'switch.py')


@dataclass(frozen=True)
class Machine:
    data_address: tuple
    sentinel_address: tuple
    prefix: tuple = ()  # of a command that runs there
    disk: str | None = None  # the folder for its data, if that is on a disk of its own


def joined(address): return f'{address[0]}:{address[1]}'


class Loopback:
    """Machines that are only ports. Their links have no delay and cannot be cut."""

    def __init__(self):
        ports = iter(free_ports(6))
        self.machines = [Machine((HOST, next(ports)), (HOST, next(ports))) for _ in range(3)]

    def isolating(self, machine): return contextlib.nullcontext()

    def close(self): pass


class Namespaces:
    """Each machine is a network namespace. Packets between machines are delayed; those of clients, which stay in this process's
    namespace, are not. The helper processes end with their stdin, and so with this process."""

    subnets = itertools.cycle(range(1, 250))

    def __init__(self, delay_seconds):
        if ip((), 'route show'): raise RuntimeError('this changes routes, so it needs a network namespace of its own')
        self.subnet, self.machines = next(self.subnets), []
        devices = [f'lan{self.subnet}-{number}' for number in (1, 2, 3)]
        self.helpers = []
        self.switch = self._start(sys.executable, '-B', SWITCH, str(delay_seconds), *devices)
        for number, device in enumerate(devices, 1): self._add_machine(number, device)

    def _start(self, *command):
        """Returns once the program has written its first line."""
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
        self.helpers.append(process)
        if not process.stdout.readline(): raise RuntimeError(f'{" ".join(command)} failed')
        return process

    def _add_machine(self, number, lan):
        pid = self._start('unshare', '--net', 'sh', '-c', 'echo && exec cat').pid
        prefix = ('nsenter', f'--net=/proc/{pid}/ns/net')
        host, clients, uplink = f'10.{self.subnet}.0.{number}', f'10.{self.subnet}.1.1', f'up{self.subnet}-{number}'
        # Routes in a table of their own leave the main one empty, which is how the next network knows that it is in a private namespace.
        ip((), 'link set lo up', f'link set {lan} netns {pid}', f'link add {uplink} type veth peer name uplink netns {pid}',
           f'address add {clients}/32 dev {uplink}', f'link set {uplink} up', f'route add {host} dev {uplink} table default')
        ip(prefix, 'link set lo up', f'address add {host}/24 dev {lan}', f'link set {lan} mtu 9000 up', 'link set uplink up',
           f'route add {clients} dev uplink src {host}')
        self.machines.append(Machine((host, 6379), (host, 26379), prefix))

    def _isolate(self, number):
        print(number, file=self.switch.stdin, flush=True)
        return float(self.switch.stdout.readline())

    @contextlib.contextmanager
    def isolating(self, machine):
        """Drops all packets between this machine and the others, those under way included. Clients still reach it."""
        self._isolate(self.machines.index(machine) + 1)
        try: yield
        finally: self._isolate(0)

    def mean_delay_seconds(self):
        """As measured. Ends any isolation."""
        return self._isolate(0)

    def close(self):
        for helper in self.helpers: helper.communicate()


def ip(prefix, *commands):
    return subprocess.run([*prefix, 'ip', '-batch', '-'], input='\n'.join(commands) + '\n', stdout=subprocess.PIPE, text=True,
                          check=True).stdout
