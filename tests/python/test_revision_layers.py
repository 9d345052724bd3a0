"""Namespaces, roles, guards, ranges in transactions, fresh reads, checkpoints and ids."""

from __future__ import annotations

import json

import pytest
from quorate.revision import Auth, Namespace, PutRequest, RevisionError, Store, TxnRequest, to_json
from quorate.revision import client as etcd

T = 1_800_000_000_000


def run(store: Store, client: etcd.Client) -> list[type]:
    """Drives a client until it is silent. Says the kinds of what it said."""
    said = []
    while output := client.poll():
        match output:
            case etcd.Call(number, path, body):
                client.answer(number, store.serve(path, body)[1], now=0)
            case etcd.Watch(body):
                store.serve_watch(1, body)
            case etcd.RequestProgress():
                store.request_progress(1)
            case _:
                said.append(type(output))
        for news in store.drain():
            client.watched(news.response, now=0)
    return said


def test_a_namespace_keeps_keys_under_its_prefix() -> None:
    store, tenant = Store(), Namespace("t/")
    store.put("outside", "")
    path, body = to_json(PutRequest("a", "1"))
    store.serve(path, tenant.request(path, body))
    assert store.get("t/a") == b"1"
    _, found = store.serve("/v3/kv/range", tenant.request("/v3/kv/range", '{"key": "AA==", "range_end": "AA=="}'))
    assert [kv["key"] for kv in json.loads(tenant.response("/v3/kv/range", found))["kvs"]] == ["YQ=="]
    with pytest.raises(RevisionError, match="/v3/lock/lock is not a key-value, lease or watch path"):
        tenant.request("/v3/lock/lock", "{}")


def test_roles_allow_their_ranges_and_are_saved() -> None:
    auth = Auth()
    auth.add_role("writer")
    auth.grant_permission("writer", "WRITE", "a", "c")
    auth.add_user("ada")
    auth.grant_role("ada", "writer")
    auth = Auth.from_state(auth.state())
    auth.check("ada", *to_json(PutRequest("b", "")), Store())
    with pytest.raises(RevisionError, match="permission denied"):
        auth.check("ada", "/v3/watch", '{"create_request": {"key": "Yg=="}}', Store())


def test_lock_guard_and_restored_fence_reject_stale_holders() -> None:
    store, mutex, fence, again = Store(), etcd.Mutex("m", etcd.Session()), etcd.Fence(), etcd.Fence()
    mutex.lock()
    run(store, mutex)
    write = to_json(TxnRequest([mutex.guard()], [PutRequest("k", "v")]))
    assert "succeeded" in store.serve(*write)[1]
    store.delete_range(mutex.key)
    assert "succeeded" not in store.serve(*write)[1]
    fence.admit(5)
    again.admit(fence.greatest)
    with pytest.raises(etcd.StaleToken):
        again.admit(4)


@pytest.mark.parametrize(("put", "delete"), [("z", "y"), ("c", "y"), ("b", "y"), ("z", "b")])
def test_stm_conflicts_if_a_range_that_it_read_changes(put: str, delete: str) -> None:
    store, stm = Store(), etcd.Stm("serializable")
    for key in "abd":
        store.put(key, key)
    assert stm.read_range("a", "e") is None
    run(store, stm)
    stm.write("c", "deleted again")
    stm.delete_range("b", "e")
    stm.write("bb", "new")
    assert (stm.read_range("a", "e"), stm.read("d"), stm.read("aa")) == ({b"a": b"a", b"bb": b"new"}, None, None)
    store.put(put, "")
    store.delete_range(delete)
    stm.commit()
    if (put, delete) == ("z", "y"):
        assert run(store, stm) == [etcd.Committed]
        assert [kv.key for kv in store.range("a", "e").kvs] == [b"a", b"bb"]
    else:
        assert run(store, stm) == [etcd.Conflict]


def test_refresh_advances_the_revision_of_an_idle_cache() -> None:
    store, cache = Store(), etcd.WatchCache("quiet")
    run(store, cache)
    store.put("elsewhere", "")
    cache.refresh()
    assert run(store, cache) == [etcd.Progress, etcd.Answered]
    assert cache.as_of[0] == 2


def test_lease_checkpoint_selects_snapshot_format_2() -> None:
    store = Store()
    store.serve("/v3/lease/grant", '{"ID": 1, "TTL": 3600}')
    assert store.next_lease_checkpoint(now=300_000) == (1, 3_300)
    store.checkpoint_lease(1, 3_300)
    assert store.snapshot().startswith(b"quorate revision 2\n")


def test_snowflake_ids_contain_the_claimed_worker_number() -> None:
    store, config = Store(), etcd.SnowflakeConfig(sequence_bits=0)
    for number in range(2):
        worker, ids = etcd.Worker("w", config), etcd.Snowflake(number, config)
        worker.claim(T, now=0)
        assert (run(store, worker), worker.number) == ([etcd.Held], number)
        assert ids.parts(worker.next_id(T, now=0)) == (T, number, 0) == ids.parts(ids.next_id(T))
    with pytest.raises(etcd.IdNotDue) as raised:
        etcd.Worker.from_state(worker.state()).next_id(T - 2, now=0)
    assert raised.value.wait_ms == 3
