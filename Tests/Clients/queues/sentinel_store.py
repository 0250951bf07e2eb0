"""Redis with Sentinel as the store of a trial."""
import os
import shutil

import processes
from processes import HOST, until

USUAL = ['appendonly yes', 'appendfsync everysec']
# The most that a configuration can do against loss; WAIT would have to be sent by the libraries.
STRICT = ['appendonly yes', 'appendfsync always', 'min-replicas-to-write 1', 'min-replicas-max-lag 2']


class Configured(processes.Server):
    """A redis-server with a file, in which it keeps its role through a restart."""

    def __init__(self, lines, *options):
        super().__init__(processes.free_ports(1)[0])
        self.folder, self.options = processes.folder('torc-queues-redis.'), options
        self.start_empty(lines)

    def start_empty(self, lines):
        shutil.rmtree(self.folder)
        os.mkdir(self.folder)
        with open(os.path.join(self.folder, 'conf'), 'w') as file: print(f'port {self.port}', f'bind {HOST}', *lines, sep='\n', file=file)
        self.start()

    def start(self):
        self.launch(['redis-server', os.path.join(self.folder, 'conf'), *self.options], self.folder)
        until(self.info, 30, 'redis-server answers')

    def info(self):
        try: return self.ask('INFO')[1]
        except OSError: return b''


class SentinelStore:
    """A primary, two replicas, and three sentinels that no fault hits. They wait for a silent server as long as Torc does."""

    def __init__(self, lines):
        self.lines = [*lines, 'save ""', 'repl-diskless-sync-delay 0']
        first = Configured(self.lines)
        self.servers = [first, *(Configured(self._replica_of(first)) for _ in range(2))]
        until(lambda: first.info().count(b'state=online') == 2, 60, 'the replicas are online')
        self.sentinels = [Configured([f'sentinel monitor jobs {HOST} {first.port} 2', 'sentinel down-after-milliseconds jobs 1000',
                                      'sentinel failover-timeout jobs 5000'], '--sentinel') for _ in range(3)]
        self.await_whole()

    def _replica_of(self, primary): return [*self.lines, f'replicaof {HOST} {primary.port}']

    def address(self):
        kind, named = self.sentinels[0].ask('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'jobs')
        if kind != '*': raise ConnectionError(named)
        return HOST, int(named[1][1])

    def leader(self): return {server.address: server for server in self.servers}[self.address()]

    def follower(self):
        leader = self.leader()
        return next(server for server in self.servers if server is not leader)

    def restart(self, server): server.start()

    def replace(self, server):
        # Not before: an empty server that is taken for the primary empties its replicas.
        until(lambda: self.leader() is not server, 120, 'another server is the primary')
        server.start_empty(self._replica_of(self.leader()))

    def await_whole(self):
        def is_whole():
            leader = self.leader()
            agreed = f'status=ok,address={HOST}:{leader.port},slaves=2,sentinels=3'.encode()
            return leader.info().count(b'state=online') == 2 and all(agreed in sentinel.info() for sentinel in self.sentinels)
        until(is_whole, 180, 'the primary has two replicas, and all sentinels know')

    def close(self):
        for server in self.sentinels + self.servers: server.end()
