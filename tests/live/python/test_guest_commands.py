"""Random commands get from a simulated server what they get from the real one."""

import random
import socket

import pytest
from quorate.resp import NEED_MORE, Decoder
from quorate.sim import World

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
""".split(",")  # noqa: SIM905
UNORDERED = ("KEYS", "HGETALL", "HKEYS", "HVALS", "SMEMBERS", "SINTER", "SUNION ", "SDIFF", "SSCAN", "SCAN")


def commands(chance):
    def one():
        return " ".join(chance.choice(WORDS.get(word, word).split()) for word in chance.choice(COMMANDS).split())

    for _ in range(5_000):
        yield one()
        if chance.random() < 0.02:
            queued = [command for command in (one(), one()) if not command.startswith((*UNORDERED, "WATCH"))]
            yield from ("MULTI", *queued, chance.choice(["EXEC", "EXEC", "DISCARD"]))


def test_the_bytes_of_the_answers_are_the_same(port, protocol):
    world, decoder = World("sentinel", servers=1), Decoder()
    link = world.connect("1")
    with socket.create_connection(("127.0.0.1", port), timeout=30) as server:

        def both(command):
            request, real = f"{command}\r\n".encode(), b""
            server.sendall(request)
            while decoder.poll() is NEED_MORE:
                decoder.feed(piece := server.recv(1 << 16) or pytest.fail("the server has closed the connection"))
                real += piece
            world.write(link, request)
            world.serve_guests()
            answers = b"".join(data for *_, data in iter(world.poll_guests, None)), real
            return [sorted(answer.split()) if command.startswith(UNORDERED) else answer for answer in answers]

        for command in (f"HELLO {protocol}", "SELECT 11", "FLUSHDB"):
            both(command)
        differences = {}
        for command in commands(random.Random(protocol)):
            ours, real = both(command)
            if ours != real:
                differences[command] = ours, real
                both("FLUSHDB")
        both("FLUSHDB")
    assert not differences, "\n".join(map(str, differences.items()))
