//! A `WAIT` outside a pipeline or session, whose server cannot be reached.

use crate::client_failover_time::lose;
use crate::client_guarantees::{net, only_error, results};
use crate::client_options::{URLS, servers};
use crate::client_servers::Net;

fn up(address: &str, command: &str) -> Option<String> {
    match command.starts_with("WAIT") {
        true => Some(":1\r\n".into()),
        false => servers(address, command),
    }
}

fn down(address: &str, command: &str) -> Option<String> {
    up(address, command).filter(|_| address != "a:1")
}

fn after(url: &str, commands: &[&str]) -> Net {
    let mut net = net(url);
    for command in commands {
        net.submit(command);
        assert!(net.settle(&mut up)[0].1.is_ok());
    }
    net
}

fn disconnected(url: &str) -> Net {
    let mut net = after(url, &["GET bar"]);
    lose(&mut net, "a:1");
    net
}

#[test]
fn an_unsent_wait_backs_off_until_its_server_is_back() {
    for url in URLS {
        let mut net = disconnected(url);
        net.submit("WAIT 1 100");
        assert_eq!(net.wait(30_000, &mut down), [], "{url}");
        let attempts = net.endpoints.iter().filter(|(address, ..)| address == "a:1").count();
        assert!(attempts < 150, "{url}: {attempts}");
        assert_eq!(results(net.wait(2_000, &mut up)), ["1"], "{url}");
    }
}

#[test]
fn an_unsent_wait_times_out_with_the_cause() {
    // Without a deadline, the limit on outages is checked when an attempt fails. With sentinels, one takes 5 s.
    for (command, limit, slack) in [("WAIT 1 100", 60_101, 0), ("WAIT 1 0", 60_000, 7_000)] {
        for url in URLS {
            let mut net = disconnected(url);
            net.submit(command);
            assert_eq!(net.wait(limit - 1, &mut down), [], "{url}");
            let ended = net.wait(1 + slack, &mut down);
            assert_eq!(ended.len(), 1, "{url}: {command}");
            let error = only_error(ended);
            assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");
            assert!(error.to_string().contains("no route"), "{url}: {error}");
        }
    }
}

#[test]
fn a_wait_that_times_out_during_the_handshake_was_not_sent() {
    for url in &URLS[..2] {
        let mut net = disconnected(&format!("{url}&timeout_ms=1000"));
        net.hello = "";
        net.submit("WAIT 1 100");
        let error = only_error(net.wait(1_101, &mut up));
        assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");
    }
}

#[test]
fn an_unsent_wait_goes_to_the_new_primary_of_a_cluster() {
    let mut net = disconnected(URLS[1]);
    net.submit("WAIT 1 100");
    assert_eq!(net.wait(5_000, &mut down), []);
    let mut replaced = |address: &str, command: &str| Some(down(address, command)?.replace("\na\r", "\nc\r"));
    assert_eq!(results(net.wait(3_000, &mut replaced)), ["1"]);
    assert!(net.asked.contains(&"c:1: WAIT 1 100".into()), "{:?}", net.asked);
}

#[test]
fn an_unsent_wait_fails_at_once_with_fail_fast() {
    for url in URLS {
        let mut net = disconnected(&format!("{url}&fail_fast=1"));
        for _ in 0..3 {
            net.wait(10_300, &mut down);
            net.submit("WAIT 1 100");
            let error = only_error(net.wait(20, &mut down));
            assert!(
                error.code().ends_with("unreachable") && error.to_string().contains("no route"),
                "{url}: {error}"
            );
        }
    }
}

#[test]
fn a_cancelled_wait_makes_no_further_attempts() {
    for url in &URLS[..2] {
        let mut net = disconnected(url);
        let wait = net.submit("WAIT 1 0");
        net.wait(5_000, &mut down);
        net.client.cancel(wait, net.now).unwrap();
        assert_eq!(net.wait(30_000, &mut down), []);
        assert_eq!(net.client.next_tick_ms(), None, "{url}");
    }
}

#[test]
fn a_wait_behind_another_does_not_count_replicas_on_the_next_connection() {
    for url in URLS {
        let mut net = after(url, &["SET bar 1", "WAIT 1 100"]);
        net.submit("WAIT 2 100");
        net.submit("WAIT 3 100");
        net.settle(&mut |_, _| None);
        lose(&mut net, "a:1");
        assert_eq!(results(net.wait(1_000, &mut up)), ["unknown_outcome"; 2], "{url}");
    }
}

#[test]
fn announced_maintenance_extends_the_deadline_of_a_wait() {
    let mut net = after(
        "redis://a:1?maintenance_notices=1&silence_ms=0&socket_timeout=60",
        &["SET bar 1"],
    );
    net.submit("WAIT 1 100");
    net.wait(59_000, &mut |address, command| {
        up(address, command).filter(|_| command != "WAIT 1 100")
    });
    let notice = b">3\r\n+MIGRATING\r\n:1\r\n:10\r\n";
    net.client.received(1, notice, net.now).unwrap();
    assert_eq!(net.wait(5_000, &mut |_, _| None), []);
    net.client.received(1, b":1\r\n", net.now).unwrap();
    assert_eq!(results(net.settle(&mut up)), ["1"]);
}
