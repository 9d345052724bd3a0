//! Storms: worlds, faults and clients drawn from seeds. Everything holds, and in the calm everything comes right.
//! `cargo xtask soak KIND` runs more of them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use quorate_simulator::{Kind, Storm, World};

/// The options that a storm derives from its seed's remainders repeat after 60 seeds.
const EVERY_OPTION: u64 = 90;

/// Returns the number of seeds: `all` in a full sweep, and otherwise `sample`.
fn sweep(all: u64, sample: u64) -> u64 {
    match std::env::var_os("QUORATE_FULL") {
        Some(_) => all,
        None => sample,
    }
}

#[test]
fn raft_storms_violate_no_invariant() {
    break_nothing(Kind::Raft, sweep(2_000, 600));
}

#[test]
fn sentinel_storms_violate_no_invariant() {
    break_nothing(Kind::Sentinel, sweep(600, EVERY_OPTION));
}

#[test]
fn cluster_storms_violate_no_invariant() {
    break_nothing(Kind::Cluster, sweep(400, EVERY_OPTION));
}

#[test]
fn etcd_storms_violate_no_invariant() {
    break_nothing(Kind::Revision, sweep(1_000, 240));
}

#[test]
fn no_server_has_a_write_that_a_client_reported_as_refused() {
    for (kind, seeds) in [
        (Kind::Sentinel, sweep(300, EVERY_OPTION)),
        (Kind::Cluster, sweep(200, EVERY_OPTION)),
    ] {
        let mut ends = BTreeMap::new();
        for seed in 1..=seeds / 10 {
            let storm = Storm::new(kind, seed);
            let script = storm.run().expect("a valid config").script;
            let mut world = World::from_script(&script).expect("its own script");
            assert!(world.run().is_ok(), "{kind:?}, seed {seed}");
            assert_eq!(
                world.ask("undone").as_deref(),
                Ok("0"),
                "{kind:?}, seed {seed}\n{script}"
            );
            for operation in world.history() {
                *ends.entry(operation.fate.to_string()).or_insert(0) += 1;
            }
        }
        // All ends come to pass, and most are good ones.
        let [done, refused, unknown] = ["ok", "refused", "unknown"].map(|end| ends.get(end).copied().unwrap_or(0));
        assert!(refused > 0 && unknown > 0 && done > 2 * (refused + unknown), "{ends:?}");
    }
}

#[test]
fn sentinel_regression_seeds_pass() {
    // Two masters in one epoch; clocks that stood after a restart; replicas that were heard of because they were put online.
    for seed in [1_101, 2_020, 2_078, 3_449, 5_786, 11_500, 14_057, 15_254, 20_607] {
        let outcome = Storm::new(Kind::Sentinel, seed).run().expect("a valid config");
        assert!(outcome.is_ok(), "seed {seed}: {}\n{}", outcome.text(), outcome.script);
    }
}

#[test]
fn cluster_storms_with_rare_interleavings_recover() {
    for (seed, situation) in [
        (3_595, "an unowned slot is imported from a demoted master"),
        (5_328, "a repair meets a master and its successor"),
        (5_564, "two masters are demoted during an election"),
        (5_831, "an importer knows no owner, although its source is one"),
        (5_876, "a replica hears late that its master is a replica"),
        (16_076, "votes for an abandoned election arrive late"),
    ] {
        let outcome = Storm::new(Kind::Cluster, seed).run().expect("a valid config");
        assert!(outcome.is_ok(), "{situation}: {}\n{}", outcome.text(), outcome.script);
    }
}

/// Every twelfth seed has host names, slow disks, slow loads and transactions, or repairs during outages.
#[test]
fn storms_on_unusual_deployments_violate_no_invariant() {
    for (kind, seeds, words) in [
        (
            Kind::Sentinel,
            sweep(120, 30),
            &["replica-announce-ip node-", "stream-transactions 1", "flushconfig"][..],
        ),
        (Kind::Cluster, sweep(60, 15), &["repair"]),
    ] {
        break_nothing_with(kind, seeds, |storm| *storm = Storm::new(kind, 12 * storm.config.seed));
        let script = |seed: u64| Storm::new(kind, 12 * seed).run().expect("a valid config").script;
        let scripts: String = (1..=4).map(script).collect();
        assert!(words.iter().all(|word| scripts.contains(word)), "{scripts}");
    }
}

fn break_nothing(kind: Kind, seeds: u64) {
    break_nothing_with(kind, seeds, |_| {});
}

fn break_nothing_with(kind: Kind, seeds: u64, change: impl Fn(&mut Storm) + Sync) {
    let (next, events, answered) = (AtomicU64::new(1), AtomicU64::new(0), AtomicU64::new(0));
    let threads = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed > seeds {
                        return;
                    }
                    let mut storm = Storm::new(kind, seed);
                    change(&mut storm);
                    let outcome = storm.run().expect("a valid config");
                    if !outcome.is_ok() {
                        let shrunk = storm
                            .shrunk(&outcome)
                            .and_then(|storm| storm.run())
                            .expect("a valid config");
                        panic!(
                            "seed {seed}: {}\nThis script shows it:\n{}",
                            shrunk.text(),
                            shrunk.script
                        );
                    }
                    events.fetch_add(outcome.events, Ordering::Relaxed);
                    answered.fetch_add(outcome.answered, Ordering::Relaxed);
                }
            });
        }
    });
    // The storms are no calm: things happen in them, and clients are served.
    assert!(events.into_inner() > 1_000 * seeds);
    assert!(answered.into_inner() > 10 * seeds);
}

#[test]
fn a_raft_storm_replays_from_its_script() {
    do_it_again(Kind::Raft, 40);
}

#[test]
fn a_sentinel_storm_replays_from_its_script() {
    do_it_again(Kind::Sentinel, 10);
}

#[test]
fn a_cluster_storm_replays_from_its_script() {
    do_it_again(Kind::Cluster, 10);
}

#[test]
fn an_etcd_storm_replays_from_its_script() {
    do_it_again(Kind::Revision, 10);
}

/// What a failure would print leads to the very state that it was about.
fn do_it_again(kind: Kind, seeds: u64) {
    for seed in 1..=seeds {
        let outcome = Storm::new(kind, seed).run().expect("a valid config");
        let mut world = World::from_script(&outcome.script).expect("a script");
        let report = world.run();
        assert!(report.is_ok(), "seed {seed}: {report}\n{}", outcome.script);
        assert_eq!(report.hash, outcome.hash, "seed {seed}\n{}", outcome.script);
    }
}

#[test]
fn a_failing_storm_shrinks_and_still_fails() {
    let mut storm = (1..).map(|seed| Storm::new(Kind::Raft, seed)).find(|storm| {
        let mut broken = (*storm).clone();
        broken.config.break_rule("leader-rewrites").expect("a rule");
        !broken.run().expect("a valid config").is_ok()
    });
    let storm = storm.as_mut().expect("a storm");
    storm.config.break_rule("leader-rewrites").expect("a rule");
    let outcome = storm.run().expect("a valid config");
    let shrunk = storm.shrunk(&outcome).expect("a valid config");
    assert!(shrunk.actions.len() < storm.actions.len());
    let again = World::from_script(&shrunk.run().expect("a valid config").script)
        .expect("a script")
        .run();
    assert!(!again.is_ok());
    assert!(
        again.failures[0].text.contains("expected violations == none"),
        "{again}"
    );
}
