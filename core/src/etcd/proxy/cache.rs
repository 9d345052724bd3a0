//! A cache of serializable reads. An entry is valid until it expires or a write through the proxy touches its range.

use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::vec::Vec;

use crate::etcd::api::range::contains;
use crate::etcd::api::{RangeRequest, RangeResponse, Request, RequestOp};

/// The maximum number of cached responses, and the maximum size of each in bytes.
const MAX_ENTRIES: usize = 1_024;
const MAX_ENTRY_BYTES: usize = 64 << 10;

#[derive(Clone, Debug, Default)]
pub(super) struct Cache {
    /// The entries, newest first.
    entries: VecDeque<Entry>,
    /// The revision of the last write. An older response may be missing that write.
    written: i64,
}

#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) token: String,
    pub(super) request: RangeRequest,
    pub(super) response: RangeResponse,
    pub(super) until: u64,
}

impl Cache {
    pub(super) fn get(&self, token: &str, request: &RangeRequest, now: u64) -> Option<&RangeResponse> {
        let mut fresh = self.entries.iter().take_while(|entry| now < entry.until);
        let found = fresh.find(|entry| entry.request == *request && entry.token == token);
        found.map(|entry| &entry.response)
    }

    pub(super) fn put(&mut self, entry: Entry) {
        let bytes: usize = entry
            .response
            .kvs
            .iter()
            .map(|kv| kv.key.len() + kv.value.len() + 64)
            .sum();
        if bytes + entry.request.key.len() <= MAX_ENTRY_BYTES && entry.response.header.revision >= self.written {
            self.entries.push_front(entry);
            self.entries.truncate(MAX_ENTRIES);
        }
    }

    /// Drops the entries affected by a request that was, or may have been, applied by `revision`.
    pub(super) fn invalidate(&mut self, request: &Request, revision: i64) {
        match request {
            Request::Put(put) => self.drop_range(&put.key, &[]),
            Request::DeleteRange(delete) => self.drop_range(&delete.key, &delete.range_end),
            Request::Txn(txn) => {
                let mut ops: Vec<&RequestOp> = txn.success.iter().chain(&txn.failure).collect();
                while let Some(op) = ops.pop() {
                    match op {
                        RequestOp::Put(put) => self.drop_range(&put.key, &[]),
                        RequestOp::DeleteRange(delete) => self.drop_range(&delete.key, &delete.range_end),
                        RequestOp::Txn(txn) => ops.extend(txn.success.iter().chain(&txn.failure)),
                        RequestOp::Range(_) | RequestOp::Nothing => {}
                    }
                }
            }
            Request::LeaseRevoke(_) | Request::Compact(_) => self.entries.clear(),
            _ => return,
        }
        self.written = self.written.max(revision);
    }

    fn drop_range(&mut self, key: &[u8], range_end: &[u8]) {
        let touches =
            |read: &RangeRequest| contains(key, range_end, &read.key) || contains(&read.key, &read.range_end, key);
        self.entries.retain(|entry| !touches(&entry.request));
    }
}
