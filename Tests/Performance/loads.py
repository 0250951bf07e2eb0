"""What applications send, and its generator, commands.c."""
import hashlib
import itertools
import os
import resource
from dataclasses import dataclass

import processes
import settings
import tools
from wire import Errand, Link, encode, exchange

HERE = os.path.dirname(os.path.abspath(__file__))
KEYS, VALUE, TOKEN = 50_000, b'v' * 100, b't' * 32
RELEASE = b"if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return false"
LIMITER = (b"local count = redis.call('INCR', KEYS[1]) if count == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end "
           b"return count <= tonumber(ARGV[2]) and 1 or 0")

# For `wait`: whether a client waits until a replica has each batch, in memory or synced. commands.c has the same numbers.
NO_WAIT, WAIT, WAITAOF = range(3)


@dataclass
class Load:
    name: str
    commands: list
    writes: bool = False
    subscribers: int = 0
    connections: int = 50
    is_one_request: bool = False  # all its commands together, as a transaction


ALL = [
    Load('GET', [[b'GET', b'key:0000########']]),
    Load('SET', [[b'SET', b'key:0000########', VALUE]], writes=True),
    Load('a lock: SET NX and EVAL of its release', [[b'SET', b'lock:########', TOKEN, b'NX', b'PX', b'30000'],
                                                    [b'EVAL', RELEASE, b'1', b'lock:########', TOKEN]], writes=True),
    Load('EVALSHA of a rate limiter', [[b'EVALSHA', hashlib.sha1(LIMITER).hexdigest().encode(), b'1', b'rate:########', b'3600', b'100']],
         writes=True),
    *(Load(f'PUBLISH to {count:,}', [[b'PUBLISH', b'news', VALUE]], subscribers=count, connections=50 if count == 1 else 4)
      for count in (1, 100, 1000)),
]


def lines(*texts): return [text.encode().replace(b'VALUE', VALUE).split() for text in texts]


BACKLOG = 10_000
QUEUES = [
    Load('a job queue of a list, hashes and a sorted set', lines(
        'HSET job:######## data VALUE state queued', 'LPUSH jobs ########', 'BRPOP jobs 1', 'ZADD started 1 ########',
        'HGETALL job:########', 'ZREM started ########', 'DEL job:########'), writes=True),
    Load('a job queue of a stream', lines(
        f'XADD stream MAXLEN ~ {BACKLOG} * data VALUE', 'XREADGROUP GROUP workers one COUNT 1 NOACK STREAMS stream >'), writes=True),
]
# redis-benchmark cannot send WAIT. These are its commands but for PING, GET and SET, with each pop behind its push.
BENCHMARK = [
    Load('INCR', lines('INCR counter'), writes=True),
    Load('LPUSH and LPOP', lines('LPUSH list xxx', 'LPOP list'), writes=True),
    Load('RPUSH and RPOP', lines('RPUSH list xxx', 'RPOP list'), writes=True),
    Load('SADD and SPOP', lines('SADD set element:########', 'SPOP set 1'), writes=True),
    Load('HSET', lines('HSET hash element ########'), writes=True),
    Load('ZADD and ZPOPMIN', lines('ZADD zset 0 element:########', 'ZPOPMIN zset'), writes=True),
    *(Load(f'LRANGE_{count}', lines(f'LRANGE list 0 {count - 1}')) for count in (100, 600)),
    Load('MSET', lines('MSET' + ' key xxx' * 10), writes=True),
]


def milliseconds(): return settings.amount(100, 400)


def prepare(store, database=1):
    """Gives every key a value, and loads the script."""
    send(store, [[b'SCRIPT', b'LOAD', LIMITER], *([b'SET', b'key:%012d' % key, VALUE] for key in range(KEYS))], database=database)


def prepare_collections(store):
    send(store, lines('XGROUP CREATE stream workers $ MKSTREAM', 'RPUSH list' + ' xxx' * BACKLOG, 'RPUSH jobs' + ' 00000000' * BACKLOG))


def send(store, commands, at_once=100, database=1):
    link, commands = Link((processes.HOST, store.port)), itertools.chain(lines(f'SELECT {database}'), commands)
    while some := list(itertools.islice(commands, at_once)):
        replies, = exchange([Errand(link, [b''.join(map(encode, some))], len(some))], 60)
        if wrong := [reply for reply in replies if reply[:1] not in b'+$:']: raise tools.Failed(wrong[0].decode().strip())
    link.close()


def compiled(name: str) -> str:
    """The program of a C file beside this one."""
    program = os.path.join(processes.folder(f'torc-{name}.'), name)
    code, _, errors = processes.run(['cc', '-O2', '-o', program, os.path.join(HERE, f'{name}.c')], 60)
    if code: raise tools.Failed(f'{name}.c: {errors.strip()[-200:]}')
    return program


@dataclass(frozen=True)
class Shape:
    """How a load is sent. It ends after `count` requests, or else after `milliseconds`."""

    connections: int
    pipeline: int
    milliseconds: int = 0
    count: int = 0
    keys: int = KEYS


class Generator:
    def __init__(self):
        # For a thousand subscribers; servers that are started from now on have it too.
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        self.program = compiled('commands')

    def run(self, load: Load, shape: Shape, servers: list, database: int, wait: int = NO_WAIT) -> tuple[float, int]:
        """Requests a second, and their number. They go to the first server; subscribers go to all, from the last one on."""
        numbers = [servers[0].port, database, shape.connections, shape.pipeline, shape.milliseconds, shape.keys, wait,
                   load.subscribers, ','.join(str(server.port) for server in reversed(servers)),
                   len(encode([b'message', b'news', VALUE])), shape.count]
        commands = [encode(command) for command in load.commands]
        if load.is_one_request: commands = [b''.join(commands)]
        code, output, errors = processes.run([self.program, *map(str, numbers), *commands], 120)
        if code: raise tools.Failed(' '.join(errors.split()))
        rate, count = output.split()
        return float(rate), int(count)

    def side(self, load, pipeline, servers, wait=NO_WAIT, database=1):
        """A run, which gives commands a second."""
        return lambda: self.run(load, Shape(load.connections, pipeline, milliseconds()), servers, database, wait)[0]
