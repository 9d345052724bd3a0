//! Requests and answers, with the names and fields that etcd's own have (`rpc.proto`, `kv.proto`).

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

#[cfg(feature = "serde")]
use super::json;
use crate::hash::pinned;

/// A message: every field has its default, and may be left out as JSON. What is read has the names of protocol buffers or those that these give
/// to JSON, which are said here behind `as`.
macro_rules! messages {
    ($($(#[$doc:meta])+ pub struct $name:ident {
        $($(#[$field_doc:meta])+ pub $field:ident: $type:ty $(= $rename:literal)? $(as $json_name:literal)?,)*
    })+) => {$(
        $(#[$doc])+
        #[pinned]
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Deserialize), serde(default))]
        pub struct $name {
            $(
                $(#[$field_doc])+
                #[cfg_attr(feature = "serde", serde(deserialize_with = "json::deserialize"))]
                $(#[cfg_attr(feature = "serde", serde(rename = $rename))])?
                $(#[cfg_attr(feature = "serde", serde(alias = $json_name))])?
                pub $field: $type,
            )*
        }

        /// What is as it is by default is left out where people read it.
        #[cfg(feature = "serde")]
        impl serde::Serialize for $name {
            #[allow(unused_mut, unused_variables, reason = "a message may have no fields")]
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                use serde::ser::SerializeStruct;

                let readable = serializer.is_human_readable();
                let count = 0 $(+ usize::from(!(readable && json::is_default(&self.$field))))*;
                let mut fields = serializer.serialize_struct(stringify!($name), count)?;
                $(
                    let name = [$($rename,)? stringify!($field)][0];
                    match readable && json::is_default(&self.$field) {
                        true => fields.skip_field(name)?,
                        false => fields.serialize_field(name, &json::Wrapped(&self.$field))?,
                    }
                )*
                fields.end()
            }
        }

        #[cfg(feature = "serde")]
        json::plain_fields!($name);
    )+};
}

/// An enum whose words are those of the protocol.
macro_rules! words {
    ($($(#[$doc:meta])+ pub enum $name:ident {
        $($(#[$word_doc:meta])+ $word:ident = $text:literal,)+
    })+) => {$(
        $(#[$doc])+
        #[pinned]
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
        pub enum $name {
            #[default]
            $($(#[$word_doc])+ $word,)+
        }

        impl $name {
            /// Its name in the protocol.
            pub fn as_str(self) -> &'static str {
                match self { $(Self::$word => $text,)+ }
            }
        }

        #[cfg(feature = "serde")]
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(self.as_str())
            }
        }

        #[cfg(feature = "serde")]
        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                json::word(deserializer, &[$(($text, Self::$word),)+])
            }
        }

        #[cfg(feature = "serde")]
        json::plain_fields!($name);
    )+};
}

messages! {
    /// A key as it was at one revision.
    pub struct KeyValue {
        /// The key.
        pub key: Arc<[u8]>,
        /// The revision in which it was created last. 0 in the event of its deletion.
        pub create_revision: i64 as "createRevision",
        /// The revision in which it was changed last.
        pub mod_revision: i64 as "modRevision",
        /// How often it was put since it was created. 0 in the event of its deletion.
        pub version: i64,
        /// Its value.
        pub value: Arc<[u8]>,
        /// The lease that it lives by; 0 for none.
        pub lease: i64,
    }

    /// Which keys, and what of them.
    pub struct RangeRequest {
        /// The key, or the first of a range.
        pub key: Vec<u8>,
        /// The key behind the last one. Empty for a single key; one zero byte for all keys from `key` on.
        pub range_end: Vec<u8> as "rangeEnd",
        /// The most keys that are wanted. 0 or less for all.
        pub limit: i64,
        /// The revision that is asked about. 0 or less for the present one.
        pub revision: i64,
        /// How the answer is sorted.
        pub sort_order: SortOrder as "sortOrder",
        /// By what it is sorted.
        pub sort_target: SortTarget as "sortTarget",
        /// Whether any member may answer from what it has. It is no matter to a store.
        pub serializable: bool,
        /// Leave values out.
        pub keys_only: bool as "keysOnly",
        /// Only say how many there are.
        pub count_only: bool as "countOnly",
        /// Leave out what was changed before that revision. 0 for no bound, as in the next three.
        pub min_mod_revision: i64 as "minModRevision",
        /// Leave out what was changed after it.
        pub max_mod_revision: i64 as "maxModRevision",
        /// Leave out what was created before it.
        pub min_create_revision: i64 as "minCreateRevision",
        /// Leave out what was created after it.
        pub max_create_revision: i64 as "maxCreateRevision",
    }

    /// What there is.
    pub struct RangeResponse {
        /// The store's revision, not the one that was asked about.
        pub header: ResponseHeader,
        /// The keys.
        pub kvs: Vec<KeyValue>,
        /// Whether there are more than the limit.
        pub more: bool,
        /// How many keys are in the range, whatever filters and limit leave out.
        pub count: i64,
    }

    /// A key to be written.
    pub struct PutRequest {
        /// The key. It must not be empty.
        pub key: Vec<u8>,
        /// Its new value.
        pub value: Vec<u8>,
        /// The lease that it lives by from now on; 0 for none.
        pub lease: i64,
        /// Answer with what it was before.
        pub prev_kv: bool as "prevKv",
        /// Keep the value that it has.
        pub ignore_value: bool as "ignoreValue",
        /// Keep the lease that it has.
        pub ignore_lease: bool as "ignoreLease",
    }

    /// A key was written.
    pub struct PutResponse {
        /// The revision in which it was.
        pub header: ResponseHeader,
        /// What it was before, if that was asked for and it was there.
        pub prev_kv: Option<KeyValue> as "prevKv",
    }

    /// Keys to be deleted.
    pub struct DeleteRangeRequest {
        /// The key, or the first of a range.
        pub key: Vec<u8>,
        /// As in [`RangeRequest::range_end`].
        pub range_end: Vec<u8> as "rangeEnd",
        /// Answer with what they were before.
        pub prev_kv: bool as "prevKv",
    }

    /// Keys were deleted.
    pub struct DeleteRangeResponse {
        /// The revision in which they were; the present one if there were none.
        pub header: ResponseHeader,
        /// How many there were.
        pub deleted: i64,
        /// What they were before, if that was asked for.
        pub prev_kvs: Vec<KeyValue> as "prevKvs",
    }

    /// A condition of a transaction. Of the operands only that of the target counts.
    pub struct Compare {
        /// The key, or the first of a range.
        pub key: Vec<u8>,
        /// What is compared.
        pub target: CompareTarget,
        /// How it is compared.
        pub result: CompareResult,
        /// What the version is compared with.
        pub version: i64,
        /// What the revision of its creation is compared with.
        pub create_revision: i64 as "createRevision",
        /// What the revision of its last change is compared with.
        pub mod_revision: i64 as "modRevision",
        /// What the value is compared with.
        pub value: Vec<u8>,
        /// What the lease is compared with.
        pub lease: i64,
        /// As in [`RangeRequest::range_end`]. All keys of a range must fulfil it.
        pub range_end: Vec<u8> as "rangeEnd",
    }

    /// Several requests as one: those of `success` if all conditions hold, else those of `failure`.
    pub struct TxnRequest {
        /// The conditions.
        pub compare: Vec<Compare>,
        /// What is done if all of them hold.
        pub success: Vec<RequestOp>,
        /// What is done otherwise.
        pub failure: Vec<RequestOp>,
    }

    /// What a transaction did.
    pub struct TxnResponse {
        /// The revision behind it.
        pub header: ResponseHeader,
        /// Whether the conditions held.
        pub succeeded: bool,
        /// The answers to the requests that were carried out.
        pub responses: Vec<ResponseOp>,
    }

    /// History to be forgotten.
    pub struct CompactionRequest {
        /// What was superseded before that revision goes.
        pub revision: i64,
        /// Answer only when it has gone.
        pub physical: bool,
    }

    /// History is forgotten.
    pub struct CompactionResponse {
        /// The present revision.
        pub header: ResponseHeader,
    }

    /// A question for the hash of all that is stored.
    pub struct HashKvRequest {
        /// Up to which revision. 0 for the present one.
        pub revision: i64,
    }

    /// A hash by which members can be compared: those that have forgotten the same have the same.
    pub struct HashKvResponse {
        /// The present revision.
        pub header: ResponseHeader,
        /// CRC-32C over the bytes that etcd stores.
        pub hash: u32,
        /// Up to where history is forgotten.
        pub compact_revision: i64 as "compactRevision",
    }

    /// A lease to be granted.
    pub struct LeaseGrantRequest {
        /// How long it lasts without being kept alive, in seconds.
        pub ttl: i64 = "TTL",
        /// Its number. 0 to have one chosen.
        pub id: i64 = "ID",
    }

    /// A lease was granted.
    pub struct LeaseGrantResponse {
        /// The present revision.
        pub header: ResponseHeader,
        /// Its number.
        pub id: i64 = "ID",
        /// How long it really lasts, in seconds.
        pub ttl: i64 = "TTL",
    }

    /// A lease to be ended, with the keys that live by it.
    pub struct LeaseRevokeRequest {
        /// Which.
        pub id: i64 = "ID",
    }

    /// A lease was ended.
    pub struct LeaseRevokeResponse {
        /// The revision in which its keys were deleted; the present one if it had none.
        pub header: ResponseHeader,
    }

    /// A lease to be kept alive.
    pub struct LeaseKeepAliveRequest {
        /// Which.
        pub id: i64 = "ID",
    }

    /// A lease that was kept alive.
    pub struct LeaseKeepAliveResponse {
        /// The present revision.
        pub header: ResponseHeader,
        /// Which.
        pub id: i64 = "ID",
        /// How long it lasts from now on, in seconds. 0 if there is no such lease any more.
        pub ttl: i64 = "TTL",
    }

    /// A question about a lease.
    pub struct LeaseTimeToLiveRequest {
        /// Which.
        pub id: i64 = "ID",
        /// Whether its keys are wanted.
        pub keys: bool,
    }

    /// How a lease stands.
    pub struct LeaseTimeToLiveResponse {
        /// The present revision.
        pub header: ResponseHeader,
        /// Which.
        pub id: i64 = "ID",
        /// How many seconds are left. -1 if there is no such lease.
        pub ttl: i64 = "TTL",
        /// How many it was granted.
        pub granted_ttl: i64 = "grantedTTL",
        /// The keys that live by it, in order, if they were asked for.
        pub keys: Vec<Vec<u8>>,
    }

    /// A question for all leases.
    pub struct LeaseLeasesRequest {}

    /// A lease in a list.
    pub struct LeaseStatus {
        /// Which.
        pub id: i64 = "ID",
    }

    /// All leases.
    pub struct LeaseLeasesResponse {
        /// The present revision.
        pub header: ResponseHeader,
        /// In the order of their numbers.
        pub leases: Vec<LeaseStatus>,
    }

    /// A watch to be made.
    pub struct WatchCreateRequest {
        /// The key, or the first of a range.
        pub key: Vec<u8>,
        /// As in [`RangeRequest::range_end`].
        pub range_end: Vec<u8> as "rangeEnd",
        /// The first revision whose changes are wanted. 0 for those to come.
        pub start_revision: i64 as "startRevision",
        /// Whether to say now and then how far it is, though nothing changes.
        pub progress_notify: bool as "progressNotify",
        /// What is left out.
        pub filters: Vec<WatchFilter>,
        /// Tell what the keys were before.
        pub prev_kv: bool as "prevKv",
        /// Its number on the stream. 0 to have one chosen.
        pub watch_id: i64 as "watchId",
        /// Whether an answer that is too long may be cut in parts.
        pub fragment: bool,
    }

    /// News of a watch.
    pub struct WatchResponse {
        /// With events or none: all up to that revision were told, if it is not 0 and there are no events.
        pub header: ResponseHeader,
        /// Which watch; -1 for all of the stream.
        pub watch_id: i64 as "watchId",
        /// The watch was made.
        pub created: bool,
        /// The watch has ended.
        pub canceled: bool,
        /// Not 0 if the watch ended because what it wanted is forgotten: up to there.
        pub compact_revision: i64 as "compactRevision",
        /// Why it ended, in words.
        pub cancel_reason: String as "cancelReason",
        /// Whether the rest of these events comes with the next answer.
        pub fragment: bool,
        /// What changed, in order.
        pub events: Vec<Event>,
    }

    /// The key by which somebody leads, as etcd's election service names it.
    pub struct LeaderKey {
        /// The election.
        pub name: Vec<u8>,
        /// The key.
        pub key: Vec<u8>,
        /// The revision in which it was made: the fencing token.
        pub rev: i64,
        /// The lease that it lives by.
        pub lease: i64,
    }

    /// A change.
    pub struct Event {
        /// Of which kind.
        pub kind: EventType = "type",
        /// The key as it is now; of a deleted one only its name and the revision.
        pub kv: KeyValue,
        /// What it was before, if that was asked for and is known.
        pub prev_kv: Option<KeyValue> as "prevKv",
    }
}

words! {
    /// How a range is sorted.
    pub enum SortOrder {
        /// As the target says: ascending, if it is not the key.
        None = "NONE",
        /// The least first.
        Ascend = "ASCEND",
        /// The greatest first.
        Descend = "DESCEND",
        /// None of these. 3.4 takes it for `None`; later versions refuse it.
        Unrecognized = "UNRECOGNIZED",
    }

    /// By what a range is sorted. Ties are in the order of keys.
    pub enum SortTarget {
        /// The key.
        Key = "KEY",
        /// The version.
        Version = "VERSION",
        /// The revision of its creation.
        Create = "CREATE",
        /// The revision of its last change.
        Mod = "MOD",
        /// The value.
        Value = "VALUE",
        /// None of these, which is refused.
        Unrecognized = "UNRECOGNIZED",
    }

    /// How a condition compares.
    pub enum CompareResult {
        /// `=`
        Equal = "EQUAL",
        /// `>`
        Greater = "GREATER",
        /// `<`
        Less = "LESS",
        /// `!=`
        NotEqual = "NOT_EQUAL",
    }

    /// What a condition compares.
    pub enum CompareTarget {
        /// The version. 0 for a key that is not there, as of all that follow but the value.
        Version = "VERSION",
        /// The revision of its creation.
        Create = "CREATE",
        /// The revision of its last change.
        Mod = "MOD",
        /// The value. Of a key that is not there nothing holds.
        Value = "VALUE",
        /// The lease.
        Lease = "LEASE",
    }

    /// What a watch leaves out.
    pub enum WatchFilter {
        /// What was put.
        NoPut = "NOPUT",
        /// What was deleted.
        NoDelete = "NODELETE",
    }

    /// The kind of a change.
    pub enum EventType {
        /// The key was put.
        Put = "PUT",
        /// It was deleted, or its lease ended.
        Delete = "DELETE",
    }
}

/// What every answer says of the store that gave it.
#[pinned]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(from = "fields::ResponseHeader", into = "fields::ResponseHeader")
)]
pub struct ResponseHeader {
    /// Which cluster it belongs to.
    pub cluster_id: u64,
    /// Which member it is.
    pub member_id: u64,
    /// Its revision.
    pub revision: i64,
    /// The term of the Raft group that it applies to.
    pub raft_term: u64,
}

/// A request of a transaction.
#[pinned]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(try_from = "fields::RequestOp", into = "fields::RequestOp"))]
pub enum RequestOp {
    /// Read.
    Range(RangeRequest),
    /// Write.
    Put(PutRequest),
    /// Delete.
    DeleteRange(DeleteRangeRequest),
    /// A transaction within. Its conditions see what the outer one found, not what it does.
    Txn(TxnRequest),
    /// Nothing at all, which is refused.
    #[default]
    Nothing,
}

/// What a request of a transaction did.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(from = "fields::ResponseOp", into = "fields::ResponseOp"))]
pub enum ResponseOp {
    /// What was read.
    Range(RangeResponse),
    /// What was written.
    Put(PutResponse),
    /// What was deleted.
    DeleteRange(DeleteRangeResponse),
    /// What the transaction within did.
    Txn(TxnResponse),
}

/// These as the protocol has them: messages, of which one field is there in the last two.
#[cfg(feature = "serde")]
mod fields {
    use super::*;

    messages! {
        /// What [`super::ResponseHeader`] is.
        pub struct ResponseHeader {
            /// As there.
            pub cluster_id: u64 as "clusterId",
            /// As there.
            pub member_id: u64 as "memberId",
            /// As there.
            pub revision: i64,
            /// As there.
            pub raft_term: u64 as "raftTerm",
        }

        /// What [`super::RequestOp`] is.
        pub struct RequestOp {
            /// As there.
            pub request_range: Option<RangeRequest> as "requestRange",
            /// As there.
            pub request_put: Option<PutRequest> as "requestPut",
            /// As there.
            pub request_delete_range: Option<DeleteRangeRequest> as "requestDeleteRange",
            /// As there.
            pub request_txn: Option<TxnRequest> as "requestTxn",
        }

        /// What [`super::ResponseOp`] is.
        pub struct ResponseOp {
            /// As there.
            pub response_range: Option<RangeResponse> as "responseRange",
            /// As there.
            pub response_put: Option<PutResponse> as "responsePut",
            /// As there.
            pub response_delete_range: Option<DeleteRangeResponse> as "responseDeleteRange",
            /// As there.
            pub response_txn: Option<TxnResponse> as "responseTxn",
        }
    }

    impl From<super::ResponseHeader> for ResponseHeader {
        fn from(header: super::ResponseHeader) -> Self {
            Self {
                cluster_id: header.cluster_id,
                member_id: header.member_id,
                revision: header.revision,
                raft_term: header.raft_term,
            }
        }
    }

    impl From<ResponseHeader> for super::ResponseHeader {
        fn from(header: ResponseHeader) -> Self {
            Self {
                cluster_id: header.cluster_id,
                member_id: header.member_id,
                revision: header.revision,
                raft_term: header.raft_term,
            }
        }
    }

    impl From<super::RequestOp> for RequestOp {
        fn from(op: super::RequestOp) -> Self {
            let mut fields = Self::default();
            match op {
                super::RequestOp::Range(request) => fields.request_range = Some(request),
                super::RequestOp::Put(request) => fields.request_put = Some(request),
                super::RequestOp::DeleteRange(request) => fields.request_delete_range = Some(request),
                super::RequestOp::Txn(request) => fields.request_txn = Some(request),
                super::RequestOp::Nothing => {}
            }
            fields
        }
    }

    impl TryFrom<RequestOp> for super::RequestOp {
        type Error = &'static str;

        fn try_from(fields: RequestOp) -> Result<Self, Self::Error> {
            let range = fields.request_range.map(Self::Range);
            let put = fields.request_put.map(Self::Put);
            let delete = fields.request_delete_range.map(Self::DeleteRange);
            let txn = fields.request_txn.map(Self::Txn);
            let mut there = [range, put, delete, txn].into_iter().flatten();
            match (there.next(), there.next()) {
                (_, Some(_)) => Err("expected one request, found several in one"),
                (one, None) => Ok(one.unwrap_or_default()),
            }
        }
    }

    impl From<super::ResponseOp> for ResponseOp {
        fn from(op: super::ResponseOp) -> Self {
            let mut fields = Self::default();
            match op {
                super::ResponseOp::Range(response) => fields.response_range = Some(response),
                super::ResponseOp::Put(response) => fields.response_put = Some(response),
                super::ResponseOp::DeleteRange(response) => fields.response_delete_range = Some(response),
                super::ResponseOp::Txn(response) => fields.response_txn = Some(response),
            }
            fields
        }
    }

    impl From<ResponseOp> for super::ResponseOp {
        fn from(fields: ResponseOp) -> Self {
            let put = fields.response_put.map(Self::Put);
            let delete = fields.response_delete_range.map(Self::DeleteRange);
            let txn = fields.response_txn.map(Self::Txn);
            let range = || Self::Range(fields.response_range.unwrap_or_default());
            put.or(delete).or(txn).unwrap_or_else(range)
        }
    }
}

// A header is there even if it says nothing, as within transactions.
#[cfg(feature = "serde")]
json::present_fields!(ResponseHeader, RequestOp, ResponseOp);
