"""What the transcriptions share."""
from .connection import FAILURES, ErrorReply

NAME = 'mymaster'
GET_MASTER = ('SENTINEL', 'get-master-addr-by-name', NAME)


class Client:
    """A subclass has `connect`, which returns a connection to the master, and `on_message` if it has listeners."""

    # False if only an event or the server ends a connection that does not answer.
    closes_on_timeout = True

    def __init__(self, sentinels, database):
        self.sentinels, self.database = sentinels, database
        self.master, self.listeners = None, []

    def call(self, *command):
        for listener in self.listeners:
            for channel, message in listener.messages(): self.on_message(channel, message)
        self.master = self.master or self.connect()
        try: return self.master.call(*command)
        except OSError as error:
            if self.closes_on_timeout or not isinstance(error, TimeoutError): self.master = None
            raise

    def first(self, attempt):
        """The result of `attempt` with the first sentinel at which it does not fail."""
        for address in self.sentinels:
            try: return attempt(address)
            except FAILURES as error: failure = error
        raise failure

    def add_sentinels(self, addresses): self.sentinels += [address for address in addresses if address not in self.sentinels]

    def leave_unless_at(self, address):
        if self.master and self.master.address != address: self.master = None

    def select(self, connection):
        if self.database: assert connection.call('SELECT', self.database) == ('+', b'OK')
        return connection


class ReplicaReader:
    """For a client whose `connect` also fills `replicas`."""

    def read(self, *command):
        """The reply of each replica."""
        if not self.replicas: raise ErrorReply('no replica to read from')
        try: return [replica.call(*command) for replica in self.replicas]
        except OSError:
            self.master = None
            raise
