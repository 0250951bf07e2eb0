"""Users and settings in torc import, and the ACL rules of today's Valkey and Redis."""
import json
import os
import signal
import subprocess

import processes
import settings
import test_users
from processes import until
from test_import import rdb, ring, url
from test_import_files import FileCase
from test_users import OK, basic, do

SETTINGS = {'maxmemory': '1073741824', 'maxmemory-policy': 'allkeys-lru', 'notify-keyspace-events': 'xE'}
FLAGS = [word for name, value in SETTINGS.items() for word in (f'--{name}', value)]


class ConfigurationCase(FileCase, test_users.Case):
    def setUp(self):
        super().setUp()
        self.admin = self.link(self.node)
        self.assertEqual(do(self.admin, 'PING'), b'+PONG\r\n')
        self.addCleanup(self.reset)

    def reset(self):
        do(self.admin, 'ACL SETUSER default nopass')
        do(self.admin, 'ACL DELUSER shop reader')
        self.node.ask('CONFIG', 'SET', 'maxmemory', 0, 'maxmemory-policy', 'noeviction', 'notify-keyspace-events', '')

    def ring_settings(self): return {name: do(self.admin, f'CONFIG GET {name}').split(b'\r\n')[-2].decode() for name in SETTINGS}


class Importing(ConfigurationCase):
    def test_those_of_a_server_are_listed_and_imported_on_request(self):
        for name in 'debian', 'redis', 'valkey':
            with self.subTest(name):
                self.reset()
                source = self.source(*FLAGS, '--slowlog-max-len', '9', name=name)
                source.ask('ACL', 'SETUSER', 'shop', 'on', '>pw', '~shop:*', '+@all', '-@dangerous', '(~prices +get)')
                for flags in ['-dry-run'], []:
                    text = self.torc('import', url(source), *flags)
                    for words in '-users imports them): shop\n', 'slowlog-max-len=9', *map('='.join, SETTINGS.items()): self.assertIn(words, text)
                self.assertIn('would import 3 settings', self.torc('import', url(source), '-dry-run', '-users', '-settings'))
                self.assertEqual((self.ring_settings()['maxmemory'], do(self.admin, 'ACL GETUSER shop')), ('0', b'$-1\r\n'))
                self.assertIn('and 1 user (shop)', self.torc('import', url(source), '-users', '-settings', '-no-keys'))
                self.assertEqual(self.ring_settings(), SETTINGS)
                shop = self.link(ring().nodes[2], 'shop pw')
                self.assertEqual([do(shop, line)[:3] for line in ('DEL shop:a', 'GET prices', 'DEL prices', 'KEYS *')], [b':0\r', b'$-1', b'-NO', b'-NO'])
                report = json.loads(self.torc('-json', 'import', url(source), '-dry-run').splitlines()[0])
                self.assertEqual((report['users_left'], report['settings_left']), ([], []))
        source.ask('ACL', 'SETUSER', 'shop', 'resetpass', '>new')
        self.assertIn('-replace-users overwrites them): shop', self.torc('import', url(source), '-users'))
        do(self.admin, 'ACL SETUSER shop db=5')
        self.assertRegex(self.torc('import', url(source), '-users', '-replace-users'), 'passwords have changed')
        self.assertEqual(do(self.link(self.node, 'shop new'), 'GET prices'), b'$-1\r\n')
        self.assertNotIn(b'db=', do(self.admin, 'ACL LIST'))

    def test_values_of_later_releases_are_reported_and_the_nearest_are_taken(self):
        self.write('dump.rdb', rdb())
        file = self.write('redis.conf', f'dir {self.folder}\nmaxmemory-policy allkeys-lrm\nnotify-keyspace-events ExSTIV\n'.encode())
        text = self.torc('import', file, '-settings')
        for words in 'no maxmemory-policy=allkeys-lrm', 'no notify-keyspace-events=ExSTIV': self.assertIn(words, text)
        self.assertEqual(self.ring_settings(), SETTINGS | {'maxmemory': '0'})

    def test_following_imports_the_latest_ones_before_it_says_done(self):
        source, log = self.source(*FLAGS), self.write('log', b'')
        with log.open('w') as file: process = subprocess.Popen(self.command('-json', 'import', url(source), '-follow', '-users', '-settings'), stdout=file)
        self.addCleanup(process.kill)
        until(lambda: 'caught-up' in log.read_text() or process.poll() is not None, 60, 'the import has caught up')
        self.assertEqual(self.ring_settings()['maxmemory'], '0')
        source.ask('ACL', 'SETUSER', 'shop', 'on', '>pw')
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(60), 0)
        self.assertEqual([json.loads(line)['state'] for line in log.read_text().splitlines()[-2:]], ['configured', 'done'])
        self.assertEqual(self.ring_settings(), SETTINGS)
        self.link(self.node, 'shop pw')

    def test_a_source_that_hides_them_is_reported(self):
        source = self.source(*FLAGS, '--rename-command', 'CONFIG', '', '--rename-command', 'ACL', '')
        text = self.torc('import', url(source))
        for words in 'settings were not read', 'users were not read', 'maxmemory-policy=allkeys-lru': self.assertIn(words, text)
        self.assertIn('+acl|list', self.torc('import', url(source), '-users', code=2))
        self.assertIn('-source-config', self.torc('import', self.file(rdb())))

    def test_they_are_read_from_redis_conf_and_users_acl(self):
        self.write('conf.d/cache.conf', b'MAXMEMORY 1GB\nmaxmemory-policy\tallkeys-lru')
        self.write('users.acl', b'user shop (~prices +get) on >"pw alldbs +publish -commandlog\r\n\r\n')
        conf = self.write('redis.conf', b"\xef\xbb\xbf# it's a cache\r\nmaxmemory 1mb\r\n  notify-keyspace-events \"Ex\"\r\nsave ''\r\n"
                          b'include /elsewhere/conf.d/*.conf\r\naclfile /elsewhere/users.acl\r\nacl-pubsub-default allchannels\r\nrename-command KEYS secret\r\n')
        text = self.torc('import', self.file(rdb(b'\x00\x06prices\x011')), '-source-config', conf, '-users', '-settings')
        self.assertIn('rename-command=KEYS is not imported', text)
        self.assertEqual(self.ring_settings(), SETTINGS)
        shop = self.link(self.node, 'shop "pw')
        self.assertEqual([do(shop, line)[:3] for line in ('GET prices', 'PUBLISH news 1', 'GET a')], [b'$1\r', b':0\r', b'-NO'])
        self.torc('import', self.write('other.conf', b'requirepass "two words\\x21"\nuser reader on >pw +ping\n'), '-users')
        self.assertIn(b'NOAUTH', self.node.ask('GET', 'a')[1])
        self.assertEqual(self.node.ask('AUTH', 'two words!'), ('+', b'OK'))
        self.link(self.node, 'reader pw')

    def test_a_bad_line_is_named_before_anything_changes(self):
        self.node.ask('SET', 'last', 'copy')
        self.write('loop.conf', b'include loop.conf')
        command = ['import', self.file(rdb(b'\x00\x01a\x011')), '-flush', '-users', '-settings', '-source-config']
        for line, words in [('requirepass "secret', 'redis.conf:2'), ('requirepass secret # note', 'one value'), ('maxmemory=1gb', 'redis.conf:2'),
                            ('include loop.conf', 'include each other'), ('aclfile gone.acl', '-source-acl'), ('user reader', 'twice'),
                            ('maxmemory lots', 'maxmemory=lots'), ('user shop >secret +nothing', '+nothing')]:
            text = self.torc(*command, conf := self.write('redis.conf', f'user reader on >pw\n{line}\n'.encode()), code=2)
            self.assertIn(words, text)
            self.assertNotIn('secret', text)
        self.torc(*command, conf, '-dry-run', code=1)
        self.assertEqual(self.strings(), {'last': 'copy'})
        self.assertIn('1 user (reader)', self.torc(*command, conf, '-skip-unsupported'))

    def test_a_node_says_what_to_do_with_a_redis_conf(self):
        for text, is_redis in (b'# a = b\nbind 127.0.0.1 -::1\n', True), (b'hz 10\nrequirepass secret==\n', True), (b'id = "a"\nmaxmemory 1gb\n', False):
            code, _, errors = processes.run([os.path.join(settings.binaries, 'torc-node'), '-config', str(self.write('node.conf', text))], 60)
            self.assertEqual((code, 'torc import -source-config' in errors), (2, is_redis), errors)


class Rules(ConfigurationCase):
    def test_every_command_and_category_of_todays_servers_may_be_named(self):
        for name in 'redis', 'valkey':
            source = self.source(name=name)
            rules = [b'-' + word for _, word in source.ask('COMMAND', 'LIST')[1]] + [b'+@' + word for _, word in source.ask('ACL', 'CAT')[1]]
            self.assertEqual(self.node.ask('ACL', 'SETUSER', 'shop', *rules, *source.ask('ACL', 'LIST')[1][0][1].split()[2:]), ('+', b'OK'))

    def test_databases_are_limited_as_in_valkey(self):
        valkey = self.source(name='valkey')
        for rule in 'db=', 'db=1,', 'db=a', 'db=-1', 'DB=999':
            self.assertEqual(self.node.ask('ACL', 'SETUSER', 'shop', rule), valkey.ask('ACL', 'SETUSER', 'shop', rule))
        on_keys = ['GET a', 'SET a 1', 'DEL a', 'HLEN h', 'DBSIZE', 'WATCH a', 'UNWATCH', 'PUBLISH c 1', "EVAL return(redis.call('GET','a')) 0"]
        lines = [*on_keys, 'SELECT x', 'SELECT 3', 'MULTI', 'SELECT 1', 'GET a', 'EXEC', *on_keys, 'MOVE a 3', 'COPY a b DB 3', 'MOVE a 1',
                 'SWAPDB 1 3', 'FLUSHALL', 'SELECT 0', 'GET a']
        for rules in 'db=3 db=2,1', 'db=0', 'resetdbs', 'resetdbs alldbs', 'db=1 (db=0 ~* +get +select)':
            replies = []
            for server in self.node, valkey:
                self.assertEqual(server.ask(*f'ACL SETUSER shop reset on nopass ~* &* +@all {rules}'.split()), ('+', b'OK'))
                link = self.link(server, 'shop pw')
                replies.append([(line, do(link, line).split(b' ')[0]) for line in lines])
            self.assertEqual(*replies, rules)

    def test_the_limit_holds_for_json_http_and_open_connections(self):
        do(self.admin, 'ACL SETUSER shop on >pw ~* &* +@all db=1')
        node = ring().nodes[1]
        link, ask, fetch = self.link(node, 'shop pw'), self.json(node, 'shop'), self.http(node)
        self.assertEqual([ask('SET', key='a', value='1', **more) for more in ({}, {'database': 1}, {'database': 2})], ['NOPERM', 'OK', 'NOPERM'])
        self.assertEqual([do(link, line) for line in ('SELECT 1', 'SADD s x', 'MULTI', 'GET a')], [OK, b':1\r\n', OK, b'+QUEUED\r\n'])
        self.assertEqual([fetch(f'GET {path}', basic('shop')).status for path in ('/kv/a', '/kv/a?database=1', '/collections/s?database=1')], [403, 200, 200])
        self.assertIn(b'&* db=1 +@all', do(self.admin, 'ACL LIST'))
        do(self.admin, 'ACL SETUSER shop db=0')
        self.assertIn(b'NOPERM', do(link, 'EXEC'))
        self.assertEqual(do(link, 'GET a'), b'-NOPERM No permissions to access database\r\n')
        self.assertIn(b'NOPERM', do(link, 'REPLCONF capa eof rdb-only 1') + do(link, 'SYNC'))
