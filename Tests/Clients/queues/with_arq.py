"""arq, which gives a job out again ten seconds after its timeout."""
import arq
from arq.connections import RedisSettings

from . import job

if job.URL: SETTINGS = RedisSettings.from_dsn(job.URL)
else: SETTINGS = RedisSettings(job.SENTINELS, database=job.DATABASE, sentinel=True, sentinel_master=job.MASTER_NAME)


async def task(context, number): job.run(number)


async def producer():
    pool = await arq.create_pool(SETTINGS)

    async def enqueue(number):
        # It takes a connection that breaks under its WATCH for a job that is there already.
        if await pool.enqueue_job('task', number) is None: raise RuntimeError('enqueue_job gave no job')
    return enqueue


def work(): arq.Worker([task], redis_settings=SETTINGS, job_timeout=job.REDELIVERY_SECONDS - 10, max_tries=100).run()
