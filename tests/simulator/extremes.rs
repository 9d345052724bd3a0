//! No number in a script crashes a world.

use std::fs;
use std::panic::catch_unwind;

use quorate_simulator::{Config, Kind, World};

const EXTREMES: [u64; 5] = [0, (1 << 32) - 1, 1_000_000_000_000_000, (1 << 63) - 1, u64::MAX];

fn assert_survive(scripts: impl Iterator<Item = (String, String)>) {
    let check = quorate_fuzz::target("scripts").unwrap();
    let crashes = |(_, script): &(String, String)| catch_unwind(|| check(script.as_bytes())).is_err();
    let lines: Vec<String> = scripts.filter(crashes).map(|(line, _)| line).collect();
    assert!(lines.is_empty(), "{lines:#?}");
}

#[test]
fn extreme_numbers_in_settings_cause_no_panic() {
    for kind in ["raft", "sentinel", "cluster", "revision"] {
        let settings = World::from_script(kind).unwrap().config().all();
        let lines = settings.iter().flat_map(|(name, usual)| {
            let unit = if usual.ends_with('s') { "us" } else { "" };
            EXTREMES.map(|number| format!("{name} {number}{unit}"))
        });
        let steps = "ask c1 x=1\n".repeat(20);
        assert_survive(lines.map(|line| (format!("{kind}: {line}"), format!("{kind}\n{line}\n{steps}"))));
    }
}

#[test]
fn extreme_numbers_in_actions_and_queries_cause_no_panic() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../fuzz/corpus/scripts");
    for kind in ["raft", "sentinel", "cluster", "revision"] {
        let text = fs::read_to_string(format!("{folder}/steps-{kind}")).unwrap();
        let variants = |line: &str| {
            // Each 7 in these seeds is a number to vary.
            let places = line.match_indices('7').map(|(at, _)| at).collect::<Vec<_>>();
            let with = |at: usize, number| format!("{}{number}{}", &line[..at], &line[at + 1..]);
            Vec::from_iter(places.iter().flat_map(|&at| EXTREMES.map(|number| with(at, number))))
        };
        let wait = "ask c1 x=1\n".repeat(10);
        let lines = text.lines().flat_map(variants);
        assert_survive(lines.map(|line| {
            (
                format!("{kind}: {line}"),
                format!("{kind}\n{wait}{line}\n{line}\n{wait}"),
            )
        }));
    }
}

#[test]
fn events_and_actions_end_before_the_clock_overflows() {
    for kind in ["raft", "sentinel", "cluster", "revision"] {
        // Only a world without running machines can skip that far.
        let stopped_at = |at: u64| {
            let mut world = World::from_script(&format!("{kind}\ndrift 1 1000")).unwrap();
            world.run();
            for node in 1..=world.view().machines.len() {
                world.act(&format!("crash {node}")).unwrap();
            }
            world.run_until(at);
            world
        };
        let mut world = stopped_at(u64::MAX);
        let error = world.act("restart 1").unwrap_err().to_string();
        assert!(error.contains("no action after 2^60us"), "{error}");
        assert_eq!(world.view().now, u64::MAX);

        let mut world = stopped_at((1 << 60) - 1_000_000);
        let events = world.event_count();
        world.act("restart 1").unwrap();
        world.run_until(u64::MAX);
        assert!(world.event_count() > events, "{kind}");
    }
}

#[test]
fn a_delay_has_a_limit() {
    let mut world = World::new(Config::of(Kind::Raft)).unwrap();
    world.act("slow 1 1000000000s").unwrap();
    assert!(
        world
            .act("slow 1 1000000001s")
            .unwrap_err()
            .to_string()
            .contains("at most 1000000000s")
    );
}
