//! etcd's errors, and how a client should handle each.

use alloc::string::ToString;

/// An error that a request failed with. The state is unchanged, unless the [`class`](Self::class) is
/// [`ErrorClass::Transient`]: then the server may have applied the request anyway. The texts are the ones that etcd's
/// clients match on (`api/v3rpc/rpctypes/error.go`).
///
/// A [`Store`](crate::revision::Store) returns only the variants before [`Server`](Self::Server). The others come from
/// servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// The request has an empty key.
    #[error("etcdserver: key is not provided")]
    EmptyKey,
    /// A put with `ignore_value` or `ignore_lease` names a key that does not exist, or a transaction has an empty
    /// operation.
    #[error("etcdserver: key not found")]
    KeyNotFound,
    /// A put has both a value and `ignore_value`.
    #[error("etcdserver: value is provided")]
    ValueProvided,
    /// A put has both a lease and `ignore_lease`.
    #[error("etcdserver: lease is provided")]
    LeaseProvided,
    /// A transaction has more operations or comparisons than
    /// [`Config::max_txn_ops`](crate::revision::Config::max_txn_ops).
    #[error("etcdserver: too many operations in txn request")]
    TooManyOps,
    /// A transaction would write a key twice.
    #[error("etcdserver: duplicate key given in txn request")]
    DuplicateKey,
    /// A range request has an unknown sort order or sort target.
    #[error("etcdserver: invalid sort option")]
    InvalidSortOption,
    /// The requested revision has been compacted.
    #[error("etcdserver: mvcc: required revision has been compacted")]
    Compacted,
    /// The requested revision is greater than the current one.
    #[error("etcdserver: mvcc: required revision is a future revision")]
    FutureRevision,
    /// The lease does not exist, or has expired.
    #[error("etcdserver: requested lease not found")]
    LeaseNotFound,
    /// A lease with the requested ID already exists.
    #[error("etcdserver: lease already exists")]
    LeaseExists,
    /// The requested lease TTL is more than 9,000,000,000 seconds.
    #[error("etcdserver: too large lease TTL")]
    LeaseTtlTooLarge,
    /// Any other server error, with its gRPC status code.
    #[error("the server returned gRPC error code {0}")]
    Server(u32),
    /// The server's database is full. It rejects writes until space is freed and the alarm is disarmed.
    #[error("etcdserver: mvcc: database space exceeded")]
    NoSpace,
    /// The request exceeds the server's size limit, 1.5 MiB by default.
    #[error("etcdserver: request is too large")]
    RequestTooLarge,
    /// The server is overloaded: it is too far behind in applying earlier requests.
    #[error("etcdserver: too many requests")]
    TooManyRequests,
    /// None of the user's roles permits the request.
    #[error("etcdserver: permission denied")]
    PermissionDenied,
    /// Authentication is enabled, and the request has no auth token.
    #[error("etcdserver: user name is empty")]
    UserEmpty,
    /// The user does not exist, or the password is wrong.
    #[error("etcdserver: authentication failed, invalid user ID or password")]
    AuthFailed,
    /// An auth token was requested, but authentication is not enabled.
    #[error("etcdserver: authentication is not enabled")]
    AuthNotEnabled,
    /// The auth token has expired, or was not issued by this server.
    #[error("etcdserver: invalid auth token")]
    InvalidAuthToken,
    /// Users or roles have changed since the auth token was issued.
    #[error("etcdserver: revision of auth store is old")]
    AuthOldRevision,
    /// The member is no longer the leader, or cannot confirm that it is, so it does not know the state of leases.
    #[error("not a primary lessor")]
    NotPrimary,
    /// The member has no known leader.
    #[error("etcdserver: no leader")]
    NoLeader,
    /// The leader changed while the request was in flight.
    #[error("etcdserver: leader changed")]
    LeaderChanged,
    /// The leader dropped the proposal: it is transferring leadership, or has too many uncommitted entries.
    #[error("raft proposal dropped")]
    ProposalDropped,
    /// The member is shutting down.
    #[error("etcdserver: server stopped")]
    ServerStopped,
    /// The request was not committed in time.
    #[error("etcdserver: request timed out")]
    Timeout,
    /// The request timed out, possibly because the leader failed.
    #[error("etcdserver: request timed out, possibly due to previous leader failure")]
    TimeoutDueToLeaderFail,
    /// The request timed out, possibly because the member lost its connections to the other members.
    #[error("etcdserver: request timed out, possibly due to connection lost")]
    TimeoutDueToConnectionLost,
    /// The request timed out while waiting for the member's applied index to catch up.
    #[error("etcdserver: request timed out, waiting for the applied index took too long")]
    TimeoutWaitAppliedIndex,
    /// Too few members are healthy.
    #[error("etcdserver: unhealthy cluster")]
    UnhealthyCluster,
    /// The members' data has diverged, so the cluster rejects requests.
    #[error("etcdserver: corrupt cluster")]
    CorruptCluster,
    /// The member is a learner, which does not serve this request. Send it to another member.
    #[error("etcdserver: rpc not supported for learner")]
    NotSupportedForLearner,
    /// The request exceeds the limit of the server's gRPC library, 2 MiB by default. Its [`code`](Self::code) is that
    /// of [`RequestTooLarge`](Self::RequestTooLarge).
    #[error("grpc: received message larger than max")]
    MessageTooLarge,
}

/// How a client should handle an [`Error`], following etcd's Go client (`client/v3`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum ErrorClass {
    /// A temporary error: retry after a delay, preferably on another member. The request may have been applied, so one
    /// that is not idempotent must detect that itself.
    Transient,
    /// The auth token is missing or invalid: get a new one and retry. The request was not applied.
    NeedsToken,
    /// A permanent error: a retry would fail in the same way.
    Final,
}

impl Error {
    /// The variants that have a fixed server message, for lookup by that message.
    const ALL: [Self; 33] = [
        Self::EmptyKey,
        Self::KeyNotFound,
        Self::ValueProvided,
        Self::LeaseProvided,
        Self::TooManyOps,
        Self::DuplicateKey,
        Self::InvalidSortOption,
        Self::Compacted,
        Self::FutureRevision,
        Self::LeaseNotFound,
        Self::LeaseExists,
        Self::LeaseTtlTooLarge,
        Self::NoSpace,
        Self::RequestTooLarge,
        Self::TooManyRequests,
        Self::PermissionDenied,
        Self::UserEmpty,
        Self::AuthFailed,
        Self::AuthNotEnabled,
        Self::InvalidAuthToken,
        Self::AuthOldRevision,
        Self::NotPrimary,
        Self::NoLeader,
        Self::LeaderChanged,
        Self::ProposalDropped,
        Self::ServerStopped,
        Self::Timeout,
        Self::TimeoutDueToLeaderFail,
        Self::TimeoutDueToConnectionLost,
        Self::TimeoutWaitAppliedIndex,
        Self::UnhealthyCluster,
        Self::CorruptCluster,
        Self::NotSupportedForLearner,
    ];

    /// Converts a gRPC status to an error by matching its message. The code alone is ambiguous: a member whose leader
    /// stalls returns 2, and so does a broken one. The code is used only if the message is not one of etcd's.
    ///
    /// ```
    /// use quorate::revision::{Error, ErrorClass};
    ///
    /// assert_eq!(Error::from_grpc(2, "not a primary lessor"), Error::NotPrimary);
    /// assert_eq!(Error::from_grpc(14, "connection refused").class(), ErrorClass::Transient);
    /// ```
    pub fn from_grpc(code: u32, message: &str) -> Self {
        // A watch's cancel reason is a whole gRPC status, formatted as text.
        let status = message.strip_prefix("rpc error: code = ");
        let message = status
            .and_then(|status| status.split_once(" desc = "))
            .map_or(message, |(_, text)| text);
        if message == "raft: stopped" {
            return Self::ServerStopped;
        }
        // The texts go on with the sizes. The second is from `etcd grpc-proxy`, which has not forwarded the request.
        if message.starts_with("grpc: received message larger than max")
            || message.starts_with("trying to send message larger than max")
        {
            return Self::MessageTooLarge;
        }
        let known = Self::ALL.into_iter().find(|known| known.to_string() == message);
        known.unwrap_or(Self::Server(code))
    }

    /// Returns how a client should handle this error.
    ///
    /// | Rule | Source in etcd |
    /// |---|---|
    /// | gRPC's `Unavailable` and `Internal` are transient | `isHaltErr` in `client.go`, `isSafeRetryImmutableRPC` in `retry.go` |
    /// | So are deadlines and cancellations that the caller did not cause | `isContextError` in `retry_interceptor.go` |
    /// | A request that a learner rejects is retried on other members | `isSafeRetry` in `retry_interceptor.go` |
    /// | An invalid token is refreshed | `shouldRefreshToken` in `retry_interceptor.go` |
    /// | `not a primary lessor`, `too many requests` and dropped proposals arrive as `Unknown`, and are transient | `recvKeepAliveLoop` in `lease.go` retries after every error; `LeaseRenew` and `processInternalRaftRequestOnce` in the server's `v3_server.go` return these before applying anything |
    ///
    /// For keep-alives, etcd's client also retries after final errors, until the lease's TTL has elapsed.
    pub fn class(&self) -> ErrorClass {
        match self {
            Self::TooManyRequests
            | Self::NotPrimary
            | Self::NoLeader
            | Self::LeaderChanged
            | Self::ProposalDropped
            | Self::ServerStopped
            | Self::Timeout
            | Self::TimeoutDueToLeaderFail
            | Self::TimeoutDueToConnectionLost
            | Self::TimeoutWaitAppliedIndex
            | Self::UnhealthyCluster
            | Self::NotSupportedForLearner
            // Cancelled, deadline exceeded, internal, unavailable.
            | Self::Server(1 | 4 | 13 | 14) => ErrorClass::Transient,
            Self::UserEmpty | Self::InvalidAuthToken | Self::AuthOldRevision | Self::Server(16) => ErrorClass::NeedsToken,
            _ => ErrorClass::Final,
        }
    }

    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::EmptyKey => "empty_key",
            Self::KeyNotFound => "key_not_found",
            Self::ValueProvided => "value_provided",
            Self::LeaseProvided => "lease_provided",
            Self::TooManyOps => "too_many_ops",
            Self::DuplicateKey => "duplicate_key",
            Self::InvalidSortOption => "invalid_sort_option",
            Self::Compacted => "compacted",
            Self::FutureRevision => "future_revision",
            Self::LeaseNotFound => "lease_not_found",
            Self::LeaseExists => "lease_exists",
            Self::LeaseTtlTooLarge => "lease_ttl_too_large",
            Self::Server(_) => "server",
            Self::NoSpace => "no_space",
            Self::RequestTooLarge | Self::MessageTooLarge => "request_too_large",
            Self::TooManyRequests => "too_many_requests",
            Self::PermissionDenied => "permission_denied",
            Self::UserEmpty => "user_empty",
            Self::AuthFailed => "auth_failed",
            Self::AuthNotEnabled => "auth_not_enabled",
            Self::InvalidAuthToken => "invalid_auth_token",
            Self::AuthOldRevision => "auth_old_revision",
            Self::NotPrimary => "not_primary",
            Self::NoLeader => "no_leader",
            Self::LeaderChanged => "leader_changed",
            Self::ProposalDropped => "proposal_dropped",
            Self::ServerStopped => "server_stopped",
            Self::Timeout => "timeout",
            Self::TimeoutDueToLeaderFail => "timeout_due_to_leader_fail",
            Self::TimeoutDueToConnectionLost => "timeout_due_to_connection_lost",
            Self::TimeoutWaitAppliedIndex => "timeout_wait_applied_index",
            Self::UnhealthyCluster => "unhealthy_cluster",
            Self::CorruptCluster => "corrupt_cluster",
            Self::NotSupportedForLearner => "not_supported_for_learner",
        }
    }

    /// Returns the gRPC status code, which the JSON gateway also reports.
    pub fn grpc_code(&self) -> u32 {
        match self {
            Self::NotPrimary | Self::ProposalDropped => 2,
            Self::LeaseNotFound => 5,
            Self::PermissionDenied => 7,
            Self::NoSpace | Self::TooManyRequests | Self::MessageTooLarge => 8,
            Self::LeaseExists | Self::AuthNotEnabled | Self::NotSupportedForLearner => 9,
            Self::Compacted | Self::FutureRevision | Self::LeaseTtlTooLarge => 11,
            Self::NoLeader
            | Self::LeaderChanged
            | Self::ServerStopped
            | Self::Timeout
            | Self::TimeoutDueToLeaderFail
            | Self::TimeoutDueToConnectionLost
            | Self::TimeoutWaitAppliedIndex
            | Self::UnhealthyCluster => 14,
            Self::CorruptCluster => 15,
            Self::InvalidAuthToken => 16,
            Self::Server(code) => *code,
            _ => 3,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Texts and codes come from `rpctypes/error.go` and `lease/lessor.go`, and classes from `client/v3`.
    #[test]
    fn server_errors_are_recognized_by_message() {
        use ErrorClass::{Final, NeedsToken, Transient};

        for (code, text, error, class) in [
            (2, "not a primary lessor", Error::NotPrimary, Transient),
            (14, "etcdserver: no leader", Error::NoLeader, Transient),
            (14, "etcdserver: leader changed", Error::LeaderChanged, Transient),
            (2, "etcdserver: too many requests", Error::TooManyRequests, Transient),
            (2, "raft proposal dropped", Error::ProposalDropped, Transient),
            (2, "raft: stopped", Error::ServerStopped, Transient),
            (14, "etcdserver: request timed out", Error::Timeout, Transient),
            (
                9,
                "etcdserver: rpc not supported for learner",
                Error::NotSupportedForLearner,
                Transient,
            ),
            (14, "connection refused", Error::Server(14), Transient),
            (4, "context deadline exceeded", Error::Server(4), Transient),
            (
                16,
                "etcdserver: invalid auth token",
                Error::InvalidAuthToken,
                NeedsToken,
            ),
            (
                3,
                "etcdserver: revision of auth store is old",
                Error::AuthOldRevision,
                NeedsToken,
            ),
            (7, "etcdserver: permission denied", Error::PermissionDenied, Final),
            (8, "etcdserver: mvcc: database space exceeded", Error::NoSpace, Final),
            (
                11,
                "etcdserver: mvcc: required revision has been compacted",
                Error::Compacted,
                Final,
            ),
            (2, "something else", Error::Server(2), Final),
        ] {
            let found = Error::from_grpc(code, text);
            assert_eq!((found, found.class()), (error, class), "{text}");
        }
        for error in Error::ALL {
            assert_eq!(Error::from_grpc(error.grpc_code(), &error.to_string()), error);
        }
    }
}
