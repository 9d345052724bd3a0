//! The cluster goes back to a backup.

use quorate::revision::client::{Output as Event, SnowflakeConfig, TrackerConfig, WatchTracker, Worker};
use quorate::revision::cluster::Error;
use quorate::revision::gateway::HttpFailure;
use quorate::revision::{EventType, prefix_end};

use super::{HttpRequest, LOGIN, PUT, Reaction, Rig, get, lock, put, tracker, with_login};

/// Returns a client whose token is newer than the restored log, so that etcd holds each request that has it.
fn with_stale_token() -> Rig {
    let mut rig = Rig::with(with_login, |_| Reaction::Serve);
    rig.call(put()).0.unwrap();
    rig.run(5_000);
    let mut is_stale = true;
    rig.react = Box::new(move |request: &HttpRequest| {
        is_stale &= request.path != LOGIN;
        match is_stale && request.headers.iter().any(|(name, _)| *name == "Authorization") {
            true => Reaction::Ignore,
            false => Reaction::Serve,
        }
    });
    rig
}

#[test]
fn the_first_call_after_a_restore_logs_in_again_and_succeeds() {
    for (request, puts) in [(put(), 2), (get(false), 1)] {
        let mut rig = with_stale_token();
        let (result, elapsed_ms) = rig.call(request);
        assert!(result.is_ok() && elapsed_ms < 2_500, "{result:?} after {elapsed_ms}");
        assert_eq!((rig.count(LOGIN), rig.count(PUT)), (2, puts));
    }
}

#[test]
fn callers_that_give_up_early_still_replace_a_stale_token() {
    for request in [put(), get(false)] {
        let mut rig = with_stale_token();
        assert!((0..12).any(|_| {
            let id = rig.submit(request.clone());
            rig.run(100);
            rig.http.client_mut().cancel(id, rig.now);
            rig.settle();
            rig.results[&id].is_ok()
        }));
    }
}

#[test]
fn a_frozen_member_costs_no_login() {
    let mut rig = Rig::with(with_login, |_| Reaction::Serve);
    rig.call(put()).0.unwrap();
    rig.run(5_000);
    rig.react = Box::new(|it| {
        if it.member == 0 {
            Reaction::Ignore
        } else {
            Reaction::Delay(10)
        }
    });
    assert!(rig.call(put()).0.is_ok());
    assert_eq!(rig.count(LOGIN), 1);
}

#[test]
fn an_earlier_revision_ends_a_lock_and_lists_a_watch_again() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let backup = rig.store.clone();
    rig.write("k", b"lost");
    let (holder, watch) = (rig.start(lock()), rig.start(tracker()));
    rig.events(watch).unwrap();
    assert!(rig.http.client().is_held(holder, rig.now));
    rig.store = backup;
    rig.call(get(false)).0.unwrap();
    assert_eq!(rig.events(holder).unwrap_err().code(), "session_expired");
    let events = rig.events(watch).unwrap();
    assert!(events.iter().any(|event| matches!(event, Event::Restarted { .. })));
    let refused = rig.start(lock());
    assert_eq!(rig.events(refused), Err(Error::StaleToken { token: 2, seen: 3 }));
    let next = rig.start(lock());
    rig.run(30_000);
    assert!(rig.http.client().is_held(next, rig.now));
}

#[test]
fn an_earlier_revision_makes_a_worker_claim_its_number_again() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let backup = rig.store.clone();
    let mut worker = Worker::new(b"ids", 10, SnowflakeConfig::default()).unwrap();
    worker.claim(1_800_000_000_000, 0);
    let worker = rig.start(worker);
    assert!(rig.http.client().is_held(worker, rig.now));
    rig.store = backup;
    rig.call(get(false)).0.unwrap();
    assert!(rig.http.client().is_held(worker, rig.now));
    assert_eq!(
        (rig.count("/v3/lease/grant"), rig.http.client().stats().leases_lost),
        (2, 1)
    );
}

#[test]
fn a_revision_that_only_a_watch_has_seen_counts_too() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let (holder, _) = (rig.start(lock()), rig.start(tracker()));
    let backup = rig.store.clone();
    rig.write("k", b"lost");
    rig.store = backup;
    rig.call(get(false)).0.unwrap();
    assert_eq!(rig.events(holder).unwrap_err().code(), "session_expired");
}

#[test]
fn a_token_that_only_equals_an_earlier_one_is_refused() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let backup = rig.store.clone();
    rig.call(put()).0.unwrap();
    rig.store = backup;
    let id = rig.start(lock());
    assert_eq!(rig.events(id), Err(Error::StaleToken { token: 2, seen: 2 }));
    assert!(rig.store.lease_leases().leases.is_empty());
}

/// Breaks the open watches.
fn interrupt(rig: &mut Rig) {
    for stream in std::mem::take(&mut rig.open).into_keys() {
        rig.store.close_stream(stream);
        rig.http.failed(stream, HttpFailure::Lost, "reset", rig.now);
    }
}

#[test]
fn a_watch_ends_with_the_store_s_keys_although_the_restored_store_has_passed_its_revision() {
    let histories: [(&[&str], &[&str]); 5] = [
        (&["k/a=1", "k/b=1"], &["k/a=1", "k/b=1"]),
        (&["k/a=1", "k/b=1"], &["k/a=2", "k/b=1"]),
        (&["k/a=1", "k/b=1"], &["k/c=1", "k/b=1"]),
        (&["k/a=1"], &["other=1", "other=2"]),
        (&["other=1"], &["k/z=1", "other=1"]),
    ];
    for size in [0, 5, 3_000] {
        for (lost, new) in histories {
            let mut rig = Rig::new(|_| Reaction::Serve);
            (0..size).for_each(|number| rig.write(&format!("k/{number}"), b"old"));
            let write = |rig: &mut Rig, pairs: &[&str]| {
                for (key, value) in pairs.iter().filter_map(|pair| pair.split_once('=')) {
                    rig.write(key, value.as_bytes());
                }
            };
            let backup = rig.store.clone();
            write(&mut rig, lost);
            let range = TrackerConfig {
                key: b"k/".into(),
                range_end: prefix_end(b"k/"),
                ..TrackerConfig::default()
            };
            let watch = rig.start(WatchTracker::new(range.clone()));
            interrupt(&mut rig);
            rig.store = backup;
            write(&mut rig, new);
            rig.run(1_000);

            let fresh = rig.start(WatchTracker::new(range));
            let [watched, listed] = [watch, fresh].map(|id| {
                let mut keys = std::collections::BTreeMap::new();
                for event in rig.events(id).unwrap() {
                    let Event::Changed { events, .. } = event else { continue };
                    for event in events {
                        match event.kind {
                            EventType::Put => keys.insert(event.kv.key, event.kv.value),
                            EventType::Delete => keys.remove(&event.kv.key),
                        };
                    }
                }
                keys
            });
            assert!(watched == listed, "{lost:?} and {new:?} after {size} keys");
            assert!(rig.http.client_mut().is_live(watch, rig.now));
            assert_eq!(rig.http.client().stats().relists, u64::from(lost != new));
        }
    }
}

#[test]
fn a_watch_that_has_reconnected_is_not_live_until_the_store_has_confirmed_its_history() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let watch = rig.start(tracker());
    rig.react = Box::new(|it| {
        if it.is_watch || it.is_urgent {
            Reaction::Serve
        } else {
            Reaction::Delay(400)
        }
    });
    interrupt(&mut rig);
    rig.run(300);
    assert_eq!(rig.count("/v3/watch"), 2);
    assert!(!rig.http.client_mut().is_live(watch, rig.now));
    rig.run(300);
    assert!(rig.http.client_mut().is_live(watch, rig.now));
}
