"""What tools call in passing, the settings for idle connections, and the commands and fields of Redis 7.2."""
import functools
import pathlib
import time
import unittest

import settings
import targets
from processes import Ring, until
from wire import Link, encode, tree


@functools.cache
def synced_node() -> tuple:
    return Ring(settings.binaries, 1, '-fsync', 'always', storage='rocksdb').nodes[0].address


def plain(node: tuple) -> object:
    kind, value = node
    if isinstance(value, list): return [plain(item) for item in value]
    return int(value) if kind == ':' else value


def fields(items: list) -> dict: return dict(zip(items[::2], items[1::2]))


class Client(Link):
    def __call__(self, line: str) -> object: return plain(tree(self.ask(*line.encode().split())))

    def info(self, section: str) -> dict:
        return dict(line.split(':', 1) for line in self(f'INFO {section}').decode().splitlines() if ':' in line)

    def keepalive_seconds(self) -> float | None:
        """When the kernel will probe this client, by the timer of the node's end of the connection."""
        ports = [f'{address[1]:04X}' for address in (self.socket.getpeername(), self.socket.getsockname())]
        for table in ('/proc/net/tcp', '/proc/net/tcp6'):
            with open(table) as lines:
                for row in map(str.split, lines):
                    if [row[1][-4:], row[2][-4:]] == ports and row[5].startswith('02:'): return int(row[5][3:], 16) / 100
        return None


@unittest.skipUnless(targets.is_torc(), 'the replies describe Torc')
class NodeCommands(unittest.TestCase):
    def connect(self, address: tuple | None = None) -> Client:
        client = Client(address or targets.addresses()[0])
        self.addCleanup(client.close)
        return client

    def valkey(self) -> Client: return self.connect(targets.newer('valkey').address)

    def test_save_in_memory_is_refused(self) -> None:
        client = self.connect()
        for line in ('SAVE', 'BGSAVE', 'BGSAVE SCHEDULE'): self.assertIn(b'no data on disk', client(line))
        self.assertEqual(client('LASTSAVE'), int(client.info('persistence')['rdb_last_save_time']))
        self.assertEqual(client('WAITAOF 0 0 0'), [0, 0])
        self.assertIn(b'-fsync always', client('WAITAOF 0 1 0'))

    def test_save_on_disk_writes_the_file_that_config_names(self) -> None:
        client = self.connect(synced_node())
        path = pathlib.Path(*(client(f'CONFIG GET {name}')[1].decode() for name in ('dir', 'dbfilename')))
        self.assertEqual([client('SET saved first'), client('SAVE'), client('BGSAVE x')], [b'OK', b'OK', b'ERR syntax error'])
        self.assertIn(b'first', path.read_bytes())
        before = client('LASTSAVE')
        until(lambda: int(client('TIME')[0]) > before, 10, 'a later second')
        self.assertEqual(client('LASTSAVE'), before)
        self.assertEqual([client('SET saved second'), client('BGSAVE')], [b'OK', b'Background saving started'])
        until(lambda: client('LASTSAVE') > before, 10, 'a later save')
        self.assertIn(b'second', path.read_bytes())

    def test_a_save_that_cannot_write_says_so_and_keeps_lastsave(self) -> None:
        client = self.connect(synced_node())
        obstacle = pathlib.Path(client('CONFIG GET dir')[1].decode(), 'dump.rdb.partial')
        obstacle.mkdir()
        self.addCleanup(obstacle.rmdir)
        before = client('LASTSAVE')
        self.assertIn(b'cannot write', client('SAVE'))
        self.assertEqual((client.info('persistence')['rdb_last_bgsave_status'], client('LASTSAVE')), ('err', before))

    def test_waitaof_counts_the_local_sync_and_waits_for_replicas(self) -> None:
        client = self.connect(synced_node())
        self.assertEqual([client('SET a 1'), client('WAITAOF 1 0 0')], [b'OK', [1, 0]])
        begin = time.monotonic()
        self.assertEqual(client('WAITAOF 1 1 100'), [1, 0])
        self.assertGreaterEqual(time.monotonic() - begin, 0.1)
        self.assertEqual([client(line) for line in ('MULTI', 'WAITAOF 1 1 0', 'EXEC')][-1], [[1, 0]])

    def test_bad_arguments_get_the_errors_of_valkey(self) -> None:
        client, valkey = self.connect(), self.valkey()
        for line in ('WAITAOF 1 0 0', 'WAITAOF 2 0 0', 'WAITAOF a 0 0', 'WAITAOF 0 -1 0', 'WAITAOF 0 a 0', 'WAITAOF 0 0 -1',
                     'WAITAOF 0 0 a', 'WAITAOF 0 0', 'BGSAVE x', 'SAVE x', 'LOLWUT VERSION x', 'MEMORY STATS x', 'MODULE', 'MODULE LIST x',
                     'CONFIG SET timeout -1', 'CONFIG SET timeout x', 'CONFIG SET tcp-keepalive 2147483648'):
            with self.subTest(line): self.assertEqual(client(line), valkey(line))

    def test_commands_are_timed(self) -> None:
        client = self.connect()
        client('CONFIG RESETSTAT')
        names, lines = {b'get', b'hset', b'client|id'}, ['GET timed', 'HSET timed-hash f v', 'CLIENT ID']

        def histograms() -> dict:
            # A node samples the first request after a tick, so each command takes its turn as the first after a pause.
            lines.append(lines.pop(0))
            for line in lines: client(line)
            found = fields(client('LATENCY HISTOGRAM GET hset client'))
            return found if set(found) == names else {}
        until(histograms, 30, 'each command has been sampled')
        for name, items in histograms().items():
            calls, buckets = fields(items)[b'calls'], fields(fields(items)[b'histogram_usec'])
            self.assertEqual(buckets[max(buckets)], calls)
            self.assertRegex(client.info('latencystats')[f'latency_percentiles_usec_{name.decode()}'], r'^p50=[1-9].*,p99=.*,p99.9=')
            self.assertRegex(client.info('commandstats')[f'cmdstat_{name.decode()}'], r',usec=[1-9]')

    def test_a_read_that_waits_creates_its_consumer(self) -> None:
        client, waiter = self.connect(), self.connect(targets.addresses()[1])
        for line in ('DEL waited', 'XGROUP CREATE waited g $ MKSTREAM'): client(line)
        waiter.socket.sendall(b'XREADGROUP GROUP g early BLOCK 0 STREAMS waited >\r\n')
        until(lambda: [fields(row)[b'name'] for row in client('XINFO CONSUMERS waited g')] == [b'early'], 10, 'it is listed')
        client('XADD waited 1-1 f v')
        until(lambda: client('XPENDING waited g')[0] == 1, 10, 'it gets the message')

    def test_reports_answer_alone_and_in_a_transaction(self) -> None:
        client = self.connect()
        self.assertEqual([client('MODULE LIST'), client('LATENCY HISTOGRAM nosuch')], [[], []])
        self.assertIn(b'Redis ver. 7.', client('LOLWUT'))
        self.assertEqual(client('CLUSTER MYSHARDID'), client('CLUSTER MYID'))
        stats = fields(client('MEMORY STATS'))
        self.assertTrue(0 < stats[b'startup.allocated'] <= stats[b'peak.allocated'])
        for line in ('MULTI', 'SET report x', 'memory stats', 'MEMORY USAGE report', 'MEMORY DOCTOR'): client(line)
        _, queued, usage, report = client('EXEC')
        self.assertEqual(*[[name for name in names if not name.startswith(b'db.')] for names in (fields(queued), stats)])
        self.assertGreater(usage, 0)
        self.assertIn(b'at its peak', report)
        self.assertIn(b'peak.allocated', client('EVAL return(redis.call("memory","stats")) 1 report'))
        client('DEL report')

    def test_info_counts_network_bytes(self) -> None:
        client = self.connect(synced_node())
        client('CONFIG RESETSTAT')
        client('ECHO ' + 'x' * 10_000)
        stats = client.info('stats')
        for name in ('total_net_input_bytes', 'total_net_output_bytes'): self.assertAlmostEqual(int(stats[name]), 10_050, delta=50)

    def test_timeout_closes_only_idle_clients(self) -> None:
        admin, subscriber, blocked, idle = [self.connect(synced_node()) for _ in range(4)]
        subscriber('SUBSCRIBE channel')
        blocked.socket.sendall(encode([b'BLPOP', b'queue', b'0']))
        until(lambda: admin.info('clients')['blocked_clients'] == '1', 10, 'BLPOP waits')
        number = idle('CLIENT ID')
        begin = time.monotonic()
        self.assertEqual([admin('CONFIG SET timeout 1'), admin('CONFIG GET timeout')], [b'OK', [b'timeout', b'1']])
        self.addCleanup(lambda: self.connect(synced_node())('CONFIG SET timeout 0'))
        until(lambda: not admin(f'CLIENT LIST ID {number}'), 10, 'the idle client is closed')
        self.assertGreaterEqual(time.monotonic() - begin, 1)
        self.assertEqual([admin.info('clients')[name] for name in ('blocked_clients', 'pubsub_clients')], ['1', '1'])

    def test_settings_for_idle_clients_outlive_a_restart(self) -> None:
        ring = Ring(settings.binaries, 1, '-fsync', 'always', storage='rocksdb')
        self.addCleanup(ring.close)
        node = ring.nodes[0]
        self.assertEqual(node.ask('CONFIG', 'SET', 'timeout', 900, 'tcp-keepalive', 500), ('+', b'OK'))
        node.end()
        client = self.connect(node.start().await_ready().address)
        until(lambda: client('CONFIG GET timeout') == [b'timeout', b'900'], 10, 'the node has the timeout')
        until(lambda: (client.keepalive_seconds() or 0) > 400, 10, 'the socket has the time')

    def test_avg_ttl_is_near_the_mean(self) -> None:
        client = self.connect(synced_node())
        self.addCleanup(client, 'FLUSHALL')
        for database in (0, 1):
            client(f'SELECT {database}')
            for number in range(300): client(f'SET ttl{number} x EX {1_000 + 10 * number}')
            self.assertAlmostEqual(int(client.info('keyspace')[f'db{database}'].split('avg_ttl=')[1]), 2_500_000, delta=700_000)

    def test_tcp_keepalive_reaches_open_and_new_sockets(self) -> None:
        old = self.connect(synced_node())
        self.addCleanup(old, 'CONFIG SET tcp-keepalive 60')
        old('CONFIG SET tcp-keepalive 500')
        new = self.connect(synced_node())
        new('PING')
        until(lambda: all((client.keepalive_seconds() or 0) > 400 for client in (old, new)), 10, 'both have the new time')
        old('CONFIG SET tcp-keepalive 0')
        self.assertIsNone(new.keepalive_seconds())

    def test_acl_log_keeps_the_id_of_a_repeated_denial(self) -> None:
        names = []
        for client in (self.connect(synced_node()), self.valkey()):
            client('AUTH first x')
            first = fields(client('ACL LOG 1')[0])
            client('AUTH second x')
            client('AUTH first x')
            again, second = map(fields, client('ACL LOG 2'))
            self.assertEqual([again[b'count'], again[b'entry-id'], second[b'entry-id']], [2, first[b'entry-id'], first[b'entry-id'] + 1])
            self.assertEqual(again[b'timestamp-created'], first[b'timestamp-created'])
            self.assertAlmostEqual(again[b'timestamp-last-updated'] / 1_000, time.time(), delta=60)
            names.append(list(again))
        self.assertEqual(*names)

    def test_consumers_become_active_as_in_valkey(self) -> None:
        def activity(client: Client) -> list:
            group = fields(fields(client('XINFO STREAM active FULL'))[b'groups'][0])
            consumers = [*map(fields, client('XINFO CONSUMERS active g')), *map(fields, group[b'consumers'])]
            return [(list(item), item[b'name'], item.get(b'inactive', item.get(b'active-time')) == -1) for item in consumers]
        client, valkey = self.connect(), self.valkey()
        for line in ('XGROUP CREATE active g 0 MKSTREAM', 'XADD active 1 f v', 'XADD active 2 f v', 'XGROUP CREATECONSUMER active g a',
                     'XREADGROUP GROUP g b STREAMS active 0', 'XREADGROUP GROUP g c COUNT 1 NOACK STREAMS active >',
                     'XREADGROUP GROUP g a STREAMS active >', 'XREADGROUP GROUP g a STREAMS active 0', 'XCLAIM active g b 0 2',
                     'XAUTOCLAIM active g d 0 0'):
            self.assertEqual(client(line), valkey(line), line)
            self.assertEqual(activity(client), activity(valkey), line)
        client('DEL active')
