//! Every invariant of a world of Redis Cluster can fail: each is seen to, when a rule is broken that it rests on.

use std::collections::BTreeSet;

use quorate_simulator::{BrokenCluster, Invariant, Kind, Storm, World};

/// What the first storms with a broken rule violate, until one does.
fn stormy(rule: &str) -> BTreeSet<Invariant> {
    let mut found = (1..=100).map(|seed| {
        let mut storm = Storm::new(Kind::Cluster, seed);
        storm.config.break_rule(rule).expect("a rule");
        let outcome = storm.run().expect("a valid config");
        outcome.violations.iter().map(|violation| violation.invariant).collect()
    });
    found
        .find(|found: &BTreeSet<Invariant>| !found.is_empty())
        .unwrap_or_default()
}

fn script(text: &str) -> BTreeSet<Invariant> {
    let mut world = World::from_script(text).expect("a script");
    let report = world.run();
    assert!(report.is_ok(), "{report}");
    for violation in world.violations() {
        assert!(!violation.text.is_empty());
    }
    world.violations().iter().map(|violation| violation.invariant).collect()
}

/// What a replica is not to hear, so that it does not know of an epoch.
const DEAF: &str = "rule hold Ping * 7
    rule hold Pong * 7
    rule hold VoteRequest * 7
    rule hold Update * 7
    rule hold Fail * 7";

/// A master that voted restarts, and is asked by another replica in the same epoch.
fn asked_again(rule: &str) -> BTreeSet<Invariant> {
    let slow = if rule == "forget-vote" { "0s" } else { "5s" };
    script(&format!(
        "cluster
        seed 26
        masters 5
        node-timeout 1s
        torn-writes off
        broken {rule}
        until converged == yes within 5s
        slow-disk 3 {slow}
        crash 1
        crash 2
        until told 7 plans >= 1 within 5s
        clock 7 -6s
        {DEAF}
        until elected == 6 within 5s
        crash 3
        slow-disk 3 0s
        restart 3
        until told 7 asks >= 1 within 9s
        until violations != none within 3s"
    ))
}

/// Two replicas of one master are elected one after the other in one epoch, by masters that forgot that they had voted, and had not heard
/// that the first one won.
fn elected_twice(seed: u64) -> BTreeSet<Invariant> {
    let text = format!(
        "cluster
        seed {seed}
        masters 5
        replicas 2
        node-timeout 1s
        broken forget-vote
        until converged == yes within 5s
        crash 1
        until told 7 plans >= 1 within 5s
        clock 7 -6s
        {DEAF}
        until told 6 asks >= 1 within 5s
        rule hold Ping 6 *
        rule hold Pong 6 *
        until elected == 6 within 5s
        crash 2
        crash 3
        crash 4
        crash 5
        restart 2
        restart 3
        restart 4
        restart 5
        cut 6 7
        until told 7 asks >= 1 within 12s
        release Ping * 7
        release Pong * 7
        release VoteRequest * 7
        release Update * 7
        release Fail * 7
        run 1s"
    );
    let mut world = World::from_script(&text).expect("a script");
    world.run();
    world.violations().iter().map(|violation| violation.invariant).collect()
}

/// A replica that has long been without its master takes its place all the same.
const STALE: &str = "cluster
    seed 25
    node-timeout 500ms
    replica-validity-factor 1
    repl-ping-replica-period 1s
    broken ignore-age
    until converged == yes within 5s
    cut 1 4
    ask c1 b=1
    until client c1 == ok
    run 8s
    crash 1
    until violations != none within 10s";

/// The last to be told that a slot moved is the one that has it now: until then, two servers send clients to each other.
const BACK_AND_FORTH: &str = "cluster
    seed 24
    broken old-owner-first
    until converged == yes within 5s
    ask c1 foo=1
    until client c1 == ok
    move-slot 12182 1
    until owner 3 12182 == 1
    rule hold Cluster c10 1
    ask c1 foo=2
    until violations != none within 5s";

#[test]
fn each_invariant_check_can_fail_and_each_broken_rule_violates_one() {
    // Whether enough votes get through depends on when connections are made.
    let twice = (27..50).map(elected_twice).find(|found| found.len() == 3);
    let mut seen = twice.expect("two that are elected in one epoch");
    assert_eq!(
        seen,
        BTreeSet::from([Invariant::OneVote, Invariant::OneOwner, Invariant::OneWinner])
    );
    for (rule, _) in BrokenCluster::ALL {
        let (kept, found) = match rule {
            "forget-vote" | "vote-before-durable" => (Invariant::OneVote, asked_again(rule)),
            "serve-when-down" => (Invariant::NoLateWrites, stormy(rule)),
            "ignore-age" => (Invariant::BoundedLoss, script(STALE)),
            "old-owner-first" => (Invariant::ReachesOwner, script(BACK_AND_FORTH)),
            "keep-data" => (Invariant::LedgerTruth, stormy(rule)),
            "lose-line" => (Invariant::Fence, stormy(rule)),
            other => panic!("nobody knows what {other} is good for"),
        };
        assert!(found.contains(&kept), "{rule}: {found:?}");
        seen.extend(found);
    }
    assert_eq!(seen, BTreeSet::from_iter(Kind::Cluster.invariants().iter().copied()));
}

/// Every sixth storm has `driver worst`.
#[test]
fn storms_find_a_vote_sent_before_it_was_durable() {
    let mut violations = (6..=120).step_by(6).flat_map(|seed| {
        let mut storm = Storm::new(Kind::Cluster, seed);
        storm.config.break_rule("vote-before-durable").expect("a rule");
        storm.run().expect("a valid config").violations
    });
    assert!(violations.any(|violation| violation.text.contains(" voted in epoch ")));
}

/// A node saves the flag FAIL without `fsync`.
#[test]
fn only_the_worst_disk_loses_an_unsynced_write_long_after_it_was_made() {
    for (driver, remembered) in [("prompt", "yes"), ("worst", "no")] {
        let found = script(&format!(
            "cluster
            replicas 0
            torn-writes off
            driver {driver}
            until converged == yes within 5s
            crash 1
            until fail 2 1 == yes within 10s
            run 5s
            crash 2
            restart 2
            expect fail 2 1 == {remembered}"
        ));
        assert_eq!(found, BTreeSet::new());
    }
}

/// Redis does not sync `CLUSTER SETSLOT NODE` on a node that has the greatest epoch already.
#[test]
fn a_node_keeps_a_new_slot_through_a_power_loss() {
    let found = script(
        "cluster
        torn-writes off
        driver worst
        max-redirects 8
        until converged == yes within 20s
        run 2s
        command 3 cluster setslot 5061 importing @1
        command 3 cluster setslot 5061 node @3
        until owners 5061 == 3 within 10s
        run 1s
        crash 3
        restart 3
        expect owner 3 5061 == 3
        expect owner 1 5061 == 3",
    );
    assert_eq!(found, BTreeSet::new());
}

#[test]
fn a_slot_that_only_its_old_owner_gives_away_redirects_clients_in_a_circle() {
    let found = script(
        "cluster
        max-redirects 8
        until converged == yes within 20s
        run 2s
        command 1 cluster setslot 5061 node @3
        run 3s
        ask c1 bar=1
        until violations != none within 2s",
    );
    assert_eq!(found, BTreeSet::from([Invariant::ReachesOwner]));
}

#[test]
fn a_replica_that_was_master_a_moment_ago_does_not_win_with_its_old_votes() {
    let found = script(
        "cluster
        until converged == yes within 20s
        run 5s
        command 4 cluster failover
        until role 4 == master within 2s
        run 200ms
        command 1 cluster failover takeover
        until role 4 == slave within 2s
        run 200ms
        crash 1
        until told 4 wins == 2 within 30s
        expect config-epoch 4 > 5
        until owners 0 == 4 within 1s",
    );
    assert_eq!(found, BTreeSet::new());
}

#[test]
fn a_move_of_a_slot_that_does_not_exist_is_refused() {
    let error = World::from_script("cluster\nmove-slot 16384 1").err();
    assert!(error.is_some_and(|error| error.to_string().contains("a slot from 0 to 16383")));
    assert!(World::from_script("cluster\nmove-slot 16383 1\nreshard 16384 1").is_ok());
}
