"""Writes, publishes and subscribes through redis-py, with the settings of docs/testing/client-settings.md."""

import os
import sys
import threading
import time

import redis
from redis.cluster import ClusterNode

KEYS = ["a", "b", "c"]  # Each master of a three-shard cluster has one of them.


def addresses(variable):
    pairs = (address.rsplit(":", 1) for address in os.environ[variable].split(","))
    return [(host, int(port)) for host, port in pairs]


def connect(kind):
    if kind == "sentinel":
        return redis.Sentinel(addresses("QUORATE_SENTINELS")).master_for(os.environ["QUORATE_MASTER_NAME"])
    if kind == "cluster":
        return redis.RedisCluster(startup_nodes=[ClusterNode(*address) for address in addresses("QUORATE_ADDRESSES")])
    host, port = os.environ["QUORATE_HOST"], int(os.environ["QUORATE_PORT"])
    return redis.Redis(host, port, retry_on_error=[redis.ReadOnlyError])


def attempt(call, *arguments, **options):
    try:
        call(*arguments, **options)
    except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
        print(f"{call.__name__}: {error!r}", flush=True)
        time.sleep(0.2)


def listen(subscriber):
    while True:
        attempt(subscriber.get_message, timeout=1)


def main():
    client = connect(sys.argv[1])
    subscriber = client.pubsub()
    subscriber.subscribe("news")
    threading.Thread(target=listen, args=[subscriber], daemon=True).start()
    while True:
        for key in KEYS:
            attempt(client.set, key, time.time())
        attempt(client.publish, "news", time.time())
        time.sleep(0.2)


main()
