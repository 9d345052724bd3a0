//! A cluster client sends most commands before its router knows them. That must change no decision.

use std::collections::BTreeSet;

use proptest::prelude::*;

use crate::client_guarantees::net;
use crate::client_servers::cluster;

const REJECTIONS: [&str; 5] = [
    "-MOVED 12182 a:1\r\n",
    "-ASK 12182 a:1\r\n",
    "-TRYAGAIN later\r\n",
    "-CLUSTERDOWN down\r\n",
    "-ERR other\r\n",
];

/// Runs the steps, and returns what the servers and the callers saw.
fn run(url: &str, steps: &[(u8, usize, u64)]) -> Vec<String> {
    let mut net = net(url);
    let (mut seen, mut pending) = (Vec::new(), BTreeSet::new());
    let mut is_b_silent = false;
    for (step, &(action, choice, milliseconds)) in steps.iter().enumerate() {
        let key = ["foo", "bar"][choice % 2];
        let pipeline = [vec!["INCR", key], vec!["DEL", "foo"], vec!["DECR", key]];
        match action {
            0..=2 => pending.extend([net.submit(&format!("SET {key} {step}"))]),
            3 => pending.extend([net.submit("DEL foo bar")]),
            4 | 5 => pending.extend(net.client.submit_all(&pipeline, net.now).unwrap()),
            6 => _ = pending.pop_last().map(|request| net.client.cancel(request, net.now)),
            7 => is_b_silent = true,
            8 => {
                is_b_silent = false;
                for link in std::mem::take(&mut net.links).into_keys() {
                    _ = net.client.closed(link, net.now);
                }
            }
            _ => {
                let mut rejection = REJECTIONS.get(choice);
                let ended = net.wait(milliseconds, &mut |address, command| match (address, command) {
                    ("b:1", _) if is_b_silent && !command.is_empty() => None,
                    ("b:1", _) if command.contains("foo") && rejection.is_some() => Some((*rejection.take()?).into()),
                    _ => cluster(address, command),
                });
                pending.retain(|request| ended.iter().all(|(other, _)| other != request));
                seen.push(format!("{ended:?} {:?}", std::mem::take(&mut net.asked)));
            }
        }
        seen.push(format!("{} {}", net.client.stats().in_flight, net.client.waiting()));
    }
    seen
}

proptest! {
    /// With a cache, every command is registered at once. These commands are all writes, so it changes nothing else.
    #[test]
    fn direct_sends_have_the_same_outcomes_as_registered_requests(
        steps in prop::collection::vec((0..14_u8, 0..12_usize, 0..400_u64), 0..60),
    ) {
        let url = "redis-cluster://a:1?timeout_ms=1000&silence_ms=0";
        prop_assert_eq!(run(url, &steps), run(&format!("{url}&cache_mb=1"), &steps));
    }
}

#[test]
fn no_command_of_a_refused_pipeline_is_sent() {
    let mut net = net("redis-cluster://a:1");
    net.submit("SET foo 1");
    net.settle(&mut cluster);
    let pipeline = [vec!["INCR", "foo"], vec!["RENAME", "foo", "bar"]];
    assert!(net.client.submit_all(&pipeline, 0).is_err());
    assert_eq!(net.settle(&mut |_, command| panic!("{command}")), []);
    assert_eq!(net.client.waiting(), 0);
}

#[test]
fn a_read_goes_to_a_replica_although_the_primary_is_connected() {
    let mut net = net("redis-cluster://a:1?reads=replica");
    let mut nodes = |_: &str, command: &str| match command {
        "CLUSTER SLOTS" => Some("*1\r\n*4\r\n:0\r\n:16383\r\n*3\r\n+a\r\n:1\r\n+a\r\n*3\r\n+r\r\n:1\r\n+r\r\n".into()),
        "ROLE" => Some("*5\r\n+slave\r\n+a\r\n:1\r\n+connected\r\n:1\r\n".into()),
        "GET k" | "SET k 1" | "" => Some("+OK\r\n".into()),
        _ => panic!("{command}"),
    };
    for (command, node) in [("SET k 1", "a:1"), ("GET k", "r:1"), ("SET k 1", "a:1")] {
        net.submit(command);
        net.settle(&mut nodes);
        assert_eq!(net.asked.last(), Some(&format!("{node}: {command}")));
    }
}
