"""A simulated world that listens on ports of 127.0.0.1."""

import re
from typing import Self

from ..sim import MILLISECOND, SECOND, Duration, World
from ._listener import HOST, Listener
from ._report import report

WORLDS: dict[str, tuple[str, dict[str, int]]] = {
    "redis": ("sentinel", {"servers": 1, "sentinels": 1, "quorum": 1}),
    "sentinel": ("sentinel", {}),
    "cluster": ("cluster", {}),
    "etcd": ("revision", {"nodes": 3}),
}


class Servers:
    """Simulated servers that any client can connect to. They are ready on creation. Machines are numbered from 1.

    - `system`: ``"redis"``, one server; ``"sentinel"``, three servers and three sentinels; ``"cluster"``, three masters with
      a replica each; ``"etcd"``, three members.
    - `real_time`: whether to keep the world's clock from running ahead of the real one.
    - `settings`: the settings of `quorate.sim.World`.

    An exception that leaves its ``with`` block gets the `report` as a note.
    """

    host = HOST

    def __init__(self, system: str, *, real_time: bool = False, **settings: bool | float | str) -> None:
        if system not in WORLDS:
            raise ValueError(f"system must be one of {', '.join(WORLDS)}, found {system!r}")
        kind, defaults = WORLDS[system]
        self._world = World(kind, **{**defaults, **settings})
        self._world.until("converged == yes", 60 * SECOND)
        machines = self._world.view()["machines"]
        self._listener = Listener(self._world, real_time)
        self.ports = self._listener.ports
        """The port of each machine."""
        self.port = self.ports[0]
        """The port of machine 1."""
        self.url = f"{'http' if system == 'etcd' else 'redis'}://{HOST}:{self.port}"
        """The URL of machine 1."""
        self.sentinels = [
            (HOST, port) for port, machine in zip(self.ports, machines, strict=True) if machine["kind"] == "sentinel"
        ]
        """The sentinels' addresses. They monitor the master name ``m1``."""

    @property
    def world(self) -> World:
        """A copy of the world as it is now, for its views and events."""
        with self._listener.lock_world() as world:
            return world.branch()

    def act(self, action: str) -> None:
        """Applies an action now, such as ``"crash 1"`` or ``"partition 1 | 2 3"``. Raises `SimError` if it is invalid."""
        with self._listener.lock_world() as world:
            world.act(action)

    def after(self, duration: Duration, action: str) -> None:
        """Schedules an action to run after `duration` of simulated time."""
        with self._listener.lock_world() as world:
            world.plan(microseconds(duration), action)

    def advance(self, duration: Duration) -> None:
        """Advances the simulated clock by `duration` without waiting."""
        with self._listener.lock_world() as world:
            world.serve_guests(microseconds(duration), 0)

    def ask(self, question: str) -> str:
        """Answers a question in the script language, such as ``"leader"`` or ``"masters"``."""
        with self._listener.lock_world() as world:
            return world.ask(question)

    def lost(self) -> list[str]:
        """Returns the acknowledged Redis writes that no master has after all faults are healed."""
        return self._findings("lost")

    def repeated(self) -> list[str]:
        """Returns the Redis writes that ran again after their reply was lost."""
        return self._findings("repeated")

    def redirected(self) -> list[str]:
        """Returns the commands that got a ``MOVED`` or ``ASK`` reply."""
        return self._findings("redirected")

    def report(self) -> str:
        """Returns a report with the faults, their effects and a link to Quorum Lab.

        It also writes the run's script to a temporary file, whose path is in the report.
        """
        return report(self.world)

    def close(self) -> None:
        """Closes all ports."""
        self._listener.close()

    def _findings(self, kind: str) -> list[str]:
        with self._listener.lock_world() as world:
            return world.findings()[kind]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self.close()
        if isinstance(error, Exception):
            error.add_note(self.report())


def microseconds(duration: Duration) -> int:
    if isinstance(duration, int):
        return duration
    if not (parts := re.fullmatch(r"(\d+(?:\.\d+)?)(us|ms|s)", str(duration))):
        raise ValueError(f'expected a duration such as "2s" or "50ms", found {duration!r}')
    return round(float(parts[1]) * {"us": 1, "ms": MILLISECOND, "s": SECOND}[parts[2]])
