"""A typed program that uses the Redis client. `test_typing.py` has it checked, but not run."""

from __future__ import annotations

from typing import Any, Literal, assert_never, assert_type

from quorate import aio, blocking, client


def drive(machine: client.Client) -> None:
    """A match on the outputs can be exhaustive."""
    for output in machine.drain_all():
        match output:
            case client.Connect(link, (host, port), tls):
                assert_type((link, host, port, tls), tuple[int, str, int, bool])
            case client.Send() | client.Close() | client.Done() | client.Failed() | client.Message():
                pass
            case client.Interrupted() | client.Invalidated() | client.Monitored() | client.Ended():
                pass
            case client.Event() | client.CredentialsNeeded():
                pass
            case _:
                assert_never(output)


async def provide() -> client.Credentials:
    return client.Credentials("token", lifetime=60)


async def operate() -> None:
    redis = aio.connect(credentials=provide, address_map=lambda address: ("localhost", address.port))
    redis.add_listener(lambda event: assert_type(event.kind, client.EventKind), level="info")
    assert_type(redis.stats().in_flight, int)
    assert_type(await redis.call_on_each("primaries", "PING"), dict[str, Any])
    script = redis.register_script("return 1")
    await script.read_only(keys=["key"])
    assert_type(script(client=redis.pipeline()), aio.Batch[list[Any]])
    async with redis.subscribe() as messages:
        await messages.subscribe("news")
        assert_type(await messages.get(timeout=0), client.Message | None)
    blocking.connect(credentials=provide)  # type: ignore[arg-type]
    await redis.nodes("masters")  # type: ignore[arg-type]


async def data_follows_the_handle(unknown: blocking.Redis) -> None:
    with blocking.connect() as text, text.session() as own, text.subscribe("news") as messages:
        text.get("a").decode()  # type: ignore[union-attr]
        assert_type(own.hgetall("a"), dict[str, str])
        assert_type(next(messages).payload, str)
    async with aio.connect(encoding=None) as binary, binary.subscribe("news") as subscription:
        assert_type(await binary.smembers("a"), set[bytes])
        async for message in subscription:
            assert_type(message.payload, bytes)
    assert_type(await aio.Redis.from_url("redis://").get(name="a"), bytes | None)
    ported = blocking.from_url("redis://", decode_responses=True)
    assert_type(ported.set("a", 1), Literal[True] | None)
    assert_type(ported.get("a"), str | None)
    assert_type(unknown.keys(), list[Any])
    await data_follows_the_handle(ported)
