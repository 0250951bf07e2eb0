import itertools
import os
import sys
import time

from processes import HOST

from .client import ReplicaReader
from .connection import FAILURES
from .go_redis import GoRedis
from .ioredis import IORedis
from .jedis import Jedis
from .lettuce import Lettuce, LettuceMasterReplica
from .node_redis import NodeRedis
from .rueidis import RueidisWithReplicas
from .stackexchange import StackExchange

CLIENTS = {'ioredis': IORedis, 'go-redis': GoRedis, 'jedis': Jedis, 'lettuce': Lettuce, 'node-redis': NodeRedis,
           'lettuce-master-replica': LettuceMasterReplica, 'stackexchange': StackExchange, 'rueidis': RueidisWithReplicas}

name = sys.argv[1]
client = CLIENTS[name]([(HOST, int(port)) for port in os.environ['SENTINELS'].split()], int(os.environ['DATABASE']))
for number in itertools.count():
    try:
        client.call('SET', f'done:{name}:{number}', 1)
        if isinstance(client, ReplicaReader): client.read('GET', f'done:{name}:{number}')
        print(number, time.time(), flush=True)
    except FAILURES as error: print(repr(error), file=sys.stderr)
    time.sleep(0.05)
