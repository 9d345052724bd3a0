"""A coredis cluster client that subscribes to a channel, and another that publishes."""

import asyncio

from coredis import RedisCluster
from workload import Inbox, addresses, run

inbox = Inbox()


def connect():
    nodes = [{"host": host, "port": port} for host, port in addresses()]
    return RedisCluster(startup_nodes=nodes, connect_timeout=1, stream_timeout=2)


async def main():
    loop, publisher, subscriber = asyncio.get_running_loop(), connect(), connect().pubsub(ignore_subscribe_messages=True)

    def publish(number):
        asyncio.run_coroutine_threadsafe(publisher.publish("news", number), loop).result()
        inbox.expect(number)

    await subscriber.subscribe("news")
    loop.run_in_executor(None, run, publish)
    while True:
        try:
            # A timeout here would cancel a slow reconnection, after which coredis never subscribes again.
            if message := await subscriber.get_message():
                inbox.add(message["data"])
        except Exception:
            await asyncio.sleep(0.2)


asyncio.run(main())
