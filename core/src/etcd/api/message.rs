//! Requests and responses, with etcd's names and fields (`rpc.proto`, `kv.proto`).

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

#[cfg(feature = "serde")]
use super::json;

/// Defines messages. Every field has a default, and may be omitted in JSON. Deserialization accepts both the protobuf
/// field name and its JSON name, which is given after `as`.
macro_rules! messages {
    ($($(#[$doc:meta])+ pub struct $name:ident {
        $($(#[$field_doc:meta])+ pub $field:ident: $type:ty $(= $rename:literal)? $(as $json_name:literal)?,)*
    })+) => {$(
        $(#[$doc])+
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        #[cfg_attr(feature = "serde", derive(serde::Deserialize), serde(default))]
        pub struct $name {
            $(
                $(#[$field_doc])+
                $(#[cfg_attr(feature = "serde", serde(rename = $rename))])?
                $(#[cfg_attr(feature = "serde", serde(alias = $json_name))])?
                #[cfg_attr(feature = "serde", serde(deserialize_with = "json::nullable"))]
                pub $field: $type,
            )*
        }

        /// Human-readable formats omit fields that have their default value.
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

/// Defines enums whose variants serialize to the protocol's names.
macro_rules! enums {
    ($($(#[$doc:meta])+ pub enum $name:ident {
        $($(#[$variant_doc:meta])+ $variant:ident = $text:literal,)+
    })+) => {$(
        $(#[$doc])+
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
        pub enum $name {
            #[default]
            $($(#[$variant_doc])+ $variant,)+
        }

        impl $name {
            /// Returns the value's name in etcd's protocol.
            pub fn as_str(self) -> &'static str {
                match self { $(Self::$variant => $text,)+ }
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
                json::variant(deserializer, &[$(($text, Self::$variant),)+])
            }
        }

        #[cfg(feature = "serde")]
        json::plain_fields!($name);
    )+};
}

messages! {
    /// A key with its value and metadata at one revision.
    pub struct KeyValue {
        /// The key.
        pub key: Arc<[u8]>,
        /// The revision in which the key was last created. 0 in a delete event.
        pub create_revision: i64 as "createRevision",
        /// The revision in which the key was last modified.
        pub mod_revision: i64 as "modRevision",
        /// The number of puts since the key was created. 0 in a delete event.
        pub version: i64,
        /// The value.
        pub value: Arc<[u8]>,
        /// The ID of the lease attached to the key; 0 for none.
        pub lease: i64,
    }

    /// A request to read a key or a range of keys.
    pub struct RangeRequest {
        /// The key, or the start of the range.
        pub key: Vec<u8>,
        /// The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on.
        pub range_end: Vec<u8> as "rangeEnd",
        /// The maximum number of keys to return. 0 or less for no limit.
        pub limit: i64,
        /// The revision to read at. 0 or less for the current revision.
        pub revision: i64,
        /// The order of the returned keys.
        pub sort_order: SortOrder as "sortOrder",
        /// The field to sort by.
        pub sort_target: SortTarget as "sortTarget",
        /// Whether any member may respond from its local state, which may be stale. A store ignores this field.
        pub serializable: bool,
        /// Whether to omit the values.
        pub keys_only: bool as "keysOnly",
        /// Whether to return only the number of keys.
        pub count_only: bool as "countOnly",
        /// The lowest mod revision to return. 0 for no bound.
        pub min_mod_revision: i64 as "minModRevision",
        /// The highest mod revision to return. 0 for no bound.
        pub max_mod_revision: i64 as "maxModRevision",
        /// The lowest create revision to return. 0 for no bound.
        pub min_create_revision: i64 as "minCreateRevision",
        /// The highest create revision to return. 0 for no bound.
        pub max_create_revision: i64 as "maxCreateRevision",
    }

    /// The response to a range request.
    pub struct RangeResponse {
        /// The header. It has the store's current revision, not the requested one.
        pub header: ResponseHeader,
        /// The matching keys with their values.
        pub kvs: Vec<KeyValue>,
        /// Whether the limit cut off further keys.
        pub more: bool,
        /// The number of keys in the range, regardless of filters and limit.
        pub count: i64,
    }

    /// A request to write a key.
    pub struct PutRequest {
        /// The key. It must not be empty.
        pub key: Vec<u8>,
        /// The new value.
        pub value: Vec<u8>,
        /// The ID of the lease to attach to the key; 0 for none.
        pub lease: i64,
        /// Whether to return the previous key-value pair.
        pub prev_kv: bool as "prevKv",
        /// Whether to keep the key's current value.
        pub ignore_value: bool as "ignoreValue",
        /// Whether to keep the key's current lease.
        pub ignore_lease: bool as "ignoreLease",
    }

    /// The response to a put request.
    pub struct PutResponse {
        /// The header, with the revision of the write.
        pub header: ResponseHeader,
        /// The previous key-value pair, if it was requested and the key existed.
        pub prev_kv: Option<KeyValue> as "prevKv",
    }

    /// A request to delete a key or a range of keys.
    pub struct DeleteRangeRequest {
        /// The key, or the start of the range.
        pub key: Vec<u8>,
        /// The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on.
        pub range_end: Vec<u8> as "rangeEnd",
        /// Whether to return the deleted key-value pairs.
        pub prev_kv: bool as "prevKv",
    }

    /// The response to a delete request.
    pub struct DeleteRangeResponse {
        /// The header, with the revision of the deletion, or the current revision if no key was deleted.
        pub header: ResponseHeader,
        /// The number of keys deleted.
        pub deleted: i64,
        /// The deleted key-value pairs, if they were requested.
        pub prev_kvs: Vec<KeyValue> as "prevKvs",
    }

    /// A comparison in a transaction. Only the operand that matches `target` is used.
    pub struct Compare {
        /// The key, or the start of the range.
        pub key: Vec<u8>,
        /// The field of the key to compare.
        pub target: CompareTarget,
        /// The comparison operator.
        pub result: CompareResult,
        /// The operand for comparing the key's version.
        pub version: i64,
        /// The operand for comparing the key's create revision.
        pub create_revision: i64 as "createRevision",
        /// The operand for comparing the key's mod revision.
        pub mod_revision: i64 as "modRevision",
        /// The operand for comparing the key's value.
        pub value: Vec<u8>,
        /// The operand for comparing the key's lease ID.
        pub lease: i64,
        /// The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on. The
        /// comparison must hold for every key in the range.
        pub range_end: Vec<u8> as "rangeEnd",
    }

    /// A transaction: atomically runs `success` if all comparisons hold, and `failure` otherwise.
    pub struct TxnRequest {
        /// The comparisons that select the branch.
        pub compare: Vec<Compare>,
        /// The operations to run if all comparisons hold.
        pub success: Vec<RequestOp>,
        /// The operations to run if any comparison fails.
        pub failure: Vec<RequestOp>,
    }

    /// The response to a transaction.
    pub struct TxnResponse {
        /// The header, with the revision after the transaction.
        pub header: ResponseHeader,
        /// Whether all comparisons held.
        pub succeeded: bool,
        /// The responses to the operations that ran, in order.
        pub responses: Vec<ResponseOp>,
    }

    /// A request to compact the history.
    pub struct CompactionRequest {
        /// The revision to compact to. Earlier revisions can no longer be read.
        pub revision: i64,
        /// Whether to respond only after the compacted data has been removed.
        pub physical: bool,
    }

    /// The response to a compaction request.
    pub struct CompactionResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
    }

    /// A request for the hash of the stored keys and their history.
    pub struct HashKvRequest {
        /// The last revision to include. 0 for the current revision.
        pub revision: i64,
    }

    /// The response to a hash request. Consistent members with the same compacted revision return the same hash.
    pub struct HashKvResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
        /// CRC-32C over the bytes that etcd stores.
        pub hash: u32,
        /// The revision of the last compaction.
        pub compact_revision: i64 as "compactRevision",
    }

    /// A request to create a lease.
    pub struct LeaseGrantRequest {
        /// The time to live (TTL) in seconds: how long the lease lasts without a keep-alive.
        pub ttl: i64 = "TTL",
        /// The lease ID. 0 lets the server choose one.
        pub id: i64 = "ID",
    }

    /// The response to a lease grant request.
    pub struct LeaseGrantResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
        /// The lease ID.
        pub id: i64 = "ID",
        /// The granted TTL in seconds, which may be longer than requested.
        pub ttl: i64 = "TTL",
    }

    /// A request to revoke a lease and delete its attached keys.
    pub struct LeaseRevokeRequest {
        /// The lease ID.
        pub id: i64 = "ID",
    }

    /// The response to a lease revoke request.
    pub struct LeaseRevokeResponse {
        /// The header, with the revision in which the lease's keys were deleted, or the current revision if it had
        /// none.
        pub header: ResponseHeader,
    }

    /// A request to renew a lease.
    pub struct LeaseKeepAliveRequest {
        /// The lease ID.
        pub id: i64 = "ID",
    }

    /// The response to a lease keep-alive request.
    pub struct LeaseKeepAliveResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
        /// The lease ID.
        pub id: i64 = "ID",
        /// The new TTL in seconds. 0 if the lease no longer exists.
        pub ttl: i64 = "TTL",
    }

    /// A request for a lease's remaining TTL.
    pub struct LeaseTimeToLiveRequest {
        /// The lease ID.
        pub id: i64 = "ID",
        /// Whether to return the attached keys.
        pub keys: bool,
    }

    /// The response to a lease time-to-live request.
    pub struct LeaseTimeToLiveResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
        /// The lease ID.
        pub id: i64 = "ID",
        /// The remaining TTL in seconds. -1 if the lease does not exist.
        pub ttl: i64 = "TTL",
        /// The TTL in seconds that the lease was granted.
        pub granted_ttl: i64 = "grantedTTL",
        /// The attached keys in sorted order, if they were requested.
        pub keys: Vec<Vec<u8>>,
    }

    /// A request to list all leases.
    pub struct LeaseLeasesRequest {}

    /// An entry in the list of leases.
    pub struct LeaseStatus {
        /// The lease ID.
        pub id: i64 = "ID",
    }

    /// The response to a request to list all leases.
    pub struct LeaseLeasesResponse {
        /// The header, with the current revision.
        pub header: ResponseHeader,
        /// The leases, sorted by ID.
        pub leases: Vec<LeaseStatus>,
    }

    /// A request to create a watch.
    pub struct WatchCreateRequest {
        /// The key, or the start of the range.
        pub key: Vec<u8>,
        /// The exclusive end of the range. Empty for a single key; one zero byte for all keys from `key` on.
        pub range_end: Vec<u8> as "rangeEnd",
        /// The first revision to report events for. 0 for future events only.
        pub start_revision: i64 as "startRevision",
        /// Whether to send periodic progress notifications while there are no events.
        pub progress_notify: bool as "progressNotify",
        /// The kinds of events to omit.
        pub filters: Vec<WatchFilter>,
        /// Whether events include the previous key-value pair.
        pub prev_kv: bool as "prevKv",
        /// The watch ID, unique within the stream. 0 lets the server choose one.
        pub watch_id: i64 as "watchId",
        /// Whether a large response may be split into fragments.
        pub fragment: bool,
    }

    /// A message on a watch stream: events, a progress notification, or the creation or cancellation of a watch.
    pub struct WatchResponse {
        /// The header. In a progress notification, which has no events, a nonzero revision means that all events up to
        /// it have been sent.
        pub header: ResponseHeader,
        /// The watch ID; -1 for all watches of the stream.
        pub watch_id: i64 as "watchId",
        /// Whether this is the response to a request to create the watch.
        pub created: bool,
        /// Whether the watch was canceled. No more events follow for it.
        pub canceled: bool,
        /// The compacted revision, if the watch was canceled because its next revision has been compacted; otherwise 0.
        pub compact_revision: i64 as "compactRevision",
        /// The reason for the cancellation, as text.
        pub cancel_reason: String as "cancelReason",
        /// Whether this is a fragment whose events continue in the next response.
        pub fragment: bool,
        /// The events, in order.
        pub events: Vec<Event>,
    }

    /// The key that identifies the leader of an election, as in etcd's election service.
    pub struct LeaderKey {
        /// The name of the election.
        pub name: Vec<u8>,
        /// The key that represents the leader in the store.
        pub key: Vec<u8>,
        /// The key's create revision, which serves as the fencing token.
        pub rev: i64,
        /// The ID of the lease attached to the key.
        pub lease: i64,
    }

    /// A change to a key, as reported by a watch.
    pub struct Event {
        /// Whether the key was put or deleted.
        pub kind: EventType = "type",
        /// The key-value pair after the change. For a deletion, only the key and the mod revision are set.
        pub kv: KeyValue,
        /// The previous key-value pair, if it was requested and has not been compacted.
        pub prev_kv: Option<KeyValue> as "prevKv",
    }
}

enums! {
    /// The sort order of a range request.
    pub enum SortOrder {
        /// No explicit order, which sorts ascending by the sort target.
        None = "NONE",
        /// Lowest first.
        Ascend = "ASCEND",
        /// Highest first.
        Descend = "DESCEND",
        /// An unknown value. etcd 3.4 and 3.5 leave the keys unsorted; later versions reject it.
        Unrecognized = "UNRECOGNIZED",
    }

    /// The field that a range request sorts by. Ties are in key order.
    pub enum SortTarget {
        /// The key.
        Key = "KEY",
        /// The key's version.
        Version = "VERSION",
        /// The revision in which the key was created.
        Create = "CREATE",
        /// The revision in which the key was last modified.
        Mod = "MOD",
        /// The value.
        Value = "VALUE",
        /// An unknown value, which is rejected.
        Unrecognized = "UNRECOGNIZED",
    }

    /// The operator of a comparison in a transaction.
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

    /// The field that a comparison in a transaction tests.
    pub enum CompareTarget {
        /// The key's version; 0 if the key does not exist.
        Version = "VERSION",
        /// The revision in which the key was created; 0 if it does not exist.
        Create = "CREATE",
        /// The revision in which the key was last modified; 0 if it does not exist.
        Mod = "MOD",
        /// The key's value. The comparison always fails if the key does not exist.
        Value = "VALUE",
        /// The key's lease ID; 0 if the key has no lease or does not exist.
        Lease = "LEASE",
    }

    /// A kind of event that a watch omits.
    pub enum WatchFilter {
        /// Omit put events.
        NoPut = "NOPUT",
        /// Omit delete events.
        NoDelete = "NODELETE",
    }

    /// The kind of a watch event.
    pub enum EventType {
        /// The key was created or updated.
        Put = "PUT",
        /// The key was deleted, by a request or because its lease expired or was revoked.
        Delete = "DELETE",
    }
}

/// The header of every response. It identifies the responding member and its revision.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(from = "fields::ResponseHeader", into = "fields::ResponseHeader")
)]
pub struct ResponseHeader {
    /// The cluster ID.
    pub cluster_id: u64,
    /// The ID of the responding member.
    pub member_id: u64,
    /// The store's revision.
    pub revision: i64,
    /// The member's Raft term.
    pub raft_term: u64,
}

/// An operation in a transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(try_from = "fields::RequestOp", into = "fields::RequestOp"))]
pub enum RequestOp {
    /// A read of a key or a range.
    Range(RangeRequest),
    /// A write of a key.
    Put(PutRequest),
    /// A deletion of a key or a range.
    DeleteRange(DeleteRangeRequest),
    /// A nested transaction. Its comparisons see the state before the outer transaction's writes.
    Txn(TxnRequest),
    /// An empty operation, which is rejected.
    #[default]
    Nothing,
}

/// The response to an operation in a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(from = "fields::ResponseOp", into = "fields::ResponseOp"))]
pub enum ResponseOp {
    /// The response to a read.
    Range(RangeResponse),
    /// The response to a put.
    Put(PutResponse),
    /// The response to a deletion.
    DeleteRange(DeleteRangeResponse),
    /// The response to a nested transaction.
    Txn(TxnResponse),
}

/// The wire forms of the three types above. `RequestOp` and `ResponseOp` are protobuf `oneof`s: one field is set.
#[cfg(feature = "serde")]
mod fields {
    use super::*;

    messages! {
        /// The wire form of [`super::ResponseHeader`].
        pub struct ResponseHeader {
            /// The cluster ID.
            pub cluster_id: u64 as "clusterId",
            /// The member ID.
            pub member_id: u64 as "memberId",
            /// The store's revision.
            pub revision: i64,
            /// The Raft term.
            pub raft_term: u64 as "raftTerm",
        }

        /// The wire form of [`super::RequestOp`].
        pub struct RequestOp {
            /// Set for `Range`.
            pub request_range: Option<RangeRequest> as "requestRange",
            /// Set for `Put`.
            pub request_put: Option<PutRequest> as "requestPut",
            /// Set for `DeleteRange`.
            pub request_delete_range: Option<DeleteRangeRequest> as "requestDeleteRange",
            /// Set for `Txn`.
            pub request_txn: Option<TxnRequest> as "requestTxn",
        }

        /// The wire form of [`super::ResponseOp`].
        pub struct ResponseOp {
            /// Set for `Range`.
            pub response_range: Option<RangeResponse> as "responseRange",
            /// Set for `Put`.
            pub response_put: Option<PutResponse> as "responsePut",
            /// Set for `DeleteRange`.
            pub response_delete_range: Option<DeleteRangeResponse> as "responseDeleteRange",
            /// Set for `Txn`.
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
            let mut present = [range, put, delete, txn].into_iter().flatten();
            match (present.next(), present.next()) {
                (_, Some(_)) => Err("expected one request per operation, found several"),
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

// A header is written even if it is empty, as it is in nested transactions.
#[cfg(feature = "serde")]
json::present_fields!(ResponseHeader, RequestOp, ResponseOp);
