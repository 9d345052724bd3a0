"""Each rule of the checker accepts a history that keeps its guarantee, and rejects one that differs in little but does not."""

from __future__ import annotations

from math import inf
from typing import Any

import checker
import pytest
from history import (
    HASH_TAGS,
    KEY_EVENTS,
    STATIC_ELEMENTS,
    TICK_SECONDS,
    Connection,
    Exchange,
    Failure,
    Fault,
    History,
    Message,
    Operation,
    Scan,
)

WORKER = "aio-busy"
WRITE, READ = ["HSET", "key", "value", "#1"], ["HMGET", "key", "value", "#2"]
UNKNOWN, NOT_SENT = Failure("unknown_outcome", "", True), Failure("timed_out", "", False)


class Story(History):
    """A history of one worker that never stalls, with a connection to each of the servers 0 and 1."""

    def __init__(self, topology: str = "single") -> None:
        super().__init__(topology, {WORKER: [tick * TICK_SECONDS for tick in range(500)]})
        self.connections += [Connection(number, WORKER, number, 0) for number in range(2)]

    def call(self, *commands: list[str], kind: str = "call", start: float = 1, end: float = 2, **outcome: Any) -> Operation:
        self.operations.append(Operation(len(self.operations), WORKER, kind, list(commands), start, end, **outcome))
        return self.operations[-1]

    def wire(self, argv: list[str], reply: Any, at: float = 1.1, connection: int = 0) -> Exchange:
        outcome = "rejected" if isinstance(reply, dict) else "ran"
        self.exchanges.append(Exchange(connection, argv, at, outcome, reply, at + 0.001, at + 0.002))
        return self.exchanges[-1]

    def stall(self, start: float, end: float) -> None:
        self.ticks[WORKER] = [tick for tick in self.ticks[WORKER] if not start < tick < end]

    def breaks(self, rule: Any) -> bool:
        assert rule in [listed for _, listed in checker.RULES]
        return bool(list(rule(self, checker.Index(self))))


def test_only_an_indefinitely_blocking_call_may_fail_as_unsent_at_the_client_timeout():
    for wait, seconds, failure, is_early in [
        ("0", 2.1, NOT_SENT, False),
        ("0", 1.5, NOT_SENT, True),
        ("0", 2.1, Failure("timed_out", "", True), True),
        ("2.5", 2.1, NOT_SENT, True),
    ]:
        story = Story()
        story.call(READ, start=0, end=0.5, reply=[])
        story.call(["BLPOP", "queue", "#3", wait], start=1, end=1 + seconds, failure=failure)
        assert story.breaks(checker.calls_do_not_end_early) == is_early


@pytest.mark.parametrize(
    ("outcome", "is_denied"),
    [
        ({"reply": 0}, False),
        ({"reply": {"error": "UNBLOCKED force unblock"}}, False),
        ({"failure": Failure("timed_out", "did not answer WAIT in time", False)}, False),
        ({"reply": {"error": "READONLY"}}, True),
        ({"failure": NOT_SENT}, True),
    ],
)
def test_a_session_s_write_has_succeeded_if_the_result_is_that_of_its_wait(outcome, is_denied):
    story = Story()
    story.call(WRITE, ["WAIT", "1", "200"], kind="session", **outcome)
    story.wire(WRITE, 1)
    assert story.breaks(checker.writes_run_at_most_once) == is_denied


def test_an_outage_counts_from_the_last_reply_of_a_server():
    story, pop = Story(), ["BLPOP", "queue", "#3", "0"]
    story.call(READ, start=0, end=0.5, reply=[])
    operation = story.call(pop, end=7.1, failure=NOT_SENT)
    story.wire(pop, {"error": "LOADING"}, at=5)
    assert not story.breaks(checker.calls_do_not_end_early)
    operation.end = 6
    assert story.breaks(checker.calls_do_not_end_early)


def test_a_call_without_a_deadline_ends_in_a_long_outage():
    story, pop = Story(), ["BLPOP", "queue", "#3", "0"]
    story.call(pop, end=30, reply=[])
    exchange = story.wire(pop, [], at=3)
    exchange.replied = 30
    assert not story.breaks(checker.calls_without_deadlines_end_in_outages)
    exchange.sent = 9
    assert story.breaks(checker.calls_without_deadlines_end_in_outages)
    story.faults.append(Fault("half-open", 2, 2, worker=WORKER))
    assert not story.breaks(checker.calls_without_deadlines_end_in_outages)


def test_strict_pipelines_are_ordered_across_the_keys_of_a_cluster():
    story, other = Story("cluster"), ["HSET", "other", "value", "#4"]
    story.call(WRITE, other, kind="pipeline", reply=[1, 1])
    story.wire(other, 1, at=1.1)
    story.wire(WRITE, 1, at=1.2, connection=1)
    assert not story.breaks(checker.pipelines_keep_their_order)
    story.strict_workers.append(WORKER)
    assert story.breaks(checker.pipelines_keep_their_order)


def test_a_round_needs_successes_faults_and_no_crash():
    story = Story()
    story.faults.append(Fault("kill", 1))
    assert story.breaks(checker.round_did_enough)
    for _ in range(checker.MIN_SUCCESSES):
        story.call(WRITE, reply=1)
    assert not story.breaks(checker.round_did_enough)
    story.crashes[WORKER] = "exited with status 0"
    assert story.breaks(checker.round_did_enough)
    story.crashes, story.faults = {}, []
    assert story.breaks(checker.round_did_enough)


@pytest.mark.parametrize(
    ("kind", "good", "bad"),
    [("call", 1, ["#0", None]), ("pipeline", [1, ["#0", None]], [["#0", None], 1]), ("transaction", [1, ["#0", None]], "OK")],
)
def test_caller_must_get_the_reply_that_the_server_sent(kind, good, bad):
    story = Story()
    story.wire(WRITE, 1)
    story.wire(READ, ["#0", None])
    operation = story.call(WRITE, READ, kind=kind, reply=good)
    assert not story.breaks(checker.replies_are_the_servers)
    operation.reply = bad
    assert story.breaks(checker.replies_are_the_servers)


def test_the_parts_of_a_split_command_are_merged_in_order():
    story = Story("cluster")
    story.wire(["MSET", "a", "#1"], "OK")
    write = story.call(["MSET", "a", "#1", "b", "#2"], reply="OK")
    assert story.breaks(checker.replies_are_the_servers)
    story.wire(["MSET", "b", "#2"], "OK")
    read = story.call(["MGET", "a", "b"], reply=["#1", "#2"])
    assert not story.breaks(checker.replies_are_the_servers)
    read.reply = ["#2", "#1"]
    assert story.breaks(checker.replies_are_the_servers)
    story.operations = [write]
    write.reply, write.failure = None, NOT_SENT
    assert story.breaks(checker.writes_run_at_most_once)


@pytest.mark.parametrize(("first", "is_wrong"), [("rejected", False), ("unknown", True), ("ran", True)])
def test_a_write_is_repeated_only_after_a_rejection(first, is_wrong):
    story = Story()
    story.call(WRITE, reply=1)
    story.wire(WRITE, None).outcome = first
    story.wire(WRITE, 1, connection=1)
    assert story.breaks(checker.writes_run_at_most_once) == is_wrong


@pytest.mark.parametrize(
    ("outcome", "is_wrong"),
    [
        ({"failure": UNKNOWN}, False),
        ({"is_abandoned": True}, False),
        ({"failure": NOT_SENT}, True),
        ({"reply": {"error": "EXECABORT"}}, True),
    ],
)
def test_failed_write_that_ran_must_report_an_unknown_outcome(outcome, is_wrong):
    story = Story()
    story.call(WRITE, kind="transaction", **outcome)
    assert not story.breaks(checker.writes_run_at_most_once)
    story.wire(WRITE, 1)
    assert story.breaks(checker.writes_run_at_most_once) == is_wrong


def test_a_read_that_overtook_a_write_of_its_pipeline_is_repeated():
    story = Story()
    operation = story.call(WRITE, READ, kind="pipeline", reply=[1, ["#0", None]])
    story.wire(WRITE, {"error": "READONLY"}, at=1.1)
    story.wire(READ, ["#0", None], at=1.2)
    story.wire(WRITE, 1, at=1.3)
    story.wire(READ, ["#1", None], at=1.4)
    assert story.breaks(checker.pipelines_keep_their_order)
    operation.reply = [1, ["#1", None]]
    assert not story.breaks(checker.pipelines_keep_their_order)


@pytest.mark.parametrize(("topology", "is_wrong"), [("single", True), ("cluster", False)])
def test_a_cluster_orders_only_the_commands_of_one_key(topology, is_wrong):
    story, other = Story(topology), ["RPUSH", "log", "#2"]
    story.call(WRITE, other, kind="pipeline", failure=UNKNOWN)
    story.wire(other, 1, at=1.1)
    story.wire(WRITE, 1, at=1.2)
    assert story.breaks(checker.pipelines_keep_their_order) == is_wrong


def test_call_must_end_by_its_deadline_allowing_for_blocking_and_stalls():
    story = Story()
    operation = story.call(["BLPOP", "queue", "#1", "8"], end=11)
    assert not story.breaks(checker.calls_end_by_their_deadlines)
    operation.commands = [WRITE]
    assert story.breaks(checker.calls_end_by_their_deadlines)
    story.stall(2, 10)
    assert not story.breaks(checker.calls_end_by_their_deadlines)
    operation.end = inf
    assert story.breaks(checker.calls_end_by_their_deadlines)


def test_a_client_that_has_connected_does_not_give_up_early():
    story = Story()
    first = story.call(READ, start=0, end=0.5)
    operation = story.call(WRITE, end=1 + checker.TIMEOUT, failure=NOT_SENT)
    assert not story.breaks(checker.calls_do_not_end_early)
    operation.end -= 0.1
    assert story.breaks(checker.calls_do_not_end_early)
    first.end = 1.5
    assert not story.breaks(checker.calls_do_not_end_early)


@pytest.mark.parametrize(("closed_by", "is_wrong"), [("fault", False), ("server", False), ("client", True)])
def test_client_must_not_abandon_a_write_on_a_silent_connection(closed_by, is_wrong):
    story = Story()
    story.call(READ, start=0, end=0.5)
    story.call(WRITE, failure=UNKNOWN)
    story.wire(WRITE, 1)
    story.connections[0].closed_by = closed_by
    assert story.breaks(checker.calls_do_not_end_early) == is_wrong


def test_a_reply_that_arrived_while_the_loop_was_busy_is_not_late():
    story = Story()
    story.call(WRITE, end=4, failure=Failure("timed_out", "", True), interrupt="busy loop")
    exchange = story.wire(WRITE, 1)
    assert story.breaks(checker.busy_callers_get_their_replies)
    exchange.forwarded = 3.5
    assert not story.breaks(checker.busy_callers_get_their_replies)


def test_a_call_without_a_deadline_notices_a_stopped_server():
    story, pop = Story(), ["BLPOP", "queue", "#1", "0"]
    story.call(pop, end=20)
    story.exchanges.append(Exchange(0, pop, 1))
    story.faults.append(Fault("stop", 5, 10, server=1))
    assert not story.breaks(checker.blocked_calls_notice_dead_servers)
    story.faults[0].server = 0
    assert story.breaks(checker.blocked_calls_notice_dead_servers)
    story.connections[0].closed = 6.5
    assert not story.breaks(checker.blocked_calls_notice_dead_servers)


def test_client_counts_as_recovered_only_if_its_last_write_succeeds():
    story = Story()
    story.call(["RPUSH", "log", "#1"], failure=NOT_SENT)
    assert story.breaks(checker.clients_recover)
    story.call(["RPUSH", "log", "#2"], reply=1)
    assert not story.breaks(checker.clients_recover)


def cached(*expiry: str, topology: str = "single") -> Story:
    """Returns a history in which the value ``#1`` is written at time 1, and read from server 0."""
    story, write = Story(topology), ["SET", "{a}key", "#1", *expiry]
    story.call(write, reply="OK", end=1.01)
    story.wire(write, "OK", at=1)
    story.wire(["GET", "{a}key"], "#1", at=1.05)
    return story


def overwrite(story: Story, worker: str, connection: int) -> None:
    write = ["SET", "{a}key", "#2"]
    story.call(write, reply="OK", start=5, end=5.01).worker = worker
    story.wire(write, "OK", at=5, connection=connection)


@pytest.mark.parametrize(("writer", "start", "is_wrong"), [("other", 5.1, False), ("other", 5.3, True), (WORKER, 5.1, True)])
def test_a_cached_reply_is_stale_for_a_bounded_time(writer, start, is_wrong):
    story = cached()
    overwrite(story, writer, 0)
    story.call(["GET", "{a}key"], start=start, end=9, reply="#1")
    assert story.breaks(checker.cached_replies_are_fresh) == is_wrong


def test_write_on_another_server_makes_the_cache_stale_only_after_a_slot_move():
    story = cached(topology="cluster")
    overwrite(story, "other", 1)
    story.call(["GET", "{a}key"], start=8, end=9, reply="#1")
    assert not story.breaks(checker.cached_replies_are_fresh)
    story.faults.append(Fault("slot move", 2, 3, server=0, hash_tag="{a}"))
    assert story.breaks(checker.cached_replies_are_fresh)


@pytest.mark.parametrize(("start", "is_wrong"), [(1.2, False), (1.4, True)])
def test_cached_reply_must_expire_with_its_key(start, is_wrong):
    story = cached("PX", "300")
    story.call(["GET", "{a}key"], start=start, reply="#1")
    assert story.breaks(checker.cached_replies_are_fresh) == is_wrong


@pytest.mark.parametrize(
    ("delivered", "is_wrong"),
    [
        ([("#1", 0), ("#2", 0), ("#3", 0), ("#5", 1)], False),
        ([("#1", 0), ("#3", 1)], False),
        ([("#3", 0), ("#5", 0)], True),
        ([("#1", 0), ("#3", 0)], True),
        ([("#1", 1), ("#1", 1)], True),
        ([("#4", 1)], True),
    ],
)
def test_a_subscription_reports_its_gaps(delivered, is_wrong):
    story = Story()
    story.connections[0].messages = [("news", "#1"), ("news", "#2"), ("news", "#3")]
    story.connections[1].messages = [("news", "#5")]
    story.messages = [Message(WORKER, "news", 1, payload, gaps) for payload, gaps in delivered]
    assert story.breaks(checker.subscriptions_report_gaps) == is_wrong


def test_a_subscription_resumes():
    story = Story()
    story.call(["SUBSCRIBE", "news"], kind="subscribe")
    story.healed, story.messages = 10, [Message(WORKER, "news", 9, "#1")]
    assert story.breaks(checker.subscriptions_resume)
    story.messages.append(Message(WORKER, "news", 11, "#2"))
    assert not story.breaks(checker.subscriptions_resume)


def test_a_scan_finds_every_element():
    story, elements = Story(), sorted(STATIC_ELEMENTS)
    story.call(["SCAN", "0"], reply=["7", elements[:50]])
    last = story.call(["SCAN", "7"], reply=["0", elements[40:]])
    story.scans.append(Scan(WORKER, [0, 1]))
    assert not story.breaks(checker.scans_are_complete)
    last.reply[1].pop()
    assert story.breaks(checker.scans_are_complete)


@pytest.mark.parametrize(
    ("login", "opened", "is_wrong"),
    [
        (["AUTH", WORKER, "secret1"], 9, False),
        (["AUTH", WORKER, "secret0"], 2.5, False),
        (["AUTH", WORKER, "secret0"], 9, True),
        (["AUTH", "default", "secret1"], 9, True),
        (["AUTH", "secret1"], 9, True),
        ([], 9, True),
    ],
)
def test_connection_must_use_the_configured_credentials(login, opened, is_wrong):
    story = Story()
    story.call(["secret1"], kind="login")
    story.connections[0].opened = opened
    story.wire(["HELLO", "3", *login], [], at=9)
    story.wire(WRITE, 1, at=10)
    assert story.breaks(checker.connections_log_in_as_given) == is_wrong


def test_neither_a_sentinel_nor_an_error_gets_the_password():
    story = Story()
    story.wire(["AUTH", WORKER, "secret0"], "OK")
    operation = story.call(WRITE, failure=Failure("refused", "WRONGPASS", False))
    assert not story.breaks(checker.connections_log_in_as_given)
    assert not story.breaks(checker.errors_hide_passwords)
    story.connections[0].is_sentinel = True
    operation.failure = Failure("refused", "WRONGPASS for secret0", False)
    assert story.breaks(checker.connections_log_in_as_given)
    assert story.breaks(checker.errors_hide_passwords)


@pytest.mark.parametrize(
    ("outcome", "is_wrong"),
    [
        ({"failure": Failure("refused", "refused the connection: WRONGPASS invalid", False)}, False),
        ({"failure": Failure("refused", "refused the connection", False)}, True),
        ({"failure": Failure("protocol_error", "", True)}, True),
        ({"reply": {"error": "EXECABORT because of previous errors. First error: OOM"}}, False),
        ({"reply": {"error": "EXECABORT because of previous errors."}}, True),
    ],
)
def test_an_error_names_its_cause(outcome, is_wrong):
    story = Story()
    story.wire(["HELLO"], {"error": "WRONGPASS invalid"})
    story.wire(WRITE, {"error": "OOM"})
    story.wire(["EXEC"], {"error": "EXECABORT because of previous errors."})
    story.call(WRITE, kind="transaction", **outcome)
    assert story.breaks(checker.errors_name_their_causes) == is_wrong


def test_idle_connections_are_closed():
    story = Story()
    story.connections += [Connection(number, WORKER, 0, 0) for number in (2, 3)]
    assert story.breaks(checker.connections_are_bounded)
    story.connections[3].subscriptions = ["news"]
    assert not story.breaks(checker.connections_are_bounded)
    story.connections[2].subscriptions = ["news"]
    assert story.breaks(checker.connections_are_bounded)


@pytest.mark.parametrize(("sentinels", "is_wrong"), [([7, 8], False), ([7, 7], True), ([7, 8, 9], False), ([7, 8, 8], True)])
def test_each_sentinel_is_listened_to_at_most_once(sentinels, is_wrong):
    story = Story()
    for number, server in enumerate(sentinels, 2):
        story.connections.append(Connection(number, WORKER, server, 0, is_sentinel=True, subscriptions=["+switch-master"]))
    assert story.breaks(checker.connections_are_bounded) == is_wrong


def test_a_subscription_that_has_ended_is_released():
    story = Story()
    story.connections[0].subscriptions = ["#1"]
    assert story.breaks(checker.connections_are_bounded)
    story.connections[0].closed = 9
    assert not story.breaks(checker.connections_are_bounded)


@pytest.mark.parametrize(("lifetime", "is_wrong"), [(1, False), (50, True)])
def test_connections_do_not_pile_up(lifetime, is_wrong):
    story = Story()
    story.connections += [Connection(number, WORKER, 0, number, closed=number + lifetime) for number in range(2, 40)]
    assert story.breaks(checker.connections_are_bounded) == is_wrong


def test_a_command_goes_only_to_its_chosen_node():
    story, publish = Story(), ["PUBLISH", "127.0.0.1:20000/0", "#1"]
    story.call(publish, kind="node", reply=0)
    story.wire(publish, 0)
    assert not story.breaks(checker.chosen_nodes_get_their_commands)
    story.wire(publish, 0, connection=1)
    assert story.breaks(checker.chosen_nodes_get_their_commands)


def test_successful_wait_must_cover_the_write_and_have_a_running_replica():
    story, wait, rule = Story(), ["WAIT", "1", "200"], checker.confirmed_writes_are_on_replicas
    story.call(WRITE, wait, kind="pipeline", reply=[1, 1])
    story.wire(WRITE, 1)
    proof = story.wire(wait, 1, at=1.5)
    assert not story.breaks(rule)
    for fault in Fault("replicas stopped", 0, 3, server=0), Fault("kill", 1.15, 1.16, server=0):
        story.faults = [fault]
        assert story.breaks(rule)
    story.faults, proof.connection, story.connections[1].server = [], 1, 0
    assert story.breaks(rule)


@pytest.mark.parametrize(("reply", "has_started"), [({"error": "MOVED"}, False), ({"error": "UNBLOCKED"}, True), (None, True)])
def test_xread_of_new_entries_may_be_retried_only_if_it_never_blocked(reply, has_started):
    story, read = Story(), ["XREAD", "BLOCK", "9", "STREAMS", "#1", "$"]
    story.call(read)
    story.wire(read, reply)
    story.wire(read, None, at=1.5)
    assert story.breaks(checker.reads_from_a_streams_end_start_once) == has_started


def test_message_burst_on_an_open_connection_must_be_delivered():
    story = Story()
    story.connections[0].messages.append(("news", "burst1"))
    assert story.breaks(checker.bursts_are_delivered_whole)
    story.messages.append(Message(WORKER, "news", 1, "burst1"))
    assert not story.breaks(checker.bursts_are_delivered_whole)


def test_keyspace_events_must_come_from_every_shard_with_gaps_reported():
    story, rule = Story("cluster"), checker.keyspace_events_come_from_every_primary
    story.call(["SUBSCRIBE", KEY_EVENTS], kind="subscribe")
    story.healed, story.messages = 0, [Message(WORKER, KEY_EVENTS, 1 + 20 * at, tag) for at, tag in enumerate(HASH_TAGS)]
    story.wire(["SADD", "#1{a}"], 1, at=10)
    assert story.breaks(rule)
    story.messages[1].gaps = 1
    assert not story.breaks(rule)
    story.messages.pop()
    assert story.breaks(rule)


@pytest.mark.parametrize(
    ("start", "reply", "is_wrong"), [(3, [1], False), (1.5, [1], True), (9.5, [1], True), (3, [{"error": "READONLY"}], True)]
)
def test_a_client_must_succeed_while_a_lasting_fault_lasts(start, reply, is_wrong):
    story = Story()
    story.faults.append(Fault("lasting kill", 2, 9))
    story.call(WRITE, kind="transaction", start=start, end=start + 1, reply=reply)
    assert story.breaks(checker.clients_get_around_lasting_faults) == is_wrong


@pytest.mark.parametrize(("asked_at", "is_wrong"), [(1.85, False), (0.9, True), (2.5, True)])
def test_a_write_may_end_early_only_after_its_server_was_asked_about_it(asked_at, is_wrong):
    story = Story()
    story.call(READ, start=0, end=0.5, reply=[])
    story.call(WRITE, failure=UNKNOWN)
    story.wire(WRITE, 1)
    story.connections[0].closed_by = "client"
    story.wire(["CLIENT", "LIST", "ID", "7"], "", at=asked_at, connection=1)
    assert story.breaks(checker.calls_do_not_end_early) == is_wrong
