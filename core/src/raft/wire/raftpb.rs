//! The protocol buffers of `raftpb`. As in etcd before 3.7, its non-pointer fields are always written, even if zero:
//! that is what `required` means to prost, which still accepts their absence.
//!
//! Enums are declared as numbers, so that an unknown one is refused instead of being cut to 32 bits.

use alloc::vec::Vec;

use prost::bytes::Bytes;

/// The fields of a message that both dialects have. Those of the dialect follow them on the wire.
#[derive(prost::Message)]
pub(super) struct Message {
    #[prost(uint64, required, tag = 1)]
    pub(super) kind: u64,
    #[prost(uint64, required, tag = 2)]
    pub(super) to: u64,
    #[prost(uint64, required, tag = 3)]
    pub(super) from: u64,
    #[prost(uint64, required, tag = 4)]
    pub(super) term: u64,
    #[prost(uint64, required, tag = 5)]
    pub(super) log_term: u64,
    #[prost(uint64, required, tag = 6)]
    pub(super) index: u64,
    #[prost(message, repeated, tag = 7)]
    pub(super) entries: Vec<Entry>,
    #[prost(uint64, required, tag = 8)]
    pub(super) commit: u64,
    #[prost(message, optional, tag = 9)]
    pub(super) snapshot: Option<Snapshot>,
    #[prost(bool, required, tag = 10)]
    pub(super) reject: bool,
    #[prost(uint64, required, tag = 11)]
    pub(super) reject_hint: u64,
    #[prost(bytes = "vec", tag = 12)]
    pub(super) context: Vec<u8>,
}

/// The last fields of etcd's message. The numbers from 1001 leave room for later fields of both projects.
#[derive(prost::Message)]
pub(super) struct EtcdFields {
    #[prost(uint64, required, tag = 13)]
    pub(super) vote: u64,
    #[prost(uint64, tag = 1001)]
    pub(super) commit_term: u64,
    #[prost(int64, tag = 1002)]
    pub(super) priority: i64,
    #[prost(uint64, tag = 1003)]
    pub(super) request_snapshot: u64,
}

/// The last fields of raft-rs' message. Before 0.7, it had the priority in field 14.
#[derive(prost::Message)]
pub(super) struct RaftRsFields {
    #[prost(uint64, required, tag = 13)]
    pub(super) request_snapshot: u64,
    #[prost(int64, tag = 14)]
    pub(super) earlier_priority: i64,
    #[prost(uint64, required, tag = 15)]
    pub(super) commit_term: u64,
    #[prost(int64, optional, tag = 16)]
    pub(super) priority: Option<i64>,
    #[prost(uint64, tag = 1004)]
    pub(super) vote: u64,
}

/// etcd skips the context.
#[derive(prost::Message)]
pub(super) struct Entry {
    #[prost(uint64, required, tag = 1)]
    pub(super) kind: u64,
    #[prost(uint64, required, tag = 2)]
    pub(super) term: u64,
    #[prost(uint64, required, tag = 3)]
    pub(super) index: u64,
    #[prost(bytes = "bytes", tag = 4)]
    pub(super) data: Bytes,
    #[prost(bytes = "bytes", tag = 6)]
    pub(super) context: Bytes,
}

#[derive(prost::Message)]
pub(super) struct HardState {
    #[prost(uint64, required, tag = 1)]
    pub(super) term: u64,
    #[prost(uint64, required, tag = 2)]
    pub(super) vote: u64,
    #[prost(uint64, required, tag = 3)]
    pub(super) commit: u64,
}

#[derive(prost::Message)]
pub(super) struct Snapshot {
    #[prost(bytes = "bytes", tag = 1)]
    pub(super) data: Bytes,
    #[prost(message, required, tag = 2)]
    pub(super) metadata: SnapshotMetadata,
}

#[derive(prost::Message)]
pub(super) struct SnapshotMetadata {
    #[prost(message, required, tag = 1)]
    pub(super) conf_state: ConfState,
    #[prost(uint64, required, tag = 2)]
    pub(super) index: u64,
    #[prost(uint64, required, tag = 3)]
    pub(super) term: u64,
}

#[derive(prost::Message)]
pub(super) struct ConfState {
    #[prost(uint64, repeated, packed = "false", tag = 1)]
    pub(super) voters: Vec<u64>,
    #[prost(uint64, repeated, packed = "false", tag = 2)]
    pub(super) learners: Vec<u64>,
    #[prost(uint64, repeated, packed = "false", tag = 3)]
    pub(super) voters_outgoing: Vec<u64>,
    #[prost(uint64, repeated, packed = "false", tag = 4)]
    pub(super) learners_next: Vec<u64>,
    #[prost(bool, required, tag = 5)]
    pub(super) auto_leave: bool,
}

#[derive(prost::Message)]
pub(super) struct ConfChange {
    #[prost(uint64, required, tag = 1)]
    pub(super) id: u64,
    #[prost(uint64, required, tag = 2)]
    pub(super) kind: u64,
    #[prost(uint64, required, tag = 3)]
    pub(super) node_id: u64,
    #[prost(bytes = "vec", tag = 4)]
    pub(super) context: Vec<u8>,
}

#[derive(prost::Message)]
pub(super) struct ConfChangeV2 {
    #[prost(uint64, required, tag = 1)]
    pub(super) transition: u64,
    #[prost(message, repeated, tag = 2)]
    pub(super) changes: Vec<ConfChangeSingle>,
    #[prost(bytes = "vec", tag = 3)]
    pub(super) context: Vec<u8>,
}

#[derive(prost::Message)]
pub(super) struct ConfChangeSingle {
    #[prost(uint64, required, tag = 1)]
    pub(super) kind: u64,
    #[prost(uint64, required, tag = 2)]
    pub(super) node_id: u64,
}
