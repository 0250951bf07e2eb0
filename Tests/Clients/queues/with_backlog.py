"""A list that is read only after the last fault. No worker can have dropped what is missing from it: the store has."""
import os
import time

import redis

from . import job

client = job.client(redis)


def producer(): return lambda number: client.rpush('backlog', number)


def work(key='backlog'):
    read = 0
    while True:
        if os.path.exists('stop'):
            for number in client.lrange(key, read, -1):
                job.run(number)
                read += 1
        time.sleep(0.2)
