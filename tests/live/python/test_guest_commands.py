"""Random commands get from a simulated server what they get from the real one."""

import random

import pytest
from guest_twin import SEEDS, compare, connect, random_commands, sort_replies_of

pytestmark = pytest.mark.parametrize("seed", SEEDS)

WORDS = {
    "k": "a b c d",
    "v": "x y z 1 -2 0.5 9223372036854775807",
    "i": "0 1 2 -1 -2 5 -100 x",
    "f": "0 1 2 -1.5 0.25 inf -inf x",
    "r": "-inf +inf 0 (0 1 (2 x",
    "t": "99999999000 99999999500 1",
    "side": "LEFT RIGHT",
    "if": "NX XX GT LT",
}
COMMANDS = """
GET k, SET k v, SET k v NX, SET k v XX GET, SET k v EXAT t, SET k v KEEPTTL, SET k v EX 0, SETNX k v, GETSET k v, GETDEL k,
GETEX k PERSIST, MGET k k, MSET k v k v, MSETNX k v k v, APPEND k v, STRLEN k, GETRANGE k i i, INCR k, DECR k, INCRBY k i,
DECRBY k i, DEL k k, UNLINK k, EXISTS k k, TYPE k, RENAME k k, RENAMENX k k, EXPIREAT k t, EXPIREAT k t if, EXPIRETIME k,
PERSIST k, KEYS [ab]*, HSET k v v, HSET k v v v v, HSETNX k v v, HGET k v, HMGET k v v, HDEL k v v, HLEN k, HEXISTS k v,
HGETALL k, HKEYS k, HVALS k, HINCRBY k v i, LPUSH k v v, RPUSH k v v v, LPUSHX k v, LPOP k, RPOP k i, LLEN k, LRANGE k i i,
LINDEX k i, LSET k i v, LREM k i v, LTRIM k i i, LINSERT k BEFORE v v, LMOVE k k side side, RPOPLPUSH k k, SADD k v v,
SREM k v, SCARD k, SISMEMBER k v, SMISMEMBER k v v, SMEMBERS k, SINTER k k, SUNION k k, SDIFF k k, SUNIONSTORE k k k,
SMOVE k k v, ZADD k f v f v, ZADD k if CH f v, ZADD k INCR f v, ZINCRBY k f v, ZSCORE k v, ZREM k v, ZCARD k, ZCOUNT k r r,
ZRANK k v, ZREVRANK k v, ZRANGE k i i, ZRANGE k i i REV WITHSCORES, ZRANGE k r r BYSCORE LIMIT 1 i,
ZRANGEBYSCORE k r r WITHSCORES, ZREVRANGEBYSCORE k r r, ZREVRANGE k i i, ZPOPMIN k, ZPOPMAX k i, ZREMRANGEBYSCORE k r r,
ZREMRANGEBYRANK k i i, SSCAN k 0, HSCAN k 0 MATCH x, SCAN 0 COUNT 1000 TYPE hash, GET, ECHO v, PING, WATCH k, UNWATCH
"""
UNORDERED = ("KEYS", "HGETALL", "HKEYS", "HVALS", "SMEMBERS", "SINTER ", "SUNION ", "SDIFF ", "SSCAN", "SCAN", "ZSCAN")

# Later versions differ in the corner cases below, and in how they print doubles.
redis_7_0 = pytest.mark.server("Redis server v=7.0")


def check(port, protocol, seed, templates, **words):
    commands = random_commands(templates, WORDS | words, f"{protocol} {seed}")
    compare(port, protocol, commands, sort_replies_of(*UNORDERED))


def test_random_commands_get_the_same_bytes_as_from_a_real_server(port, protocol, seed):
    def commands():
        chance = random.Random(f"{protocol} {seed}")
        spare = random_commands(COMMANDS, WORDS, chance.random())
        queueable = (command for command in spare if not command.startswith((*UNORDERED, "WATCH", "MULTI", "EXEC")))
        for command in random_commands(COMMANDS, WORDS, chance.random()):
            yield command
            if command != "MULTI" and chance.random() < 0.02:
                yield from ("MULTI", next(queueable), next(queueable), chance.choice(["EXEC", "EXEC", "DISCARD"]))

    compare(port, protocol, commands(), sort_replies_of(*UNORDERED))


@redis_7_0
def test_strings_and_bitmaps(port, protocol, seed):
    templates = """
    SET k v, SET k v, GET k, GET k, DEL k, LPUSH k v, SETRANGE k i v, SUBSTR k i i, APPEND k v, SETBIT k at bit, GETBIT k at,
    BITCOUNT k, BITCOUNT k i, BITCOUNT k i i unit, BITPOS k bit, BITPOS k bit i, BITPOS k bit i i unit, BITOP op k k,
    BITOP op k k k k, BITFIELD k, BITFIELD k GET type at, BITFIELD k SET type at n GET type at, BITFIELD k INCRBY type,
    BITFIELD k INCRBY u2 0 1 overflow INCRBY type at n overflow INCRBY type at n, BITFIELD_RO k GET type at,
    BITFIELD k INCRBY u2 0 1 overflow SET type at n, BITFIELD_RO k SET type at n,
    LCS k k, LCS k k lcs lcs lcs, GETEX k expiry, SET k v expiry expiry, EXPIRETIME k
    """
    check(
        port,
        protocol,
        seed,
        templates,
        v=r'"" foobar ohmytext mynewtext abab "\xff\xff" "\x00\x00" "\xff\xf0\x00"',
        i="0 1 2 -1 -2 5 9 17 -9 -100 100 x",
        at="0 1 7 8 13 40 #0 #2 -1 4294967296",
        bit="0 0 1 1 2 x",
        unit="_ BIT BIT BYTE WORD BIT_BIT",
        op="AND OR XOR NOT NOR",
        type="u1 u4 u8 u63 i1 i5 i8 i16 i64 u64 i0",
        n="0 1 -1 7 100 -200 65536 4611686018427387904 -4611686018427387904 x",
        overflow="_ OVERFLOW_WRAP OVERFLOW_SAT OVERFLOW_SAT OVERFLOW_FAIL OVERFLOW_FAIL OVERFLOW_x",
        lcs="_ _ LEN IDX IDX WITHMATCHLEN MINMATCHLEN_2 MINMATCHLEN_-1 MINMATCHLEN",
        expiry="_ PERSIST KEEPTTL EXAT_99999999000 EXAT_99999999500 PXAT_99999999000000 EX_0 EX_x EX NX x_1",
    )


@redis_7_0
def test_hyperloglogs(port, protocol, seed):
    chance = random.Random(seed)
    batches = ["_".join(str(chance.random()) for _ in range(size)) for size in (0, 1, 2, 5, 30, 300, 900) * 4]
    templates = "PFADD k v, PFADD k v, PFADD k v, PFMERGE k, PFMERGE k k k, DEL k, DEL k, SET d x, LPUSH d x, EXISTS k"
    commands = random_commands(templates, WORDS | {"v": " _".join(batches)}, f"{protocol} {seed}", 400)
    # PFCOUNT of one key caches its result in a real server's value, which would abort a transaction.
    counts = ("PFCOUNT a", "PFCOUNT b c", "PFCOUNT d")
    counted = (each for command in commands for each in (command, *(counts if command == "EXEC" else ())))
    compare(port, protocol, counted)


@pytest.mark.parametrize("size", [100, 5_000], ids=["sparse", "dense"])
def test_hyperloglogs_can_be_exchanged_with_a_real_server(port, seed, size):
    with connect(port, 2) as twin:
        twin.send("PFADD a " + " ".join(f"{seed}:{nth}" for nth in range(size)))
        counts = set(twin.send("PFCOUNT a"))
        for reply in twin.send("GET a"):
            value = reply.split(b"\r\n", 1)[1][:-2]
            twin.send('SET b "' + "".join(f"\\x{byte:02x}" for byte in value) + '"')
            counts |= set(twin.send("PFCOUNT b"))
    [count] = counts
    assert int(count[1:]) == pytest.approx(size, rel=0.05)


@redis_7_0
def test_keys_and_databases(port, protocol, seed):
    templates = """
    SET k v, RPUSH k v v, SADD k v, ZADD k 1 v, HSET k v v, XADD k 1 v v, DEL k, TYPE k, EXPIREAT k t, EXPIRETIME k, DBSIZE,
    COPY k k, COPY k k copy copy, MOVE k db, SWAPDB db db, SELECT 11, SELECT 12, KEYS *, GET k, LRANGE k 0 -1, TOUCH k k,
    OBJECT REFCOUNT e, OBJECT IDLETIME e, OBJECT FREQ k, RESTORE k i x restore restore, FLUSHDB flush
    """
    check(
        port,
        protocol,
        seed,
        templates,
        db="11 12 12 16 -1 x",
        copy="_ REPLACE DB_11 DB_12 DB_16 DB_x DB x",
        restore="_ REPLACE ABSTTL IDLETIME_1 IDLETIME_-1 FREQ_1 FREQ_256 x",
        flush="x SYNC_SYNC x x ASYNC",
    )


@redis_7_0
def test_object_encodings(port, protocol, seed):
    values = ["1", "-0", "x", "x" * 44, "x" * 45, "x" * 64, "x" * 65]
    writes = [f"{command} {value}" for command in ("SET a", "RPUSH a", "SADD a", "HSET a f", "ZADD a 1") for value in values]
    for size in (128, 129, 512, 513):
        writes += [f"{name} a {' '.join(f'{nth} {nth}' for nth in range(size))}" for name in ("SADD", "HSET", "ZADD")]
    writes.append(f"XADD a 1 f {seed}")
    compare(port, protocol, (command for write in writes for command in (write, "OBJECT ENCODING a", "DEL a")))


@redis_7_0
def test_sort(port, protocol, seed):
    templates = """
    RPUSH a v v, SADD b v v, ZADD c i v, DEL k, MSET w1 3 w2 1 w3 2 w10 -1, SET w2 x, HSET h1 f 5, HSET h3 f 4, DEL w1 h3,
    SORT k option option option, SORT k option option STORE d, SORT_RO k option option, SORT_RO a STORE d, LRANGE d 0 -1,
    SORT k BY by option, SORT a BY nosort option option, SORT c BY nosort option option, SORT b BY nosort STORE d,
    SORT w1, SORT a BY w* ALPHA GET w*
    """
    check(
        port,
        protocol,
        seed,
        templates,
        v="1 2 3 10 1 2 3 10 1 2 3 10 2.5 x",
        by="w* h*->f h*->g",
        option="_ ASC DESC GET_# GET_w* GET_h*->f GET_w LIMIT_1_2 LIMIT_-1_1 LIMIT_0_-1 LIMIT_2_0 LIMIT_99_1 LIMIT_x_1 GET",
    )
    check(port, protocol, seed, "RPUSH k v v, SADD k v, DEL k, SORT k ALPHA, SORT k ALPHA DESC LIMIT i i", v="x y z 1 10 2")


@redis_7_0
def test_lists_sets_and_hashes(port, protocol, seed):
    templates = """
    RPUSH k v v v, LPUSH k v v, DEL k, LRANGE k 0 -1, LPOS k v, LPOS k v lpos lpos lpos, LMPOP n k k side count, LREM k i v,
    LMPOP 1 k side, BLMPOP 0.001 2 a e side x, LINSERT k AFTER v v, LPOP k i i, SADD k v v, SADD k v v, SMOVE k k v, SMEMBERS k,
    SINTERCARD n k k limit, SINTERSTORE k k k, SDIFFSTORE k k k, SINTER k k k, SDIFF k k k, SADD s x, SRANDMEMBER s i, SPOP s i,
    SRANDMEMBER s, SRANDMEMBER e i, SRANDMEMBER s 1 1, HSET h x y, HRANDFIELD h, HRANDFIELD h i with, HRANDFIELD e i with, DEL h
    """
    check(
        port,
        protocol,
        seed,
        templates,
        v="x y z",
        n="2 2 2 1 0 3 9 x",
        lpos="_ _ RANK_1 RANK_2 RANK_-1 RANK_-2 RANK_0 COUNT_0 COUNT_2 COUNT_-1 MAXLEN_0 MAXLEN_3 MAXLEN_x RANK",
        count="_ COUNT_1 COUNT_3 COUNT_0 COUNT_x COUNT COUNT_1_COUNT_1",
        limit="_ LIMIT_0 LIMIT_1 LIMIT_-1 LIMIT",
        **{"with": "_ WITHVALUES x"},
    )


@redis_7_0
def test_sorted_sets(port, protocol, seed):
    templates = """
    ZADD k f v f v f v, ZADD k f v f v, ZADD k f v, SADD k v, DEL k, ZRANGE k 0 -1 WITHSCORES, ZSCAN k 0, ZMSCORE k v v,
    ZUNION n k k combine combine, ZINTER n k k combine combine, ZDIFF n k k combine, ZUNIONSTORE k n k k combine,
    ZINTERSTORE k n k k combine, ZDIFFSTORE k n k k combine, ZINTERCARD n k k limit, ZMPOP n k k end count, ZPOPMIN k 1 1,
    ZRANGE k r r BYSCORE range range, ZRANGE k i i range, ZRANGESTORE k k i i range, ZRANGESTORE k k r r BYSCORE range,
    ZREVRANGEBYSCORE k r r range, ZADD l 0 v 0 v, ZRANGEBYLEX l lex lex range, ZREVRANGEBYLEX l lex lex range,
    ZLEXCOUNT l lex lex, ZREMRANGEBYLEX l lex lex, ZRANGE l lex lex BYLEX range range, ZRANGESTORE k l lex lex BYLEX range,
    ZADD one f x, DEL one, ZRANDMEMBER one, ZRANDMEMBER one i scores, ZRANDMEMBER e i scores
    """
    check(
        port,
        protocol,
        seed,
        templates,
        v="w x y z",
        f="1 2 3 -1.5 0.1 1e308 1e-5 1e16 1e17 123456789.125 inf -inf 1e400",
        n="2 2 2 2 1 0 3 9 x",
        combine="_ WITHSCORES WEIGHTS_2_0.5 WEIGHTS_1_3 WEIGHTS_1 WEIGHTS_1_x AGGREGATE_MIN AGGREGATE_MAX AGGREGATE_x",
        limit="_ LIMIT_0 LIMIT_1 LIMIT_-1 WITHSCORES",
        end="MIN MAX MIN MAX x",
        count="_ COUNT_2 COUNT_0",
        range="_ _ REV WITHSCORES LIMIT_1_2 LIMIT_0_-1 LIMIT_-1_1 LIMIT_1_0 LIMIT_1",
        lex="- + - + [x (x [y (z [ x",
        scores="_ WITHSCORES x",
    )


@redis_7_0
def test_collections_of_thousands_of_elements(port, protocol, seed):
    numbers = " ".join(map(str, range(-300, 3_000)))
    templates = """
    RPUSH l v v v v, LPUSH l v v v v, LINSERT l BEFORE v v, LREM l 1 v, LREM l -2 v, LINDEX l v, LSET l v v, LPOS l v, LPOP l 3,
    LTRIM l 1 -2, ZADD z v v v v v v, ZRANK z v, ZREVRANK z v, ZCOUNT z v v, ZRANGEBYSCORE z v +inf LIMIT 40 3, ZREM z v v,
    ZREVRANGEBYSCORE z v -inf LIMIT 3 40, ZPOPMAX z, HSET h v v v v, HDEL h v, HGET h v, SADD s v v, SREM s v, SISMEMBER s v
    """
    commands = random_commands(templates, {"k": "l z h s", "v": numbers}, f"{protocol} {seed}", 12_000)
    drain = ["LRANGE l 0 -1", "ZRANGE z 0 -1 REV", "HGETALL h", "SMEMBERS s", "RPOP l 9999", "ZPOPMIN z 9999", "DBSIZE"]
    compare(port, protocol, [*commands, *drain], sort_replies_of(*UNORDERED))
