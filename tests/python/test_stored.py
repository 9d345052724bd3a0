"""Files that releases stored open as they did then.

`tests/stored` has a folder for each release. `expected.txt` has the result of `summary` under that release.
Never change either.
"""

import pickle
from pathlib import Path

import pytest
from quorate import raft, revision, sentinel, sim, trace

STORED = Path(__file__).parents[1] / "stored"
EXPECTED = dict(line.split(" ", 1) for line in (STORED / "expected.txt").read_text().splitlines())


def summary(path):
    data = path.read_bytes()
    match path.name.split("-")[0], path.suffix:
        case _, ".pickle":
            return pickle.loads(data).state_hash()
        case "raft", ".state":
            return raft.Node.from_state(data).state_hash()
        case "sentinel", ".state":
            return sentinel.Sentinel.from_state(data).state_hash()
        case "sentinel", ".conf":
            machine = sentinel.Sentinel(sentinel.Config(id="f" * 40, seed=1), data.decode().splitlines(), now=0)
            return f"{machine.id} {machine.current_epoch} {machine.master_address('mymaster')[0]}"
        case "revision", ".snapshot":
            store = revision.Store()
            store.restore(data)
            return store.hash_kv().hash
        case "sim", _:
            world = sim.World.from_script(data.decode())
            assert world.run().ok
            return world.state_hash()
        case "trace", _:
            report = trace.check(data)
            return f"{report.ok} {report.events}"


@pytest.mark.parametrize("name", EXPECTED)
def test_stored_file_opens_unchanged(name):
    assert str(summary(STORED / name)) == EXPECTED[name]


def test_every_stored_file_is_listed():
    assert {path.relative_to(STORED).as_posix() for path in STORED.glob("*/*")} == set(EXPECTED)
