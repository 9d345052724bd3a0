"""`transaction(function, *keys)` retries after a change of a watched key, and after a lost connection."""

import asyncio

import pytest
from driver_fixtures import server_fixture, start_fixture  # noqa: F401
from drivers import info
from quorate import aio, blocking


def disturbances(server):
    return [lambda: server.call("DECR", "stock"), lambda: server.call("CLIENT", "KILL", "TYPE", "normal"), lambda: None]


def test_a_function_runs_until_its_transaction_succeeds(server):
    server.call("SET", "stock", 10)
    left = disturbances(server)

    def buy(pipe):
        stock = int(pipe.get("stock"))
        left.pop(0)()
        pipe.ping()
        pipe.multi()
        pipe.set("stock", stock - 1).incr("sold")
        return stock

    with blocking.from_url(server.url) as redis:
        assert (redis.transaction(buy, "stock"), left, redis.get("stock")) == ([True, 1], [], b"8")
        left.append(lambda: None)
        assert redis.transaction(buy, "stock", value_from_callable=True) == 8
        with pytest.raises(IndexError):
            redis.transaction(buy, "stock")


def test_an_async_function_runs_until_its_transaction_succeeds(server):
    server.call("SET", "stock", 10)
    left = disturbances(server)

    async def buy(pipe):
        stock = int(await pipe.get("stock"))
        left.pop(0)()
        await pipe.ping()
        pipe.multi()
        pipe.set("stock", stock - 1)

    async def run():
        async with aio.connect(server.url) as redis:
            return await redis.transaction(buy, "stock"), await redis.get("stock")

    assert (asyncio.run(run()), left) == (([True], "8"), [])


def test_a_sessions_transaction_takes_two_round_trips(server):
    with blocking.connect(server.url) as redis, redis.session() as own:
        own.watch("order")
        batch = own.transaction()
        for number in range(100):
            batch.set(f"line:{number}", number)
        before = int(info(server, "total_reads_processed"))
        assert batch.execute() == [True] * 100
        assert int(info(server, "total_reads_processed")) - before < 10
        assert (own.wait(0, 1), redis.pipeline(transaction=False).incr("n").wait(0, 1).execute()) == (0, [1, 0])


def test_closing_delivers_accepted_writes_and_drops_endless_calls(server):
    async def run():
        async with aio.connect(server.url) as redis:
            server.call("CLIENT", "PAUSE", 500, "WRITE")
            writes = [asyncio.create_task(redis.incr("n")) for _ in range(100)]
            endless = asyncio.create_task(redis.blpop("jobs", 0))
        with pytest.raises(aio.ClientError, match="closed"):
            await endless
        return await asyncio.gather(*writes)

    assert asyncio.run(run()) == list(range(1, 101))
