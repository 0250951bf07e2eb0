"""The scene `security`: what TLS, the ring's secret and a user's rules cost."""
import functools
import itertools

import goals
import scenes
import settings
import tools
from goals import AT_LEAST, AT_MOST
from processes import HOST
from protected import Papers
from row import Row
from stores import Redis, Torc, Valkey

LOADS = list(itertools.product(('get', 'set'), (1, 16)))


def milliseconds(): return int(1000 * (settings.seconds or settings.amount(0.2, 0.8)))
def keys(): return settings.amount(10_000, 100_000)


def side(store, verb, pipeline, address=None, **flags):
    return functools.partial(tools.torc_bench, address or store.address, store.pids, mix=f'{verb}:1', pipeline=pipeline, keys=keys(),
                             duration=f'{milliseconds()}ms', load='no', **flags)


def rows(table, what, goal, ours, theirs):
    table += f' (runs of {milliseconds()} ms, {keys():,} keys)'
    yield Row(table, what, 'requests/s', AT_LEAST, goal, scenes.rates(ours), scenes.rates(theirs))
    yield Row(table, f'{what}, CPU', 'ns a request', AT_MOST, None, scenes.costs(ours), scenes.costs(theirs))


def tls(papers):
    """All with the same certificate, each with the ciphers that it chooses by itself."""
    torc = Torc(1, '-replicas', '1', *papers.pair.flags)
    kinds = [kind for kind in (Redis, Valkey) if kind.PROGRAM]
    addresses = {torc: torc.address}
    for kind in kinds:
        port, options = papers.redis_options()
        addresses[kind(*options)] = f'rediss://{HOST}:{port}'
    for store in addresses: store.load(keys())
    for verb, pipeline in LOADS:
        ours, *others = scenes.interleaved(*(side(store, verb, pipeline, address, tls_ca=papers.ca) for store, address in addresses.items()))
        for kind, theirs in zip(kinds, others):
            yield from rows(f'TLS, one node in memory ÷ {kind.__name__} with TLS', f'{verb.upper()}, P{pipeline}', goals.TLS[pipeline], ours, theirs)
    for store in addresses: store.end()


def secret(papers):
    rings = Torc(3, '-secret-file', papers.secret_file), Torc(3)
    for ring in rings: ring.load(keys())
    for pipeline, (flags, way) in itertools.product((1, 16), scenes.WAYS):
        runs = scenes.interleaved(*(side(ring, 'set', pipeline, **flags) for ring in rings))
        yield from rows('SET on three nodes, with a ring secret ÷ without', f'P{pipeline}{way}', goals.SECRET, *runs)
    for ring in rings: ring.end()


def user(papers):
    """The last of three patterns matches."""
    torc = Torc(1, '-replicas', '1')
    torc.load(keys())
    torc.nodes[0].ask('ACL', 'SETUSER', 'shop', 'on', f'>{papers.password}', '~cart:*', '%R~price:*', '~key:*', '+get', '+set')
    for verb, pipeline in LOADS:
        runs = scenes.interleaved(side(torc, verb, pipeline, user='shop', password_file=papers.password_file), side(torc, verb, pipeline))
        yield from rows('A user with two commands and three key patterns ÷ no login', f'{verb.upper()}, P{pipeline}', None, *runs)
    torc.end()


def scene():
    papers = Papers()
    return [*tls(papers), *secret(papers), *user(papers)]
