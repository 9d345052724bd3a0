"""Adds Quorum Lab to built wheels, for `quorate lab`: `add_lab.py SITE FOLDER`.

The module with `broken-rules` is left out, because no wheel may contain it.
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path


def add_lab(site: Path, wheel: Path) -> None:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([sys.executable, "-m", "wheel", "unpack", wheel, "--dest", folder], check=True)
        [unpacked] = Path(folder).iterdir()
        shutil.rmtree(unpacked / "quorate/_lab", ignore_errors=True)
        shutil.copytree(site, unpacked / "quorate/_lab", ignore=shutil.ignore_patterns("sim_bg-*.wasm"))
        wheel.unlink()
        subprocess.run([sys.executable, "-m", "wheel", "pack", unpacked, "--dest-dir", wheel.parent], check=True)


if __name__ == "__main__":
    for path in list(Path(sys.argv[2]).glob("quorate-*.whl")):
        add_lab(Path(sys.argv[1]), path)
