"""A consumer on the asyncio driver. `etcd_checker.py` describes its output."""

import asyncio
import contextlib
import itertools
import ssl
import sys
import time

from quorate.aio import Etcd
from quorate.revision import Compare, DeleteRangeRequest, PutRequest, RangeRequest, RevisionError
from quorate.revision.cluster import EtcdConnectionError

name, folder, user, password, ttl, *urls = sys.argv[1:]


async def consume(etcd):
    while True:
        try:
            async with etcd.lock("lock", ttl=int(ttl)) as lock:
                print("held", lock.token)
                # It does not ask `is_held`, so only the fence stops it after a pause.
                while await commit_next_job(etcd, lock):
                    await asyncio.sleep(0.02)
                print("lost", lock.token)
        except RevisionError as error:
            # A waiter can lose its lease too: etcd may revoke live ones when a frozen leader wakes up.
            # After a restore, tokens are stale until the revision has passed the earlier ones.
            if error.code not in ("session_expired", "stale_token"):
                raise


async def commit_next_job(etcd, lock):
    """Returns whether the lock's key still exists."""
    with contextlib.suppress(EtcdConnectionError):
        for kv in (await etcd.request(RangeRequest("jobs/", "jobs0", limit=1))).kvs:
            job = kv.key.decode().removeprefix("jobs/")
            is_waiting = Compare(kv.key, "MOD", mod_revision=kv.mod_revision)
            commit = [DeleteRangeRequest(kv.key), PutRequest(f"done/{job}", str(lock.token))]
            if not (await etcd.txn([lock.condition, is_waiting], commit)).succeeded:
                return (await etcd.txn([lock.condition], [])).succeeded
            print("done", job, lock.token)
    return True


async def use_register(etcd, stop):
    for number in itertools.count():
        if stop.done():
            return print("stopped")
        kind, value, start = ("put", "get")[number % 2], f"{name}-{number}", time.time_ns() // 1_000_000
        try:
            if kind == "put":
                result = await etcd.put("register", value)
            else:
                found = await etcd.request(RangeRequest("register"))
                value, result = found.kvs[0].value.decode(), found.header.revision
        except RevisionError as error:
            result = error.code
        print(kind, start, time.time_ns() // 1_000_000, value, result)
        await asyncio.sleep(0.1)


async def watch(etcd):
    async for change in etcd.watch("register"):
        for event in change.events:
            print("saw", event.kv.mod_revision)


async def main():
    tls = ssl.create_default_context(cafile=f"{folder}/ca.crt")
    tls.load_cert_chain(f"{folder}/client.crt", f"{folder}/client.key")
    async with Etcd(*urls, user=user, password=password, tls=tls) as client, asyncio.TaskGroup() as group:
        etcd = client.namespace("app/")
        endless = [group.create_task(consume(etcd)), group.create_task(watch(etcd))]
        await use_register(etcd, group.create_task(asyncio.to_thread(sys.stdin.readline)))
        await asyncio.to_thread(sys.stdin.read)
        for task in endless:
            task.cancel()


asyncio.run(main())
