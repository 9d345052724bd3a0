"""A Dramatiq worker that is always busy, and a thread that sends it tasks."""

import time

import dramatiq
from dramatiq.brokers.redis import RedisBroker
from workload import Inbox, addresses, run

host, port = addresses()[0]
# The default middleware includes an exporter for Prometheus, which needs the `dramatiq` command.
broker = RedisBroker(host=host, port=port, socket_timeout=2, socket_connect_timeout=2, middleware=[])
dramatiq.set_broker(broker)
inbox = Inbox()


@dramatiq.actor
def record(number):
    inbox.add(number)
    time.sleep(0.2)  # The task's work.


def send(number):
    record.send(number)
    inbox.expect(number)


dramatiq.Worker(broker, worker_threads=1).start()
run(send)
