"""Corners in which a ring must behave as Redis 7.2, or as the newer server that has the feature."""
import math
import random
import re
import struct
import unittest

import settings
import targets
from processes import until
from test_introspection import kinds
from test_waiting import Scene
from wire import encode, tree

STREAM = 'XADD k 1-1 f v; XADD k 2-1 f v; XGROUP CREATE k g 0; XREADGROUP GROUP g c COUNT 1 STREAMS k >'
# What key k holds, and writes that leave it, or at least a stream's messages, as it is.
IDLE_WRITES = {
    'PING': '''DEL k|GETDEL k|SET k x XX|SETRANGE k 0 ""|EXPIRE k 0|LPUSHX k x|LTRIM k 0 -1|ZADD k XX 1 x|SINTERSTORE k none
        |ZUNIONSTORE k 1 none|ZRANGESTORE k none 0 1|SORT none STORE k|BITOP OR k none|XADD k NOMKSTREAM * f v|BITFIELD k GET u8 0
        |GEOSEARCHSTORE k none FROMLONLAT 0 0 BYRADIUS 1 m|XGROUP CREATE k g $ MKSTREAM|SET k x; DEL k''',
    'SET k 1': '''SET k 1|SET k 2 NX|SETNX k 2|MSETNX k 2|GETSET k 1|APPEND k ""|SETRANGE k 0 ""|SETRANGE k 0 1|INCRBY k 0
        |INCRBYFLOAT k 0|SETBIT k 0 0|BITFIELD k SET u8 0 49|BITFIELD k INCRBY u8 0 0|BITFIELD k OVERFLOW FAIL INCRBY u8 0 999
        |BITOP OR k k|GETEX k|GETEX k PERSIST|PERSIST k|EXPIRE k 9 XX|RENAME k k|RENAMENX k k|COPY k other|TOUCH k|LPUSH k x''',
    'SET k 1 EXAT 4000000000': 'EXPIREAT k 4000000000|EXPIREAT k 4000000000 GT|GETEX k EXAT 4000000000|SET k 1 KEEPTTL',
    'RPUSH k a': 'LTRIM k 0 -1|LTRIM k -9 9|LSET k 0 a|LREM k 0 x|LINSERT k BEFORE x y|LPOP k 0|RPOPLPUSH k k|SORT k ALPHA STORE k',
    'RPUSH k' + ' element' * 2_000: 'LTRIM k 0 -1|LSET k 1000 element',
    'HSET k f 1': 'HSET k f 1|HMSET k f 1|HSETNX k f 2|HDEL k x|HINCRBY k f 0|HINCRBYFLOAT k f 0',
    'HSET k ' + ' '.join(f'f{number} 1' for number in range(600)): 'HSET k f300 1|HINCRBY k f300 0',
    'SADD k a; SADD other a': 'SADD k a|SREM k x|SPOP k 0|SMOVE k k a|SMOVE k other x|SMOVE other k a|SUNIONSTORE k k',
    'ZADD k 1 a': '''ZADD k 1 a|ZADD k NX 2 a|ZADD k GT 0 a|ZINCRBY k 0 a|ZREM k x|ZPOPMIN k 0|ZREMRANGEBYSCORE k 5 6
        |ZREMRANGEBYRANK k 5 6|ZREMRANGEBYLEX k [x [y|ZUNIONSTORE k 1 k|ZRANGESTORE k k 0 -1''',
    'SADD k a': 'SADD k' + ' a' * 200,
    'ZADD k 2 a': 'ZADD k' + ' 2 a' * 200,
    'GEOADD k 1 1 a': 'GEOADD k 1 1 a',
    'PFADD k a; PFCOUNT k': 'PFADD k a|PFADD k|PFCOUNT k|PFMERGE k|PFMERGE k k',
    STREAM: '''XDEL k 9-9|XTRIM k MAXLEN 9|XSETID k 9-9|XGROUP CREATE k h $|XGROUP CREATE k h $ MKSTREAM|XGROUP SETID k g 0
        |XGROUP CREATECONSUMER k g d|XGROUP DELCONSUMER k g c|XGROUP DESTROY k g|XREADGROUP GROUP g c STREAMS k >
        |XREADGROUP GROUP g c STREAMS k 0|XACK k g 1-1|XCLAIM k g d 0 1-1|XAUTOCLAIM k g d 0 0|XACK k g 1-1; XGROUP DESTROY k g
        |XACK k g 1-1; XADD k 3-1 f v; XGROUP DESTROY k g|MULTI; XDEL k 1-1; XACK k g 1-1; EXEC|MULTI; XACK k g 1-1; XDEL k 1-1; EXEC''',
}
LATER_IDLE_WRITES = {
    'SET k 1': 'SET k 2 IFEQ 3|SET k 1 IFEQ 1|DELEX k IFEQ 3|MSETEX 1 k 1 NX|INCREX k BYINT 0',
    'HSET k f 1 g 1; HEXPIREAT k 4000000000 FIELDS 1 g': '''HEXPIRE k 9 FIELDS 1 x|HEXPIRE k 9 XX FIELDS 1 f|HPERSIST k FIELDS 1 f
        |HEXPIREAT k 4000000000 FIELDS 1 g|HGETEX k FIELDS 1 f|HGETEX k PERSIST FIELDS 1 f|HGETDEL k FIELDS 1 x|HSETEX k FIELDS 1 f 1
        |HSETEX k FNX FIELDS 1 f 1|HGETEX k EXAT 4000000000 FIELDS 1 g''',
    STREAM: 'XDELEX k IDS 1 9-9|XDELEX k ACKED IDS 1 1-1|XACKDEL k g IDS 1 9-9|XACKDEL k g IDS 1 1-1',
    STREAM + '; XGROUP CREATE k h 0': 'XACKDEL k g ACKED IDS 1 1-1',
}


def calling(command): return f'EVAL "return redis.call(unpack(ARGV))" 1 k {command}'


class AsRedis(unittest.TestCase):
    maxDiff = None

    def compare(self, play, oracle='redis-7.2', addresses=None, **options):
        options = {'database': 0} | options
        with Scene(addresses or targets.addresses(), **options) as ours, Scene([targets.newer(oracle).address], **options) as theirs:
            self.assertEqual(play(ours), play(theirs))

    def compare_watches(self, writes, oracle):
        def play(scene):
            # In database 0 the second transaction spans slots.
            watchers, aborted = {'EXISTS k': scene.client(), 'SET elsewhere x': scene.client()}, set()
            for before, lines in writes.items():
                for write in lines.split('|'):
                    scene.run(f'DEL k; DEL other; {before}')
                    for watcher in watchers.values(): watcher.run('WATCH k')
                    scene.run(write)
                    for body, watcher in watchers.items():
                        if watcher.run(f'MULTI; {body}; EXEC')[-1] == b'*-1\r\n': aborted.add((before[:20], write.strip(), body))
            return aborted
        self.compare(play, oracle)
        self.compare(play, oracle, [targets.lone_address()], database=1)

    def test_the_same_idle_writes_abort_a_watch(self): self.compare_watches(IDLE_WRITES, 'redis-7.2')

    def test_the_same_idle_writes_of_later_commands_abort_a_watch(self): self.compare_watches(LATER_IDLE_WRITES, 'redis')

    def test_consumer_groups_invalidate_no_cache(self):
        def play(scene):
            def invalidated_by(write):
                for command in write.split(';'): scene.run(command)
                scene.run('SET {k}end x')
                keys = set()
                while b'{k}end' not in keys: keys |= {key for _, key in tree(cache.reply())[1][1][1]}
                return keys
            cache = scene.client()
            cache.run('CLIENT TRACKING ON BCAST')
            return {write: [invalidated_by(f'DEL k; {STREAM}'), invalidated_by(write)] for write in IDLE_WRITES[STREAM].split('|')}
        self.compare(play, protocol=3)

    def test_doubles_have_the_same_digits(self):
        source = random.Random(settings.seed)
        scores = [struct.unpack('d', source.randbytes(8))[0] for _ in range(1_000)] + [2.0 ** power for power in range(-1074, 1024, 7)]
        scores += [round(source.random() * 10 ** source.randrange(-8, 25), source.randrange(-9, 12)) for _ in range(1_000)]
        words = [repr(score).encode() for score in scores if not math.isnan(score)] + [b'1.1', b'1e23', b'-inf']
        script = b'local all = {} for i, n in ipairs(ARGV) do all[i] = {{double = n + 0}, redis.call("echo", n + 0)} end return all'

        def play(scene):
            client = scene.client()
            client.ask(b'ZADD', b'k', *(word for word in words for _ in range(2)))
            return {*zip(words, map(str, tree(client.ask(b'ZMSCORE', b'k', *words))[1])),
                    *zip(words, map(str, tree(client.ask(b'EVAL', script, b'0', *words))[1]))}
        self.compare(play)

    def test_encodings_of_collections(self):
        fillings = ['RPUSH k a', 'RPUSH k' + ' element' * 500, 'RPUSH k' + ' element' * 2_000, 'RPUSH k ' + 'x' * 9_000, 'SADD k 1',
                    'SADD k a', 'SADD k ' + 'x' * 65, *('SADD k' + ''.join(f' m{at}' for at in range(count)) for count in (128, 129))]
        fillings += ['SADD k' + ' a' * 129, 'SADD k' + ' 1' * 129, 'SADD k' + ' 1' * 513, 'ZADD k' + ' 1 a' * 129, 'HSET k' + ' f v' * 513]
        self.compare(lambda scene: [scene.run(f'{filling}; OBJECT ENCODING k; DEL k') for filling in fillings])

    def test_client_flags(self):
        steps = ('CLIENT NO-TOUCH ON', 'CLIENT NO-EVICT ON', 'CLIENT NO-TOUCH OFF', 'CLIENT NO-TOUCH ON; RESET')
        self.compare(lambda scene: [re.findall(rb'flags=\w+', scene.run(f'{step}; CLIENT INFO')[-1]) for step in steps])

    def test_denials_name_the_user_and_are_counted(self):
        def counts(client): return [int(count) for count in re.findall(rb'acl_access_denied_\w+:(\d+)', client.run('INFO stats')[0])]

        def play(scene):
            scene.callback(scene.run, 'ACL DELUSER limited')
            scene.run('ACL SETUSER limited on nopass ~k +@all -incr')
            lines = ['AUTH limited x', 'AUTH nobody x']
            lines += [form for denied in ('INCR k', 'GET other', 'PUBLISH news x') for form in (denied, calling(denied))]
            said = []
            for client in [scene.client() for _ in range(3)]:
                before = counts(client)
                said += [client.run(line) for line in lines] + [new - old for old, new in zip(before, counts(client))]
            return said
        self.compare(play)

    def test_memory_stats_has_the_same_fields(self):
        def play(scene):
            fields = tree(scene.run('FLUSHALL; SET k x; WAIT 0 0; MEMORY STATS')[-1])[1]
            return [(name, kinds(value)) for name, value in zip(fields[::2], fields[1::2])]
        for protocol in (2, 3): self.compare(play, addresses=[targets.lone_address()], protocol=protocol)

    def test_a_client_that_publishes_to_itself_gets_the_reply_first(self):
        def play(scene):
            client = scene.client()
            return [*client.run('SUBSCRIBE own; PUBLISH own x; PING'), client.reply()]
        self.compare(play, protocol=3)

    def test_timeouts_beyond_the_end_of_time_are_refused(self):
        forms = 'WAIT 0 N; CLIENT PAUSE N WRITE; CLIENT UNPAUSE; XADD s 1-1 f v; XREAD BLOCK N STREAMS s 0; RPUSH k x; BLPOP k N'
        self.compare(lambda scene: scene.run(forms.replace(' N', f' {2 ** 63 - 1}')))

    def test_scripts_ask_about_the_server(self):
        asked = ('PUBSUB NUMSUB asked', 'PUBSUB CHANNELS ask*', 'PUBSUB CHANNELS a b', 'INFO cluster', 'COMMAND GETKEYS get a', 'WAIT 0 0',
                 'CONFIG GET save', 'CLIENT ID', 'ROLE')
        version = '''return string.match(redis.call('info', 'everything'), 'redis_version:(%d+.%d+)')'''
        # Without a key, in a slot, across slots, and as a long command.
        starts = ('', "redis.call('incr', 'k')", "redis.call('mset', 'a', 1, 'b', 1)", "redis.call('incr', 'k') for i = 1, 3e6 do end")

        def play(scene):
            scene.client().run('SUBSCRIBE asked')
            lines = [*map(calling, asked), *(f'EVAL "{start} {version}" {"1 k" if start else 0}' for start in starts for _ in range(2))]
            return [client.run(line) for client in [scene.client() for _ in range(3)] for line in lines]
        self.compare(play)
        self.compare(play, addresses=[targets.lone_address()])

    def test_scripts_and_functions_have_server_and_os_clock(self):
        library = "#!lua name=valkey\nserver.register_function('echo', function(_, args) return server.call('echo', args[1]) end)"
        self.compare(lambda scene: scene.run(f'''EVAL "return {{server.call('incr', 'k'), server == redis}}" 0;
            EVAL "local start = os.clock() while os.clock() == start do end return os.clock() > start" 0;
            EVAL "local names = {{}} for name in pairs(os) do names[#names + 1] = name end return names" 0;
            EVAL "return (pcall(function() os.clock = nil end))" 0;
            FUNCTION LOAD "{library}"; FCALL echo 0 x; FUNCTION DELETE valkey'''), 'valkey')

    def test_a_pause_of_writes_holds_only_scripts_that_may_write(self):
        reader = '#!lua flags=no-writes\nreturn 1'
        library = ("#!lua name=paused\nredis.register_function('writer', function() return 2 end) "
                   "redis.register_function{function_name='reader', callback=function() return 1 end, flags={'no-writes'}}")

        def play(scene):
            sha = tree(scene.run(f'FUNCTION LOAD REPLACE "{library}"; SCRIPT LOAD "{reader}"')[1])[1].decode()
            scene.callback(scene.run, 'CLIENT UNPAUSE; FUNCTION DELETE paused')
            writers = {text: scene.client() for text in ('EVAL "return 2" 1 k', 'FCALL writer 0', 'MULTI; EVAL "return 2" 0; EXEC')}
            for text, client in writers.items(): client.run(text)
            scene.run('CLIENT PAUSE 600000 WRITE')
            client, said = scene.client(), []
            for text in (f'EVALSHA {sha} 1 k', f'EVAL "{reader}" 0', 'FCALL reader 1 k', f'MULTI; EVALSHA {sha} 0; EXEC'):
                self.assertTrue(client.run(text)[-1].endswith(b':1\r\n'), text)
            for text, client in writers.items(): client.send(text)
            until(lambda: scene.blocked() == len(writers), 20, 'the writers wait')
            scene.run('CLIENT UNPAUSE')
            for text, client in writers.items(): said += [client.reply() for _ in text.split(';')]
            return said
        self.compare(play)

    def test_exec_is_aborted_at_maxmemory(self):
        def play(scene):
            clients = [scene.client(), scene.client()]
            for client, other in zip(clients, ('k', 'elsewhere')): client.run(f'MULTI; DEL {other}; SET k y')
            scene.callback(scene.run, 'CONFIG SET maxmemory 0')
            scene.run('SET k x; CONFIG SET maxmemory 1')
            until(lambda: scene.run('SET k x')[0].startswith(b'-OOM'), 20, 'writes are refused')
            return [client.run('EXEC; GET k') for client in clients]
        self.compare(play)

    def test_msetex_announces_the_expiry_first(self):
        def play(scene):
            scene.callback(scene.run, 'CONFIG SET notify-keyspace-events ""')
            scene.run('CONFIG SET notify-keyspace-events KAn')
            subscriber = scene.client()
            subscriber.run('SUBSCRIBE __keyspace@0__:k')
            scene.run('MSETEX 1 k x EX 100; MSETEX 1 k x KEEPTTL; MSETEX 1 k x; DEL k')
            events = [subscriber.reply()]
            while events[-1] != encode([b'message', b'__keyspace@0__:k', b'del']) and len(events) < 9: events.append(subscriber.reply())
            return events
        self.compare(play, 'redis', [targets.lone_address()])
