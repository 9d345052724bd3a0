"""Runs the commands of `test_etcd_rules.py` on the blocking or the asyncio client."""

import asyncio
import contextlib
import inspect
import os
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor

from quorate import aio, blocking
from quorate.revision import RevisionError

IS_BLOCKING = sys.argv[1] == "blocking"
threads = ThreadPoolExecutor(400)


async def call(function, *arguments):
    if inspect.iscoroutinefunction(function):
        return await function(*arguments)
    return await asyncio.get_running_loop().run_in_executor(threads, function, *arguments)


class Agent:
    def __init__(self):
        self.holders, self.kinds = {}, []

    async def connect(self, folder, tls_name, user, password, timeout_ms, *urls):
        tls = None
        if folder:
            tls = ssl.create_default_context(cafile=f"{folder}/ca.crt")
            tls.load_cert_chain(f"{folder}/client.crt", f"{folder}/client.key")
        options = {"user": user, "password": password or "", "tls_name": tls_name, "timeout": int(timeout_ms) / 1000}
        self.etcd = (blocking if IS_BLOCKING else aio).Etcd(*urls, tls=tls, **options)
        self.kinds = []
        self.etcd.add_listener(lambda event, kinds=self.kinds: kinds.append(event.kind))

    async def close(self):
        await call(self.etcd.close)

    async def login(self, password):
        await call(self.etcd.login, password)

    async def put(self, key, value):
        await call(self.etcd.put, key, value)

    async def burst(self, prefix, count):
        await asyncio.gather(*(self.put(f"{prefix}{number}", "") for number in range(int(count))))

    async def enter(self, name, manager):
        stack = contextlib.AsyncExitStack()
        if IS_BLOCKING:
            holder = await call(manager.__enter__)
            stack.push_async_callback(call, manager.__exit__, None, None, None)
        else:
            holder = await stack.enter_async_context(manager)
        self.holders[name] = holder, stack
        return holder

    async def lock(self, ttl, *names):
        locks = await asyncio.gather(*(self.enter(name, self.etcd.lock(name, ttl=int(ttl))) for name in names))
        return " ".join(str(lock.token) for lock in locks)

    async def worker(self, ttl, name):
        return (await self.enter(name, self.etcd.worker(name, ttl=int(ttl)))).number

    async def id(self, name):
        return await call(self.holders[name][0].next_id)

    async def held(self, *names):
        return sum(self.holders[name][0].is_held for name in names)

    async def release(self, name):
        await self.holders.pop(name)[1].aclose()

    async def watch(self, prefix, start):
        self.items = self.etcd.watch(prefix, prefix=True, start_revision=start and int(start))

    async def next(self):
        item = await (call(self.items.get) if IS_BLOCKING else anext(self.items))
        return " ".join(f"{event.kv.key.decode()}={event.kv.value.decode()}" for event in item.events)

    async def live(self):
        return int(self.items.is_live)

    async def events(self):
        return " ".join(self.kinds)

    async def lost(self):
        return self.etcd.stats().leases_lost

    async def answer(self, name, *words):
        try:
            result = await getattr(self, name)(*(None if word == "-" else word for word in words))
            return f"ok {'' if result is None else result}"
        except RevisionError as error:
            return f"{error.code} {getattr(error.__cause__, 'code', None) or error.compact_revision or '-'} {error}"


def in_child(agent, words):
    global threads
    if (child := os.fork()) == 0:
        threads = ThreadPoolExecutor()
        print(asyncio.run(agent.answer(*words)), flush=True)
        os._exit(0)
    os.waitpid(child, 0)


with asyncio.Runner() as runner:
    agent = Agent()
    while words := runner.run(asyncio.to_thread(sys.stdin.readline)).split():
        if words[0] == "fork":
            in_child(agent, words[1:])
        else:
            print(runner.run(agent.answer(*words)), flush=True)
