"""A client of Redis or Valkey without IO: handshakes, pipelining, deadlines and recovery from lost connections.

`quorate.aio` drives a `Client` with asyncio. Use this module to drive one with any other kind of sockets.
"""

from ._client import (
    ClientOutput,
    Close,
    Connect,
    Done,
    Ended,
    Failed,
    Interrupted,
    Invalidated,
    Message,
    Monitored,
    Send,
)
from ._errors import ClientError
from ._quorate import RedisClient as Client

ClientError.__module__ = __name__

__all__ = [
    "Client",
    "ClientError",
    "ClientOutput",
    "Close",
    "Connect",
    "Done",
    "Ended",
    "Failed",
    "Interrupted",
    "Invalidated",
    "Message",
    "Monitored",
    "Send",
]
