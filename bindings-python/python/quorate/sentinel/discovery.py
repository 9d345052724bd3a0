"""Client-side discovery of a primary and its replicas through sentinels, with detection of failovers.

A `Discovery` asks all sentinels, and follows the newest configuration. It opens no connection:

1. Call `Discovery.request` for every new connection, including one that replaces a broken one, and report each event.
2. Call `Discovery.drain`, and process the outputs in order. Call `Discovery.tick` at `Discovery.next_tick_ms`.

The result, `Resolved`, is an established connection to a server that has confirmed the requested role. When another
server becomes the primary, `Invalidate` closes the connections to the old one.

>>> from quorate.resp import encode
>>> from quorate.sentinel.discovery import Config, Connect, Discovery, Resolved, Send
>>> discovery = Discovery(Config("mymaster", [("10.0.0.9", 26379)], listeners=0))
>>> discovery.request("primary", now=0)
1
>>> answers = {                                            # canned replies instead of servers
...     b"GET-MASTER-ADDR-BY-NAME": ["10.0.0.1", "6379"],
...     b"SENTINELS": [],                                  # no other sentinels
...     b"MASTER": ["config-epoch", "1"],
...     b"ROLE": ["master", 0, []],
... }
>>> while outputs := discovery.drain():
...     for output in outputs:
...         match output:
...             case Connect(link, (host, port), purpose):
...                 print(host, port, purpose)
...                 discovery.connected(link, now=0)
...             case Send(link, argv):
...                 name = next(word for word in argv if word in answers)
...                 discovery.received(link, encode(answers[name], protocol=2), now=0)
...             case Resolved(_, link, address, role):
...                 print(role, "at", address.host, address.port)
10.0.0.9 26379 ask
10.0.0.1 6379 node
primary at 10.0.0.1 6379
"""

from .._errors import (
    DiscoveryFailed,
    NodeUnreachable,
    NoReplica,
    NoSentinelAnswers,
    NoSuchMaster,
    SentinelError,
    SentinelRefused,
    SettingError,
    TimedOut,
    TooFewSentinels,
    UnknownLink,
    WrongRole,
)
from .._quorate import Discovery
from .._records.discovery import (
    Close,
    Config,
    Connect,
    Failed,
    HandedOut,
    Invalidate,
    Output,
    PrimaryChanged,
    ReadPreference,
    Resolved,
    Send,
    Stale,
    Trace,
)
from .._records.sentinel import Address

__all__ = [
    "Address",
    "Close",
    "Config",
    "Connect",
    "Discovery",
    "DiscoveryFailed",
    "Failed",
    "HandedOut",
    "Invalidate",
    "NoReplica",
    "NoSentinelAnswers",
    "NoSuchMaster",
    "NodeUnreachable",
    "Output",
    "PrimaryChanged",
    "ReadPreference",
    "Resolved",
    "Send",
    "SentinelError",
    "SentinelRefused",
    "SettingError",
    "Stale",
    "TimedOut",
    "TooFewSentinels",
    "Trace",
    "UnknownLink",
    "WrongRole",
]
