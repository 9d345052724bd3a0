"""The asyncio client on ports that speak one protocol, behind a name, with many watches, and on many event loops."""

import asyncio
import socket
import subprocess
import sys
from contextlib import closing

import pytest
from etcd import Etcd as Server
from members import Relay, shut_down
from quorate.aio import Etcd
from quorate.revision import PutRequest, RevisionError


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
    async with asyncio.timeout(100), Etcd(url, **options).namespace(url) as etcd:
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


def test_watches_share_connections_up_to_the_servers_limit_of_streams(relay):
    opened = []
    relay.cut(opened.append)
    asyncio.run(watch_keys(relay.url, 1_000))
    assert 5 <= len(opened) < 100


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
