"""The installs from source, in a fresh clone of the last commit."""

import json
import os
import shutil
import subprocess

from newcomer import ROOT, VERSION, check_cluster, check_lab, pip_install, readme_example, run


def test_pip_install_has_the_library_the_servers_and_the_lab(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "my cache"))
    clone = tmp_path / "my clone"
    run("git", "clone", ROOT, clone)
    quorate = pip_install(clone / "bindings-python", tmp_path / "venv")
    check_cluster(quorate)
    if os.geteuid() == 0:
        # As in a container, the clone is another user's. That is refused only where anyone could have put it.
        os.chown(clone, 1001, -1)
        tmp_path.chmod(0o1777)
        refused = subprocess.run([quorate, "lab", "--port", "0"], capture_output=True, text=True, check=False, timeout=60)
        assert f"{clone} belongs to another user" in refused.stderr
        tmp_path.chmod(0o755)
    check_lab(quorate)
    shutil.rmtree(clone)
    check_lab(quorate, env={"PATH": "", "XDG_CACHE_HOME": str(tmp_path / "my cache")})


def test_npm_install_runs_the_example_and_excludes_the_broken_rules_feature(tmp_path):
    (tmp_path / "package.json").write_text("{}")
    run("npm", "install", f"git+{ROOT.as_uri()}", cwd=tmp_path)
    assert run("node", "--input-type=module", "-e", readme_example("js"), cwd=tmp_path) == "still here\n"
    package = tmp_path / "node_modules/quorate"
    assert json.loads((package / "package.json").read_text())["version"] == VERSION
    modules = list(package.rglob("*.wasm"))
    run("python3", ROOT / "tests/packaging/shipped.py", *modules)
    assert max(module.stat().st_size for module in modules) < 8 << 20, "Chromium would refuse to import it"
