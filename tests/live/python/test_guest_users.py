"""The users of a simulated server may do what those of Redis 7.0 may."""

import random
import socket
from urllib.parse import quote

import pytest
from guest_pair import HOST, call, once
from guest_twin import SEEDS
from quorate.testing import Servers

pytestmark = pytest.mark.server("Redis server v=7.0.")

RULES = """on on off nopass resetpass >pw >pw <pw #12 ~a* ~b %R~b %W~c %RW~c %X~a allkeys resetkeys resetkeys &a* &b allchannels
resetchannels +@all +@all +@all -@write +@read -@slow -@dangerous +@string -get +SET -config +config|get +@no +no no"""
COMMANDS = """GET a; GET b; SET b 1; SET c 1; SET c 1 GET; STRLEN c; MGET a c; COPY b c; DEL c; INCR c; PUBLISH ab m;
SPUBLISH b m; CONFIG GET timeout; ACL WHOAMI; AUTH app pw; AUTH nobody pw; SORT al BY w*; SORT al GET #; EVAL "return 1" 1 b;
BITFIELD b GET u1 0; EVAL "return redis.call('set','c',1)" 0; EVAL "return redis.call('publish','b',1)" 0; MULTI; EXEC; EXEC;
EVAL "return redis.acl_check_cmd('get','c')" 0"""


@pytest.mark.parametrize("seed", SEEDS)
def test_random_rules_allow_the_same_commands(pair, seed):
    chance = random.Random(seed)
    pair.check("ACL SETUSER app on >pw")
    pair.check("AUTH app pw", on="app")
    for _ in range(120):
        commands = chance.sample(COMMANDS.split(";"), 5)
        pair.check(f"ACL SETUSER app {' '.join(chance.sample(RULES.split(), 2))}; ACL DRYRUN app {commands[0].strip()}")
        pair.check(";".join(commands), on="app")


def test_users_are_listed_and_lose_their_connections(pair):
    pair.check('ACL SETUSER app on >pw %R~r ~x &a* +@all -get; ACL SETUSER new reset; ACL SETUSER "a b"')
    pair.check("ACL LIST; ACL USERS; ACL GETUSER app; ACL GETUSER default")
    for revoke in ("CLIENT KILL USER app", "ACL SETUSER app &b", "ACL SETUSER app resetchannels", "ACL DELUSER app app"):
        pair.check("HELLO 2 AUTH app no; AUTH app pw; SUBSCRIBE c; PSUBSCRIBE ab*; PSUBSCRIBE a*", on=revoke)
        pair.check(revoke)
        pair.check("PING", on=revoke)
    pair.check("ACL DELUSER new; AUTH app pw")


def test_the_default_user_follows_rules_and_requirepass(pair):
    for change in ("ACL SETUSER default >a", "CONFIG SET requirepass b", "ACL SETUSER default off"):
        pair.check(f"{change}; ACL LIST")
        pair.check("PING; AUTH a; PING; RESET; PING; AUTH b; PING", on=change)


def test_rules_that_are_not_simulated_are_refused():
    with Servers("redis") as servers:
        for rule in ("(+get)", "+select|0", "skip-sanitize-payload"):
            assert b"does not have it" in once(servers.port, f"ACL SETUSER app {rule}")
            with pytest.raises(Exception, match="does not have it"):
                servers.act(f"guest 0 set user app%20{quote(rule)}")


def test_auth_settings_survive_restarts_and_apply_only_to_external_clients():
    with Servers("sentinel") as servers:
        settings = [f"user {quote('app on >pw ~app:* +@all')}", "user default%20off", "sentinel-password pw"]
        for action in [*(f"guest 0 set {it}" for it in settings), "crash 2", "restart 2", "crash 4", "restart 4"]:
            servers.act(action)
        servers.advance("15s")
        servers.act("crash 1")
        servers.advance("30s")
        assert servers.ask("leader") in ("2", "3")
        for port, user in ((servers.ports[1], "app"), (servers.ports[3], "default")):
            assert once(port, f"HELLO 3 AUTH {user} pw").startswith(b"%")
            with socket.create_connection((HOST, port), 30) as connection:
                commands = ("PING", "HELLO 3", "AUTH no", f"AUTH {user} pw", "PING")
                codes = [call(connection, command).split()[0] for command in commands]
                assert codes == [b"-NOAUTH", b"-NOAUTH", b"-WRONGPASS", b"+OK", b"+PONG"]
        assert once(servers.ports[3], "AUTH pw") == b"+OK\r\n"
