"""Observable instruments for the clients' statistics.

The SDK ignores the callbacks of a second instrument with the same name. So all clients of a provider share one set.
"""

from __future__ import annotations

import os
import threading
import weakref
from dataclasses import fields
from functools import partial
from typing import TypeAlias

from opentelemetry import metrics

from .._drivers import statistics
from .._drivers.constants import STATS_PREFIX
from .._drivers.observable import Observable
from .._records.client import Stats
from .spans import Attributes

_Key: TypeAlias = tuple[tuple[str, str | int], ...]


class _Clients:
    """The clients of one provider. Those that are gone leave their last counters, so that no sum falls."""

    def __init__(self, meter: metrics.Meter) -> None:
        self._live: dict[weakref.ref[Observable], tuple[_Key, list[Stats]]] = {}
        self._gone: dict[_Key, Stats] = {}
        for field in fields(Stats):
            name, callbacks = STATS_PREFIX + field.name, [partial(self._collect, field.name)]
            if field.name in statistics.GAUGES:
                meter.create_observable_up_down_counter(name, callbacks, "By" if name.endswith("_bytes") else "")
            else:
                meter.create_observable_counter(name, callbacks)

    def add(self, client: Observable, attributes: Attributes) -> None:
        with _registry.counting:
            self._retire()
            client._last_stats = [Stats()]
            self._live[weakref.ref(client)] = tuple(attributes.items()), client._last_stats

    def _retire(self) -> None:
        for reference in [reference for reference in self._live if reference() is None]:
            key, [last] = self._live.pop(reference)
            self._gone[key] = statistics.total([self._gone.get(key, Stats()), statistics.without_gauges(last)])

    def _collect(self, name: str, _: metrics.CallbackOptions) -> list[metrics.Observation]:
        with _registry.counting:
            self._retire()
            sums = {key: getattr(stats, name) for key, stats in self._gone.items()}
            for reference, (key, last) in list(self._live.items()):
                if (client := reference()) is not None:
                    last[0] = client.stats()
                sums[key] = sums.get(key, 0) + getattr(last[0], name)
        return [metrics.Observation(value, dict(key)) for key, value in sums.items()]


class _Registry:
    """The clients by provider. The SDK holds a lock of its own while it collects, so creation needs a separate one."""

    def __init__(self) -> None:
        self.by_provider: weakref.WeakKeyDictionary[object, _Clients] = weakref.WeakKeyDictionary()
        self.reset_locks()

    def reset_locks(self) -> None:
        self.creating = threading.RLock()
        self.counting = threading.RLock()


_registry = _Registry()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_registry.reset_locks)


def observe(client: Observable, attributes: Attributes, meter: metrics.Meter, provider: metrics.MeterProvider | None) -> None:
    """Adds a client to the instruments of `provider`, or of the global provider."""
    key = _registry if provider is None else provider
    with _registry.creating:
        if key not in _registry.by_provider:
            _registry.by_provider[key] = _Clients(meter)
        _registry.by_provider[key].add(client, attributes)
