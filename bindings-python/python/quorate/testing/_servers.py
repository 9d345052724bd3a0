"""A simulated world that listens on ports of 127.0.0.1."""

import contextlib
import math
import sys
import time
from collections.abc import Sequence
from functools import cached_property
from typing import Self
from urllib.parse import quote

from .._quorate import Listener, parse_time, system_url, world_for_guests
from ..sim import Duration, World
from ._report import new_script_path, report

HOST = "127.0.0.1"
# Servers run until they are closed, even if the program keeps only their URL.
open_listeners: set[Listener] = set()


class Servers:
    """Simulated servers that any client can connect to. They are ready on creation. Machines are numbered from 1.

    - `system`: ``"redis"``, one server; ``"sentinel"``, three servers and three sentinels; ``"cluster"``, three masters with
      a replica each; ``"etcd"``, three members; ``"managed"``, one endpoint that follows the master.
    - `real_time`: whether to keep the world's clock from running even two milliseconds ahead of the real one.
    - `ports`: the ports of the first machines. The others, and those given as 0, get free ports.
    - `password`: the password of the Redis servers. Without it, any password is accepted.
    - `users`: Redis users with their ACL rules, such as ``["app on >secret ~app:* +@all"]``.
    - `sentinel_password`: the password of the sentinels.
    - `master_name`: the name under which the sentinels know the master, instead of ``m1``. Actions, questions and the
      Lab still say ``m1``.
    - `settings`: the settings of `quorate.sim.World`.

    An exception that leaves its ``with`` block gets the `report` as a note. The block raises `AssertionError` at its end
    if an action of `after` was refused. While the process has no file descriptors left, new connections wait or are
    closed.
    """

    host = HOST

    def __init__(
        self,
        system: str,
        *,
        real_time: bool = False,
        ports: Sequence[int] = (),
        password: str | None = None,
        users: Sequence[str] = (),
        sentinel_password: str | None = None,
        master_name: str | None = None,
        **settings: bool | float | str,
    ) -> None:
        world = world_for_guests(system, settings)
        machines = world.view()["machines"]
        if not isinstance(ports, Sequence):
            raise TypeError(f"ports must be a list, found {ports!r}")
        if len(ports) > len(machines) or not all(isinstance(port, int) and 0 <= port < 1 << 16 for port in ports):
            raise ValueError(f"ports must be at most {len(machines)} numbers from 0 to 65535, found {ports!r}")
        if isinstance(users, str) or not isinstance(users, Sequence):
            raise TypeError(f"users must be a list, found {users!r}")
        options = {"password": password, "sentinel-password": sentinel_password, "master-name": master_name}
        for name, value in [*options.items(), *(("user", rules) for rules in users)]:
            if not isinstance(value, str | None):
                raise TypeError(f"{name.replace('-', '_')} must be a str, found {value!r}")
            if value is not None:
                world.act(f"guest 0 set {name} {quote(value, safe='')}")
        # A test may have replaced Python's date, as freezegun does.
        world.act(f"guest 0 set date {math.ceil(time.time() * 1000)}")
        self._listener = Listener(world, bool(real_time), list(ports))
        open_listeners.add(self._listener)
        self.password = password
        """The password of the Redis servers, if they have one."""
        self.master_name = master_name or "m1"
        """The name under which the sentinels know the master."""
        self.ports = self._listener.ports
        """The port of each machine at the start. ``ask("port 1")`` gives the present one."""
        self.port = self.ports[0]
        """The port of machine 1."""
        self.url = system_url(system, f"{HOST}:{self.port}", password or "")
        """The URL of machine 1, with the password."""
        self.sentinels = [
            (HOST, port)
            for port, machine in zip(self.ports, machines, strict=True)
            if machine["kind"] == "sentinel" and system != "managed"
        ]
        """The sentinels' addresses."""

    @property
    def world(self) -> World:
        """A copy of the world as it is now, for its views and events."""
        return self._listener.world()

    def act(self, action: str) -> None:
        """Applies an action now, such as ``"crash master"`` or ``"partition 1 | 2 3"``.

        Raises `SimError` if it is invalid. Raises `OSError`, after the action, while another program has the port of a
        restarted machine. That machine listens again once its port is free.
        """
        self._listener.act(action)

    def after(self, duration: Duration, action: str) -> None:
        """Schedules an action to run after `duration` of simulated time.

        With a prefix, as in ``"request 3: crash 1"``, the time counts from the guests' third request for data.
        """
        self._listener.plan(microseconds(duration), action)

    def advance(self, duration: Duration) -> None:
        """Advances the simulated clock by `duration` without waiting."""
        self._listener.advance(microseconds(duration))

    def failover(self, machine: int | None = None) -> tuple[int, int]:
        """Crashes a master or the leader, and skips ahead until another machine has replaced it. Returns both numbers.

        `machine` defaults to the leader, or to a cluster's first master. Raises `SimError` if it has no such role, or if no
        other machine takes over within a minute. A managed master is demoted instead, and keeps its connections.
        """
        return self._listener.failover(machine)

    def ask(self, question: str) -> str:
        """Answers a question in the script language, such as ``"leader"`` or ``"masters"``."""
        return self._listener.ask(question)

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

        It also writes the run's script to a temporary file, whose path is in the report. Later reports replace that file.
        Both have a stand-in for each password.
        """
        return report(self.world, self._script_path)

    def close(self) -> None:
        """Closes all ports."""
        self._listener.close()
        open_listeners.discard(self._listener)

    @cached_property
    def _script_path(self) -> str:
        return new_script_path()

    def _findings(self, kind: str) -> list[str]:
        # This takes a while, so it uses a copy, and the servers go on meanwhile.
        return self.world.findings()[kind]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        self.close()
        # A forked process has no report.
        with contextlib.suppress(RuntimeError):
            if error is None and (refusal := self._listener.failure(0, False)):
                raise AssertionError(f"{refusal}\n{self.report()}")
            if error is not None and is_failure(error):
                error.add_note(self.report())


def is_failure(error: BaseException) -> bool:
    """Returns whether an exception fails a test. Those of ``pytest.fail`` and ``sys.exit(1)`` are no `Exception`."""
    pytest = sys.modules.get("pytest")
    is_failed = (
        pytest is not None and isinstance(error, pytest.fail.Exception) and not isinstance(error, pytest.xfail.Exception)
    )
    return is_failed or isinstance(error, Exception) or (isinstance(error, SystemExit) and bool(error.code))


def microseconds(duration: Duration) -> int:
    if isinstance(duration, int):
        return duration
    if (parsed := parse_time(str(duration))) is None:
        raise ValueError(f'expected a duration such as "2s" or "50ms", found {duration!r}')
    return parsed
