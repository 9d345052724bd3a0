"""Runs etcd for the benchmarks, and prints its URL. For each input line ``KEY COUNT``, it puts that key so many times.
If it ends with a slash, it puts so many numbered keys below it instead, 100 in each transaction.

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


def put(connection: HTTPConnection, *keys: str) -> None:
    puts = [{"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(b"v" * 20).decode()} for key in keys]
    connection.request("POST", "/v3/kv/txn", json.dumps({"success": [{"request_put": one} for one in puts]}).encode())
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
                width = 100 if key.endswith("/") else 1
                for first in range(0, int(count), width):
                    put(connection, *([f"{key}{first + number}" for number in range(width)] if width > 1 else [key]))
        finally:
            server.kill()


if __name__ == "__main__":
    main()
