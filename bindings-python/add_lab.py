"""Adds Quorum Lab to wheels and sdists, for `quorate lab`: `add_lab.py SITE PACKAGE...`."""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path


def add_to_wheel(site: Path, wheel: Path, scratch: Path) -> None:
    subprocess.run([sys.executable, "-m", "wheel", "unpack", wheel, "--dest", scratch], check=True)
    [unpacked] = scratch.iterdir()
    copy_site(site, unpacked)
    wheel.unlink()
    subprocess.run([sys.executable, "-m", "wheel", "pack", unpacked, "--dest-dir", wheel.parent], check=True)


def add_to_sdist(site: Path, sdist: Path, scratch: Path) -> None:
    subprocess.run(["tar", "-xzf", sdist, "-C", scratch], check=True)
    [unpacked] = scratch.iterdir()
    copy_site(site, unpacked / "python")
    subprocess.run(["tar", "-czf", sdist, "-C", scratch, unpacked.name], check=True)


def copy_site(site: Path, packages: Path) -> None:
    lab = (packages / "quorate").resolve(strict=True) / "_lab"
    shutil.rmtree(lab, ignore_errors=True)
    shutil.copytree(site, lab)


if __name__ == "__main__":
    for package in map(Path, sys.argv[2:]):
        with tempfile.TemporaryDirectory() as folder:
            add = add_to_wheel if package.suffix == ".whl" else add_to_sdist
            add(Path(sys.argv[1]), package, Path(folder))
