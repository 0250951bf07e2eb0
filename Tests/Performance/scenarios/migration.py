"""How fast torc import copies and follows a Redis, beside a Redis replica.

The source is today's Redis, filled with strings, hashes, lists, sets, sorted sets and streams. The ring has three nodes with
default flags.
"""
import argparse
import json
import os
import signal
import subprocess
import time

from processes import HOST, Redis, Server, folder, kill, newer_oracle, until
from tools import Failed
from wire import Errand, Link, encode, exchange

from .harness import ReferenceRing, positive, print_row, torc

SHORT = {'mib': 4, 'writes': 1_000, 'seconds': 1}
FILL: str = """local noise = ARGV[2]
local function text(size) local at = math.random(#noise - size) return noise:sub(at, at + size - 1) end
for number = ARGV[1], ARGV[1] + 999 do
    for part = 1, 5 do redis.call('SET', 'session:' .. number .. ':' .. part, text(500), 'EX', 86400) end
    for item = 1, 10 do
        redis.call('HSET', 'hash:' .. number, 'field' .. item, text(50))
        redis.call('RPUSH', 'list:' .. number, text(100))
        redis.call('SADD', 'set:' .. number, text(20))
        redis.call('ZADD', 'zset:' .. number, item, text(20))
        redis.call('XADD', 'stream:' .. number % 1000, '*', 'body', text(50))
    end
end"""
WRITES: list[str] = ['SET live:{} value EX 600', 'INCR count:{}', 'HSET user:{} seen now', 'RPUSH queue {}', 'LPOP queue']


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument('-mib', type=positive, default=1024, help='memory that the source uses')
    parser.add_argument('-writes', type=positive, default=20_000, help='writes a second while the import follows')
    parser.add_argument('-seconds', type=positive, default=20, help='how long it follows')


def info(server: Server, name: str) -> str:
    return next(line for line in server.ask('INFO')[1].decode().splitlines() if line.startswith(name + ':')).split(':')[1]


def start_redis(*options: str) -> Redis: return Redis('--repl-diskless-sync-delay', '0', *options, program=newer_oracle('redis'))


def replica_seconds(source: Redis) -> float:
    replica: Redis = start_redis()
    begin: float = time.monotonic()
    replica.ask('REPLICAOF', HOST, source.port)
    until(lambda: info(replica, 'master_link_status') == 'up', 600, 'the replica has synced')
    seconds: float = time.monotonic() - begin
    replica.end()
    return seconds


def timed(command: list[str]) -> str:
    begin: float = time.monotonic()
    _, status, usage = os.wait4(subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).pid, 0)
    if status != 0: raise Failed(f'failed: {command}')
    return f'{time.monotonic() - begin:.1f} s | {usage.ru_utime + usage.ru_stime:.1f} s | {usage.ru_maxrss >> 10} MiB'


def follow(command: list[str], source: Redis, rate: int, duration: int) -> str:
    process = subprocess.Popen([*command, '-follow'], stdout=subprocess.PIPE, text=True)
    try:
        while json.loads(process.stdout.readline())['state'] != 'caught-up': pass
        link, begin, count = Link(source.address), time.monotonic(), 0
        while (seconds := time.monotonic() - begin) < duration:
            requests: list[bytes] = [encode(line.format((count + step) % 50_000).encode().split()) for step in range(40) for line in WRITES]
            exchange([Errand(link, [b''.join(requests)], len(requests))])
            count += len(requests)
            time.sleep(max(0, count / rate - (time.monotonic() - begin)))
        process.send_signal(signal.SIGINT)
        if process.wait(600) != 0: raise Failed('the import did not finish')
        return f'{count / seconds:,.0f} writes a second; done {time.monotonic() - begin - seconds:.2f} s after the last one'
    finally:
        kill(process)


def run(options: argparse.Namespace) -> None:
    source, quiet, count = start_redis(), start_redis(), 0
    while int(info(source, 'used_memory')) < options.mib << 20:
        source.ask('EVAL', FILL, 0, count, os.urandom(1 << 20).hex())
        count += 1000
    print(f"{int(source.ask('DBSIZE')[1]):,} keys; a Redis replica syncs them in {replica_seconds(source):.1f} s", flush=True)
    for database in 0, 1:
        with ReferenceRing() as ring:
            quiet.ask('FLUSHALL')
            command: list[str] = torc(ring, '-json', 'import', f'redis://{HOST}:{quiet.port}', '-map', f'0:{database}')
            print(f'database {database}: following {follow(command, quiet, options.writes, options.seconds)}', flush=True)
            command[-3] = f'redis://{HOST}:{source.port}'
            path: str = os.path.join(folder('export'), 'dump.rdb')
            for name, words in [('import', [*command, '-flush']), ('import -verify', [*command, '-verify']),
                                ('export', torc(ring, '-json', 'export', path)),
                                ('redis-cli --rdb', ['redis-cli', '-p', str(ring.nodes[0].port), '--rdb', path])]:
                print_row(f'`{name}`', database, timed(words))
