"""Gives a ring's leader each fault in turn, and checks what clients and operators see. test_degraded runs this in namespaces of its own.

    python -m half_broken.check BINARIES NODES
"""
import contextlib
import os
import signal
import sys
from pathlib import Path

import processes
from processes import until
from queues.network import joined

from .faults import HALF_BROKEN
from .sites import TorcSite, named_host, page

SLOW = ('it answers the other nodes late', 'check its network', 1)
# The cause, what doctor says, and the value of torc_degraded. A node that flaps or loses large packets is often just silent.
REPORTS = {'stuck-disk': ('its disk does not finish syncs', 'check its disk', 2), 'full-disk': ('it is out of space', 'free space there', 3),
           'delay': SLOW, 'throttled': SLOW}
SECONDS = 40


def torc(site, *words):
    program = os.path.join(os.path.dirname(site.ring.program), 'torc')
    return processes.run([program, '-server', joined(site.healthy[0].address), *words], 60)


def is_replaced(site):
    """The healthy nodes lead everything, and name another master."""
    leads = sum(node['leads'] or 0 for node in site.status()['nodes'] if node['id'] != site.victim.name)
    return leads == 16384 and all(named_host(node.sentinel) not in (None, site.victim.address[0]) for node in site.healthy)


def check_reports(site, cause, advice, value):
    until(lambda: f'{site.victim.name} is degraded: {cause}. All keys are served.' in site.status()['summary'], SECONDS,
          lambda: site.status()['summary'])
    if value > 1: assert site.status()['slots']['failures_tolerated'] == 0, site.status()['summary']
    until(lambda: f'degraded: {cause}' in page(site.victim, '/healthz'), SECONDS, 'its health check says why')
    until(lambda: f'torc_degraded {value}\n' in page(site.victim, '/metrics'), SECONDS, 'its metrics show it')
    until(lambda: advice in torc(site, 'doctor')[1], SECONDS, 'doctor says what to do')
    assert torc(site, 'STATUS', '-wait', 'settled', '-timeout', '1s')[0] != 0


def await_jobs(workers, count):
    goals = [len(worker.acknowledged) + count for worker in workers]
    until(lambda: all(len(worker.acknowledged) >= goal for worker, goal in zip(workers, goals)), SECONDS, 'all clients make progress')


def is_blocked_by_journal(node):
    """If the disk stops amid a commit of ext4's journal, the next direct write blocks the node's loop (docs/design/storage.md)."""
    path = Path(f'/proc/{node.pid}/stack')
    stack = path.read_text() if path.exists() else ''
    return 'io_submit' in stack and 'jbd2' in stack


def check(site, fault):
    """False if the node was silent, and so its reports could not be checked."""
    groups = site.start_workers()
    workers = [worker for group in groups.values() for worker in group]
    await_jobs(workers, 10)
    with HALF_BROKEN[fault](site.machines, site.victim):
        until(lambda: is_replaced(site), SECONDS, 'other nodes lead')
        until(lambda: site.victim.name in site.status()['summary'].split('.')[0], SECONDS, 'STATUS names the node')
        is_silent = fault == 'stuck-disk' and is_blocked_by_journal(site.victim)
        if is_silent: until(lambda: f'{site.victim.name} is down. All keys are served.' in site.status()['summary'], SECONDS, 'it is down')
        elif fault in REPORTS: check_reports(site, *REPORTS[fault])
        pool = groups['sentinel'][0].client.connection_pool
        until(lambda: (pool.master_address or site.victim.address) != site.victim.address, SECONDS, 'Sentinel clients have moved')
        await_jobs(workers, 50)
        assert {page(node, '/healthz') for node in site.healthy} == {'ok\n'}
    for worker in workers: worker.stop()
    if fault.endswith('disk'): site.await_whole()
    else: site.recover()
    refused = [request for worker in workers for request in worker.requests if 'no room' in (request.error or '')]
    assert not refused, f'{len(refused)} writes were refused, first {refused[:5]}'
    with site.reader() as reader: assert not any(worker.lost(reader) for worker in workers)
    return not is_silent


def main(binaries, count):
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    with contextlib.closing(TorcSite(binaries, int(count))) as site:
        for fault in HALF_BROKEN:
            print(fault, flush=True)
            assert any(check(site, fault) for _ in range(3)), 'the node was silent each time'


if __name__ == '__main__': main(*sys.argv[1:])
