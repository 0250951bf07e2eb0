"""A connection, and readers for replies. A reply is a pair of its RESP type and its value, as `wire.tree` returns it."""
from wire import CLOSED, SILENT, Errand, Link, encode, exchange, tree

TIMEOUT = 1
PUSHES = {('subscribe', 3), ('psubscribe', 3), ('message', 3), ('pmessage', 4)}


class ErrorReply(Exception): pass


FAILURES = (OSError, ErrorReply)


class Connection:
    def __init__(self, address):
        self.address, self.link = address, Link(address, TIMEOUT)
        self.unread = 0  # Replies that nobody waits for.

    def __del__(self):
        if hasattr(self, 'link'): self.link.close()

    def send(self, *commands):
        """Sends commands without waiting for their replies."""
        self.link.socket.sendall(b''.join(encode([str(word).encode() for word in command]) for command in commands))
        self.unread += len(commands)

    def pipeline(self, *commands):
        """Returns all replies, errors included."""
        if self.link.is_closed: raise ConnectionError(self.address)
        self.send(*commands)
        replies = exchange([Errand(self.link, [], self.unread)], TIMEOUT)[0]
        self.unread = replies.count(SILENT)
        if self.unread: raise TimeoutError(self.address)
        if CLOSED in replies: raise ConnectionError(self.address)
        return [tree(reply) for reply in replies[-len(commands):]]

    def call(self, *command): return checked(self.pipeline(command)[0])

    def subscribe(self, *channels, command='SUBSCRIBE'):
        """Does not wait: `messages` checks the confirmations."""
        self.send([command, *channels])
        self.unread -= 1

    def messages(self):
        """The channel and the text of each message that has arrived."""
        if not self.link.is_closed and not self.link.receive(): self.link.close()
        while (reply := self.link.replies.next()) is not None:
            if self.unread:
                self.unread -= 1
                continue
            kind, items = tree(reply)
            assert kind in '*>' and (text(items[0]), len(items)) in PUSHES, reply
            if text(items[0]).endswith('message'): yield text(items[-2]), text(items[-1])


def checked(reply):
    if reply[0] == '-': raise ErrorReply(reply[1])
    return reply


def text(reply):
    kind, value = checked(reply)
    assert kind in '+$=' and value is not None, reply
    return value.decode().removeprefix('txt:' if kind == '=' else '')


def items(reply):
    kind, value = checked(reply)
    assert kind in '*%' and value is not None, reply
    return value


def pairs(reply):
    """A map, or an array of names and values. The values stay replies."""
    return {text(name): value for name, value in zip(items(reply)[::2], items(reply)[1::2], strict=True)}


def instance(reply):
    """The description of a master, a replica or a sentinel, in which every value is a string."""
    return {name: text(value) for name, value in pairs(reply).items()}


def address_of(instance): return instance['ip'], int(instance['port'])


def master_address(reply):
    """The reply to GET-MASTER-ADDR-BY-NAME."""
    if reply in (('*', None), ('_', b'')): raise ErrorReply('the sentinel knows no such master')
    host, port = items(reply)
    return text(host), int(text(port))


def info(reply): return dict(line.split(':', 1) for line in text(reply).split('\r\n') if ':' in line)


def set_info(library):
    """Clients ignore the replies to these: Redis 7.0 does not know the command."""
    return ['CLIENT', 'SETINFO', 'LIB-NAME', library], ['CLIENT', 'SETINFO', 'LIB-VER', '1.0.0']
