"""redis-py."""
import itertools
import os
import time

import redis

sentinel = redis.Sentinel([('127.0.0.1', int(port)) for port in os.environ['SENTINELS'].split()], socket_timeout=0.5)
master = sentinel.master_for('mymaster', db=int(os.environ['DATABASE']), socket_timeout=0.5)
for number in itertools.count():
    try:
        master.set(f'done:redis-py:{number}', 1)
        print(number, time.time(), flush=True)
    except redis.RedisError: pass
    time.sleep(0.02)
