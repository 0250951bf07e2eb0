"""What a build says about itself, the image's health check, and what the Debian package rests on."""
import json
import os
import re
import shutil
import socket
import subprocess
import tomllib
import unittest
from pathlib import Path

import settings
from guarded import GuardedCase
from processes import HOST, Server, folder, free_ports, run, until

STAMP = 'Sources/System/CStamp'
MAIN = '#include <stdio.h>\n#include "shim.h"\nint main() { puts(torc_commit() ? torc_commit() : "unknown"); }\n'


@unittest.skipUnless(settings.target == 'torc' and shutil.which('git'), 'about Torc, and needs git')
class StampTests(unittest.TestCase):
    """Compiles the stamp alone, in repositories of its own."""

    def setUp(self):
        self.folder = Path(folder('torc-stamp.'))
        self.tree = self.folder / 'tree'
        shutil.copytree(Path(settings.ROOT, STAMP), self.tree / STAMP)
        shutil.copy(Path(settings.ROOT, '.gitattributes'), self.tree)

    def git(self, *words):
        identity = ['-c', 'user.name=Zoë', '-c', 'user.email=zoe@example.com', '-c', 'commit.gpgsign=false']
        return subprocess.run(['git', *identity, *words], cwd=self.tree, check=True, capture_output=True, text=True).stdout

    def commit(self):
        self.git('add', '.')
        self.git('commit', '--allow-empty', '-m', 'A change')
        return self.git('rev-parse', 'HEAD')[:7]

    def stamp(self, tree):
        main = ['clang', '-c', '-x', 'c', '-', '-I', Path(settings.ROOT, 'Sources/System/CCommit')]
        subprocess.run([*main, '-o', 'main.o'], input=MAIN.encode(), cwd=self.folder, check=True)
        stamp = ['clang', '-std=c++17', '-Werror', '-I', tree / STAMP / 'include', tree / STAMP / 'stamp.cpp']
        subprocess.run([*stamp, 'main.o', '-o', 'program'], cwd=self.folder, check=True)
        self.assertNotIn(b'example.com', (self.folder / 'program').read_bytes())
        return run([self.folder / 'program'], 20)[1].strip()

    def test_the_stamp_follows_head_and_survives_an_archive(self):
        self.assertEqual(self.stamp(self.tree), 'unknown')
        self.git('init')
        first, second = self.commit(), self.commit()
        self.assertEqual(self.stamp(self.tree), second)
        self.git('reset', '--hard', first)
        self.assertEqual(self.stamp(self.tree), first)
        self.git('reflog', 'expire', '--expire=all', '--all')
        self.assertEqual(self.stamp(self.tree), 'unknown')
        self.git('checkout', second)
        self.assertEqual(self.stamp(self.tree), second)
        self.git('archive', '-o', self.folder / 'tree.zip', first)
        shutil.unpack_archive(self.folder / 'tree.zip', self.folder / 'unpacked')
        self.assertEqual(self.stamp(self.folder / 'unpacked'), first)


class PackagingTests(GuardedCase):
    def test_version_status_and_info_name_the_same_commit(self):
        said = run([os.path.join(settings.binaries, 'torc-node'), '-version'], 20)[1]
        self.assertRegex(said, pattern := r'\Atorc-node (\d+\.\d+\.\d+) \(commit ([0-9a-f]{7}|unknown)\), peer protocol (\d+)\n\Z')
        version, commit, protocol = re.match(pattern, said).groups()
        if Path(settings.ROOT, '.git/logs/HEAD').exists(): self.assertNotEqual(commit, 'unknown')
        self.assertEqual(self.torc(None, '-version'), f'torc {version} (commit {commit})\n')
        node = self.node().start('-storage', 'memory').await_ready()
        self.assertIn(f'torc_version:{version}\r\ntorc_commit:{commit}\r\n'.encode(), node.ask('INFO', 'server')[1])
        [row] = json.loads(self.torc(node, '-json', 'STATUS'))['nodes']
        self.assertEqual(row['peer_protocol'], int(protocol))
        self.assertEqual((row['version'], row['commit'] or 'unknown'), (version, commit))
        self.assertRegex(self.torc(node, 'STATUS'), rf'VERSION +COMMIT\n.* {version} +{row["commit"] or "[?]"}\n')

    def test_info_counts_the_keys_led_of_a_database_in_one_slot(self):
        node = self.node().start('-storage', 'memory', '-db0', 'single').await_ready()
        node.ask('MSET', 'a', 1, 'b', 2)
        self.assertIn(b'keys_led:2\r\n', node.ask('INFO', 'everything')[1])

    def test_a_name_that_does_not_resolve_is_no_usage_error(self):
        # No name server can be reached from a new network namespace.
        offline = ['unshare', '--net', *['--map-root-user'] * bool(os.geteuid())]
        for flag in '-addr', '-sentinel-addr':
            code, _, errors = run([*offline, os.path.join(settings.binaries, 'torc-node'), '-storage', 'memory', flag, 'node.invalid:8081'], 60)
            self.assertEqual(code, 1, errors)
            self.assertIn('cannot resolve node.invalid', errors)
        for words in ['status'], ['backup', Path(self.folder, 'backup')]:
            self.torc(None, '-server', 'node.invalid:8081', '-timeout', '1s', *words, starter=offline, code=3)

    def test_each_new_name_is_followed_by_a_sync_of_its_folder(self):
        node, out, trace = self.node().start('-storage', 'memory').await_ready(), Path(self.folder, 'out'), Path(self.folder, 'trace')
        out.mkdir()
        for words in (['backup', out / 'backup'], ['backup', out, '-keep', 1], ['export', out / 'dump.rdb'], ['support', out / 'support'],
                      ['secret', 'new', out / 'secret'], ['init', 'a', '-out', f'{out}/ring/'], ['init', '-add', 'b', '-out', out / 'ring']):
            with self.subTest(words):
                before = set(out.rglob('*'))
                self.torc(node, *words, starter=['strace', '-y', '-o', trace, '-e', 'trace=/^(rename|mkdir|open|fsync)'])
                calls, made = trace.read_text().replace('//', '/'), set(out.rglob('*')) - before
                self.assertTrue(made)
                for path in made:
                    naming = re.search(rf'"{re.escape(str(path))}/?".* = \d', calls)
                    self.assertRegex(calls[naming.end():], rf'fsync\(\d+<{re.escape(str(path.parent))}>\) += 0')

    def test_the_health_check_asks_where_the_node_listens(self):
        has_ipv6 = Path('/proc/net/if_inet6').exists() and ' lo\n' in Path('/proc/net/if_inet6').read_text()
        for host in [HOST, '127.0.0.2'] + ['[::1]'] * has_ipv6:
            node = self.node()
            node.host = host
            node.start('-storage', 'memory', '-sentinel-addr', f'{host}:0')
            check = [os.path.join(settings.ROOT, 'scripts/container'), 'health', str(node.pid)]
            until(lambda check=check: run(check, 20)[0] == 0, 30, f'the node at {host} is healthy')
            node.end()
            self.assertEqual(run(check, 20), (1, '', 'container: the node does not listen\n'))


@unittest.skipUnless(settings.target == 'torc', 'about Torc')
class InitTests(unittest.TestCase):
    def torc(self, *words): return run([os.path.join(settings.binaries, 'torc'), *map(str, words)], 90)

    def start(self, machine, name, port):
        """Returns once the node has told systemd that it listens."""
        place = Path(folder('torc-init.'))
        (place / 'torc.toml').write_text((machine / 'torc.toml').read_text().replace('/etc/torc', str(machine)))
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(str(place / 'notify'))
        manager.settimeout(60)
        node = Server(port)
        node.launch([os.path.join(settings.binaries, 'torc-node'), '-config', 'torc.toml', '-id', name, '-transfer-rate', '0',
                     '-storage', 'memory', '-addr', f'{machine.name}:{port}', '-sentinel-addr', f'{HOST}:0'], place,
                    {'NOTIFY_SOCKET': str(place / 'notify'), 'TORC_READONLY_PORT': 'auto'})
        self.addCleanup(node.end)
        self.assertEqual(manager.recv(100), b'READY=1')
        socket.create_connection((machine.name, port)).close()

    def test_its_files_make_a_protected_ring_that_a_fourth_machine_joins(self):
        out, ports = Path(folder('torc-init.'), 'ring'), free_ports(4)
        self.assertEqual(self.torc('init', *(f'{HOST}:{port}' for port in ports[:3]), '-out', out, '-db0', 'single')[0], 0)
        for number, port in enumerate(ports[:3], 1): self.start(out / HOST, f'node{number}', port)
        server = ['-server', f'localhost:{ports[0]}', '-tls-ca', out / 'ca.crt']
        login = [*server, '-password-file', out / 'password']
        self.assertEqual(self.torc(*login, 'status', '-wait', 'settled', '-nodes', 3)[0], 0)
        self.assertEqual(self.torc(*login, 'mset', 'a', 1, 'b', 2)[0], 0)
        self.assertEqual(self.torc(*server, 'get', 'a')[0], 2)
        probe = ['redis-cli', '-p', str(ports[0]), '-a', (out / 'password').read_text().strip(), 'CLUSTER', 'SLOTS']
        self.assertIn('cluster support disabled', run(probe, 90)[1])
        login[1] = f'127.0.0.2:{ports[3]}'
        self.assertEqual(self.torc('init', '-add', login[1], '-out', out)[0], 0)
        self.assertEqual({path.stat().st_mode & 0o077 for path in [out, *out.rglob('*')]}, {0})
        self.start(out / '127.0.0.2', 'node4', ports[3])
        code, status, errors = self.torc(*login, '-json', 'status', '-wait', 'settled', '-nodes', 4)
        self.assertEqual(code, 0, errors)
        self.assertEqual([node['zone'] for node in json.loads(status)['nodes']], ['machine1'] * 3 + ['machine2'])
        self.assertEqual(self.torc(*login, 'get', 'b')[1], '2\n')

    def test_added_machines_inherit_edits_and_a_refusal_changes_nothing(self):
        out = Path(folder('torc-init.'), 'ring')

        def contents(): return {path: path.is_file() and path.read_bytes() for path in out.rglob('*')}
        self.assertIn('systemctl restart torc', self.torc('init', 'm', 'b', 'c', '-out', out, '-sentinel-name', 'shop')[1])
        key, first = (out / 'ca.key').rename(out.parent / 'safe.key'), out / 'm' / 'torc.toml'
        first.write_text("advertise='m:1'\n" + first.read_text().replace('# tls-only', 'tls-only') + '[[databases]]\nnumber = 1\n')
        for name in 'password', 'sentinel-password': (out / 'm' / name).write_text('plums\n')
        (out / 'taken').mkdir()
        before, add = contents(), ['init', '-out', out, '-add']
        for words, reason in ((['d'], '-ca-key'), (['d', '-ca-key', out / 'b' / 'node.key'], 'not the private key'),
                              (['B:7000', '-ca-key', key], 'as node2'), (['d:1', 'd:2', '-ca-key', key], 'no zones'),
                              (['d', 'taken', '-ca-key', key], 'it exists'), (['d', '-db0', 'single'], 'leave out')):
            with self.subTest(words):
                code, _, errors = self.torc(*add, *words)
                self.assertEqual((code, errors.count('\n'), contents()), (2, 1, before))
                self.assertIn(reason, errors)
        for words in ['a'], ['e', '-zone', 'rack2']: self.assertEqual(self.torc(*add, *words, '-ca-key', key)[0], 0)
        self.assertIn('-zone', self.torc(*add, 'f', '-ca-key', key)[2])
        self.assertLessEqual(before.items(), contents().items())
        expected = tomllib.loads(first.read_text()) | {'id': 'node5', 'readonly-port': 26479, 'cluster-commands': 'no'}
        del expected['advertise']
        expected['nodes'] += [{'id': 'node4', 'address': 'a:8081'}, {'id': 'node5', 'address': 'e:8081', 'zone': 'rack2'}]
        self.assertEqual(tomllib.loads((out / 'e' / 'torc.toml').read_text()), expected)
        for name in 'password', 'sentinel-password', 'ring.secret', 'ca.crt':
            self.assertEqual((out / 'e' / name).read_bytes(), before[out / 'm' / name])

    def test_an_added_machine_gets_the_ports_of_the_first(self):
        out = Path(folder('torc-init.'), 'ring')
        self.assertEqual(self.torc('init', 'a:6379', 'b:6379', 'c:6379', '-out', out)[0], 0)
        first = out / 'a' / 'torc.toml'
        first.write_text(first.read_text().replace('26379', '5000').replace('26479', '5001'))
        self.assertEqual(self.torc('init', '-add', 'd', '-out', out)[0], 0)
        added = tomllib.loads((out / 'd' / 'torc.toml').read_text())
        self.assertEqual([added[name] for name in ('addr', 'sentinel-addr', 'readonly-port')], ['0.0.0.0:6379', '0.0.0.0:5000', 5001])

    def test_bad_arguments_and_a_folder_that_exists_get_one_line_and_nothing_is_written(self):
        parent = Path(folder('torc-init.'))
        for words in ([], ['a', 'a:8081'], ['a,b'], ['../a'], ['0.0.0.0'], ['a:0'], ['a', '-sentinel-name', 'a"b'], ['a', '-out', parent],
                      ['-add'], ['-add', 'a'], ['-add', 'a', '-out', parent], ['a', '-zone', 'b']):
            with self.subTest(words):
                code, _, errors = self.torc('init', *words, *['-out', parent / 'ring'] * ('-out' not in words))
                self.assertEqual((code, errors.count('\n'), list(parent.iterdir())), (2, 1, []))
