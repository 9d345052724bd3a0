"""A consumer on the blocking driver, with a thread for each job. `etcd_checker.py` describes its output."""

import contextlib
import itertools
import os
import ssl
import sys
import threading
import time

from quorate.blocking import Etcd
from quorate.revision import Compare, DeleteRangeRequest, PutRequest, RangeRequest, RevisionError
from quorate.revision.cluster import EtcdConnectionError

name, folder, user, password, ttl, *urls = sys.argv[1:]


def consume(etcd):
    while True:
        try:
            with etcd.lock("lock", ttl=int(ttl)) as lock:
                report("held", lock.token)
                # It does not ask `is_held`, so only the fence stops it after a pause.
                while commit_next_job(etcd, lock):
                    time.sleep(0.02)
                report("lost", lock.token)
        except RevisionError as error:
            # A waiter can lose its lease too: etcd may revoke live ones when a frozen leader wakes up.
            # After a restore, tokens are stale until the revision has passed the earlier ones.
            if error.code not in ("session_expired", "stale_token"):
                raise


def commit_next_job(etcd, lock):
    """Returns whether the lock's key still exists."""
    with contextlib.suppress(EtcdConnectionError):
        for kv in (etcd.request(RangeRequest("jobs/", "jobs0", limit=1))).kvs:
            job = kv.key.decode().removeprefix("jobs/")
            is_waiting = Compare(kv.key, "MOD", mod_revision=kv.mod_revision)
            commit = [DeleteRangeRequest(kv.key), PutRequest(f"done/{job}", str(lock.token))]
            if not (etcd.txn([lock.condition, is_waiting], commit)).succeeded:
                return (etcd.txn([lock.condition], [])).succeeded
            report("done", job, lock.token)
    return True


def use_register(etcd, stop):
    for number in itertools.count():
        if stop.is_set():
            return report("stopped")
        kind, value, start = ("put", "get")[number % 2], f"{name}-{number}", time.time_ns() // 1_000_000
        try:
            if kind == "put":
                result = etcd.put("register", value)
            else:
                found = etcd.request(RangeRequest("register"))
                value, result = found.kvs[0].value.decode(), found.header.revision
        except RevisionError as error:
            result = error.code
        report(kind, start, time.time_ns() // 1_000_000, value, result)
        time.sleep(0.1)


def watch(etcd):
    for change in etcd.watch("register"):
        for event in change.events:
            report("saw", event.kv.mod_revision)


def report(*words):
    """Writes a line in one piece, unlike `print`."""
    os.write(1, " ".join(map(str, words)).encode() + b"\n")


def on_error(failure):
    if getattr(failure.exc_value, "code", None) != "closed":
        threading.__excepthook__(failure)
        os._exit(1)


threading.excepthook = on_error
tls = ssl.create_default_context(cafile=f"{folder}/ca.crt")
tls.load_cert_chain(f"{folder}/client.crt", f"{folder}/client.key")
with Etcd(*urls, user=user, password=password, tls=tls).namespace("app/") as client:
    stopping = threading.Event()
    for work, *arguments in [(consume,), (watch,), (use_register, stopping)]:
        threading.Thread(target=work, args=(client, *arguments)).start()
    sys.stdin.readline()
    stopping.set()
    sys.stdin.read()
