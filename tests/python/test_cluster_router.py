"""A client of a cluster in virtual time, as Python sees it: outputs, exceptions, states, misuse. The rules themselves are
tested in `tests/core/cluster_router.rs` and `cluster_pubsub.rs`."""

from __future__ import annotations

import copy
import os
import pickle
import threading
from typing import Any

import pytest
from quorate.cluster import (
    Address,
    Changed,
    Close,
    ClusterError,
    Done,
    Failed,
    Interrupted,
    KeysError,
    MergeError,
    Message,
    NodeJoined,
    PartFailure,
    PlanError,
    ReadPolicy,
    Reconnect,
    Refresh,
    Resubscribed,
    RouteError,
    Router,
    RouterConfig,
    RouterOutput,
    Send,
    ShardSubscriptions,
    SlotMap,
    SlotsChanged,
    Subscribe,
    TooManyRetries,
    UnknownOutcome,
    Unsubscribe,
)
from quorate.resp import Attributed, Decoder, Pairs, Push, ReplyError, RequestDecoder, encode_command

A, B, REPLICA = Address("a", 1), Address("b", 1), Address("a1", 1)
TWO = (
    "aa a:1@2 master - 0 0 1 connected 0-8191\n"
    "bb b:1@2 master - 0 0 2 connected 8192-16383\n"
    "a1 a1:1@2 slave aa 0 0 1 connected\n"
)
# foo 12182 (b), bar 5061 (a)


def ready(**settings: Any) -> Router:
    """One that has its map."""
    router = Router(RouterConfig([("seed", 1)], seed=3, **settings))
    router.submit(["GET", "foo"], now=0)
    assert router.drain() == [Refresh((Address("seed", 1),))]
    router.topology(SlotMap.from_nodes(TWO, A), now=0)
    changed, send = router.drain()
    assert isinstance(changed, Changed)
    assert changed.changes[:2] == [
        SlotsChanged(range(8192), None, "aa", "assigned"),
        SlotsChanged(range(8192, 16384), None, "bb", "assigned"),
    ]
    assert NodeJoined("a1") in changed.changes
    assert isinstance(send, Send)
    router.reply(send.id, None, now=0)
    assert router.drain() == [Done(1, None)]
    assert router.pending == 0
    return router


def commands(send: RouterOutput | None) -> list[list[bytes]]:
    assert isinstance(send, Send)
    decoder = RequestDecoder()
    decoder.feed(send.data)
    found = [list(request) for request in decoder.poll_all()]
    assert len(found) == send.replies
    return found


def test_command_with_mixed_argument_types_is_sent_and_completed() -> None:
    router = ready()
    request = router.submit(("SET", b"foo", 1.5, "EX", 10), now=5)
    send = router.poll()
    assert send == Send(4, B, b"*5\r\n$3\r\nSET\r\n$3\r\nfoo\r\n$3\r\n1.5\r\n$2\r\nEX\r\n$2\r\n10\r\n", 1, False)
    assert router.poll() is None
    router.reply(4, b"OK", now=6)
    match router.drain():
        case [Done(done, reply)]:
            assert (done, reply) == (request, b"OK")
        case other:
            pytest.fail(repr(other))


@pytest.mark.parametrize(
    "reply",
    [
        None,
        5,
        2**70,
        1.5,
        True,
        b"\xff",
        [b"a", [1, None], []],
        {b"a": {b"b": [1]}},
        ReplyError("WRONGTYPE Operation"),
        ReplyError("ERR \udcff"),
        [ReplyError("ERR a"), b"b"],
        {1, 2},
        [[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]],
    ],
)
def test_reply_keeps_its_value_and_type(reply: Any) -> None:
    router = ready()
    router.submit(["GET", "foo"], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    router.reply(send.id, reply, now=0)
    [done] = router.drain()
    assert isinstance(done, Done)
    # Sets come as lists, as `Decoder` gives them.
    assert done.reply == (sorted(reply) if isinstance(reply, set) else reply)
    assert type(done.reply) is (list if isinstance(reply, set) else type(reply))


def test_redirects_are_followed() -> None:
    router = ready()
    router.submit(["GET", "foo"], now=2_000)
    [send] = router.drain()
    assert isinstance(send, Send)
    router.reply(send.id, ReplyError("MOVED 12182 a:1"), now=2_000)
    changed, refresh, again = router.drain()
    assert changed == Changed([SlotsChanged(range(12182, 12183), "bb", "aa", "migration")])
    assert refresh == Refresh((A, B, REPLICA, Address("seed", 1)))
    assert isinstance(again, Send)
    assert again.node == A
    node = router.map().node_for_key("foo")
    assert node is not None
    assert node.address == A
    router.reply(again.id, ReplyError("ASK 12182 b:1"), now=2_000)
    [ask] = router.drain()
    assert commands(ask) == [[b"ASKING"], [b"GET", b"foo"]]


def test_routing_failures_have_specific_errors() -> None:
    with pytest.raises(RouteError) as none:
        Router(RouterConfig([]))
    assert none.value.code == "no_seeds"
    router = ready(max_retries=0)
    for argv, error, code in [
        (["NOSUCH"], KeysError, "unknown_command"),
        (["RENAME", "foo", "bar"], PlanError, "cross_slot"),
    ]:
        with pytest.raises(error) as refused:
            router.submit(argv, now=0)
        assert refused.value.code == code
    assert router.pending == 0
    for call in (lambda: router.reply(99, None, now=0), lambda: router.lost(99, True, now=0)):
        with pytest.raises(RouteError, match="99") as unknown:
            call()
        assert unknown.value.code == "unknown_send"

    router.submit(["INCR", "foo"], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    router.lost(send.id, sent=True, now=0)
    [lost] = [output for output in router.drain() if isinstance(output, Failed)]
    assert isinstance(lost.error, UnknownOutcome)
    assert lost.error.code == "unknown_outcome"

    router.submit(["GET", "foo"], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    router.reply(send.id, ReplyError("CLUSTERDOWN The cluster is down"), now=0)
    [failed] = [output for output in router.drain() if isinstance(output, Failed)]
    error = failed.error
    assert isinstance(error, TooManyRetries)
    assert (error.code, error.tries, error.last) == ("too_many_retries", 1, ReplyError("CLUSTERDOWN The cluster is down"))
    again = pickle.loads(pickle.dumps(failed))
    assert (again.request, again.error.code, again.error.last) == (failed.request, error.code, error.last)

    router.submit(["DEL", "foo", "bar"], now=0)
    one, two = router.drain()
    assert isinstance(one, Send)
    assert isinstance(two, Send)
    router.reply(one.id, 1, now=0)
    router.reply(two.id, ReplyError("NOPERM no"), now=0)
    [failed] = router.drain()
    assert isinstance(failed.error, MergeError)
    assert failed.error.failed == [PartFailure(1, ReplyError("NOPERM no"))]


def test_transactions_and_module_commands_are_sent() -> None:
    router = ready()
    router.submit_transaction([["SET", "foo", 1], ("INCR", "foo")], now=0)
    [send] = router.drain()
    assert commands(send) == [[b"MULTI"], [b"SET", b"foo", b"1"], [b"INCR", b"foo"], [b"EXEC"]]
    router.submit_to_slot(["JSON.SET", "foo", "$", 1], 12182, now=0)
    [send] = router.drain()
    assert commands(send) == [[b"JSON.SET", b"foo", b"$", b"1"]]


def test_arguments_are_those_of_encode_command() -> None:
    name = os.fsdecode(b"caf\xe9.txt")
    argv: list[Any] = ["SET", name, 1.5, "EX", 10, "KEEPTTL", bytearray(b"x"), -0.0]
    router = ready()
    router.submit(argv, now=0)
    router.submit_to_slot(argv, 5, now=0)
    router.submit_transaction([argv], now=0)
    sends = router.drain()
    assert [send.data for send in sends if isinstance(send, Send)] == [
        encode_command(argv),
        encode_command(argv),
        encode_command("MULTI") + encode_command(argv) + encode_command("EXEC"),
    ]


def test_replies_follow_the_decoder_options() -> None:
    wire = b"%2\r\n+name\r\n$4\r\nKurt\r\n+set\r\n~2\r\n:1\r\n+a\r\n"
    choices: list[dict[str, Any]] = [{}, {"encoding": "utf-8"}, {"encoding": "utf-8", "maps": "pairs", "sets": "set"}]
    for options in choices:
        # A list is no set any more.
        raw, wanted = Decoder(sets=options.get("sets", "list")), Decoder(**options)
        raw.feed(wire)
        wanted.feed(wire)
        reply, given = raw.poll(), wanted.poll()
        router = Router.from_state(ready().state(), **options)
        for one in (router, copy.copy(router), pickle.loads(pickle.dumps(router))):
            one.submit(["GET", "foo"], now=0)
            [send] = one.drain()
            assert isinstance(send, Send)
            one.reply(send.id, reply, now=0)
            assert one.drain() == [Done(send.id - 1, given)]
    assert isinstance(given, Pairs)
    attributed = Router(RouterConfig([A]), attributes=True)
    attributed.topology(SlotMap.from_nodes(TWO, A), now=0)
    attributed.submit(["GET", "foo"], now=0)
    _, send = attributed.drain()
    assert isinstance(send, Send)
    attributed.reply(send.id, Attributed(b"x", {b"ttl": 5}), now=0)
    [done] = attributed.drain()
    assert isinstance(done, Done)
    assert isinstance(done.reply, Attributed)


def test_undecodable_reply_fails_only_its_request() -> None:
    router = Router.from_state(ready().state(), encoding="utf-8")
    router.submit(["GET", "foo"], now=0)
    router.submit(["GET", "foo"], now=0)
    first, second = router.drain()
    assert isinstance(first, Send)
    assert isinstance(second, Send)
    router.reply(first.id, b"\xff", now=0)
    router.reply(second.id, b"x", now=0)
    failed, done = router.drain()
    assert isinstance(failed, Failed)
    assert isinstance(failed.error.__cause__, UnicodeDecodeError)
    assert done == Done(second.id - 1, "x")
    with pytest.raises(LookupError):
        Router(RouterConfig([A]), encoding="nosuch")


def test_connections_are_shared() -> None:
    router = ready()
    with pytest.raises(RouteError, match="submit the commands of a transaction together") as refused:
        router.submit(["MULTI"], now=0)
    assert refused.value.code == "changes_connection"
    request = router.submit(["BLPOP", "foo", 0], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    assert send.blocking
    assert Send(1, A, b"", 1, False).blocking is False
    router.cancel(request)
    assert router.drain() == [Close(send.id)]
    with pytest.raises(RouteError) as over:
        router.cancel(request)
    assert over.value.code == "unknown_request"
    router.lost(send.id, True, now=0)

    router.submit(["INCR", "foo"], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    router.reply(send.id, ReplyError("MOVED 12182 b:1"), now=0)
    assert router.drain() == [Reconnect(B)]


def test_unanswered_requests_time_out_and_close_the_connection() -> None:
    router = ready(answer_timeout_ms=100)
    late = router.submit(["INCR", "foo"], now=0)
    router.deadline(late, 50)
    router.submit(["INCR", "foo"], now=0)
    sends = [send.id for send in router.drain() if isinstance(send, Send)]
    router.tick(50)
    [failed] = router.drain()
    assert isinstance(failed, Failed)
    assert (failed.request, type(failed.error)) == (late, UnknownOutcome)
    router.tick(100)
    outputs = router.drain()
    assert Close(sends[1]) in outputs
    assert [output.data for output in outputs if isinstance(output, Send)] == [encode_command("PING")]
    read = router.submit(["GET", "bar"], now=100)
    router.deadline(read, 110)
    router.drain()
    router.tick(110)
    [failed] = [output for output in router.drain() if isinstance(output, Failed)]
    assert failed.error.code == "timed_out"


@pytest.mark.parametrize("trouble", ["READONLY replica", "MOVED 12182 b:1", "silence"])
def test_a_driver_may_ignore_reconnect_and_close(trouble: str) -> None:
    router = ready(answer_timeout_ms=100)
    request = router.submit(["GET", "foo"], now=0)
    [first] = router.drain()
    assert isinstance(first, Send)
    if trouble != "silence":
        router.reply(first.id, ReplyError(trouble), now=0)
    ignored, ended = [], []
    for now in range(0, 2_000, 10):
        router.tick(now)
        for output in router.drain():
            match output:
                case Send():
                    router.reply(output.id, b"PONG" if output.data == encode_command("PING") else b"bar", now)
                case Refresh():
                    router.topology(SlotMap.from_nodes(TWO, A), now)
                case Done() | Failed():
                    ended.append(output)
                case Changed():
                    pass
                case _:
                    ignored.append(output)
    assert ignored == [Close(first.id) if trouble == "silence" else Reconnect(B)]
    assert (ended, router.pending) == ([Done(request, b"bar")], 0)


def test_older_pickles_get_defaults_for_new_fields() -> None:
    config, send = RouterConfig([A], max_retries=3), Send(1, A, b"x", 1, True)
    for value, fields in ((config, 11), (send, 5)):
        function, arguments, state = value.__reduce_ex__(4)[:3]
        assert isinstance(state, list)
        again = function(*arguments)
        again.__setstate__(state[:fields])
        assert again == value


def test_read_policy_routes_reads_to_replicas() -> None:
    router = ready(reads="round_robin_replicas")
    router.submit(["GET", "bar"], now=0)
    [send] = router.drain()
    assert isinstance(send, Send)
    assert (send.node, send.readonly) == (REPLICA, True)
    nearest = ready(reads=ReadPolicy.LOWEST_LATENCY)
    nearest.measured(A, 500)
    nearest.measured(("a1", 1), 100)
    nearest.submit(["GET", "bar"], now=0)
    [send] = nearest.drain()
    assert isinstance(send, Send)
    assert send.node == REPLICA
    with pytest.raises(ValueError, match="needs a zone"):
        Router(RouterConfig([A], reads=ReadPolicy.ZONE))
    with pytest.raises(ValueError, match="nearest"):
        RouterConfig([A], reads="nearest")
    Router(RouterConfig([A], reads=ReadPolicy.ZONE, zone="eu-1"))


def test_router_can_be_copied_and_pickled() -> None:
    router = ready()
    router.submit(["MGET", "foo", "bar"], now=5)
    before = router.state_hash()
    others = [copy.copy(router), copy.deepcopy(router), pickle.loads(pickle.dumps(router)), Router.from_state(router.state())]
    assert {other.state_hash() for other in others} == {before}
    first, second = router.drain()
    assert isinstance(first, Send)
    assert isinstance(second, Send)
    router.reply(first.id, [b"x"], now=5)
    assert router.state_hash() != before
    for other in others:
        assert other.drain() == [first, second]
        other.reply(first.id, [b"x"], now=5)
        assert other.state_hash() == router.state_hash()
    assert repr(router) == "<Router nodes=3 pending=1>"
    for wrong in (b"", router.state()[:-1], ShardSubscriptions().state()):
        with pytest.raises(ClusterError) as refused:
            Router.from_state(wrong)
        assert refused.value.code == "invalid_state"


def test_wrong_types() -> None:
    router = ready()
    before = router.state_hash()
    for call in (
        lambda: router.submit("GET foo", 0),
        lambda: router.submit([], 0),
        lambda: router.submit(["GET", None], 0),
        lambda: router.submit_transaction([["GET", "foo"], "x"], 0),
        lambda: router.reply(1, object(), 0),
        lambda: router.topology(None, 0),
        lambda: router.measured("a:1", 5),
        lambda: Router({"seeds": []}),
        lambda: RouterConfig([5]),
    ):
        with pytest.raises(TypeError):
            call()
    with pytest.raises(OverflowError):
        router.submit(["GET", "foo"], -1)
    assert router.state_hash() == before


def test_router_shared_by_threads_completes_each_request_once() -> None:
    router = ready()
    each, answers = 300, []

    def work() -> None:
        for number in range(each):
            router.submit(["SET", f"{{foo}}{number}", number], now=0)
            for output in router.drain():
                match output:
                    case Send(id):
                        router.reply(id, b"OK", now=0)
                    case Done(request, b"OK"):
                        answers.append(request)

    threads = [threading.Thread(target=work) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(60)
    answers += [output.request for output in router.drain() if isinstance(output, Done)]
    assert len(set(answers)) == len(answers) == 4 * each
    assert router.pending == 0


def test_subscriptions_follow_their_slots() -> None:
    subscriptions, map = ShardSubscriptions(), SlotMap.from_nodes(TWO, A)
    subscriptions.subscribe(["foo", b"bar"])
    assert subscriptions.drain() == []
    subscriptions.topology(map)
    assert subscriptions.drain() == [Subscribe(A, [b"bar"]), Subscribe(B, [b"foo"])]
    subscriptions.push(B, Push([b"ssubscribe", b"foo", 1]))
    subscriptions.push(B, [b"smessage", b"foo", b"hello"])
    assert subscriptions.drain() == [Resubscribed(b"foo"), Message(b"foo", b"hello")]
    assert subscriptions.standing == [b"foo"]

    again = pickle.loads(pickle.dumps(subscriptions))
    assert again.state_hash() == copy.copy(subscriptions).state_hash() == subscriptions.state_hash()

    # The slot leaves, and nobody asked.
    subscriptions.push(B, Push([b"sunsubscribe", b"foo", 0]))
    assert subscriptions.drain() == [Interrupted(b"foo"), Refresh(())]
    map.apply_moved(12182, A)
    subscriptions.topology(map)
    assert subscriptions.poll() == Subscribe(A, [b"foo"])
    assert subscriptions.poll() is None
    subscriptions.refused(A, ["foo"])
    subscriptions.lost(A)
    assert subscriptions.drain() == [Refresh(()), Refresh(())]
    subscriptions.topology(map)
    subscriptions.drain()
    subscriptions.unsubscribe(["foo", "never"])
    assert subscriptions.drain() == [Unsubscribe(A, [b"foo"])]
    for call in (
        lambda: subscriptions.subscribe("foo"),
        lambda: subscriptions.push("b", []),
        lambda: subscriptions.topology(5),
    ):
        with pytest.raises(TypeError):
            call()
