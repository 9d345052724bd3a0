//! Decides which requests may be sent again. The cluster client and the proxy share these rules.

use super::error::{Error, ErrorClass};
use super::message::{RequestOp, TxnRequest};
use super::request::Request;

/// Returns whether running `request` twice has the same effect as running it once (`repeatable` in
/// `client/v3/retry.go`).
pub(crate) fn is_idempotent(request: &Request) -> bool {
    match request {
        Request::Range(_)
        | Request::LeaseKeepAlive(_)
        | Request::LeaseTimeToLive(_)
        | Request::LeaseLeases(_)
        | Request::HashKv(_) => true,
        Request::Txn(txn) => is_read_only(txn),
        Request::Put(_)
        | Request::DeleteRange(_)
        | Request::Compact(_)
        | Request::LeaseGrant(_)
        | Request::LeaseRevoke(_) => false,
    }
}

/// A nested transaction counts as a write, as in etcd's `IsTxnReadonly`.
pub(crate) fn is_read_only(txn: &TxnRequest) -> bool {
    let mut operations = txn.success.iter().chain(&txn.failure);
    operations.all(|operation| matches!(operation, RequestOp::Range(_)))
}

/// Returns whether every request to this gateway path is idempotent.
pub(crate) fn is_idempotent_path(path: &str) -> bool {
    is_local_path(path)
        || matches!(
            path.strip_prefix("/v3/"),
            Some(
                "kv/range"
                    | "lease/keepalive"
                    | "lease/timetolive"
                    | "lease/leases"
                    | "kv/lease/timetolive"
                    | "kv/lease/leases"
                    | "election/leader"
                    | "auth/authenticate"
                    | "auth/status"
                    | "auth/user/get"
                    | "auth/user/list"
                    | "auth/role/get"
                    | "auth/role/list"
            )
        )
}

/// Returns whether a member answers this gateway path from its own state, even without a leader.
pub(crate) fn is_local_path(path: &str) -> bool {
    matches!(
        path,
        "/version"
            | "/health"
            | "/v3/cluster/member/list"
            | "/v3/maintenance/status"
            | "/v3/maintenance/hash"
            | "/v3/maintenance/hashkv"
    )
}

/// Returns whether a request that failed with `error` may have been applied, or may be applied later.
///
/// etcd returns the listed transient errors before it proposes the request: see `newUnaryInterceptor` in
/// `interceptor.go` and `processInternalRaftRequestOnce` in `v3_server.go`. gRPC's code 2 wraps any Go error, such as
/// a cancelled context. The write that exceeds the quota is applied before it fails (`quotaApplierV3` in `apply.go`).
pub(crate) fn may_have_run(error: Error) -> bool {
    match error {
        Error::NoLeader | Error::TooManyRequests | Error::ProposalDropped | Error::NotSupportedForLearner => false,
        Error::Server(2) | Error::NoSpace => true,
        _ => error.class() == ErrorClass::Transient,
    }
}
