"""The clock for the time limits of scenarios. They may replace `time.monotonic`, as freezegun does."""

import time
from collections.abc import Callable


def read_clock(clock: Callable[[], float] = time.monotonic) -> float:
    return clock()
