"""A client with `key_prefix` gets the replies that a plain one gets from an empty server, and leaves other keys alone."""

from contextlib import ExitStack
from urllib.parse import quote

import pytest
from clusters import cluster
from quorate import blocking
from quorate.client import ClientError

PREFIX = "a?[p]\\:"
# One value looks like a prefixed key.
LINES = f"""RPUSH ~list 1 2 {PREFIX}3 4 5; BRPOP ~none ~list 1; LMPOP 1 ~list RIGHT; BRPOP ~list 1; MSET ~w1 9 ~w2 8
    ZADD ~z 1 a 2 b; ZUNIONSTORE ~sum 2 ~z ~z; BZPOPMIN ~sum 1; BZMPOP 1 1 ~sum MAX; RENAME ~z ~y; OBJECT ENCODING ~y
    XADD ~log 1-1 f v; XGROUP CREATE ~log g 0; XREAD STREAMS ~log 0; XREADGROUP GROUP g c STREAMS ~log >
    EVAL return(redis.call('GET',KEYS[1])..ARGV[1]) 1 ~w1 x; KEYS ~li*; SET ~big {"x" * 40_000}; STRLEN ~big"""
COMMANDS = [part.split() for part in LINES.replace("~", "{t}").replace("\n", ";").split(";")]


def in_session(redis, commands):
    with redis.session() as own:
        own.call("WATCH", "{t}list")
        return [own.call(*argv) for argv in [["MULTI"], *commands, ["EXEC"], ["BLPOP", "{t}list", 1]]]


@pytest.mark.parametrize("scheme", ["redis", "redis-cluster"])
def test_commands_see_only_their_own_keys(real_port, tmp_path, scheme):
    with ExitStack() as stack:
        commands = [
            *COMMANDS,
            ["SORT", "{t}list", "BY", "{t}w*", "GET", "#", "GET", "{t}w*"],
            ["SCAN", 0, "MATCH", "*y", "COUNT", 99],
        ]
        if scheme == "redis-cluster":
            real_port, commands = stack.enter_context(cluster(tmp_path, 30_000, replicas=0)).members[0].port, COMMANDS
        alone = {"BRPOP", "BZPOPMIN", "BZMPOP", *(["KEYS"] if scheme == "redis-cluster" else [])}
        for protocol in 2, 3:
            url = f"{scheme}://127.0.0.1:{real_port}?protocol={protocol}"
            plain, prefixed = (stack.enter_context(blocking.connect(one)) for one in (url, f"{url}&key_prefix={quote(PREFIX)}"))
            for run in (
                lambda redis, each: [redis.call(*argv) for argv in each],
                lambda redis, each: redis.pipeline(each, transaction=False),
                lambda redis, each: redis.transaction(argv for argv in each if argv[0] not in alone),
                lambda redis, each: in_session(redis, [argv for argv in each if argv[0] not in alone & {"KEYS"}]),
            ):
                plain.call("FLUSHALL")
                expected, keys = run(plain, commands), set(plain.scan_iter())
                assert (run(prefixed, commands), set(prefixed.scan_iter(count=2))) == (expected, keys)
                assert set(plain.scan_iter()) == keys | {PREFIX + key for key in keys}
            assert prefixed.register_script("return KEYS[1]")(keys=["k"]) == PREFIX + "k"


@pytest.mark.parametrize("argv", [["JSON.GET", "k"], ["RANDOMKEY"]])
def test_a_command_with_unknown_keys_is_refused(port, argv):
    with blocking.connect(f"redis://127.0.0.1:{port}?keyPrefix=p") as redis, pytest.raises(ClientError, match="key_prefix"):
        redis.call(*argv)
