"""The command methods of `quorate.aio` and `quorate.blocking` give redis-py's results, and leave the same data."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import re
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import redis as redis_py
from clusters import cluster
from command_cases import CASES, Case
from drivers import Synchronous, failing_on_hang
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.resp import ReplyError
from sentinels import Process, free_port, redis_server

pytestmark = pytest.mark.filterwarnings("ignore:Call to deprecated:DeprecationWarning")

ROOT = Path(__file__).parents[3]
DATA = [line.split() for line in (ROOT / "tests/live/command-data.txt").read_text().splitlines()]
TABLE = (ROOT / "xtask/commands.txt").read_text().partition("\n[commands]\n")[2]
METHODS = set(re.findall(r"(?m)^\w+", TABLE))
ITERATORS = {name for name in METHODS if name.endswith("_iter")}
# Times to live, in units that are long enough for two runs to agree.
EXPIRIES = """
local found = {}
for _, key in ipairs({'text', 'brief', 'new'}) do
    local seconds = redis.call('TTL', key)
    table.insert(found, seconds > 1e6 and redis.call('EXPIRETIME', key) or math.floor((seconds + 100) / 200))
end
return found
"""


@pytest.fixture(scope="module")
def servers(port: int, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[int, int]]:
    """The port of a server for each protocol. Each has a subscriber, for the pub/sub commands to count."""
    with contextlib.ExitStack() as stack:
        ports = {}
        for protocol, extra in ((2, ["--rename-command", "HELLO", ""]), (3, [])):
            folder, own = tmp_path_factory.mktemp("commands"), free_port()
            options = ["--port", str(own), "--bind", "127.0.0.1", "--dir", str(folder), "--enable-debug-command", "local"]
            stack.callback(Process(folder, "server", own, [redis_server(), *options, "--save", "", *extra]).kill)
            listener = stack.enter_context(blocking.connect(f"redis://127.0.0.1:{own}"))
            stack.enter_context(listener.subscribe("news", patterns=["jobs:*"], sharded=["shard"]))
            ports[protocol] = own
        yield ports


@pytest.fixture(params=["aio", "blocking"])
def driver(request: pytest.FixtureRequest) -> str:
    return request.param


@contextlib.contextmanager
def opened(driver: str, url: str, **options: Any) -> Iterator[Any]:
    if driver == "blocking":
        with failing_on_hang(), blocking.connect(url, **options) as client:
            yield client
        return
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    try:
        with failing_on_hang(), contextlib.closing(Synchronous(aio.connect(url, **options), loop)) as client:
            yield client
    finally:
        loop.call_soon_threadsafe(loop.stop)
        thread.join()
        loop.close()


@pytest.fixture
def redis(driver: str, servers: dict[int, int], protocol: int) -> Iterator[Any]:
    with opened(driver, f"redis://127.0.0.1:{servers[protocol]}") as client:
        client.pipeline(DATA)
        yield client


def outcomes(port: int, run: Any) -> list[Any]:
    """Runs each case on fresh data. Returns its result with exact types, and the data that it leaves."""
    found = []
    with blocking.connect(f"redis://127.0.0.1:{port}") as admin:
        has_field_expiry = admin.call("COMMAND", "INFO", "HEXPIRE") != [None]
        for case in CASES:
            if case.method in ("hexpire", "httl") and not has_field_expiry:
                continue
            assert not any(
                isinstance(reply, ReplyError) for reply in admin.pipeline(DATA, transaction=False, raise_on_error=False)
            )
            if case.method == "randomkey":
                admin.pipeline([["FLUSHALL"], ["SET", "only", 1]], transaction=False)
            found.append(
                (case, typed(run(case)), admin.pipeline([["DEBUG", "DIGEST"], ["EVAL", EXPIRIES, 0]], transaction=False))
            )
    return found


def typed(value: Any) -> Any:
    """Returns a form in which 1, 1.0 and True differ, and idle times do not."""
    if isinstance(value, dict):
        clocks = ("idle", "inactive", "time_since_delivered")
        return {key: type(item) if key in clocks else typed(item) for key, item in value.items()}
    return type(value), [typed(item) for item in value] if isinstance(value, list | tuple) else value


def invoke(target: Any, case: Case) -> Any:
    return getattr(target, case.method)(*case.arguments, **case.options)


def documented(case: Case, result: Any) -> Any:
    """Applies to redis-py's result the differences that docs/clients/migrating.md lists."""
    if case.method == "hrandfield" and case.options:
        return list(zip(result[::2], result[1::2], strict=True))
    if case.method in ("zrandmember", "zdiff") and case.arguments[-1] is True:
        return list(zip(result[::2], map(float, result[1::2]), strict=True))
    return result


@pytest.fixture(scope="module", params=["utf-8", None])
def expected(request: pytest.FixtureRequest, servers: dict[int, int]) -> tuple[str | None, list[Any]]:
    with redis_py.Redis("127.0.0.1", servers[3], protocol=2, decode_responses=bool(request.param)) as peer:
        return request.param, outcomes(servers[3], lambda case: documented(case, invoke(peer, case)))


@pytest.mark.parametrize("form", ["client", "session", "pipeline", "transaction", "session transaction"])
def test_results_and_data_are_those_of_redis_py(
    driver: str, servers: dict[int, int], protocol: int, expected: tuple[str | None, list[Any]], form: str
) -> None:
    encoding, wanted = expected
    with opened(driver, f"redis://127.0.0.1:{servers[protocol]}", encoding=encoding) as redis, redis.session() as own:
        assert isinstance(redis.call("CONFIG", "GET", "port"), dict) == (protocol == 3)
        run = {
            "client": lambda case: invoke(redis, case),
            "session": lambda case: invoke(own, case),
            "pipeline": lambda case: invoke(redis.pipeline(transaction=False), case).execute()[0],
            "transaction": lambda case: invoke(redis.transaction(), case).execute()[0],
            "session transaction": lambda case: invoke(own.transaction(), case).execute()[0],
        }[form]

        def run_where_it_can_wait(case: Case) -> Any:
            try:
                return run(case)
            except ClientError as error:
                if "transaction" not in form or "does not wait" not in str(error):
                    raise
                return invoke(redis, case)

        found = outcomes(servers[protocol], run_where_it_can_wait)
    assert [(ours, theirs) for ours, theirs in zip(found, wanted, strict=True) if ours != theirs] == []


def test_every_method_of_the_table_is_called() -> None:
    assert {case.method for case in CASES} == METHODS - ITERATORS
    assert set(SCANS) == ITERATORS


@pytest.mark.parametrize("name", sorted(METHODS))
def test_parameters_are_those_of_redis_py(name: str) -> None:
    ours, theirs = (list(inspect.signature(getattr(of, name)).parameters.values()) for of in (blocking.Redis, redis_py.Redis))
    own_names = {"key": "name", "keys": "names"} if name in ("get", "set", "delete") else {}
    for index, parameter in enumerate(ours):
        is_named = parameter.kind is parameter.KEYWORD_ONLY
        other = next(one for one in theirs if one.name == parameter.name) if is_named else theirs[index]
        assert (own_names.get(parameter.name, parameter.name), parameter.default) == (other.name, other.default)


def test_a_client_of_connect_takes_its_own_argument_names(redis: Any) -> None:
    assert redis.set(name="lease", value=1, ex=1000.5) is True
    assert 900_000 < redis.pttl("lease") <= 1_000_500
    assert redis.get(name="lease") == "1"
    assert redis.pipeline([], transaction=False) == []
    [one, error] = redis.transaction(commands=[["HEXISTS", "hash", "a"], ["INCR", "hash"]], raise_on_error=False)
    assert (typed(one), error.code) == ((int, 1), "WRONGTYPE")


@pytest.mark.parametrize("form", ["pipeline", "transaction"])
def test_a_batch_keeps_its_order_reports_errors_and_is_reusable(redis: Any, form: str) -> None:
    batch = getattr(redis, form)()
    assert batch.execute() == []
    assert batch.hgetall("field").call("ECHO", "x").zscore("zset", "b").execute() == [{"a": "1"}, "x", 2.5]
    with pytest.raises(ReplyError, match="WRONGTYPE"):
        batch.hgetall("text").incr("number").execute()
    error, number = batch.hgetall("text").incr("number").execute(raise_on_error=False)
    assert (error.code, number) == ("WRONGTYPE", 12)


def test_a_with_block_drops_the_commands_that_it_did_not_execute(servers: dict[int, int]) -> None:
    url = f"redis://127.0.0.1:{servers[3]}"

    async def run() -> list[Any]:
        async with aio.connect(url) as redis:
            async with redis.pipeline(transaction=False) as batch:
                batch.incr("number")
            return await batch.execute()

    assert asyncio.run(run()) == []
    with blocking.connect(url) as redis:
        with redis.pipeline(transaction=False) as batch:
            batch.incr("number")
        assert batch.execute() == []


def test_only_a_transaction_sends_multi(redis: Any) -> None:
    redis.call("CONFIG", "RESETSTAT")
    redis.pipeline(transaction=False).incr("number").execute()
    assert "cmdstat_multi" not in str(redis.call("INFO", "commandstats"))
    redis.transaction().incr("number").execute()
    assert "cmdstat_multi" in str(redis.call("INFO", "commandstats"))


def test_a_session_refuses_methods_after_multi(redis: Any) -> None:
    with redis.session() as own:
        own.call(b"multi")
        for refused in (lambda: own.incr("number"), lambda: own.transaction().incr("number").execute()):
            with pytest.raises(ClientError, match="QUEUED"):
                refused()
        assert own.call("INCR", "number") == "QUEUED"
        assert own.call("EXEC") == [11]
        with pytest.raises(ReplyError):
            own.call("MULTI", "wrong")
        assert own.get("number") == "11"


def test_a_concurrent_call_does_not_join_a_sessions_transaction(servers: dict[int, int]) -> None:
    async def run() -> None:
        async with aio.connect(f"redis://127.0.0.1:{servers[3]}") as redis, redis.session() as own:
            calls = own.transaction().call("SET", "number", 1).execute(), own.call("INCR", "number")
            assert await asyncio.gather(*calls) == [["OK"], 2]

    asyncio.run(run())


@pytest.mark.parametrize("patience", [0.1, None], ids=["cancelled", "timed out"])
def test_no_command_joins_an_interrupted_transaction(servers: dict[int, int], patience: float | None) -> None:
    url = f"redis://127.0.0.1:{servers[3]}"

    async def run() -> None:
        async with aio.connect(url) as admin, aio.connect(f"{url}?timeout_ms=1000") as redis, redis.session() as own:
            await own.set("number", 1)
            await admin.call("CLIENT", "PAUSE", 2500)
            with pytest.raises((TimeoutError, ClientError)):
                await asyncio.wait_for(own.transaction().incr("number").execute(), patience)
            await admin.ping()
            with contextlib.suppress(ClientError):
                assert await own.call("INCR", "number") != "QUEUED"
            with pytest.raises((ClientError, ReplyError)):
                await own.call("EXEC")

    asyncio.run(run())


def test_a_sessions_transaction_obeys_watch_and_is_discarded_after_an_error(redis: Any) -> None:
    with redis.session() as own:
        own.call("WATCH", "number")
        redis.incr("number")
        assert own.transaction().set("number", 0).execute() is None
        for command, error in ((["GET"], ReplyError), (["GET", None], TypeError)):
            with pytest.raises(error):
                own.transaction().set("number", 0).call(*command).execute()
            assert own.get("number") == "11"


def test_wrong_arguments_are_refused_before_anything_is_sent(redis: Any) -> None:
    before = redis.call("DEBUG", "DIGEST")
    for target in (redis, redis.pipeline(transaction=False)):
        for error, method, arguments, options in [
            (TypeError, "get", ["text", 1], {}),
            (TypeError, "set", ["text", 1], {"ttl": 5}),
            (TypeError, "set", ["text", 1], {"ex": "5"}),
            (TypeError, "mset", [["text", 1]], {}),
            (ClientError, "set", ["text", 1], {"nx": True, "xx": True}),
            (ClientError, "set", ["text", 1], {"ex": 5, "keepttl": True}),
            (ClientError, "expire", ["text", 1], {"gt": True, "lt": True}),
            (ClientError, "hset", ["hash", "c"], {}),
            (ClientError, "hset", ["hash"], {"items": ["c"]}),
            (ClientError, "hset", ["hash"], {"mapping": {}}),
            (ClientError, "zrangebyscore", ["zset", 0, 1], {"num": 1}),
            (ClientError, "zrangebyscore", ["zset", 0, 1], {"start": 1}),
            (ClientError, "zrandmember", ["zset"], {"withscores": True}),
            (ClientError, "sintercard", [1, ["set", "others"]], {}),
            (ClientError, "xtrim", ["stream"], {"maxlen": 1, "minid": 1}),
            (ClientError, "xadd", ["stream", {"a": 1}], {"limit": 1}),
        ]:
            with pytest.raises(error) as caught:
                getattr(target, method)(*arguments, **options)
            assert error is TypeError or caught.value.code == "invalid_argument"
    assert redis.call("DEBUG", "DIGEST") == before


NAMES = [f"item:{number}" for number in range(700)]
SCANS = {
    "scan_iter": ((), NAMES),
    "hscan_iter": (("big hash",), [(name, "x") for name in NAMES]),
    "sscan_iter": (("big set",), NAMES),
    "zscan_iter": (("big zset",), [(name, 1.5) for name in NAMES]),
}


def check_iterators(url: str) -> None:
    async def collect(method: str, arguments: tuple[str, ...]) -> set[Any]:
        async with aio.connect(url) as redis:
            return {item async for item in getattr(redis, method)(*arguments, match="item:*", count=20)}

    with failing_on_hang(), blocking.connect(url) as redis:
        batch = redis.pipeline(transaction=False)
        for name in [*NAMES, "unmatched"]:
            batch.set(name, "x").hset("big hash", name, "x").sadd("big set", name).zadd("big zset", {name: 1.5})
        batch.execute()
        for method, (arguments, items) in SCANS.items():
            assert set(getattr(redis, method)(*arguments, match="item:*", count=20)) == set(items)
            assert asyncio.run(collect(method, arguments)) == set(items)
        assert redis.mget("item:1", "missing", "item:2") == ["x", None, "x"]
        assert redis.pubsub_numsub("missing") == [("missing", 0)]
        assert set(redis.scan_iter("big*", _type="hash")) == {"big hash"}


def test_iterators_return_every_item(servers: dict[int, int], protocol: int) -> None:
    check_iterators(f"redis://127.0.0.1:{servers[protocol]}")


def test_an_async_iterator_goes_on_after_a_cancelled_read(servers: dict[int, int], protocol: int) -> None:
    async def main() -> None:
        async with aio.connect(f"redis://127.0.0.1:{servers[protocol]}") as redis:
            await redis.sadd("resumed", "a", "b")
            members = redis.sscan_iter("resumed")
            read = asyncio.ensure_future(anext(members))
            await asyncio.sleep(0)
            assert read.cancel()
            await asyncio.wait([read])
            assert {member async for member in members} == {"a", "b"}

    asyncio.run(main())


def test_iterators_and_server_methods_cover_a_whole_cluster(port: int, tmp_path: Path) -> None:
    with cluster(tmp_path, 30_000, replicas=0) as group:
        url = f"redis-cluster://127.0.0.1:{group.members[0].port}"
        check_iterators(url)
        for driver in ("aio", "blocking"):
            with opened(driver, url) as redis:
                ports = {node: fields["tcp_port"] for node, fields in redis.info("server").items()}
                assert ports == {f"127.0.0.1:{member.port}": member.port for member in group.members}
                sha = redis.script_load("return KEYS[1]")
                for key in "abc":
                    with redis.lock(key, 60):
                        assert redis.evalsha(sha, 1, key) == key
                assert (redis.ping(), redis.flushdb(), redis.dbsize()) == (True, True, 0)


def test_an_iterator_passes_on_a_cursor_of_64_bits() -> None:
    class Paged(blocking.Redis):
        def call(self, *argv: str | bytes | float) -> Any:
            return {0: [b"18446744073709551615", []], 2**64 - 1: [b"0", [b"last"]]}[argv[1]]

    with Paged(f"redis://127.0.0.1:{free_port()}") as redis:
        assert list(redis.scan_iter()) == [b"last"]
