"""Huey."""
import redis
from huey import RedisHuey

from . import job

huey = RedisHuey(connection_pool=job.client(redis).connection_pool)
task = huey.task()(job.run)


def producer(): return task


def work(): huey.create_consumer().run()
