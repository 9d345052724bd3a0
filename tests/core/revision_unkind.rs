//! Clients of etcd at its worst moments: requests that come late and twice, members without a leader, streams that are dead, programs that slept.
//! What is right is what etcd's Go client does (`client/v3/concurrency`, `lease.go`), where nothing else is said.

use std::assert_matches;

use crate::etcd;

use etcd::World;
use quorate::revision::client::{
    CacheConfig, CallFailure, Client, Election, EndReason, Failure, LeaderKey, Mutex, Observer, Output, RelistReason,
    Session, SessionConfig, TrackerConfig, WatchCache, WatchTracker,
};
use quorate::revision::{
    Error, Event, EventType, KeyValue, LeaseRevokeRequest, Request, ResponseHeader, WatchResponse,
};

fn mutex(world: &mut World, who: usize) -> &mut Mutex {
    match &mut world.clients[who] {
        Client::Mutex(mutex) => mutex,
        other => panic!("{other:?}"),
    }
}

fn election(world: &mut World, who: usize) -> &mut Election {
    match &mut world.clients[who] {
        Client::Election(election) => election,
        other => panic!("{other:?}"),
    }
}

fn held(token: i64, revision: i64) -> Output {
    Output::Held { token, revision }
}

fn expired() -> Output {
    Output::Failed(Failure::SessionExpired)
}

fn session(ttl_s: i64) -> Session {
    Session::new(SessionConfig {
        ttl_s,
        ..SessionConfig::default()
    })
}

fn locks(leases: impl IntoIterator<Item = i64>) -> World {
    World::new(leases.into_iter().map(|lease| Mutex::new(b"l", lease).into()))
}

// ---- leases

/// Lease 0 is what a session has that has not started: all would make the same key, and it would never go.
#[test]
fn locks_and_elections_fail_without_a_lease() {
    let mut world = World::new([Mutex::new(b"l", 0).into(), Election::new(b"e", 0).into()]);
    mutex(&mut world, 0).lock();
    election(&mut world, 1).campaign(b"me");
    let refused = || Output::Failed(Failure::NoLease);
    assert_eq!(world.settle(), [(0, refused()), (1, refused())]);
    assert_eq!(world.etcd.store.revision(), 1, "no key was made");

    let resumed = Election::resume(LeaderKey {
        name: b"e".into(),
        key: b"e/0".into(),
        rev: 5,
        lease: 0,
    });
    assert!(!resumed.is_leader());
}

#[test]
fn a_mutex_with_its_own_session_manages_its_lease() {
    let mut world = World::new([3, 3].map(|ttl_s| Mutex::with_session(b"l", session(ttl_s)).into()));
    mutex(&mut world, 0).lock();
    mutex(&mut world, 1).lock();
    assert_matches!(
        world.run(10_000)[..],
        [(0, Output::Held { .. })],
        "for longer than a lease lasts"
    );

    // Given back, the lock is the next one's at once, and the lease is gone.
    mutex(&mut world, 0).unlock();
    assert!(!mutex(&mut world, 0).is_held());
    assert_matches!(world.settle()[..], [(0, Output::Released), (1, Output::Held { .. })]);
    let leases = |world: &World| world.etcd.store.lease_leases().leases.len();
    assert_eq!(leases(&world), 4, "three of the world's own, and the holder's");

    // The lease ends without its doing: it hears of it with the next keep-alive, and can begin again.
    let lease = world.clients[1].session_mut().expect("its own").lease();
    world.etcd.revoke(lease);
    assert_eq!(world.run(1_500), [(1, expired())]);
    assert!(!mutex(&mut world, 1).is_held());
    mutex(&mut world, 1).lock();
    assert_matches!(world.settle()[..], [(1, Output::Held { .. })]);
    mutex(&mut world, 1).unlock();
    world.settle();
    assert_eq!(leases(&world), 3);
}

#[test]
fn an_election_with_its_own_session_renews_its_lease_and_reports_expiry() {
    let mut world = World::new([3, 3].map(|ttl_s| Election::with_session(b"e", session(ttl_s)).into()));
    election(&mut world, 0).campaign(b"a");
    election(&mut world, 1).campaign(b"b");
    assert_matches!(world.run(10_000)[..], [(0, Output::Elected { .. })]);
    election(&mut world, 0).proclaim(b"c");
    assert_matches!(world.settle()[..], [(0, Output::Proclaimed { .. })]);
    // Nothing reaches the leader any more: it stands down before the other is elected.
    let sleeper = world.clients[0].clone();
    world.refuse = |_| Some(Error::NoLeader);
    let ended = world.run(2_500);
    assert!(ended.contains(&(0, expired())), "{ended:?}");
    world.refuse = |_| None;
    world.clients[0] = Election::new(b"other", 1).into();
    world.run(4_000);

    // Another one that slept meanwhile, and reads its sockets first.
    world.clients[0] = sleeper;
    let now = world.etcd.now;
    world.clients[0].watch_lost(now);
    assert_eq!(world.settle(), [(0, expired())]);
}

/// It may have been begun already, by a program that wants to choose when.
#[test]
fn a_mutex_adopts_a_session_that_has_already_started() {
    for steps in 0..3 {
        let mut world = World::new([]);
        let mut session = session(10);
        session.start(0);
        let mut asked = None;
        if steps > 0 {
            asked = session.poll();
        }
        if let (2, Some(Output::Call(call))) = (steps, &asked) {
            session.answer(call.id, world.etcd.call(call), 0);
            asked = None;
        }
        world.clients.push(Mutex::with_session(b"l", session).into());
        mutex(&mut world, 0).lock();
        if let Some(Output::Call(call)) = asked {
            // The answer comes to the lock then, which it is a part of.
            let answer = world.etcd.call(&call);
            world.clients[0].answer(call.id, answer, 0);
        }
        assert_eq!(world.settle(), [(0, held(2, 2))], "after {steps} steps");
    }
}

/// A leader that stalls says `not a primary lessor` (`LeaseRenew`), and others have none: the lease lives all the while.
#[test]
fn a_session_lasts_as_long_as_its_lease() {
    for error in [
        Error::NotPrimary,
        Error::NoLeader,
        Error::InvalidAuthToken,
        Error::PermissionDenied,
    ] {
        let mut world = World::new([session(30).into()]);
        world.clients[0].session_mut().expect("a session").start(0);
        assert_matches!(world.run(9_000)[..], [(0, Output::Started { .. })]);
        world.refuse = match error {
            Error::NotPrimary => |_| Some(Error::NotPrimary),
            Error::NoLeader => |_| Some(Error::NoLeader),
            Error::InvalidAuthToken => |_| Some(Error::InvalidAuthToken),
            _ => |_| Some(Error::PermissionDenied),
        };
        assert_eq!(world.run(17_000), [], "{error}");
        assert_eq!(world.clients[0].needs_token(), error == Error::InvalidAuthToken);
        world.refuse = |_| None;
        assert_eq!(world.run(60_000), [], "{error}");
        assert!(!world.clients[0].needs_token());

        world.refuse = |_| Some(Error::Timeout);
        let reason = EndReason::Unsure;
        assert_eq!(world.run(40_000), [(0, Output::Ended { reason })]);
    }
}

#[test]
fn a_session_ends_after_a_long_pause_despite_a_buffered_keep_alive() {
    let mut world = World::new([]);
    let mut session = session(10);
    session.start(0);
    for now in [0, 4_000] {
        session.tick(now);
        let Some(Output::Call(call)) = session.poll() else {
            panic!("a call")
        };
        let answer = world.etcd.call(&call);
        // The second answer lies in the socket while the program stands still.
        let then = if now == 0 { 0 } else { 60_000 };
        session.answer(call.id, answer, then);
        let said = session.poll();
        match now {
            0 => assert_matches!(said, Some(Output::Started { .. })),
            _ => assert_matches!(
                said,
                Some(Output::Ended {
                    reason: EndReason::Unsure
                })
            ),
        }
    }
}

// ---- keys

/// What was sent to delete a key is carried out again when somebody has made it anew, by the same lease.
#[test]
fn a_delayed_duplicate_unlock_does_not_delete_a_new_lock() {
    let mut world = locks([1]);
    mutex(&mut world, 0).lock();
    world.settle();
    mutex(&mut world, 0).unlock();
    mutex(&mut world, 0).lock();
    assert_eq!(world.settle(), [(0, Output::Released), (0, held(4, 4))]);
    let leaving = world
        .calls
        .iter()
        .filter(|call| matches!(&call.request, Request::Txn(txn) if txn.success.len() == 1));
    for call in leaving.cloned().collect::<Vec<_>>() {
        world.etcd.call(&call).expect("a transaction");
    }
    assert!(world.etcd.get(b"l/1").is_some());
}

#[test]
fn unlock_releases_a_lock_acquired_before_a_restart() {
    let mut world = locks([1]);
    mutex(&mut world, 0).lock();
    world.settle();
    world.clients[0] = Mutex::new(b"l", 1).into();
    mutex(&mut world, 0).unlock();
    assert_eq!(world.settle(), [(0, Output::Released)]);
    assert_eq!(world.etcd.get(b"l/1"), None);
}

/// `Mutex.Lock` deletes its key when it cannot wait any more.
#[test]
fn a_failed_waiter_deletes_its_key_and_blocks_no_other() {
    let mut world = locks([1, 2, 3]);
    for who in 0..2 {
        mutex(&mut world, who).lock();
        world.settle();
    }
    // What it may ask is changed while it waits.
    world.refuse = |request| matches!(request, Request::Range(_)).then_some(Error::PermissionDenied);
    world.clients[1].watch_lost(0);
    assert_eq!(
        world.settle(),
        [(1, Output::Failed(Failure::Refused(Error::PermissionDenied)))]
    );
    assert_eq!(world.etcd.get(b"l/2"), None);
    world.refuse = |_| None;
    mutex(&mut world, 2).lock();
    world.settle();
    mutex(&mut world, 0).unlock();
    assert_eq!(world.settle(), [(0, Output::Released), (2, held(5, 6))]);
}

#[test]
fn a_cancelled_or_failed_lock_attempt_leaves_no_key() {
    let mut world = locks([1]);
    mutex(&mut world, 0).lock();
    let Some(Output::Call(call)) = world.clients[0].poll() else {
        panic!("a call")
    };
    mutex(&mut world, 0).unlock();
    assert_eq!(world.clients[0].poll(), None, "the key might come after it was deleted");
    let answer = world.etcd.call(&call);
    world.clients[0].answer(call.id, answer, 0);
    assert_eq!(world.settle(), [(0, Output::Released)]);
    assert_eq!(world.etcd.get(b"l/1"), None);

    // It was carried out, nobody heard so, and the next try is refused for good.
    mutex(&mut world, 0).lock();
    let Some(Output::Call(call)) = world.clients[0].poll() else {
        panic!("a call")
    };
    world.etcd.call(&call).expect("a key");
    world.clients[0].answer(call.id, Err(CallFailure::Lost), 0);
    world.refuse = |request| matches!(request, Request::Txn(txn) if txn.success.len() == 2).then_some(Error::NoSpace);
    assert_eq!(
        world.run(1_000),
        [(0, Output::Failed(Failure::Refused(Error::NoSpace)))]
    );
    assert_eq!(world.etcd.get(b"l/1"), None);
}

/// The lease of one that waits is revoked by hand, and its turn comes.
#[test]
fn a_candidate_whose_key_is_deleted_cannot_lead() {
    let mut world = World::new((1..=3).map(|lease| Election::new(b"e", lease).into()));
    election(&mut world, 0).campaign(b"a");
    world.settle();
    election(&mut world, 1).campaign(b"b");
    world.settle();
    let request = LeaseRevokeRequest { id: 2 };
    world.etcd.store.lease_revoke(&request).expect("a lease");
    election(&mut world, 2).campaign(b"c");
    world.settle();
    election(&mut world, 0).resign();
    let said = world.settle();
    assert_eq!(said[..2], [(0, Output::Resigned), (1, expired())]);
    assert_matches!(said[2..], [(2, Output::Elected { .. })], "{said:?}");

    // Its key is deleted by somebody: what it says next tells it.
    world.etcd.revoke(3);
    assert!(election(&mut world, 2).is_leader());
    election(&mut world, 2).proclaim(b"d");
    assert_eq!(world.settle(), [(2, Output::NotLeader)]);
    assert!(!election(&mut world, 2).is_leader());
}

#[test]
fn a_delayed_duplicate_proclaim_does_not_restore_an_old_value() {
    let mut world = World::new([Election::new(b"e", 1).into()]);
    election(&mut world, 0).campaign(b"a");
    world.settle();
    world.calls.clear();
    for value in [b"b", b"c"] {
        election(&mut world, 0).proclaim(value);
        world.settle();
    }
    let first = world.calls[0].clone();
    world.etcd.call(&first).expect("a transaction");
    assert_eq!(world.etcd.get(b"e/1").as_deref(), Some(&b"c"[..]));

    // One that was carried out unheard is no reason to stand down.
    election(&mut world, 0).proclaim(b"d");
    let Some(Output::Call(call)) = world.clients[0].poll() else {
        panic!("a call")
    };
    world.etcd.call(&call).expect("a transaction");
    let now = world.etcd.now;
    world.clients[0].answer(call.id, Err(CallFailure::Lost), now);
    assert_matches!(world.run(1_000)[..], [(0, Output::Proclaimed { .. })]);
    assert_eq!(world.etcd.get(b"e/1").as_deref(), Some(&b"d"[..]));
}

// ---- watches

#[test]
fn waiters_and_observers_recheck_when_their_watch_is_silent() {
    let mut world = locks([1, 2]);
    world.clients.push(Observer::new(b"l").into());
    mutex(&mut world, 0).lock();
    world.settle();
    mutex(&mut world, 1).lock();
    world.settle();
    world.silent.extend([1, 2]);
    mutex(&mut world, 0).unlock();
    assert_eq!(world.run(29_000), [(0, Output::Released)]);
    let said = world.run(1_000);
    assert!(said.contains(&(1, held(3, 4))), "{said:?}");
    let leader = |output: &Output| matches!(output, Output::Leader { kv: Some(kv) } if *kv.key == *b"l/2");
    assert!(said.iter().any(|(who, output)| *who == 2 && leader(output)), "{said:?}");

    // Who is in a hurry can say so.
    mutex(&mut world, 0).lock();
    mutex(&mut world, 0).set_patience_ms(500);
    world.settle();
    world.silent.insert(0);
    mutex(&mut world, 1).unlock();
    assert!(world.run(500).contains(&(0, held(5, 6))));
}

/// A member without a leader refuses every watch at once.
#[test]
fn a_failing_watch_is_retried_with_backoff() {
    let mut lock = Mutex::new(b"l", 2);
    lock.lock();
    for mut client in [Client::from(lock), Observer::new(b"l").into()] {
        let mut world = locks([1]);
        mutex(&mut world, 0).lock();
        world.settle();
        let (mut calls, mut now) = (0, 0);
        while now < 60_000 {
            while let Some(output) = client.poll() {
                match output {
                    Output::Call(call) => {
                        calls += 1;
                        client.answer(call.id, world.etcd.call(&call), now);
                    }
                    Output::Watch(_) => client.watch_lost(now),
                    _ => {}
                }
            }
            now = client.next_tick_ms().expect("it waits").max(now);
            client.tick(now);
        }
        assert!((10..30).contains(&calls), "{calls} calls in a minute");
    }
}

fn tracker(key: &[u8]) -> TrackerConfig {
    TrackerConfig {
        key: key.into(),
        ..TrackerConfig::default()
    }
}

fn news(revision: i64, value: Option<&[u8]>) -> WatchResponse {
    let event = value.map(|value| Event {
        kind: EventType::Put,
        kv: KeyValue {
            key: b"k".as_slice().into(),
            value: value.into(),
            create_revision: 2,
            mod_revision: revision,
            version: revision - 1,
            lease: 0,
        },
        prev_kv: None,
    });
    WatchResponse {
        header: ResponseHeader {
            revision,
            cluster_id: 7,
            ..ResponseHeader::default()
        },
        events: event.into_iter().collect(),
        ..WatchResponse::default()
    }
}

fn revisions(said: &[(usize, Output)]) -> Vec<i64> {
    let events = said.iter().filter_map(|(_, output)| match output {
        Output::Changed { events, .. } => Some(events),
        _ => None,
    });
    events.flatten().map(|event| event.kv.mod_revision).collect()
}

/// etcd-io/etcd#15220: before 3.4.25 and 3.5.8 "all is told up to N" can come before what happened in N.
#[test]
fn an_early_progress_notification_loses_no_events() {
    let cache = CacheConfig {
        tracker: tracker(b"k"),
        ..CacheConfig::default()
    };
    for client in [WatchTracker::new(tracker(b"k")).into(), WatchCache::new(cache).into()] {
        let mut world = World::new([client]);
        world.etcd.put(b"k", b"1");
        assert_eq!(revisions(&world.settle()), [2]);
        let now = world.etcd.now;
        world.clients[0].watched(&news(3, None), now);
        assert_eq!(
            world.clients[0].poll(),
            Some(Output::RequestProgress),
            "it is asked once more"
        );
        world.clients[0].watched(&news(3, Some(b"2")), now);
        world.clients[0].watched(&news(3, None), now);
        let Some(Output::Changed { revision: 3, .. }) = world.clients[0].poll() else {
            panic!("the change")
        };

        // A server that says it twice too early contradicts itself: what there is counts.
        for _ in 0..2 {
            world.clients[0].watched(&news(5, None), now);
        }
        assert_eq!(world.clients[0].poll(), Some(Output::RequestProgress));
        assert_eq!(world.clients[0].poll(), Some(Output::Progress { revision: 5 }));
        for value in [b"2", b"3", b"4", b"5"] {
            world.etcd.put(b"k", value);
        }
        world.clients[0].watched(&news(4, Some(b"3")), now);
        let said = world.settle();
        let reason = RelistReason::Behind;
        assert_eq!(said[0], (0, Output::Relisting { reason }));
        assert_eq!(revisions(&said), [6]);
    }
}

/// It answers, and says that nothing happened. The others know better.
#[test]
fn a_tracker_recovers_from_stale_progress_of_a_partitioned_member() {
    let mut world = World::new([WatchTracker::new(tracker(b"k")).into()]);
    world.etcd.put(b"k", b"1");
    world.settle();
    world.silent.insert(0);
    world.etcd.put(b"k", b"2");
    let mut said = Vec::new();
    while world.etcd.now < 200_000 && revisions(&said).is_empty() {
        world.etcd.advance(1_000);
        let now = world.etcd.now;
        world.clients[0].tick(now);
        if world.clients[0].poll() == Some(Output::RequestProgress) {
            // So says the member, which has not heard of the second change.
            world.clients[0].watched(&news(2, None), now);
        }
        said.extend(world.settle());
    }
    assert_eq!(revisions(&said), [3]);
    assert!(world.etcd.now <= 60_000 + 30_000 + 1_000, "after {} ms", world.etcd.now);
}

/// It answers each question at once. Nobody else is asked more than once for that.
#[test]
fn a_tracker_recovers_from_immediate_stale_progress_with_few_calls() {
    let mut world = World::new([WatchTracker::new(tracker(b"k")).into()]);
    world.etcd.put(b"k", b"1");
    world.settle();
    world.etcd.put(b"k", b"2");
    world.etcd.drain();
    let (mut said, mut calls) = (Vec::new(), 0);
    while world.etcd.now < 200_000 && revisions(&said).is_empty() {
        world.etcd.advance(1_000);
        let now = world.etcd.now;
        world.clients[0].tick(now);
        while let Some(output) = world.clients[0].poll() {
            match output {
                Output::Call(call) => {
                    calls += 1;
                    assert!(calls < 5, "it asks all the time");
                    let answer = world.etcd.call(&call);
                    world.clients[0].answer(call.id, answer, now);
                }
                Output::RequestProgress => world.clients[0].watched(&news(2, None), now),
                Output::Watch(_) | Output::EndWatch => {}
                other => said.push((0, other)),
            }
        }
    }
    assert_eq!(revisions(&said), [3]);
}

/// It makes watches, and answers nothing else.
#[test]
fn a_tracker_recovers_from_a_member_that_creates_watches_but_sends_no_events() {
    let mut world = World::new([WatchTracker::new(tracker(b"k")).into()]);
    world.etcd.put(b"k", b"1");
    world.settle();
    world.etcd.put(b"k", b"2");
    world.etcd.drain();
    let mut said = Vec::new();
    while world.etcd.now < 300_000 && revisions(&said).is_empty() {
        world.etcd.advance(1_000);
        let now = world.etcd.now;
        world.clients[0].tick(now);
        while let Some(output) = world.clients[0].poll() {
            match output {
                Output::Call(call) => {
                    let answer = world.etcd.call(&call);
                    world.clients[0].answer(call.id, answer, now);
                }
                Output::Watch(_) => {
                    let created = WatchResponse {
                        created: true,
                        ..news(2, None)
                    };
                    world.clients[0].watched(&created, now);
                }
                Output::EndWatch | Output::RequestProgress => {}
                other => said.push((0, other)),
            }
        }
    }
    assert_eq!(revisions(&said), [3]);
}

/// A member that is late only needs time: asking what there is instead would lose what happened in between.
#[test]
fn a_lagging_member_that_catches_up_causes_no_relist() {
    let mut world = World::new([WatchTracker::new(tracker(b"k")).into()]);
    for value in [b"1", b"2"] {
        world.etcd.put(b"k", value);
    }
    assert_eq!(revisions(&world.settle()), [3]);
    world.etcd.put(b"k", b"3");
    world.etcd.drain();
    world.clients[0].watch_lost(world.etcd.now);
    let (mut said, mut watches) = (Vec::new(), 0);
    while world.etcd.now < 20_000 {
        world.etcd.advance(100);
        let now = world.etcd.now;
        world.clients[0].tick(now);
        while let Some(output) = world.clients[0].poll() {
            match output {
                Output::Call(call) => {
                    let answer = world.etcd.call(&call);
                    world.clients[0].answer(call.id, answer, now);
                }
                Output::Watch(_) => {
                    watches += 1;
                    // The first two times it has not heard of what was told already.
                    let revision = if watches < 3 { 2 } else { 3 };
                    let created = WatchResponse {
                        created: true,
                        ..news(revision, None)
                    };
                    world.clients[0].watched(&created, now);
                    if watches == 3 {
                        world.clients[0].watched(&news(4, Some(b"3")), now);
                    }
                }
                Output::EndWatch | Output::RequestProgress => {}
                other => said.push((0, other)),
            }
        }
    }
    assert_eq!((revisions(&said), watches), (vec![4], 3));
    assert!(
        !said
            .iter()
            .any(|(_, output)| matches!(output, Output::Relisting { .. }))
    );
}

/// Nothing happens to its keys, but to others: a read that must not be stale waits for it.
#[test]
fn an_idle_cache_advances_to_the_current_revision() {
    let config = CacheConfig {
        tracker: tracker(b"k"),
        ..CacheConfig::default()
    };
    let mut world = World::new([WatchCache::new(config).into()]);
    world.run(1_000);
    world.etcd.put(b"other", b"1");
    world.run(1_500);
    let Client::WatchCache(cache) = &world.clients[0] else {
        panic!("a cache")
    };
    assert!(cache.has(2));
}
