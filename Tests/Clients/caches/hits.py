"""Hit rates of a cache-aside client on a Zipf load. Torc and Valkey get the same requests at the same pace, and hold as many keys."""
import collections
import itertools
import os
import random
import shutil
import time

import settings
from processes import Redis

from .client import NULL, Client, bring_back, kill_leader

_INSTALLED = os.path.join(settings.ROOT, '.build', 'valkey', 'bin', 'valkey-server')
VALKEY = _INSTALLED if os.access(_INSTALLED, os.X_OK) else shutil.which('valkey-server')
VALUE = b'v' * 500
PIPELINE = 100
# Valkey's LRU clock counts seconds, so a cache that turns over much faster than this would make it look worse than it is.
TURNOVER_SECONDS = 2

Row = collections.namedtuple('Row', 'policy database phase torc valkey torc_keys valkey_keys')


def key(rank): return b'key:%08d' % (rank * 2654435761 % 100_000_000)


def count(client): return int(client.insist([('DBSIZE',)])[0][1:])


class Load:
    """Reads keys of a population ten times the cache, with the exponent 0.99, and sets those that are missing."""

    def __init__(self, clients, capacity):
        self.clients, self.capacity, self.random = clients, capacity, random.Random(1)
        self.ranks = range(10 * capacity)
        self.weights = list(itertools.accumulate((rank + 1) ** -0.99 for rank in self.ranks))

    def run(self, requests, clients=None):
        """The hit rate of each client, in percent."""
        clients = clients or self.clients
        hits, begin = [0] * len(clients), time.monotonic()
        for done in range(0, requests, PIPELINE):
            time.sleep(max(0, begin + done / self.capacity * TURNOVER_SECONDS / 3 - time.monotonic()))
            keys = [key(rank) for rank in self.random.choices(self.ranks, cum_weights=self.weights, k=PIPELINE)]
            for index, client in enumerate(clients):
                missing = [name for name, reply in zip(keys, client.insist([('GET', name) for name in keys]), strict=True) if reply == NULL]
                hits[index] += PIPELINE - len(missing)
                if missing: client.insist([('SET', name, VALUE) for name in dict.fromkeys(missing)])
        return [100 * number / requests for number in hits]


def bound_valkey(client, policy, capacity):
    """Gives it the maxmemory at which it holds about that many keys. How many those are."""
    def fill(ranks):
        for first in ranks[::PIPELINE]: client.insist([('SET', key(rank), VALUE) for rank in range(first, first + PIPELINE)])

    fill(range(capacity))
    used = client.ask('INFO', 'memory').split(b'used_memory:')[1].split()[0]
    client.insist([('CONFIG', 'SET', 'maxmemory', used, 'maxmemory-policy', policy)])
    fill(range(capacity, 2 * capacity))
    held = count(client)
    client.insist([('FLUSHALL', 'SYNC')])
    return held


def measure(ring, number, policy, capacity):
    """Rows for the steady state, for the requests right after the leader's kill, and for those right after its return."""
    server = Redis(program=VALKEY)
    torc, valkey = Client(ring.nodes, number), Client([server])
    try:
        key_bytes = len(key(0)) + len(VALUE) + 64 + (4 if number else 0)

        def match(keys): torc.insist([('CONFIG', 'SET', f'db{number}.maxmemory', keys * key_bytes, f'db{number}.maxmemory-policy', policy)])

        def row(phase, requests): return Row(policy, number, phase, *load.run(requests), count(torc), count(valkey))

        match(bound_valkey(valkey, policy, capacity))
        load = Load([torc, valkey], capacity)
        load.run(5 * capacity)
        match(count(valkey))
        load.run(5 * capacity)
        rows = [row('steady', 4 * capacity)]
        node = kill_leader(ring, number)
        rows.append(row('after a kill', 3 * capacity))
        bring_back(ring, node)
        rows.append(row('after the return', 3 * capacity))
        torc.insist([('FLUSHDB',)])
        return rows
    finally:
        torc.close()
        valkey.close()
        server.end()


def problems(rows):
    return [f'{row.policy} in database {row.database}, {row.phase}: {row.torc:.1f} % against {row.valkey:.1f} %'
            for row in rows if row.torc < row.valkey - 2]


def table(rows):
    return ['| policy | database | when | Torc | Valkey | keys in Torc | in Valkey |', '|---|---|---|---|---|---|---|'] + [
        f'| {row.policy} | {row.database} | {row.phase} | {row.torc:.1f} % | {row.valkey:.1f} % | {row.torc_keys:,} | {row.valkey_keys:,} |'
        for row in rows]
