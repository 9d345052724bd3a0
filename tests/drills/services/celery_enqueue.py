"""Enqueues one task, and fails unless its result arrives."""

from celery_app import add

assert add.delay(2, 3).get(timeout=5) == 5
