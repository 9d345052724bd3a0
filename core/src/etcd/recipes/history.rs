//! Checks that the store still has the history that a watch has reported.
//!
//! A store that was restored from a backup may pass the watch's revision before the watch reconnects. Its revisions then
//! look continuous, so only its contents can tell. The check reads the range as of the last reported revision. Of a
//! large range, it reads the number of keys, the first keys, and those that changed last, which a restore takes back
//! first. It uses no revision filter, because etcd before 3.7 loads the whole range for one.

use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Reverse;

use twox_hash::XxHash64;

use crate::etcd::api::{KeyValue, RangeRequest, RangeResponse, Request, RequestOp, Response, ResponseOp, TxnRequest};

/// The most keys that a check reads from the start of the range, and the most that it reads one by one.
const MAX_FIRST: usize = 1_000;
const MAX_NEWEST: usize = 32;
/// The most bytes of values in each of these two groups, beyond its first key.
const MAX_BYTES: u64 = 1 << 20;
/// The size that is assumed for a value that the watch has not seen.
const UNKNOWN_SIZE: u64 = 16 << 10;

/// What a tracker has reported, besides its keys' revisions, and whether the store has confirmed it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct History {
    /// A key is missing if its value is from before the watch's first revision.
    values: BTreeMap<Arc<[u8]>, Digest>,
    /// Whether the watch was interrupted after the latest check was started.
    is_doubted: bool,
    /// Whether it has reported an event since then.
    has_news: bool,
    /// The check that the store has not passed yet.
    check: Option<Check>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Digest {
    hash: u64,
    size: u64,
}

/// What the store must have at `revision`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Check {
    revision: i64,
    count: i64,
    first: Vec<Expected>,
    newest: Vec<Expected>,
    /// Whether an interruption has caused it. Otherwise the watch is trusted meanwhile.
    is_needed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Expected {
    key: Arc<[u8]>,
    mod_revision: i64,
    value: Option<Digest>,
}

impl History {
    pub(super) fn put(&mut self, kv: &KeyValue) {
        self.values.insert(kv.key.clone(), Digest::of(&kv.value));
        self.has_news = true;
    }

    pub(super) fn delete(&mut self, key: &[u8]) {
        self.values.remove(key);
        self.has_news = true;
    }

    /// Starts over with a listing, and returns the history before it.
    pub(super) fn replace(&mut self, kvs: &[KeyValue]) -> Self {
        let values = kvs.iter().map(|kv| (kv.key.clone(), Digest::of(&kv.value)));
        let listed = Self {
            values: values.collect(),
            ..Self::default()
        };
        core::mem::replace(self, listed)
    }

    /// Call this when the watch is interrupted.
    pub(super) fn doubt(&mut self) {
        self.is_doubted = true;
    }

    /// Returns the request for a check of `range`, whose keys had the mod revisions `known` at its revision. A check
    /// that is still open is repeated instead, because a later one might no longer cover its keys.
    pub(super) fn start_check(&mut self, range: RangeRequest, known: &BTreeMap<Arc<[u8]>, i64>) -> Request {
        let check = match self.check.take() {
            Some(open) => open,
            None => self.new_check(range.revision, known),
        };
        self.check.insert(check).request(range)
    }

    /// Ends the check with its response. Returns whether the store has passed it.
    pub(super) fn finish_check(&mut self, response: &Response) -> bool {
        self.check.take().is_some_and(|check| check.accepts(response))
    }

    pub(super) fn is_checking(&self) -> bool {
        self.check.is_some()
    }

    /// Returns whether the store has passed a check since the watch was last interrupted.
    pub(super) fn is_proven(&self) -> bool {
        !self.is_doubted && self.check.as_ref().is_none_or(|check| !check.is_needed)
    }

    #[cfg(feature = "grpc")]
    pub(super) fn has_news(&self) -> bool {
        self.has_news
    }

    /// Returns whether a key has another value in `later`. An unknown value counts as the same.
    pub(super) fn differs(&self, later: &Self, key: &[u8]) -> bool {
        let value = self.values.get(key);
        value.is_some() && value != later.values.get(key)
    }

    fn new_check(&mut self, revision: i64, known: &BTreeMap<Arc<[u8]>, i64>) -> Check {
        let first = self.sample(known.iter(), MAX_FIRST);
        let mut others = Vec::from_iter(known.iter().skip(first.len()));
        others.sort_by_key(|(_, mod_revision)| Reverse(**mod_revision));
        self.has_news = false;
        Check {
            revision,
            count: known.len() as i64,
            first,
            newest: self.sample(others.into_iter(), MAX_NEWEST),
            is_needed: core::mem::take(&mut self.is_doubted),
        }
    }

    fn sample<'a>(&self, keys: impl Iterator<Item = (&'a Arc<[u8]>, &'a i64)>, most: usize) -> Vec<Expected> {
        let mut sample = Vec::new();
        let mut size = 0;
        for (key, &mod_revision) in keys.take(most) {
            let value = self.values.get(key).copied();
            size = value.map_or(UNKNOWN_SIZE, |value| value.size).saturating_add(size);
            if size > MAX_BYTES && !sample.is_empty() {
                break;
            }
            sample.push(Expected {
                key: key.clone(),
                mod_revision,
                value,
            });
        }
        sample
    }
}

/// Returns whether a tracker's request is a check. Its other reads of an earlier revision ask only for keys.
pub(super) fn is_check(request: &Request) -> bool {
    match request {
        Request::Range(range) => range.revision != 0 && !range.keys_only,
        other => matches!(other, Request::Txn(_)),
    }
}

impl Digest {
    fn of(value: &[u8]) -> Self {
        Self {
            hash: XxHash64::oneshot(0, value),
            size: value.len() as u64,
        }
    }
}

impl Check {
    fn request(&self, range: RangeRequest) -> Request {
        let first = RangeRequest {
            revision: self.revision,
            limit: self.first.len().max(1) as i64,
            ..range
        };
        if self.newest.is_empty() {
            return Request::Range(first);
        }
        let newest = self.newest.iter().map(|expected| RangeRequest {
            key: expected.key.to_vec(),
            revision: self.revision,
            ..RangeRequest::default()
        });
        Request::Txn(TxnRequest {
            success: [first].into_iter().chain(newest).map(RequestOp::Range).collect(),
            ..TxnRequest::default()
        })
    }

    fn accepts(&self, response: &Response) -> bool {
        let ranges: Vec<&RangeResponse> = match response {
            Response::Range(range) => [range].into(),
            Response::Txn(txn) => Vec::from_iter(txn.responses.iter().filter_map(|response| match response {
                ResponseOp::Range(range) => Some(range),
                _ => None,
            })),
            _ => Vec::new(),
        };
        let found = Vec::from_iter(ranges.iter().flat_map(|range| &range.kvs));
        let expected = self.first.iter().chain(&self.newest);
        ranges.first().is_some_and(|first| first.count == self.count)
            && found.len() == self.first.len() + self.newest.len()
            && expected.zip(found).all(|(expected, found)| expected.accepts(found))
    }
}

impl Expected {
    fn accepts(&self, kv: &KeyValue) -> bool {
        self.key == kv.key
            && self.mod_revision == kv.mod_revision
            && self.value.is_none_or(|value| value == Digest::of(&kv.value))
    }
}
