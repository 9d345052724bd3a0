"""The asyncio client on ports that speak one protocol, behind a name, with many watches, and on many event loops."""

import asyncio
import socket
import subprocess
import sys
import threading
import time
import uuid
from contextlib import closing, suppress

import pytest
from etcd import Etcd as Server
from members import Relay, shut_down
from quorate import blocking
from quorate.aio import Etcd
from quorate.revision import LeaseKeepAliveRequest, PutRequest, RevisionError
from sentinels import eventually, free_port


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with closing(Server(tmp_path_factory.mktemp("etcd"), "--max-concurrent-streams=200")) as server:
        yield server


@pytest.fixture
def relay(server):
    relay = Relay(server.port)
    with relay.listener:
        yield relay
        shut_down(relay.listener)


async def watch_keys(url, count, **options):
    """Watches keys, and checks that each gets its change."""
    async with asyncio.timeout(100), Etcd(url, **options).namespace(uuid.uuid4().hex) as etcd:
        watches = [etcd.watch(f"k{number}") for number in range(count)]
        await asyncio.gather(*map(anext, watches))
        for first in range(0, count, 100):
            await etcd.txn([], [PutRequest(f"k{number}") for number in range(first, first + 100)])
        for number, change in enumerate(await asyncio.gather(*map(anext, watches))):
            assert change.events[0].kv.key == b"k%d" % number
        assert (await etcd.call("/v3/maintenance/status", {}))["version"]


@pytest.mark.parametrize("refused", [b"PRI", b"POST"])
def test_a_port_with_one_protocol_needs_no_setting(relay, refused):
    relay.cut(lambda first: first.startswith(refused))
    asyncio.run(watch_keys(relay.url, 3))


def test_a_client_starts_with_grpc():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        etcd = Etcd(f"http://127.0.0.1:{listener.getsockname()[1]}")

        def read_first_bytes():
            with listener.accept()[0] as connection:
                return connection.recv(3)

        async def main():
            call = asyncio.create_task(etcd.get("k"))
            first = await asyncio.to_thread(read_first_bytes)
            call.cancel()
            return first

        assert asyncio.run(main()) == b"PRI"


def test_a_port_that_ignores_grpc_serves_calls_with_a_short_timeout(relay):
    async def main():
        async with asyncio.timeout(60), Etcd(relay.url, timeout=1) as etcd:
            # On a busy machine, any one call may be late.
            while True:
                with suppress(RevisionError):
                    return await etcd.get("missing")

    ended = threading.Event()
    relay.cut(lambda first: first.startswith(b"PRI") and ended.wait())
    try:
        assert asyncio.run(main()) is None
    finally:
        ended.set()


@pytest.mark.parametrize("protocol", ["auto", "json"])
def test_no_write_is_the_first_request_of_its_connection(relay, protocol):
    async def write():
        async with Etcd(relay.url, protocol=protocol) as etcd:
            await asyncio.gather(*(etcd.call("/v3/kv/put", {"key": "aw=="}) for _ in range(100)))

    opened = []
    relay.cut(opened.append)
    asyncio.run(write())
    assert {b"/kv/put" in first for first in opened} == {False}


def test_json_on_a_grpc_port_names_the_remedy(relay):
    relay.cut(lambda first: first.startswith(b"POST"))
    with pytest.raises(RevisionError, match="listen-client-http-urls"):
        asyncio.run(Etcd(relay.url, protocol="json", timeout=2).get("a"))


def test_watches_share_one_connection_beyond_the_servers_limit_of_streams(relay):
    def count_connections():
        opened = []
        relay.cut(opened.append)
        asyncio.run(watch_keys(relay.url, 1_000))
        assert sum(first.startswith(b"PRI") for first in opened) <= 3
        assert not any(b"/v3/watch" in first for first in opened)
        return len(opened)

    # A slow first check opens two more, and may let the first reads take the gateway.
    assert any(count_connections() <= 3 for _ in range(5))


def test_json_watches_that_run_out_of_files_fail(server):
    program = """if True:
        import asyncio, resource, sys
        from quorate.aio import Etcd

        async def follow(watch):
            async for _ in watch: pass

        async def main(etcd):
            resource.setrlimit(resource.RLIMIT_NOFILE, (40, 40))
            watches = {watch: asyncio.create_task(follow(watch)) for watch in map(etcd.watch, ["k"] * 100)}
            while not all(watch.is_live or task.done() for watch, task in watches.items()):
                await asyncio.sleep(0.05)
            print(*{str(task.exception()) for task in watches.values() if task.done()})

        asyncio.run(main(Etcd(sys.argv[1], protocol="json")))"""
    output = subprocess.check_output([sys.executable, "-c", program, f"http://127.0.0.1:{server.port}"], text=True, timeout=60)
    assert "Too many open files; without gRPC each watch takes a connection" in output


def test_host_name_is_resolved_again_when_its_address_stops_responding(server, relay, monkeypatch):
    resolve, ports = socket.getaddrinfo, [relay.listener.getsockname()[1]]

    def lookup(host, port, *rest, **options):
        return [resolve("127.0.0.1", one, *rest, **options)[0] for one in (ports if host == "etcd.test" else [port])]

    async def main():
        async with Etcd("http://etcd.test") as etcd:
            await etcd.put("named", "1")
            relay.delay = 30
            ports.append(server.port)
            assert await etcd.get("named") == b"1"

    monkeypatch.setattr(socket, "getaddrinfo", lookup)
    asyncio.run(main())


def test_event_loops_share_one_login(server):
    etcd = Etcd(f"http://127.0.0.1:{server.port}", user="app")
    for _ in range(10):
        asyncio.run(etcd.get("a"))
    assert server.metric('grpc_server_started_total{grpc_method="Authenticate"') == 1


def test_a_cancelled_read_ends_neither_a_watch_nor_its_pages(relay):
    async def main():
        async with asyncio.timeout(100), Etcd(relay.url).namespace("cancelled/") as etcd:
            await etcd.txn([], [PutRequest("a"), PutRequest("b")])
            watch, pages = etcd.watch("c"), etcd.pages("", size=1)
            await anext(watch)
            for source in (watch, pages):
                read = asyncio.ensure_future(anext(source))
                await asyncio.sleep(0)
                assert read.cancel()
                await asyncio.wait([read])
            assert [page[0].key async for page in pages] == [b"a", b"b"]
            revision = await etcd.put("c", "")
            assert (await anext(watch)).revision == revision

    asyncio.run(main())


def test_a_call_on_the_blocking_clients_own_thread_fails_at_once(server):
    errors = []

    def finalize():
        try:
            etcd.get("k")
        except RevisionError as error:
            errors.append(error.code)
        etcd.close()

    etcd = blocking.Etcd(f"http://127.0.0.1:{server.port}")
    etcd._thread().post(finalize)
    eventually("the client has closed", lambda: not etcd._thread()._is_running())
    assert errors == ["invalid_argument"]


@pytest.fixture
def grpc_proxy(server, tmp_path):
    address = f"127.0.0.1:{free_port()}"
    options = [f"--endpoints=127.0.0.1:{server.port}", f"--listen-addr={address}", f"--advertise-client-url={address}"]
    with subprocess.Popen(
        ["etcd", "grpc-proxy", "start", *options, f"--data-dir={tmp_path}"], stderr=subprocess.DEVNULL
    ) as proxy:
        command = ["etcdctl", "--endpoints", address, "get", "k"]
        eventually("the proxy serves", lambda: subprocess.run(command, capture_output=True, check=False).returncode == 0)
        yield f"http://{address}"
        proxy.kill()


def test_watches_and_keep_alives_work_behind_etcds_proxy(grpc_proxy):
    async def renew():
        async with Etcd(grpc_proxy) as etcd:
            for lease in (71, 72):
                await etcd.call("/v3/lease/grant", {"ID": lease, "TTL": 60})
            assert (await etcd.request(LeaseKeepAliveRequest(71))).TTL == 60
            assert (await etcd.call("/v3/lease/keepalive", {"ID": 72}))["result"]["TTL"] == "60"

    asyncio.run(watch_keys(grpc_proxy, 200))
    asyncio.run(renew())


def test_watches_that_are_far_behind_skip_nothing_behind_etcds_proxy(grpc_proxy):
    """etcd sends 1,000 revisions at a time, and the proxy then merges their watch into a current one."""

    async def read(watch, end):
        revisions = []
        while end not in revisions:
            revisions.append((await anext(watch)).revision)
        await watch.aclose()
        return revisions

    async def main():
        async with asyncio.timeout(100), Etcd(grpc_proxy, timeout=60).namespace("behind/") as etcd:
            current = etcd.watch("k")
            await anext(current)
            written = sorted(await asyncio.gather(*(etcd.put("k", "") for _ in range(2_100))))
            for skips in ([0], [0, 500], [0, 999]):
                watches = [etcd.watch("k", start_revision=written[skip]) for skip in skips]
                firsts = await asyncio.gather(*map(anext, watches))
                written.append(await etcd.put("k", ""))
                rests = await asyncio.gather(*(read(watch, written[-1]) for watch in watches))
                for skip, first, rest in zip(skips, firsts, rests, strict=True):
                    assert [first.revision, *rest] == written[skip:]

    asyncio.run(main())


def test_a_write_that_etcds_proxy_cannot_forward_is_too_large(grpc_proxy):
    with pytest.raises(RevisionError) as caught:
        asyncio.run(Etcd(grpc_proxy, timeout=60).put("large", bytes(3 << 20)))
    assert caught.value.code == "request_too_large"


def test_a_quiet_watch_asks_for_progress(server, monkeypatch):
    clock, skipped = time.clock_gettime_ns, [0]
    monkeypatch.setattr(time, "clock_gettime_ns", lambda kind: clock(kind) + skipped[0])

    async def main():
        async with asyncio.timeout(100), Etcd(f"http://127.0.0.1:{server.port}") as etcd:
            watch = etcd.watch("quiet")
            await anext(watch)
            # etcd 3.5 answers no progress request until a new watch has caught up, which takes up to 100 ms.
            while not watch.is_live or server.metric("etcd_debugging_mvcc_slow_watcher_total"):
                await asyncio.sleep(0.01)
            # The first request also opens a stream that checks the order of the answers.
            for answers in (2, 1, 1, 1):
                before = server.metric(sent := 'grpc_server_msg_sent_total{grpc_method="Watch"')
                skipped[0] += 61 * 10**9
                etcd._drivers.current().tick()
                while server.metric(sent) < before + answers:
                    await asyncio.sleep(0.01)
                await etcd.put("other", "")
            revision = await etcd.put("quiet", "")
            assert (await anext(watch)).revision == revision

    asyncio.run(main())


def test_the_change_to_json_is_logged(relay, caplog):
    relay.cut(lambda first: first.startswith(b"PRI"))
    with caplog.at_level("INFO", "quorate"):
        asyncio.run(watch_keys(relay.url, 1))
    assert [message for message in caplog.messages if "using the JSON gateway" in message]


@pytest.mark.parametrize(("is_goaway", "code", "count"), [(True, "permission_denied", 2), (False, "unknown_outcome", 1)])
def test_a_write_is_resent_above_a_goaway_but_not_after_a_refused_stream(is_goaway, code, count):
    """HAProxy also refuses streams that it has forwarded."""
    fields = [(b":status", b"200"), (b"grpc-status", b"7"), (b"grpc-message", b"etcdserver: permission denied")]
    denied, puts = b"".join(b"\0%c%b%c%b" % (len(name), name, len(value), value) for name, value in fields), []

    def frame(kind, flags, stream, payload=b""):
        return len(payload).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + payload

    async def serve(reader, writer):
        with closing(writer), suppress(asyncio.IncompleteReadError, ConnectionError):
            await reader.readexactly(24)
            writer.write(frame(4, 0, 0))
            while head := await reader.readexactly(9):
                stream, payload = int.from_bytes(head[5:]), await reader.readexactly(int.from_bytes(head[:3]))
                puts.extend([stream] * (b"value" in payload))
                if b"value" in payload and len(puts) == 1:
                    goaway = frame(7, 0, 0, (stream - 2).to_bytes(4) + bytes(4))
                    writer.write(goaway if is_goaway else frame(3, 0, stream, (7).to_bytes(4)))
                elif head[3] == 0:
                    writer.write(frame(1, 5, stream, denied))

    async def main():
        async with (
            await asyncio.start_server(serve, "127.0.0.1", 0) as proxy,
            Etcd(f"http://127.0.0.1:{proxy.sockets[0].getsockname()[1]}") as etcd,
        ):
            with pytest.raises(RevisionError) as caught:
                await etcd.put("k", "value")
            assert (caught.value.code, len(puts)) == (code, count)

    asyncio.run(main())
