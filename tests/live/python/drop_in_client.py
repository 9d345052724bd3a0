"""Prints what a client returns, with the drop-in or without: `drop_in_client.py PACKAGE PORT PROTOCOL ours|theirs`."""

import asyncio
import importlib
import sys

from quorate.compat import hiredis

package, port, protocol, parser = sys.argv[1:]
if parser == "ours":
    hiredis.install()
else:
    sys.modules["hiredis"] = sys.modules["libvalkey"] = None
library = importlib.import_module(package)
options = {"host": "127.0.0.1", "port": int(port), "decode_responses": True, "encoding_errors": "replace"}
if not library.__version__.startswith("4."):
    options["protocol"] = int(protocol)
KEY = f"quorate:live:drop-in:{package}"
CALLS = [
    ("set", KEY, "v€" * 50_000),
    ("get", KEY),
    ("mget", [KEY + ":none", KEY + ":none"]),
    # Both fields decode to the same text.
    ("hset", KEY + ":h", None, None, {b"\xff": 1, "name": "x", b"\xfe": 2}),
    ("hgetall", KEY + ":h"),
    ("sadd", KEY + ":s", "a"),
    ("smembers", KEY + ":s"),
    ("zadd", KEY + ":z", {"a": 1.5}),
    ("zscore", KEY + ":z", "a"),
    ("eval", "return {1, 'two', {3}, false}", 0),
    ("delete", KEY, KEY + ":h", KEY + ":s", KEY + ":z"),
]


def check_parser(client):
    [connection] = client.connection_pool._available_connections
    assert isinstance(getattr(connection._parser, "_reader", None), hiredis.Reader) == (parser == "ours")
    assert hiredis.is_active() == (parser == "ours")


def blocking():
    client = library.Redis(**options)
    results = [getattr(client, name)(*arguments) for name, *arguments in CALLS]
    check_parser(client)
    pipeline = client.pipeline().set(KEY, "text").incr(KEY).delete(KEY)
    results.append([type(result).__name__ for result in pipeline.execute(raise_on_error=False)])
    with client.pubsub() as pubsub:
        pubsub.subscribe(KEY)
        results.append(pubsub.get_message(timeout=30))
        client.publish(KEY, "hello")
        results.append(pubsub.get_message(timeout=30))
    return results


async def with_asyncio():
    async with importlib.import_module(f"{package}.asyncio").Redis(**options) as client:
        results = [await getattr(client, name)(*arguments) for name, *arguments in CALLS]
        check_parser(client)
        return results


print(library.__version__)
for result in blocking() + asyncio.run(with_asyncio()):
    print(ascii(result))
