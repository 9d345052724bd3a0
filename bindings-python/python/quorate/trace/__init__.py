"""Checks a trace of any Raft implementation for the safety properties and the rules of the Raft paper (Figures 3 and 2).

A trace is JSON Lines: each node prints a line when its state or its log changes. ``docs/teaching/traces.md`` has the format.

>>> from quorate.trace import check
>>> report = check({
...     "1.jsonl": '{"raft": "state", "node": 1, "term": 2, "role": "leader"}',
...     "2.jsonl": '{"raft": "state", "node": 2, "term": 2, "role": "leader"}',
... })
>>> report.ok, report.violations[0].explanation
(False, 'Node 1 and node 2 both became leader in term 2.')
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

from .._errors import TraceError
from .._quorate import check_trace

__all__ = ["Cause", "Event", "Report", "TraceError", "Violation", "check"]


@dataclass(frozen=True, slots=True)
class Event:
    """An event, and the line that it came from."""

    number: int
    """Its position in the merged trace, starting at 0."""
    file: str
    """The file's name."""
    line: int
    """The line number, starting at 1."""
    node: str
    """The node that printed it."""
    kind: Literal["state", "append", "truncate", "commit", "apply", "snapshot", "crash", "restart", "send", "receive"]
    """The value of its key ``"raft"``."""
    time: float | None
    """Its time, if it has one."""
    text: str
    """Its JSON as it was printed, shortened to 500 bytes."""


@dataclass(frozen=True, slots=True)
class Cause:
    """A broken rule: a warning, or the likely cause of a violation."""

    kind: Literal[
        "double_vote",
        "old_term_commit",
        "truncation",
        "snapshot_truncation",
        "lost_in_restart",
        "term_went_back",
        "too_few_votes",
        "stale_commit",
        "forgotten_vote",
        "outdated_vote",
        "no_step_down",
        "unmatched_append",
        "stale_append",
        "minority_commit",
        "commit_went_back",
        "commit_beyond_log",
        "uncommitted_apply",
    ]
    """The kind of mistake."""
    events: tuple[Event, ...]
    """The events that show it: at least one, all of the same node."""
    explanation: str
    """The mistake and the rule against it, in English."""


@dataclass(frozen=True, slots=True)
class Violation:
    """A violation of a property."""

    property: Literal["election_safety", "leader_append_only", "log_matching", "leader_completeness", "state_machine_safety"]
    """The violated property."""
    kind: Literal[
        "two_leaders",
        "leader_removed",
        "logs_differ",
        "missing_entry",
        "entries_differ",
        "apply_skipped",
        "apply_repeated",
        "apply_differs",
    ]
    """The way in which it is violated."""
    at: int
    """The number of the event that completes the violation."""
    term: int | None
    """The leader's term, or for Log Matching the shared entry's. `None` for State Machine Safety."""
    index: int | None
    """The entry's index. `None` for Election Safety."""
    entry_term: int | None
    """For Leader Completeness, the missing entry's term."""
    other_index: int | None
    """The index at which two logs differ, that an apply skipped, or that was applied before a repeated apply."""
    events: tuple[Event, ...]
    """The two events that contradict each other, then any that support them."""
    explanation: str
    """The violation in English."""
    cause: Cause | None
    """The likely cause, if the trace shows a classic mistake."""


@dataclass(frozen=True)
class Report:
    """The result of `check`. In a test, write ``assert report.ok and not report.warnings, report.text``."""

    ok: bool
    """Whether no violation was found."""
    violations: tuple[Violation, ...]
    """The first violation of each violated property, earliest first."""
    properties: Mapping[str, int]
    """The number of events that were checked against each property. With 0, the trace says nothing about it."""
    events: int
    """The number of events."""
    skipped_lines: int
    """The number of lines that are neither blank nor events."""
    nodes: tuple[str, ...]
    """The nodes that printed events."""
    order: Literal["lines", "times", "estimated"]
    """The source of the events' order: one file's lines, their times, or an estimate from terms and messages."""
    text: str = field(repr=False)
    """The report in English, which `str` also returns."""
    warnings: tuple[Cause, ...] = ()
    """The first breach of each broken rule in Figure 2, earliest first. It may not have done harm yet, so `ok` ignores it."""
    gaps: tuple[
        Literal["no_leader", "no_votes", "no_entries", "no_commits", "missing_nodes", "split_node", "late_start"], ...
    ] = ()
    """The reasons why some rules could not be checked."""

    def __setstate__(self, state: list[object] | dict[str, object]) -> None:
        # Earlier releases pickled a list, without the last two fields.
        vars(self).update(zip(self.__match_args__, state, strict=False) if isinstance(state, list) else state)

    def __str__(self) -> str:
        return self.text

    def __bool__(self) -> bool:
        # Otherwise `assert check(trace)` would always pass.
        return self.ok


def check(trace: str | bytes | Mapping[str, str | bytes]) -> Report:
    """Checks a trace: the content of one file, which is then named ``trace``, or a mapping from names to contents.

    Raises `TraceError` if the trace cannot be read. A violation is not an error: see `Report.ok`.
    """
    files = trace if isinstance(trace, Mapping) else {"trace": trace}
    report, text = check_trace([(name, _encode(content)) for name, content in files.items()])
    report["violations"] = tuple(map(_violation, report["violations"]))
    report["properties"] = {entry["property"]: entry["checks"] for entry in report["properties"]}
    report["warnings"] = tuple(Cause(**_with_events(warning)) for warning in report["warnings"])
    report["nodes"], report["gaps"] = tuple(report["nodes"]), tuple(report["gaps"])
    return Report(**report, text=text)


def _encode(content: object) -> bytes:
    if isinstance(content, str):
        # A lone surrogate stays invalid, so that two names that differ only in one cannot pass for the same.
        return content.encode("utf-8", "surrogatepass")
    if isinstance(content, bytes):
        return content
    raise TypeError(f"expected a file's content as str or bytes, found {type(content).__name__}")


def _violation(fields: dict[str, Any]) -> Violation:
    cause = Cause(**_with_events(fields["cause"])) if fields["cause"] else None
    return Violation(**_with_events({**fields, "cause": cause}))


def _with_events(fields: dict[str, Any]) -> dict[str, Any]:
    return {**fields, "events": tuple(Event(**event) for event in fields["events"])}
