"""A search for faults under which a scenario fails."""

import contextlib
import os
import sys
import traceback
from collections.abc import Callable
from concurrent.futures import FIRST_COMPLETED, Executor, Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import chain
from typing import Any

from .._quorate import FaultSearch, applied_faults, can_replay, concurrent_runs, storm_report, write_counts
from ..sim import Duration, World
from ._clock import read_clock
from ._defaults import STORM_JOBS, STORM_SEEDS
from ._report import new_script_path, report
from ._runs import Limits, Scenario, run_scenario, warn_of_missing_commands
from ._servers import Servers

Faults = list[list[tuple[int, str]]]


class NoFaultsError(AssertionError):
    """A drill left an incident unjudged, or no fault of a storm took effect while its scenario was using the servers."""


@dataclass(frozen=True, repr=False)
class Trouble:
    """A failing run that `storm` found."""

    seed: int
    """The seed of the run. Pass it to `storm` as ``seed`` to repeat the run."""
    faults: Faults
    """The faults, each as a list of arguments for `Servers.after`. Removing any one of them made the scenario pass."""
    error: str
    """The scenario's exception, with its traceback."""
    script: str
    """A simulator script that replays the run without the program under test."""
    cause: str = ""
    """The scenario's exception, without its traceback."""
    recurred: bool = True
    """Whether the scenario failed again under these faults. If not, they may not be the cause."""
    _findings: str = ""

    @cached_property
    def report(self) -> str:
        """The error, the text of `Servers.report`, and then the traceback."""
        remark = FaultSearch.remark(bool(self.faults), self.recurred)
        return f"{storm_report(self.seed, self.cause, remark, self._findings or self._replay())}\n\n{self.error}"

    def _replay(self) -> str:
        world = World.from_script(self.script)
        world.run()
        return report(world, new_script_path())

    def __repr__(self) -> str:
        return f"<Trouble seed={self.seed} faults={self.faults}>"


@dataclass(frozen=True)
class Outcome:
    """The result of one run."""

    faults: Faults
    """The faults that took effect, with the times at which they did."""
    trouble: Trouble | None
    writes: tuple[int, int] = (0, 0)
    """The numbers of lost and of repeated writes."""


def print_progress(done: int, seeds: int) -> None:
    if sys.stderr.isatty():
        print(f"storm {done} of {seeds}", end="\r", file=sys.stderr)


def storm(
    system: str,
    scenario: Scenario,
    *,
    seeds: int = STORM_SEEDS,
    seed: int | None = None,
    pool: Executor | None = None,
    progress: Callable[[int, int], object] = print_progress,
    summary: Callable[[int, dict[str, int]], object] | None = None,
    timeout: Duration | None = None,
    strict: bool = False,
    incidents: bool = False,
    **settings: Any,
) -> Trouble | None:
    """Runs a scenario under random faults, once for each seed, until it raises an exception.

    A first run without faults shows when and where the scenario uses the servers, and the faults aim at that. Returns the
    failing run with its unnecessary faults removed, or `None` if all runs pass. Raises `NoFaultsError` if no fault took
    effect, or if none of the scenario's commands succeeded. With the setting ``clients``, it need not send any.

    - `seeds`: the number of runs. With `seed`, there are at most ten.
    - `seed`: the seed of every run, such as that of a `Trouble`.
    - `pool`: the executor for the runs, such as a `ProcessPoolExecutor`. The default has eight threads.
    - `summary`: called after a storm that passed, with the number of runs, and of each kind of fault that took effect.
      The default prints them.
    - `timeout`: the real time after which a run fails. The default is a minute, plus ten times the first run's time.
    - `strict`: whether a lost or repeated Redis write fails a run.
    - `incidents`: whether each even seed gets one of a `drill`'s incidents, in place of its faults.
    - `settings`: those of `Servers`.
    """
    if seeds < 1:
        raise ValueError(f"seeds must be at least 1, found {seeds}")
    has_fixed_ports = any(settings.get("ports", ()))
    if pool and has_fixed_ports:
        raise ValueError("runs on fixed ports cannot use a pool")
    limits, probe, start = Limits(timeout, strict), Servers(system, **settings), read_clock()
    if trouble := run_faults(probe, scenario, limits, 1, []).trouble:
        return trouble
    limits = Limits(timeout or FaultSearch.default_timeout(round((read_clock() - start) * 1e6)), strict)
    search = FaultSearch(probe.world, seeds, seed, incidents)
    jobs = concurrent_runs(None, max(STORM_JOBS, os.cpu_count() or 0) if pool else STORM_JOBS, has_fixed_ports)
    with contextlib.nullcontext(pool) if pool else ThreadPoolExecutor(jobs) as workers:
        troubles = perform_runs(search, partial(attempt, system, scenario, limits, settings), workers, jobs, progress)
    if failure := search.failure():
        return replace(troubles[failure[0]], recurred=failure[1])
    warn_of_missing_commands(probe.world)
    text, runs, kinds = search.summary()
    if not kinds:
        raise NoFaultsError(text)
    if summary:
        summary(runs, dict(kinds))
    else:
        print(text, file=sys.stderr)
    return None


def perform_runs(
    search: FaultSearch,
    perform: Callable[[int, Faults], Outcome],
    workers: Executor,
    jobs: int,
    progress: Callable[[int, int], object],
) -> dict[int, Trouble]:
    """Performs a search's runs, `jobs` at a time, until it has a verdict. Returns the failed ones by their IDs."""
    running: dict[Future[Outcome], int] = {}
    troubles: dict[int, Trouble] = {}
    while True:
        while len(running) < jobs and (run := search.next_run()):
            running[workers.submit(perform, *run[1:])] = run[0]
        if not running:
            return troubles
        for future in wait(running, return_when=FIRST_COMPLETED).done:
            run_id, outcome = running.pop(future), future.result()
            if outcome.trouble:
                troubles[run_id] = outcome.trouble
            if counts := search.finished(run_id, outcome.faults, outcome.writes, outcome.trouble is not None):
                progress(*counts)


def attempt(system: str, scenario: Scenario, limits: Limits, settings: dict[str, Any], seed: int, faults: Faults) -> Outcome:
    return run_faults(Servers(system, **settings, seed=seed), scenario, limits, seed, faults)


def run_faults(servers: Servers, scenario: Scenario, limits: Limits, seed: int, faults: Faults) -> Outcome:
    for after, action in chain(*faults):
        servers.after(after, action)
    failure = run_scenario(servers, scenario, limits, len(faults))
    world = servers.world
    applied = applied_faults(world, len(faults))
    if failure is None:
        return Outcome(applied, None, write_counts(world))
    details, cause = "".join(traceback.format_exception(failure)), "".join(traceback.format_exception_only(failure))
    findings = "" if can_replay(world) else report(world, new_script_path())
    return Outcome(applied, Trouble(seed, applied, details, world.to_script(), cause.strip(), _findings=findings))
