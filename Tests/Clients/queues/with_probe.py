"""Times the outages: frequent writes to a list that is read at the end, by a client that gives up on a silent server soon."""
import redis

from . import job, with_backlog

client = job.client(redis, socket_timeout=0.5, socket_connect_timeout=0.5)


def producer(): return lambda number: client.rpush('probe', number)


def work(): with_backlog.work('probe')
