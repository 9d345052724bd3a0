//! Transactions that read first and write later, and are run again if what they read has changed (`concurrency/stm.go`).

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::call::{CallFailure, Caller};
use super::output::Output;
use super::stm_ranges::{Ranges, unchanged, within};
use crate::added::Added;
use crate::hash::{self, pinned};
use crate::revision::error::{Error, ErrorClass};
use crate::revision::message::{
    Compare, CompareResult, CompareTarget, DeleteRangeRequest, KeyValue, PutRequest, RangeRequest, RequestOp,
    ResponseOp, TxnRequest,
};
use crate::revision::range::contains;
use crate::revision::request::{Request, Response};

/// What a transaction may see of others.
#[pinned]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Isolation {
    /// All reads are of one revision, and neither what was read nor what is written has changed since.
    #[default]
    SerializableSnapshot,
    /// All reads are of one revision, and what was read has not changed since.
    Serializable,
    /// What was read has not changed since it was read.
    RepeatableReads,
    /// What was read was there.
    ReadCommitted,
}

/// What a read gives.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Read {
    /// The value; `None` if there is no such key.
    Value(Option<Vec<u8>>),
    /// It has to be asked for first: read again when [`Output::Answered`] has come.
    Asked,
}

/// A transaction. Read, write, and commit; on a conflict, do the same again.
///
/// ```
/// use quorate::revision::client::{Isolation, Output, Read, Stm};
/// use quorate::revision::{Config, Store};
///
/// let mut store = Store::new(Config::default());                                    // here in place of etcd
/// let mut stm = Stm::new(Isolation::default());
/// /// The transaction: takes one of the stock. It goes as far as it can, and is run again when more is known.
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
#[pinned("Stm isolation reads fetched fetched_at revision writes asked committing caller outputs ranges")]
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Stm {
    isolation: Isolation,
    reads: BTreeMap<Vec<u8>, Option<KeyValue>>,
    /// What a failed commit brought along, for the next run.
    fetched: BTreeMap<Vec<u8>, Option<KeyValue>>,
    fetched_at: i64,
    /// The revision of the first read; 0 before it.
    revision: i64,
    /// What is put, with its lease, and what is deleted.
    writes: BTreeMap<Vec<u8>, Option<(Vec<u8>, i64)>>,
    /// The key that is asked for.
    asked: Option<Vec<u8>>,
    committing: bool,
    caller: Caller,
    outputs: VecDeque<Output>,
    #[cfg_attr(feature = "serde", serde(default))]
    ranges: Added<Ranges, 3>,
}

impl Stm {
    /// A transaction that has done nothing yet.
    pub fn new(isolation: Isolation) -> Self {
        Self {
            isolation,
            reads: BTreeMap::new(),
            fetched: BTreeMap::new(),
            fetched_at: 0,
            revision: 0,
            writes: BTreeMap::new(),
            asked: None,
            committing: false,
            caller: Caller::default(),
            outputs: VecDeque::new(),
            ranges: Added::default(),
        }
    }

    /// Reads a key: as this transaction wrote it, or as it is in the store.
    pub fn read(&mut self, key: &[u8]) -> Read {
        if let Some(written) = self.writes.get(key) {
            return Read::Value(written.as_ref().map(|(value, _)| value.clone()));
        }
        if self.ranges.is_deleted(key) || (self.ranges.is_read(key) && !self.reads.contains_key(key)) {
            return Read::Value(None);
        }
        if self.revision == 0 && !self.fetched.is_empty() {
            self.revision = self.fetched_at;
        }
        if let Some(fetched) = self.fetched.remove(key) {
            self.reads.insert(key.into(), fetched);
        }
        if let Some(read) = self.reads.get(key) {
            return Read::Value(read.as_ref().map(|kv| kv.value.to_vec()));
        }
        if self.asked.as_deref() != Some(key) {
            (self.asked, self.ranges.asked) = (Some(key.into()), None);
            self.ask(key, &[]);
        }
        Read::Asked
    }

    /// Reads the keys of a range with their values, in order, as [`read`](Self::read) does; `None` if it has to be asked for first. It is a conflict
    /// if one comes, goes or changes before the commit. Each key is a condition, of which etcd takes 128 by default.
    pub fn read_range(&mut self, key: &[u8], range_end: &[u8]) -> Option<Vec<(Vec<u8>, Vec<u8>)>> {
        let range = (key.to_vec(), range_end.to_vec());
        if !self.ranges.read.iter().any(|(known, _)| *known == range) {
            if self.ranges.asked.as_ref() != Some(&range) {
                // What a failed commit brought along may be of another revision.
                self.fetched.clear();
                (self.asked, self.ranges.asked) = (None, Some(range));
                self.ask(key, range_end);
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

    fn ask(&mut self, key: &[u8], range_end: &[u8]) {
        let request = RangeRequest {
            key: key.into(),
            range_end: range_end.into(),
            // All reads are of the first one's revision.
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

    /// Writes a key, once the transaction is committed. `lease` is 0 for none.
    pub fn write(&mut self, key: &[u8], value: &[u8], lease: i64) {
        self.writes.insert(key.into(), Some((value.into(), lease)));
    }

    /// Deletes a key, once the transaction is committed.
    pub fn delete(&mut self, key: &[u8]) {
        self.writes.insert(key.into(), None);
    }

    /// Deletes a range, once the transaction is committed. What is written into it afterwards stays.
    pub fn delete_range(&mut self, key: &[u8], range_end: &[u8]) {
        if range_end.is_empty() {
            return self.delete(key);
        }
        self.writes.retain(|written, _| !contains(key, range_end, written));
        self.ranges.deleted.push((key.into(), range_end.into()));
    }

    /// Does it, if what it read still holds.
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
        // What it read is brought along if it has changed, which saves the next run's questions.
        let again = |key: &Vec<u8>| {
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
            failure: self.reads.keys().map(again).collect(),
        };
        self.committing = true;
        let call = self.caller.call(Request::Txn(txn));
        self.outputs.push_back(Output::Call(call));
    }

    /// The answer to an [`Output::Call`]. One that came too late is passed over.
    pub fn answer(&mut self, id: u64, answer: Result<Response, CallFailure>, now: u64) {
        let is_in_doubt = match &answer {
            Err(CallFailure::Lost) => true,
            Err(CallFailure::Refused(error)) => error.class() == ErrorClass::Transient,
            Ok(_) => false,
        };
        if self.committing && is_in_doubt && self.caller.asked(id).is_some() {
            // Sent again, it would be refused for what it did itself.
            self.begin_again();
            return self.outputs.push_back(Output::Unknown);
        }
        match self.caller.answered(id, answer, now) {
            Some(Ok(Response::Range(response))) => {
                if self.revision == 0 {
                    self.revision = response.header.revision;
                }
                if let Some(key) = self.asked.take() {
                    self.reads.insert(key, response.kvs.into_iter().next());
                } else if let Some(range) = self.ranges.asked.take() {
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
                self.begin_again();
                let revision = response.header.revision;
                self.outputs.push_back(Output::Committed { revision });
            }
            Some(Ok(Response::Txn(response))) => {
                let keys: Vec<Vec<u8>> = self.reads.keys().cloned().collect();
                self.begin_again();
                let found = response.responses.into_iter().map(|response| match response {
                    ResponseOp::Range(range) => range.kvs.into_iter().next(),
                    _ => None,
                });
                self.fetched = keys.into_iter().zip(found).collect();
                self.fetched_at = response.header.revision;
                self.outputs.push_back(Output::Conflict);
            }
            // What was read at first is forgotten by now.
            Some(Err(Error::Compacted)) => {
                self.begin_again();
                self.outputs.push_back(Output::Conflict);
            }
            Some(Err(error)) => {
                self.begin_again();
                self.outputs.push_back(Output::Failed(error.into()));
            }
            _ => {}
        }
    }

    fn begin_again(&mut self) {
        *self = Self {
            caller: core::mem::take(&mut self.caller),
            outputs: core::mem::take(&mut self.outputs),
            ..Self::new(self.isolation)
        };
        self.caller.forget();
    }

    /// The clock reads `now`.
    pub fn tick(&mut self, now: u64) {
        if let Some(call) = self.caller.due(now) {
            self.outputs.push_back(Output::Call(call));
        }
    }

    /// When [`tick`](Self::tick) has something to do.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.caller.next_tick_ms()
    }

    /// The next thing to do, or `None` when there is nothing.
    pub fn poll(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// As [`Mutex::needs_token`](super::Mutex::needs_token).
    pub fn needs_token(&self) -> bool {
        self.caller.needs_token()
    }

    /// The request of that number, while it has no answer.
    pub fn asked(&self, id: u64) -> Option<&Request> {
        self.caller.asked(id)
    }

    /// A hash of everything that it knows, the same on every platform and in every language.
    pub fn state_hash(&self) -> u64 {
        hash::of_text(self)
    }
}
