"""Huey."""
from huey import RedisHuey

from . import job

huey = RedisHuey(url=job.URL)
task = huey.task()(job.run)


def producer(): return task


def work(): huey.create_consumer().run()
