"""What a build says about itself, the image's health check, and what the Debian package rests on."""
import json
import os
import re
import shutil
import socket
import subprocess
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
        self.assertRegex(said, pattern := r'\Atorc-node (\d+\.\d+\.\d+) \(commit ([0-9a-f]{7}|unknown)\)\n\Z')
        version, commit = re.match(pattern, said).groups()
        if Path(settings.ROOT, '.git/logs/HEAD').exists(): self.assertNotEqual(commit, 'unknown')
        self.assertRegex(self.torc(None, '-version'), pattern.replace('torc-node', 'torc'))
        node = self.node().start('-storage', 'memory').await_ready()
        self.assertIn(f'torc_version:{version}\r\ntorc_commit:{commit}\r\n'.encode(), node.ask('INFO', 'server')[1])
        [row] = json.loads(self.torc(node, '-json', 'STATUS'))['nodes']
        self.assertEqual((row['version'], row['commit'] or 'unknown'), (version, commit))
        self.assertRegex(self.torc(node, 'STATUS'), rf'VERSION +COMMIT\n.* {version} +{row["commit"] or "[?]"}\n')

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

    def test_its_files_make_a_protected_ring_whose_nodes_tell_systemd_when_they_listen(self):
        out, ports = Path(folder('torc-init.'), 'ring'), free_ports(3)
        self.assertEqual(self.torc('init', *(f'{HOST}:{port}' for port in ports), '-out', out, '-db0', 'single')[0], 0)
        self.assertEqual({path.stat().st_mode & 0o077 for path in [out, *out.rglob('*')]}, {0})
        configuration = out / HOST / 'torc.toml'
        configuration.write_text(configuration.read_text().replace('/etc/torc', str(out / HOST)))
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(str(out / 'notify'))
        manager.settimeout(60)
        for number, port in enumerate(ports, 1):
            node = Server(port)
            node.launch([os.path.join(settings.binaries, 'torc-node'), '-config', configuration, '-id', f'node{number}', '-storage', 'memory',
                         '-sentinel-addr', f'{HOST}:0'], out / f'node{number}', {'NOTIFY_SOCKET': str(out / 'notify')})
            self.addCleanup(node.end)
            self.assertEqual(manager.recv(100), b'READY=1')
            socket.create_connection(node.address).close()
        server = ['-server', f'localhost:{ports[0]}', '-tls-ca', out / 'ca.crt']
        login = [*server, '-password-file', out / 'password']
        self.assertEqual(self.torc(*login, 'status', '-wait', 'settled', '-nodes', 3)[0], 0)
        self.assertEqual(self.torc(*login, 'mset', 'a', 1, 'b', 2)[0], 0)
        self.assertEqual(self.torc(*server, 'get', 'a')[0], 2)

    def test_bad_arguments_and_a_folder_that_exists_get_one_line_and_nothing_is_written(self):
        parent = Path(folder('torc-init.'))
        for words in [], ['a', 'a:8081'], ['a,b'], ['../a'], ['0.0.0.0'], ['a:0'], ['a', '-sentinel-name', 'a"b'], ['a', '-out', parent]:
            with self.subTest(words):
                code, _, errors = self.torc('init', *words, *['-out', parent / 'ring'] * ('-out' not in words))
                self.assertEqual((code, errors.count('\n'), list(parent.iterdir())), (2, 1, []))
