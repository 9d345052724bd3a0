"""`quorate lab` builds the Lab on first use. A script stands in for cargo; `tests/install` runs the real build."""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import pytest
import quorate as package
from test_command import PATIENCE, quorate, request, started

ROOT = Path(__file__).parents[2]
CARGO = """#!/bin/sh
echo "$$" >> "$CALLS"
echo "compiling"
eval "$MEANWHILE"
site="${CARGO_TARGET_DIR:-target}/demo/visualizer/site"
mkdir -p "$site" && cp visualizer/index.html "$site" && touch "$site/quorum-lab.js"
"""
REAL_CARGO = shutil.which("cargo")


@pytest.fixture(autouse=True)
def builds(tmp_path, monkeypatch):
    """Returns a function that lists the process ids of the builds so far."""
    (tmp_path / "cargo").write_text(CARGO)
    (tmp_path / "cargo").chmod(0o755)
    (tmp_path / "calls").touch()
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("CALLS", str(tmp_path / "calls"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "my cache"))
    monkeypatch.setenv("CARGO_TARGET_DIR", str(tmp_path / "elsewhere"))
    return lambda: (tmp_path / "calls").read_text().split()


def page(*arguments):
    with started("lab", "--port", "0", *arguments) as process:
        return request("GET", process.stdout.readline().strip())[1]


def cached(tmp_path):
    return sorted(path.name for path in tmp_path.glob("my cache/quorate/*/*"))


def test_lab_needs_no_option_and_is_built_at_most_once(builds):
    assert "<quorum-lab>" in page()
    assert "<quorum-lab>" in page()
    is_packaged = Path(package.__file__).with_name("_lab").exists()
    assert len(builds()) == (0 if is_packaged else 1)


def test_build_gets_a_whole_workspace_and_leaves_only_the_site(tmp_path, monkeypatch):
    monkeypatch.setenv("MEANWHILE", f"'{REAL_CARGO}' metadata --no-deps --format-version 1 >/dev/null || exit 1")
    assert "<quorum-lab>" in page("--source", ROOT)
    assert cached(tmp_path) == ["lock", "site"]


def test_only_a_change_to_the_page_builds_it_again(tmp_path, monkeypatch, builds):
    clone = tmp_path / "clone"
    monkeypatch.setenv("MEANWHILE", f"cp -R . '{clone}'")
    page("--source", ROOT)
    monkeypatch.delenv("MEANWHILE")
    (clone / "visualizer/node_modules").mkdir()
    (clone / "visualizer/node_modules/tool.js").touch()
    page("--source", clone)
    assert len(builds()) == 1
    (clone / "visualizer/index.html").write_text("newer")
    assert page("--source", clone) == "newer"


def test_cache_that_has_lost_its_page_is_built_again(tmp_path):
    page("--source", ROOT)
    next(tmp_path.glob("my cache/quorate/*/site/index.html")).unlink()
    assert "<quorum-lab>" in page("--source", ROOT)


def test_two_commands_share_one_build(monkeypatch, builds):
    monkeypatch.setenv("MEANWHILE", "sleep 1")
    with started("lab", "--port", "0", "--source", ROOT) as first:
        assert "<quorum-lab>" in page("--source", ROOT)
        assert first.stdout.readline().startswith("http://")
    assert len(builds()) == 1


def test_failed_build_shows_its_output_and_is_not_cached(tmp_path, monkeypatch):
    monkeypatch.setenv("MEANWHILE", "exit 1")
    ran = quorate("lab", "--port", "0", "--source", ROOT)
    assert (ran.returncode, ran.stdout, "compiling" in ran.stderr) == (2, "", True)
    assert cached(tmp_path) == ["lock"]


def test_signal_stops_the_build_and_its_children(tmp_path, monkeypatch, builds):
    monkeypatch.setenv("MEANWHILE", f"sleep {2 * PATIENCE}")
    with started("lab", "--port", "0", "--source", ROOT, stderr=subprocess.PIPE) as process:
        while not builds() and process.poll() is None:
            time.sleep(0.05)
        process.terminate()
        # A child that is left would keep the pipe open.
        process.communicate(timeout=PATIENCE)
    assert (process.returncode, cached(tmp_path)) == (128 + signal.SIGTERM, ["lock"])


def test_missing_cargo_names_its_installer(monkeypatch):
    monkeypatch.setenv("PATH", "/nowhere")
    ran = quorate("lab", "--port", "0", "--source", ROOT)
    assert (ran.returncode, "sh.rustup.rs" in ran.stderr) == (2, True)


def test_wrong_arguments_are_refused_before_the_build(tmp_path, builds):
    assert "cannot read missing.log" in quorate("lab", "--source", ROOT, "missing.log").stderr
    assert "is not a clone" in quorate("lab", "--port", "0", "--source", tmp_path).stderr
    assert builds() == []
