"""One Celery task. Celery reads `CELERY_BROKER_URL` and `CELERY_RESULT_BACKEND` from the environment."""

from celery import Celery

app = Celery("celery_app")


@app.task
def add(left, right):
    return left + right
