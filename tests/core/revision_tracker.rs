//! The watch tracker's handling of empty prefixes, expired tokens, and compactions of a quiet range.

use std::assert_matches;

use quorate::revision::client::{Client, Output, RelistReason, TrackerConfig, WatchTracker};
use quorate::revision::{CompactionRequest, ResponseHeader, WatchResponse, prefix_end};

use crate::etcd::World;

fn world(prefix: &[u8]) -> World {
    let config = TrackerConfig {
        key: prefix.into(),
        range_end: prefix_end(prefix),
        progress_ms: Some(5_000),
        ..TrackerConfig::default()
    };
    let mut world = World::new([Client::from(WatchTracker::new(config))]);
    world.etcd.put(b"k/a", b"1");
    world
}

/// Compacts all history, breaks the watch, and returns the reasons for the listings that follow.
fn relists_after_compaction(world: &mut World) -> Vec<RelistReason> {
    let (revision, physical) = (world.etcd.store.revision(), true);
    world
        .etcd
        .store
        .compact(&CompactionRequest { revision, physical })
        .unwrap();
    world.clients[0].watch_lost(world.etcd.now);
    let outputs = world.run(1_000).into_iter();
    outputs
        .filter_map(|(_, output)| {
            if let Output::Relisting { reason } = output {
                Some(reason)
            } else {
                None
            }
        })
        .collect()
}

#[test]
fn the_empty_prefix_is_all_keys() {
    let outputs = world(b"").settle();
    assert_matches!(&outputs[..], [_, (_, Output::Changed { events, .. })] if events.len() == 1);
}

#[test]
fn a_watch_with_an_expired_token_is_retried() {
    let mut world = world(b"k/");
    world.settle();
    let response = WatchResponse {
        canceled: true,
        cancel_reason: "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token".into(),
        ..WatchResponse::default()
    };
    world.clients[0].watched(&response, 0);
    assert!(world.clients[0].needs_token());
    assert_eq!(world.run(1_000), []);
    assert!(!world.clients[0].needs_token());
}

#[test]
fn a_quiet_watch_resumes_from_its_progress_after_a_compaction() {
    let mut world = world(b"k/");
    world.settle();
    (0..10).for_each(|_| world.etcd.put(b"other", b""));
    world.run(10_000);
    assert_eq!(relists_after_compaction(&mut world), []);
    world.etcd.put(b"k/b", b"2");
    assert_matches!(world.settle()[..], [(_, Output::Changed { relisted: false, .. })]);
}

#[test]
fn progress_that_hid_a_change_is_not_trusted_after_a_compaction() {
    let mut world = world(b"k/");
    world.settle();
    world.silent.insert(0);
    [b"k/b", b"x/1", b"x/2"]
        .into_iter()
        .for_each(|key| world.etcd.put(key, b""));
    let header = ResponseHeader {
        revision: world.etcd.store.revision(),
        ..ResponseHeader::default()
    };
    for _ in 0..2 {
        world.clients[0].watched(
            &WatchResponse {
                header,
                ..WatchResponse::default()
            },
            0,
        );
    }
    world.settle();
    assert_eq!(relists_after_compaction(&mut world), [RelistReason::Compacted]);
}
