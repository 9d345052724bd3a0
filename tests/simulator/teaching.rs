//! What a lesson's script needs: the names that the Lab shows, and timers that start later.

use quorate_simulator::World;

/// Runs the steps, which semicolons separate, and then the saved run.
fn passes(kind: &str, steps: &str) {
    let mut script = format!("{kind}\n{}", steps.replace("; ", "\n"));
    for _ in 0..2 {
        let mut world = World::from_script(&script).expect("a script");
        let report = world.run();
        assert!(report.is_ok(), "{script}\n{report}");
        script = world.to_script();
    }
}

#[test]
fn timers_can_be_turned_on_during_a_run() {
    for kind in ["raft", "revision"] {
        passes(
            kind,
            "timers off; never leader != none for 5s; set timers on; until leader != none",
        );
    }
}

#[test]
fn servers_and_messages_have_the_names_that_the_lab_shows() {
    passes(
        "raft",
        "timers off; rule hold RequestVote reply * S1; timeout S1; never leader == S1 for 1s; \
         expect in-flight RequestVote reply S2,S3 S1 == 2; release VoteResp * 1; until leader == S1; \
         propose S1 x=1; until value S2 x == 1; expect value S2 x != S1; expect sent AppendEntries > 0",
    );
    passes(
        "sentinel",
        "until converged == yes within 30s; expect master S4 m1 == S1; expect follows S2 == S1; \
         crash S1; until sent REPLICAOF > 0",
    );
}

#[test]
fn a_rule_for_votes_applies_to_the_cluster_bus() {
    for name in ["Vote", "FAILOVER_AUTH_ACK"] {
        passes(
            "cluster",
            &format!("run 3s; rule hold {name} * *; crash S1; never role S4 == master for 8s"),
        );
    }
}
