//! etcd's gRPC methods, and the codec of each.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use prost::Message;

use super::encoding::{decode, encode};
use super::messages::{self, Convert};
use super::transcoding::{self, Transcode};
use crate::etcd::api::document::Json;
use crate::etcd::api::{InvalidMessage, Request, Response};

pub(crate) const WATCH: &str = "/etcdserverpb.Watch/Watch";
pub(crate) const KEEP_ALIVE: &str = "/etcdserverpb.Lease/LeaseKeepAlive";
pub(crate) const SNAPSHOT: &str = "/etcdserverpb.Maintenance/Snapshot";
pub(crate) const OBSERVE: &str = "/v3electionpb.Election/Observe";

/// Decodes the message of a method that has a [`Request`].
pub(crate) type RequestDecoder = fn(&[u8]) -> Result<Request, InvalidMessage>;

/// Declares the methods that have a variant of [`Request`] and [`Response`].
macro_rules! store_methods {
    ($($path:literal = $variant:ident: $request:ident -> $response:ident,)+) => {
        const STORE_PATHS: &[&str] = &[$($path),+];

        pub(crate) fn request_decoder(path: &str) -> Option<RequestDecoder> {
            Some(match path {
                $($path => |bytes| decode_as::<messages::$request, _>(bytes).map(Request::$variant),)+
                _ => return None,
            })
        }

        /// Returns a request's method and its message.
        pub(crate) fn encode_request(request: &Request) -> (&'static str, Vec<u8>) {
            match request {
                $(Request::$variant(request) => ($path, encode(&Convert::<messages::$request>::to_proto(request))),)+
            }
        }

        pub(crate) fn decode_response(request: &Request, bytes: &[u8]) -> Result<Response, InvalidMessage> {
            match request {
                $(Request::$variant(_) => decode_as::<messages::$response, _>(bytes).map(Response::$variant),)+
            }
        }

        pub(crate) fn encode_response(response: &Response) -> Vec<u8> {
            match response {
                $(Response::$variant(response) => encode(&Convert::<messages::$response>::to_proto(response)),)+
            }
        }
    };
}

store_methods! {
    "/etcdserverpb.KV/Range" = Range: RangeRequest -> RangeResponse,
    "/etcdserverpb.KV/Put" = Put: PutRequest -> PutResponse,
    "/etcdserverpb.KV/DeleteRange" = DeleteRange: DeleteRangeRequest -> DeleteRangeResponse,
    "/etcdserverpb.KV/Txn" = Txn: TxnRequest -> TxnResponse,
    "/etcdserverpb.KV/Compact" = Compact: CompactionRequest -> CompactionResponse,
    "/etcdserverpb.Lease/LeaseGrant" = LeaseGrant: LeaseGrantRequest -> LeaseGrantResponse,
    "/etcdserverpb.Lease/LeaseRevoke" = LeaseRevoke: LeaseRevokeRequest -> LeaseRevokeResponse,
    "/etcdserverpb.Lease/LeaseTimeToLive" = LeaseTimeToLive: LeaseTimeToLiveRequest -> LeaseTimeToLiveResponse,
    "/etcdserverpb.Lease/LeaseLeases" = LeaseLeases: LeaseLeasesRequest -> LeaseLeasesResponse,
    "/etcdserverpb.Lease/LeaseKeepAlive" = LeaseKeepAlive: LeaseKeepAliveRequest -> LeaseKeepAliveResponse,
    "/etcdserverpb.Maintenance/HashKV" = HashKv: HashKvRequest -> HashKvResponse,
}

/// Decodes a message whose protobuf form is `P`.
pub(crate) fn decode_as<P: Message + Default, T: Convert<P>>(bytes: &[u8]) -> Result<T, InvalidMessage> {
    T::from_proto(decode(bytes)?)
}

/// A method that backends take as a request to the JSON gateway.
#[derive(Debug)]
pub(crate) struct JsonMethod {
    pub(crate) path: &'static str,
    pub(crate) gateway_path: &'static str,
    pub(crate) request: Codec,
    pub(crate) response: Codec,
}

/// Converts a message between protobuf and JSON. Only encoded messages have their length prefix.
#[derive(Debug)]
pub(crate) struct Codec {
    pub(crate) decode: fn(&[u8]) -> Result<String, InvalidMessage>,
    pub(crate) encode: fn(Json<'_>) -> Result<Vec<u8>, InvalidMessage>,
}

const fn codec<T: Transcode>() -> Codec {
    Codec {
        decode: |bytes| Ok(decode::<T>(bytes)?.to_json().text()),
        encode: |json| Ok(encode(&T::from_json(json)?)),
    }
}

macro_rules! json_methods {
    ($($path:literal = $gateway_path:literal: $request:ident -> $response:ident,)+) => {
        pub(crate) static JSON_METHODS: &[JsonMethod] = &[$(JsonMethod {
            path: $path,
            gateway_path: $gateway_path,
            request: codec::<transcoding::$request>(),
            response: codec::<transcoding::$response>(),
        }),+];
    };
}

json_methods! {
    "/etcdserverpb.Auth/AuthEnable" = "/v3/auth/enable": Empty -> HeaderResponse,
    "/etcdserverpb.Auth/AuthDisable" = "/v3/auth/disable": Empty -> HeaderResponse,
    "/etcdserverpb.Auth/AuthStatus" = "/v3/auth/status": Empty -> AuthStatusResponse,
    "/etcdserverpb.Auth/Authenticate" = "/v3/auth/authenticate": PasswordRequest -> AuthenticateResponse,
    "/etcdserverpb.Auth/UserAdd" = "/v3/auth/user/add": UserAddRequest -> HeaderResponse,
    "/etcdserverpb.Auth/UserGet" = "/v3/auth/user/get": NameRequest -> RolesResponse,
    "/etcdserverpb.Auth/UserList" = "/v3/auth/user/list": Empty -> UsersResponse,
    "/etcdserverpb.Auth/UserDelete" = "/v3/auth/user/delete": NameRequest -> HeaderResponse,
    "/etcdserverpb.Auth/UserChangePassword" = "/v3/auth/user/changepw": PasswordRequest -> HeaderResponse,
    "/etcdserverpb.Auth/UserGrantRole" = "/v3/auth/user/grant": UserGrantRoleRequest -> HeaderResponse,
    "/etcdserverpb.Auth/UserRevokeRole" = "/v3/auth/user/revoke": UserRevokeRoleRequest -> HeaderResponse,
    "/etcdserverpb.Auth/RoleAdd" = "/v3/auth/role/add": NameRequest -> HeaderResponse,
    "/etcdserverpb.Auth/RoleGet" = "/v3/auth/role/get": RoleRequest -> RoleGetResponse,
    "/etcdserverpb.Auth/RoleList" = "/v3/auth/role/list": Empty -> RolesResponse,
    "/etcdserverpb.Auth/RoleDelete" = "/v3/auth/role/delete": RoleRequest -> HeaderResponse,
    "/etcdserverpb.Auth/RoleGrantPermission" = "/v3/auth/role/grant": RoleGrantPermissionRequest -> HeaderResponse,
    "/etcdserverpb.Auth/RoleRevokePermission" = "/v3/auth/role/revoke": RoleRevokePermissionRequest -> HeaderResponse,
    "/etcdserverpb.Cluster/MemberAdd" = "/v3/cluster/member/add": MemberAddRequest -> MemberAddResponse,
    "/etcdserverpb.Cluster/MemberRemove" = "/v3/cluster/member/remove": MemberIdRequest -> MembersResponse,
    "/etcdserverpb.Cluster/MemberUpdate" = "/v3/cluster/member/update": MemberUpdateRequest -> MembersResponse,
    "/etcdserverpb.Cluster/MemberList" = "/v3/cluster/member/list": MemberListRequest -> MembersResponse,
    "/etcdserverpb.Cluster/MemberPromote" = "/v3/cluster/member/promote": MemberIdRequest -> MembersResponse,
    "/etcdserverpb.Maintenance/Alarm" = "/v3/maintenance/alarm": AlarmRequest -> AlarmResponse,
    "/etcdserverpb.Maintenance/Status" = "/v3/maintenance/status": Empty -> StatusResponse,
    "/etcdserverpb.Maintenance/Defragment" = "/v3/maintenance/defragment": Empty -> HeaderResponse,
    "/etcdserverpb.Maintenance/Hash" = "/v3/maintenance/hash": Empty -> HashResponse,
    "/etcdserverpb.Maintenance/Snapshot" = "/v3/maintenance/snapshot": Empty -> SnapshotResponse,
    "/etcdserverpb.Maintenance/MoveLeader" = "/v3/maintenance/transfer-leadership": MoveLeaderRequest -> HeaderResponse,
    "/etcdserverpb.Maintenance/Downgrade" = "/v3/maintenance/downgrade": DowngradeRequest -> DowngradeResponse,
    "/v3lockpb.Lock/Lock" = "/v3/lock/lock": LockRequest -> LockResponse,
    "/v3lockpb.Lock/Unlock" = "/v3/lock/unlock": UnlockRequest -> HeaderResponse,
    "/v3electionpb.Election/Campaign" = "/v3/election/campaign": CampaignRequest -> CampaignResponse,
    "/v3electionpb.Election/Proclaim" = "/v3/election/proclaim": ProclaimRequest -> HeaderResponse,
    "/v3electionpb.Election/Leader" = "/v3/election/leader": LeaderRequest -> LeaderResponse,
    "/v3electionpb.Election/Observe" = "/v3/election/observe": LeaderRequest -> LeaderResponse,
    "/v3electionpb.Election/Resign" = "/v3/election/resign": ResignRequest -> HeaderResponse,
}

/// Returns grpc-go's message for a path that has no method.
pub(crate) fn describe_unknown(path: &str) -> String {
    let Some((service, method)) = path.trim_start_matches('/').rsplit_once('/') else {
        return format!("malformed method name: {path:?}");
    };
    let prefix = format!("/{service}/");
    let others = JSON_METHODS.iter().map(|method| &method.path);
    match (STORE_PATHS.iter().chain(others).chain([&WATCH])).any(|known| known.starts_with(&prefix)) {
        true => format!("unknown method {method} for service {service}"),
        false => format!("unknown service {service}"),
    }
}
