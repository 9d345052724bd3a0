"""Observable instruments for the clients' statistics.

The SDK ignores the callbacks of a second instrument with the same name. So all clients of a provider share one set.
"""

from __future__ import annotations

import os
import threading
import weakref
from collections import Counter
from dataclasses import asdict, dataclass
from functools import partial
from typing import Any, Protocol, TypeAlias

from opentelemetry import metrics

from .spans import Attributes

_Key: TypeAlias = tuple[tuple[str, str | int], ...]


class Counted(Protocol):
    """A client. When it is dropped, it puts its last statistics into `_last_stats`."""

    _last_stats: list[Any] | None

    def stats(self) -> Any: ...


@dataclass(frozen=True)
class Kind:
    """The statistics of one kind of client: their dataclass, the fields that can fall, and the prefix of their names."""

    stats: type[Any]
    gauges: tuple[str, ...]
    prefix: str


class _Clients:
    """The clients of one kind and one provider. Those that are gone leave their last counters, so that no sum falls."""

    def __init__(self, kind: Kind, meter: metrics.Meter) -> None:
        self._kind = kind
        self._live: dict[weakref.ref[Counted], tuple[_Key, list[Any]]] = {}
        self._gone: dict[_Key, Counter[str]] = {}
        for field in asdict(kind.stats()):
            name, callbacks = kind.prefix + field, [partial(self._collect, field)]
            if field in kind.gauges:
                meter.create_observable_up_down_counter(name, callbacks, "By" if name.endswith("_bytes") else "")
            else:
                meter.create_observable_counter(name, callbacks)

    def add(self, client: Counted, attributes: Attributes) -> None:
        with _registry.counting:
            self._retire()
            client._last_stats = last = [self._kind.stats()]
            self._live[weakref.ref(client)] = tuple(attributes.items()), last

    def _retire(self) -> None:
        for reference in [reference for reference in self._live if reference() is None]:
            key, [last] = self._live.pop(reference)
            counters = {name: count for name, count in asdict(last).items() if name not in self._kind.gauges}
            self._gone.setdefault(key, Counter()).update(counters)

    def _collect(self, name: str, _: metrics.CallbackOptions) -> list[metrics.Observation]:
        with _registry.counting:
            self._retire()
            sums = {key: counters[name] for key, counters in self._gone.items()}
            for reference, (key, last) in list(self._live.items()):
                if (client := reference()) is not None:
                    last[0] = client.stats()
                sums[key] = sums.get(key, 0) + getattr(last[0], name)
        return [metrics.Observation(value, dict(key)) for key, value in sums.items()]


class _Registry:
    """The clients by provider. The SDK holds a lock of its own while it collects, so creation needs a separate one."""

    def __init__(self) -> None:
        self.by_provider: weakref.WeakKeyDictionary[object, dict[Kind, _Clients]] = weakref.WeakKeyDictionary()
        self.reset_locks()

    def reset_locks(self) -> None:
        self.creating = threading.RLock()
        self.counting = threading.RLock()


_registry = _Registry()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_registry.reset_locks)


def observe(
    client: Counted, kind: Kind, attributes: Attributes, meter: metrics.Meter, provider: metrics.MeterProvider | None
) -> None:
    """Adds a client to the instruments of `provider`, or of the global provider."""
    with _registry.creating:
        kinds = _registry.by_provider.setdefault(_registry if provider is None else provider, {})
        if kind not in kinds:
            kinds[kind] = _Clients(kind, meter)
        kinds[kind].add(client, attributes)
