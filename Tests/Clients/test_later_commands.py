"""What came after Redis 7.0 has the replies of today's Redis and Valkey, on a ring, in databases 0 and 1."""
import unittest

import later_commands
import settings
import targets
from cases import Case, Maker
from differ import Differ
from processes import until
from wire import CLOSED, Errand, Link, exchange, tree


class NewerDiffer(Differ):
    def judge(self, index, step, redis, torc, *rest):
        """HELLO only chooses the protocol here. The newer servers list their built-in modules in it."""
        return super().judge(index, step, redis, redis if step.args[0] == b'HELLO' else torc, *rest)


def make(seed, table):
    maker = Maker(seed, 80)
    p = maker.pool
    if p.chance(0.5): p.leave_database_0()
    maker.hello(2)
    for name in p.random.choices(list(table), k=maker.length):
        maker.add(name, *table[name](p), link=int(p.chance(0.05)))
    return Case(seed, 'later commands', maker.steps, database=p.database)


class LaterCommands(unittest.TestCase):
    def compare(self, name):
        differ, tables = NewerDiffer({'alone': targets.newer(name).address}, targets.addresses()), later_commands.TABLES[name]
        for seed in range(settings.seed, settings.seed + settings.amount(150, 3_000)):
            differ.examine(make(seed, tables[seed % len(tables)]))
        print(f'{differ.commands} commands, {differ.errors} of them refused', flush=True)
        self.assertEqual(len(differ.found), 0, 'differences, see above')
        self.assertLess(differ.errors, differ.commands / 2)

    def test_replies_are_those_of_redis(self): self.compare('redis')
    def test_replies_are_those_of_valkey(self): self.compare('valkey')

    def link(self, node, database=0):
        link = Link(targets.addresses()[node % len(targets.addresses())])
        self.addCleanup(link.close)
        link.ask(b'SELECT', b'%d' % database)
        return link

    def test_reading_the_last_message_of_an_empty_stream_waits_for_the_next(self):
        for database in (0, 1):
            reader, writer = self.link(0, database), self.link(1, database)
            reader.socket.sendall(b'XREAD BLOCK 0 STREAMS latest +\r\n')
            until(lambda writer=writer: b'blocked_clients:1' in writer.ask(b'INFO', b'clients'), 10, 'the reader waits')
            writer.ask(b'XADD', b'latest', b'7', b'f', b'v')
            self.assertEqual(exchange([Errand(reader, [], 1)])[0][0], writer.ask(b'XREAD', b'STREAMS', b'latest', b'0'))

    def test_client_kill_by_age_spares_younger_connections_at_all_nodes(self):
        old, killer = self.link(1), self.link(0)
        until(lambda: b' age=2 ' in old.ask(b'CLIENT', b'INFO'), 10, 'the connection is two seconds old')
        young = self.link(1)
        self.assertEqual(killer.ask(b'CLIENT', b'KILL', b'MAXAGE', b'1000'), b':0\r\n')
        self.assertEqual(tree(killer.ask(b'CLIENT', b'KILL', b'MAXAGE', b'2'))[0], ':')
        self.assertEqual((old.ask(b'PING'), young.ask(b'PING')), (CLOSED, b'+PONG\r\n'))
        for age in (b'0', b'-1', b'x'):
            self.assertEqual(tree(killer.ask(b'CLIENT', b'KILL', b'MAXAGE', age)), targets.newer('redis').ask('CLIENT', 'KILL', 'MAXAGE', age))
