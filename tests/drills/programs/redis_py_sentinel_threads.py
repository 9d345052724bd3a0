"""Pushes jobs to a list and takes them in other threads, which all share one Sentinel client of redis-py."""

import os
import threading
import time

from redis.sentinel import Sentinel
from workload import Inbox, addresses, run

# The bug is a race between threads. With fewer, the bad version often recovers by chance.
CONSUMERS = 20
sentinel = Sentinel(addresses("QUORATE_SENTINELS"), socket_timeout=2, socket_connect_timeout=1)
client = sentinel.master_for(os.environ["QUORATE_MASTER_NAME"])
inbox = Inbox()


def consume():
    while True:
        try:
            if job := client.blpop("jobs", timeout=1):
                inbox.add(job[1])
        except Exception:
            time.sleep(1)


def send(number):
    client.rpush("jobs", number)
    inbox.expect(number)


for _ in range(CONSUMERS):
    threading.Thread(target=consume).start()
run(send)
