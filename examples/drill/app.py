"""A web app that knows nothing of Quorate. The testing guide drills it under gunicorn."""

import os

import flask
import redis

app = flask.Flask(__name__)
client = redis.from_url(os.environ["REDIS_URL"])


@app.route("/")
def count_visit() -> str:
    return str(client.incr("visits"))
