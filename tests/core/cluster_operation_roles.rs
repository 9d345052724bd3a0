//! What a check finds, and what a fix plans, for clusters on several hosts.

use std::cell::Cell;

use quorate::cluster::Address;
use quorate::cluster::operation::{Config, Goal, Report};

use crate::cluster_operation::run_on_ports;
use crate::cluster_operation_paths::bulk;

/// Plans for shards such as `a1 b1, b2 c1`. A node's letter is its host, and each shard's first node is its primary.
fn plan(layout: &str, goal: Goal) -> Report {
    let shards = Vec::from_iter(layout.split(", ").map(|shard| Vec::from_iter(shard.split(' '))));
    let lines = |viewer: &str| {
        let mut text = String::new();
        for (index, shard) in shards.iter().enumerate() {
            let (first, end) = (16_384 * index / shards.len(), 16_384 * (index + 1) / shards.len());
            for node in shard {
                let (host, myself) = (&node[..1], if *node == viewer { "myself," } else { "" });
                let role = match *node == shard[0] {
                    true => format!("master - 0 0 {index} connected {first}-{}", end - 1),
                    false => format!("slave {} 0 0 {index} connected", shard[0]),
                };
                text += &format!("{node} {host}:{}@9 {myself}{role}\n", &node[1..]);
            }
        }
        text
    };
    let mut config = Config::new(vec![Address::new("a", 1)]);
    config.dry_run = goal != Goal::Check;
    let answer = |node: &str, command: &str| match command {
        "CLUSTER NODES" => bulk(&lines(node)),
        "CLUSTER INFO" => bulk("cluster_state:ok"),
        "INFO" if shards.iter().all(|shard| shard[0] != node) => bulk("master_link_status:up"),
        _ => bulk(""),
    };
    run_on_ports(config, goal, &Cell::new(0), answer).unwrap()
}

#[test]
fn a_check_reports_each_layout_that_cannot_fail_over_and_a_fix_plans_only_safe_steps() {
    let crowded = "2 of 3 primaries are on the host a, so no shard can fail over if that is lost";
    let orphan = "c:1: has no replica, so its shard cannot fail over";
    let together = "a:1: is on the host a with all its replicas";
    let two = "with fewer than three primaries, the cluster cannot fail over by itself";
    for (layout, problem, change) in [
        ("a1 b2, b1 c2, c1 a2", None, None),
        (
            "a1 c2, a2 b2, b1 c1",
            Some(crowded),
            Some("hand the shard of a:1 to c:2"),
        ),
        ("a1 b2, a2 b3, b1 a3", Some(crowded), None),
        ("a1 b2, b1 c2, c1", Some(orphan), None),
        ("a1 b2 c3, b1 c2, c1", Some(orphan), Some("make b:2 a replica of c:1")),
        // The other replica is on its primary's host.
        ("a1 a2 b2, b1 c2, c1", Some(orphan), Some("make a:2 a replica of c:1")),
        ("a1 a2, b1 c2, c1 b2", Some(together), None),
        (
            "a1 a2, b1 c2 c3, c1 b2",
            Some(together),
            Some("make c:2 a replica of a:1"),
        ),
        ("a1 b2, b1 a2", Some(two), None),
    ] {
        let (check, fix) = (plan(layout, Goal::Check), plan(layout, Goal::Fix));
        assert_eq!(
            (check.problems, check.notes.len()),
            (Vec::from_iter(problem.map(String::from)), 0),
            "{layout}"
        );
        assert_eq!(fix.changes, Vec::from_iter(change), "{layout}");
        assert_eq!(
            fix.problems,
            Vec::from_iter(problem.filter(|_| change.is_none())),
            "{layout}"
        );
    }
}

#[test]
fn a_cluster_on_one_host_or_without_replicas_gets_one_note_and_no_problem() {
    for (layout, note) in [
        ("a1 a4, a2 a5, a3 a6", "on one host"),
        ("a1, a2, b1", "no replicas"),
        ("a1, a2", "no replicas"),
    ] {
        let Report { problems, notes, .. } = plan(layout, Goal::Check);
        assert!(
            problems.is_empty() && matches!(&notes[..], [only] if only.contains(note)),
            "{layout}: {notes:?}"
        );
    }
}
