"""Generates the tables of docs/reference from what the built programs say about themselves. test_reference.py runs it.

In a page, a generated part stands between `<!-- generated: NAME -->` and `<!-- end -->`.
"""
import contextlib
import http.client
import itertools
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import processes
import settings
from certificates import Authority
from processes import Node, Ring, until
from wire import Link

FOLDER: Path = Path(settings.ROOT, 'docs', 'reference')
PART: re.Pattern[str] = re.compile(r'^(<!-- generated: ([\w-]+) -->\n).*?^(<!-- end -->)$', re.M | re.S)
# Ends the help of each flag that stands for a ring setting.
RING_FLAG_SUFFIX: str = '; applies if the ring has no value yet'
REDIS_VERSION: tuple[int, int] = (7, 2)


class Flag(NamedTuple):
    name: str
    value: str
    text: str


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def line(cells: Sequence[str]) -> str: return '|' + ''.join(f' {cell} |' if cell else ' |' for cell in cells) + '\n'
    return line(head) + '|---' * len(head) + '|\n' + ''.join(line([cell.replace('|', '\\|') for cell in row]) for row in rows)


def flags(program: str) -> list[Flag]:
    lines = subprocess.check_output([os.path.join(settings.binaries, program), '-help'], text=True).splitlines()
    found = []
    for line in itertools.takewhile(bool, lines[3:]):
        match = re.fullmatch(r'  -(\S+)(?: (\S+))? +(.*)', line)
        if not match: raise ValueError(f'{program} -help: not a flag: {line}')
        found.append(Flag(*match.groups('')))
    return [flag for flag in found if flag.name not in ('help', 'version')]


def flag_table(program: str) -> str:
    def row(flag: Flag) -> tuple[str, str]:
        text = '[ring setting](settings.md#ring-settings)' if RING_FLAG_SUFFIX in flag.text else flag.text
        return f'`{f"-{flag.name} {flag.value}".strip()}`', text
    return table(('flag', 'meaning'), map(row, flags(program)))


def request(node: Node, method: str, path: str) -> str:
    with contextlib.closing(http.client.HTTPConnection(*node.address, timeout=60)) as link:
        link.request(method, path)
        return link.getresponse().read().decode()


def plain(reply: tuple[str, Any]) -> Any:
    """A reply without its RESP types."""
    _, value = reply
    if isinstance(value, list): return [plain(item) for item in value]
    return value.decode() if isinstance(value, bytes) else value


def pairs(items: list[Any]) -> dict[str, Any]: return dict(zip(items[::2], items[1::2], strict=True))


def setting_names(node: Node) -> list[str]:
    """Those that CONFIG SET changes. A request that names no setting is refused with a list of them."""
    def listed(query: str) -> list[str]:
        error: str = json.loads(request(node, 'POST', f'/cluster/settings{query}'))['error']
        return error.removeprefix('give at least one of ').split(', ')
    of_ring = [name for name in listed('') if name not in ('sharding', 'leader-zone')]
    return of_ring + [f'db1.{name}' for name in listed('?database=1')]


def setting_values(node: Node, name: str) -> str:
    """The type and range of a setting, from the error for a value that no setting accepts."""
    error: str = plain(node.ask('CONFIG', 'SET', name, -1 << 63))
    if match := re.search(r'between (\S+) and (\S+) inclusive', error):
        return f'{match[1]} or more' if int(match[2]) == (1 << 63) - 1 else f'{match[1]} to {match[2]}'
    if match := re.search('one of the following: (.*)', error): return match[1]
    for phrase, values in (("'yes' or 'no'", 'yes, no'), ('a memory value', 'size'), ('event class', 'letters')):
        if phrase in error: return values
    raise ValueError(f'{name} has an unknown type: {error}')


def needs_no_quorum(node: Node, name: str, default: str, values: str) -> bool:
    """A transaction can change only the settings that nodes may keep in memory. Any setting accepts its present value."""
    others = [str(int(default) + 1)] if default.isdigit() else ['Ex'] if values == 'letters' else values.split(', ')
    value = next(other for other in others if other != default)
    with contextlib.closing(Link(node.address)) as link:
        link.ask(b'MULTI')
        link.ask(b'CONFIG', b'SET', name.encode(), value.encode())
        return bool(link.ask(b'EXEC') == b'*1\r\n+OK\r\n')


def setting_table(node: Node) -> str:
    meanings = {flag.name: re.sub(r' \(default \S+\)$', '', flag.text).removesuffix(RING_FLAG_SUFFIX) for flag in flags('torc-node')}
    # A database is listed only once it has a setting of its own.
    database_defaults = json.loads(request(node, 'POST', '/cluster/settings?database=2&maxmemory=1gb'))['databases'][0]

    def row(name: str) -> tuple[str, ...]:
        own = name.removeprefix('db1.')
        if own != name and own in meanings: return f'`{name}`', 'unset', f'as `{own}`', ''
        values = setting_values(node, name)
        if own != name: return f'`{name}`', database_defaults[own], values, ''
        default: str = pairs(plain(node.ask('CONFIG', 'GET', name)))[name]
        return f'`{name}`', default or 'empty', values, '† ' * needs_no_quorum(node, name, default, values) + meanings[name]
    return table(('setting', 'default', 'values', 'meaning'), map(row, setting_names(node)))


def command_table(node: Node) -> str:
    def shown(name: str, fields: list[Any]) -> str:
        docs, text = pairs(fields), name.rpartition('|')[2].upper()
        if 'since' not in docs or tuple(map(int, docs['since'].split('.')[:2])) > REDIS_VERSION: text = f'**{text}**'
        subcommands = [shown(*item) for item in sorted(pairs(docs.get('subcommands', [])).items()) if not item[0].endswith('|help')]
        return f'{text} ({" ".join(subcommands)})' if subcommands else text
    groups: dict[str, list[str]] = {}
    for name, fields in sorted(pairs(plain(node.ask('COMMAND', 'DOCS'))).items()):
        groups.setdefault(pairs(fields)['group'], []).append(shown(name, fields))
    return table(('group', 'commands'), ((group, ' '.join(names)) for group, names in sorted(groups.items())))


def metric_list(node: Node) -> str:
    """In the node's order, because a description may refer to the one before it. A type is shown unless the name implies it."""
    def line(name: str, text: str, kind: str) -> str:
        implied = 'counter' if name.endswith('_total') else 'histogram' if name.endswith('_duration_seconds') else 'gauge'
        return f'- `{name}`{"" if kind == implied else f" ({kind})"}: {text}\n'
    return ''.join(line(*found) for found in re.findall(r'^# HELP (\S+) (.*)\n# TYPE \1 (\w+)$', request(node, 'GET', '/metrics'), re.M))


@contextlib.contextmanager
def nodes() -> Iterator[tuple[Node, Node]]:
    """A member and a read replica. With a disk and a certificate, the replica describes every metric, even those without a value."""
    certificate = Authority(processes.folder('torc-reference.')).issue()
    with contextlib.closing(Ring(settings.binaries, 1, *certificate.flags, storage='rocksdb')) as ring:
        ring.flags += ['-role', 'reader']
        replica = ring.add().await_ready()
        until(lambda: 'torc_reader_lag_seconds' in request(replica, 'GET', '/metrics'), 60, 'the read replica knows its lag')
        yield ring.nodes[0], replica


def generate() -> dict[str, str]:
    """The text of each part, by its name."""
    with nodes() as (member, replica):
        return {'torc-node': flag_table('torc-node'), 'torc': flag_table('torc'), 'ring-settings': setting_table(member),
                'redis-commands': command_table(member), 'metrics': metric_list(replica)}


def refreshed(page: str, parts: dict[str, str]) -> str:
    return PART.sub(lambda match: f'{match[1]}\n{parts[match[2]]}\n{match[3]}', page)
