"""Files that releases stored open with all their content.

`tests/stored` has a folder for each release, which never changes. `expected.txt` has the result of `summary` for each file.
"""

import pickle
from pathlib import Path

import pytest
from quorate import raft, revision, sentinel, sim, trace

STORED = Path(__file__).parents[1] / "stored"
EXPECTED = dict(line.split(" ", 1) for line in (STORED / "expected.txt").read_text().splitlines())


def reopened(kind, data):
    """Returns the machine of a state. It must stay the same when it is saved and opened again."""
    machine = kind.from_state(data)
    assert kind.from_state(machine.state()).state() == machine.state()
    return machine


def of_sentinel(machine):
    return f"{machine.id} {machine.current_epoch} {[master['name'] for master in machine.status()['masters']]}"


def summary(path):
    data = path.read_bytes()
    match path.name.split("-")[0], path.suffix:
        case _, ".pickle":
            node = pickle.loads(data)
            return f"{node.id} {node.current_epoch} {len(node.nodes_text().splitlines())}"
        case "raft", ".state":
            status = reopened(raft.Node, data).status()
            return f"{status.id} {status.role.value} {status.hard_state.term} {status.hard_state.commit} {status.last.index}"
        case "sentinel", ".state":
            return of_sentinel(reopened(sentinel.Sentinel, data))
        case "sentinel", ".conf":
            machine = sentinel.Sentinel(sentinel.Config(id="f" * 40, seed=1), data.decode().splitlines(), now=0)
            return f"{machine.id} {machine.current_epoch} {machine.master_address('mymaster')[0]}"
        case "revision", ".snapshot":
            store = revision.Store()
            store.restore(data)
            return store.hash_kv().hash
        case "sim", _:
            lines = data.decode().splitlines()
            world = sim.World.from_script(data.decode())
            # Only the last line, which has the hash of the saved run, may fail.
            assert {failure.line for failure in world.run().failures} <= {len(lines)}
            return f"{world.now} {world.view()['actions']}"
        case "trace", _:
            report = trace.check(data)
            return f"{report.ok} {report.events}"


@pytest.mark.parametrize("name", EXPECTED)
def test_stored_file_opens_whole(name):
    assert str(summary(STORED / name)) == EXPECTED[name]


def test_every_stored_file_is_listed():
    assert {path.relative_to(STORED).as_posix() for path in STORED.glob("*/*")} == set(EXPECTED)
