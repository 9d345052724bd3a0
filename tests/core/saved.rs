//! States that earlier releases stored: `saved/N` has machines in version N of the format. Each opens whole, and goes on.
#![cfg(feature = "serde")]

use std::assert_matches;
use std::fs;

use quorate::cluster::node::Node;
use quorate::cluster::{Router, RouterOutput, ShardSubscriptions};
use quorate::revision::client::{Client, Output};
use quorate::revision::{Config, LeaseGrantRequest, Output as Told, RangeRequest, Store};
use quorate::saved;
use quorate::sentinel::Sentinel;
use quorate::sentinel::discovery::Discovery;
use serde::Serialize;
use serde::de::DeserializeOwned;

fn stored(name: &str) -> Vec<u8> {
    of_version(1, name)
}

fn of_version(version: u8, name: &str) -> Vec<u8> {
    fs::read(format!("{}/saved/{version}/{name}.state", env!("CARGO_MANIFEST_DIR"))).expect("a sample")
}

/// The machine of a sample. Written again, it is the same.
fn open<M: Serialize + DeserializeOwned>(kind: &str, name: &str, hash: fn(&M) -> u64) -> M {
    let machine = saved::from_bytes(kind, &stored(name), hash).unwrap_or_else(|error| panic!("{name}: {error}"));
    let again = saved::to_bytes(kind, hash(&machine), &machine);
    let read = saved::from_bytes(kind, &again, hash).expect("what was written just now");
    assert_eq!(saved::to_bytes(kind, hash(&read), &read), again, "{name}");
    // These have fields that came with version 3.
    for version in (2..=3).filter(|_| ["node", "cache", "transaction"].contains(&name)) {
        let later =
            saved::from_bytes(kind, &of_version(version, name), hash).expect("the same machine in a later format");
        assert_eq!(hash(&later), hash(&machine), "{name} {version}");
    }
    machine
}

fn client(name: &str) -> Client {
    open("client", name, Client::state_hash)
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
    let store: Store = open("store", "store", Store::state_hash);
    let all = RangeRequest {
        key: b"a".to_vec(),
        ..RangeRequest::default()
    };
    assert_eq!(*store.range(&all).expect("a read").kvs[0].value, *b"3");
}

/// Whether it was saved with leases or before it had any.
#[test]
fn a_restored_standalone_store_still_expires_leases() {
    let again = |store: &Store| -> Store {
        let bytes = saved::to_bytes("store", store.state_hash(), store);
        saved::from_bytes("store", &bytes, Store::state_hash).expect("what was written just now")
    };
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
    let mut router: Router = open("router", "router", Router::state_hash);
    assert_matches!(router.poll(), Some(RouterOutput::Send { .. }));
    let subscriptions: ShardSubscriptions =
        open("shard_subscriptions", "subscriptions", ShardSubscriptions::state_hash);
    assert_eq!(subscriptions.standing().count(), 0);
}

#[test]
fn a_saved_cluster_node_sentinel_and_discovery_are_restored() {
    let node: Node = open("node", "node", Node::state_hash);
    assert_eq!(node.current_epoch(), 6);
    let _: Sentinel = open("sentinel", "sentinel", Sentinel::state_hash);
    let _: Discovery = open("discovery", "discovery", Discovery::state_hash);
}

#[test]
fn a_corrupt_or_mismatched_state_is_rejected() {
    let whole = stored("node");
    let open = |bytes: &[u8]| saved::from_bytes("node", bytes, Node::state_hash);
    assert!(open(&whole[..whole.len() - 1]).is_err());
    let mut other = whole.clone();
    let last = other.len() - 1;
    other[last] ^= 1;
    assert!(open(&other).is_err());
    assert!(saved::from_bytes("router", &whole, Router::state_hash).is_err());
}
