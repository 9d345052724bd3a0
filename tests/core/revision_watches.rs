//! Watches that catch up through the key index, and streams that close with unread responses.

use quorate::revision::{Config, DeleteRangeRequest, Output, PutRequest, Store, WatchCreateRequest};

fn put(store: &mut Store, key: &str) -> i64 {
    let request = PutRequest {
        key: key.into(),
        ..PutRequest::default()
    };
    store.put(&request).unwrap().header.revision
}

fn watch(key: &str, range_end: &str, start_revision: i64) -> WatchCreateRequest {
    WatchCreateRequest {
        key: key.into(),
        range_end: range_end.into(),
        start_revision,
        ..WatchCreateRequest::default()
    }
}

/// Returns the stream and the revision of each pending event.
fn events(store: &mut Store) -> Vec<(u64, i64)> {
    let mut found = Vec::new();
    while let Some(Output::News { stream, response }) = store.poll() {
        found.extend(response.events.iter().map(|event| (stream, event.kv.mod_revision)));
    }
    found
}

#[test]
fn a_small_range_catches_up_in_order_with_keys_that_no_longer_exist() {
    let mut store = Store::new(Config::default());
    let mut expected = Vec::new();
    for number in (0..200).rev() {
        expected.push((1, put(&mut store, &format!("jobs/{number:03}"))));
        (0..20).for_each(|other| _ = put(&mut store, &format!("other/{other}")));
    }
    let delete = DeleteRangeRequest {
        key: "jobs/".into(),
        range_end: "jobs0".into(),
        prev_kv: false,
    };
    let deleted = store.delete_range(&delete).unwrap().header.revision;
    expected.extend([(1, deleted); 200]);
    store.watch(1, &watch("jobs/", "jobs0", expected[1].1));
    assert_eq!(events(&mut store), expected[1..]);
}

#[test]
fn a_reused_stream_id_gets_none_of_the_closed_streams_events() {
    let mut store = Store::new(Config::default());
    (0..100).for_each(|stream| store.watch(stream, &watch("key", "", 0)));
    assert_eq!(events(&mut store), []);
    let first = put(&mut store, "key");
    assert!(store.poll().is_some());
    store.close_stream(50);
    store.watch(50, &watch("key", "", 0));
    let second = put(&mut store, "key");
    let found = events(&mut store);
    assert!(!found.contains(&(50, first)) && found.contains(&(50, second)));
    assert_eq!(found.len(), 98 + 100);
}

#[test]
fn the_hash_after_a_revision_covers_exactly_the_later_changes() {
    let store_with = |keys: [&str; 3]| {
        let mut store = Store::new(Config::default());
        keys.iter().for_each(|key| _ = put(&mut store, key));
        store
    };
    let (one, other) = (store_with(["a", "b", "c"]), store_with(["a", "x", "c"]));
    assert_ne!(one.state_hash_after(2), other.state_hash_after(2));
    assert_eq!(one.state_hash_after(3), other.state_hash_after(3));
    let restored = Store::from_snapshot(Config::default(), &one.snapshot()).unwrap();
    assert_eq!(restored.state_hash_after(2), one.state_hash_after(2));
}
