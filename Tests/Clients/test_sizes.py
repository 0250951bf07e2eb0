"""Long keys, large values and large commands, through every protocol and everything that copies them."""
import base64
import contextlib
import http.client
import json
import os
import random
import socket
import unittest
import urllib.parse

import redis

import processes
import settings
from processes import HOST, LARGE, VALUE_MAX, Gateway, Ring

KEY_MAX = 64 << 10
HISTORY = b'history of the ring' + bytes(4096)


def ask_json(node, **request):
    with socket.create_connection(node.address, 120) as link, link.makefile('rb') as file:
        link.sendall(json.dumps(request).encode() + b'\n')
        return json.loads(file.readline())


def ask_http(node, method, key, body=None):
    with contextlib.closing(http.client.HTTPConnection(HOST, node.port, timeout=120)) as link:
        link.request(method, '/kv/' + urllib.parse.quote(key, safe=''), body)
        answer = link.getresponse()
        return answer.status, answer.read()


@unittest.skipUnless(settings.target == 'torc', 'redis-server has other limits')
class SizeTests(unittest.TestCase):
    def ring(self, count):
        return self.enterContext(contextlib.closing(Ring(settings.binaries, count, '-transfer-rate', '0', storage='rocksdb')))

    def client(self, node, database=0):
        return self.enterContext(redis.Redis(port=node.port, db=database, socket_timeout=120))

    def test_the_largest_keys_and_values_survive_restart_copy_and_backup(self):
        ring, value = self.ring(2), random.Random(settings.seed).randbytes(settings.amount(LARGE, VALUE_MAX))
        keys = [b'\xff' * KEY_MAX, b'k' * 4097, HISTORY + b'x' * 100]

        def check(node):
            for database in (0, 1):
                client = self.client(node, database)
                self.assertTrue(client.mget(keys) == [value, b'1', b'2'] and client.lrange('list', 0, -1) == [value])
                self.assertTrue(sorted(client.keys()) == sorted(client.scan_iter(count=1000)) == sorted([*keys, b'list']))
                self.assertEqual(client.dbsize(), 4)

        for database, node in enumerate(ring.nodes):
            client = self.client(node, database)
            self.assertIsNone(client.get(keys[1]))
            client.set(keys[0], value)
            client.mset({keys[1]: 1, keys[2]: 2})
            client.rpush('list', value)
        first = list(ring.nodes)
        for node in first: node.end()
        for node in first: node.start(*first)
        for node in first: node.await_ready()
        ring.add().await_ready(120)
        ring.await_settled(120)
        ring.remove(first[0], 9)
        ring.await_led()
        gateway = Gateway(ring.program, ring.folder, '-join', f'{HOST}:{ring.nodes[1].port}')
        self.addCleanup(gateway.end)
        check(gateway.await_ready())
        copy = self.client(ring.nodes[1])
        copy.execute_command('READONLY')
        self.assertTrue(copy.get(keys[0]) == value)
        file, restored = os.path.join(processes.folder('torc-sizes.'), 'backup.torc'), self.ring(1)
        ring.order('backup', file)
        restored.order('restore', file)
        check(restored.nodes[0])

    def test_large_commands_and_other_protocols(self):
        ring = self.ring(3)
        values = {f'key{number}'.encode(): bytes([number]) * 100_000 for number in range(200)}
        for database, node in ((0, ring.nodes[0]), *((1, node) for node in ring.nodes)):
            client = self.client(node, database)
            client.mset(values)
            self.assertTrue(client.mget(list(values)) == list(values.values()))
            if database:
                transaction = client.pipeline()
                for key, value in values.items(): transaction.set(key, value[::-1] + b'!')
                self.assertEqual(transaction.execute(), [True] * 200)
                for key in values: transaction.get(key)
                self.assertTrue(transaction.execute() == [value + b'!' for value in values.values()])
        one, other, _ = ring.nodes
        key, value = 'é' * (KEY_MAX // 2), random.Random(settings.seed).randbytes(LARGE)
        self.assertLess(ask_http(one, 'PUT', key, value)[0], 300)
        self.assertTrue(base64.b64decode(ask_json(other, type='GET', key=key)['value']) == value)
        self.assertEqual(ask_json(one, type='SET', key=key, value='v' * LARGE)['status'], 'SUCCESS')
        self.assertTrue(ask_http(other, 'GET', key) == (200, b'v' * LARGE))
        self.assertEqual(ask_http(one, 'GET', key + 'x')[0], 414)
        self.assertRaisesRegex(redis.ResponseError, f'limit of {KEY_MAX} bytes', self.client(one).get, key + 'x')
        for node in ring.nodes:
            self.assertIn('reserved', ask_json(node, type='GET', key=HISTORY.decode())['error'])
            self.assertIn(b'reserved', ask_http(node, 'PUT', HISTORY, b'x')[1])
            for words in (('GET', HISTORY), ('MSET', 'a', 1, HISTORY, 2), ('WATCH', HISTORY), ('MOVE', HISTORY, 1)):
                self.assertRaisesRegex(redis.ResponseError, 'reserved', self.client(node).execute_command, *words)
