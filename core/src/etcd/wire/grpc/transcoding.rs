//! The messages of Auth, Cluster, Maintenance, Lock and Election. Backends take these as the gateway's JSON, so they
//! are converted to and from that.

use alloc::string::String;
use alloc::vec::Vec;

use prost::Message;

use super::encoding::declare;
use super::messages::{Convert, KeyValue, LeaderKey, ResponseHeader};
use crate::etcd::api::document::Json;
use crate::etcd::api::{InvalidMessage, message};
use crate::etcd::wire::fields::Fields;

/// A message that has a JSON form.
pub(crate) trait Transcode: Message + Default {
    fn to_json(&self) -> Fields;

    fn from_json(json: Json<'_>) -> Result<Self, InvalidMessage>;
}

/// A field of such a message.
trait Field: Sized {
    fn write(&self, fields: Fields, name: &str) -> Fields;

    fn read(json: Json<'_>, name: &str) -> Result<Self, InvalidMessage>;
}

/// Declares messages. A field is followed by its JSON name if that differs, and for an enum the names of its
/// variants. Methods whose messages have the same fields share one declaration.
macro_rules! messages {
    ($($(#[$doc:meta])* $name:ident {
        $(#[prost $form:tt] $field:ident: $type:ty $(= $json:literal)? $(=> $variants:expr)?,)*
    })+) => {$(
        declare!($(#[$doc])* $name { $(#[prost $form] $field: $type,)* });

        impl Transcode for $name {
            fn to_json(&self) -> Fields {
                let fields = Fields::default();
                $(let fields = messages!(@write self.$field, fields, [$($json,)? stringify!($field)][0] $(, $variants)?);)*
                fields
            }

            #[allow(unused_variables, reason = "a message may have no fields")]
            fn from_json(json: Json<'_>) -> Result<Self, InvalidMessage> {
                Ok(Self { $($field: messages!(@read json, [$($json,)? stringify!($field)][0] $(, $variants)?),)* })
            }
        }
    )+};
    (@write $value:expr, $fields:ident, $name:expr) => { $value.write($fields, $name) };
    (@write $value:expr, $fields:ident, $name:expr, $variants:expr) => { write_variant($value, $fields, $name, &$variants) };
    (@read $json:ident, $name:expr) => { Field::read($json, $name)? };
    (@read $json:ident, $name:expr, $variants:expr) => { $json.variant($name, &$variants)? as i32 };
}

messages! {
    Empty {}
    /// Every response that has only a header.
    HeaderResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
    }
    NameRequest {
        #[prost(string, tag = 1)] name: String,
    }
    RoleRequest {
        #[prost(string, tag = 1)] role: String,
    }
    PasswordRequest {
        #[prost(string, tag = 1)] name: String,
        #[prost(string, tag = 2)] password: String,
    }
    AuthenticateResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(string, tag = 2)] token: String,
    }
    AuthStatusResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(bool, tag = 2)] enabled: bool,
        #[prost(uint64, tag = 3)] auth_revision: u64 = "authRevision",
    }
    UserAddOptions {
        #[prost(bool, tag = 1)] no_password: bool,
    }
    UserAddRequest {
        #[prost(string, tag = 1)] name: String,
        #[prost(string, tag = 2)] password: String,
        #[prost(message, optional, tag = 3)] options: Option<UserAddOptions>,
    }
    UserGrantRoleRequest {
        #[prost(string, tag = 1)] user: String,
        #[prost(string, tag = 2)] role: String,
    }
    UserRevokeRoleRequest {
        #[prost(string, tag = 1)] name: String,
        #[prost(string, tag = 2)] role: String,
    }
    UsersResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(string, repeated, tag = 2)] users: Vec<String>,
    }
    RolesResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(string, repeated, tag = 2)] roles: Vec<String>,
    }
    Permission {
        #[prost(int32, tag = 1)] kind: i32 = "permType" => ["READ", "WRITE", "READWRITE"],
        #[prost(bytes = "vec", tag = 2)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 3)] range_end: Vec<u8>,
    }
    RoleGetResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, repeated, tag = 2)] perm: Vec<Permission>,
    }
    RoleGrantPermissionRequest {
        #[prost(string, tag = 1)] name: String,
        #[prost(message, optional, tag = 2)] perm: Option<Permission>,
    }
    RoleRevokePermissionRequest {
        #[prost(string, tag = 1)] role: String,
        #[prost(bytes = "vec", tag = 2)] key: Vec<u8>,
        #[prost(bytes = "vec", tag = 3)] range_end: Vec<u8>,
    }
    Member {
        #[prost(uint64, tag = 1)] id: u64 = "ID",
        #[prost(string, tag = 2)] name: String,
        #[prost(string, repeated, tag = 3)] peer_urls: Vec<String> = "peerURLs",
        #[prost(string, repeated, tag = 4)] client_urls: Vec<String> = "clientURLs",
        #[prost(bool, tag = 5)] is_learner: bool = "isLearner",
    }
    MemberAddRequest {
        #[prost(string, repeated, tag = 1)] peer_urls: Vec<String> = "peerURLs",
        #[prost(bool, tag = 2)] is_learner: bool = "isLearner",
    }
    MemberAddResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, optional, tag = 2)] member: Option<Member>,
        #[prost(message, repeated, tag = 3)] members: Vec<Member>,
    }
    MemberIdRequest {
        #[prost(uint64, tag = 1)] id: u64 = "ID",
    }
    MemberUpdateRequest {
        #[prost(uint64, tag = 1)] id: u64 = "ID",
        #[prost(string, repeated, tag = 2)] peer_urls: Vec<String> = "peerURLs",
    }
    MemberListRequest {
        #[prost(bool, tag = 1)] linearizable: bool,
    }
    MembersResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, repeated, tag = 2)] members: Vec<Member>,
    }
    AlarmRequest {
        #[prost(int32, tag = 1)] action: i32 => ["GET", "ACTIVATE", "DEACTIVATE"],
        #[prost(uint64, tag = 2)] member_id: u64 = "memberID",
        #[prost(int32, tag = 3)] alarm: i32 => ["NONE", "NOSPACE", "CORRUPT"],
    }
    AlarmMember {
        #[prost(uint64, tag = 1)] member_id: u64 = "memberID",
        #[prost(int32, tag = 2)] alarm: i32 => ["NONE", "NOSPACE", "CORRUPT"],
    }
    AlarmResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, repeated, tag = 2)] alarms: Vec<AlarmMember>,
    }
    StatusResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(string, tag = 2)] version: String,
        #[prost(int64, tag = 3)] db_size: i64 = "dbSize",
        #[prost(uint64, tag = 4)] leader: u64,
        #[prost(uint64, tag = 5)] raft_index: u64 = "raftIndex",
        #[prost(uint64, tag = 6)] raft_term: u64 = "raftTerm",
        #[prost(uint64, tag = 7)] raft_applied_index: u64 = "raftAppliedIndex",
        #[prost(string, repeated, tag = 8)] errors: Vec<String>,
        #[prost(int64, tag = 9)] db_size_in_use: i64 = "dbSizeInUse",
        #[prost(bool, tag = 10)] is_learner: bool = "isLearner",
        #[prost(string, tag = 11)] storage_version: String = "storageVersion",
        #[prost(int64, tag = 12)] db_size_quota: i64 = "dbSizeQuota",
        #[prost(message, optional, tag = 13)] downgrade_info: Option<DowngradeInfo> = "downgradeInfo",
    }
    DowngradeInfo {
        #[prost(bool, tag = 1)] enabled: bool,
        #[prost(string, tag = 2)] target_version: String = "targetVersion",
    }
    HashResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(uint32, tag = 2)] hash: u32,
    }
    SnapshotResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(uint64, tag = 2)] remaining_bytes: u64,
        #[prost(bytes = "vec", tag = 3)] blob: Vec<u8>,
        #[prost(string, tag = 4)] version: String,
    }
    MoveLeaderRequest {
        #[prost(uint64, tag = 1)] target_id: u64 = "targetID",
    }
    DowngradeRequest {
        #[prost(int32, tag = 1)] action: i32 => ["VALIDATE", "ENABLE", "CANCEL"],
        #[prost(string, tag = 2)] version: String,
    }
    DowngradeResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(string, tag = 2)] version: String,
    }
    LockRequest {
        #[prost(bytes = "vec", tag = 1)] name: Vec<u8>,
        #[prost(int64, tag = 2)] lease: i64,
    }
    LockResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(bytes = "vec", tag = 2)] key: Vec<u8>,
    }
    UnlockRequest {
        #[prost(bytes = "vec", tag = 1)] key: Vec<u8>,
    }
    CampaignRequest {
        #[prost(bytes = "vec", tag = 1)] name: Vec<u8>,
        #[prost(int64, tag = 2)] lease: i64,
        #[prost(bytes = "vec", tag = 3)] value: Vec<u8>,
    }
    CampaignResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, optional, tag = 2)] leader: Option<LeaderKey>,
    }
    ProclaimRequest {
        #[prost(message, optional, tag = 1)] leader: Option<LeaderKey>,
        #[prost(bytes = "vec", tag = 2)] value: Vec<u8>,
    }
    LeaderRequest {
        #[prost(bytes = "vec", tag = 1)] name: Vec<u8>,
    }
    LeaderResponse {
        #[prost(message, optional, tag = 1)] header: Option<ResponseHeader>,
        #[prost(message, optional, tag = 2)] kv: Option<KeyValue>,
    }
    ResignRequest {
        #[prost(message, optional, tag = 1)] leader: Option<LeaderKey>,
    }
}

fn write_variant(number: i32, fields: Fields, name: &str, variants: &[&str]) -> Fields {
    match variants.get(number as usize) {
        _ if number == 0 => fields,
        Some(variant) => fields.with_text(name, variant),
        None => fields.with(name, &number.cast_unsigned()),
    }
}

macro_rules! plain_fields {
    ($($type:ty),+) => {$(
        impl Field for $type {
            fn write(&self, fields: Fields, name: &str) -> Fields {
                fields.with(name, self)
            }

            fn read(json: Json<'_>, name: &str) -> Result<Self, InvalidMessage> {
                json.get(name)
            }
        }
    )+};
}

plain_fields!(bool, u32, i64, u64, String, Vec<u8>, Vec<String>);

/// Converts the fields with a message of the store, which has its own JSON form.
macro_rules! store_fields {
    ($($name:ident),+) => {$(
        impl Field for Option<$name> {
            fn write(&self, fields: Fields, name: &str) -> Fields {
                // These messages have no enums, so their conversion cannot fail.
                fields.with(name, &self.clone().and_then(|proto| message::$name::from_proto(proto).ok()))
            }

            fn read(json: Json<'_>, name: &str) -> Result<Self, InvalidMessage> {
                Ok(json.get::<Option<message::$name>>(name)?.as_ref().map(Convert::to_proto))
            }
        }
    )+};
}

store_fields!(ResponseHeader, KeyValue, LeaderKey);

impl<T: Transcode> Field for Option<T> {
    fn write(&self, fields: Fields, name: &str) -> Fields {
        self.iter()
            .fold(fields, |fields, message| fields.with_object(name, message.to_json()))
    }

    fn read(json: Json<'_>, name: &str) -> Result<Self, InvalidMessage> {
        json.field(name).object().map(T::from_json).transpose()
    }
}

impl<T: Transcode> Field for Vec<T> {
    fn write(&self, fields: Fields, name: &str) -> Fields {
        fields.with_all(name, self.iter().map(T::to_json))
    }

    fn read(json: Json<'_>, name: &str) -> Result<Self, InvalidMessage> {
        json.field(name).items().map(T::from_json).collect()
    }
}
