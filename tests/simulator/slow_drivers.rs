//! With each rule for slow drivers broken, a storm or the exhaustive search finds the fault by itself.

use quorate_simulator::{Broken, Exploration, Invariant, Kind, Pending, RaftConfig, Storm, StormOutcome};

/// The seeds of the storms that reboot candidates, and of those that change members, modulo 8.
const REBOOTS: u64 = 2;
const RECONFIGURATIONS: u64 = 4;

/// Returns whether an outcome shows this violation, or no recovery if there is none.
fn shows(outcome: &StormOutcome, expected: Option<Invariant>) -> bool {
    match expected {
        Some(invariant) => outcome.violations.iter().any(|found| found.invariant == invariant),
        None => !outcome.recovered,
    }
}

#[test]
fn storms_find_each_fault() {
    for (rule, _) in Broken::WITH_SLOW_DRIVERS {
        let (storms, expected) = match rule {
            "lead-before-durable" => (REBOOTS, Some(Invariant::ElectionSafety)),
            "campaign-before-durable" => (REBOOTS, Some(Invariant::LeaderCompleteness)),
            "read-before-applied" => (REBOOTS, Some(Invariant::Linearizable)),
            "apply-overtaken-change" | "forget-committed-changes" => {
                (RECONFIGURATIONS, Some(Invariant::ConfigurationSafety))
            }
            "snapshot-without-sync" => (RECONFIGURATIONS, Some(Invariant::Fence)),
            "keep-overtaken-size" | "refuse-applied-beyond-commit" | "never-resend-snapshot" | "hide-removal" => {
                (RECONFIGURATIONS, None)
            }
            rule => panic!("no expectation for {rule}"),
        };
        let found = (0..1_000).map(|round| 8 * round + storms).find(|seed| {
            let mut storm = Storm::new(Kind::Raft, *seed);
            storm.config.break_rule(rule).unwrap();
            shows(&storm.run().unwrap(), expected)
        });
        let seed = found.unwrap_or_else(|| panic!("no storm finds {rule}"));
        println!("{rule}: seed {seed}");
        assert!(
            Storm::new(Kind::Raft, seed).run().unwrap().is_ok(),
            "seed {seed} fails without {rule}"
        );
    }
}

fn one_election(restarts: u64) -> Exploration {
    Exploration {
        config: RaftConfig {
            nodes: 3,
            ..RaftConfig::default()
        },
        seed: 1,
        last_term: 2,
        proposals: 0,
        restarts,
        heartbeats: 0,
        most_states: 400_000,
    }
}

const ONE_SLOW_MACHINE: Pending = Pending {
    machines: 1,
    writes: 2,
    applies: 1,
};

#[test]
fn the_search_finds_a_leader_that_forgets_its_term() {
    let mut exploration = one_election(1);
    exploration.config.break_rule("lead-before-durable").unwrap();
    let (violation, way) = exploration.run_with(ONE_SLOW_MACHINE).unwrap().violation.unwrap();
    assert_eq!(violation.text, "node 1 was elected twice in term 2", "{way:#?}");
}

#[test]
fn every_run_with_pending_work_and_a_crash_is_safe() {
    let prompt = one_election(1).run().unwrap();
    let explored = one_election(1).run_with(ONE_SLOW_MACHINE).unwrap();
    assert!(explored.violation.is_none() && explored.complete, "{explored:?}");
    assert!(explored.states > prompt.states, "{explored:?}");
    assert_eq!(explored.committed, 2);
}
