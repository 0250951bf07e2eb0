"""What a single Redis answers about all its clients, a node answers about the clients of the whole ring."""
import asyncio
import re
import time

import bullmq
import redis

import targets
from processes import stopped, until
from test_pubsub import Case, value
from wire import CLOSED, SILENT, Errand, exchange


def ids(listing): return {int(number) for number in re.findall(rb'^id=(\d+)', listing, re.MULTILINE)}


def field(client, name): return int(re.search(rf'\n{name}:(\d+)'.encode(), client.do('INFO clients'))[1])


class WholeRing(Case):
    def setUp(self):
        self.here, self.there, self.third = self.nodes = targets.ring().nodes
        self.admin = self.client(self.here)

    def blocked(self, node):
        """The id of a client that waits at a node, and the client."""
        client = self.client(node)
        number = client.do('CLIENT ID')
        client.socket.send(b'BLPOP whole:nothing 0\r\n')
        until(lambda: b'flags=b' in self.admin.do(f'CLIENT LIST ID {number}'), 10, 'it waits')
        return number, client

    def test_clients_of_all_nodes_are_listed_with_ids_of_their_own(self):
        numbers = [self.client(node).do('CLIENT ID') for node in self.nodes for _ in range(5)]
        self.assertEqual(len(set(numbers)), len(numbers))
        self.assertLess(max(numbers), 2 ** 53)
        self.assertLessEqual(set(numbers), ids(self.admin.do('CLIENT LIST')))
        self.assertEqual(ids(self.admin.do(f'CLIENT LIST ID {numbers[0]} {numbers[-1]}')), {numbers[0], numbers[-1]})
        subscriber = self.client(self.there)
        number = subscriber.do('CLIENT ID')
        subscriber.do('SUBSCRIBE whole')
        self.assertIn(number, ids(self.admin.do('CLIENT LIST TYPE pubsub')))
        self.assertNotIn(number, ids(self.admin.do('CLIENT LIST TYPE normal')))
        self.assertEqual(self.admin.raw('CLIENT LIST TYPE x', 'CLIENT REPLY SKIP', 'CLIENT LIST', 'PING', count=2),
                         [b"-ERR Unknown client type 'x'\r\n", b'+PONG\r\n'])

    def test_bullmq_finds_workers_at_other_nodes(self):
        def url(node): return 'redis://{}:{}/1'.format(*node.address)

        async def task(job, token): pass

        async def count_workers():
            queue = bullmq.Queue('whole', {'connection': url(self.here)})
            workers = [bullmq.Worker('whole', task, {'connection': url(node), 'drainDelay': 1}) for node in self.nodes]
            try:
                end = time.monotonic() + 10
                while len(ports := {worker['laddr'] for worker in await queue.get_workers()}) < 3 and time.monotonic() < end:
                    await asyncio.sleep(0.05)
                return len(ports)
            finally:
                await asyncio.gather(queue.close(), *(worker.close() for worker in workers))
        self.addCleanup(self.enterContext(redis.Redis(*self.here.address, db=1)).flushdb)
        self.assertEqual(asyncio.run(count_workers()), 3)

    def test_kill_and_unblock_reach_other_nodes(self):
        number, client = self.blocked(self.there)
        self.assertEqual(self.admin.raw(*[f'CLIENT UNBLOCK {number} ERROR'] * 2), [b':1\r\n', b':0\r\n'])
        self.assertTrue(client.hear(1)[0].startswith(b'UNBLOCKED'))
        self.assertEqual(self.admin.raw(*[f'CLIENT KILL ID {number}'] * 2), [b':1\r\n', b':0\r\n'])
        self.assertEqual(client.ask(b'PING'), CLOSED)
        client = self.client(self.third, 'PING')
        kill = 'CLIENT KILL {}:{}'.format(*client.socket.getsockname())
        self.assertEqual(self.admin.raw(kill, kill), [b'+OK\r\n', b'-ERR No such client\r\n'])

    def test_a_user_is_logged_out_everywhere_also_who_asks(self):
        self.admin.do('ACL SETUSER whole on nopass +@all')
        self.addCleanup(self.admin.do, 'ACL DELUSER whole')
        clients = [self.client(node, 'AUTH whole x') for node in self.nodes]
        self.assertEqual(clients[0].do('CLIENT KILL USER whole SKIPME no'), 3)
        self.assertEqual([client.ask(b'PING') for client in clients], [CLOSED] * 3)

    def test_info_counts_the_clients_of_all_nodes(self):
        clients = [self.admin, self.client(self.there), self.client(self.third)]
        self.blocked(self.there)
        self.blocked(self.third)
        self.client(self.third, 'SUBSCRIBE whole')
        for whole, own in (('connected_clients', 'connected'), ('blocked_clients', 'blocked'), ('pubsub_clients', 'subscribed')):
            until(lambda: field(self.admin, whole) == sum(field(client, f'clients_{own}_here') for client in clients)
                  > field(self.admin, f'clients_{own}_here'), 10, f'{whole} is the sum')

    def test_a_pause_holds_the_clients_of_all_nodes(self):
        client = self.client(self.there)
        self.addCleanup(self.admin.do, 'CLIENT UNPAUSE')
        self.assertEqual(self.admin.do('CLIENT PAUSE 60000 WRITE'), b'OK')
        self.assertEqual(exchange([client.errand(['DEL whole:nothing'], 1)], 0.2)[0], [SILENT])
        self.assertEqual(self.client(self.third).do('CLIENT UNPAUSE'), b'OK')
        self.assertEqual(exchange([Errand(client, [], 1)])[0], [b':0\r\n'])

    def test_a_transaction_answers_for_the_ring_and_acts_only_if_it_runs(self):
        victim = self.client(self.there)
        number = victim.do('CLIENT ID')
        commands = ['MULTI', f'CLIENT LIST ID {number}', 'DEL whole:watched', f'CLIENT KILL ID {number}', 'EXEC']
        self.assertIsNone(self.admin.do('WATCH whole:watched', 'SET whole:watched 1', *commands))
        self.assertEqual(victim.do('PING'), b'PONG')
        listing, deleted, killed = self.admin.do(*commands)
        self.assertEqual((ids(listing), deleted, killed), ({number}, 1, 1))
        until(lambda: victim.ask(b'PING') == CLOSED, 10, 'it is closed')

    def test_scripts_are_known_and_flushed_at_all_nodes(self):
        clients = [self.enterContext(redis.Redis(*node.address, db=1)) for node in self.nodes]
        script = clients[0].register_script("return 'whole'")
        clients[0].eval(script.script, 0)
        self.assertEqual((clients[1].script_exists(script.sha), clients[2].evalsha(script.sha, 0)), ([True], b'whole'))
        clients[1].script_flush()
        for client in clients: self.assertRaises(redis.exceptions.NoScriptError, client.evalsha, script.sha, 0)

    def test_a_monitor_shows_the_commands_of_all_nodes(self):
        monitor = self.client(self.here)
        self.assertEqual(monitor.do('MONITOR'), b'OK')
        for node in self.nodes:
            self.client(node).do(f'GET whole:{node.name}')
            while f'"GET" "whole:{node.name}"'.encode() not in (line := monitor.hear(1)[0]): self.assertNotEqual(line, SILENT)

    def test_the_slow_log_and_latencies_are_those_of_the_ring(self):
        self.configure(self.here, 'slowlog-log-slower-than', 0)
        self.configure(self.here, 'latency-monitor-threshold', 100)
        self.admin.do('SLOWLOG RESET', 'LATENCY RESET')
        for node in self.nodes: self.client(node).do(f'ECHO {node.name}')
        entries = self.admin.do('SLOWLOG GET -1')
        self.assertEqual({entry[3][1] for entry in entries if entry[3][0] == b'ECHO'}, {node.name.encode() for node in self.nodes})
        self.assertEqual([entry[0] for entry in entries], sorted((entry[0] for entry in entries), reverse=True))
        self.assertEqual(len(self.admin.do('SLOWLOG GET 2')), 2)
        self.assertGreaterEqual(self.admin.do('SLOWLOG LEN'), len(entries))
        # It waits for the node that stands.
        with stopped(self.third): self.client(self.there).do('CLIENT LIST')
        self.assertIn(b'command', [event[0] for event in self.admin.do('LATENCY LATEST')])
        self.assertTrue(self.admin.do('LATENCY HISTORY command'))
        self.assertEqual(self.admin.do('LATENCY RESET command'), 1)
        self.admin.do('SLOWLOG RESET')
        self.assertNotIn(b'ECHO', [entry[3][0] for entry in value(self.there.ask('SLOWLOG', 'GET', -1))])
        targets.ring().await_settled()

    def test_the_acl_log_is_that_of_the_ring(self):
        self.admin.do('ACL LOG RESET')
        for node in self.nodes: self.client(node).do(f'AUTH {node.name} wrong')
        for protocol in (2, 3):
            with redis.Redis(*self.here.address, protocol=protocol) as client:
                self.assertEqual(sorted(entry['username'] for entry in client.acl_log()), [node.name for node in self.nodes])
                self.assertEqual(len(client.acl_log(2)), 2)
        self.assertEqual((self.client(self.there).do('ACL LOG RESET'), self.admin.do('ACL LOG')), (b'OK', []))

    def test_a_node_that_stands_is_left_out(self):
        number, hidden = (self.client(node).do('CLIENT ID') for node in (self.there, self.third))
        self.addCleanup(targets.ring().await_settled)
        with stopped(self.third):
            self.assertGreater(field(self.admin, 'connected_clients'), 0)
            listed = ids(self.admin.do('CLIENT LIST'))
        self.assertEqual(listed & {number, hidden}, {number})

    def test_a_node_that_redirects_answers_for_itself(self):
        number = self.client(self.there).do('CLIENT ID')
        self.configure(self.here, 'cluster-redirect', 'yes')
        self.assertNotIn(number, ids(self.admin.do('CLIENT LIST')))
        self.assertEqual(self.admin.do(f'CLIENT KILL ID {number}'), 0)
        self.assertEqual(len(set(re.findall(rb'(?:connected_clients|connected_here):(\d+)', self.admin.do('INFO clients')))), 1)
