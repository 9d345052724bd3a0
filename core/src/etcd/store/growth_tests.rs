//! Checks that work grows linearly, by counting reads of keys, versions and watches. All of them are in slabs.

extern crate std;

use alloc::format;
use alloc::vec::Vec;
use core::cell::Cell;

use super::config::Config;
use super::machine::Store;
use crate::etcd::api::{PutRequest, WatchCreateRequest};

std::thread_local! {
    static READS: Cell<u64> = const { Cell::new(0) };
}

pub(super) fn count_read() {
    READS.set(READS.get() + 1);
}

fn assert_linear(work: impl Fn(&mut Store, u64)) {
    let [small, large] = [500, 5_000].map(|size| {
        READS.set(0);
        work(&mut Store::new(Config::default()), size);
        READS.get()
    });
    assert!(small >= 500 && large <= 15 * small, "{small} reads, then {large}");
}

fn key(number: u64) -> Vec<u8> {
    format!("key/{number}/").into()
}

fn put(store: &mut Store, key: Vec<u8>) {
    let request = PutRequest {
        key,
        ..PutRequest::default()
    };
    store.put(&request).unwrap();
}

fn watch(store: &mut Store, stream: u64, key: Vec<u8>, range_end: Vec<u8>, start_revision: i64) {
    let request = WatchCreateRequest {
        key,
        range_end,
        start_revision,
        ..WatchCreateRequest::default()
    };
    store.watch(stream, &request);
}

#[test]
fn resumed_watches_read_only_their_own_changes() {
    assert_linear(|store, size| {
        (0..size).for_each(|number| put(store, key(number)));
        for number in 0..size {
            let range_end = (number % 2 == 1).then(|| crate::etcd::api::prefix_end(&key(number)));
            watch(store, number, key(number), range_end.unwrap_or_default(), 2);
        }
        // Each watch is confirmed, and gets one event.
        assert_eq!(core::iter::from_fn(|| store.poll()).count() as u64, 2 * size);
    });
}

#[test]
fn watches_of_one_key_or_many_are_served_and_closed_in_linear_time() {
    for is_shared in [true, false] {
        assert_linear(|store, size| {
            let keys = if is_shared { 1 } else { size };
            (0..size).for_each(|stream| watch(store, stream, key(stream % keys), Vec::new(), 0));
            (0..keys).for_each(|number| put(store, key(number)));
            while store.poll().is_some() {}
            (0..size).for_each(|stream| store.close_stream(stream));
        });
    }
}

#[test]
fn the_hash_of_recent_changes_reads_no_older_ones() {
    assert_linear(|store, size| {
        for number in 0..size {
            put(store, key(number));
            store.state_hash_after(store.revision() - 16);
        }
    });
}

#[cfg(feature = "gateway")]
#[test]
fn the_status_estimates_the_size_without_reading_the_store() {
    assert_linear(|store, size| {
        let status = |store: &mut Store| {
            let body = store.serve("/v3/maintenance/status", b"{}", 0).body;
            let status: serde_json::Value = serde_json::from_str(&body).unwrap();
            status["dbSize"].as_str().unwrap().parse::<usize>().unwrap()
        };
        for number in 0..size {
            put(store, key(number % 100));
            status(store);
        }
        for revision in [0, store.revision()] {
            let compaction = format!(r#"{{"revision":{revision},"physical":true}}"#);
            store.serve("/v3/kv/compaction", compaction.as_bytes(), 0);
            let (estimate, exact) = (status(store), store.snapshot().len());
            assert!(estimate.abs_diff(exact) < exact / 4, "{estimate} for {exact} bytes");
        }
    });
}
