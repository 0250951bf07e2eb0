"""A queue in the manner of Sidekiq: SADD and LPUSH in a transaction, BRPOP from several lists."""
import redis

from . import job

QUEUES = ['queue:critical', 'queue:default']
client = job.client(redis)


def producer():
    def enqueue(number):
        queue = QUEUES[number % len(QUEUES)]
        client.pipeline().sadd('queues', queue).lpush(queue, number).execute()
    return enqueue


def work():
    while True:
        if popped := client.brpop(QUEUES, 2): job.run(popped[1])
