"""Lua scripts on simulated servers: limits, the sandbox, replication, failover and replay."""

import hashlib
import random
from pathlib import Path

import pytest
from quorate.resp import encode_command
from quorate.sim import SECOND, World

STEPS = "limit of 10 million steps"
MEMORY = "limit of 256 MiB of memory"
BIG = "local s = ('x'):rep(1e7) "
ODD_VALUES = r"""
nil true 0 -1 3 0.5 0/0 1/0 -2^31 2^32+1 2^63 -2^63 '' '\0' '%' '%1' '[' '()' '%99.99f' 'c0' 'i0' '!' 'abc' '12'
{} {3,2,1} {[{}]=1} _G type cjson.null coroutine.create(loadstring'') loadstring'return(...)'
"""
WRITE = "return redis.call('incr', KEYS[1])"
WRITE_SHA = hashlib.sha1(WRITE.encode()).hexdigest()


class Guest:
    def __init__(self, world, machine=1):
        self.world, self.link = world, world.connect(str(machine))

    def send(self, *command):
        self.world.write(self.link, encode_command(*command))

    def received(self):
        return b"".join(data for _, link, data in iter(self.world.poll_guests, None) if link == self.link).decode()

    def __call__(self, *command):
        """Returns the reply as RESP text, without its last line break."""
        self.send(*command)
        self.world.serve_guests()
        return self.received().removesuffix("\r\n")

    def eval(self, script, *keys):
        return self("EVAL", script, len(keys), *keys)


def running(kind="sentinel", **settings):
    world = World(kind, **settings)
    assert world.until("converged == yes", 60 * SECOND)
    return world


@pytest.fixture
def guest():
    return Guest(World("sentinel", servers=1))


@pytest.mark.parametrize(
    ("script", "error"),
    [
        ("while true do end", STEPS),
        ("while true do pcall(function() while true do end end) end", STEPS),
        ("local function spin() while true do end end xpcall(spin, spin) return 1", STEPS),
        ("coroutine.resume(coroutine.create(function() while true do end end)) return 1", STEPS),
        ("while true do redis.pcall('ping') end", STEPS),
        ("return ('a'):rep(40):find(('a*'):rep(20) .. 'b')", STEPS),
        (BIG + "return s:find(s:sub(5e6) .. 'y', 1, true)", STEPS),
        (BIG + "return s:find('%bxy')", STEPS),
        (BIG + "local t = s:sub(1) while s == t do end", STEPS),
        (BIG + "while true do tonumber(s) end", STEPS),
        (BIG + "while true do redis.sha1hex(s) end", STEPS),
        ("table.insert({}, -2e9, 1)", STEPS),
        ("local t = {} for i = 1, 1e5 do t[i] = i end while true do next(t) end", STEPS),
        ("local t = {} for i = 1, 1e5 do t[-i] = i end for i = 1, 1e5 do t[-i] = nil end while not next(t) do end", STEPS),
        ("local function f(...) return f(1, ...) end f()", STEPS),
        ("while true do loadstring('return 1') end", STEPS),
        ("local t = {} for i = 1, 9 do t[i] = t end return cmsgpack.pack(t)", STEPS),
        ("cjson.encode_sparse_array(false, 0) return cjson.encode({[2e9] = 1})", STEPS),
        ("return ('x'):rep(2e9)", MEMORY),
        ("pcall(string.rep, 'x', 2e9) return 1", MEMORY),
        ("local s = 'x' while true do s = s .. s end", MEMORY),
        ("coroutine.wrap(function() local s = 'x' while true do s = s .. s end end)()", MEMORY),
        (BIG + "return s" + " .. s" * 150, MEMORY),
        (BIG + "return s:gsub('', s)", MEMORY),
        (BIG + "return table.concat({" + "1, " * 999 + "}, s)", MEMORY),
        (BIG + "local t = {} while true do t[#t + 1] = select(2, pcall(error, s)) end", MEMORY),
        (BIG + "local t = {} for i = 1, 999 do t[i] = s end return t", MEMORY),
        (BIG + "redis.call('set', 'k', s) local t while true do t = {t, redis.call('get', 'k')} end", MEMORY),
        (BIG + "redis.call('set', 'k', s) while true do redis.call('get', 'k') end", STEPS),
        (BIG + "while true do redis.call('rpush', 'list', s) end", MEMORY),
        (BIG + "while true do redis.call('publish', 'channel', s) end", MEMORY),
        (
            BIG + "local function keep(t) return function() return t end end while true do s = keep({s, ('x'):rep(1e7)}) end",
            MEMORY,
        ),
        ("local t while true do t = {t} end", STEPS),
        ("while true do coroutine.create(function() end) end", MEMORY),
        ("local t = {} for i = 1, 60 do t = {t, t} end return t", STEPS),
        ("local function f() return 1 + f() end f()", "stack overflow"),
        ("local function f() ('x'):gsub('.', f) end f()", "stack overflow"),
        ("local t = setmetatable({}, {__index = function(t) return t.x end}) return t.x", "stack overflow"),
        ("return " + "(" * 100_000, "too many syntax levels"),
        ("local t = {} t[1] = t return t", "more than 1000 levels"),
        ("local t = {} t.map = {[t] = t} return t", "more than 1000 levels"),
        ("local t = {} t.t = t return cjson.encode(t)", "excessive nesting"),
        ("return cjson.decode(('['):rep(1e6))", "too many nested"),
        ("return cmsgpack.unpack(('\\145'):rep(1e6))", "stack overflow"),
    ],
    ids=lambda text: text[:70],
)
def test_runaway_script_gets_an_error(guest, script, error):
    reply = guest.eval(script)
    assert reply.startswith("-ERR")
    assert error in reply
    assert guest.eval("return 1") == ":1"


def test_no_arguments_crash_a_library_function(guest):
    names = guest.eval("""
        local names = {}
        for name, global in pairs(_G) do
          if type(global) == 'function' then names[#names + 1] = name end
          for field, value in pairs(type(global) == 'table' and name ~= '_G' and global or {}) do
            if type(value) == 'function' then names[#names + 1] = name .. '.' .. field end
          end
        end
        return table.concat(names, ' ')""").split()[1:]
    assert {"pcall", "string.gsub", "struct.unpack"} < set(names)
    chance = random.Random(1)
    for name in names:
        calls = (", ".join([name, *chance.choices(ODD_VALUES.split(), k=chance.randint(0, 4))]) for _ in range(150))
        reply = guest.eval(" ".join(f"pcall({call})" for call in calls) + " return 1")
        assert reply == ":1" or "simulated server's limit" in reply, name


def test_an_error_table_without_a_message_gets_one(guest):
    assert guest.eval("error({err = {}})").startswith("-ERR unknown error script:")


def test_large_but_finite_work_succeeds(guest):
    assert guest.eval("return #('a'):rep(1e5):match(('a?'):rep(1e5))") == ":100000"
    assert (
        guest.eval("local t = {} for i = 1, 5e4 do t[i] = -i end table.sort(t) return #cjson.decode(cjson.encode(t))")
        == ":50000"
    )
    assert guest.eval("for i = 1, 2e4 do redis.call('incr', 'n') end return redis.call('incr', 'n')") == ":20001"


GARBAGE = "local function garbage() local s = ('x'):rep(1e6) for i = 1, 70 do local t = s .. i end end "


@pytest.mark.parametrize("wrap", ["{}", "return select(2, pcall(function() {} end))"])
def test_garbage_does_not_count_against_the_limit(guest, wrap):
    assert guest.eval(wrap.format("local s = '' for i = 1, 11000 do s = s .. 'abcdefgh' end return #s")) == ":88000"


@pytest.mark.parametrize(
    "script",
    [
        "local t = {} for i = 1, 3 do t[('k'):rep(50) .. i] = 1 end local n = 0 "
        "for k in pairs(t) do t[k] = nil garbage() n = n + 1 end return n == 3",
        "local a = {} local name = tostring(a) garbage() return tostring(a) == name and tostring({}) ~= name",
        "local seen = {} for i = 1, 999 do seen[tostring({})] = true end garbage() "
        "for i = 1, 999 do if seen[tostring({})] then return false end end return true",
        "for i = 1, 999 do getmetatable('') end garbage() for i = 1, 999 do rawset(setmetatable({}, {}), 1, 1) end return true",
        "local t = setmetatable({}, {__mode = 'kv'}) t[{}] = {7} garbage() return select(2, next(t))[1] == 7",
        "return ('ab'):rep(99):gsub('(a)(b)', function(a, b) a, b = nil garbage() return '' end, 2) == ('ab'):rep(97)",
        "local t = {{2}, {1}} table.sort(t, function(a, b) garbage() return a[1] < b[1] end) return t[1][1] == 1",
        "local f = coroutine.wrap(function() local t = {7} coroutine.yield() return t[1] end) f() garbage() return f() == 7",
        "local words = ('a '):rep(99):gmatch('%a') garbage() return words() == 'a' and cjson.encode({KEYS}) == '[{}]'",
    ],
    ids=lambda text: text[:60],
)
def test_values_in_use_survive_a_collection(guest, script):
    assert guest.eval(GARBAGE + script) == ":1"


@pytest.mark.parametrize("name", ["io", "os", "require", "package", "debug", "loadfile", "dofile", "print", "setfenv"])
def test_globals_that_access_the_host_are_undefined(guest, name):
    assert f"nonexistent global variable '{name}'" in guest.eval(f"return {name}")
    assert guest.eval(f"return type(rawget(_G, '{name}') or rawget(loadstring('return _G')(), '{name}'))") == "$3\r\nnil"


def test_bytecode_is_neither_made_nor_loaded(guest):
    assert "unable to dump" in guest.eval("return string.dump(function() end)")
    assert "unexpected symbol" in guest.eval("\x1bLuaQ")
    assert "unexpected symbol" in guest.eval("return select(2, loadstring('\\27LuaQ'))")


def test_scripts_share_no_lua_state(guest):
    probe = "return {tostring({}), ('x'):upper(), collectgarbage('count')}"
    before = guest.eval(probe)
    assert "readonly table" in guest.eval("tostring({}) getmetatable('').__index = {}")
    assert guest.eval(probe) == before


def test_clock_is_frozen_during_a_script(guest):
    script = """
        local function now() return table.concat(redis.call('time'), ' ') end
        local began = now()
        redis.call('set', 'k', 1, 'px', 1)
        for i = 1, 1e5 do end
        return {now() == began, redis.call('exists', 'k')}"""
    assert guest.eval(script) == "*2\r\n:1\r\n:1"


def test_unsupported_features_get_an_explicit_error(guest):
    assert "a simulated server does not have it" in guest("FCALL", "f", 0)
    assert "'redis.set_repl': a simulated server" in guest.eval("redis.set_repl(redis.REPL_NONE) " + WRITE, "n")
    assert guest("EXISTS", "n") == ":0"


@pytest.mark.parametrize("seed", range(5))
def test_script_writes_replicate_atomically(seed):
    world = running(seed=seed)
    Guest(world).send("EVAL", "for i = 1, 20 do redis.call('incr', 'n') end", 0)
    seen, end = set(), world.now + SECOND // 10
    while world.now < end:
        world.step()
        # Cut off the rest of the stream in a copy of the world, and read what the replica has.
        copy = world.branch()
        copy.act("partition 1 | 2 3 4 5 6")
        seen.add(Guest(copy, 2)("GET", "n"))
    assert seen == {"$-1", "$2\r\n20"}
    assert not world.violations()


def test_a_promoted_replica_has_the_writes_but_not_the_script():
    world = running()
    master = Guest(world)
    assert [master.eval(WRITE, "n"), master("EVALSHA", WRITE_SHA, 1, "n"), master("WAIT", 2, 0)] == [":1", ":2", ":2"]
    world.act("crash 1")
    world.run_for(60 * SECOND)
    (promoted,) = (guest for guest in (Guest(world, 2), Guest(world, 3)) if "role:master" in guest("INFO"))
    assert promoted("EVALSHA", WRITE_SHA, 1, "n").startswith("-NOSCRIPT")
    assert promoted.eval(WRITE, "n") == ":3"
    assert not world.violations()
    assert not world.findings()["lost"]


def test_a_restart_empties_the_cache(guest):
    assert WRITE_SHA in guest("SCRIPT", "LOAD", WRITE)
    assert guest("SCRIPT", "EXISTS", WRITE_SHA) == "*1\r\n:1"
    guest.world.run_for(3 * SECOND)
    guest.world.act("crash 1")
    guest.world.act("restart 1")
    assert Guest(guest.world)("SCRIPT", "EXISTS", WRITE_SHA) == "*1\r\n:0"


def test_a_script_on_a_replaced_master_is_reported_as_lost():
    world = running()
    master = Guest(world)
    world.act("partition 1 | 2 3 4 5 6")
    assert master.eval(WRITE, "n") == ":1"
    world.run_for(60 * SECOND)
    (lost,) = world.findings()["lost"]
    assert lost.startswith("EVAL")


def test_a_replica_runs_scripts_that_only_read():
    replica = Guest(running(), 2)
    assert replica.eval("return redis.call('exists', 'n')") == ":0"
    assert replica.eval("#!lua flags=no-writes\nreturn 1") == ":1"
    assert replica.eval(WRITE, "n").startswith(f"-READONLY You can't write against a read only replica. script: {WRITE_SHA}")
    assert replica.eval("#!lua\nreturn 1") == "-READONLY You can't write against a read only replica."


def test_a_master_without_enough_replicas_refuses_writes():
    world = running()
    world.act("command 1 CONFIG SET min-replicas-to-write 3")
    master = Guest(world)
    assert master.eval("return 1") == ":1"
    assert master.eval(WRITE, "n").startswith("-NOREPLICAS Not enough good replicas to write. script:")
    assert master.eval("#!lua\nreturn 1") == "-NOREPLICAS Not enough good replicas to write."


def test_a_write_pause_holds_scripts_that_may_write():
    world = running()
    master = Guest(world)
    world.act("command 1 CLIENT PAUSE 2000 WRITE")
    master.send("EVAL_RO", "return 1", 0)
    master.send("EVAL", "#!lua flags=no-writes\nreturn 2", 0)
    master.send("EVAL", "return 3", 0)
    world.run_for(SECOND)
    assert master.received() == ":1\r\n:2\r\n"
    world.run_for(2 * SECOND)
    assert master.received() == ":3\r\n"


def test_a_cluster_node_checks_declared_and_undeclared_keys():
    # Machine 1 has the slots of `b` and `f`, but not that of `a`.
    node = Guest(running("cluster"))
    assert node.eval(WRITE, "b") == ":1"
    assert node.eval(WRITE, "a").startswith("-MOVED")
    assert node.eval(WRITE, "b", "f").startswith("-CROSSSLOT")
    assert "non local key in a cluster node" in node.eval("return redis.call('get', 'a')")
    other_slot = "return redis.call('exists', 'f')"
    assert node.eval(other_slot, "b") == node.eval(f"#!lua flags=allow-cross-slot-keys\n{other_slot}", "b") == ":0"
    assert "do not hash to the same slot" in node.eval(f"#!lua\n{other_slot}", "b")
    assert "'no-cluster' flag is set" in node.eval("#!lua flags=no-cluster\nreturn 1")


def test_scripts_are_deterministic_in_replays_and_branches(guest):
    script = "local t = {} for i = 1, 30 do t[{}] = i end redis.call('rpush', 'l', math.random(), (select(2, next(t))))"
    assert guest.eval(script) == "$-1"
    world, copy = guest.world, guest.world.branch()
    for one in (world, copy):
        one.write(guest.link, encode_command("EVALSHA", hashlib.sha1(script.encode()).hexdigest(), 0))
        one.run_for(SECOND)
    replay = World.from_script(world.to_script())
    replay.run()
    assert world.state_hash() == copy.state_hash() == replay.state_hash()
    guest.received()
    # The generator's state outlives a script, as in Redis 7.0.
    assert guest("LINDEX", "l", 0) != guest("LINDEX", "l", 2)


def test_a_script_gives_the_same_state_in_native_code_as_in_webassembly():
    """tests/js/guest-scripts.test.mjs expects the same hash."""
    script = (Path(__file__).parents[1] / "corpus/lua/portable.lua").read_text()
    guest = Guest(World.from_script("sentinel"))
    guest.send("EVAL", script, 0)
    guest.world.run_for(SECOND)
    assert MEMORY in guest.received()
    assert f"-- hash {guest.world.state_hash()}" == script.splitlines()[0]
