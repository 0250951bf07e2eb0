"""node-redis, `createSentinel` with `replicaPoolSize: 1`: `observe`, `analyze` and `parseNode`. Debian's 4.5 has no Sentinel client."""
from .client import NAME, Client, ReplicaReader
from .connection import Connection, ErrorReply, address_of, instance, items, set_info

# The first lacks its plus sign in the client too.
PATTERNS = ('switch-master', '[-+]sdown', '+slave', '+sentinel', '[-+]odown', '+slave-reconf-done')


def usable(replies):
    return [address_of(server) for server in map(instance, replies)
            if not any(flag in server['flags'] for flag in ('s_down', 'disconnected', 'failover_in_progress'))]


class NodeRedis(ReplicaReader, Client):
    def connect(self):
        masters, replicas = self.first(self.observe)
        if not masters: raise ErrorReply('no usable master')
        self.replicas = [self.select(self.dial(address)) for address in replicas]
        return self.select(self.dial(masters[0]))

    def dial(self, address):
        connection = Connection(address)
        connection.pipeline(*set_info('node-redis'))
        return connection

    def observe(self, address):
        self.listeners = [self.dial(address)]
        self.listeners[0].subscribe(*PATTERNS, command='PSUBSCRIBE')
        others, master, replicas = self.dial(address).pipeline(*(['SENTINEL', what, NAME] for what in ('SENTINELS', 'MASTER', 'REPLICAS')))
        self.add_sentinels(usable(items(others)))
        return usable([master]), usable(items(replicas))

    def on_message(self, channel, message): self.master = None
