"""The benchmark of `quorate drill`: it must tell a library's release with a public bug from the release with the fix.

`QUORATE_COMMAND` is the command, by default `python -m quorate`. `QUORATE_DRILL_CACHE` is the folder for the libraries.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

import pytest

from .pairs import FIRST_SET, SECOND_SET, THIRD_SET

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("QUORATE_DRILL_CACHE", HERE.parents[1] / "target/drills")).resolve()
QUORATE = shlex.split(os.environ.get("QUORATE_COMMAND", "")) or [sys.executable, "-m", "quorate"]
TIME_LIMIT_S = 120


def install(packages):
    """Installs pins of pip (`a==1`) or npm (`a@1`) unless they are cached. Returns the variable that selects them."""
    is_python = "==" in packages
    name = re.sub(r"[^\w.]+", "-", packages).strip("-")
    folder = CACHE / (sys.implementation.cache_tag if is_python else "node") / name
    if not folder.exists():
        folder.parent.mkdir(parents=True, exist_ok=True)
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target"]
        npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", "--prefix"]
        # An interrupted installation must not count as cached.
        with tempfile.TemporaryDirectory(dir=folder.parent) as temporary:
            staged = Path(temporary, "packages")
            subprocess.run([*(pip if is_python else npm), staged, *packages.split()], check=True)
            try:
                staged.rename(folder)
            except OSError:
                # Another test may have installed the same pins meanwhile.
                if not folder.exists():
                    raise
    return {"PYTHONPATH": str(folder)} if is_python else {"NODE_PATH": str(folder / "node_modules")}


def command(program):
    file, *arguments = program.split()
    if file.endswith(".rs"):
        return [os.environ["QUORATE_DRILL_TOKIO"], *arguments]
    if file.endswith(".c"):
        prefix, built = Path(os.environ["QUORATE_C_PREFIX"]), CACHE / "-".join(program.split())
        CACHE.mkdir(parents=True, exist_ok=True)
        flags = [f"-I{prefix}/include", f"-L{prefix}/lib", f"-Wl,-rpath,{prefix}/lib", "-lquorate"]
        subprocess.run([os.environ.get("CC", "cc"), HERE / "programs" / file, "-o", built, *flags], check=True)
        return [built, *arguments]
    return [sys.executable if file.endswith(".py") else "node", str(HERE / "programs" / file), *arguments]


@dataclass(frozen=True)
class Drill:
    rows: list[dict]
    seconds: float

    @property
    def verdicts(self):
        return {row["incident"]: row["verdict"] for row in self.rows}

    def incidents(self, *verdicts):
        """Returns the explanation of each incident that has one of the verdicts."""
        return {row["incident"]: row["explanation"] for row in self.rows if row["verdict"] in verdicts}


def drill(kind, program, variables, *, incidents=(), disguise=None):
    """Runs the named incidents, or all. `disguise` is a mode of `programs/disguise.py`."""
    options = ["--incident", ",".join(incidents)] if incidents else []
    # `-E` hides the pinned packages from the wrapper. Its child still inherits `PYTHONPATH`.
    wrapper = [sys.executable, "-E", str(HERE / "programs/disguise.py"), disguise, kind] if disguise else []
    start = time.monotonic()
    arguments = [*QUORATE, "drill", kind, "--json", *options, "--", *wrapper, *command(program)]
    with subprocess.Popen(arguments, env=os.environ | variables, stdout=subprocess.PIPE, text=True) as process:
        try:
            output, _ = process.communicate(timeout=2 * TIME_LIMIT_S)
        finally:
            process.terminate()  # Unlike SIGKILL, this lets the drill stop its programs.
    assert output, f"the drill printed nothing, and exited with {process.returncode}"
    rows = json.loads(output)["rows"]
    assert rows, f"the drill ran no incident: {output}"
    return Drill(rows, time.monotonic() - start)


def print_row(*cells):
    print("|", " | ".join(cells), "|")


def listed(incidents):
    return ", ".join(sorted(incidents)) or "none"


def cases(**sets):
    return [pytest.param(pair, id=f"{name}-{pair.name}") for name, pairs in sets.items() for pair in pairs]


@pytest.mark.parametrize("pair", cases(first=FIRST_SET, second=SECOND_SET, third=THIRD_SET))
def test_bad_version_fails_an_incident_that_the_fixed_version_passes(pair):
    bad, fixed = (drill(pair.kind, pair.program, install(f"{pin} {pair.shared}")) for pin in (pair.bad, pair.fixed))
    found = bad.incidents("failed").keys() & fixed.incidents("passed").keys()
    failures = fixed.incidents("failed")
    times = f"{bad.seconds:.0f} s, {fixed.seconds:.0f} s"
    print_row(pair.name, pair.bad, pair.fixed, f"found by: {listed(found)}", f"fixed fails: {listed(failures)}", times)
    assert found, f"no incident tells the versions apart; the bad one failed: {listed(bad.incidents('failed'))}"
    assert {incident: why for incident, why in failures.items() if incident not in pair.other_bugs} == {}
    assert max(bad.seconds, fixed.seconds) <= TIME_LIMIT_S


@pytest.mark.parametrize(
    ("kind", "program"),
    [
        (kind, program.format(kind))
        for kind in ["redis", "sentinel", "cluster", "managed"]
        for program in ["own_redis.py {} blocking", "own_redis.py {} aio", "own_redis.mjs {}", "own_redis.c {}", "own.rs {}"]
    ]
    + [("etcd", program) for program in ["own_etcd.py", "own_etcd.mjs", "own.rs etcd"]],
)
def test_own_client_passes_every_incident(kind, program):
    # By default, a write waits 60 seconds for a silent server.
    result = drill(kind, program, {"QUORATE_DRILL_WORK_S": "30", "QUORATE_DRILL_RECOVERY_S": "60"})
    not_passed = result.incidents("failed", "inconclusive")
    print_row(program, f"{len(result.rows)} incidents", f"not passed: {listed(not_passed)}", f"{result.seconds:.0f} s")
    assert not_passed == {}
    assert result.seconds <= TIME_LIMIT_S
