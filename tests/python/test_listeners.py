"""One contract for the three ways to serve a world: the command, Python and Node. Each runs in its own process."""

import contextlib
import json
import socket
import subprocess
import sys
import time
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from test_command import QUORATE, request

PASSWORD = "p@ss-w.rd !é"
# These print the URL and the ports. Then they answer each line of a method and its arguments.
PYTHON = """
import json, sys
from quorate.testing import Servers
servers = Servers(sys.argv[1], password=sys.argv[2])
print(json.dumps({"url": servers.url, "ports": servers.ports}), flush=True)
for method, *arguments in map(json.loads, sys.stdin):
    try:
        result = dict(zip(("from", "to"), getattr(servers, method)(*arguments) or ()))
    except Exception as error:
        result = {"error": str(error)}
    print(json.dumps(result), flush=True)
"""
NODE = """
import { createInterface } from "node:readline";
import { Servers } from "quorate/testing";
const [, system, password] = process.argv;
const servers = await Servers.start(system, { password });
console.log(JSON.stringify({ url: servers.url, ports: servers.ports }));
for await (const line of createInterface(process.stdin)) {
  const [method, ...values] = JSON.parse(line);
  try {
    console.log(JSON.stringify(servers[method](...values) ?? {}));
  } catch (error) {
    console.log(JSON.stringify({ error: error.message }));
  }
}
"""


class Served:
    def __init__(self, process, log):
        self.process, self.log = process, log
        info = json.loads(process.stdout.readline())
        self.url, self.control = info["url"], info.get("control")
        self.ports = info.get("ports") or [urlsplit(f"//{address}").port for address in info["addresses"]]

    def call(self, method, **arguments):
        if self.control:
            return request("POST", f"{self.control}/{method}", arguments)[1]
        print(json.dumps([method, *arguments.values()]), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def connect(self, machine):
        return socket.create_connection(("127.0.0.1", self.ports[machine - 1]), timeout=60)

    def send(self, machine, command="PING"):
        """Returns the first line of the reply, or `None` if the connection fails."""
        with contextlib.suppress(ConnectionError), self.connect(machine) as client, client.makefile("rb") as replies:
            client.sendall(f'AUTH "{PASSWORD}"\r\n{command}\r\n'.encode())
            replies.readline()
            return replies.readline().decode().strip() or None
        return None


@pytest.fixture(params=["command", "python", "node"])
def serve(request, tmp_path):
    def start(system):
        command = {
            "command": [QUORATE, "serve", "--json", system, "--password", PASSWORD],
            "python": [sys.executable, "-c", PYTHON, system, PASSWORD],
            "node": ["node", "--input-type=module", "-e", NODE, system, PASSWORD],
        }[request.param]
        log = tmp_path / "stderr"
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": stack.enter_context(log.open("w"))}
        limited = ["sh", "-c", 'ulimit -n 256 && exec "$@"', "sh", *command]
        process = stack.enter_context(subprocess.Popen(limited, cwd=Path(__file__).parent, text=True, **pipes))
        stack.callback(process.kill)
        return Served(process, log)

    with contextlib.ExitStack() as stack:
        yield start


def wait_until(holds):
    deadline = time.monotonic() + 60
    while not holds():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_restart_on_a_port_in_use_logs_once_and_recovers(serve):
    servers = serve("sentinel")
    servers.call("act", action="crash 1")
    assert servers.send(1) is None
    with socket.create_server(("127.0.0.1", servers.ports[0])):
        servers.call("act", action="restart 1")
        wait_until(lambda: f"cannot listen on 127.0.0.1:{servers.ports[0]}" in servers.log.read_text())
        assert servers.send(2) == "+PONG"
    wait_until(lambda: servers.send(1) == "+PONG")
    assert servers.log.read_text().count("cannot listen") == 1


def test_servers_recover_after_running_out_of_descriptors(serve):
    servers = serve("redis")
    with contextlib.ExitStack() as clients:
        for _ in range(300):
            clients.enter_context(servers.connect(1))
        time.sleep(0.3)
    wait_until(lambda: servers.send(1) == "+PONG")


def test_urls_are_escaped_and_durations_may_be_fractional(serve):
    servers = serve("redis")
    assert servers.url == f"redis://default:p%40ss-w.rd%20%21%C3%A9@127.0.0.1:{servers.ports[0]}"
    assert servers.send(1, "SET k v PX 90400") == "+OK"
    for invalid in ("1.s", ".5s", "1.5", "1.5.5s", "-1s", "1m"):
        assert invalid in servers.call("advance", time=invalid)["error"]
    assert servers.send(1, "EXISTS k") == ":1"
    assert servers.call("advance", time="90.5s") == {}
    assert servers.send(1, "EXISTS k") == ":0"


@pytest.mark.parametrize("system", ["sentinel", "cluster"])
def test_failover_returns_once_the_successor_takes_writes(serve, system):
    servers = serve(system)
    assert "neither a master nor the leader" in servers.call("failover", machine=5)["error"]
    machines = servers.call("failover")
    assert (machines["from"], servers.send(1), servers.send(machines["to"], "SET bar 1")) == (1, None, "+OK")


def test_a_crash_with_an_unread_request_resets_the_connection(serve):
    servers = serve("redis")
    with servers.connect(1) as busy, servers.connect(1) as idle:
        assert servers.send(1) == "+PONG"
        servers.call("act", action="pause master")
        busy.sendall(b"PING\r\n")
        servers.call("advance", time="1ms")
        servers.call("act", action="crash 1")
        assert idle.recv(9) == b""
        with pytest.raises(ConnectionResetError):
            busy.recv(9)


def test_a_subscriber_that_does_not_read_is_dropped_at_its_limit(serve):
    servers = serve("redis")
    assert servers.send(1, 'CONFIG SET client-output-buffer-limit "pubsub 1mb 0 0"') == "+OK"
    publish = "EVAL \"return redis.call('PUBLISH', 'news', string.rep('x', 400000))\" 0"
    with servers.connect(1) as subscriber:
        subscriber.sendall(f'AUTH "{PASSWORD}"\r\nSUBSCRIBE news\r\n'.encode())
        wait_until(lambda: servers.send(1, publish) == ":1")
        assert servers.send(1, publish) == ":1"
        assert any(servers.send(1, publish) == ":0" for _ in range(60))


def test_a_half_open_connection_stays_silent_while_new_ones_work(serve):
    servers = serve("redis")
    with servers.connect(1) as old:
        assert servers.send(1) == "+PONG"
        servers.call("act", action="half-open")
        old.sendall(b"PING\r\n")
        assert servers.send(1) == "+PONG"
        old.settimeout(0.1)
        with pytest.raises(TimeoutError):
            old.recv(9)


def test_redirects_lead_to_a_new_address_and_the_old_one_refuses(serve):
    servers = serve("cluster")
    servers.call("act", action="readdress 1")
    wait_until(lambda: servers.send(1) is None)
    servers.ports[0] = int(servers.send(2, "GET bar").rpartition(":")[2])
    assert servers.send(1, "SET bar 1") == "+OK"


def test_a_managed_endpoint_refuses_until_there_is_a_new_master(serve):
    servers = serve("managed")
    servers.call("act", action="crash master")
    assert servers.send(1) is None
    servers.call("advance", time="30s")
    wait_until(lambda: servers.send(1, "SET k 1") == "+OK")
