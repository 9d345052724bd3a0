//! Replies that are kept until the server says that their keys changed. What it says, and when, is in the research on Redis 7.0.15 (`tracking.c`): the push
//! comes behind the reply to the write, and a key is named once until it is read again.

use std::collections::BTreeMap;

use quorate::client::Error;

use crate::client_servers::{Net, cluster};

/// A server with these keys.
fn server(keys: &BTreeMap<String, String>, command: &str) -> Option<String> {
    let words: Vec<&str> = command.split(' ').collect();
    Some(match words[..] {
        ["GET", key] => keys.get(key).map_or("_\r\n".into(), |value| format!("+{value}\r\n")),
        ["PTTL", "brief"] => ":300\r\n".into(),
        ["PTTL", key] => if keys.contains_key(key) { ":-1\r\n" } else { ":-2\r\n" }.into(),
        _ => "+OK\r\n".into(),
    })
}

fn invalidate(net: &mut Net, key: &str) {
    let keys = match key {
        "" => "_\r\n".into(),
        key => format!("*1\r\n${}\r\n{key}\r\n", key.len()),
    };
    let link = *net.links.keys().next_back().expect("a connection");
    let push = format!(">2\r\n$10\r\ninvalidate\r\n{keys}");
    net.client.received(link, push.as_bytes(), net.now).expect("it stands");
    assert_eq!(net.settle(&mut |_, _| None), []);
}

type Ended = Vec<(u64, Result<String, Error>)>;

/// Asks, and says what the reply was and how often the server got that command.
fn ask(net: &mut Net, keys: &BTreeMap<String, String>, command: &str) -> (String, usize) {
    let before = net.asked.len();
    net.submit(command);
    let ended: Ended = net.settle(&mut |address, command| match command {
        "CLUSTER SLOTS" => cluster(address, command),
        _ => server(keys, command),
    });
    let [(_, Ok(reply))] = &ended[..] else {
        panic!("{ended:?}")
    };
    let sent = net.asked[before..].iter().filter_map(|asked| asked.split_once(": "));
    let sent: Vec<&str> = sent
        .map(|(_, sent)| sent)
        .filter(|sent| *sent != "CLUSTER SLOTS")
        .collect();
    // A hit sends nothing, and a miss adds only its key's `PTTL`.
    let ttl = command.strip_prefix("GET ").map(|key| format!("PTTL {key}"));
    let expected: Vec<&str> = [command].into_iter().chain(ttl.as_deref()).collect();
    assert!(sent.is_empty() || sent == expected, "{sent:?}");
    (reply.trim_matches('"').into(), usize::from(!sent.is_empty()))
}

fn keys<const N: usize>(keys: [(&str, &str); N]) -> BTreeMap<String, String> {
    keys.map(|(key, value)| (key.into(), value.into())).into()
}

#[test]
fn a_reply_is_cached_until_its_key_is_invalidated() {
    let mut net = Net::new("redis://db?cache_mb=1");
    let old = keys([("a", "1"), ("b", "2")]);
    assert_eq!(ask(&mut net, &old, "GET a"), ("1".into(), 1));
    assert_eq!(ask(&mut net, &old, "GET b"), ("2".into(), 1));
    let new = keys([("a", "3"), ("b", "4")]);
    assert_eq!(ask(&mut net, &new, "GET a"), ("1".into(), 0));
    invalidate(&mut net, "a");
    assert_eq!(ask(&mut net, &new, "GET a"), ("3".into(), 1));
    assert_eq!(ask(&mut net, &new, "GET b"), ("2".into(), 0));
    invalidate(&mut net, "");
    assert_eq!(ask(&mut net, &new, "GET b"), ("4".into(), 1));
    assert_eq!(net.changed, [Some("a".into()), None]);
}

#[test]
fn a_caching_client_reads_its_own_writes() {
    let mut net = Net::new("redis://db?cache_mb=1");
    let (old, new) = (keys([("a", "1")]), keys([("a", "2")]));
    ask(&mut net, &old, "GET a");
    assert_eq!(ask(&mut net, &new, "SET a 2"), ("OK".into(), 1));
    assert_eq!(ask(&mut net, &new, "GET a"), ("2".into(), 1), "no push came yet");

    // A read that was under way before the write is not kept, and neither is one before a write to all keys.
    for write in ["SET a 3", "FLUSHALL"] {
        net.submit("GET a");
        net.submit(write);
        net.settle(&mut |_, command| server(&new, command));
        assert_eq!(ask(&mut net, &new, "GET a").1, 1, "{write}");
    }
    net.client
        .submit_transaction(&[vec!["SET", "a", "4"]], 0)
        .expect("a transaction");
    net.settle(&mut |_, command| server(&new, command));
    assert_eq!(ask(&mut net, &new, "GET a").1, 1);
}

#[test]
fn a_lost_connection_flushes_the_cache() {
    let mut net = Net::new("redis://db?cache_mb=1");
    let old = keys([("a", "1")]);
    ask(&mut net, &old, "GET a");
    let link = *net.links.keys().next().expect("a connection");
    net.client.closed(link, 0).expect("it stands");
    assert_eq!(ask(&mut net, &old, "GET a"), ("1".into(), 1));
    assert_eq!(net.changed, [None]);
}

/// In RESP2 the server says yes to `CLIENT TRACKING`, and then tells nothing (`sendTrackingMessage`).
#[test]
fn nothing_is_cached_without_resp3() {
    let mut net = Net::new("redis://db?cache_mb=1");
    net.hello = "-ERR unknown command `HELLO`\r\n";
    let old = keys([("a", "1")]);
    assert_eq!(ask(&mut net, &old, "GET a").1, 1);
    assert_eq!(ask(&mut net, &old, "GET a").1, 1);
}

#[test]
fn a_hit_needs_a_recent_reply_on_its_connection() {
    for url in ["redis://a:1?cache_mb=1", "redis-cluster://a:1?cache_mb=1"] {
        let mut net = Net::new(url);
        let old = keys([("b", "1"), ("bar", "1")]);
        ask(&mut net, &old, "GET b");
        ask(&mut net, &old, "GET bar");
        net.now = 499;
        assert_eq!(ask(&mut net, &old, "GET b").1, 0, "{url}");
        net.now = 500;
        assert_eq!(ask(&mut net, &old, "GET b").1, 1, "{url}");
        assert_eq!(
            ask(&mut net, &old, "GET bar").1,
            0,
            "that reply vouches for every entry"
        );
    }
}

#[test]
fn an_entry_outlives_neither_its_keys_ttl_nor_the_maximum_age() {
    let mut net = Net::new("redis://db?cache_mb=1&cache_stale_ms=0&cache_max_age_ms=9000");
    let old = keys([("brief", "1"), ("a", "1")]);
    for (now, misses) in [(0, [1, 1]), (299, [0, 0]), (300, [1, 0]), (9_000, [1, 1])] {
        net.now = now;
        let found = ["GET brief", "GET a"].map(|command| ask(&mut net, &old, command).1);
        assert_eq!(found, misses, "{now}");
    }
}

#[test]
fn a_missing_key_is_not_cached_in_a_cluster() {
    for (url, misses) in [("redis://a:1?cache_mb=1", 0), ("redis-cluster://a:1?cache_mb=1", 1)] {
        let mut net = Net::new(url);
        ask(&mut net, &keys([]), "GET b");
        assert_eq!(ask(&mut net, &keys([]), "GET b"), ("null".into(), misses), "{url}");
    }
}

#[test]
fn a_change_between_a_reply_and_its_ttl_is_not_missed() {
    let mut net = Net::new("redis://db?cache_mb=1");
    net.submit("GET a");
    net.settle(&mut |_, command| match command {
        "PTTL a" => Some(">2\r\n+invalidate\r\n*1\r\n+a\r\n:-1\r\n".into()),
        _ => Some("+old\r\n".into()),
    });
    assert_eq!(ask(&mut net, &keys([("a", "new")]), "GET a"), ("new".into(), 1));
}
