"""HTTP as curl and Python speak it, on a ring, and the examples of docs/using/http.md and docs/reference/metrics.md."""
import http.client
import itertools
import json
import os
import re
import shlex
import unittest

import processes
import settings
from processes import HOST, Ring, until

DOCS = os.path.join(os.path.dirname(__file__), '..', '..', 'docs')
PAGES = [os.path.join(DOCS, name) for name in ('using/http.md', 'reference/metrics.md')]


def examples(path):
    """Each a command and what it says."""
    with open(path, encoding='utf-8') as file: text = file.read()
    for block in re.findall('```console\n(.*?)```', text, re.DOTALL):
        for part in re.split(r'^\$ ', block, flags=re.MULTILINE)[1:]:
            command, _, said = part.partition('\n')
            yield command, said


@unittest.skipUnless(settings.target == 'torc', 'redis-server speaks no HTTP')
class HTTPTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls): cls.ring = Ring(settings.binaries, 3)

    @classmethod
    def tearDownClass(cls): cls.ring.close()

    def curl(self, *arguments, node=0, path=''):
        """What curl said, and its exit code."""
        url = f'http://{HOST}:{self.ring.nodes[node].port}{path}'
        code, said, errors = processes.run(['curl', '-sS', '--max-time', '60', *arguments, url], 90)
        self.assertEqual(errors, '')
        return said, code

    def ask(self, method, path, body=None, node=0, **fields):
        """Status, fields and body, on a connection of its own."""
        link = http.client.HTTPConnection(HOST, self.ring.nodes[node].port, timeout=60)
        link.request(method, path, body, {name.replace('_', '-'): value for name, value in fields.items()})
        answer = link.getresponse()
        body = answer.read()
        link.close()
        return answer.status, answer.headers, body

    def test_the_examples_of_the_pages_say_what_they_say(self):
        folder = processes.folder('torc-http.')
        with open(os.path.join(folder, 'photo.jpg'), 'wb') as file: file.write(os.urandom(300_000))
        port = str(self.ring.nodes[0].port)
        count = 0
        for command, said in itertools.chain.from_iterable(map(examples, PAGES)):
            line = f'cd {shlex.quote(folder)}; ' + command.replace('8081', port)
            code, output, errors = processes.run(['bash', '-c', line], 60)
            if ' -s ' in command: self.assertEqual(errors, '', command)
            wanted = '.*'.join(re.escape(part) for part in said.rstrip('\n').split('…'))
            self.assertRegex(output.replace('\r', '').rstrip('\n'), re.compile(f'^{wanted}$', re.DOTALL), command)
            count += 1
        self.assertGreater(count, 10)

    def test_a_large_file_comes_back_through_another_node(self):
        folder = processes.folder('torc-http.')
        for size in (0, 1, 70_000, processes.LARGE):
            # Of an empty file curl never sends the end in chunks.
            for chunked in ([], ['-H', 'Transfer-Encoding: chunked'])[:2 if size else 1]:
                sent, got = os.path.join(folder, 'sent'), os.path.join(folder, 'got')
                with open(sent, 'wb') as file: file.write(os.urandom(size))
                self.assertEqual(self.curl('-T', sent, *chunked, path='/kv/file'), ('', 0))
                self.assertEqual(self.curl('-o', got, node=1, path='/kv/file'), ('', 0))
                with open(sent, 'rb') as one, open(got, 'rb') as other: self.assertEqual(one.read() == other.read(), True, size)
        os.truncate(sent, processes.VALUE_MAX + 1)
        said, _ = self.curl('-T', sent, path='/kv/file')
        self.assertIn('over the limit', said)

    def test_one_connection_serves_many_requests(self):
        link = http.client.HTTPConnection(HOST, self.ring.nodes[0].port, timeout=60)
        for number in range(200):
            link.request('PUT', f'/kv/many{number % 7}', str(number))
            self.assertEqual(link.getresponse().read(), b'')
            link.request('GET', f'/kv/many{number % 7}')
            self.assertEqual(link.getresponse().read(), str(number).encode())
        link.close()

    def test_of_many_who_count_with_if_match_each_counts_once(self):
        self.ask('PUT', '/kv/sum', '0')
        done = 0
        while done < 60:
            _, fields, body = self.ask('GET', '/kv/sum', node=done % 3)
            status, _, _ = self.ask('PUT', '/kv/sum', str(int(body) + 1), node=(done + 1) % 3, If_Match=fields['ETag'])
            self.assertEqual(status, 204)
            status, _, _ = self.ask('PUT', '/kv/sum', 'late', node=(done + 2) % 3, If_Match=fields['ETag'])
            self.assertEqual(status, 412)
            done += 1
        self.assertEqual(self.ask('GET', '/kv/sum')[2], b'60')

    def test_conditions_take_lists_and_know_missing_keys(self):
        def status(method, **fields): return self.ask(method, '/kv/tagged', 'x' if method == 'PUT' else None, node=1, **fields)[0]
        for tags in ('*', '"1.1"', '"1.1", "1.2"'):
            self.assertEqual([status(method, If_Match=tags) for method in ('GET', 'PUT', 'DELETE')], [404, 412, 404], tags)
        self.assertEqual(status('PUT', If_None_Match='"1.1"'), 201)
        for field, first, second in (('If_Match', 204, 412), ('If_None_Match', 412, 412)):
            tags = {field: f'"9.1", {self.ask("GET", "/kv/tagged")[1]["ETag"]}, "9.2"'}
            self.assertEqual([status('PUT', **tags), status('PUT', **tags)], [first, second], field)
        self.assertEqual(status('DELETE', If_None_Match='"9.1"'), 204)
        # In another database, and with a write that would show if it were done twice.
        tag = self.ask('PUT', '/kv/tagged?database=1', '1')[1]['ETag']
        self.assertEqual(self.ask('POST', '/kv/tagged?database=1&op=incr', node=2, If_Match=f'"9.1", {tag}')[::2], (200, b'2'))

    def test_every_key_is_listed_once(self):
        keys = {f'list/{number}' for number in range(300)}
        for key in keys: self.ask('PUT', f'/kv/{key}', 'x')
        found, cursor = [], '0'
        while cursor:
            page = json.loads(self.ask('GET', f'/kv?prefix=list/&limit=17&cursor={cursor}', node=len(found) % 3)[2])
            self.assertLessEqual(len(page['keys']), 17)
            found += page['keys']
            cursor = page['cursor']
        self.assertEqual(sorted(found), sorted(keys))

    def test_redirects_lead_to_the_node_that_has_the_key(self):
        ports = set()
        for number in range(20):
            status, fields, _ = self.ask('PUT', f'/kv/way{number}?redirect=1', 'x')
            self.assertIn(status, (201, 307))
            if status == 307: ports.add(fields['Location'].split('/')[2])
            said, _ = self.curl('-L', '-X', 'PUT', '-d', 'there', path=f'/kv/way{number}?redirect=1')
            self.assertEqual(said, '')
            self.assertEqual(self.ask('GET', f'/kv/way{number}')[2], b'there')
        self.assertLessEqual(ports, {f'{HOST}:{node.port}' for node in self.ring.nodes[1:]})
        self.assertTrue(ports)

    def test_the_ring_is_told_as_it_is(self):
        self.assertEqual(self.ask('GET', '/healthz')[0], 200)
        names = {node.name for node in self.ring.nodes}
        status = json.loads(self.ask('GET', '/cluster')[2])
        self.assertEqual({node['id'] for node in status['nodes']}, names)
        ring = json.loads(self.ask('GET', '/cluster/ring', node=1)[2])
        self.assertEqual([ring['ranges'][0]['first'], ring['ranges'][-1]['last']], [0, ring['slots'] - 1])
        for one, other in zip(ring['ranges'], ring['ranges'][1:]): self.assertEqual(one['last'] + 1, other['first'])
        self.ask('PUT', '/kv/where?ttl=100', 'here')
        told = [json.loads(self.ask('GET', '/cluster/explain?key=where', node=number)[2]) for number in range(3)]
        for item in told:
            holder = next(item for item in ring['ranges'] if item['first'] <= told[0]['slot'] <= item['last'])
            self.assertEqual([member['id'] for member in item['members']], holder['members'])
            self.assertEqual((item['leader'], item['bytes'], item['version']), (holder['members'][0], 4, told[0]['version']))
            self.assertIsNotNone(item['expires'])

    def test_each_node_says_which_version_it_has(self):
        self.ask('PUT', '/kv/versions', 'one')
        for node in range(3):
            def told(): return json.loads(self.ask('GET', '/cluster/explain?key=versions', node=node)[2])
            # Members hear of the latest commit a moment later.
            until(lambda: {member['version'] for member in told()['members']} == {told()['version']}, 10, lambda: f'{told()}')
        for member in json.loads(self.ask('GET', '/cluster/explain?key=nothing')[2])['members']:
            self.assertEqual([member[name] for name in ('version', 'what', 'waiting_for')], [None] * 3)

    def test_a_ttl_ends(self):
        self.ask('PUT', '/kv/short?ttl=0.3', 'x')
        until(lambda: self.ask('GET', '/kv/short', node=1)[0] == 404, 10, 'the key is gone')
