"""Runs a test file of redis-py, unmodified, on a real and on a simulated server, and compares the results.

`redis_py_suite.py SOURCE_TREE [FILE]` prints each test that passes only on the real server, and then PASS or FAIL. FILE is
`tests/test_commands.py` by default. The real server is the `redis-server` on the PATH, and the client is the tree's own.

Some tests connect to fixed ports such as 6379. Those connections are refused here, so the tests fail on both servers.
"""

import contextlib
import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

HOST = "127.0.0.1"
COMMANDS = "tests/test_commands.py"
# For other files, every test that passes on the real server must pass.
REQUIRED = {COMMANDS: 390}
TIMEOUT_SECONDS = 900

# Runs pytest in a process that can connect only to the port in its first argument.
PYTEST = """
import sys, pytest
port = int(sys.argv[1])
def refuse_other_servers(event, args):
    if event == "socket.connect" and tuple(args[1][:2]) != ("127.0.0.1", port):
        raise ConnectionRefusedError(f"{args[1]} is not the server under test")
    if event == "socket.getaddrinfo" and args[0] not in ("127.0.0.1", "localhost"):
        raise ConnectionRefusedError(f"{args[0]} is not the server under test")
sys.addaudithook(refuse_other_servers)
sys.exit(pytest.main(sys.argv[2:]))
"""


def main(source: Path, file: str) -> int:
    from quorate.testing import Servers

    with real_server() as port:
        real = run_tests(source, file, port)
    with Servers("redis") as servers:
        simulated = run_tests(source, file, servers.port)
    expected = [name for name, failure in real.items() if failure is None]
    failures = {name: failure for name in expected if (failure := simulated.get(name, "did not run")) is not None}
    for name, failure in failures.items():
        print(f"differs: {name}: {failure:.160}")
    passed, required = len(expected) - len(failures), REQUIRED.get(file, max(len(expected), 1))
    verdict = "PASS" if passed >= required else "FAIL"
    print(f"{verdict} {file}: {passed} of the {len(expected)} tests that pass on the real server; {required} are required")
    return int(passed < required)


@contextlib.contextmanager
def real_server() -> Iterator[int]:
    """Runs `redis-server` on a free port, and yields the port."""
    with socket.socket() as reserved, tempfile.TemporaryDirectory() as folder:
        # The port stays bound without listening, so that no other program gets it while the server starts.
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind((HOST, 0))
        port = reserved.getsockname()[1]
        options = ["--bind", HOST, "--port", str(port), "--dir", folder, "--enable-debug-command", "yes"]
        server = subprocess.Popen(["redis-server", *options], stdout=subprocess.DEVNULL)
        try:
            while not accepts(port):
                if server.poll() is not None:
                    sys.exit("redis-server did not start")
                time.sleep(0.05)
            yield port
        finally:
            server.kill()
            server.wait()


def accepts(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


def run_tests(source: Path, file: str, port: int) -> dict[str, str | None]:
    """Returns each test's reason for failing or being skipped, or `None` if it passed."""
    url = f"redis://{HOST}:{port}/0"
    # These variables would point the suite at a managed database.
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("RE_", "REDIS_"))}
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.xml")
        options = [f"--redis-url={url}", f"--redis-mod-url={url}", f"--junitxml={report}", "-m", "not onlycluster"]
        command = [sys.executable, "-B", "-c", PYTEST, str(port), file, "-q", "-p", "no:cacheprovider", "--tb=line", *options]
        run = subprocess.run(command, cwd=source, env=environment, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        if run.returncode not in (0, 1):
            sys.exit(f"pytest did not run the tests:\n{run.stdout[-2000:]}{run.stderr[-2000:]}")
        cases = ElementTree.parse(report).iter("testcase")
        return {f"{case.get('classname', '').rpartition('.')[2]}::{case.get('name')}": failure_of(case) for case in cases}


def failure_of(case: ElementTree.Element) -> str | None:
    problems = (child for child in case if child.tag in ("failure", "error", "skipped"))
    return next((" ".join(problem.get("message", problem.tag).split()) for problem in problems), None)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]), sys.argv[2] if len(sys.argv) == 3 else COMMANDS))
