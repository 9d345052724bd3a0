"""Seeded random replies, split at random: the drop-ins against hiredis-py and libvalkey-py."""

import random
import subprocess
import sys

import pytest
from quorate import compat

MORE = object()


def value(rng, depth, repeat_keys):
    def many(make):
        count = rng.randrange(4)
        return b"%d\r\n" % count + b"".join(make(at) for at in range(count))

    def inner(_):
        return value(rng, depth + 1, repeat_keys)

    def pair(at):
        # These two keys are equal once they are decoded with errors="replace".
        key = rng.choice([b"\xfe", b"\xff", b"k"]) if repeat_keys == "anywhere" else b"k%d" % (at // 2)
        return b"+%s\r\n%s" % (key, inner(at))

    content = rng.choice([b"a", "é".encode(), b"\xff", b"\r\n"]) * rng.randrange(rng.choice([3, 3, 40, 20_000]))
    kinds = [
        lambda: b"$%d\r\n%s\r\n" % (len(content), content),
        lambda: b"=%d\r\ntxt:%s\r\n" % (len(content) + 4, content),
        lambda: b":%d\r\n" % rng.randrange(-(2**63), 2**63),
        lambda: rng.choice([b"+OK\r\n", b"_\r\n", b"$-1\r\n", b"#t\r\n", b"#f\r\n", b",1.5\r\n", b"(123\r\n"]),
        lambda: b"~" + many(lambda at: b"+m%d\r\n" % at),
    ]
    if depth < 3:
        kinds += [lambda: b"*" + many(inner), lambda: b"%" + many(pair)]
    return rng.choice(kinds)()


@pytest.mark.parametrize(
    ("name", "options", "repeat_keys"),
    [
        # hiredis-py misplaces the values of keys that repeat further apart.
        ("hiredis", {}, "adjacent"),
        ("libvalkey", {}, "anywhere"),
        ("libvalkey", {"convertSetsToLists": True}, "anywhere"),
    ],
)
def test_replies_equal_the_originals(name, options, repeat_keys):
    original = pytest.importorskip(name)
    assert original is not getattr(compat, name)
    for seed in range(200):
        rng = random.Random(seed)
        wire = b"".join(value(rng, 0, repeat_keys) for _ in range(10))
        text = rng.choice([{}, {"encoding": "utf-8", "errors": "replace"}])
        theirs, ours = (module.Reader(notEnoughData=MORE, **text, **options) for module in (original, getattr(compat, name)))
        theirs.feed(wire)
        at = 0
        for _ in range(10):
            decode = rng.random() < 0.7
            while (reply := ours.gets(decode)) is MORE:
                assert at < len(wire), f"seed {seed}"
                ours.feed(wire[at : (at := at + 1 + rng.randrange(rng.choice([3, 1460, 70_000])))])
            assert reply == theirs.gets(decode), f"seed {seed}"


@pytest.mark.parametrize("name", ["hiredis", "libvalkey"])
def test_a_reader_has_every_public_attribute_of_the_original(name):
    original = pytest.importorskip(name)
    wanted = {attribute for attribute in dir(original.Reader) if not attribute.startswith("_")}
    assert wanted - set(dir(getattr(compat, name).Reader)) == set()


@pytest.mark.parametrize("value", [False, True])
def test_a_libvalkey_reader_says_whether_it_converts_sets(value):
    assert compat.libvalkey.Reader(convertSetsToLists=value).convertSetsToLists is value


def test_the_version_module_can_be_imported():
    program = "import quorate.compat.hiredis as h; h.install(); from hiredis.version import __version__ as v; print(v)"
    printed = subprocess.run([sys.executable, "-c", program], check=True, capture_output=True, text=True).stdout
    assert printed.strip() == compat.hiredis.__version__
