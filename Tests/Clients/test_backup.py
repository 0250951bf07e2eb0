"""Large collections through a backup that is taken while they change, and a restore whose node dies."""
import os
import signal
import subprocess
import time
import unittest

import redis

import processes
import settings
from processes import Ring, until


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no such backups')
class BackupTests(unittest.TestCase):
    def ring(self, count):
        ring = Ring(settings.binaries, count, storage='rocksdb')
        self.addCleanup(ring.close)
        return ring

    def torc(self, node, *words):
        process = subprocess.Popen([os.path.join(settings.binaries, 'torc'), '-server', f'127.0.0.1:{node.port}', *words])
        self.addCleanup(process.kill)
        return process

    def test_collections_are_of_one_moment_and_appear_whole(self):
        if settings.short: self.skipTest('it takes a minute')
        source, target = self.ring(1).nodes[0], self.ring(3)
        client, jobs, large = redis.Redis(port=source.port, db=1), [b'%0100d' % n for n in range(300_000)], bytes(range(256)) * 40_000
        for at in range(0, len(jobs), 1000): client.rpush('waiting', *jobs[at:at + 1000])
        for number in range(1500): client.rpush(f'list{number}', *jobs[number:number + 100])
        client.hset('large', 'field', large)
        whole, newer = (os.path.join(processes.folder('backup'), name) for name in ('whole', 'newer'))
        for words in [whole], [newer, '-since', whole]:
            backup = self.torc(source, 'backup', *words, '-rate', '20MB')
            while backup.poll() is None: client.lmove('waiting', 'done')
            self.assertEqual(backup.returncode, 0)

        victim = target.leader('db1')
        client = redis.Redis(port=next(node for node in target.nodes if node is not victim).port, db=1)
        before, begun = victim.memory(), time.monotonic()
        restore = self.torc(victim, 'restore', whole, newer, '-rate', '20MB')
        until(lambda: victim.memory() > before * 1.2, 60, 'pages come')
        self.assertIsNone(restore.poll())
        victim.end(signal.SIGKILL)
        self.assertEqual(restore.wait(300), 0)
        print(f'restored in {time.monotonic() - begun:.1f} s', flush=True)
        self.assertTrue(client.lrange('done', 0, -1) + client.lrange('waiting', 0, -1) == jobs)
        self.assertTrue(client.hget('large', 'field') == large)
        for number in range(1500): self.assertEqual(client.lrange(f'list{number}', 0, -1), jobs[number:number + 100])


if __name__ == '__main__': unittest.main()
