"""What hiredis-py's reader does, on its drop-in. Results are those of hiredis-py 3.5.0, and are held against it where it is
installed."""

from __future__ import annotations

import contextlib
import gc
import subprocess
import sys
import tracemalloc
import weakref
from types import ModuleType
from typing import Any

import pytest
from quorate.compat import hiredis as ours

try:
    import hiredis as theirs
except ImportError:
    theirs = None


@pytest.fixture(params=["ours", "theirs"])
def hiredis(request: pytest.FixtureRequest) -> ModuleType:
    """Both, so that no test asks for what hiredis itself does not do."""
    if request.param == "ours":
        return ours
    return theirs or pytest.skip("hiredis is not installed")


NONE = object()


def read(reader: Any, data: bytes, *decode: bool) -> list[Any]:
    reader.feed(data)
    replies = []
    while (reply := reader.gets(*decode)) is not False:
        replies.append(reply)
    return replies


@pytest.mark.parametrize(
    ("data", "replies"),
    [
        (b"+OK\r\n$2\r\nhi\r\n$0\r\n\r\n", [b"OK", b"hi", b""]),
        (b":-7\r\n:9223372036854775807\r\n", [-7, 2**63 - 1]),
        (b"$-1\r\n*-1\r\n_\r\n", [None, None, None]),
        (
            b",1.5\r\n,inf\r\n(3492890328409238509324850943850943825024385\r\n",
            [1.5, float("inf"), b"3492890328409238509324850943850943825024385"],
        ),
        (b"=7\r\ntxt:abc\r\n", [b"abc"]),
        (b"*2\r\n*1\r\n:1\r\n~2\r\n:2\r\n:2\r\n", [[[1], [2, 2]]]),
        (b"%1\r\n+a\r\n%1\r\n:1\r\n_\r\n", [{b"a": {1: None}}]),
    ],
)
def test_types(hiredis: ModuleType, data: bytes, replies: list[Any]) -> None:
    assert read(hiredis.Reader(), data) == replies
    whole, pieces = hiredis.Reader(), []
    for byte in data:
        pieces += read(whole, bytes([byte]))
    assert pieces == replies


def test_booleans_and_pushes(hiredis: ModuleType) -> None:
    reader = hiredis.Reader(notEnoughData=NONE)
    reader.feed(b"#t\r\n#f\r\n>2\r\n+message\r\n:1\r\n")
    yes, no, push = iter(reader.gets, NONE)
    assert (yes, no) == (True, False)
    assert type(push) is hiredis.PushNotification
    assert push == [b"message", 1]


def test_errors_of_the_server_are_replies(hiredis: ModuleType) -> None:
    alone, inside = read(hiredis.Reader(), b"-ERR no\xff\r\n*2\r\n-ERR in\r\n:1\r\n")
    assert type(alone) is hiredis.ReplyError
    assert alone.args == ("ERR no\ufffd",)
    assert type(inside[0]) is hiredis.ReplyError
    made = read(hiredis.Reader(replyError=RuntimeError), b"-ERR no\r\n")
    assert type(made[0]) is RuntimeError

    def refuse(message: str) -> Exception:
        raise KeyError(message)

    reader = hiredis.Reader(replyError=refuse)
    reader.feed(b"-ERR no\r\n+OK\r\n")
    with pytest.raises(KeyError):
        reader.gets()
    assert reader.gets() == b"OK"


def test_protocol_error_is_permanent(hiredis: ModuleType) -> None:
    for made, error in (({}, hiredis.ProtocolError), ({"protocolError": RuntimeError}, RuntimeError)):
        reader = hiredis.Reader(**made)
        reader.feed(b"x")
        for _ in range(2):
            with pytest.raises(error) as caught:
                reader.gets()
            assert type(caught.value) is error
            reader.feed(b"+OK\r\n")
    assert issubclass(hiredis.ProtocolError, hiredis.HiredisError)


def test_text(hiredis: ModuleType) -> None:
    data = b"$3\r\n\xe2\x82\xac\r\n"
    assert read(hiredis.Reader(encoding="utf-8"), data) == ["\u20ac"]
    assert read(hiredis.Reader(encoding="utf-8"), data, False) == [b"\xe2\x82\xac"]
    assert read(hiredis.Reader(encoding="latin-1"), data) == ["\xe2\x82\xac"]
    assert read(hiredis.Reader(encoding="ascii", errors="replace"), data) == ["\ufffd" * 3]
    strict = hiredis.Reader(encoding="ascii")
    strict.feed(data + b"+OK\r\n")
    with pytest.raises(UnicodeDecodeError):
        strict.gets()
    assert strict.gets() == "OK"
    strict.set_encoding()
    assert read(strict, data + b"+OK\r\n") == [b"\xe2\x82\xac", b"OK"]
    strict.set_encoding(encoding="utf-8", errors="ignore")
    assert read(strict, b"+OK\r\n$1\r\n\xff\r\n") == ["OK", ""]


def test_arguments(hiredis: ModuleType) -> None:
    for made, error in (
        ({"protocolError": "wrong"}, TypeError),
        ({"replyError": "wrong"}, TypeError),
        ({"encoding": "unknown"}, LookupError),
        ({"encoding": "utf-8", "errors": "unknown"}, LookupError),
    ):
        with pytest.raises(error):
            hiredis.Reader(**made)
    none = object()
    reader = hiredis.Reader(RuntimeError, ValueError, "utf-8", "strict", none)
    assert reader.gets() is none
    assert hiredis.Reader(notEnoughData=None).gets() is None
    assert hiredis.Reader().gets() is False
    for wrong in ((b"hello", -1), (b"hello", 0, 6), (b"hello", 6), (b"hello", 1, -2)):
        with pytest.raises(ValueError, match=r"input|negative"):
            reader.feed(*wrong)
    with pytest.raises(TypeError):
        reader.feed(7)
    reader.feed("x+O\u20acK", 1, 2)
    reader.feed(bytearray(b"K\r\n"))
    reader.feed(memoryview(b"..:1\r\n"), 2)
    assert reader.gets() == "OK"
    assert reader.has_data()
    assert reader.len() > 0
    assert reader.gets() == 1
    assert not reader.has_data()


def test_feed_keeps_unread_replies_in_order(hiredis: ModuleType) -> None:
    reader = hiredis.Reader()
    reader.feed(b"+a\r\n*1\r\n:1\r\n+b\r\n$1")
    replies = [reader.gets()]
    assert reader.has_data()
    reader.feed(b"\r\nc\r\n")
    replies.append(reader.gets())
    reader.feed(b"+d\r\n+e")
    assert reader.len() >= len(b"+b\r\n$1\r\nc\r\n+d\r\n+e")
    while (reply := reader.gets()) is not False:
        replies.append(reply)
    assert replies == [b"a", [1], b"b", b"c", b"d"]
    assert reader.has_data()


def test_maxbuf_can_be_set_and_reset(hiredis: ModuleType) -> None:
    reader = hiredis.Reader()
    assert reader.getmaxbuf() == 16 << 10
    reader.setmaxbuf(100)
    assert reader.getmaxbuf() == 100
    reader.setmaxbuf(None)
    assert reader.getmaxbuf() == 16 << 10
    with pytest.raises(ValueError, match="maxbuf"):
        reader.setmaxbuf(-4)


def test_reader_subclass_can_take_its_own_arguments(hiredis: ModuleType) -> None:
    class Named(hiredis.Reader):  # type: ignore[misc, name-defined]
        def __init__(self, name: str) -> None:
            super().__init__(encoding="utf-8")
            self.name = name

    reader = Named("mine")
    assert (read(reader, b"+OK\r\n"), reader.name) == (["OK"], "mine")


def test_commands(hiredis: ModuleType) -> None:
    packed = hiredis.pack_command(("SET", b"k\xff", memoryview(b"v"), 2**70, 1.5, "\u20ac"))
    words = packed.split(b"\r\n")
    assert words[0::2] == [b"*6", b"SET", b"k\xff", b"v", b"1180591620717411303424", b"1.5", b"\xe2\x82\xac"]
    assert words[1::2] == [b"$3", b"$2", b"$1", b"$22", b"$3", b"$3", b""]
    for wrong in (["SET"], ("SET", True), ("SET", object())):
        with pytest.raises(TypeError):
            hiredis.pack_command(wrong)


def test_a_reader_that_refers_to_itself_is_collected() -> None:
    class Owner:
        def __init__(self) -> None:
            self.reader = ours.Reader(replyError=self.error)

        def error(self, message: str) -> Exception:
            return RuntimeError(message)

    gone = weakref.ref(Owner())
    gc.collect()
    assert gone() is None


def test_unhashable_map_keys_and_attributed_values_are_decoded() -> None:
    key, attribute = read(ours.Reader(), b"%1\r\n*0\r\n:1\r\n*1\r\n|1\r\n+ttl\r\n:9\r\n:3\r\n")
    assert (key, attribute) == ([([], 1)], [3])


def test_a_repeated_key_keeps_its_last_value(hiredis: ModuleType) -> None:
    adjacent, apart = read(hiredis.Reader(), b"%2\r\n+a\r\n:1\r\n+a\r\n:2\r\n%3\r\n+a\r\n:1\r\n+b\r\n:2\r\n+a\r\n:3\r\n")
    assert adjacent == {b"a": 2}
    # hiredis-py gives each value to the newest key of the dict.
    assert apart == ({b"a": 3, b"b": 2} if hiredis is ours else {b"a": None, b"b": 3})


def test_installing() -> None:
    """`redis` finds it, or is told why not."""
    run = [sys.executable, "-P", "-c"]
    first = "from quorate.compat import hiredis as ours; ours.install(); import hiredis, redis.utils as redis"
    first += "; print(hiredis is ours, redis.HIREDIS_AVAILABLE)"
    done = subprocess.run([*run, first], capture_output=True, text=True, check=True, timeout=60)
    assert done.stdout == "True True\n"
    late = "import sys; sys.modules['hiredis'] = None; import redis; from quorate.compat import hiredis; hiredis.install()"
    done = subprocess.run([*run, late], capture_output=True, text=True, check=False, timeout=60)
    assert "RuntimeError: redis was imported already" in done.stderr


@pytest.mark.parametrize(
    ("data", "refusal"),
    [
        pytest.param(b"*1\r\n" * 100_000, "1024", id="deep"),
        pytest.param(b"*4294967295\r\n", "elements|values", id="wide"),
        pytest.param(b"*10000000\r\n" * 16, "elements|values", id="wide and nested"),
        pytest.param(b"$4611686018427387904\r\n", "bytes", id="long"),
        pytest.param(b"$500000000\r\nx", None, id="a string that never comes"),
        pytest.param(b"*100000000\r\n:1\r\n", None, id="an array that never comes"),
    ],
)
def test_huge_declared_lengths_are_not_preallocated(data: bytes, refusal: str | None) -> None:
    reader = ours.Reader()
    tracemalloc.start()
    try:
        reader.feed(data)
        with pytest.raises(ours.ProtocolError, match=refusal) if refusal else contextlib.nullcontext():
            assert reader.gets() is False
        assert tracemalloc.get_traced_memory()[1] < 1 << 20
    finally:
        tracemalloc.stop()
