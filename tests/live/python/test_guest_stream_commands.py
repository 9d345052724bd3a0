"""Random stream commands get from a simulated server what they get from the real one."""

import re

import pytest
from guest_twin import COUNT, SEEDS, compare, random_commands

pytestmark = [pytest.mark.server("Redis server v=7.0"), pytest.mark.parametrize("seed", SEEDS)]

IDS = " ".join(f"{ms}-{sequence}" for ms in (1, 2, 3) for sequence in range(4))
LAST = "18446744073709551615"
WORDS = {
    "k": "a a a b",
    "g": "g g g h",
    "c": "c d",
    "new": f"1-* 1-* 2-* 2-* 3-* 3-* 0-* 0-0 2 2-2 x 1- - {'1-* 2-* 3-* ' * 9} {LAST}-{LAST}",
    "id": f"{IDS} {IDS} 0 0-0 2 x - +",
    "from": f"- - - - 0 2 (1-1 (2 {IDS} (- ({LAST}-{LAST} x",
    "to": f"+ + + + + + 2 (3-1 (3 {IDS} (0-0",
    "after": f"0 0 $ > {IDS}",
    "next": "> > > > > > > 0 0 1-1 2 $ x",
    "start": "0 0 0 $ $ 2-1 - + x",
    "n": "1 2 2 10 10 0 -1 x",
    "count": "_ _ COUNT_1 COUNT_2 COUNT_0 COUNT_-1 COUNT_x",
    "trim": "MAXLEN_5 MAXLEN_=_3 MAXLEN_0 MAXLEN_~_2 MAXLEN_~_0 MAXLEN_-1 MINID_2 MINID_~_3 MINID_x LIMIT_1 LIMIT_-1 _ _ _ _",
    "read": "_ _ _ ENTRIESREAD_2 ENTRIESREAD_-1 ENTRIESREAD_-2 MKSTREAM MKSTREAM x",
    "idle": "0 0 0 500000 -1 x",
    "claim": "_ _ JUSTID FORCE IDLE_900000 TIME_5 TIME_-5 RETRYCOUNT_7 LASTID_2-2 IDLE_x TIME_x RETRYCOUNT_x IDLE",
    "setid": "_ _ ENTRIESADDED_50 ENTRIESADDED_1 ENTRIESADDED_-1 MAXDELETEDID_1-1 MAXDELETEDID_9 MAXDELETEDID_0 x",
    "maybe": "_ _ NOACK",
    "rarely": "DEL_a_b DEL_a SET_b_x XGROUP_DESTROY_a_g XGROUP_DELCONSUMER_a_g_c PING PING PING",
}
TEMPLATES = """
XADD k new f v, XADD k new f v, XADD k new f v, XADD k new f v f w, XADD k trim trim new f v, XADD k NOMKSTREAM new f v,
XADD k new f v f, XADD k MAXLEN 1 new, XTRIM k trim trim, XDEL k id id, XLEN k, XRANGE k from to count,
XREVRANGE k to from count, XRANGE k - + x, XREAD count STREAMS k after, XREAD STREAMS k k after after,
XREAD STREAMS k k after, XREAD maybe count k after x, XREAD GROUP g c STREAMS k 0, XREAD BLOCK x STREAMS k 0,
XREAD BLOCK -1 STREAMS k 0, XREADGROUP COUNT 1 NOACK STREAMS k >, XGROUP CREATE k g start read, XGROUP CREATE k g 0 read read,
XGROUP SETID k g start read, XGROUP CREATECONSUMER k g c, XGROUP DELCONSUMER b g c, XGROUP DESTROY b g,
XREADGROUP GROUP g c count maybe STREAMS k next, XREADGROUP GROUP g c STREAMS k k >,
XREADGROUP GROUP g c COUNT 2 STREAMS k next, XREADGROUP GROUP g c count STREAMS k k next next, XACK k g id id, XPENDING k g,
XPENDING k g from to n, XPENDING k g from to n c, XPENDING k g IDLE idle - + n, XPENDING k g - +, XPENDING k g IDLE 0 - +,
XCLAIM k g c idle id id claim claim, XCLAIM k g c 0 id id id claim, XAUTOCLAIM k g c idle from count,
XAUTOCLAIM k g c 0 - count JUSTID, XAUTOCLAIM k g c 0 - x, XINFO STREAM k, XINFO STREAM k FULL count, XINFO STREAM k x,
XINFO GROUPS k, XINFO GROUPS k, XINFO CONSUMERS k g, XSETID k id setid setid, TYPE k, COPY a b REPLACE, rarely
"""


def normalize(command, reply):
    """Hides what depends on the clock, or on the shape of a real server's radix tree."""
    if command.startswith("XPENDING"):
        return re.sub(rb":(\d+)(\r\n:\d+\r\n)", lambda row: (b"old" if int(row[1]) > 500_000 else b"new") + row[2], reply)
    return re.sub(rb"(idle|radix-tree-nodes)\r\n:\d+|:1\d{12}\r", b"hidden", reply)


def test_streams_and_consumer_groups(port, protocol, seed):
    compare(port, protocol, random_commands(TEMPLATES, WORDS, f"{protocol} {seed}", 3 * COUNT), normalize)


def test_approximate_trimming_removes_whole_nodes(port, protocol, seed):
    words = {
        "k": "a",
        "id": " ".join(f"1-{sequence}" for sequence in range(3_000)),
        "n": "0 50 150 250 400 400 700",
        "limit": "_ _ LIMIT_0 LIMIT_99 LIMIT_150",
        "rarely": "XLEN_a " * 20 + "XTRIM_a_MAXLEN_230",
    }
    trims = "XTRIM a MAXLEN ~ n limit, XTRIM a MINID ~ id limit, XADD a MAXLEN ~ n 1-* f v, XINFO STREAM a, rarely"
    templates = "XADD a 1-* f v," * 200 + "XDEL a id id id id," * 30 + trims
    compare(port, protocol, random_commands(templates, words, f"{protocol} {seed}", 4_000), normalize)
