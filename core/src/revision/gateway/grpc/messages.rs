//! The protobuf forms of the store's messages (`rpc.proto`, `kv.proto`), and their conversions.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use prost::{Message, Oneof};

use crate::revision::{
    CompareResult, CompareTarget, EventType, InvalidMessage, SortOrder, SortTarget, WatchFilter, message,
};

/// A value whose protobuf form is `P`.
pub(super) trait Convert<P>: Sized {
    fn to_proto(&self) -> P;

    fn from_proto(proto: P) -> Result<Self, InvalidMessage>;
}

/// Declares messages that have the names and fields of the store's. Each field has its number and its protobuf type.
macro_rules! messages {
    ($($name:ident { $($tag:tt $field:ident: [$($kind:tt)+] $type:ty;)* })+) => {$(
        #[derive(Clone, Message)]
        #[prost(skip_debug)]
        pub(super) struct $name {
            $(#[prost($($kind)+, tag = $tag)] $field: $type,)*
        }

        impl Convert<$name> for message::$name {
            fn to_proto(&self) -> $name {
                $name { $($field: self.$field.to_proto(),)* }
            }

            #[allow(unused_variables, reason = "a message may have no fields")]
            fn from_proto(proto: $name) -> Result<Self, InvalidMessage> {
                Ok(Self { $($field: Convert::from_proto(proto.$field)?,)* })
            }
        }
    )+};
}

messages! {
    ResponseHeader {
        1 cluster_id: [uint64] u64;
        2 member_id: [uint64] u64;
        3 revision: [int64] i64;
        4 raft_term: [uint64] u64;
    }
    KeyValue {
        1 key: [bytes = "vec"] Vec<u8>;
        2 create_revision: [int64] i64;
        3 mod_revision: [int64] i64;
        4 version: [int64] i64;
        5 value: [bytes = "vec"] Vec<u8>;
        6 lease: [int64] i64;
    }
    Event {
        1 kind: [int32] i32;
        2 kv: [message, optional] Option<KeyValue>;
        3 prev_kv: [message, optional] Option<KeyValue>;
    }
    RangeRequest {
        1 key: [bytes = "vec"] Vec<u8>;
        2 range_end: [bytes = "vec"] Vec<u8>;
        3 limit: [int64] i64;
        4 revision: [int64] i64;
        5 sort_order: [int32] i32;
        6 sort_target: [int32] i32;
        7 serializable: [bool] bool;
        8 keys_only: [bool] bool;
        9 count_only: [bool] bool;
        10 min_mod_revision: [int64] i64;
        11 max_mod_revision: [int64] i64;
        12 min_create_revision: [int64] i64;
        13 max_create_revision: [int64] i64;
    }
    RangeResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 kvs: [message, repeated] Vec<KeyValue>;
        3 more: [bool] bool;
        4 count: [int64] i64;
    }
    PutRequest {
        1 key: [bytes = "vec"] Vec<u8>;
        2 value: [bytes = "vec"] Vec<u8>;
        3 lease: [int64] i64;
        4 prev_kv: [bool] bool;
        5 ignore_value: [bool] bool;
        6 ignore_lease: [bool] bool;
    }
    PutResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 prev_kv: [message, optional] Option<KeyValue>;
    }
    DeleteRangeRequest {
        1 key: [bytes = "vec"] Vec<u8>;
        2 range_end: [bytes = "vec"] Vec<u8>;
        3 prev_kv: [bool] bool;
    }
    DeleteRangeResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 deleted: [int64] i64;
        3 prev_kvs: [message, repeated] Vec<KeyValue>;
    }
    TxnRequest {
        1 compare: [message, repeated] Vec<Compare>;
        2 success: [message, repeated] Vec<RequestOp>;
        3 failure: [message, repeated] Vec<RequestOp>;
    }
    TxnResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 succeeded: [bool] bool;
        3 responses: [message, repeated] Vec<ResponseOp>;
    }
    CompactionRequest {
        1 revision: [int64] i64;
        2 physical: [bool] bool;
    }
    CompactionResponse {
        1 header: [message, optional] Option<ResponseHeader>;
    }
    HashKvRequest {
        1 revision: [int64] i64;
    }
    HashKvResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 hash: [uint32] u32;
        3 compact_revision: [int64] i64;
    }
    LeaseGrantRequest {
        1 ttl: [int64] i64;
        2 id: [int64] i64;
    }
    LeaseGrantResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 id: [int64] i64;
        3 ttl: [int64] i64;
    }
    LeaseRevokeRequest {
        1 id: [int64] i64;
    }
    LeaseRevokeResponse {
        1 header: [message, optional] Option<ResponseHeader>;
    }
    LeaseKeepAliveRequest {
        1 id: [int64] i64;
    }
    LeaseKeepAliveResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 id: [int64] i64;
        3 ttl: [int64] i64;
    }
    LeaseTimeToLiveRequest {
        1 id: [int64] i64;
        2 keys: [bool] bool;
    }
    LeaseTimeToLiveResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 id: [int64] i64;
        3 ttl: [int64] i64;
        4 granted_ttl: [int64] i64;
        5 keys: [bytes = "vec", repeated] Vec<Vec<u8>>;
    }
    LeaseLeasesRequest {}
    LeaseStatus {
        1 id: [int64] i64;
    }
    LeaseLeasesResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 leases: [message, repeated] Vec<LeaseStatus>;
    }
    WatchCreateRequest {
        1 key: [bytes = "vec"] Vec<u8>;
        2 range_end: [bytes = "vec"] Vec<u8>;
        3 start_revision: [int64] i64;
        4 progress_notify: [bool] bool;
        5 filters: [int32, repeated] Vec<i32>;
        6 prev_kv: [bool] bool;
        7 watch_id: [int64] i64;
        8 fragment: [bool] bool;
    }
    WatchResponse {
        1 header: [message, optional] Option<ResponseHeader>;
        2 watch_id: [int64] i64;
        3 created: [bool] bool;
        4 canceled: [bool] bool;
        5 compact_revision: [int64] i64;
        6 cancel_reason: [string] String;
        7 fragment: [bool] bool;
        11 events: [message, repeated] Vec<Event>;
    }
    LeaderKey {
        1 name: [bytes = "vec"] Vec<u8>;
        2 key: [bytes = "vec"] Vec<u8>;
        3 rev: [int64] i64;
        4 lease: [int64] i64;
    }
}

/// The field that etcd 3.6 added to `HashKVResponse`.
#[derive(Clone, Message)]
#[prost(skip_debug)]
pub(super) struct HashRevision {
    #[prost(int64, tag = 4)]
    pub(super) hash_revision: i64,
}

// ---- messages with alternatives

#[derive(Clone, Message)]
#[prost(skip_debug)]
pub(super) struct Compare {
    #[prost(int32, tag = 1)]
    result: i32,
    #[prost(int32, tag = 2)]
    target: i32,
    #[prost(bytes = "vec", tag = 3)]
    key: Vec<u8>,
    #[prost(oneof = "Operand", tags = "4, 5, 6, 7, 8")]
    operand: Option<Operand>,
    #[prost(bytes = "vec", tag = 64)]
    range_end: Vec<u8>,
}

#[derive(Clone, Oneof)]
#[prost(skip_debug)]
enum Operand {
    #[prost(int64, tag = 4)]
    Version(i64),
    #[prost(int64, tag = 5)]
    Create(i64),
    #[prost(int64, tag = 6)]
    Mod(i64),
    #[prost(bytes = "vec", tag = 7)]
    Value(Vec<u8>),
    #[prost(int64, tag = 8)]
    Lease(i64),
}

impl Convert<Compare> for message::Compare {
    fn to_proto(&self) -> Compare {
        let operand = match self.target {
            CompareTarget::Version => Operand::Version(self.version),
            CompareTarget::Create => Operand::Create(self.create_revision),
            CompareTarget::Mod => Operand::Mod(self.mod_revision),
            CompareTarget::Value => Operand::Value(self.value.clone()),
            CompareTarget::Lease => Operand::Lease(self.lease),
        };
        Compare {
            result: self.result.to_proto(),
            target: self.target.to_proto(),
            key: self.key.clone(),
            operand: Some(operand),
            range_end: self.range_end.clone(),
        }
    }

    fn from_proto(proto: Compare) -> Result<Self, InvalidMessage> {
        let mut compare = Self {
            key: proto.key,
            range_end: proto.range_end,
            result: Convert::from_proto(proto.result)?,
            target: Convert::from_proto(proto.target)?,
            ..Self::default()
        };
        match proto.operand {
            Some(Operand::Version(version)) => compare.version = version,
            Some(Operand::Create(revision)) => compare.create_revision = revision,
            Some(Operand::Mod(revision)) => compare.mod_revision = revision,
            Some(Operand::Value(value)) => compare.value = value,
            Some(Operand::Lease(lease)) => compare.lease = lease,
            None => {}
        }
        Ok(compare)
    }
}

/// Declares the operation of a transaction, or its result. prost's limit on nesting bounds the recursion.
macro_rules! operations {
    ($name:ident($oneof:ident = $path:tt) { $($tag:tt $variant:ident($type:ident),)+ } else $missing:expr) => {
        #[derive(Clone, Message)]
        #[prost(skip_debug)]
        pub(super) struct $name {
            #[prost(oneof = $path, tags = "1, 2, 3, 4")]
            operation: Option<$oneof>,
        }

        #[derive(Clone, Oneof)]
        #[prost(skip_debug)]
        enum $oneof {
            $(#[prost(message, tag = $tag)] $variant(Box<$type>),)+
        }

        impl Convert<$name> for message::$name {
            #[allow(unreachable_patterns, reason = "only a request can be empty")]
            fn to_proto(&self) -> $name {
                let operation = match self {
                    $(Self::$variant(inner) => Some($oneof::$variant(Box::new(inner.to_proto()))),)+
                    _ => None,
                };
                $name { operation }
            }

            fn from_proto(proto: $name) -> Result<Self, InvalidMessage> {
                match proto.operation {
                    $(Some($oneof::$variant(inner)) => Convert::from_proto(*inner).map(Self::$variant),)+
                    None => Ok($missing),
                }
            }
        }
    };
}

operations! {
    RequestOp(RequestKind = "RequestKind") {
        1 Range(RangeRequest),
        2 Put(PutRequest),
        3 DeleteRange(DeleteRangeRequest),
        4 Txn(TxnRequest),
    } else Self::Nothing
}

operations! {
    ResponseOp(ResponseKind = "ResponseKind") {
        1 Range(RangeResponse),
        2 Put(PutResponse),
        3 DeleteRange(DeleteRangeResponse),
        4 Txn(TxnResponse),
    } else Self::Range(message::RangeResponse::default())
}

#[derive(Clone, Message)]
#[prost(skip_debug)]
pub(super) struct WatchRequest {
    #[prost(oneof = "WatchAction", tags = "1, 2, 3")]
    pub(super) action: Option<WatchAction>,
}

#[derive(Clone, Oneof)]
#[prost(skip_debug)]
pub(super) enum WatchAction {
    #[prost(message, tag = 1)]
    Create(WatchCreateRequest),
    #[prost(message, tag = 2)]
    Cancel(WatchCancelRequest),
    #[prost(message, tag = 3)]
    Progress(()),
}

#[derive(Clone, Message)]
#[prost(skip_debug)]
pub(super) struct WatchCancelRequest {
    #[prost(int64, tag = 1)]
    pub(super) watch_id: i64,
}

// ---- fields

macro_rules! unchanged {
    ($($type:ty),+) => {$(
        impl Convert<$type> for $type {
            fn to_proto(&self) -> Self {
                Clone::clone(self)
            }

            fn from_proto(proto: Self) -> Result<Self, InvalidMessage> {
                Ok(proto)
            }
        }
    )+};
}

unchanged!(bool, u32, i64, u64, String, Vec<u8>, Vec<Vec<u8>>);

impl Convert<Vec<u8>> for Arc<[u8]> {
    fn to_proto(&self) -> Vec<u8> {
        self.to_vec()
    }

    fn from_proto(proto: Vec<u8>) -> Result<Self, InvalidMessage> {
        Ok(proto.into())
    }
}

/// Converts enums by their variants' numbers. An unknown number is an error, unless a variant follows `else`.
macro_rules! enums {
    ($($name:ident [$($variant:ident),+] $(else $other:ident)?;)+) => {$(
        impl Convert<i32> for $name {
            fn to_proto(&self) -> i32 {
                *self as i32
            }

            fn from_proto(number: i32) -> Result<Self, InvalidMessage> {
                let known = [$(Self::$variant),+].into_iter().find(|variant| *variant as i32 == number);
                known$(.or(Some(Self::$other)))?.ok_or_else(|| unknown_variant(stringify!($name), number))
            }
        }
    )+};
}

enums! {
    SortOrder [None, Ascend, Descend] else Unrecognized;
    SortTarget [Key, Version, Create, Mod, Value] else Unrecognized;
    CompareResult [Equal, Greater, Less, NotEqual];
    CompareTarget [Version, Create, Mod, Value, Lease];
    WatchFilter [NoPut, NoDelete];
    EventType [Put, Delete];
}

fn unknown_variant(name: &str, number: i32) -> InvalidMessage {
    let reason = format!("unknown {name} {number}");
    InvalidMessage { reason }
}

/// Skips unknown filters, as etcd does.
impl Convert<Vec<i32>> for Vec<WatchFilter> {
    fn to_proto(&self) -> Vec<i32> {
        self.iter().map(Convert::to_proto).collect()
    }

    fn from_proto(numbers: Vec<i32>) -> Result<Self, InvalidMessage> {
        Ok(numbers.into_iter().flat_map(WatchFilter::from_proto).collect())
    }
}

/// Converts the fields that are lists of these messages.
macro_rules! lists {
    ($($name:ident),+) => {$(
        impl Convert<Vec<$name>> for Vec<message::$name> {
            fn to_proto(&self) -> Vec<$name> {
                self.iter().map(Convert::to_proto).collect()
            }

            fn from_proto(items: Vec<$name>) -> Result<Self, InvalidMessage> {
                items.into_iter().map(Convert::from_proto).collect()
            }
        }
    )+};
}

lists!(KeyValue, Event, Compare, RequestOp, ResponseOp, LeaseStatus);

/// Converts the fields that always have one of these messages.
macro_rules! required {
    ($($name:ident),+) => {$(
        impl Convert<Option<$name>> for message::$name {
            fn to_proto(&self) -> Option<$name> {
                Some(Convert::<$name>::to_proto(self))
            }

            fn from_proto(proto: Option<$name>) -> Result<Self, InvalidMessage> {
                Convert::<$name>::from_proto(proto.unwrap_or_default())
            }
        }
    )+};
}

required!(ResponseHeader, KeyValue);

impl Convert<Option<KeyValue>> for Option<message::KeyValue> {
    fn to_proto(&self) -> Option<KeyValue> {
        self.as_ref().map(Convert::to_proto)
    }

    fn from_proto(proto: Option<KeyValue>) -> Result<Self, InvalidMessage> {
        proto.map(Convert::from_proto).transpose()
    }
}
