"""The outputs of the machine that only the drivers see."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TypeAlias

from .._lazy import keep_first_copy

Parts: TypeAlias = list[bytes | memoryview]
"""Immutable pieces of a stream. A large one is the caller's own argument."""


@dataclass(frozen=True, slots=True)
class Write:
    """Write all of these parts to a connection, in order."""

    link: int
    parts: Parts = field(repr=False)


keep_first_copy(__name__)
