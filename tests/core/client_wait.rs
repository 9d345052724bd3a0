//! `WAIT`: where it is accepted, which connections it asks, and how it ends when their server fails.

use crate::client_failover_time::lose;
use crate::client_guarantees::{net, pipeline, results};
use crate::client_options::{URLS, servers};
use crate::client_servers::Net;

const CLUSTER: &str = URLS[1];

fn up(address: &str, command: &str) -> Option<String> {
    match command.split(' ').next() {
        Some("WAIT" | "EXISTS") => Some(":1\r\n".into()),
        _ => servers(address, command),
    }
}

fn down(address: &str, command: &str) -> Option<String> {
    up(address, command).filter(|_| address != "a:1")
}

/// Servers that leave `WAIT` unanswered.
fn holding(address: &str, command: &str) -> Option<String> {
    if command.starts_with("WAIT") {
        Some(String::new())
    } else {
        up(address, command)
    }
}

fn connected(url: &str) -> Net {
    let mut net = net(url);
    net.submit("SET bar 0");
    assert!(net.settle(&mut up)[0].1.is_ok());
    net
}

fn argv(commands: &str) -> Vec<Vec<&str>> {
    commands
        .split(',')
        .map(|command| command.split(' ').collect())
        .collect()
}

fn in_session(net: &mut Net, commands: &str) -> Result<(), quorate::client::Error> {
    let session = net.client.session();
    let submit = |argv: &Vec<&str>| net.client.submit_in(session, argv, net.now).map(drop);
    argv(commands).iter().try_for_each(submit)
}

#[test]
fn a_wait_without_a_write_of_its_own_is_refused_with_the_right_form() {
    for url in URLS {
        for wait in ["WAIT 1 100", "WAITAOF 0 1 100"] {
            let mut net = connected(url);
            let (leading, queued) = (format!("GET bar,{wait},DEL bar"), format!("DEL bar,{wait}"));
            let refusals = [
                net.client.submit(&argv(wait)[0], 0).err(),
                net.client.submit_for(b"bar", &argv(wait)[0], 0).err(),
                net.client.submit_all(&argv(&leading), 0).err(),
                net.client.submit_transaction(&argv(&queued), 0).err(),
                in_session(&mut net, &leading).err(),
                in_session(&mut net, &format!("DEL bar,MULTI,{queued}")).err(),
            ];
            for (form, refusal) in refusals.into_iter().enumerate() {
                let error = refusal.unwrap_or_else(|| panic!("{url}: form {form} is accepted"));
                assert_eq!(error.code(), "invalid_argument");
                assert!(error.to_string().contains("last in a pipeline"), "{error}");
            }
        }
    }
}

#[test]
fn a_blocked_wait_delays_no_other_caller_and_is_closed_when_cancelled() {
    for url in URLS {
        let mut net = connected(url);
        let wait = pipeline(&mut net, &["SET bar 1", "WAIT 2 0"])[1];
        assert_eq!(net.settle(&mut holding).len(), 1, "{url}");
        net.submit("GET bar");
        pipeline(&mut net, &["SET bar 2", "WAIT 1 0"]);
        assert_eq!(results(net.settle(&mut up)), ["a", "OK", "1"], "{url}");
        let links = net.links.len();
        net.client.cancel(wait, net.now).unwrap();
        assert_eq!((net.settle(&mut up), net.links.len()), (Vec::new(), links - 1), "{url}");
    }
}

#[test]
fn a_pipeline_with_a_wait_has_had_no_effect_if_its_server_was_down() {
    for url in URLS {
        let mut net = connected(&format!("{url}&timeout_ms=9000"));
        lose(&mut net, "a:1");
        pipeline(&mut net, &["SET bar 1", "WAIT 1 100"]);
        let ended = net.wait(9_101, &mut down);
        let outcomes = ended
            .iter()
            .map(|(_, result)| result.as_ref().map_err(|it| (it.code(), it.may_be_done())));
        assert_eq!(
            Vec::from_iter(outcomes),
            [Err(("timed_out", false)); 2],
            "{url}: {ended:?}"
        );
        net.asked.clear();
        pipeline(&mut net, &["SET bar 2", "WAIT 1 100"]);
        assert_eq!(results(net.wait(3_000, &mut up)), ["OK", "1"], "{url}");
        assert!(!net.asked.contains(&"a:1: SET bar 1".into()), "{url}");
    }
}

#[test]
fn a_wait_that_fails_after_its_write_says_that_the_pipeline_may_have_run() {
    for url in URLS {
        for (is_lost, code) in [(true, "unknown_outcome"), (false, "timed_out")] {
            let mut net = connected(&format!("{url}&timeout_ms=1000&retry_writes=1"));
            pipeline(&mut net, &["SET bar 1", "WAIT 1 100"]);
            assert_eq!(results(net.settle(&mut holding)), ["OK"]);
            if is_lost {
                lose(&mut net, "a:1");
            }
            let [(_, Err(error))] = &net.wait(1_101, &mut up)[..] else {
                panic!("{url}")
            };
            assert_eq!((error.code(), error.may_be_done()), (code, true), "{url}: {error}");
        }
    }
}

#[test]
fn a_wait_that_is_due_before_it_was_sent_does_not_deny_its_write() {
    let mut net = connected(&format!("{CLUSTER}&timeout_ms=1000"));
    pipeline(&mut net, &["SET bar 1", "WAIT 1 100"]);
    net.settle(&mut |address, command| {
        if command == "SET bar 1" {
            Some(String::new())
        } else {
            up(address, command)
        }
    });
    net.now += 2_000;
    net.client
        .received(*net.links.keys().last().unwrap(), b"+OK\r\n", net.now)
        .unwrap();
    net.client.tick(net.now);
    let ended = net.wait(1, &mut holding);
    assert!(
        matches!(&ended[..], [(_, Ok(_)), (_, Err(error))] if error.may_be_done()),
        "{ended:?}"
    );
}

#[test]
fn a_cluster_gives_the_lowest_count_of_the_nodes_that_the_pipeline_wrote_to() {
    let mut counts = |address: &str, command: &str| match command {
        "WAIT 2 9" if address == "a:1" => Some(":2\r\n".into()),
        "WAITAOF 1 1 9" => Some(
            if address == "a:1" {
                "*2\r\n:1\r\n:0\r\n"
            } else {
                "*2\r\n:0\r\n:1\r\n"
            }
            .into(),
        ),
        _ => up(address, command),
    };
    let mut net = connected(CLUSTER);
    pipeline(
        &mut net,
        &[
            "SET bar 1",
            "GET foo",
            "WAIT 2 9",
            "SET foo 1",
            "WAIT 2 9",
            "WAITAOF 1 1 9",
        ],
    );
    assert_eq!(results(net.settle(&mut counts)), ["OK", "b", "2", "OK", "1", "[0, 0]"]);
}

#[test]
fn a_wait_does_not_count_the_replicas_of_a_node_that_its_key_has_left() {
    for redirect in ["-MOVED 5061 b:1\r\n", "-ASK 5061 b:1\r\n"] {
        for is_session in [false, true] {
            let mut net = connected(CLUSTER);
            match is_session {
                true => in_session(&mut net, "SET bar 1,WAIT 1 9").unwrap(),
                false => _ = pipeline(&mut net, &["SET bar 1", "WAIT 1 9"]),
            }
            let mut moved = |address: &str, command: &str| {
                if command == "EXISTS bar" {
                    Some(redirect.into())
                } else {
                    up(address, command)
                }
            };
            assert_eq!(
                results(net.settle(&mut moved)),
                ["OK", "unknown_outcome"],
                "{redirect} {is_session}"
            );
        }
    }
}

#[test]
fn a_write_whose_node_has_refused_the_login_is_not_sent_on_a_connection_that_becomes_free() {
    let mut net = connected(CLUSTER);
    pipeline(&mut net, &["SET bar 1", "WAIT 1 9"]);
    assert_eq!(results(net.settle(&mut holding)), ["OK"]);
    let blocked = *net.links.keys().last().unwrap();
    net.hello = "-WRONGPASS invalid username-password pair\r\n";
    pipeline(&mut net, &["SET bar 2", "WAIT 1 9"]);
    assert_eq!(results(net.settle(&mut holding)), ["refused"; 2]);
    net.hello = "%0\r\n";
    net.client.received(blocked, b":1\r\n", net.now).unwrap();
    assert_eq!(results(net.wait(3_000, &mut up)), ["1"]);
    assert!(!net.asked.contains(&"a:1: SET bar 2".into()), "{:?}", net.asked);
}

#[test]
fn a_session_waits_for_a_redirected_write_whatever_its_first_socket_has_carried() {
    for redirect in ["-MOVED 5061 b:1\r\n", "-ASK 5061 b:1\r\n"] {
        let mut net = connected(CLUSTER);
        for _ in 0..20 {
            pipeline(&mut net, &["SET bar 1", "SET bar 1", "WAIT 1 9"]);
            net.settle(&mut up);
        }
        let mut moved = |address: &str, command: &str| match (address, command) {
            ("a:1", "SET bar 2") => Some(redirect.into()),
            _ => up(address, command),
        };
        let session = net.client.session();
        for (command, reply) in [("SET bar 2", "OK"), ("WAIT 1 9", "1")] {
            net.client.submit_in(session, &argv(command)[0], net.now).unwrap();
            assert_eq!(results(net.settle(&mut moved)), [reply], "{redirect}");
        }
    }
}
