//! The replicated state machine of an etcd member: its store, and the requests that await a reply.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::revision::{Config, KeyValue, Profile, RangeRequest, Request, Store};
use quorate::saved;

use super::payload::{Body, Payload, describe};
use super::watch_guarantees::ReferenceStore;
use super::{Fact, text};
use crate::base::hash::hash;
use crate::base::network::Address;
use crate::kinds;
use crate::raft::Replicated;
use crate::scene::effects::Effects;

/// The interval, in log entries, at which the members' keys and leases are compared. Other entries compare only the
/// revisions.
const COMPARE_EVERY: u64 = 16;

/// Up to this log entry, each comparison covers the whole store.
const ALWAYS_WHOLE: u64 = 4_096;

/// The number of later comparisons that cover the whole store, each time that the log doubles. The others cover the
/// changes since the previous comparison, which keeps the total time linear.
const WHOLE_PER_DOUBLING: u64 = 8;

#[derive(Clone, Debug)]
pub(crate) struct Keys {
    pub(super) store: Store,
    /// The member's clock, in milliseconds.
    pub(super) now: u64,
    /// Whether the member is the leader, which alone tracks lease expiry.
    pub(super) is_leader: bool,
    config: Config,
    /// Whether all comparisons of a short log cover the whole store.
    is_thorough: bool,
    /// The client and stream that await each request, by request number.
    waiting: BTreeMap<u64, (Address, u64)>,
    /// The revision up to which the store shares its values with the reference store.
    shared_revision: i64,
    /// The last request number assigned on this member.
    last: u64,
}

impl Keys {
    pub(super) fn new(node: u64, is_thorough: bool, profile: Profile) -> Self {
        let config = Config {
            profile,
            cluster_id: 1,
            member_id: node,
            ..Config::default()
        };
        Self {
            store: Store::new(config.clone()),
            now: 0,
            is_leader: false,
            config,
            is_thorough,
            waiting: BTreeMap::new(),
            shared_revision: 0,
            last: node << 48,
        }
    }

    /// Encodes a request as a log entry or read context: a readable description, a NUL, then the serialized request.
    /// Registers `from` as waiting for the reply, and also returns the request number.
    pub(super) fn entry(&mut self, request: &Request, from: Option<(Address, u64)>) -> (u64, Vec<u8>) {
        self.last += 1;
        if let Some(from) = from {
            self.waiting.insert(self.last, from);
        }
        let mut entry = describe(request).into_bytes();
        entry.push(0);
        entry.extend(saved::encode(&(self.last, request)));
        (self.last, entry)
    }

    /// Cancels the wait for a request. Returns the client and stream that were waiting.
    pub(super) fn forget(&mut self, number: u64) -> Option<(Address, u64)> {
        self.waiting.remove(&number)
    }

    /// Returns whether a client is waiting for the request.
    pub(super) fn is_waited_for(&self, number: u64) -> bool {
        self.waiting.contains_key(&number)
    }

    /// Frees the store's copies of its new values, so that a world has one copy for all its stores.
    pub(super) fn share_values(&mut self, reference: &ReferenceStore) {
        let after = core::mem::replace(&mut self.shared_revision, self.store.revision());
        for event in reference.between(after, self.shared_revision) {
            self.store.share_value(&event.kv);
        }
    }

    fn execute(&mut self, number: u64, request: &Request, effects: &mut Effects) {
        let answer = self.store.apply(request, self.now);
        if let Some((client, stream)) = self.waiting.remove(&number) {
            send(client, stream, Body::Response(answer), effects);
        }
    }

    /// Formats a key as of `revision` with `render`. Returns `none` if the key did not exist, or the error code if the
    /// read fails.
    pub(super) fn at(&self, key: &str, revision: i64, render: impl Fn(&KeyValue) -> String) -> String {
        let request = RangeRequest {
            key: key.as_bytes().into(),
            revision,
            ..RangeRequest::default()
        };
        match self.store.range(&request) {
            Ok(found) => found.kvs.first().map_or_else(|| "none".into(), render),
            Err(error) => error.code().into(),
        }
    }
}

fn decode(entry: &[u8]) -> Option<(u64, Request)> {
    let text = entry.iter().position(|byte| *byte == 0)?;
    saved::decode(&entry[text + 1..]).ok()
}

pub(crate) fn send(to: Address, stream: u64, body: Body, effects: &mut Effects) {
    effects
        .sends
        .push((to, kinds::Payload::Revision(Payload { stream, body })));
}

impl Replicated for Keys {
    fn encode(&self) -> Vec<u8> {
        self.store.snapshot()
    }

    fn load(&mut self, snapshot: &[u8]) {
        // The bootstrap snapshot is empty.
        if !snapshot.is_empty() {
            // A member wrote this snapshot. If it is invalid, the state hashes will differ.
            let _ = self.store.restore(snapshot);
        }
    }

    fn hash_at(&self, index: u64) -> u64 {
        let whole_every = match index {
            _ if !self.is_thorough => index.next_power_of_two().max(ALWAYS_WHOLE),
            0..=ALWAYS_WHOLE => COMPARE_EVERY,
            _ => index.next_power_of_two() / (2 * WHOLE_PER_DOUBLING),
        };
        match index {
            // Every group starts with the empty state.
            0 | 1 => hash(b""),
            index if index.is_multiple_of(whole_every) => self.store.state_hash(),
            // An entry creates at most one revision.
            index if index.is_multiple_of(COMPARE_EVERY) => self
                .store
                .state_hash_after(self.store.revision() - COMPARE_EVERY.cast_signed()),
            _ => hash(format!("{} {}", self.store.revision(), self.store.compact_revision()).as_bytes()),
        }
    }

    fn apply(&mut self, index: u64, data: &[u8], effects: &mut Effects) {
        let Some((number, request)) = decode(data) else {
            effects
                .facts
                .revision
                .push(Fact::Broken("a log entry cannot be decoded".into()));
            return;
        };
        self.execute(number, &request, effects);
        let request = Arc::new(request);
        effects.facts.revision.push(Fact::Applied { index, request });
    }

    fn read(&mut self, context: &[u8], effects: &mut Effects) {
        let Some((number, request)) = decode(context) else {
            return;
        };
        let is_lease_read = matches!(request, Request::LeaseKeepAlive(_) | Request::LeaseTimeToLive(_));
        if is_lease_read && !self.is_leader {
            if let Some((client, stream)) = self.waiting.remove(&number) {
                send(client, stream, Body::Refusal { lead: 0 }, effects);
            }
            return;
        }
        self.execute(number, &request, effects);
    }

    fn crash(&mut self) {
        self.store = Store::new(self.config.clone());
        self.is_leader = false;
        self.waiting.clear();
    }

    fn values(&self) -> BTreeMap<String, String> {
        let all = RangeRequest {
            key: Vec::from([0]),
            range_end: Vec::from([0]),
            ..RangeRequest::default()
        };
        let found = self.store.range(&all).map(|found| found.kvs).unwrap_or_default();
        found.iter().map(|kv| (text(&kv.key), text(&kv.value))).collect()
    }

    fn describe(&self, into: &mut String) {
        let _ = writeln!(
            into,
            "revision {} compacted {} {:016x}",
            self.store.revision(),
            self.store.compact_revision(),
            self.store.state_hash()
        );
    }
}
