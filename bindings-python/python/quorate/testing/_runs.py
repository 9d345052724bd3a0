"""One run of a scenario in a drill or a storm."""

import inspect
import warnings
from collections.abc import Callable
from dataclasses import dataclass

from .._quorate import check_timeout, unsupported_warning
from ..sim import Duration, World
from ._clock import read_clock
from ._servers import Servers, is_failure, microseconds
from ._watchdog import Check, call_until

Scenario = Callable[[Servers], object]


@dataclass(frozen=True)
class Limits:
    """The options that fail a run whose scenario has raised nothing."""

    timeout: Duration | None = None
    strict: bool = False

    def __post_init__(self) -> None:
        check_timeout(self._microseconds())

    def start(self, servers: Servers) -> Check:
        start, timeout = read_clock(), self._microseconds()
        return lambda: servers._listener.overdue(round((read_clock() - start) * 1e6), timeout)

    def _microseconds(self) -> int | None:
        return None if self.timeout is None else max(microseconds(self.timeout), 0)


def run_scenario(servers: Servers, scenario: Scenario, limits: Limits, faults: int = 0) -> BaseException | None:
    """Runs a scenario, closes its servers, and returns its failure. `faults` is the number that a storm has planned."""
    try:
        result = call_until(lambda: scenario(servers), limits.start(servers))
    except BaseException as error:
        if not is_failure(error):
            raise
        return error
    finally:
        servers.close()
    if inspect.iscoroutine(result):
        result.close()
    if inspect.iscoroutine(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("a scenario must be a plain function, not a generator; to use async code, call asyncio.run in it")
    failure = servers._listener.failure(faults, limits.strict)
    return AssertionError(failure) if failure else None


def warn_of_missing_commands(probe: World) -> None:
    if warning := unsupported_warning(probe):
        warnings.warn(warning, RuntimeWarning, stacklevel=3)
