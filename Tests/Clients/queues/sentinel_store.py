"""Redis with Sentinel as the store of a trial."""
import os
import shutil

import processes
from processes import HOST, until

from .job import DATABASE
from .network import Loopback, joined
from .routes import MASTER_NAME, named_master

USUAL = ['appendonly yes', 'appendfsync everysec']
# The most that a configuration can do against loss; WAIT would have to be sent by the libraries.
STRICT = ['appendonly yes', 'appendfsync always', 'min-replicas-to-write 1', 'min-replicas-max-lag 2']


class Configured(processes.Server):
    """A redis-server with a file, in which it keeps its role through a restart."""

    def __init__(self, lines, *options, machine=None, program='redis-server'):
        if machine: address = machine.sentinel_address if '--sentinel' in options else machine.data_address
        else: address = HOST, processes.free_ports(1)[0]
        super().__init__(address[1])
        self.address, self.machine, self.folder = address, machine, processes.folder('torc-queues-redis.')
        self.file = os.path.join(self.folder, 'conf')
        self.command = [*(machine.prefix if machine else ()), program, self.file, *options]
        self.start_empty([*lines, f'dir {machine.disk}'] if machine and machine.disk and '--sentinel' not in options else lines)

    def start_empty(self, lines):
        shutil.rmtree(self.folder)
        os.mkdir(self.folder)
        self.start([f'port {self.port}', f'bind {self.address[0]}', *lines])

    def start(self, more_lines=()):
        with open(self.file, 'a') as file: print(*more_lines, sep='\n', file=file)
        self.launch(self.command, self.folder)
        until(self.info, 30, 'redis-server answers')

    def info(self):
        try: return self.ask('INFO')[1]
        except OSError: return b''


class SentinelStore:
    """A master and two replicas, each with a sentinel on its machine. They wait for a silent server as long as Torc does.
    Sentinels are never killed or paused: one that wakes from a pause does nothing for 30 s, which would spoil the next failover."""

    database = DATABASE

    def __init__(self, lines, network=None, program='redis-server'):
        self.network = network or Loopback()
        self.lines = [*lines, 'protected-mode no', 'save ""', 'repl-diskless-sync-delay 0']
        first, *others = self.network.machines
        master = Configured(self.lines, machine=first, program=program)
        self.servers = [master, *(Configured([*self.lines, _replica_of(master)], machine=other, program=program) for other in others)]
        until(lambda: master.info().count(b'state=online') == 2, 60, 'the replicas are online')
        watch = ['protected-mode no', f'sentinel monitor {MASTER_NAME} {master.address[0]} {master.port} 2',
                 f'sentinel down-after-milliseconds {MASTER_NAME} 1000', f'sentinel failover-timeout {MASTER_NAME} 5000']
        self.sentinels = [Configured(watch, '--sentinel', machine=machine, program=program) for machine in self.network.machines]
        self.await_whole()

    def address(self, role): return self.master().address

    def master(self): return named_master(self.servers, self.sentinels)

    def restart(self, server):
        """As a replica if it was failed over. Left to the sentinels, it would take writes for another eight seconds."""
        master = self.master()
        server.start([] if master is server else [_replica_of(master)])

    def replace(self, server):
        # Not before: an empty server that is taken for the master empties its replicas.
        until(lambda: self.master() is not server, 60, 'another server is the master')
        server.start_empty([*self.lines, _replica_of(self.master())])

    def await_whole(self):
        def is_whole():
            master = self.master()
            agreed = f'status=ok,address={joined(master.address)},slaves=2,sentinels=3'.encode()
            return master.info().count(b'state=online') == 2 and all(
                agreed in sentinel.info() and _sees_two_replicas(sentinel) for sentinel in self.sentinels)
        until(is_whole, 90, 'the master has two replicas, and all sentinels know')

    def close(self):
        for server in self.sentinels + self.servers: server.end()
        self.network.close()


def _replica_of(master): return f'replicaof {master.address[0]} {master.port}'


def _sees_two_replicas(sentinel):
    """Neither is flagged as down or disconnected, so either can be promoted."""
    replicas = [dict(zip(fields[::2], fields[1::2])) for _, fields in sentinel.ask('SENTINEL', 'REPLICAS', MASTER_NAME)[1]]
    return [replica['$', b'flags'][1] for replica in replicas] == [b'slave'] * 2
