"""Reads the endpoints in the pickles of clients that 0.1 has stored."""

from __future__ import annotations


class Endpoint:
    """A pickled endpoint. Its text is its URL."""

    def __setstate__(self, fields: list[object]) -> None:
        self._url = str(fields[0])

    def __str__(self) -> str:
        return self._url
