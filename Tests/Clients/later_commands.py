"""Random commands and options that came after Redis 7.0, among older ones that prepare and show their effects.

A table maps a command's name to a function that draws its arguments from a `Pool`.
"""
import commands

# XXH3 of b'y', in both cases, and what is not its digest.
DIGESTS = [b'272b57e6d7c0a9e5', b'272B57E6D7C0A9E5', b'0' * 16, b'z' * 16]


def short(p): return p.one([b'x', b'y', b'y', b'', b'1', b'y' * 100])


def times(p): return [[b'EX', p.seconds], [b'PX', p.millis], [b'EXAT', p.moment], [b'PXAT', p.moment_millis]]


def comparison(p, names):
    name = p.one(names)
    return [p.cased(name), p.one(DIGESTS) if b'D' in name else short(p)]


def set_if(*names):
    """One comparison, and last: Redis and Valkey disagree on a second condition behind it."""
    def make(p):
        options = p.options(b'GET', b'KEEPTTL', b'NX', b'XX', *times(p), most=2)
        return [p.key(), short(p), *options, *(comparison(p, names) if p.chance(0.7) else [])]
    return make


def delex(p): return [p.key(), *p.one([[], [p.word()], [p.word(), b'y'], [b'IFDEQ', b'1']] + [comparison(p, COMPARISONS)] * 8)]


def msetex(odd_counts):
    def make(p):
        keys = p.keys(most=3)
        count = p.one([b'0', b'-1', b'x', b'9', b'9' * 12]) if odd_counts and p.odd() else b'%d' % len(keys)
        return [count, *(word for key in keys for word in (key, short(p))), *p.options(b'NX', b'XX', b'KEEPTTL', b'GET', *times(p))]
    return make


def increx(p):
    is_float = p.chance(0.4)
    def number(): return b'%d' % p.random.randint(-8, 8) if p.chance(0.6) else p.real() if is_float else p.whole()
    amount = [b'BYFLOAT', number()] if is_float else p.one([[], [b'BYINT', number()]])
    bounds = p.options([b'LBOUND', number], [b'UBOUND', number], b'SATURATE')
    return [p.key(), *amount, *bounds, *p.one([[], [b'SATURATE']]), *p.options(b'ENX', b'PERSIST', *times(p), most=2)]


def message(p): return p.one([b'x', b'-', b'+']) if p.chance(p.oddity / 4) else b'%d' % p.random.randint(1, 9)


def removal(p):
    ids = [message(p) for _ in range(p.random.randint(1, 4))]
    listed = [p.cased(b'IDS'), p.one([b'0', b'1', b'9', b'x']) if p.odd() else b'%d' % len(ids), *ids]
    policy = p.options(b'KEEPREF', b'DELREF', b'ACKED', b'ACKED', most=2)
    return p.one([policy + listed, policy + listed, listed + policy])


def next_id(p):
    p.times += 1
    return b'%d' % p.times


def stream(p): return p.names[0] if p.chance(0.9) else p.key()
def group(p): return p.one([b'g', b'g', b'h'])
def member(p): return p.one([b'a', b'b', b'c'])
def rank(p): return [p.key(), *p.bent([member(p), *p.options(b'WITHSCORE', most=2)])]
def scan(p): return [p.key(), b'0', *p.options(b'NOVALUES', b'NOVALUES', [b'MATCH', lambda: b'[ab]'], [b'COUNT', lambda: b'100'])]


COMPARISONS = [b'IFEQ', b'IFNE', b'IFDEQ', b'IFDNE']
SHOWING = {name: commands.ON_KEYS[name] for name in (b'GET', b'PEXPIRETIME', b'DEL')}
STRINGS = SHOWING | {b'RPUSH': lambda p: [p.key(), b'x'], b'UNLINK': lambda p: p.keys()}
RANKS = {b'ZADD': lambda p: [p.key(), p.one([b'1', b'-2.5', b'inf']), member(p)], b'ZRANK': rank, b'ZREVRANK': rank,
         b'HSET': lambda p: [p.key(), member(p), b'v'], b'HSCAN': scan, b'ZSCAN': scan, b'DEL': lambda p: [p.key()]}
READING = {
    b'XADD': lambda p: [stream(p), next_id(p), b'f', b'v'],
    b'XREAD': lambda p: [*p.one([[], [b'COUNT', b'5']]), b'STREAMS', stream(p), p.key(), b'+', p.one([b'+', b'0', b'$'])],
}
GROUPS = READING | {
    # Not for Valkey, where XREAD with + finds nothing once the last message has been deleted.
    b'XDEL': lambda p: [stream(p), b'%d' % p.random.randint(1, 9)],
    b'XGROUP': lambda p: p.one([[b'CREATE', stream(p), group(p), b'0']] * 4 + [[b'SETID', stream(p), group(p), b'3']]),
    b'XREADGROUP': lambda p: [b'GROUP', group(p), b'c', b'COUNT', b'2', b'STREAMS', stream(p), p.one([b'>'] * 6 + [b'0', b'+'])],
    b'XPENDING': lambda p: [stream(p), group(p)], b'XRANGE': lambda p: [stream(p), b'-', b'+'],
    b'XDELEX': lambda p: [stream(p), *removal(p)], b'XACKDEL': lambda p: [stream(p), group(p), *removal(p)],
}

# For each oracle, tables of what it has.
TABLES = {
    'redis': [
        STRINGS | {b'SET': set_if(*COMPARISONS), b'DELEX': delex, b'DIGEST': lambda p: [p.key()], b'MSETEX': msetex(True)},
        SHOWING | {b'SET': lambda p: [p.key(), p.one([p.whole, p.real])()], b'INCREX': increx, b'increx': increx},
        RANKS, GROUPS, GROUPS],
    'valkey': [
        STRINGS | {b'SET': set_if(b'IFEQ'), b'DELIFEQ': lambda p: [p.key(), short(p)], b'MSETEX': msetex(False)}, RANKS, READING],
}
