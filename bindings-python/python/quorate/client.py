"""A client of Redis or Valkey without IO: handshakes, pipelining, deadlines and recovery from lost connections.

`quorate.aio` drives a `Client` with asyncio. Use this module to drive one with any other kind of sockets.
"""

from ._credentials import Credentials
from ._errors import ClientError
from ._quorate import RedisClient as Client
from ._quorate import command_name, script_hash
from ._records.client import (
    ClientOutput,
    Close,
    Connect,
    ConnectOptions,
    CredentialsNeeded,
    Done,
    Ended,
    Event,
    EventKind,
    EventLevel,
    Failed,
    Interrupted,
    Invalidated,
    Message,
    Monitored,
    Nodes,
    Send,
    Stats,
)

__all__ = [
    "Client",
    "ClientError",
    "ClientOutput",
    "Close",
    "Connect",
    "ConnectOptions",
    "Credentials",
    "CredentialsNeeded",
    "Done",
    "Ended",
    "Event",
    "EventKind",
    "EventLevel",
    "Failed",
    "Interrupted",
    "Invalidated",
    "Message",
    "Monitored",
    "Nodes",
    "Send",
    "Stats",
    "command_name",
    "script_hash",
]
