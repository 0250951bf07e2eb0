"""The tests of redis-benchmark's default run, one at a time, so that the servers take turns in each."""
from dataclasses import dataclass

import settings
import tools

# By commands in a pipeline: some tenths of a second.
REQUESTS = {1: 16_000, 16: 128_000}


@dataclass
class Test:
    name: str
    words: str
    most: int = max(REQUESTS.values())  # requests, of one that is slow
    is_default: bool = True

    def side(self, store, pipeline):
        requests = min(self.most, settings.amount(3_200, REQUESTS[pipeline]))
        return lambda: dict(zip(('rate', 'server_ns'), tools.redis_benchmark(store.port, store.pids, pipeline, requests, *self.words.split())))


def named(names): return [Test(name, f'-t {name.lower()}') for name in names.split()]


# The order matters: ranges read what was pushed, and pops take it.
TESTS = [
    *named('PING_INLINE PING_MBULK SET GET INCR LPUSH RPUSH'),
    *(Test(f'LRANGE_{count}', f'LRANGE mylist 0 {count - 1}', most=3_200) for count in (100, 300, 500, 600)),
    *named('LPOP RPOP SADD HSET SPOP ZADD ZPOPMIN'),
    Test('MSET', '-t mset', most=32_000),
    # By default these have one element, or none.
    *(Test(f'{test.name} with -r', f'{test.words} -r 100000000', most=32_000, is_default=False) for test in named('SADD HSET SPOP ZADD ZPOPMIN')),
]
