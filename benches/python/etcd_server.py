"""Runs etcd for the benchmarks, and prints its URL. For each input line ``KEY COUNT``, it puts that key so many times.

The writes come from this process, so that they do not count toward a watcher's CPU time.
"""

import base64
import contextlib
import json
import socket
import subprocess
import sys
import tempfile
import time
from http.client import HTTPConnection


def put(connection: HTTPConnection, key: str) -> None:
    fields = {"key": key, "value": "v" * 20}
    body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in fields.items()})
    connection.request("POST", "/v3/kv/put", body.encode())
    connection.getresponse().read()


def connect(port: int) -> HTTPConnection:
    for _ in range(300):
        connection = HTTPConnection("127.0.0.1", port)
        with contextlib.suppress(ConnectionError):
            put(connection, "ready")
            return connection
        time.sleep(0.1)
    raise TimeoutError("etcd did not start")


def main() -> None:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        port, peers = one.getsockname()[1], f"http://127.0.0.1:{other.getsockname()[1]}"
    url = f"http://127.0.0.1:{port}"
    options = [f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--initial-cluster=default={peers}"]
    options += [f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}", "--unsafe-no-fsync"]
    with (
        tempfile.TemporaryDirectory() as folder,
        subprocess.Popen(["etcd", f"--data-dir={folder}", *options], stderr=subprocess.DEVNULL) as server,
    ):
        try:
            connection = connect(port)
            print(url, flush=True)
            for key, count in map(str.split, sys.stdin):
                for _ in range(int(count)):
                    put(connection, key)
        finally:
            server.kill()


if __name__ == "__main__":
    main()
