"""Two real clusters get the same random damage. redis-cli repairs and rebalances one, and our plans the other.

`QUORATE_PLAN_SEEDS` says how many pairs there are.
"""

import contextlib
import os
import random
import subprocess
from collections import Counter

import pytest
from clusters import Driver, cluster, run_plan
from quorate.cluster import SLOTS, Address, key_slot, planning, tag_for_slot
from quorate.resp import ReplyError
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
        steps, done = group.steps_of(slot, target, databases=1), dice.choice([1, 2, 2, 2, 4])
        group.run(steps[:done])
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


def fix(group):
    """Returns whether the plan was refused."""
    with contextlib.closing(Driver()) as driver:
        try:
            run_plan.fix(driver, entry_of(group))
        except planning.PlanningError as error:
            if error.code != "primary_unreachable":
                raise
            return True
    return False


def fix_until_sound(group):
    def fixes():
        # A node that has just started, or lacks an owner for a slot, takes no MIGRATE yet.
        with contextlib.suppress(ReplyError):
            fix(group)
        return is_sound(group)

    eventually("the cluster is repaired", fixes)


class KillingDriver(Driver):
    """Kills a node after some steps."""

    def __init__(self, victim, steps):
        super().__init__()
        self.victim, self.steps_left = victim, steps

    def run_step(self, step):
        if self.steps_left == 0:
            self.victim.save_and_kill()
        self.steps_left -= 1
        super().run_step(step)


def readable(group):
    """Returns the keys that a client finds, following redirects."""
    found = set()
    with contextlib.closing(Driver()) as driver:
        for key in KEYS:
            node, asking = group.members[0].address, []
            for _ in range(4):
                reply = driver.pipeline(node, [*asking, ["GET", key]])[-1]
                if not isinstance(reply, ReplyError) or reply.code not in ("MOVED", "ASK"):
                    break
                node, asking = run_plan.parse_address(str(reply).split()[-1]), [["ASKING"]] * (reply.code == "ASK")
            if reply == key.encode():
                found.add(key)
    return found


def slot_counts(group):
    counts = Counter()
    for one in group.members[0].view().ranges():
        counts[one.shard.primary.id] += len(one.slots)
    return counts


@pytest.mark.parametrize("seed", range(int(os.environ.get("QUORATE_PLAN_SEEDS", "8"))))
def test_no_key_is_lost_that_redis_cli_keeps(tmp_path, seed):
    (tmp_path / "ours").mkdir()
    (tmp_path / "theirs").mkdir()
    with cluster(tmp_path / "ours", 2_000, replicas=0) as ours, cluster(tmp_path / "theirs", 2_000, replicas=0) as theirs:
        our_victim, their_victim = damage(ours, seed), damage(theirs, seed)
        outage, their_fix = OUTAGES[seed % len(OUTAGES)], redis_cli(theirs, "fix")
        if outage == "restart":
            assert "unreachable masters is dangerous" in their_fix.stdout
            assert fix(ours)
        # redis-cli also refuses while a primary without slots is dead. We go on unless a slot was migrating to it.
        with contextlib.suppress(ReplyError):
            fix(ours)
        if our_victim:
            restart(ours, our_victim)
            restart(theirs, their_victim)
        fix_until_sound(ours)
        # redis-cli cannot repair every state. Its keys then count as far as clients find them.
        with contextlib.suppress(AssertionError):
            eventually("redis-cli has repaired", lambda: redis_cli(theirs, "fix") and is_sound(theirs), patience=15)
        kept, they_keep = readable(ours), readable(theirs)
        print(f"seed {seed}: of {len(KEYS)} keys, we keep {len(kept)} and redis-cli {len(they_keep)}")
        assert kept >= they_keep
        assert len(kept) == len(KEYS) or outage == "forget"

        # Weights near the present shares move a few hundred slots.
        dice, counts = random.Random(seed), slot_counts(ours)
        weights = {one.id: counts[one.id] + dice.randint(30, 60) * (-1) ** index for index, one in enumerate(ours.alive())}
        weights = {node: abs(weight) for node, weight in weights.items()}
        victim = dice.choice(ours.alive()[1:])
        with contextlib.closing(KillingDriver(victim, dice.randrange(100))) as driver, pytest.raises((OSError, ReplyError)):
            run_plan.rebalance(driver, entry_of(ours), weights, threshold=0.1)
        with contextlib.suppress(ReplyError):
            fix(ours)
        restart(ours, victim)
        fix_until_sound(ours)
        with contextlib.closing(Driver()) as driver:
            run_plan.rebalance(driver, entry_of(ours), weights, threshold=0.1)
        eventually("the cluster is sound", lambda: is_sound(ours))
        assert readable(ours) == kept
        counts, total = slot_counts(ours), sum(weights.values())
        assert all(abs(counts[node] - SLOTS * weight / total) < 2 + counts[node] / 1_000 for node, weight in weights.items())
