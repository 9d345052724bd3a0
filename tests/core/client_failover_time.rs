//! How soon the client leaves a frozen primary that has been replaced, with the default timeouts.

use quorate::client::{Channels, Client};

use crate::client_guarantees::{connected, net, results};
use crate::client_servers::{Net, OK, cluster, sentinel};

/// A cluster whose node `a:1` answers nothing. After the failover, its replica `c:1` has its slots.
fn frozen_cluster(has_failed_over: bool) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| match (address, command) {
        ("a:1", _) => command.is_empty().then(String::new),
        (_, "CLUSTER SLOTS") => Some(slots(if has_failed_over { &["c"] } else { &["a", "c"] })),
        _ => cluster(address, command),
    }
}

fn slots(first_shard: &[&str]) -> String {
    let node = |host: &&str| format!("*3\r\n+{host}\r\n:1\r\n+{}\r\n", host.repeat(40));
    let nodes: String = first_shard.iter().map(node).collect();
    let second = format!("*3\r\n:8192\r\n:16383\r\n{}", node(&"b"));
    format!("*2\r\n*{}\r\n:0\r\n:8191\r\n{nodes}{second}", 2 + first_shard.len())
}

fn lookups(net: &Net) -> usize {
    let is_lookup = |asked: &&String| asked.contains("CLUSTER SLOTS") || asked.contains("GET-MASTER-ADDR");
    net.asked.iter().filter(is_lookup).count()
}

#[test]
fn a_cluster_client_leaves_a_frozen_primary_within_a_second_of_its_replacement() {
    // By the later times, the first connection has been replaced, and the next one waits for its handshake.
    for frozen_ms in [1_500, 4_200, 12_300, 21_700] {
        let mut net = connected("redis-cluster://a:1");
        net.shows_handshakes = true;
        net.submit("SET bar 1");
        net.submit("GET bar");
        assert_eq!(net.wait(frozen_ms, &mut frozen_cluster(false)), []);
        assert!(lookups(&net) as u64 <= frozen_ms / 400, "{:?}", net.asked);
        let ended = net.wait(1_000, &mut frozen_cluster(true));
        assert_eq!(results(ended), ["unknown_outcome", "c"], "{frozen_ms}");
    }
}

#[test]
fn a_sentinel_client_leaves_a_frozen_master_within_a_second_of_its_replacement() {
    let frozen = |master: &'static str| {
        move |address: &str, command: &str| sentinel(address, command, master).filter(|_| address != "m1:1")
    };
    for frozen_ms in [1_500, 4_200] {
        let mut net = net("redis-sentinel://s1?master=orders");
        net.submit("GET a");
        net.settle(&mut |address, command| sentinel(address, command, "m1:1"));
        net.submit("SET a 1");
        net.submit("GET a");
        assert_eq!(net.wait(frozen_ms, &mut frozen("m1:1")), []);
        let ended = net.wait(1_000, &mut frozen("m2:1"));
        assert_eq!(results(ended), ["unknown_outcome", "OK"], "{frozen_ms}");
    }
}

#[test]
fn a_sentinel_client_finds_the_successor_of_a_dead_master_within_a_second() {
    for down_ms in [3_000, 7_700, 30_100, 31_000] {
        let mut net = net("redis-sentinel://s1?master=orders");
        net.submit("GET a");
        net.settle(&mut |address, command| sentinel(address, command, "m1:1"));
        let link = *net.links.iter().find(|(_, address)| *address == "m1:1").unwrap().0;
        net.client.closed(link, 0).unwrap();
        net.submit("SET a 1");
        let mut dead = |address: &str, command: &str| sentinel(address, command, "m1:1").filter(|_| address != "m1:1");
        assert_eq!(net.wait(down_ms, &mut dead), []);
        let ended = net.wait(1_000, &mut |address, command| sentinel(address, command, "m2:1"));
        assert_eq!(results(ended), ["OK"], "{down_ms}");
    }
}

#[test]
fn a_slow_write_on_a_primary_that_stays_gets_its_reply() {
    let mut net = connected("redis-cluster://a:1");
    net.submit("SET bar 1");
    assert_eq!(net.wait(8_000, &mut frozen_cluster(false)), []);
    let link = *net.links.iter().find(|(_, address)| *address == "a:1").unwrap().0;
    net.client.received(link, OK.as_bytes(), net.now).unwrap();
    assert_eq!(results(net.settle(&mut cluster)), ["OK"]);
    net.asked.clear();
    net.wait(60_000, &mut cluster);
    assert!(lookups(&net) <= 1, "{:?}", net.asked);
}

#[test]
fn a_write_that_a_manual_failover_has_paused_follows_its_redirect() {
    let mut net = connected("redis-cluster://a:1");
    net.submit("SET bar 1");
    net.wait(1_200, &mut frozen_cluster(false));
    while net.client.stats().failovers == 0 {
        assert_eq!(net.wait(10, &mut frozen_cluster(true)), []);
    }
    let link = *net.links.iter().find(|(_, address)| *address == "a:1").unwrap().0;
    net.client.received(link, b"-MOVED 5061 c:1\r\n", net.now).unwrap();
    assert_eq!(results(net.settle(&mut frozen_cluster(true))), ["OK"]);
}

#[test]
fn a_replaced_node_that_has_answered_since_may_be_slow_again() {
    let servers = |first_shard: &'static [&'static str]| {
        move |address: &str, command: &str| match (address, command) {
            ("a:1", _) => None,
            (_, "CLUSTER SLOTS") => Some(slots(first_shard)),
            (_, "SET bar 2") if first_shard[0] == "a" => Some("-MOVED 5061 a:1\r\n".into()),
            _ => cluster(address, command),
        }
    };
    let mut net = connected("redis-cluster://a:1");
    net.submit("SET bar 1");
    net.wait(1_200, &mut servers(&["a", "c"]));
    while net.client.stats().failovers == 0 {
        assert_eq!(net.wait(10, &mut servers(&["c", "a"])), []);
    }
    let link = *net.links.iter().find(|(_, address)| *address == "a:1").unwrap().0;
    net.client.received(link, OK.as_bytes(), net.now).unwrap();
    assert_eq!(results(net.settle(&mut servers(&["c", "a"]))), ["OK"]);

    net.submit("SET bar 2");
    assert_eq!(net.wait(8_000, &mut servers(&["a", "c"])), []);
    assert!(net.asked.contains(&"a:1: SET bar 2".into()));
}

#[test]
fn a_new_sentinel_client_waits_for_a_failover_that_is_in_progress() {
    let mut net = net("redis-sentinel://s1?master=orders");
    net.submit("SET a 1");
    let mut dead = |address: &str, command: &str| sentinel(address, command, "m1:1").filter(|_| address != "m1:1");
    assert_eq!(net.wait(20_000, &mut dead), []);
    let ended = net.wait(2_000, &mut |address, command| sentinel(address, command, "m2:1"));
    assert_eq!(results(ended), ["OK"]);
}

#[test]
fn a_new_sentinel_client_names_a_master_that_stays_unreachable() {
    for limit in ["timeout_ms=12000", "timeout_ms=0&outage_timeout_ms=12000"] {
        let mut net = net(&format!("redis-sentinel://s1?master=orders&{limit}"));
        net.submit("SET a 1");
        let mut dead = |address: &str, command: &str| sentinel(address, command, "m1:1").filter(|_| address != "m1:1");
        let ended = net.wait(25_000, &mut dead);
        let [(_, Err(error))] = &ended[..] else {
            panic!("{ended:?}")
        };
        assert!(error.to_string().contains("m1:1 is unreachable"), "{error}");
        assert!(!error.may_be_done());
    }
}

pub(crate) fn lose(net: &mut Net, server: &str) {
    let link = *net.links.iter().rfind(|(_, address)| *address == server).unwrap().0;
    net.client.closed(link, net.now).unwrap();
}

/// A cluster whose primary `a:1` is dead or frozen. In epoch 2, its replica `c:1` has replaced it.
pub(crate) fn election(is_dead: bool, failed_slots: u32, epoch: u32) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| match (address, command) {
        ("a:1", _) if is_dead => None,
        ("c:1", "CLUSTER INFO") => {
            let info =
                format!("cluster_slots_pfail:0\r\ncluster_slots_fail:{failed_slots}\r\ncluster_my_epoch:{epoch}");
            Some(format!("${}\r\n{info}\r\n", info.len()))
        }
        ("c:1", "INFO clients") => Some("+connected_clients:1\r\n".into()),
        ("c:1", "ROLE") => sentinel(address, command, if epoch == 2 { "c:1" } else { "a:1" }),
        _ => frozen_cluster(epoch == 2)(address, command),
    }
}

#[test]
fn a_cluster_client_writes_within_25_ms_of_an_election() {
    for (is_dead, down_ms) in [(true, 2_000), (true, 15_130), (false, 2_270), (false, 15_400)] {
        let mut net = connected("redis-cluster://a:1");
        net.shows_handshakes = true;
        if is_dead {
            lose(&mut net, "a:1");
        }
        net.submit("GET bar");
        net.wait(down_ms, &mut election(is_dead, 0, 1));
        assert_eq!(net.wait(510, &mut election(is_dead, 8192, 1)), []);
        assert!(!net.asked.contains(&"c:1: GET bar".into()));
        let mut ended = net.wait(25, &mut election(is_dead, 0, 2));
        net.submit("SET bar 1");
        ended.extend(net.settle(&mut election(is_dead, 0, 2)));
        assert_eq!(results(ended), ["c", "OK"], "{down_ms}");
    }
}

#[test]
fn a_replica_is_asked_often_only_at_the_start_of_an_election() {
    let mut net = connected("redis-cluster://a:1");
    lose(&mut net, "a:1");
    net.submit("GET bar");
    for (failed_slots, epoch, expected) in [
        (0, 1, 20..=26),
        (1, 1, 60..=110),
        (1, 1, 20..=26),
        (0, 2, 0..=4),
        (0, 2, 0..=0),
    ] {
        net.wait(10_000, &mut election(true, failed_slots, epoch));
        let count = net
            .asked
            .drain(..)
            .filter(|asked| asked.ends_with("INFO") || asked.ends_with("ROLE"))
            .count();
        assert!(expected.contains(&count), "{count} is not in {expected:?}");
    }
}

/// An election with a dead primary, whose replica has this many clients.
fn crowded(clients: u32, failed_slots: u32, epoch: u32) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| match command {
        "INFO clients" => {
            let info = format!("# Clients\r\nconnected_clients:{clients}\r\n");
            Some(format!("${}\r\n{info}\r\n", info.len()))
        }
        _ => election(true, failed_slots, epoch)(address, command),
    }
}

#[test]
fn lookups_during_an_election_grow_with_the_waiting_calls_and_shrink_with_the_clients() {
    for (clients, calls, most, within_ms) in [
        (1_000, 1, 5, 500),
        (1_000, 2, 13, 500),
        (1_000, 4, 21, 500),
        (1_000, 16, 70, 25),
        (100, 1, 21, 100),
    ] {
        let mut net = connected("redis-cluster://a:1");
        lose(&mut net, "a:1");
        (0..calls).for_each(|_| _ = net.submit("GET bar"));
        net.wait(1_500, &mut crowded(clients, 1, 1));
        assert!(net.asked.len() <= most, "{:?}", net.asked);
        assert_eq!(net.wait(within_ms, &mut crowded(clients, 0, 2)).len(), calls);
    }
}

#[test]
fn without_permission_for_info_an_election_is_followed_less_closely() {
    let servers = |failed_slots, epoch| {
        move |address: &str, command: &str| match command {
            "INFO clients" => Some("-NOPERM no\r\n".into()),
            _ => election(true, failed_slots, epoch)(address, command),
        }
    };
    let mut net = connected("redis-cluster://a:1");
    lose(&mut net, "a:1");
    net.submit("GET bar");
    net.wait(2_000, &mut servers(0, 1));
    net.wait(1_000, &mut servers(1, 1));
    let count = net.asked.iter().filter(|asked| asked.ends_with("ROLE")).count();
    assert!((4..=10).contains(&count), "{count}");
    assert_eq!(results(net.wait(100, &mut servers(0, 2))), ["c"]);
}

#[test]
fn an_election_without_delay_is_noticed_after_a_long_suspicion() {
    let mut suspected = |address: &str, command: &str| {
        election(true, 0, 1)(address, command).map(|reply| reply.replace("pfail:0", "pfail:1"))
    };
    for suspected_ms in [5_000, 5_100, 5_200, 7_300] {
        let mut net = connected("redis-cluster://a:1");
        lose(&mut net, "a:1");
        net.submit("GET bar");
        net.wait(suspected_ms, &mut suspected);
        assert_eq!(results(net.wait(100, &mut election(true, 0, 2))), ["c"]);
    }
}

#[test]
fn a_sentinel_client_writes_as_soon_as_any_sentinel_announces_a_promotion() {
    const CONFIRMED: &str = "*3\r\n+subscribe\r\n++promoted-slave\r\n:2\r\n";
    for (is_dead, down_ms) in [(true, 3_000), (false, 3_000), (false, 12_500)] {
        let servers = |is_promoted: bool| {
            move |address: &str, command: &str| match address {
                _ if command.ends_with("+promoted-slave") => Some(CONFIRMED.into()),
                _ if command.ends_with("+switch-master") => Some(CONFIRMED.replace("promoted-slave", "switch-master")),
                "m1:1" => (command.is_empty() && !is_dead).then(String::new),
                "s3:26379" | "m2:1" if is_promoted => sentinel(address, command, "m2:1"),
                _ => sentinel(address, command, "m1:1"),
            }
        };
        let mut net = net("redis-sentinel://s1,s2,s3?master=orders");
        net.submit("GET a");
        net.settle(&mut |address, command| {
            servers(false)(address, command).or_else(|| sentinel(address, command, "m1:1"))
        });
        if is_dead {
            lose(&mut net, "m1:1");
        }
        net.submit("GET a");
        net.wait(down_ms, &mut servers(false));
        assert!(net.asked.contains(&"s3:26379: SUBSCRIBE +promoted-slave".into()));
        assert!(
            is_dead || lookups(&net) as u64 <= 3 * (1 + down_ms / 2_000),
            "{:?}",
            net.asked
        );
        let link = *net.links.iter().find(|(_, address)| *address == "s3:26379").unwrap().0;
        let message = b"*3\r\n+message\r\n++promoted-slave\r\n+slave m2:1 m2 1 @ orders m1 1\r\n";
        // The message alone is not believed.
        for (is_promoted, expected) in [(false, &[][..]), (true, &["OK"])] {
            net.client.received(link, message, net.now).unwrap();
            assert_eq!(results(net.settle(&mut servers(is_promoted))), expected, "{down_ms}");
        }
        net.wait(6_000, &mut |address, command| sentinel(address, command, "m2:1"));
        assert_eq!(net.client.stats().connections, 4);
    }
}

#[test]
fn a_manual_failover_is_noticed_despite_a_frozen_sentinel_or_a_refused_subscription() {
    for is_refused in [false, true] {
        let servers = |master: &'static str| {
            move |address: &str, command: &str| match address {
                "s1:26379" if !is_refused => command.is_empty().then(String::new),
                _ if is_refused && command.starts_with("SUBSCRIBE") => Some("-NOPERM no\r\n".into()),
                _ => sentinel(address, command, master),
            }
        };
        let mut net = net("redis-sentinel://s1,s2,s3?master=orders");
        net.submit("SET a 1");
        net.wait(2_000, &mut servers("m1:1"));
        for (link, _) in net
            .links
            .iter()
            .filter(|(_, address)| !is_refused && *address == "s2:26379")
        {
            let message = b"*3\r\n+message\r\n++switch-master\r\n+orders m1 1 m2 1\r\n";
            net.client.received(*link, message, net.now).unwrap();
        }
        net.wait(1_000, &mut servers("m2:1"));
        assert_eq!(net.client.stats().failovers, 1);
    }
}

#[test]
fn explaining_a_timeout_costs_each_sentinel_one_command() {
    let mut net = net("redis-sentinel://s1,s2,s3?master=orders&timeout_ms=1000");
    let config = net.client.config().clone();
    net.client = Client::with_seed(config, 0);
    net.submit("GET a");
    net.wait(100, &mut |address, command| sentinel(address, command, "m1:1"));
    (net.shows_handshakes, net.asked) = (true, Vec::new());
    net.submit("SET a 1");
    net.wait(900, &mut |address, command| {
        sentinel(address, command, "m1:1").filter(|_| address != "m1:1")
    });
    assert_eq!((lookups(&net), net.asked.len()), (3, 4), "{:?}", net.asked);
}

#[test]
fn a_subscription_leaves_a_replaced_primary_that_is_frozen() {
    for url in ["redis-sentinel://s1?master=orders", "redis-cluster://a:1"] {
        let servers = |is_frozen: bool, master: &'static str| {
            move |address: &str, command: &str| match (address, command) {
                ("a:1", _) if is_frozen => command.is_empty().then(String::new),
                (_, "SSUBSCRIBE bar") => Some(">3\r\n+ssubscribe\r\n+bar\r\n:1\r\n".into()),
                _ if url.contains("sentinel") => sentinel(address, command, master),
                _ if is_frozen => frozen_cluster(master == "c:1")(address, command),
                _ => cluster(address, command),
            }
        };
        // By the later time, the subscriber waits for the reply to a `PING`.
        for frozen_ms in [2_000, 6_000] {
            let mut net = net(url);
            net.submit("GET bar");
            net.settle(&mut servers(false, "a:1"));
            net.client.subscribe(Channels::Sharded, b"bar", net.now);
            net.settle(&mut servers(false, "a:1"));
            net.submit("GET bar");
            net.wait(frozen_ms, &mut servers(true, "a:1"));
            net.wait(2_000, &mut servers(true, "c:1"));
            assert!(net.asked.contains(&"c:1: SSUBSCRIBE bar".into()), "{url} {frozen_ms}");
        }
    }
}

#[test]
fn a_connect_timeout_says_whether_tls_was_tried() {
    for (url, has_tls) in [("rediss://a:1", true), ("redis://a:1", false)] {
        let mut client = net(url).client;
        client.submit(&["GET", "a"], 0).unwrap();
        while client.poll().is_some() {}
        client.tick(5_000);
        let outputs = String::from_iter(std::iter::from_fn(|| client.poll().map(|output| format!("{output:?}"))));
        assert_eq!(outputs.contains("not connected with TLS"), has_tls, "{outputs}");
    }
}
