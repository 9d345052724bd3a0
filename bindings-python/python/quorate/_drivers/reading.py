"""What the drivers need of a source of bytes, and how much they read at once."""

from __future__ import annotations

from typing import Protocol

READ_SIZE = 1 << 16
RECORD_SIZE = 1 << 14
"""The most data in a TLS record. Every read has room for it, because poll(2) does not see the rest of a record."""
READS_PER_POLL = 64
"""A connection that always has more data must not starve the others and the timers."""


class Source(Protocol):
    """A socket or a TLS session."""

    has_more: bool
    """Whether the last read has ended for lack of room."""

    def read_into(self, buffer: memoryview, /) -> int:
        """Reads the bytes that have arrived, also if the stream ends after them, and returns their number."""
