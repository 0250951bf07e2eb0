"""ioredis in RESP2, with `failoverDetector` and `sentinelCommandTimeout`: SentinelConnector, FailoverDetector, event_handler.ts."""
import contextlib

from .client import GET_MASTER, NAME, Client
from .connection import Connection, ErrorReply, address_of, info, instance, items, master_address


class IORedis(Client):
    closes_on_timeout = False

    def connect(self):
        master = Connection(self.first(self.resolve))
        self.listeners = []
        for address in self.sentinels:
            with contextlib.suppress(OSError):
                listener = Connection(address)
                listener.subscribe('+switch-master')
                self.listeners.append(listener)
        # The ready check.
        state = info(self.select(master).call('INFO'))
        if state.get('loading', '0') != '0' or state.get('role', 'master') != 'master': raise ErrorReply('not a master that is ready')
        return master

    def resolve(self, address):
        sentinel = Connection(address)
        reply = sentinel.call(*GET_MASTER)
        others = map(instance, items(sentinel.call('SENTINEL', 'sentinels', NAME)))
        self.add_sentinels([address_of(other) for other in others if 'disconnected' not in other['flags'].split(',')])
        return master_address(reply)

    def on_message(self, channel, message):
        # It reads neither the name nor the address.
        self.master = None
