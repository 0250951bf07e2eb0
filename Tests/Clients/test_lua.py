"""The language of scripts, its libraries, its sandbox and its bounds (docs/design/lua.md). Replies are those of redis-server, byte
for byte."""
import contextlib
import random
import unittest

import lua_inputs
import lua_scripts
import settings
import targets
from lua_scripts import SHOW
from processes import until
from wire import Errand, Link, encode, exchange, tree

KEY = b'lua'


def address():
    """One node, so that all scripts meet the same interpreter."""
    return targets.lone_address()


def replies(server, scripts, resp=2):
    link = Link(server)
    try:
        link.ask(b'HELLO', b'%d' % resp)
        link.ask(b'DEL', KEY)
        commands = [encode([b'EVAL', script.encode(), b'1', KEY, b'a', b'2', b'']) for script in scripts]
        return exchange([Errand(link, commands, len(commands))], 60)[0]
    finally:
        link.close()


def results(*scripts): return [tree(reply)[1] for reply in replies(address(), scripts)]


def has_line_break(script): return '\\n' in script.removeprefix(SHOW)


class AsRedis(unittest.TestCase):
    def compare(self, scripts, resp=2):
        # Redis 7.2 lets a line break into the errors of scripts, which breaks the protocol. Debian's Redis does not.
        for oracle, has_break in ((targets.oracle(), False), (targets.debian(), True)):
            self.compare_with(oracle, [script for script in scripts if has_line_break(script) == has_break], resp)

    def compare_with(self, oracle, scripts, resp):
        both = zip(scripts, replies(address(), scripts, resp), replies(oracle.address, scripts, resp))
        different = [f'{script.removeprefix(SHOW)[:600]}\n  Torc:  {ours[:300]}\n  Redis: {theirs[:300]}'
                     for script, ours, theirs in both if ours != theirs]
        if different: self.fail(f'{len(different)} of {len(scripts)} differ:\n' + '\n'.join(different[:12]))

    def compare_values(self, expressions): self.compare([f'{SHOW}return show({each})' for each in expressions])

    def compare_random(self, expression):
        source = random.Random(settings.seed)
        self.compare_values(expression(source) for _ in range(settings.amount(1500, 20_000)))

    def test_every_kind_of_value_in_every_use(self):
        scripts = [SHOW + use.replace('@', value) for use in lua_scripts.USES for value in lua_scripts.VALUES]
        for resp in (2, 3): self.compare(scripts, resp)

    def test_expressions(self): self.compare_values(lua_scripts.EXPRESSIONS)

    def test_the_version_is_that_of_info(self):
        text, number = results('return redis.REDIS_VERSION', 'return redis.REDIS_VERSION_NUM')
        with contextlib.closing(Link(address())) as link: self.assertIn(b'redis_version:%s\r\n' % text, link.ask(b'INFO', b'server'))
        self.assertEqual(int(number).to_bytes(3, 'big'), bytes(map(int, text.split(b'.'))))

    def test_statements(self): self.compare(lua_scripts.STATEMENTS)
    def test_scripts_that_come_again(self): self.compare([f'return {n}' for n in range(200) for _ in range(2)] * 2)
    def test_cjson(self): self.compare_random(lua_inputs.cjson)
    def test_cmsgpack(self): self.compare_random(lua_inputs.cmsgpack)
    def test_struct(self): self.compare_random(lua_inputs.struct)
    def test_patterns(self): self.compare_random(lua_inputs.patterns)


@unittest.skipUnless(targets.is_torc(), 'Redis has no bounds')
class Bounds(unittest.TestCase):
    def assert_ended(self, script, why):
        with self.subTest(script):
            ended, after = results(f"redis.call('set', KEYS[1], 1) {script}", "return redis.call('exists', KEYS[1])")
            self.assertRegex(ended, b'(%s).*(nothing has happened|nothing was done)' % why)
            self.assertEqual(after, b'0')

    def assert_all_end_in_time(self, scripts, why):
        """Their threads too, which the node does not wait for."""
        node = targets.lone_node()
        threads = node.thread_count()
        self.addCleanup(node.ask, 'CONFIG', 'SET', 'script-time-limit', 60_000)
        node.ask('CONFIG', 'SET', 'script-time-limit', 200)
        for script in scripts:
            self.assert_ended(script, why)
            until(lambda: node.thread_count() <= threads, 30, f'the thread of {script} ends')

    def test_endless_scripts_are_ended_and_nothing_has_happened(self):
        self.assert_all_end_in_time(lua_scripts.ENDLESS, b'took too long')

    def test_greedy_scripts_are_ended_and_nothing_has_happened(self):
        self.assert_ended("local s = 'a' while true do s = s .. s end", b'bytes of memory')
        self.assert_all_end_in_time(lua_scripts.GREEDY, b'took too long|was ended')

    def test_garbage_is_collected_before_the_memory_is_gone(self):
        script = """collectgarbage('stop') local s = ('a'):rep(2^18)
            local now = 0 repeat local before, garbage = now, s .. now now = gcinfo() until now < before return 1"""
        self.assertEqual(results(script), [b'1'])

    def test_what_overflows_stacks_and_counters_elsewhere_is_answered(self):
        for script, answer in [
            ("return ('a'):rep(2^18):find(('a?'):rep(2^18))", b'pattern too complex'),
            ("cjson.decode_max_depth(2^30) cjson.decode(('['):rep(2^20))", b'too many nested'),
            ('cjson.encode_max_depth(2^30) local t = {} t[1] = t cjson.encode(t)', b'excessive nesting'),
            ("cmsgpack.unpack(('\\145'):rep(2^20))", b'levels in input'),
            ('unpack({}, -2^31, 2^31 - 1)', b'too many results'),
            ('return bit.tohex(255, -2^31)', b'000000FF'),
            ("return #(''):rep(2^31 - 1) .. ' bytes'", b'0 bytes'),
            ('error({})', b'unknown error'),
        ]:
            with self.subTest(script): self.assertIn(answer, results(script)[0])


@unittest.skipUnless(targets.is_torc(), 'in Redis settings outlive a script')
class Sandbox(unittest.TestCase):
    def test_no_script_leaves_anything_for_the_next(self):
        self.assertEqual(results(lua_scripts.VANDAL, lua_scripts.WITNESS), [b'1', b'0 [[1.25]] false 200'])

    def test_bytecode_is_not_loaded(self):
        code = 'string.dump(function() end)'
        for answer in results('\x1bLuaQ', f'assert(loadstring({code}))', f"assert(load({code}:gmatch('.')))"):
            self.assertIn(b"unexpected symbol near 'char(27)'", answer)

    def test_each_run_has_its_own_random_numbers(self):
        numbers = results(*['local n = math.random(2^30) math.randomseed(1) return n'] * 20)
        self.assertGreater(len(set(numbers)), 15)
