"""The credential provider of both drivers, while ``ACL SETUSER`` rotates a password."""

from __future__ import annotations

import asyncio
import threading

import pytest
from driver_fixtures import connect_fixture, server_fixture  # noqa: F401
from drivers import in_child
from quorate import aio, blocking
from quorate._drivers.connection import Connection
from quorate._drivers.provider import ProviderCalls
from quorate.client import ClientError, Credentials
from sentinels import eventually


class Vault:
    """A provider for the user ``app``."""

    def __init__(self, server, lifetime=None):
        self.server, self.lifetime, self.calls, self.version = server, lifetime, 0, 0
        self.rotate()

    def rotate(self):
        self.version += 1
        rules = ["on", "resetpass", f">secret-{self.version}", "~*", "&*", "+@all"]
        assert self.server.call("ACL", "SETUSER", "app", *rules) == b"OK"

    def __call__(self):
        self.calls += 1
        # Only the first answer names the user.
        return Credentials(f"secret-{self.version}", "app" if self.calls == 1 else None, self.lifetime)


def test_a_refused_password_is_asked_for_again(connect, server):
    vault = Vault(server)
    redis = connect(server.url, credentials=vault)
    assert vault.calls == 0
    assert (redis.call("ACL", "WHOAMI"), redis.call("BLPOP", "empty", 0.01), vault.calls) == ("app", None, 1)
    vault.rotate()
    server.call("CLIENT", "KILL", "USER", "app")
    assert (redis.get("k"), redis.call("ACL", "WHOAMI"), vault.calls) == (None, "app", 2)


def test_a_plain_password(connect, server):
    server.call("CONFIG", "SET", "requirepass", "secret")
    assert connect(server.url, credentials=lambda: "secret").call("PING") == "PONG"
    with pytest.raises(ClientError, match="WRONGPASS") as raised:
        connect(server.url, credentials=lambda: "old-secret").call("PING")
    assert raised.value.code == "refused"


def test_an_idle_client_renews_before_the_lifetime_ends(connect, server):
    vault = Vault(server, lifetime=0.15)
    redis = connect(server.url, credentials=vault)
    connection = redis.call("CLIENT", "ID")
    server.call("ACL", "SETUSER", "app", ">secret-2")
    vault.version = 2
    eventually("it has logged in again", lambda: "cmd=auth" in server.call("CLIENT", "LIST", "ID", connection).decode())
    assert redis.call("CLIENT", "ID") == connection


def test_a_provider_that_hangs_stalls_no_open_connection(connect, server):
    vault, is_asked, release = Vault(server, lifetime=0.1), threading.Event(), threading.Event()

    def provide():
        if vault.calls:
            is_asked.set()
            release.wait()
        return vault()

    redis = connect(server.url, credentials=provide)
    try:
        redis.call("PING")
        is_asked.wait()
        assert [redis.call("INCR", "n") for _ in range(3)] == [1, 2, 3]
        with pytest.raises(ClientError, match="no answer from the credential provider within 100 ms"):
            connect(f"{server.url}?connect_timeout_ms=100", credentials=provide).call("PING")
        redis.close()
    finally:
        release.set()


def test_hung_calls_are_limited_and_a_late_answer_replaces_no_newer_one():
    calls = ProviderCalls()
    assert [calls.start() for _ in range(9)] == [*range(1, 9), None]
    assert not calls.finish(1, OSError())
    assert calls.finish(3, Credentials("newer"))
    assert not calls.finish(2, Credentials("older"))
    assert calls.finish(calls.start(), OSError())


def test_a_failure_is_chained_and_leaks_no_secret(connect, server):
    answers, events = [failure := PermissionError("the token hunter2 has expired")], []

    def provide():
        if isinstance(answers[0], Exception):
            raise answers[0]
        return answers[0]

    redis = connect(server.url, credentials=provide)
    redis.add_listener(events.append, level="warning")
    with pytest.raises(ClientError) as raised:
        redis.call("PING")
    cause = "the credential provider failed: PermissionError was raised"
    assert (str(raised.value), raised.value.__cause__) == (f"127.0.0.1:{server.port} cannot be reached: {cause}", failure)
    assert str(eventually("there is an event", lambda: events)[0]) == cause

    answers[0] = ("app", "hunter2")
    with pytest.raises(ClientError, match="TypeError was raised") as raised:
        redis.call("PING")
    assert str(raised.value.__cause__) == "a credential provider must return str or Credentials, not tuple"
    assert "hunter2" not in repr([raised.value, events])

    answers[0] = Vault(server)()
    assert redis.call("ACL", "WHOAMI") == "app"


def test_invalid_providers(connect, server):
    with pytest.raises(TypeError, match="credentials must be a function"):
        connect(server.url, credentials="secret")
    with pytest.raises(ClientError, match="contradicts the credential provider"):
        connect(server.url.replace("//", "//:secret@"), credentials=lambda: "secret")


def test_async_providers_and_a_new_event_loop(server):
    vault = Vault(server)

    async def provide():
        await asyncio.sleep(0)
        return vault()

    class Provider:
        async def __call__(self):
            return await provide()

    for provider in (provide, Provider()):
        with pytest.raises(TypeError, match=r"needs quorate\.aio"):
            blocking.connect(server.url, credentials=provider)
    for provider in (provide, Provider(), lambda: provide()):
        vault.calls, redis = 0, aio.connect(server.url, credentials=provider)
        for calls in (1, 2):
            assert (asyncio.run(redis.call("ACL", "WHOAMI")), vault.calls) == ("app", calls)
            vault.rotate()
        asyncio.run(redis.aclose())


def test_closing_cancels_an_async_provider(server):
    async def main():
        is_asked, is_cancelled = asyncio.Event(), asyncio.Event()

        async def provide():
            try:
                is_asked.set()
                await asyncio.Future()
            finally:
                is_cancelled.set()

        async with aio.connect(server.url, credentials=provide) as redis:
            call = asyncio.ensure_future(redis.call("PING"))
            await is_asked.wait()
            await redis.destroy()
        assert is_cancelled.is_set()
        with pytest.raises(ClientError, match="was closed"):
            await call

    asyncio.run(main())


@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_the_provider_survives_a_fork_and_an_interrupt(server, monkeypatch):
    def check():
        assert redis.call("ACL", "WHOAMI") == "app"

    def interrupt(*_):
        monkeypatch.undo()
        raise RuntimeError("interrupted")

    vault = Vault(server)
    with blocking.connect(server.url, credentials=vault) as redis:
        check()
        vault.rotate()
        in_child(check)
        monkeypatch.setattr(Connection, "write_one", interrupt)
        # The I/O thread turns the exception into an error of the call.
        with pytest.raises((RuntimeError, ClientError)):
            redis.call("PING")
        check()
        assert (vault.calls, redis.stats().replies) == (2, 2)
