"""The outputs of the machine that only the drivers see."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeAlias

Parts: TypeAlias = list[bytes | memoryview]
"""Immutable pieces of a stream. A large one is the caller's own argument."""


@dataclass(frozen=True, slots=True)
class Write:
    """Write all of these parts to a connection, in order."""

    link: int
    parts: Parts
