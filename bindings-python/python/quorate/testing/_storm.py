"""A search for faults under which a scenario fails."""

import contextlib
import inspect
import sys
import traceback
import warnings
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Executor, ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import chain
from typing import Any

from ..sim import World
from ._report import report
from ._servers import Servers, is_failure

Scenario = Callable[[Servers], object]
Faults = list[list[tuple[int, str]]]
# The runs mostly wait, for timeouts and failovers.
THREADS = 8
# A program's timing varies, so a failure may need several runs to show again.
RERUNS = 10
CONFIRMATIONS = 3


class NoFaultsError(AssertionError):
    """A storm proved nothing, because no fault took effect while its scenario was using the servers."""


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

    @cached_property
    def report(self) -> str:
        """The error, the text of `Servers.report`, and then the traceback."""
        world = World.from_script(self.script)
        world.run()
        remark = "" if self.faults else "The scenario fails without any fault.\n"
        if not self.recurred:
            remark = f"The failure did not recur in {CONFIRMATIONS} more runs, so the faults may not be its cause.\n"
        return (
            f"seed {self.seed}: {self.cause}\n{remark}{report(world)}\nrepeat it: storm(..., seed={self.seed})\n\n{self.error}"
        )

    def __repr__(self) -> str:
        return f"<Trouble seed={self.seed} faults={self.faults}>"


@dataclass(frozen=True)
class Outcome:
    """The result of one run."""

    faults: Faults
    """The faults that took effect, with the times at which they did."""
    trouble: Trouble | None


def print_progress(done: int, seeds: int) -> None:
    if sys.stderr.isatty():
        print(f"storm {done} of {seeds}", end="\r", file=sys.stderr)


def print_summary(runs: int, faults: dict[str, int]) -> None:
    kinds = ", ".join(f"{count} {kind}" for kind, count in faults.items())
    print(f"storm: {runs} runs passed. Faults that took effect: {kinds}", file=sys.stderr)


def storm(
    system: str,
    scenario: Scenario,
    *,
    seeds: int = 1000,
    seed: int | None = None,
    pool: Executor | None = None,
    progress: Callable[[int, int], object] = print_progress,
    summary: Callable[[int, dict[str, int]], object] = print_summary,
    **settings: Any,
) -> Trouble | None:
    """Runs a scenario under random faults, once for each seed, until it raises an exception.

    A first run without faults shows when and where the scenario uses the servers, and the faults aim at that. Returns the
    failing run with its unnecessary faults removed, or `None` if all runs pass. Raises `NoFaultsError` if no fault took
    effect, or if none of the scenario's commands succeeded.

    - `seeds`: the number of runs. With `seed`, there are at most ten.
    - `seed`: the seed of every run, such as that of a `Trouble`.
    - `pool`: the executor for the runs, such as a `ProcessPoolExecutor`. The default has eight threads.
    - `summary`: called after a storm that passed, with the number of runs, and of each kind of fault that took effect.
    - `settings`: those of `Servers`.
    """
    if seeds < 1:
        raise ValueError(f"seeds must be at least 1, found {seeds}")
    has_fixed_ports = any(settings.get("ports", ()))
    if pool and has_fixed_ports:
        raise ValueError("runs on fixed ports cannot use a pool")
    numbers = list(range(1, seeds + 1)) if seed is None else [seed] * min(seeds, RERUNS)
    with Servers(system, **settings) as servers:
        if trouble := run_scenario(servers, scenario, 1, []).trouble:
            return trouble
        probe = servers.world
    run, kinds = partial(attempt, system, scenario, settings), Counter[str]()
    with contextlib.nullcontext(pool) if pool else ThreadPoolExecutor(1 if has_fixed_ports else THREADS) as workers:
        for done, outcome in enumerate(workers.map(run, numbers, map(probe.aimed_faults, numbers)), 1):
            progress(done, len(numbers))
            kinds.update(action.split()[0] for (_, action), _ in outcome.faults)
            if trouble := outcome.trouble:
                break
    if trouble:
        return shrink(trouble, probe.aimed_faults(trouble.seed), partial(run, trouble.seed))
    if not probe.has_served_guests():
        raise NoFaultsError(f"none of the scenario's commands succeeded, even without faults\n{probe.guest_report()}".strip())
    if missing := probe.findings()["unsupported"]:
        warnings.warn(
            f"the scenario uses commands that the simulator lacks: {', '.join(missing)}", RuntimeWarning, stacklevel=2
        )
    if not kinds:
        raise NoFaultsError(f"no fault took effect in {len(numbers)} runs: the scenario ended before each of them")
    summary(len(numbers), dict(kinds.most_common()))
    return None


def shrink(trouble: Trouble, faults: Faults, run: Callable[[Faults], Outcome]) -> Trouble:
    """Removes faults one at a time, as long as the scenario still fails. Then checks that the failure recurs."""
    index = 0
    while index < len(faults):
        fewer = faults[:index] + faults[index + 1 :]
        if smaller := run(fewer).trouble:
            trouble, faults, index = smaller, fewer, 0
        else:
            index += 1
    return replace(trouble, recurred=any(run(faults).trouble for _ in range(CONFIRMATIONS)))


def attempt(system: str, scenario: Scenario, settings: dict[str, Any], seed: int, faults: Faults) -> Outcome:
    with Servers(system, **settings, seed=seed) as servers:
        return run_scenario(servers, scenario, seed, faults)


def run_scenario(servers: Servers, scenario: Scenario, seed: int, faults: Faults) -> Outcome:
    for after, action in chain(*faults):
        servers.after(after, action)
    result = failure = None
    try:
        result = scenario(servers)
    except BaseException as error:
        if not is_failure(error):
            raise
        failure = error
    if inspect.iscoroutine(result):
        result.close()
    if inspect.iscoroutine(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("a scenario must be a plain function, not a generator; to use async code, call asyncio.run in it")
    world = servers.world
    # The scenario's own plans follow those of the faults.
    plans = world.plans()[: 2 * len(faults)]
    pairs = zip(plans[::2], plans[1::2], strict=True)
    applied = sorted([(after or 0, action) for after, action, _ in pair] for pair in pairs if pair[0][2])
    if failure is None:
        return Outcome(applied, None)
    details, cause = "".join(traceback.format_exception(failure)), "".join(traceback.format_exception_only(failure))
    return Outcome(applied, Trouble(seed, applied, details, world.to_script(), cause.strip()))
