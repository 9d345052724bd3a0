//! Commands for every node of a cluster, when nodes fail or refuse them.

use crate::client_guarantees::{net, results};
use crate::client_servers::{Answer, Net, cluster};

/// Returns a map in which `a` has the first half of the slots, and these nodes the second.
fn map(primary: &str, replica: &str) -> Option<String> {
    let [a, primary, replica] = ["a", primary, replica].map(|host| format!("*3\r\n+{host}\r\n:1\r\n+{host}\r\n"));
    Some(format!(
        "*2\r\n*3\r\n:0\r\n:8191\r\n{a}*4\r\n:8192\r\n:16383\r\n{primary}{replica}"
    ))
}

fn healthy(address: &str, command: &str) -> Option<String> {
    match command {
        "CLUSTER SLOTS" => map("b", "r"),
        _ => cluster(address, command),
    }
}

fn run(commands: &[&str], answer: Answer<'_>) -> (Vec<String>, Net) {
    let mut net = net("redis-cluster://a:1");
    net.submit("GET bar");
    net.settle(&mut healthy);
    commands.iter().for_each(|command| _ = net.submit(command));
    (results(net.wait(3_000, answer)), net)
}

#[test]
fn a_command_for_every_shard_follows_a_failover() {
    for commands in [&["FLUSHDB"][..], &["SET foo 1", "FLUSHDB"]] {
        for is_dead in [false, true] {
            let (replies, net) = run(commands, &mut |address, command| match (address, command) {
                ("b:1", _) if is_dead => None,
                ("b:1", "FLUSHDB") => Some("-READONLY You can't write against a read only replica.\r\n".into()),
                ("b:1", "SET foo 1") => Some("-MOVED 12182 r:1\r\n".into()),
                (_, "CLUSTER SLOTS") => map("r", "b"),
                _ => cluster(address, command),
            });
            assert_eq!(replies, ["OK"].repeat(commands.len()));
            for expected in ["a:1: FLUSHDB", "r:1: FLUSHDB"] {
                assert_eq!(net.asked.iter().filter(|it| *it == expected).count(), 1);
            }
        }
    }
}

#[test]
fn only_scripts_skip_a_dead_node_and_only_a_replica() {
    for (command, dead, expected) in [
        ("SCRIPT LOAD x", "r:1", &["OK"][..]),
        ("SCRIPT FLUSH", "r:1", &["OK"]),
        ("SCRIPT LOAD x", "b:1", &[]),
        ("ACL DELUSER x", "r:1", &[]),
    ] {
        let (replies, _) = run(&[command], &mut |at, command| {
            healthy(at, command).filter(|_| at != dead)
        });
        assert_eq!(replies, expected, "{command}");
    }
}
