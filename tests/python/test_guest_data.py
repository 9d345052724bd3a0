"""The data commands of simulated servers, where a real server is no reference: limits, dumps, chance and replicas."""

import pytest
from guest_world import WAITING, Guests

# One key of each type, named by a letter.
FILL = [
    "SET t 12",
    "RPUSH l 3 1 2",
    "SADD s 1 2 3",
    "HSET h a 1 b 2 c 3",
    "ZADD z 1 a 2 b 3 c",
    "GEOADD g 1 1 a 2 2 b",
    "PFADD p a",
    *(f"XADD x {nth} f v" for nth in (1, 2, 3)),
    "XGROUP CREATE x g 0",
    "XREADGROUP GROUP g c COUNT 2 STREAMS x >",
]
KEYS = "tlshzgpx"
VALID = """
SETRANGE t 1 a, SETBIT t 1 1, GETBIT t 1, BITCOUNT t 0 1 BIT, BITPOS t 0 0 1 BIT, BITOP XOR o t t, LCS t t IDX MINMATCHLEN 1,
BITFIELD t OVERFLOW SAT SET i64 1 1 INCRBY i64 1 1 INCRBY u63 #1 1, PFADD p b, PFCOUNT p p, PFMERGE o p, GETEX t PX 99999,
COPY l o DB 1, MOVE l 1, SWAPDB 0 1, SORT l BY * LIMIT 1 1 GET *->a STORE o, LPOS l 1 RANK 1 COUNT 1 MAXLEN 1, LREM l 1 1,
LTRIM l 1 1, LMPOP 1 l LEFT COUNT 1, BLMPOP 0.01 1 l LEFT COUNT 1, SPOP s 2, SRANDMEMBER s 1, SINTERCARD 1 s LIMIT 1,
HRANDFIELD h 1 WITHVALUES, ZRANDMEMBER z 1 WITHSCORES, ZRANGESTORE o z 1 2 BYSCORE REV LIMIT 1 1, ZRANGE z 0 1 REV,
ZUNIONSTORE o 2 z s WEIGHTS 1 1, ZINTERSTORE o 2 z g WEIGHTS 1 1, ZMPOP 1 z MAX COUNT 1, GEOADD g 180 85.05112878 c,
GEORADIUS g 1 1 500 km COUNT 1 STOREDIST o, GEOSEARCH g FROMMEMBER a BYBOX 1 1 km WITHHASH, GEOHASH z a, XDEL x 1,
XADD x MAXLEN ~ 1 LIMIT 1 * f v, XTRIM x MINID 2, XSETID x 9 ENTRIESADDED 9 MAXDELETEDID 1, XRANGE x 1 2 COUNT 1, XACK x g 1,
XGROUP SETID x g 1 ENTRIESREAD 1, XREADGROUP GROUP g d COUNT 1 STREAMS x >, XREADGROUP GROUP g c COUNT 1 STREAMS x 0,
XCLAIM x g d 0 1 IDLE 1 TIME 1 RETRYCOUNT 1 LASTID 1, XAUTOCLAIM x g d 0 0 COUNT 1, XPENDING x g IDLE 0 - + 1
"""
EXTREMES = [
    0,
    -1,
    2**32 - 1,
    2**32,
    2**63 - 1,
    1 - 2**63,
    -(2**63),
    f"{2**64 - 1}-{2**64 - 1}",
    "inf",
    "1e308",
    '""',
    r'"\xff\n"',
]


@pytest.fixture
def guests():
    guests = Guests()
    guests.once(1, *FILL)
    return guests


def quoted(value):
    return '"' + "".join(f"\\x{byte:02x}" for byte in value) + '"'


@pytest.mark.parametrize("command", [command.strip() for command in VALID.split(",")])
def test_extreme_arguments_are_answered_and_leave_replicas_equal(guests, command):
    master, replica, (name, *args) = guests.connect(1), guests.connect(2), command.split()
    dump = ["MULTI", *(f"DUMP {key}" for key in KEYS + "o"), "EXEC"]
    assert not isinstance(guests.call(master, command), str)
    for position in range(name == "XGROUP", len(args)):
        for extreme in EXTREMES:
            changed = " ".join([name, *args[:position], str(extreme), *args[position + 1 :]])
            afterwards = ["XADD x * f v", "XREADGROUP GROUP g c STREAMS x >", "XINFO STREAM x FULL"] * name.startswith("X")
            # Nothing blocks in a transaction.
            assert isinstance(guests.call(master, "FLUSHALL", *FILL, "MULTI", changed, *afterwards, "EXEC"), list)
            assert guests.call(master, *dump) == guests.call(replica, *dump) != WAITING, changed


@pytest.mark.parametrize(
    "command",
    [
        "SETRANGE t 67108864 x",
        "SETBIT t 536870912 1",
        "BITFIELD t SET u8 536870905 1",
        "SRANDMEMBER s -1000001",
        "HRANDFIELD h -1000001",
        "ZRANDMEMBER z -1000001",
        "LCS big big",
        "SORT l" + " GET bi*" * 600,
        "XREAD STREAMS" + " x" * 600 + " 3" * 600,
        "XREADGROUP GROUP g c STREAMS" + " x" * 600 + " 3" * 600,
        "XCLAIM x g c 0" + " 4" * 600,
    ],
    ids=lambda command: command.split()[0],
)
def test_a_short_command_cannot_take_much_memory(guests, command):
    client, big = guests.connect(), b"x" * (1 << 20)
    guests.world.write(client, b"*5\r\n$4\r\nXADD\r\n$1\r\nx\r\n$1\r\n4\r\n$1\r\nf\r\n$%d\r\n%b\r\n" % (len(big), big))
    guests.call(client, "XREADGROUP GROUP g c STREAMS x >", f"SETRANGE big {len(big)} x", "COPY big bi1")
    assert "a simulated server's limit" in guests.call(client, command)


@pytest.mark.parametrize("key", KEYS)
def test_a_dump_can_be_restored_unless_it_is_damaged(guests, key):
    payload = guests.once(1, f"DUMP {key}")
    assert guests.once(1, f"RESTORE copy 5000 {quoted(payload)}", "DUMP copy") == payload
    assert guests.once(2, "TYPE copy") == guests.once(1, f"TYPE {key}")
    assert 4_000 < guests.once(1, "PTTL copy") < 5_000
    assert guests.once(1, f"RESTORE other 0 {quoted(payload[1:])}") == "ERR DUMP payload version or checksum are wrong"


@pytest.mark.parametrize(
    ("command", "members"), [("SRANDMEMBER s", b"1 2 3"), ("HRANDFIELD h", b"a b c"), ("ZRANDMEMBER z", b"a b c")]
)
def test_random_members_are_distinct_unless_the_count_is_negative(guests, command, members):
    client, members = guests.connect(), set(members.split())
    assert {guests.call(client, command) for _ in range(40)} == members
    assert sorted(guests.call(client, f"{command} 9")) == sorted(members)
    assert len(set(guests.call(client, f"{command} 2"))) == 2
    drawn = guests.call(client, f"{command} -100")
    assert (len(drawn), set(drawn)) == (100, members)


def test_expired_keys_are_not_listed_before_or_after_a_full_resync(guests):
    guests.once(1, "FLUSHALL", "MSET kept 1 brief 1 spared 1 long 1", "EXPIRE long 999", "EXPIRE brief 1", "EXPIRE spared 1")
    guests.once(1, "PERSIST spared", "RENAME long longer")
    guests.act("crash 2")
    guests.act("wipe 2")
    guests.act("restart 2", 20)
    for client in map(guests.connect, (1, 2)):
        keys = guests.call(client, "KEYS *")
        assert keys == [b"kept", b"longer", b"spared"]
        assert (guests.call(client, "DBSIZE"), guests.call(client, "SCAN 0")) == (3, [b"0", keys])
        assert {guests.call(client, "RANDOMKEY") for _ in range(40)} == set(keys)


@pytest.mark.parametrize("third", ["INCR n", "EVAL \"return redis.call('incr', 'n')\" 0"])
def test_transactions_replicate_atomically(third):
    seen = set()
    for seed in range(10):
        guests = Guests(seed=seed, jitter="20ms")
        commands = ["MULTI", "INCR n", "INCR n", third, "INCR n", "INCR n", "EXEC"]
        guests.world.write(guests.connect(), "".join(f"{command}\r\n" for command in commands))
        reader = guests.connect(2)
        for _ in range(150):
            guests.world.write(reader, "GET n\r\n")
            guests.world.run_for(1_000)
        guests.world.run_for(100_000)
        replies = b"".join(data for _, link, data in iter(guests.world.poll_guests, None) if link == reader)
        seen.update(replies.split())
    assert seen == {b"$-1", b"$1", b"5"}
