"""Gives twin clusters the same random damage, and runs redis-cli on one."""

import random
import subprocess
from collections import Counter

from quorate.cluster import Address, key_slot, tag_for_slot
from sentinels import eventually

KEYS_PER_SLOT = 6
# A rebalance moves each primary's lowest slots first.
FILLED = [first + offset for first in (0, 5_461, 10_923) for offset in range(0, 60, 3)]
KEYS = [f"{{{tag_for_slot(slot)}}}{number}" for slot in FILLED for number in range(KEYS_PER_SLOT)]
OUTAGES = ["none", "restart", "forget", "empty primary dies"]


def entry_of(group):
    """The first node never dies. Both tools reach it by name."""
    return Address("localhost", group.members[0].port)


def redis_cli(group, command, *options):
    line = ["redis-cli", "--cluster", command, str(entry_of(group)), "--cluster-yes", *options]
    return subprocess.run(line, input="yes\n" * 9, capture_output=True, text=True, timeout=300, check=False)


def is_sound(group):
    return redis_cli(group, "check").returncode == 0 and group.is_well()


def damage(group, seed):
    """Leaves moves half done, slots dropped and a node dead. Returns the node that will come back, if there is one."""
    dice = random.Random(seed)
    primaries = list(group.members)
    empty = group.add_primary()
    if dice.random() < 0.5:
        for member in group.members:
            member.tell(
                "CONFIG", "SET", "cluster-announce-hostname", "localhost", "cluster-preferred-endpoint-type", "hostname"
            )
            member.tell("CONFIG", "REWRITE")
        eventually("all know the names", lambda: all(node.hostname for one in group.members for node in one.view().nodes))
    owners = {slot: group.owner(slot) for slot in FILLED}
    for key in KEYS:
        owners[key_slot(key)].tell("SET", key, key)
    outage = OUTAGES[seed % len(OUTAGES)]
    *opened, dropped = dice.sample(FILLED, dice.randint(2, 6))
    for slot in opened:
        source = owners[slot]
        target = dice.choice([member for member in group.members if member is not source])
        # The number of the move's steps that were done: import, migrate, move the keys, claim.
        done = dice.choice([1, 2, 2, 2, 4])
        target.tell("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        if done >= 2:
            source.tell("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
        if done == 4:
            group.migrate_some(slot, source.address, target.address, KEYS_PER_SLOT)
            target.tell("CLUSTER", "SETSLOT", slot, "NODE", target.id)
        if done == 2:
            # By name, because the twins list a slot's keys in different orders.
            keys = [key for key in KEYS if key_slot(key) == slot][: dice.randint(1, KEYS_PER_SLOT)]
            source.tell("MIGRATE", *target.address, "", 0, 60_000, "KEYS", *keys)
            if dice.random() < 0.3:
                target.tell("CLUSTER", "SETSLOT", slot, "STABLE")
    if dice.random() < 0.4:
        owners[dropped].tell("CLUSTER", "DELSLOTS", dropped)
    victim = empty if outage == "empty primary dies" else dice.choice(primaries[1:])
    if outage != "none":
        victim.save_and_kill()
    if outage == "forget":
        for member in group.alive():
            member.tell("CLUSTER", "FORGET", victim.id)
    return victim if outage in ("restart", "empty primary dies") else None


def restart(group, member):
    member.start()

    def is_linked():
        nodes = [node for one in group.alive() for node in one.view().nodes]
        return all(node.linked and node.health == "online" for node in nodes)

    eventually("all nodes are linked", is_linked)


def slot_counts(group):
    counts = Counter()
    for one in group.members[0].view().ranges():
        counts[one.shard.primary.id] += len(one.slots)
    return counts
