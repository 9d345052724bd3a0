"""The worker for `quorate.aio`. Its interrupt cancels the task."""

from __future__ import annotations

import asyncio
import contextlib
import sys
from typing import Any

from protocol import Login, Request, call_on_node, outcome_of, parse, report, run_script, subscribe
from quorate import aio

login = Login()


class Worker:
    def __init__(self, redis: aio.Redis, tasks: asyncio.TaskGroup, subscriptions: contextlib.AsyncExitStack) -> None:
        self.redis, self.tasks, self.subscriptions = redis, tasks, subscriptions

    async def serve(self, request: Request) -> None:
        interrupt = asyncio.timeout(request.interrupt_seconds or None)
        try:
            async with interrupt:
                outcome = {"reply": await self.execute(request.kind, request.commands)}
        except Exception as error:
            is_cancelled = isinstance(error, TimeoutError) and interrupt.expired()
            outcome = {"interrupt": "cancel", "is_abandoned": True} if is_cancelled else outcome_of(error)
        report(id=request.id, **outcome)

    async def execute(self, kind: str, commands: list[list[str]]) -> Any:
        match kind:
            case "call":
                return await self.redis.call(*commands[0])
            case "script":
                return await run_script(self.redis, *commands[0])
            case "node":
                return await call_on_node(self.redis, *commands[0])
            case "pipeline":
                return await self.redis.pipeline(commands, transaction=False, raise_on_error=False)
            case "transaction":
                return await self.redis.transaction(commands, raise_on_error=False)
            case "session":
                async with self.redis.session() as session:
                    return [await session.call(*argv) for argv in commands][-1]
            case "subscribe":
                messages = await self.subscriptions.enter_async_context(subscribe(self.redis, *commands[0]))
                self.tasks.create_task(listen(commands[0][1], messages))
            case "visit":
                async with subscribe(self.redis, *commands[0]):
                    pass
            case "login":
                login.change(self.redis, commands[0][0])
        return None


async def listen(name: str, messages: aio.Messages[Any]) -> None:
    while True:
        try:
            async for message in messages:
                report(subscription=name, payload=message.payload, gaps=messages.interruptions + messages.missed)
                if message.payload == "burst1":
                    await asyncio.sleep(2)
            return
        except Exception as error:
            report(subscription=name, **outcome_of(error))


async def main() -> None:
    lines = asyncio.StreamReader(limit=1 << 24)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async with asyncio.TaskGroup() as tasks, contextlib.AsyncExitStack() as subscriptions, login.connect(aio) as redis:
        worker = Worker(redis, tasks, subscriptions)
        async for line in lines:
            tasks.create_task(worker.serve(parse(line.decode())))


asyncio.run(main())
