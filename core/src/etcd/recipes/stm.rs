//! Software transactional memory (STM): optimistic transactions that are retried on conflict (`concurrency/stm.go`).

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::Output;
use super::stm_ranges::{Ranges, unchanged, within};
use crate::added::Added;
use crate::etcd::api::range::{contains, start_key};
use crate::etcd::api::{
    Compare, CompareResult, CompareTarget, DeleteRangeRequest, Error, ErrorClass, KeyValue, PutRequest, RangeRequest,
    Request, RequestOp, Response, ResponseOp, TxnRequest,
};

/// The isolation level of an STM transaction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Isolation {
    /// All reads see one revision. The commit conflicts if any key read or written has changed since.
    #[default]
    SerializableSnapshot,
    /// All reads see one revision. The commit conflicts if any key read has changed since.
    Serializable,
    /// Reads may see different revisions. The commit conflicts if any key has changed since it was read.
    RepeatableReads,
    /// Reads see committed values. The commit does not check for conflicts.
    ReadCommitted,
}

/// The result of a read in an STM transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Read {
    /// The key's value; `None` if the key does not exist.
    Value(Option<Vec<u8>>),
    /// The key is being fetched. Read it again after [`Output::Answered`].
    Asked,
}

/// An optimistic transaction (software transactional memory). Read, write and commit, and repeat on a conflict.
///
/// ```
/// use quorate::revision::client::{Isolation, Output, Read, Stm};
/// use quorate::revision::{Config, Store};
///
/// let mut store = Store::new(Config::default()); // a stand-in for etcd
/// let mut stm = Stm::new(Isolation::default());
/// /// Decrements the stock. Returns early while a read is pending, and is then run again.
/// fn take_one(stm: &mut Stm) {
///     if let Read::Value(value) = stm.read(b"stock") {
///         let left = value.map_or(10, |text| String::from_utf8_lossy(&text).parse::<i64>().expect("a number"));
///         stm.write(b"stock", (left - 1).to_string().as_bytes(), 0);
///         stm.commit();
///     }
/// }
/// take_one(&mut stm);
/// while let Some(output) = stm.poll() {
///     match output {
///         Output::Call(call) => stm.answer(call.id, store.apply(&call.request, 0).map_err(Into::into), 0),
///         Output::Answered | Output::Conflict => take_one(&mut stm),
///         Output::Committed { revision } => assert_eq!(revision, 2),
///         other => panic!("{other:?}"),
///     }
/// }
/// assert_eq!(store.revision(), 2);
/// ```
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Stm {
    isolation: Isolation,
    reads: BTreeMap<Vec<u8>, Option<KeyValue>>,
    /// The values that a failed commit prefetched for the next attempt.
    #[cfg_attr(feature = "serde", serde(rename = "fetched"))]
    prefetched: BTreeMap<Vec<u8>, Option<KeyValue>>,
    #[cfg_attr(feature = "serde", serde(rename = "fetched_at"))]
    prefetched_at: i64,
    /// The revision of the first read; 0 before it.
    revision: i64,
    /// The buffered writes: a value with its lease, or `None` for a deletion.
    writes: BTreeMap<Vec<u8>, Option<(Vec<u8>, i64)>>,
    /// The key being fetched.
    #[cfg_attr(feature = "serde", serde(rename = "asked"))]
    pending_key: Option<Vec<u8>>,
    committing: bool,
    caller: Caller,
    outputs: VecDeque<Output>,
    #[cfg_attr(feature = "serde", serde(default))]
    ranges: Added<Ranges, 3>,
}

impl Stm {
    /// Creates an empty transaction with the given isolation level.
    pub fn new(isolation: Isolation) -> Self {
        Self {
            isolation,
            reads: BTreeMap::new(),
            prefetched: BTreeMap::new(),
            prefetched_at: 0,
            revision: 0,
            writes: BTreeMap::new(),
            pending_key: None,
            committing: false,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            ranges: Added::default(),
        }
    }

    /// Reads a key. Returns this transaction's own write if there is one, and otherwise the value from the store.
    pub fn read(&mut self, key: &[u8]) -> Read {
        if let Some(written) = self.writes.get(key) {
            return Read::Value(written.as_ref().map(|(value, _)| value.clone()));
        }
        if self.ranges.is_deleted(key) || (self.ranges.is_read(key) && !self.reads.contains_key(key)) {
            return Read::Value(None);
        }
        if self.revision == 0 && !self.prefetched.is_empty() {
            self.revision = self.prefetched_at;
        }
        if let Some(prefetched) = self.prefetched.remove(key) {
            self.reads.insert(key.into(), prefetched);
        }
        if let Some(read) = self.reads.get(key) {
            return Read::Value(read.as_ref().map(|kv| kv.value.to_vec()));
        }
        if self.pending_key.as_deref() != Some(key) {
            self.pending_key = Some(key.into());
            self.ranges.pending = None;
            self.fetch(key, &[]);
        }
        Read::Asked
    }

    /// Reads the keys and values of a range in key order, including this transaction's own writes. Returns `None` while
    /// the range is being fetched; read it again after [`Output::Answered`]. The commit conflicts if a key in the range
    /// is created, deleted or changed. Each key adds a comparison, and etcd allows 128 by default.
    pub fn read_range(&mut self, key: &[u8], range_end: &[u8]) -> Option<Vec<(Vec<u8>, Vec<u8>)>> {
        let mut range = (key.to_vec(), range_end.to_vec());
        start_key(&mut range.0, range_end);
        if !self.ranges.read.iter().any(|(known, _)| *known == range) {
            if self.ranges.pending.as_ref() != Some(&range) {
                // The prefetched values may be from another revision.
                self.prefetched.clear();
                self.fetch(&range.0, range_end);
                self.pending_key = None;
                self.ranges.pending = Some(range);
            }
            return None;
        }
        let read = within(&self.reads, key, range_end).filter(|(key, _)| !self.ranges.is_deleted(key));
        let mut found: BTreeMap<_, _> = read.map(|(key, kv)| (key, kv.as_ref().map(|kv| &*kv.value))).collect();
        found.extend(
            within(&self.writes, key, range_end).map(|(key, put)| (key, put.as_ref().map(|(value, _)| &**value))),
        );
        Some(
            found
                .into_iter()
                .filter_map(|(key, value)| Some((key.clone(), value?.into())))
                .collect(),
        )
    }

    fn fetch(&mut self, key: &[u8], range_end: &[u8]) {
        let request = RangeRequest {
            key: key.into(),
            range_end: range_end.into(),
            // All reads use the revision of the first read.
            revision: if self.is_serializable() { self.revision } else { 0 },
            ..RangeRequest::default()
        };
        let call = self.caller.call(Request::Range(request));
        self.outputs.push_back(Output::Call(call));
    }

    fn is_serializable(&self) -> bool {
        matches!(
            self.isolation,
            Isolation::SerializableSnapshot | Isolation::Serializable
        )
    }

    /// Buffers a put until the commit. `lease` is a lease ID, or 0 for none.
    pub fn write(&mut self, key: &[u8], value: &[u8], lease: i64) {
        self.writes.insert(key.into(), Some((value.into(), lease)));
    }

    /// Buffers the deletion of a key until the commit.
    pub fn delete(&mut self, key: &[u8]) {
        self.writes.insert(key.into(), None);
    }

    /// Buffers the deletion of a range until the commit. Keys that the transaction writes into the range later are
    /// kept.
    pub fn delete_range(&mut self, key: &[u8], range_end: &[u8]) {
        if range_end.is_empty() {
            return self.delete(key);
        }
        self.writes.retain(|written, _| !contains(key, range_end, written));
        let mut key = key.to_vec();
        start_key(&mut key, range_end);
        self.ranges.deleted.push((key, range_end.into()));
    }

    /// Commits the buffered writes, unless the isolation level detects a conflict.
    pub fn commit(&mut self) {
        let condition = |key: &Vec<u8>, result, mod_revision| Compare {
            key: key.clone(),
            target: CompareTarget::Mod,
            result,
            mod_revision,
            ..Compare::default()
        };
        let mut compare = Vec::new();
        if self.isolation != Isolation::ReadCommitted {
            let seen = |(key, kv): (&Vec<u8>, &Option<KeyValue>)| {
                condition(key, CompareResult::Equal, kv.as_ref().map_or(0, |kv| kv.mod_revision))
            };
            compare.extend(self.reads.iter().map(seen));
            compare.extend(
                self.ranges
                    .read
                    .iter()
                    .map(|(range, revision)| unchanged(range, *revision)),
            );
        }
        if self.isolation == Isolation::SerializableSnapshot && self.revision != 0 {
            let unseen = self.writes.keys().filter(|key| !self.reads.contains_key(*key));
            compare.extend(unseen.map(|key| condition(key, CompareResult::Less, self.revision.saturating_add(1))));
            compare.extend(self.ranges.deleted.iter().map(|range| unchanged(range, self.revision)));
        }
        let write = |(key, write): (&Vec<u8>, &Option<(Vec<u8>, i64)>)| match write {
            Some((value, lease)) => RequestOp::Put(PutRequest {
                key: key.clone(),
                value: value.clone(),
                lease: *lease,
                ..PutRequest::default()
            }),
            None => RequestOp::DeleteRange(DeleteRangeRequest {
                key: key.clone(),
                ..DeleteRangeRequest::default()
            }),
        };
        // On a conflict, fetch the read set in the same request, which saves the next attempt's round trips.
        let prefetch = |key: &Vec<u8>| {
            RequestOp::Range(RangeRequest {
                key: key.clone(),
                ..RangeRequest::default()
            })
        };
        let txn = TxnRequest {
            compare,
            success: self
                .ranges
                .deletions(&self.writes)
                .chain(self.writes.iter().map(write))
                .collect(),
            failure: self.reads.keys().map(prefetch).collect(),
        };
        self.committing = true;
        let call = self.caller.call(Request::Txn(txn));
        self.outputs.push_back(Output::Call(call));
    }

    /// Handles the result of the [`Output::Call`] with this `id`. The result of a superseded call is ignored.
    /// `now` is in milliseconds.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let is_in_doubt = match &answer {
            Err(CallFailure::Lost) => true,
            Err(CallFailure::Refused(error)) => error.class() == ErrorClass::Transient,
            Ok(_) => false,
        };
        if self.committing && is_in_doubt && self.caller.asked(id).is_some() {
            // A retry could conflict with the commit's own writes.
            self.reset();
            return self.outputs.push_back(Output::Unknown);
        }
        match self.caller.handle_result(id, answer, now) {
            Some(Ok(Response::Range(response))) => {
                if self.revision == 0 {
                    self.revision = response.header.revision;
                }
                if let Some(key) = self.pending_key.take() {
                    self.reads.insert(key, response.kvs.into_iter().next());
                } else if let Some(range) = self.ranges.pending.take() {
                    let revision = if self.is_serializable() {
                        self.revision
                    } else {
                        response.header.revision
                    };
                    self.ranges.read.push((range, revision));
                    for kv in response.kvs {
                        self.reads.entry(kv.key.to_vec()).or_insert(Some(kv));
                    }
                }
                self.outputs.push_back(Output::Answered);
            }
            Some(Ok(Response::Txn(response))) if response.succeeded => {
                self.reset();
                let revision = response.header.revision;
                self.outputs.push_back(Output::Committed { revision });
            }
            Some(Ok(Response::Txn(response))) => {
                let keys: Vec<Vec<u8>> = self.reads.keys().cloned().collect();
                self.reset();
                let found = response.responses.into_iter().map(|response| match response {
                    ResponseOp::Range(range) => range.kvs.into_iter().next(),
                    _ => None,
                });
                self.prefetched = keys.into_iter().zip(found).collect();
                self.prefetched_at = response.header.revision;
                self.outputs.push_back(Output::Conflict);
            }
            // The revision of the first read has been compacted.
            Some(Err(Error::Compacted)) => {
                self.reset();
                self.outputs.push_back(Output::Conflict);
            }
            Some(Err(error)) => {
                self.reset();
                self.outputs.push_back(Output::Failed(error.into()));
            }
            _ => {}
        }
    }

    fn reset(&mut self) {
        *self = Self {
            caller: core::mem::take(&mut self.caller),
            outputs: core::mem::take(&mut self.outputs),
            ..Self::new(self.isolation)
        };
        self.caller.cancel();
    }

    /// Advances the clock to `now`, in milliseconds, and handles the timers that are due.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
    }

    /// Returns the time in milliseconds at which [`tick`](Self::tick) is next due, or `None` if no timer is pending.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.caller.next_tick_ms()
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Returns whether the last request was rejected for a missing or invalid auth token, and needs a new one.
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// Returns the request of the call with this `id`, if it is still pending.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// Returns a hash of the state, which is the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }
}
