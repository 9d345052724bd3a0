//! The client's events, statistics and explanations of timeouts, against scripted servers.

use quorate::client::{Channels, Client, Config, EventKind, Level};

use crate::client_guarantees::{LOADING, close_all, connected, only_error, pipeline, results, server};
use crate::client_servers::{Net, OK, cluster, sentinel};

fn observed(url: &str) -> Net {
    let mut net = Net::new(url);
    let config = Config::from_url(url).unwrap();
    net.client = Client::with_seed(config, 0);
    net.client.set_event_level(Some(Level::Debug));
    net
}

/// Returns a client whose first command has succeeded.
fn started(url: &str) -> Net {
    let mut net = observed(url);
    net.submit("GET bar");
    net.settle(&mut |address, command| match url.contains("sentinel") {
        true => sentinel(address, command, "m:1"),
        false => cluster(address, command),
    });
    net.events.clear();
    net
}

/// Takes the events, as log lines.
fn log(net: &mut Net) -> Vec<String> {
    let lines = net.events.drain(..);
    lines.map(|event| format!("{} {event}", event.level.as_str())).collect()
}

// ---- events

#[test]
fn a_lost_connection_is_reported_with_its_cause_and_its_retries() {
    let mut net = started("redis://a:1");
    for command in ["GET a", "INCR a", "TTL a"] {
        net.submit(command);
    }
    net.settle(&mut |_, _| None);
    net.client.closed_with_cause(1, "reset", 0).unwrap();
    net.settle(&mut |_, _| None);
    net.wait(100, &mut cluster);
    let expected = [
        "warning disconnected from a:1: reset",
        "info retrying GET and 1 more, sent to a:1: reset",
        "warning could not connect to a:1: no route",
        "info connected to a:1",
    ];
    assert_eq!(log(&mut net), expected);
    let stats = net.client.stats();
    let counters = (stats.replies, stats.failures, stats.retries, stats.connection_failures);
    assert_eq!((counters, stats.connections), ((3, 1, 2, 2), 1));
}

#[test]
fn routine_connections_are_reported_only_at_the_debug_level() {
    for (level, count) in [(Some(Level::Debug), 2), (Some(Level::Info), 0), (None, 0)] {
        let mut net = started("redis://a:1");
        net.client.set_event_level(level);
        net.submit("BLPOP list 1");
        net.wait(20_000, &mut cluster);
        let expected = [
            "debug connected to a:1",
            "debug disconnected from a:1: the client no longer needs this connection",
        ];
        assert_eq!(log(&mut net), expected[..count]);
        assert_eq!(net.client.stats().connection_failures, 0);
    }
}

#[test]
fn a_temporary_error_is_reported_as_a_retry() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = started(url);
        net.submit("SET bar 1");
        net.settle(&mut server(|_, _| Some(LOADING.into())));
        assert_eq!(results(net.wait(1_000, &mut cluster)), ["OK"]);
        let lines = log(&mut net);
        assert!(
            lines[0].starts_with("info retrying SET, sent to a:1: LOADING"),
            "{lines:?}"
        );
        assert_eq!(net.client.stats().retries, 1);
    }
}

#[test]
fn a_read_is_reported_when_it_leaves_a_silent_connection() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = started(url);
        pipeline(&mut net, &["GET bar"]);
        net.submit("INCR bar");
        net.wait(10_500, &mut server(|_, _| None));
        let retries = net.events.iter().filter(|event| event.kind == EventKind::Retry);
        let retries: Vec<_> = retries.map(|event| (event.command.as_deref(), event.count)).collect();
        assert_eq!(retries, [(Some("GET"), Some(1))], "{url}");
    }
}

#[test]
fn a_sentinel_failover_names_both_masters() {
    let mut net = started("redis-sentinel://s?master=orders");
    net.submit("SET a 1");
    net.wait(5_000, &mut |address, command| sentinel(address, command, "n:1"));
    let lines = log(&mut net);
    assert!(lines.contains(&"warning failover from m:1 to n:1".into()), "{lines:?}");
    assert!(lines.iter().all(|line| !line.contains("26379")), "{lines:?}");
    assert_eq!(net.client.stats().failovers, 1);
}

fn one_shard(nodes: &[&str]) -> String {
    let node = |host: &&str| format!("*3\r\n$1\r\n{host}\r\n:1\r\n$40\r\n{}\r\n", host.repeat(40));
    let nodes: Vec<String> = nodes.iter().map(node).collect();
    format!("*1\r\n*{}\r\n:0\r\n:16383\r\n{}", nodes.len() + 2, nodes.concat())
}

#[test]
fn a_cluster_reports_redirects_new_maps_and_failovers() {
    for (before, is_failover) in [(&["a", "b"][..], true), (&["a"], false)] {
        let mut net = observed("redis-cluster://a:1");
        net.submit("GET bar");
        net.settle(&mut |_, command| {
            Some(if command == "CLUSTER SLOTS" {
                one_shard(before)
            } else {
                OK.into()
            })
        });
        net.events.clear();
        net.submit("GET bar");
        net.wait(3_000, &mut |address, command| match (address, command) {
            (_, "CLUSTER SLOTS") => Some(one_shard(&["b", "a"])),
            ("a:1", "GET bar") => Some("-MOVED 5061 b:1\r\n".into()),
            _ => Some(OK.into()),
        });
        let lines = log(&mut net);
        assert_eq!(lines[0], "debug a:1 redirected GET for slot 5061 to b:1: MOVED");
        assert!(
            lines.iter().any(|line| line.starts_with("info new slot map")),
            "{lines:?}"
        );
        assert_eq!(
            lines.contains(&"warning failover from a:1 to b:1".into()),
            is_failover,
            "{lines:?}"
        );
        let stats = net.client.stats();
        assert_eq!((stats.redirects, stats.failovers), (1, is_failover.into()));
    }
}

#[test]
fn a_resubscription_is_reported_but_not_the_first_subscription() {
    let mut net = started("redis://a:1");
    let mut confirm = server(|_, _| Some(">3\r\n+subscribe\r\n$3\r\na\nb\r\n:1\r\n".into()));
    net.client.subscribe(Channels::Named, b"a\nb", 0);
    net.settle(&mut confirm);
    close_all(&mut net);
    net.wait(100, &mut confirm);
    net.events.retain(|event| event.kind == EventKind::Resubscribe);
    assert_eq!(
        log(&mut net),
        [r#"warning resubscribed to "a\nb" at a:1; messages may have been missed"#]
    );
}

#[test]
fn the_cache_has_statistics_and_reports_flushes() {
    let mut net = observed("redis://a:1?cache_mb=1");
    let mut answer = server(|_, command| Some(if command.starts_with("PTTL") { ":-1\r\n" } else { OK }.into()));
    for (flush, cause) in [
        (true, "a server has flushed its data"),
        (false, "their connection was closed"),
    ] {
        for command in ["GET a", "GET b", "GET a"] {
            net.submit(command);
            net.settle(&mut answer);
        }
        let stats = net.client.stats();
        assert!(stats.cache_entries == 2 && stats.cache_bytes > 0, "{stats:?}");
        match flush {
            true => net.client.received(1, b">2\r\n+invalidate\r\n_\r\n", 0).unwrap(),
            false => close_all(&mut net),
        }
        net.settle(&mut answer);
        let expected = format!("info dropped 2 of the cached replies: {cause}");
        assert_eq!(log(&mut net).last(), Some(&expected));
    }
    let stats = net.client.stats();
    assert_eq!(
        (
            stats.cache_hits,
            stats.cache_misses,
            stats.cache_entries,
            stats.cache_bytes
        ),
        (2, 4, 0, 0)
    );
}

#[test]
fn a_write_without_keys_reports_the_flush() {
    let mut net = observed("redis://a:1?cache_mb=1");
    for command in ["GET a", "FLUSHALL"] {
        net.submit(command);
        net.settle(&mut |_, command| Some(if command.starts_with("PTTL") { ":-1\r\n" } else { OK }.into()));
    }
    assert_eq!(
        log(&mut net)[1..],
        ["info dropped 1 of the cached replies: a command may write to any key"]
    );
}

#[test]
fn an_unknown_auth_command_does_not_show_the_password() {
    let mut net = observed("redis://:hunter2@a:1");
    net.shows_handshakes = true;
    net.submit("GET a");
    let error = only_error(net.settle(&mut |_, command| {
        let (name, arguments) = command.split_once(' ').unwrap_or_default();
        Some(format!(
            "-ERR unknown command '{name}', with args beginning with: '{arguments}'\r\n"
        ))
    }));
    let shown = format!("{error:?} {:?}", net.events);
    assert!(
        shown.contains("unknown command 'AUTH'") && !shown.contains("hunter2"),
        "{shown}"
    );
}

// ---- statistics

#[test]
fn in_flight_counts_every_request_until_its_outcome() {
    for url in ["redis://a:1", "redis-cluster://a:1?strict_pipelines=1"] {
        let mut net = connected(url);
        pipeline(&mut net, &["INCR bar", "INCR bar", "GET bar"]);
        net.submit("BLPOP bar 0");
        net.submit("TTL bar");
        let cancelled = net.submit("GET foo");
        net.client.submit_transaction(&[vec!["GET", "foo"]], 0).unwrap();
        assert_eq!(net.client.stats().in_flight, 7);
        net.client.cancel(cancelled, 0).unwrap();
        let mut loading = server(|_, command| command.contains("bar").then(|| LOADING.into()));
        let ended = net.settle(&mut loading).len() as u64;
        assert_eq!((ended, net.client.stats().in_flight), (0, 6), "{url}");
        close_all(&mut net);
        net.wait(5_000, &mut cluster);
        let stats = net.client.stats();
        assert_eq!(
            (stats.in_flight, stats.in_flight_bytes, stats.replies + stats.failures),
            (0, 0, 7)
        );
    }
}

#[test]
fn a_replacement_client_keeps_the_counters_but_not_the_gauges() {
    let old = connected("redis://a:1?cache_mb=1").client;
    let mut new = Client::with_seed(old.config().clone(), 0);
    new.inherit(&old, 0);
    let stats = new.stats();
    assert_eq!((stats.replies, stats.cache_misses, stats.connections), (1, 1, 0));
}

// ---- timeouts

fn timeout_of(net: &mut Net, command: &str, answer: &mut dyn FnMut(&str, &str) -> Option<String>) -> String {
    net.submit(command);
    only_error(net.wait(5_000, answer)).to_string()
}

#[test]
fn a_timeout_names_the_silent_server() {
    for (url, expected) in [
        ("redis://a:1?timeout_ms=5000", ": a:1 silent for 5.0 s"),
        ("redis-cluster://a:1?timeout_ms=5000", ": node a:1 silent for 5.0 s"),
    ] {
        for command in ["GET bar", "INCR bar"] {
            let mut net = started(url);
            net.now = 7_000;
            let message = timeout_of(&mut net, command, &mut server(|_, _| None));
            assert!(message.ends_with(expected), "{message}");
            let lines = log(&mut net);
            let warning = lines.iter().find(|line| line.starts_with("warning")).unwrap();
            assert!(warning.ends_with(&format!(" timed out{expected}")), "{lines:?}");
            assert_eq!(net.client.stats().timeouts, 1);
        }
    }
}

#[test]
fn a_timeout_tells_a_slow_server_from_a_silent_one() {
    let mut net = started("redis://a:1?timeout_ms=5000");
    net.submit("GET large");
    net.wait(4_800, &mut |_, _| None);
    net.client.received(1, b"$100\r\nabc", net.now).unwrap();
    let message = only_error(net.wait(200, &mut |_, _| None)).to_string();
    assert!(message.ends_with(": a:1 last sent data 0.2 s ago"), "{message}");

    let mut net = started("redis://a:1?timeout_ms=5000");
    net.submit("INCR a");
    net.wait(4_000, &mut |_, _| None);
    net.submit("BLPOP list 1");
    net.settle(&mut cluster);
    let message = only_error(net.wait(1_000, &mut |_, _| None)).to_string();
    let expected = "a:1 silent for 5.0 s on this connection, but answered another 1.0 s ago";
    assert!(message.ends_with(expected), "{message}");
}

#[test]
fn a_timeout_lists_the_masters_that_the_sentinels_report() {
    for (third, expected) in [
        (Some("m:1"), "3 of 3 sentinels still name it"),
        (Some("n:1"), "2 of 3 sentinels still name it, 1 of them n:1"),
        (None, "2 of 3 sentinels still name it, 1 gave no answer"),
    ] {
        let mut net = started("redis-sentinel://s1,s2,s3?master=orders&timeout_ms=5000");
        let links = net.links.len();
        let mut answer = |address: &str, command: &str| match address {
            "m:1" => None,
            "s3:26379" => sentinel(address, command, third?),
            _ => sentinel(address, command, "m:1"),
        };
        let message = timeout_of(&mut net, "INCR a", &mut answer);
        let expected = format!(": master m:1 silent for 5.0 s; {expected}");
        assert!(message.ends_with(&expected), "{message}");
        assert!(net.client.stats().connections <= links as u64);
    }
}

#[test]
fn a_busy_client_does_not_survey_the_sentinels() {
    let mut net = started("redis-sentinel://s1,s2?master=orders&timeout_ms=1000");
    let master = *net.links.iter().find(|(_, address)| *address == "m:1").unwrap().0;
    let mut delayed = |address: &str, command: &str| sentinel(address, command, "m:1").filter(|_| address != "m:1");
    net.submit("GET a");
    let connections = net.endpoints.len();
    for _ in 0..50 {
        net.submit("GET a");
        net.wait(100, &mut delayed);
        net.client.received(master, OK.as_bytes(), net.now).unwrap();
    }
    assert_eq!(net.endpoints.len(), connections, "{:?}", net.endpoints);
}

#[test]
fn a_timeout_names_its_cause_in_the_error_and_the_log() {
    let mut net = connected("redis://a:1?timeout_ms=100");
    net.client.set_event_level(Some(Level::Warning));
    net.submit("INCR a");
    let error = only_error(net.wait(100, &mut |_, _| None));
    assert_eq!(
        (error.code(), error.cause_text()),
        ("timed_out", Some("a:1 silent for 0.1 s"))
    );
    assert_eq!(log(&mut net), ["warning INCR timed out: a:1 silent for 0.1 s"]);
}

#[test]
fn silence_counts_up_over_several_timeouts() {
    let mut net = started("redis://a:1?timeout_ms=1000");
    timeout_of(&mut net, "GET a", &mut |_, _| None);
    let message = timeout_of(&mut net, "GET a", &mut |_, _| None);
    assert!(message.ends_with("a:1 silent for 6.0 s"), "{message}");
}

#[test]
fn a_timeout_states_the_time_that_a_call_with_its_own_limit_has_waited() {
    let mut net = started("redis://a:1");
    net.wait(100_000, &mut |_, _| Some(OK.into()));
    close_all(&mut net);
    net.client
        .submit_attempt(&["SET", "lock", "1"], 1_500, net.now)
        .unwrap();
    let message = only_error(net.wait(1_500, &mut |_, _| None)).to_string();
    assert!(message.contains("no connection to a:1 for 1.5 s"), "{message}");
}

#[test]
fn a_server_that_refuses_connections_is_not_called_silent() {
    let mut net = started("redis://a:1?timeout_ms=1000");
    close_all(&mut net);
    let message = timeout_of(&mut net, "GET a", &mut |_, _| None);
    assert!(
        message.ends_with(": no connection to a:1 for 1.0 s; no route"),
        "{message}"
    );
}

#[test]
fn a_hanging_sentinel_is_reported() {
    let mut net = observed("redis-sentinel://s?master=orders");
    net.submit("GET a");
    let error = only_error(net.wait(6_000, &mut |_, command| command.is_empty().then(String::new)));
    assert!(error.to_string().contains("s:26379: no answer within"), "{error}");
    assert_eq!(
        log(&mut net)[0],
        "warning could not connect to s:26379: no answer within 500 ms"
    );
    assert!(net.client.stats().connection_failures > 0);
}
