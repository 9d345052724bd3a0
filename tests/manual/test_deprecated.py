"""Neither the manual, nor the examples, nor the drivers use a deprecated call. Clippy and the doctests check Rust.

Each language's checker also gets a control file, in which it must find the marked calls.
"""

import re
import subprocess
import sys
import textwrap
from doctest import script_from_examples

from test_manual import DIST, EXAMPLES, ROOT


def find_uses(folder, language, control, command):
    """Returns the places that the command reports, and those that it should."""
    suffix = {"python": "py", "js": "mjs", "c": "c"}[language]
    sources = {"control": textwrap.dedent(control)}
    for number, example in enumerate(EXAMPLES):
        if example.values[0] == language:
            code = example.values[1]
            sources[re.sub(r"\W", "_", f"{example.id}{number}")] = script_from_examples(code) if code[:3] == ">>>" else code
    for name, code in sources.items():
        (folder / f"{name}.{suffix}").write_text(code, "utf-8")
    files = [*(f"{name}.{suffix}" for name in sources), *ROOT.glob(f"examples/*/*.{suffix}")]
    ran = subprocess.run([*command, *files], cwd=folder, capture_output=True, text=True, check=False)
    print(ran.stdout, ran.stderr)
    lines = enumerate(sources["control"].splitlines(), 1)
    expected = [f"control.{suffix}:{number}" for number, line in lines if line.endswith(" old")]
    return re.findall(r"([\w.-]+:\d+):.* is deprecated", ran.stdout + ran.stderr), expected


def test_python(tmp_path):
    control = """
        from quorate import raft
        from quorate.client import Client
        from quorate.cluster import SlotMap, planning
        from quorate.revision.gateway import Gateway
        planning.move_slot  # old
        planning.move_slots(SlotMap(), [])  # old
        planning.fix([], 1, maps=[])  # old
        planning.migrate  # old
        planning.create([]).steps([], [])  # old
        Client("").drain()  # old
        raft.Node(raft.Config(id=1, seed=1), raft.Stored())  # old
        Gateway.of_proxy(3)  # old
    """
    mypy = [sys.executable, "-m", "mypy", "--enable-error-code=deprecated", "--check-untyped-defs"]
    found, expected = find_uses(tmp_path, "python", control, mypy)
    assert found == expected


def test_javascript(tmp_path):
    control = """
        import { Client } from "quorate/client";
        import * as cluster from "quorate/cluster";
        import { Gateway } from "quorate/gateway";
        import { Node, ProposalDropped } from "quorate/raft";
        const node = { address: { host: "a", port: 1 }, name: "a" }, router = new cluster.Router({ seeds: [] });
        cluster.moveSlot(1, node, node); // old
        cluster.fix([], 1); // old
        cluster.fix([], 1, { maps: [] }); // old
        cluster.moveSlots(new cluster.SlotMap(), [], 1); // old
        cluster.creationSteps(cluster.createCluster([]), [], []); // old
        router.drain(); // old
        router.poll(); // old
        router.drain({ connections: true });
        new Client("").drain(); // old
        new Node({ id: 1, seed: 1 }, {}); // old
        Gateway.ofProxy(3); // old
        ProposalDropped.prototype.reason; // old
    """
    (tmp_path / "node_modules").symlink_to(ROOT / "tests/node_modules")
    drivers = [path for folder in ("client", "etcd", "testing") for path in ROOT.glob(f"bindings-js/ts/{folder}/*.ts")]
    found, expected = find_uses(tmp_path, "js", control, ["node", ROOT / "xtask/lint/deprecated.mjs", *drivers])
    assert sorted(set(found)) == sorted(expected)


def test_c(tmp_path):
    control = """
        #include <quorate.h>
        void control(void) {
            (void)quorate_cluster_move_slot; // old
            (void)quorate_cluster_reshard; // old
            (void)quorate_cluster_rebalance; // old
            (void)quorate_cluster_fix; // old
            (void)quorate_cluster_try_fix; // old
            (void)quorate_cluster_create; // old
            (void)quorate_raft_node_new; // old
            (void)quorate_revision_gateway_of_proxy; // old
        }
    """
    cc = ["cc", "-fsyntax-only", f"-I{DIST}/c/include"]
    found, expected = find_uses(tmp_path, "c", control, [*cc, "-DQUORATE_WARN_DEPRECATED"])
    assert found == expected
    subprocess.run([*cc, "-Wall", "-Werror", "control.c"], cwd=tmp_path, check=True)
