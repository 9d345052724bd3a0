//! Locks, elections, sessions, transactions and watches of clients, against a store in place of etcd. The recipes are those of etcd's Go
//! client (`client/v3/concurrency`); what watches must do is in etcd's documentation (`learning/api_guarantees`).

use std::assert_matches;

use crate::etcd;

use std::collections::BTreeMap;

use etcd::Etcd;
use proptest::prelude::*;
use quorate::revision::client::{
    CacheConfig, CallFailure, Client, Election, EndReason, Failure, Fence, Isolation, Mutex, Observer, Output, Read,
    RelistReason, Session, SessionConfig, Stm, TrackerConfig, WatchCache, WatchTracker,
};
use quorate::revision::{
    CompactionRequest, Config, DeleteRangeRequest, EventType, Output as Told, PutRequest, RangeRequest, RequestOp,
    Store, StreamId, TxnRequest,
};

/// Lets locks do what they want until nothing happens any more. Says who said what.
fn settle(etcd: &mut Etcd, mutexes: &mut [Mutex]) -> Vec<(usize, Output)> {
    let mut said = Vec::new();
    loop {
        let mut quiet = true;
        for (who, mutex) in mutexes.iter_mut().enumerate() {
            while let Some(output) = mutex.poll() {
                quiet = false;
                match output {
                    Output::Call(call) => mutex.answer(call.id, etcd.call(&call), etcd.now),
                    Output::Watch(request) => etcd.watch(who as StreamId, &request),
                    Output::EndWatch => etcd.store.close_stream(who as StreamId),
                    other => said.push((who, other)),
                }
            }
        }
        for (stream, responses) in etcd.drain() {
            quiet = false;
            responses
                .iter()
                .for_each(|response| mutexes[stream as usize].watched(response));
        }
        if quiet {
            return said;
        }
    }
}

fn held(token: i64, revision: i64) -> Output {
    Output::Held { token, revision }
}

/// Five nodes, one of which consumes a queue: the case that `five-nodes-one-consumer` of the recordings has, to the revision.
#[test]
fn a_lock_passes_to_the_next_live_waiter_and_fences_the_old_holder() {
    let mut etcd = Etcd::new();
    let leases = [1000, 2000, 3000, 4000, 5000];
    leases.iter().for_each(|lease| etcd.grant(*lease));
    let mut nodes = leases.map(|lease| Mutex::new(b"q", lease));
    nodes.iter_mut().for_each(Mutex::lock);
    assert_eq!(settle(&mut etcd, &mut nodes), [(0, held(2, 2))]);

    let mut storage = Fence::new();
    storage.admit(2).expect("the first");
    let late = nodes[0].guard();

    // The consumer dies, and its lease with it: only the next one is woken.
    etcd.revoke(1000);
    assert_eq!(settle(&mut etcd, &mut nodes), [(1, held(3, 7))]);
    storage.admit(3).expect("the second");
    // One that waits dies: nobody has the lock for that, and who stood behind it looks again.
    etcd.revoke(4000);
    assert_eq!(settle(&mut etcd, &mut nodes), []);

    // The first one was not dead but slow. It is kept out, by the storage and by etcd.
    assert_eq!(storage.admit(2).expect_err("it is late").code(), "stale_token");
    let write = |guard| TxnRequest {
        compare: vec![guard],
        success: vec![RequestOp::Put(PutRequest {
            key: b"work".into(),
            ..PutRequest::default()
        })],
        ..TxnRequest::default()
    };
    assert!(!etcd.store.txn(&write(late)).expect("a transaction").succeeded);
    assert!(
        etcd.store
            .txn(&write(nodes[1].guard()))
            .expect("a transaction")
            .succeeded
    );

    nodes[1].unlock();
    assert_eq!(settle(&mut etcd, &mut nodes), [(1, Output::Released), (2, held(4, 10))]);
    // The fifth waits for the third now; the fourth finds out that it is dead.
    nodes[2].unlock();
    let dead = Output::Failed(Failure::SessionExpired);
    assert_eq!(
        settle(&mut etcd, &mut nodes),
        [(2, Output::Released), (3, dead), (4, held(6, 11))]
    );
}

#[test]
fn a_mutex_handles_contention_reentry_and_lease_expiry() {
    let mut etcd = Etcd::new();
    etcd.grant(1);
    etcd.grant(2);
    let mut nodes = [Mutex::new(b"l", 1), Mutex::new(b"l", 2), Mutex::new(b"l", 9)];
    nodes[0].try_lock();
    assert_eq!(settle(&mut etcd, &mut nodes), [(0, held(2, 2))]);
    nodes[1].try_lock();
    assert_eq!(settle(&mut etcd, &mut nodes), [(1, Output::Failed(Failure::Locked))]);
    assert_eq!(etcd.get(nodes[1].key()), None, "it left no key behind");

    // The same session again: the same lock, as etcd's clients have it.
    let mut again = Mutex::new(b"l", 1);
    again.lock();
    assert_eq!(settle(&mut etcd, std::slice::from_mut(&mut again)), [(0, held(2, 4))]);

    // A lease that there is not.
    nodes[2].lock();
    let expired = Output::Failed(Failure::SessionExpired);
    assert_eq!(settle(&mut etcd, &mut nodes), [(2, expired.clone())]);

    // Its session ended while it waited: when its turn comes, it is not there any more.
    nodes[1].lock();
    settle(&mut etcd, &mut nodes);
    etcd.store.close_stream(1);
    etcd.revoke(2);
    etcd.revoke(1);
    nodes[1].watch_lost();
    assert_eq!(settle(&mut etcd, &mut nodes), [(1, expired.clone())]);
    nodes[0].session_ended();
    assert_eq!(settle(&mut etcd, &mut nodes), [(0, expired)]);
}

#[test]
fn a_request_without_an_answer_is_sent_again() {
    let mut etcd = Etcd::new();
    etcd.grant(1);
    let mut mutex = Mutex::new(b"l", 1);
    mutex.lock();
    let Some(Output::Call(call)) = mutex.poll() else {
        panic!("a call")
    };
    // It was carried out, and the answer was lost.
    etcd.call(&call).expect("a key");
    mutex.answer(call.id, Err(CallFailure::Lost), 100);
    assert_eq!((mutex.poll(), mutex.next_tick_ms()), (None, Some(150)));
    mutex.tick(150);
    assert_eq!(settle(&mut etcd, std::slice::from_mut(&mut mutex)), [(0, held(2, 2))]);
    mutex.answer(call.id, Err(CallFailure::Lost), 200);
    assert!(mutex.is_held(), "an old answer is of no account");
}

#[test]
fn a_session_ends_before_its_lease_can() {
    let mut etcd = Etcd::new();
    let mut session = Session::new(SessionConfig {
        ttl_s: 9,
        ..SessionConfig::default()
    });
    session.start(0);
    let Some(Output::Call(call)) = session.poll() else {
        panic!("a call")
    };
    let answer = etcd.call(&call);
    // The answer took a second: the lease's time is counted from when it was asked for.
    session.answer(call.id, answer, 1_000);
    assert_matches!(session.poll(), Some(Output::Started { lease }) if lease > 0);
    assert_eq!((session.valid_until_ms(), session.next_tick_ms()), (8_000, Some(3_000)));

    session.tick(3_000);
    let Some(Output::Call(call)) = session.poll() else {
        panic!("a call")
    };
    etcd.now = 3_000;
    session.answer(call.id, etcd.call(&call), 3_100);
    assert_eq!(session.valid_until_ms(), 11_000);

    // Nothing is heard any more. It gives up a second before the lease ends.
    for now in (6_000..11_000).step_by(100) {
        session.tick(now);
        assert!(session.is_valid(now));
        while let Some(Output::Call(call)) = session.poll() {
            session.answer(call.id, Err(CallFailure::Lost), now);
        }
    }
    session.tick(11_000);
    assert_eq!(
        session.poll(),
        Some(Output::Ended {
            reason: EndReason::Unsure
        })
    );
    etcd.now = 11_999;
    etcd.store.tick(11_999);
    assert_eq!(etcd.store.poll(), None, "the lease still lives");
    etcd.store.tick(12_500);
    assert_matches!(etcd.store.poll(), Some(Told::LeaseEnded { .. }));
}

/// The answer to the grant was lost. Since when the lease lives is not known, so that it counts from when it was kept alive.
#[test]
fn a_session_whose_grant_response_was_lost_starts_after_a_keep_alive() {
    let mut etcd = Etcd::new();
    let mut session = Session::new(SessionConfig {
        ttl_s: 10,
        lease: 5,
        ..SessionConfig::default()
    });
    session.start(0);
    let mut call = |session: &mut Session, now| {
        let Some(Output::Call(call)) = session.poll() else {
            panic!("a call")
        };
        etcd.now = now;
        let answer = etcd.call(&call);
        (call.id, answer)
    };
    let (id, _) = call(&mut session, 0);
    session.answer(id, Err(CallFailure::Lost), 100);
    session.tick(5_000);
    let (id, answer) = call(&mut session, 5_000);
    session.answer(id, answer, 5_000);
    assert!(!session.is_valid(5_000));
    let (id, answer) = call(&mut session, 5_100);
    session.answer(id, answer, 5_200);
    assert_eq!(session.poll(), Some(Output::Started { lease: 5 }));
    assert_eq!(session.valid_until_ms(), 14_000);
}

/// What a program does before it has the lock, or while it waits, is not done.
#[test]
fn a_guard_succeeds_only_for_the_lock_holder() {
    let mut etcd = Etcd::new();
    etcd.grant(1);
    etcd.grant(2);
    let mut nodes = [Mutex::new(b"l", 1), Mutex::new(b"l", 2)];
    let writes = |etcd: &mut Etcd, mutex: &Mutex| {
        let request = TxnRequest {
            compare: vec![mutex.guard()],
            ..TxnRequest::default()
        };
        etcd.store.txn(&request).expect("a transaction").succeeded
    };
    assert!(!writes(&mut etcd, &nodes[0]), "nobody asked for it yet");
    nodes.iter_mut().for_each(Mutex::lock);
    settle(&mut etcd, &mut nodes);
    assert_eq!([0, 1].map(|node: usize| writes(&mut etcd, &nodes[node])), [true, false]);

    let mut candidate = Election::new(b"e", 1);
    candidate.proclaim(b"me");
    assert_eq!(candidate.poll(), Some(Output::NotLeader));
}

#[test]
fn an_election_has_one_leader_and_an_observer_sees_each_change() {
    let mut etcd = Etcd::new();
    etcd.grant(1000);
    etcd.grant(2000);
    let mut candidates = [Election::new(b"e", 1000), Election::new(b"e", 2000)];
    let mut observer = Observer::new(b"e");
    let mut said: Vec<String> = Vec::new();
    let mut run = |etcd: &mut Etcd, candidates: &mut [Election; 2]| {
        loop {
            let before = said.len();
            let mut quiet = true;
            for (who, candidate) in candidates.iter_mut().enumerate() {
                while let Some(output) = candidate.poll() {
                    quiet = false;
                    match output {
                        Output::Call(call) => candidate.answer(call.id, etcd.call(&call), etcd.now),
                        Output::Watch(request) => etcd.watch(who as StreamId, &request),
                        Output::EndWatch => etcd.store.close_stream(who as StreamId),
                        Output::Elected { leader, .. } => said.push(format!("{who} elected at {}", leader.rev)),
                        other => said.push(format!("{who} {other:?}")),
                    }
                }
            }
            while let Some(output) = observer.poll() {
                quiet = false;
                match output {
                    Output::Call(call) => observer.answer(call.id, etcd.call(&call), etcd.now),
                    Output::Watch(request) => etcd.watch(9, &request),
                    Output::Leader { kv: leader } => said.push(match leader {
                        Some(leader) => format!("leader says {}", String::from_utf8_lossy(&leader.value)),
                        None => "nobody leads".into(),
                    }),
                    other => said.push(format!("{other:?}")),
                }
            }
            for (stream, responses) in etcd.drain() {
                quiet = false;
                for response in responses {
                    match stream {
                        9 => observer.watched(&response),
                        _ => candidates[stream as usize].watched(&response),
                    }
                }
            }
            if quiet && said.len() == before {
                return std::mem::take(&mut said);
            }
        }
    };
    assert_eq!(run(&mut etcd, &mut candidates), ["nobody leads"]);
    candidates[0].campaign(b"n1");
    candidates[1].campaign(b"n2");
    assert_eq!(run(&mut etcd, &mut candidates), ["0 elected at 2", "leader says n1"]);
    candidates[0].proclaim(b"n1b");
    assert_eq!(
        run(&mut etcd, &mut candidates),
        ["0 Proclaimed { revision: 4 }", "leader says n1b"]
    );
    etcd.revoke(1000);
    assert_eq!(run(&mut etcd, &mut candidates), ["1 elected at 3", "leader says n2"]);
    candidates[0].proclaim(b"late");
    assert_eq!(run(&mut etcd, &mut candidates), ["0 NotLeader"]);
    candidates[1].resign();
    assert_eq!(run(&mut etcd, &mut candidates), ["1 Resigned", "nobody leads"]);
}

/// Two transactions at a time take one each from a stock, and none is taken twice.
#[test]
fn transactions_that_collide_are_run_again() {
    for isolation in [
        Isolation::SerializableSnapshot,
        Isolation::Serializable,
        Isolation::RepeatableReads,
    ] {
        let mut etcd = Etcd::new();
        etcd.put(b"stock", b"10");
        let take = |stm: &mut Stm| {
            if let Read::Value(value) = stm.read(b"stock") {
                let left: i64 = String::from_utf8(value.expect("a stock"))
                    .expect("text")
                    .parse()
                    .expect("a number");
                stm.write(b"stock", (left - 1).to_string().as_bytes(), 0);
                stm.commit();
            }
        };
        let mut both = [Stm::new(isolation), Stm::new(isolation)];
        let (mut done, mut conflicts) = (0, 0);
        both.iter_mut().for_each(take);
        while done < 2 {
            // One step each, so that both have read before one commits.
            for stm in &mut both {
                match stm.poll() {
                    Some(Output::Call(call)) => stm.answer(call.id, etcd.call(&call), 0),
                    Some(Output::Answered) => take(stm),
                    Some(Output::Conflict) => {
                        conflicts += 1;
                        take(stm);
                    }
                    Some(Output::Committed { .. }) => done += 1,
                    Some(other) => panic!("{other:?}"),
                    None => {}
                }
            }
        }
        assert_eq!(
            (etcd.get(b"stock").as_deref(), conflicts),
            (Some(&b"8"[..]), 1),
            "{isolation:?}"
        );
    }
}

#[test]
fn a_commit_without_an_answer_is_not_sent_again() {
    let mut stm = Stm::new(Isolation::default());
    stm.write(b"a", b"1", 0);
    stm.commit();
    let Some(Output::Call(call)) = stm.poll() else {
        panic!("a call")
    };
    stm.answer(call.id, Err(CallFailure::Lost), 0);
    assert_eq!(stm.poll(), Some(Output::Unknown));
    assert_eq!(stm.next_tick_ms(), None);
}

/// A server that loses its memory between the list and the watch looks like a member that is late.
#[test]
fn a_watch_does_not_wait_for_revisions_that_may_never_come() {
    let mut etcd = Etcd::new();
    etcd.put(b"k", b"1");
    etcd.put(b"k", b"2");
    let mut tracker = WatchTracker::new(TrackerConfig {
        key: b"k".into(),
        ..TrackerConfig::default()
    });
    let mut said = Vec::new();
    let mut is_first = true;
    for _ in 0..4 {
        while let Some(output) = tracker.poll() {
            match output {
                Output::Call(call) => tracker.answer(call.id, etcd.call(&call), etcd.now),
                Output::Watch(request) => {
                    if std::mem::take(&mut is_first) {
                        etcd = Etcd {
                            now: etcd.now,
                            ..Etcd::new()
                        };
                    }
                    etcd.watch(1, &request);
                    for response in etcd.drain().remove(&1).unwrap_or_default() {
                        tracker.watched(&response, etcd.now);
                    }
                }
                Output::EndWatch => etcd.store.close_stream(1),
                Output::Relisting { reason } => said.push(format!("{reason:?}")),
                Output::Changed { revision, .. } => said.push(format!("changed {revision}")),
                Output::Restarted { from, to } => said.push(format!("restarted {from} {to}")),
                other => panic!("{other:?}"),
            }
        }
        etcd.advance(100);
        tracker.tick(etcd.now);
    }
    assert_eq!(said, ["Start", "changed 3", "Behind", "restarted 3 1", "changed 1"]);
    assert!(tracker.is_live());
}

#[derive(Clone, Debug)]
enum Step {
    Put(u8, u8),
    Delete(u8),
    Compact,
    /// The stream is lost; with or without what was under way.
    Cut(bool),
    Advance(u16),
    /// The server is another, with what was there some time ago; or the same, put back.
    Restore(bool),
    Run,
    /// The cache goes on from its state.
    Save,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => (0..6u8, any::<u8>()).prop_map(|(key, value)| Step::Put(key, value)),
        3 => (0..6u8).prop_map(Step::Delete),
        1 => Just(Step::Compact),
        2 => any::<bool>().prop_map(Step::Cut),
        2 => any::<u16>().prop_map(Step::Advance),
        1 => any::<bool>().prop_map(Step::Restore),
        6 => Just(Step::Run),
        1 => Just(Step::Save),
    ]
}

/// A cache, and a plain copy of what it said changed.
struct Follower {
    cache: WatchCache,
    copy: BTreeMap<Vec<u8>, Vec<u8>>,
    last: i64,
    watching: bool,
    restarted: bool,
}

impl Follower {
    fn run(&mut self, etcd: &mut Etcd) {
        loop {
            let mut quiet = true;
            while let Some(output) = self.cache.poll() {
                quiet = false;
                match output {
                    Output::Relisting { reason } => assert!(reason == RelistReason::Start || self.last > 0),
                    Output::Call(call) => self.cache.answer(call.id, etcd.call(&call), etcd.now),
                    Output::Watch(request) => {
                        etcd.watch(1, &request);
                        self.watching = true;
                    }
                    Output::EndWatch => {
                        etcd.store.close_stream(1);
                        self.watching = false;
                    }
                    Output::RequestProgress => etcd.store.request_progress(1),
                    Output::Changed { revision, events, .. } => {
                        assert!(revision > self.last || self.restarted, "{revision} after {}", self.last);
                        (self.last, self.restarted) = (revision, false);
                        for event in events {
                            match event.kind {
                                EventType::Put => self.copy.insert(event.kv.key.to_vec(), event.kv.value.to_vec()),
                                EventType::Delete => Some(self.copy.remove(&*event.kv.key).expect("it was there")),
                            };
                        }
                    }
                    Output::Progress { revision } => {
                        assert!(revision > self.last);
                        self.last = revision;
                    }
                    Output::Restarted { .. } => {
                        // The next changes are the difference to what was told.
                        self.restarted = true;
                    }
                    other => panic!("{other:?}"),
                }
            }
            for response in etcd.drain().remove(&1).unwrap_or_default() {
                quiet = false;
                self.cache.watched(&response, etcd.now);
            }
            if quiet {
                return;
            }
        }
    }
}

fn all(store: &Store) -> BTreeMap<Vec<u8>, (Vec<u8>, i64)> {
    let request = RangeRequest {
        key: vec![0],
        range_end: vec![0],
        ..RangeRequest::default()
    };
    let found = store.range(&request).expect("a read");
    found
        .kvs
        .iter()
        .map(|kv| (kv.key.to_vec(), (kv.value.to_vec(), kv.mod_revision)))
        .collect()
}

/// Lets a connection be found dead, and another be made.
fn settle_cache(follower: &mut Follower, etcd: &mut Etcd) {
    for _ in 0..3 {
        follower.run(etcd);
        etcd.advance(10_000);
        follower.cache.tick(etcd.now);
    }
    follower.run(etcd);
}

/// The cache from its bytes, as any client.
#[cfg(feature = "serde")]
fn saved(cache: WatchCache) -> WatchCache {
    use quorate::saved::Saved;

    let client = Client::from(cache);
    let bytes = client.state();
    match Client::from_state(&bytes) {
        Ok(Client::WatchCache(cache)) => *cache,
        other => panic!("{other:?}"),
    }
}

#[cfg(not(feature = "serde"))]
fn saved(cache: WatchCache) -> WatchCache {
    match Client::from(cache) {
        Client::WatchCache(cache) => *cache,
        other => panic!("{other:?}"),
    }
}

fn follow(steps: Vec<Step>) {
    let mut etcd = Etcd::new();
    let mut follower = Follower {
        cache: WatchCache::new(CacheConfig {
            tracker: TrackerConfig {
                key: vec![0],
                range_end: vec![0],
                ..TrackerConfig::default()
            },
            window: 8,
        }),
        copy: BTreeMap::new(),
        last: 0,
        watching: false,
        restarted: false,
    };
    let mut backup = etcd.store.snapshot();
    let mut cluster = 7;
    for step in steps {
        match step {
            Step::Put(key, value) => etcd.put(&[b'k', key], &[value]),
            Step::Delete(key) => {
                let request = DeleteRangeRequest {
                    key: vec![b'k', key],
                    ..DeleteRangeRequest::default()
                };
                etcd.store.delete_range(&request).expect("a deletion");
            }
            Step::Compact => {
                let request = CompactionRequest {
                    revision: etcd.store.revision(),
                    physical: true,
                };
                let _ = etcd.store.compact(&request);
                backup = etcd.store.snapshot();
            }
            Step::Cut(with_news) => {
                if with_news {
                    for response in etcd.drain().remove(&1).unwrap_or_default() {
                        follower.cache.watched(&response, etcd.now);
                    }
                }
                etcd.drain();
                etcd.store.close_stream(1);
                if std::mem::take(&mut follower.watching) {
                    follower.cache.watch_lost(etcd.now);
                }
            }
            Step::Advance(milliseconds) => {
                etcd.advance(milliseconds.into());
                follower.cache.tick(etcd.now);
            }
            Step::Restore(other) => {
                // A restored backup is another cluster, as `etcdctl snapshot restore` makes it, unless it is told to have the old name.
                cluster += u64::from(other);
                let config = Config {
                    cluster_id: cluster,
                    ..Config::default()
                };
                etcd.store = Store::from_snapshot(config, &backup).expect("a snapshot");
                etcd.store.set_primary(true, 0, etcd.now);
                etcd.news.clear();
                if std::mem::take(&mut follower.watching) {
                    follower.cache.watch_lost(etcd.now);
                }
                if !other {
                    // It shows as long as it is behind.
                    settle_cache(&mut follower, &mut etcd);
                }
            }
            Step::Run => follower.run(&mut etcd),
            Step::Save => follower.cache = saved(follower.cache),
        }
    }
    settle_cache(&mut follower, &mut etcd);
    let there = all(&etcd.store);
    assert_eq!(all(follower.cache.store()), there, "the cache");
    let copy: Vec<_> = follower.copy.into_iter().collect();
    let values: Vec<_> = there.into_iter().map(|(key, (value, _))| (key, value)).collect();
    assert_eq!(copy, values, "what was told");
    assert!(follower.cache.has(etcd.store.revision()) || follower.cache.store().revision() == follower.last);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    /// Whatever becomes of connections, history and the server itself, what is told adds up to what is there.
    #[test]
    fn a_cache_ends_up_equal_to_the_store(steps in prop::collection::vec(step(), 0..60)) {
        follow(steps);
    }
}
