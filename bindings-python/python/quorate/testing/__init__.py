"""Simulated Redis and etcd servers on ports of 127.0.0.1, for testing how a program handles failovers.

>>> import socket
>>> from quorate.testing import Servers
>>> with Servers("redis") as servers, socket.create_connection((servers.host, servers.port)) as link:
...     link.sendall(b"INCR visits\\r\\n")
...     link.recv(64)
b':1\\r\\n'

The pytest fixtures ``redis_server``, ``redis_sentinel``, ``redis_cluster``, ``redis_managed`` and ``etcd_cluster`` provide
them. The marker ``drill`` runs a test once for each incident.
"""

from typing import TYPE_CHECKING

from .._lazy import on_first_use
from . import _clock  # noqa: F401  # It must load before a test replaces the clock.

if TYPE_CHECKING:
    from ._drill import DrillError, DrillRow, drill
    from ._servers import Servers
    from ._storm import NoFaultsError, Trouble, storm
else:
    __getattr__, __dir__ = on_first_use(
        globals(),
        names={
            "quorate.testing._drill": ["DrillError", "DrillRow", "drill"],
            "quorate.testing._servers": ["Servers"],
            "quorate.testing._storm": ["NoFaultsError", "Trouble", "storm"],
        },
    )

__all__ = ["DrillError", "DrillRow", "NoFaultsError", "Servers", "Trouble", "drill", "storm"]
