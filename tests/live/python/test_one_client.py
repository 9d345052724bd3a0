"""`connect` and `from_url` give one client, which asks the server about commands that it does not know."""

import asyncio

import pytest
from quorate import aio, blocking
from sentinels import Server, free_port


@pytest.fixture
def url(tmp_path):
    server = Server(tmp_path, free_port())
    yield f"redis://127.0.0.1:{server.port}"
    server.kill()


@pytest.mark.parametrize("make", [lambda url: blocking.connect(url, encoding=None), blocking.from_url])
def test_a_method_means_the_same_however_the_client_was_made(url, make):
    with make(url) as redis:
        assert type(redis) is blocking.Redis
        assert (redis.set(name="k", value=1), redis.get(name="k"), redis.mget([])) == (True, b"1", [])
        with pytest.raises(blocking.ReplyError, match="EXECABORT"):
            redis.pipeline().incr("k").call("GET").execute()
        with pytest.raises(blocking.ReplyError, match="WRONGTYPE"):
            redis.pipeline([["INCR", "k"], ["LPOP", "k"]])
        with pytest.raises(blocking.ClientError, match="does not wait"):
            redis.pipeline().blpop("jobs", 0).execute()
        assert redis.pipeline([["INCR", "k"], ["WAIT", 0, 1]]) == [3, 0]


def test_a_batch_sends_a_script_once(url):
    with blocking.connect(url) as redis:
        add = redis.register_script("return redis.call('INCR', KEYS[1])" + "\n-- padding" * 1_000)
        for transaction in False, True:
            batch, before = redis.pipeline(transaction), redis.info("stats")["total_net_input_bytes"]
            redis.call("SCRIPT", "FLUSH")
            for _ in range(100):
                add(keys=[str(transaction)], client=batch)
            assert batch.execute() == list(range(1, 101))
            assert redis.info("stats")["total_net_input_bytes"] - before < 25_000


def test_commands_keep_their_order_while_the_server_is_asked_about_one(url):
    async def main():
        async with aio.connect(url) as redis:
            calls = [redis.rpush("list", 1), redis.call("NOSUCH"), redis.rpush("list", 2), redis.call("LLEN")]
            return await asyncio.gather(*calls, return_exceptions=True)

    one, unknown, two, short = asyncio.run(main())
    assert (one, two, "unknown command" in str(unknown), "wrong number" in str(short)) == (1, 2, True, True)


def test_a_reader_that_is_too_far_behind_gets_one_error_at_the_gap(url):
    with blocking.connect(url) as redis, redis.subscribe("burst") as messages:
        for _ in range(14):
            redis.call("EVAL", "for i = 1, 10 do redis.call('PUBLISH', 'burst', string.rep('x', 2^20)) end", 0)
            messages.subscribe("other")  # The confirmation follows the messages.
        with pytest.raises(blocking.ClientError, match="dropped"):
            next(messages)
        assert len([*iter(lambda: messages.get(0), None)]) == 140 - messages.missed < 140
