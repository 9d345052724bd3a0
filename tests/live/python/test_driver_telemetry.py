"""`quorate.telemetry` with the OpenTelemetry SDK's in-memory exporter and reader."""

from __future__ import annotations

import asyncio
import dataclasses
import gc
import subprocess
import sys

import pytest
from driver_fixtures import connect_fixture, server_fixture, start_fixture  # noqa: F401
from drivers import info, unwrapped
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import InMemoryMetricReader
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.semconv.attributes import db_attributes as db
from opentelemetry.semconv.attributes.error_attributes import ERROR_TYPE
from opentelemetry.semconv.attributes.network_attributes import NETWORK_PEER_ADDRESS, NETWORK_PEER_PORT
from opentelemetry.semconv.attributes.server_attributes import SERVER_ADDRESS, SERVER_PORT
from opentelemetry.semconv.metrics.db_metrics import DB_CLIENT_OPERATION_DURATION
from opentelemetry.trace import SpanKind, StatusCode
from quorate import aio, blocking, telemetry
from quorate.client import ClientError, Stats
from quorate.resp import ReplyError
from quorate.revision import RevisionError
from quorate.testing import Servers
from sentinels import NAME, Sentinel, eventually, free_port


class Sdk:
    def __init__(self):
        self.exporter, self.reader = InMemorySpanExporter(), InMemoryMetricReader()
        self.tracers = TracerProvider(shutdown_on_exit=False)
        self.tracers.add_span_processor(SimpleSpanProcessor(self.exporter))
        self.meters = MeterProvider([self.reader], shutdown_on_exit=False)
        self.spans = self.exporter.get_finished_spans

    def instrument(self, redis):
        telemetry.instrument(unwrapped(redis), tracer_provider=self.tracers, meter_provider=self.meters)
        return redis

    def metrics(self):
        return {metric.name: metric for metric in self.reader.get_metrics_data().resource_metrics[0].scope_metrics[0].metrics}


@pytest.fixture
def sdk():
    return Sdk()


def test_spans(connect, server, sdk):
    redis = sdk.instrument(connect(f"{server.url}/3"))
    script = redis.register_script("return 1")
    redis.set("k", "v")
    redis.call("config", "get", "port")
    redis.pipeline([["GET", "a"], ["get", "b"]], transaction=False)
    redis.pipeline([["GET", "a"]], transaction=False)
    redis.transaction([["INCR", "n"], ["GET", "n"], ["GET", "n"]])
    script()
    with redis.session() as session, redis.subscribe("news"):
        session.call("WATCH", "k")
    redis.call_on_each("all", "DBSIZE")
    redis.call_on(f"localhost:{server.port}", "PING")
    expected = [
        ("SET", {}),
        ("CONFIG GET", {}),
        ("PIPELINE GET", {db.DB_OPERATION_BATCH_SIZE: 2}),
        ("PIPELINE GET", {}),
        ("MULTI", {db.DB_OPERATION_BATCH_SIZE: 3}),
        ("EVALSHA", {db.DB_STORED_PROCEDURE_NAME: script.sha}),
        ("WATCH", {}),
        ("DBSIZE", {}),
        ("PING", {SERVER_ADDRESS: "localhost", NETWORK_PEER_ADDRESS: "localhost"}),
    ]
    common = {db.DB_SYSTEM_NAME: "redis", db.DB_NAMESPACE: "3", SERVER_ADDRESS: "127.0.0.1", SERVER_PORT: server.port}
    common |= {NETWORK_PEER_ADDRESS: "127.0.0.1", NETWORK_PEER_PORT: server.port}
    assert [(span.name, dict(span.attributes)) for span in sdk.spans()] == [
        (name, common | {db.DB_OPERATION_NAME: name} | more) for name, more in expected
    ]
    assert {(span.kind, span.status.status_code) for span in sdk.spans()} == {(SpanKind.CLIENT, StatusCode.UNSET)}

    duration = sdk.metrics()[DB_CLIENT_OPERATION_DURATION]
    [point] = [point for point in duration.data.data_points if point.attributes[db.DB_OPERATION_NAME] == "PIPELINE GET"]
    assert (duration.unit, point.count, point.attributes) == ("s", 2, common | {db.DB_OPERATION_NAME: "PIPELINE GET"})
    assert tuple(point.explicit_bounds) == (0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10)
    assert 0 < point.sum <= sum(span.end_time - span.start_time for span in sdk.spans()) / 1e9


def test_errors_show_no_key_value_or_password(connect, server, sdk):
    server.call("CONFIG", "SET", "requirepass", "SECRET")
    redis = sdk.instrument(connect(server.url.replace("//", "//:SECRET@")))
    for argv in [("NOSUCH", "SECRET"), ("AUTH SECRET",), ("EVAL", "return {err=ARGV[1]}", 0, "SECRET value")]:
        with pytest.raises(ReplyError, match="SECRET"):
            redis.call(*argv)
    with pytest.raises(TypeError):
        redis.call("SET", "SECRET", None)
    with pytest.raises(ClientError):
        sdk.instrument(connect(f"redis://:SECRET@127.0.0.1:{free_port()}")).set("SECRET", "SECRET")
    spans = sdk.spans()
    assert [(span.name, span.attributes[ERROR_TYPE], span.attributes.get(db.DB_RESPONSE_STATUS_CODE)) for span in spans] == [
        ("NOSUCH", "ERR", "ERR"),
        ("redis", "ERR", "ERR"),
        ("EVAL", "_OTHER", None),
        ("SET", "TypeError", None),
        ("SET", "unreachable", None),
    ]
    assert {span.status.status_code for span in spans} == {StatusCode.ERROR}
    points = sdk.metrics()[DB_CLIENT_OPERATION_DURATION].data.data_points
    assert [point.attributes[ERROR_TYPE] for point in points] == [span.attributes[ERROR_TYPE] for span in spans]
    assert "SECRET" not in "".join([sdk.reader.get_metrics_data().to_json(), *(span.to_json() for span in spans)]).upper()


def test_each_task_has_its_own_parent_and_a_cancellation_ends_its_span(server, sdk):
    async def work(redis, *argv):
        with sdk.tracers.get_tracer("test").start_as_current_span(f"before {argv[0]}"):
            await redis.call(*argv)

    async def main():
        async with sdk.instrument(aio.connect(server.url)) as redis:
            popped = asyncio.ensure_future(work(redis, "BLPOP", "empty", 0))
            await asyncio.gather(work(redis, "PING"), work(redis, "TIME"))
            popped.cancel()
            await asyncio.wait([popped])

    asyncio.run(main())
    spans = {span.name: span for span in sdk.spans()}
    for name in ("BLPOP", "PING", "TIME"):
        assert spans[name].parent.span_id == spans[f"before {name}"].context.span_id
    assert spans["BLPOP"].attributes[ERROR_TYPE] == "CancelledError"


def test_statistics_are_summed_and_outlive_a_client(connect, server, sdk):
    def values(name):
        return {point.attributes[db.DB_NAMESPACE]: point.value for point in sdk.metrics()[name].data.data_points}

    dropped = sdk.instrument(blocking.connect(server.url))
    for redis in (dropped, sdk.instrument(connect(server.url)), sdk.instrument(connect(f"{server.url}/1"))):
        redis.call("PING")
    assert values("quorate.client.replies") == values("quorate.client.connections") == {"0": 2, "1": 1}
    names = {f"quorate.client.{field.name}" for field in dataclasses.fields(Stats)}
    metrics = sdk.metrics()
    assert metrics.keys() == {DB_CLIENT_OPERATION_DURATION, *names}
    assert [metrics[f"quorate.client.{name}"].data.is_monotonic for name in ("replies", "connections")] == [True, False]
    dropped.close()
    del dropped
    gc.collect()
    assert (values("quorate.client.replies"), values("quorate.client.connections")) == ({"0": 2, "1": 1}, {"0": 1, "1": 1})


def test_invalid_clients(server, sdk):
    with pytest.raises(TypeError, match="expected a Redis"):
        sdk.instrument(server.url)
    with pytest.raises(ClientError, match="instrumented already"):
        sdk.instrument(sdk.instrument(aio.connect(server.url)))


def test_a_missing_package_names_the_extra():
    source = "import sys; sys.modules['opentelemetry'] = None; import quorate.aio, quorate.blocking, quorate.telemetry"
    source += "; print('imported'); quorate.telemetry.instrument(quorate.aio.connect())"
    done = subprocess.run([sys.executable, "-c", source], capture_output=True, text=True, timeout=60)
    assert done.stdout == "imported\n"
    assert done.stderr.endswith("pip install 'quorate[opentelemetry]'\n")


def test_a_batch_with_an_error_reply_is_an_error(connect, server, sdk):
    redis = sdk.instrument(connect(server.url))
    for run in (redis.pipeline, redis.transaction):
        run([["SET", "text", "a"], ["LPUSH", "text", "b"]], raise_on_error=False)
    assert [(span.status.status_code, span.attributes[ERROR_TYPE]) for span in sdk.spans()] == [
        (StatusCode.ERROR, "WRONGTYPE")
    ] * 2


def test_spans_name_the_master_and_not_its_sentinel(connect, server, start, sdk, tmp_path):
    sentinel = start(Sentinel, tmp_path, free_port(), server.port)
    redis = sdk.instrument(connect(f"redis-sentinel://127.0.0.1:{sentinel.port}?master={NAME}"))
    redis.set("k", "v")
    redis.pipeline([["SET", "k", "v"], ["WAIT", 0, 0]], transaction=False)
    assert [span.attributes[key] for span in sdk.spans() for key in (SERVER_PORT, NETWORK_PEER_PORT)] == [server.port] * 4


@pytest.mark.filterwarnings("ignore:unclosed:ResourceWarning")
def test_clients_that_are_dropped_between_collections_are_counted(server, sdk):
    sdk.instrument(blocking.connect(server.url)).call("BLPOP", "k", 0.05)
    asyncio.run(sdk.instrument(aio.connect(server.url)).call("PING"))
    # After a slow call, the I/O thread holds the socket for a moment. Its warning would reach a later test.
    eventually("both are collected", lambda: gc.collect() >= 0 and info(server, "connected_clients") == "1")
    assert [point.value for point in sdk.metrics()["quorate.client.replies"].data.data_points] == [2]


def test_etcd_spans_and_statistics(sdk):
    with Servers("etcd") as servers, blocking.Etcd(servers.url) as etcd:
        telemetry.instrument(etcd, tracer_provider=sdk.tracers, meter_provider=sdk.meters)
        with etcd.lock("secret"):
            etcd.namespace("secret/").put("secret", "secret")
            with pytest.raises(RevisionError):
                etcd.put("secret", "secret", lease=5)
            assert [point.value for point in sdk.metrics()["quorate.etcd.leases"].data.data_points] == [1]
    assert [(span.name, span.attributes.get(ERROR_TYPE)) for span in sdk.spans()] == [
        ("Lock", None),
        ("Put", None),
        ("Put", "lease_not_found"),
    ]
    assert (sdk.spans()[1].attributes[db.DB_SYSTEM_NAME], sdk.spans()[1].attributes[NETWORK_PEER_PORT]) == (
        "etcd",
        servers.port,
    )
    assert not any("secret" in span.to_json() for span in sdk.spans())
