"""Connection, pub/sub and administrative commands get from a simulated server what they get from Redis 7.0."""

import contextlib
import random
import re
import socket
import subprocess
import time

import pytest
import redis
from quorate.sim import World
from quorate.testing import Servers

pytestmark = pytest.mark.server("Redis server v=7.0.")

HOST = "127.0.0.1"
WORDS = {
    "ch": "a b ab",
    "pat": "a* *b [ab]",
    "k": "k1 k2",
    "pw": "secret secret wrong",
    "user": "default default nobody",
    "i": "0 1 5 -1 -2 x 99999999999",
    "bool": "yes no YES maybe",
    "name": 'app "" "a\\x20b" "\\xff"',
    "version": "2 3 3 4 x",
    "type": "normal pubsub master replica slave x",
    "number": "maxclients timeout shutdown-timeout slowlog-max-len replica-priority slave-priority repl-backlog-ttl",
    "command": "get GET config|get foo hexpire",
}
PUBSUB = """
SUBSCRIBE ch, SUBSCRIBE ch ch, PSUBSCRIBE pat, SSUBSCRIBE ch, SSUBSCRIBE ch ch, UNSUBSCRIBE, UNSUBSCRIBE ch, PUNSUBSCRIBE,
PUNSUBSCRIBE pat, SUNSUBSCRIBE, SUNSUBSCRIBE ch ch, PUBLISH ch k, PUBLISH ch k, SPUBLISH ch k, SPUBLISH ch k, SPUBLISH ch,
PUBSUB CHANNELS pat, PUBSUB SHARDCHANNELS, PUBSUB SHARDCHANNELS pat, PUBSUB NUMSUB ch ch, PUBSUB NUMSUB,
PUBSUB SHARDNUMSUB ch, PUBSUB NUMPAT, PUBSUB CHANNELS ch ch, PUBSUB ch, PUBSUB, PING, PING k, PING k k, RESET, RESET,
HELLO version, GET k, CLIENT INFO, QUIT
"""
AUTH = """
AUTH pw, AUTH user pw, AUTH user pw pw, AUTH, HELLO, HELLO version, HELLO version AUTH user pw, HELLO version AUTH user,
HELLO version SETNAME name, HELLO version SETNAME name AUTH user pw, RESET, QUIT, PING, GET k, GET, NOSUCH k, DISCARD, EXEC,
CLIENT GETNAME, ACL WHOAMI, SUBSCRIBE, CONFIG GET requirepass
"""
ADMIN = """
CLIENT SETNAME name, CLIENT GETNAME, CLIENT INFO, CLIENT NO-EVICT ON, CLIENT NO-EVICT OFF, CLIENT NO-EVICT k,
CLIENT REPLY OFF, CLIENT REPLY ON, CLIENT REPLY ON, CLIENT REPLY SKIP, CLIENT REPLY k, CLIENT KILL ID 999999,
CLIENT KILL ID x, CLIENT KILL k, CLIENT KILL TYPE type ID 999999, CLIENT KILL USER user ID 999999,
CLIENT KILL SKIPME bool ID 999999, CLIENT KILL k k k, CLIENT LIST TYPE master, CLIENT LIST TYPE k, CLIENT LIST ID x,
CLIENT LIST k, CLIENT UNBLOCK 999999, CLIENT UNBLOCK i k, CLIENT PAUSE 0, CLIENT PAUSE 0 k, CLIENT PAUSE -1,
CLIENT PAUSE x WRITE, CLIENT PAUSE 0 k k, CLIENT UNPAUSE, CLIENT GETREDIR, CLIENT TRACKINGINFO, CLIENT TRACKING OFF,
CLIENT CACHING bool, CLIENT k, CLIENT CAPA k, CONFIG SET timeout 0 TIMEOUT 0, CONFIG SET slowlog-max-len i,
CONFIG SET replica-priority i repl-timeout i, CONFIG SET repl-backlog-ttl i, CONFIG SET replica-announced bool,
CONFIG SET shutdown-timeout i k, CONFIG SET k i, CONFIG SET databases 16, CONFIG SET dir k, CONFIG SET maxmemory 0,
CONFIG SET repl-backlog-size 2mb, CONFIG SET repl-backlog-size i, CONFIG GET number, CONFIG GET TIMEOUT k,
CONFIG GET repl-backlog-*, CONFIG GET replica-announced, CONFIG RESETSTAT, INFO errorstats, INFO cluster k, INFO commandstats,
SLOWLOG GET 0, SLOWLOG GET -2, SLOWLOG GET i i, SLOWLOG RESET, ACL USERS, ACL LIST, ACL DELUSER user, ACL GETUSER k,
ACL DRYRUN user command, ACL DRYRUN user get k, ACL CAT, ACL CAT k, ACL GENPASS 0, ACL GENPASS x, COMMAND COUNT,
COMMAND GETKEYS command k, COMMAND GETKEYS get k k, COMMAND GETKEYS spublish ch k, COMMAND GETKEYS eval k i k,
COMMAND GETKEYSANDFLAGS lmove k k left left, COMMAND GETKEYSANDFLAGS set k k, COMMAND LIST FILTERBY PATTERN CLIENT*,
COMMAND LIST FILTERBY MODULE k, COMMAND LIST k, MEMORY USAGE ch, MEMORY USAGE ch SAMPLES i, MEMORY PURGE, LATENCY LATEST,
LATENCY HISTORY k, LATENCY RESET, MODULE LIST, LOLWUT, SAVE, BGSAVE k, SHUTDOWN ABORT, SHUTDOWN SAVE NOSAVE,
SHUTDOWN ABORT NOW, SHUTDOWN k, DEBUG SLEEP 0, REPLICAOF NO ONE, REPLICAOF k x, FAILOVER, FAILOVER ABORT, FAILOVER k,
HEXPIRE k i FIELDS 1 k, SET k k, GET k, WATCH k, SELECT 1, RESET, HELLO version, CLUSTER INFO, READONLY
"""
UNORDERED = ("UNSUB", "PUNSUB", "SUNSUB", "PUBLISH", "PUBSUB", "CONFIG GET", "INFO", "COMMAND LIST")
# The parts of a reply that differ between any two servers, and the lengths that depend on them.
VARIABLE = re.compile(
    rb"id\r\n:\d+|\b(id|l?addr|fd|age|idle|qbuf|qbuf-free|argv-mem|multi-mem|rbs|rbp|obl|tot-mem|usec|usec_per_call)=[\d.:]+"
    rb"|[$=]\d+(?=\r\n(txt:)?(id=|# ))"
)


class Twins:
    """Three connections to a real server and three to a simulated one."""

    def __init__(self, port, stack):
        self.port, self.stack, self.world = port, stack, World("sentinel", servers=1)
        self.control = stack.enter_context(socket.create_connection((HOST, port), timeout=30))
        self.synchronize()
        self.pairs = [self.connect() for _ in range(3)]

    def connect(self):
        real, link = self.stack.enter_context(socket.create_connection((HOST, self.port))), self.world.connect("1")
        real.setblocking(False)
        real.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.synchronize()
        self.world.serve_guests()
        list(iter(self.world.poll_guests, None))
        return real, link

    def synchronize(self):
        """Waits for two turns of the server's event loop, after which it has answered all earlier input."""
        for _ in range(2):
            self.control.sendall(b"TIME\r\n")
            assert self.control.recv(1 << 10).startswith(b"*2")

    def send(self, index, command):
        """Returns the bytes that each connection received, from the simulated and from the real server."""
        real, link = self.pairs[index]
        real.sendall(f"{command}\r\n".encode())
        self.synchronize()
        self.world.write(link, f"{command}\r\n".encode())
        self.world.serve_guests(20_000, 0)
        outputs = list(iter(self.world.poll_guests, None))
        ours = [b"".join(data or b"(closed)" for _, of, data in outputs if of == link) for _, link in self.pairs]
        theirs = [receive(real) for real, _ in self.pairs]
        for index, data in enumerate(theirs):
            if data.endswith(b"(closed)"):
                self.pairs[index][0].close()
                self.pairs[index] = self.connect()
        return [[comparable(command, data) for data in side] for side in (ours, theirs)]


def receive(connection):
    data = b""
    with contextlib.suppress(BlockingIOError):
        while piece := connection.recv(1 << 16):
            data += piece
        data += b"(closed)"
    return data


def comparable(command, data):
    data = re.sub(rb"cmdstat_time:.*\n", b"", VARIABLE.sub(b"", data))
    return sorted(data.split()) if command.startswith(UNORDERED) else data


@pytest.mark.parametrize("templates", [PUBSUB, AUTH, ADMIN], ids=["pubsub", "auth", "admin"])
def test_random_commands_get_the_same_bytes(real_port, protocol, templates):
    chance, history = random.Random(protocol), []
    with contextlib.ExitStack() as stack:
        twins = Twins(real_port, stack)
        steps = [(index, f"HELLO {protocol}") for index in range(3)]
        if templates is AUTH:
            steps.append((0, "CONFIG SET requirepass secret"))
        for _ in range(3_000):
            words = chance.choice(templates.split(",")).split()
            steps.append((chance.randrange(3), " ".join(chance.choice(WORDS.get(word, word).split()) for word in words)))
        for index, command in steps:
            history.append(f"{index}: {command}")
            ours, real = twins.send(index, command)
            assert ours == real, "\n".join(history[-8:])


@pytest.mark.parametrize(
    "steps",
    [
        ["0 SUBSCRIBE a", "1 SSUBSCRIBE a", "2 CLIENT KILL TYPE pubsub SKIPME yes LADDR x", "2 PUBSUB NUMSUB a"],
        ["0 WATCH k", "1 WATCH k", "1 SET k v", "0 MULTI", "0 EXEC", "1 MULTI", "1 EXEC"],
        ["0 MULTI", "0 SSUBSCRIBE a", "0 SUBSCRIBE a", "0 EXEC", "1 PUBLISH a v"],
        ["0 MULTI", "0 WAIT 1 0", "0 WAIT x 0", "0 WAIT 1 x", "0 WAIT 1 -1", "0 EXEC", "0 WAIT 1 x", "0 WAIT 1 -1"],
        ["0 BLPOP k 0", "1 BLPOP k 0", "2 RPUSH k a", "2 RPUSH k b"],
        ["0 BLMOVE a b LEFT LEFT 0", "1 BLPOP b 0", "2 MULTI", "2 RPUSH a x", "2 EXEC"],
        ["0 MULTI", "0 SAVE", "0 EXEC", "0 MULTI", "0 SHUTDOWN", "0 CLIENT INFO", "0 DISCARD", "0 COMMAND GETKEYS get"],
        [
            "0 CONFIG RESETSTAT",
            "0 MULTI",
            "0 SET k v",
            "0 LPOP k",
            "0 EXEC",
            "1 BLPOP l 0",
            "0 LPUSH l v",
            "0 INFO commandstats",
        ],
        ["0 CONFIG SET requirepass secret", "1 RESET", "1 MULTI", "1 AUTH secret", "1 MULTI", "1 RESET", "1 EXEC"],
        ["0 SET k v", "0 SELECT 2", "0 MSET a b c d", "0 INFO keyspace"],
    ],
)
def test_command_sequences_get_the_same_bytes_as_from_a_real_server(real_port, steps):
    with contextlib.ExitStack() as stack:
        twins = Twins(real_port, stack)
        for step in steps:
            ours, real = twins.send(int(step[0]), step[2:])
            assert ours == real, step


@pytest.fixture
def clients(real_port):
    """A client of a simulated server, and one of a real server."""
    with Servers("redis") as servers, redis.Redis(HOST, servers.port) as ours, redis.Redis(HOST, real_port) as real:
        yield ours, real


def test_the_commands_and_their_categories_are_the_same(clients):
    ours, real = clients
    assert sorted(ours.command_list()) == sorted(real.command_list())
    for category in real.acl_cat():
        assert sorted(ours.acl_cat(category)) == sorted(real.acl_cat(category)), category


def test_config_get_matches_a_real_server(clients):
    ours, real = (client.config_get() for client in clients)
    assert ours.keys() == real.keys()
    assert {name for name in real if ours[name] != real[name]} == {"dir", "port", "save"}


def test_info_has_only_real_fields(clients):
    for section in ("server", "clients", "memory", "persistence", "stats", "replication", "cpu", "cluster"):
        ours, real = (client.info(section) for client in clients)
        assert set() < ours.keys() <= real.keys(), section


def test_expired_keys_are_counted_once(clients):
    def observe(client):
        for key, milliseconds in {"read": 1, "overwritten": 1, "kept": 600_000}.items():
            client.set(key, 1, px=milliseconds)
        time.sleep(0.05)
        client.get("read")
        client.set("overwritten", 2)
        counts = [client.info("stats")["expired_keys"] for _ in range(2)]
        client.config_resetstat()
        return *counts, client.info("stats")["expired_keys"]

    assert [*map(observe, clients)] == [(2, 2, 0)] * 2


def test_hits_misses_and_the_slow_log_are_the_same(clients):
    def observe(client):
        client.config_set("slowlog-log-slower-than", 0, "requirepass", "secret")
        client.auth("secret")
        client.mset({"a": "x" * 200})
        client.mget("a", *range(40))
        log, stats = [entry["command"] for entry in client.slowlog_get(4)], client.info("stats")
        return log, stats["keyspace_hits"], stats["keyspace_misses"]

    ours, real = map(observe, clients)
    assert ours == real


def test_redis_cli_logs_in_with_the_url():
    with Servers("redis", password="p@ss word") as servers:
        reply = subprocess.run(["redis-cli", "-u", servers.url, "PING"], capture_output=True, check=True, timeout=60)
    assert reply.stdout == b"PONG\n"
