"""Large and deep inputs neither crash the interpreter nor take memory out of proportion."""

import subprocess
import sys

import pytest
from quorate.revision import RevisionError, Store, TxnRequest, to_json

WRITES = """
import sys
from quorate.sim import World
writes = "".join(f"ask c1 k{n}={n}\\nuntil client c1 == ok\\n" for n in range(3000))
assert World.from_script(f"{sys.argv[1]}\\nuntil converged == yes within 60s\\n{writes}").run().ok
print(int(open("/proc/self/status").read().split("VmHWM:")[1].split()[0]) >> 10)
"""


@pytest.mark.skipif(sys.platform != "linux", reason="it reads the peak memory from /proc")
@pytest.mark.parametrize("kind", ["raft", "revision"])
def test_checkpoints_do_not_multiply_a_worlds_data(kind):
    megabytes = subprocess.run([sys.executable, "-c", WRITES, kind], check=True, capture_output=True).stdout
    assert int(megabytes) < 200


def test_a_deep_or_cyclic_transaction_is_refused():
    deep = TxnRequest([], [])
    for _ in range(20_000):
        deep = TxnRequest([], [deep])
    operations = []
    operations.append(TxnRequest([], operations))
    store = Store()
    for request in (deep, operations[0]):
        for use in (store.apply, to_json, lambda request: store.txn([], [request])):
            with pytest.raises(RevisionError, match="deeper than 256") as raised:
                use(request)
            assert raised.value.code == "too_many_ops"
    assert store.txn([], [TxnRequest([], [])]).succeeded
