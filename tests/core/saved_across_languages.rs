//! The states of `saved/checksummed`, which the tests of all four languages open and save again.
#![cfg(feature = "serde")]

use quorate::cluster::bus::NodeId;
use quorate::cluster::{Router, ShardSubscriptions, node};
use quorate::raft;
use quorate::replication::{Ledger, Server};
use quorate::revision::client::Client;
use quorate::revision::{Auth, Store};
use quorate::saved::Saved;
use quorate::sentinel::discovery::{Discovery, Output};
use quorate::sentinel::{self, Framed, Sentinel};

/// A sentinel's answers to a discovery's two commands.
const ANSWERS: &[u8] = b"*2\r\n$8\r\n10.0.0.1\r\n$4\r\n6379\r\n*0\r\n";
/// How many bytes of them `checksummed/discovery` has received.
const RECEIVED: usize = 12;

fn sample(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/saved/{name}.state", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// Returns a state without its first line, whose hash depends on the release that wrote it.
fn fields(state: &[u8]) -> &[u8] {
    match state.starts_with(b"quorate") {
        true => state.splitn(2, |&byte| byte == b'\n').last().unwrap(),
        false => state,
    }
}

fn assert_round_trip<M: Saved>(kind: &str) {
    let bytes = sample(&format!("checksummed/{kind}"));
    let machine = M::from_state(&bytes).unwrap_or_else(|error| panic!("{kind}: {error}"));
    assert!(
        fields(&machine.state()) == fields(&bytes),
        "{kind} was saved differently"
    );
    // Every bit of the first line, and one bit in each of about 200 further bytes.
    let line = bytes.iter().position(|&byte| byte == b'\n').unwrap();
    let in_line = (0..=line).flat_map(|index| (0..8).map(move |bit| (index, bit)));
    let in_body = (line..bytes.len())
        .step_by(bytes.len() / 200 + 1)
        .map(|index| (index, index % 8));
    for (index, bit) in in_line.chain(in_body) {
        let mut damaged = bytes.clone();
        damaged[index] ^= 1 << bit;
        assert!(M::from_state(&damaged).is_err(), "{kind}: bit {bit} of byte {index}");
        assert!(M::from_state(&bytes[..index]).is_err(), "{kind}: cut at {index}");
    }
    assert!(
        M::from_state(&[&bytes[..], b"\0"].concat()).is_err(),
        "{kind}: an extra byte"
    );
}

fn assert_connects_to_the_master(discovery: &mut Framed<Discovery>) {
    let mut outputs = Vec::new();
    discovery.drain(&mut outputs);
    let connects = |output: &Output| matches!(output, Output::Connect { address, .. } if address.host == "10.0.0.1");
    assert!(outputs.iter().any(connects), "{outputs:?}");
}

#[test]
fn every_kind_is_saved_as_it_was_read_and_any_damage_is_refused() {
    assert_round_trip::<Framed<Sentinel>>("sentinel");
    assert_round_trip::<Framed<Discovery>>("discovery");
    assert_round_trip::<Router>("router");
    assert_round_trip::<ShardSubscriptions>("shard_subscriptions");
    assert_round_trip::<node::Node>("node");
    assert_round_trip::<Server>("server");
    assert_round_trip::<Ledger>("ledger");
    assert_round_trip::<Store>("store");
    assert_round_trip::<Auth>("auth");
    assert_round_trip::<Client>("client");
}

#[test]
fn raft_nodes_are_saved_as_they_were_read() {
    let bytes = sample("checksummed/raft_node");
    assert_eq!(raft::Node::from_state(&bytes).unwrap().state(), bytes);
    let bytes = sample("checksummed/raft_ready_node");
    assert_eq!(raft::ReadyNode::from_state(&bytes).unwrap().state(), bytes);
}

#[test]
fn the_state_hash_is_that_of_the_saved_fields() {
    let router = Router::from_state(&sample("checksummed/router")).unwrap();
    let fnv = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    assert_eq!(
        router.state_hash(),
        fields(&router.state()).iter().fold(0xcbf2_9ce4_8422_2325, fnv)
    );
}

#[test]
fn a_partly_received_reply_is_continued() {
    for name in ["checksummed/discovery", "3/discovery-checksummed"] {
        let mut discovery = Framed::<Discovery>::from_state(&sample(name)).unwrap();
        discovery.received(1, &ANSWERS[RECEIVED..], 1).unwrap();
        assert_connects_to_the_master(&mut discovery);
    }
}

#[test]
fn a_partly_received_reply_is_not_dropped_silently() {
    let bytes = sample("checksummed/discovery");
    assert!(
        Discovery::from_state(&bytes)
            .unwrap_err()
            .to_string()
            .contains("sentinel::Framed")
    );
}

#[test]
fn states_without_decoders_open_and_read_their_links() {
    for name in ["3/discovery-from-rust", "3/discovery-from-c"] {
        let bytes = sample(name);
        assert!(Discovery::from_state(&bytes).is_ok());
        let mut discovery = Framed::<Discovery>::from_state(&bytes).unwrap();
        discovery.received(1, ANSWERS, 1).unwrap();
        assert_connects_to_the_master(&mut discovery);
    }
}

#[test]
fn a_state_from_a_compiler_with_other_unicode_tables_opens() {
    let bytes = sample("3/discovery-unicode-16");
    let discovery = Discovery::from_state(&bytes).unwrap();
    assert_eq!(discovery.config().name, "prices-\u{20c1}");
}

#[test]
fn a_state_has_version_4_only_while_it_uses_a_field_of_that_version() {
    let mut sentinel = Sentinel::new(quorate::sentinel::Config::new(&"a".repeat(40), 1), &[], 0).unwrap();
    sentinel.command(7, &[b"CLIENT", b"SETNAME", b"worker"], 0);
    let bytes = sentinel.state();
    assert!(bytes.starts_with(b"quorate-state 4 sentinel "));
    assert!(Sentinel::from_state(&bytes).unwrap() == sentinel);

    sentinel.client_closed(7);
    let bytes = sentinel.state();
    assert!(bytes.starts_with(b"quorate-state 3 sentinel "));
    assert!(Sentinel::from_state(&bytes).unwrap() == sentinel);
}

/// Returns a machine's JSON as a release without the field wrote it, read back.
fn without_field<T: serde::Serialize + serde::de::DeserializeOwned>(machine: &T, field: &str) -> T {
    let json = serde_json::to_string(machine).unwrap();
    assert!(json.contains(field), "{field}");
    serde_json::from_str(&json.replace(field, "")).unwrap()
}

#[test]
fn json_without_the_fields_of_version_4_opens() {
    let discovery = Discovery::from_state(&sample("3/discovery-from-rust")).unwrap();
    assert!(without_field(&discovery, r#","first_turn":0"#) == discovery);

    let mut router = quorate::cluster::Router::new(quorate::cluster::RouterConfig {
        seeds: vec![quorate::cluster::Address::new("a", 1)],
        ..Default::default()
    })
    .unwrap();
    router.submit(&["GET", "k"], 0).unwrap();
    for field in [r#","first_turn":0"#, r#","primary_only":false"#] {
        assert_eq!(without_field(&router, field).state_hash(), router.state_hash());
    }
}

/// Python's records and JavaScript's Raft codec repeat defaults for their readers. Their tests use these states too.
#[test]
fn the_samples_with_default_settings_are_those_of_today() {
    let name = "a".repeat(40);
    let mut config = sentinel::Config::new(&name, 1);
    config
        .masters
        .push(sentinel::MasterConfig::new("m1", "10.0.0.1", 6379, 2));
    let node = node::Node::new(node::Config::new(NodeId::parse(&name).unwrap(), 7000, 1), 0);
    let raft_node = raft::Node::without_group_id(raft::Config::new(1, 1), raft::Stored::group(&[1]));
    for (kind, state) in [
        ("node", Saved::state(&node.unwrap())),
        ("raft_node", raft_node.unwrap().state()),
        ("sentinel", Framed::new(Sentinel::new(config, &[], 0).unwrap()).state()),
        ("server", Server::new(Default::default(), 0).unwrap().state()),
    ] {
        assert!(fields(&state) == fields(&sample(&format!("defaults/{kind}"))), "{kind}");
    }
}
