"""A scan of a real cluster returns every key while slots move."""

from __future__ import annotations

import pytest
from clusters import cluster
from quorate import blocking
from quorate.cluster import tag_for_slot

FIRST, LAST = 7, 16_000


@pytest.mark.parametrize("stays_open", [False, True])
def test_keys_that_move_to_a_scanned_node_are_returned(tmp_path, stays_open):
    with cluster(tmp_path, 30_000, replicas=0) as group:
        source, target = group.owner(LAST), group.owner(FIRST)
        with blocking.connect(f"redis-cluster://127.0.0.1:{target.port}") as redis:
            keys = {f"{{{tag_for_slot(slot)}}}{number}" for slot in (FIRST, 8_000, LAST) for number in range(20)}
            redis.pipeline([["SET", key, "x"] for key in keys], transaction=False)
            cursor, found = redis.call("SCAN", 0, "COUNT", 1_000)
            assert len(found) == 20

            if stays_open:
                group.open_slot(LAST, source, target)
                assert group.migrate_some(LAST, source.address, target.address, 10) == 10
            else:
                group.move_slot(LAST, source, target)

            while cursor != "0":
                cursor, page = redis.call("SCAN", cursor, "COUNT", 1_000)
                found += page
            assert set(found) == keys
