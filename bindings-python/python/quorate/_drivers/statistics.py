"""Arithmetic on the statistics of several machines."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import fields, replace

from .._records.client import Stats

GAUGES = ("connections", "in_flight", "in_flight_bytes", "cache_entries", "cache_bytes")
"""The fields that describe the present. The others only grow."""


def total(parts: Iterable[Stats]) -> Stats:
    listed = list(parts)
    return Stats(*(sum(getattr(part, field.name) for part in listed) for field in fields(Stats)))


def without_gauges(stats: Stats) -> Stats:
    return replace(stats, **dict.fromkeys(GAUGES, 0))
