import itertools
import os
import sys
import time

from processes import HOST

from .connection import FAILURES
from .go_redis import GoRedis
from .ioredis import IORedis
from .jedis import Jedis
from .lettuce import Lettuce, LettuceMasterReplica
from .stackexchange import StackExchange

CLIENTS = {'ioredis': IORedis, 'go-redis': GoRedis, 'jedis': Jedis, 'lettuce': Lettuce,
           'lettuce-master-replica': LettuceMasterReplica, 'stackexchange': StackExchange}

name = sys.argv[1]
client = CLIENTS[name]([(HOST, int(port)) for port in os.environ['SENTINELS'].split()], int(os.environ['DATABASE']))
for number in itertools.count():
    try:
        client.call('SET', f'done:{name}:{number}', 1)
        print(number, time.time(), flush=True)
    except FAILURES as error: print(repr(error), file=sys.stderr)
    time.sleep(0.05)
