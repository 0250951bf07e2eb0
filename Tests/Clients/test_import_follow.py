"""torc import -follow while keys expire and the source fails, and what it does to that source."""
import contextlib
import glob
import os
import signal
import time
import unittest.mock

import redis

import processes
from processes import HOST, until
from test_import import HOUR, FollowCase, connect, contents, url

SERVERS = 'debian', 'redis', 'valkey'


def info(server):
    with redis.Redis(*server.address, protocol=2) as client: return client.info('all')


def run(server, *lines):
    with connect(server) as client: return [client.execute_command(*line.split()) for line in lines]


@contextlib.contextmanager
def paused(process):
    process.send_signal(signal.SIGSTOP)
    try: yield
    finally: process.send_signal(signal.SIGCONT)


class Case(FollowCase):
    def replica(self, master, *options, name='debian'):
        replica = self.source('--replicaof', HOST, str(master.port), *options, name=name)
        self.await_write(master, replica)
        return replica

    def await_write(self, master, *copies):
        """Returns when the copies have all that the master has."""
        value = master.ask('INCR', 'mark')[1]
        for copy in copies: until(lambda: copy.ask('GET', 'mark') == ('$', value), 60, 'the write is replicated')

    def restart(self, server):
        server.end()
        server.launch(server.process.args, server.folder)
        until(server.answers, 20, 'it has restarted')

    def assert_done(self, follower, source):
        self.assertEqual(follower.finish(), 0)
        self.assert_same(source)


class Expiry(Case):
    def lazy_source(self, name):
        """It sends no DEL for a key that nobody reads."""
        source = self.source('--enable-debug-command', 'yes', name=name)
        run(source, 'DEBUG SET-ACTIVE-EXPIRE 0')
        return source

    def replay_late(self, follower, source, lines):
        """The source runs the lines before the time T, and the ring after it."""
        with paused(follower.process), connect(source) as client:
            end = int(time.time() * 1000) + 1000
            transaction = client.pipeline()
            for line in lines.replace('\n', ';').split(';'): transaction.execute_command(*(end if word == 'T' else word for word in line.split()))
            transaction.execute()
            until(lambda: time.time() * 1000 > end + 1, 10, 'the keys expire')

    def test_late_commands_revive_no_key_or_field_and_lose_none(self):
        keys = f'''SET counter 0 PXAT T NX; INCR counter; SET float 0 PXAT T; INCRBYFLOAT float 0.5
            SET text a PXAT T; APPEND text b; RENAME text renamed; SET again 5 PXAT T; INCR again; PEXPIRE again {HOUR}
            SET kept 5 PXAT T; INCR kept; PERSIST kept; ZADD window 1 a; PEXPIREAT window T; ZADD window 2 b
            RPUSH queue first; PEXPIREAT queue T; RPUSH queue second; LMOVE queue work LEFT LEFT; DEL queue
            RPUSH target a; PEXPIREAT target T; RPUSH origin b c; LMOVE origin target LEFT LEFT
            RPUSH emptied a; PEXPIREAT emptied T; LPOP emptied; RPUSH emptied b; SET original 1 PXAT T; COPY original twin; INCR twin'''
        fields = f'''
            HSET fields1 a 5 b 1; HPEXPIREAT fields1 T FIELDS 1 a; HINCRBY fields1 a 1
            HSETEX fields2 PXAT T FIELDS 1 a 5; HINCRBY fields2 a 1; HPEXPIRE fields2 {HOUR} FIELDS 1 a
            HSET old b 1; HSETEX old PXAT T FIELDS 1 a 5; RENAME old fields3; HINCRBYFLOAT fields3 a 0.5
            HSET fields4 a 1; PEXPIRE fields4 {HOUR}; HPEXPIREAT fields4 T FIELDS 1 a; HSET fields4 b 1
            HSETEX fields5 PXAT T FIELDS 1 a 5; HSETEX fields5 FXX FIELDS 1 a 6'''
        for name in SERVERS:
            with self.subTest(name):
                source = self.lazy_source(name)
                follower = self.follow(url(source), '-flush')
                self.replay_late(follower, source, keys if name == 'debian' else keys + fields)
                self.assert_done(follower, source)

    def test_a_key_of_the_snapshot_that_expires_during_the_load_is_not_revived(self):
        source = self.lazy_source('debian')
        run(source, 'SETRANGE ballast 3000 x', 'SELECT 3', 'SET counter 0 PX 2500')
        follower = self.start(url(source), '-rate', '1KB')
        until(lambda: info(source)['total_forks'], 60, 'the snapshot is taken')
        run(source, 'SELECT 3', 'INCR counter')
        follower.await_state('caught-up')
        self.assert_done(follower, source)


class Merging(Case):
    def test_the_rings_own_keys_outlast_deletions_and_a_flush_at_the_source(self):
        source = self.source()
        run(source, 'SET both theirs', 'RPUSH imported a')
        run(self.node, 'SET own 1', 'SET both ours', 'RPUSH later ours')
        follower = self.follow(url(source), '-merge')
        run(source, 'RPUSH later theirs', 'RPUSH imported b')
        until(lambda: run(self.node, 'LRANGE later 0 -1', 'LLEN imported') == [[b'theirs'], 2], 60, 'the writes arrive')
        self.assertEqual(run(self.node, 'MGET own both'), [[b'1', b'theirs']])
        run(source, 'FLUSHALL', 'SET after 1')
        self.assertEqual(follower.finish(), 0)
        self.assertEqual(sorted(run(self.node, 'KEYS *')[0]), [b'after', b'own'])


class Ending(Case):
    def test_a_write_after_a_sentinel_failover_arrives_without_another_snapshot(self):
        master = self.source()
        replica = self.replica(master)
        sentinel = self.sentinel(master)
        follower = self.follow(f'redis+sentinel://{HOST}:{sentinel.port}/main')
        self.await_write(master, replica, self.node)
        until(lambda: sentinel.ask('SENTINEL', 'FAILOVER', 'main')[0] == '+', 30, 'Sentinel fails over')
        until(lambda: info(replica)['role'] == 'master', 30, 'the replica is promoted')
        run(master, 'PUBLISH news ahead-of-the-new-master')
        run(replica, 'SET late 1')
        self.assert_done(follower, replica)
        self.assertNotIn('reloading', follower.states)

    def test_a_replaced_master_is_no_proof_and_its_lost_writes_are_undone(self):
        master = self.source()
        replica = self.replica(master)
        until(lambda: info(replica)['uptime_in_seconds'] >= 3, 30, 'the replica is clearly older than the import')
        self.await_write(master, replica)
        follower = self.follow(url(master))
        self.await_write(master, replica)
        run(replica, 'REPLICAOF NO ONE', 'SET late 1')
        run(master, 'SET lost 1')
        self.await_write(master, self.node)
        self.end_in_doubt(follower, 'promoted')
        run(master, f'REPLICAOF {HOST} {replica.port}')
        follower.await_state('done')
        self.assert_same(replica)

    def test_an_application_that_only_deletes_is_still_writing(self):
        source, fields = self.source(), iter(range(0, 10_000, 2))
        source.ask('HSET', 'jobs', *range(10_000))
        follower = self.follow(url(source))
        self.await_write(source, self.node)
        follower.process.send_signal(signal.SIGINT)
        until(lambda: source.ask('HDEL', 'jobs', next(fields)) and follower.process.poll() is not None, 60, 'it ends')
        self.assertEqual(follower.process.returncode, 1)

    def test_a_replica_that_is_promoted_before_the_snapshot_arrives_is_noticed(self):
        master = self.source()
        replica = self.replica(master)
        run(master, 'CONFIG SET repl-diskless-sync-delay 1000')
        follower = self.start(url(master))
        until(lambda: info(master)['connected_slaves'] == 2, 60, 'the import waits for its snapshot')
        run(replica, 'REPLICAOF NO ONE', 'SET late 1')
        run(master, 'CONFIG SET repl-diskless-sync-delay 0')
        follower.await_state('imported')
        self.end_in_doubt(follower, 'promoted')

    def end_in_doubt(self, follower, words):
        follower.process.send_signal(signal.SIGINT)
        while words not in follower.await_state('behind').get('reason', ''): pass

    def test_a_replica_that_lacks_writes_is_waited_for(self):
        master = self.source()
        replica = self.replica(master)
        for words, cut, mend in [('lost its master', ['CONFIG SET masteruser nobody masterauth x', 'CLIENT KILL TYPE master'], 'CONFIG SET masteruser default'),
                                 ('lacks writes', ['CLIENT PAUSE 100000 WRITE'], 'CLIENT UNPAUSE')]:
            with self.subTest(words):
                follower = self.follow(url(replica), '-flush')
                self.await_write(master, self.node)
                run(replica, *cut)
                run(master, 'INCR late')
                try: self.end_in_doubt(follower, words)
                finally: run(replica, mend)
                follower.await_state('done')
                self.assert_same(master)


class Restarts(Case):
    def test_a_source_that_has_lost_data_ends_the_import_and_the_ring_keeps_it(self):
        for case in 'empty', 'old dump', 'behind a replica':
            with self.subTest(case):
                master = self.source()
                run(master, 'SET early 1')
                source = self.replica(master) if case == 'behind a replica' else master
                follower = self.follow(url(source), '-flush')
                self.await_write(master, self.node)
                if case == 'old dump': until(lambda: master.ask('SAVE')[0] == '+', 30, 'it saves')
                self.await_write(master, self.node)
                expected = contents(master, [0])
                self.restart(master)
                until(lambda: follower.process.poll() is not None or self.node.ask('GET', 'mark') == master.ask('GET', 'mark'), 60, 'it reacts')
                processes.kill(follower.process)
                self.assertEqual(contents(self.node, [0]), expected)
                self.assertIn('only copy', follower.await_state('interrupted')['reason'])
                self.assertEqual(follower.process.wait(30), 2)

    def test_a_shutdown_does_not_wait_for_the_load_and_the_stream_goes_on_after_it(self):
        source = self.source('--shutdown-timeout', '1000')
        run(source, *(f'SETRANGE ballast{number} 100 x' for number in range(1000)))
        follower = self.start(url(source), '-rate', '1KB')
        until(lambda: info(source).get('slave0', {}).get('state') == 'online', 60, 'the snapshot is sent')
        run(source, 'INCR n')
        source.ask('CONFIG', 'SET', 'save', '1000 1')
        self.assertEqual(source.end(signal.SIGTERM, 30), 0)
        self.restart(source)
        until(lambda: info(source)['sync_partial_ok'], 30, 'the stream goes on')
        self.assertEqual((info(source)['sync_full'], follower.process.poll()), (0, None))


class Harmlessness(Case):
    def test_failover_and_wait_ignore_the_import(self):
        for name in SERVERS:
            with self.subTest(name):
                master = self.source(name=name)
                follower = self.follow(url(master), '-flush')
                self.await_write(master, self.node)
                run(master, 'FAILOVER')
                until(lambda: info(master)['master_failover_state'] == 'no-failover', 20, 'a failover to nobody is aborted')
                self.assertEqual(run(master, 'INCR n', 'WAIT 1 600'), [1, 0])
                replica = self.replica(master, name=name)
                with paused(replica.process):
                    self.await_write(master, self.node)
                    run(master, 'FAILOVER')
                until(lambda: info(replica)['role'] == 'master', 30, 'the real replica is promoted')
                run(replica, 'SET late 1')
                self.assert_done(follower, replica)

    def test_the_import_does_not_stand_in_for_a_replica_that_writes_need(self):
        master = self.source()
        replicas = [self.replica(master) for _ in range(2)]
        run(master, 'CONFIG SET min-replicas-to-write 2')
        until(lambda: info(master)['min_slaves_good_slaves'] == 2, 30, 'the master counts both replicas')
        follower = self.follow(url(master))
        self.await_write(master, self.node)
        replicas[0].end()
        until(lambda: b'NOREPLICAS' in master.ask('INCR', 'n')[1], 20, 'the master refuses writes')
        self.assertIn('min-replicas-to-write', follower.await_state('reconnecting')['reason'])
        self.restart(replicas[0])
        self.assert_done(follower, master)
        self.assertNotIn('reloading', follower.states)

    def test_forks_are_limited(self):
        source = self.source('--repl-backlog-size', '16kb', '--repl-diskless-sync', 'no')
        for server in source, self.node: run(server, 'SET a 1')
        self.assertIn('not empty', self.torc('import', url(source), code=2))
        self.assertEqual(info(source)['sync_full'], 0)
        follower = self.follow(url(source), '-flush')
        for state in 'imported', 'imported', 'imported', 'interrupted':
            with paused(follower.process): run(source, 'CLIENT KILL TYPE replica', *[f'SET a {"x" * 20_000}'] * 10)
            follower.await_state(state)
        self.assertEqual((follower.process.wait(30), info(source)['sync_full']), (2, 4))

    def test_a_slow_load_keeps_reading_the_stream_into_a_file_on_disk(self):
        source = self.source('--client-output-buffer-limit', 'replica 8mb 0 0')
        run(source, 'SETRANGE ballast 1000000 x')
        with unittest.mock.patch.dict(os.environ):
            os.environ.pop('TMPDIR', None)
            follower = self.start(url(source), '-rate', '1KB')
        until(lambda: info(source).get('slave0', {}).get('state') == 'online', 60, 'the snapshot is sent')
        for count in range(1, 40):
            source.ask('SET', 'a', bytes(1 << 20))
            until(lambda: info(source)['total_net_repl_output_bytes'] > count << 20, 20, 'the import reads')
        self.assertEqual([info(source)[field] for field in ('connected_slaves', 'sync_full')], [1, 1])
        self.assertRegex(' '.join(map(os.path.realpath, glob.glob(f'/proc/{follower.process.pid}/fd/*'))), '/var/tmp/torc-')


class Sources(Case):
    def test_a_server_above_its_maxmemory_is_followed_verified_and_scanned(self):
        source = self.source()
        follower = self.follow(url(source))
        self.await_write(source, self.node)
        with paused(follower.process): run(source, 'SADD a 1', 'SUNIONSTORE b a', 'CONFIG SET maxmemory 1')
        self.assert_done(follower, source)
        self.torc('import', url(source), '-verify')
        self.torc('import', url(source), '-scan', '-flush')
        self.assert_same(source)

    def test_a_lone_word_before_the_host_is_a_password_or_a_user_and_is_never_shown(self):
        source = self.source()
        run(source, 'ACL SETUSER mover on nopass ~* +@all', 'ACL SETUSER default -info')
        self.torc('import', url(source, 'mover@'), '-verify')
        run(source, 'ACL SETUSER default +info >secret')
        for login in 'secret@', 'mover@': self.torc('import', url(source, login), '-verify')
        for variables in {}, {'TORC_SOURCE_PASSWORD': 'other'}:
            self.assertNotIn('secre', self.torc('import', url(source, 'secre@'), code=3, env=os.environ | variables))
        for mistyped in url(source, 'secret@').replace('//', '/'), url(source) + '?password=secret':
            self.assertNotIn('secret', self.torc('import', mistyped, code=2))
