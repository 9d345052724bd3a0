"""The private methods through which the drivers pass large values by reference."""

from __future__ import annotations

import itertools
import random
import sys

import pytest
from quorate._drivers.outputs import Write
from quorate.client import Client, Close, Connect, Done, Failed
from quorate.resp import encode, encode_command

VALUE = random.Random(1).randbytes(100_000)
REPLY = encode(VALUE)
PUSH = b">2\r\n$4\r\nnews\r\n$2\r\nhi\r\n"


def connect(client, link):
    client.connected(link, 0)
    client._drain()
    client._received(link, b"%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n", 0)
    return client._drain()


def waiting_client(*commands, **options):
    """Returns a client that has sent the commands on link 1, and its outputs."""
    client = Client("redis://10.0.0.1?timeout_ms=1000", **options)
    for argv in commands:
        client._submit(argv, 0)
    client._drain()
    return client, connect(client, 1)


def feed(client, data, *, in_place=True):
    """Passes bytes to link 1 as a driver does, and returns the outputs."""
    if in_place and (unfilled := client._unfilled(1)) is not None:
        count = min(len(unfilled), len(data))
        unfilled[:count], data = data[:count], data[count:]
        client._filled(1, count, 0)
    client._received(1, data, 0)
    return client._drain()


@pytest.mark.parametrize("in_place", [False, True])
@pytest.mark.parametrize("encoding", [None, "latin-1"])
def test_large_reply_is_decoded_when_split_near_either_end(encoding, in_place):
    stream = PUSH + REPLY + PUSH + b":7\r\n"
    end = len(PUSH + REPLY)
    cuts = [*range(len(PUSH) - 1, len(PUSH) + 12), 50_000, *range(end - 4, end + 3)]
    expected = [Done(1, VALUE.decode(encoding) if encoding else VALUE), Done(2, 7)]
    for points in itertools.combinations(cuts, 3):
        client, _ = waiting_client(["GET", "a"], ["STRLEN", "b"], encoding=encoding)
        pieces = [stream[start:stop] for start, stop in itertools.pairwise([0, *points, len(stream)])]
        assert [output for piece in pieces for output in feed(client, piece, in_place=in_place)] == expected, points


def test_a_reply_is_read_in_place():
    client, _ = waiting_client(["GET", "a"])
    feed(client, REPLY[:100])
    assert len(client._unfilled(1)) == len(REPLY) - 102


def test_consecutive_large_strings_are_decoded_independently():
    values = ["a" * 80_000, "b" * 50_000, "c" * 90_000]
    client, _ = waiting_client(*[["GET", "a"]] * 3, encoding="utf-8")
    for request, value in enumerate(values, 1):
        reply = encode(value.encode())
        assert feed(client, reply[:20]) + feed(client, reply[20:]) == [Done(request, value)]


def test_an_undecodable_reply_fails_only_its_request():
    client, _ = waiting_client(["GET", "a"], ["STRLEN", "b"], encoding="utf-8")
    feed(client, REPLY[:100])
    failed, done = feed(client, REPLY[100:] + b":7\r\n")
    assert (failed.request, type(failed.error), done) == (1, UnicodeDecodeError, Done(2, 7))


def test_a_wrong_terminator_is_a_protocol_error():
    client, _ = waiting_client(["GET", "a"])
    feed(client, REPLY[:100])
    outputs = feed(client, REPLY[100:-1] + b"x")
    assert [output.error.code for output in outputs if type(output) is Failed] == ["protocol_error"]


def test_a_cancelled_reply_is_skipped():
    client, _ = waiting_client(["GET", "a"], ["STRLEN", "b"])
    feed(client, REPLY[:100])
    feed(client, REPLY[100:200])
    client.cancel(1, 0)
    assert feed(client, REPLY[200:] + b":7\r\n") == [Done(2, 7)]


@pytest.mark.parametrize("cause", ["close", "timeout"])
def test_closed_connection_discards_a_partial_bulk_string(cause):
    client, _ = waiting_client(["GET", "a"])
    feed(client, REPLY[:100])
    if cause == "close":
        client.closed(1, 0)
    else:
        while Close(1) not in client._drain():
            client.tick(client.next_tick_ms)
    assert client._unfilled(1) is None
    assert not any(type(output) is Done for output in feed(client, REPLY[100:]))


def test_an_argument_is_written_from_the_callers_object():
    _, [write] = waiting_client(["SET", "a", VALUE, "PX", 5], ["GET", "b"])
    assert any(part is VALUE for part in write.parts)
    assert b"".join(write.parts) == encode_command("SET", "a", VALUE, "PX", 5) + encode_command("GET", "b")


@pytest.mark.parametrize(
    "argv",
    [
        ["HSET", "a", "one", "é" * 40_000, "two", VALUE],
        ["SET", "a", "\udcff" * 40_000],
        ["SET", VALUE, VALUE],
        ["MSET", "a", VALUE, "b", VALUE],
        ["ECHO", VALUE],
    ],
    ids=["text", "surrogates", "key", "several keys", "no key"],
)
def test_any_command_is_written_as_it_is_encoded(argv):
    _, [write] = waiting_client(argv)
    assert b"".join(write.parts) == encode_command(argv)


def test_a_mutable_argument_is_copied():
    client, value = Client("redis://10.0.0.1"), bytearray(VALUE)
    client._submit(["SET", "a", value], 0)
    value.clear()
    assert type(client._drain()[0]) is Connect
    assert connect(client, 1) == [Write(1, [encode_command("SET", "a", VALUE)])]


@pytest.mark.parametrize("end", ["reply", "cancel", "close"])
def test_an_argument_is_released_when_its_request_ends(end):
    value = bytes(100_000)
    before = sys.getrefcount(value)
    client = waiting_client(["SET", "a", value])[0]
    assert sys.getrefcount(value) == before + 1
    if end == "reply":
        client._received(1, b"+OK\r\n", 0)
    elif end == "cancel":
        client.cancel(1, 0)
    else:
        client.closed(1, 0)
    client._drain()
    assert sys.getrefcount(value) == before
