"""Checks that the tests' cargo calls build the core and the simulator as the wheel does: `shared_build.py "-p A -p B"...`.

If one of their dependencies gets other features, both compile once more, which takes minutes. To fix that, list the
dependency with those features in `xtask/whole` and in `bindings-python`.
The WebAssembly modules share a core in the same way, through the feature `whole-core` of `bindings-js`.
"""

import subprocess
import sys


def features(*arguments: str) -> set[tuple[str, str]]:
    """Returns each crate of a build with its features."""
    command = ["cargo", "tree", "--quiet", "--prefix=none", "--format={p}|{f}", *arguments]
    lines = subprocess.check_output(command, text=True).replace(" (*)", "").splitlines()
    return {(crate, enabled) for crate, _, enabled in (line.partition("|") for line in lines if line)}


shared = {crate for crate, _ in features("--all-features", "--edges=no-dev", "-p", "quorate-simulator", "-p", "quorate-whole")}
wheel = features("--all-features", "--edges=no-dev", "-p", "quorate-python")
different = [
    f"{packages}: {crate} has the features [{enabled}]"
    for packages in sys.argv[1:]
    # The build script of raft-rs has its own copies of crates, which the core does not use.
    for crate, enabled in sorted(
        features("--all-features", "--edges=no-build", *packages.split(), "-p", "quorate-whole") - wheel
    )
    if crate in shared and not crate.startswith("quorate-whole")
]
module = ["--target=wasm32-unknown-unknown", "--edges=no-dev", "-p", "quorate-js", "--no-default-features", "--features"]
different += [
    f"WebAssembly: only some modules give {crate} the features [{enabled}]"
    for crate, enabled in sorted(features(*module, "whole-core") - features(*module, "whole-core,default"))
    if not crate.startswith("quorate-js")
]
sys.exit("\n".join(different) or None)
