"""`quorate.trace`, on the traces of the small Raft in `examples/trace`."""

from __future__ import annotations

import importlib
import json
import pickle
import random
import subprocess
import sys
from pathlib import Path
from types import ModuleType

import pytest
import quorate
from quorate.trace import TraceError, check

EXAMPLE = Path(__file__).resolve().parents[2] / "examples" / "trace"
BUGS = {
    "forgotten-vote": ("election_safety", "double_vote", "3"),
    "old-term-commit": ("leader_completeness", "old_term_commit", "1"),
    "stale-truncation": ("leader_completeness", "truncation", "2"),
}


@pytest.fixture
def scenarios(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(EXAMPLE)
    return importlib.import_module("scenarios")


def by_node(lines: list[str]) -> dict[str, list[str]]:
    files: dict[str, list[str]] = {}
    for line in lines:
        files.setdefault(f"{json.loads(line)['node']}.jsonl", []).append(line)
    return files


def joined(files: dict[str, list[str]]) -> dict[str, str]:
    return {name: "\n".join(lines) for name, lines in files.items()}


@pytest.mark.parametrize("name", ["correct", *BUGS])
def test_a_sample_is_the_output_of_its_scenario_and_passes_without_its_bug(scenarios: ModuleType, name: str) -> None:
    scenario, bug = scenarios.SAMPLES[name]
    assert (EXAMPLE / "samples" / f"{name}.jsonl").read_text("utf-8").splitlines() == scenario(bug).lines
    assert check("\n".join(scenario(None).lines)).ok


def test_the_correct_sample_has_evidence_for_every_property() -> None:
    report = check((EXAMPLE / "samples" / "correct.jsonl").read_bytes())
    assert report
    assert (report.violations, report.nodes, report.order) == ((), ("1", "2", "3"), "lines")
    assert (report.warnings, report.gaps) == ((), ())
    assert len(report.properties) == 5
    assert all(report.properties.values())


@pytest.mark.parametrize("name", BUGS)
def test_a_bug_is_found_and_explained_in_one_file_or_several(name: str) -> None:
    lines = (EXAMPLE / "samples" / f"{name}.jsonl").read_text("utf-8").splitlines()
    for files in ({"all": lines}, by_node(lines), dict(reversed(by_node(lines).items()))):
        report = check(joined(files))
        first = report.violations[0]
        assert not report
        assert first.cause
        assert (first.property, first.cause.kind, first.cause.events[0].node) == BUGS[name]
        for event in (*first.events, *first.cause.events):
            assert files[event.file][event.line - 1] == event.text
            assert f"{event.file}:{event.line}: {event.text}" in str(report)


def test_correct_trace_passes_when_split_truncated_or_reordered(scenarios: ModuleType) -> None:
    checks = 0
    for seed in range(60):
        rng = random.Random(seed)
        lines = scenarios.random_faults(None, seed, 1_500, rng.choice([3, 5])).lines
        files = list(by_node(lines).items())
        rng.shuffle(files)
        concatenated = {"all": [line for _, own in files for line in own]}
        excerpts = {name: own[slice(*sorted(rng.sample(range(len(own)), 2)))] for name, own in files}
        rotated = {f"{name}.{at}": own[at : at + 50] for name, own in files for at in range(0, len(own), 50)}
        for variant in ({"all": lines}, dict(files), concatenated, excerpts, dict(reversed(rotated.items()))):
            report = check(joined(variant))
            assert report.ok, f"seed {seed}: {report}"
            assert not report.warnings, f"seed {seed}: {report}"
            checks += report.properties["leader_completeness"]
    assert checks > 1_000


# Random faults do not produce the schedule of Figure 8, so only its scenario reveals the third bug.
@pytest.mark.parametrize("bug", ["forgotten-vote", "stale-truncation"])
def test_random_faults_reveal_a_bug(scenarios: ModuleType, bug: str) -> None:
    assert not all(check("\n".join(scenarios.random_faults(bug, seed, 3_000).lines)) for seed in range(500))


def test_a_bad_line_is_named() -> None:
    with pytest.raises(TraceError, match=r'^b:2: "index" must be') as raised:
        check({"a": "", "b": b'output\n{"raft": "commit", "node": 1}\n'})
    error = pickle.loads(pickle.dumps(raised.value))
    assert isinstance(error, quorate.Error)
    assert (error.code, error.file, error.line) == ("invalid_trace", "b", 2)


def test_check_refuses_a_path_instead_of_content() -> None:
    with pytest.raises(TraceError) as raised:
        check("trace.jsonl")
    assert (raised.value.code, raised.value.file, raised.value.line) == ("empty_trace", None, None)
    with pytest.raises(TypeError, match="content as str or bytes"):
        check(Path("trace.jsonl"))  # type: ignore[arg-type]


def test_the_module_checks_files_and_exits_with_the_verdict(tmp_path):
    for node in (1, 2):
        (tmp_path / f"{node}").write_text(f'{{"raft": "state", "node": {node}, "term": 2, "role": "leader"}}')
    for files, code, text in [(["1"], 0, "passed"), (["1", "2"], 1, "both became leader"), (["3"], 2, "'3'")]:
        run = subprocess.run(
            [sys.executable, "-m", "quorate.trace", *files], cwd=tmp_path, capture_output=True, text=True, check=False
        )
        assert run.returncode == code
        assert text in run.stdout + run.stderr
        assert "Warning" not in run.stderr


def test_a_warning_leaves_the_report_ok_and_is_pickled():
    report = check("\n".join(json.dumps({"raft": "commit", "node": 1, "index": index}) for index in (2, 1)))
    (warning,) = report.warnings
    assert (report.ok, warning.kind, warning.events[-1].line) == (True, "commit_went_back", 2)
    assert "no_leader" in report.gaps
    assert pickle.loads(pickle.dumps(report)) == report
    old = object.__new__(type(report))
    old.__setstate__([True, (), {}, 2, 0, ("1",), "lines", "text"])
    assert (old.text, old.warnings, old.gaps) == ("text", (), ())


@pytest.mark.parametrize(
    ("arguments", "code", "text"),
    [
        (["correct.jsonl", "--strict"], 0, "Log Matching: passed"),
        (["forgotten-vote.jsonl"], 1, "Likely cause: Node 3 voted for two"),
        (["-"], 0, "Warning: Node 1 lowered"),
        (["-", "--strict", "--json"], 1, '"commit_went_back"'),
        (["absent.jsonl"], 2, "cannot read absent.jsonl"),
        (["../scenarios.py"], 2, "no events"),
    ],
)
def test_the_command_prints_the_verdict_and_exits_with_it(arguments, code, text):
    lines = "\n".join(json.dumps({"raft": "commit", "node": 1, "index": index}) for index in (2, 1))
    command = [Path(sys.executable).with_name("quorate"), "check", *arguments]
    run = subprocess.run(command, cwd=EXAMPLE / "samples", input=lines, capture_output=True, text=True, check=False)
    assert run.returncode == code
    assert text in run.stdout + run.stderr


def test_an_event_with_an_escaped_byte_is_refused():
    text = b'caf\xe9\n{"raft":"crash","node":"n\xe9"}\n'.decode("utf-8", "surrogateescape")
    with pytest.raises(ValueError, match=":2: the event is not valid text"):
        check(text)
