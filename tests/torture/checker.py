"""Holds a history against the guarantees of docs/reference/client.md. Every rule is a pure function of the history.

Two things that are no fault of a client must not look like one:

- A failover or a restart loses acknowledged writes. So no rule looks at the data: the proxies' record shows which commands ran.
- A busy machine stalls any process for seconds. So "too late" is measured in `History.running_seconds`. "Too early" and "stale"
  use the clock, but only bounds that a stall cannot cross.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from itertools import combinations
from math import inf
from typing import Any, NamedTuple

from history import (
    CACHE_STALE_MS,
    HASH_TAGS,
    KEEPALIVE_SECONDS,
    KEY_EVENTS,
    LASTING,
    PASSWORD_PREFIX,
    STATIC_ELEMENTS,
    TAG_PREFIX,
    URL_OPTIONS,
    Argv,
    Exchange,
    Fault,
    History,
    Operation,
    is_error,
    is_rejection,
)

TIMEOUT, CONNECT_TIMEOUT, SILENCE = (URL_OPTIONS[name] / 1000 for name in ("timeout_ms", "connect_timeout_ms", "silence_ms"))
MAX_BACKOFF = 1.0
SLACK = 2.0
"""How many running seconds a timer may be late."""
ROUNDING = 0.01
"""Clients and servers count whole milliseconds."""
MAX_IDLE_CONNECTIONS = 2
MAX_CONNECTIONS = 24
"""For each server. A worker has seven callers at most."""
MIN_SUCCESSES = 10
MAX_GAP = 4.0
"""How many running seconds a subscriber's gap may last, while the servers are healthy."""

WRITES = {"BLPOP", "HSET", "MSET", "PUBLISH", "RPUSH", "SADD", "SET", "SPUBLISH", "XADD"}
SCANS = {"HSCAN", "SCAN", "SSCAN"}
SUBSCRIBES = {"PSUBSCRIBE", "SSUBSCRIBE", "SUBSCRIBE"}
GIVE_UP_CODES = {"no_sentinel_answers", "node_unreachable", "timed_out", "unreachable", "wrong_role"}
EXPECTED_CODES = GIVE_UP_CODES | {"parts_failed", "refused", "session_lost", "unknown_outcome"}

Findings = Iterator[tuple[str, str]]
"""Each is a worker and a description."""


class Violation(NamedTuple):
    guarantee: int
    """0 if the round itself is at fault."""
    worker: str
    text: str


def check(history: History) -> list[Violation]:
    index = Index(history)
    return [Violation(guarantee, *found) for guarantee, rule in RULES for found in rule(history, index)]


class Index:
    """Finds the exchanges of commands."""

    def __init__(self, history: History) -> None:
        self.of_worker: defaultdict[str, list[Exchange]] = defaultdict(list)
        self.of_connection: defaultdict[int, list[Exchange]] = defaultdict(list)
        self.by_tag: defaultdict[str, list[Exchange]] = defaultdict(list)
        self.by_key: defaultdict[tuple[str, str], list[Exchange]] = defaultdict(list)
        self._by_argv: defaultdict[tuple[str, ...], list[Exchange]] = defaultdict(list)
        self._connections = history.connections
        for exchange in history.exchanges:
            worker = history.connections[exchange.connection].worker
            self.of_worker[worker].append(exchange)
            self.of_connection[exchange.connection].append(exchange)
            self._by_argv[worker, *exchange.argv].append(exchange)
            if len(exchange.argv) > 1:
                self.by_key[exchange.argv[0], exchange.argv[1]].append(exchange)
            for tag in tags(exchange.argv):
                self.by_tag[tag].append(exchange)

    def of(self, operation: Operation, argv: Argv) -> list[Exchange]:
        """Returns every exchange of the operation's worker with these arguments."""
        return self._by_argv[operation.worker, *argv]

    def errors_during(self, operation: Operation) -> set[str]:
        during = (one for one in self.of_worker[operation.worker] if operation.start <= one.replied <= operation.end)
        return {one.reply["error"] for one in during if is_error(one.reply)}

    def server(self, exchange: Exchange) -> int:
        return self._connections[exchange.connection].server


def tags(argv: Argv) -> list[str]:
    return [word for word in argv if word.startswith(TAG_PREFIX)]


def answers(operation: Operation) -> list[tuple[Argv, Any]]:
    """Returns the commands of an operation that the caller has a reply to, each with that reply."""
    if not operation.has_reply or operation.kind in ("subscribe", "visit", "login"):
        return []
    if operation.kind in ("call", "fork", "script", "node"):
        return [(operation.commands[0], operation.reply)]
    if _is_confirming_session(operation):
        return [(operation.commands[-1], operation.reply)]
    commands = [argv for argv in operation.commands if argv[0] not in ("WATCH", "MULTI", "EXEC")]
    if isinstance(operation.reply, list) and len(operation.reply) == len(commands):
        return list(zip(commands, operation.reply, strict=True))
    is_aborted = is_error(operation.reply) or (operation.reply is None and operation.commands[0][0] == "WATCH")
    return [] if is_aborted else [(argv, operation.reply) for argv in commands]


def waits(operation: Operation) -> float:
    """Returns the seconds that its commands ask to block."""
    milliseconds = sum(int(argv[2]) for argv in operation.commands if argv[0] in ("WAIT", "XREAD"))
    return milliseconds / 1000 + sum(float(argv[-1]) or inf for argv in operation.commands if argv[0] == "BLPOP")


def is_write_call(operation: Operation) -> bool:
    return operation.kind in ("call", "script") and operation.commands[0][0] in WRITES - {"BLPOP", "MSET"}


# The round.


def round_did_enough(history: History, index: Index) -> Findings:
    for worker in history.ticks:
        successes = sum(one.worker == worker and one.has_succeeded for one in history.operations)
        if successes < MIN_SUCCESSES:
            yield worker, f"only {successes} operations succeeded"
        if not any(fault.worker in (None, worker) for fault in history.faults):
            yield worker, "no fault was injected"
    for worker, output in history.crashes.items():
        yield worker, f"the worker crashed: {output}"


# Guarantee 1.


def replies_are_the_servers(history: History, index: Index) -> Findings:
    for operation in history.operations:
        for argv, reply in answers(operation):
            if not _is_genuine(index, operation, argv, reply):
                yield operation.worker, f"no server gave the reply {reply!r} to {argv}: {operation}"


def chosen_nodes_get_their_commands(history: History, index: Index) -> Findings:
    for operation in (one for one in history.operations if one.kind == "node"):
        [argv] = operation.commands
        for exchange in index.of(operation, argv):
            if not argv[1].endswith(f"/{index.server(exchange)}"):
                yield operation.worker, f"went to another node: {exchange} of {operation}"


def _is_genuine(index: Index, operation: Operation, argv: Argv, reply: Any) -> bool:
    if is_error(reply) and argv[0] in SCANS | {"MGET", "MSET"}:
        return reply["error"] in index.errors_during(operation)
    # A cluster's client splits these commands or changes their cursors.
    if argv[0] == "MSET":
        return reply == "OK" and all(any(one.outcome == "ran" for one in index.by_tag[tag]) for tag in tags(argv))
    if argv[0] == "MGET":
        pairs = zip(argv[1:], reply, strict=True) if isinstance(reply, list) and len(reply) == len(argv) - 1 else None
        return pairs is not None and all(value is None or _was_set(index, key, value) for key, value in pairs)
    # Each driver writes a map in its own way.
    if argv[0] == "XREAD":
        return any(_words(one.reply) == _words(reply) for one in index.of(operation, argv))
    if argv[0] in SCANS:
        return isinstance(reply, list) and len(reply) == 2 and isinstance(reply[1], list) and _is_static(reply[1])
    return any(one.reply == reply and one.replied <= operation.end for one in index.of(operation, argv))


def _words(reply: Any) -> list[str]:
    # The proxy puts its own port into a redirect.
    return re.findall(r"\w+", re.sub(r"((?:MOVED|ASK) \d+ [\d.]+):\d+", r"\1", str(reply)))


def _was_set(index: Index, key: str, value: Any) -> bool:
    return any(one.argv[one.argv.index(value) - 1] == key for one in index.by_tag.get(str(value), ()))


def _is_static(elements: list[Any]) -> bool:
    return all(element == "1" or str(element) in STATIC_ELEMENTS for element in elements)


# Guarantee 2.


def writes_run_at_most_once(history: History, index: Index) -> Findings:
    """A write that got no reply counts as run: the client cannot know better."""
    for operation in history.operations:
        for tag in (tag for argv in operation.commands if argv[0] in WRITES for tag in tags(argv)):
            runs = [one for one in index.by_tag[tag] if one.outcome != "rejected"]
            if len(runs) > 1:
                yield operation.worker, f"{tag} ran {len(runs)} times: {runs} of {operation}"
            elif runs and _denies_running(operation, tag):
                yield operation.worker, f"{tag} ran, but its caller was told that it did not: {runs[0]} of {operation}"


def _is_confirming_session(operation: Operation) -> bool:
    return operation.kind == "session" and operation.commands[-1][0] == "WAIT"


def _has_reached_wait(operation: Operation) -> bool:
    """A session records only its last result, and goes on to `WAIT` only after its write has succeeded."""
    if not _is_confirming_session(operation):
        return False
    if operation.failure:
        return "WAIT" in operation.failure.message
    return not is_error(operation.reply) or any(word in operation.reply["error"] for word in ("WAIT", "UNBLOCKED"))


def _denies_running(operation: Operation, tag: str) -> bool:
    if _has_reached_wait(operation):
        return False
    if operation.failure:
        return not operation.failure.may_be_done
    return operation.has_reply and not any(tag in argv and not is_rejection(reply) for argv, reply in answers(operation))


def reads_from_a_streams_end_start_once(history: History, index: Index) -> Findings:
    """A second start would skip the entries that were added in between."""
    for operation in (one for one in history.operations if one.commands[0][0] == "XREAD"):
        for exchange in index.of(operation, operation.commands[0])[:-1]:
            if exchange.outcome != "rejected" or "UNBLOCKED" in str(exchange.reply):
                yield operation.worker, f"was repeated after {exchange}: {operation}"


# Guarantee 3.


def pipelines_keep_their_order(history: History, index: Index) -> Findings:
    for operation in history.operations:
        if operation.kind != "pipeline":
            continue
        replies = {tuple(argv): reply for argv, reply in answers(operation) if not is_error(reply)}
        effects = []
        for argv in operation.commands:
            runs = [one for one in index.of(operation, argv) if one.outcome == "ran"]
            # A read may be repeated. Only the runs that gave the caller's reply count.
            runs = [one for one in runs if argv[0] in WRITES or one.reply == replies.get(tuple(argv))]
            effects += [(argv, [one.sent for one in runs])] if runs else []
        for (first, first_times), (second, second_times) in combinations(effects, 2):
            is_ordered = {first[0], second[0]} & WRITES and (history.topology != "cluster" or first[1] == second[1])
            if (is_ordered or operation.worker in history.strict_workers) and min(first_times) > max(second_times):
                yield operation.worker, f"{second} took effect before {first}: {operation}"


# Guarantee 4.


def calls_end_by_their_deadlines(history: History, index: Index) -> Findings:
    for operation in history.operations:
        limit = TIMEOUT * (len(operation.commands) if operation.kind == "session" else 1) + waits(operation)
        # A forked child has no ticks of its own.
        took = 0 if operation.kind == "fork" else history.running_seconds(operation.worker, operation.start, operation.end)
        if operation.end == inf:
            yield operation.worker, f"never ended: {operation}"
        elif took > limit + SLACK:
            yield operation.worker, f"took {took:.1f} s, with a deadline of {limit:.1f} s: {operation}"


def outages(history: History, index: Index, operation: Operation) -> list[tuple[float, float]]:
    """Returns the periods of a call in which no server had its command. The last one ends with the call."""
    periods, start = [], operation.start
    for exchange in index.of(operation, operation.commands[0]):
        periods.append((start, exchange.sent))
        start = min(exchange.replied, history.connections[exchange.connection].closed)
    return [*periods, (start, operation.end)]


def calls_without_deadlines_end_in_outages(history: History, index: Index) -> Findings:
    """The limit is checked when an attempt fails. A half-open connection swallows a command, and hides the outage."""
    limit = TIMEOUT + MAX_BACKOFF + CONNECT_TIMEOUT
    for operation in (one for one in history.operations if waits(one) == inf):
        hidden = [fault.start for fault in history.faults if fault.kind == "half-open" and fault.worker == operation.worker]
        for start, end in outages(history, index, operation):
            grace = KEEPALIVE_SECONDS if any(start - KEEPALIVE_SECONDS < at < end for at in hidden) else 0
            waited = history.running_seconds(operation.worker, start, end)
            if waited > limit + grace + SLACK:
                yield operation.worker, f"waited {waited:.1f} s for a connection: {operation}"


def calls_do_not_end_early(history: History, index: Index) -> Findings:
    """Until a client has connected once, a failed attempt ends its calls. A forked child has a new client.

    A command for a chosen node always ends with the first failed attempt.
    """
    demoted = {one.connection for one in history.exchanges if is_rejection(one.reply) and "READONLY" in one.reply["error"]}
    connected_at: dict[str, float] = {}
    for operation in history.operations:
        if operation.has_reply and operation.kind in ("call", "subscribe"):
            connected_at.setdefault(operation.worker, operation.end)
        if operation.kind in ("fork", "node") or operation.start < connected_at.get(operation.worker, inf):
            continue
        # Each command of a session has its own deadline, so its write may end before its `WAIT` has begun.
        is_before_wait = _is_confirming_session(operation) and not _has_reached_wait(operation)
        limit = TIMEOUT + (0 if is_before_wait else waits(operation))
        if not operation.failure or operation.end - operation.start > limit - ROUNDING:
            continue
        # A call without a deadline ends, unsent, when it has had no connection for the timeout.
        if waits(operation) == inf and operation.failure.code == "timed_out" and not operation.failure.may_be_done:
            outage_start, outage_end = outages(history, index, operation)[-1]
            if outage_end - outage_start > TIMEOUT - ROUNDING:
                continue
        if operation.failure.code in GIVE_UP_CODES:
            yield operation.worker, f"gave up before its deadline: {operation}"
        # A client may leave a server that has been replaced. A single one shows that by `READONLY`.
        elif history.topology == "single" and is_write_call(operation) and operation.failure.may_be_done:
            for exchange in index.of(operation, operation.commands[0]):
                connection = history.connections[exchange.connection]
                is_given_up = connection.closed_by == "client" and exchange.outcome != "rejected"
                if is_given_up and connection.id not in demoted and not _has_asked_about(index, operation):
                    yield operation.worker, f"the client gave up {connection} before the deadline of {operation}"


def _has_asked_about(index: Index, operation: Operation) -> bool:
    """Returns whether a server has told the client during a call which commands it holds."""
    lists = (one for one in index.of_worker[operation.worker] if one.argv[:2] == ["CLIENT", "LIST"] and one.outcome == "ran")
    return any(operation.start < one.replied <= operation.end for one in lists)


def busy_callers_get_their_replies(history: History, index: Index) -> Findings:
    for operation in history.operations:
        is_timed_out = operation.failure and operation.failure.code == "timed_out"
        if is_timed_out and operation.interrupt == "busy loop" and is_write_call(operation):
            for exchange in index.of(operation, operation.commands[0]):
                if exchange.outcome == "ran" and exchange.forwarded < operation.start + SILENCE - ROUNDING:
                    yield operation.worker, f"timed out although the reply had arrived: {exchange} of {operation}"


def blocked_calls_notice_dead_servers(history: History, index: Index) -> Findings:
    limit = SILENCE / 2 + max(SILENCE, CONNECT_TIMEOUT)
    stops = [fault for fault in history.faults if fault.kind == "stop"]
    for operation in history.operations:
        for exchange in index.of(operation, operation.commands[0]) if waits(operation) == inf else ():
            for stop in (stop for stop in stops if stop.server == index.server(exchange)):
                end = min(stop.end, exchange.replied, history.connections[exchange.connection].closed)
                waited = history.running_seconds(operation.worker, max(stop.start, exchange.sent), end)
                if waited > limit + SLACK:
                    yield operation.worker, f"waited {waited:.1f} s for a stopped server: {operation}"


def clients_recover(history: History, index: Index) -> Findings:
    """The workload ends with writes, and repeats each until it succeeds."""
    for worker in history.ticks:
        writes = [one for one in history.operations if one.worker == worker and one.commands[0][0] == "RPUSH"]
        if writes and not (writes[-1].has_succeeded or writes[-1].is_abandoned or writes[-1].end == inf):
            yield worker, f"still fails after the last fault: {writes[-1]}"


def workers_without_success(history: History, fault: Fault) -> set[str]:
    def is_success(one: Operation) -> bool:
        return one.has_succeeded and not any(is_error(reply) for _, reply in answers(one))

    during = (one for one in history.operations if fault.start < one.start and one.end < fault.end)
    return set(history.ticks) - {one.worker for one in during if is_success(one)}


def clients_get_around_lasting_faults(history: History, index: Index) -> Findings:
    for fault in (one for one in history.faults if one.kind.startswith(LASTING)):
        for worker in sorted(workers_without_success(history, fault)):
            operations = [one for one in history.operations if one.worker == worker and one.start < fault.end]
            yield worker, f"nothing succeeded during the {fault.kind}: {operations[-2:]}"


# Guarantee 5.


def cached_replies_are_fresh(history: History, index: Index) -> Findings:
    writers = {argv[2]: one for one in history.operations for argv in one.commands if argv[0] == "SET"}
    for operation in history.operations:
        if operation.commands[0][0] != "GET" or not operation.has_succeeded:
            continue
        reads = index.of(operation, operation.commands[0])
        sources = [
            one for one in reads if one.outcome == "ran" and one.reply == operation.reply and one.replied <= operation.end
        ]
        # Any of them may have filled the cache. The latest is the most likely to be fresh.
        reasons = (_why_stale(history, index, writers, operation, source) for source in reversed(sources))
        if sources and (reason := next(reasons)) and all(reasons):
            yield operation.worker, f"{reason}: {operation}"


def _why_stale(history: History, index: Index, writers: dict[str, Operation], read: Operation, source: Exchange) -> str | None:
    """Returns why a read must not have the reply of `source`. Another server counts only if the key's slot moved there."""
    if source.replied >= read.start:
        return None
    key, server = source.argv[1], index.server(source)
    moves = [fault for fault in history.faults if fault.hash_tag and key.startswith(fault.hash_tag)]
    for write in (one for one in index.by_key["SET", key] if one.outcome == "ran"):
        writer, is_there = writers[write.argv[2]], index.server(write) == server
        has_moved = any(move.server == server and source.replied < move.start and move.end < write.sent for move in moves)
        if write.sent > source.replied and (is_there or has_moved):
            if read.start - write.replied > CACHE_STALE_MS / 1000 + ROUNDING:
                return f"stale for {read.start - write.replied:.3f} s after {write}"
            if writer.worker == read.worker and writer.has_succeeded and writer.end < read.start:
                return f"missed the client's own {write}"
        # `MIGRATE` restarts a TTL on arrival.
        was_migrated = any(write.sent < move.end and move.start < read.end for move in moves)
        is_the_value = write.argv[2] == source.reply and write.argv[3:4] == ["PX"] and not was_migrated
        if is_the_value and read.start - write.replied > int(write.argv[4]) / 1000 + ROUNDING:
            return f"outlived the TTL of {write}"
    return None


# Guarantee 6.


def subscriptions_report_gaps(history: History, index: Index) -> Findings:
    """There is a gap wherever a message is not the next one that its predecessor's connection carried."""
    places = defaultdict(set)
    for connection in history.connections:
        counts = Counter[str]()
        for subscription, payload in connection.messages:
            counts[subscription] += 1
            places[connection.worker, subscription, payload].add((connection.id, counts[subscription]))
    expected: dict[tuple[str, str], set[tuple[int, int]]] = {}
    gaps, deliveries = Counter[tuple[str, str]](), Counter[tuple[str, str, str]]()
    for message in (one for one in history.messages if one.payload is not None):
        stream, item = (message.worker, message.subscription), (message.worker, message.subscription, message.payload)
        deliveries[item] += 1
        if deliveries[item] > len(places[item]):
            yield message.worker, f"delivered more often than it was received: {message}"
            continue
        # In a cluster, keyspace events come over several connections at once.
        is_merged = message.subscription == KEY_EVENTS and history.topology == "cluster"
        if stream in expected and not is_merged and not expected[stream] & places[item]:
            gaps[stream] += 1
            if message.gaps < gaps[stream]:
                yield message.worker, f"gap {gaps[stream]} was not reported: {message}"
        expected[stream] = {(connection, count + 1) for connection, count in places[item]}


def subscriptions_resume(history: History, index: Index) -> Findings:
    resumed = {(one.worker, one.subscription) for one in history.messages if one.payload and one.time > history.healed}
    wanted = {(one.worker, one.commands[0][1]) for one in history.operations if one.kind == "subscribe"}
    for worker, subscription in sorted(wanted - resumed):
        yield worker, f"{subscription} got no message after the last fault"


def bursts_are_delivered_whole(history: History, index: Index) -> Findings:
    delivered = Counter(one.worker for one in history.messages if str(one.payload).startswith("burst"))
    for connection in (one for one in history.connections if one.closed == inf):
        sent = sum(payload.startswith("burst") for _, payload in connection.messages)
        if delivered[connection.worker] < sent:
            yield connection.worker, f"got {delivered[connection.worker]} of a burst of {sent} messages"


def unheard_hash_tags(history: History, worker: str) -> set[str]:
    """Returns the hash tags of which a worker has heard no keyspace event since the last fault."""
    heard = (one for one in history.messages if one.subscription == KEY_EVENTS and one.worker == worker)
    return set(HASH_TAGS) - {one.payload[-3:] for one in heard if one.payload and one.time > history.healed}


def keyspace_events_come_from_every_primary(history: History, index: Index) -> Findings:
    events = [one for one in history.exchanges if one.argv[0] == "SADD" and one.outcome == "ran"]
    faults = [fault for fault in history.faults if fault.worker is None]
    for worker in {one.worker for one in history.operations if one.commands == [["SUBSCRIBE", KEY_EVENTS]]}:
        if unheard := unheard_hash_tags(history, worker):
            yield worker, f"heard no event for {sorted(unheard)} after the last fault"
        heard = [one for one in history.messages if one.subscription == KEY_EVENTS and one.worker == worker and one.payload]
        payloads = {one.payload for one in heard}
        for event in (one for one in events if one.argv[1] not in payloads):
            before = [one for one in heard if history.running_seconds(worker, one.time, event.sent) > MAX_GAP][-1:]
            after = [one for one in heard if history.running_seconds(worker, event.replied, one.time) > MAX_GAP][:1]
            is_silent = before and after and before[0].gaps == after[0].gaps
            if is_silent and not any(fault.start < event.replied and before[0].time < fault.end for fault in faults):
                yield worker, f"missed the event of {event} without a gap"


# Guarantee 7.


def scans_are_complete(history: History, index: Index) -> Findings:
    operations = {operation.id: operation for operation in history.operations}
    for scan in history.scans:
        pages = [operations[number].reply[1] for number in scan.operations]
        if missing := STATIC_ELEMENTS.difference(*(map(str, page) for page in pages if isinstance(page, list))):
            yield scan.worker, f"{operations[scan.operations[0]].commands[0]} missed {len(missing)} elements: {scan}"


# Guarantee 8.


def connections_log_in_as_given(history: History, index: Index) -> Findings:
    logins = [one for one in history.operations if one.kind == "login"]
    accepted = set()
    for exchange in history.exchanges:
        connection, argv = history.connections[exchange.connection], exchange.argv
        worker = connection.worker
        if connection.is_sentinel:
            if any(word.startswith(PASSWORD_PREFIX) for word in argv):
                yield worker, f"the servers' password went to a sentinel: {exchange}"
        elif "AUTH" in argv:
            user, password = [*argv[argv.index("AUTH") + 1 :], ""][:2]
            earlier = (one for one in logins if one.worker == worker)
            settled = [one for one in earlier if history.running_seconds(worker, one.end, connection.opened) > SLACK]
            if user != worker or any(_serial(password) < _serial(one.commands[0][0]) for one in settled):
                yield worker, f"wrong user or outdated password: {exchange}"
            if exchange.outcome != "rejected":
                accepted.add(connection.id)
        elif tags(argv) and connection.id not in accepted:
            yield worker, f"sent without a login: {exchange}"


def _serial(password: str) -> int:
    return int(password.removeprefix(PASSWORD_PREFIX))


def errors_hide_passwords(history: History, index: Index) -> Findings:
    for record in [*history.operations, *history.messages]:
        if record.failure and PASSWORD_PREFIX in record.failure.message:
            yield record.worker, f"shows a password: {record}"


# Guarantee 9.


def errors_name_their_causes(history: History, index: Index) -> Findings:
    refusals = defaultdict(set)
    for exchange in history.exchanges:
        if is_error(exchange.reply) and (exchange.argv[0] in SUBSCRIBES or not tags(exchange.argv)):
            refusals[history.connections[exchange.connection].worker].add(exchange.reply["error"])
    for record in [*history.operations, *history.messages]:
        failure = record.failure
        if failure and failure.code not in EXPECTED_CODES:
            yield record.worker, f"no fault explains this error: {record}"
        elif failure and failure.code == "refused" and not any(text in failure.message for text in refusals[record.worker]):
            yield record.worker, f"does not quote a server's refusal: {record}"
    for operation in history.operations:
        if operation.kind == "transaction" and is_error(operation.reply):
            causes = (text for text in index.errors_during(operation) if "previous errors" not in text)
            if not any(text in operation.reply["error"] for text in causes):
                yield operation.worker, f"does not say what aborted the transaction: {operation}"


# Guarantee 10.


def surplus_connections(history: History) -> Findings:
    """Reports the connections that are still open at the end, apart from one for each lasting subscription."""
    remaining = [one for one in history.connections if one.closed == inf]
    for (worker, server), count in Counter((one.worker, one.server) for one in remaining if not one.subscriptions).items():
        if count > MAX_IDLE_CONNECTIONS:
            yield worker, f"{count} idle connections to {server} stay open"
    for (worker, name), count in Counter((one.worker, name) for one in remaining for name in one.subscriptions).items():
        # Only the sentinel that leads a failover announces its start, so each is listened to.
        sentinels = {one.server for one in remaining if one.is_sentinel and one.worker == worker and name in one.subscriptions}
        if name.startswith(TAG_PREFIX):
            yield worker, f"the subscription {name} outlives its end"
        elif count > max(1, len(sentinels)) + len(HASH_TAGS) * (name == KEY_EVENTS and history.topology == "cluster"):
            yield worker, f"{count} connections for {name} stay open"


def connections_are_bounded(history: History, index: Index) -> Findings:
    yield from surplus_connections(history)
    # After a stall, the proxy accepts at once all the connections that the client has given up meanwhile.
    lasting = [one for one in history.connections if history.running_seconds(one.worker, one.opened, one.closed) > 0]
    changes = [(time, step, one) for one in lasting for time, step in ((one.opened, 1), (one.closed, -1))]
    counts = Counter[tuple[str, int]]()
    for time, step, connection in sorted(changes, key=lambda change: change[:2]):
        counts[connection.worker, connection.server] += step
        if step > 0 and counts[connection.worker, connection.server] == MAX_CONNECTIONS + 1:
            yield connection.worker, f"more than {MAX_CONNECTIONS} connections to {connection.server} at {time}"


# Guarantee 11.


def confirmed_count(operation: Operation) -> int:
    """Returns the number of replicas that an operation's `WAIT` has reported."""
    return sum(reply for argv, reply in answers(operation) if argv[0] == "WAIT" and isinstance(reply, int))


def confirmed_writes_are_on_replicas(history: History, index: Index) -> Findings:
    for operation in filter(confirmed_count, history.operations):
        runs = [one for argv in operation.commands for tag in tags(argv) for one in index.by_tag[tag] if one.outcome == "ran"]
        for write in runs:
            faults = [fault for fault in history.faults if fault.server == index.server(write)]
            if any(one.kind == "replicas stopped" and one.start < write.sent and operation.end < one.end for one in faults):
                yield operation.worker, f"confirmed {write}, which no replica can have: {operation}"
            restart = min([inf, *(one.end for one in faults if one.kind == "kill" and write.replied < one.start)])
            proofs = (one for one in index.of(operation, operation.commands[-1]) if one.replied <= min(operation.end, restart))
            if not any(_covers(one, write) and one.reply >= confirmed_count(operation) for one in proofs):
                yield operation.worker, f"no server has counted so many replicas with {write}: {operation}"


def _covers(wait: Exchange, write: Exchange) -> bool:
    """A server's `WAIT` covers the earlier writes of its connection."""
    return wait.outcome == "ran" and wait.sent >= write.sent and wait.connection == write.connection


RULES: list[tuple[int, Callable[[History, Index], Findings]]] = [
    (0, round_did_enough),
    (1, replies_are_the_servers),
    (1, chosen_nodes_get_their_commands),
    (2, writes_run_at_most_once),
    (2, reads_from_a_streams_end_start_once),
    (3, pipelines_keep_their_order),
    (4, calls_end_by_their_deadlines),
    (4, calls_without_deadlines_end_in_outages),
    (4, calls_do_not_end_early),
    (4, busy_callers_get_their_replies),
    (4, blocked_calls_notice_dead_servers),
    (4, clients_recover),
    (4, clients_get_around_lasting_faults),
    (5, cached_replies_are_fresh),
    (6, subscriptions_report_gaps),
    (6, subscriptions_resume),
    (6, bursts_are_delivered_whole),
    (6, keyspace_events_come_from_every_primary),
    (7, scans_are_complete),
    (8, connections_log_in_as_given),
    (8, errors_hide_passwords),
    (9, errors_name_their_causes),
    (10, connections_are_bounded),
    (11, confirmed_writes_are_on_replicas),
]
