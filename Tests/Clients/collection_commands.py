"""Cases on hashes, lists, sets and sorted sets. A command is a pattern: each word in lower case is drawn by that method of `Words`."""
from cases import Case, Maker
from pools import FLOATS, LIMITS, WHOLE
from steps import Pause


def _patterns(text):
    return [[name, *rest] for line in text.split(';') for names, *rest in [line.split()] for name in names.split('|')]


TYPES = {
    'hash': _patterns("""HSET|HSET|HSET|HMSET key fields; HSETNX key member element; HDEL|HMGET key members;
        HGET|HEXISTS|HSTRLEN key member; HLEN|HGETALL|HKEYS|HVALS key; HINCRBY key member whole; HINCRBYFLOAT key member real;
        HRANDFIELD key; HRANDFIELD key count WITHVALUES?; HSCAN key scan"""),
    'list': _patterns("""LPUSH|RPUSH|LPUSH|RPUSH|LPUSHX|RPUSHX key members; LPOP|RPOP key count?; LLEN key; LINDEX key index;
        LRANGE key index index; LTRIM key most; LSET key position element; LINSERT key BEFORE|AFTER member element;
        LREM key index member; LPOS key member positions; LMOVE key key LEFT|RIGHT LEFT|RIGHT; RPOPLPUSH key key;
        LMPOP counted LEFT|RIGHT popped"""),
    'set': _patterns("""SADD|SADD|SADD|SADD|SREM|SMISMEMBER key members; SISMEMBER key member; SCARD|SMEMBERS key;
        SMOVE key key member; SPOP key 0|0|-1|x|100000; SRANDMEMBER key count?; SSCAN key scan; SINTER|SUNION|SDIFF keys;
        SINTERSTORE|SUNIONSTORE|SDIFFSTORE key keys; SINTERCARD counted limit"""),
    'zset': _patterns("""ZADD|ZADD|ZADD key scored; ZADD|ZADD|ZADD key adding scored; ZINCRBY key score member;
        ZREM|ZMSCORE key members; ZSCORE|ZRANK|ZREVRANK key member; ZCARD|ZRANDMEMBER key; ZRANDMEMBER key count WITHSCORES?;
        ZCOUNT|ZREMRANGEBYSCORE key bound bound; ZREMRANGEBYRANK key index index; ZRANGE|ZREVRANGE key index index ranging;
        ZRANGEBYSCORE|ZREVRANGEBYSCORE key bound bound ranging; ZRANGE key bound bound BYSCORE ranging;
        ZRANGESTORE key key index index ranging; ZRANGESTORE key key bound bound BYSCORE ranging; ZPOPMIN|ZPOPMAX key count?;
        ZMPOP counted MIN|MAX popped; ZSCAN key scan; ZUNION|ZINTER|ZDIFF combined; ZINTERCARD counted limit;
        ZUNIONSTORE|ZINTERSTORE|ZDIFFSTORE key combined"""),
    # Ranges of names are defined for equal scores only, so these meet no other commands on sorted sets.
    'names': _patterns("""ZADD|ZADD key scored; ZLEXCOUNT|ZREMRANGEBYLEX key name name; ZRANGE key name name BYLEX ranging;
        ZRANGEBYLEX|ZREVRANGEBYLEX key name name ranging; ZRANGESTORE key key name name BYLEX ranging; ZRANK key member"""),
}
# Only in transactions, where they don't wait: test_waiting.py has the rest.
BLOCKING = _patterns("""BLPOP|BRPOP|BZPOPMIN|BZPOPMAX keys timeout; BLMOVE key key LEFT|RIGHT LEFT|RIGHT timeout;
    BRPOPLPUSH key key timeout; BLMPOP timeout counted LEFT|RIGHT popped; BZMPOP timeout counted MIN|MAX popped""")
ON_ANY_KEY = _patterns("""DEL|UNLINK|TYPE|TTL|PERSIST|GET|GETDEL|GETEX|STRLEN|INCR|BITCOUNT key; EXISTS|MGET|TOUCH keys;
    OBJECT|OBJECT|OBJECT ENCODING key; RENAME|RENAMENX key key; COPY|COPY key key REPLACE?; EXPIRE|EXPIRE key seconds;
    SET key member NX|XX|GET|KEEPTTL?; APPEND|GETSET|SETNX key member; GETRANGE key 0 -1; SETBIT|SETRANGE key 3 1;
    INCRBYFLOAT|GETBIT|BITPOS key 1; BITOP OR key keys""")
FILLING = {'hash': 'HSET key fields', 'list': 'RPUSH key members', 'set': 'SADD key members', 'zset': 'ZADD key scored',
           'names': 'ZADD key scored'}
# With a word more or less these would draw, or end a scan early.
# LSET could get an element as its index: see `position`.
NEVER_BENT = ('LSET', 'SPOP', 'HSCAN', 'SSCAN', 'ZSCAN', 'HRANDFIELD', 'SRANDMEMBER', 'ZRANDMEMBER')


class Words:
    """What it lacks is the pool's."""

    def __init__(self, pool, theme):
        self.pool, self.theme, self.own, self.many = pool, theme, pool.names, None
        self.size = pool.one([4, 12, 12, 60, 200, 900, 2500])
        self.style = pool.one(['integers', 'short', 'short', 'any'])

    def __getattr__(self, name): return getattr(self.pool, name)

    def fill(self, pattern):
        made = []
        for word in pattern:
            if word.endswith('?') and self.chance(0.5): continue
            word = word.rstrip('?')
            drawn = getattr(self, word)() if word.isalpha() and word.islower() else self.cased(self.one(word.split('|')).encode())
            made += drawn if isinstance(drawn, list) else [drawn]
        return made

    def some(self, pattern): return self.fill(pattern.split() * (self.many or self.one([1, 1, 1, 2, 3, 8])))
    def number(self, low, high): return b'%d' % self.random.randint(low, high)

    def key(self): return self.one(self.own if self.chance(0.9) else self.names)
    def keys(self): return [self.key() for _ in range(self.random.randint(1, 3))]

    def member(self):
        number = self.random.randrange(self.size)
        if self.chance(0.02): return self.one(WHOLE + LIMITS + ([] if self.many else [b'', b'01', b'-0', b'\x00', b'\xff']))
        if self.style == 'integers': return b'%d' % (number - self.size // 3) ** 3
        if self.style == 'short' or number % 3: return b'm%d' % number
        # Lengths at which the form of an element changes, and names that differ only at their ends.
        return (b'%d' % number).rjust([64, 3000, 65, 232, 233, 234, 512, 513, 57][number // 3 % 9], b'x')

    def element(self):
        if self.chance(0.5): return self.one(WHOLE + FLOATS)
        return self.value()[:5000] if self.style == 'any' and not self.many else self.member()

    def members(self): return self.some('member')
    def fields(self): return self.some('member element')
    def scored(self): return self.some('score member')

    def score(self):
        if self.theme == 'names': return b'7'
        if self.chance(0.15) and not self.many: return self.one([self.real(), self.real(), b'inf', b'-inf', b'-0'])
        return self.number(-5, 20) if self.chance(0.7) else b'%r' % (self.random.uniform(-1, 1) * 10 ** self.random.randint(-2, 18))

    def bound(self): return self.one([b'', b'', b'(']) + (self.score() if self.chance(0.7) else self.one([b'-inf', b'+inf']))

    def name(self):
        if self.odd(): return self.one([b'', b'm', b'+m', b'-m', b'(', b'['])
        return self.one([b'-', b'+']) if self.chance(0.3) else self.one([b'(', b'[']) + self.member()

    def index(self): return self.pool.index() if self.chance(0.6) else self.number(-self.size, self.size)

    def position(self):
        """LSET in Redis 7.2 cuts its index to 32 bits."""
        return next(index for index in iter(self.index, None) if len(index) < 10)

    def most(self): return self.fill(['index', 'index']) if self.chance(0.3) else [self.number(0, 2), self.number(-3, -1)]

    def count(self):
        if self.odd(): return self.one([b'', b'x', b'1.0', b'-9223372036854775808', b'9223372036854775807'])
        return self.number(-2, self.one([3, 3, self.size]))

    def counted(self):
        keys = self.keys()
        return [self.one([b'0', b'-1', b'x', b'99']) if self.odd() else b'%d' % len(keys), *keys]

    def combined(self):
        counted = self.counted()
        weights = [b'WEIGHTS', *[self.score] * (len(counted) - 1)]
        return counted + self.options(weights, [b'AGGREGATE', lambda: self.one([b'sum', b'MIN', b'MAX', b'x'])], b'WITHSCORES')

    # Short: a case that is made smaller may lose its MULTI.
    def timeout(self): return self.one([b'0.01', b'1e-3'] if not self.odd() else [b'-1', b'x', b'', b' 1', b'nan', b'-0.5'])
    def popped(self): return self.options([b'COUNT', self.count], most=2)
    def limit(self): return self.options([b'LIMIT', self.count], most=2)
    def positions(self): return self.options([b'RANK', lambda: self.number(-3, 3)], [b'COUNT', self.count], [b'MAXLEN', self.count])
    def adding(self): return self.options(b'NX', b'XX', b'GT', b'LT', b'CH', b'INCR')
    def ranging(self): return self.options(b'WITHSCORES', b'REV', [b'LIMIT', self.count, self.count])

    def scan(self):
        """In one step."""
        if self.odd(): return self.one([[b'x'], [b' 0'], [b'1' * 30], [b'0', b'COUNT', b'0'], [b'0', b'MATCH'], [b'0', b'TYPE', b'set']])
        return [b'0', b'COUNT', b'100000', *self.one([[], [b'MATCH', self.one([b'*', b'**', b'', b'm?', b'*[1-3]'])]])]


class CollectionMaker(Maker):
    def __init__(self, seed, length):
        super().__init__(seed, length)
        p = self.pool
        self.theme = p.one([*TYPES, 'zset', 'mixed', 'mixed'])
        self.kinds = ['hash', 'list', 'set', 'zset'] if self.theme == 'mixed' else [self.theme]
        p.names, p.oddity = [b'{#}%d' % number for number in range(2 * len(self.kinds) + 1)], p.one([0.01, 0.05, 0.2])
        if p.chance(0.6): p.leave_database_0()
        self.words = Words(p, self.theme)

    def kind(self):
        """Each has two keys that are mostly its own."""
        at = self.pool.random.randrange(len(self.kinds))
        self.words.own = self.pool.names[2 * at:2 * at + 2]
        return self.kinds[at]

    def fill(self):
        self.words.many = self.pool.random.randint(1, self.words.size)
        self.add(*self.words.fill(FILLING[self.kind()].split()))
        self.words.many = None

    def draw(self, patterns=None, link=0):
        p, own = self.pool, TYPES[self.kind()]
        pattern = p.one(patterns or (ON_ANY_KEY if p.chance(0.15) else own))
        name, *args = self.words.fill(pattern)
        # Any word may become a key so: only where all keys are of one slot, and the case begins without any.
        if p.database and pattern in own and pattern[0] not in NEVER_BENT and self.theme != 'names':
            args = [arg[:4000] for arg in p.bent(args)]
        self.add(name, *args, link=link)

    def transaction(self):
        if self.pool.chance(0.4):
            self.add(b'WATCH', *self.pool.names)
            self.draw(TYPES[self.kind()], link=1)
        self.add(b'MULTI')
        for _ in range(self.pool.random.randint(1, 6)): self.draw(BLOCKING if self.pool.chance(0.25) else None)
        self.add(b'EXEC')

    def case(self, expires):
        p = self.pool
        self.hello(2)
        if p.database: self.add(b'FLUSHDB')
        for _ in p.names: self.fill()
        while len(self.steps) < self.length:
            if p.chance(0.02): self.fill()
            elif p.chance(0.04): self.transaction()
            elif p.chance(0.001) and expires:
                self.add(b'PEXPIRE', p.key(), 1)
                self.steps.append(Pause(0.02))
            else: self.draw()
        for key in p.names:
            for name, *rest in (['HGETALL'], ['SMEMBERS'], ['LRANGE', 0, -1], ['ZRANGE', 0, -1, 'WITHSCORES'], ['TTL'], ['DEL']):
                self.add(name, key, *rest)
        return Case(self.seed, self.theme, self.steps, database=p.database)


def make(seed, length=250, expires=True): return CollectionMaker(seed, length).case(expires)
