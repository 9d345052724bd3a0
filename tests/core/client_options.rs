//! `fail_fast`, a library's handshake and a request's own timeout. The live tests have `key_prefix`.

use quorate::client::Config;

use crate::client_failover_time::{election, lose};
use crate::client_guarantees::{LOADING, connected, net, only_error, pipeline, results};
use crate::client_servers::{cluster, sentinel};

pub(crate) const URLS: [&str; 3] = [
    "redis://a:1?seed=1",
    "redis-cluster://a:1?seed=1",
    "redis-sentinel://s1,s2?master=orders",
];

pub(crate) fn servers(address: &str, command: &str) -> Option<String> {
    match address.starts_with('s') || command == "ROLE" {
        true => sentinel(address, command, "a:1"),
        false => cluster(address, command),
    }
}

#[test]
fn commands_fail_at_once_until_their_server_is_back() {
    for (url, is_frozen) in URLS.into_iter().flat_map(|url| [(url, false), (url, true)]) {
        let mut down = |address: &str, command: &str| {
            servers(address, command).filter(|_| address != "a:1" || (is_frozen && command.is_empty()))
        };
        let mut net = net(&format!("{url}&fail_fast=1"));
        net.shows_handshakes = true;
        net.submit("GET bar");
        net.settle(&mut servers);
        lose(&mut net, "a:1");
        net.submit("SET bar 1");
        let error = only_error(net.wait(if is_frozen { 5_020 } else { 0 }, &mut down));
        assert!(error.code().ends_with("unreachable") && !error.may_be_done(), "{error}");
        for _ in 0..8 {
            net.wait(10_300, &mut down);
            net.submit("BLPOP bar 0");
            pipeline(&mut net, &["SET bar 1", "GET bar"]);
            net.client
                .submit_transaction(&[vec!["SET", "bar", "1"]], net.now)
                .unwrap();
            let session = net.client.session();
            net.client.submit_in(session, &["WATCH", "bar"], net.now).unwrap();
            let codes = results(net.wait(20, &mut down));
            assert_eq!(
                (&codes[..4], codes.len()),
                (&vec![error.code().to_owned(); 4][..], 5),
                "{url}"
            );
            net.client.end_session(session, net.now).unwrap();
        }
        net.wait(if is_frozen { 6_300 } else { 1_500 }, &mut servers);
        net.submit("GET bar");
        assert_eq!(results(net.settle(&mut servers)), ["a"], "{url}");
        assert!(!net.asked.contains(&"a:1: SET bar 1".into()));
    }
}

#[test]
fn background_attempts_end_when_no_commands_come() {
    for url in &URLS[..2] {
        let mut net = net(&format!("{url}&enableOfflineQueue=false"));
        net.submit("GET bar");
        net.wait(65_000, &mut |_, _| None);
        assert_eq!(net.client.next_tick_ms(), None);
        net.submit("GET bar");
        assert_eq!(results(net.settle(&mut servers)), ["a"]);
    }
}

#[test]
fn failing_fast_keeps_other_shards_and_replicas_and_follows_a_failover() {
    let mut net = connected("redis-cluster://a:1?fail_fast=1&reads=any");
    lose(&mut net, "a:1");
    net.submit("DEL foo bar");
    assert!(only_error(net.wait(1_000, &mut election(true, 0, 1))).may_be_done());
    for (epoch, write) in [(1, "unreachable"), (2, "OK")] {
        net.wait(500, &mut election(true, 0, epoch));
        for command in ["GET foo", "GET bar", "GET bar", "SET bar 1"] {
            net.submit(command);
        }
        assert_eq!(
            results(net.wait(50, &mut election(true, 0, epoch))),
            ["b", "c", "c", write]
        );
    }
}

#[test]
fn failing_fast_does_not_wait_for_a_server_that_is_loading() {
    for url in &URLS[..2] {
        let mut net = connected(&format!("{url}&fail_fast=1"));
        net.submit("SET bar 1");
        let error = only_error(net.settle(&mut |_, _| Some(LOADING.into())));
        assert!(error.to_string().contains("LOADING") && !error.may_be_done(), "{error}");
    }
}

#[test]
fn failing_fast_still_reconnects_and_falls_back_to_resp2() {
    let mut net = net("redis://a:1?fail_fast=1");
    net.closes_on = Some("HELLO");
    for _ in 0..2 {
        net.submit("GET bar");
        assert_eq!(results(net.wait(100, &mut servers)), ["a"]);
        lose(&mut net, "a:1");
    }
}

#[test]
fn a_library_names_itself_and_extends_each_handshake_with_a_data_server() {
    for (url, protocol) in URLS.into_iter().flat_map(|url| [(url, 2), (url, 3)]) {
        let options = "lib_name=own&lib_version=7&on_connect=CLIENT%20NO-EVICT+on&on_connect=CLIENT+NO-TOUCH+on";
        let mut net = net(&format!("{url}&protocol={protocol}&{options}"));
        net.shows_handshakes = true;
        net.submit("GET bar");
        assert_eq!(results(net.settle(&mut servers)), ["a"]);
        net.asked.retain(|asked| asked.contains("CLIENT"));
        let expected = [
            "SETINFO LIB-NAME own",
            "SETINFO LIB-VER 7",
            "NO-EVICT on",
            "NO-TOUCH on",
        ];
        assert_eq!(net.asked, expected.map(|words| format!("a:1: CLIENT {words}")));
    }
}

#[test]
fn nothing_follows_a_refused_step_of_the_handshake() {
    for refused in ["SELECT 1", "ECHO x"] {
        let mut net = net("redis://a:1/1?on_connect=ECHO+x&fail_fast=1");
        let mut answer =
            |_: &str, command: &str| Some(if command == refused { "-ERR no\r\n" } else { "+OK\r\n" }.into());
        for _ in 0..2 {
            net.submit("GET bar");
            assert_eq!(results(net.wait(100, &mut answer)), ["refused"]);
            assert!(net.asked.last().unwrap().ends_with(refused));
        }
    }
}

#[test]
fn handshake_commands_that_would_confuse_the_client_are_refused() {
    for command in [
        "",
        "SELECT+1",
        "AUTH+x",
        "MULTI",
        "CLIENT+REPLY+OFF",
        "BLPOP+a+0",
        "ECHO+'x",
        "PING&lib_name=a%20b",
    ] {
        assert!(
            Config::from_url(&format!("redis://?on_connect={command}")).is_err(),
            "{command}"
        );
    }
}

#[test]
fn a_request_has_its_own_timeout() {
    for url in [
        "redis://a:1",
        "redis://a:1?timeout_ms=0",
        "redis-cluster://a:1?timeout_ms=1000",
    ] {
        for (command, timeout_ms) in [("GET bar", 50), ("BLPOP bar 0", 50), ("INCR bar", 70_000)] {
            let mut silent = |address: &str, words: &str| servers(address, words).filter(|_| !words.contains("bar"));
            let mut net = connected(url);
            net.client.set_timeout(Some(timeout_ms));
            net.submit(command);
            net.client.set_timeout(None);
            net.submit("BLPOP {bar}2 0");
            assert_eq!(net.wait(timeout_ms - 1, &mut silent), [], "{url}");
            let error = only_error(net.wait(1, &mut silent));
            assert!(error.may_be_done() || command == "GET bar", "{error}");
        }
    }
}

#[test]
fn a_driver_that_runs_only_during_calls_gets_no_outdated_failure() {
    for (url, is_frozen) in URLS.into_iter().flat_map(|url| [(url, false), (url, true)]) {
        let mut net = net(&format!("{url}&fail_fast=1"));
        net.shows_handshakes = true;
        net.submit("GET bar");
        net.settle(&mut servers);
        lose(&mut net, "a:1");
        net.submit("GET bar");
        only_error(net.wait(5_700, &mut |address, command| {
            servers(address, command).filter(|_| address != "a:1" || (is_frozen && command.is_empty()))
        }));
        net.now += 7_000;
        net.submit("GET bar");
        assert_eq!(results(net.wait(2_000, &mut servers)), ["a"], "{url}");
    }
}

#[test]
fn an_idle_client_fetches_the_slot_map_before_it_fails_fast() {
    let mut net = connected("redis-cluster://a:1?fail_fast=1");
    lose(&mut net, "a:1");
    net.wait(20_000, &mut election(true, 0, 2));
    net.submit("GET bar");
    assert_eq!(results(net.wait(20, &mut election(true, 0, 2))), ["c"]);
}

#[test]
fn a_cluster_pipeline_may_be_done_only_if_a_command_was_written() {
    for (option, key) in ["fail_fast=1", "timeout_ms=900"]
        .into_iter()
        .flat_map(|it| [(it, "bar"), (it, "foo")])
    {
        let mut net = connected(&format!("redis-cluster://a:1?{option}"));
        lose(&mut net, "a:1");
        pipeline(&mut net, &["INCR bar", &format!("INCR {key}")]);
        let ended = net.wait(1_000, &mut election(true, 0, 1));
        let error = ended.into_iter().find_map(|(_, result)| result.err()).unwrap();
        let was_written = net.asked.iter().any(|asked| asked.contains("INCR"));
        assert_eq!(
            (error.may_be_done(), was_written),
            (was_written, key == "foo" && option != "fail_fast=1"),
            "{error}"
        );
    }
}
