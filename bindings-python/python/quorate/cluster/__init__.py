"""Redis Cluster: hash slots, slot maps and client-side routing.

A cluster has 16,384 slots. A key's slot is derived from the CRC16 of the key, or of its hash tag: the text between the
first ``{`` and the next ``}``, if that is not empty. Keys with the same tag share a slot, so one command may access
them all.

>>> from quorate.cluster import group_by_slot, hash_tag, key_slot, key_slots, tag_for_slot
>>> key_slot("user:1000")
1649
>>> hash_tag("{user:1000}.following")
b'user:1000'
>>> key_slots(["user:1000", "{user:1000}.following", b"\\xff"])
[1649, 1649, 7920]
>>> group_by_slot(["foo", "{user:1000}.a", "{user:1000}.b"])
{1649: [1, 2], 12182: [0]}
>>> key_slot("{" + tag_for_slot(42) + "}any")
42

Keys are any object with a buffer, or `str`, which is hashed as its UTF-8.

A `SlotMap` parses a node's report of which nodes serve which slots, and `Redirect` parses errors such as ``MOVED``.
`keys_of` finds the keys of a command without a server, `plan` chooses its nodes, and `merge` combines their replies.

A `Router` is a cluster client without the sockets: it follows redirects, retries, waits out failovers and refreshes its
slot map. `ShardSubscriptions` does the same for sharded pub/sub. `quorate.aio` is built on them, and adds the sockets.
"""

from typing import TYPE_CHECKING

from .._errors import (
    ClusterError,
    KeysError,
    MergeError,
    NoPlurality,
    PlanError,
    RouteError,
    TooManyRetries,
    TopologyError,
    UnknownOutcome,
    UnknownSlot,
)
from .._lazy import on_first_use
from .._quorate import (
    SLOTS,
    Part,
    Plan,
    ReadRouter,
    Router,
    ShardSubscriptions,
    SlotMap,
    command_info,
    decide,
    group_by_slot,
    hash_tag,
    key_slot,
    key_slots,
    keys_of,
    merge,
    plan,
    tag_for_slot,
)
from .._records.address import Address
from .._records.cluster import (
    AddressChanged,
    Asked,
    Change,
    Changed,
    Close,
    ClusterNode,
    CommandInfo,
    Coverage,
    Decision,
    Done,
    Failed,
    HealthChanged,
    Interrupted,
    KeyPosition,
    Merged,
    Message,
    NodeJoined,
    NodeLeft,
    OpenSlot,
    PartFailure,
    ReadPolicy,
    Reconnect,
    Redirect,
    Refresh,
    Resubscribed,
    RoleChanged,
    RouterConfig,
    RouterOutput,
    Send,
    Shard,
    SlotRange,
    SlotsChanged,
    SlotServing,
    Subscribe,
    SubscriptionOutput,
    Unsubscribe,
)

if TYPE_CHECKING:
    from . import node, planning
else:
    __getattr__, __dir__ = on_first_use(globals(), submodules=["node", "planning"])

__all__ = [
    "SLOTS",
    "Address",
    "AddressChanged",
    "Asked",
    "Change",
    "Changed",
    "Close",
    "ClusterError",
    "ClusterNode",
    "CommandInfo",
    "Coverage",
    "Decision",
    "Done",
    "Failed",
    "HealthChanged",
    "Interrupted",
    "KeyPosition",
    "KeysError",
    "MergeError",
    "Merged",
    "Message",
    "NoPlurality",
    "NodeJoined",
    "NodeLeft",
    "OpenSlot",
    "Part",
    "PartFailure",
    "Plan",
    "PlanError",
    "ReadPolicy",
    "ReadRouter",
    "Reconnect",
    "Redirect",
    "Refresh",
    "Resubscribed",
    "RoleChanged",
    "RouteError",
    "Router",
    "RouterConfig",
    "RouterOutput",
    "Send",
    "Shard",
    "ShardSubscriptions",
    "SlotMap",
    "SlotRange",
    "SlotServing",
    "SlotsChanged",
    "Subscribe",
    "SubscriptionOutput",
    "TooManyRetries",
    "TopologyError",
    "UnknownOutcome",
    "UnknownSlot",
    "Unsubscribe",
    "command_info",
    "decide",
    "group_by_slot",
    "hash_tag",
    "key_slot",
    "key_slots",
    "keys_of",
    "merge",
    "node",
    "plan",
    "planning",
    "tag_for_slot",
]
