"""Runs a scenario once for each named incident."""

import json
import sys
import traceback
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any, Literal

from .._quorate import Drill, FaultSearch, concurrent_runs
from ..sim import Duration, World
from ._report import lab_address, save_script
from ._runs import Limits, Scenario, run_scenario, warn_of_missing_commands
from ._servers import Servers
from ._storm import NoFaultsError


@dataclass(frozen=True)
class DrillRow:
    """The result of one incident."""

    incident: str
    """The incident's name."""
    verdict: Literal["passed", "failed", "inconclusive"]
    """Inconclusive if the run was not judged, or the incident does not apply."""
    recovery_ms: int | None
    """The longest time for which one of the scenario's activities did not work, if all worked again."""
    lost: int | None
    """The number of acknowledged writes that were lost. Only Redis writes are counted."""
    repeated: int | None
    """The number of Redis writes that seem to have run twice."""
    explanation: str
    """What the scenario did. Empty if it passed."""
    failure: str | None
    """How the run failed, if it did."""
    repeat: str | None
    """The call that repeats a failed run."""
    report: str | None = field(repr=False)
    """`Servers.report` of a failed run."""
    applies: bool = True
    """False if the incident cannot affect this scenario. The row is then inconclusive, but the drill can pass."""
    remedy: str | None = None
    """What gives an inconclusive run a verdict."""


class DrillError(AssertionError):
    """A scenario has failed an incident. The message is the drill's table, and the cause is the first exception."""

    rows: list[DrillRow]
    """The results of all incidents."""


def drill(
    system: str,
    scenario: Scenario,
    *,
    incidents: Sequence[str] = (),
    skip: Sequence[str] = (),
    jobs: int | None = None,
    timeout: Duration | None = None,
    strict: bool = False,
    **settings: Any,
) -> list[DrillRow]:
    """Runs a scenario without faults, and then once for each incident. Prints the table, and returns its rows.

    Raises `DrillError` if an incident fails, `NoFaultsError` if one that applies was not judged, and the scenario's own
    exception if it fails without faults. For a verdict on every incident, it should keep working for a minute.

    - `incidents`: the names of those to run, instead of all.
    - `skip`: the names of those to leave out.
    - `jobs`: the number of runs at a time, each on a thread. The default is all, or one with fixed ports.
    - `timeout`: the real time after which a run fails. The default is ``"300s"``, or 75 seconds without a recovery.
    - `strict`: whether a lost or repeated Redis write fails a run.
    - `settings`: those of `Servers`.
    """
    names, limits = select(system, incidents, skip), Limits(timeout, strict)
    jobs = concurrent_runs(jobs, sys.maxsize, any(settings.get("ports", ())))
    probe = Servers(system, **settings)
    if error := run_scenario(probe, scenario, limits):
        error.add_note(FaultSearch.remark(False, True) + probe.report())
        raise error
    warn_of_missing_commands(probe.world)
    plan = plan_drill(probe.world)
    planned = plan.schedule(names)

    def attempt(run: tuple[str, int]) -> tuple[Servers, BaseException | None]:
        servers = Servers(system, **settings)
        servers._listener.plan_incident(plan, *run)
        return servers, run_scenario(servers, scenario, limits)

    runs = []
    with ThreadPoolExecutor(min(jobs, len(planned))) as pool:
        for run in pool.map(attempt, planned):
            runs.append(run)
            if sys.stderr.isatty():
                print(f"drill {len(runs)} of {len(planned)}", end="\r", file=sys.stderr)
    for (name, _), run in zip(planned, runs, strict=True):
        judge(plan, *run, f"drill(..., incidents={[name]})")
    verdict, table, all_fields = plan.summary()
    rows = [DrillRow(**fields) for fields in json.loads(all_fields)]
    if verdict == "failed":
        failure = DrillError(table)
        failure.rows = rows
        raise failure from next((error for _, error in runs if error), None)
    if verdict == "inconclusive":
        raise NoFaultsError(table)
    print(table, file=sys.stderr)
    return rows


def select(system: str, incidents: Sequence[str], skip: Sequence[str]) -> list[str]:
    names, skipped = ([given] if isinstance(given, str) else list(given) for given in (incidents, skip))
    return Drill.select(system, names, skipped)


def plan_drill(probe: World) -> Drill:
    try:
        return Drill(probe)
    except ValueError as error:
        raise NoFaultsError(str(error)) from None


def judge(plan: Drill, servers: Servers, error: BaseException | None, repeat: str) -> tuple[DrillRow, str]:
    """Returns a run's row, also as text."""
    failure = "".join(traceback.format_exception_only(error)).strip().encode(errors="replace").decode() if error else None
    fields, text = plan.finished(
        servers.world, failure, repeat, lambda: save_script(servers.world, servers._script_path), lab_address()
    )
    return DrillRow(**json.loads(fields)), text
