"""What is measured. Each scene starts its stores, measures both sides in turn, and gives its rows."""
import itertools
import os
import signal
import statistics
import threading
import time

import cold_reads
import default_run
import fillings
import goals
import loads
import settings
import tools
import turns
from goals import AT_LEAST, AT_MOST
from processes import until
from row import Row
from settings import amount
from stores import Etcd, Nginx, Redis, Torc, Valkey
from wire import Link, tree

PIPELINES = (1, 16, 64)


def rounds(): return amount(1, 5)
def runs(): return settings.runs or rounds()  # of each side, where rates are compared
def seconds(): return settings.seconds or amount(0.4, 5)
def keys(): return amount(50_000, 1_000_000)
def duration(): return f'{int(1000 * seconds())}ms'


def interleaved(*sides, times=None):
    """Each of them once a round, each round in another order: what warms up or tires favours nobody. A list of results
    for each side."""
    results = [[] for _ in sides]
    for number in range(times or runs()):
        order = list(range(len(sides)))
        if number % 2: order.reverse()
        for index in order: results[index].append(sides[index]())
    return results


def measure(store, verb, pipeline, **flags):
    """A side: one run of torc bench."""
    flags = dict(mix=f'{verb}:1', pipeline=pipeline, keys=keys(), duration=duration(), load='no') | flags
    return lambda: tools.torc_bench(store.address, store.pids, **flags)


def rates(runs): return [run['rate'] for run in runs]
def costs(runs): return [run['server_ns'] for run in runs]


def pair(table, what, ours, theirs, goal, cpu_goal=None):
    """Rows of requests a second, and of processor time where that has a goal, of two sides of torc bench."""
    try: mine, other = interleaved(ours, theirs)
    except tools.Failed as error: return [Row(table, what, 'requests/s', AT_LEAST, goal, [], [], str(error))]
    rows = [Row(table, what, 'requests/s', AT_LEAST, goal, rates(mine), rates(other))]
    if cpu_goal: rows.append(Row(table, f'{what}, CPU', 'ns a request', AT_MOST, cpu_goal, costs(mine), costs(other)))
    return rows


# So few are in memory after the first GET of each.
WARM_KEYS = 1_000

# How a ring is asked: each request at the node that leads its slot, as a Redis with replicas is asked at its master; or at any
# node, which then asks that one.
WAYS = (({'cluster': True}, ''), ({}, ', through any node'))


def both_ways(table, what, ours, theirs, *goals):
    """The rows of `pair` for either way, with their goals; `ours` and `theirs` make a side of the flags that say which."""
    rows = []
    for (flags, words), goal in itertools.zip_longest(WAYS, goals): rows += pair(table, what + words, ours(**flags), theirs(**flags), goal)
    return rows


def redis_pair(table, verb, pipeline, torc, redis):
    """The same with redis-benchmark, which is told how many requests instead of how long."""
    counts = {torc: 20_000 * min(pipeline, 4), redis: 20_000 * min(pipeline, 4)}

    def side(store):
        def run():
            rate, cost = tools.redis_benchmark(store.port, store.pids, pipeline, counts[store], '-d', '100', '-r', str(keys()), '-t', verb)
            counts[store] = max(10_000, int(rate * seconds()))
            return {'rate': rate, 'server_ns': cost}
        return run
    what = f'{verb.upper()}, P{pipeline}, redis-benchmark'
    try:
        if not settings.short: side(torc)(), side(redis)()  # only to learn how many there should be
        mine, other = interleaved(side(torc), side(redis))
    except tools.Failed as error:
        return [Row(table, what, 'requests/s', AT_LEAST, goals.REDIS_BENCHMARK[pipeline], [], [], str(error))]
    return [Row(table, what, 'requests/s', AT_LEAST, goals.REDIS_BENCHMARK[pipeline], rates(mine), rates(other)),
            Row(table, f'{what}, CPU', 'ns a request', AT_MOST, goals.CPU[pipeline], costs(mine), costs(other))]


def memory():
    torc, redis = Torc(1, '-replicas', '1', storage='memory'), Redis()
    for store in (torc, redis): store.load(keys())
    rows, table = [], 'One node in memory ÷ redis-server without persistence'
    for verb in ('get', 'set'):
        for pipeline in PIPELINES:
            rows += redis_pair(table, verb, pipeline, torc, redis)
            rows += pair(table, f'{verb.upper()}, P{pipeline}, torc bench', measure(torc, verb, pipeline),
                         measure(redis, verb, pipeline), goals.TORC_BENCH[pipeline], goals.CPU[pipeline])
    redis.end()
    table = 'The JSON protocol ÷ the Redis protocol, one node in memory'
    for verb in ('get', 'set'):
        for pipeline in PIPELINES:
            rows += pair(table, f'{verb.upper()}, P{pipeline}', measure(torc, verb, pipeline, protocol='json'),
                         measure(torc, verb, pipeline), goals.JSON[pipeline])
    torc.end()
    return rows


def valkey():
    """The fastest of its kind."""
    table = 'One node in memory ÷ valkey-server without persistence'
    sides = [(verb, pipeline) for verb in ('get', 'set') for pipeline in PIPELINES]
    if not Valkey.PROGRAM:
        return [Row(table, f'{verb.upper()}, P{pipeline}', 'requests/s', AT_LEAST, goals.VALKEY[pipeline], [], [],
                    'valkey-server is not installed') for verb, pipeline in sides]
    torc, other = Torc(1, '-replicas', '1', storage='memory'), Valkey()
    for store in (torc, other): store.load(keys())
    rows = []
    for verb, pipeline in sides:
        rows += pair(table, f'{verb.upper()}, P{pipeline}', measure(torc, verb, pipeline), measure(other, verb, pipeline),
                     goals.VALKEY[pipeline])
    torc.end()
    other.end()
    return rows


def http():
    """Values over HTTP, beside a server that has the same answer to everything."""
    table = 'HTTP, one node in memory ÷ nginx that returns a fixed answer'
    sides = {'GET, 1 connection': 1, 'GET, 50 connections': 50}
    if not Nginx.PROGRAM:
        return [Row(table, what, 'requests/s', AT_LEAST, goals.HTTP, [], [], 'nginx is not installed') for what in sides]
    torc, other = Torc(1, '-replicas', '1', storage='memory'), Nginx()
    few = dict(keys=amount(500, 10_000))
    torc.load(few['keys'])
    rows = []
    for what, clients in sides.items():
        rows += pair(table, what, *(measure(store, 'get', 1, clients=clients, protocol='http', **few) for store in (torc, other)),
                     goals.HTTP)
    torc.end()
    other.end()
    return rows


def durable():
    rows = []
    for policy, wanted in (('everysec', goals.EVERYSEC), ('always', goals.ALWAYS)):
        torc = Torc(1, '-replicas', '1', '-fsync', policy, storage='rocksdb')
        redis = Redis('--appendonly', 'yes', '--appendfsync', policy)
        table = f'SET with -fsync {policy} ÷ Redis with appendfsync {policy}'
        for pipeline in PIPELINES:
            rows += pair(table, f'P{pipeline}', measure(torc, 'set', pipeline), measure(redis, 'set', pipeline), wanted[pipeline])
        torc.end()
        redis.end()
    return rows


def ring():
    """Three nodes, in memory as the Redis beside them."""
    torc, redis = Torc(3, storage='memory'), Redis(replicas=2)
    for store in (torc, redis): store.load(amount(10_000, 100_000))
    rows = []
    few = dict(keys=amount(10_000, 100_000))

    def side(verb, pipeline, **flags): return lambda **way: measure(torc, verb, pipeline, **few, **flags, **way)
    for pipeline in (1, 16):
        other = measure(redis, 'set', pipeline, wait=1, **few)
        rows += both_ways('SET on three nodes ÷ Redis with two replicas and WAIT 1', f'P{pipeline}', side('set', pipeline),
                          lambda other=other, **_: other, goals.REPLICATED_SET, goals.REPLICATED_SET_THROUGH_ANY[pipeline])
    redis.end()
    table = 'Three nodes among themselves'
    rows += both_ways(table, 'GET at quorum ÷ GET at one, P16', side('get', 16), side('get', 16, consistency='one'), goals.QUORUM_GET,
                      goals.QUORUM_GET_THROUGH_ANY)
    rows += both_ways(table, 'INCR ÷ SET, P16', side('incr', 16), side('set', 16), goals.INCR)
    torc.end()
    return rows


def applications():
    """Database 1, scripts, and publish and subscribe."""
    common = loads.Generator(), 'Database 1, scripts and PUBLISH', loads.ALL, loads.prepare
    return [*loads_alone(*common), *loads_replicated(*common, through_another=True)]


def collections():
    generator = loads.Generator()
    return [*benchmark_alone(), *loads_alone(generator, 'Job queues', loads.QUEUES, loads.prepare_collections),
            *loads_replicated(generator, 'Collections', loads.BENCHMARK + loads.QUEUES, loads.prepare_collections),
            *collections_space()]


def single_servers(): return [Torc(1, '-replicas', '1', storage='memory'), Redis(), *([Valkey()] if Valkey.PROGRAM else [])]


def benchmark_alone():
    table, stores = "redis-benchmark's default run, one node ÷ the faster of Redis and Valkey", single_servers()
    for pipeline, goal in goals.APPLICATIONS.items():
        for store in stores: loads.send(store, [[b'FLUSHALL']])
        for test in default_run.TESTS:
            head = table, f'{test.name}, P{pipeline}', 'requests/s', AT_LEAST, goal if test.is_default else None
            try: mine, *theirs = interleaved(*(test.side(store, pipeline) for store in stores))
            except tools.Failed as error: yield Row(*head, [], [], str(error))
            else:
                store, faster = max(zip(stores[1:], theirs), key=lambda item: statistics.median(rates(item[1])))
                cost = statistics.median(costs(mine)) / statistics.median(costs(faster))
                yield Row(*head, rates(mine), rates(faster), f'{type(store).__name__}; CPU {cost:.2f}')
    for store in stores: store.end()


def collections_space():
    def growth(store, commands):
        server = (store.nodes if isinstance(store, Torc) else store.servers)[0]
        try:
            before = server.memory('RssAnon')
            loads.send(store, commands, at_once=10)
            return [(server.memory('RssAnon') - before) / 1e6]
        finally: store.end()
    for what, filling, count in (('{:,} hashes of five fields', fillings.small_hashes, amount(10_000, 100_000)),
                                 ('a sorted set of {:,}', fillings.sorted_set, amount(50_000, 1_000_000)),
                                 ('a list of {:,} jobs of 100 B', fillings.queue, amount(50_000, 1_000_000))):
        head = 'Memory of collections, one node ÷ Valkey', what.format(count), 'MB', AT_MOST, goals.COLLECTION_BYTES
        try:
            if not Valkey.PROGRAM: raise tools.Failed('valkey-server is not installed')
            commands = list(filling(range(count)))
            yield Row(*head, growth(Torc(1, '-replicas', '1', storage='memory'), commands), growth(Valkey(), commands))
        except tools.Failed as error: yield Row(*head, [], [], str(error))


def loads_alone(generator, title, chosen, prepare):
    table = f'{title}, one node ÷ the faster of Redis and Valkey (runs of {loads.milliseconds()} ms)'
    torc, *others = single_servers()
    for store in (torc, *others): prepare(store)
    for load, (pipeline, goal) in itertools.product(chosen, goals.APPLICATIONS.items()):
        head = table, f'{load.name}, P{pipeline}', 'requests/s', AT_LEAST, goal
        try: mine, *theirs = interleaved(*(generator.side(load, pipeline, [store]) for store in (torc, *others)))
        except tools.Failed as error: yield Row(*head, [], [], str(error))
        else:
            note = '; '.join(f'{type(store).__name__} {statistics.median(series):,.0f}' for store, series in zip(others, theirs))
            yield Row(*head, mine, max(theirs, key=statistics.median), note)
    for store in (torc, *others): store.end()


def loads_replicated(generator, title, chosen, prepare, through_another=False):
    table = (f'{title}, three nodes ÷ Redis with two replicas and WAIT 1 after writes '
             f'(runs of {loads.milliseconds()} ms)')
    torc, redis = Torc(3, storage='memory'), Redis('--repl-diskless-sync-delay', '0', replicas=2)
    for store in (torc, redis): prepare(store)
    leader = torc.ring.leader('db1')
    rest = [node for node in torc.nodes if node is not leader]
    for load, pipeline in itertools.product(chosen, goals.APPLICATIONS):
        ways = [('', goals.APPLICATIONS_REPLICATED, [leader, *rest])]
        if through_another and not load.subscribers: ways.append((', through another node', None, rest))
        sides, note = [generator.side(load, pipeline, nodes) for _, _, nodes in ways], ''
        try: other, *ours = interleaved(generator.side(load, pipeline, redis.servers, wait=loads.WAIT if load.writes else loads.NO_WAIT), *sides)
        except tools.Failed as error: other, ours, note = [], [[] for _ in ways], str(error)
        for (words, goal, _), mine in zip(ways, ours):
            yield Row(table, f'{load.name}, P{pipeline}{words}', 'requests/s', AT_LEAST, goal, mine, other, note)
    for store in (torc, redis): store.end()


def etcd():
    table = 'Three nodes with -fsync always ÷ etcd of three members, over its HTTP gateway'
    names = {'set': 'SET', 'get': 'GET, linearizable'}
    if not Etcd.is_there():
        return [Row(table, name, 'requests/s', AT_LEAST, goals.ETCD, [], [], 'etcd is not installed') for name in names.values()]
    torc, other = Torc(3, '-fsync', 'always', storage='rocksdb'), Etcd(3)
    few = dict(keys=amount(500, 10_000))
    for store in (torc, other): store.load(few['keys'])
    rows = []
    for verb, name in names.items():
        theirs = measure(other, verb, 1, **few)
        rows += both_ways(table, f'{name}, P1', lambda verb=verb, **way: measure(torc, verb, 1, **few, **way),
                          lambda theirs=theirs, **_: theirs, goals.ETCD)
        rows += pair(table, f'{name}, P1, over HTTP on both sides, through any node', measure(torc, verb, 1, protocol='http', **few),
                     theirs, None)
    torc.end()
    other.end()
    return rows


def idle_memory(torc):
    """Of a start: the system maps more or fewer pages of the program with each."""
    try: return torc.nodes[0].memory()
    finally: torc.end()


def space():
    """Memory: idle, and what a key takes."""
    count, per_key = amount(100_000, 1_000_000), []
    def torc(): return Torc(1, '-replicas', '1', storage='memory')
    idle = [idle_memory(torc()) for _ in range(rounds())]
    for make in (torc, Redis):
        store = make()
        server = (store.nodes if isinstance(store, Torc) else store.servers)[0]
        before = server.memory()
        store.load(count)
        per_key.append((server.memory() - before) / count)
        store.end()
    table, note = 'Memory and start', f'Redis: {per_key[1]:.0f} B'
    return [Row(table, f'memory of a key of 16 B with 100 B, {count:,} keys', 'B', AT_MOST, goals.BYTES_A_KEY, per_key[:1], note=note),
            Row(table, 'memory of an idle node', 'MB', AT_MOST, goals.IDLE_MB, [bytes / 1e6 for bytes in idle])]


def scale():
    """Many connections beside few, and many keys beside few: each pair within Torc."""
    table, many, few = 'Much beside little, one node in memory', amount(1_000, 10_000), 50
    torc = Torc(1, '-replicas', '1', storage='memory')
    torc.load(keys())
    rows = pair(table, f'GET, P1, {many:,} ÷ {few} connections', measure(torc, 'get', 1, clients=many),
                measure(torc, 'get', 1, clients=few), goals.CONNECTIONS)
    torc.end()
    counts = amount(100_000, 10_000_000), 1_000
    nodes = [Torc(1, '-replicas', '1', storage='memory') for _ in counts]
    for node, count in zip(nodes, counts): node.load(count)
    for verb in ('get', 'set'):
        what = f'{verb.upper()}, P16, {counts[0]:,} ÷ {counts[1]:,} keys, CPU'
        try: costly, cheap = interleaved(*(measure(node, verb, 16, keys=count) for node, count in zip(nodes, counts)))
        except tools.Failed as error: rows.append(Row(table, what, 'ns a request', AT_MOST, goals.KEYS, [], [], str(error)))
        else: rows.append(Row(table, what, 'ns a request', AT_MOST, goals.KEYS, costs(costly), costs(cheap)))
    for node in nodes: node.end()
    return rows


def start():
    """From the start of the process to its ready line."""
    count = amount(50_000, 1_000_000)
    torc = Torc(1, '-replicas', '1', '-fsync', 'everysec', storage='rocksdb')
    torc.load(count)
    node, times = torc.nodes[0], {'stop': [], 'kill': []}
    for _ in range(rounds()):
        for how, number in (('stop', signal.SIGTERM), ('kill', signal.SIGKILL)):
            node.end(number)
            began = time.monotonic()
            node.start()
            until(node.is_ready, 120, 'the node is ready')
            times[how].append(time.monotonic() - began)
    torc.end()
    table, words = 'Memory and start', {'stop': 'a clean stop', 'kill': 'kill -9'}
    return [Row(table, f'start with {count:,} keys after {words[how]}', 's', AT_MOST, goals.START_S[how], times[how]) for how in times]


def cold():
    """GET where the data is ten times what the node may keep in memory, beside reads of the same RocksDB without the node."""
    limit, size = amount(2, 16) << 20, 100
    count = 10 * limit // size
    node = Torc(1, '-replicas', '1', '-memory', str(limit), '-fsync', 'everysec', storage='rocksdb')
    samples = cold_reads.write_samples(node, amount(200, 2_000))
    node.load(count, size)
    cold_reads.restart(node)
    cold_reads.check(node, samples)
    table = f'GET of {count:,} keys with {limit >> 20} MiB of memory ÷ RocksDB by itself'
    seeds = itertools.count(1)  # the same keys again would be in memory

    def get(pipeline, clients, of):
        return lambda: measure(node, 'get', pipeline, keys=of, clients=clients, seed=next(seeds))()
    # Four that wait for each answer wake a processor for each: what that takes is seen where the entry is in memory.
    many, few, warm, other = interleaved(
        get(16, 50, count), get(1, 4, count), get(1, 4, WARM_KEYS), cold_reads.raw(node, count, seconds()))
    if misses := sum(run['misses'] for run in many + few + warm): raise tools.Failed(f'{misses} keys were not found')
    node.end()
    what, waiting = 'P16', 'P1, 4 connections'
    return [Row(table, f'{what}, CPU', 'ns a request', AT_MOST, goals.COLD_GET, costs(many), costs(other)),
            Row(table, what, 'requests/s', AT_LEAST, None, rates(many), rates(other)),
            Row(table, f'{waiting}, CPU', 'ns a request', AT_MOST, None, costs(few), costs(other)),
            Row(table, f'{waiting}, CPU, of {WARM_KEYS:,} keys', 'ns a request', AT_MOST, None, costs(warm), costs(other)),
            Row(table, waiting, 'requests/s', AT_LEAST, None, rates(few), rates(other))]


def members():
    """The table of targets of a large ring."""
    try: times = tools.targets(1_000, max(5, rounds()))
    except tools.Failed as error: times, note = [], str(error)
    else: note = ''
    return [Row('A large ring', 'table of targets of 1,000 members', 'ms', AT_MOST, goals.TARGETS_MS, times, note=note)]


def tail():
    """p99.99 of a PING every millisecond: alone, beside SETs as fast as they go, and on a node that has nothing to do beside
    the same SETs on another. The last is what the scheduler adds where more threads want to run than there are processors."""
    busy, idle = (Torc(1, '-replicas', '1', storage='memory') for _ in range(2))
    busy.load(keys())

    def ping(node):
        return lambda: tools.torc_bench(
            node.address, mix='ping:1', rate=1000, clients=4, pipeline=64, duration=f'{amount(1, 10)}s', load='no',
            keys=keys())['latency_us']['p99.99'] / 1e3

    def beside_sets(probe):
        def run():
            load = threading.Thread(target=tools.torc_bench, args=(busy.address,), kwargs=dict(
                mix='set:1', keys=keys(), load='no', duration=f'{amount(2, 12)}s'))
            load.start()
            try: return probe()
            finally: load.join()
        return run
    alone, others, own = interleaved(ping(idle), beside_sets(ping(idle)), beside_sets(ping(busy)), times=rounds())
    for node in (busy, idle): node.end()
    table = 'p99.99 of PING, with what the scheduler adds'
    more = [loaded - unloaded for loaded, unloaded in zip(own, others)]
    return [Row(table, 'nothing else runs', 'ms', AT_MOST, None, alone),
            Row(table, 'an idle node, beside SET on another, 50 connections, P16', 'ms', AT_MOST, None, others),
            Row(table, 'the node that has these SETs', 'ms', AT_MOST, None, own),
            Row(table, 'the third less the second, round by round', 'ms', AT_MOST, goals.PING_MS, more)]


def pauses():
    """What a PING waits for the turns of the node, beside any load."""
    table, unit, rows = 'What a PING waits for the turns of the node itself, p99.99', 'ms', []
    try: environment = turns.environment()
    except tools.Failed as error: return [Row(table, 'beside any load', unit, AT_MOST, goals.PING_MS, [], note=str(error))]

    def row(what, torc, load, has_goal=True):
        goal = goals.PING_MS if has_goal else None
        waits = []
        try:
            for _ in range(rounds()):
                watch = turns.Turns(torc.nodes[0])
                load()
                waits.append(watch.wait_ms())
            rows.append(Row(table, what, unit, AT_MOST, goal, waits))
        except tools.Failed as error: rows.append(Row(table, what, unit, AT_MOST, goal, [], note=str(error)))

    def bench(torc, **flags): return lambda: tools.torc_bench(torc.address, **dict(keys=keys(), load='no', duration=duration()) | flags)

    memory = Torc(1, '-replicas', '1', storage='memory', environment=environment)
    row('nothing to do', memory, lambda: time.sleep(seconds()), has_goal=False)
    memory.load(keys())
    row('SET, 50 connections, P16', memory, bench(memory, mix='set:1'))
    row('SET, 50 connections, P64', memory, bench(memory, mix='set:1', pipeline=64), has_goal=False)
    row('SET of new keys, 50 connections, P16', memory, bench(memory, mix='insert:1'))
    row('SET and GET of 1 MiB, two connections', memory, lambda: large_values(memory, 1 << 20, amount(8, 100)))
    row('SET and GET of 16 MiB, two connections', memory, lambda: large_values(memory, 16 << 20, amount(1, 10)))
    memory.end()
    for policy in ('everysec', 'always'):
        disk = Torc(1, '-replicas', '1', '-fsync', policy, storage='rocksdb', environment=environment)
        disk.load(keys())
        row(f'SET with -fsync {policy}, 50 connections, P16', disk, bench(disk, mix='set:1'))
        disk.end()
    source = Torc(1, storage='memory', environment=environment)
    source.load(keys() // 4)

    def copy():
        joining = source.ring.add().await_ready()
        source.ring.await_settled()
        source.ring.remove(joining, signal.SIGINT)
        source.ring.await_settled()
    row('another node joins, copies all, and leaves', source, copy)
    source.end()
    return rows


def large_values(torc, size, count):
    """Two clients that each write and read a value of their own so many times."""
    def client(name):
        link, value = Link(torc.nodes[0].address), os.urandom(1 << 20) * (size >> 20)
        for _ in range(count):
            if tree(link.ask(b'SET', name, value)) != ('+', b'OK') or tree(link.ask(b'GET', name)) != ('$', value): wrong.append(name)
        link.close()
    wrong = []
    clients = [threading.Thread(target=client, args=(b'large:%d' % number,)) for number in range(2)]
    for item in clients: item.start()
    for item in clients: item.join()
    if wrong: raise tools.Failed(f'{wrong[0]} is not what was written')


ALL = {'memory': memory, 'valkey': valkey, 'http': http, 'durable': durable, 'ring': ring, 'etcd': etcd, 'space': space, 'scale': scale, 'cold': cold, 'start': start, 'members': members,
       'tail': tail, 'pauses': pauses, 'applications': applications, 'collections': collections}
