"""torc restart -all, and a rolling restart that meets another peer protocol. The test is the nodes' service manager."""
import contextlib
import itertools
import json
import os
import signal
import subprocess
import threading
import unittest
from pathlib import Path

import redis

import next_release
import processes
import settings
from processes import HOST, Node, Ring, free_ports, until

SECONDS = 120


class Writer(threading.Thread):
    """Sets new keys at one node."""

    def __init__(self, node):
        super().__init__(daemon=True)
        self.prefix, self.acknowledged, self.stopped = node.name, [], threading.Event()
        self.client = redis.Redis(HOST, node.port, socket_timeout=SECONDS, retry=None)
        self.start()

    def run(self):
        for number in itertools.count():
            if self.stopped.wait(0.01): return
            with contextlib.suppress(redis.RedisError):
                self.client.set(f'{self.prefix}-{number}', number)
                self.acknowledged.append(number)

    def await_progress(self):
        goal = len(self.acknowledged) + 10
        until(lambda: len(self.acknowledged) >= goal, SECONDS, f'{self.prefix} takes writes')

    def stop(self):
        self.stopped.set()
        self.join(SECONDS)

    def lost(self):
        values = self.client.mget([f'{self.prefix}-{number}' for number in self.acknowledged])
        return [number for number, value in zip(self.acknowledged, values) if value != b'%d' % number]


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class RestartCase(unittest.TestCase):
    def found(self, count=3, *flags, storage='rocksdb'):
        self.ring = Ring(settings.binaries, count, *flags, storage=storage)
        self.addCleanup(self.ring.close)
        self.nodes, self.folder, self.runs = self.ring.nodes, Path(processes.folder('torc-restart.')), itertools.count()

    def command(self, *words, server=None):
        return [os.path.join(settings.binaries, 'torc'), '-server', f'{HOST}:{(server or self.nodes[0]).port}', *words]

    def torc(self, *words): return processes.run(self.command(*words), SECONDS)

    def restart(self, words, nodes, act, server=None):
        """Runs torc with a command that waits until `act` has dealt with `nodes`. Returns the exit code, the output and the errors.

        `act` begins only when the commands of all `nodes` run. It may return exit codes for them, by name.
        """
        folder = self.folder / f'run{next(self.runs)}'
        folder.mkdir()
        hook = (f'cd {folder}; touch asked-$NODE_ID-$NODE_PORT; until [ -e done ]; do sleep 0.05; [ -d {folder} ] || exit; done; '
                'exit $(cat $NODE_ID 2>/dev/null || echo 0)')
        with subprocess.Popen(self.command(*words, '-exec', hook, server=server), stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True, start_new_session=True) as torc:
            try:
                asked = {f'asked-{node.name}-{node.port}' for node in nodes}
                until(lambda: asked <= set(os.listdir(folder)) or torc.poll() is not None, SECONDS, 'all commands run')
                if torc.poll() is not None: self.fail(torc.communicate())
                for name, code in (act(nodes) or {}).items(): (folder / name).write_text(str(code))
                (folder / 'done').touch()
                output, errors = torc.communicate(timeout=SECONDS)
            finally:
                processes.kill(torc)
        self.assertEqual({path.name for path in folder.glob('asked-*')}, asked)
        return torc.returncode, output, errors

    def stop(self, nodes):
        for node in nodes: os.kill(node.pid, signal.SIGTERM)
        self.assertEqual([node.process.wait(SECONDS) for node in nodes], [0] * len(nodes))

    def cycle(self, nodes):
        self.stop(nodes)
        for node in nodes: node.launch(node.process.args, node.folder)

    @contextlib.contextmanager
    def writes(self, nodes):
        writers = [Writer(node) for node in nodes]
        for writer in writers: self.addCleanup(writer.stop)
        for writer in writers: writer.await_progress()
        yield writers
        for writer in writers: writer.await_progress()
        for writer in writers: writer.stop()
        self.assertEqual([writer.lost() for writer in writers], [[]] * len(writers))


class AtOnce(RestartCase):
    def test_restartAll_throughAGatewayUnderWrites_losesNothing(self):
        self.found(4)
        reader = Node(self.ring, 5, free_ports(1)[0])
        reader.launch([self.ring.program, '-id', 'n5', '-role', 'reader', '-addr', f'{HOST}:{reader.port}', '-data', 'data',
                       '-join', f'{HOST}:{self.nodes[0].port}'], reader.folder)
        self.addCleanup(reader.await_ready().end)
        gateway = processes.Gateway(self.ring.program, self.ring.folder, '-join', f'{HOST}:{self.nodes[0].port}').await_ready()
        self.addCleanup(gateway.end)
        nodes = [*self.nodes, reader]
        with self.writes([*self.nodes, gateway]):
            code, output, errors = self.restart(['-json', 'restart', '-all'], nodes, self.cycle, server=gateway)
            self.assertEqual(code, 0, errors)
            self.assertEqual([node.is_ready() for node in nodes], [True] * 5)
        *events, last = map(json.loads, output.splitlines())
        self.assertCountEqual(events, [{'node': node.name, 'event': event} for node in nodes for event in ('restarting', 'restarted')])
        self.assertEqual(last, {'event': 'serving', 'pause_ms': last['pause_ms']})
        self.assertIn('gateways are not restarted (1 connected)', errors)

    def test_restartAll_whereSomethingFails_saysSoAndCanGoOn(self):
        self.found()
        n1, n2, n3 = self.nodes
        self.assertEqual(self.torc('restart', '-all', '-dry-run', '-exec', f'touch {self.folder}/ran'),
                         (0, 'n1: would restart\nn2: would restart\nn3: would restart\n', ''))
        code, _, errors = self.torc('restart', '-all', '-only', 'n2', '-exec', 'true', '-timeout', '3s')
        self.assertEqual((code, errors), (1, 'torc: timed out: the command has not restarted n2. Go on with -all -only n2\n'))
        with self.writes(self.nodes):
            code, _, errors = self.restart(['restart', '-all'], self.nodes, lambda _: self.cycle([n1, n2]) or {'n3': 7})
            self.assertEqual((code, errors), (1, 'torc: the command for n3 exited with 7. Go on with -all -only n3\n'))
            self.stop([n3])
            self.assertEqual(self.torc('restart', '-all', '-exec', f'touch {self.folder}/ran'), (
                1, '', 'torc: n3 does not answer: start or forget it first, or leave it out with -only n1,n2; nothing was restarted\n'))
            code, output, errors = self.restart(['restart', '-all', '-only', 'n1,n2'], [n1, n2], self.cycle)
            self.assertEqual(code, 0, errors)
            self.assertRegex(output, r'\nThe ring paused for at most \d+\.\d s\.\nn3 is ')
            self.assertIn('n3 is down and is not restarted', errors)
            n3.start().await_ready()
        self.assertFalse((self.folder / 'ran').exists())

    def test_restartAll_whereNodesWouldLoseTheirKeys_isRefused(self):
        for storage, flags, reason in ('memory', [], '-storage memory'), ('rocksdb', ['-on-term', 'leave'], '-on-term leave'):
            self.found(1, *flags, storage=storage)
            code, output, errors = self.torc('restart', '-all', '-exec', f'touch {self.folder}/ran')
            self.assertEqual((code, output), (2, ''))
            self.assertIn(f'n1 has {reason}', errors)
            self.assertFalse((self.folder / 'ran').exists())


class AnotherProtocol(RestartCase):
    def upgrade(self, nodes):
        ports = free_ports(len(nodes))
        self.stop(nodes)
        for node, port in zip(nodes, ports):
            node.launch([self.folder / 'torc-node', *node.process.args[1:], '-addr', f'{HOST}:{port}', '-advertise', f'{HOST}:{node.port}'],
                        node.folder)
            self.addCleanup(next_release.StatusRelay(node.port, port).close)

    def test_rollingRestart_intoAnotherProtocol_stopsAndRestartAllFinishes(self):
        self.found()
        next_release.write_secret(self.folder / 'secret')
        next_release.write_program(self.folder / 'torc-node', self.ring.program, self.folder / 'secret')
        conflict = 'n1 speaks a newer peer protocol than n2, n3, so they refuse each other. Upgrade the rest at once with -all -only n2,n3'
        with self.writes(self.nodes) as writers:
            self.assertEqual(self.restart(['restart', '-rolling'], self.nodes[:1], self.upgrade),
                             (1, 'n1: restarting\n', f'torc: stopped at n1: {conflict}\n'))
            writers[1].await_progress()
            self.assertEqual(self.torc('restart', '-rolling', '-only', 'n2,n3', '-exec', 'false'),
                             (1, '', f'torc: {conflict}; nothing was restarted\n'))
            code, _, errors = self.restart(['restart', '-all', '-only', 'n2'], self.nodes[1:2], self.upgrade)
            self.assertEqual(code, 1)
            self.assertRegex(errors, 'n1, n2 speak a newer peer protocol than n3, .* -all -only n3\n')
            writers[0].await_progress()
            code, _, errors = self.restart(['restart', '-all', '-only', 'n3'], self.nodes[2:], self.upgrade)
            self.assertEqual((code, errors), (0, ''))
