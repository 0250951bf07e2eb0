"""Random commands that compute, as lines of words: on places, HyperLogLogs, bits, subsequences, and SORT."""
KEYS = ['{#}a', '{#}a', '{#}a', '{#}b', '{#}c']


def options(r, *all_of_them): return ' '.join(r.sample(all_of_them, r.randrange(4)))


def places(r):
    pick = r.choice
    x, y = pick([0, 180, r.uniform(-180, 180)]), pick([0, 84, -70, r.uniform(-85, 85)])
    spread = pick([0.001, 0.1, 3, 60])

    def point(): return f'{(x + r.uniform(-spread, spread) + 180) % 360 - 180} {y + r.uniform(-spread, spread)}'
    def member(): return f'm{r.randrange(30)}'
    def length(): return pick([0, 10, 50, 100, 400]) * spread * r.random()
    def unit(): return pick(['km', 'KM', 'mi', 'mi', 'm', 'ft'])
    def more(*own): return options(r, 'WITHDIST', 'WITHHASH', 'WITHCOORD', 'ASC', 'DESC', 'COUNT 3', 'COUNT 2 ANY', *own)

    while True:
        key = pick(KEYS[:4])
        shape = pick([f'BYRADIUS {length()}', f'BYBOX {length()} {length()}'])
        search = f'{key} {pick(["FROMMEMBER " + member(), "FROMLONLAT " + point()])} {shape} {unit()} {more("STOREDIST")}'
        radius = f'{length()} {unit()} {more("STORE {#}c", "STOREDIST {#}c")}'
        yield pick([
            f'GEOADD {key} {point()} {member()}', f'GEOADD {key} {options(r, "NX", "XX", "CH")} {point()} {member()} {point()} {member()}',
            f'GEOPOS {key} {member()} {member()}', f'GEOHASH {key} {member()}', f'GEODIST {key} {member()} {member()} {pick(["", unit()])}',
            f'GEOSEARCH {search}', f'GEOSEARCHSTORE {{#}}c {search}', f'GEORADIUS{pick(["", "_RO"])} {key} {point()} {radius}',
            f'GEORADIUSBYMEMBER{pick(["", "_RO"])} {key} {member()} {radius}', 'ZRANGE {#}c 0 -1 WITHSCORES'])


def counters(r):
    most = r.choice([3, 30, 300])
    while True:
        key, others = r.choice(KEYS), ' '.join(r.sample(KEYS, r.randrange(3)))
        yield f'PFADD {key} ' + ' '.join(str(r.getrandbits(r.choice([4, 24, 64]))) for _ in range(r.randrange(most)))
        yield r.choice([f'PFCOUNT {key} {others}'] * 8 + [f'PFMERGE {key} {others}', 'DEL {#}b'])


def bits(r):
    pick = r.choice

    def step():
        field = f'{pick("iu")}{pick([1, 8, 63, 64, r.randint(1, 63), r.randint(1, 9)])} {pick([r.randrange(99), f"#{r.randrange(4)}"])}'
        number = pick([1, -1]) * r.getrandbits(pick([1, 4, 8, 33, 62]))
        return pick([f'GET {field}', f'SET {field} {number}', f'INCRBY {field} {number}', 'OVERFLOW ' + pick(['WRAP', 'SAT', 'FAIL'])])

    while True:
        key = pick(KEYS)
        yield pick([
            *[f'BITFIELD {key} ' + ' '.join(step() for _ in range(r.randrange(6)))] * 2, f'BITFIELD_RO {key} {step()}', f'GET {key}',
            f'BITOP {pick(["AND", "OR", "XOR", "NOT"])} {key} {" ".join(r.sample(KEYS, r.randint(1, 3)))}', 'DEL {#}c',
            f'SET {key} {"".join(r.choices("abcd", k=pick([1, 9, 64, 200])))}',
            f'LCS {key} {pick(KEYS[2:])} {options(r, "IDX", "LEN", "WITHMATCHLEN", "MINMATCHLEN 2")}'])


def sorting(r):
    """Redis leaves the order of equal texts open, so those that BY finds all differ. No number is too large: after one Redis refuses
    later SORTs too."""
    pick = r.choice
    for n in range(12):
        yield f'SET {{#}}w{n} {r.random()}'
        if n % 3: yield f'HSET {{#}}h{n} f {r.randrange(4)}'
    while True:
        n = r.randrange(12)
        by = pick(['', 'ALPHA', 'BY {#}w*', 'BY {#}w* ALPHA', 'BY {#}h*->f', 'BY nosort', 'BY {#}none*'])
        more = options(r, 'DESC', 'ASC', f'LIMIT {r.randint(-1, 6)} {r.randint(-1, 6)}', 'GET #', 'GET {#}w*', 'GET {#}h*->f',
                       'GET {#}h*', 'GET {#}w*->', 'GET fixed', 'STORE {#}out')
        yield pick([f'RPUSH {{#}}a {n}', f'SADD {{#}}b {n}', f'ZADD {{#}}c {r.randrange(5)} {n}', 'LRANGE {#}out 0 -1',
                    f'RPUSH {{#}}d {pick(["1e3", "-inf", "0x10", "+1", "1.0", "1", "nan", "x"])}', 'SORT {#}d', 'DEL {#}d'])
        yield f'SORT{pick(["", "", "_RO"])} {pick(KEYS[2:])} {by} {more}'
