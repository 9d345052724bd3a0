"""A page that counts its visits in a Redis Cluster."""

import os

from flask import Flask
from redis import RedisCluster

app = Flask(__name__)
redis = RedisCluster.from_url(os.environ["REDIS_URL"])


@app.get("/")
def visit():
    return {"visits": redis.incr("visits")}
