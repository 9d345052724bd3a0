"""`quorate.blocking.Etcd` at a real etcd. It runs the asyncio client, so this covers that one's options too."""

import asyncio
import inspect
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path

import pytest
from etcd import Etcd as Server
from quorate import aio
from quorate.blocking import Etcd
from quorate.revision import CompactionRequest, PutRequest, RevisionError
from quorate.testing import Servers
from sentinels import eventually


@pytest.fixture(scope="module")
def url(tmp_path_factory):
    with closing(Server(tmp_path_factory.mktemp("etcd"))) as server:
        yield f"http://127.0.0.1:{server.port}"


@pytest.fixture
def etcd(url, request):
    with Etcd(url).namespace(request.node.name) as etcd:
        yield etcd


@contextmanager
def fails_with(code):
    with pytest.raises(RevisionError) as caught:
        yield
    assert caught.value.code == code


def test_methods_and_defaults_match_the_asyncio_client():
    def methods(client):
        public = [name for name in vars(client) if not name.startswith("_") or name == "__init__"]
        return {
            name: [(one.name, one.default) for one in inspect.signature(getattr(client, name)).parameters.values()]
            for name in public
        }

    assert methods(Etcd) == methods(aio.Etcd)


def test_held_lock_is_renewed_while_a_key_with_a_ttl_expires(etcd):
    etcd.put("brief", "1", ttl=2)
    with etcd.try_lock("jobs", ttl=6) as lock:
        for timeout in [0, 6.5]:
            with fails_with("locked"), etcd.try_lock("jobs", timeout=timeout):
                pass
        assert (lock.is_held, lock.lost(0), len(etcd.get_prefix("jobs/"))) == (True, None, 1)
        assert etcd.txn([lock.condition], [PutRequest("work")]).succeeded
    assert ([kv.key for kv in etcd.get_prefix("")], lock.is_held) == ([b"work"], False)


def test_pages_show_one_revision(etcd):
    etcd.txn([], [PutRequest(key) for key in "abcde"])
    pages = []
    for page in etcd.pages("", size=2):
        pages.append(b"".join(kv.key for kv in page))
        etcd.delete("", prefix=True)
    assert (pages, list(etcd.pages(""))) == ([b"ab", b"cd", b"e"], [])


def test_a_watch_resumes_from_a_revision_or_fails(etcd):
    seen = etcd.put("k", "1")
    etcd.delete("k")
    with etcd.watch("k", start_revision=seen + 1) as watch:
        assert [event.type for event in next(watch).events] == ["DELETE"]
        with pytest.raises(TimeoutError):
            watch.get(0.01)
        assert etcd.put("k", "2") == watch.get().revision
        eventually("the watch is live", lambda: watch.is_live)
    assert (list(watch), watch.is_live) == ([], False)
    etcd.request(CompactionRequest(seen + 1))
    for revision, code in [(seen + 1, "compacted"), (seen + 100, "future_revision")]:
        with fails_with(code):
            etcd.watch("k", start_revision=revision).get(30)


def test_threads_share_transactions_elections_and_workers(etcd):
    def append(transaction):
        transaction.put("log", (transaction.get("log") or b"") + b"x")
        return worker.next_id()

    with etcd.worker("ids") as worker, etcd.lead("chair", "one") as leader, ThreadPoolExecutor(8) as pool:
        assert len(set(pool.map(etcd.stm, [append] * 16))) == len(etcd.get("log")) == 16
        leader.proclaim("two")
        assert etcd.observe("chair").get().value == b"two"


def test_a_signal_handler_may_use_the_client_and_end_a_wait(etcd):
    def handle(*_):
        etcd.put("handled", "1")
        raise KeyboardInterrupt

    def interrupt():
        eventually("the waiter has its key", lambda: len(etcd.get_prefix("jobs/")) == 2)
        os.kill(os.getpid(), signal.SIGUSR1)

    previous = signal.signal(signal.SIGUSR1, handle)
    threading.Thread(target=interrupt).start()
    with pytest.raises(KeyboardInterrupt), etcd.lock("jobs"), etcd.lock("jobs"):
        pass
    signal.signal(signal.SIGUSR1, previous)
    eventually("both have left the queue", lambda: [kv.key for kv in etcd.get_prefix("")] == [b"handled"])


def test_a_closed_or_dropped_client_ends_its_thread(url):
    closed = Etcd(url)
    watch = closed.watch("k")
    pickle.loads(pickle.dumps(closed)).get("k")
    closed.close()
    for call in [watch.get, lambda: closed.get("k")]:
        with fails_with("closed"):
            call()
    eventually("the threads end", lambda: all(thread.name != "quorate-etcd" for thread in threading.enumerate()))


@pytest.mark.parametrize("last_step", [lambda etcd: etcd.get("k"), lambda _: None], ids=["fails", "ends"])
def test_a_locks_block_reports_that_another_thread_is_closing_the_client(etcd, monkeypatch, last_step):
    is_ending, may_end = threading.Event(), threading.Event()

    async def end_slowly(*_):
        is_ending.set()
        while not may_end.is_set():
            await asyncio.sleep(0.01)

    monkeypatch.setattr(asyncio.BaseEventLoop, "shutdown_default_executor", end_slowly)
    with ThreadPoolExecutor() as pool:
        try:
            with fails_with("closed"), etcd.lock("lock"):
                pool.submit(etcd.close)
                assert is_ending.wait(30)
                last_step(etcd)
        finally:
            may_end.set()


def test_a_forked_child_has_its_own_connections_and_leaves_the_lock(url):
    program = """if True:
        import os, sys
        from quorate.blocking import Etcd
        from quorate.revision import RevisionError

        with Etcd(sys.argv[1]) as etcd, etcd.lock("forked") as lock:
            if os.fork():
                os.wait()
            else:
                for name in ("token", "condition"):
                    try:
                        getattr(lock, name)
                    except RevisionError as error:
                        print(error.code)
            print(lock.is_held, len(etcd.get_prefix("forked/")), flush=True)"""
    ran = subprocess.run([sys.executable, "-Wignore", "-c", program, url], capture_output=True, text=True, timeout=60)
    assert (ran.stdout, ran.stderr) == ("closed\nclosed\nFalse 1\nTrue 1\n", "")


@contextmanager
def serving(command, url, prefix, broker="memory://", **options):
    env = os.environ | {"ETCD_URL": url, "PREFIX": prefix, "BROKER_URL": broker}
    with subprocess.Popen([sys.executable, "-m", *command.split()], cwd=Path(__file__).parent, env=env, **options) as process:
        try:
            yield
        finally:
            process.terminate()


def test_lock_serializes_gunicorn_workers(etcd, url, request):
    def visit(_):
        with closing(HTTPConnection(*listener.getsockname(), timeout=60)) as connection:
            connection.request("GET", "/")
            return connection.getresponse().status

    with socket.create_server(("127.0.0.1", 0)) as listener, ThreadPoolExecutor(6) as pool:
        command = f"gunicorn --preload --no-control-socket --workers 2 --threads 3 --bind fd://{listener.fileno()} etcd_worker"
        with serving(command, url, request.node.name, pass_fds=[listener.fileno()]):
            assert set(pool.map(visit, range(24))) == {200}
    assert etcd.get("count") == b"x" * 24


def test_lock_serializes_celery_workers(etcd, url, request):
    command = "celery -A etcd_worker worker --concurrency 3 --without-mingle --without-gossip"
    send = "import sys, celery; app = celery.Celery(broker=sys.argv[1])\n"
    send += "for _ in range(18): app.send_task('count', queue=sys.argv[2])"
    with Servers("redis") as broker, serving(command, url, request.node.name, broker.url):
        subprocess.run([sys.executable, "-c", send, broker.url, request.node.name], check=True)
        eventually("all tasks have counted", lambda: etcd.get("count") == b"x" * 18)


ENDINGS = {
    "close under a lock": """
for _ in range(20):
    with suppress(RevisionError), (etcd := Etcd(url)).lock("ending"):
        etcd.close()""",
    "call at exit": """
class Last:
    def __del__(self, etcd=etcd, ignore=suppress(RevisionError)):
        with ignore:
            etcd.get("k")
last = Last()""",
    "gevent": """
assert asyncio._get_running_loop() is None
with Etcd(url.replace("127.0.0.1", "localhost")) as other, other.watch("green") as watch:
    watch.get()
    gevent.spawn_later(0.1, etcd.put, "green", "1")
    assert watch.get(30).events""",
}


@pytest.mark.parametrize("name", ENDINGS)
def test_interpreter_exits_without_errors_or_warnings(url, name):
    program = "import gevent.monkey; gevent.monkey.patch_all()" if name == "gevent" else ""
    program += f"""
import asyncio
from contextlib import suppress
from quorate.blocking import Etcd
from quorate.revision import RevisionError
(etcd := Etcd(url := {url!r})).get("k"){ENDINGS[name]}"""
    ran = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=30)
    assert (ran.returncode, ran.stderr) == (0, "")
