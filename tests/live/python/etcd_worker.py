"""A WSGI application and a Celery task that count under a lock. The client is in use before the server forks."""

import os
import time

from celery import Celery
from quorate.blocking import Etcd

etcd = Etcd(os.environ["ETCD_URL"]).namespace(os.environ["PREFIX"])
etcd.get("count")
celery = Celery(broker=os.environ["BROKER_URL"])
celery.conf.task_default_queue = os.environ["PREFIX"]


def count():
    with etcd.lock("lock"):
        before = etcd.get("count") or b""
        time.sleep(0.01)
        etcd.put("count", before + b"x")


def application(_, start_response):
    count()
    start_response("200 OK", [])
    return []


celery.task(count, name="count")
