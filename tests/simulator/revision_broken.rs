//! Every invariant of a world of etcd can fail, beside those that it shares with Raft: each is seen to, when a rule is broken that it rests on.

use std::collections::BTreeSet;

use quorate_simulator::{BrokenRevision, Invariant, Kind, Storm, World};

/// What the first storms with a broken rule violate, until one does.
fn stormy(rule: &str, kept: Invariant) -> BTreeSet<Invariant> {
    let mut found = (1..=200).map(|seed| {
        let mut storm = Storm::new(Kind::Revision, seed);
        storm.config.break_rule(rule).expect("a rule");
        let outcome = storm.run().expect("a valid config");
        outcome.violations.iter().map(|violation| violation.invariant).collect()
    });
    found
        .find(|found: &BTreeSet<Invariant>| found.contains(&kept))
        .unwrap_or_default()
}

fn scenario(name: &str) -> BTreeSet<Invariant> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../corpus/revision/scenarios/");
    script(&std::fs::read_to_string(format!("{folder}{name}.txt")).expect("a scenario"))
}

fn script(text: &str) -> BTreeSet<Invariant> {
    let mut world = World::from_script(text).expect("a scenario");
    let report = world.run();
    assert!(report.is_ok(), "{report}");
    world.violations().iter().map(|violation| violation.invariant).collect()
}

/// A leader resigns, and again leads by the same lease. Then its first request to delete its key arrives, which it had given up and sent again.
const LATE_DELETION: &str = "revision
nodes 3
client-timeout 300ms
ttl 3s
served-within 30s
broken delete-blindly
campaign c1 one
until holds c1 != none within 5s
resign c1
hold first Call c1 *
until candidates == none within 5s
campaign c1 again
until holds c1 != none within 5s
deliver first Call c1 *
run 5s
expect violations == holds-by-key";

#[test]
fn each_invariant_check_can_fail_and_each_broken_rule_violates_one() {
    // Without the condition that it still has the lock, a writer that slept does harm: no rule needs to be broken for that.
    let mut seen = scenario("e05a-late-writer");
    assert_eq!(seen, BTreeSet::from([Invariant::NoStaleWrites]));
    for (rule, _) in BrokenRevision::ALL {
        let kept = match rule {
            "end-alone" => Invariant::StateMachineSafety,
            "renew-alone" | "share-lease" => Invariant::OneHolder,
            "delete-blindly" => Invariant::HoldsByKey,
            "deaf-locks" => Invariant::Served,
            "keys-without-lease" => Invariant::CleanedUp,
            "end-at-refusal" => Invariant::SessionLasts,
            "lose-news" => Invariant::Reliable,
            "split-news" => Invariant::Atomic,
            "late-start" => Invariant::Resumable,
            "early-progress" => Invariant::Bookmarkable,
            "tell-twice" => Invariant::Unique,
            "tell-backwards" => Invariant::Ordered,
            other => panic!("nobody knows what {other} is good for"),
        };
        let found = match rule {
            "renew-alone" => scenario("broken/e06-renew-alone"),
            "delete-blindly" => script(LATE_DELETION),
            rule => stormy(rule, kept),
        };
        assert!(found.contains(&kept), "{rule}: {found:?}");
        seen.extend(found);
    }
    // The others are those of Raft, which has its own tests.
    let raft: BTreeSet<Invariant> = Kind::Raft.invariants().iter().copied().collect();
    let own = Kind::Revision
        .invariants()
        .iter()
        .filter(|invariant| !raft.contains(invariant));
    assert!(
        own.clone().count() == 12 && own.clone().all(|invariant| seen.contains(invariant)),
        "{seen:?}"
    );
}
