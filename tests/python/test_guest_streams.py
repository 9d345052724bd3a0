"""Streams and blocking commands on simulated servers: waiting, replication, failover, restarts and migration."""

import pytest
from guest_world import WAITING, Guests
from quorate.sim import SECOND, World

# Leaves trimmed and deleted entries, two groups, and pending entries that were claimed and delivered again.
HISTORY = [
    *(f"XADD b MAXLEN ~ 120 * n {nth}" for nth in range(250)),
    "XADD b 9999999999999-1 last 1",
    "XGROUP CREATE b g 0",
    "XGROUP CREATE b idle $",
    "XREADGROUP GROUP g ann COUNT 5 STREAMS b >",
    "XREADGROUP GROUP g ann COUNT 2 STREAMS b 0",
    "XREADGROUP GROUP g eve STREAMS b 0",
    "XAUTOCLAIM b g bob 0 - COUNT 3",
    "XDEL b 9999999999999-1",
]


@pytest.fixture
def guests():
    return Guests()


def describe(guests, machine):
    described = guests.once(machine, "XINFO STREAM b FULL COUNT 0")
    assert isinstance(described, list), described
    return described


def entry(identifier):
    return [identifier.encode(), [b"f", b"v"]]


@pytest.mark.parametrize("protocol", [2, 3])
@pytest.mark.parametrize("machine", [1, 2], ids=["master", "replica"])
def test_blocked_xread_gets_only_new_entries(guests, protocol, machine):
    guests.once(1, "XADD s 1-1 f v")
    reader = guests.connect(machine)
    guests.call(reader, f"HELLO {protocol}")
    assert guests.call(reader, "XREAD BLOCK 0 STREAMS other s $ $") == WAITING
    guests.world.run_for(5 * SECOND)
    guests.once(1, "MULTI", "XADD s 2-1 f v", "XADD s 3-1 f v", "EXEC")
    reply = guests.call(reader)
    # A replica may apply the two entries one by one.
    assert dict(reply) in ({b"s": [entry("2-1"), entry("3-1")]}, {b"s": [entry("2-1")]} if machine == 2 else None)
    assert isinstance(reply, dict) == (protocol == 3)


def test_a_read_times_out_and_never_blocks_in_a_transaction(guests):
    reader = guests.connect()
    assert guests.call(reader, "XREAD BLOCK 2000 STREAMS s $") == WAITING
    guests.world.run_for(SECOND * 3 // 2)
    assert guests.call(reader) == WAITING
    guests.world.run_for(SECOND)
    assert guests.call(reader) is None
    assert guests.call(reader, "MULTI", "XREAD BLOCK 0 STREAMS s $", "EXEC") == [None]


def test_a_read_keeps_its_position_while_its_key_is_replaced(guests):
    guests.once(1, "XADD s 5-1 f v")
    reader = guests.connect()
    guests.call(reader, "XREAD BLOCK 0 STREAMS s $")
    guests.once(1, "DEL s", "SET s x", "DEL s", "XADD s 1-1 f v")
    assert guests.call(reader) == WAITING
    guests.once(1, "XADD s 6-1 f v")
    assert guests.call(reader) == [[b"s", [entry("6-1")]]]


def test_each_entry_goes_to_the_consumer_that_has_waited_longest(guests):
    guests.once(1, "XGROUP CREATE s g $ MKSTREAM")
    late, early = guests.connect(), guests.connect()
    guests.call(early, "XREADGROUP GROUP g early BLOCK 0 STREAMS s >")
    guests.call(late, "XREADGROUP GROUP g late BLOCK 0 NOACK STREAMS s >")
    guests.once(1, "XADD s 1-1 f v")
    assert (guests.call(early), guests.call(late)) == ([[b"s", [entry("1-1")]]], WAITING)
    guests.once(1, "XADD s 2-1 f v")
    assert guests.call(late) == [[b"s", [entry("2-1")]]]
    assert guests.once(2, "XPENDING s g") == [1, b"1-1", b"1-1", [[b"early", b"1"]]]


@pytest.mark.parametrize(
    ("command", "error"),
    [
        ("DEL s", "UNBLOCKED the stream key no longer exists"),
        ("SET s x", "UNBLOCKED the stream key no longer exists"),
        ("SWAPDB 0 1", "UNBLOCKED the stream key no longer exists"),
        ("XGROUP DESTROY s g", "NOGROUP the consumer group this client was blocked on no longer exists"),
    ],
)
def test_blocked_consumer_gets_an_error_when_its_group_is_deleted(guests, command, error):
    reader = guests.connect()
    guests.call(reader, "XGROUP CREATE s g $ MKSTREAM", "XREADGROUP GROUP g c BLOCK 0 STREAMS s >")
    guests.once(1, command)
    assert guests.call(reader) == error


@pytest.mark.parametrize(
    ("pop", "push", "reply"),
    [
        ("BLPOP a b 0", "RPUSH b x", [b"b", b"x"]),
        ("BLMPOP 0 2 a b RIGHT COUNT 2", "RPUSH b x y z", [b"b", [b"z", b"y"]]),
        ("BZMPOP 0 2 a b MIN", "ZADD b 1 x 2 y", [b"b", [[b"x", b"1"]]]),
    ],
)
def test_a_blocked_pop_ignores_a_key_of_another_type(guests, pop, push, reply):
    reader = guests.connect()
    guests.call(reader, pop)
    guests.once(1, "SET a text")
    assert guests.call(reader) == WAITING
    guests.once(1, push)
    assert guests.call(reader) == reply
    assert guests.call(reader, pop).startswith("WRONGTYPE")


def test_a_stream_survives_a_restart_a_full_resync_and_a_failover(guests):
    guests.act("crash 3")
    guests.act("wipe 3")
    guests.once(1, *HISTORY)
    expected = describe(guests, 1)
    assert describe(guests, 2) == expected
    guests.act("restart 3", 20)
    assert describe(guests, 3) == expected
    guests.act("crash 1")
    guests.act("restart 1", 1)
    assert describe(guests, 1) == expected
    guests.act("crash 1", 30)
    master = guests.world.ask("masters m1")
    assert master != "1"
    assert describe(guests, master) == expected
    assert guests.once(master, "XADD b * f v") == b"9999999999999-2"
    assert guests.findings("lost") == []
    assert World.from_script(guests.world.to_script()).run().hash == guests.world.state_hash()


def test_a_stream_moves_with_its_slot():
    guests = Guests("cluster")
    guests.once(1, *HISTORY)
    expected = describe(guests, 1)
    guests.act("move-slot 3300 2", 5)
    assert guests.once(1, "XLEN b").startswith("MOVED 3300")
    assert describe(guests, 2) == expected
    assert guests.findings("lost") == []


def test_a_cluster_refuses_other_databases_and_sort_patterns():
    guests = Guests("cluster")
    for command in ("MOVE b 1", "SWAPDB 0 1", "COPY b {b}2 DB 1", "SORT b BY w*", "SORT b GET #"):
        assert guests.once(1, command).lower().rstrip(".").endswith("in cluster mode")
    assert guests.once(1, "RPUSH b 2 1", "COPY b {b}2 DB 0", "SORT {b}2") == [b"1", b"2"]


def test_lost_writes_include_deliveries_and_xack_but_not_empty_reads(guests):
    client = guests.connect()
    guests.call(client, "XADD s 1-1 f v", "XGROUP CREATE s g 0")
    guests.act("partition 1 | 2 3 4 5 6")
    writes = ["XREADGROUP GROUP g c STREAMS s >", "XACK s g 1-1", "XADD s 2-1 f v"]
    guests.call(client, "XREADGROUP GROUP g c STREAMS s 0", *writes[:2], *writes)
    assert guests.world.until("masters m1 != 1", 300 * SECOND)
    assert guests.findings("lost") == writes


def test_a_delivery_whose_reply_is_lost_is_repeated(guests):
    read, client = "XREADGROUP GROUP g c COUNT 1 BLOCK 0 STREAMS s >", guests.connect()
    guests.call(client, "XGROUP CREATE s g 0 MKSTREAM", read)
    producer = guests.connect()
    guests.call(producer, "PING")
    guests.act("cut 1 c200")
    guests.call(producer, "XADD s 1-1 f v", "XADD s 2-1 f v")
    guests.world.disconnect(client)
    guests.act("heal", 1)
    assert guests.once(1, read) == [[b"s", [entry("2-1")]]]
    assert guests.findings("repeated") == [read]
