"""Transactions and large collections through a backup that is taken while they change, and a restore whose node dies."""
import concurrent.futures
import os
import random
import signal
import subprocess
import threading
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

    def torc(self, node, *words, **options):
        process = subprocess.Popen([os.path.join(settings.binaries, 'torc'), '-server', f'127.0.0.1:{node.port}', *words], **options)
        self.addCleanup(process.kill)
        return process

    def test_a_folder_keeps_the_latest_backups_and_all_other_files(self):
        node, folder = self.ring(1).nodes[0], processes.folder('backups')
        old = [f'torc-2020010{day}T030000Z.backup' for day in (1, 2, 3)]
        for name in *old, 'notes.backup': self.assertEqual(self.torc(node, 'backup', os.path.join(folder, name)).wait(60), 0)
        self.assertEqual(self.torc(node, 'backup', folder, '-keep', '2').wait(60), 0)
        names = sorted(os.listdir(folder))
        self.assertEqual(names[:-1], ['notes.backup', old[2]])
        self.assertEqual(self.torc(node, 'restore', os.path.join(folder, names[-1])).wait(60), 0)
        self.assertEqual(self.torc(node, 'backup', os.path.join(folder, 'notes.backup'), '-keep', '1').wait(60), 2)
        node.end()
        self.assertEqual(self.torc(node, '-timeout', '200ms', 'backup', folder, '-keep', '1').wait(60), 3)
        self.assertEqual(sorted(os.listdir(folder)), names)

    def test_no_transaction_is_saved_in_part_while_nodes_die_and_join(self):
        ring, target, folder = self.ring(3), self.ring(1).nodes[0], processes.folder('backup')
        node, accounts, over, done = ring.nodes[0], [f'account{number}' for number in range(2000)], threading.Event(), []
        zero, one = (redis.Redis(*node.address, db=database, socket_timeout=120) for database in (0, 1))
        zero.mset(dict.fromkeys(accounts, 100) | {f'filler{number}': b'v' * 1000 for number in range(2000)})
        # Its slot takes several pages.
        one.mset({f'filler{number}': b'v' * 1000 for number in range(1000)})
        zero.rpush('ball', *range(3000))

        def keep(seed):
            draw = random.Random(seed)
            while not over.is_set():
                source, sink = draw.sample(accounts, 2)
                try:
                    if seed: zero.pipeline().decrby(source, 7).incrby(sink, 7).execute()
                    else: zero.move('ball', 1) or one.move('ball', 0)
                    done.append(seed)
                except redis.RedisError: over.wait(0.02)

        def back_up(name, *flags, meanwhile=lambda: None):
            backup, before = self.torc(node, 'backup', os.path.join(folder, name), '-rate', '2MB', *flags), len(done)
            until(lambda: os.path.exists(os.path.join(folder, name + '.partial')) and len(done) > before + 20, 60, 'both are at work')
            meanwhile()
            self.assertEqual(backup.wait(300), 0)

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            try:
                workers = [pool.submit(keep, seed) for seed in range(4)]
                back_up('whole')
                # Without this much to save, the incremental backup could end before anybody sees it.
                zero.mset({f'filler{number}': b'w' * 1000 for number in range(2000)})
                one.mset({f'filler{number}': b'w' * 1000 for number in range(1000)})
                back_up('newer', '-since', os.path.join(folder, 'whole'))
                back_up('joined', meanwhile=ring.add)
                back_up('killed', meanwhile=lambda: ring.nodes[1].end(signal.SIGKILL))
            finally: over.set()
            for worker in workers: worker.result()
        restored = [redis.Redis(*target.address, db=database) for database in (0, 1)]
        for names in ['whole'], ['whole', 'newer'], ['joined'], ['killed']:
            restored[0].flushall()
            self.assertEqual(self.torc(target, 'restore', *[os.path.join(folder, name) for name in names]).wait(120), 0)
            balances = [int(balance) for balance in restored[0].mget(accounts)]
            self.assertEqual(sum(balances), 100 * len(accounts), names)
            self.assertEqual(sorted(client.llen('ball') for client in restored), [0, 3000], names)
        self.assertGreater(len(set(balances)), 1)

    def test_a_backup_starts_over_when_its_snapshots_outgrow_their_memory(self):
        ring = Ring(settings.binaries, 1, '-memory', '4MiB', storage='rocksdb')
        self.addCleanup(ring.close)
        source, target, path = ring.nodes[0], self.ring(1).nodes[0], os.path.join(processes.folder('backup'), 'whole')
        # The backup reads the slot of {b} first, and takes seconds for it.
        client, late = redis.Redis(*source.address), [f'{{{tag}}}{number}' for tag in 'ad' for number in range(100)]
        client.mset({f'{{b}}{number}': os.urandom(10_000) for number in range(400)} | dict.fromkeys(late, b'o' * 10_000))
        backup = self.torc(source, 'backup', path, '-rate', '1MB', stderr=subprocess.PIPE)
        until(lambda: os.path.exists(path + '.partial') and os.path.getsize(path + '.partial') > 100_000, 60, 'it has begun')
        client.mset(dict.fromkeys(late, 'new'))
        self.assertEqual(backup.communicate(timeout=120)[1].count(b'starting over'), 1)
        self.assertEqual(self.torc(target, 'restore', path).wait(120), 0)
        restored = redis.Redis(*target.address)
        self.assertEqual((restored.dbsize(), set(restored.mget(late))), (600, {b'new'}))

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
