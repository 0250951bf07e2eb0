"""Machines whose network and disk can be damaged. The process needs network and mount namespaces of its own, and root."""
import contextlib
import itertools
import os
import subprocess
import sys

import processes
from queues.network import Machine, ip

DAMAGE_TABLE = 7
ROUTER_MAC, MACHINE_MAC = '02:00:00:00:00:01', '02:00:00:00:00:02'


def shell(script, *arguments): subprocess.run(['sh', '-ec', script, 'sh', *arguments], check=True, stdout=subprocess.DEVNULL)


class Disk:
    """An ext4 on a loop device, whose file lies on another. Freezing the outer one hangs the device, and leaves the page cache above it alive."""

    MEBIBYTES = 2048

    def __init__(self, has_journal):
        root = processes.folder('torc-disk.')
        self.outer, self.inner = os.path.join(root, 'outer'), os.path.join(root, 'inner')
        for image, mount, size in ((f'{root}/image', self.outer, 2 * self.MEBIBYTES), (f'{self.outer}/image', self.inner, self.MEBIBYTES)):
            shell('truncate -s "$3"M "$1"; mkfs.ext4 -q -m 0 -E lazy_journal_init -O "$4" "$1"; mkdir "$2"; '
                  'mount -o loop,noinit_itable "$1" "$2"', image, mount, str(size), 'has_journal' if has_journal else '^has_journal')
        self.path = os.path.join(self.inner, 'data')
        os.mkdir(self.path)

    @contextlib.contextmanager
    def hanging(self):
        # A process that waits for a frozen disk cannot be killed. So a helper thaws it when its stdin closes, however this process ends.
        with subprocess.Popen(['sh', '-ec', 'fsfreeze -f "$0"; echo; cat; fsfreeze -u "$0"', self.outer], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, start_new_session=True) as helper:
            if not helper.stdout.readline(): raise RuntimeError('fsfreeze failed')
            yield

    @contextlib.contextmanager
    def filled(self, mebibytes_left):
        space, ballast = os.statvfs(self.inner), os.path.join(self.inner, 'ballast')
        shell('fallocate -l "$1" "$2"', str(space.f_bavail * space.f_frsize - (mebibytes_left << 20)), ballast)
        try: yield
        finally: os.remove(ballast)

    def close(self): shell('umount -l "$1" "$2"', self.inner, self.outer)


class Machines:
    """Each machine is a network namespace. This process's namespace has the clients, and routes between all of them.
    Only the packets of a damaged machine leave the kernel. The helper processes end with their stdin, and so with this process."""

    subnets = itertools.count(1)

    def __init__(self, count, fragile_disks=1, has_journal=True):
        """The first machines get disks that can be damaged."""
        if ip((), 'route show'): raise RuntimeError('this changes routes, so it needs a network namespace of its own')
        self.subnet, self.helpers = next(self.subnets), []
        self.router, self.device = f'10.{self.subnet}.1.1', f'damage{self.subnet}'
        self.damager = self._start(sys.executable, '-B', '-m', 'half_broken.damage', self.device)
        # With early demux the kernel refuses to route a packet for a local socket into the device.
        shell('cd /proc/sys/net/ipv4; echo 1 >ip_forward; for name in all "$1"; do echo 0 >conf/$name/rp_filter; done; '
              'echo 1 >conf/$1/accept_local; echo 0 >ip_early_demux', self.device)
        ip((), 'link set lo up', f'link set {self.device} up', f'address add {self.router}/32 dev lo',
           f'route replace default dev {self.device} src {self.router} table {DAMAGE_TABLE}')
        self.disks = [Disk(has_journal) for _ in range(fragile_disks)]
        self.machines = []
        for _, disk in itertools.zip_longest(range(count), self.disks): self.add(disk)

    def _start(self, *command):
        """Returns once the program has written its first line."""
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
        self.helpers.append(process)
        if not process.stdout.readline(): raise RuntimeError(f'{" ".join(command)} failed')
        return process

    def add(self, disk=None):
        number = len(self.machines) + 1
        pid = self._start('unshare', '--net', 'sh', '-c', 'echo && exec cat').pid
        prefix, host, link = ('nsenter', f'--net=/proc/{pid}/ns/net'), f'10.{self.subnet}.0.{number}', f'to{self.subnet}-{number}'
        # The router answers no ARP request of a damaged machine, so neighbours are fixed.
        ip((), f'link add {link} address {ROUTER_MAC} type veth peer name eth0 address {MACHINE_MAC} netns {pid}', f'link set {link} up',
           f'neighbour add {host} lladdr {MACHINE_MAC} dev {link}',
           f'route add {host} dev {link} src {self.router} table default')
        ip(prefix, 'link set lo up', f'address add {host}/32 dev eth0', 'link set eth0 up',
           f'neighbour add {self.router} lladdr {ROUTER_MAC} dev eth0', f'route add default via {self.router} dev eth0 onlink')
        self.machines.append(Machine((host, 6379), (host, 26379), prefix, disk and disk.path))
        return self.machines[-1]

    def disk(self, machine): return self.disks[self.machines.index(machine)]

    @contextlib.contextmanager
    def damaging(self, machine, delay=0, loss=0, bytes_max=1 << 16):
        host = machine.data_address[0]
        print(host, delay, loss, bytes_max, file=self.damager.stdin, flush=True)
        self.damager.stdout.readline()
        # The first rule delivers what the device hands back. Packets for the router itself must pass the device too.
        rules = [f'pref 1 iif {self.device} lookup local', f'pref 2 iif {self.device} lookup default',
                 f'pref 3 from {host} lookup {DAMAGE_TABLE}', f'pref 4 to {host} lookup {DAMAGE_TABLE}', 'pref 5 lookup local']
        ip((), *(f'rule add {rule}' for rule in rules), 'rule del pref 0')
        try: yield
        finally: ip((), 'rule add pref 0 lookup local', *(f'rule del {rule}' for rule in reversed(rules)))

    def close(self):
        for helper in self.helpers: helper.communicate()
        for disk in self.disks: disk.close()
