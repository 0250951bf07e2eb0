"""The scenarios of `scripts/bench NAME`, each of which measures one feature.

To add one, write a module with `add_arguments(parser)`, `SHORT` (the defaults under -short) and `run(options)`, and list it here.
`run` prints the figures, and raises `Failed` if the ring lost data or a command failed.
"""
from dataclasses import dataclass


@dataclass(frozen=True)
class Local:
    """A module of this package."""
    summary: str
    module: str
    setup: str = ''  # jobs of scripts/setup


@dataclass(frozen=True)
class Delegated:
    """A program in Tests/Clients, which shares its code with the tests there and parses its own arguments."""
    summary: str
    module: str
    short: str  # the arguments that -short stands for
    setup: str = ''  # jobs of scripts/setup; with any, it runs in the clients' Python environment
    prefix: str = ''  # a command that it runs under
    has_bin_flag: bool = True  # otherwise the folder of the programs is its first argument


SCENARIOS: dict[str, Local | Delegated] = {
    'archive': Local('the cost of an archive, and the time of a restore from it', 'archive', setup='clients'),
    'cache': Delegated('hit rates through a failover, and a cache beside a queue (14 minutes)', 'caches.measure', '-short'),
    'cold-keys': Local('a ring that holds more data than -memory', 'cold_keys'),
    'cross-slot': Delegated('transactions across slots, beside the same work in one slot (4 minutes)', 'queues.cross_slot', '-runs 1',
                            setup='clients', has_bin_flag=False),
    'deadlines': Delegated("limits on time: timeouts, errors before clients give up, a frame of the dashboard, a SET's wake-ups", 'deadlines',
                           '-short', setup='clients deadlines'),
    'degraded': Delegated('a half-broken leader, beside Redis with Sentinel (12 minutes; needs root, loop devices, /dev/net/tun)',
                          'half_broken.measure', '-stores 3 delay', setup='clients test_degraded redis', prefix='unshare --net --mount'),
    'flush': Local('FLUSHDB and FLUSHALL', 'flush'),
    'gateway': Local("a gateway's start, memory and throughput", 'gateway', setup='clients'),
    'growth': Delegated('five nodes beside three, and the capacity of 4, 6 and 12 (8 minutes)', 'queues.growth', '-runs 1',
                        setup='clients', has_bin_flag=False),
    'handover': Local('how long clients wait when nodes fail, join and leave', 'handover'),
    'import': Local('torc import and export, beside a Redis replica', 'migration'),
    'large': Local('large values, transactions and scripts, beside Redis', 'large', setup='clients'),
    'large-collections': Local('collections of millions of elements', 'large_collections'),
    'large-slot': Local('writes to a slot of gigabytes, through a join and a failover', 'large_slot'),
    # Its own network namespace keeps everything that it starts away from this machine's network.
    'queues': Delegated('jobs lost in failovers, beside Redis with Sentinel (21 minutes; needs ip, nsenter, /dev/net/tun)',
                        'queues.measure', '-rounds 1 -faults 1', setup='libraries', prefix='unshare --map-root-user --net'),
    'restart': Local('a restart of one node under full load', 'restart'),
    'sentinel': Delegated('failover pauses of Sentinel clients', 'sentinel_clients.measure', '-runs 1',
                          setup='clients test_sentinel_clients'),
    'swap': Local('MOVE and SWAPDB', 'swap'),
    'workers': Local('jobs a second from producers to blocked workers, beside Redis (2 minutes)', 'workers', setup='redis'),
}


def listing() -> str:
    return '\n'.join(['scenarios (scripts/bench SCENARIO -help lists the arguments of one):',
                      *(f'  {name:<19}{scenario.summary}' for name, scenario in SCENARIOS.items())])
