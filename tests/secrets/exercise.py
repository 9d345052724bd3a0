"""Prints all that Python's clients, machines and simulated servers show of a program with a password."""

import asyncio
import contextlib
import json
import logging
import os
import traceback

from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor
from quorate import Error, aio, blocking, client, replication, sentinel, telemetry
from quorate.cluster import operation
from quorate.revision import Store
from quorate.revision.cluster import ClusterClient
from quorate.revision.gateway import Gateway
from quorate.testing import Servers

SECRET, REDIS, ETCD, CLOSED = (os.environ[name] for name in ("SECRET", "REDIS", "ETCD", "CLOSED"))
COMMANDS = [line.replace("SECRET", SECRET).split() for line in os.environ["COMMAND_LINES"].splitlines()]
URLS = [
    f"redis://:{SECRET}@{REDIS}",
    f"redis://nobody:{SECRET}@{REDIS}",
    f"redis://:{SECRET}@{CLOSED}?timeout_ms=100",
    f"redis://:{SECRET}@127.0.0.1:port",
    f"redis://{REDIS}?pasword={SECRET}",
    *(f"redis://{REDIS}{typo}password={SECRET}" for typo in ("&", "/0&", "?db=1?", "?db=0;", "?reads=any;", "?x;")),
    f"redis://127.0.0.1&password={SECRET}",
    f"redis-cluster://:{SECRET}@{REDIS}?timeout_ms=100",
    f"redis-sentinel://:{SECRET}@{REDIS}?master=m&sentinel_password={SECRET}&timeout_ms=100",
]
LOGINS = [(ETCD, "root"), (ETCD, "nobody"), (CLOSED, "root"), (f"root:{SECRET}@{ETCD}", "root")]
NEW_USER = ("/v3/auth/user/add", {"name": "root", "password": SECRET})

logging.basicConfig(level=logging.DEBUG)
tracers = TracerProvider()
tracers.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter()))


def show(*objects):
    for shown in objects:
        print(shown, repr(shown))


@contextlib.contextmanager
def errors_shown():
    try:
        yield
    except (AssertionError, Error) as error:
        print(getattr(error, "code", ""), repr(error), vars(error), *traceback.format_exception(error))


async def settled(result):
    return await result if hasattr(result, "__await__") else result


def observed(made):
    telemetry.instrument(made, tracer_provider=tracers)
    made.add_listener(show, level="debug")
    return made


async def clients(module):
    for url in URLS:
        with errors_shown():
            redis = observed(module.connect(url))
            for command in COMMANDS:
                with errors_shown():
                    await settled(redis.call(*command))
            with errors_shown():
                await settled(redis.transaction(COMMANDS))
            redis.login(SECRET, username="nobody")
            show(redis, redis.stats(), redis.pipeline().call(*COMMANDS[0]))
            await settled(redis.aclose() if module is aio else redis.close())
    for address, user in LOGINS:
        for protocol in ("grpc", "json"):
            with errors_shown():
                etcd = observed(module.Etcd(f"http://{address}", user=user, password=SECRET, timeout=1, protocol=protocol))
                with errors_shown():
                    await settled(etcd.call(*NEW_USER))
                await settled(etcd.login(SECRET))
                show(etcd, etcd.stats())
                await settled(etcd.close())


def drive(machine, connected=None):
    """Shows a machine and its outputs, until it waits for an answer."""
    while outputs := machine.drain_all() if isinstance(machine, client.Client) else machine.drain():
        show(machine, *outputs)
        for output in outputs:
            if connected and type(output).__name__ == "Connect":
                connected(output)


def machines():
    show(client.Credentials(SECRET))
    with errors_shown():
        blocking.Etcd(f"http://{ETCD}", user="root", password=SECRET + "\udc80")
    for url in URLS[0], URLS[-1]:
        redis = client.Client(url)
        redis.submit(COMMANDS[0], 0)
        drive(redis, lambda output, redis=redis: redis.connected(output.link, 0))

    check = operation.Operation([REDIS], operation.Check(), 0, password=SECRET)
    drive(check)

    config = replication.Config(primary_password=SECRET)
    replica = replication.Server(config, 0)
    replica.replicate_from("127.0.0.1", 1, 0)
    drive(replica, lambda output: replica.connected(output.attempt, 0))
    replica.received(1, b"+PONG\r\n", 0)
    drive(replica)

    master = sentinel.MasterConfig("m", "127.0.0.1", 1, quorum=1, auth_pass=SECRET)
    settings = sentinel.Config(id="a" * 40, seed=1, masters=[master], requirepass=SECRET, sentinel_pass=SECRET)
    watcher = sentinel.Sentinel(settings, lines=[], now=0)
    watcher.tick(100)
    drive(watcher, lambda output: watcher.connected(output.link))
    show(config, settings, watcher.status())
    for line in f"sentinel auth-pass other {SECRET}", f'requirepass "{SECRET}', f"user bob >{SECRET} ?":
        with errors_shown():
            sentinel.Sentinel(settings, lines=[line], now=0)

    etcd = ClusterClient([f"http://{ETCD}"], user="root", password=SECRET)
    etcd.call_raw(NEW_USER[0], json.dumps(NEW_USER[1]), now=0)
    show(etcd, *etcd.drain())
    gateway = Gateway.of_store(Store(), "http://127.0.0.1")
    body = f'{{"name": "root", "password": "{SECRET}", "bad"}}'
    gateway.received(gateway.accept(), f"POST {NEW_USER[0]} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode(), 0)
    show(gateway, *gateway.drain())


def recordings():
    with (
        errors_shown(),
        Servers("sentinel", password=SECRET, sentinel_password=SECRET, users=[f"app on >{SECRET} +@all"]) as servers,
    ):
        with blocking.connect(servers.url) as redis:
            for command in COMMANDS:
                with errors_shown():
                    redis.call(*command)
        show(servers, servers.world, servers.world.view(), servers.world.to_script())
        raise AssertionError("the test failed")
    with errors_shown(), Servers("etcd") as servers:
        for protocol in ("grpc", "json"):
            with errors_shown(), blocking.Etcd(servers.url, user="root", password=SECRET, protocol=protocol) as etcd:
                etcd.call(*NEW_USER)
        raise AssertionError("the test failed")


asyncio.run(clients(aio))
asyncio.run(clients(blocking))
machines()
recordings()
