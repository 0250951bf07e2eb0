"""Which clients get an answer to CLUSTER: the ring setting cluster-commands."""
import os
import signal
import subprocess
from pathlib import Path
from unittest import mock

import redis

from guarded import GuardedCase
from processes import HOST, free_ports, until
from sentinel_clients.transcribed import connection, rueidis, stackexchange

DISABLED = ('-', b'ERR This instance has cluster support disabled')


def refuses(node): return node.ask('CLUSTER', 'INFO') == DISABLED


def release_without_the_setting():
    script = Path(__file__).parents[2] / 'scripts' / 'build-release'
    return os.environ.get('TORC_OLDER_BIN') or subprocess.check_output([script, '19d4517'], text=True).strip()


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

    def test_an_upgraded_node_answers_probes_by_its_flag_until_the_ring_has_a_value(self):
        node = self.node().start('-replicas', 1, binaries=release_without_the_setting()).await_ready()
        node.end(signal.SIGTERM)
        node.start('-replicas', 1, '-cluster-commands', 'yes').await_ready()
        self.assertEqual(rueidis.mode(node.address, 'rueidis'), 'cluster')
        self.torc(node, 'RING', 'cluster-commands=auto')
        self.assertEqual(rueidis.mode(node.address, 'rueidis'), 'standalone')

    def test_a_setting_that_waits_for_the_upgrade_holds_back_no_other(self):
        old = self.node().start('-storage', 'memory', binaries=release_without_the_setting()).await_ready()
        self.node().start('-storage', 'memory', '-join', f'{HOST}:{old.port}', '-maxmemory', 123456789, '-slowlog-max-len', 7)
        until(lambda: '123456789' in str(old.ask('CONFIG', 'GET', 'maxmemory')), 60, 'the ring has the bound')

    def test_a_released_ring_ignores_the_flag_and_takes_the_setting_once_all_nodes_are_upgraded(self):
        older = release_without_the_setting()
        nodes, join = self.three_nodes()
        for node in nodes: node.start(*join, '-sentinel-addr', f'{HOST}:{node.port + 10000}', binaries=older)
        self.settle(nodes)
        sentinel = redis.Sentinel([(HOST, node.port + 10000) for node in nodes])
        for node in nodes:
            node.end(signal.SIGTERM)
            node.start(*join, '-sentinel-addr', f'{HOST}:{node.port + 10000}', '-cluster-commands', 'no')
            self.settle(nodes)
            self.assertFalse(refuses(node))
            until(lambda: all(len(each.sentinel_sentinels('mymaster')) == 2 for each in sentinel.sentinels), 60, 'all know each other')
            if node is not nodes[-1]: self.assertRegex(node.ask('CONFIG', 'SET', 'cluster-commands', 'no')[1], b'n3 .*earlier release')
            node.ask('CONFIG', 'SET', 'slowlog-max-len', node.port)
            for each in nodes: self.assertIn(str(node.port), str(each.ask('CONFIG', 'GET', 'slowlog-max-len')))
        until(lambda: len(sentinel.discover_slaves('mymaster')) == 2, 60, 'the released flags bring replicas')
        self.torc(nodes[0], 'RING', 'cluster-commands=no')
        until(lambda: all(map(refuses, nodes)), 30, 'all nodes refuse CLUSTER')
        self.node().start(*join, binaries=older).await_log('this ring has feature level 6')
