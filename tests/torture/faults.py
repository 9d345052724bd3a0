"""The faults of servers and of the network. The runtimes' interrupts are part of the workload."""

from __future__ import annotations

import asyncio
import contextlib
import signal
from asyncio import sleep, to_thread
from collections.abc import Callable, Iterator
from random import Random
from time import monotonic
from typing import Any

from deployments import Cluster, Node, Single, port
from history import HASH_TAGS, PASSWORD_PREFIX, Fault, History
from proxy import Link
from worker import LOGIN_LANE, Worker

NETWORK_PAUSE_SECONDS = 4.0
"""The mean pause between two faults of one worker's connections."""
LONG_STOP_SECONDS = 5.0
"""Long enough to show that a blocked command notices a stopped server."""
LONG_OUTAGE_SECONDS = 9.0
"""Long enough to show that a command without a deadline stops waiting for a connection."""

NETWORK_FAULTS: dict[str, Callable[[Link, Random], None]] = {
    "cut": lambda link, _: link.cut(),
    "cut request": lambda link, random: link.cut_request(random.randrange(400)),
    "cut reply": lambda link, random: link.cut_reply(random.randrange(60)),
    "half-open": lambda link, _: link.go_half_open(),
    "lost replies": lambda link, _: link.drop_replies(),
    "late replies": lambda link, random: link.delay_replies(random.uniform(0.1, 2.5)),
}


async def disturb_network(worker: Worker, seed: int) -> None:
    """Hits all or half of a worker's connections now and then, until it is cancelled."""
    schedule, random = Random(f"{seed} {worker.name} network"), Random(f"{seed} {worker.name} links")
    while True:
        await sleep(schedule.uniform(0, 2 * NETWORK_PAUSE_SECONDS))
        kind, links = schedule.choice(list(NETWORK_FAULTS)), worker.proxy.links
        if links:
            worker.history.faults.append(Fault(kind, monotonic(), monotonic(), worker=worker.name))
        for link in random.sample(links, schedule.choice([len(links), (len(links) + 1) // 2])):
            NETWORK_FAULTS[kind](link, random)


class ServerFaults:
    """Injects one fault at a time, and lets the deployment recover in between. So no fault loses the scans' elements."""

    def __init__(self, history: History, deployment: Single, workers: list[Worker], seed: int) -> None:
        self.history, self.deployment, self.workers = history, deployment, workers
        self.random = Random(f"{seed} servers")
        self._password = 0

    async def run(self, seconds: float) -> None:
        """Injects faults for about `seconds`. Every kind comes once, in random order, before any comes again."""
        kinds = [self.kill, self.stop, self.rotate_password, self.expire_password]
        kinds += (
            [self.demote]
            if self.deployment.name == "single"
            else [self.fail_over, self.kill_other, self.restart_replica, self.stop_replicas]
        )
        if isinstance(self.deployment, Cluster):
            kinds += [self.move_slot] * 2
        deadline = monotonic() + seconds
        while True:
            for inject in self.random.sample(kinds, len(kinds)):
                await sleep(self.random.uniform(0.5, 2))
                await inject()
                await to_thread(self.deployment.wait_until_healthy)
                if monotonic() > deadline:
                    return

    async def kill(self) -> None:
        fails_over = self.random.random() < 0.7
        is_long = not fails_over and self.random.random() < 0.5
        await self._kill(await self._primary(), fails_over, LONG_OUTAGE_SECONDS if is_long else None)

    async def kill_other(self) -> None:
        """Kills any node: mostly a replica or a sentinel."""
        await self._kill(self.random.choice(self.deployment.nodes), fails_over=False)

    async def restart_replica(self) -> None:
        for replica in (await to_thread(self.deployment.replicas, await self._primary()))[:1]:
            await self._kill(replica, fails_over=False)

    async def stop_replicas(self) -> None:
        """No replica gets the primary's writes meanwhile."""
        primary = await self._primary()
        is_cluster = isinstance(self.deployment, Cluster)
        others = [node for node in self.deployment.servers() if node is not primary]
        replicas = await to_thread(self.deployment.replicas, primary) if is_cluster else others
        for replica in replicas:
            replica.send_signal(signal.SIGSTOP)
        with self._record("replicas stopped", server=primary.port):
            await sleep(self.random.uniform(0.5, 2.5))
        for replica in replicas:
            replica.send_signal(signal.SIGCONT)

    async def stop(self) -> None:
        node = await self._primary()
        seconds, fails_over = self.random.choice([0.5, 1.5, LONG_STOP_SECONDS, LONG_STOP_SECONDS]), self.random.random() < 0.5
        node.send_signal(signal.SIGSTOP)
        with self._record("stop", server=node.port):
            await sleep(seconds / 2)
            if fails_over:
                await to_thread(self.deployment.fail_over, node)
            await sleep(seconds / 2)
        node.send_signal(signal.SIGCONT)

    async def fail_over(self) -> None:
        node = await self._primary()
        with self._record("failover", server=node.port):
            await to_thread(self.deployment.fail_over, node)

    async def demote(self) -> None:
        """Makes the server a replica and a master in quick turns, so that it rejects a write and accepts the next attempt."""
        node = await self._primary()
        with self._record("demotion", server=node.port):
            for _ in range(20):
                for master in ("127.0.0.1", port("absent master")), ("NO", "ONE"):
                    await to_thread(node.tell, "REPLICAOF", *master)
                    await sleep(self.random.uniform(0, 0.05))

    async def move_slot(self) -> None:
        cluster, hash_tag = self.deployment, self.random.choice(HASH_TAGS)
        assert isinstance(cluster, Cluster)
        source = await to_thread(cluster.primary, hash_tag)
        target = self.random.choice([node for node in await to_thread(cluster.primaries) if node is not source])
        with self._record("slot move", server=source.port, hash_tag=hash_tag):
            steps, pause = cluster.move_slot(hash_tag, source, target), self.random.uniform(0, 0.4)
            while await to_thread(next, steps, False):
                await sleep(pause)

    async def rotate_password(self) -> None:
        """Logs in with a new password before the old one expires."""
        with self._record("password rotation"):
            self._password += 1
            await self._allow(self._password - 1, self._password)
            await self._log_in()
            await self._allow(self._password)

    async def expire_password(self) -> None:
        """Closes the connections, whose password has expired, some time before the new one is given."""
        with self._record("password expiry"):
            self._password += 1
            await self._allow(self._password)
            for link in [link for worker in self.workers for link in worker.proxy.links if not link.record.is_sentinel]:
                link.cut()
            await sleep(self.random.uniform(0.3, 1.5))
            await self._log_in()

    async def _kill(self, node: Node, fails_over: bool, seconds: float | None = None) -> None:
        refuses, seconds = self.random.random() < 0.7, seconds or self.random.uniform(0.1, 2.5)
        if not node.is_sentinel:
            await to_thread(node.tell, "SAVE")
        with self._record("kill", server=node.port):
            await to_thread(node.kill)
            for worker in self.workers if refuses else []:
                worker.proxy.refuse(node.port)
            await sleep(seconds / 2)
            if fails_over:
                await to_thread(self.deployment.fail_over, node)
            await sleep(seconds / 2)
            for worker in self.workers:
                await worker.proxy.listen(node.port)
            await to_thread(node.start)

    async def _primary(self) -> Node:
        """Returns a primary: most often the one where pops block."""
        return await to_thread(self.deployment.primary, self.random.choice([HASH_TAGS[0], *HASH_TAGS]))

    async def _allow(self, *serials: int) -> None:
        passwords = [f"{PASSWORD_PREFIX}{serial}" for serial in serials]
        await to_thread(self.deployment.set_passwords, [worker.name for worker in self.workers], passwords)

    async def _log_in(self) -> None:
        command = [f"{PASSWORD_PREFIX}{self._password}"]
        logins = [asyncio.create_task(worker.execute(LOGIN_LANE, "login", [command])) for worker in self.workers]
        # A worker that hangs is the checker's to report.
        await asyncio.wait(logins, timeout=60)

    @contextlib.contextmanager
    def _record(self, kind: str, **details: Any) -> Iterator[None]:
        fault = Fault(kind, monotonic(), **details)
        self.history.faults.append(fault)
        yield
        fault.end = monotonic()
