//! The store beside a plain list of all changes, under random requests: what is read at any revision, what watches are told, what is left
//! when history is forgotten. The guarantees of watches are those of etcd's documentation (`learning/api_guarantees`), as its robustness
//! tests check them: ordered, unique, atomic, reliable, resumable, bookmarkable.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use quorate::revision::{
    CompactionRequest, Config, DeleteRangeRequest, Error, Event, EventType, HashKvRequest, KeyValue, LeaseGrantRequest,
    LeaseRevokeRequest, Output, Profile, PutRequest, RangeRequest, Request, RequestOp, SortTarget, Store, StreamId,
    TxnRequest, WatchCreateRequest,
};

#[derive(Clone, Debug)]
enum Step {
    Put(u8, u8),
    Delete(u8, u8),
    /// Puts, and deletions of single other keys, as one.
    Txn(Vec<u8>, Vec<u8>),
    Compact(u8, bool),
    GrantAndPut(u8),
    Revoke(u8),
    Tick,
    /// Reads at a revision, counted back from the present one.
    Read(u8),
    Watch(u8, u8, u8),
    Pause(u8),
    Resume(u8),
    Drain,
    Restore,
}

fn step() -> impl Strategy<Value = Step> {
    let key = 0..12u8;
    prop_oneof![
        8 => (key.clone(), any::<u8>()).prop_map(|(key, value)| Step::Put(key, value)),
        3 => (key.clone(), 0..5u8).prop_map(|(key, count)| Step::Delete(key, count)),
        2 => (prop::collection::vec(key.clone(), 0..4), prop::collection::vec(key.clone(), 0..3))
            .prop_map(|(puts, deletes)| Step::Txn(puts, deletes)),
        1 => (any::<u8>(), any::<bool>()).prop_map(|(back, physical)| Step::Compact(back, physical)),
        1 => key.clone().prop_map(Step::GrantAndPut),
        1 => (0..4u8).prop_map(Step::Revoke),
        1 => Just(Step::Tick),
        3 => any::<u8>().prop_map(Step::Read),
        2 => (key.clone(), 0..13u8, any::<u8>()).prop_map(|(key, count, back)| Step::Watch(key, count, back)),
        1 => (0..8u8).prop_map(Step::Pause),
        1 => (0..8u8).prop_map(Step::Resume),
        3 => Just(Step::Drain),
        1 => Just(Step::Restore),
    ]
}

fn name(key: u8) -> Vec<u8> {
    vec![b'k', key]
}

/// All changes there ever were: the revision, the key, and what it was then.
#[derive(Default)]
struct Model {
    changes: Vec<(i64, u8, Option<KeyValue>)>,
    revision: i64,
    compacted: i64,
    leases: BTreeMap<i64, BTreeSet<u8>>,
}

impl Model {
    fn at(&self, key: u8, revision: i64) -> Option<&KeyValue> {
        let mut past = self
            .changes
            .iter()
            .rev()
            .filter(|(main, of, _)| *main <= revision && *of == key);
        past.next()?.2.as_ref()
    }

    /// One revision of puts with their values and leases, and deletions, in that order.
    fn write(&mut self, puts: &[(u8, Vec<u8>, i64)], deletes: &[u8]) {
        let main = self.revision + 1;
        let mut changes = Vec::new();
        for (key, value, lease) in puts {
            let before = self.at(*key, main);
            changes.push((
                main,
                *key,
                Some(KeyValue {
                    key: name(*key).into(),
                    create_revision: before.map_or(main, |before| before.create_revision),
                    mod_revision: main,
                    version: before.map_or(0, |before| before.version) + 1,
                    value: value.as_slice().into(),
                    lease: *lease,
                }),
            ));
        }
        let there = deletes.iter().filter(|key| self.at(**key, main).is_some());
        changes.extend(there.map(|key| (main, *key, None)));
        if !changes.is_empty() {
            self.revision = main;
            self.changes.extend(changes);
        }
        for keys in self.leases.values_mut() {
            keys.retain(|key| !puts.iter().any(|(put, ..)| put == key) && !deletes.contains(key));
        }
    }
}

/// What a watch was told, and what it should be.
struct Watcher {
    keys: std::ops::Range<u8>,
    start: i64,
    told: Vec<Event>,
    /// Everything up to here is told, as far as it was said.
    progress: i64,
    ended: Option<i64>,
}

fn range(first: u8, count: u8) -> (Vec<u8>, Vec<u8>) {
    match count {
        0 => (name(first), Vec::new()),
        _ => (name(first), name(first + count)),
    }
}

fn read(store: &Store, revision: i64) -> Result<Vec<KeyValue>, Error> {
    let request = RangeRequest {
        key: vec![0],
        range_end: vec![0],
        revision,
        ..RangeRequest::default()
    };
    store.range(&request).map(|response| response.kvs)
}

fn drain(store: &mut Store, watchers: &mut BTreeMap<StreamId, Watcher>) {
    while let Some(output) = store.poll() {
        let Output::News { stream, response } = output else {
            continue;
        };
        let watcher = watchers.get_mut(&stream).expect("a watch of ours");
        if response.canceled {
            watcher.ended = Some(response.compact_revision);
            continue;
        }
        if let Some(first) = response.events.first() {
            // Atomic: no revision comes in two answers.
            assert!(
                watcher
                    .told
                    .last()
                    .is_none_or(|last| last.kv.mod_revision < first.kv.mod_revision)
            );
            assert!(first.kv.mod_revision > watcher.progress, "what was told to be over");
            watcher.progress = response.events.last().expect("events").kv.mod_revision;
        }
        watcher.told.extend(response.events);
    }
}

/// Reliable, ordered and unique: just what happened in its range from its start on, as long as it was not told otherwise.
fn check(watcher: &Watcher, model: &Model, upto: i64) {
    let end = if watcher.ended.is_some() {
        watcher.progress
    } else {
        upto
    };
    let expected: Vec<(i64, u8, bool)> = model
        .changes
        .iter()
        .filter(|(main, key, _)| (watcher.start..=end).contains(main) && watcher.keys.contains(key))
        .map(|(main, key, kv)| (*main, *key, kv.is_some()))
        .collect();
    let told: Vec<(i64, u8, bool)> = watcher
        .told
        .iter()
        .map(|event| (event.kv.mod_revision, event.kv.key[1], event.kind == EventType::Put))
        .collect();
    assert_eq!(told, expected, "from {} to {end}", watcher.start);
    for event in &watcher.told {
        if let Some(before) = &event.prev_kv {
            assert_eq!(Some(before), model.at(event.kv.key[1], event.kv.mod_revision - 1));
        }
    }
}

fn run(steps: Vec<Step>, sweep_per_write: usize) {
    let mut store = Store::new(Config {
        sweep_per_write,
        ..Config::default()
    });
    let mut model = Model {
        revision: 1,
        compacted: -1,
        ..Model::default()
    };
    let (mut watchers, mut now, mut paused) = (BTreeMap::new(), 0, BTreeSet::new());
    for step in steps {
        match step {
            Step::Put(key, value) => {
                let request = PutRequest {
                    key: name(key),
                    value: vec![value],
                    prev_kv: true,
                    ..PutRequest::default()
                };
                let before = model.at(key, i64::MAX).cloned();
                assert_eq!(store.put(&request).expect("a put").prev_kv, before);
                model.write(&[(key, vec![value], 0)], &[]);
            }
            Step::Delete(key, count) => {
                let (key, range_end) = range(key, count);
                let first = key[1];
                let request = DeleteRangeRequest {
                    key,
                    range_end,
                    prev_kv: true,
                };
                let keys: Vec<u8> = (first..first + count.max(1)).collect();
                let there: Vec<KeyValue> = keys
                    .iter()
                    .filter_map(|key| model.at(*key, i64::MAX).cloned())
                    .collect();
                assert_eq!(store.delete_range(&request).expect("a deletion").prev_kvs, there);
                model.write(&[], &keys);
            }
            Step::Txn(mut puts, mut deletes) => {
                puts.sort_unstable();
                puts.dedup();
                deletes.sort_unstable();
                deletes.dedup();
                deletes.retain(|key| !puts.contains(key));
                let put = |key: &u8| {
                    RequestOp::Put(PutRequest {
                        key: name(*key),
                        value: b"txn".into(),
                        ..PutRequest::default()
                    })
                };
                let delete = |key: &u8| {
                    RequestOp::DeleteRange(DeleteRangeRequest {
                        key: name(*key),
                        ..DeleteRangeRequest::default()
                    })
                };
                let request = TxnRequest {
                    success: puts.iter().map(put).chain(deletes.iter().map(delete)).collect(),
                    ..TxnRequest::default()
                };
                store.txn(&request).expect("a transaction");
                let puts: Vec<_> = puts.into_iter().map(|key| (key, b"txn".to_vec(), 0)).collect();
                model.write(&puts, &deletes);
            }
            Step::Compact(back, physical) => {
                let revision = model.revision - i64::from(back % 16);
                let result = store.compact(&CompactionRequest { revision, physical });
                match revision > model.compacted {
                    true => {
                        result.expect("it can be forgotten");
                        model.compacted = revision;
                    }
                    false => assert_eq!(result, Err(Error::Compacted)),
                }
            }
            Step::GrantAndPut(key) => {
                let id = i64::from(key % 4) + 1;
                if store.lease_grant(&LeaseGrantRequest { ttl: 60, id }, now).is_ok() {
                    model.leases.insert(id, BTreeSet::new());
                }
                let request = PutRequest {
                    key: name(key),
                    lease: id,
                    ..PutRequest::default()
                };
                store.put(&request).expect("a put");
                model.write(&[(key, Vec::new(), id)], &[]);
                model.leases.entry(id).or_default().insert(key);
            }
            Step::Revoke(id) => {
                let id = i64::from(id) + 1;
                let result = store.lease_revoke(&LeaseRevokeRequest { id });
                match model.leases.remove(&id) {
                    Some(keys) => {
                        result.expect("there is one");
                        model.write(&[], &keys.into_iter().collect::<Vec<_>>());
                    }
                    None => assert_eq!(result, Err(Error::LeaseNotFound)),
                }
            }
            Step::Tick => {
                now += 10;
                store.tick(now);
            }
            Step::Read(back) => {
                let revision = (model.revision - i64::from(back % 24)).max(1);
                let expected: Vec<KeyValue> = (0..16).filter_map(|key| model.at(key, revision).cloned()).collect();
                match revision < model.compacted {
                    true => assert_eq!(read(&store, revision), Err(Error::Compacted)),
                    false => assert_eq!(read(&store, revision), Ok(expected)),
                }
            }
            Step::Watch(first, count, back) => {
                let stream = watchers.len() as StreamId;
                let (key, range_end) = range(first, count);
                let start = model.revision + 2 - i64::from(back % 24);
                let start = start.max(1);
                let watcher = Watcher {
                    keys: first..first + count.max(1),
                    start,
                    told: Vec::new(),
                    progress: 0,
                    ended: None,
                };
                watchers.insert(stream, watcher);
                let request = WatchCreateRequest {
                    key,
                    range_end,
                    start_revision: start,
                    prev_kv: true,
                    ..WatchCreateRequest::default()
                };
                store.watch(stream, &request);
            }
            Step::Pause(stream) => {
                store.pause_stream(stream.into());
                paused.insert(StreamId::from(stream));
            }
            Step::Resume(stream) => {
                store.resume_stream(stream.into());
                paused.remove(&StreamId::from(stream));
            }
            Step::Drain => drain(&mut store, &mut watchers),
            Step::Restore => {
                let snapshot = store.snapshot();
                let again = Store::from_snapshot(Config::default(), &snapshot).expect("a snapshot");
                assert_eq!(again.snapshot(), snapshot);
                let hash = |store: &Store| store.hash_kv(&HashKvRequest::default()).expect("a hash").hash;
                assert_eq!(hash(&again), hash(&store));
                store.restore(&snapshot).expect("a snapshot");
            }
        }
        assert_eq!(
            (store.revision(), store.compact_revision()),
            (model.revision, model.compacted)
        );
    }
    // Everybody is told, or that it cannot be.
    paused.into_iter().for_each(|stream| store.resume_stream(stream));
    drain(&mut store, &mut watchers);
    for watcher in watchers.values() {
        check(watcher, &model, model.revision);
        if let Some(compacted) = watcher.ended {
            assert!(
                watcher.start.max(watcher.progress + 1) < compacted,
                "it could have been told"
            );
        }
    }
    // What is forgotten has gone when it was asked for, and nothing else.
    let physical = CompactionRequest {
        revision: model.revision,
        physical: true,
    };
    if store.compact(&physical).is_ok() {
        let live = (0..16).filter(|key| model.at(*key, i64::MAX).is_some()).count();
        let last = model
            .changes
            .iter()
            .filter(|(main, _, kv)| *main == model.revision && kv.is_none())
            .count();
        assert_eq!(store.size(), (live + last, live + last));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn the_store_matches_a_change_log_model(
        steps in prop::collection::vec(step(), 0..80),
        sweep_per_write in 1..17usize,
    ) {
        run(steps, sweep_per_write);
    }
}

fn put(key: &[u8]) -> PutRequest {
    PutRequest {
        key: key.into(),
        ..PutRequest::default()
    }
}

/// Forgetting goes on bit by bit while more is forgotten: nothing that is there goes with it.
#[test]
fn overlapping_compactions_keep_live_keys() {
    let mut store = Store::new(Config::default());
    let keys: Vec<Vec<u8>> = (1..=20).map(|key| format!("k{key:02}").into_bytes()).collect();
    let all = TxnRequest {
        success: keys.iter().map(|key| RequestOp::Put(put(key))).collect(),
        ..TxnRequest::default()
    };
    store.txn(&all).expect("a transaction");
    let compact = |store: &mut Store, revision| {
        let request = CompactionRequest {
            revision,
            physical: false,
        };
        store.compact(&request).expect("it can be forgotten");
    };
    compact(&mut store, 2);
    store.tick(0);
    store.put(&put(&keys[19])).expect("a put");
    compact(&mut store, 3);
    store.put(&put(b"z")).expect("a put");
    (1..4).for_each(|now| store.tick(now));
    assert_eq!(read(&store, 0).expect("a read").len(), 21);
    assert_eq!(store.size(), (21, 21));
}

/// Watches that are up to date are told before anything is forgotten, as etcd tells them when a write ends.
#[test]
fn a_delete_event_is_delivered_despite_a_compaction() {
    for profile in [Profile::Latest, Profile::V3_4] {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        let watch = WatchCreateRequest {
            key: b"a".into(),
            ..WatchCreateRequest::default()
        };
        store.watch(1, &watch);
        store.put(&put(b"a")).expect("a put");
        store.drain(&mut Vec::new());
        let deletion = DeleteRangeRequest {
            key: b"a".into(),
            ..DeleteRangeRequest::default()
        };
        store.delete_range(&deletion).expect("a deletion");
        let compaction = CompactionRequest {
            revision: 3,
            physical: true,
        };
        store.compact(&compaction).expect("it can be forgotten");
        let Some(Output::News { response, .. }) = store.poll() else {
            panic!("news of the deletion")
        };
        assert_eq!(response.events[0].kind, EventType::Delete, "{profile:?}");
    }
}

/// A watch that has not begun does not hear how far it is: its client would go on too early (etcd-io/etcd#20221).
#[test]
fn a_watch_from_a_future_revision_gets_no_progress_notification() {
    let mut store = Store::new(Config {
        max_batch_revisions: 0,
        ..Config::default()
    });
    let watch = |start_revision| WatchCreateRequest {
        key: b"a".into(),
        start_revision,
        ..WatchCreateRequest::default()
    };
    let heard = |store: &mut Store, stream| {
        store.drain(&mut Vec::new());
        store.request_progress(stream);
        store.poll().is_some()
    };
    store.put(&put(b"a")).expect("a put");
    store.watch(1, &watch(0));
    store.watch(2, &watch(3));
    store.watch(3, &watch(1));
    assert_eq!([1, 2, 3].map(|stream| heard(&mut store, stream)), [true, false, true]);
    store.put(&put(b"b")).expect("a put");
    assert!(heard(&mut store, 2));
}

/// What may not be in one transaction, against all pairs looked at one by one.
#[test]
fn no_key_is_written_twice_by_one_transaction() {
    let delete = |from: u8, end: &[u8]| {
        RequestOp::DeleteRange(DeleteRangeRequest {
            key: vec![from],
            range_end: end.into(),
            ..DeleteRangeRequest::default()
        })
    };
    let within = |success: Vec<RequestOp>, failure: Vec<RequestOp>| {
        RequestOp::Txn(TxnRequest {
            success,
            failure,
            ..TxnRequest::default()
        })
    };
    let put = |key: u8| RequestOp::Put(put(&[key]));
    let fits = |ops: Vec<RequestOp>| {
        let request = TxnRequest {
            success: ops,
            ..TxnRequest::default()
        };
        match Store::new(Config::default()).txn(&request) {
            Ok(_) => true,
            Err(error) => {
                assert_eq!(error, Error::DuplicateKey);
                false
            }
        }
    };
    // Three ranges that overlap or not, and each key put beside them.
    for ranges in [
        [(1, 3), (5, 7), (2, 6)],
        [(1, 3), (3, 4), (8, 9)],
        [(4, 9), (1, 5), (6, 7)],
    ] {
        for key in 0..10 {
            let mut ops: Vec<RequestOp> = ranges.iter().map(|&(from, end)| delete(from, &[end])).collect();
            ops.push(put(key));
            let deleted = ranges.iter().any(|&(from, end)| (from..end).contains(&key));
            assert_eq!(fits(ops), !deleted, "{key} beside {ranges:?}");
        }
    }
    assert!(!fits(vec![put(1), put(1)]) && !fits(vec![delete(1, b""), put(1)]));
    assert!(fits(vec![delete(1, &[0]), put(1)]), "etcd-io/etcd#22445");
    assert!(
        fits(vec![within(vec![put(1)], vec![put(1), put(2)])]),
        "one branch or the other"
    );
    assert!(!fits(vec![within(vec![put(1)], vec![]), within(vec![], vec![put(1)])]));
    assert!(!fits(vec![within(vec![], vec![delete(1, &[3])]), put(2)]));
}

fn ended(store: &mut Store, now: u64) -> Vec<i64> {
    store.tick(now);
    let outputs = std::iter::from_fn(|| store.poll());
    let ids = outputs.filter_map(|output| match output {
        Output::LeaseEnded { id } => Some(id),
        _ => None,
    });
    ids.collect()
}

/// Who grants leases by itself has nobody else to look at the clock.
#[test]
fn only_a_standalone_store_expires_leases_by_default() {
    let grant = |id| LeaseGrantRequest { ttl: 5, id };
    let mut alone = Store::new(Config::default());
    alone.lease_grant(&grant(7), 0).expect("a lease");
    assert!(ended(&mut alone, 4_500).is_empty());
    assert_eq!(ended(&mut alone, 5_000), [7]);

    // Members of a group do what its log says, and only one of them is told to look at the clock.
    let mut member = Store::new(Config::default());
    member.apply(&Request::LeaseGrant(grant(7)), 0).expect("a lease");
    assert!(ended(&mut member, 60_000).is_empty() && member.next_tick_ms().is_none());
    let mut restored = Store::from_snapshot(Config::default(), &member.snapshot()).expect("a snapshot");
    assert!(ended(&mut restored, 60_000).is_empty());
    for say in [
        |store: &mut Store| store.set_term(3),
        |store: &mut Store| store.set_primary(false, 0, 0),
    ] {
        let (mut before, mut after) = (Store::new(Config::default()), Store::new(Config::default()));
        say(&mut before);
        before.lease_grant(&grant(7), 0).expect("a lease");
        after.lease_grant(&grant(7), 0).expect("a lease");
        say(&mut after);
        assert!(ended(&mut before, 60_000).is_empty() && ended(&mut after, 60_000).is_empty());
    }
}

/// Whether its end was proposed yet or not (`lessor.Renew`): who has the next lock may have been told already.
#[test]
fn a_lease_past_its_time_is_not_kept_alive() {
    let mut store = Store::new(Config::default());
    store
        .lease_grant(&LeaseGrantRequest { ttl: 5, id: 7 }, 0)
        .expect("a lease");
    assert_eq!(store.lease_keep_alive(7, 4_000).ttl, 5);
    assert_eq!(store.lease_keep_alive(7, 9_000).ttl, 0);
    assert_eq!(ended(&mut store, 9_000), [7]);
}

/// `nextID` in `mvcc/watcher.go` only grows: news of a watch that was cancelled may still be on its way.
#[test]
fn assigned_watch_ids_are_not_reused_within_a_stream() {
    let mut store = Store::new(Config::default());
    let mut watch = |stream, watch_id| {
        let request = WatchCreateRequest {
            key: b"a".into(),
            watch_id,
            ..WatchCreateRequest::default()
        };
        store.watch(stream, &request);
        let Some(Output::News { response, .. }) = store.poll() else {
            panic!("an answer")
        };
        assert!(store.cancel_watch(stream, response.watch_id));
        store.drain(&mut Vec::new());
        response.watch_id
    };
    assert_eq!([0, 0, 9, 0].map(|id| watch(1, id)), [0, 1, 9, 2]);
    assert_eq!(watch(2, 0), 0);
    store.close_stream(1);
    store.watch(1, &WatchCreateRequest::default());
    assert_matches!(store.poll(), Some(Output::News { response, .. }) if response.watch_id == 0);
}

/// `progressIfSync` tells the first watch of a stream: one without any hears nothing.
#[test]
fn a_stream_without_watches_gets_progress_only_in_etcd_3_4() {
    for (profile, heard) in [(Profile::Latest, false), (Profile::V3_4, true)] {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        store.request_progress(1);
        assert_eq!(store.poll().is_some(), heard);
    }
}

/// The numbers of etcd's own test (`TestHashByRevValue` in `mvcc/hash_test.go`, of 3.7): hashes halfway between what is forgotten.
#[test]
fn hashes_are_those_of_etcd() {
    let name = |number: i64| match (number % 142, number % 71, number % 7) {
        (30, ..) => "zenek",
        (_, 30, _) => "xavery",
        (.., of_seven) => ["alice", "bob", "celine", "dominik", "eve", "frederica", "gorge"][of_seven as usize],
    };
    let mut store = Store::new(Config::default());
    let mut hashes = Vec::new();
    let mut put = |first: i64, count: i64, asked: i64| {
        for number in first..=first + count {
            let request = PutRequest {
                value: number.to_string().into_bytes(),
                ..put(name(number).as_bytes())
            };
            store.put(&request).expect("a put");
        }
        let hash = store.hash_kv(&HashKvRequest { revision: asked }).expect("a hash");
        hashes.push((hash.hash, hash.compact_revision, asked));
        let compaction = CompactionRequest {
            revision: asked,
            physical: false,
        };
        store.compact(&compaction).expect("it can be forgotten");
    };
    (0..18).for_each(|cycle| put(71 * cycle, 71, 71 * cycle + 35));
    put(71 * 18, 1_210, 71 * 18 + 605);
    let expected = [
        (4082599214, -1, 35),
        (2279933401, 35, 106),
        (3284231217, 106, 177),
        (126286495, 177, 248),
        (900108730, 248, 319),
        (2475485232, 319, 390),
        (1226296507, 390, 461),
        (2503661030, 461, 532),
        (4155130747, 532, 603),
        (106915399, 603, 674),
        (406914006, 674, 745),
        (1882211381, 745, 816),
        (806177088, 816, 887),
        (664311366, 887, 958),
        (1496914449, 958, 1029),
        (2434525091, 1029, 1100),
        (3988652253, 1100, 1171),
        (1122462288, 1171, 1242),
        (724436716, 1242, 1883),
    ];
    assert_eq!(hashes, expected);
}

/// Whether a deletion at the compacted revision is still stored depends on the version, and members of several versions are compared by their
/// hashes (`kvHasher.WriteKeyValue`).
#[test]
fn versions_that_keep_other_deletions_have_the_same_hash() {
    let hashes = [Profile::Latest, Profile::V3_4].map(|profile| {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        for key in [b"a", b"b"] {
            store.put(&put(key)).expect("a put");
        }
        let deletion = DeleteRangeRequest {
            key: b"a".into(),
            ..DeleteRangeRequest::default()
        };
        store.delete_range(&deletion).expect("a deletion");
        let compaction = CompactionRequest {
            revision: 4,
            physical: true,
        };
        store.compact(&compaction).expect("it can be forgotten");
        store.put(&put(b"c")).expect("a put");
        store.hash_kv(&HashKvRequest::default()).expect("a hash").hash
    });
    assert_eq!(hashes[0], hashes[1]);
}

/// Where versions differ: 3.7 beside 3.4 (`checkTxn` and `FastKeysOnly` in `etcdserver/txn`).
#[test]
fn txn_errors_and_keys_only_leases_depend_on_the_version() {
    for (profile, error, leases) in [
        (Profile::Latest, Error::FutureRevision, [0, 9]),
        (Profile::V3_4, Error::LeaseNotFound, [9, 9]),
    ] {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        let future = RangeRequest {
            key: b"a".into(),
            revision: 99,
            ..RangeRequest::default()
        };
        let with_lease = |lease| PutRequest { lease, ..put(b"a") };
        let txn = TxnRequest {
            success: vec![RequestOp::Range(future), RequestOp::Put(with_lease(5))],
            ..TxnRequest::default()
        };
        assert_eq!(store.txn(&txn), Err(error));
        store
            .lease_grant(&LeaseGrantRequest { ttl: 60, id: 9 }, 0)
            .expect("a lease");
        store.put(&with_lease(9)).expect("a put");
        let told = [SortTarget::Key, SortTarget::Value].map(|sort_target| {
            let request = RangeRequest {
                key: b"a".into(),
                keys_only: true,
                sort_target,
                ..RangeRequest::default()
            };
            store.range(&request).expect("a read").kvs[0].lease
        });
        assert_eq!(told, leases);
    }
}
