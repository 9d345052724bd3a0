"""A python-socketio server that gets events through Redis, and an emitter that sends them."""

import os

import socketio
from workload import Inbox, run

URL = os.environ["QUORATE_URL"]
inbox = Inbox()


class Manager(socketio.RedisManager):
    """Records the events that arrive from Redis, in place of a browser."""

    def _handle_emit(self, message):
        inbox.add(message["data"])


server = socketio.Server(client_manager=Manager(URL), async_mode="threading")
server.manager.initialize()  # A server does this when its first browser connects.
emitter = socketio.RedisManager(URL, write_only=True)


def emit(number):
    emitter.emit("count", number)
    inbox.expect(number)


run(emit)
