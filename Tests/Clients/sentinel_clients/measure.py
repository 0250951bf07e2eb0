"""Prints how long each real client goes without an acknowledged write when its master fails: the table of docs/using/clients.md."""
import argparse
import collections
import os
import signal
import sys

import processes
import settings

from .failover import REAL_CLIENTS, Failover

FAULTS = (Failover.kill, Failover.pause, Failover.cut)
LABELS = {
    'redis-py': 'redis-py 8.2', 'celery': 'Celery 5.6', 'redis-rb': "Ruby's redis 4.8", 'sidekiq': 'Sidekiq 6.4',
    'redis-rb-replica': "Ruby's redis 4.8, reading from a replica",
    'predis': 'Predis 1.1', 'phpredis': 'phpredis 5.3', 'haproxy-votes': 'HAProxy 2.6, votes',
    'haproxy-votes-100ms': 'HAProxy 2.6, votes, tuned', 'haproxy-role': 'HAProxy 2.6, `role:master`',
}


def measure(database, runs):
    """The gaps in seconds, by client and fault."""
    gaps = collections.defaultdict(list)
    for fault in FAULTS * runs:
        with Failover(fault, database) as failover:
            failover.start(REAL_CLIENTS)
            failover.run()
            if lost := failover.lost(): sys.exit(f'acknowledged writes are missing after a {fault.__name__}: {lost}')
            for writer in failover.writers: gaps[writer.name, fault].append(failover.longest_gap(writer))
    return gaps


def main():
    parser = argparse.ArgumentParser('scripts/bench sentinel', description=__doc__)
    parser.add_argument('-bin', default=settings.binaries, help='the folder of torc-node (default .build/tests/release)')
    parser.add_argument('-runs', type=int, default=3, help='how often each fault happens (default 3)')
    parser.add_argument('-database', type=int, default=0, help='the database that the clients use (default 0)')
    asked = parser.parse_args()
    settings.binaries = os.path.abspath(asked.bin)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP): signal.signal(number, processes.end_by_signal)
    gaps = measure(asked.database, asked.runs)
    print(f'Database {asked.database}, the longest gap in {asked.runs} runs of each fault. No acknowledged write is missing.\n')
    print('| client | kill | pause | cut |\n|---|---|---|---|')
    for name in REAL_CLIENTS: print(f'| {LABELS[name]} |', *(f'{max(gaps[name, fault]):.2f} s |' for fault in FAULTS))


if __name__ == '__main__': main()
