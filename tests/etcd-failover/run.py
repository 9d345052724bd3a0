"""Six consumers share jobs through a lock with fencing, while real etcd members and the lock's holder fail.

Four reach the members through one address: that of HAProxy, or of another deployment's proxy.
Each consumer also writes, reads and watches one key. `etcd_checker.py` judges what they report.
"""

import argparse
import base64
import contextlib
import json
import random
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from balancer import Balancer, grpc_proxy, haproxy, nginx
from etcd_checker import Write, outages, violations
from members import PASSWORD, USER, Members, start_thread

HERE = Path(__file__).parent
DRIVERS = ("asyncio", "node-json", "tokio-json", "node", "tokio", "blocking")
TTL_SECONDS = 10
PATIENCE_SECONDS = 120
"""The time without progress after which the consumers count as stuck."""
PAUSED_HOLDER, FROZEN_LEADER = "paused holder", "frozen leader"
"""The faults that may cost the holder its lock. A leader that wakes up may revoke live leases (etcd-io/etcd#15247)."""


@dataclass(frozen=True)
class Deployment:
    proxy: Callable = haproxy
    faults: tuple[str, ...] = ("killed", "frozen", "cut_off")
    """nginx and etcd's proxy do not check their members, so no client gets around one that is frozen or cut off."""
    has_gateway: bool = True
    ends_tls: bool = False
    server_usage: str | None = None
    has_simple_tokens: bool = False
    """Only these name an index of the log. With JWTs that expire, watches behind etcd's proxy fall silent."""
    is_restored: bool = False


DEPLOYMENTS = {
    "haproxy-tcp": Deployment(),
    "haproxy-http1": Deployment(partial(haproxy, protocols="http/1.1"), ends_tls=True),
    "haproxy-http2": Deployment(partial(haproxy, protocols="h2"), has_gateway=False, ends_tls=True),
    "nginx": Deployment(nginx, ("killed",), has_gateway=False, ends_tls=True),
    "grpc-proxy": Deployment(grpc_proxy, ("killed",), has_gateway=False, ends_tls=True, has_simple_tokens=True),
    "server-certificates": Deployment(has_gateway=False, server_usage="serverAuth"),
    "restore": Deployment(faults=("killed",), has_simple_tokens=True, is_restored=True),
}


class Consumer:
    """A process that prints its events. Its arguments are its name, the certificates' folder, its login, TTL and URLs."""

    def __init__(self, command, name, deployment, members, balancer, stack):
        self.name, self.report = name, []
        # Over gRPC, two consumers log in by their certificate, and the others with tokens.
        by_certificate = "json" not in command and name in ("c3", "c4") and not deployment.ends_tls
        login = [members.login_folder, "", ""] if by_certificate else [members.folder, USER, PASSWORD]
        urls = members.urls if name in ("c0", "c1") and not deployment.ends_tls else [balancer.url]
        arguments = [name, *login, str(TTL_SECONDS), *urls]
        self.process = subprocess.Popen([*command, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        stack.callback(self.process.wait)
        stack.callback(self.process.kill)
        start_thread(lambda: [self.report.append(line.split()) for line in self.process.stdout])

    def lines(self, *kinds):
        return [line for line in list(self.report) if line[0] in kinds]

    def last(self, kind):
        return next((int(line[1]) for line in reversed(self.report) if line[0] == kind), 0)


def wait_until(what, consumers, condition):
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        ended = [(one.name, one.process.returncode, one.report[-3:]) for one in consumers if one.process.poll() is not None]
        assert not ended, f"consumers ended before {what}: {ended}"
        assert time.monotonic() < deadline, f"timed out before {what}: {[consumer.report[-3:] for consumer in consumers]}"
        time.sleep(0.1)


def wait_for_progress(what, consumers, jobs):
    """Waits until every consumer has written and watched again, and a job was committed unless they are nearly used up."""

    def counts():
        puts = [sum(line[4].isdigit() for line in consumer.lines("put")) for consumer in consumers]
        return [*puts, *(consumer.last("saw") for consumer in consumers)]

    def last_job():
        return max(consumer.last("done") for consumer in consumers)

    before, job = counts(), min(last_job() + 2, len(jobs) - 10)
    wait_until(what, consumers, lambda: all(new > old + 1 for new, old in zip(counts(), before, strict=True)))
    wait_until(what, consumers, lambda: last_job() >= job)


def pause_holder(consumers):
    """Freezes the lock's holder until another consumer has taken over."""
    token, holder = max(((consumer.last("held"), consumer) for consumer in consumers), key=lambda pair: pair[0])
    holder.process.send_signal(signal.SIGSTOP)
    wait_until("another consumer took over", consumers, lambda: any(other.last("held") > token for other in consumers))
    holder.process.send_signal(signal.SIGCONT)


def add_jobs(members, jobs, count):
    for _ in range(0, count, 100):
        batch = [f"{number:06}" for number in range(len(jobs), len(jobs) + 100)]
        puts = "".join(f"put app/jobs/{job} x\n" for job in batch)
        subprocess.run(
            members.command("txn", "--interactive=false"), input=f"\n{puts}\n\n", text=True, check=True, capture_output=True
        )
        jobs += batch


def remaining_jobs(members):
    return json.loads(members.control("get", "--prefix", "app/jobs/", "--limit=1", "-w", "json")).get("count", 0)


def read_history(members):
    """Returns every put below `app/`, as etcdctl reports it."""
    members.control("put", "app/end", "x")
    writes = []
    with subprocess.Popen(
        members.command("watch", "--prefix", "app/", "--rev=1", "-w", "json"), stdout=subprocess.PIPE
    ) as watch:
        for line in watch.stdout:
            for kv in (event["kv"] for event in json.loads(line)["Events"] if not event.get("type")):
                key, value = (base64.b64decode(kv.get(field, "")).decode() for field in ("key", "value"))
                writes.append(Write(key.removeprefix("app/"), value, kv["mod_revision"]))
            if writes[-1].key == "end":
                watch.kill()
    return writes


def restore(members, consumers, jobs):
    """Restores a backup that is some seconds old. What the consumers have reported until then no longer counts."""
    add_jobs(members, jobs, 600)
    wait_for_progress("the backup", consumers, jobs)
    members.control("snapshot", "save", members.folder / "backup", urls=members.urls[:1])
    # The holder's key and the tokens of a new login are then newer than the backup.
    pause_holder(consumers)
    wait_for_progress("the restore", consumers, jobs)
    with members.restored(members.folder / "backup"):
        for consumer in consumers:
            consumer.report.clear()
    members.wait()
    wait_for_progress("all went on after the restore", consumers, jobs)


def inject_faults(deployment, members, balancer, consumers, jobs, minimum_jobs, choices):
    """Repeats rounds of all faults until enough jobs were queued. Returns the number of faults of each kind."""
    faults = Counter()
    while len(jobs) < minimum_jobs or not faults:
        # Clients move on to the next member, so this order hits the one that they use.
        failures = enumerate(getattr(members, name) for name in choices.sample(deployment.faults, len(deployment.faults)))
        for member, fault in [*failures, (0, members.replaced), (0, balancer.slow_link), (0, None)]:
            add_jobs(members, jobs, 600 - remaining_jobs(members))
            wait_for_progress("the next fault", consumers, jobs)
            if fault:
                freezes_leader = fault == members.frozen and members.is_leader(member)
                faults[FROZEN_LEADER if freezes_leader else fault.__name__] += 1
                with fault(member):
                    time.sleep(choices.uniform(2, 4))
                    wait_for_progress(f"all went on with member {member} {fault.__name__}", consumers, jobs)
                members.wait()
            else:
                pause_holder(consumers)
                faults[PAUSED_HOLDER] += 1
    return faults


def run(commands, folder, options):
    """Returns the violations, and a summary."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with contextlib.ExitStack() as stack:
        deployment = DEPLOYMENTS[options.deployment]
        members, jobs = Members(folder, stack, deployment.server_usage, deployment.has_simple_tokens), []
        members.control("put", "app/register", "initial")
        balancer = Balancer(members, stack, deployment.proxy)
        commands = [command for command in commands if deployment.has_gateway or "json" not in command]
        consumers = [Consumer(commands[n % len(commands)], f"c{n}", deployment, members, balancer, stack) for n in range(6)]
        if deployment.is_restored:
            restore(members, consumers, jobs)
        faults = inject_faults(deployment, members, balancer, consumers, jobs, options.jobs, random.Random(options.seed))
        wait_until("all jobs were done", consumers, lambda: remaining_jobs(members) == 0)
        # The first line stops a consumer's writes. The end of its input closes its client.
        for consumer in consumers:
            print(file=consumer.process.stdin, flush=True)
        wait_until("the writes stopped", consumers, lambda: all(consumer.lines("stopped") for consumer in consumers))
        writes = read_history(members)
        last = max(write.revision for write in writes if write.key == "register")
        wait_until("the watches caught up", consumers, lambda: all(consumer.last("saw") >= last for consumer in consumers))
        for consumer in consumers:
            consumer.process.stdin.close()
        found = [f"{consumer.name} failed" for consumer in consumers if consumer.process.wait(PATIENCE_SECONDS)]
        if members.control("get", "--prefix", "app/lock/"):
            found.append("a closed client left its key in the lock's queue")
    reports = {consumer.name: consumer.report for consumer in consumers}
    (folder / "reports.json").write_text(json.dumps(reports))
    lines = [line for report in reports.values() for line in report]
    results = Counter(f"{line[0]} {'ok' if line[4].isdigit() else line[4]}" for line in lines if line[0] in ("put", "get"))
    losses = sum(line[0] == "lost" for line in lines)
    summary = f"{len(jobs)} jobs, {dict(faults)}, {losses} locks lost, {dict(results)}"
    if options.availability:
        found += outages(lines, faults[PAUSED_HOLDER] + faults[FROZEN_LEADER], faults[PAUSED_HOLDER])
    return [*found, *violations(reports, writes, jobs)], summary


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=Path, required=True, help="the folder for the members' data and the reports")
    parser.add_argument("--tokio-consumer", required=True, help="the program built from consumer.rs")
    parser.add_argument("--driver", choices=DRIVERS, help="default: consumers of all drivers together")
    parser.add_argument("--deployment", choices=DEPLOYMENTS, default="haproxy-tcp")
    parser.add_argument("--jobs", type=int, default=0, help="the minimum number of jobs; default: one round of faults")
    parser.add_argument("--availability", action="store_true", help="also count outages, which overload can cause")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    commands = {
        "asyncio": [sys.executable, "-u", HERE / "consumer.py"],
        "node-json": ["node", HERE / "consumer.mjs", "json"],
        "tokio-json": [options.tokio_consumer, "json"],
        "node": ["node", HERE / "consumer.mjs", "auto"],
        "tokio": [options.tokio_consumer, "auto"],
        "blocking": [sys.executable, "-u", HERE / "blocking_consumer.py"],
    }
    name = f"{options.driver or 'all-drivers'}-{options.deployment}"
    chosen = [commands[options.driver]] if options.driver else list(commands.values())
    found, summary = run(chosen, options.out.absolute() / name, options)
    print(summary, *found[:20], f"{'FAIL' if found else 'PASS'} etcd-failover-{name}", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    sys.exit(main())
