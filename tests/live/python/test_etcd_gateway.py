"""Our gateway beside a real etcd, answer for answer and status for status; and as a proxy before three, which die in turn."""

from __future__ import annotations

import base64
import contextlib
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from etcd import Etcd, program
from etcd3gw.client import Etcd3Client
from etcd3gw.exceptions import Etcd3Exception
from sentinels import PATIENCE, eventually, free_port


@contextlib.contextmanager
def gateway(*arguments: str) -> Iterator[int]:
    with subprocess.Popen([sys.executable, "-m", "quorate.revision.gateway", *arguments], stdout=subprocess.PIPE) as process:
        try:
            yield int(process.stdout.readline().rsplit(b":")[-1])
        finally:
            process.kill()


def plain(value: Any) -> Any:
    """Without what tells one cluster from another. The results inside a transaction have nothing of that."""
    if isinstance(value, dict):
        return {
            name: field if name == "responses" else plain(field)
            for name, field in value.items()
            if name not in ("cluster_id", "member_id", "raft_term", "token")
        }
    return [plain(item) for item in value] if isinstance(value, list) else value


def sized(length: int) -> dict[str, str]:
    return {"key": "Yg==", "value": base64.b64encode(bytes(length)).decode()}


KEY = {"key": "Yw=="}
LEADER = {"name": "ZQ==", "key": "ZS8x", "rev": 5, "lease": 1}
SESSION = [
    ("lease/grant", {"ID": 1, "TTL": 600}),
    ("lease/grant", {"ID": 1, "TTL": 600}),
    ("lease/keepalive", {"ID": 1}),
    ("kv/put", {"key": "YQ==", "lease": 1}),
    ("kv/put", {"key": "YQ==", "lease": 2}),
    ("kv/range", {"key": "YQ==", "keysOnly": True}),
    ("kv/range", {"key": "YQ==", "revision": 99}),
    ("kv/lease/leases", {}),
    ("lock/lock", {"name": "bA==", "lease": 1}),
    ("lock/lock", {"name": "bA==", "lease": 2}),
    ("lock/unlock", {"key": "bC8x"}),
    ("election/leader", {"name": "ZQ=="}),
    ("election/campaign", {"name": "ZQ==", "lease": 1, "value": "MQ=="}),
    ("election/proclaim", {"leader": LEADER, "value": "Mg=="}),
    ("election/leader", {"name": "ZQ=="}),
    ("election/resign", {"leader": LEADER}),
    ("election/proclaim", {"leader": LEADER}),
    ("election/resign", {}),
    ("kv/put", sized((3 << 19) - 30)),
    ("kv/put", sized((3 << 19) - 20)),
    ("kv/put", sized(3 << 20)),
    ("maintenance/alarm", {}),
    ("maintenance/defragment", {}),
    ("maintenance/transfer-leadership", {"targetID": 5}),
    ("cluster/member/update", {"ID": 5, "peerURLs": ["http://127.0.0.1:1"]}),
    ("auth/authenticate", {"name": "root"}),
    ("auth/enable", {}),
    ("auth/user/add", {"name": "root", "password": "r"}),
    ("auth/user/add", {"name": "root", "password": "r"}),
    ("auth/enable", {}),
    ("auth/user/grant", {"user": "root", "role": "root"}),
    ("auth/user/add", {"name": "ada", "password": "a"}),
    ("auth/user/grant", {"user": "ada", "role": "r"}),
    ("auth/role/add", {"name": "r"}),
    ("auth/role/grant", {"name": "r", "perm": {"key": "YQ=="}}),
    ("auth/role/grant", {"name": "r", "perm": {"permType": "WRITE", "key": "Yg==", "range_end": "Yw=="}}),
    ("auth/role/revoke", {"role": "r", "key": "Yg=="}),
    ("auth/user/grant", {"user": "ada", "role": "r"}),
    ("auth/user/list", {}),
    ("auth/role/list", {}),
    ("auth/enable", {}),
    ("kv/range", {"key": "YQ=="}),
    ("auth/authenticate", {"name": "ada", "password": "wrong"}),
    ("auth/authenticate", {"name": "ada", "password": "a"}),
    ("kv/range", {"key": "YQ=="}),
    ("kv/put", {"key": "YQ=="}),
    ("auth/role/get", {"role": "r"}),
    ("auth/user/get", {"name": "ada"}),
    ("auth/user/list", {}),
    ("auth/authenticate", {"name": "root", "password": "r"}),
    ("auth/user/delete", {"name": "root"}),
    ("auth/user/changepw", {"name": "ada", "password": "b"}),
    ("auth/user/revoke", {"name": "ada", "role": "r"}),
    ("auth/role/delete", {"role": "r"}),
    ("auth/disable", {}),
    ("kv/txn", {"success": [{"request_put": KEY}, {"request_txn": {"success": [{"request_range": KEY}]}}]}),
    ("kv/lease/revoke", {"ID": 1}),
]


def answers(port: int) -> Iterator[tuple[str, int, Any]]:
    with requests.Session() as session:
        for path, body in SESSION:
            answer = session.post(f"http://127.0.0.1:{port}/v3/{path}", json=body, timeout=PATIENCE)
            if "token" in answer.json() or path == "auth/disable":
                session.headers["Authorization"] = answer.json().get("token")
            yield path, answer.status_code, plain(answer.json())


def test_answers_and_statuses_are_those_of_etcd(tmp_path: Path) -> None:
    with contextlib.closing(Etcd(tmp_path)) as etcd:
        minor = requests.get(f"http://127.0.0.1:{etcd.port}/version", timeout=PATIENCE).json()["etcdserver"].split(".")[1]
        expected = list(answers(etcd.port))
        if minor == "5":
            # Debian's build omits the copy of `message` that etcd's own builds of 3.5 send.
            for body in (body for _, status, body in expected if status != 200 and "message" in body):
                body.setdefault("error", body["message"])
        with gateway(f"--profile=v3_{minor}") as port:
            different = [pair for pair in zip(answers(port), expected, strict=True) if pair[0] != pair[1]]
    assert not different, "\n".join(map(json.dumps, different))


def test_in_memory_gateway_serves_status_watches_and_leases() -> None:
    with gateway() as port:
        client = Etcd3Client("127.0.0.1", port, timeout=PATIENCE)
        assert client.status()["leader"] == client.members()[0]["ID"]
        events, cancel = client.watch("k")
        client.put("k", "v", lease=client.lease(2))
        assert [next(events).get("type") for _ in range(2)] == [None, "DELETE"]
        cancel()


def test_timed_out_lock_request_leaves_the_queue() -> None:
    with gateway() as port:
        client, url = Etcd3Client("127.0.0.1", port), f"http://127.0.0.1:{port}/v3/lock/lock"
        requests.post(url, json={"name": "bA=="}, timeout=PATIENCE)
        with pytest.raises(requests.Timeout):
            requests.post(url, json={"name": "bA=="}, timeout=(PATIENCE, 0.3))
        eventually("its key came and went", lambda: client.status()["header"]["revision"] == "4", patience=30)
        assert len(client.get_prefix("l/")) == 1


def test_proxy_clients_survive_the_failure_of_each_member(tmp_path: Path) -> None:
    urls, peers = ([f"http://127.0.0.1:{free_port()}" for _ in range(3)] for _ in range(2))
    with contextlib.ExitStack() as stack:

        def start(at: int) -> subprocess.Popen[bytes]:
            options = [f"--name=m{at}", "--initial-cluster=" + ",".join(f"m{n}={url}" for n, url in enumerate(peers))]
            options += [f"--{kind}-client-urls={urls[at]}" for kind in ("listen", "advertise")]
            options += [f"--{kind}-peer-urls={peers[at]}" for kind in ("listen", "initial-advertise")]
            member = stack.enter_context(subprocess.Popen([program("etcd"), *options], cwd=tmp_path, stderr=subprocess.DEVNULL))
            stack.callback(member.kill)
            return member

        def done(request: Any) -> bool:
            with contextlib.suppress(Etcd3Exception):
                return bool(request())
            return False

        def watches() -> int:
            pages = (requests.get(f"{url}/metrics", timeout=PATIENCE).text for url in urls)
            return sum(int(page.split("\netcd_debugging_mvcc_watcher_total ")[1].split()[0]) for page in pages)

        members = [start(at) for at in range(3)]
        client = Etcd3Client("127.0.0.1", stack.enter_context(gateway(*urls)), timeout=PATIENCE, api_path="/v3/")
        eventually("the cluster works", lambda: done(lambda: client.put("ready", "")))
        lease, watchers = client.lease(600), [client.watch_prefix("k") for _ in range(5)]
        for at, member in enumerate(members):
            eventually("the members serve one watch", lambda: watches() == 1)
            member.kill()
            member.wait()
            eventually("a key is created", lambda at=at: done(lambda: client.create(f"k{at}", "v") or True))
            assert [next(events)["kv"]["key"] for events, _ in watchers] == [f"k{at}".encode()] * 5
            assert [lease.refresh(), lease.refresh()] == [600, 600]
            start(at)
        for _, cancel in watchers:
            cancel()
