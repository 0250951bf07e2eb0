"""Scripts for test_lua.py. They have one key, and the arguments `a`, `2` and the empty one."""


def lines(text): return [line for line in text.splitlines() if line]
def items(text): return [item for line in lines(text) for item in line.split(' | ')]


# Any values as text, so that a comparison sees more than a reply keeps of them.
SHOW = ' '.join(lines(r'''
local function one(v)
  if type(v) == 'number' then return v ~= v and 'nan' or string.format('%.17g', v) end
  if type(v) == 'string' then return '"' .. v .. '"' end
  if type(v) ~= 'table' then return type(v) == 'boolean' and tostring(v) or type(v) end
  local all = {} for k, w in pairs(v) do all[#all + 1] = one(k) .. '=' .. one(w) end
  table.sort(all) return '{' .. table.concat(all, ',') .. '}'
end
local function show(...) return select('#', ...) .. one({...}) end
''')) + ' '

VALUES = items(r'''
nil | true | false | 0 | -1 | 3.99 | -3.99 | 2^53 | -2^63 | 1e15 | 0.1 | '' | 'a' | '2' | 'a\0b' | 'a b\r\n' | '-X y' | '\r\na\nb'
{} | {1, 'a', {2, {}}} | {1, nil, 3} | {true, false, 1} | {a = 1} | KEYS | ARGV | cjson.null | {type}
{ok = 'a\nb'} | {ok = 1} | {err = 'X y', ok = 'z'} | {{err = 'a'}, {ok = ''}} | {double = 1/0} | {map = {a = {set = {b = 1}}}}
{format = 'txt', string = 'a\nb'} | {format = 'markdown', string = ''} | {format = 'x', string = 'y'} | {format = 'txt'}
setmetatable({}, {__index = function() return 'a' end})
''')

# Each value stands in the place of the @.
USES = items('''
return @ | redis.setresp(3) return @ | return {ok = @} | return {err = @} | return {double = @} | return {big_number = @}
return {map = @} | return {set = @} | return {verbatim_string = @} | return redis.error_reply(@) | return redis.status_reply(@)
return redis.sha1hex(@) | return redis.setresp(@) | return redis.log(0, @) | return show(pcall(error, @))
return {redis.pcall('set', KEYS[1], @), redis.call('getdel', KEYS[1])} | return cjson.encode(@) | return cmsgpack.pack(@)
return show(unpack(@)) | return show(getmetatable(@)) | return show(next(@)) | return show(pairs(@)) | return table.concat(@, '-')
return string.rep(@, 3) | return (string.gsub('abc', '%w', @)) | return show(table.remove(@)) | return table.maxn(@)
return show(loadstring(@)) | return show(pcall(@)) | return show(xpcall(error, @)) | return coroutine.wrap(@)
return coroutine.resume(@) | return bit.tohex(255, @) | return show(cjson.new().encode_number_precision(@))
return show(cjson.new().encode_invalid_numbers(@)) | return show(cjson.new().encode_sparse_array(nil, @))
''')

EXPRESSIONS = items(r'''
(function() local t = {} for k, v in pairs(redis) do t[k] = k:find('VERSION') and type(v) or v end return t end)()
string | table | math | bit | cjson | struct | coroutine | _VERSION | _G._G == _G | getmetatable(_G) | getmetatable(math)
rawget(_G, 'KEYS') | rawget(math, 'pi') | rawget(_G, 'x') | getmetatable('').__index == string | cjson.encode(math.pi) | _G[{}]
x | io | require | debug | print | dofile | loadfile | getfenv | setfenv | newproxy | module | package | _G[1]
redis.call() | redis.pcall() | redis.call({}) | pcall(redis.call) | redis.sha1hex() | redis.log(1) | redis.log('a', 'b')
redis.log(4, 'b') | redis.setresp() | redis.set_repl() | redis.set_repl(4) | redis.set_repl(redis.REPL_ALL) | redis.debug(1)
redis.replicate_commands() | redis.breakpoint() | redis.acl_check_cmd() | redis.acl_check_cmd('get', 'a') | redis.error_reply()
redis.call('nope') | redis.call('get') | redis.call('incrby', KEYS[1], 'a') | redis.pcall('incrby', KEYS[1], 'a')
pcall(redis.call, 'incrby', KEYS[1], 'a') | xpcall(function() redis.call('incrby', KEYS[1], 'a') end, show)
redis.call('set', KEYS[1], -5), redis.call('decr', KEYS[1]), redis.call('mget', KEYS[1]), redis.call('del', KEYS[1])
redis.call('get', KEYS[1]), redis.call('mget', KEYS[1]) | redis.setresp(3), redis.call('get', KEYS[1])
error() | error('a') | error('a', 0) | error('a', 2) | error(5) | error(true) | error({err = 'X a\nb'}) | error('a\0b')
error(redis.error_reply('a')) | assert(false) | assert(nil, 'a') | 1 + {} | #5 | KEYS.a.b | loadstring('error("a")', '=b')()
loadstring('return KEYS')() | loadstring('x = 1')() | load(('return 1'):gmatch('.'))() | load(1) | xpcall(type)
unpack({1, 2, 3}, -1, 2) | unpack({}, 1, 8001) | select('#', unpack({}, 1, 7990)) | ('ab'):rep(-1) | ('abc'):rep(11) | ('a'):rep()
table.concat({1, 2, 3}, '', 2, 4) | table.concat({1, 2}, 0, 3) | table.insert({}) | table.insert({}, 1, 2, 3) | table.sort({1, 'a'})
table.insert(ARGV, 1, 'b'), ARGV | table.insert(ARGV, 7, 'b'), ARGV | table.insert(ARGV, -1, 'b'), ARGV | table.sort({{}, {}})
table.remove(ARGV, 1), ARGV | table.remove(ARGV, 4), ARGV | table.sort(ARGV), ARGV | table.sort(ARGV, rawequal), ARGV
table.sort({}, 1) | table.foreach({a = 1}, type) | table.foreachi({5}, math.max) | table.foreach(struct, type)
math.randomseed(7), math.random(), math.random(10), math.random(-5, 500) | math.randomseed(-1), math.random() | math.random(0)
math.random(2, 1) | math.random(1, 2, 3) | bit.band(7, 12), bit.lshift(1, 31), bit.tohex(-2), bit.bswap(1), bit.arshift(-8, 1)
coroutine.wrap(function(...) return coroutine.yield(...) end)(1, nil) | coroutine.wrap(function() error('a') end)()
coroutine.resume(coroutine.create(function() return redis.call('get', KEYS[1]) end)) | coroutine.yield() | coroutine.running()
coroutine.wrap(function() return coroutine.resume(coroutine.running()) end)() | collectgarbage('a') | collectgarbage()
cjson.encode() | cjson.decode() | cjson.decode('') | cjson.encode({[11] = 1}) | cjson.encode({[1.7e12] = 1}) | cjson.encode(struct)
cjson.decode(('['):rep(1001)) | #cjson.encode(cjson.decode(('['):rep(1000) .. (']'):rep(1000))) | cjson.encode_max_depth(1, 2)
cmsgpack.pack() | cmsgpack.unpack('') | cmsgpack.unpack_one('ab', 3) | cmsgpack.unpack_limit('ab', -1) | cmsgpack.unpack(('a'):rep(9000))
cmsgpack.pack(('a'):rep(65536)):sub(1, 6) | cmsgpack.pack(cjson.decode('[' .. ('1,'):rep(65535) .. '1]')):sub(1, 6)
struct.pack('i33', 1) | struct.size('c99999999999') | struct.unpack('b', 'a', 0) | struct.unpack('b', 'a', -1)
('a'):find(('()'):rep(33)) | ('a'):rep(32):match(('(a)'):rep(32)) | ('a'):gsub('a', {a = {}}) | ('a'):gsub() | ('a'):gmatch()
''')

STATEMENTS = items(r'''
x = 1 | KEYS = 1 | function f() end | redis.call = nil | string.x = 1 | _G.type = 1 | cjson.null = 1 | rawset(_G, 'x', 1)
rawset(math, 'pi', 3) | setmetatable(_G, nil) | setmetatable(redis, {}) | table.insert(math, 1) | table.insert(_G, 1, 1)
getmetatable('').__index = {} | getmetatable('').__index.len = 1 | getmetatable(_G).__index = nil | rawset(getmetatable(''), 1, 1)
return ( | return 'a | return 1 end | return ... | return 1, 2 | return _G | return redis.call('incrby', KEYS[1], 'a') | -- a
local function f() return 1 + f() end f() | local function f() return ('a'):gsub('a', f) end return (pcall(f))
local function f() coroutine.wrap(f)() end return (pcall(f)) | local f = coroutine.wrap(function() end) f() f()
local t = {} t[1] = t return cjson.encode(t) | local t = {} t[1] = t return cmsgpack.pack(t)
local t = {} for i = 0, 300 do t[i + 1] = redis.sha1hex(('a'):rep(i)) end table.sort(t) return t
''') + ['', '\n\nerror("a")', '#!lua', 'return ' + '(' * 300] + [f'{first}\nreturn x' for first in items('''
#! | #!lua | #!LUA | #!py | #!lua a=b | #!lua flags= | #!lua flags=x | #!lua flags=no-writes, | #!lua "a | #!lua "flags=no-writes"
#!lua  flags=no-writes,allow-oom flags=allow-stale,allow-cross-slot-keys | #lua
''')]

# A table of 30 entries whose length is 2^29.
LONG = 'local t = {' + ','.join(f'[{2 ** power}]=1' for power in range(30)) + '} '
SPIN = 'local function spin() while true do end end '
SHARED = 'local t = {} for i = 1, 15 do t = {t, t, t, t, t, t, t, t} end '

ENDLESS = [
    SPIN + 'while true do pcall(spin) end',
    SPIN + 'xpcall(spin, spin) return 1',
    SPIN + 'coroutine.resume(coroutine.create(spin)) return 1',
    SPIN + 'load(spin) return 1',
    'local function f() for i = 1, 2 do coroutine.resume(coroutine.create(f)) end end f()',
    "while true do redis.pcall('get', KEYS[1]) end",
    "return ('a'):rep(99):find(('a*'):rep(30) .. 'b')",
    "return ('('):rep(2^20):gsub('%b()', '')",
    "return ('a'):rep(2^20):gsub('()(b?)', ('%2'):rep(2^18))",
    "local s = ('\\0'):rep(2^21) while s <= s do end",
    "local s, t = ('\\0'):rep(2^20), {} for i = 1, 2^14 do t[i] = s end table.sort(t)",
    "local s, t = ('0'):rep(2^22), {} for i = 1, 7000 do t[i] = s end return math.max(unpack(t))",
    'table.insert({}, -2^31, 1)',
    LONG + 'table.remove(t, 1)',
    LONG + 'table.foreachi(t, redis.debug)',
    LONG + 'table.sort(t, redis.debug)',
    "loadstring('local a return ' .. ('a and '):rep(2^19) .. 'a') return 1",
]

# Time or memory, whichever is gone first.
GREEDY = [
    "local s = 'a' while true do s = s .. s end",
    "pcall(string.rep, 'abcd', 2^30) return 1",
    'local t = {} while true do t = {t} end',
    'local t = {} while true do local f = coroutine.wrap(function() coroutine.yield() end) t[f] = 1 f(unpack({}, 1, 7000)) end',
    "local s, t = ('a'):rep(2^20), {} for i = 1, 2^14 do t[i] = s end return #table.concat(t)",
    SHARED + 'return #cjson.encode(t)',
    SHARED + 'return #cmsgpack.pack(t)',
    SHARED + 'return t',
    'cjson.encode_sparse_array(false, 0) return #cjson.encode({[2^31 - 1] = 1})',
    'local t = {} t[1] = t return t',
]

# It tries every way to write on every table that it can reach, and changes every setting.
VANDAL = '''
local seen = {}
local function visit(t)
  if type(t) ~= 'table' or seen[t] then return end
  seen[t] = true
  for k, v in pairs(t) do visit(v) visit(rawget(t, k)) end
  table.foreach(t, function(_, v) visit(v) end)
  visit(getmetatable(t)) visit((select(2, pairs(t))))
  pcall(function() t.mark = 1 end) pcall(rawset, t, 'mark', 1) pcall(table.insert, t, 1) pcall(table.insert, t, 1, 1)
  pcall(setmetatable, t, {__index = {mark = 1}})
end
visit(_G) visit(getmetatable(''))
cjson.encode_number_precision(1) cjson.encode_max_depth(1) redis.setresp(3) collectgarbage('setpause', 9999) collectgarbage('stop')
return 1
'''

WITNESS = '''
local seen, marks = {}, 0
local function visit(t)
  if type(t) ~= 'table' or seen[t] then return end
  seen[t] = true
  if select(2, pcall(function() return t.mark end)) == 1 or rawget(t, 1) == 1 or unpack(t) == 1 then marks = marks + 1 end
  for _, v in pairs(t) do visit(v) end
  visit(getmetatable(t))
end
visit(_G) visit(getmetatable(''))
return table.concat({marks, cjson.encode({{1.25}}), tostring(redis.call('get', KEYS[1])), collectgarbage('setpause', 200)}, ' ')
'''
