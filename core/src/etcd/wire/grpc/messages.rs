//! The protobuf forms of the store's messages (`rpc.proto`, `kv.proto`), and their conversions.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use prost::bytes::Bytes;

use super::encoding::declare;
use crate::etcd::api::{
    CompareResult, CompareTarget, EventType, InvalidMessage, SortOrder, SortTarget, WatchFilter, message,
};

/// A value whose protobuf form is `P`.
pub(crate) trait Convert<P>: Sized {
    fn to_proto(&self) -> P;

    fn from_proto(proto: P) -> Result<Self, InvalidMessage>;
}

/// Declares messages that have the names and fields of the store's.
macro_rules! messages {
    ($($(#[$attribute:meta])* $name:ident { $(#[prost $form:tt] $field:ident: $type:ty,)* })+) => {$(
        declare!($(#[$attribute])* $name { $(#[prost $form] $field: $type,)* });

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
    #[derive(Clone)]
    ResponseHeader {
        #[prost(uint64, tag = 1)] cluster_id: u64,
        #[prost(uint64, tag = 2)] member_id: u64,
        #[prost(int64, tag = 3)] revision: i64,
        #[prost(uint64, tag = 4)] raft_term: u64,
    }
    #[derive(Clone)]
    KeyValue {
        #[prost(bytes = "bytes", tag = 1)] key: Bytes,
        #[prost(int64, tag = 2)] create_revision: i64,
        #[prost(int64, tag = 3)] mod_revision: i64,
        #[prost(int64, tag = 4)] version: i64,
        #[prost(bytes = "bytes", tag = 5)] value: Bytes,
        #[prost(int64, tag = 6)] lease: i64,
    }
    Event {
        #[prost(int32, tag = 1)] kind: i32,
        #[prost(message, optional, tag = 2)] kv: Option<KeyValue>,
        #[prost(message, optional, tag = 3)] prev_kv: Option<KeyValue>,
    }
    RangeRequest {
        #[prost(bytes = "vec", tag = 1)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 2)] range_end: Vec<u8>,
        #[prost(int64, tag = 3)] limit: i64,
        #[prost(int64, tag = 4)] revision: i64,
        #[prost(int32, tag = 5)] sort_order: i32,
        #[prost(int32, tag = 6)] sort_target: i32,
        #[prost(bool, tag = 7)] serializable: bool,
        #[prost(bool, tag = 8)] keys_only: bool,
        #[prost(bool, tag = 9)] count_only: bool,
        #[prost(int64, tag = 10)] min_mod_revision: i64,
        #[prost(int64, tag = 11)] max_mod_revision: i64,
        #[prost(int64, tag = 12)] min_create_revision: i64,
        #[prost(int64, tag = 13)] max_create_revision: i64,
    }
    RangeResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, repeated, tag = 2)] kvs: Vec<KeyValue>,
        #[prost(bool, tag = 3)] more: bool,
        #[prost(int64, tag = 4)] count: i64,
    }
    PutRequest {
        #[prost(bytes = "vec", tag = 1)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 2)] value: Vec<u8>,
        #[prost(int64, tag = 3)] lease: i64,
        #[prost(bool, tag = 4)] prev_kv: bool,
        #[prost(bool, tag = 5)] ignore_value: bool,
        #[prost(bool, tag = 6)] ignore_lease: bool,
    }
    PutResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, optional, tag = 2)] prev_kv: Option<KeyValue>,
    }
    DeleteRangeRequest {
        #[prost(bytes = "vec", tag = 1)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 2)] range_end: Vec<u8>,
        #[prost(bool, tag = 3)] prev_kv: bool,
    }
    DeleteRangeResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(int64, tag = 2)] deleted: i64,
        #[prost(message, repeated, tag = 3)] prev_kvs: Vec<KeyValue>,
    }
    TxnRequest {
        #[prost(message, repeated, tag = 1)] compare: Vec<Compare>,
        #[prost(message, repeated, tag = 2)] success: Vec<RequestOp>,
        #[prost(message, repeated, tag = 3)] failure: Vec<RequestOp>,
    }
    TxnResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(bool, tag = 2)] succeeded: bool,
        #[prost(message, repeated, tag = 3)] responses: Vec<ResponseOp>,
    }
    CompactionRequest {
        #[prost(int64, tag = 1)] revision: i64,
        #[prost(bool, tag = 2)] physical: bool,
    }
    CompactionResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
    }
    HashKvRequest {
        #[prost(int64, tag = 1)] revision: i64,
    }
    HashKvResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(uint32, tag = 2)] hash: u32,
        #[prost(int64, tag = 3)] compact_revision: i64,
    }
    LeaseGrantRequest {
        #[prost(int64, tag = 1)] ttl: i64,
        #[prost(int64, tag = 2)] id: i64,
    }
    LeaseGrantResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(int64, tag = 2)] id: i64,
        #[prost(int64, tag = 3)] ttl: i64,
    }
    LeaseRevokeRequest {
        #[prost(int64, tag = 1)] id: i64,
    }
    LeaseRevokeResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
    }
    LeaseKeepAliveRequest {
        #[prost(int64, tag = 1)] id: i64,
    }
    LeaseKeepAliveResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(int64, tag = 2)] id: i64,
        #[prost(int64, tag = 3)] ttl: i64,
    }
    LeaseTimeToLiveRequest {
        #[prost(int64, tag = 1)] id: i64,
        #[prost(bool, tag = 2)] keys: bool,
    }
    LeaseTimeToLiveResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(int64, tag = 2)] id: i64,
        #[prost(int64, tag = 3)] ttl: i64,
        #[prost(int64, tag = 4)] granted_ttl: i64,
        #[prost(bytes = "vec", repeated, tag = 5)] keys: Vec<Vec<u8>>,
    }
    LeaseLeasesRequest {}
    LeaseStatus {
        #[prost(int64, tag = 1)] id: i64,
    }
    LeaseLeasesResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, repeated, tag = 2)] leases: Vec<LeaseStatus>,
    }
    WatchCreateRequest {
        #[prost(bytes = "vec", tag = 1)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 2)] range_end: Vec<u8>,
        #[prost(int64, tag = 3)] start_revision: i64,
        #[prost(bool, tag = 4)] progress_notify: bool,
        #[prost(int32, repeated, tag = 5)] filters: Vec<i32>,
        #[prost(bool, tag = 6)] prev_kv: bool,
        #[prost(int64, tag = 7)] watch_id: i64,
        #[prost(bool, tag = 8)] fragment: bool,
    }
    WatchResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(int64, tag = 2)] watch_id: i64,
        #[prost(bool, tag = 3)] created: bool,
        #[prost(bool, tag = 4)] canceled: bool,
        #[prost(int64, tag = 5)] compact_revision: i64,
        #[prost(string, tag = 6)] cancel_reason: String,
        #[prost(bool, tag = 7)] fragment: bool,
        #[prost(message, repeated, tag = 11)] events: Vec<Event>,
    }
    #[derive(Clone)]
    LeaderKey {
        #[prost(bytes = "vec", tag = 1)] name: Vec<u8>,
        #[prost(bytes = "vec", tag = 2)] key: Vec<u8>,
        #[prost(int64, tag = 3)] rev: i64,
        #[prost(int64, tag = 4)] lease: i64,
    }
}

declare! {
    /// `HashKVResponse` with the field that etcd 3.6 added.
    HashKvRevisionResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(uint32, tag = 2)] hash: u32,
        #[prost(int64, tag = 3)] compact_revision: i64,
        #[prost(int64, tag = 4)] hash_revision: i64,
    }
}

// ---- messages with alternatives

declare! {
    Compare {
        #[prost(int32, tag = 1)] result: i32,
        #[prost(int32, tag = 2)] target: i32,
        #[prost(bytes = "vec", tag = 3)] key: Vec<u8>,
        #[prost(oneof = "Operand", tags = "4, 5, 6, 7, 8")] operand: Option<Operand>,
        #[prost(bytes = "vec", tag = 64)] range_end: Vec<u8>,
    }
}

#[derive(prost::Oneof)]
pub(crate) enum Operand {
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

/// Declares the operation of a transaction, or its result. The decoder's limit on nesting bounds the recursion.
macro_rules! operations {
    ($name:ident($oneof:ident = $path:tt) { $($number:tt $variant:ident($type:ident),)+ } else $missing:expr) => {
        declare!($name { #[prost(oneof = $path, tags = "1, 2, 3, 4")] operation: Option<$oneof>, });

        #[derive(prost::Oneof)]
        pub(crate) enum $oneof {
            $(#[prost(message, tag = $number)] $variant(Box<$type>),)+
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

declare! {
    WatchRequest {
        #[prost(oneof = "WatchAction", tags = "1, 2, 3")] action: Option<WatchAction>,
    }
    WatchCancelRequest {
        #[prost(int64, tag = 1)] watch_id: i64,
    }
    WatchProgressRequest {}
}

#[derive(prost::Oneof)]
pub(crate) enum WatchAction {
    #[prost(message, tag = 1)]
    Create(WatchCreateRequest),
    #[prost(message, tag = 2)]
    Cancel(WatchCancelRequest),
    #[prost(message, tag = 3)]
    Progress(WatchProgressRequest),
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

impl Convert<Bytes> for Arc<[u8]> {
    fn to_proto(&self) -> Bytes {
        Bytes::from_owner(Arc::clone(self))
    }

    fn from_proto(bytes: Bytes) -> Result<Self, InvalidMessage> {
        Ok(Self::from(&*bytes))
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
