"""Checks what the consumers reported against etcd's own history.

A consumer prints one line for each event. Times are Unix milliseconds.

    put START END VALUE REVISION|CODE     a write of `register`
    get START END VALUE REVISION|CODE     a read of it; REVISION is the store's
    saw REVISION                          an event of its watch on `register`
    held TOKEN, lost TOKEN                the lock
    done JOB TOKEN                        an acknowledged commit of a job
"""

import bisect
from collections import Counter
from dataclasses import dataclass


@dataclass(frozen=True)
class Write:
    """A put in etcd's history."""

    key: str
    value: str
    revision: int


def violations(reports, writes, jobs):
    """Yields a sentence for each broken guarantee. `reports` has each consumer's lines, split into words."""
    register = [write for write in writes if write.key == "register"]
    lines = [line for report in reports.values() for line in report]
    yield from check_jobs(lines, [write for write in writes if write.key.startswith("done/")], jobs)
    yield from check_register([line for line in lines if line[0] in ("put", "get")], register)
    revisions = [write.revision for write in register]
    for name, report in reports.items():
        seen = [int(line[1]) for line in report if line[0] == "saw"]
        if not seen or seen != revisions[bisect.bisect_left(revisions, seen[0]) :]:
            yield f"the watch of {name} has a gap or a repeat"


def outages(lines, excused_losses, pauses):
    """Yields a sentence if more locks were lost or more calls failed than the faults excuse.

    A paused consumer's call runs into its deadline. Otherwise only a write may fail, and only with an unknown outcome.
    """
    if (losses := sum(line[0] == "lost" for line in lines)) > excused_losses:
        yield f"{losses} locks were lost, but the faults explain {excused_losses}"
    results = [line[4] for line in lines if line[0] in ("put", "get")]
    if (failures := sum(not result.isdigit() and result != "unknown_outcome" for result in results)) > pauses:
        yield f"{failures} calls failed, but the faults explain {pauses}"


def check_jobs(lines, commits, jobs):
    counts = Counter(commit.key for commit in commits)
    yield from (f"job {job} was committed {count} times" for job in jobs if (count := counts[f"done/{job}"]) != 1)
    tokens = [int(commit.value) for commit in commits]
    if tokens != sorted(tokens):
        yield "a job was committed with a stale token"
    stored = {(commit.key, commit.value) for commit in commits}
    yield from (
        f"the commit {line} is lost" for line in lines if line[0] == "done" and (f"done/{line[1]}", line[2]) not in stored
    )


def check_register(operations, register):
    """The revisions give the order of all operations, so linearizability needs no search."""
    yield from (
        f"{value} was written {count} times" for value, count in Counter(w.value for w in register).items() if count > 1
    )
    applied, revisions = {write.value: write.revision for write in register}, [write.revision for write in register]
    moments = []
    for kind, start, end, value, result in operations:
        if not result.isdigit():
            if kind == "put" and result != "unknown_outcome" and value in applied:
                yield f"{value} was written, although its put failed with {result}"
            continue
        revision = int(result)
        if kind == "put" and applied.get(value) != revision:
            yield f"the put of {value} in revision {revision} is lost"
        if kind == "get" and value != register[bisect.bisect_right(revisions, revision) - 1].value:
            yield f"a read in revision {revision} returned {value}"
        # A put comes after everything that had ended, so the revision before it is the one to compare.
        moments += [(int(start), 0, revision - (kind == "put")), (int(end), 1, revision)]
    completed = 0
    for _, is_end, revision in sorted(moments):
        if is_end:
            completed = max(completed, revision)
        elif revision < completed:
            yield f"an operation saw revision {revision} after another had seen {completed}"
