"""Runs the Sentinel tests of a Redis or Valkey source tree, with our sentinel in place of theirs.

`sentinel_suite.py SOURCE_TREE SENTINEL_NODE [FILE_PREFIX...]` prints PASS or FAIL for each test file.
The servers are the `redis-server` on the PATH. The suite runs in a copy, in which only addresses are changed: to loopback.
"""

import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

TIMEOUT_SECONDS = 600


def prepare(source: Path, copy: Path, sentinel: Path) -> None:
    for folder in ("sentinel", "support", "helpers"):
        shutil.copytree(source / "tests" / folder, copy / "tests" / folder)
    shutil.copy(source / "tests/instances.tcl", copy / "tests")
    (copy / "tests/sentinel/tmp").mkdir(exist_ok=True)
    # Its base configuration monitors a private address. Nothing listens on this one.
    base = copy / "tests/sentinel/tests/includes/sentinel.conf"
    base.write_text(re.sub(r"(?m)^(sentinel monitor \S+) \S+", r"\1 127.0.0.2", base.read_text()))
    # It looks for free ports by listening on all interfaces.
    util = copy / "tests/support/util.tcl"
    util.write_text(util.read_text().replace("socket -server 127.0.0.1 ", "socket -server 127.0.0.1 -myaddr 127.0.0.1 "))
    commands = {"server": 'redis-server "$@"', "sentinel": f'{shlex.quote(str(sentinel))} "$1" --scripts'}
    (copy / "src").mkdir()
    for product in ("redis", "valkey"):
        for name, command in commands.items():
            program = copy / "src" / f"{product}-{name}"
            program.write_text(f"#!/bin/sh\nexec {command}\n")
            program.chmod(0o755)


def run_file(copy: Path, name: str) -> bool:
    command = ["tclsh", "tests/sentinel/run.tcl", "--single", name, "--config", "bind", "127.0.0.1"]
    with tempfile.TemporaryFile("w+") as log:
        suite = subprocess.Popen(command, cwd=copy, stdout=log, stderr=log, start_new_session=True)
        try:
            with contextlib.suppress(subprocess.TimeoutExpired):
                suite.wait(TIMEOUT_SECONDS)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(suite.pid, signal.SIGKILL)
        log.seek(0)
        output = log.read()
    has_passed = suite.wait() == 0 and f"Testing unit: {name}" in output and "GOOD! No errors." in output
    print(f"PASS {name}" if has_passed else f"{output}\nFAIL {name}", flush=True)
    return has_passed


def main(source: str, sentinel: str, *prefixes: str) -> int:
    names = sorted(path.name for path in Path(source, "tests/sentinel/tests").glob("*.tcl"))
    names = [name for name in names if name.startswith(prefixes or "")]
    if not names:
        sys.exit(f"{source} has no such files in tests/sentinel/tests")
    with tempfile.TemporaryDirectory() as copy:
        prepare(Path(source), Path(copy), Path(sentinel).resolve())
        failed = [name for name in names if not run_file(Path(copy), name)]
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
