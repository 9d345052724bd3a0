"""The stories of `tests/live/stories/client.txt`, with both drivers. What a step means stands there."""

from __future__ import annotations

import asyncio
import json
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from time import monotonic, sleep
from typing import Any

import pytest
from quorate import aio, blocking
from quorate.client import ClientError
from quorate.resp import ReplyError

STORIES = (Path(__file__).parents[1] / "stories" / "client.txt").read_text(encoding="utf-8").split("\n# ")[1:]
PATIENCE = 30


class Threads:
    """`quorate.blocking`: who waits does so in a thread."""

    def __init__(self) -> None:
        self.pool = ThreadPoolExecutor(16)

    def connect(self, url: str) -> Any:
        return blocking.connect(url)

    def begin(self, call: Callable[..., Any], *arguments: Any) -> Future[Any]:
        return self.pool.submit(call, *arguments)

    def enter(self, context: Any) -> Any:
        return context.__enter__()

    def next(self, messages: Any) -> Future[Any]:
        return self.pool.submit(next, messages)

    def close(self, redis: Any) -> None:
        redis.close()

    def end(self) -> None:
        self.pool.shutdown()


class Loop:
    """`quorate.aio`, in a loop of its own."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever)
        self.thread.start()

    def connect(self, url: str) -> Any:
        return aio.connect(url)

    def begin(self, call: Callable[..., Any], *arguments: Any) -> Future[Any]:
        async def run() -> Any:
            told = call(*arguments)
            return await told if asyncio.iscoroutine(told) else told

        return asyncio.run_coroutine_threadsafe(run(), self.loop)

    def enter(self, context: Any) -> Any:
        return self.begin(context.__aenter__).result(PATIENCE)

    def next(self, messages: Any) -> Future[Any]:
        return self.begin(messages.__anext__)

    def close(self, redis: Any) -> None:
        self.begin(redis.aclose).result(PATIENCE)

    def end(self) -> None:
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()


def shown(reply: Any) -> str:
    return json.dumps(reply, ensure_ascii=False)


def ended(future: Future[Any]) -> str:
    try:
        return f"= {shown(future.result(PATIENCE))}"
    except (ReplyError, ClientError) as error:
        return f"! {error.code}"


class Story:
    def __init__(self, driver: Threads | Loop, names: dict[str, str]) -> None:
        self.driver, self.names = driver, names
        self.clients: dict[str, Any] = {}
        self.sessions: dict[str, Any] = {}
        self.messages: dict[str, Any] = {}
        self.next: dict[str, Future[Any]] = {}
        """Somebody always waits for the next message."""
        self.later: dict[str, Future[Any]] = {}
        self.contexts: list[Any] = []

    def close(self) -> None:
        for redis in self.clients.values():
            self.driver.close(redis)

    def step(self, line: str) -> None:
        for name, value in self.names.items():
            line = line.replace(name, value)
        begin = self.driver.begin
        name, *words = line.split(" ")
        if name == "client":
            self.clients[words[0]] = self.driver.connect(words[1])
            return
        redis = self.clients[name]
        kind, rest = words[0], words[1:]
        said, _, wanted = line.partition(" ! ") if " ! " in line else line.partition(" = ")
        wanted = f"{'!' if ' ! ' in line else '='} {wanted}"
        asked = [command.split(" ") for command in said.split(" ", 2)[-1].split("; ")]
        match kind:
            case "later":
                self.later[name] = begin(redis.call, *rest)
                return
            case "login":
                begin(lambda: redis.login(rest[1], username=rest[0])).result(PATIENCE)
                return
            case "hears":
                context = redis.subscribe(rest[0])
                self.contexts.append(context)
                self.messages[name] = self.driver.enter(context)
                self.next[name] = self.driver.next(self.messages[name])
                return
            case "heard":
                assert self.next[name].result(PATIENCE).payload == rest[0]
                self.next[name] = self.driver.next(self.messages[name])
                return
            case "until":
                command, _, part = line.split(" ", 2)[2].partition(" ~ ")
                until = monotonic() + PATIENCE
                while not all(
                    word in shown(begin(redis.call, *command.split(" ")).result(PATIENCE)) for word in part.split(" ")
                ):
                    assert monotonic() < until, line
                    sleep(0.01)
                return
            case "counts":
                self.count(redis, rest[0], int(rest[1]))
                return
            case "ends":
                future = self.later.pop(name)
            case "own":
                if name not in self.sessions:
                    context = redis.session()
                    self.contexts.append(context)
                    self.sessions[name] = self.driver.enter(context)
                future = begin(self.sessions[name].call, *asked[0])
            case "all":
                future = begin(redis.pipeline, asked)
            case "once":
                future = begin(redis.transaction, asked)
            case _:
                future = begin(redis.call, *said.split(" ")[1:])
        told = ended(future)
        assert wanted == "= *" or told == wanted, line

    def count(self, redis: Any, key: str, times: int) -> None:
        done = unknown = 0
        while done < times:
            try:
                self.driver.begin(redis.call, "INCR", key).result(PATIENCE)
                done += 1
            except ClientError as error:
                unknown += error.may_be_done
        seen = int(self.driver.begin(redis.get, key).result(PATIENCE))
        assert done <= seen <= done + unknown
        assert unknown > 0, "no connection was cut where it matters"


@pytest.fixture
def names(port: int) -> Iterator[dict[str, str]]:
    cut, me = os.environ.get("QUORATE_CUT_PORT"), f"story{os.getpid()}"
    if cut is None:
        pytest.skip("QUORATE_CUT_PORT is not set: `cargo xtask test` has a proxy there")
    with closing(blocking.connect(f"redis://127.0.0.1:{port}/9")) as admin:
        admin.call("ACL", "SETUSER", me, "reset", "on", ">first", "~*", "&*", "+@all")
        yield {"HOST": f"127.0.0.1:{port}", "CUT": f"127.0.0.1:{cut}", "ME": me}
        admin.call("FLUSHDB")
        admin.call("ACL", "DELUSER", me)


@pytest.mark.parametrize("driver", [Threads, Loop], ids=["blocking", "aio"])
@pytest.mark.parametrize("story", STORIES, ids=lambda story: story.partition("\n")[0])
def test_driver_passes_the_shared_scenario(story: str, driver: type[Threads | Loop], names: dict[str, str]) -> None:
    made = driver()
    with closing(Story(made, names)) as told:
        for line in story.split("\n")[1:]:
            if line:
                told.step(line)
    made.end()
