"""A world behind ports of 127.0.0.1."""

import re
from typing import Self

from ..sim import MILLISECOND, SECOND, Duration, World
from ._door import HOST, Door
from ._report import report

WORLDS: dict[str, tuple[str, dict[str, int]]] = {
    "redis": ("sentinel", {"servers": 1, "sentinels": 1, "quorum": 1}),
    "sentinel": ("sentinel", {}),
    "cluster": ("cluster", {}),
    "etcd": ("revision", {"nodes": 3}),
}


class Servers:
    """Simulated servers that any client can connect to, ready to serve. Machines count from 1.

    - `system`: ``"redis"``, one server; ``"sentinel"``, three servers and three sentinels; ``"cluster"``, three masters with
      a replica each; ``"etcd"``, three members.
    - `real_time`: the world's clock never runs ahead of the real one.
    - `settings`: those of `quorate.sim.World`.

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
        self._door = Door(self._world, real_time)
        self.ports = self._door.ports
        """The port of each machine."""
        self.port = self.ports[0]
        """The port of machine 1."""
        self.url = f"{'http' if system == 'etcd' else 'redis'}://{HOST}:{self.port}"
        """The URL of machine 1."""
        self.sentinels = [
            (HOST, port) for port, machine in zip(self.ports, machines, strict=True) if machine["kind"] == "sentinel"
        ]
        """The sentinels. They call their master ``m1``."""

    @property
    def world(self) -> World:
        """A copy of the world as it is now, for its views and events."""
        with self._door.turn() as world:
            return world.branch()

    def act(self, action: str) -> None:
        """Does something now: ``"crash 1"``, ``"partition 1 | 2 3"``. Raises `SimError`."""
        with self._door.turn() as world:
            world.act(action)

    def after(self, duration: Duration, action: str) -> None:
        """Does something after a time of the world's clock."""
        with self._door.turn() as world:
            world.plan(microseconds(duration), action)

    def advance(self, duration: Duration) -> None:
        """Lets a time pass at once."""
        with self._door.turn() as world:
            world.serve_guests(microseconds(duration), 0)

    def ask(self, question: str) -> str:
        """Answers a question of scripts: ``"leader"``, ``"masters"``."""
        with self._door.turn() as world:
            return world.ask(question)

    def lost(self) -> list[str]:
        """Writes to Redis that were acknowledged, and that no master has once all is mended."""
        return self._found("lost")

    def repeated(self) -> list[str]:
        """Writes to Redis whose reply did not come, and that were done again."""
        return self._found("repeated")

    def redirected(self) -> list[str]:
        """Commands that were answered with ``MOVED`` or ``ASK``."""
        return self._found("redirected")

    def report(self) -> str:
        """The faults, what came of them, and a link to Quorum Lab. Writes the script to a temporary file, which it names."""
        return report(self.world)

    def close(self) -> None:
        """Closes all ports."""
        self._door.close()

    def _found(self, what: str) -> list[str]:
        with self._door.turn() as world:
            return world.findings()[what]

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
        raise ValueError(f'expected a duration as "2s" or "50ms", found {duration!r}')
    return round(float(parts[1]) * {"us": 1, "ms": MILLISECOND, "s": SECOND}[parts[2]])
