"""Scripts at scale: many calls in one transaction or pipeline, and walks over many keys."""
import asyncio
import collections
import unittest

import bullmq
import redis

import settings
import targets

CLEAR = """
local cursor, deleted = '0', 0
repeat
    local page = redis.call('SCAN', cursor, 'MATCH', ARGV[1], 'COUNT', ARGV[2])
    cursor = page[1]
    if #page[2] > 0 then deleted = deleted + redis.call('UNLINK', unpack(page[2])) end
until cursor == '0'
return deleted"""
PAGE = "return redis.call('SCAN', unpack(ARGV))"
CLEAR_PAGE = "local page = redis.call('SCAN', unpack(ARGV)) return {page[1], redis.call('UNLINK', unpack(page[2]))}"


def large_script(name, size=23_000): return f"return redis.call('INCR', KEYS[1]) -- {name} ".ljust(size, 'x')


@unittest.skipUnless(targets.is_torc(), 'about Torc')
class Case(unittest.TestCase):
    def node(self, database):
        """One that does not lead the database, or the tag `t` in database 0."""
        leader = targets.ring().leader(f'db{database}' if database else 't')
        return next(node for node in targets.ring().nodes if node is not leader)

    def client(self, database):
        client = self.enterContext(redis.Redis(*self.node(database).address, db=database, socket_timeout=60))
        if database: self.addCleanup(client.flushdb)
        return client


class ManyCalls(Case):
    def test_a_transaction_counts_each_text_once(self):
        for database in (0, 1):
            for count in (1, 3):
                with self.subTest(database=database, scripts=count):
                    client = self.client(database)
                    digests, calls = [client.script_load(large_script(number)) for number in range(count)], client.pipeline()
                    for number in range(1000): calls.evalsha(digests[number % count], 1, '{t}calls')
                    self.assertEqual(calls.delete('{t}calls').execute(), [*range(1, 1001), 1])

    def test_a_transaction_of_eval_counts_each_text_once(self):
        calls = self.client(1).pipeline()
        for number in range(200): calls.eval(large_script(number % 2, 100_000), 1, 'calls')
        self.assertEqual(calls.execute(), list(range(1, 201)))

    def test_a_pipeline_of_new_scripts_keeps_its_order(self):
        for database in (0, 1):
            with self.subTest(database=database):
                client = self.client(database)
                digests = [client.script_load(large_script(f'new {database} {number}')) for number in range(3)]
                calls = client.pipeline(transaction=False)
                for number in range(1000): calls.evalsha(digests[number % 3], 1, '{t}calls')
                self.assertEqual(calls.delete('{t}calls').execute(), [*range(1, 1001), 1])

    def test_a_pipeline_over_many_slots_with_more_text_than_may_be_under_way(self):
        client = self.client(0)
        digest, keys = client.script_load(large_script('wide', 100_000)), [f'wide:{number}' for number in range(200)]
        calls = client.pipeline(transaction=False)
        for key in keys: calls.evalsha(digest, 1, key)
        self.assertEqual(calls.execute(), [1] * len(keys))
        client.delete(*keys)

    def test_bullmq_adds_jobs_in_bulk(self):
        async def add(count, kinds):
            queue = bullmq.Queue(f'bulk{count}', {'connection': 'redis://{}:{}/1'.format(*self.node(1).address)})
            try:
                await queue.addBulk([{'name': 'job', 'data': {}, 'opts': dict(kinds[n % len(kinds)])} for n in range(count)])
                return sum((await queue.getJobCounts('waiting', 'delayed', 'prioritized')).values())
            finally:
                await queue.close()
        self.client(1)
        for count, kinds in ((800, [{}]), (settings.amount(1000, 3000), [{}, {'delay': 60_000}, {'priority': 2}])):
            self.assertEqual(asyncio.run(add(count, kinds)), count)


class Walks(Case):
    def fill(self, client, count, prefix='k'):
        keys = [b'%s%06d' % (prefix.encode(), number) for number in range(count)]
        for start in range(0, count, 3000): client.mset(dict.fromkeys(keys[start:start + 3000], 1))
        return keys

    def test_the_usual_loop_deletes_9000_keys(self):
        for database in (0, 1):
            with self.subTest(database=database):
                client = self.client(database)
                self.fill(client, 9000, '{t}cache:')
                client.set('{t}stays', 1)
                self.assertEqual(client.eval(CLEAR, 0, '{t}cache:*', 1000), 9000)
                self.assertEqual(client.eval("return redis.call('KEYS', '{t}*')", 0), [b'{t}stays'])
                client.delete('{t}stays')

    def test_pages_honour_count_in_a_large_database(self):
        client = self.client(1)
        keys = self.fill(client, 101_000)
        cursor, page = client.eval(PAGE, 0, 0, 'COUNT', 10)
        self.assertEqual(page, keys[:10])
        self.assertEqual(client.pipeline().scan(cursor, count=7).execute()[0][1], keys[10:17])
        cursor, deleted = None, 0
        while cursor != b'0':
            cursor, count = client.eval(CLEAR_PAGE, 0, cursor or 0, 'COUNT', 2000)
            deleted += count
        self.assertEqual((deleted, client.dbsize()), (len(keys), 0))

    def test_cursors_of_scripts_and_of_clients_continue_each_other(self):
        client = self.client(1)
        keys, seen, cursor = self.fill(client, 100), [], 0
        for turn in range(100):
            cursor, page = client.eval(PAGE, 0, cursor, 'COUNT', 7) if turn % 2 else client.scan(cursor, count=7)
            seen += page
            if not int(cursor): break
        self.assertEqual(seen, keys)
        self.assertEqual(client.eval(PAGE, 0, 123456789, 'COUNT', 3)[1], keys[:3])

    def test_a_walk_sees_the_writes_before_it(self):
        """Of its own script, and of a pipeline whose writes are not committed yet."""
        client = self.client(1)
        keys = set(self.fill(client, 40))
        walk = """
            redis.call('DEL', 'k000003', 'k000010+') redis.call('MSET', 'k', 1, 'k000004', 2, 'k000005+', 1, 'z', 1)
            redis.call('GET', 'k000006+')
            local cursor, seen = '0', {}
            repeat
                local page = redis.call('SCAN', cursor, 'MATCH', 'k*', 'COUNT', ARGV[1])
                assert(#page[2] <= tonumber(ARGV[1]))
                for _, key in ipairs(page[2]) do seen[#seen + 1] = key end
                cursor = page[1]
            until cursor == '0'
            return {seen, redis.call('KEYS', 'k*'), redis.call('DBSIZE')}"""
        wanted = sorted(keys - {b'k000003', b'k000020'} | {b'k', b'k000005+', b'k000011+'})
        for count in (1, 2, 7, 100):
            client.set('k000020', 1)
            client.delete('k000011+')
            calls = client.pipeline(transaction=False).set('k000010+', 1).set('k000011+', 1).delete('k000020')
            self.assertEqual(calls.eval(walk, 0, count).execute()[-1], [wanted, wanted, len(wanted) + 1])

    def test_a_script_that_starts_again_after_each_page_ends(self):
        client = self.client(1)
        self.fill(client, 500)
        text = "repeat local page = redis.call('SCAN', 0, 'COUNT', 50) redis.call('DEL', unpack(page[2])) until page[1] == '0'"
        client.eval(text, 0)
        self.assertEqual(client.dbsize(), 0)

    def test_type_flushdb_and_randomkey_in_a_transaction(self):
        client = self.client(1)
        self.fill(client, 3000)
        client.hset('k-hash', 'a', 1)
        calls = client.pipeline().scan(0, count=5000, _type='hash').flushdb().dbsize().randomkey().set('one', 1).randomkey()
        self.assertEqual(calls.execute(), [(0, [b'k-hash']), True, 0, None, True, b'one'])

    def test_database_0_is_scanned_whole_unless_the_pattern_starts_with_a_tag(self):
        client = self.client(0)
        client.mset(dict.fromkeys(('a1{u}', '{}a', '{ua', '{u}a'), 1))
        for pattern in ('*', 'a*{u}', '{}*', '{u*'):
            cursor, keys = client.eval(PAGE, 0, 0, 'MATCH', pattern)
            with self.subTest(pattern): self.assertEqual([cursor, sorted(keys)], [b'0', sorted(client.keys(pattern))])

    def test_collections_are_scanned_in_pages(self):
        client, members = self.client(1), [b'member%d' % number for number in range(2000)]
        client.hset('HSCAN', mapping=dict.fromkeys(members, 1))
        client.sadd('SSCAN', *members)
        client.zadd('ZSCAN', dict.fromkeys(members, 1))
        for command, step in (('HSCAN', 2), ('SSCAN', 1), ('ZSCAN', 2)):
            cursor, seen = None, collections.Counter()
            while cursor != b'0':
                cursor, page = client.eval("return redis.call(KEYS[1], KEYS[1], ARGV[1], 'COUNT', 100)", 1, command, cursor or 0)
                self.assertLess(len(page), 200 * step)
                seen.update(page[::step])
            self.assertEqual(seen, collections.Counter(members))
