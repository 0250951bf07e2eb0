"""rueidis 1.0 and its fork valkey-go: `_newPipe` in pipe.go, `NewClient`, and sentinel.go."""
import random

from .client import GET_MASTER, NAME, Client, ReplicaReader
from .connection import Connection, ErrorReply, address_of, checked, instance, items, master_address, pairs, set_info, text

CHANNELS = ('+sentinel', '+slave', '-sdown', '+sdown', '+switch-master', '+reboot')


def dial(address, library='rueidis'):
    """Sentinels get the same setup as data servers."""
    connection = Connection(address)
    hello, tracking, *_ = connection.pipeline(['HELLO', 3], ['CLIENT', 'TRACKING', 'ON', 'OPTIN'], *set_info(library))
    assert pairs(hello)['proto'] == (':', b'3'), hello
    checked(tracking)
    return connection


def mode(address, library='rueidis'):
    """What `NewClient` makes of one plain address. In cluster mode it panics at a command with keys of several slots."""
    kind, value = dial(address, library).pipeline(['CLUSTER', 'SLOTS'])[0]
    if kind != '-': return 'cluster'
    assert b'CLUSTER' in value.upper(), value
    return 'standalone'


class Rueidis(Client):
    """With `Sentinel.MasterSet`, and default options otherwise."""

    def connect(self): return self.first(self.refresh)

    def refresh(self, address):
        """The real client listens on the connection on which it asks."""
        self.sentinel, self.listeners = dial(address), [dial(address)]
        self.listeners[0].subscribe(*CHANNELS)
        others, master = self.sentinel.pipeline(['SENTINEL', 'SENTINELS', NAME], GET_MASTER)
        self.add_sentinels([address_of(instance(other)) for other in items(others)])
        return self.dial_as('master', master_address(master))

    def dial_as(self, role, address):
        connection = self.select(dial(address))
        if text(items(connection.call('ROLE'))[0]) != role: raise ErrorReply(f'not a {role}')
        return connection

    def on_message(self, channel, message):
        words = message.split(' ')
        if channel == '+switch-master' and words[0] == NAME: self.leave_unless_at((words[3], int(words[4])))


class RueidisWithReplicas(ReplicaReader, Rueidis):
    """With `SendToReplicas`."""

    def refresh(self, address):
        master = super().refresh(address)
        listed = map(instance, items(self.sentinel.call('SENTINEL', 'REPLICAS', NAME)))
        ready = [address_of(replica) for replica in listed if 's-down-time' not in replica]
        if not ready: raise ErrorReply('no replica is ready')
        self.replicas = [self.dial_as('slave', random.choice(ready))]
        return master

    def on_message(self, channel, message):
        super().on_message(channel, message)
        words = message.split(' ')
        if words[0] == 'slave' and words[5] == NAME: self.master = None
