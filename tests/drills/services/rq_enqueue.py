"""Enqueues one job for `rq worker`, and fails unless its result arrives."""

import os

from redis import Redis
from rq import Queue

queue = Queue(connection=Redis.from_url(os.environ["RQ_REDIS_URL"]))
result = queue.enqueue("operator.add", 2, 3).latest_result(timeout=4)
assert result is not None, "no worker finished the job"
assert result.return_value == 5
