"""Opens each client of the `client` suite with its fastest settings, behind one interface."""

from __future__ import annotations

import os
import ssl
from collections.abc import Callable
from contextlib import AsyncExitStack, ExitStack
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Literal

import glide
import glide_sync
import redis
import redis.asyncio
from quorate import aio, blocking

HOST = "127.0.0.1"
PIPELINE = 100
REDIS_PY = "redis-py 8.2 with hiredis 3.5"
GLIDE = "valkey-glide 2.6"


@dataclass(frozen=True)
class Setup:
    """The server of a workload, and how it is used."""

    server: Literal["plain", "tls", "cluster"] = "plain"
    callers: int = 1
    is_text: bool = False
    is_large: bool = False

    @property
    def port(self) -> int:
        names = {"plain": "QUORATE_REDIS_PORT", "tls": "QUORATE_TLS_PORT", "cluster": "QUORATE_CLUSTER_PORT"}
        return int(os.environ[names[self.server]])

    def tls_context(self) -> ssl.SSLContext | None:
        return ssl.create_default_context(cafile=os.environ["QUORATE_TLS_CA"]) if self.server == "tls" else None


@dataclass(frozen=True)
class Commands:
    """A client's methods. Each takes a key, and `set` also a value."""

    get: Callable[..., Any]
    set: Callable[..., Any]
    hgetall: Callable[..., Any]
    lrange: Callable[..., Any]
    pipeline: Callable[..., Any]


def quorate_aio(setup: Setup, stack: AsyncExitStack) -> Commands:
    client = aio.connect(**_quorate_options(setup))
    stack.push_async_callback(client.aclose)
    return _commands(client, client.pipeline, lambda batch: batch.execute())


def quorate_blocking(setup: Setup, stack: ExitStack) -> Commands:
    client = stack.enter_context(blocking.connect(**_quorate_options(setup)))
    return _commands(client, client.pipeline, lambda batch: batch.execute())


async def redis_py_aio(setup: Setup, stack: AsyncExitStack) -> Commands:
    connect: Any = redis.asyncio.RedisCluster if setup.server == "cluster" else redis.asyncio.Redis
    client = await stack.enter_async_context(connect(**_redis_py_options(setup)))
    return _commands(client, partial(client.pipeline, transaction=False), lambda batch: batch.execute())


def redis_py_blocking(setup: Setup, stack: ExitStack) -> Commands:
    connect: Any = redis.RedisCluster if setup.server == "cluster" else redis.Redis
    client = stack.enter_context(connect(**_redis_py_options(setup)))
    return _commands(client, partial(client.pipeline, transaction=False), lambda batch: batch.execute())


async def glide_aio(setup: Setup, stack: AsyncExitStack) -> Commands:
    client = await _create_glide(glide, setup)
    stack.push_async_callback(client.close)
    commands = _commands(client, partial(glide.Batch, is_atomic=False), partial(client.exec, raise_on_error=True))

    def decoded(command: Callable[..., Any], decode: Callable[[Any], object]) -> Callable[..., Any]:
        async def call(key: str) -> object:
            return decode(await command(key))

        return call

    return _as_text(commands, decoded) if setup.is_text else commands


def glide_blocking(setup: Setup, stack: ExitStack) -> Commands:
    client = _create_glide(glide_sync, setup)
    stack.callback(client.close)
    commands = _commands(client, partial(glide_sync.Batch, is_atomic=False), partial(client.exec, raise_on_error=True))
    return _as_text(commands, lambda command, decode: lambda key: decode(command(key))) if setup.is_text else commands


def _commands(client: Any, new_batch: Callable[[], Any], execute: Callable[[Any], Any]) -> Commands:
    def pipeline(key: str) -> Any:
        batch = new_batch()
        for _ in range(PIPELINE):
            batch.get(key)
        return execute(batch)

    return Commands(client.get, client.set, client.hgetall, lambda key: client.lrange(key, 0, -1), pipeline)


def _as_text(commands: Commands, decoded: Callable[..., Callable[..., Any]]) -> Commands:
    """Decodes Glide's replies, which are always `bytes`."""

    def items(reply: list[bytes]) -> list[str]:
        return list(map(bytes.decode, reply))

    return Commands(
        decoded(commands.get, bytes.decode),
        commands.set,
        decoded(commands.hgetall, lambda reply: {field.decode(): value.decode() for field, value in reply.items()}),
        decoded(commands.lrange, items),
        decoded(commands.pipeline, items),
    )


def _quorate_options(setup: Setup) -> dict[str, Any]:
    scheme = "redis-cluster" if setup.server == "cluster" else "redis"
    return {
        "url": f"{scheme}://{HOST}:{setup.port}",
        "encoding": "utf-8" if setup.is_text else None,
        "tls": setup.tls_context(),
    }


def _redis_py_options(setup: Setup) -> dict[str, Any]:
    options: dict[str, Any] = {
        "host": HOST,
        "port": setup.port,
        "decode_responses": setup.is_text,
        "max_connections": setup.callers + 10,
        # With RESP3, hiredis builds a hash's `dict`.
        "protocol": 3,
        "legacy_responses": False,
        # A timeout costs a timer or a system call for each read and write.
        "socket_timeout": None,
    }
    if setup.is_large:
        options["socket_read_size"] = 1 << 20
    if setup.server == "tls":
        options |= {"ssl": True, "ssl_ca_certs": os.environ["QUORATE_TLS_CA"]}
    if setup.server != "cluster":
        options["single_connection_client"] = setup.callers == 1
    return options


def _create_glide(package: Any, setup: Setup) -> Any:
    kind = "GlideClusterClient" if setup.server == "cluster" else "GlideClient"
    options: dict[str, Any] = {"request_timeout": 10_000}
    if setup.callers > 100:
        options["inflight_requests_limit"] = 2 * setup.callers
    if setup.server == "tls":
        tls = package.TlsAdvancedConfiguration(root_pem_cacerts=Path(os.environ["QUORATE_TLS_CA"]).read_bytes())
        options |= {"use_tls": True, "advanced_config": package.AdvancedGlideClientConfiguration(tls_config=tls)}
    config = getattr(package, f"{kind}Configuration")([package.NodeAddress(HOST, setup.port)], **options)
    return getattr(package, kind).create(config)
