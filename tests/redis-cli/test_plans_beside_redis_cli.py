"""Two real clusters get the same random damage. redis-cli repairs and rebalances one, and our plans the other.

`QUORATE_PLAN_SEEDS` says how many pairs there are.
"""

import contextlib
import os
import random

import pytest
import step_driver
from clusters import Driver, cluster
from quorate.cluster import SLOTS, planning
from quorate.resp import ReplyError
from sentinels import eventually
from twins import KEYS, OUTAGES, damage, entry_of, is_sound, redis_cli, restart, slot_counts


def fix(group):
    """Returns whether the plan was refused."""
    with contextlib.closing(Driver()) as driver:
        try:
            step_driver.fix(driver, entry_of(group))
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
                node, asking = step_driver.parse_address(str(reply).split()[-1]), [["ASKING"]] * (reply.code == "ASK")
            if reply == key.encode():
                found.add(key)
    return found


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
            step_driver.rebalance(driver, entry_of(ours), weights, threshold=0.1)
        with contextlib.suppress(ReplyError):
            fix(ours)
        restart(ours, victim)
        fix_until_sound(ours)
        with contextlib.closing(Driver()) as driver:
            step_driver.rebalance(driver, entry_of(ours), weights, threshold=0.1)
        eventually("the cluster is sound", lambda: is_sound(ours))
        assert readable(ours) == kept
        counts, total = slot_counts(ours), sum(weights.values())
        assert all(abs(counts[node] - SLOTS * weight / total) < 2 + counts[node] / 1_000 for node, weight in weights.items())
