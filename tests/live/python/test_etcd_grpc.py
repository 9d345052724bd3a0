"""gRPC of the store, the proxy and the simulated cluster. A real etcd judges the responses, and grpcio is the client."""

import contextlib
import http.client
import os
import random
import signal
import subprocess
import time
from functools import partial

import grpc
import pytest
import requests
from etcd import Etcd, program
from etcd_grpc import Connection, decode
from quorate.revision import Store
from quorate.sim import World
from quorate.testing import Servers
from sentinels import PATIENCE, eventually, free_port
from test_etcd_gateway import gateway

SEEDS = int(os.environ.get("QUORATE_SEEDS", 1))
KEYS = ["a", "ab", "b", "c", "d", b"\0", b"\xff", ""]
MEGABYTE = bytes(1 << 20)


@pytest.fixture
def real(tmp_path):
    with contextlib.closing(Etcd(tmp_path)) as etcd:
        yield etcd


@contextlib.contextmanager
def store_like(real):
    minor = requests.get(f"http://127.0.0.1:{real.port}/version", timeout=PATIENCE).json()["etcdserver"].split(".")[1]
    with gateway(f"--profile=v3_{minor}") as port:
        yield port


@pytest.fixture(params=["store", "proxy"])
def ours(request, real, tmp_path):
    """The port of a server that should answer like `real`."""
    if request.param == "store":
        with store_like(real) as port:
            yield port
    else:
        (tmp_path / "member").mkdir()
        with contextlib.closing(Etcd(tmp_path / "member")) as member, gateway(f"127.0.0.1:{member.port}") as port:
            yield port


@pytest.fixture(params=["store", "simulated"])
def in_memory(request):
    with gateway() if request.param == "store" else Servers("etcd") as server:
        yield getattr(server, "port", server)


def assert_same(session, ours, real):
    """Runs a generator of labelled responses on both servers."""
    with contextlib.closing(Connection(ours)) as one, contextlib.closing(Connection(real.port)) as other:
        pairs = list(zip(session(one), session(other), strict=True))
    different = [f"ours: {str(mine)[:600]}\netcd: {str(theirs)[:600]}" for mine, theirs in pairs if mine != theirs]
    assert not different, "\n\n".join(different[:8])
    return [response for (_, response), _ in pairs]


def random_request(choices, revision, empty_end):
    def some(fields):
        return {number: value for number, value in fields.items() if number == 1 or choices.random() < 0.25}

    def key():
        return choices.choice(KEYS)

    def end():
        return key() or empty_end

    def past():
        return choices.randint(-1, revision + 1)

    def get():
        filters = {number: past() for number in (4, 10, 11, 12, 13) if choices.random() < 0.3}
        return some({1: key(), 2: end(), 3: choices.randint(-1, 3), 5: choices.randint(0, 2), 8: 1, 9: 1, **filters})

    def put():
        return some({1: key(), 2: str(choices.random()), 3: choices.randint(1, 3), 4: 1, choices.choice([5, 6]): 1})

    def delete():
        return some({1: key(), 2: end(), 3: 1})

    def compare():
        target = choices.randint(0, 4)
        operand = {4 + target: key() if target == 3 else choices.randint(0, 3)}
        return {1: choices.randint(0, 3), 2: target, 3: key(), **operand, **some({64: end()})}

    def operation(depth):
        number, make = choices.choice([(1, get), (2, put), (3, delete), (4, lambda: txn(depth + 1))][: 4 - depth])
        return {number: make()}

    def txn(depth=0):
        operations = {number: [operation(depth) for _ in range(choices.randint(0, 2))] for number in (2, 3)}
        return {1: [compare() for _ in range(choices.randint(0, 2))], **operations}

    lease = choices.randint(1, 3)
    kinds = [
        (20, "KV/Range", get),
        (30, "KV/Put", put),
        (5, "KV/DeleteRange", delete),
        (30, "KV/Txn", txn),
        (2, "KV/Compact", lambda: {1: past(), 2: 1}),
        (4, "Lease/LeaseGrant", lambda: {1: 600, 2: lease}),
        (2, "Lease/LeaseRevoke", lambda: {1: lease}),
    ]
    _, method, make = choices.choices(kinds, [weight for weight, *_ in kinds])[0]
    return method, make()


@pytest.mark.parametrize("seed", range(SEEDS))
def test_random_requests_get_the_responses_of_etcd(seed, ours, real, request):
    # A proxy encodes each request again, which drops an empty end.
    empty_end = "" if request.node.callspec.params["ours"] == "store" else []

    def session(connection):
        choices, revision = random.Random(seed), 1
        for _ in range(600):
            call = random_request(choices, revision, empty_end)
            response = connection.call(*call)
            revision = response[1][0][0] if isinstance(response, dict) else revision
            yield call, response

    responses = assert_same(session, ours, real)
    assert len({response for response in responses if isinstance(response, tuple)}) >= 6, "few kinds of error were compared"


LEADER = {1: "e", 2: "e/1", 3: 4, 4: 1}
CALLS = [
    ("Lease/LeaseGrant", {1: 600, 2: 1}),
    ("Lease/LeaseGrant", {1: 1 << 40}),
    ("Lease/LeaseLeases", {}),
    ("Lease/LeaseTimeToLive", {1: 9, 2: 1}),
    ("Lock/Lock", {1: "l", 2: 1}),
    ("Lock/Lock", {1: "l", 2: 2}),
    ("Lock/Unlock", {1: "l/1"}),
    ("Election/Leader", {1: "e"}),
    ("Election/Campaign", {1: "e", 2: 1, 3: "one"}),
    ("Election/Proclaim", {1: LEADER, 2: "two"}),
    ("Election/Leader", {1: "e"}),
    ("Election/Resign", {1: LEADER}),
    ("Election/Proclaim", {1: LEADER}),
    ("Election/Resign", {}),
    ("KV/Put", {1: "k", 2: bytes((3 << 19) - 30)}),
    ("KV/Put", {1: "k", 2: bytes(3 << 19)}),
    ("KV/Put", {1: "k", 2: bytes(3 << 20)}),
    ("KV/Put", {1: "k", 99: "an unknown field"}),
    ("KV/Txn", {2: [{2: {1: str(key)}} for key in range(129)]}),
    ("KV/Txn", {2: {}}),
    ("KV/RangeStream", {}),
    ("Other/Range", {}),
    ("Maintenance/Alarm", {}),
    ("Maintenance/Defragment", {}),
    ("Maintenance/MoveLeader", {1: 5}),
    ("Cluster/MemberUpdate", {1: 5, 2: "http://127.0.0.1:1"}),
    ("Auth/Authenticate", {1: "root"}),
    ("Auth/AuthEnable", {}),
    ("Auth/UserAdd", {1: "root", 2: "r"}),
    ("Auth/UserGrantRole", {1: "root", 2: "root"}),
    ("Auth/UserAdd", {1: "ada", 2: "ä"}),
    ("Auth/UserAdd", {1: "by certificate", 3: {1: 1}}),
    ("Auth/RoleAdd", {1: "r"}),
    ("Auth/RoleGrantPermission", {1: "r", 2: {2: "a"}}),
    ("Auth/RoleGrantPermission", {1: "r", 2: {1: 2, 2: "b", 3: "c"}}),
    ("Auth/RoleRevokePermission", {1: "r", 2: "b"}),
    ("Auth/UserGrantRole", {1: "ada", 2: "r"}),
    ("Auth/UserList", {}),
    ("Auth/RoleList", {}),
    ("Auth/AuthEnable", {}),
    ("KV/Range", {1: "a"}),
    ("Auth/Authenticate", {1: "ada", 2: "wrong"}),
    ("Auth/Authenticate", {1: "ada", 2: "ä"}),
    ("KV/Range", {1: "a"}),
    ("KV/Put", {1: "a"}),
    ("Auth/RoleGet", {1: "r"}),
    ("Auth/UserGet", {1: "ada"}),
    ("Auth/UserList", {}),
    ("Auth/Authenticate", {1: "root", 2: "r"}),
    ("Auth/UserDelete", {1: "root"}),
    ("Auth/UserChangePassword", {1: "ada", 2: "b"}),
    ("Auth/UserRevokeRole", {1: "ada", 2: "r"}),
    ("Auth/RoleDelete", {1: "r"}),
    ("Auth/AuthDisable", {}),
]


def every_service(connection):
    for method, message in CALLS:
        response = connection.call(method, message)
        if method == "Auth/Authenticate" and isinstance(response, dict):
            connection.metadata["token"] = response.pop(2)[0].decode()
        yield method, response


def test_every_service_answers_like_etcd(ours, real):
    assert_same(every_service, ours, real)


def test_the_simulated_cluster_answers_like_the_store():
    with (
        Servers("etcd") as servers,
        gateway() as port,
        contextlib.closing(Connection(servers.port)) as member,
        contextlib.closing(Connection(port)) as store,
    ):
        assert list(every_service(member)) == list(every_service(store))


def streams(connection):
    connection.call("Lease/LeaseGrant", {1: 600, 2: 1})
    with contextlib.closing(connection.stream("Lease/LeaseKeepAlive")) as leases:
        yield "keep alive", leases.ask({1: 1})
        yield "keep an unknown lease alive", leases.ask({1: 2})
        leases.end_requests()
        yield "end of keep-alives", leases.next()
    with contextlib.closing(connection.stream("Watch/Watch")) as watches:
        watches.send({})
        yield "watch", watches.ask({1: {1: "a", 6: 1}})
        yield "watch with an ID", watches.ask({1: {1: "b", 5: [0, 7], 7: 40}})
        yield "the same ID", watches.ask({1: {1: "b", 7: 40}})
        yield "an empty range", watches.ask({1: {1: "b", 2: "a"}})
        for key in "bab":
            connection.call("KV/Put", {1: key, 2: "1"})
        yield "event", watches.next()
        connection.call("KV/DeleteRange", {1: "b"})
        yield "filtered", watches.next()
        watches.send({2: {1: 41}})
        yield "cancel", watches.ask({2: {1: 40}})
        yield "progress", watches.ask({3: {}})
        yield "the ID again, from the past", watches.ask({1: {1: "b", 3: 2, 7: 40}})
        yield "history", watches.next()
        connection.call("KV/Compact", {1: 4, 2: 1})
        yield "from a compacted revision", watches.ask({1: {1: "c", 3: 2}})
        yield "compacted", watches.next()
        watches.end_requests()
        connection.call("KV/Put", {1: "a", 2: "2"})
        yield "an event after the last request", watches.next()
    connection.call("Election/Campaign", {1: "e", 2: 1, 3: "one"})
    with contextlib.closing(connection.stream("Election/Observe")) as leaders:
        leaders.send({1: "e"})
        leaders.end_requests()
        yield "observe", leaders.next()
        connection.call("Election/Campaign", {1: "e", 2: 1, 3: "two"})
        yield "observe a change", leaders.next()
    yield "not protobuf", connection.call("KV/Put", b"\x0a\x05a")[0]
    for name in ("root", "ada"):
        connection.call("Auth/UserAdd", {1: name, 2: "secret"})
    connection.call("Auth/UserGrantRole", {1: "root", 2: "root"})
    connection.call("Auth/AuthEnable")
    connection.metadata["token"] = connection.call("Auth/Authenticate", {1: "ada", 2: "secret"})[2][0].decode()
    with contextlib.closing(connection.stream("Watch/Watch")) as watches:
        # The ID of a refused watch differs between patch releases.
        yield "a forbidden watch", {**watches.ask({1: {1: "a"}}), 2: None}


def test_streams_behave_like_those_of_etcd(ours, real):
    assert_same(streams, ours, real)


def test_the_simulated_cluster_has_the_streams_of_the_store():
    with (
        Servers("etcd") as servers,
        gateway() as port,
        contextlib.closing(Connection(servers.port)) as member,
        contextlib.closing(Connection(port)) as store,
    ):
        assert list(streams(member)) == list(streams(store))


def test_an_encoded_empty_range_end_is_read_as_by_etcd(real):
    def session(connection):
        for key in "abc":
            connection.call("KV/Put", {1: key})
        read, is_first = {1: "b", 2: ""}, {2: 1, 3: "b", 5: 3, 64: ""}
        yield "range", connection.call("KV/Range", read)
        for name, more in (("reads", []), ("nests", [{4: {}}]), ("writes", [{2: {1: "a"}}])):
            yield name, connection.call("KV/Txn", {1: is_first, 2: [{1: read}, *more], 3: [{1: {1: "a"}}, {1: read}]})
        yield "delete", connection.call("KV/DeleteRange", read)

    with store_like(real) as port:
        responses = assert_same(session, port, real)
    assert [responses[0][4], 2 in responses[1], 2 in responses[3], responses[4][2]] == [[2], False, True, [1]]


def test_compressed_requests_are_read_or_refused_as_by_etcd(real):
    def session(connection):
        yield "put", connection.call("KV/Put", {1: "a", 2: bytes(1000)}, compression=grpc.Compression.Gzip)
        yield "read", connection.call("KV/Range", {1: "a"})
        yield "deflate", connection.call("KV/Put", {1: "a", 2: bytes(1000)}, compression=grpc.Compression.Deflate)
        for size in (3 << 19, 100 << 20):
            # The text of gRPC's own limit differs between its versions.
            yield size, connection.call("KV/Put", {1: "a", 2: bytes(size)}, compression=grpc.Compression.Gzip)[0]

    with store_like(real) as port:
        assert_same(session, port, real)


def test_current_versions_accept_gzip_and_treat_an_empty_range_end_as_unset(in_memory):
    with contextlib.closing(Connection(in_memory)) as connection:
        value = random.Random(1).randbytes(1000) * 1000
        for key in "ab":
            connection.call("KV/Put", {1: key, 2: value}, compression=grpc.Compression.Gzip)
        assert [decode(pair)[5] for pair in connection.call("KV/Range", {1: "a", 2: ""})[2]] == [[value]]


def test_the_proxy_refuses_an_unknown_sort_option(real):
    with gateway(f"127.0.0.1:{real.port}") as port, contextlib.closing(Connection(port)) as connection:
        calls = [("KV/Range", {1: "a", 6: 9}), ("KV/Range", {1: "a", 5: 9}), ("KV/Txn", {3: {4: {2: {1: {1: "a", 6: 9}}}}})]
        assert {connection.call(*call) for call in calls} == {("INVALID_ARGUMENT", "etcdserver: invalid sort option")}


def test_a_watch_at_the_proxy_that_is_not_read_misses_nothing_and_holds_up_no_other(real):
    def read(watch, count):
        revisions = []
        while len(revisions) < count:
            response = watch.next()
            assert isinstance(response, dict), response
            revisions += [decode(decode(event)[2][0])[3][0] for event in response[11]]
        return revisions

    with (
        gateway(f"127.0.0.1:{real.port}") as port,
        contextlib.closing(Connection(port, ("grpc.http2.bdp_probe", 0))) as reader,
        contextlib.closing(Connection(port)) as writer,
        contextlib.closing(reader.stream("Watch/Watch")) as slow,
        contextlib.closing(writer.stream("Watch/Watch")) as prompt,
    ):
        for watch in (slow, prompt):
            watch.ask({1: {1: "k", 2: "l"}})
        # These are more events than the proxy keeps, and more bytes than it buffers for a client.
        for revision in range(2, 26):
            writer.call("KV/Txn", {2: [{2: {1: f"k{revision}/{key}", 2: bytes(10_000)}} for key in range(100)]})
            assert read(prompt, 100) == [revision] * 100
        for revision in range(26, 76):
            writer.call("KV/Put", {1: f"k{revision}", 2: MEGABYTE})
            assert read(prompt, 1) == [revision]
        assert read(slow, 2_450) == [*sorted([*range(2, 26)] * 100), *range(26, 76)]


def test_unread_watch_is_paused_and_misses_only_compacted_events(in_memory):
    with (
        contextlib.closing(Connection(in_memory, ("grpc.http2.bdp_probe", 0))) as reader,
        contextlib.closing(Connection(in_memory)) as writer,
        contextlib.closing(reader.stream("Watch/Watch")) as watch,
    ):
        watch.ask({1: {1: "k"}})
        revisions = []
        for is_compacted in (False, True):
            for _ in range(12):
                last = writer.call("KV/Put", {1: "k", 2: MEGABYTE})[1][0][0]
            if is_compacted:
                writer.call("KV/Compact", {1: last})
            while revisions[-1:] != [last] and 5 not in (response := watch.next()):
                revisions += [decode(decode(event)[2][0])[3][0] for event in response[11]]
        assert response[5] == [25], "the stream was never paused"
        assert revisions == list(range(2, 2 + len(revisions)))
        assert 12 < len(revisions) < 24


def test_a_cancelled_lock_leaves_the_queue_and_many_cancellations_keep_the_connection(in_memory):
    with contextlib.closing(Connection(in_memory)) as connection, contextlib.closing(connection.stream("Watch/Watch")) as watch:
        watch.ask({1: {1: "k"}})
        connection.call("Lock/Lock", {1: "l"})
        assert connection.call("Lock/Lock", {1: "l"}, timeout=0.2)[0] == "DEADLINE_EXCEEDED"
        eventually("the waiter has left", lambda: connection.call("KV/Range", {1: "l/", 2: "l0", 9: 1})[4] == [1])
        put = connection.channel.unary_unary("/etcdserverpb.KV/Put")
        for _ in range(1_500):
            put.future(b"\x0a\x01x").cancel()
        connection.call("KV/Put", {1: "k"})
        assert 11 in watch.next()


def test_a_member_without_a_leader_serves_only_serializable_reads_and_the_run_replays():
    with Servers("etcd") as servers, contextlib.closing(Connection(servers.port)) as connection:
        connection.call("KV/Put", {1: "k", 2: "v"})
        connection.metadata["hasleader"] = "true"
        with contextlib.closing(connection.stream("Watch/Watch")) as watch:
            watch.ask({1: {1: "k"}})
            servers.act("partition 1 | 2 3")
            servers.advance("10s")
            no_leader = ("UNAVAILABLE", "etcdserver: no leader")
            assert [watch.next(), connection.call("KV/Range", {1: "k"}), connection.call("Maintenance/Status")] == [
                no_leader
            ] * 3
        connection.metadata.clear()
        assert connection.call("KV/Range", {1: "k", 7: 1})[4] == [1]
        assert connection.call("KV/Range", {1: "k"}, timeout=0.3)[0] == "DEADLINE_EXCEEDED"
        world = servers.world
    replay = World.from_script(world.to_script())
    assert replay.run().ok
    assert replay.state_hash() == world.state_hash()


def start_two_members(folder, stack):
    """Returns the port of one real member, and the process of the other."""
    ports = [free_port() for _ in range(4)]
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    for member in range(2):
        options = [f"--name=m{member}", f"--data-dir={folder}/{member}", f"--initial-cluster=m0={urls[2]},m1={urls[3]}"]
        options += [f"--{name}-client-urls={urls[member]}" for name in ("listen", "advertise")]
        options += [f"--{name}-peer-urls={urls[2 + member]}" for name in ("listen", "initial-advertise")]
        process = stack.enter_context(subprocess.Popen([program("etcd"), *options], stderr=subprocess.DEVNULL))
        stack.callback(process.kill)
    eventually("they have a leader", lambda: requests.get(f"{urls[0]}/health", timeout=PATIENCE).ok)
    return ports[0], process


def without_a_leader(port, lose_quorum, regain_quorum):
    """Returns what clients of a member see while it has no leader, and afterwards."""

    def health():
        response = requests.get(f"http://127.0.0.1:{port}/health", timeout=PATIENCE)
        return response.status_code, response.json()["health"]

    def has_leader():
        return "\netcd_server_has_leader 1" in requests.get(f"http://127.0.0.1:{port}/metrics", timeout=PATIENCE).text

    with contextlib.closing(Connection(port)) as connection:
        lose_quorum()
        eventually("it has no leader", lambda: not has_leader())
        put = connection.channel.unary_unary("/etcdserverpb.KV/Put")
        abandoned, waiting = put.future(b"\x0a\x09abandoned", PATIENCE), put.future(b"\x0a\x06waited", PATIENCE)
        time.sleep(0.3)
        # A deadline would not do, because etcd races with its client to report that.
        seen = [health(), abandoned.cancel()]
        # This response shows that the member has read the cancellation.
        connection.call("KV/Range", {1: "k", 7: 1})
        seen.append(waiting.done())
        regain_quorum()
        is_acknowledged = waiting.exception() is None
        keys = eventually("it is read", lambda: read_keys(connection))
        assert b"waited" in keys or not is_acknowledged
        eventually("it is healthy", lambda: health() == (200, "true"))
        return [*seen, b"abandoned" in keys], is_acknowledged


def read_keys(connection):
    connection.call("KV/Put", {1: "later"})
    found = connection.call("KV/Range", {1: "a", 2: "z"})
    return isinstance(found, dict) and [decode(pair)[1][0] for pair in found.get(2, [])]


def test_a_member_without_a_leader_holds_requests_and_is_unhealthy_as_in_etcd(tmp_path):
    with contextlib.ExitStack() as stack:
        port, peer = start_two_members(tmp_path, stack)
        # A real election may outlast the member's own timeout.
        expected, _ = without_a_leader(port, *(partial(peer.send_signal, sent) for sent in (signal.SIGSTOP, signal.SIGCONT)))
    assert expected == [(503, "false"), True, False, False]
    with Servers("etcd") as servers:
        found = without_a_leader(servers.port, partial(servers.act, "partition 1 | 2 3"), partial(servers.act, "heal"))
    assert found == (expected, True)


@pytest.mark.parametrize("fault", ["crash 1", "pause 1", "cut 1 c200"])
def test_a_client_notices_a_member_that_fails_under_its_quiet_watch(fault):
    pings = [("grpc.keepalive_time_ms", 200), ("grpc.http2.ping_timeout_ms", 500), ("grpc.http2.max_pings_without_data", 0)]
    with (
        Servers("etcd") as servers,
        contextlib.closing(Connection(servers.port, *pings, ("grpc.keepalive_timeout_ms", 500))) as connection,
        contextlib.closing(connection.stream("Watch/Watch")) as watch,
    ):
        watch.ask({1: {1: "k"}})
        servers.act(fault)
        assert watch.next()[0] == "UNAVAILABLE"


def test_etcdctl_saves_a_snapshot_that_a_store_opens(in_memory, tmp_path):
    etcdctl = [program("etcdctl"), f"--endpoints=127.0.0.1:{in_memory}"]
    for words in (["put", "k", "v" * 100_000], ["snapshot", "save", tmp_path / "saved"]):
        subprocess.run([*etcdctl, *words], check=True, capture_output=True, timeout=PATIENCE)
    store = Store()
    store.restore((tmp_path / "saved").read_bytes())
    assert store.revision == 2


def test_the_proxy_passes_on_the_snapshot_of_a_real_member(real, tmp_path):
    real.put("k", "v" * 100_000)
    with gateway(f"127.0.0.1:{real.port}") as port:
        for words in (
            [f"--endpoints=127.0.0.1:{port}", "snapshot", "save"],
            ["snapshot", "restore", f"--data-dir={tmp_path}/new"],
        ):
            subprocess.run([program("etcdctl"), *words, tmp_path / "saved"], check=True, capture_output=True, timeout=PATIENCE)


def test_the_proxy_refuses_a_new_watch_once_its_permission_is_revoked(real):
    with gateway(f"127.0.0.1:{real.port}") as port, contextlib.closing(Connection(port)) as connection:
        for name in ("root", "ada"):
            connection.call("Auth/UserAdd", {1: name, 2: "secret"})
        connection.call("Auth/RoleAdd", {1: "r"})
        connection.call("Auth/RoleGrantPermission", {1: "r", 2: {2: "k"}})
        for name, role in (("root", "root"), ("ada", "r")):
            connection.call("Auth/UserGrantRole", {1: name, 2: role})
        connection.call("Auth/AuthEnable")
        root, ada = (connection.call("Auth/Authenticate", {1: name, 2: "secret"})[2][0].decode() for name in ("root", "ada"))
        connection.metadata["token"] = ada
        with contextlib.closing(connection.stream("Watch/Watch")) as watches:
            assert [4 in watches.ask({1: {1: "k"}}) for _ in range(2)] == [False, False]
            connection.metadata["token"] = root
            connection.call("KV/Put", {1: "k"})
            assert [len(watches.next()[11]) for _ in range(2)] == [1, 1]
            connection.call("Auth/RoleRevokePermission", {1: "r", 2: "k"})
            assert b"permission denied" in watches.ask({1: {1: "k"}})[6][0]


def enable_authentication(connection):
    connection.call("Auth/UserAdd", {1: "root", 2: "secret"})
    connection.call("Auth/UserGrantRole", {1: "root", 2: "root"})
    connection.call("Auth/AuthEnable")


def log_in(connection):
    connection.metadata["token"] = connection.call("Auth/Authenticate", {1: "root", 2: "secret"})[2][0].decode()


def test_the_proxy_refuses_a_new_watch_without_a_token_once_authentication_is_enabled(real):
    with (
        gateway(f"127.0.0.1:{real.port}") as port,
        contextlib.closing(Connection(port)) as connection,
        contextlib.closing(Connection(real.port)) as direct,
        contextlib.closing(connection.stream("Watch/Watch")) as watches,
    ):
        assert 4 not in watches.ask({1: {1: "k"}})
        enable_authentication(direct)
        assert watches.ask({1: {1: "k"}}).get(4) == [1]


def test_a_watch_that_the_proxy_cannot_resume_with_its_token_ends_with_a_status_that_clients_retry(real):
    with (
        gateway(f"127.0.0.1:{real.port}") as port,
        contextlib.closing(Connection(port, ("grpc.http2.bdp_probe", 0))) as reader,
        contextlib.closing(Connection(real.port)) as writer,
    ):
        enable_authentication(writer)
        log_in(reader)
        with contextlib.closing(reader.stream("Watch/Watch")) as watch:
            watch.ask({1: {1: "k"}})
            # This invalidates one of the user's tokens, so there must be no other yet.
            assert isinstance(reader.call("Auth/UserChangePassword", {1: "root", 2: "secret"}), dict)
            log_in(writer)
            for _ in range(40):
                writer.call("KV/Put", {1: "k", 2: MEGABYTE})
            metrics = f"http://127.0.0.1:{real.port}/metrics"
            eventually("the watch has left", lambda: "mvcc_watcher_total 0" in requests.get(metrics, timeout=PATIENCE).text)
            while isinstance(response := watch.next(), dict):
                assert 11 in response
            assert response[0] == "UNAVAILABLE"


@pytest.mark.parametrize("server", ["store", "proxy", "simulated"])
def test_transactions_nest_up_to_the_limit_and_deeper_ones_change_nothing(server, real):
    def nested(depth):
        txn = {2: [{2: {1: "k"}}, {1: {1: "k"}}]}
        for _ in range(depth):
            txn = {2: {4: txn}}
        return txn

    members = [f"127.0.0.1:{real.port}"] if server == "proxy" else []
    with (
        Servers("etcd") if server == "simulated" else gateway(*members) as started,
        contextlib.closing(Connection(getattr(started, "port", started))) as connection,
    ):
        refusals = [connection.call("KV/Txn", nested(depth)) for depth in (41, 42, 49)]
        assert refusals == [("INVALID_ARGUMENT", "transactions exceed the limit of 40 levels")] * 3
        assert connection.call("KV/Txn", nested(40))[1] == [[2]]


def test_a_json_request_far_over_the_limit_gets_its_error(in_memory):
    # This client sends all of the body before it reads.
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", in_memory, timeout=PATIENCE)) as connection:
        connection.request("POST", "/v3/kv/put", b" " * (40 << 20))
        assert b"request is too large" in connection.getresponse().read()


def test_the_proxy_catches_up_in_fragments_and_passes_on_whole_revisions(real):
    with gateway(f"127.0.0.1:{real.port}") as port, contextlib.closing(Connection(port)) as connection:
        for revision in range(2, 12):
            connection.call("KV/Txn", {2: [{2: {1: f"k{revision}/{key}", 2: bytes(450_000)}} for key in range(3)]})
        with contextlib.closing(connection.stream("Watch/Watch")) as watch:
            watch.ask({1: {1: "k", 2: "l", 3: 1}})
            batches = []
            while sum(map(len, batches)) < 30:
                batches.append([decode(decode(event)[2][0])[3][0] for event in watch.next()[11]])
    assert [revision for batch in batches for revision in batch] == sorted([*range(2, 12)] * 3)
    assert len(batches[0]) < 30
    assert {len(batch) % 3 for batch in batches} == {0}


def test_watch_responses_are_fragmented_as_by_etcd(ours, real):
    def session(connection):
        for key in range(10):
            connection.call("KV/Put", {1: f"k{key}", 2: bytes(500_000)})
        with contextlib.closing(connection.stream("Watch/Watch")) as watch:
            watch.ask({1: {1: "k", 2: "l", 3: 1, 8: 1}})
            for response in (watch.next() for _ in range(3)):
                yield "events, and whether more follow", (len(response[11]), 7 in response)

    assert assert_same(session, ours, real) == [(4, True), (4, True), (2, False)]


def test_a_watch_that_was_paused_catches_up_within_the_usual_limit_of_a_client(in_memory):
    options = ("grpc.http2.bdp_probe", 0), ("grpc.max_receive_message_length", 4 << 20)
    with (
        contextlib.closing(Connection(in_memory, *options)) as reader,
        contextlib.closing(Connection(in_memory)) as writer,
        contextlib.closing(reader.stream("Watch/Watch")) as watch,
    ):
        watch.ask({1: {1: "k"}})
        for _ in range(80):
            writer.call("KV/Put", {1: "k", 2: bytes(100_000)})
        revisions = []
        while len(revisions) < 80:
            response = watch.next()
            revisions += [decode(decode(event)[2][0])[3][0] for event in response[11]]
            assert response[1] == [revisions[-1:]]
        assert revisions == list(range(2, 82))


@pytest.mark.parametrize(("cut", "is_renewed"), [("{leader} c200", True), ("{follower} {leader}", False)])
def test_a_follower_forwards_keep_alives_over_its_link_to_the_leader(cut, is_renewed):
    with Servers("etcd") as servers:
        leader = int(servers.ask("leader"))
        with contextlib.closing(Connection(servers.ports[leader % 3])) as connection:
            connection.call("Lease/LeaseGrant", {1: 600, 2: 1})
            servers.act("cut " + cut.format(leader=leader, follower=leader % 3 + 1))
            response = connection.call("Lease/LeaseKeepAlive", {1: 1}, timeout=PATIENCE if is_renewed else 0.3)
        assert isinstance(response, dict) == is_renewed, response
        assert "becomes leader" not in servers.report()
