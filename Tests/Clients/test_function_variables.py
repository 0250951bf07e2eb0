"""A call that has to start again changes its library's variables once, and never stores in them what it has only guessed."""
import contextlib
import itertools
import unittest

import redis

import settings
from processes import Ring, until
from wire import Link, encode

LIBRARY = """#!lua name={name}
local calls, seen, limit, padding = 0, {{}}, nil, {{}}
for i = 1, {padding} do padding[i] = i end
local function count() calls = calls + 1 seen[#seen + 1] = calls return padding and calls * 1000 + #seen end
local function register(name, body) redis.register_function('{name}_' .. name, body) end
register('short', function(keys) redis.call('SET', keys[1], 1) return count() end)
register('long', function(keys) local result = count() for i = 1, 2e7 do end redis.call('SET', keys[1], 1) return result end)
register('keyless', function(keys, args) local result = count() redis.call('SET', args[1], 1) return result end)
register('pop', function(keys) local result = count() redis.call('LPOP', keys[1]) return result end)
register('select', function(keys) local result = count() redis.call('SELECT', 3) redis.call('INCR', 'other') return result end)
register('read', function(keys, args) local result = count() redis.call('GET', args[1]) return result end)
register('scan', function(keys) local result = count() for i = 1, 2e7 do end redis.call('SCAN', 0) return result end)
register('many', function(keys) for i = 1, 2e7 do end local result = count() for i = 1, 400 do redis.call('GET', 'key:' .. i) end return result end)
register('spread', function(keys) for i = 0, 19 do redis.call('GET', 'key:' .. i) end return count() end)
register('wrapped', function(keys, args)
  limit = limit or coroutine.wrap(function(value) while true do coroutine.yield(value) end end)
  return args[1] and limit(redis.call('GET', args[1]) or 'default') end)
register('limit', function(keys, args) limit = padding and limit or redis.call('GET', args[1]) or 'default' return limit end)
"""


def numbered(count): return [1001 * number for number in range(1, count + 1)]


class FunctionVariables(unittest.TestCase):
    def start(self, count, *flags):
        self.ring = Ring(settings.binaries, count, *flags, storage='rocksdb')
        self.addCleanup(self.ring.close)
        self.clients = [self.enterContext(redis.Redis(*node.address, retry=None)) for node in self.ring.nodes]

    def load(self, name, padding=0): self.clients[0].function_load(LIBRARY.format(name=name, padding=padding))

    def test_calls_that_start_again_count_once(self):
        self.start(3)
        # The variables of the last one are too many to save before each call.
        for (client, node), padding in itertools.product(zip(self.clients, self.ring.nodes, strict=True), (0, 1_000, 10_000)):
            self.load(name := f'{node.name}_{padding}', padding)
            got = [client.fcall(f'{name}_long', 1, 'k'), client.fcall(f'{name}_keyless', 0, 'k'), client.fcall(f'{name}_select', 1, 'k')]
            for is_transaction in True, False:
                pipeline = client.pipeline(transaction=is_transaction)
                for function in 'short', 'select', 'short', 'long', 'short': pipeline.fcall(f'{name}_{function}', 1, 'k')
                got += pipeline.execute()
            got += [client.fcall(f'{name}_{function}', 1, 'k') for function in ('scan', 'many')]
            with contextlib.closing(Link(node.address)) as waiter:
                waiter.socket.sendall(encode([b'BLPOP', b'jobs', b'0']))
                until(lambda client=client: client.info('clients')['blocked_clients'], 20, 'it is blocked')
                got += client.pipeline(transaction=False).rpush('jobs', 1).fcall(f'{name}_pop', 1, 'jobs').execute()[1:]
            self.assertEqual(got, numbered(16))

    def test_a_coroutine_is_resumed_once(self):
        self.start(3)
        self.clients[0].function_load("""#!lua name=numbers
            local next_number
            redis.register_function('next_number', function()
              if not next_number then next_number = coroutine.wrap(function() for i = 1, 99 do coroutine.yield(i) end end) return 0 end
              local number = next_number() for i = 1, 2e7 do end return number end)""")
        self.assertEqual([self.clients[0].fcall('next_number', 1, 'k') for _ in range(4)], [0, 1, 2, 3])

    def test_keys_of_other_shards_are_not_guessed(self):
        self.start(5)
        keys = [f'key:{number}' for number in range(20)]
        self.clients[0].mset(dict.fromkeys([*keys, 'undeclared'], 'stored'))
        self.load('counted')
        self.assertEqual([self.clients[0].fcall('counted_read', len(keys), *keys, 'undeclared') for _ in range(3)], numbered(3))
        for padding in 0, 10_000:
            self.load(name := f'padded{padding}', padding)
            for client in self.clients: self.assertEqual(client.fcall(f'{name}_limit', len(keys), *keys, 'undeclared'), b'stored')
            self.assertEqual([self.clients[0].fcall(f'{name}_spread', 5, *keys[:5]) for _ in range(3)], numbered(3))
        self.load('suspended')
        replies = [self.clients[0].fcall('suspended_wrapped', len(keys), *keys, *more) for more in ([], ['undeclared'])]
        self.assertEqual(replies, [None, b'stored'])

    def test_keys_on_disk_are_not_guessed(self):
        self.start(3, '-memory', '4MiB')
        client, value = self.clients[0], bytes(2_000)
        for start in range(0, 10_000, 100): client.mset({f'key:{number}': value for number in range(start, start + 100)})
        for first, padding in (0, 0), (250, 10_000):
            self.load(name := f'counted{padding}', padding)
            keys = map('key:{}'.format, range(first, 10_000, 500))
            self.assertEqual([client.fcall(f'{name}_read', 1, key, key) for key in keys], numbered(20))
        for number, padding in zip(range(1, 10_000, 500), (0, 10_000) * 10, strict=True):
            self.load(name := f'padded{number}', padding)
            self.assertEqual(len(client.fcall(f'{name}_limit', 1, f'key:{number}', f'key:{number}')), len(value))
