"""Every example of the manual runs as it is printed, in an empty folder, and every link leads somewhere.

A `text` block right after an example is what it prints. `localhost:6379` becomes a simulated Redis, and
`localhost:2379` a simulated etcd.
"""

import os
import re
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest
from quorate.sim import World
from quorate.testing import Servers

ROOT = Path(__file__).resolve().parents[2]
DIST = Path(os.environ.get("QUORATE_DIST", ROOT / "dist"))
MANUAL = sorted(page for page in ROOT.glob("docs/**/*.md") if "node_modules" not in page.parts)
PAGES = [*sorted(ROOT.glob("*.md")), *MANUAL]
EXAMPLES = [
    pytest.param(*example, id=f"{page.relative_to(ROOT).with_suffix('')}-{example[0]}")
    for page in PAGES
    for example in re.findall(r"(?ms)^```(python|js|c)\n(.*?)^```\n(?:\n```text\n(.*?)^```)?", page.read_text("utf-8"))
]


def commands(language, code):
    if language == "js":
        return "example.mjs", [["node", "example.mjs"]]
    if language == "c":
        assert "assert(" not in code, "a release build would leave it out"
        library = [f"-I{DIST}/c/include", f"-L{DIST}/c/lib", f"-Wl,-rpath,{DIST}/c/lib", "-lquorate"]
        return "example.c", [["cc", "-std=c99", "-Wall", "-Wextra", "-pedantic", "-Werror", "example.c", *library], ["./a.out"]]
    if code.startswith(">>>"):
        return "example.txt", [[sys.executable, "-m", "doctest", "example.txt"]]
    if "def test_" in code:
        return "example.py", [[sys.executable, "-m", "pytest", "example.py"]]
    # Where it can, it has the wheel and nothing else.
    needs_others = "import redis" in code or "telemetry" in code
    python = sys.executable if needs_others else os.environ.get("QUORATE_BARE_PYTHON", sys.executable)
    return "example.py", [[python, "example.py"]]


@pytest.mark.parametrize(("language", "code", "prints"), EXAMPLES)
def test_example(language, code, prints, tmp_path, monkeypatch):
    assert not re.search(r"localhost(?!:[26]379)", code), "it would reach a server that is not the test's"
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    (tmp_path / "node_modules").mkdir()
    for folder, package in (("tests", "quorate"), *(("bindings-js", name) for name in ("ioredis", "bullmq", "@opentelemetry"))):
        (tmp_path / "node_modules" / package).symlink_to(ROOT / folder / "node_modules" / package)
    name, lines = commands(language, code)
    with ExitStack() as stack:
        for address, system in ("localhost:2379", "etcd"), ("localhost:6379", "redis"):
            if address in code:
                server = stack.enter_context(Servers(system, real_time=system == "etcd"))
                code = code.replace(address, f"127.0.0.1:{server.port}")
        (tmp_path / name).write_text(code, "utf-8")
        for line in lines:
            ran = subprocess.run(line, cwd=tmp_path, capture_output=True, text=True, timeout=120, check=False)
            assert ran.returncode == 0, ran.stdout + ran.stderr
    assert ran.stdout == prints or not prints


def test_the_readme_has_an_example_with_output_in_each_language():
    checked = {example.values[0] for example in EXAMPLES if example.id == f"README-{example.values[0]}" and example.values[2]}
    assert checked == {"python", "js", "c"}


@pytest.mark.parametrize(
    "page",
    [*PAGES, *ROOT.glob("*/README.md"), *ROOT.glob("tests/corpus/**/README.md")],
    ids=lambda page: str(page.relative_to(ROOT)),
)
def test_links(page):
    prose = re.sub(r"(?ms)^```.*?^```", "", page.read_text("utf-8"))
    for path, anchor in re.findall(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)", prose):
        target = page.parent / path if path else page
        assert target.exists(), path
        if anchor:
            headings = re.findall(r"(?m)^#+ (.*)", target.read_text("utf-8"))
            assert anchor in [re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings], path
    for kind, name in re.findall(r"#tour=(\w+)/([\w-]+)", prose):
        assert (ROOT / f"tests/corpus/{kind}/scenarios/{name}.txt").exists()


def test_every_page_is_listed_and_its_rust_is_a_doctest():
    contents = (ROOT / "docs/SUMMARY.md").read_text("utf-8")
    doctests = "".join((ROOT / crate / "src/lib.rs").read_text("utf-8") for crate in ("xtask/whole", "tests/live/rust"))
    for page in MANUAL:
        path = page.relative_to(ROOT / "docs").as_posix()
        assert f"({path})" in contents or path == "SUMMARY.md"
        assert (f"docs/{path}" in doctests) == ("```rust" in page.read_text("utf-8")), path


def test_the_tour_for_teachers_runs():
    [script] = re.findall(r"(?s)```scenario\n(.*?)```", (ROOT / "docs/teaching/README.md").read_text("utf-8"))
    assert World.from_script(script).run().ok


def test_the_testing_guide_shows_the_drill_examples():
    programs = re.findall(r"(?s)```py\n(import .*?)```", (ROOT / "docs/testing/README.md").read_text("utf-8"))
    for program, name in zip(programs, ["app.py", "orders.py"], strict=True):
        assert program in (ROOT / "examples/drill" / name).read_text("utf-8")
