"""The address of a server, which the clients need without the rest of `quorate.sentinel`."""

from __future__ import annotations

from typing import NamedTuple

from .._lazy import keep_first_copy
from .._pickles import publish


class Address(NamedTuple):  # {@members sentinel::Address}
    """The network address of a server or a sentinel. A plain ``(host, port)`` tuple is accepted wherever one is expected."""

    host: str
    """An IP address or a hostname."""
    port: int  # {@core}
    """The TCP port."""

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


publish("quorate.sentinel", [Address])

keep_first_copy(__name__)
