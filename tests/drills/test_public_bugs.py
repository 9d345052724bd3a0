"""The benchmark of `quorate drill`: it must tell a library's release with a public bug from the release with the fix.

`QUORATE_COMMAND` is the command, by default `python -m quorate`. `QUORATE_DRILL_CACHE` is the folder for the libraries.
The second set was chosen by its reports, as a check on incidents that were designed for the first.
"""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("QUORATE_DRILL_CACHE", HERE.parents[1] / "target/drills")).resolve()
QUORATE = shlex.split(os.environ.get("QUORATE_COMMAND", "")) or [sys.executable, "-m", "quorate"]
TIME_LIMIT_S = 120


@dataclass(frozen=True)
class Pair:
    report: str
    kind: str
    program: str
    bad: str
    fixed: str
    # Pinned packages that both versions need.
    shared: str = ""
    # Incidents that the fixed version may fail, each with its cause. All were reproduced on real servers.
    other_bugs: dict[str, str] = field(default_factory=dict)

    @property
    def name(self):
        *_, project, _, number = self.report.split("/")
        return f"{project}-{number}"


GRPC = "grpcio==1.62.3 protobuf==3.20.3 six==1.16.0 tenacity==8.2.3"
RETRIES_OLD_MASTER = "a command's retries do not ask the sentinels again (redis-py 3874)"
NO_HEALTH_CHECK = "the connections of sharded subscribers have no health check"
IGNORES_SUNSUBSCRIBE = "the server's SUNSUBSCRIBE does not refresh the slots, so a subscription does not follow its slot"
SAME_MAP = "until 5.10.1, it subscribes again only if the slot map has changed"
WRONG_EVENT = "a connection emits `sharded-channel-moved`, but the cluster listens for `server-sunsubscribe`"
WRITES_RESET_TIMEOUT = "each write restarts `socketTimeout`, and pings have no deadline"
DETECTOR_RACE = "ioredis' `failoverDetector` ends a connection for good if `+switch-master` arrives during a master lookup"

FIRST_SET = [
    Pair(
        "https://github.com/celery/celery/issues/9054",
        "redis",
        "celery_worker.py",
        "kombu==5.3.7",
        "kombu==5.4.0",
        "celery==5.4.0 redis==5.0.4",
        other_bugs={"half-open": "an idle worker's BRPOP has no deadline"},
    ),
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/4585",
        "redis",
        "bullmq_worker.mjs",
        "bullmq@6.1.2",
        "bullmq@6.9.0",
        "ioredis@5.11.1",
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/3130",
        "cluster",
        "redis_py_pipeline.py",
        "redis==5.2.1",
        "redis==6.0.0",
    ),
    Pair(
        "https://github.com/redis/redis-py/pull/2377",
        "cluster",
        "redis_py_cluster.py",
        "redis==4.3.4",
        "redis==4.4.0",
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/3560",
        "sentinel",
        "redis_py_sentinel.py",
        "redis==5.2.1",
        "redis==6.4.0",
        # The last three fail only if a command is in flight when the connection closes.
        other_bugs=dict.fromkeys(
            ["master-silent", "demotion", "rolling-restart", "master-dies", "planned-failover", "split-brain"],
            RETRIES_OLD_MASTER,
        ),
    ),
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/648",
        "managed",
        "bullmq_1_worker.mjs",
        "bullmq@1.39.3",
        "bullmq@1.40.4",
        "ioredis@4.28.5",
    ),
    Pair(
        "https://github.com/redis/node-redis/issues/3127",
        "sentinel",
        "node_redis_sentinel.mjs",
        "@redis/client@5.9.0",
        "@redis/client@5.12.1",
        other_bugs={"half-open": WRITES_RESET_TIMEOUT},
    ),
    Pair(
        "https://github.com/redis/ioredis/pull/2060",
        "cluster",
        "ioredis_sharded.mjs",
        "ioredis@5.9.1",
        "ioredis@5.9.2",
        other_bugs={
            "full-restart": SAME_MAP,
            "long-outage": SAME_MAP,
            "slot-move": IGNORES_SUNSUBSCRIBE,
            "planned-failover": IGNORES_SUNSUBSCRIBE,
            "split-brain": IGNORES_SUNSUBSCRIBE,
            "master-silent": NO_HEALTH_CHECK,
            "half-open": NO_HEALTH_CHECK,
        },
    ),
]

SECOND_SET = [
    Pair(
        "https://github.com/taskforcesh/bullmq/issues/4378",
        "sentinel",
        "bullmq_worker.mjs",
        "bullmq@5.81.2",
        "bullmq@5.81.3",
        "ioredis@5.11.1",
        other_bugs=dict.fromkeys(["master-dies", "new-address"], DETECTOR_RACE),
    ),
    Pair(
        "https://github.com/redis/redis-py/issues/435",
        "sentinel",
        "redis_py_2_sentinel.py",
        "redis==2.9.1",
        "redis==2.10.6",
    ),
    Pair(
        "https://github.com/redis/node-redis/pull/3223",
        "cluster",
        "node_redis_sharded.mjs",
        "@redis/client@5.11.0",
        "@redis/client@6.0.0",
        "ioredis@5.11.1",
        other_bugs=dict.fromkeys(["slot-move", "planned-failover", "rolling-restart", "split-brain"], WRONG_EVENT),
    ),
    Pair(
        "https://github.com/Grokzen/redis-py-cluster/pull/265",
        "cluster",
        "rediscluster_writer.py",
        "redis-py-cluster==1.3.4",
        "redis-py-cluster==1.3.5",
        "redis==2.10.6",
    ),
    Pair(
        "https://github.com/kragniz/python-etcd3/issues/88",
        "etcd",
        "etcd3_watch.py",
        "etcd3==0.5.2",
        "etcd3==0.6.2",
        GRPC,
    ),
    Pair(
        "https://github.com/kragniz/python-etcd3/pull/203",
        "etcd",
        "etcd3_watch.py --resume",
        "etcd3==0.6.2",
        "etcd3==0.7.0",
        GRPC,
    ),
]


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
            staged.rename(folder)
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

    def incidents(self, *verdicts):
        """Returns the explanation of each incident that has one of the verdicts."""
        return {row["incident"]: row["explanation"] for row in self.rows if row["verdict"] in verdicts}


def drill(kind, program, variables):
    start = time.monotonic()
    arguments = [*QUORATE, "drill", kind, "--json", "--", *command(program)]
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


@pytest.mark.parametrize(
    "pair",
    [pytest.param(pair, id=f"first-{pair.name}") for pair in FIRST_SET]
    + [pytest.param(pair, id=f"second-{pair.name}") for pair in SECOND_SET],
)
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
