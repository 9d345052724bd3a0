//! A saved run records the version of the rules and its final hash, and a replay reports when the run has changed.

use quorate_simulator::{RULES_VERSION, Report, SECOND, World};

fn saved_run() -> (String, u64) {
    let mut world = World::from_script("raft\nrules 4\nseed 7\nclients 2\nat 500ms crash 2\nat 1s").expect("a script");
    world.run();
    (world.to_script(), world.state_hash())
}

fn replay(script: &str) -> Report {
    World::from_script(script).expect("a script").run()
}

/// Returns the script as if version 1 of the rules had saved it, with that final hash.
fn saved_by_version_1(script: &str, hash: u64, old_hash: u64) -> String {
    let stamp = format!(";rules={RULES_VERSION};hash={hash:016x}");
    assert!(script.contains(&stamp), "{script}");
    script.replace(&stamp, &format!(";rules=1;hash={old_hash:016x}"))
}

#[test]
fn the_last_line_has_the_version_and_the_hash() {
    let (script, hash) = saved_run();
    let last = script.lines().last().expect("a line");
    assert!(
        last.starts_with(&format!("at 1s;rules={RULES_VERSION};hash={hash:016x};")),
        "{last}"
    );
    assert!(!last["at ".len()..].contains(' '), "tools would take it for an action");
    let report = replay(&script);
    assert_eq!((report.is_ok(), report.expectations, report.hash), (true, 0, hash));
}

#[test]
fn a_changed_run_is_replayed_and_reported() {
    let (script, hash) = saved_run();
    let old = saved_by_version_1(&script, hash, 0xabc);
    let notice = format!(
        "this run has changed since it was saved: it ended with the hash 0000000000000abc under version 1 of the rules, \
         and ends with {hash:016x} under version 3"
    );
    let commented = format!("# Found on Monday.\n{} # the end\n", old.trim_end());
    for (script, line) in [(old.replace('\n', "\r\n"), 5), (commented, 6), (old, 5)] {
        let report = replay(&script);
        let failures: Vec<_> = report.failures.iter().map(|one| (one.line, &one.text)).collect();
        assert_eq!(failures, [(line, &notice)]);
        assert_eq!((report.at, report.hash), (SECOND, hash));
    }
}

#[test]
fn an_older_run_that_is_unchanged_gets_no_notice() {
    let (script, hash) = saved_run();
    assert!(replay(&saved_by_version_1(&script, hash, hash)).is_ok());
}

#[test]
fn an_edited_script_may_end_differently() {
    let (script, hash) = saved_run();
    for edited in [
        script.replace("seed 7", "seed 8"),
        script.replace("crash 2", "crash 3"),
        script.replace("at 1s", "at 2s"),
        script.clone() + "crash 1\nrun 1s\n",
    ] {
        let report = replay(&edited);
        assert!(report.is_ok(), "{report}");
        assert_ne!(report.hash, hash);
    }
}

#[test]
fn a_run_can_be_saved_after_any_event() {
    for kind in ["raft", "sentinel", "cluster", "revision"] {
        let mut world = World::from_script(&format!("{kind}\nseed 3\nclients 2\njitter 0s")).expect("a script");
        world.run();
        for _ in 0..40 {
            let script = world.to_script();
            let report = replay(&script);
            assert!(report.is_ok(), "{report}\n{script}");
            assert_eq!((report.hash, report.events), (world.state_hash(), world.event_count()));
            world.step();
        }
    }
}

#[test]
fn a_wrong_hash_line_explains_itself() {
    let report = replay("raft\nrun 1s\nhash 0123456789abcdef");
    let expected = format!(
        "expected the hash 0123456789abcdef, found {:016x}: this run has changed. Unless the script was edited, a rule was corrected \
         after it was saved; the rules are now at version {RULES_VERSION}",
        report.hash
    );
    assert_eq!(report.failures[0].text, expected);
}

#[test]
fn a_damaged_stamp_is_refused_with_its_line() {
    for stamp in [
        "",
        "rules=2",
        "rules=x;hash=0;script=0",
        "rules=2;hash=0;script=",
        "rules=2;hash=0123456789abcdef;script=0123",
    ] {
        let error = World::from_script(&format!("raft\nat 1s;{stamp}"))
            .err()
            .expect("an error");
        assert!(error.to_string().starts_with("line 2: expected a stamp"), "{error}");
    }
}
