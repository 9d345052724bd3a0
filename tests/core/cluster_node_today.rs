//! What nodes of Redis 7.2 and Valkey 9.1 do and those of 7.0 do not: shard ids, names, ranks and delays.

use quorate::cluster::bus::NodeFlags;
use quorate::cluster::node::{Node, Profile, Trace};

use crate::cluster_net::{Net, config, id};

fn valkey(masters: usize, replicas: usize) -> Net {
    let mut net = Net::cluster_with(masters, replicas, |config| config.profile = Profile::Valkey);
    net.run(3_000);
    net
}

fn replicas_of(net: &Net, master: usize) -> Vec<usize> {
    (0..net.nodes.len())
        .filter(|at| net.nodes[*at].master() == Some(id(master)))
        .collect()
}

fn when(net: &Net, wanted: impl FnMut(&Trace) -> bool) -> u64 {
    net.find_trace(wanted).expect("it happened").0
}

#[test]
fn a_shard_keeps_its_id_through_a_failover_and_a_restart() {
    let mut net = Net::cluster(3, 1);
    assert!(!net.files[&0].contains("shard-id"), "nobody has spoken of shards");
    let shard = net.command(0, "myshardid");
    net.run(3_000);
    assert_ne!(net.command(1, "myshardid"), shard);
    net.stop(0);
    net.run_until(|net| net.nodes[3].master().is_none());
    net.restart(3);
    assert_eq!(net.command(3, "myshardid"), shard);

    net.ok(4, &format!("replicate {}", id(2)));
    assert_eq!(net.command(4, "myshardid"), net.command(2, "myshardid"));
    net.ok(4, "reset soft");
    assert_ne!(net.command(4, "myshardid"), net.command(2, "myshardid"));
}

#[test]
fn a_human_name_reaches_the_others_and_their_files() {
    let mut net = Net::cluster(3, 0);
    assert!(net.nodes[0].set_human_name("a,shard-id=b", net.now).is_err());
    net.nodes[0].set_human_name("cache-0", net.now).unwrap();
    net.run(3_000);
    assert!(net.files[&1].contains("127.0.0.1:7000@17000,,nodename=cache-0 master"));
    net.restart(1);
    assert_eq!(net.nodes[1].human_name(id(0)), Some("cache-0"));
    assert!(!net.nodes[1].nodes_text().contains("cache-0"));
}

/// `clusterGetReplicaRank`, valkey#2227.
#[test]
fn the_tied_replica_with_the_smaller_id_starts_its_election_without_delay() {
    let mut net = valkey(3, 2);
    let replicas = replicas_of(&net, 0);
    net.stop(0);
    net.run_until(|net| net.nodes[replicas[0]].master().is_none());
    let failed = when(&net, |trace| matches!(trace, Trace::Failed { .. }));
    let asked = when(&net, |trace| matches!(trace, Trace::ElectionStarted { .. }));
    assert!(asked - failed < config(0).node_timeout / 30, "{failed} {asked}");
    let second = net.find_trace(|trace| matches!(trace, Trace::ElectionScheduled { rank: 1, .. }));
    assert_eq!(second.map(|found| found.1), Some(replicas[1]));
}

/// valkey#2449.
#[test]
fn an_election_is_delayed_while_the_other_replica_is_silent() {
    let mut net = valkey(3, 2);
    let replicas = replicas_of(&net, 0);
    net.stop(replicas[0]);
    net.stop(0);
    net.run_until(|net| net.flag(1, replicas[1], NodeFlags::MASTER));
    let unit = config(0).node_timeout / 30;
    let planned = when(
        &net,
        |trace| matches!(trace, Trace::ElectionScheduled { delay_ms, .. } if (3 * unit..4 * unit).contains(delay_ms)),
    );
    assert!(when(&net, |trace| matches!(trace, Trace::ElectionStarted { .. })) >= planned + 3 * unit);
}

/// valkey#1018.
#[test]
fn an_election_waits_for_a_failed_shard_with_a_smaller_id() {
    for (first, second, waits) in [(0, 1, true), (1, 0, false)] {
        let mut net = valkey(5, 1);
        net.stop(replicas_of(&net, first)[0]);
        net.stop(first);
        net.run_until(|net| net.all_see_failed(first));
        let heir = replicas_of(&net, second)[0];
        net.stop(second);
        net.run_until(|net| net.nodes[heir].master().is_none());
        let planned = when(&net, |trace| matches!(trace, Trace::ElectionScheduled { .. }));
        let asked = when(&net, |trace| matches!(trace, Trace::ElectionStarted { .. }));
        assert_eq!(asked > planned, waits);
    }
}

/// A server that only speaks TLS writes 0 as the plain port.
#[test]
fn a_tls_only_file_gives_the_tls_ports() {
    let file = format!(
        "{} 127.0.0.1:0@17000,,tls-port=7000 myself,master - 0 0 1 connected 0-99\n\
         {} 127.0.0.1:0@17001,,tls-port=7001 master - 0 0 2 connected 100-16383\n\
         vars currentEpoch 2 lastVoteEpoch 0\n",
        id(0),
        id(1)
    );
    let text = Node::restore(config(0), &file, 1_000).expect("a node").nodes_text();
    assert!(text.contains("127.0.0.1:7001@17001"), "{text}");
}
