"""The administrative commands of guests act in the simulated world."""

import itertools
import re

import pytest
from quorate.sim import MILLISECOND, SECOND, World
from redis.crc import key_slot

PORTS = [7001, 7002, 7003, 7004, 7005, 7006]
CLOSED = "closed"


class Guests:
    """A converged world with announced ports, and the bytes that its guests have not read yet."""

    def __init__(self, kind, ports=PORTS, **settings):
        self.world = World(kind, **settings)
        self.world.until("converged == yes", 60 * SECOND)
        self.world.announce(ports)
        self.unread = {}

    def connect(self, machine):
        link = self.world.connect(str(machine))
        self.unread[link] = b""
        self.wait(20 * MILLISECOND)
        return link

    def wait(self, duration):
        self.world.serve_guests(duration, 0)
        for kind, link, data in iter(self.world.poll_guests, None):
            self.unread[link] += CLOSED.encode() if kind == CLOSED else data

    def read(self, link):
        """Returns what has arrived, with a space for each line break."""
        data, self.unread[link] = self.unread[link], b""
        return data.decode("latin-1").replace("\r\n", " ").strip()

    def send(self, link, command):
        words = [word.encode() for word in command.split()] if isinstance(command, str) else command
        self.world.write(link, b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        self.wait(20 * MILLISECOND)
        return self.read(link)

    def once(self, machine, command):
        return self.send(self.connect(machine), command)

    def restart(self, machine):
        self.world.act(f"crash {machine}")
        self.world.act(f"restart {machine}")

    def info(self, machine, section="all"):
        return dict(re.findall(r"(\S+?):(\S*)", self.once(machine, f"INFO {section}")))


def started(kind, **settings):
    """Yields a world, and then checks that it broke no invariant and that its script repeats it."""
    guests = Guests(kind, **settings)
    yield guests
    assert guests.world.ask("violations") == "none"
    replay = World.from_script(guests.world.to_script())
    replay.run()
    assert replay.state_hash() == guests.world.state_hash()


@pytest.fixture
def single():
    yield from started("sentinel", servers=1, sentinels=1, quorum=1)


@pytest.fixture
def sentinel():
    yield from started("sentinel")


@pytest.fixture
def cluster():
    yield from started("cluster")


# ---- addresses


def test_replies_name_the_announced_ports(sentinel):
    assert [sentinel.info(machine)["tcp_port"] for machine in range(1, 7)] == [str(port) for port in PORTS]
    assert sentinel.info(4, "server")["arch_bits"] == "64"
    assert "set ports" not in sentinel.world.to_script()
    assert sentinel.once(2, "CONFIG GET port replicaof") == "*4 $4 port $4 7002 $9 replicaof $14 127.0.0.1 7001"
    assert " laddr=127.0.0.1:7003 " in sentinel.once(3, "CLIENT INFO")
    assert " addr=127.0.0.1:7001 " in sentinel.once(3, "CLIENT LIST TYPE master")


def test_cluster_nodes_timestamps_use_the_simulated_date(cluster):
    date = 1_900_000_000_000
    cluster.world.act(f"guest 0 set date {date}")
    cluster.wait(30 * SECOND)
    master = cluster.once(1, "CLUSTER MYID").split()[1]
    for command, count in (("NODES", 6), (f"REPLICAS {master}", 1), (f"SLAVES {master}", 1)):
        times = re.findall(r" (\d+) (\d+) \d+ connected", cluster.once(1, f"CLUSTER {command}"))
        assert len(times) == count
        known = [int(time) for pair in times for time in pair if time != "0"]
        assert known
        assert all(date < time < date + 31_000 for time in known)
    created = re.findall(r"create-time :(\d+)", cluster.once(1, "CLUSTER LINKS"))
    assert created
    assert all(abs(int(time) - date) < 60_000 for time in created)


def test_exec_rewrites_the_port_in_info_but_not_in_user_data(single):
    link = single.connect(1)
    for command in ["MULTI", "ECHO 10.0.0.1:6379", "INFO server"]:
        single.send(link, command)
    assert re.search(" 10.0.0.1:6379 .* tcp_port:7001 ", single.send(link, "EXEC"))


def test_replicaof_takes_an_announced_port(sentinel):
    assert sentinel.once(3, "REPLICAOF 127.0.0.1 7002") == "+OK"
    assert sentinel.once(3, "SLAVEOF 127.0.0.1 7002") == "+OK Already connected to specified master"
    sentinel.wait(2 * SECOND)
    assert (sentinel.world.ask("follows 3"), sentinel.world.ask("link 3")) == ("2", "connected")


def test_a_run_does_not_depend_on_the_ports_or_on_how_a_command_is_split():
    def run(ports, cut):
        guests = Guests("sentinel", ports)
        link, request = guests.connect(3), b"REPLICAOF 127.0.0.1 %d\r\n" % ports[1]
        guests.world.write(link, request[:cut])
        guests.world.write(link, request[cut:])
        guests.wait(SECOND)
        return guests.world.ask("follows 3"), guests.world.state_hash()

    assert {run([port + 1000 * cut for port in PORTS], cut) for cut in range(26)} == {("2", run(PORTS, 0)[1])}


@pytest.mark.parametrize("host", ["127.0.0.1", "10.0.0.0", "10.0.0.99", "node-18446744073709551615", "10.0.0.1", "10.0.0.2"])
def test_replica_of_an_unreachable_master_refuses_writes(single, host):
    link = single.connect(1)
    assert single.send(link, f"REPLICAOF {host} 1") == "+OK"
    single.wait(3 * SECOND)
    assert single.send(link, "SET k v").startswith("-READONLY")
    assert single.send(link, "REPLICAOF NO ONE") + single.send(link, "SET k v") == "+OK+OK"


def test_failover_swaps_the_roles_and_unblocks_clients(sentinel):
    blocked = sentinel.connect(1)
    assert sentinel.send(blocked, "BLPOP list 0") == ""
    assert sentinel.once(1, "FAILOVER TO 127.0.0.1 7003") == "+OK"
    sentinel.wait(2 * SECOND)
    assert (sentinel.world.ask("masters"), sentinel.world.ask("follows 1")) == ("3", "3")
    assert sentinel.read(blocked).startswith("-UNBLOCKED")


# ---- stopping and stalling


@pytest.mark.parametrize(("option", "value"), [("", "$1 v"), ("SAVE", "$1 v"), ("NOSAVE", "$-1")])
def test_shutdown_stops_the_machine(single, option, value):
    link = single.connect(1)
    single.send(link, [b"CONFIG", b"SET", b"save", b"3600 1"])
    single.send(link, "SET k v")
    assert single.send(link, f"SHUTDOWN {option}") == CLOSED
    assert single.world.ask("up 1") == "no"
    single.world.act("restart 1")
    assert single.once(1, "GET k") == value


def test_shutdown_waits_for_a_lagging_replica(sentinel):
    link, other = sentinel.connect(1), sentinel.connect(1)
    sentinel.world.act("pause 2")
    sentinel.send(link, "SET k v")
    assert sentinel.send(link, "SHUTDOWN") + sentinel.send(other, "SET k w") == ""
    assert sentinel.once(1, "SHUTDOWN ABORT") == "+OK"
    sentinel.wait(SECOND)
    assert (sentinel.read(link), sentinel.read(other)) == ("-ERR Errors trying to SHUTDOWN. Check logs.", "+OK")
    sentinel.send(link, "SHUTDOWN")
    sentinel.wait(9 * SECOND)
    assert sentinel.world.ask("up 1") == "yes"
    sentinel.wait(2 * SECOND)
    assert (sentinel.world.ask("up 1"), sentinel.read(link)) == ("no", CLOSED)


def test_a_cluster_replaces_a_master_that_was_shut_down(cluster):
    assert cluster.once(1, "SHUTDOWN NOW") == CLOSED
    cluster.wait(30 * SECOND)
    assert cluster.world.ask("masters") == "2 3 4"
    cluster.world.act("restart 1")
    cluster.wait(10 * SECOND)
    assert cluster.world.ask("follows 1") == "4"


def test_debug_sleep_stalls_every_connection(single):
    sleeper, other = single.connect(1), single.connect(1)
    assert single.send(sleeper, "DEBUG SLEEP 1.5") + single.send(other, "PING") == ""
    single.wait(1400 * MILLISECOND)
    assert single.read(sleeper) + single.read(other) == ""
    single.wait(100 * MILLISECOND)
    assert (single.read(sleeper), single.read(other)) == ("+OK", "+PONG")
    assert ":1500000 *3 $5 DEBUG $5 SLEEP" in single.send(other, "SLOWLOG GET")


def test_crash_ends_debug_sleep(single):
    single.once(1, "DEBUG SLEEP 1e30")
    waiting = single.connect(1)
    single.world.act("crash 1")
    single.wait(SECOND)
    single.world.act("restart 1")
    assert (single.read(waiting), single.once(1, "PING")) == (CLOSED, "+PONG")


@pytest.mark.parametrize("command", ["DEBUG SLEEP 60", "CLIENT PAUSE 60000", "SHUTDOWN"])
def test_sentinels_replace_an_unresponsive_master_and_disconnect_clients_of_its_replicas(sentinel, command):
    guests = [sentinel.connect(machine) for machine in (2, 2, 3, 3)]
    for link in guests[::2]:
        sentinel.send(link, "SSUBSCRIBE channel")
    assert (sentinel.world.ask("leader"), sentinel.world.ask("masters")) == ("1", "1")
    sentinel.once(1, command)
    sentinel.wait(55 * SECOND)
    assert sentinel.world.ask("leader") == sentinel.world.ask("master 4 m1") != "1"
    assert [sentinel.read(link) for link in guests] == [CLOSED] * 4


def test_a_write_pause_holds_only_writes(sentinel):
    admin, writer = sentinel.connect(1), sentinel.connect(1)
    sentinel.send(admin, "CLIENT PAUSE 600000 WRITE")
    assert (sentinel.send(writer, "SET k v"), sentinel.send(admin, "GET k")) == ("", "$-1")
    sentinel.wait(SECOND)
    assert (sentinel.send(admin, "CLIENT UNPAUSE"), sentinel.read(writer)) == ("+OK", "+OK")


# ---- clients


def test_client_kill_by_type_distinguishes_pubsub_from_normal_clients(single):
    subscriber, plain, admin = (single.connect(1) for _ in range(3))
    single.send(subscriber, "SUBSCRIBE channel")
    single.world.act("command 1 CLIENT KILL TYPE pubsub")
    assert single.send(admin, "PUBLISH channel hello") == ":0"
    assert (single.read(subscriber), single.read(plain)) == (CLOSED, "")
    single.send(admin, "CLIENT KILL TYPE normal LADDR 127.0.0.1:7001")
    assert (single.read(plain), single.send(admin, f"CLIENT KILL ID {admin} SKIPME no")) == (CLOSED, f":1 {CLOSED}")


@pytest.mark.parametrize(("machine", "kind", "killed"), [(1, "replica", ":2"), (2, "master", ":1")])
def test_a_killed_replication_link_comes_back(sentinel, machine, kind, killed):
    before = sentinel.once(2, "CLIENT LIST TYPE master").split()[1]
    assert sentinel.once(machine, f"CLIENT KILL TYPE {kind}") == killed
    sentinel.once(1, "SET k v")
    sentinel.wait(3 * SECOND)
    assert sentinel.once(2, "GET k") == "$1 v"
    assert sentinel.once(2, "CLIENT LIST TYPE master").split()[1] != before


@pytest.mark.parametrize(
    ("command", "reason", "reply"),
    [
        ("BLPOP k 0", "", "*-1"),
        ("WAIT 1 0", "TIMEOUT", ":0"),
        ("BLPOP k 0", "ERROR", "-UNBLOCKED client unblocked via CLIENT UNBLOCK"),
    ],
)
def test_unblock(single, command, reason, reply):
    link = single.connect(1)
    single.send(link, command)
    assert single.info(1)["blocked_clients"] == "1"
    assert (single.once(1, f"CLIENT UNBLOCK {link} {reason}"), single.read(link)) == (":1", reply)
    assert single.once(1, f"CLIENT UNBLOCK {link}") == ":0"


def test_timeout_and_maxclients_close_connections(single):
    idle, blocked, subscriber = links = [single.connect(1) for _ in range(3)]
    single.send(blocked, "BLPOP k 0")
    single.send(subscriber, "SUBSCRIBE channel")
    single.send(idle, "CONFIG SET timeout 5 maxclients 1")
    assert single.read(single.connect(1)) == f"-ERR max number of clients reached {CLOSED}"
    single.wait(7 * SECOND)
    assert [single.read(link) for link in links] == [CLOSED, "", ""]


@pytest.mark.parametrize("commands", [b"RPUSH list a b", b"MULTI\r\nRPUSH list a b\r\nEXEC", b"RPUSH x a b\r\nRENAME x list"])
def test_list_push_serves_blocked_clients_in_order_before_the_next_command(single, commands):
    links = [single.connect(1) for _ in range(4)]
    for link in reversed(links[1:]):
        single.send(link, "BLPOP other list 0")
    single.world.write(links[0], commands + b"\r\nLLEN list\r\n")
    single.wait(20 * MILLISECOND)
    assert [single.read(link)[-1:] for link in links] == ["0", "", "b", "a"]


# ---- options, passwords and the disk


def test_config_changes_survive_a_restart_only_after_config_rewrite(single):
    single.world.act("guest 0 set password first")
    link = single.connect(1)
    assert single.send(link, "PING") == "-NOAUTH Authentication required."
    for command in ["AUTH first", "CONFIG SET requirepass second", "CONFIG REWRITE", "CONFIG SET min-replicas-to-write 1"]:
        assert single.send(link, command) == "+OK"
    assert single.send(link, "SET k v").startswith("-NOREPLICAS")
    single.restart(1)
    link = single.connect(1)
    assert single.send(link, "AUTH first").startswith("-WRONGPASS")
    assert single.send(link, "AUTH second") + single.send(link, "SET k v") == "+OK+OK"


def test_auth_accepts_any_password_if_none_is_set(single):
    assert single.once(1, "AUTH someone anything") + single.once(1, "CLIENT SETINFO lib-name x") == "+OK+OK"


@pytest.mark.parametrize(
    "command",
    [
        "CONFIG SET timeout 9 maxmemory-policy allkeys-lru",
        "CONFIG SET notify-keyspace-events KEm",
        "CLIENT TRACKING ON",
        "ACL SETUSER x (+get)",
        "MONITOR",
    ],
)
def test_unsupported_commands_are_refused(single, command):
    assert "a simulated server does not have it" in single.once(1, command)
    assert single.once(1, "CONFIG GET timeout").endswith(" 0")


@pytest.mark.parametrize(("command", "value"), [("PING", "$-1"), ("SAVE", "$1 v"), ("BGSAVE", "$1 v")])
def test_a_save_survives_a_crash(single, command, value):
    link = single.connect(1)
    single.send(link, [b"CONFIG", b"SET", b"save", b""])
    single.send(link, "SET k v")
    single.wait(5 * SECOND)
    before = single.send(link, "LASTSAVE")
    single.send(link, command)
    single.wait(SECOND)
    assert (single.send(link, "LASTSAVE") != before) == (command != "PING")
    assert single.info(1)["rdb_bgsave_in_progress"] == "0"
    single.restart(1)
    assert single.once(1, "GET k") == value


def test_a_replica_answers_loading_during_a_full_sync(sentinel):
    sentinel.once(1, "SET k v")
    link = sentinel.connect(2)
    for command in ["CONFIG SET key-load-delay 5000000", "REPLICAOF NO ONE", "SET other v", "REPLICAOF 127.0.0.1 7001"]:
        assert sentinel.send(link, command) == "+OK"
    sentinel.wait(7 * SECOND)
    assert sentinel.send(link, "GET k") == "-LOADING Redis is loading the dataset in memory"
    assert sentinel.info(2)["loading"] == "1"
    sentinel.wait(7 * SECOND)
    assert sentinel.once(2, "MGET k other") == "*2 $1 v $-1"


# ---- shard channels and slots


def test_replica_gets_the_shard_messages_of_its_master(sentinel):
    shard, plain = sentinel.connect(2), sentinel.connect(2)
    sentinel.send(shard, "SSUBSCRIBE c")
    sentinel.send(plain, "SUBSCRIBE c")
    assert sentinel.once(1, "SPUBLISH c hello") == ":0"
    assert (sentinel.read(shard), sentinel.read(plain)) == ("*3 $8 smessage $1 c $5 hello", "")


def test_shard_channels_follow_their_slot(cluster):
    slot, links = key_slot(b"b"), [cluster.connect(machine) for machine in (1, 4)]
    for command in ["SSUBSCRIBE b", "SPUBLISH b hello"]:
        assert cluster.once(2, command) == f"-MOVED {slot} 127.0.0.1:7001"
    assert cluster.once(1, "SSUBSCRIBE b f").startswith("-CROSSSLOT")
    for link in links:
        assert cluster.send(link, "SSUBSCRIBE b") == "*3 $10 ssubscribe $1 b :1"
        cluster.send(link, "SSUBSCRIBE f")
    assert cluster.once(1, "SPUBLISH b hello") == ":1"
    assert {cluster.read(link) for link in links} == {"*3 $8 smessage $1 b $5 hello"}
    cluster.world.act(f"move-slot {slot} 2")
    cluster.wait(10 * SECOND)
    assert {cluster.read(link) for link in links} == {"*3 $12 sunsubscribe $1 b :1"}
    assert cluster.once(1, "PUBSUB SHARDCHANNELS") == "*1 $1 f"


def test_failover_ends_shard_subscriptions_on_the_old_master(cluster):
    links = [cluster.connect(machine) for machine in (1, 4)]
    for link in links:
        cluster.send(link, "SSUBSCRIBE b")
    assert cluster.once(4, "CLUSTER FAILOVER") == "+OK"
    cluster.wait(3 * SECOND)
    assert [cluster.read(link) for link in links] == ["*3 $12 sunsubscribe $1 b :0", ""]


@pytest.mark.parametrize("prefix", [b"\xff", b"10.0.0.1:6379", b"KEYS"])
def test_slot_migration_moves_empty_and_binary_keys(cluster, prefix):
    candidates = (b"%s%d" % (prefix, number) for number in itertools.count())
    keys = [b"", next(key for key in candidates if key_slot(key) == 0)]
    for key in keys:
        assert cluster.once(1, [b"SET", key, b"v"]) == "+OK"
    cluster.world.act("move-slot 0 2")
    cluster.wait(10 * SECOND)
    assert [cluster.once(machine, "CLUSTER COUNTKEYSINSLOT 0") for machine in (1, 2, 4, 5)] == [":0", ":2", ":0", ":2"]
    assert cluster.once(2, "CLUSTER GETKEYSINSLOT 0 9").endswith(keys[1].decode("latin-1"))
    assert not cluster.world.findings()["lost"]
