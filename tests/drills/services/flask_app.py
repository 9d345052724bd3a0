"""A page that counts its visits."""

import os

from flask import Flask
from redis import Redis

app = Flask(__name__)
redis = Redis.from_url(os.environ["REDIS_URL"])


@app.get("/")
def visit():
    return {"visits": redis.incr("visits")}
