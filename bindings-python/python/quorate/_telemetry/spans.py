"""A span and a duration for each operation."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from time import perf_counter
from typing import Any, TypeAlias

from opentelemetry import metrics, trace

from .._drivers import constants as names
from .._drivers.base import Argv, Driver, Operation
from .._drivers.observable import Trace
from .._errors import ClientError, ReplyError, RevisionError
from .._quorate import command_name, is_server_error_code
from .._records.address import Address

Attributes: TypeAlias = dict[str, str | int]

_ONLY_FOR_SPANS = (names.BATCH_SIZE, names.SCRIPT_NAME)


def server_attributes(address: Address, host: str = names.SERVER_ADDRESS, port: str = names.SERVER_PORT) -> Attributes:
    """Returns the attributes of a server. A Unix socket has no port."""
    return {host: address.host, port: address.port} if address.port else {host: address.host}


class _Recorder:
    """Records the operations of one client."""

    def __init__(self, tracer: trace.Tracer, meter: metrics.Meter, attributes: Attributes) -> None:
        self._tracer = tracer
        self._attributes = attributes
        self._duration = meter.create_histogram(
            names.DURATION,
            "s",
            names.DURATION_DESCRIPTION,
            explicit_bucket_boundaries_advisory=names.BUCKETS,
        )

    @contextmanager
    def _record(self, described: Attributes, take_peer: Callable[[], Address | None]) -> Iterator[Attributes]:
        """Surrounds an operation. It yields the attributes of a failure, which the caller may set without an exception."""
        attributes = self._attributes | described
        name = str(attributes.get(names.OPERATION_NAME, attributes[names.SYSTEM_NAME]))
        span = self._tracer.start_span(name, kind=trace.SpanKind.CLIENT, attributes=attributes)
        attributes = {key: value for key, value in attributes.items() if key not in _ONLY_FOR_SPANS}
        started = perf_counter()
        failure: Attributes = {}
        try:
            yield failure
        except BaseException as error:
            failure = _describe_error(error)
            raise
        finally:
            if peer := take_peer():
                server = server_attributes(peer) | server_attributes(peer, names.PEER_ADDRESS, names.PEER_PORT)
                attributes |= server
                span.set_attributes(server)
            if failure:
                attributes |= failure
                span.set_attributes(failure)
                span.set_status(trace.StatusCode.ERROR)
            self._duration.record(perf_counter() - started, attributes, trace.set_span_in_context(span))
            span.end()


class OperationTracer(_Recorder):
    """Traces the operations of one client of Redis."""

    @contextmanager
    def trace(self, operation: Operation, argument: Any) -> Iterator[Trace]:
        """Surrounds an operation. Error replies in a batch count as a failure."""
        traced = Trace(operation)
        described = _describe(operation, argument)
        if described is None:
            yield traced
            return
        with self._record(described, traced.take_peer) as failure:
            yield traced
            if operation in (Driver.submit_pipeline, Driver.submit_transaction, Driver.submit_transaction_in_session):
                errors = (reply for reply in traced.result or () if isinstance(reply, ReplyError))
                failure |= next(map(_describe_error, errors), {})


class EtcdTracer(_Recorder):
    """Traces the operations of one client of etcd."""

    @contextmanager
    def trace(self, name: str, take_peer: Callable[[], tuple[str, int] | None]) -> Iterator[None]:
        with self._record({names.OPERATION_NAME: name}, lambda: Address(*peer) if (peer := take_peer()) else None):
            yield


def _describe(operation: Operation, argument: Any) -> Attributes | None:
    """Returns an operation's attributes, or `None` if it is not a command of the user's."""
    match operation:
        case Driver.submit:
            return _describe_command(argument)
        case Driver.submit_attempt | Driver.submit_in_session | Driver.submit_to_nodes:
            return _describe_command(argument[1])
        case Driver.submit_to_node:
            return _describe_command(argument[1]) | _describe_node(argument[0])
        case Driver.submit_script:
            name = argument[1][0].replace("EVAL", "EVALSHA")
            return {names.OPERATION_NAME: name, names.SCRIPT_NAME: argument[0]}
        case Driver.submit_pipeline:
            return _describe_batch("PIPELINE", argument)
        case Driver.submit_transaction:
            return _describe_batch("MULTI", argument)
        case Driver.submit_transaction_in_session:
            return _describe_batch("MULTI", argument[1])
    return None


def _name(argv: Argv) -> str | None:
    try:
        return command_name(argv)
    except (TypeError, ValueError):
        return None  # The call itself raises this again.


def _describe_command(argv: Argv) -> Attributes:
    name = _name(argv)
    return {names.OPERATION_NAME: name} if name else {}


def _describe_batch(kind: str, commands: Sequence[Argv]) -> Attributes:
    distinct = {_name(argv) for argv in commands}
    common = distinct.pop() if len(distinct) == 1 else None
    attributes: Attributes = {names.OPERATION_NAME: f"{kind} {common}" if common else kind}
    if len(commands) > 1:
        attributes[names.BATCH_SIZE] = len(commands)
    return attributes


def _describe_node(node: object) -> Attributes:
    host, _, port = str(node).rpartition(":")
    is_port = port.isdecimal() and len(port) <= 5
    return server_attributes(Address(host.strip("[]"), int(port))) if host and is_port else {}


def _describe_error(error: BaseException) -> Attributes:
    if not isinstance(error, ReplyError):
        return {names.ERROR_TYPE: error.code if isinstance(error, ClientError | RevisionError) else type(error).__qualname__}
    if is_server_error_code(error.code.encode(errors="replace")):
        return {names.ERROR_TYPE: error.code, names.STATUS_CODE: error.code}
    return {names.ERROR_TYPE: names.OTHER}
