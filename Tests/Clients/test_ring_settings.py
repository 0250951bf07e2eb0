"""Every ring setting can stand in the configuration file, and survives a restart."""
import json
from pathlib import Path

import redis

from guarded import GuardedCase
from processes import until

# For each setting that is not a number: its value in the file, and an operator's later one.
CHOICES = {'notify-keyspace-events': ('xE', ''), 'read-leases': ('yes', 'no'), 'maxmemory-policy': ('allkeys-lru', 'volatile-ttl'),
           'cluster-commands': ('no', 'yes'), 'maxmemory': ('1000000000', '2000000000'), 'pipeline-order': ('per-key', 'strict'),
           'standby': ('yes', 'no')}


class RingSettingsTests(GuardedCase):
    def stored(self, node):
        pairs = (line.split('=') for line in self.torc(node, 'RING').splitlines())
        return {name: value for name, value in pairs if name not in ('replicas', 'db0', 'sharding')}

    def client(self, node): return self.enterContext(redis.Redis(*node.address, decode_responses=True))

    def test_the_file_sets_each_and_a_later_change_survives_restarts(self):
        names = self.stored(self.node().start('-storage', 'memory', '-replicas', 1).await_ready())
        initial, later = ({name: CHOICES.get(name, ('61', '62'))[index] for name in names} for index in (0, 1))
        literals = {name: int(value) if value.isdigit() else value for name, value in initial.items()} | {'read-leases': True}
        file = Path(self.folder, 'torc.toml')
        file.write_text(''.join(f'{name} = {json.dumps(value)}\n' for name, value in literals.items()))
        node = self.node().start('-replicas', 1, '-config', file).await_ready()
        until(lambda: self.stored(node) == initial, 30, 'the ring has the values of the file')
        node.end()
        self.assertEqual(self.client(node.start().await_ready()).config_get(*names), initial)
        self.client(node).config_set(*(word for pair in later.items() for word in pair))
        node.end()
        node.start('-config', file).await_ready().await_log('the ring has read-leases=no, and keeps it')
        self.assertEqual((self.client(node).config_get(*names), self.stored(node)), (later, later))

    def test_a_value_set_in_a_transaction_lasts_until_another_is_stored(self):
        node = self.node().start('-storage', 'memory', '-replicas', 1).await_ready()
        client, name = self.client(node), 'slowlog-log-slower-than'
        client.pipeline().config_set(name, 0).execute()
        client.config_set('timeout', 900)
        self.assertEqual((client.config_get(name)[name], self.stored(node)[name]), ('0', '10000'))
        self.torc(node, 'RING', f'{name}=default')
        self.assertEqual(client.config_get(name)[name], '10000')
        self.torc(node, 'RING', f'{name}=-1')
        client.slowlog_reset()
        self.assertEqual((client.config_get(name)[name], self.stored(node)[name], client.slowlog_len()), ('-1', '-1', 0))

    def test_a_cluster_client_sets_the_slow_log_of_one_node(self):
        node = self.node().start('-storage', 'memory', '-replicas', 1, '-redis-cluster').await_ready()
        client, name = self.client(node), 'slowlog-max-len'
        client.config_set(name, 5)
        self.assertEqual((client.config_get(name)[name], self.stored(node)[name]), ('5', '128'))
