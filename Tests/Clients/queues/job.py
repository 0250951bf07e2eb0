"""What the processes of an application share. They keep their records in files, which no fault of the store can touch."""
import os
import time

# One of these two says where the store is.
URL = os.environ.get('QUEUE_URL')
SENTINELS = [(host, int(port)) for host, _, port in (item.partition(':') for item in os.environ.get('QUEUE_SENTINELS', '').split(','))
             if host]
MASTER_NAME, DATABASE = 'mymaster', 0
SENTINEL_OPTIONS = {'socket_timeout': 0.5, 'socket_connect_timeout': 0.5}
# After which a job that was taken and not finished is given out again, where a library lets one choose. Longer than any fault.
REDELIVERY_SECONDS = 15


def client(module, **options):
    """A client of `redis` or `redis.asyncio`, made as redis-py's manual shows."""
    if URL: return module.from_url(URL, **options)
    return module.Sentinel(SENTINELS, sentinel_kwargs=SENTINEL_OPTIONS).master_for(MASTER_NAME, db=DATABASE, **options)


def note(record, number, seconds_taken=0):
    with open(record, 'a') as file: file.write(f'{number} {time.monotonic():.4f} {seconds_taken:.4f}\n')


def run(number): note('ran', int(number))
