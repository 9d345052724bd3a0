"""Writes and watches a key with one python-etcd3 client, and watches again after an error."""

import threading
import time

import etcd3
from workload import Inbox, addresses, run

client = etcd3.client(*addresses()[0], timeout=1)
inbox = Inbox()


def watch():
    while True:
        try:
            events, _cancel = client.watch("counter")
            for event in events:
                inbox.add(event.value)
        except Exception:
            time.sleep(0.5)


def write(number):
    client.put("counter", str(number))
    inbox.expect(number)


threading.Thread(target=watch).start()
run(write)
