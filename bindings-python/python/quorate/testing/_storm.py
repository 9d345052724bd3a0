"""A search for faults under which a scenario fails."""

import contextlib
import sys
import traceback
from collections.abc import Callable
from concurrent.futures import Executor, ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property, partial
from itertools import chain
from typing import Any

from ..sim import World
from ._report import report
from ._servers import Servers

Scenario = Callable[[Servers], object]
Faults = list[list[tuple[int, str]]]


@dataclass(frozen=True, repr=False)
class Trouble:
    """A failing run that `storm` found."""

    seed: int
    """The seed of the run."""
    faults: Faults
    """The faults, each as a list of arguments for `Servers.after`. Removing any one of them made the scenario pass."""
    error: str
    """The scenario's exception, with its traceback."""
    script: str
    """A simulator script that replays the run without the program under test."""

    @cached_property
    def report(self) -> str:
        """The error, followed by the text of `Servers.report`."""
        world = World.from_script(self.script)
        world.run()
        return f"seed {self.seed}: {self.error}{report(world)}"

    def __repr__(self) -> str:
        return f"<Trouble seed={self.seed} faults={self.faults}>"


def print_progress(done: int, seeds: int) -> None:
    if sys.stderr.isatty():
        print(f"storm {done} of {seeds}", end="\r", file=sys.stderr)


def storm(
    system: str,
    scenario: Scenario,
    *,
    seeds: int = 1000,
    pool: Executor | None = None,
    progress: Callable[[int, int], object] = print_progress,
    **settings: bool | float | str,
) -> Trouble | None:
    """Runs a scenario under random faults, once for each seed, until it raises an exception.

    Returns the failing run with its unnecessary faults removed, or `None` if all runs pass. The runs use four threads;
    pass a `ProcessPoolExecutor` as `pool` to use all cores. `settings` are those of `Servers`.
    """
    if seeds < 1:
        raise ValueError(f"seeds must be at least 1, found {seeds}")
    run, trouble = partial(attempt, system, scenario, settings), None
    with contextlib.nullcontext(pool) if pool else ThreadPoolExecutor(4) as workers:
        for done, trouble in enumerate(workers.map(run, range(1, seeds + 1)), 1):
            progress(done, seeds)
            if trouble:
                break
    index = 0
    while trouble and index < len(trouble.faults):
        fewer = run(trouble.seed, trouble.faults[:index] + trouble.faults[index + 1 :])
        trouble, index = (fewer, 0) if fewer else (trouble, index + 1)
    return trouble


def attempt(
    system: str, scenario: Scenario, settings: dict[str, Any], seed: int, faults: Faults | None = None
) -> Trouble | None:
    with Servers(system, **{**settings, "seed": seed}) as servers:
        faults = servers.world.faults(seed) if faults is None else faults
        for after, action in chain(*faults):
            servers.after(after, action)
        try:
            scenario(servers)
        except Exception:
            return Trouble(seed, faults, traceback.format_exc(), servers.world.to_script())
    return None
