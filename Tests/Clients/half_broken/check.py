"""Gives a ring's leader each fault in turn, and checks what clients and operators see. test_degraded runs this in namespaces of its own.

    python -m half_broken.check BINARIES NODES
"""
import contextlib
import os
import signal
import sys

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


def check(site, fault):
    groups = site.start_workers()
    workers = [worker for group in groups.values() for worker in group]
    await_jobs(workers, 10)
    with HALF_BROKEN[fault](site.machines, site.victim):
        until(lambda: is_replaced(site), SECONDS, 'other nodes lead')
        until(lambda: site.victim.name in site.status()['summary'].split('.')[0], SECONDS, 'STATUS names the node')
        if fault in REPORTS: check_reports(site, *REPORTS[fault])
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


def main(binaries, count):
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    # If a disk stops amid a commit of ext4's journal, the node's loop blocks (docs/design/storage.md). The node is then silent
    # like a paused one, and reports nothing. Without a journal it always sees that its syncs are stuck.
    with contextlib.closing(TorcSite(binaries, int(count), has_journal=False)) as site:
        for fault in HALF_BROKEN:
            print(fault, flush=True)
            check(site, fault)


if __name__ == '__main__': main(*sys.argv[1:])
