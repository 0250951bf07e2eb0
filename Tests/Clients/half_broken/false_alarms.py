"""Hard work and distance must degrade nobody, and move no leadership. test_degraded runs this in namespaces of its own.

    python -m half_broken.false_alarms BINARIES NODES SECONDS_OF_EACH
"""
import contextlib
import os
import signal
import subprocess
import sys
import time

import processes

from .sites import MasterWatch, TorcSite
from .workload import direct

ENDLESS = "redis.call('GET', KEYS[1]) while true do end"


def overload(site, seconds):
    commands = [['timeout', str(seconds), 'redis-benchmark', '-h', node.address[0], '-c', '50', '-P', '16', '-r', '200000', '-d', '100', '-l',
                 '-t', 'set,zadd,get'] for node in site.ring.nodes]
    for load in [subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for command in commands]: load.wait()
    with site.reader() as client: assert client.dbsize() > 1_000


def long_script(site, seconds):
    site.ring.order('RING', f'script-time-limit={seconds * 1000}')
    start = time.monotonic()
    with direct(site.victim.address, timeout=seconds + 30) as client: client.pipeline(False).eval(ENDLESS, 1, 'db0').execute(False)
    assert time.monotonic() - start > seconds - 1


def backup(site, _): site.ring.order('BACKUP', os.path.join(processes.folder('torc-backup.'), 'backup'))


def distant_zone(site, seconds):
    with site.machines.damaging(site.victim.machine, delay=0.06):
        workers = [worker for group in site.start_workers().values() for worker in group]
        time.sleep(seconds)
        for worker in workers: worker.stop()


def join(site, _):
    site.ring.add(site.machines.add()).await_ready(180)
    site.ring.await_settled(180)


def main(binaries, count, seconds):
    for number in (signal.SIGINT, signal.SIGTERM): signal.signal(number, processes.end_by_signal)
    with contextlib.closing(TorcSite(binaries, int(count), fragile_disks=0)) as site:
        watch = MasterWatch(site.sentinel)
        for scene in (overload, long_script, backup, distant_zone, join):
            scene(site, int(seconds))
            for node in site.ring.nodes:
                with open(os.path.join(node.folder, 'log')) as log: assert 'degraded' not in log.read(), f'{scene.__name__}: {node.name}'
            assert len(watch.named) == 1, f'{scene.__name__}: the master has changed'
        watch.stop()


if __name__ == '__main__': main(*sys.argv[1:])
