//! The client knows of a new primary, or of a sick replica, before an error tells.

use quorate::client::Channels;

use crate::client_failover_time::lose;
use crate::client_guarantees::{net, results};
use crate::client_servers::{Net, OK, sentinel};

const URL: &str = "redis-sentinel://s1,s2,s3?master=orders";

fn announce(net: &mut Net, channel: &str, payload: &str) {
    let link = *net.links.iter().find(|(_, address)| *address == "s3:26379").unwrap().0;
    let message = format!("*3\r\n+message\r\n+{channel}\r\n+{payload}\r\n");
    net.client.received(link, message.as_bytes(), net.now).unwrap();
}

fn writes(net: &Net) -> Vec<&str> {
    net.asked
        .iter()
        .map(String::as_str)
        .filter(|asked| asked.ends_with("SET k 2"))
        .collect()
}

fn started(url: &str) -> Net {
    let mut net = net(url);
    net.submit("SET k 1");
    assert_eq!(
        results(net.wait(100, &mut |address, command| sentinel(address, command, "m1:1"))),
        ["OK"]
    );
    net
}

#[test]
fn writes_wait_from_a_failovers_election_until_its_end_or_its_abort() {
    for (channel, payload, master) in [
        ("+promoted-slave", "slave m2:1 m2 1 @ orders m1 1", "m2:1"),
        ("+switch-master", "orders m1 1 m2 1", "m2:1"),
        ("-failover-abort-no-good-slave", "master orders m1 1", "m1:1"),
    ] {
        let mut net = started(URL);
        announce(&mut net, "+elected-leader", "master orders m1 1");
        let read = net.submit("GET k");
        net.submit("SET k 2");
        let ended = net.wait(900, &mut |address, command| sentinel(address, command, "m1:1"));
        assert_eq!((ended, writes(&net)), (vec![(read, Ok("\"OK\"".into()))], vec![]));
        announce(&mut net, channel, payload);
        assert_eq!(
            results(net.wait(100, &mut |address, command| sentinel(address, command, master))),
            ["OK"],
            "{channel}"
        );
        assert_eq!(writes(&net), [format!("{master}: SET k 2")]);
    }
}

#[test]
fn another_masters_failover_holds_nothing_and_a_held_write_keeps_its_deadline() {
    let mut answer = |address: &str, command: &str| sentinel(address, command, "m1:1");
    let mut net = started(&format!("{URL}&timeout_ms=500"));
    announce(&mut net, "+elected-leader", "master other m1 1");
    net.submit("SET k 1");
    assert_eq!(results(net.settle(&mut answer)), ["OK"]);
    announce(&mut net, "+elected-leader", "master orders m1 1");
    net.submit("SET k 2");
    let error = net.wait(500, &mut answer).remove(0).1.unwrap_err();
    assert_eq!((error.code(), error.may_be_done()), ("timed_out", false));
    // The failover's leader is never heard of again.
    net.wait(10_000, &mut answer);
    net.submit("SET k 3");
    assert_eq!(
        (results(net.settle(&mut answer)), writes(&net)),
        (vec!["OK".into()], vec![])
    );
}

#[test]
fn a_failover_during_a_gap_in_the_subscription_is_found_when_that_ends() {
    let mut net = started("redis-sentinel://s1?master=orders");
    lose(&mut net, "s1:26379");
    // The old primary still accepts writes.
    let mut answer =
        |address: &str, command: &str| sentinel(address, command, if address == "m1:1" { "m1:1" } else { "m2:1" });
    net.wait(1_000, &mut answer);
    net.submit("SET k 2");
    net.settle(&mut answer);
    assert_eq!(writes(&net), ["m2:1: SET k 2"]);
}

#[test]
fn a_client_that_only_publishes_or_listens_leaves_a_demoted_primary() {
    for listens in [false, true] {
        let mut net = net("redis://a:1");
        (net.hello, net.shows_handshakes) = ("", true);
        let role = |name: &str| Some(format!("%1\r\n+role\r\n+{name}\r\n"));
        let mut is_demoted = false;
        let mut step = |net: &mut Net, demotes: bool| {
            is_demoted |= demotes;
            if !listens {
                net.submit("PUBLISH news 1");
            }
            // The address leads new connections to the new primary.
            let is_old = is_demoted && net.endpoints.len() == 1;
            net.wait(250, &mut |_, command| match command {
                "HELLO" if is_old => role("replica"),
                _ if command.starts_with("HELLO") => role("master"),
                "SUBSCRIBE news" => Some(">3\r\n+subscribe\r\n+news\r\n:1\r\n".into()),
                _ => Some(OK.into()),
            });
        };
        if listens {
            net.client.subscribe(Channels::Named, b"news", 0);
        }
        (0..8).for_each(|_| step(&mut net, false));
        assert_eq!(net.endpoints.len(), 1);
        (0..8).for_each(|_| step(&mut net, true));
        assert!(
            !net.links.contains_key(&1) && !net.links.is_empty(),
            "{listens} {:?}",
            net.asked
        );
    }
}

#[test]
fn reads_leave_a_loading_or_frozen_replica_within_a_second() {
    for sickness in [Some("-LOADING wait\r\n"), None] {
        let mut net = net("redis-sentinel://s1?master=orders&reads=replica");
        let servers = |reply: Option<&'static str>| {
            move |address: &str, command: &str| match (address, command) {
                (_, "SENTINEL REPLICAS orders") => Some("*1\r\n*4\r\n+ip\r\n+r1\r\n+port\r\n+1\r\n".into()),
                ("r1:1", "GET k") => reply.map(String::from),
                _ => sentinel(address, command, "m1:1"),
            }
        };
        net.submit("GET k");
        assert_eq!(results(net.wait(100, &mut servers(Some("+replica\r\n")))), ["replica"]);
        net.submit("GET k");
        assert_eq!(results(net.wait(1_000, &mut servers(sickness))), ["OK"], "{sickness:?}");
    }
}

#[test]
fn a_client_that_starts_during_a_failover_holds_its_writes_too() {
    let mut net = net(URL);
    net.submit("SET k 2");
    let mut promoting = |address: &str, command: &str| match (address, command) {
        ("s3:26379", "SENTINEL MASTER orders") => Some("*2\r\n+failover-state\r\n+wait_promotion\r\n".into()),
        _ => sentinel(address, command, "m1:1"),
    };
    assert_eq!(net.wait(900, &mut promoting), []);
    announce(&mut net, "+promoted-slave", "slave m2:1 m2 1 @ orders m1 1");
    net.wait(100, &mut |address, command| sentinel(address, command, "m2:1"));
    assert_eq!(writes(&net), ["m2:1: SET k 2"]);
}

#[test]
fn a_clusters_first_read_leaves_a_frozen_replica_within_a_second() {
    let mut net = net("redis-cluster://a:1?reads=replica");
    net.shows_handshakes = true;
    net.submit("GET k");
    let ended = net.wait(1_000, &mut |address, command| match (address, command) {
        (_, "") => Some(String::new()),
        ("r:1", _) => None,
        (_, "CLUSTER SLOTS") => {
            Some("*1\r\n*4\r\n:0\r\n:16383\r\n*3\r\n+a\r\n:1\r\n+a\r\n*3\r\n+r\r\n:1\r\n+r\r\n".into())
        }
        _ => Some(OK.into()),
    });
    assert_eq!(results(ended), ["OK"]);
    assert!(net.asked.contains(&"r:1: HELLO 3".into()));
}
