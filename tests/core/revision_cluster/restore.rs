//! The cluster goes back to a backup.

use quorate::revision::client::{Output as Event, SnowflakeConfig, Worker};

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
    let next = rig.start(lock());
    rig.run(30_000);
    assert!(rig.http.client().is_held(next, rig.now));
}

#[test]
fn an_earlier_revision_takes_a_worker_s_number() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let backup = rig.store.clone();
    let mut worker = Worker::new(b"ids", 10, SnowflakeConfig::default()).unwrap();
    worker.claim(1_800_000_000_000, 0);
    let worker = rig.start(worker);
    assert!(rig.http.client().is_held(worker, rig.now));
    rig.store = backup;
    rig.call(get(false)).0.unwrap();
    assert_eq!(rig.events(worker).unwrap_err().code(), "session_expired");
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
