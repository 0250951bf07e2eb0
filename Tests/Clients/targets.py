"""The servers that tests share, started when first asked for."""
import functools

import settings
from processes import Redis, Ring, newer_oracle


@functools.cache
def oracle():
    """Redis 7.2, the version that Torc reports: what is right."""
    return newer('redis-7.2')


@functools.cache
def debian():
    """Debian's redis-server, for cases in which Redis 7.2 has a bug."""
    return Redis()


@functools.cache
def newer(name):
    """'redis-7.2', or today's 'redis' or 'valkey' for the commands that came after it."""
    return Redis(program=newer_oracle(name))


@functools.cache
def oracles():
    """By the names that cases use."""
    return {'alone': oracle().address, 'cluster': Redis.cluster()[0].address}


@functools.cache
def ring():
    """Three nodes of Torc, each copy on each of them."""
    return Ring(settings.binaries, 3)


@functools.cache
def sharded_ring():
    """Five nodes, so that database 0 is spread over several shards."""
    return Ring(settings.binaries, 5)


def sharded_addresses(): return [node.address for node in sharded_ring().nodes] if is_torc() else addresses()


@functools.cache
def ring_on_disk():
    """Three nodes for tests that kill them, and start them again."""
    return Ring(settings.binaries, 3, '-fsync', 'everysec', storage='rocksdb')


@functools.cache
def addresses():
    """Of what is tested: any of them serves any key."""
    if settings.target == 'redis': return [Redis(program=newer_oracle('redis-7.2')).address]
    return [node.address for node in ring().nodes]


@functools.cache
def lone_node():
    """A node without peers, which has short ways of its own."""
    return Ring(settings.binaries, 1).nodes[0]


def lone_address(): return lone_node().address if is_torc() else addresses()[0]


def is_torc(): return settings.target == 'torc'
