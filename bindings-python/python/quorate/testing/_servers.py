"""A simulated world that listens on ports of 127.0.0.1."""

import re
import sys
from collections.abc import Sequence
from typing import Self
from urllib.parse import quote

from .._quorate import world_for_guests
from ..sim import MILLISECOND, SECOND, Duration, World
from ._listener import Listener
from ._port import HOST
from ._report import report


class Servers:
    """Simulated servers that any client can connect to. They are ready on creation. Machines are numbered from 1.

    - `system`: ``"redis"``, one server; ``"sentinel"``, three servers and three sentinels; ``"cluster"``, three masters with
      a replica each; ``"etcd"``, three members.
    - `real_time`: whether to keep the world's clock from running even two milliseconds ahead of the real one.
    - `ports`: the ports of the first machines. The others, and those given as 0, get free ports.
    - `password`: the password of the Redis servers. Without it, any password is accepted.
    - `master_name`: the name under which the sentinels know the master, instead of ``m1``.
    - `settings`: the settings of `quorate.sim.World`.

    An exception that leaves its ``with`` block gets the `report` as a note.
    """

    host = HOST

    def __init__(
        self,
        system: str,
        *,
        real_time: bool = False,
        ports: Sequence[int] = (),
        password: str | None = None,
        master_name: str | None = None,
        **settings: bool | float | str,
    ) -> None:
        self._world = world_for_guests(system, settings)
        machines = self._world.view()["machines"]
        if not isinstance(ports, Sequence):
            raise TypeError(f"ports must be a list, found {ports!r}")
        if len(ports) > len(machines) or not all(isinstance(port, int) and 0 <= port < 1 << 16 for port in ports):
            raise ValueError(f"ports must be at most {len(machines)} numbers from 0 to 65535, found {ports!r}")
        for name, value in {"password": password, "master-name": master_name}.items():
            if not isinstance(value, str | None):
                raise TypeError(f"{name.replace('-', '_')} must be a str, found {value!r}")
            if value is not None:
                self._world.act(f"guest 0 set {name} {quote(value, safe='')}")
        self._listener = Listener(self._world, real_time, [*ports, *[0] * (len(machines) - len(ports))])
        self.password = password
        """The password of the Redis servers, if they have one."""
        self.master_name = master_name or "m1"
        """The name under which the sentinels know the master."""
        self.ports = self._listener.ports
        """The port of each machine."""
        self.port = self.ports[0]
        """The port of machine 1."""
        credentials = f"default:{quote(password, safe='')}@" if password else ""
        self.url = f"{'http' if system == 'etcd' else 'redis'}://{credentials}{HOST}:{self.port}"
        """The URL of machine 1, with the password."""
        self.sentinels = [
            (HOST, port) for port, machine in zip(self.ports, machines, strict=True) if machine["kind"] == "sentinel"
        ]
        """The sentinels' addresses."""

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
        """Schedules an action to run after `duration` of simulated time.

        With a prefix, as in ``"request 3: crash 1"``, the time counts from the guests' third request for data.
        """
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
        """Returns the acknowledged Redis writes that are gone, however the present faults end."""
        return self._findings("lost")

    def endangered(self) -> list[str]:
        """Returns the acknowledged Redis writes whose fate depends on how long the present faults last."""
        return self._findings("endangered")

    def unanswered(self) -> list[str]:
        """Returns the Redis writes that changed data, and whose reply has not reached the client."""
        return self._findings("unanswered")

    def unsupported(self) -> list[str]:
        """Returns the names of the commands that were used, and that the simulated servers lack."""
        return self._findings("unsupported")

    def repeated(self) -> list[str]:
        """Returns the unanswered Redis writes that seem to have been retried, and ran again."""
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
        # This takes a while, so it uses a copy, and the servers go on meanwhile.
        return self.world.findings()[kind]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self.close()
        if error is not None and is_failure(error):
            error.add_note(self.report())


def is_failure(error: BaseException) -> bool:
    """Returns whether an exception fails a test. That of ``pytest.fail`` is no `Exception`."""
    pytest = sys.modules.get("pytest")
    is_failed = (
        pytest is not None and isinstance(error, pytest.fail.Exception) and not isinstance(error, pytest.xfail.Exception)
    )
    return is_failed or isinstance(error, Exception)


def microseconds(duration: Duration) -> int:
    if isinstance(duration, int):
        return duration
    if not (parts := re.fullmatch(r"(\d+(?:\.\d+)?)(us|ms|s)", str(duration))):
        raise ValueError(f'expected a duration such as "2s" or "50ms", found {duration!r}')
    return round(float(parts[1]) * {"us": 1, "ms": MILLISECOND, "s": SECOND}[parts[2]])
