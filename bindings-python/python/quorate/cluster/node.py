"""A Redis Cluster node: gossip, failure detection, failover elections and slot ownership.

A `Node` is the cluster logic of a ``redis-server``, without the server. It speaks the cluster bus protocol with real
nodes. It opens no connection, reads no clock and keeps no file:

1. Call a method for each input, with the time in milliseconds of Unix time: `Node.tick` every 100 ms, `Node.accept`,
   `Node.connected`, `Node.received`, `Node.command` and so on.
2. Call `Node.drain` until it returns nothing, and process the outputs in order: `Connect`, `Send`, `Persist`,
   `BecomeReplicaOf`.

Outputs that follow a durable change (a vote, an epoch) are held back until `Node.persisted`, so a vote cannot be sent
too early.

>>> from quorate.cluster.node import Config, Connect, Node, Persist, Send
>>> nodes = [Node(Config(id=digit * 40, port=port, seed=1), now=1_000) for digit, port in [("a", 7000), ("b", 7001)]]
>>> nodes[0].command(["CLUSTER", "MEET", "127.0.0.1", 7001], now=1_000)
b'OK'
>>> wires = {}
>>> for now in range(1_000, 3_000, 100):
...     for node in nodes:
...         node.tick(now)
...     while outputs := [(node, output) for node in nodes for output in node.drain()]:
...         for node, output in outputs:
...             other = nodes[1 - nodes.index(node)]
...             match output:
...                 case Connect(link):
...                     inbound = other.accept("127.0.0.1", "127.0.0.1", now)
...                     wires[node, link], wires[other, inbound] = inbound, link
...                     node.connected(link, now)
...                 case Send(link, message):
...                     other.received(wires[node, link], message.encode(), now)
...                 case Persist(ticket):
...                     node.persisted(ticket)
>>> nodes[1].known_nodes == ["a" * 40, "b" * 40]
True
"""

from .._errors import BusError, NodeError
from .._quorate import BusDecoder
from .._quorate import BusMessage as Message
from .._quorate import BusNode as Node
from .._records.cluster_node import (
    BecomePrimary,
    BecomeReplicaOf,
    Close,
    Config,
    Connect,
    DeleteAllKeys,
    Gossip,
    Linked,
    ModuleMessage,
    Output,
    PauseWrites,
    Persist,
    Profile,
    Published,
    ResumeWrites,
    Send,
    SlotsLost,
    StateChanged,
    Trace,
    Unlinked,
)

__all__ = [
    "BecomePrimary",
    "BecomeReplicaOf",
    "BusDecoder",
    "BusError",
    "Close",
    "Config",
    "Connect",
    "DeleteAllKeys",
    "Gossip",
    "Linked",
    "Message",
    "ModuleMessage",
    "Node",
    "NodeError",
    "Output",
    "PauseWrites",
    "Persist",
    "Profile",
    "Published",
    "ResumeWrites",
    "Send",
    "SlotsLost",
    "StateChanged",
    "Trace",
    "Unlinked",
]
