"""Which clients get an answer to CLUSTER: the ring setting cluster-commands."""
import signal
from pathlib import Path
from unittest import mock

import redis

from guarded import GuardedCase
from processes import HOST, free_ports
from sentinel_clients.transcribed import connection, rueidis, stackexchange

DISABLED = ('-', b'ERR This instance has cluster support disabled')


def refuses(node): return node.ask('CLUSTER', 'INFO') == DISABLED


@mock.patch.object(connection, 'TIMEOUT', 30)
class ClusterCommandsTests(GuardedCase):
    def three_nodes(self):
        ports = free_ports(3)
        return [self.node(port) for port in ports], ['-join', ','.join(f'{HOST}:{port}' for port in ports)]

    def test_by_default_only_libraries_that_probe_are_refused(self):
        node = self.node().start('-storage', 'memory', '-replicas', 1).await_ready()

        def modes():
            return {stackexchange.default_server_type(node.address), *(rueidis.mode(node.address, name) for name in ('rueidis', 'valkey'))}
        self.assertEqual(modes(), {'standalone'})
        self.assertEqual(rueidis.mode(node.address, 'valkey-py'), 'cluster')
        with redis.RedisCluster(*node.address) as client: self.assertTrue(client.set('a', 1))
        self.torc(node, 'RING', 'cluster-commands=yes')
        self.assertEqual(modes(), {'cluster'})
        self.assertIn(b'auto, yes, no', node.ask('CONFIG', 'SET', 'cluster-commands', 'maybe')[1])
        node.ask('CONFIG', 'SET', 'cluster-commands', 'no')
        self.assertTrue(refuses(node))
        node.ask('CONFIG', 'SET', 'cluster-redirect', 'yes')
        self.assertEqual(modes(), {'cluster'})

    def test_a_new_ring_has_it_from_the_start_and_keeps_it_through_a_crash_and_a_backup(self):
        nodes, join = self.three_nodes()
        for flags in (['-cluster-commands', 'no'], []):
            for node in nodes: node.start(*join, *flags)
            for node in nodes: self.assertTrue(refuses(node.await_ready()))
            self.settle(nodes)
            if not flags: self.torc(nodes[0], 'backup', Path(self.folder, 'backup'))
            for node in nodes: node.end()
        target = self.node().start('-storage', 'memory', '-replicas', 1).await_ready()
        self.torc(target, 'restore', Path(self.folder, 'backup'))
        self.assertTrue(refuses(target))

    def test_a_restarted_node_answers_probes_by_its_flag_until_the_ring_has_a_value(self):
        node = self.node().start('-replicas', 1).await_ready()
        node.end(signal.SIGTERM)
        node.start('-replicas', 1, '-cluster-commands', 'yes').await_ready()
        self.assertEqual(rueidis.mode(node.address, 'rueidis'), 'cluster')
        self.torc(node, 'RING', 'cluster-commands=auto')
        self.assertEqual(rueidis.mode(node.address, 'rueidis'), 'standalone')
