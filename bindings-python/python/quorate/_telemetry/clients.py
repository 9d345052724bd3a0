"""Connects each kind of client to a tracer and a meter."""

from __future__ import annotations

from opentelemetry import metrics, trace

from .._drivers import constants as names
from .._drivers import statistics
from .._drivers.base import now_ms
from .._drivers.observable import Observable
from .._errors import ClientError
from .._records.address import Address
from .._records.client import Stats
from .instruments import Kind, observe
from .spans import EtcdTracer, OperationTracer, server_attributes


def instrument_redis(
    redis: Observable, tracer: trace.Tracer, meter: metrics.Meter, provider: metrics.MeterProvider | None
) -> None:
    _refuse_second(redis._tracer)
    machine = redis._settings.new_machine(now_ms())
    attributes = {
        names.SYSTEM_NAME: names.SYSTEM,
        names.NAMESPACE: str(machine.database),
        **server_attributes(machine.first_address),
    }
    observe(redis, Kind(Stats, statistics.GAUGES, names.STATS_PREFIX), attributes, meter, provider)
    redis._tracer = OperationTracer(tracer, meter, attributes)


def instrument_etcd(etcd: object, tracer: trace.Tracer, meter: metrics.Meter, provider: metrics.MeterProvider | None) -> None:
    # A program that uses only Redis does not load these.
    from .._etcd import blocking, client, defaults, reports

    if not isinstance(etcd, blocking.Etcd | client.Etcd):
        raise TypeError(f"expected a Redis or an Etcd of quorate.aio or quorate.blocking, found {type(etcd).__name__}")
    drivers = (etcd._etcd if isinstance(etcd, blocking.Etcd) else etcd)._drivers
    _refuse_second(drivers.observers.tracer)
    attributes = {names.SYSTEM_NAME: defaults.SYSTEM, **server_attributes(Address(*drivers.first_address))}
    observe(drivers, Kind(reports.Stats, reports.GAUGES, defaults.STATS_PREFIX), attributes, meter, provider)
    drivers.observers.tracer = EtcdTracer(tracer, meter, attributes)


def _refuse_second(tracer: object) -> None:
    if tracer is not None:
        raise ClientError("the client is instrumented already", "invalid_argument")
