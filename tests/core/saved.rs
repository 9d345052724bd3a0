//! States that earlier releases stored: `saved/N` has machines in version N of the format. Each opens whole, and goes on.
#![cfg(feature = "serde")]

use std::assert_matches;
use std::fs;

use quorate::cluster::node::Node;
use quorate::cluster::{Router, RouterOutput, ShardSubscriptions};
use quorate::revision::client::{Client, Output};
use quorate::revision::{Config, LeaseGrantRequest, Output as Told, RangeRequest, Store};
use quorate::saved::Saved;
use quorate::sentinel::Sentinel;
use quorate::sentinel::discovery::Discovery;

fn stored(name: &str) -> Vec<u8> {
    of_version(1, name)
}

fn of_version(version: u8, name: &str) -> Vec<u8> {
    fs::read(format!("{}/saved/{version}/{name}.state", env!("CARGO_MANIFEST_DIR"))).expect("a sample")
}

/// The machine of a sample. Written again, it is the same.
fn open<M: Saved>(name: &str) -> M {
    let machine = M::from_state(&stored(name)).unwrap_or_else(|error| panic!("{name}: {error}"));
    let again = machine.state();
    assert_eq!(
        M::from_state(&again).expect("what was written just now").state(),
        again,
        "{name}"
    );
    // These have fields that came with version 3.
    for version in (2..=3).filter(|_| ["node", "cache", "transaction"].contains(&name)) {
        let later = M::from_state(&of_version(version, name)).expect("the same machine in a later format");
        assert!(later.state() == again, "{name} {version}");
    }
    machine
}

fn client(name: &str) -> Client {
    open(name)
}

#[test]
fn saved_etcd_clients_are_restored() {
    let Client::Mutex(held) = client("lock-held") else {
        panic!("a lock")
    };
    assert!(held.is_held());
    assert_eq!(held.key(), b"queue/3e8");
    let Client::Mutex(waiting) = client("lock-waiting") else {
        panic!("a lock")
    };
    assert!(!waiting.is_held());
    let mut waiting = Client::from(waiting);
    waiting.tick(5_000);
    assert_eq!(waiting.poll(), None, "it waits");
    waiting.tick(35_000);
    assert_eq!(waiting.poll(), Some(Output::EndWatch), "but not for ever");
    let Client::Election(leader) = client("leader") else {
        panic!("a candidate")
    };
    assert!(leader.is_leader());
    let Client::Observer(observer) = client("observer") else {
        panic!("an observer")
    };
    assert_eq!(observer.leader().expect("somebody leads").key[..], *b"crown/3e8");
    let Client::Session(session) = client("session") else {
        panic!("a session")
    };
    assert_eq!(session.valid_until_ms(), 29_005);
    let mut tracker = client("tracker");
    tracker.watch_lost(0);
    tracker.tick(10_000);
    assert_matches!(tracker.poll(), Some(Output::Watch(watch)) if watch.key == b"a");
    for name in ["transaction", "cache"] {
        client(name);
    }
}

#[test]
fn a_saved_store_is_restored() {
    let store: Store = open("store");
    let all = RangeRequest {
        key: b"a".to_vec(),
        ..RangeRequest::default()
    };
    assert_eq!(*store.range(&all).expect("a read").kvs[0].value, *b"3");
}

/// Whether it was saved with leases or before it had any.
#[test]
fn a_restored_standalone_store_still_expires_leases() {
    let again = |store: &Store| Store::from_state(&store.state()).expect("what was written just now");
    let mut store = again(&Store::new(Config::default()));
    store
        .lease_grant(&LeaseGrantRequest { ttl: 5, id: 7 }, 0)
        .expect("a lease");
    let mut store = again(&store);
    store.tick(5_000);
    assert_eq!(store.poll(), Some(Told::LeaseEnded { id: 7 }));
}

#[test]
fn a_saved_router_and_subscriptions_are_restored() {
    let mut router: Router = open("router");
    assert_matches!(router.poll(), Some(RouterOutput::Send { .. }));
    let subscriptions: ShardSubscriptions = open("subscriptions");
    assert_eq!(subscriptions.standing().count(), 0);
}

#[test]
fn a_saved_cluster_node_sentinel_and_discovery_are_restored() {
    let node: Node = open("node");
    assert_eq!(node.current_epoch(), 6);
    let _: Sentinel = open("sentinel");
    let _: Discovery = open("discovery");
}

#[test]
fn a_state_without_a_checksum_must_parse_to_its_end() {
    let whole = stored("node");
    assert!(Node::from_state(&whole[..whole.len() - 1]).is_err());
    assert!(Node::from_state(&[&whole[..], b"\0"].concat()).is_err());
    assert!(Router::from_state(&whole).is_err());
}

#[test]
fn a_store_without_a_checksum_is_verified_by_its_snapshot() {
    let mut bytes = stored("store");
    let value = bytes
        .iter()
        .rposition(|&byte| byte == b'3')
        .expect("the value of the key a");
    bytes[value] = b'4';
    assert!(Store::from_state(&bytes).is_err());
}
