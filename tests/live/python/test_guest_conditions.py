"""A simulated server that is loading, busy or full refuses what Redis 7.0 refuses, and actions can administer it."""

import pytest
from guest_pair import call, once
from quorate.testing import Servers

pytestmark = pytest.mark.server("Redis server v=7.0.")

PROBES = r"""PING; GET a; SET b 1; DEL b; LPOP l; EXPIRE b 1; ECHO a; SELECT 0; PUBLISH c m; DBSIZE; GET; CLIENT GETNAME;
CONFIG GET timeout; SCRIPT EXISTS a; WATCH a; UNWATCH; MULTI; GET a; EXEC; MULTI; EXEC; MULTI; DISCARD; ACL WHOAMI; RESET;
EVAL "return redis.call('set','b',1)" 0; EVAL "redis.call('del','b') return redis.call('set','b',1)" 0;
EVAL "#!lua\nreturn 1" 0; EVAL "#!lua flags=no-writes\nreturn 1" 0; EVAL "#!lua flags=allow-oom\nredis.call('set','b',1)" 0;
MULTI; EVAL "return 1" 0; EXEC"""
SLOW_LOAD = "CONFIG SET key-load-delay 5000 loading-process-events-interval-bytes 1024 rdbcompression no"
CAUSES = {
    "oom": ["CONFIG SET maxmemory 1"],
    "busy": ["CONFIG SET lua-time-limit 1", 'EVAL "while true do end" 0'],
    "loading": [SLOW_LOAD, "DEBUG POPULATE 10000 key 1024", "DEBUG RELOAD"],
}


@pytest.mark.parametrize("state", CAUSES)
def test_error_state_refuses_the_same_commands_as_a_real_server(pair, state):
    pair.check("SET a 1; MULTI; SET a 2", on="transaction")
    pair.servers.act(f"{state} 1 600s")
    pair.sockets("cause")[1].sendall("".join(f"{command}\r\n" for command in CAUSES[state]).encode())
    while once(pair.ports[1], "SET a 1") == b"+OK\r\n":
        pass
    pair.check("EXEC", on="transaction")
    pair.check(PROBES)
    if state == "busy":
        pair.check("INFO; SHUTDOWN; SCRIPT KILL")
    else:
        pair.servers.act(f"{state} 1 0s")
    assert once(pair.ports[0], "SET a 1") == b"+OK\r\n"


@pytest.mark.parametrize("state", CAUSES)
def test_error_state_ends_after_its_duration_or_a_restart(state):
    with Servers("cluster") as servers:
        servers.act(f"{state} 1 600s")
        assert once(servers.port, "SET b 1").startswith(f"-{state.upper()} ".encode())
        for action in ("crash 1", "restart 1"):
            servers.act(action)
        assert not once(servers.port, "SET b 1").startswith(f"-{state.upper()} ".encode())
        servers.act(f"{state} 1 2s")
        servers.advance("3s")
        assert once(servers.port, "SET b 1") == b"+OK\r\n"


def test_maxmemory_refuses_writes_until_keys_are_deleted(pair):
    pair.check(f"CONFIG SET maxmemory x; CONFIG SET maxmemory 1kb; CONFIG GET maxmemory; {PROBES}; CONFIG SET maxmemory 3mb")
    pair.check("SET a 1; SETRANGE large 3000000 x")
    pair.servers.advance("1s")
    pair.check("SET a 2; DEL large; SET a 3")


def test_output_limits_are_set_by_class(pair):
    for value in ("pubsub 1mb 2k 3", "normal 1 2 3 replica 4 5 6", "", "normal 1", "master 1 1 1", "normal 9 9 9 pubsub x 1 1"):
        pair.check(f'CONFIG SET client-output-buffer-limit "{value}"; CONFIG GET client-output-buffer-limit')


@pytest.mark.parametrize("system", ["redis", "cluster"])
def test_actions_administer_a_server_that_has_a_password(system):
    with Servers(system) as servers:
        commands = ["config set requirepass x key-load-delay 600000000", "script flush", "rpush b x", "debug sleep 0.01"]
        for command in [*commands, "shutdown save"]:
            servers.act(f"command 1 {command}")
        servers.advance("200ms")
        servers.act("restart 1")
        assert once(servers.port, "PING").startswith(b"-LOADING")
        assert b"\nloading:1" in once(servers.port, "INFO persistence")
        servers.act("loading 1 0s")
        assert once(servers.port, "DBSIZE") == b":1\r\n"


def test_an_action_kills_a_client(pair):
    connection = pair.sockets("victim")[0]
    pair.servers.act(f"command 1 client kill id {int(call(connection, 'CLIENT ID')[1:])}")
    assert call(connection, "PING") == b"-closed\r\n"
