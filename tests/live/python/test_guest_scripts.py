"""Lua scripts get from a simulated server, byte for byte, what they get from the real one."""

# The tables have one script a line, however long.
# ruff: noqa: E501

import json
import random
import socket
import struct

import pytest
from guest_twin import COUNT
from quorate.resp import NEED_MORE, Decoder, encode_command
from quorate.sim import World

pytestmark = pytest.mark.server("Redis server v=7.0.")

# Each script gets the keys `a` and `b`, and the arguments `x` and `12`.
LANGUAGE = r"""
return {6/2, 7/2, -7/2, 2^53, 2^63, -2^63, 1e300, true, false, 'text', nil, 1}
return {tostring(6/2), tostring(1e15), tostring(123456789012345678), 1e100 .. '', 0.1 .. '', 1/0 .. '', -1/0 .. ''}
local n = #('x'):rep(100000) return {tostring(n*n*n), tostring(n*n*n*n*n), n*n*n .. '', tostring(-#'')}
return {tostring(5 % -3), tostring(-5 % 3), tostring(5.5 % 0.1), tostring(1e17 % 3), tostring(#'abc' % 2)}
return {tostring('10' + 5), tostring('0x10' * 1), tostring('2' ^ '3'), tostring(-'2'), '7' % '4', 10 .. 20}
local a, b = '3', '4' b = a * b return {a + a, a, b, -a, a % 2, a ^ a, a}
local z = '0' return {tostring(-z), tostring(#'a' % #''):sub(-3), tostring('9007199254740993' - 1)}
return {2^10, 2^-1 * 4, -2^2, 2^3^2, '^', "\"^", [[^]], [=[]]^]=], 3^2 --[[ ' ]], 2^2} -- " ^
local t = setmetatable({}, {__pow = function(a, b) return type(a) .. type(b) end}) return {t^2, 2^t, t^t}
local t = setmetatable({}, {__concat = function(a, b) return type(a) .. type(b) end}) return {1 .. t, t .. 1}
return {KEYS, ARGV, #KEYS, _VERSION, redis.REDIS_VERSION, redis.REDIS_VERSION_NUM, redis.LOG_WARNING}
local function f(...) return {select('#', ...), select(2, ...), (select(-1, ...))} end return f(1, 2, 3)
local function f(...) return arg.n end return f(1, nil, 3)
local s = 0 for i = 10, 1, -3 do s = s * 10 + i end for i = '1', 2 do s = s + i end return s
local t = {} for k, v in pairs({10, 20, 30}) do t[#t + 1] = k .. ':' .. v end return t
local t, n = {a=1, b=2, [3]=3, [true]=4, [{}]=5}, 0 for k, v in pairs(t) do t[k] = nil n = n + v end return {n, next(t)}
local t = {[1e15] = 1} return tostring((next(t)))
local function f(n) if n == 0 then return 0 end return 1 + f(n - 1) end return f(15000)
local t = setmetatable({}, {__index = function(_, k) return k end, __call = function(_, x) return x end}) return {t.x, t(3)}
local m = {} local t = setmetatable({}, m) local x = t.x rawset(m, '__index', {x = 1}) return t.x
return {tostring(setmetatable({}, {__tostring = function() return 'me' end})), getmetatable(setmetatable({}, {__metatable = 1}))}
setmetatable(setmetatable({}, {__metatable = 1}), {})
return {type(getmetatable(1)), type(getmetatable(true)), getmetatable('').__index == string, rawequal(#'a', 1)}
local f = coroutine.wrap(function(a) local b = coroutine.yield(a + 1) return redis.call('echo', b) end) return {f(1), f('b')}
local c = coroutine.create(function() error('x') end) return {coroutine.status(c), select(2, coroutine.resume(c)), coroutine.status(c)}
local f = coroutine.wrap(function() end) f() f()
local n = 0 local f = coroutine.wrap(function() while true do n = n + 1 coroutine.yield() end end) f() f() return n
coroutine.wrap(function() error('inside') end)()
return {loadstring('return 2^3')(), select(2, loadstring('return +')), select(2, loadstring('+', '=name'))}
local pieces, i = {'return ', '4'}, 0 return load(function() i = i + 1 return pieces[i] end)()
return {pcall(error, 'x'), select(2, pcall(error, {err = 'y'})), select(2, pcall(error, 'z', 0))}
return {xpcall(function() error('x') end, function(e) return e .. '!' end)}
return {xpcall(function() return 1, 2 end, error)}
return {tonumber('0x1p4'), tonumber(' 1e1 '), tonumber('z', 36), tonumber('ff', 16), tostring(tonumber('inf')), tonumber('1 2')}
return #{unpack({}, 1, 7000)}
return unpack({}, 1, 8000)
return unpack({1, 2, 3}, -2^31, 2^31 - 1)
math.randomseed(7) return {math.random(100), math.random(-5, 5), tostring(math.random())}
math.random(0)
return {math.floor(-1.5), math.ceil(1.2), math.max(1, '3', 2), math.fmod(-7, 3), math.ldexp(1, 4), math.sqrt(16), math.modf(3.7)}
return {tostring(math.floor(1700000000123 * 4096.5)), tostring(math.log(10)), tostring(math.sin(1)), tostring(math.deg(1))}
local t = {1, 2, 3} table.insert(t, 2, 9) table.insert(t, 7, 8) table.insert(t, 0, 5) return {t, table.remove(t, 1), table.maxn(t)}
return {select('#', table.remove({})), table.concat({1, 2.5, 'x'}, ', '), table.concat({1, 2, 3}, '', 2, 3), table.getn({1})}
local n = 0 table.foreach({a = 1}, function(_, v) n = n + v end) return table.foreachi({5}, function(_, v) return n + v end)
table.concat({1, {}, 3})
table.insert({}, 1, 2, 3)
table.sort({1, 2, 3, 4, 5}, function() return true end)
table.sort({1, 'x'})
return {('hello'):sub(1.5, 3.9), ('x'):rep(2.7), ('abc'):upper(), ('abc'):reverse(), string.char(97, 0), ('abc'):byte(-2, 9)}
return {string.format('%q %5s|%-5s|%.2s %c%%', 'a\n\0"', 'b', 'c', 'def', 65), string.len(123)}
string.format('%s', {})
string.format('%d')
string.format('%y', 1)
string.format('%100d', 1)
string.char(256)
string.rep()
return ('x'):bad()
return ('x'):rep({})
local t = {} return t.x.y
local s = 'a' return s + 1
return {} .. 'x'
return 1 < 'x'
return #5
local s = 'a' return s ^ 2
return true + 1
return 2 ^ {}
for i = 1, 'x' do end
error('plain')
error('bare', 0)
error({err = 'CODE text'})
error(12)
local function f() error('caller', 2) end f()
error('far', 50)
local t = {} for i, v in ipairs({'a', 'b', nil, 'd'}) do t[i] = i .. v end return t
ipairs()
type()
return {pairs({}) == next, ('x').missing == nil}
error()
error('line\nbreak\r\n')
assert(false)
assert(nil, 'why')
return 1 +
goto x
return 'open
return missing
missing = 1
redis = 1
redis.call = 1
string.x = 1
rawset(_G, 'x', 1)
setmetatable(_G, {})
table.insert(math, 1)
getmetatable(_G).__index = {}
KEYS[1] = 'changed' return {KEYS[1], type(rawget(_G, 'cjson')), type(rawget(_G, 'os')), type(rawget(redis, 'call'))}
return {pcall(function() return os end), pcall(function() return io end), (pcall(function() return require end))}
print('x')
loadfile('x')
dofile('x')
return debug
"""
REDIS = r"""
return {redis.call('set', KEYS[1], ARGV[2]), redis.call('incr', KEYS[1]), redis.call('get', KEYS[2]), redis.call('type', 'a')}
redis.call('mset', 'a', 1700000000123 * 4096, 'b', 0.1, 'c', 1e20) return redis.call('mget', 'a', 'b', 'c', 'd')
redis.call('hset', 'a', 'f', 'v') redis.call('sadd', 'b', 'm') return {redis.call('hgetall', 'a'), redis.call('smembers', 'b')}
redis.call('zadd', 'a', 0.1, 'm') return {redis.call('zscore', 'a', 'm'), redis.call('zrange', 'a', 0, -1, 'withscores')}
redis.setresp(3) redis.call('hset', 'a', 'f', 'v') redis.call('sadd', 'b', 'm') return {redis.call('hgetall', 'a'), redis.call('smembers', 'b')}
redis.setresp(3) redis.call('zadd', 'a', 1.5, 'm') return {redis.call('zscore', 'a', 'm'), redis.call('zrange', 'a', 0, -1, 'withscores')}
redis.setresp(3) return {true, false, type(redis.call('get', 'a')), redis.call('info', 'cluster').verbatim_string.format}
redis.setresp(4)
return {{double = 2.5}, {big_number = '123'}, {map = {k = 'v'}}, {set = {m = true}}, {verbatim_string = {format = 'md', string = 'x'}}}
return {{ok = 'a\r\nb'}, {err = 'E a\r\nb\r\n'}, {ok = 1}, {}, type, {1, {2, {3}}}}
return {err = 'word'}
return {redis.error_reply('word'), redis.error_reply('-CODE text'), redis.error_reply(''), redis.error_reply(1), redis.status_reply()}
return redis.status_reply('FINE')
redis.call('set', 'a', 'x') return redis.call('incr', 'a')
redis.call('set', 'a', 'x') return {redis.pcall('lpush', 'a', 1), redis.pcall('incr', 'a').err, select(2, pcall(redis.call, 'incr', 'a'))}
local function f() redis.call('nothing') end f()
redis.call('object', 'nothing')
redis.call()
redis.call('get')
redis.call('get', {})
return redis.pcall('set', 'a', true)
redis.call('multi')
redis.call('eval', 'return 1', 0)
redis.call('subscribe', 'c')
redis.call('blpop', 'a', 0)
redis.call('wait', 1, 0)
redis.call('xread', 'block', 0, 'streams', 'a', '$')
redis.call('set', 'a', 1) redis.call('select', 12) return redis.call('exists', 'no such key')
return {redis.sha1hex(''), redis.sha1hex('abc'), redis.sha1hex(1.5), redis.replicate_commands(), redis.breakpoint()}
redis.sha1hex()
redis.log(redis.LOG_DEBUG, 'x') redis.log(9, 'x')
redis.log('x')
redis.set_repl(redis.REPL_ALL) redis.set_repl(9)
return {redis.acl_check_cmd('get', 'a'), select(2, pcall(redis.acl_check_cmd, 'nothing'))}
"""
LIBRARIES = r"""
return {cjson.encode({}), cjson.encode({1, nil, 3}), cjson.encode({[1.5] = cjson.null}), tostring(cjson.null), cjson.encode(nil)}
return cjson.encode({[100] = 1})
return cjson.encode({[true] = 1})
return cjson.encode(type)
return cjson.encode(1/0)
return cjson.encode()
local t = {} t[1] = t return cjson.encode(t)
return cjson.decode(('['):rep(1001))
return #cjson.encode(cjson.decode(('['):rep(1000) .. '1' .. (']'):rep(1000)))
return {cjson.encode_sparse_array(true), cjson.encode({[100] = 1}), cjson.encode_sparse_array(false)}
return {cjson.encode_number_precision(3), cjson.encode(math.pi), cjson.encode_number_precision(14), cjson.decode_max_depth()}
return {cjson.encode_invalid_numbers('null'), cjson.encode(1/0), cjson.encode_invalid_numbers('off')}
cjson.decode_invalid_numbers(false) return {select(2, pcall(cjson.decode, '0x1')), select(2, pcall(cjson.decode, 'inf')), cjson.decode_invalid_numbers(true)}
cjson.encode_max_depth(0)
local t = {} t[1] = t return cmsgpack.pack(t)
return {cmsgpack.pack(nil, type, {}, {[2] = 1}), cmsgpack.pack(('x'):rep(70000)):sub(1, 5), cmsgpack.pack({('x'):rep(20):byte(1, -1)})}
return {{cmsgpack.unpack_one('\1\2\3', 1)}, {cmsgpack.unpack_limit('\1\2\3', 5)}, select(2, pcall(cmsgpack.unpack_one, '', 1))}
cmsgpack.pack()
cmsgpack.unpack('\221\255\255\255\255')
return {struct.unpack('Bc0s', '\2abcd\0')}
struct.pack('i')
bit.band(1, 'x')
"""
COMMANDS = [
    ("EVAL", "return 1", -1),
    ("EVAL", "return 1", 2, "a"),
    ("EVAL", "return 1", "x"),
    ("EVAL", "\nlocal x = 1\n\nreturn x.y", 0),
    ("EVALSHA", "short", 0),
    ("EVALSHA", "0" * 40, 0),
    ("SCRIPT", "LOAD", "return 7"),
    ("SCRIPT", "LOAD", "return +"),
    ("EVALSHA", "59B6AB2FBE0EE4B25733DE0F62E6CDA4899EF8E9", 0),
    ("SCRIPT", "EXISTS", "59b6ab2fbe0ee4b25733de0f62e6cda4899ef8e9", "x"),
    ("EVALSHA_RO", "59b6ab2fbe0ee4b25733de0f62e6cda4899ef8e9", 0),
    ("SCRIPT", "FLUSH", "NOW"),
    ("SCRIPT", "FLUSH", "ASYNC"),
    ("EVALSHA", "59b6ab2fbe0ee4b25733de0f62e6cda4899ef8e9", 0),
    ("SCRIPT", "KILL"),
    ("EVAL_RO", "return redis.call('set', 'a', 1)", 0),
    ("EVAL_RO", "return redis.call('publish', 'a', 1)", 0),
    ("EVAL_RO", "#!lua\nreturn 1", 0),
    ("EVAL_RO", "#!lua flags=no-writes,allow-oom,allow-stale,no-cluster\nreturn redis.call('get', 'a')", 0),
    ("EVAL", "#!lua flags=no-writes\nreturn redis.call('del', 'a')", 0),
    *(("EVAL", f"{line}\nreturn 1", 0) for line in ("#!lua flags=", "#!js", "#!lua x=1", "#!lua flags=x", '#!lua "')),
    ("EVAL", "#!lua", 0),
    ("EVAL", "redis.call('set', 'a', 'kept') redis.call('select', 12) error('after a write')", 0),
    ("GET", "a"),
    ("MULTI",),
    ("EVAL", "return redis.call('append', 'a', '!')", 0),
    ("EVAL", "error('x')", 0),
    ("GET", "a"),
    ("EXEC",),
    ("EVAL", "math.randomseed(3) return cjson.encode_number_precision(5)", 0),
    ("EVAL", "return {math.random(1e9), cjson.encode(1/3)}", 0),
    ("SCRIPT", "FLUSH"),
    ("EVAL", "return {math.random(1e9), cjson.encode(1/3)}", 0),
]
# Prints values with all digits and sorted keys, because the order of `pairs` and the sign of NaN are unspecified.
SHOW = """
local function show(v)
  if type(v) == 'number' then return v ~= v and 'NaN' or string.format('%.17g', v) end
  if type(v) ~= 'table' then return type(v) .. ' ' .. tostring(v) end
  local parts = {}
  for key, item in pairs(v) do parts[#parts + 1] = show(key) .. '=' .. show(item) end
  table.sort(parts, function(a, b) return redis.sha1hex(a) < redis.sha1hex(b) end)
  return '{' .. table.concat(parts, ', ') .. '}'
end
"""


@pytest.fixture
def compare(port, protocol):
    """Returns a function that sends commands to both servers, and asserts that their replies are equal."""
    world, decoder = World("sentinel", servers=1), Decoder()
    link = world.connect("1")
    with socket.create_connection(("127.0.0.1", port), timeout=30) as server:

        def both(command):
            request, real = encode_command(*command), b""
            server.sendall(request)
            while decoder.poll() is NEED_MORE:
                decoder.feed(piece := server.recv(1 << 16) or pytest.fail("the server has closed the connection"))
                real += piece
            world.write(link, request)
            world.serve_guests()
            return command, b"".join(data for *_, data in iter(world.poll_guests, None)), real

        def compare(commands):
            found = [(command, ours, real) for command, ours, real in map(both, commands) if ours != real]
            shown = (f"{str(command)[-300:]}\n  ours {ours[:400]}\n  real {real[:400]}" for command, ours, real in found[:20])
            assert not found, "\n".join(shown)

        for command in (("HELLO", protocol), ("SELECT", 11), ("FLUSHDB",)):
            both(command)
        yield compare
        both(("FLUSHDB",))


@pytest.mark.parametrize("table", [LANGUAGE, REDIS, LIBRARIES], ids=["language", "redis", "libraries"])
def test_scripts(compare, table):
    scripts = table.strip().splitlines()
    compare(command for script in scripts for command in (("EVAL", script, 2, "a", "b", "x", 12), ("FLUSHDB",)))


def test_commands(compare):
    compare(COMMANDS)


def soup(chance, pieces, most):
    return "".join(chance.choices(pieces, k=chance.randint(0, most)))


def literal(text):
    data = text.encode() if isinstance(text, str) else text
    return "'" + "".join(chr(byte) if 32 <= byte < 127 and byte not in b"'\\" else f"\\{byte:03}" for byte in data) + "'"


def number(chance):
    edge = chance.choice([1, -1]) * 2 ** chance.choice([0, 5, 7, 8, 15, 16, 31, 32, 53, 63, 64]) + chance.randint(-1, 1)
    scaled = round(chance.uniform(-10, 10), chance.randint(0, 16)) * 10.0 ** chance.randint(-20, 20)
    return chance.choice([edge, scaled, chance.randint(-300, 300) / 8, chance.randint(-40, 40)])


def value(chance, depth=3):
    """Returns the source of a value whose tables have at most one key outside their array."""
    kind = chance.randrange(6 if depth else 3)
    if kind < 3:
        text = literal(chance.randbytes(chance.choice([0, 1, 5, 31, 32, 260])))
        return [repr(number(chance)), text, chance.choice(["true", "false", "cjson.null"])][kind]
    if kind == 3:
        return f"{{[{chance.choice([literal('key'), 2, 11, 0, -1, 0.5])}] = {value(chance, depth - 1)}}}"
    return "{" + ", ".join(value(chance, depth - 1) for _ in range(chance.randint(0, 4))) + "}"


def damaged(chance, data):
    at = chance.randint(0, len(data))
    return chance.choice([data, data, data[:at], data[:at] + chance.randbytes(1) + data[at + 1 :]])


def json_text(chance):
    pieces = [
        *'[]{}:,"" ',
        "true",
        "null",
        "1",
        "-",
        "0x1f",
        ".5",
        "e3",
        "+2",
        "inf",
        "\\",
        "\\u00e9",
        "\\ud83d",
        "\\ude00",
        "\\n",
    ]
    document = {"a": [number(chance), soup(chance, 'a"\\/\n\0é😀', 6), None], "b": {"c": [[], {}, chance.random() < 0.5]}}
    return chance.choice([soup(chance, pieces, 8), damaged(chance, json.dumps(document).encode())])


def packed(chance):
    tags = [*range(0xC0, 0xE2), 0x01, 0x81, 0x82, 0x90, 0x92, 0x93, 0xA1, 0xA3]
    filler = [b"", b"", b"\0", b"\0\1", b"\0\0\0\1", struct.pack(">d", number(chance))]
    return b"".join(bytes([chance.choice(tags)]) + chance.choice(filler) for _ in range(chance.randint(1, 3)))


def conversion(chance):
    return f"%{soup(chance, '-+ #0', 2)}{chance.choice(['', 3, 12])}{chance.choice(['', '.', '.1', '.5', '.20'])}{chance.choice('diouxXeEfgGs')}"


def layout(chance):
    return literal(soup(chance, [*"<>! bBhHlLTiIfdxscz", "i3", "I7", "i16", "c2", "c0", "!2", "!3"], 4))


def search(chance):
    pieces = [*"aab.()^$*+-?[]%", "%a", "%D", "%s", "[ab]", "[^a-c]", "[%d-]", "(.)", "(a*)", "()", "%1", "%b()", "%f[a]", ".-"]
    return f"{literal(soup(chance, 'aab c1()-', 10))}, {literal(soup(chance, pieces, 5))}"


def numbers(chance, count):
    return ", ".join(repr(number(chance)) for _ in range(count))


BIT = ["tobit", "tohex", "bnot", "band", "bor", "bxor", "lshift", "rshift", "arshift", "rol", "ror", "bswap"]
NUMERALS = [*"0019.+- eExXpfa", "0x", "inf", "1e308", "12345678901234567890"]
EXPRESSIONS = {
    "cjson.encode": lambda c: f"cjson.encode({value(c)})",
    "cjson.decode": lambda c: f"cjson.decode({literal(json_text(c))})",
    "cmsgpack.pack": lambda c: f"cmsgpack.pack({value(c)}), cmsgpack.unpack(cmsgpack.pack({value(c)}))",
    "cmsgpack.unpack": lambda c: f"cmsgpack.unpack({literal(packed(c))})",
    "struct.pack": lambda c: f"struct.pack({layout(c)}, {numbers(c, 4)}), struct.size({layout(c)})",
    "struct.unpack": lambda c: f"struct.unpack({layout(c)}, {literal(c.randbytes(c.randint(0, 30)))}, {c.randint(0, 4)})",
    "bit": lambda c: f"bit.{c.choice(BIT)}({number(c)!r}, {c.randint(-40, 40)})",
    "tostring": lambda c: f"tostring({number(c)!r}), ({number(c)!r}) .. '', redis.call('echo', {number(c)!r})",
    "tonumber": lambda c: f"tonumber({literal(soup(c, NUMERALS, 5))}, {c.choice(['nil', 'nil', 2, 16, 36])})",
    "arithmetic": lambda c: f"({number(c)!r}) {c.choice('+-*/%')} ({number(c)!r}), {c.randint(-9, 9)} ^ {c.randint(0, 15)}",
    "string.format": lambda c: f"string.format('{conversion(c)}', {number(c)!r})",
    "string.sub": lambda c: f"string.{c.choice(['sub', 'byte'])}('abcde', {c.randint(-8, 8)}, {c.randint(-8, 8)})",
    "string.find": lambda c: f"string.{c.choice(['find', 'match'])}({search(c)}, {c.randint(-3, 5)})",
    "string.gsub": lambda c: f"string.gsub({search(c)}, {c.choice([literal(soup(c, '%%01x', 3)), 'string.upper', '{a = 1}'])})",
    "string.gmatch": lambda c: (
        f"(function(t) for a, b in string.gmatch({search(c)}) do t[#t + 1] = {{a, b}} end return t end)({{}})"
    ),
    "table.sort": lambda c: (
        f"(function(t) table.sort(t, function(a, b) return a % 4 < b % 4 end) return t end)"
        f"({{{', '.join(map(str, c.sample(range(99), c.randint(0, 40))))}}})"
    ),
}


@pytest.mark.parametrize("name", EXPRESSIONS)
def test_random_input(compare, protocol, name):
    chance = random.Random(protocol)
    compare(("EVAL", f"{SHOW} return show({{{EXPRESSIONS[name](chance)}}})", 0) for _ in range(COUNT // 5))


def test_random_replies(compare, protocol):
    chance = random.Random(protocol)
    forms = ["{}", "{{ok = {}}}", "{{err = {}}}", "{{map = {{k = {}}}}}", "{{set = {{[{}] = 1}}}}"]
    scripts = (
        f"redis.setresp({chance.choice('23')}) return {chance.choice(forms).format(value(chance))}" for _ in range(1_000)
    )
    compare(("EVAL", script, 0) for script in scripts)
