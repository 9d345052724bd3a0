"""`quorate.aio.Etcd` at a real etcd: locks that are handed on, leaders, and watches that miss nothing."""

from __future__ import annotations

import asyncio
import subprocess
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest
from etcd import Etcd as Server
from etcd import program
from quorate import aio
from quorate.revision import RevisionError


@pytest.fixture(scope="module")
def etcd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    etcd = Server(tmp_path_factory.mktemp("etcd"))
    yield etcd
    etcd.close()


def run(server: Server, story: Callable[[aio.Etcd], Awaitable[None]]) -> None:
    async def main() -> None:
        async with asyncio.timeout(60):
            # The first does not answer.
            await story(aio.Etcd("http://127.0.0.1:1", f"http://127.0.0.1:{server.port}"))

    asyncio.run(main())


def test_a_response_that_is_not_json_is_a_revision_error(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        with pytest.raises(RevisionError, match="Not Found"):
            await client.call("/v3/nope", {})

    run(etcd, story)


def test_a_wrong_password_fails_at_once_with_its_cause(tmp_path: Path) -> None:
    async def story(admin: aio.Etcd) -> None:
        right, wrong = (aio.Etcd(f"http://127.0.0.1:{server.port}", user="root", password=word) for word in ("right", "wrong"))
        # Until authentication is enabled, any password works.
        await wrong.call("/v3/auth/user/add", {"name": "root", "password": "right"})
        await admin.call("/v3/auth/user/grant", {"user": "root", "role": "root"})
        await admin.call("/v3/auth/enable", {})
        assert await right.get("a") is None
        for attempt in (lambda: wrong.get("a"), wrong.lock("jobs").__aenter__, wrong.watch("a").__anext__):
            with pytest.raises(RevisionError, match="invalid user ID or password"):
                await attempt()

    with closing(Server(tmp_path)) as server:
        run(server, story)


def test_first_lines(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        await client.put("a", "caf\u00e9")
        assert await client.get("a") == "caf\u00e9".encode()
        assert await client.delete("a") == 1
        assert await client.get("a") is None
        assert (await client.call("/v3/maintenance/status", {}))["version"]
        with pytest.raises(RevisionError, match="not found"):
            await client.call("/v3/lease/revoke", {"ID": 5})
        async with aio.lock(f"http://127.0.0.1:{etcd.port}", "jobs") as lock:
            assert lock.token > 0

    run(etcd, story)
    with pytest.raises(ConnectionError, match=r"127\.0\.0\.1:1"):
        asyncio.run(aio.Etcd("http://127.0.0.1:1").get("a"))
    with pytest.raises(ValueError, match="https://"):
        aio.Etcd("etcd://localhost")


def test_one_at_a_time_holds_a_lock_beside_etcds_own_client(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        inside, tokens = 0, []

        async def work() -> None:
            nonlocal inside
            async with client.lock("jobs") as lock:
                inside += 1
                assert (inside, lock.is_held) == (1, True)
                tokens.append(lock.token)
                await asyncio.sleep(0.02)
                inside -= 1

        command = [program("etcdctl"), f"--endpoints=127.0.0.1:{etcd.port}", "lock", "jobs", "echo", "ours"]
        theirs = asyncio.to_thread(subprocess.check_output, command)
        *_, said = await asyncio.gather(*(work() for _ in range(5)), theirs)
        assert said == b"ours\n"
        assert tokens == sorted(set(tokens))

        # Who gives up while they wait leaves the queue.
        async with client.lock("jobs"):
            waiting = asyncio.ensure_future(work())
            await asyncio.sleep(0.2)
            waiting.cancel()
            with pytest.raises(asyncio.CancelledError):
                await waiting
        await work()

    run(etcd, story)


def test_a_lock_that_was_lost_is_told(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        async def lose() -> None:
            async with client.lock("lost", ttl=6) as lock:
                etcd.ask("/v3/lease/revoke", ID=int(lock.key.split(b"/")[1], 16))
                while lock.is_held:
                    await asyncio.sleep(0.05)

        with pytest.raises(RevisionError) as told:
            await lose()
        assert told.value.code == "session_expired"

    run(etcd, story)


def test_leaders_and_watches(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        seen = []

        async def look() -> None:
            async for change in client.watch("votes/", prefix=True):
                seen.extend((event.type, event.kv.value) for event in change.events)
                if len(seen) == 4:
                    return

        watching = asyncio.ensure_future(look())
        async with client.lead("votes", "ada") as leader:
            while not seen:
                await asyncio.sleep(0.01)
            await leader.proclaim("bob")
            assert leader.is_leader
        async with client.lead("votes", "eve"):
            await watching
        assert seen == [("PUT", b"ada"), ("PUT", b"bob"), ("DELETE", b""), ("PUT", b"eve")]

    run(etcd, story)
