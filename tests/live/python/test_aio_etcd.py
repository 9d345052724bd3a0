"""`quorate.aio.Etcd` at a real etcd: locks that are handed on, leaders, and watches that miss nothing."""

from __future__ import annotations

import asyncio
import gc
import signal
import socket
import ssl
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest
from etcd import Etcd as Server
from etcd import program
from members import certificate
from quorate import aio
from quorate.revision import PutRequest, RevisionError, Store
from quorate.revision.cluster import EtcdConnectionError
from quorate.revision.gateway import serve
from sentinels import eventually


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


def test_basic_calls_locks_and_connection_errors(etcd: Server) -> None:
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
        asyncio.run(aio.Etcd("http://127.0.0.1:1", timeout=1).get("a"))
    with pytest.raises(ValueError, match="https://"):
        aio.Etcd("etcd://localhost")


def test_lock_is_exclusive_among_tasks_and_etcdctl(etcd: Server) -> None:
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


def test_lock_with_a_revoked_lease_raises_session_expired(etcd: Server) -> None:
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


def test_watch_sees_each_change_of_an_election(etcd: Server) -> None:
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


def test_namespaces_leases_and_fenced_transactions(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        team = client.namespace("team/")
        async with team.lease(ttl=10) as lease:
            await team.put(b"\xff", b"\x00" * 1_000_000, lease=lease.id)
            assert [(kv.key, len(kv.value), kv.lease) for kv in await team.get_prefix("")] == [(b"\xff", 1_000_000, lease.id)]
        assert (await client.get(b"team/\xff"), lease.is_held, (await lease.lost()).code) == (None, False, "closed")
        async with team.lock("jobs") as lock:
            assert (await team.txn([lock.condition], [PutRequest("work", "1")])).succeeded
            assert (await client.call("/v3/kv/txn", {"compare": [lock.guard]}))["succeeded"]
        assert not (await team.txn([lock.condition], [PutRequest("work", "2")])).succeeded
        assert (await client.get("team/work"), await team.delete("", prefix=True)) == (b"1", 1)
        with pytest.raises(RevisionError) as refused:
            await team.put("a", "", lease=5)
        assert (refused.value.code, refused.value.grpc_code) == ("lease_not_found", 5)

    run(etcd, story)


def test_transactions_observers_and_workers(etcd: Server) -> None:
    async def append(transaction: aio.Transaction) -> int:
        value, others = await asyncio.gather(transaction.get("log"), transaction.get_prefix("none/"))
        transaction.put("log", (value or b"") + b"x")
        return len(value or b"") + len(others)

    async def story(client: aio.Etcd) -> None:
        assert sorted(await asyncio.gather(*(client.stm(append) for _ in range(8)))) == list(range(8))
        leaders = client.observe("chair")
        assert await anext(leaders) is None
        async with client.lead("chair", "one"):
            assert (await anext(leaders)).value == b"one"
        assert await anext(leaders) is None
        async with client.worker("ids") as first, client.worker("ids") as second:
            ids = [await worker.next_id() for _ in range(5_000) for worker in (first, second)]
            assert (first.number, second.number, len(set(ids))) == (0, 1, 10_000)

    run(etcd, story)


def test_lock_expires_while_the_event_loop_is_blocked(etcd: Server) -> None:
    async def story(client: aio.Etcd) -> None:
        async with client.lock("blocked", ttl=4) as lock:
            time.sleep(3)
            assert not lock.is_held

    with pytest.raises(RevisionError, match="expired"):
        run(etcd, story)


def test_closed_watches_and_clients_leave_no_sockets_or_keys(etcd: Server) -> None:
    def sockets() -> int:
        gc.collect()
        return sum(
            type(one) is socket.socket and one.family == socket.AF_INET and one.fileno() >= 0 for one in gc.get_objects()
        )

    before = sockets()

    async def story(client: aio.Etcd) -> None:
        for _ in range(50):
            changes = client.watch("quiet")
            await anext(changes)
            await changes.aclose()
        await asyncio.to_thread(eventually, "the watches end", lambda: etcd.metric("etcd_debugging_mvcc_watcher_total") == 0)
        async with aio.Etcd(f"http://127.0.0.1:{etcd.port}") as other:
            holding = other.lock("closed")
            lock = await holding.__aenter__()
            waiting = asyncio.ensure_future(other.lock("closed").__aenter__())
            while len(await client.get_prefix("closed/")) < 2:
                await asyncio.sleep(0.01)
        assert (await client.get_prefix("closed/"), lock.is_held) == ([], False)
        for ended in (waiting, holding.__aexit__(None, None, None), other.get("a")):
            with pytest.raises(RevisionError, match="closed"):
                await ended

    run(etcd, story)
    eventually("a dropped client's sockets close", lambda: sockets() <= before)


def test_a_client_serves_one_event_loop_after_another(etcd: Server) -> None:
    client = aio.Etcd(f"http://127.0.0.1:{etcd.port}")
    asyncio.run(client.put("loops", "1"))
    assert asyncio.run(client.get("loops")) == b"1"


def test_certificates_are_checked_and_presented_also_by_the_proxy(tmp_path: Path) -> None:
    for name in ("ca", "server", "client"):
        certificate(tmp_path, name)
    server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tmp_path / "ca.crt")
    server.verify_mode = ssl.CERT_REQUIRED
    server.load_cert_chain(tmp_path / "server.crt", tmp_path / "server.key")
    tls = ssl.create_default_context(cafile=tmp_path / "ca.crt")
    tls.load_cert_chain(tmp_path / "client.crt", tmp_path / "client.key")
    paths = set()

    async def copy(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
        with closing(sink):
            while data := await source.read(1 << 16):
                paths.update(data.split()[1:2] if data.startswith(b"POST") else [])
                sink.write(data.replace(b"POST /prefix/", b"POST /"))

    async def main() -> None:
        async def terminate(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            inner_reader, inner_writer = await asyncio.open_connection("127.0.0.1", int(store.rpartition(":")[2]))
            await asyncio.gather(copy(reader, inner_writer), copy(inner_reader, writer), return_exceptions=True)

        async with serve(Store()) as store, await asyncio.start_server(terminate, "127.0.0.1", 0, ssl=server) as listener:
            url = f"https://127.0.0.1:{listener.sockets[0].getsockname()[1]}/prefix/"
            with pytest.raises(EtcdConnectionError, match="certificate verify failed") as rejected:
                await aio.Etcd(url).lock("jobs").__aenter__()
            assert rejected.value.code == "connection_rejected"
            async with aio.Etcd(url, tls=tls) as direct, serve([url], tls=tls) as proxy, aio.Etcd(proxy) as proxied:
                await direct.put("a", "1")
                assert await proxied.get("a") == b"1"
            while len(asyncio.all_tasks()) > 2:
                await asyncio.sleep(0.01)

    asyncio.run(asyncio.wait_for(main(), 60))
    assert paths == {b"/prefix/v3/kv/range", b"/prefix/v3/kv/put"}


def test_a_cancelled_wait_does_not_wait_for_a_frozen_member(tmp_path: Path) -> None:
    async def main() -> None:
        client = aio.Etcd(f"http://127.0.0.1:{server.port}", timeout=600)
        holding = client.lock("jobs")
        await holding.__aenter__()
        waiting = asyncio.ensure_future(client.lock("jobs").__aenter__())
        while len(await client.get_prefix("jobs/")) < 2:
            await asyncio.sleep(0.01)
        server.process.send_signal(signal.SIGSTOP)
        waiting.cancel()
        await asyncio.wait([waiting], timeout=30)
        assert waiting.cancelled()
        server.process.send_signal(signal.SIGCONT)
        await holding.__aexit__(None, None, None)
        while await client.get_prefix("jobs/"):
            await asyncio.sleep(0.01)

    with closing(Server(tmp_path)) as server:
        asyncio.run(asyncio.wait_for(main(), 55))


def test_a_forked_child_leaves_its_parents_lock_alone(etcd: Server) -> None:
    program = """if True:
        import asyncio, os, sys
        from quorate.aio import Etcd

        async def main(etcd):
            async with etcd.lock("forked") as lock:
                if os.fork() == 0:
                    print(lock.is_held, flush=True)
                    sys.exit()
                os.wait()
                print(len(await etcd.get_prefix("forked/")))

        asyncio.run(main(Etcd(sys.argv[1])))"""
    ran = subprocess.run([sys.executable, "-c", program, f"http://127.0.0.1:{etcd.port}"], capture_output=True, timeout=60)
    assert ran.stdout.split() == [b"False", b"1"], ran.stderr
