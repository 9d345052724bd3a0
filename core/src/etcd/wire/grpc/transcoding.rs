//! The messages of Auth, Cluster, Maintenance, Lock and Election. Backends take these as the gateway's JSON, so they
//! are converted to and from that.

use alloc::string::String;
use alloc::vec::Vec;

use super::messages::{Convert, KeyValue, LeaderKey, ResponseHeader};
use super::schema::{self, Message, declare};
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

/// Declares messages. Each field has its number, then its JSON name if that differs, and for an enum the names of its
/// variants. Methods whose messages have the same fields share one declaration.
macro_rules! messages {
    ($($(#[$doc:meta])* $name:ident {
        $($number:literal $field:ident: $type:ty $(= $json:literal)? $(=> $variants:expr)?;)*
    })+) => {$(
        declare!($(#[$doc])* $name { $($number $field: $type;)* });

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
        1 header: Option<ResponseHeader>;
    }
    NameRequest {
        1 name: String;
    }
    RoleRequest {
        1 role: String;
    }
    PasswordRequest {
        1 name: String;
        2 password: String;
    }
    AuthenticateResponse {
        1 header: Option<ResponseHeader>;
        2 token: String;
    }
    AuthStatusResponse {
        1 header: Option<ResponseHeader>;
        2 enabled: bool;
        3 auth_revision: u64 = "authRevision";
    }
    UserAddOptions {
        1 no_password: bool;
    }
    UserAddRequest {
        1 name: String;
        2 password: String;
        3 options: Option<UserAddOptions>;
    }
    UserGrantRoleRequest {
        1 user: String;
        2 role: String;
    }
    UserRevokeRoleRequest {
        1 name: String;
        2 role: String;
    }
    UsersResponse {
        1 header: Option<ResponseHeader>;
        2 users: Vec<String>;
    }
    RolesResponse {
        1 header: Option<ResponseHeader>;
        2 roles: Vec<String>;
    }
    Permission {
        1 kind: i32 = "permType" => ["READ", "WRITE", "READWRITE"];
        2 key: Vec<u8>;
        3 range_end: Vec<u8>;
    }
    RoleGetResponse {
        1 header: Option<ResponseHeader>;
        2 perm: Vec<Permission>;
    }
    RoleGrantPermissionRequest {
        1 name: String;
        2 perm: Option<Permission>;
    }
    RoleRevokePermissionRequest {
        1 role: String;
        2 key: Vec<u8>;
        3 range_end: Vec<u8>;
    }
    Member {
        1 id: u64 = "ID";
        2 name: String;
        3 peer_urls: Vec<String> = "peerURLs";
        4 client_urls: Vec<String> = "clientURLs";
        5 is_learner: bool = "isLearner";
    }
    MemberAddRequest {
        1 peer_urls: Vec<String> = "peerURLs";
        2 is_learner: bool = "isLearner";
    }
    MemberAddResponse {
        1 header: Option<ResponseHeader>;
        2 member: Option<Member>;
        3 members: Vec<Member>;
    }
    MemberIdRequest {
        1 id: u64 = "ID";
    }
    MemberUpdateRequest {
        1 id: u64 = "ID";
        2 peer_urls: Vec<String> = "peerURLs";
    }
    MemberListRequest {
        1 linearizable: bool;
    }
    MembersResponse {
        1 header: Option<ResponseHeader>;
        2 members: Vec<Member>;
    }
    AlarmRequest {
        1 action: i32 => ["GET", "ACTIVATE", "DEACTIVATE"];
        2 member_id: u64 = "memberID";
        3 alarm: i32 => ["NONE", "NOSPACE", "CORRUPT"];
    }
    AlarmMember {
        1 member_id: u64 = "memberID";
        2 alarm: i32 => ["NONE", "NOSPACE", "CORRUPT"];
    }
    AlarmResponse {
        1 header: Option<ResponseHeader>;
        2 alarms: Vec<AlarmMember>;
    }
    StatusResponse {
        1 header: Option<ResponseHeader>;
        2 version: String;
        3 db_size: i64 = "dbSize";
        4 leader: u64;
        5 raft_index: u64 = "raftIndex";
        6 raft_term: u64 = "raftTerm";
        7 raft_applied_index: u64 = "raftAppliedIndex";
        8 errors: Vec<String>;
        9 db_size_in_use: i64 = "dbSizeInUse";
        10 is_learner: bool = "isLearner";
        11 storage_version: String = "storageVersion";
        12 db_size_quota: i64 = "dbSizeQuota";
        13 downgrade_info: Option<DowngradeInfo> = "downgradeInfo";
    }
    DowngradeInfo {
        1 enabled: bool;
        2 target_version: String = "targetVersion";
    }
    HashResponse {
        1 header: Option<ResponseHeader>;
        2 hash: u32;
    }
    SnapshotResponse {
        1 header: Option<ResponseHeader>;
        2 remaining_bytes: u64;
        3 blob: Vec<u8>;
        4 version: String;
    }
    MoveLeaderRequest {
        1 target_id: u64 = "targetID";
    }
    DowngradeRequest {
        1 action: i32 => ["VALIDATE", "ENABLE", "CANCEL"];
        2 version: String;
    }
    DowngradeResponse {
        1 header: Option<ResponseHeader>;
        2 version: String;
    }
    LockRequest {
        1 name: Vec<u8>;
        2 lease: i64;
    }
    LockResponse {
        1 header: Option<ResponseHeader>;
        2 key: Vec<u8>;
    }
    UnlockRequest {
        1 key: Vec<u8>;
    }
    CampaignRequest {
        1 name: Vec<u8>;
        2 lease: i64;
        3 value: Vec<u8>;
    }
    CampaignResponse {
        1 header: Option<ResponseHeader>;
        2 leader: Option<LeaderKey>;
    }
    ProclaimRequest {
        1 leader: Option<LeaderKey>;
        2 value: Vec<u8>;
    }
    LeaderRequest {
        1 name: Vec<u8>;
    }
    LeaderResponse {
        1 header: Option<ResponseHeader>;
        2 kv: Option<KeyValue>;
    }
    ResignRequest {
        1 leader: Option<LeaderKey>;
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
