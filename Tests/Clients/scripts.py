"""How EVAL and its kin are made. No script here raises an error after it has written: Redis keeps what it wrote, Torc does not
(test_scripts.py). The language itself is the subject of test_lua.py."""
import hashlib

import commands

# Their replies may differ (allowed.py), which is judged only where a script has one command.
INEXACT = (b'TTL', b'PTTL', b'EXPIRETIME', b'PEXPIRETIME', b'OBJECT', b'MEMORY')
LOADED = [b"return redis.call('INCR', KEYS[1])", b"return redis.call('GET', KEYS[1])", b'return {KEYS, ARGV}', b'',
          b"return redis.call('SET', KEYS[1], ARGV[1])", b"return redis.error_reply('MINE no')"]
BROUGHT = [b"return redis.call('APPEND', KEYS[1], 'x')", b'return #ARGV']
# What looks at all keys, in a way that does not depend on their order.
LISTING = [b"local keys = redis.call('KEYS', ARGV[1]) table.sort(keys) return keys",
           b"local at, count = '0', 0 repeat local page = redis.call('SCAN', at, 'MATCH', ARGV[1], 'COUNT', 2) "
           b"at, count = page[1], count + #page[2] until at == '0' return count",
           b"local key = redis.call('RANDOMKEY') return key and redis.call('EXISTS', key)"]


def digest(text): return hashlib.sha1(text).hexdigest().encode()


def _eval(p, text, args):
    """In database 0 a key says which slot the script is of; elsewhere none is needed."""
    keys = p.keys(0 if p.database else 1, 3)
    protocol = b'redis.setresp(3) ' if p.chance(0.3) else b''
    return [p.cased(b'EVAL_RO' if p.chance(0.1) else b'EVAL'), protocol + text, b'%d' % len(keys), *keys, *args]


def around(p, args): return _eval(p, b'return redis.%s(unpack(ARGV))' % p.one([b'call', b'pcall']), args)


def several(p, table):
    """Each command sees what those before it wrote. The reply also says what each result is in Lua."""
    lines, args = [b'local all = {} local function note(r) all[#all + 1] = {type(r), r} end'], []
    for _ in range(p.random.randint(2, 6)):
        name = p.one([name for name in table if name not in INEXACT])
        first = len(args) + 1
        args += [name, *table[name](p)]
        lines.append(b'note(redis.pcall(unpack(ARGV, %d, %d)))' % (first, len(args)))
    return _eval(p, b' '.join([*lines, b'return all']), args)


def odd(p):
    """Commands that name no key or are not for scripts, and counts of keys that are wrong."""
    if p.chance(0.3):
        count = p.one([b'-1', b'0', b'1', b'2', b'3', b'abc', b'', b'1.0', b'99999999999999999999'])
        return [p.one([b'EVAL', b'EVAL_RO']), b'return {KEYS, ARGV}', count, p.key(), p.key()][:p.one([1, 2, 3, 4, 5, 5, 5])]
    return around(p, p.one([
        [], commands.unknown(p), [b'PING'], [b'PING', b'x'], [b'ECHO', p.value()], [b'MULTI'], [b'EXEC'], [b'WATCH', p.key()],
        [b'UNWATCH'], [b'EVAL', b'return 1', b'0'], [b'SCRIPT', b'FLUSH'], [b'SUBSCRIBE', b'x'], [b'HELLO'], [b'RESET'],
        [b'CLIENT', b'ID'], [b'CONFIG', b'GET', b'save'], [b'SELECT', b'%d' % p.database], [b'SELECT', b'256'],
        [b'PUBLISH', p.key(), b'x'], [b'TIME', b'x'], [b'KEYS', b'{#}a'] if p.database else [b'GET']]))


def by_digest(p, may_bring):
    def named():
        if p.odd(): return p.one([b'', b'abc', b'f' * 40, b'g' * 40, b'f' * 41])
        return digest(p.one(LOADED + BROUGHT * may_bring))
    kind, rest = p.random.randrange(12), [b'1', p.key(), *p.one([[], [p.value()]])]
    if kind < 3: return [b'SCRIPT', p.cased(b'LOAD'), p.one(LOADED)]
    if kind < 4 and may_bring: return [p.one([b'EVAL', b'EVAL_RO']), p.one(BROUGHT), *rest]
    if kind < 8: return [p.one([b'EVALSHA', b'EVALSHA', b'EVALSHA_RO']), p.cased(named()), *rest]
    if kind < 10: return [b'SCRIPT', b'EXISTS', *(named() for _ in range(p.random.randint(0, 3)))]
    if kind < 11: return [b'SCRIPT', b'FLUSH', *p.options(b'SYNC', b'ASYNC', most=2)]
    return p.one([[b'SCRIPT'], [b'SCRIPT', b'nothing'], [b'SCRIPT', b'KILL'], [b'SCRIPT', b'KILL', b'x'], [b'SCRIPT', b'LOAD'],
                  [b'SCRIPT', b'LOAD', b'return ('], [b'SCRIPT', b'LOAD', b'a', b'b'], [b'SCRIPT', b'HELP'], [b'EVALSHA', named()],
                  [b'EVALSHA', named(), b'-1'], [b'EVALSHA', named(), b'2', p.key()],
                  [b'COMMAND', b'GETKEYS', p.one([b'EVAL', b'EVALSHA_RO']), b'x', p.one([b'0', b'1', b'2', b'3']), b'a', b'b']])
