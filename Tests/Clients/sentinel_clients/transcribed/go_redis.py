"""go-redis 9, `NewFailoverClient`: sentinelFailover in sentinel.go, and initConn. It listens to one sentinel only."""
from .client import GET_MASTER, NAME, Client
from .connection import FAILURES, Connection, address_of, instance, items, master_address, pairs, set_info

HELLO = ('HELLO', 3)


class GoRedis(Client):
    sentinel = None

    def connect(self): return self.select(self.dial(self.find_master()))

    def dial(self, address):
        connection = Connection(address)
        # After an error it goes on in RESP2.
        if (hello := connection.pipeline(HELLO)[0])[0] != '-': pairs(hello)
        connection.pipeline(*set_info('go-redis(,go1.24)'))
        return connection

    def find_master(self):
        if self.sentinel:
            try: return master_address(self.sentinel.call(*GET_MASTER))
            except FAILURES: self.sentinel, self.listeners = None, []
        # The real client asks all at once and keeps the fastest.
        return self.first(self.choose_sentinel)

    def choose_sentinel(self, address):
        sentinel = self.dial(address)
        master = master_address(sentinel.call(*GET_MASTER))
        self.add_sentinels([address_of(instance(other)) for other in items(sentinel.call('SENTINEL', 'sentinels', NAME))])
        listener = self.dial(address)
        listener.subscribe('+switch-master', '+replica-reconf-done')
        self.sentinel, self.listeners = sentinel, [listener]
        return master

    def on_message(self, channel, message):
        words = message.split(' ')
        if channel == '+switch-master' and words[0] == NAME: self.leave_unless_at((words[3], int(words[4])))
