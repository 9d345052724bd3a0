"""The operations of one driver. It has two workers, which share keys and channels.

The busy one has concurrent callers, subscriptions and a cache. The lone one has one caller, which takes the drivers' fast paths
and reads from replicas. It also writes what the busy one caches, pops and subscribes to.
"""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import Awaitable, Callable, Coroutine
from random import Random
from typing import Any

from checker import MIN_SUCCESSES, unheard_hash_tags
from deployments import FORBIDDEN_COMMAND
from history import (
    BURST_SIZE,
    HASH_TAGS,
    KEY_EVENTS,
    PACKAGED_DRIVERS,
    SCRIPT_ERROR,
    TAG_PREFIX,
    Argv,
    History,
    Operation,
    Scan,
)
from worker import Worker

PAUSE_SECONDS = 0.025
"""The mean pause between a lane's operations."""


class Lane:
    """One caller."""

    def __init__(self, worker: Worker, number: int, seed: int) -> None:
        self.worker, self.number = worker, number
        self.random = Random(f"{seed} {worker.name} {number}")
        self._tags = (f"{TAG_PREFIX}{worker.name}.{number}.{serial}" for serial in itertools.count())
        self._scan: tuple[Argv, str, Scan] | None = None

    def tag(self) -> str:
        return next(self._tags)

    def key(self, name: str, hash_tag: str | None = None) -> str:
        return f"{hash_tag or self.random.choice(HASH_TAGS)}{self.worker.driver}:{name}"

    def run(self, kind: str, *commands: Argv) -> Awaitable[Operation]:
        return self.worker.execute(self.number, kind, list(commands), self._interrupt_us())

    def _interrupt_us(self) -> int:
        random = self.random
        if self.worker.driver != "node":
            return int(10 ** random.uniform(1, 4.5)) if random.random() < 0.2 else 0
        # Now and then the event loop is blocked past the deadline.
        return random.choices([0, random.randrange(1_000, 50_000), 2_200_000], [980, 19, 1])[0]

    def _command(self, hash_tag: str | None = None) -> Argv:
        """Returns a read or a write with a tag. Reads of `register` have theirs in the name of a missing field."""
        register, tag = self.key("register", hash_tag), self.tag()
        choices = [
            ["HSET", register, "value", tag],
            ["HMGET", register, "value", tag],
            ["RPUSH", self.key("log", hash_tag), tag],
        ]
        return self.random.choices(choices, [2, 2, 1])[0]

    # Actions.

    async def call(self) -> None:
        await self.run("call", self._command())

    async def call_with_many_slots(self) -> None:
        hash_tags = self.random.sample(HASH_TAGS, 2)
        keys = [self.key("string", hash_tag) for hash_tag in hash_tags]
        write = ["MSET", keys[0], self.tag(), self.key("string", hash_tags[0]), self.tag()]
        await self.run("call", self.random.choice([write, ["MGET", *keys]]))

    async def swap_large_value(self) -> None:
        """The value is large enough to be passed by reference, in both directions."""
        value = f"{self.tag()}:".ljust(self.random.randint(110_000, 200_000), "x")
        await self.run("call", ["SET", self.key("large"), value, "GET"])

    async def call_in_child(self) -> None:
        await self.worker.execute(self.number, "fork" if self.worker.driver == "blocking" else "call", [self._command()])

    async def script(self) -> None:
        await self.run("script" if self.worker.driver in PACKAGED_DRIVERS else "call", ["RPUSH", self.key("log"), self.tag()])

    async def failing_script(self) -> None:
        error = f"{self.random.choice(['TRYAGAIN', 'LOADING', 'READONLY', 'CLUSTERDOWN'])} {SCRIPT_ERROR}".replace(" ", r"\32")
        source = f"redis.call(ARGV[1],KEYS[1],ARGV[2])return{{err='{error}'}}"
        await self.run("call", ["EVAL", source, "1", self.key("log"), "RPUSH", self.tag()])

    async def confirm(self) -> None:
        """Writes in a pipeline or in a session, and waits for a replica."""
        write, wait = ["RPUSH", self.key("log"), self.tag()], ["WAIT", "1", "200"]
        await self.run(self.random.choice(["pipeline", "session"]), write, wait)

    async def add_entry(self) -> None:
        await self.run("call", ["XADD", self.key("stream", HASH_TAGS[0]), "MAXLEN", "9", "*", "value", self.tag()])

    async def read_new_entries(self) -> None:
        streams = [self.key("stream", HASH_TAGS[0]), self.tag() + HASH_TAGS[0]]
        await self.run("call", ["XREAD", "BLOCK", "700", "STREAMS", *streams, "$", "$"])

    async def cause_event(self) -> None:
        source = "redis.call(ARGV[1],KEYS[1],1)redis.call('DEL',KEYS[1])return(1)"
        await self.run("call", ["EVAL", source, "1", self.tag() + self.random.choice(HASH_TAGS), "SADD"])

    async def burst(self) -> None:
        source = f"for i = 1, {BURST_SIZE} do redis.call(ARGV[1], KEYS[1], 'burst' .. i) end".replace(" ", "\t")
        await self.worker.execute(self.number, "call", [["EVAL", source, "1", self.key("sharded", HASH_TAGS[1]), "SPUBLISH"]])

    async def call_on_node(self) -> None:
        """Publishes to a channel without subscribers, whose name tells the worker and the checker the node."""
        proxy = self.worker.proxy
        server = self.random.choice([server for server in proxy.ports if server not in proxy.sentinels])
        command = ["PUBLISH", f"127.0.0.1:{proxy.ports[server]}/{server}", self.tag()]
        await self.run("node" if self.worker.driver in PACKAGED_DRIVERS else "call", command)

    async def pipeline(self) -> None:
        hash_tags = self.random.sample(HASH_TAGS, 2)
        commands = [self._command(self.random.choice(hash_tags)) for _ in range(self.random.randint(2, 8))]
        if self.random.random() < 0.1:
            pop = ["BLPOP", self.key("log", hash_tags[0]), self.tag() + hash_tags[0], "0.05"]
            commands.insert(self.random.randrange(len(commands)), pop)
        await self.run("pipeline", *commands)

    async def transaction(self) -> None:
        hash_tag = self.random.choice(HASH_TAGS)
        commands = [self._command(hash_tag) for _ in range(self.random.randint(1, 3))]
        if self.random.random() < 0.1:
            commands.append([FORBIDDEN_COMMAND, self.key("string", hash_tag)])
        await self.run("transaction", *commands)

    async def session(self) -> None:
        hash_tag = self.random.choice(HASH_TAGS)
        watch = [["WATCH", self.key("register", hash_tag)]] * self.random.randint(0, 1)
        await self.run("session", *watch, ["MULTI"], self._command(hash_tag), self._command(hash_tag), ["EXEC"])

    async def push(self) -> None:
        await self.run("call", ["RPUSH", self.key("queue", HASH_TAGS[0]), self.tag()])

    async def pop(self) -> None:
        wait = self.random.choice(["0", "0", "0.3", "2.5"])
        await self.run("call", ["BLPOP", self.key("queue", HASH_TAGS[0]), self.tag() + HASH_TAGS[0], wait])

    async def read_cached(self) -> None:
        await self.run("call", ["GET", self.key("cached", HASH_TAGS[0])])

    async def write_cached(self) -> None:
        await self.run("call", ["SET", self.key("cached", HASH_TAGS[0]), self.tag()])

    async def read_expiring(self) -> None:
        await self.run("call", ["GET", self.key("expiring", HASH_TAGS[2])])

    async def write_expiring(self) -> None:
        await self.run("call", ["SET", self.key("expiring", HASH_TAGS[2]), self.tag(), "PX", str(self.random.randint(50, 400))])

    async def publish(self) -> None:
        await self.run("call", [*self.random.choice(list(self.channels().values())), self.tag()])

    async def visit(self) -> None:
        command, _ = self.random.choice(list(self.channels()))
        await self.run("visit", [command, self.tag() + self.random.choice(HASH_TAGS)])

    async def scan(self) -> None:
        """Fetches one page. After a failure, the next call repeats the cursor."""
        if self._scan is None:
            hash_tag = self.random.choice(HASH_TAGS)
            command = self.random.choice([["SCAN"], ["HSCAN", f"{hash_tag}hash"], ["SSCAN", f"{hash_tag}set"]])
            self._scan = command, "0", Scan(self.worker.name, [])
        command, cursor, scan = self._scan
        page = await self.run("call", [*command, cursor, "MATCH", "static:*", "COUNT", "25"])
        if page.has_succeeded and isinstance(page.reply, list) and len(page.reply) == 2:
            scan.operations.append(page.id)
            self._scan = command, str(page.reply[0]), scan
            if page.reply[0] == "0":
                self.worker.history.scans.append(scan)
                self._scan = None

    def channels(self) -> dict[tuple[str, str], Argv]:
        """Returns the commands that subscribe, each with the start of one that publishes there."""
        named, matched, sharded = (self.key(name, HASH_TAGS[1]) for name in ("named", "matched", "sharded"))
        return {
            ("SUBSCRIBE", named): ["PUBLISH", named],
            ("PSUBSCRIBE", f"{matched}*"): ["PUBLISH", f"{matched}1"],
            ("SSUBSCRIBE", sharded): ["SPUBLISH", sharded],
        }


Action = Callable[[Lane], Awaitable[None]]
MIXED: dict[Action, float] = {
    Lane.call: 6,
    Lane.call_with_many_slots: 1,
    Lane.pipeline: 3,
    Lane.transaction: 2,
    Lane.session: 1,
    Lane.script: 1.5,
    Lane.failing_script: 0.5,
    Lane.confirm: 1,
    Lane.call_on_node: 0.5,
    Lane.swap_large_value: 1,
}
LONE: dict[Action, float] = {
    **MIXED,
    Lane.call_in_child: 0.2,
    Lane.scan: 8,
    Lane.push: 1,
    Lane.write_cached: 5,
    Lane.write_expiring: 2,
    Lane.publish: 5,
    Lane.add_entry: 1.5,
    Lane.cause_event: 1,
}
BUSY: list[dict[Action, float]] = [
    {**MIXED, Lane.call_in_child: 0.2, Lane.visit: 4},
    {**MIXED, Lane.scan: 6},
    {Lane.read_cached: 50, Lane.write_cached: 1},
    {Lane.read_expiring: 1},
    {Lane.pop: 1},
    {Lane.read_new_entries: 1, Lane.confirm: 3},
]


class Workload:
    def __init__(self, history: History, busy: Worker, lone: Worker, seed: int, has_burst: bool) -> None:
        self.history, self.busy, self.lone = history, busy, lone
        self._has_burst = has_burst
        self._lanes = [(Lane(busy, number, seed), actions) for number, actions in enumerate(BUSY)] + [
            (Lane(lone, 0, seed), LONE)
        ]
        self._probes = [Lane(worker, len(BUSY), seed) for worker in (busy, lone)]

    async def subscribe(self) -> None:
        probe = self._probes[0]
        for command in [*probe.channels(), ("SUBSCRIBE", KEY_EVENTS)]:
            while not (await self.busy.execute(probe.number, "subscribe", [list(command)])).has_succeeded:
                await asyncio.sleep(PAUSE_SECONDS)

    async def run(self, is_over: Callable[[], bool]) -> None:
        """Runs the lanes until `is_over`, and then until the client has recovered. It never returns if the client does not."""
        async with asyncio.TaskGroup() as group:
            lanes = [group.create_task(_run_lane(lane, actions, is_over)) for lane, actions in self._lanes]
            await _repeat(lambda: asyncio.sleep(0), is_over)
            # A pop may be waiting without a deadline.
            await _repeat(self._probes[1].push, lambda: all(lane.done() for lane in lanes))
        for probe, hash_tag in itertools.product(self._probes, HASH_TAGS):
            while not (await probe.run("call", ["RPUSH", probe.key("log", hash_tag), probe.tag()])).has_succeeded:
                await asyncio.sleep(PAUSE_SECONDS)
        await _repeat(self._probes[1].cause_event, lambda: not unheard_hash_tags(self.history, self.busy.name))
        await self._publish_until_heard()
        if self._has_burst:
            await self._probes[1].burst()
            await self._publish_until_heard()

    async def _publish_until_heard(self) -> None:
        """Returns when each subscription has delivered all earlier messages."""
        probe, messages = self._probes[1], self.history.messages
        for command in probe.channels().values():
            payloads, seen = set(), len(messages)
            while payloads.isdisjoint(one.payload for one in messages[seen:]):
                seen = len(messages)
                payloads.add(payload := probe.tag())
                await probe.run("call", [*command, payload])
                await asyncio.sleep(PAUSE_SECONDS)


async def _run_lane(lane: Lane, actions: dict[Action, float], is_over: Callable[[], bool]) -> None:
    # On a slow machine, the faults of a short round may leave no time for enough operations.
    while not is_over() or lane.worker.successes < MIN_SUCCESSES:
        [action] = lane.random.choices(list(actions), list(actions.values()))
        await action(lane)
        await asyncio.sleep(lane.random.expovariate(1 / PAUSE_SECONDS))


async def _repeat(action: Callable[[], Coroutine[Any, Any, None]], is_done: Callable[[], bool]) -> None:
    while not is_done():
        await action()
        await asyncio.sleep(PAUSE_SECONDS)
