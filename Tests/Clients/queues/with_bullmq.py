"""BullMQ, whose scripts are those of its Node.js edition: plain, delayed and prioritized jobs."""
import redis.asyncio
from bullmq import Queue, Worker

from . import job

KINDS = [{}, {'delay': 100}, {'priority': 2}, {'removeOnComplete': True}]


def connection(): return job.URL or job.client(redis.asyncio, decode_responses=True)


async def producer():
    queue = Queue('jobs', {'connection': connection()})
    return lambda number: queue.add('job', {'number': number}, dict(KINDS[number % len(KINDS)]))


async def task(taken, token): job.run(taken.data['number'])


async def work():
    # Its own `drainDelay` is as long as redis-py's timeout, so that idle workers would give their connections up.
    await Worker('jobs', task, {'connection': connection(), 'autorun': False, 'lockDuration': 1000 * job.REDELIVERY_SECONDS,
                                'stalledInterval': 2000, 'maxStalledCount': 100, 'runRetryDelay': 1000, 'drainDelay': 2}).run()
