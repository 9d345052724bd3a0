"""OpenTelemetry spans and metrics for `quorate.aio` and `quorate.blocking`. Install ``quorate[opentelemetry]``.

    from quorate import blocking, telemetry

    redis = blocking.connect("redis://localhost")
    telemetry.instrument(redis)

They follow the semantic conventions for database clients and Redis. Keys, values and passwords never appear: there is no
query text, no recorded exception and no status text, because error replies quote arguments.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ._drivers import constants as names
from ._drivers.observable import Observable
from ._quorate import __version__

if TYPE_CHECKING:
    from opentelemetry.metrics import MeterProvider
    from opentelemetry.trace import TracerProvider

    from . import aio, blocking

__all__ = ["instrument"]


def instrument(
    redis: aio.Redis | blocking.Redis | aio.Etcd | blocking.Etcd,
    *,
    tracer_provider: TracerProvider | None = None,
    meter_provider: MeterProvider | None = None,
) -> None:
    """Makes a client of Redis or etcd report to the given providers, or else to the global ones.

    Each command, script, pipeline and transaction gets a span and a ``db.client.operation.duration``. Each field of
    `quorate.client.Stats` becomes an instrument ``quorate.client.FIELD``, summed over the clients of one address and database.

    ``server.address`` and ``network.peer.address`` name the server that got the operation. If there was none, or several,
    ``server.address`` is the URL's first address. ``error.type`` is the code of a `ClientError`,
    the prefix of a well-known error reply, ``_OTHER`` for other error replies, or the name of any other exception's class.
    The first error reply in a pipeline or a transaction fails its span.

    With etcd, each call, commit and acquisition gets a span, and each field of `quorate.revision.cluster.Stats` becomes an
    instrument ``quorate.etcd.FIELD``.

    Raises `ClientError` (code ``invalid_argument``) if the client is instrumented already, and `ModuleNotFoundError` without
    OpenTelemetry.
    """
    # Imported only here, so that tools which import every module of a package work without the extra.
    try:
        from opentelemetry import metrics, trace
    except ModuleNotFoundError:
        raise ModuleNotFoundError("quorate.telemetry needs opentelemetry-api: pip install 'quorate[opentelemetry]'") from None
    from ._telemetry.clients import instrument_etcd, instrument_redis

    tracer = trace.get_tracer("quorate", __version__, tracer_provider, names.SCHEMA_URL)
    meter = metrics.get_meter("quorate", __version__, meter_provider, names.SCHEMA_URL)
    # The global provider is a proxy until one is set, so it cannot be told by its identity.
    provider = None if meter_provider is metrics.get_meter_provider() else meter_provider
    if isinstance(redis, Observable):
        instrument_redis(redis, tracer, meter, provider)
    else:
        instrument_etcd(redis, tracer, meter, provider)
