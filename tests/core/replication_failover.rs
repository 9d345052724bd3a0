//! `FAILOVER`, by `failoverCommand` and `updateFailoverStatus` of `replication.c`.

use quorate::replication::Config;

use crate::replication_net::Net;

/// A primary with two replicas, of which the first lacks the last write.
fn lagging() -> Net {
    let config = Config {
        diskless: false,
        ..Config::default()
    };
    let mut net = Net::new(&[config.clone(), config.clone(), config]);
    net.replicate(1, 0);
    net.replicate(2, 0);
    net.run(3_000);
    net.write(0, 1).unwrap();
    net.hold(1);
    net.write(0, 2).unwrap();
    net
}

fn primaries(net: &Net) -> Vec<usize> {
    (0..3).filter(|index| net.server(*index).is_primary()).collect()
}

#[test]
fn failover_waits_for_the_replica_and_swaps_roles_without_a_full_resync() {
    let mut net = lagging();
    net.failover(0, "failover to 10.0.0.1 6380").unwrap();
    net.run(15_000);
    assert_eq!(primaries(&net), [0]);
    assert!(net.server(0).info().contains("master_failover_state:waiting-for-sync"));
    net.release(1);
    net.run(3_000);
    assert_eq!(primaries(&net), [1]);
    assert!(!net.server(0).is_failing_over());
    net.write(1, 3).unwrap();
    net.run(1_000);
    assert_eq!(
        (net.data(0), net.data(2), net.loads(0)),
        (vec![1, 2, 3], vec![1, 2, 3], 0)
    );
}

#[test]
fn failover_without_a_target_picks_a_caught_up_replica() {
    let mut net = lagging();
    net.failover(0, "FAILOVER").unwrap();
    net.run(2_000);
    assert_eq!(primaries(&net), [2]);
}

#[test]
fn failover_aborts_at_its_timeout_unless_forced() {
    let mut net = lagging();
    net.failover(0, "FAILOVER TO 10.0.0.1 6380 TIMEOUT 1500").unwrap();
    net.run(3_000);
    assert_eq!((primaries(&net), net.server(0).is_failing_over()), (vec![0], false));

    net.failover(0, "FAILOVER TO 10.0.0.1 6380 FORCE TIMEOUT 1500").unwrap();
    net.stop(1);
    net.run(3_000);
    assert!(
        net.server(0)
            .info()
            .contains("master_failover_state:failover-in-progress")
    );
    net.failover(0, "FAILOVER ABORT").unwrap();
    assert_eq!(primaries(&net), [0]);
}

#[test]
fn failover_errors_match_the_messages_of_redis() {
    let mut net = lagging();
    for (index, command, answer) in [
        (0, "FAILOVER ABORT", "No failover in progress."),
        (0, "FAILOVER TO x", "syntax error"),
        (0, "FAILOVER TIMEOUT 0", "FAILOVER timeout must be greater than 0"),
        (0, "FAILOVER TO x 1", "FAILOVER target HOST and PORT is not a replica."),
        (
            0,
            "FAILOVER FORCE",
            "FAILOVER with force option requires both a timeout and target HOST and IP.",
        ),
        (2, "FAILOVER", "FAILOVER is not valid when server is a replica."),
    ] {
        assert_eq!(net.failover(index, command), Err(answer.into()));
        assert!(!net.server(index).is_failing_over());
    }
}
