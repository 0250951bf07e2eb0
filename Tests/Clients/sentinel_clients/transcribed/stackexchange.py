"""StackExchange.Redis 2 with `serviceName`: ConnectionMultiplexer.Sentinel, ServerEndPoint and ResultProcessor.

The real client keeps a connection whose commands time out. Here the timeout stands for its heartbeat giving up.
"""
import uuid

from .client import GET_MASTER, NAME, Client
from .connection import Connection, ErrorReply, address_of, info, instance, items, master_address, pairs, set_info, text

DETECT = (['SENTINEL', 'MASTERS'], ['INFO', 'replication'], ['INFO', 'server'])


def server_type(masters, replication, server, nodes=('-', b'not asked')):
    """What the client concludes from the replies to DETECT and CLUSTER NODES. A later reply overrides an earlier one."""
    if nodes[0] != '-': return 'cluster'
    return (info(replication) | info(server)).get('redis_mode', 'standalone' if masters[0] == '-' else 'sentinel')


def default_server_type(address):
    """What the client takes a server for."""
    return server_type(*Connection(address).pipeline(*set_info('SE.Redis'), *DETECT, ['CLUSTER', 'NODES'])[2:])


class StackExchange(Client):
    def connect(self):
        master = self.dial_master(self.first(self.find_master))
        if text(items(master.call('ROLE'))[0]) != 'master': raise ErrorReply('not a master')
        if all(listener.link.is_closed for listener in self.listeners): self.listeners = [self.first(self.listen)]
        return self.select(master)

    def find_master(self, address):
        """The real client asks all sentinels at once and takes the first answer."""
        sentinel = Connection(address)
        *detected, tracer = sentinel.pipeline(*DETECT, ['PING'])
        assert (server_type(*detected), tracer) == ('sentinel', ('+', b'PONG')), (detected, tracer)
        master = master_address(sentinel.call(*GET_MASTER))
        # An empty list of replicas raises an exception in the client, which it catches.
        for replica in items(sentinel.call('SENTINEL', 'REPLICAS', NAME)): address_of(instance(replica))
        self.add_sentinels([address_of(instance(other)) for other in items(sentinel.call('SENTINEL', 'SENTINELS', NAME))])
        return master

    def listen(self, address):
        listener = Connection(address)
        assert listener.call('PING') == ('+', b'PONG')
        for channel in ('__Booksleeve_MasterChanged', '+switch-master', '+sentinel'): listener.subscribe(channel)
        return listener

    def dial_master(self, address):
        master, token = Connection(address), uuid.uuid4().hex
        *_, databases, masters, replication, server, nodes, _, tracer = master.pipeline(
            ['CLIENT', 'SETNAME', 'host(SE.Redis-v2)'], *set_info('SE.Redis'), ['CLIENT', 'ID'], ['CONFIG', 'GET', 'replica-read-only'],
            ['CONFIG', 'GET', 'databases'], *DETECT, ['CLUSTER', 'NODES'], ['GET', '__Booksleeve_TieBreak'], ['ECHO', token])
        assert text(tracer) == token
        # It selects a database only on a standalone server.
        assert server_type(masters, replication, server, nodes) == 'standalone', server
        assert self.database < int(text(pairs(databases)['databases']))
        if info(replication)['role'] != 'master': raise ErrorReply('not a master')
        return master

    def on_message(self, channel, message):
        if channel != '+switch-master': return
        name, _old_host, _old_port, *_ = message.split()
        # It does not take the new address from the message, but asks again.
        if name == NAME: self.master = None
