"""What clients ask about the server and its connections: replies whose content is a server's own, so their form is
compared, and what Torc does not have."""
import re
import time
import unittest

import redis

import allowed
import commands
import processes
import targets
from test_connections import client
from wire import CLOSED, SILENT, Errand, Link, encode, exchange, tree

SUPPORTED = sorted({name.decode() for table in (
    commands.STRINGS, commands.NUMBERS, commands.BITS, commands.TIMES, commands.KEYS,
    commands.CONNECTION) for name in table}
    | {'QUIT', 'INFO', 'DEBUG', 'CLUSTER', 'READONLY', 'READWRITE', 'ASKING', 'MULTI'}
    | {'SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE', 'PUBLISH', 'SPUBLISH',
       'PUBSUB', 'SLOWLOG', 'MONITOR'}
    | {'EVAL', 'EVALSHA', 'EVAL_RO', 'EVALSHA_RO', 'SCRIPT', 'MOVE', 'SWAPDB'})

# What Redis 7.2 does not have, with the server that describes it.
LATER = {'delifeq': 'valkey'}
LATER |= dict.fromkeys(('hexpire', 'hpexpire', 'hexpireat', 'hpexpireat', 'httl', 'hpttl', 'hexpiretime', 'hpexpiretime', 'hpersist',
                        'hgetex', 'hsetex', 'hgetdel'), 'redis')
LATER |= dict.fromkeys(('delex', 'digest', 'increx', 'msetex', 'xackdel', 'xdelex'), 'redis')
# Commands of Redis 7.2 with later options, which today's Redis describes.
EXTENDED = ('set', 'hscan', 'client|kill')


def asked(address, *args, protocol=2):
    """A reply as a tree."""
    link = Link(address)
    try:
        if protocol == 3: link.ask(b'HELLO', b'3')
        return tree(link.ask(*[arg.encode() if isinstance(arg, str) else arg for arg in args]))
    finally: link.close()


def kinds(node):
    """The form of a reply: kinds, and the names in a map."""
    if not isinstance(node[1], list): return node[0]
    if node[0] == '%': return '%', tuple(sorted((name, kinds(item)) for name, item in zip(node[1][::2], node[1][1::2])))
    return node[0], tuple(kinds(item) for item in node[1])


def as_map(node): return {name[1]: value for name, value in zip(node[1][::2], node[1][1::2])}


def information(node):
    """An element of COMMAND INFO whose sets are in order, without what is beneath: that is listed by itself."""
    name, arity, flags, first, last, step, categories, tips, keys, beneath = node[1]
    specifications = []
    for kind, items in keys[1]:
        said = as_map((kind, items))
        said.pop(b'notes', None)
        said[b'flags'] = said[b'flags'][0], sorted(said[b'flags'][1])
        specifications.append((kind, said))
    sets = [(kind, sorted(items)) for kind, items in (flags, categories, tips)]
    return name, arity, sets, first, last, step, (keys[0], specifications), beneath[0]


def documentation(node):
    """An element of COMMAND DOCS without sentences."""
    said = as_map(node)
    for name in (b'summary', b'complexity', b'history', b'replaced_by', b'doc_flags', b'subcommands'): said.pop(name, None)
    said[b'arguments'] = [argument(item) for item in said.get(b'arguments', ('*', []))[1]]
    return said


def argument(node):
    said = as_map(node)
    for name in (b'since', b'deprecated_since', b'summary', b'display_text'): said.pop(name, None)
    said[b'arguments'] = [argument(item) for item in said.get(b'arguments', ('*', []))[1]]
    return said


def sections(text):
    """What INFO says: names and values by section, in their order."""
    found = {}
    for part in text.decode().removeprefix('txt:').split('# ')[1:]:
        name, *lines = part.strip().split('\r\n')
        found[name] = dict(line.split(':', 1) for line in lines)
    return found


def is_number(text):
    try: return isinstance(float(text), float)
    except ValueError: return False


class Introspection(unittest.TestCase):
    def both(self, *args, protocol=2):
        return [asked(address, *args, protocol=protocol) for address in (targets.oracle().address,
                                                                         targets.addresses()[0])]

    def newer(self, name, *args, protocol=2):
        """The replies of the newer server that has the command, and of Torc."""
        return [asked(address, *args, protocol=protocol) for address in (targets.newer(LATER.get(name, 'redis')).address,
                                                                         targets.addresses()[0])]

    def test_replies_have_the_form_of_redis(self):
        for protocol in (2, 3):
            for args in (['TIME'], ['INFO'], ['CLIENT', 'LIST'], ['CLIENT', 'INFO'], ['CLIENT', 'ID'], ['COMMAND',
                                                                                                        'COUNT'],
                         ['HELLO'], ['CONFIG', 'GET', 'maxmemory'], ['DBSIZE'], ['ROLE'], ['INFO', 'server'],
                         ['CONFIG', 'GET', 'save'], ['CONFIG', 'GET', 'appendonly'], ['COMMAND', 'INFO', 'nothing'],
                         ['CONFIG', 'GET', 'maxmemory', 'save'], ['INFO', 'nothing'], ['LATENCY', 'LATEST'],
                         ['CONFIG', 'SET', 'maxmemory', '0'] if not targets.is_torc() else ['PING']):
                with self.subTest(args=args, protocol=protocol):
                    mine, yours = self.both(*args, protocol=protocol)
                    if args == ['ROLE']: mine, yours = ('*', mine[1][:2]), ('*', yours[1][:2])
                    self.assertEqual(kinds(yours), kinds(mine))

    def test_info_has_what_tools_read(self):
        with client() as r:
            info = r.info()
            for name in ('redis_version', 'redis_mode', 'uptime_in_seconds', 'connected_clients', 'used_memory', 'role',
                         'tcp_port', 'process_id', 'cluster_enabled', 'total_commands_processed', 'used_memory_human',
                         'run_id', 'os', 'total_connections_received', 'maxmemory', 'loading'):
                self.assertIn(name, info)
            self.assertEqual((info['role'], info['tcp_port']), ('master', targets.addresses()[0][1]))
            self.assertEqual(int(str(info['redis_version']).split('.')[0]), 7)
            self.assertLess(len(r.info('server')), len(info))
            self.assertEqual(r.info('nothing'), {})
            r.set('info', 'x')
            self.assertGreaterEqual(r.info('keyspace')['db0']['keys'], 1)

    def test_info_has_every_section_and_name_of_redis(self):
        """What exporters and boards read; Torc's own section is one more."""
        for args in ([], ['all'], ['everything'], ['DEFAULT'], ['cpu', 'memory'], ['server', 'nothing', 'CommandStats'],
                     ['cpu', 'default'], ['nothing'], ['module_list']):
            with self.subTest(args):
                mine, yours = [sections(reply[1]) for reply in self.both('INFO', *args)]
                if targets.is_torc(): yours.pop('Torc', None)
                self.assertEqual(list(yours), list(mine))
                for name in set(mine) - {'Commandstats', 'Errorstats', 'Latencystats', 'Keyspace'}:
                    self.assertEqual(set(mine[name]) - set(yours[name]), set(), name)
                    for field in set(mine[name]) - {'redis_build_id', 'redis_git_sha1'}:  # hexadecimal: a number by chance
                        self.assertEqual(is_number(yours[name][field]), is_number(mine[name][field]), field)

    def test_info_counts_what_was_asked(self):
        address = targets.addresses()[0]
        link = Link(address)

        def info(section): return next(iter(sections(tree(link.ask(b'INFO', section))[1]).values()))
        self.assertEqual(link.ask(b'CONFIG', b'RESETSTAT'), b'+OK\r\n')
        for args in ([b'SET', b'{i}a', b'x'], [b'SET', b'{i}a', b'1', b'EX', b'99'], [b'GET', b'{i}a'], [b'GET', b'{i}none'], [b'INCR', b'{i}a'],
                     [b'MGET', b'{i}a', b'{i}b', b'c'], [b'client', b'id'], [b'GET'], [b'NOSUCH'], [b'AUTH', b'x'],
                     [b'SET', b'{i}b', b'x'], [b'INCR', b'{i}b'], [b'DEL', b'{i}a', b'{i}b']): link.ask(*args)
        stats, commands, errors = info(b'stats'), info(b'commandstats'), info(b'errorstats')
        self.assertEqual((stats['keyspace_hits'], stats['keyspace_misses']), ('2', '3'))
        self.assertEqual(stats['total_error_replies'], '4')
        self.assertEqual(errors, {'errorstat_ERR': 'count=4'})
        calls = {name.removeprefix('cmdstat_'): re.sub(r'usec.*?,.*?,', '', said) for name, said in commands.items()}
        for name, count, rejected in (('set', 3, 0), ('get', 2, 1), ('incr', 2, 0), ('mget', 1, 0), ('client|id', 1, 0)):
            self.assertEqual(calls[name].rsplit(',', 1)[0], f'calls={count},rejected_calls={rejected}', name)
        self.assertTrue(calls['auth'].endswith('failed_calls=1'))
        link.close()

    def test_info_keyspace_is_about_every_key_once(self):
        """Every node counts the keys of the whole ring, as DBSIZE does, and how many of them expire."""
        nodes = [Link(address) for address in targets.addresses()]
        nodes[0].ask(b'FLUSHALL')

        def counted():
            said = [sections(tree(node.ask(b'INFO', b'keyspace'))[1])['Keyspace'].get('db0', 'keys=0,expires=0,avg_ttl=0') for node in nodes]
            counts = [tuple(int(re.search(rf'{name}=(\d+)', text)[1]) for name in ('keys', 'expires')) for text in said]
            self.assertEqual(counts, [(int(node.ask(b'DBSIZE')[1:]), counts[0][1]) for node in nodes])
            return counts[0]
        self.assertEqual(counted(), (0, 0))
        self.assertEqual(nodes[0].ask(b'INFO', b'keyspace'), b'$12\r\n# Keyspace\r\n\r\n')
        for number in range(300): nodes[number % len(nodes)].ask(b'SET', b'info:%d' % number, b'x', *([b'EX', b'999'] if number % 3 else []))
        processes.until(lambda: counted() == (300, 200), 10, lambda: f'300 keys, 200 of which expire; there are {counted()}')
        for number in range(0, 300, 2): nodes[0].ask(*([b'PERSIST', b'info:%d' % number] if number % 4 else [b'EXPIRE', b'info:%d' % number, b'99']))
        expected = sum(number % 4 == 0 if number % 2 == 0 else number % 3 > 0 for number in range(300))
        self.assertEqual(counted(), (300, expected))
        for number in range(100): nodes[0].ask(b'SET', b'info:%d' % number, b'y')
        for number in range(100, 150): nodes[0].ask(b'DEL', b'info:%d' % number)
        expected = sum(number % 4 == 0 if number % 2 == 0 else number % 3 > 0 for number in range(150, 300))
        self.assertEqual(counted(), (250, expected))
        with client() as r:
            self.assertEqual(r.pipeline(transaction=False).set('a', 1).set('b', 1).info('keyspace').execute()[-1]['db0']['keys'], 252)
            self.assertEqual(r.info()['db0']['keys'], 252)
            processes.until(lambda: r.info()['connected_slaves'] == r.wait(0, 0), 30, 'INFO counts the replicas that WAIT counts')
        nodes[0].ask(b'FLUSHALL')
        for node in nodes: node.close()

    def test_time_is_that_of_the_machine(self):
        before = time.time()
        seconds, micros = client().time()
        # A node reads its clock once a turn.
        self.assertTrue(before - 5 < seconds + micros / 1e6 < time.time() + 1, (before, seconds))

    def listed(self):
        """Every command that Torc has, with those beneath others, and the same of Redis."""
        redis_has, torc_has = [{item[1].decode() for item in reply[1]} for reply in self.both('COMMAND', 'LIST')]
        self.assertEqual({name.lower() for name in SUPPORTED} - torc_has, set())
        return sorted(torc_has & redis_has), torc_has - redis_has - set(LATER)

    def test_command_info_says_what_redis_says(self):
        """All of it, of every command: flags, categories, tips, ranges of keys, and what is beneath."""
        names, own = self.listed()
        if targets.is_torc(): self.assertEqual(own, {'client|consistency', 'client|pipeline-order', 'cluster|leaders'})
        for protocol in (2, 3):
            replies = self.both('COMMAND', 'INFO', *names, protocol=protocol)
            for name, mine, yours in zip(names, replies[0][1], replies[1][1]):
                with self.subTest(name, protocol=protocol): self.assertEqual(information(yours), information(mine))
        with client() as r: self.assertEqual(r.command_count(), len(r.command()))

    @unittest.skipUnless(targets.is_torc(), 'Redis 7.2 does not have them')
    def test_later_commands_are_described_as_newer_servers_describe_them(self):
        for name in [*LATER, *EXTENDED]:
            for protocol in (2, 3):
                with self.subTest(name, protocol=protocol):
                    self.assertEqual(*[information(reply[1][0]) for reply in self.newer(name, 'COMMAND', 'INFO', name, protocol=protocol)])
                    self.assertEqual(*[documentation(reply[1][1]) for reply in self.newer(name, 'COMMAND', 'DOCS', name, protocol=protocol)])
        for line in ('msetex 2 a b c d ex 1', 'delex a', 'delex a ifeq b', 'xackdel a g ids 1 1'):
            with self.subTest(line): self.assertEqual(*self.newer(None, 'COMMAND', 'GETKEYSANDFLAGS', *line.split()))

    def test_every_command_on_a_type_is_there(self):
        for category in ('string', 'bitmap', 'hash', 'list', 'set', 'sortedset', 'stream', 'geo', 'hyperloglog', 'blocking'):
            mine, yours = [{item[1] for item in reply[1]} for reply in self.both('COMMAND', 'LIST', 'FILTERBY', 'ACLCAT', category)]
            self.assertEqual((mine ^ yours) - {b'pfdebug', b'pfselftest', *map(str.encode, LATER)}, set(), category)

    def test_keys_are_found_as_redis_finds_them(self):
        for line in ('blpop a b 0', 'lcs a b', 'bitop and a b c', 'zunionstore a 2 b c', 'zunion 3 a b', 'blmpop 0 2 a b left',
                     'xread count 1 streams a b 0 0', 'xreadgroup group g c streams a >', 'xread count 1 a', 'xinfo stream a',
                     'sort a by b store c', 'georadius a 1 1 1 m store b', 'bitfield a get u8 0', 'bitfield a set u8 0 1'):
            with self.subTest(line): self.assertEqual(*self.both('COMMAND', 'GETKEYSANDFLAGS', *line.split()))

    def test_command_docs_say_what_redis_says(self):
        """All but the sentences, since when an argument is there, and what has changed."""
        names = [name for name in self.listed()[0] if name not in EXTENDED]
        for protocol in (2, 3):
            mine, yours = [as_map(reply) for reply in self.both('COMMAND', 'DOCS', *names, protocol=protocol)]
            self.assertEqual(sorted(mine), sorted(yours))
            for name in mine:
                with self.subTest(name, protocol=protocol):
                    self.assertEqual(documentation(yours[name]), documentation(mine[name]))
                    self.assertTrue(as_map(yours[name])[b'summary'][1])

    def test_client_list_has_the_fields_of_redis(self):
        """All of them, in its order; then Torc's own."""
        mine, yours = [self.entry(reply) for reply in self.both('CLIENT', 'INFO')]
        self.assertEqual(list(yours)[:len(mine)], list(mine))
        alike = ['flags', 'db', 'sub', 'psub', 'ssub', 'multi', 'qbuf', 'argv-mem', 'multi-mem', 'obl', 'oll', 'omem', 'events',
                 'cmd', 'user', 'redir', 'resp']
        self.assertEqual({name: yours[name] for name in alike}, {name: mine[name] for name in alike})
        for name, value in mine.items():
            self.assertEqual(yours[name].lstrip('-').isdigit(), value.lstrip('-').isdigit(), name)
        self.assertEqual((yours['cmd'], yours['db'], yours['user'], yours['resp']), ('client|info', '0', 'default',
                                                                                     '2'))
        self.assertEqual(mine['multi'], yours['multi'])
        self.assertEqual(self.entry(self.both('CLIENT', 'INFO', protocol=3)[1])['resp'], '3')

    def entry(self, reply):
        text = reply[1].decode().strip()
        return dict(field.split('=', 1) for field in text.removeprefix('txt:').split(' '))

    def test_client_reply_silences_commands(self):
        for address in (targets.oracle().address, targets.addresses()[0]):
            link = Link(address)

            def said(*lines):
                """What is answered to some commands, sent together, before the reply to CLIENT REPLY ON."""
                lines += b'CLIENT REPLY ON', b'ECHO x'
                link.socket.sendall(b''.join(encode(line.split()) for line in lines))
                replies = []
                while not replies or replies[-1] not in (b'$1\r\nx\r\n', SILENT, CLOSED):
                    replies.append(link.replies.next() or exchange([Errand(link, [], 1)])[0][0])
                self.assertEqual(replies[-2:], [b'+OK\r\n', b'$1\r\nx\r\n'])
                return replies[:-2]

            silent = [b'CLIENT REPLY OFF', b'SET muted 1', b'GET muted', b'MGET muted other', b'NOSUCH', b'MULTI', b'INCR muted',
                      b'EXEC', b'CLIENT REPLY SKIP', b'DBSIZE']
            self.assertEqual(said(*silent), [])
            self.assertEqual(said(b'CLIENT REPLY SKIP', b'INCR muted', b'GET muted'), [b'$1\r\n3\r\n'])
            self.assertEqual(said(b'CLIENT REPLY SKIP', b'CLIENT REPLY SKIP', b'PING', b'PING'), [b'+PONG\r\n'])
            self.assertEqual(said(b'CLIENT REPLY OFF', b'RESET'), [b'+RESET\r\n'])
            self.assertEqual(link.ask(b'DEL', b'muted'), b':1\r\n')
            link.close()

    def test_client_pause_has_clients_wait(self):
        for address in (targets.oracle().address, targets.addresses()[0]):
            one, two = Link(address), Link(address)
            two.ask(b'SET', b'paused', b'1')
            # This pause outlasts every timeout below, so a command that is answered did not wait for its end.
            self.assertEqual(one.ask(b'CLIENT', b'PAUSE', b'60000', b'WRITE'), b'+OK\r\n')
            self.assertEqual(two.ask(b'GET', b'paused', timeout=10), b'$1\r\n1\r\n')
            self.assertEqual(two.ask(b'SET', b'paused', timeout=10)[:4], b'-ERR')
            two.socket.sendall(encode([b'SET', b'paused', b'1']))
            processes.until(lambda: b'blocked_clients:1\r\n' in one.ask(b'INFO', b'clients'), 10, 'the write waits')
            self.assertEqual(exchange([Errand(two, [], 1)], 0.1)[0], [SILENT])
            self.assertEqual(one.ask(b'CLIENT', b'UNPAUSE'), b'+OK\r\n')
            self.assertEqual(exchange([Errand(two, [], 1)], 10)[0], [b'+OK\r\n'])
            for scope, command, reply in (([b'WRITE'], b'SET paused 1', b'+OK\r\n'), ([], b'GET paused', b'$1\r\n1\r\n')):
                begin = time.monotonic()
                self.assertEqual(one.ask(b'CLIENT', b'PAUSE', b'300', *scope), b'+OK\r\n')
                self.assertEqual(two.ask(*command.split(), timeout=5), reply)
                self.assertGreaterEqual(time.monotonic() - begin, 0.3)
            self.assertEqual(two.ask(b'DEL', b'paused'), b':1\r\n')
            one.close()
            two.close()

    def test_client_kill_takes_filters(self):
        address = targets.addresses()[0]
        first, second = Link(address), Link(address)
        number = tree(first.ask(b'CLIENT', b'ID'))[1]
        self.assertEqual(second.ask(b'CLIENT', b'KILL', b'ID', number, b'TYPE', b'pubsub'), b':0\r\n')
        self.assertEqual(second.ask(b'CLIENT', b'LIST', b'ID', number)[:1], b'$')
        self.assertEqual(second.ask(b'CLIENT', b'KILL', b'ID', number, b'TYPE', b'normal'), b':1\r\n')
        self.assertEqual(first.ask(b'PING'), b'(the connection is closed)')
        own = '{}:{}'.format(*second.socket.getsockname())
        self.assertEqual(second.ask(b'CLIENT', b'KILL', b'ADDR', own.encode(), b'SKIPME', b'yes'), b':0\r\n')
        self.assertEqual(second.ask(b'CLIENT', b'KILL', own.encode()), b'+OK\r\n')
        self.assertEqual(second.ask(b'PING'), b'(the connection is closed)')

    def test_newer_subcommands_of_client_work(self):
        link = Link(targets.addresses()[0])
        self.assertEqual(link.ask(b'CLIENT', b'SETINFO', b'lib-name', b'mine'), b'+OK\r\n')
        self.assertEqual(link.ask(b'CLIENT', b'SETINFO', b'LIB-VER', b'1.2'), b'+OK\r\n')
        self.assertEqual(link.ask(b'CLIENT', b'SETINFO', b'lib-name', b'a b')[:4], b'-ERR')
        self.assertEqual(link.ask(b'CLIENT', b'SETINFO', b'nothing', b'x')[:4], b'-ERR')
        self.assertEqual(link.ask(b'CLIENT', b'NO-TOUCH', b'on'), b'+OK\r\n')
        self.assertEqual(link.ask(b'CLIENT', b'NO-TOUCH', b'x')[:4], b'-ERR')
        self.assertIn(b' lib-name=mine lib-ver=1.2', link.ask(b'CLIENT', b'INFO'))
        link.close()

    def test_each_connection_has_its_consistency(self):
        if not targets.is_torc(): self.skipTest('Torc alone has it')
        link = Link(targets.addresses()[1])
        self.assertEqual(link.ask(b'SET', b'consistent', b'x'), b'+OK\r\n')
        for level in (b'one', b'ALL', b'Quorum'):
            self.assertEqual(link.ask(b'CLIENT', b'CONSISTENCY', level), b'+OK\r\n')
            self.assertEqual(link.ask(b'SET', b'consistent', level), b'+OK\r\n')
            if level != b'one': self.assertEqual(tree(link.ask(b'GET', b'consistent')), ('$', level))
        self.assertEqual(link.ask(b'CLIENT', b'CONSISTENCY', b'most')[:4], b'-ERR')
        self.assertEqual(link.ask(b'READONLY'), b'+OK\r\n')
        self.assertEqual(tree(link.ask(b'GET', b'consistent'))[0], '$')
        self.assertEqual(link.ask(b'READWRITE'), b'+OK\r\n')
        self.assertEqual(link.ask(b'DEL', b'consistent'), b':1\r\n')
        link.close()

    def test_quit_answers_and_ends(self):
        link = Link(targets.addresses()[0])
        self.assertEqual(link.ask(b'QUIT'), b'+OK\r\n')
        self.assertEqual(link.ask(b'PING'), b'(the connection is closed)')

    def test_what_is_not_there_is_refused_and_harms_nothing(self):
        """Every other command of Redis: an error, that it is unknown or with the page, and the connection goes on."""
        if not targets.is_torc(): self.skipTest('redis-server has them')
        with redis.Redis(*targets.oracle().address) as r:
            others = {name.decode() for name in r.execute_command('COMMAND LIST')} - set(self.listed()[0])
        others = sorted(name.upper() for name in others)
        self.assertIn('REPLICAOF', others)
        link = Link(targets.addresses()[0])
        for name in others:
            with self.subTest(name):
                for args in ([], [b'a'], [b'a', b'1', b'b']):
                    reply = link.ask(name.encode(), *args)
                    self.assertEqual(reply[:1], b'-')
                    self.assertTrue(b'unknown command' in reply or b'differences.md' in reply or b'wrong number' in reply,
                                    reply)
        self.assertEqual(link.ask(b'PING'), b'+PONG\r\n')
        link.close()

    def test_names_of_subcommands_are_known_to_the_table_of_what_may_differ(self):
        self.assertEqual(allowed.full_name([b'client', b'id']), 'CLIENT ID')
        self.assertEqual(allowed.full_name([b'get', b'id']), 'GET')

    def test_cluster_describes_every_slot_once(self):
        address = targets.addresses()[0] if targets.is_torc() else targets.oracles()['cluster']
        slots = asked(address, 'CLUSTER', 'SLOTS')[1]
        ranges = sorted((int(entry[1][0][1]), int(entry[1][1][1])) for entry in slots)
        self.assertEqual(ranges[0][0], 0)
        self.assertEqual(ranges[-1][1], 16383)
        for (_, end), (begin, _) in zip(ranges, ranges[1:]): self.assertEqual(begin, end + 1)
        for entry in slots:
            for member in entry[1][2:]:
                self.assertEqual([item[0] for item in member[1][:3]], ['$', ':', '$'])
                self.assertRegex(member[1][2][1].decode(), '^[0-9a-f]{40}$')
        with redis.Redis(*address) as r:
            nodes = r.cluster('NODES')
            self.assertEqual(sum('myself' in node['flags'] for node in nodes.values()), 1)
            info = r.cluster('INFO')
            self.assertEqual((info['cluster_state'], info['cluster_slots_assigned']), ('ok', '16384'))
            mine = asked(address, 'CLUSTER', 'MYID')[1].decode()
            self.assertIn(mine, [node['node_id'] for node in nodes.values()])
            counted = sum(int(last) - int(first) + 1 for node in nodes.values() if 'master' in node['flags']
                          for first, last in ((item[0], item[-1]) for item in node['slots']))
            self.assertEqual(counted, 16384)
        for protocol in (2, 3):
            shards = asked(address, 'CLUSTER', 'SHARDS', protocol=protocol)
            self.assertEqual(shards[0], '*')
            for shard in shards[1]:
                self.assertEqual(shard[0], '%' if protocol == 3 else '*')
                self.assertEqual([item[1] for item in shard[1][::2]], [b'slots', b'nodes'])

    def test_keys_of_a_slot_are_counted_and_listed(self):
        address = targets.addresses()[0] if targets.is_torc() else targets.oracles()['cluster']
        with redis.Redis(*address) as r:
            slot = r.cluster('KEYSLOT', 'counted-here')
            keys = {f'{{counted-here}}{number}'.encode() for number in range(20)}
            for key in keys: r.set(key, 'x')
            self.assertEqual(r.cluster('COUNTKEYSINSLOT', slot), 20)
            self.assertEqual(set(asked_keys(r, slot, 100)), keys)
            self.assertEqual(len(asked_keys(r, slot, 7)), 7)
            for key in keys: r.delete(key)
            self.assertEqual(r.cluster('COUNTKEYSINSLOT', slot), 0)


def asked_keys(r, slot, count):
    return [key if isinstance(key, bytes) else key.encode() for key in r.cluster('GETKEYSINSLOT', slot, count)]
