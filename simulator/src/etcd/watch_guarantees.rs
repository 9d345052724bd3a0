//! Checks etcd's watch guarantees: ordered, unique, reliable, atomic, resumable and bookmarkable
//! (`learning/api_guarantees` in its documentation).
//!
//! The reference is one more store, to which each request is applied once, in log order.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::revision::{
    CompactionRequest, Config, Event, EventType, KeyValue, Output, Profile, RangeRequest, Request, Store,
    WatchCreateRequest,
};

use super::payload::changes;
use super::{WORK, text};
use crate::base::sentence::Message;
use crate::scene::invariant::Invariant;

/// The notifications that a watcher has received.
#[derive(Clone, Debug, Default)]
struct Received {
    /// The last revision whose changes it received.
    last: i64,
    /// The highest revision of a progress notification.
    bookmark: i64,
    /// Whether its watch was lost or relisted since revision `last`.
    lost: bool,
    /// The mod revision of each key, as the watcher knows it.
    keys: BTreeMap<Arc<[u8]>, i64>,
}

#[derive(Clone, Debug)]
pub(super) struct ReferenceStore {
    store: Store,
    /// The index of the last request that was applied.
    index: u64,
    /// All changes, in order.
    changes: Vec<Event>,
    received: BTreeMap<u64, Received>,
    /// The highest token that a lock holder has written.
    token: i64,
}

/// A violated invariant and its description.
pub(super) type Finding = (Invariant, Message);

impl ReferenceStore {
    pub(super) fn new(profile: Profile) -> Self {
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        store.watch(
            0,
            &WatchCreateRequest {
                key: Vec::from([0]),
                range_end: Vec::from([0]),
                ..WatchCreateRequest::default()
            },
        );
        Self {
            store,
            index: 0,
            changes: Vec::new(),
            received: BTreeMap::new(),
            token: 0,
        }
    }

    /// Returns the changes of the revisions that are greater than `after` and at most `to`, in order.
    pub(super) fn between(&self, after: i64, to: i64) -> &[Event] {
        let end_of = |revision| self.changes.partition_point(|event| event.kv.mod_revision <= revision);
        if after < to {
            &self.changes[end_of(after)..end_of(to)]
        } else {
            &[]
        }
    }

    /// Returns the changes of a revision.
    fn at(&self, revision: i64) -> &[Event] {
        self.between(revision - 1, revision)
    }

    /// Returns the first revision with changes that is greater than `after` and at most `to`.
    fn changed(&self, after: i64, to: i64) -> Option<i64> {
        Some(self.between(after, to).first()?.kv.mod_revision)
    }

    /// Returns whether a watcher has received all changes.
    pub(super) fn has_received_all(&self, client: u64) -> bool {
        self.first_missing(client).is_none()
    }

    /// Returns the first revision that a watcher has not received.
    pub(super) fn first_missing(&self, client: u64) -> Option<i64> {
        let received = self.received.get(&client)?;
        self.changed(received.last, self.store.revision())
    }

    pub(super) fn revision(&self) -> i64 {
        self.store.revision()
    }

    pub(super) fn has_lease(&self, id: i64) -> bool {
        self.store.lease_leases().leases.iter().any(|lease| lease.id == id)
    }

    /// Applies a request when the first member applies it, and ignores repeats.
    pub(super) fn apply(&mut self, index: u64, request: &Request) -> Option<Finding> {
        // The reference store keeps the changes that members compact.
        if index <= self.index || matches!(request, Request::Compact(_)) {
            return None;
        }
        self.index = index;
        let _ = self.store.apply(request, 0);
        let mut found = None;
        while let Some(output) = self.store.poll() {
            let Output::News { response, .. } = output else {
                continue;
            };
            for event in response.events {
                found = found
                    .or_else(|| self.check_work(&event))
                    .or_else(|| self.check_bookmarks(&event));
                self.changes.push(event);
            }
        }
        found
    }

    /// Drops the changes before `revision`. Notifications of them are no longer checked.
    pub(super) fn compact(&mut self, revision: i64) {
        let physical = true;
        if revision > 0 && self.store.compact(&CompactionRequest { revision, physical }).is_ok() {
            self.changes.retain(|event| event.kv.mod_revision >= revision);
        }
    }

    /// Checks that the tokens that lock holders write never decrease.
    fn check_work(&mut self, event: &Event) -> Option<Finding> {
        if *event.kv.key != *WORK || event.kind == EventType::Delete {
            return None;
        }
        let token: i64 = text(&event.kv.value).parse().ok()?;
        let before = self.token;
        self.token = before.max(token);
        (token < before).then(|| {
            let message = Message::new(
                "stale-write",
                "in revision {} a write used stale token {}; the highest seen is {}",
                &[&event.kv.mod_revision, &token, &before],
            );
            (Invariant::NoStaleWrites, message)
        })
    }

    fn check_bookmarks(&self, event: &Event) -> Option<Finding> {
        let revision = event.kv.mod_revision;
        let (client, received) = self
            .received
            .iter()
            .find(|(_, received)| received.bookmark >= revision)?;
        let message = Message::new(
            "early-progress",
            "c{} received progress up to {} before revision {} existed",
            &[&client, &received.bookmark, &revision],
        );
        Some((Invariant::Bookmarkable, message))
    }

    // ---- notifications of watchers

    pub(super) fn began(&mut self, client: u64) {
        self.received.insert(client, Received::default());
    }

    pub(super) fn lost(&mut self, client: u64) {
        self.received.entry(client).or_default().lost = true;
    }

    pub(super) fn bookmark(&mut self, client: u64, revision: i64) -> Option<Finding> {
        let last = self.received.entry(client).or_default().last;
        let missing = self.changed(last, revision);
        if let Some(received) = self.received.get_mut(&client) {
            received.bookmark = received.bookmark.max(revision);
        }
        missing.map(|missing| {
            let message = Message::new(
                "progress-skips",
                "c{} received progress up to {} without revision {}",
                &[&client, &revision, &missing],
            );
            (Invariant::Bookmarkable, message)
        })
    }

    pub(super) fn received(&mut self, client: u64, revision: i64, events: &[Event], relisted: bool) -> Option<Finding> {
        let mut received = self.received.remove(&client).unwrap_or_default();
        let violation = match relisted {
            true => None,
            false => self.check_notification(client, &received, revision, events),
        };
        for event in events {
            match event.kind {
                EventType::Put => _ = received.keys.insert(event.kv.key.clone(), event.kv.mod_revision),
                EventType::Delete => _ = received.keys.remove(&event.kv.key),
            }
        }
        let violation = violation.or_else(|| match relisted {
            true => self.check_relist(client, &received, revision),
            false => None,
        });
        // After a relist, the watch must also resume without a gap.
        received.last = received.last.max(revision);
        received.lost = relisted;
        self.received.insert(client, received);
        if revision >= self.store.compact_revision() {
            violation
        } else {
            None
        }
    }

    fn check_notification(&self, client: u64, received: &Received, revision: i64, events: &[Event]) -> Option<Finding> {
        let last = received.last;
        let describe = || changes(events);
        if revision <= last {
            let message = Message::new(
                "out-of-order",
                "c{} received {} after revision {}",
                &[&client, &describe(), &last],
            );
            // Either a duplicate, or an event that should have arrived earlier.
            let again = events.iter().all(|event| {
                received
                    .keys
                    .get(&event.kv.key)
                    .is_none_or(|known| *known >= event.kv.mod_revision)
            });
            let invariant = if again { Invariant::Unique } else { Invariant::Ordered };
            return Some((invariant, message));
        }
        if let Some(missing) = self.changed(last, revision - 1) {
            let message = Message::new(
                "missed-revision",
                "c{} received {} but missed revision {}",
                &[&client, &describe(), &missing],
            );
            let invariant = if received.lost {
                Invariant::Resumable
            } else {
                Invariant::Reliable
            };
            return Some((invariant, message));
        }
        let reference = self.at(revision);
        let same = |a: &Event, b: &Event| (a.kind, &a.kv) == (b.kind, &b.kv);
        if events.len() == reference.len() && events.iter().zip(reference).all(|(a, b)| same(a, b)) {
            return None;
        }
        let message = Message::new(
            "wrong-events",
            "c{} received {} instead of {}",
            &[&client, &describe(), &changes(reference)],
        );
        let part = events
            .iter()
            .all(|event| reference.iter().any(|reference| same(event, reference)));
        Some((if part { Invariant::Atomic } else { Invariant::Reliable }, message))
    }

    /// Checks that after a relist the watcher has exactly the keys of that revision.
    fn check_relist(&self, client: u64, received: &Received, revision: i64) -> Option<Finding> {
        let all = RangeRequest {
            key: Vec::from([0]),
            range_end: Vec::from([0]),
            revision,
            ..RangeRequest::default()
        };
        let kvs = self.store.range(&all).map(|found| found.kvs).unwrap_or_default();
        let right = kvs.len() == received.keys.len()
            && kvs
                .iter()
                .all(|kv: &KeyValue| received.keys.get(&kv.key) == Some(&kv.mod_revision));
        (!right).then(|| {
            let message = Message::new(
                "wrong-keys",
                "c{} knows {} keys as of revision {}, but the store had {}",
                &[&client, &received.keys.len(), &revision, &kvs.len()],
            );
            (Invariant::Reliable, message)
        })
    }
}

#[cfg(test)]
mod tests {
    use quorate::revision::PutRequest;

    use super::*;

    /// Returns a store with three revisions: 2 and 4 change one key, and 3 changes two.
    fn reference() -> (ReferenceStore, Vec<Vec<Event>>) {
        let mut reference = ReferenceStore::new(Profile::Latest);
        let put = |key: &str| PutRequest {
            key: key.into(),
            value: b"1".to_vec(),
            ..PutRequest::default()
        };
        let both = quorate::revision::TxnRequest {
            success: Vec::from(["a", "b"].map(|key| quorate::revision::RequestOp::Put(put(key)))),
            ..Default::default()
        };
        for (index, request) in (1..).zip([Request::Put(put("a")), Request::Txn(both), Request::Put(put("c"))]) {
            assert_eq!(reference.apply(index, &request), None);
            // Another member applies it too.
            assert_eq!(reference.apply(index, &request), None);
        }
        let changes = Vec::from_iter((2..=4).map(|revision| reference.at(revision).to_vec()));
        (reference, changes)
    }

    /// Returns the invariants that a sequence of notifications violates. `2`, `3` and `4` are whole revisions, `h` is
    /// half of 3, `l` a lost watch, and `b` a bookmark at 3.
    fn failures(received: &str) -> Vec<Invariant> {
        let (mut reference, changes) = reference();
        let mut failures = Vec::new();
        for letter in received.chars() {
            let whole = |revision: i64| changes[revision as usize - 2].clone();
            let found = match letter {
                'l' => {
                    reference.lost(1);
                    None
                }
                'b' => reference.bookmark(1, 3),
                'h' => reference.received(1, 3, &whole(3)[..1], false),
                digit => {
                    let revision = i64::from(digit.to_digit(10).expect("a digit"));
                    reference.received(1, revision, &whole(revision), false)
                }
            };
            failures.extend(found.map(|(invariant, _)| invariant));
        }
        failures
    }

    #[test]
    fn each_watch_violation_is_reported_under_its_own_invariant() {
        for right in ["234", "23b4", "23l4", "2l3b4"] {
            assert_eq!(failures(right), [], "{right}");
        }
        for (violation, invariant) in [
            ("2334", Invariant::Unique),
            ("24", Invariant::Reliable),
            ("2l4", Invariant::Resumable),
            ("2h", Invariant::Atomic),
            ("2b34", Invariant::Bookmarkable),
        ] {
            assert_eq!(failures(violation)[0], invariant, "{violation}");
        }
        assert_eq!(failures("243"), [Invariant::Reliable, Invariant::Ordered]);
    }
}
