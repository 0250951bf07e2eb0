"""A stream with a consumer group: XREADGROUP, XACK, and XAUTOCLAIM of what another has left."""
import os

import redis

from . import job

client = job.client(redis, protocol=2)


def producer(): return lambda number: client.xadd('stream', {'number': number})


def work():
    name = str(os.getpid())
    try: client.xgroup_create('stream', 'workers', 0, mkstream=True)
    except redis.ResponseError as error:
        if 'BUSYGROUP' not in str(error): raise
    while True:
        finish(client.xautoclaim('stream', 'workers', name, 1000 * job.REDELIVERY_SECONDS)[1])
        for _, entries in client.xreadgroup('workers', name, {'stream': '>'}, count=1, block=1000): finish(entries)


def finish(entries):
    for entry, fields in entries:
        job.run(fields[b'number'])
        client.xack('stream', 'workers', entry)
