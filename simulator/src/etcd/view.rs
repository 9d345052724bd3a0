//! Views of etcd members.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::revision::{KeyValue, RangeRequest};

use super::keys::Keys;
use super::member::Member;
use super::{owner, text};
use crate::raft::RaftMachine;
use crate::raft::view::RaftView;

/// The state of a simulated etcd member: its Raft node and its store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct StoreView {
    /// The state of the member's Raft node.
    #[cfg_attr(feature = "serde", serde(flatten))]
    pub raft: RaftView,
    /// The store's current revision.
    pub revision: i64,
    /// The revision up to which the history is compacted; -1 if it never was.
    pub compact_revision: i64,
    /// The current keys, in sorted order.
    pub keys: Vec<KeyView>,
    /// The leases, sorted by ID.
    pub leases: Vec<LeaseView>,
    /// The number of watch streams that the member serves.
    pub watches: usize,
}

/// A key in an etcd member's store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct KeyView {
    /// The key, as text.
    pub key: String,
    /// The value, as text.
    pub value: String,
    /// The revision of the key's last creation.
    pub create_revision: i64,
    /// The revision of the key's last modification.
    pub mod_revision: i64,
    /// The number of puts since the key was created.
    pub version: i64,
    /// The number of the client whose lease the key is attached to; 0 if it has no lease.
    pub owner: u64,
}

/// A lease in an etcd member's store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct LeaseView {
    /// The lease ID.
    pub id: i64,
    /// The number of the client that owns the lease.
    pub owner: u64,
    /// The remaining TTL in seconds, according to this member. Only the leader's value is authoritative.
    pub left_s: i64,
}

impl Member {
    pub(super) fn view(&self, raft: &RaftMachine<Keys>) -> StoreView {
        let keys = raft.state();
        let all = RangeRequest {
            key: Vec::from([0]),
            range_end: Vec::from([0]),
            ..RangeRequest::default()
        };
        let found = keys.store.range(&all).map(|found| found.kvs).unwrap_or_default();
        let mut clock = keys.store.clone();
        let leases = keys.store.lease_leases().leases;
        StoreView {
            raft: raft.view(),
            revision: keys.store.revision(),
            compact_revision: keys.store.compact_revision(),
            keys: found.iter().map(KeyView::of).collect(),
            leases: leases
                .iter()
                .map(|lease| {
                    let request = quorate::revision::LeaseTimeToLiveRequest {
                        id: lease.id,
                        keys: false,
                    };
                    LeaseView {
                        id: lease.id,
                        owner: owner(lease.id),
                        left_s: clock.lease_time_to_live(&request, keys.now).ttl,
                    }
                })
                .collect(),
            watches: self.watches(),
        }
    }
}

impl KeyView {
    fn of(kv: &KeyValue) -> Self {
        Self {
            key: text(&kv.key),
            value: text(&kv.value),
            create_revision: kv.create_revision,
            mod_revision: kv.mod_revision,
            version: kv.version,
            owner: owner(kv.lease),
        }
    }
}
