"""Reads stay in the zone of whoever reads, where Valkey's servers say which zones they are in."""

from __future__ import annotations

from pathlib import Path

import pytest
from clusters import Member, cluster
from quorate import blocking
from quorate.cluster import tag_for_slot

READS = 50


def served(member: Member) -> int:
    """How many `GET`s a member took."""
    for line in member.tell("INFO", "commandstats").splitlines():
        if line.startswith("cmdstat_get:"):
            return int(line.split("calls=")[1].split(",")[0])
    return 0


@pytest.mark.server("Valkey")
def test_reads_stay_in_their_zone(tmp_path: Path) -> None:
    with cluster(tmp_path) as group:
        near = group.owner(0)  # Of nodes whose zones nobody knows, the replica would be asked.
        for member in group.members:
            member.tell("CONFIG", "SET", "availability-zone", "north" if member is near else "south")
        key = f"{{{tag_for_slot(0)}}}"
        addresses = ",".join(str(member.address) for member in group.members)
        with blocking.connect(f"redis-cluster://{addresses}?reads=zone:north") as client:
            before = served(near)
            for _ in range(READS):
                client.call("GET", key)
            # A few may go out before all nodes have said where they are.
            assert served(near) - before > READS / 2
