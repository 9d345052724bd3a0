"""One run of a scenario in a drill or a storm."""

import inspect
import warnings
from collections.abc import Callable
from dataclasses import dataclass

from .._quorate import unsupported_warning
from ..sim import Duration, World
from ._clock import read_clock
from ._defaults import RUN_TIMEOUT_S
from ._servers import Servers, is_failure, microseconds
from ._watchdog import Check, call_until

Scenario = Callable[[Servers], object]
MIN_TIMEOUT = 10_000


@dataclass(frozen=True)
class Limits:
    """The options that fail a run whose scenario has raised nothing."""

    timeout: Duration | None = None
    strict: bool = False

    def __post_init__(self) -> None:
        if self.timeout is not None and microseconds(self.timeout) < MIN_TIMEOUT:
            raise ValueError(f'timeout must be at least "10ms", and a number counts microseconds; found {self.timeout!r}')

    def start(self, servers: Servers) -> Check:
        seconds = RUN_TIMEOUT_S if self.timeout is None else microseconds(self.timeout) / 1e6
        deadline = read_clock() + seconds

        def check() -> str | None:
            if read_clock() > deadline:
                return f"the scenario did not end within {seconds:.3g}s"
            return servers._listener.hang() if self.timeout is None else None

        return check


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
