//! The scenarios of `tests/corpus/*/scenarios`. `QUORATE_BLESS=1` writes their hashes anew.

use std::fs;
use std::path::{Path, PathBuf};

use quorate_simulator::{Report, World};

fn scenarios(folder: &str) -> Vec<PathBuf> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../corpus").join(folder);
    let entries = fs::read_dir(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut files: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "txt"));
    files.sort();
    files
}

fn run(file: &Path) -> Report {
    let text = fs::read_to_string(file).expect("a scenario");
    let mut world = World::from_script(&text).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let report = world.run();
    if std::env::var_os("QUORATE_BLESS").is_none() {
        return report;
    }
    let mut lines: Vec<String> = text.lines().map(String::from).collect();
    for (line, hash) in &report.hashes {
        lines[line - 1] = format!("hash {hash:016x}");
    }
    fs::write(file, lines.join("\n") + "\n").expect("the scenario can be written");
    World::from_script(&fs::read_to_string(file).expect("a scenario"))
        .expect("a scenario")
        .run()
}

fn run_all(folder: &str) -> usize {
    let files = scenarios(folder);
    let mut failed = Vec::new();
    for file in &files {
        let report = run(file);
        let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        assert_eq!(report.hashes.len(), 1, "{name} ends with a hash");
        if !report.is_ok() {
            failed.push(format!("{name}\n{report}"));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
    files.len()
}

#[test]
fn every_raft_scenario_passes() {
    assert!(run_all("raft/scenarios") >= 19);
}

#[test]
fn every_sentinel_scenario_passes() {
    assert!(run_all("sentinel/scenarios") >= 1);
}

#[test]
fn every_cluster_scenario_passes() {
    assert!(run_all("cluster/scenarios") >= 7);
}

#[test]
fn every_etcd_scenario_passes() {
    assert!(run_all("revision/scenarios") >= 8);
}

#[test]
fn every_broken_rule_scenario_has_its_expected_outcome() {
    assert!(run_all("raft/scenarios/broken") >= 4);
    assert!(run_all("revision/scenarios/broken") >= 2);
}

#[test]
fn a_failed_expectation_is_reported_with_its_line() {
    let script =
        "raft\nnodes 3\nuntil leader != none within 2s\nexpect leader == 7\nexpect commit 1 == 99 within 50ms\n";
    let report = World::from_script(script).expect("a script").run();
    let lines: Vec<usize> = report.failures.iter().map(|failure| failure.line).collect();
    assert_eq!(lines, [4, 5]);
    assert!(
        report.failures[1].text.contains("expected commit 1 == 99, found 2"),
        "{report}"
    );
}

#[test]
fn a_script_can_be_carried_out_line_by_line() {
    let script = "raft\nnodes 3\n# prose\nat 100ms crash 1\nexpect up 1 == yes\nrun 1s";
    let mut world = World::from_script(script).expect("a script");
    assert_eq!(world.run_line(), Some(4));
    assert_eq!((world.now(), world.ask("up 1").as_deref()), (100_000, Ok("no")));
    assert_eq!(
        [world.run_line(), world.run_line(), world.run_line()],
        [Some(5), Some(6), None]
    );
    assert_eq!(world.report(), World::from_script(script).expect("a script").run());
}

#[test]
fn a_line_that_cannot_be_read_is_named() {
    for (script, line) in [
        ("raft\nnodes 3\nfly 1\n", 3),
        ("nodes 3\n", 1),
        ("\n# prose\npaxos\n", 3),
        ("# prose alone", 1),
        ("raft\nexpect leader\n", 2),
        ("raft\nexpect wings 1 == 2\n", 2),
        ("raft\ncrash 1\nnodes 4\n", 3),
        ("raft\nlatency 5\n", 2),
        ("raft\n\nexpect commit == 3\n", 3),
    ] {
        let error = World::from_script(script).err().unwrap_or_else(|| panic!("{script}"));
        assert_eq!(error.code(), "invalid_script");
        assert!(error.to_string().starts_with(&format!("line {line}: ")), "{error}");
    }
}

#[test]
fn a_script_may_have_a_bom_crlf_and_comments() {
    let clean = "raft\nseed 2\nnodes 5\nuntil leader != none\nexpect leader == 4\ncrash 4\nrun 1s\n";
    let report = World::from_script(clean).expect("a script").run();
    assert!(report.is_ok(), "{report}");
    for variant in [
        format!("\u{feff}{clean}"),
        clean.replace('\n', "\r\n"),
        clean.replace("raft", "Raft # five of them"),
        clean.replace("seed 2", "seed 2 # any"),
        clean.replace("none\n", "none # somebody leads\n"),
        clean.replace("== 4\n", "== 4 # as the seed has it\n"),
        clean.replace("crash 4\n", "crash 4 # the leader\n"),
    ] {
        assert_eq!(
            World::from_script(&variant).expect("a script").run(),
            report,
            "{variant}"
        );
    }
    // Not any text that is expected and never found.
    let wrong = World::from_script("raft\nexpect leader != none within 1 s\n")
        .err()
        .expect("an error");
    assert!(wrong.to_string().contains("expected a time as 1s"), "{wrong}");
    let passed = World::from_script("raft\nexpect leader != none # nobody leads yet\n")
        .expect("a script")
        .run();
    assert!(!passed.is_ok());
}
