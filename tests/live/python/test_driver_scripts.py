"""Script objects of both drivers. `test_driver_failovers` takes them through failovers."""

from __future__ import annotations

import pytest
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import info, unwrapped
from quorate import aio, blocking
from quorate.resp import ReplyError

ADD = "return redis.call('INCRBY', KEYS[1], ARGV[1]) -- é"


def calls(server, command):
    return int((info(server, f"cmdstat_{command}") or "calls=0").split(",")[0].removeprefix("calls="))


def test_the_source_is_sent_only_to_a_server_that_lacks_it(connect, server):
    add = connect(server.url).register_script(ADD)
    assert [add(keys=["n"], args=[2]), add(["n"], iter([2]))] == [2, 4]
    assert (calls(server, "eval"), server.call("SCRIPT", "EXISTS", add.sha)) == (1, [1])
    server.call("SCRIPT", "FLUSH")
    assert [add(keys=["n"], args=[2]) for _ in range(2)] == [6, 8]
    assert (calls(server, "eval"), calls(server, "evalsha")) == (2, 4)


def test_read_only(connect, server):
    redis = connect(server.url)
    assert redis.register_script(b"return 7").read_only() == 7
    assert (calls(server, "evalsha_ro"), calls(server, "eval_ro")) == (1, 1)
    with pytest.raises(ReplyError, match="read-only"):
        redis.register_script(ADD).read_only(keys=["n"], args=[1])


def test_script_runs_on_a_given_batch_session_or_client(connect, server):
    redis = connect(server.url)
    add = redis.register_script(ADD)
    for batch, expected in [(redis.pipeline(transaction=False), [1, "1"]), (redis.transaction(), [2, "2"])]:
        assert unwrapped(add(keys=["n"], args=[1], client=batch)) is unwrapped(batch)
        assert batch.get("n").execute() == expected
    with redis.session() as session:
        assert add(keys=["n"], args=[1], client=session) == 3
    assert (calls(server, "eval"), calls(server, "evalsha")) == (3, 0)
    assert add(keys=["n"], args=[1], client=connect(f"{server.url}/1")) == 1
    assert calls(server, "evalsha") == 1


def test_invalid_arguments(connect, server):
    redis = connect(server.url)
    other = (aio if isinstance(redis, blocking.Redis) else blocking).connect(server.url)
    with pytest.raises(TypeError, match="a script must be str or bytes"):
        redis.register_script(None)
    for name, value in [("keys", "key"), ("args", b"value"), ("client", "pipe"), ("client", other)]:
        with pytest.raises(TypeError, match=f"{name} must be"):
            redis.register_script(ADD)(**{name: value})
