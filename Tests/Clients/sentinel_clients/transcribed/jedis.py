"""Jedis, `JedisSentinelPool` and `Connection`. After its start, only `+switch-master` tells it of another master."""
from .client import GET_MASTER, NAME, Client
from .connection import Connection, master_address, set_info


class Jedis(Client):
    address = None

    def connect(self):
        if not self.listeners:
            self.address = self.first(lambda address: master_address(self.dial(address).call(*GET_MASTER)))
            self.listeners = [self.listen(address) for address in self.sentinels]
        return self.select(self.dial(self.address))

    def dial(self, address):
        connection = Connection(address)
        connection.pipeline(*set_info('jedis'))
        return connection

    def listen(self, address):
        listener = self.dial(address)
        self.address = master_address(listener.call(*GET_MASTER))
        listener.subscribe('+switch-master')
        return listener

    def on_message(self, channel, message):
        words = message.split(' ')
        if words[0] != NAME: return
        self.address = words[3], int(words[4])
        self.leave_unless_at(self.address)
