"""A transaction that arrives whole runs straight from the read buffer, and comes to what a queued one does."""
import contextlib
import random
import unittest

import settings
import targets
from processes import Ring, until
from wire import Errand, Link, encode, exchange

COMMANDS = ['SET @ 1', 'SET @ text EX 100', 'GET @', 'INCR @', 'APPEND @ x', 'DEL @ @', 'MSET @ 1 @ 2', 'MGET @ @', 'RENAME @ @',
            'RPUSH @ a b', 'LPOP @', 'LMOVE @ @ LEFT RIGHT', 'LRANGE @ 0 -1', 'HSET @ f 1', 'HGETALL @', 'ZADD @ 1.5 m', 'ZSCORE @ m',
            'SETRANGE @ 70000 x', 'TYPE @', 'EXISTS @ @', 'SET @ 1 NX XX']


def send(link, lines):
    return exchange([Errand(link, [b''.join(encode(line.encode().split()) for line in lines)], len(lines))], 30)[0]


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class WholeTransactions(unittest.TestCase):
    def setUp(self): self.ring = self.enterContext(contextlib.closing(Ring(settings.binaries, 3, storage='rocksdb')))

    def link(self, node): return self.enterContext(contextlib.closing(Link(node.address)))

    def test_they_get_the_replies_of_queued_ones(self):
        choice = random.Random(settings.seed)

        def command(): return ' '.join(f'@{choice.randrange(4)}' if word == '@' else word for word in choice.choice(COMMANDS).split())
        for number in range(60):
            link = self.link(self.ring.nodes[number % 3])
            send(link, [f'HELLO {choice.choice((2, 3))}', f'SELECT {choice.randrange(2)}'])
            blocks = [['MULTI', *(command() for _ in range(choice.choice((1, 2, 5, 64, 65)))), 'EXEC'] for _ in range(choice.randint(1, 20))]
            whole = send(link, [line.replace('@', f'whole{number}:') for block in blocks for line in block])
            # A WATCH makes the session queue them.
            queued = [send(link, ['WATCH idle', *(line.replace('@', f'queued{number}:') for line in block)])[1:] for block in blocks]
            self.assertEqual(whole, [reply for replies in queued for reply in replies])

    def test_a_long_reply_comes_whole(self):
        link = self.link(self.ring.nodes[0])
        send(link, ['RPUSH list ' + ' '.join(['x' * 100] * 50)] * 40)
        elements, = send(link, ['LRANGE list 0 -1'])
        self.assertEqual(send(link, ['MULTI', 'INCR n', 'LRANGE list 0 -1', 'INCR n', 'EXEC'])[4], b'*3\r\n:1\r\n' + elements + b':2\r\n')

    def test_each_of_their_commands_is_counted(self):
        node = self.ring.nodes[0]
        send(self.link(node), ['MULTI', 'INCR a', 'INCR b', 'HGET c f', 'EXEC'] * 20)
        stats = node.ask('INFO', 'commandstats')[1].decode()
        for name, count in ('multi', 20), ('incr', 40), ('hget', 20), ('exec', 20): self.assertIn(f'cmdstat_{name}:calls={count},', stats)

    def test_without_a_majority_only_exec_fails(self):
        node, link = self.ring.nodes[0], self.link(self.ring.nodes[0])
        until(lambda: node.ask('SET', 'a', 1)[0] == '+', 20, 'the ring serves')
        for other in self.ring.nodes[1:]: other.end()
        replies = send(link, ['MULTI', 'GET a', 'GET b', 'EXEC'] * 2)
        self.assertEqual(replies[:3] + replies[4:7], [b'+OK\r\n', b'+QUEUED\r\n', b'+QUEUED\r\n'] * 2)
        self.assertRegex(replies[3], b'^-UNAVAILABLE .*; nothing was done')
        self.assertRegex(replies[7], b'^-(TRYAGAIN|UNAVAILABLE) ')
