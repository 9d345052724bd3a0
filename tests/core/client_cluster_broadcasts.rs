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

/// Returns a map in which these primaries have equal shares of the slots.
fn shards(hosts: &str) -> String {
    let count = hosts.len();
    let ranges = hosts.chars().enumerate().map(|(nth, host)| {
        let (first, last) = (16_384 * nth / count, 16_384 * (nth + 1) / count - 1);
        format!("*3\r\n:{first}\r\n:{last}\r\n*3\r\n+{host}\r\n:1\r\n+{host}\r\n")
    });
    format!("*{count}\r\n{}", String::from_iter(ranges))
}

/// Returns a client whose map of these primaries is two seconds old.
fn idle(hosts: &str) -> Net {
    let mut net = net("redis-cluster://a:1?timeout_ms=500");
    net.submit("DBSIZE");
    net.wait(2_000, &mut |at, command| sized(hosts, at, command));
    net.asked.clear();
    net
}

/// `a` has 1 key, `b` 10, and `c` 100.
fn sized(hosts: &str, address: &str, command: &str) -> Option<String> {
    match command {
        "CLUSTER SLOTS" => Some(shards(hosts)),
        "DBSIZE" => Some(format!(":{}\r\n", 10_u32.pow((address.as_bytes()[0] - b'a').into()))),
        _ => cluster(address, command),
    }
}

#[test]
fn an_idle_client_counts_the_keys_of_the_current_primaries() {
    for (old, new, size) in [
        ("a", "ab", "11"),
        ("ab", "abc", "111"),
        ("ab", "ac", "101"),
        ("abc", "ab", "11"),
    ] {
        for (is_old_node_up, is_map_late) in [(true, false), (true, true), (false, false)] {
            let mut net = idle(old);
            net.submit("DBSIZE");
            let replies = net.settle(&mut |at, command| match (at, command) {
                ("a:1", "CLUSTER SLOTS") if is_map_late && old != "a" => Some("-ERR no map\r\n".into()),
                _ => sized(new, at, command).filter(|_| is_old_node_up || new.contains(&at[..1])),
            });
            assert_eq!(results(replies), [size], "{old} to {new}");
        }
    }
}

#[test]
fn a_new_shard_gets_a_broadcast_once_and_before_later_commands() {
    for first in ["FLUSHALL", "SCRIPT LOAD x", "FUNCTION LOAD x", "ACL DELUSER x"] {
        for has_map in [true, false] {
            let mut net = idle("ab");
            net.submit(first);
            net.submit("SET foo 1");
            let replies = net.settle(&mut |at, command| match (at, command) {
                (_, "CLUSTER SLOTS") if !has_map => Some("-ERR no map\r\n".into()),
                ("b:1", "SET foo 1") => Some("-MOVED 12182 c:1\r\n".into()),
                _ => sized("abc", at, command),
            });
            assert_eq!(results(replies), ["OK", "OK"]);
            let at_new = Vec::from_iter(net.asked.iter().filter_map(|it| it.strip_prefix("c:1: ")));
            assert_eq!(at_new, [first, "SET foo 1"]);
            assert_eq!(net.asked.iter().filter(|it| it.ends_with(first)).count(), 3);
        }
    }
}

#[test]
fn a_successor_does_not_repeat_a_flush_that_its_primary_has_run() {
    let mut net = idle("ab");
    net.submit("FLUSHALL");
    let replies = net.settle(&mut |at, command| match (at, command) {
        ("a:1", "CLUSTER SLOTS") => Some("-ERR no map\r\n".into()),
        _ => sized("ac", at, command),
    });
    assert_eq!(results(replies), ["OK"]);
    assert!(!net.asked.contains(&"c:1: FLUSHALL".into()));
}

#[test]
fn a_broadcast_ends_by_its_deadline_if_no_map_arrives() {
    let mut net = idle("ab");
    net.submit("FLUSHALL");
    let replies = net.wait(500, &mut |at, command| match command {
        "CLUSTER SLOTS" => (at == "a:1").then(|| "-ERR no map\r\n".into()),
        _ => cluster(at, command),
    });
    assert_eq!(results(replies), ["OK"]);
}

#[test]
fn broadcasts_share_a_recent_map_and_health_checks_fetch_none() {
    for (command, fetches) in [("DBSIZE", 1), ("PING", 0), ("INFO", 0)] {
        let mut net = idle("ab");
        for _ in 0..9 {
            net.submit(command);
            assert_eq!(net.wait(100, &mut |at, command| sized("ab", at, command)).len(), 1);
        }
        assert_eq!(net.asked.iter().filter(|it| it.ends_with("SLOTS")).count(), fetches);
    }
}

#[test]
fn script_queries_and_loads_are_resent_after_a_lost_connection() {
    for command in ["SCRIPT EXISTS x", "SCRIPT LOAD x"] {
        let mut net = idle("a");
        net.closes_on = Some("SCRIPT");
        net.submit(command);
        assert_eq!(net.settle(&mut |at, command| sized("a", at, command)), []);
        net.closes_on = None;
        assert_eq!(
            results(net.wait(400, &mut |at, command| sized("a", at, command))),
            ["OK"]
        );
    }
}

#[test]
fn a_flush_keeps_its_place_in_a_pipeline_after_a_failover_or_a_new_shard() {
    for hosts in ["ac", "abc"] {
        for commands in [["GET foo", "FLUSHALL"], ["FLUSHALL", "SET foo 1"]] {
            let mut net = idle("ab");
            let argv = commands.map(|command| Vec::from_iter(command.split(' ')));
            net.client.submit_all(&argv, net.now).unwrap();
            net.wait(400, &mut |at, command| match (at, command) {
                ("a:1", "CLUSTER SLOTS") if hosts == "ac" => Some("-ERR no map\r\n".into()),
                ("b:1", "FLUSHALL") if hosts == "ac" => {
                    Some("-READONLY You can't write against a read only replica.\r\n".into())
                }
                ("b:1", _) if command.contains("foo") => Some("-MOVED 12182 c:1\r\n".into()),
                _ => sized(hosts, at, command),
            });
            let at_new = net.asked.iter().filter_map(|it| it.strip_prefix("c:1: "));
            assert_eq!(Vec::from_iter(at_new.filter(|it| commands.contains(it))), commands);
        }
    }
}

#[test]
fn a_pipeline_with_an_invalid_command_does_not_run_its_flush() {
    for invalid in [&["RENAME", "foo", "bar"][..], &["GET"]] {
        let mut net = idle("ab");
        // The server is asked about an arity before that is refused.
        let accepted = net
            .client
            .submit_all(&[vec!["FLUSHALL"], invalid.to_vec()], net.now)
            .map_or(0, Iterator::count);
        let ended = net.settle(&mut cluster);
        assert!(
            ended.len() == accepted && ended.iter().all(|(_, result)| result.is_err()),
            "{ended:?}"
        );
        assert!(!net.asked.iter().any(|it| it.ends_with("FLUSHALL")));
    }
}
