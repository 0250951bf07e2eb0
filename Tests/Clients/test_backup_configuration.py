"""Users and the ring's settings through a backup and a restore."""
import json
import os
import subprocess
import unittest
from pathlib import Path

import redis

import processes
import settings
from protected import torc

KEEPER = 'keeper on >keeps ~* +cluster|info +dump +restore +scan +select'


@unittest.skipUnless(settings.target == 'torc', 'redis-server has no such backups')
class UsersAndSettings(unittest.TestCase):
    def setUp(self):
        self.source, self.target = self.node(), self.node()
        self.file = os.path.join(processes.folder('torc-backup.'), 'full')
        self.source.ask('SET', 'key', 'value')

    def node(self):
        ring = processes.Ring(settings.binaries, 1)
        self.addCleanup(ring.close)
        return ring.nodes[0]

    def torc(self, node, *arguments, code=0, **login):
        result = torc(node.port, *arguments, **login)
        self.assertEqual(result.returncode, code, result.stderr)
        return result

    def start(self, node, *arguments, **options):
        program = os.path.join(settings.binaries, 'torc')
        process = subprocess.Popen([program, '-server', f'{processes.HOST}:{node.port}', *arguments], **options)
        self.addCleanup(process.kill)
        return process

    def add_users(self, node, *users):
        for user in users: self.assertEqual(node.ask('ACL', 'SETUSER', *user.split()), ('+', b'OK'))

    def configuration(self, node, **login): return self.torc(node, given='ACL LIST\nRING', **login).stdout

    def test_a_new_ring_gets_the_users_and_settings_of_the_latest_file(self):
        admin, newer = {'user': 'root', 'password': 'new'}, self.file + '.newer'
        self.add_users(self.source, 'gone on >gone', 'root on >old ~* &* +@all')
        self.torc(self.source, 'RING', 'lfu-log-factor=3', 'maxmemory=1gb')
        self.torc(self.source, 'backup', self.file)
        self.torc(self.source, 'RING', 'lfu-log-factor=default', 'maxmemory=2gb', 'notify-keyspace-events=Ex', 'read-leases=yes',
                  'db1.maxmemory=0', 'db1.maxmemory-policy=noeviction', 'db2.durability=async')
        self.source.ask('ACL', 'DELUSER', 'gone')
        self.source.ask('ACL', 'SETUSER', 'shop', 'on', '>a', '>b', '%R~p:*', '&news', '+select|2', '(~odd) +get)', '(~b +set)')
        self.add_users(self.source, 'root <old >new', 'default off -@all')
        self.torc(self.source, 'backup', newer, '-since', self.file, **admin)
        report = json.loads(self.torc(self.target, '-json', 'restore', self.file, newer).stdout)
        self.assertEqual(self.configuration(self.target, **admin), self.configuration(self.source, **admin))
        self.assertEqual((report['keys'], report['users'], report['settings']), (1, 3, 6))

    def test_a_protected_ring_stays_protected_and_keeps_its_passwords(self):
        self.add_users(self.source, 'guest on nopass ~* +@all', 'shop on >old ~* +@all')
        self.torc(self.source, 'backup', self.file)
        self.add_users(self.target, 'shop on >new ~* +@all', 'default >secret')
        for flags, valid, invalid in ([], 'new', 'old'), (['-no-keys', '-replace-users'], 'old', 'new'):
            self.assertIn('stays protected', self.torc(self.target, 'restore', self.file, *flags, password='secret').stderr)
            self.assertEqual(self.target.ask('AUTH', 'shop', valid), ('+', b'OK'))
            for command in ('GET', 'key'), ('AUTH', 'guest', 'any'), ('AUTH', 'shop', invalid):
                self.assertEqual(self.target.ask(*command)[0], '-', command)

    def test_a_user_that_a_protected_ring_has_deleted_comes_back_off(self):
        self.add_users(self.source, 'former on >leaked ~* +@all', 'default >secret')
        self.torc(self.source, 'backup', self.file, password='secret')
        self.torc(self.source, given='ACL DELUSER former', password='secret')
        self.assertRegex(self.torc(self.source, 'restore', self.file, '-merge', password='secret').stderr, 'restored as off.*: former')
        self.assertEqual(self.source.ask('AUTH', 'former', 'leaked')[0], '-')
        self.torc(self.source, given='ACL SETUSER former on', password='secret')
        self.assertEqual(self.source.ask('AUTH', 'former', 'leaked'), ('+', b'OK'))

    def test_replacing_users_leaves_an_administrator(self):
        self.add_users(self.source, 'root on nopass ~* &* +@all', 'default off')
        self.torc(self.source, 'backup', self.file, user='root', password='any')
        self.add_users(self.target, 'default >secret')
        self.torc(self.target, 'restore', self.file, '-replace-users', password='secret')
        self.assertIn('user root off', self.configuration(self.target, password='secret'))

    def test_partial_restores_and_flags_leave_them_out(self):
        self.add_users(self.source, 'shop on >shop')
        self.torc(self.source, 'RING', 'maxmemory=1gb')
        before, bare, flags = self.configuration(self.target), self.file + '.bare', ['-no-users', '-no-settings']
        self.torc(self.source, 'backup', self.file)
        self.torc(self.source, 'backup', bare, '-since', self.file, *flags)
        self.assertEqual([Path(file).read_bytes()[8] for file in (self.file, bare)], [14, 14])
        restore = ['restore', self.file]
        for arguments in [*restore, '-prefix', 'k'], ['-database', '0', *restore], [*restore, *flags], [*restore, bare]:
            self.torc(self.target, *arguments)
            self.assertEqual(self.configuration(self.target), before, arguments)
            self.torc(self.target, 'DELETE', 'key')
        self.torc(self.target, *restore, '-prefix', 'k', '-no-keys', code=2)

    def test_a_user_without_the_permissions_moves_the_keys_and_is_told(self):
        keeper = {'user': 'keeper', 'password': 'keeps'}
        for node in self.source, self.target: self.add_users(node, KEEPER)
        self.torc(self.source, 'RING', 'maxmemory=1gb')
        self.assertRegex(self.torc(self.source, 'backup', self.file, **keeper).stderr, r'^.*leaves out the users.*\+acl\|list.*\n$')
        self.assertRegex(self.torc(self.target, 'restore', self.file, **keeper).stderr, r'^.*the settings.*\+config\|set.*\n$')
        self.assertEqual(self.torc(self.target, 'GET', 'key').stdout, 'value\n')
        self.torc(self.target, 'restore', self.file, '-no-keys', code=2, **keeper)

    def test_limits_and_async_are_suspended_while_keys_are_written(self):
        source, target = (redis.Redis(port=node.port, db=1) for node in (self.source, self.target))
        source.mset({f'key{number}': bytes(100_000) for number in range(40)})
        for node in self.source, self.target: self.torc(node, 'RING', 'db1.maxmemory=100kb', 'db1.durability=async')
        self.torc(self.source, 'backup', self.file)
        restore = self.start(self.target, 'restore', self.file, '-rate', '2MB', stdout=subprocess.DEVNULL)
        processes.until(lambda: target.config_get('db1.*') == {'db1.maxmemory': '0', 'db1.durability': 'quorum'}, 20, 'both are suspended')
        self.assertEqual(restore.wait(60), 0)
        self.assertEqual(target.dbsize(), 40)
        self.assertEqual(self.configuration(self.target), self.configuration(self.source))

    def test_the_file_is_not_world_readable(self):
        with open(self.file + '.partial', 'wb') as leftover, open(self.file + '.out', 'wb') as output:
            for file in leftover, output: os.chmod(file.name, 0o644)
            self.assertEqual(self.start(self.source, 'backup', '-', stdout=output, stderr=subprocess.DEVNULL).wait(60), 0)
        self.torc(self.source, 'backup', self.file)
        self.assertEqual([os.stat(file).st_mode & 0o777 for file in (self.file, output.name)], [0o600, 0o640])


if __name__ == '__main__': unittest.main()
