"""A ring with a secret, TLS and users as its clients meet it, beside a redis-server with the same users."""
import base64
import hashlib
import json
import os
import pty
import select
import signal
import subprocess
import termios
import unittest

import redis

import browser
import processes
import settings
from processes import HOST, until
from protected import Papers, ProtectedRing, torc

PASSWORD = 'pä:ss"word'
USERS = {'shop': 'on ~shop:* &shop.* +@read +@write +@pubsub', 'reader': 'on %R~* +get +set', 'retired': 'off ~* +@all'}
LOGINS = [(None, None), ('shop', PASSWORD), ('reader', PASSWORD), ('retired', PASSWORD), ('shop', 'wrong')]
COMMANDS = ['SET shop:a 1', 'GET shop:a', 'GET other', 'SET other 1', 'HSET shop:h f v', 'PUBLISH shop.news x', 'PUBLISH news x']
TORC_ONLY = unittest.skipUnless(settings.target == 'torc', 'redis-server is the oracle here')


def ring_with_users(papers, count):
    ring = ProtectedRing(papers, count)
    ring.order(given=''.join(f"ACL SETUSER {name} '>{PASSWORD}' {rules}\n" for name, rules in USERS.items()))
    return ring


def verdict(text):
    words = {'NOAUTH': 'NOAUTH', 'Authentication required': 'NOAUTH', 'HELLO must': 'NOAUTH', 'invalid username': 'WRONGPASS',
             'wrong password': 'WRONGPASS', 'no permissions': 'NOPERM', 'No permissions': 'NOPERM'}
    return next((kind for phrase, kind in words.items() if phrase in text), text)


@TORC_ONLY
class RingOfThreeTests(unittest.TestCase):
    def setUp(self): self.papers = Papers()

    def by_redis_py(self, port, user, password, command):
        once = redis.retry.Retry(redis.backoff.NoBackoff(), 0)
        with redis.Redis(HOST, port, username=user, password=password, ssl=True, ssl_ca_certs=self.papers.ca, retry=once) as client:
            try: client.execute_command(*command.split())
            except redis.RedisError as error: return verdict(str(error))
        return 'allowed'

    def by_redis_cli(self, port, user, password, command):
        login, variables = (['--user', user], {'REDISCLI_AUTH': password}) if user else ([], {})
        done = subprocess.run(['redis-cli', '-e', '-p', str(port), '--tls', '--cacert', self.papers.ca, *login, *command.split()],
                              env=os.environ | variables, capture_output=True, text=True, timeout=30)
        return verdict(done.stderr.splitlines()[0]) if done.returncode else 'allowed'

    def by_curl(self, port, user, password, command):
        name, key, *rest = words = command.split()
        path, *body = {'GET': [f'kv/{key}'], 'SET': [f'kv/{key}', '-X', 'PUT', '-d', *rest]}.get(name, ['command', '--json', json.dumps(words)])
        _, output, errors = processes.run(['curl', '-sS', '--noproxy', '*', '--cacert', self.papers.ca, '-w', '%{http_code}', *body,
                                           *(['-u', f'{user}:{password}'] if user else []), f'https://{HOST}:{port}/{path}'], 30)
        if output[-3] == '2': return 'allowed'
        self.assertEqual(output[-3:], '403' if verdict(output) == 'NOPERM' else '401', output + errors)
        return verdict(output)

    def by_torc(self, port, user, password, command):
        done = torc(port, '-tls-ca', self.papers.ca, *command.split(), user=user or '', password=password or '')
        self.assertIn(done.returncode, (0, 2), done.stderr)
        return verdict(done.stderr) if done.returncode else 'allowed'

    def oracle(self):
        """What Redis says to each login and command."""
        port, options = self.papers.redis_options()
        server = processes.Redis(*options)
        self.addCleanup(server.end)
        for name, rules in USERS.items(): server.ask('ACL', 'SETUSER', name, f'>{PASSWORD}', *rules.split())
        server.ask('CONFIG', 'SET', 'requirepass', self.papers.password)
        said = {(*login, command): self.by_redis_cli(port, *login, command) for login in LOGINS for command in COMMANDS}
        self.assertEqual(set(said.values()), {'allowed', 'NOAUTH', 'WRONGPASS', 'NOPERM'})
        bench = torc(port, 'bench', '-server', f'rediss://{HOST}:{port}', '-tls-ca', self.papers.ca, '-keys', '10', '-requests', '50',
                     '-clients', '2', password=self.papers.password)
        self.assertEqual(bench.returncode, 0, bench.stderr)
        return said

    def compare(self, ring, cases):
        for number, (case, wanted) in enumerate(cases):
            for turn, client in enumerate((self.by_redis_py, self.by_redis_cli, self.by_curl, self.by_torc)):
                with self.subTest(client=client.__name__, case=case):
                    self.assertEqual(client(ring.nodes[(number + turn) % len(ring.nodes)].port, *case), wanted)

    def test_each_client_is_allowed_and_refused_as_by_redis_through_a_failover(self):
        # Where the login fails the command does not matter, and wrong tries are answered ever later.
        cases = [(case, said) for case, said in self.oracle().items() if said in ('allowed', 'NOPERM') or case[2] == COMMANDS[0]]
        ring = ring_with_users(self.papers, 3)
        self.addCleanup(ring.close)
        ring.order('SET', 'other', '1')
        self.compare(ring, cases[:-1])
        page = None if browser.missing() else Page(self, self.papers, ring.nodes[0])
        if page:
            page.log_in('', self.papers.password)
            page.until_text('All 3 nodes are well')
        ring.remove(ring.nodes[0], signal.SIGKILL)
        ring.await_led()
        self.compare(ring, cases[:8] + cases[-1:])
        if page:
            page.until_text('n1 does not answer any more', '#login')
            self.assertTrue(page.url().startswith('https://'))
            page.log_in('', self.papers.password)
            page.until_text('n1 is down. All keys are served', seconds=60)


class Page(browser.Browser):
    """The dashboard, in a browser that trusts the key of the nodes and no other."""

    def __init__(self, test, papers, node):
        key = subprocess.run(['openssl', 'pkey', '-in', papers.pair.key, '-pubout', '-outform', 'der'], capture_output=True, check=True).stdout
        super().__init__(flags=[f'--ignore-certificate-errors-spki-list={base64.b64encode(hashlib.sha256(key).digest()).decode()}'])
        test.addCleanup(self.close)
        self.open(f'https://{HOST}:{node.port}/')

    def log_in(self, user, password):
        self.until_text('Password')
        self.run('const form = document.querySelector("#login form"); [form.user.value, form.password.value] = arguments; form.requestSubmit()',
                 user, password)

    def look_up(self, key):
        self.run('document.querySelector("#find input").value = arguments[0]; document.querySelector("#find form").requestSubmit()', key)

    def kept(self):
        return self.run('return [document.body.innerHTML, document.cookie, location.href, ...Object.values(sessionStorage),'
                        '...Object.values(localStorage), ...[...document.querySelectorAll("input")].map(field => field.value)].join()')


@TORC_ONLY
class OneNodeTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.papers = Papers()
        cls.ring = ring_with_users(cls.papers, 1)
        cls.addClassCleanup(cls.ring.close)
        cls.port, cls.tls = cls.ring.nodes[0].port, ['-tls-ca', cls.papers.ca]

    def assert_refused(self, done, words):
        self.assertEqual((done.returncode, done.stderr.count('\n')), (2, 1), done.stderr)
        self.assertIn(words, done.stderr)

    @unittest.skipIf(browser.missing(), 'chromium and chromedriver (Debian package chromium-driver) are not installed')
    def test_the_dashboard_keeps_no_password_and_says_what_is_missing(self):
        self.ring.order(given=f"ACL SETUSER ada on '>{PASSWORD}' ~shop:* +@all\nSET shop:seen plum\nSET unseen pear")
        page = Page(self, self.papers, self.ring.nodes[0])
        page.log_in('ada', 'wrong')
        page.until_text('the password is wrong')
        page.log_in('ada', PASSWORD)
        page.until_text('One node, and it is well')
        page.look_up('unseen')
        page.until_text('ada may not access', '#found')
        page.look_up('shop:seen')
        page.until_text('plum', '#found')
        for form in PASSWORD[:5], base64.b64encode(f'ada:{PASSWORD}'.encode()).decode(): self.assertNotIn(form, page.kept())
        self.ring.order(given='ACL SETUSER ada resetpass >another')
        page.until_text('Your login has ended')
        self.assertNotIn('plum', page.kept())
        page.run('sessionStorage.setItem("login", JSON.stringify({token: "torc1.old", user: "ada", until: 1})); location.reload()')
        page.until_text('Your login has expired')
        page.log_in('reader', PASSWORD)
        page.until_text('may not look at the ring')
        page.run('document.querySelector("#user").click()')
        page.until_text('You are logged out')
        self.assertEqual(page.run('return sessionStorage.length'), 0)

    def test_backup_and_restore_need_their_rights(self):
        file, target, large = os.path.join(self.papers.folder, 'backup'), ring_with_users(self.papers, 1), os.urandom(3 << 20).hex()
        self.addCleanup(target.close)
        self.ring.order(given=f'SET large {large}\nHSET hash field value')
        self.assert_refused(torc(self.port, *self.tls, 'backup', file, user='shop', password=PASSWORD), 'NOPERM')
        self.assertFalse(os.path.exists(file))
        for ring in self.ring, target: ring.order(given='ACL SETUSER keeper on >keeps ~* +cluster|info +dump +restore +scan +select')
        self.assertEqual(torc(self.port, *self.tls, 'backup', file, '-no-users', user='keeper', password='keeps').stderr, '')
        self.assert_refused(torc(target.nodes[0].port, *self.tls, 'restore', file, user='shop', password=PASSWORD), 'NOPERM')
        self.assertEqual(torc(target.nodes[0].port, *self.tls, 'restore', file, user='keeper', password='keeps').stderr, '')
        self.assertTrue(target.order(given='GET large\nHGET hash field') == f'{large}\nvalue\n')

    def test_each_command_of_torc_names_the_flag_that_is_missing(self):
        for command in 'GET a', 'SET a 1', 'BLPOP a 0', 'ACL LIST', 'status -wait settled', 'watch', 'leave n1', 'backup -':
            with self.subTest(command):
                self.assert_refused(torc(self.port, *command.split()), 'add -tls')
                self.assert_refused(torc(self.port, *self.tls, *command.split()), '-password-file')
        self.assert_refused(torc(self.port, '-tls', '-t', '5s', 'status'), '-tls-ca')
        self.assert_refused(torc(self.port, *self.tls, '-tls-name', 'other.test', 'status'), 'does not match')
        self.assert_refused(torc(self.port, *self.tls, '-user', 'shop', 'status'), 'no password for user shop')
        self.assertNotIn('hunter2', torc(self.port, '-password', 'hunter2', 'status').stderr)
        listed = torc(self.port, 'ACL', 'LIST', client_tls_ca=self.papers.ca, client_password_file=self.papers.password_file)
        self.assertRegex(listed.stdout, '(?m)^user shop on ')

    def test_a_password_file_is_read_as_editors_save_it(self):
        path = os.path.join(self.papers.folder, 'saved')
        for text, encoding in (PASSWORD, 'utf-8'), (f'{PASSWORD} \r\n\r\n', 'utf-8-sig'), (f'{PASSWORD}\r\n', 'utf-16'):
            with open(path, 'wb') as file: file.write(text.encode(encoding))
            self.assertEqual(torc(self.port, *self.tls, '-user', 'shop', '-password-file', path, 'SET', 'shop:a', '1').stderr, '')
        for text in '', 'two\nlines': self.assert_refused(torc(self.port, '-password-file', self.papers.file('saved', text), 'status'), 'one line')

    def test_bench_logs_in_with_each_protocol(self):
        report, few = os.path.join(self.papers.folder, 'report'), ['-keys', '20', '-requests', '100', '-clients', '2']
        for protocol in 'resp', 'json', 'http':
            self.ring.order('bench', '-protocol', protocol, '-cluster', '-consistency', 'one', '-json', report, *few)
            with open(report) as file: self.assertEqual(json.load(file)['run']['errors'], 0)
        against = ['bench', '-against', f'torcs://{HOST}:{self.port}', '-rounds', '1', *few]
        self.assertRaisesRegex(RuntimeError, 'NOAUTH', self.ring.order, *against)
        self.ring.order(*against, '-against-login')

    def test_on_a_terminal_the_password_is_neither_shown_nor_remembered(self):
        ours, theirs = pty.openpty()
        for end in ours, theirs: self.addCleanup(os.close, end)
        shown = bytearray()

        def start():
            command = ['setsid', '-c', os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{self.port}', *self.tls, '-user', 'default']
            process = subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env={'HOME': self.papers.folder, 'TERM': 'dumb'})
            self.addCleanup(process.kill)
            shown.clear()
            return process

        def answer(prompt, line):
            def has_come():
                if select.select([ours], [], [], 0)[0]: shown.extend(os.read(ours, 4096))
                return prompt.encode() in shown
            until(has_come, 20, lambda: f'{prompt!r} in {shown}')
            os.write(ours, line.encode())

        process = start()
        answer('Password for default: ', 'half\x03')
        self.assertNotEqual(process.wait(20), 0)
        self.assertTrue(termios.tcgetattr(theirs)[3] & termios.ECHO)
        process = start()
        answer('Password for default: ', self.papers.password + '\n')
        answer('> ', 'acl setuser eve >hunter2\nACL SETUSR eve ">hunter2\nAUTH hunter2\nACL USERS\n')
        answer('retired', 'EXIT\n')
        self.assertEqual(process.wait(20), 0)
        self.assertNotIn(self.papers.password.encode(), shown)
        with open(os.path.join(self.papers.folder, '.torc_history')) as file: history = file.read()
        self.assertIn('USERS', history)
        self.assertNotIn('hunter2', history)


if __name__ == '__main__': unittest.main()
