"""The stores that are measured beside each other, as processes."""
import os
import shutil
from collections.abc import Callable

import processes
import settings
import tools
from processes import HOST, until
from relay import Relay


class Torc:
    """A ring."""

    def __init__(self, count, *flags, **more):
        self.ring = processes.Ring(settings.binaries, count, *flags, **more)

    @property
    def nodes(self): return self.ring.nodes

    @property
    def address(self): return ','.join(f'{HOST}:{node.port}' for node in self.nodes)

    @property
    def port(self): return self.nodes[0].port

    @property
    def pids(self): return [node.pid for node in self.nodes]

    def load(self, keys, size=100): load(self, keys, size)
    def end(self): self.ring.close()


class Redis:
    """One redis-server, with replicas if asked for."""

    PROGRAM = 'redis-server'

    def __init__(self, *options, replicas=0):
        self.servers = [processes.Redis(*options, program=self.PROGRAM)]
        for _ in range(replicas):
            self.servers.append(processes.Redis(*options, '--replicaof', HOST, str(self.port), program=self.PROGRAM))
        if replicas: until(lambda: self.online() == replicas, 60, 'replicas are online')

    def online(self): return self.servers[0].ask('INFO', 'replication')[1].count(b'state=online')

    @property
    def port(self): return self.servers[0].port

    @property
    def address(self): return f'redis://{HOST}:{self.port}'

    @property
    def pids(self): return [server.pid for server in self.servers]

    def load(self, keys, size=100): load(self, keys, size)

    def end(self):
        for server in self.servers: server.end()


class Valkey(Redis):
    """The same of valkey-server, from where scripts/setup puts it or from the PATH."""

    INSTALLED = os.path.join(settings.ROOT, '.build', 'valkey', 'bin', 'valkey-server')
    PROGRAM = INSTALLED if os.access(INSTALLED, os.X_OK) else shutil.which('valkey-server')


class Redis8(Redis):
    """The same of a newer redis-server than Debian's, from where scripts/setup puts it."""

    INSTALLED = os.path.join(settings.ROOT, '.build', 'redis', 'bin', 'redis-server')
    PROGRAM = INSTALLED if os.access(INSTALLED, os.X_OK) else None


class Floor:
    """Three processes that only forward, sync and answer: floor.c."""

    def __init__(self, program: str, between: Callable[[int, int], Relay] | None = None) -> None:
        """`between` makes a relay from one port to another, through which the leader is reached."""
        port, leader_port, relay_port = processes.free_ports(3)
        folder = processes.folder('torc-bench-floor.')
        self.relay = between and between(relay_port, leader_port)
        self.port, self.servers = port, [processes.Server(port) for _ in range(3)]
        link = str(relay_port if between else leader_port)
        for server, words in zip(self.servers, (['leader', str(leader_port), folder], ['third', link, folder], ['entry', link, folder, str(port)])):
            server.launch([program, *words], os.path.join(folder, words[0] + '.out'))
            if words[0] != 'third': until(lambda out=server.out: os.path.getsize(out), 20, 'the floor listens')

    @property
    def pids(self) -> list[int]: return [server.pid for server in self.servers]

    def end(self) -> None:
        for server in self.servers: server.end()
        if self.relay: self.relay.close()


class Nginx:
    """An nginx that has one answer to everything, a value of 100 bytes: the least that HTTP costs."""

    PROGRAM = shutil.which('nginx') or shutil.which('nginx', path='/usr/sbin')  # not on every user's PATH

    def __init__(self):
        self.server = processes.Server(processes.free_ports(1)[0])
        self.folder = processes.folder('torc-bench-nginx.')
        with open(os.path.join(self.folder, 'nginx.conf'), 'w') as file: file.write(self.configuration())
        self.server.launch([self.PROGRAM, '-p', self.folder, '-c', 'nginx.conf', '-e', 'errors'], self.folder)
        until(self.serves, 20, 'nginx serves')

    def configuration(self):
        places = ' '.join(f'{name}_temp_path temp;' for name in ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'))
        return f'''
daemon off; master_process off; pid pid; error_log errors;
events {{ worker_connections 1024; }}
http {{
    access_log off; keepalive_requests 1000000000; {places}
    server {{ listen {self.address}; location / {{ default_type application/octet-stream; return 200 {'v' * 100}; }} }}
}}
'''

    def serves(self):
        if not self.server.is_alive(): raise RuntimeError(f'nginx ended; see {self.folder}')
        try: tools.torc_bench(self.address, requests=1, clients=1, pipeline=1, keys=1, mix='get:1', load='no', protocol='http')
        except tools.Failed: return False
        return True

    @property
    def address(self): return f'{HOST}:{self.server.port}'

    @property
    def pids(self): return [self.server.pid]

    def end(self): self.server.end()


class Etcd:
    """A cluster of etcd, each member with the ordinary fsync of its log."""

    @staticmethod
    def is_there(): return shutil.which('etcd') is not None

    def __init__(self, count):
        ports = processes.free_ports(2 * count)
        self.folder = processes.folder('torc-bench-etcd.')
        self.clients, peers = ports[:count], ports[count:]
        cluster = ','.join(f'm{index}=http://{HOST}:{port}' for index, port in enumerate(peers))
        self.servers = []
        for index in range(count):
            server = processes.Server(self.clients[index])
            own, peer = f'http://{HOST}:{self.clients[index]}', f'http://{HOST}:{peers[index]}'
            server.launch(['etcd', '--name', f'm{index}', '--data-dir', os.path.join(self.folder, f'm{index}', 'data'),
                           '--listen-client-urls', own, '--advertise-client-urls', own, '--listen-peer-urls', peer,
                           '--initial-advertise-peer-urls', peer, '--initial-cluster', cluster,
                           '--initial-cluster-state', 'new'], os.path.join(self.folder, f'm{index}'))
            self.servers.append(server)
        until(self.serves, 60, 'etcd serves')

    def serves(self):
        dead = [server for server in self.servers if not server.is_alive()]
        if dead: raise RuntimeError(f'etcd ended; see {self.folder}')
        try: tools.torc_bench(self.address, requests=6, clients=6, pipeline=1, keys=1, mix='set:1', load='no')
        except tools.Failed: return False
        return True

    @property
    def address(self): return 'etcd://' + ','.join(f'{HOST}:{port}' for port in self.clients)

    @property
    def pids(self): return [server.pid for server in self.servers]

    def load(self, keys, size=100): load(self, keys, size)

    def end(self):
        for server in self.servers: server.end()


def load(store, keys, size):
    """Gives every key a value."""
    tools.torc_bench(store.address, keys=keys, size=size, mix='get:1', requests=1)
