"""Runs the examples of the manual.

In a `console` block, a line that begins with `$ ` is a command for bash, `> ` continues it, and the other lines are its output, where `…`
stands for any text. Each page gets a new ring of three nodes with default flags, in place of the one that `scripts/ring` starts.
TORC_MANUAL_PAGES=first-steps.md,users.md runs only those pages.
"""
import contextlib
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

import processes
import settings
from caches.client import reference_ring

FOLDERS = [Path(settings.ROOT, 'docs', name) for name in ('getting-started', 'using', 'operating', 'reference')]
# test_http runs the examples of http.md.
PAGES = [Path(settings.ROOT, 'README.md'), *(page for folder in FOLDERS for page in sorted(folder.glob('*.md')) if page.name != 'http.md')]
# As on a terminal. Both programs take the last of two equal flags.
# With a function instead of an alias, `kill $!` would end only a subshell.
PRELUDE = "shopt -s expand_aliases; alias torc='torc -server localhost:8081' redis-cli='redis-cli --no-raw -p 8081'\n"


def examples(page):
    """Pairs of a command and its output."""
    for block in re.findall(r'^```console\n(.*?)^```$', page.read_text(), re.M | re.S):
        for command, output in re.findall(r'^\$ (.*(?:\n> .*)*)\n((?:(?!\$ ).*\n)*)', block, re.M):
            yield command.replace('\n> ', '\n'), output


def on_ring(text, ring):
    text = re.sub(r'\b808([123])\b', lambda match: str(ring.nodes[int(match[1]) - 1].port), text)
    return re.sub(r'\bserver([123])\b', r'n\1', text).replace('localhost', processes.HOST)


def pattern(output): return '.*'.join(re.escape(' '.join(part.split())) for part in output.split('…'))


class Addresses(unittest.TestCase):
    def test_redis_cli_is_given_a_port(self):
        """Without one, a reader's command goes to the Redis on 6379. PRELUDE hides that from the examples."""
        for page in PAGES:
            for command, _ in examples(page):
                with self.subTest(page=page.name): self.assertNotRegex(command, r'redis-cli (?![^;|\n]*-[pu] )')


@unittest.skipUnless(settings.target == 'torc', 'it is about a ring')
class Manual(unittest.TestCase):
    def run_page(self, page, ring):
        folder = processes.folder('torc-manual.')
        path = os.pathsep.join([settings.binaries, os.path.dirname(sys.executable), os.environ['PATH']])
        for command, expected in examples(page):
            result = subprocess.run(['bash', '-c', on_ring(PRELUDE + command, ring)], cwd=folder, env=os.environ | {'PATH': path}, text=True,
                                    stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120, check=False)
            with self.subTest(page=page.name, command=command):
                self.assertRegex(' '.join(result.stdout.split()), f'^{pattern(on_ring(expected, ring))}$')
                if not expected.strip('…\n'): self.assertEqual(result.returncode, 0, result.stdout)

    def test_examples_give_the_output_that_is_shown(self):
        only = os.environ.get('TORC_MANUAL_PAGES')
        pages = [page for page in PAGES if any(examples(page)) and (not only or page.name in only.split(','))]
        self.assertTrue(pages)
        for page in pages:
            with contextlib.closing(reference_ring(settings.binaries)) as ring: self.run_page(page, ring)
