"""redis-py behind HAProxy. It knows one port and nothing of Sentinel."""
import itertools
import os
import sys
import time

import redis

name, port = sys.argv[1:]
client = redis.Redis('127.0.0.1', int(port), db=int(os.environ['DATABASE']), socket_timeout=0.5)
for number in itertools.count():
    try:
        client.set(f'done:{name}:{number}', 1)
        print(number, time.time(), flush=True)
    except redis.RedisError: pass
    time.sleep(0.02)
