"""Django Channels: messages to a worker's channel, every other one through a group."""
from channels.worker import Worker
from channels_redis.core import RedisChannelLayer

from . import job

if job.URL: server = {'address': job.URL}
else: server = {'sentinels': job.SENTINELS, 'master_name': job.MASTER_NAME, 'sentinel_kwargs': job.SENTINEL_OPTIONS, 'db': job.DATABASE}
# It waits for five seconds, which is also redis-py's own timeout.
layer = RedisChannelLayer([{**server, 'socket_timeout': 10}], expiry=3600, capacity=100_000)


async def producer():
    await layer.group_add('workers', 'jobs')

    def send(number):
        message = {'type': 'job', 'number': number}
        return layer.send('jobs', message) if number % 2 else layer.group_send('workers', message)
    return send


async def application(scope, receive, send):
    while True: job.run((await receive())['number'])


async def work(): await Worker(application, ['jobs'], layer).handle()
