//! A saved run records its final hash, and a replay reports when the run has changed.

use quorate_simulator::{Config, Kind, MILLISECOND, Report, SECOND, Storm, World};

fn saved_run() -> (String, u64) {
    let mut world = World::from_script("raft\nseed 7\nclients 2\nat 500ms crash 2\nat 1s").expect("a script");
    world.run();
    (world.to_script(), world.state_hash())
}

fn replay(script: &str) -> Report {
    World::from_script(script).expect("a script").run()
}

/// Returns the script as if it had been saved with this version of the stamp, and with this final hash.
fn restamped(script: &str, version: u32, hash: u64) -> String {
    let (start, rest) = script.split_once(";rules=5;hash=").expect("a stamp");
    format!("{start};rules={version};hash={hash:016x}{}", &rest[16..])
}

#[test]
fn the_last_line_has_the_version_and_the_hash() {
    let (script, hash) = saved_run();
    let last = script.lines().last().expect("a line");
    assert!(last.starts_with(&format!("at 1s;rules=5;hash={hash:016x};")), "{last}");
    assert!(!last["at ".len()..].contains(' '), "tools would take it for an action");
    let report = replay(&script);
    assert_eq!((report.is_ok(), report.expectations, report.hash), (true, 0, hash));
}

#[test]
fn a_changed_run_is_replayed_and_reported() {
    let (script, hash) = saved_run();
    let old = restamped(&script, 5, 0xabc);
    let notice = format!(
        "this run has changed since it was saved: it ended with the hash 0000000000000abc, and ends with {hash:016x}"
    );
    let commented = format!("# Found on Monday.\n{} # the end\n", old.trim_end());
    for (script, line) in [(old.replace('\n', "\r\n"), 5), (commented, 6), (old, 5)] {
        let report = replay(&script);
        let failures: Vec<_> = report.failures.iter().map(|one| (one.line, &one.text)).collect();
        assert_eq!(failures, [(line, &notice)]);
        assert_eq!((report.at, report.hash, report.notice), (SECOND, hash, None));
    }
}

#[test]
fn a_run_of_an_earlier_release_gets_a_notice_only_if_it_has_changed() {
    let (script, hash) = saved_run();
    for version in 2..=4 {
        let same = replay(&restamped(&script, version, hash));
        assert_eq!((same.is_ok(), same.notice), (true, None));
        let changed = replay(&restamped(&script, version, 0xabc));
        assert!(changed.failures[0].text.starts_with("this run has changed"));
        assert!(changed.to_string().contains("saved by an earlier release"), "{changed}");
    }
}

#[test]
fn the_end_of_an_earlier_releases_etcd_run_is_unknown() {
    let mut world = World::from_script("revision\nconsumers 1\nrun 3s").expect("a script");
    world.run();
    let report = replay(&restamped(&world.to_script(), 4, 0xabc));
    assert!(report.is_ok() && report.notice.is_some_and(|notice| notice.contains("unknown")));
    assert!(!replay(&restamped(&world.to_script(), 5, 0xabc)).is_ok());
}

#[test]
fn the_end_of_a_run_that_was_saved_without_a_stamp_is_unknown() {
    let report = replay("raft\nseed 7\nat 1s crash 2\nat 1500ms#9 try heal\nat 2s");
    assert!(report.is_ok() && report.notice.is_some_and(|notice| notice.contains("unknown")));
    for written_by_hand in [
        "raft",
        "raft\nat 1s crash 2",
        "raft\ncrash 2\nat 2s",
        "raft\nat 1s crash 2\nrun 1s",
    ] {
        assert_eq!(replay(written_by_hand).notice, None, "{written_by_hand}");
    }
    assert_eq!(replay(&saved_run().0).notice, None);
}

#[test]
fn the_settings_of_stored_scripts_are_read_and_have_no_effect() {
    let plain = replay("sentinel\nclients 1\nrun 3s");
    for setting in [
        "rules 3",
        "rules 4",
        "rules latest",
        "client parts",
        "client whole",
        "check-every 1s",
    ] {
        assert_eq!(
            replay(&format!("sentinel\n{setting}\nclients 1\nrun 3s")),
            plain,
            "{setting}"
        );
    }
    assert!(World::from_script("sentinel\nrules 9").is_err());
    assert!(Config::of(Kind::Raft).set("client", "whole").is_err());
    let notice = |setting: &str| replay(&format!("raft\n{setting}\nexpect leader == 9")).notice;
    assert!(notice("rules 3").is_some_and(|notice| notice.contains("rules have changed")));
    assert_eq!(notice("seed 1"), None);
}

#[test]
fn an_action_keeps_its_time_if_the_run_has_other_events() {
    for events in [0, 1_000_000] {
        let mut world = World::from_script(&format!("raft\nat 100ms crash 1\nat 500ms#{events} crash 2")).unwrap();
        assert!(world.run().is_ok());
        let times = Vec::from_iter(world.actions().iter().map(|done| done.at));
        assert_eq!(times, [100 * MILLISECOND, 500 * MILLISECOND]);
    }
}

#[test]
fn a_deposed_leader_serves_no_stale_lease_read() {
    for seed in 1..=200 {
        let script = format!("raft\nseed {seed}\nnodes 3\ncheck-quorum on\nreads lease\nrun 2s");
        let mut world = World::from_script(&script).unwrap();
        world.run();
        let old = world.leader().unwrap();
        let (second, third) = (old % 3 + 1, (old + 1) % 3 + 1);
        world.act(&format!("partition {old} | {second} {third}")).unwrap();
        while world.leader().is_none_or(|leader| leader == old) {
            world.step();
        }
        world.act(&format!("ask c1 x=1 {}", world.leader().unwrap())).unwrap();
        assert!(world.until("client c1 == ok", SECOND).unwrap());
        world.act(&format!("ask c2 x? {old}")).unwrap();
        world.run_for(SECOND);
        assert_eq!(world.violations(), [], "seed {seed}");
    }
}

/// A correction may change how these runs end, and then updates their hashes.
#[test]
fn storms_change_only_on_purpose() {
    let hashes = Kind::ALL.map(|kind| (1..=24).fold(0, |all, seed| all ^ Storm::new(kind, seed).run().unwrap().hash));
    assert_eq!(
        format!("{hashes:016x?}"),
        "[8c7131e8d1a4d3a5, cd13ea5288e3ec55, 1dbb2be6c79f9ae3, 38582b2a934a836f]"
    );
}

#[test]
fn a_getex_that_changes_nothing_is_no_write() {
    let commands = "SET%20k%20v%0D%0AGETEX%20k%20PERSIST%0D%0A";
    let mut world = World::from_script(&format!(
        "sentinel\nguest 1 connect 1\nguest 1 write {commands}\nrun 1s"
    ))
    .unwrap();
    world.run();
    assert_eq!(world.ask("acknowledged").unwrap(), "1");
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
         after it was saved",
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
