"""The etcd client's safety rules, on the blocking, asyncio, Node and tokio drivers together.

Each driver has an agent that reads a command from each line. It answers with `ok` and the result, or with an error's
code, a detail and the message. The word `-` stands for nothing.
"""

import asyncio
import base64
import contextlib
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from members import PASSWORD, USER, Members, certificate, reserve_port
from quorate import blocking

HERE = Path(__file__).parent
COMMANDS = {
    "blocking": [sys.executable, HERE / "agent.py", "blocking"],
    "asyncio": [sys.executable, HERE / "agent.py", "asyncio"],
    "node": ["node", HERE / "agent.mjs"],
    "tokio": [os.environ.get("QUORATE_ETCD_AGENT")],
}
PATIENCE_SECONDS = 90


class Agent:
    def __init__(self, name, stack):
        self.name = name
        self.process = stack.enter_context(
            subprocess.Popen(COMMANDS[name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        )
        stack.callback(self.process.kill)

    def ask(self, line):
        """Returns the answer's words. `@` in the line is the agent's name."""
        timer = threading.Timer(PATIENCE_SECONDS, self.process.kill)
        timer.start()
        print(line.replace("@", self.name), file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline()
        timer.cancel()
        assert answer, f"{self.name} has not answered {line}"
        return answer.replace(self.name, "@").split()


class Agents:
    def __init__(self, stack):
        self.all = [Agent(name, stack) for name in COMMANDS]

    def ask(self, line, agents=None):
        with ThreadPoolExecutor() as threads:
            return list(threads.map(lambda agent: agent.ask(line), agents or self.all))

    def expect(self, line, start="ok", agents=None):
        """Checks that each answer starts with these words, and returns the rest of each."""
        answers, words = self.ask(line, agents), start.split()
        assert all(answer[: len(words)] == words for answer in answers), f"{line}: {answers}"
        return [answer[len(words) :] for answer in answers]

    def eventually(self, line, word):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not all(word in answer for answer in self.ask(line)):
            assert time.monotonic() < deadline, f"{line}: no {word} in {self.ask(line)}"
            time.sleep(0.05)

    def connect(self, members, tls_name="-", password=PASSWORD):
        self.expect(f"connect {members.folder} {tls_name} {USER} {password} 30000 {' '.join(members.urls)}")


@pytest.fixture
def stack():
    with contextlib.ExitStack() as stack:
        yield stack


@pytest.fixture
def agents(stack):
    return Agents(stack)


@pytest.fixture(scope="module")
def members(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        yield Members(tmp_path_factory.mktemp("etcd"), stack, has_simple_tokens=True)


@pytest.fixture
def store(stack):
    """The URL of the package's stand-in for the newest etcd."""
    command = [sys.executable, "-m", "quorate.revision.gateway"]
    server = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
    stack.callback(server.kill)
    return server.stdout.readline().strip()


def keys_below(members, prefix):
    return json.loads(members.control("get", "--prefix", prefix, "-w", "json")).get("kvs", [])


def revoke_leases(members, prefix):
    for kv in keys_below(members, prefix):
        if "lease" in kv:
            members.control("lease", "revoke", f"{kv['lease']:x}")


def test_tls_is_on_all_endpoints_or_on_none(agents, members):
    for folder, urls in (members.folder, "http://127.0.0.1:1"), ("-", f"{members.urls[0]} http://127.0.0.1:1"):
        for message in agents.expect(f"connect {folder} - {USER} {PASSWORD} 1000 {urls}", "invalid_argument"):
            assert "https://," in message


def test_a_certificate_may_be_named_by_its_address(agents, members):
    by_name = [url.replace("127.0.0.1", "localhost") for url in members.urls]
    for tls_name, result in ("-", "connection_rejected"), ("127.0.0.2", "connection_rejected"), ("127.0.0.1", "ok"):
        agents.expect(f"connect {members.folder} {tls_name} {USER} {PASSWORD} 30000 {' '.join(by_name)}")
        agents.expect("put app/@ 1", result)


def test_another_authority_s_server_is_rejected(agents, members, tmp_path):
    certificate(tmp_path, "ca")
    for name in ("client.crt", "client.key"):
        shutil.copy(members.folder / name, tmp_path)
    agents.expect(f"connect {tmp_path} - {USER} {PASSWORD} 30000 {' '.join(members.urls)}")
    agents.expect("put app/@ 1", "connection_rejected")


def test_python_leaves_the_caller_s_tls_context_as_it_is(members):
    context = ssl.create_default_context(cafile=members.folder / "ca.crt")
    context.load_cert_chain(members.folder / "client.crt", members.folder / "client.key")
    with blocking.Etcd(*members.urls, user=USER, password=PASSWORD, tls=context, protocol="grpc") as etcd:
        etcd.put("app/context", "1")
    connection = socket.create_connection(("127.0.0.1", int(members.urls[0].rpartition(":")[2])))
    with context.wrap_socket(connection, server_hostname="127.0.0.1") as session:
        assert session.selected_alpn_protocol() is None


def test_a_lock_of_a_client_that_has_never_connected_fails_with_the_cause(agents, stack):
    agents.expect(f"connect - - - - 600000 http://127.0.0.1:{reserve_port(stack)}")
    for message in agents.expect("lock 10 jobs", "unreachable"):
        assert "refused" in " ".join(message).lower()
    agents.eventually("events", "connect_failed")


def test_releasing_a_lost_lock_reports_the_loss(agents, members):
    agents.connect(members)
    agents.expect("lock 600 app/kept/@ app/revoked/@ app/deleted/@ app/closed/@")
    revoke_leases(members, "app/revoked/")
    members.control("del", "--prefix", "app/deleted/")
    agents.expect("release app/kept/@")
    agents.expect("release app/revoked/@", "session_expired")
    agents.expect("release app/deleted/@", "session_expired")
    agents.expect("lost", "ok 2")
    agents.eventually("events", "lock_lost")
    agents.expect("close")
    agents.expect("release app/closed/@", "closed")
    assert keys_below(members, "app/kept/") == keys_below(members, "app/closed/") == []


def test_a_closed_client_stays_closed_and_a_child_cannot_use_its_parent_s_claims(agents, members):
    python = agents.all[:2]
    agents.connect(members)
    agents.expect("lock 600 app/forked/@")
    agents.expect("worker 600 app/forked-ids/@")
    agents.expect("fork held app/forked/@", "ok 0", python)
    agents.expect("fork id app/forked-ids/@", "closed", python)
    agents.expect("fork put app/@ 1", "ok", python)
    agents.expect("held app/forked/@", "ok 1")
    agents.expect("close")
    agents.expect("put app/@ 1", "closed")
    agents.expect("fork put app/@ 1", "closed", python)


def test_a_key_without_a_lease_fails_the_lock_that_it_would_block(agents, members):
    agents.connect(members)
    agents.expect("put app/@-jobs/1 data")
    assert all('"app/@-jobs/1"' in message for message in agents.expect("lock 10 app/@-jobs", "key_without_lease"))


def test_a_worker_that_loses_its_number_claims_one_again(agents, members):
    agents.connect(members)
    agents.expect("worker 3 app/ids")
    before = agents.expect("id app/ids")
    revoke_leases(members, "app/ids/number/")
    agents.eventually("events", "number_claimed")
    after = agents.expect("id app/ids")
    assert all(int(old) < int(new) for [old], [new] in zip(before, after, strict=True))
    assert len({int(id) >> 12 & 1023 for [id] in after}) == len(after)


def test_a_watch_that_starts_too_early_names_the_compacted_revision(agents, members):
    members.control("put", "app/compacted", "1")
    revision = json.loads(members.control("put", "app/compacted", "2", "-w", "json"))["header"]["revision"]
    members.control("compact", str(revision))
    agents.connect(members)
    agents.expect("watch app/compacted 2")
    agents.expect("next", f"compacted {revision}")


def test_the_password_can_change(agents, members, stack):
    def set_password(password):
        command = members.command("user", "passwd", USER, "--interactive=false")
        subprocess.run(command, input=password, text=True, check=True, capture_output=True)
        members.wait()

    agents.connect(members)
    agents.expect("lock 600 app/rotated/@")
    agents.expect("worker 3 app/rotated-ids")
    stack.callback(set_password, PASSWORD)
    set_password("another")
    agents.expect("put app/@ 1", "auth_failed")
    agents.eventually("events", "login_failed")
    # Each worker must renew its reservation meanwhile.
    time.sleep(2)
    agents.expect("login another")
    agents.eventually("id app/rotated-ids", "ok")
    agents.expect("put app/@ 1")
    agents.expect("release app/rotated/@")


def test_a_lost_member_is_reported(agents, members):
    agents.connect(members)
    agents.expect("watch app/member -")
    agents.expect("next")
    agents.eventually("live", "1")
    # A client leaves a member that is slow to answer, so it may use any of them.
    for member in range(3):
        with members.killed(member):
            time.sleep(1)
        members.wait()
    agents.eventually("events", "member_lost")
    agents.eventually("live", "1")


def test_a_restore_corrects_a_watch_and_yields_no_lower_token(agents, members, stack):
    def write(*pairs):
        for pair in pairs:
            members.control("put", *pair.split("="))

    write("app/state/a=old", "app/state/b=old")
    members.control("snapshot", "save", members.folder / "backup", urls=members.urls[:1])
    write("app/state/a=lost", "app/state/b=same")
    agents.connect(members)
    agents.expect("watch app/state/ -")
    agents.expect("next", "ok app/state/a=lost app/state/b=same")
    with paused(agents):
        with members.restored(members.folder / "backup"):
            pass
        members.wait()
        # The same keys have the same revisions again, and the last change is the same.
        write("app/state/a=new", "app/state/b=same")
    agents.expect("next", "ok app/state/a=new app/state/b=same")
    agents.eventually("live", "1")

    agents.expect("burst app/ahead/@ 100")
    with members.restored(members.folder / "backup"):
        pass
    members.wait()
    agents.expect("lock 10 app/fenced/@", "stale_token")
    agents.eventually("events", "restore")


def test_a_refused_keep_alive_ends_only_its_own_lock(agents, store):
    def span(prefix):
        return {
            "key": base64.b64encode(f"{prefix}/".encode()).decode(),
            "range_end": base64.b64encode(f"{prefix}0".encode()).decode(),
        }

    with blocking.Etcd(store, user="root", password="root") as root:
        for name in ("root", "app"):
            root.call("/v3/auth/user/add", {"name": name, "password": name})
            root.call("/v3/auth/role/add", {"name": name})
            root.call("/v3/auth/user/grant", {"user": name, "role": name})
        for prefix in ("old", "new"):
            root.call("/v3/auth/role/grant", {"name": "app", "perm": {"permType": "READWRITE", **span(prefix)}})
        root.call("/v3/auth/enable", {})
        names = [f"{'new' if number % 5 else 'old'}/@{number}" for number in range(50)]
        agents.expect(f"connect - - app app 30000 {store}")
        agents.expect(f"lock 6 {' '.join(names)}")
        root.call("/v3/auth/role/revoke", {"role": "app", **span("old")})
    agents.eventually("held " + " ".join(name for name in names if name.startswith("old")), "0")
    time.sleep(2)
    agents.expect("held " + " ".join(name for name in names if name.startswith("new")), "ok 40")


def test_a_write_at_the_quota_has_an_unknown_outcome_with_its_cause(agents, store):
    with blocking.Etcd(store) as root:
        root.call("/v3/maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 1})
    agents.expect(f"connect - - - - 30000 {store}")
    agents.expect("put a 1", "unknown_outcome no_space")


def test_a_burst_of_8000_puts_to_a_member_100_ms_away_succeeds(agents, store, stack):
    url = stack.enter_context(distant(int(store.rpartition(":")[2]), 0.1))
    agents.expect(f"connect - - - - 10000 {url}")
    for agent in agents.all:
        agents.expect("burst @/ 8000", "ok", [agent])
    with blocking.Etcd(store) as etcd:
        assert len(etcd.get_prefix("")) == 8_000 * len(agents.all)


@contextlib.contextmanager
def paused(agents):
    for agent in agents.all:
        agent.process.send_signal(signal.SIGSTOP)
    yield
    for agent in agents.all:
        agent.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def distant(port, round_trip):
    """Yields the URL of a relay to `port` that delays each response by `round_trip` seconds."""

    async def copy(reader, writer, delay):
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 16):
                loop.call_later(delay, writer.write, data)
        loop.call_later(delay, writer.close)

    async def serve(near_reader, near_writer):
        far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
        await asyncio.gather(copy(near_reader, far_writer, 0), copy(far_reader, near_writer, round_trip))

    with asyncio.Runner() as runner, ThreadPoolExecutor() as threads:
        loop, stop = runner.get_loop(), asyncio.Event()
        server = runner.run(asyncio.start_server(serve, "127.0.0.1", 0))
        running = threads.submit(loop.run_until_complete, stop.wait())
        try:
            yield f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        finally:
            loop.call_soon_threadsafe(stop.set)
            running.result()
            server.close()
