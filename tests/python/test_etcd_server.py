"""The etcd servers' versions and alarms, and the proxy's slow or misconfigured members, without sockets."""

import json
from typing import Any

import pytest
from quorate.revision import Config, Store
from quorate.revision.gateway import Connect, Gateway, Send
from quorate.sim import World

KEY = {"key": "YQ=="}
PUT = {"success": [{"request_put": KEY}]}
ALARM = {"memberID": "1", "alarm": "NOSPACE"}


def request(path: str, body: object, token: str = "") -> bytes:
    text, path = json.dumps(body), path if path[0] == "/" else f"/v3/{path}"
    return f"POST {path} HTTP/1.1\r\nAuthorization: {token}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode()


def response(status: int, body: str) -> bytes:
    return f"HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


class Server:
    def __init__(self, machine: Gateway | World) -> None:
        self.machine = machine

    def __call__(self, path: str, token: str = "", **body: Any) -> Any:
        machine = self.machine
        if isinstance(machine, Gateway):
            machine.received(machine.accept(), request(path, body, token), 0)
            data = machine.drain()[0].data
        else:
            machine.write(machine.connect("1"), request(path, body, token))
            machine.serve_guests(0, 1_000_000)
            data = b"".join(output[2] for output in iter(machine.poll_guests, None))
        return json.loads(data[data.index(b"{") : data.rindex(b"}") + 1])

    def enable_authentication(self) -> str:
        """Returns the token of a user without roles."""
        for name in "root", "ada":
            self("auth/user/add", name=name, password="p")
        self("auth/user/grant", user="root", role="root")
        self("auth/enable")
        return self("auth/authenticate", name="ada", password="p")["token"]


def simulated(setting: str) -> Server:
    world = World(f"revision\nnodes 3\n{setting}")
    world.serve_guests(5_000_000, 0)
    return Server(world)


@pytest.fixture(params=[4, 5, 6, 7])
def minor(request: pytest.FixtureRequest) -> int:
    return request.param


@pytest.fixture(params=["store", "world"])
def etcd(request: pytest.FixtureRequest, minor: int) -> Server:
    if request.param == "world":
        return simulated(f"profile v3_{minor}")
    return Server(Gateway.of_store(Store(Config(profile=f"v3_{minor}")), "http://store"))


def test_each_version_asks_for_a_login_where_etcd_does(etcd: Server, minor: int) -> None:
    tokens = ["", "wrong", etcd.enable_authentication()]

    def codes(path: str, **body: Any) -> list[int]:
        return [etcd(path, token, **body).get("code", 0) for token in tokens]

    for path in "cluster/member/list", "maintenance/status", "maintenance/alarm":
        assert codes(path) == ([3, 16, 0] if minor >= 6 else [0, 0, 0])
    assert codes("maintenance/alarm", action="DEACTIVATE") == ([3, 16, 7] if minor >= 6 else [0, 0, 0])
    assert codes("auth/status") == {4: [5, 5, 5], 7: [0, 16, 0]}.get(minor, [3, 16, 7])
    assert codes("kv/txn") == [0, 16, 0]
    assert codes("kv/txn", **PUT) == codes("cluster/member/remove", ID=9) == [3, 16, 7]
    assert codes("election/leader", name="YQ==") == [2, 2, 2]
    if minor >= 6:
        assert etcd("lease/keepalive", "wrong", ID=1)["error"]["code"] == 16


def test_each_version_has_its_fields(etcd: Server, minor: int) -> None:
    status, storage = etcd("maintenance/status"), f"3.{minor}.0" if minor >= 6 else None
    assert status["version"].startswith(f"3.{minor}.")
    assert status.get("storageVersion") == etcd("/version").get("storage") == storage
    assert (status.get("dbSizeQuota"), status.get("downgradeInfo")) == (("2147483648", {}) if storage else (None, None))
    assert etcd("/health").get("reason") == ("" if minor >= 5 else None)


def test_later_versions_ignore_unknown_enum_names(etcd: Server, minor: int) -> None:
    answers = [
        etcd("kv/range", **KEY, sort_order="UP", sortTarget="AGE"),
        etcd("kv/txn", compare=[{**KEY, "result": "SAME", "target": "AGE"}]),
        etcd("watch", create_request={**KEY, "filters": ["NOTHING"]}),
        etcd("maintenance/alarm", action="SHOW"),
    ]
    assert [answer.get("code") for answer in answers] == [None if minor >= 6 else 3] * 4
    assert "succeeded" not in etcd("kv/txn", compare=[{**KEY, "result": "GREATER"}])


def test_a_full_database_refuses_growth_until_it_is_disarmed(etcd: Server, minor: int) -> None:
    etcd("kv/put", **KEY)
    assert etcd("maintenance/alarm", action="ACTIVATE", **ALARM)["alarms"] == etcd("maintenance/alarm")["alarms"] == [ALARM]
    assert "alarms" not in etcd("maintenance/alarm", action="DEACTIVATE", alarm="NOSPACE", memberID=2)
    refused = [etcd("kv/put", **KEY), etcd("kv/txn", **PUT), etcd("lease/grant", TTL=5), etcd("lock/lock", lease=1)]
    assert [answer["code"] for answer in refused] == [8, 8, 8, 2]
    assert {answer["message"] for answer in refused} == {"etcdserver: mvcc: database space exceeded"}
    assert etcd("kv/txn", success=[{"request_txn": PUT}]).get("code") == (8 if minor >= 6 else None)
    assert etcd("kv/deleterange", **KEY)["deleted"] == "1"
    assert etcd("/health")["health"] == "false"
    assert "alarm:NOSPACE" in etcd("maintenance/status")["errors"][0]
    assert etcd("maintenance/alarm", action="DEACTIVATE", **ALARM)["alarms"] == [ALARM]
    assert "header" in etcd("kv/put", **KEY)


def test_actions_raise_and_disarm_the_alarm_and_replay() -> None:
    etcd = simulated("profile v3_5")
    etcd.machine.act("nospace leader")
    assert etcd("kv/put", **KEY)["code"] == 8
    etcd.machine.act("disarm")
    assert "header" in etcd("kv/put", **KEY)
    replay = World(etcd.machine.to_script())
    replay.run()
    assert (replay.state_hash(), replay.ask("setting profile")) == (etcd.machine.state_hash(), "v3_5")


def test_simulated_clients_run_under_old_and_new_profiles() -> None:
    revisions = [simulated(f"profile {name}\nconsumers 1")("kv/range", **KEY)["header"] for name in ("v3_4", "latest")]
    assert revisions[0] == revisions[1]


def proxied(path: str, body: object, check: bytes, answer: bytes, delay_ms: int) -> tuple[int, bytes]:
    """Returns the time and the bytes of a proxy's response. Its member answers checks at once, and the request late."""
    proxy, now, due = Gateway.of_proxy_at("http://proxy", ["http://member"]), 0, {}
    client, outputs = proxy.accept(), []
    proxy.received(client, request(path, body), now)
    while True:
        outputs += proxy.drain()
        match outputs.pop(0) if outputs else None:
            case Connect(link=link):
                proxy.connected(link)
            case Send(link=link, data=data) if link == client:
                return now, data
            case Send(link=link, data=data) if b"member/list" in data:
                proxy.received(link, check, now)
            case Send(link=link):
                due[now + delay_ms] = link
            case None if now in due:
                proxy.received(due[now], answer, now)
                proxy.closed(due.pop(now), now)
            case None:
                proxy.tick(now := min([proxy.next_tick_ms, *due]))


@pytest.mark.parametrize("path", ["maintenance/defragment", "kv/put", "kv/range"])
def test_the_proxy_waits_for_a_slow_request_while_its_member_is_healthy(path: str) -> None:
    def outcome(check: bytes, delay_ms: int) -> tuple[int, int]:
        now, data = proxied(path, KEY, check, response(200, '{"header":{}}'), delay_ms)
        return now, int(data.split()[1])

    assert outcome(response(200, "{}"), 7_000) == outcome(response(400, "{}"), 7_000) == (7_000, 200)
    assert outcome(b"", 7_000) == outcome(response(503, "{}"), 7_000) == (5_000, 503)
    assert outcome(response(200, "{}"), 99_000) == (60_000, 503)


@pytest.mark.parametrize("path", ["kv/put", "watch", "lease/keepalive", "cluster/member/add"])
@pytest.mark.parametrize(
    ("answer", "remedy"),
    [
        (b"\0\0\0\4\0\0\0\0\0", b"--listen-client-http-urls"),
        (b"", b"--listen-client-http-urls"),
        (response(404, "404 page not found\n"), b"--enable-grpc-gateway"),
    ],
)
def test_proxy_error_gives_a_remedy_if_a_member_has_no_json_gateway(path: str, answer: bytes, remedy: bytes) -> None:
    assert remedy in proxied(path, {**KEY, "create_request": KEY}, b"", answer, 0)[1]
