"""Lettuce: RedisClient, RedisHandshake, SentinelTopologyProvider and SentinelTopologyRefresh.

It asks the first sentinel that completes the handshake. If that one then fails to name a master, it does not ask the next.
"""
from .client import GET_MASTER, NAME, Client
from .connection import Connection, address_of, instance, items, master_address, pairs, set_info, text

CHANNELS = ('+elected-leader +reset-master +switch-master +slave +sdown -sdown fix-slave-config +convert-to-slave +role-change '
            'failover-end failover-end-for-timeout +sentinel -odown').split()


class Lettuce(Client):
    """`RedisClient.connect` with a Sentinel URI. It asks again when the connection ends, and listens to no events.

    The real client keeps a connection whose commands time out. Here the timeout stands for TCP giving up on a frozen machine.
    """

    def connect(self): return self.select(self.dial(self.find_master()))

    def find_master(self): return master_address(self.first(self.dial).call(*GET_MASTER))

    def dial(self, address):
        connection = Connection(address)
        hello = pairs(connection.call('HELLO', 3))
        # It casts these to Long and String.
        assert hello['id'][0] == ':', hello
        for name in hello.keys() & {'mode', 'version', 'role'}: text(hello[name])
        connection.pipeline(*set_info('Lettuce'))
        return connection


class LettuceMasterReplica(Lettuce):
    """`MasterReplica.connect` with a Sentinel URI. It keeps the master's address until an event makes it ask again."""

    address = None

    def find_master(self):
        self.listeners = self.listeners or [self.listen(address) for address in self.sentinels]
        if not self.address:
            master, replicas = self.first(self.dial).pipeline(['SENTINEL', 'MASTER', NAME], ['SENTINEL', 'REPLICAS', NAME])
            for replica in items(replicas): address_of(instance(replica))
            self.address = address_of(instance(master))
        return self.address

    def listen(self, address):
        listener = self.dial(address)
        listener.subscribe(*CHANNELS)
        return listener

    def on_message(self, channel, message):
        # A master's +sdown has no `@`: only events about its replicas do.
        if (channel == '+switch-master' and message.startswith(f'{NAME} ') or f'@ {NAME} ' in message
                or channel in ('+elected-leader', '+reset-master') and message.startswith(f'master {NAME} ')):
            self.address = self.master = None
