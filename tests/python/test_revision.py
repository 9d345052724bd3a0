"""A store of revisions and the clients of etcd, as Python sees them: messages, exceptions, states, text.

The rules themselves are tested in `tests/core/revision_*.rs`, and by recordings of a real etcd.
"""

from __future__ import annotations

import base64
import copy
import json
import pickle
from collections.abc import Callable
from typing import Any

import pytest
from quorate.revision import (
    CompactionRequest,
    Compare,
    Config,
    DeleteRangeRequest,
    DeleteRangeResponse,
    Event,
    KeyValue,
    LeaseEnded,
    LeaseGrantRequest,
    LeaseLeasesRequest,
    LeaseStatus,
    News,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    ResponseHeader,
    RevisionError,
    Store,
    TxnRequest,
    TxnResponse,
    prefix_end,
)
from quorate.revision.client import (
    ASKED,
    Answered,
    Call,
    Changed,
    Client,
    Committed,
    Conflict,
    Elected,
    Election,
    Ended,
    Failed,
    Fence,
    Held,
    Leader,
    LeaderKey,
    Mutex,
    Observer,
    Progress,
    Released,
    Relisting,
    RequestProgress,
    Session,
    StaleToken,
    Started,
    Stm,
    Watch,
    WatchCache,
    WatchTracker,
)


def header(revision: int) -> ResponseHeader:
    return ResponseHeader(0, 0, revision, 0)


def test_store_returns_etcd_response_types() -> None:
    store = Store()
    assert store.put("a", b"1") == PutResponse(header(2), None)
    before = KeyValue(b"a", 2, 2, 1, b"1", 0)
    assert store.put(bytearray(b"a"), memoryview(b"2"), prev_kv=True) == PutResponse(header(3), before)
    assert store.range("a", "\0", revision=2) == RangeResponse(header(3), [before], False, 1)
    assert store.range("a", count_only=True) == RangeResponse(header(3), [], False, 1)
    assert (store.get("a"), store.get("a", revision=2), store.get("b")) == (b"2", b"1", None)
    assert store.delete_range("a", prefix_end("a")) == DeleteRangeResponse(header(4), 1, [])
    assert (store.revision, store.compact_revision, store.size) == (4, -1, (3, 1))
    store.compact(4, physical=True)
    assert store.compact_revision == 4
    assert store.lease_grant(0, 9, now=0).TTL == 2
    assert store.lease_leases().leases == [LeaseStatus(9)]
    assert (store.lease_keep_alive(8, now=0).TTL, store.lease_time_to_live(8, now=0).TTL) == (0, -1)
    assert "revision=4" in repr(store)


def test_invalid_requests_raise_etcd_errors_with_grpc_codes() -> None:
    store = Store()
    refusals: list[tuple[Callable[[], Any], str, int]] = [
        (lambda: store.put(""), "empty_key", 3),
        (lambda: store.range("a", revision=9), "future_revision", 11),
        (lambda: store.lease_revoke(1), "lease_not_found", 5),
    ]
    for ask, code, grpc_code in refusals:
        with pytest.raises(RevisionError) as caught:
            ask()
        assert (caught.value.code, caught.value.grpc_code) == (code, grpc_code)
        assert str(caught.value).startswith("etcdserver: ")
        again = pickle.loads(pickle.dumps(caught.value))
        assert (again.code, again.grpc_code, str(again)) == (code, grpc_code, str(caught.value))
    with pytest.raises(ValueError, match="expected one of NONE, ASCEND"):
        store.range("a", sort_order="UP")
    with pytest.raises(TypeError, match="found int"):
        store.put(1)  # type: ignore[arg-type]
    with pytest.raises(OverflowError):
        store.range("a", revision=1 << 63)


def test_transactions_accept_request_objects() -> None:
    store = Store()
    absent = Compare("a", "CREATE")
    put = PutRequest("a", "1")
    first = store.txn([absent], [put, RangeRequest("a")], [DeleteRangeRequest("a", prev_kv=True)])
    kv = KeyValue(b"a", 2, 2, 1, b"1", 0)
    assert first == TxnResponse(header(2), True, [PutResponse(header(2), None), RangeResponse(header(2), [kv], False, 1)])
    second = store.apply(TxnRequest([absent], [put], [TxnRequest((), (), [put]), DeleteRangeRequest("b")]))
    assert isinstance(second, TxnResponse)
    assert not second.succeeded
    # One within has no header of its own.
    assert second.responses == [TxnResponse(header(0), True, []), DeleteRangeResponse(header(2), 0, [])]
    with pytest.raises(TypeError, match="expected a RangeRequest, PutRequest, DeleteRangeRequest or TxnRequest, found str"):
        store.txn([], ["a"])  # type: ignore[list-item]
    with pytest.raises(TypeError, match="expected Compare, found PutRequest"):
        store.txn([put], [])  # type: ignore[list-item]


def test_apply_dispatches_on_the_request_type() -> None:
    store = Store()
    assert store.apply(LeaseGrantRequest(60, 7), now=5) == store.apply(LeaseGrantRequest(60, 8)).__class__(header(1), 7, 60)
    assert [lease.ID for lease in store.apply(LeaseLeasesRequest()).leases] == [7, 8]  # type: ignore[union-attr]
    with pytest.raises(RevisionError, match="future revision"):
        store.apply(CompactionRequest(3))
    with pytest.raises(TypeError, match="expected a request, found int"):
        store.apply(3)  # type: ignore[arg-type]


def told(store: Store) -> list[tuple[int, list[Event]]]:
    news = [output for output in store.drain() if isinstance(output, News)]
    return [(output.stream, list(output.response.events)) for output in news if output.response.events]


def test_watch_replays_history_and_then_streams_new_events() -> None:
    store = Store()
    store.put("k/1", "a")
    store.watch(5, "k/", prefix_end("k/"), start_revision=1, prev_kv=True)
    first = store.poll()
    assert isinstance(first, News)
    assert (first.response.created, first.response.watch_id) == (True, 0)
    put = KeyValue(b"k/1", 2, 2, 1, b"a", 0)
    assert told(store) == [(5, [Event("PUT", put, None)])]
    store.pause_stream(5)
    store.delete_range("k/1")
    assert told(store) == []
    store.resume_stream(5)
    assert told(store) == [(5, [Event("DELETE", KeyValue(b"k/1", 0, 3, 0, b"", 0), put)])]
    store.request_progress(5)
    progress = store.poll()
    assert isinstance(progress, News)
    assert (progress.response.watch_id, progress.response.header.revision) == (-1, 3)
    assert store.cancel_watch(5, 0)
    assert not store.cancel_watch(5, 0)


def test_lease_expires_after_its_ttl() -> None:
    store = Store()
    store.set_primary(True, now=0)
    store.lease_grant(5, 1, now=0)
    store.put("a", lease=1)
    assert store.next_tick_ms == 5_000
    store.tick(5_000)
    assert store.drain() == [LeaseEnded(1)]
    assert store.lease_revoke(1).header.revision == 3
    assert store.get("a") is None


def test_standalone_store_expires_leases_without_set_primary() -> None:
    store = Store()
    store.lease_grant(5, 7, now=0)
    store.put("lock", lease=7)
    store.tick(6_000)
    assert store.lease_keep_alive(7, now=6_000).TTL == 0
    assert store.drain() == [LeaseEnded(7)]
    member = Store()
    member.apply(LeaseGrantRequest(5, 7), now=0)
    member.tick(60_000)
    assert (member.drain(), member.next_tick_ms) == ([], None)


def test_gateway_accepts_camel_case_and_snake_case_fields() -> None:
    store = Store()
    for key in "abc":
        store.put(key)
    path = "/v3/kv/deleterange"
    assert store.serve(path, '{"key": "YQ==", "rangeEnd": "Yw==", "prevKv": null}') == (
        200,
        '{"header":{"revision":"5"},"deleted":"2"}',
    )
    assert store.serve(path, '{"key": "Yw==", "range_end": null}') == (200, '{"header":{"revision":"6"},"deleted":"1"}')
    store.serve_watch(1, '{"createRequest": {"key": "YQ==", "startRevision": "2"}}')
    assert [(event.type, event.kv.mod_revision) for _, events in told(store) for event in events] == [("PUT", 2), ("DELETE", 5)]
    status, body = store.serve("/v3/kv/put", json.dumps({"key": "YQ==", "value": "A" * (5 << 19)}))
    assert (status, json.loads(body)["message"]) == (400, "etcdserver: request is too large")


def test_store_can_be_copied_pickled_and_restored() -> None:
    store = Store(Config(cluster_id=2**64 - 1, profile="v3_4"))
    store.put("a", "1")
    store.lease_grant(60, 3, now=0)
    branch = copy.copy(store)
    branch.put("a", "2")
    assert (store.get("a"), branch.get("a")) == (b"1", b"2")
    again = pickle.loads(pickle.dumps(store))
    assert again.state_hash() == store.state_hash() != branch.state_hash()
    assert again.put("b").header.cluster_id == 2**64 - 1
    other = Store()
    other.restore(store.snapshot())
    assert other.snapshot() == store.snapshot()
    with pytest.raises(RevisionError) as caught:
        other.restore(b"nothing")
    assert caught.value.code == "invalid_snapshot"
    with pytest.raises(RevisionError) as caught:
        Store.from_state(b"nothing")
    assert caught.value.code == "invalid_state"


class Etcd:
    """A store, which clients reach by the gateway's text alone."""

    def __init__(self) -> None:
        self.store = Store()
        self.store.set_primary(True, now=0)
        self.now = 0
        self.clients: list[Client] = []
        self.said: list[Any] = []

    def run(self, *clients: Client) -> list[Any]:
        """Lets clients do what they want until nothing happens. What they said."""
        self.clients.extend(client for client in clients if client not in self.clients)
        busy = True
        while busy:
            busy = False
            for stream, client in enumerate(self.clients):
                for output in client.drain():
                    busy = True
                    match output:
                        case Call(id, path, body):
                            _, answer = self.store.serve(path, body, now=self.now)
                            client.answer(id, answer, now=self.now)
                        case Watch(body):
                            self.store.close_stream(stream)
                            self.store.serve_watch(stream, body)
                        case RequestProgress():
                            self.store.request_progress(stream)
                        case said:
                            self.said.append(said)
            for told in self.store.drain():
                busy = True
                match told:
                    case News(stream, response):
                        self.clients[stream].watched(response, now=self.now)
                    case LeaseEnded(lease):
                        self.store.lease_revoke(lease)
        said, self.said = self.said, []
        return [output for output in said if type(output).__name__ != "EndWatch"]


def test_lock_has_one_holder_and_fences_it_after_its_session_expires() -> None:
    etcd = Etcd()
    sessions = [Session(10, lease=lease) for lease in range(1, 6)]
    for session in sessions:
        session.start(now=0)
    assert etcd.run(*sessions) == [Started(lease) for lease in range(1, 6)]
    locks = [Mutex("queue", session.lease) for session in sessions]
    for lock in locks:
        lock.lock()
    assert etcd.run(*locks) == [Held(2, 2)]
    assert locks[0].key == b"queue/1"
    guard = locks[0].guard()
    fence = Fence()
    fence.admit(2)

    # The first one says nothing any more: its session ends for it before the lease does, and then the next has the lock.
    for now in range(1_000, 14_000, 1_000):
        etcd.now = now
        etcd.store.tick(now)
        for session in sessions[1:]:
            session.tick(now)
        said = etcd.run()
        if said:
            break
    sessions[0].tick(now)
    assert sessions[0].poll() == Ended("unsure")
    assert said == [Held(3, 7)]
    fence.admit(3)
    with pytest.raises(StaleToken) as caught:
        fence.admit(2)
    assert (caught.value.code, caught.value.token, caught.value.greatest) == ("stale_token", 2, 3)
    assert not etcd.store.txn([guard], [PutRequest("work")]).succeeded
    locks[0].session_ended()
    failed = locks[0].poll()
    assert isinstance(failed, Failed)
    assert failed.error.code == "session_expired"


def test_lock_owns_its_session_and_fails_when_it_expires() -> None:
    etcd = Etcd()
    session = Session(10)
    first, second = Mutex("queue", session), Mutex("queue", Session(10), patience_ms=5_000)
    first.lock()
    second.lock()
    assert etcd.run(first, second) == [Held(2, 2)]
    assert (first.key, session.lease, session.is_valid(now=8_999)) == (b"queue/%x" % session.lease, session.lease, True)
    with pytest.raises(RevisionError, match="no lock or candidate owns") as caught:
        Election("queue", session)
    assert caught.value.code == "no_session"

    # Nothing is heard any more of the first: it knows that before the other has the lock.
    for now in range(1_000, 9_000, 1_000):
        etcd.now = now
        second.tick(now)
        etcd.run()
    first.tick(9_000)
    assert not first.is_held
    assert isinstance(failed := next(said for said in first.drain() if isinstance(said, Failed)), Failed)
    assert failed.error.code == "session_expired"


def test_a_lock_needs_a_lease() -> None:
    for client in (Mutex, Election):
        with pytest.raises(RevisionError, match="session has started") as caught:
            client("queue", Session().lease)
        assert caught.value.code == "no_lease"


def test_watch_sends_the_require_leader_header() -> None:
    tracker, etcd = WatchTracker("k"), Etcd()
    call = tracker.drain()[-1]
    assert isinstance(call, Call)
    tracker.answer(call.id, etcd.store.serve(call.path, call.body)[1], now=0)
    watch = tracker.drain()[-1]
    assert isinstance(watch, Watch)
    assert watch.headers == {"Grpc-Metadata-hasleader": "true"}
    assert watch == Watch(watch.body)


def test_invalid_auth_token_sets_needs_token() -> None:
    session = Session()
    session.start(now=0)
    call = session.poll()
    assert isinstance(call, Call)
    session.answer(call.id, '{"code": 16, "message": "etcdserver: invalid auth token"}', now=0)
    assert session.needs_token
    session.tick(1_000)
    again = session.poll()
    assert isinstance(again, Call)
    session.answer(again.id, Store().serve(again.path, again.body)[1], now=1_000)
    assert not session.needs_token
    assert isinstance(session.poll(), Started)


def test_observer_sees_an_election_and_a_resignation() -> None:
    etcd = Etcd()
    for lease in (1, 2):
        etcd.store.lease_grant(60, lease, now=0)
    observer, first, second = Observer("e"), Election("e", 1), Election("e", 2)
    assert etcd.run(observer, first, second) == [Leader(None)]
    first.campaign("n1")
    second.campaign("n2")
    seen, elected = etcd.run()
    assert elected == Elected(LeaderKey(b"e", b"e/1", 2, 1), 2)
    assert isinstance(seen, Leader)
    assert seen.kv is not None
    assert seen.kv.value == b"n1"
    resumed = Election.resume(first.leader_key)
    assert resumed.is_leader
    resumed.resign()
    assert sorted(type(output).__name__ for output in etcd.run(resumed)) == ["Elected", "Leader", "Resigned"]


def test_conflicting_transactions_are_retried() -> None:
    etcd = Etcd()
    etcd.store.put("stock", "10")
    both = [Stm(), Stm("repeatable_reads")]

    def take(stm: Stm) -> None:
        value = stm.read("stock")
        if value is not ASKED:
            assert isinstance(value, bytes)
            stm.write("stock", str(int(value) - 1))
            stm.commit()

    for stm in both:
        take(stm)
    log: list[str] = []
    while log.count("Committed") < 2:
        for stm in both:
            match stm.poll():
                case Call(id, path, body):
                    stm.answer(id, etcd.store.serve(path, body)[1], now=0)
                case Answered() | Conflict() as output:
                    log.append(type(output).__name__)
                    take(stm)
                case Committed() as output:
                    log.append(type(output).__name__)
    assert (etcd.store.get("stock"), log.count("Conflict")) == (b"8", 1)
    with pytest.raises(ValueError, match="unknown variant"):
        Stm("none")


def test_tracker_and_cache_relist_after_a_compaction() -> None:
    etcd = Etcd()
    etcd.store.put("k/1", "a")
    tracker, cache = WatchTracker("k/", prefix_end("k/")), WatchCache("k/", prefix_end("k/"))
    said = etcd.run(tracker, cache)
    changed = Changed(2, [Event("PUT", KeyValue(b"k/1", 2, 2, 1, b"a", 0), None)], True)
    assert said == [Relisting("start"), Relisting("start"), changed, changed]
    assert tracker.is_live

    # The connection is lost, and what happened meanwhile is forgotten.
    for stream, client in enumerate(etcd.clients):
        etcd.store.close_stream(stream)
        client.watch_lost(now=0)
    etcd.store.delete_range("k/1")
    etcd.store.put("k/2", "b")
    etcd.store.put("other")
    etcd.store.compact(5)
    for client in etcd.clients:
        client.tick(100)
    said = etcd.run()
    assert [output for output in said if isinstance(output, Relisting)] == [Relisting("compacted")] * 2
    last = said[-1]
    assert isinstance(last, Changed)
    assert [(event.type, event.kv.key) for event in last.events] == [("PUT", b"k/2"), ("DELETE", b"k/1")]
    assert tracker.revision == 5

    assert [kv.key for kv in cache.range("k/", "k0").kvs] == [b"k/2"]
    assert cache.as_of == (5, 0)
    cache.watch(1, "k/2", start_revision=5)
    etcd.store.put("k/2", "c")
    etcd.run()
    assert [len(output.response.events) for output in cache.drain_watches() if isinstance(output, News)] == [0, 1]


def test_client_can_be_copied_and_pickled_during_a_call() -> None:
    etcd = Etcd()
    etcd.store.lease_grant(60, 1, now=0)
    mutex = Mutex("l", 1)
    mutex.lock()
    call = mutex.poll()
    assert isinstance(call, Call)
    assert json.loads(call.body)["compare"] == [{"target": "CREATE", "key": base64.b64encode(b"l/1").decode()}]
    for again in (copy.copy(mutex), pickle.loads(pickle.dumps(mutex)), Client.from_state(mutex.state())):
        assert isinstance(again, Mutex)
        assert again.state_hash() == mutex.state_hash()
        again.answer(call.id, None, now=0)
        assert again.next_tick_ms == 50
        assert again.state_hash() != mutex.state_hash()
    with pytest.raises(RevisionError) as caught:
        mutex.answer(call.id, "<html>", now=0)
    assert caught.value.code == "invalid_message"
    mutex.answer(99, "<html>", now=0)
    assert etcd.run(mutex) == []
    mutex.answer(call.id, etcd.store.serve(call.path, call.body)[1], now=0)
    assert etcd.run() == [Held(2, 2)]
    mutex.unlock()
    assert etcd.run() == [Released()]
    with pytest.raises(RevisionError, match="expected a result"):
        mutex.watched('{"error": {"grpc_code": 14}}', now=0)


def test_idle_watch_requests_and_reports_progress() -> None:
    etcd = Etcd()
    tracker = WatchTracker("k", progress_ms=1_000)
    etcd.run(tracker)
    etcd.store.put("other")
    etcd.now = 1_000
    tracker.tick(1_000)
    stream = etcd.clients.index(tracker)
    assert type(tracker.poll()).__name__ == "RequestProgress"
    etcd.store.request_progress(stream)
    assert etcd.run() == [Progress(2)]
