"""Libraries of functions: Redis's replies, and one version in the whole ring."""
import concurrent.futures
import contextlib
import json
import os
import signal
import socket
import subprocess
import unittest
import urllib.request

import redis

import processes
import settings
import targets
from processes import stopped
from wire import Errand, Link, encode, exchange, tree

HEAD = '#!lua name=lib\n'
NOTHING = 'function() end'
BAD_LIBRARIES = [
    'x', '#!lua', '#!lua\n', '#!lua name=a NAME=b\n', '#!lua other=b\n', '#!lua name=\n', '#!lua "a\n', '#!perl name=a\n',
    *(HEAD + body for body in [
        '', 'x x', 'error("a")', 'a = 1', 'redis.log = 1', 'return pairs', 'return redis.call("ping")', 'return KEYS',
        *(f'redis.register_function{arguments}' for arguments in [
            '()', '("f")', '("f", 1)', f'(nil, {NOTHING})', f'("a-b", {NOTHING})', f'("", {NOTHING})', f'("f", {NOTHING}, 1)',
            '{function_name="f"}', f'{{callback={NOTHING}}}', f'{{function_name={{}}, callback={NOTHING}}}',
            '{function_name="f", callback=1}',
            *(f'{{function_name="f", callback={NOTHING}, {more}}}' for more in [
                'other=1', 'description={}', 'flags=1', 'flags={"other"}', 'flags={{}}']),
            f'("f", {NOTHING}) redis.register_function("f", {NOTHING})'])])]
LIBRARY = HEAD + """
local loading = redis
local function twice(text) return text .. text end
redis.register_function('put', function(keys, args) return redis.call('SET', keys[1], twice(args[1])) end)
redis.register_function{function_name='Fetch', callback=function(keys) return redis.call('GET', keys[1]) end, flags={'no-writes'}}
redis.register_function{function_name='sneak', callback=function(keys) return redis.call('DEL', keys[1]) end, flags={'no-writes'}}
redis.register_function('words', function(keys, args) return {keys, args, cjson.encode(args), math.floor(2.5)} end)
redis.register_function('raise', function() error('no') end)
redis.register_function('globals', function() return KEYS end)
redis.register_function('assign', function() a = 1 end)
redis.register_function('late', function() loading.register_function('f', twice) end)
"""
DESCRIBED = ("#!LUA name=described\nredis.register_function{function_name='d', callback=function() return 1 end, "
             "description='a\\0b', flags={'no-cluster', 'ALLOW-OOM', 'allow-stale'}}")
CALLS = ['FCALL put 1 {f}k ab', 'FCALL fetch 1 {f}k', 'FCALL_RO FETCH 1 {f}k', 'FCALL_RO put 1 {f}k ab', 'FCALL sneak 1 {f}k',
         'FCALL words 2 {f}k {f}l a b', 'FCALL raise 0', 'EVAL return(1) 1 {f}k', 'FCALL globals 1 {f}k', 'FCALL assign 0',
         'FCALL late 0', 'FCALL nosuch 0', 'FCALL put x', 'FCALL put -1', 'FCALL put 2 a']
OTHERS = ['MULTI', 'FCALL put 1 {f}k c', 'FCALL nosuch 1 {f}k', 'FCALL sneak 1 {f}k', 'FCALL fetch 1 {f}k', 'EXEC', 'SCRIPT FLUSH',
          'FUNCTION STATS', 'FUNCTION LIST LIBRARYNAME d*', 'FUNCTION LIST WITHCODE LIBRARYNAME described', 'FUNCTION LIST x',
          'FUNCTION LIST LIBRARYNAME', 'FUNCTION LOAD a b', 'FUNCTION RESTORE a', 'FUNCTION RESTORE a b', 'FUNCTION RESTORE a b c',
          'FUNCTION FLUSH x', 'FUNCTION KILL', 'FUNCTION DELETE nosuch', 'FUNCTION DELETE lib', 'FCALL fetch 1 {f}k', 'FCALL d 0',
          'FUNCTION FLUSH', 'FCALL d 0', 'FUNCTION LIST']


def returning(number, name='version'):
    return f"#!lua name={name}\nredis.register_function('{name}', function() return {number} end)"


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Functions(unittest.TestCase):
    def client(self, address=None, database=1):
        return self.enterContext(redis.Redis(*address or targets.addresses()[0], db=database))

    def setUp(self):
        for address in targets.addresses()[0], targets.newer('redis').address: self.client(address).function_flush()

    def replies(self, address, commands):
        link = Link(address)
        self.addCleanup(link.close)
        requests = [encode([word.encode() for word in command]) for command in commands]
        return [tree(reply) for reply in exchange([Errand(link, [b''.join(requests)], len(requests))])[0]]

    def test_replies_are_those_of_redis(self):
        commands = [
            *(['FUNCTION', 'LOAD', text] for text in [*BAD_LIBRARIES, LIBRARY, LIBRARY, DESCRIBED, returning(1, 'put')]),
            ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY], *(line.split() for line in CALLS * 3 + OTHERS)]
        for database, version in ('0', '2'), ('1', '3'):
            opening = [['HELLO', version], ['SELECT', database]]
            ours, theirs = (self.replies(address, opening + commands)[len(opening):]
                            for address in (targets.addresses()[-1], targets.newer('redis').address))
            for command, our, their in zip(commands, ours, theirs, strict=True):
                with self.subTest(command=command, database=database): self.assertEqual(our, their)

    def test_a_dump_goes_to_redis_and_comes_from_there(self):
        for name in 'redis', 'valkey':
            ours, theirs = self.client(), self.client(targets.newer(name).address)
            for source, target in (ours, theirs), (theirs, ours):
                source.function_flush()
                for text in LIBRARY, returning(7): source.function_load(text)
                payload = source.function_dump()
                target.function_restore(payload, 'FLUSH')
                self.assertRaisesRegex(redis.ResponseError, 'already exists', target.function_restore, payload)
                target.function_load(returning(8), replace=True)
                target.function_restore(payload, 'REPLACE')
                self.assertEqual((target.fcall('version', 0), len(target.function_list())), (7, 2))

    def test_no_node_runs_the_old_code_once_load_has_answered(self):
        clients = [self.client(address, number % 2) for number, address in enumerate(targets.addresses())]
        for number in range(30):
            clients[number % len(clients)].function_load(returning(number), replace=True)
            for client in clients:
                calls = client.pipeline(transaction=False)
                for _ in range(20): calls.fcall('version', 1, 'key')
                self.assertEqual(calls.execute(), [number] * 20)

    def test_a_node_that_slept_through_load_runs_the_new_code(self):
        ring = targets.ring()
        sleeper = next(node for node in ring.nodes if node is not ring.leader('scripts'))
        there, elsewhere = self.client(sleeper.address, 0), self.client(ring.leader('scripts').address)
        elsewhere.function_load(returning(1))
        self.assertEqual(there.fcall('version', 0), 1)
        with stopped(sleeper): elsewhere.function_load(returning(2), replace=True)
        self.assertEqual(there.fcall('version', 0), 2)

    def over_json(self, address, *commands, **fields):
        with socket.create_connection(address, 10) as link, link.makefile() as answers:
            link.sendall(''.join(json.dumps({'type': 'COMMAND', 'command': words, **fields}) + '\n' for words in commands).encode())
            return [answer.get('result', answer.get('error')) for answer in (json.loads(answers.readline()) for _ in commands)]

    def test_json_http_and_torc_reach_functions(self):
        first, second, third = targets.addresses()
        for database in 0, 1:
            answers = self.over_json(
                first, ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY], ['FCALL', 'put', 1, 'doubled', database], ['GET', 'doubled'],
                ['FCALL_RO', 'fetch', 1, 'doubled'], ['FCALL', 'words', 0, 'a'], ['FCALL', 'nosuch', 0], database=database)
            self.assertEqual(answers[:5], ['lib', 'OK', f'{database}' * 2, f'{database}' * 2, [[], ['a'], '["a"]', 2]])
            self.assertIn('Function not found', answers[5])
        request = urllib.request.Request('http://{}:{}/command?database=1'.format(*second), b'["FCALL","fetch",1,"doubled"]')
        with urllib.request.urlopen(request) as response: self.assertEqual(json.load(response)['result'], '11')

        def torc(*words):
            return subprocess.check_output([os.path.join(settings.binaries, 'torc'), '-server', '{}:{}'.format(*third), *words], text=True)
        self.assertIn('version', torc('FUNCTION', 'LOAD', returning(41)))
        self.assertIn('41', torc('FCALL', 'version', '0'))
        self.assertIn('FUNCTION LOAD', torc('HELP', 'FUNCTION'))
        self.assertEqual([self.client(third).info('memory')[f'number_of_{kind}'] for kind in ('libraries', 'functions')], [2, 9])

    def test_a_call_over_json_publishes_and_is_done_once_when_sent_again(self):
        client = self.client()
        client.delete('counted')
        client.function_load(HEAD + "redis.register_function('count', function(keys) redis.call('PUBLISH', 'counts', 'one') "
                             "return redis.call('INCR', keys[1]) end)")
        listener = self.enterContext(client.pubsub())
        listener.subscribe('counts')
        self.assertEqual(listener.get_message(timeout=10)['type'], 'subscribe')
        for address, is_retry in zip(targets.addresses()[1:], (False, True), strict=True):
            answers = self.over_json(address, ['FCALL', 'count', 1, 'counted'], database=1, client='counter', seq=1, retry=is_retry)
            self.assertEqual(answers, [1])
            if not is_retry: self.assertEqual(listener.get_message(timeout=10)['data'], b'one')

    def test_a_call_over_json_has_the_rights_of_its_user(self):
        ring = processes.Ring(settings.binaries, 1)
        self.addCleanup(ring.close)
        client = self.client(ring.nodes[0].address, 0)
        client.function_load(LIBRARY)
        client.execute_command('ACL', 'SETUSER', 'default', '-set')
        denied, read = self.over_json(ring.nodes[0].address, ['FCALL', 'put', 1, 'key', 'a'], ['FCALL', 'fetch', 1, 'key'])
        self.assertIn('has no permissions to run', denied)
        self.assertIsNone(read)

    def test_libraries_that_are_loaded_at_once_are_all_kept(self):
        addresses = targets.addresses()
        clients = [self.client(addresses[number % len(addresses)]) for number in range(12)]
        with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
            list(pool.map(lambda number: clients[number].function_load(returning(number, f'f{number}')), range(len(clients))))
        self.assertEqual([clients[0].fcall(f'f{number}', 0) for number in range(len(clients))], list(range(len(clients))))

    def test_a_library_that_is_endless_or_too_large_is_refused_and_changes_nothing(self):
        client = self.client()
        client.function_load(returning(1))
        for text, words in ('while true do end', 'FUNCTION LOAD timeout'), ('--' + 'x' * (8 << 20), '8388608 bytes'):
            self.assertRaisesRegex(redis.ResponseError, words, client.function_load, f'{returning(2)}\n{text}', replace=True)
        self.assertEqual(client.fcall('version', 0), 1)

    def test_a_function_that_leaves_the_loop_finds_its_library_there(self):
        client = self.client()
        client.function_load(HEAD + "redis.register_function('long', function(keys) local sum = 0 "
                             "for i = 1, 2e7 do sum = sum + 1 end return redis.call('INCRBY', keys[1], sum) end)")
        client.delete('summed')
        self.assertEqual(client.fcall('long', 1, 'summed'), 20_000_000)

    def test_stats_at_any_node_name_a_function_that_runs_long(self):
        self.client().function_load(HEAD + "redis.register_function('spin', function() while true do end end)")
        caller = Link(targets.addresses()[0])
        self.addCleanup(caller.close)
        caller.socket.sendall(encode([b'FCALL', b'spin', b'1', b'key']))

        def running(address):
            with contextlib.closing(Link(address)) as link: fields = tree(link.ask(b'FUNCTION', b'STATS'))[1][1][1]
            return fields if fields and int(fields[5][1]) > 200 else None
        for address in targets.addresses():
            fields = processes.until(lambda: running(address), 20, 'the function is shown')
            self.assertEqual([fields[1][1], [word for _, word in fields[3][1]]], [b'spin', [b'FCALL', b'spin', b'1', b'key']])
        self.client().function_kill()
        processes.until(lambda: not running(address), 20, 'the function has ended')

    def test_libraries_survive_a_kill_and_are_in_backups(self):
        ring = targets.ring_on_disk()
        self.client(ring.nodes[0].address).function_load(returning(5))
        self.client(ring.nodes[0].address).script_flush()
        for node in ring.nodes: node.end(signal.SIGKILL)
        for node in ring.nodes: node.start()
        for node in ring.nodes: node.await_ready()
        ring.await_led()
        for node in ring.nodes: self.assertEqual(self.client(node.address).fcall('version', 1, 'key'), 5)
        file, target = os.path.join(processes.folder('functions'), 'backup'), processes.Ring(settings.binaries, 1)
        self.addCleanup(target.close)
        for node, verb in (ring.nodes[1], 'backup'), (target.nodes[0], 'restore'):
            report = subprocess.check_output([os.path.join(settings.binaries, 'torc'), '-server', f'127.0.0.1:{node.port}', verb, file])
            self.assertNotIn(b' script', report)
        self.assertEqual(self.client(target.nodes[0].address).fcall('version', 0), 5)
