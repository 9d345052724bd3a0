"""The classes in stored pickles of cluster plans. Nothing creates or runs them; `quorate.cluster.operation` moves slots."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .._lazy import keep_first_copy
from .._pickles import own_classes, publish
from .address import Address

__all__ = ["AwaitAgreement", "AwaitEpochs", "AwaitMigration", "Command", "MigrateKeys", "MigrateKeysInDatabases", "NodeSlots"]


@dataclass(frozen=True, slots=True)
class Command:
    node: Address
    argv: Sequence[bytes]


@dataclass(frozen=True, slots=True)
class MigrateKeys:
    slot: int
    from_: Address
    to: Address


@dataclass(frozen=True, slots=True)
class AwaitAgreement:
    nodes: Sequence[Address]


@dataclass(frozen=True, slots=True)
class AwaitEpochs:
    nodes: Sequence[Address]


@dataclass(frozen=True, slots=True)
class MigrateKeysInDatabases:
    slot: int
    databases: int
    from_: Address
    to: Address


@dataclass(frozen=True, slots=True)
class AwaitMigration:
    node: Address
    argv: Sequence[bytes]


@dataclass(frozen=True, slots=True)
class NodeSlots:
    address: Address
    name: str
    owned: Sequence[int]
    migrating: Sequence[tuple[int, str]]
    importing: Sequence[tuple[int, str]]
    keys: Sequence[tuple[int, int]]


publish("quorate.cluster.planning", own_classes(globals()))

keep_first_copy(__name__)
