"""What a `Gateway` wants done."""

from dataclasses import dataclass
from typing import TypeAlias


@dataclass(frozen=True, slots=True)
class Connect:
    """Connect to the member of that number, from 0 on, and say `connected` or `closed`."""

    link: int
    member: int


@dataclass(frozen=True, slots=True)
class Send:
    """Write."""

    link: int
    data: bytes


@dataclass(frozen=True, slots=True)
class Close:
    """Close the connection once all is written."""

    link: int


GatewayOutput: TypeAlias = Connect | Send | Close
