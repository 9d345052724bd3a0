//! Why a request was refused, and what is to be done about it.

use alloc::string::ToString;

use crate::hash::pinned;

/// Why a request was refused. The state is as it was before, unless [`class`](Self::class) is [`ErrorClass::Transient`]: then a server may have
/// carried it out all the same. Texts are those that etcd's clients compare with (`api/v3rpc/rpctypes/error.go`).
///
/// A [`Store`](super::Store) alone refuses with those before [`Server`](Self::Server); the others are what servers say.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Error {
    /// A key is empty.
    #[error("etcdserver: key is not provided")]
    EmptyKey,
    /// There is no such key whose value or lease could be kept; or a request of a transaction is none.
    #[error("etcdserver: key not found")]
    KeyNotFound,
    /// A value came with the wish to keep the old one.
    #[error("etcdserver: value is provided")]
    ValueProvided,
    /// A lease came with the wish to keep the old one.
    #[error("etcdserver: lease is provided")]
    LeaseProvided,
    /// A transaction has more requests or conditions than [`Config::max_txn_ops`](super::Config::max_txn_ops).
    #[error("etcdserver: too many operations in txn request")]
    TooManyOps,
    /// A transaction would write a key twice.
    #[error("etcdserver: duplicate key given in txn request")]
    DuplicateKey,
    /// A range is to be sorted in a way that there is not.
    #[error("etcdserver: invalid sort option")]
    InvalidSortOption,
    /// That revision is forgotten.
    #[error("etcdserver: mvcc: required revision has been compacted")]
    Compacted,
    /// There is no such revision yet.
    #[error("etcdserver: mvcc: required revision is a future revision")]
    FutureRevision,
    /// There is no such lease.
    #[error("etcdserver: requested lease not found")]
    LeaseNotFound,
    /// There is a lease of that number already.
    #[error("etcdserver: lease already exists")]
    LeaseExists,
    /// A lease would last longer than 9,000,000,000 seconds.
    #[error("etcdserver: too large lease TTL")]
    LeaseTtlTooLarge,
    /// A server refused it for a reason that is none of these, with that gRPC code.
    #[error("the server refused it with gRPC code {0}")]
    Server(u32),
    /// The server's database is full. It takes no writes until somebody makes room and disarms the alarm.
    #[error("etcdserver: mvcc: database space exceeded")]
    NoSpace,
    /// The request is larger than the server takes: 1.5 MiB by default.
    #[error("etcdserver: request is too large")]
    RequestTooLarge,
    /// The server has not caught up with what it was asked before.
    #[error("etcdserver: too many requests")]
    TooManyRequests,
    /// No role of the user's allows it.
    #[error("etcdserver: permission denied")]
    PermissionDenied,
    /// Users are told apart there, and nobody said who asks: no token came.
    #[error("etcdserver: user name is empty")]
    UserEmpty,
    /// There is no such user, or the password is another one.
    #[error("etcdserver: authentication failed, invalid user ID or password")]
    AuthFailed,
    /// A token was asked for where users are not told apart.
    #[error("etcdserver: authentication is not enabled")]
    AuthNotEnabled,
    /// The token has expired, or is none of this server's.
    #[error("etcdserver: invalid auth token")]
    InvalidAuthToken,
    /// Users or roles have changed since the token was given.
    #[error("etcdserver: revision of auth store is old")]
    AuthOldRevision,
    /// The member leads no more, or cannot tell whether it does, and so does not know how leases stand.
    #[error("not a primary lessor")]
    NotPrimary,
    /// The member knows of no leader.
    #[error("etcdserver: no leader")]
    NoLeader,
    /// Another member became the leader meanwhile.
    #[error("etcdserver: leader changed")]
    LeaderChanged,
    /// The leader does not take it at present: it hands over, or has too much under way.
    #[error("raft proposal dropped")]
    ProposalDropped,
    /// The member is being stopped.
    #[error("etcdserver: server stopped")]
    ServerStopped,
    /// The members did not agree on it in time.
    #[error("etcdserver: request timed out")]
    Timeout,
    /// The same, while a leader was lost.
    #[error("etcdserver: request timed out, possibly due to previous leader failure")]
    TimeoutDueToLeaderFail,
    /// The same, while the member did not reach the others.
    #[error("etcdserver: request timed out, possibly due to connection lost")]
    TimeoutDueToConnectionLost,
    /// The member did not catch up with the others in time.
    #[error("etcdserver: request timed out, waiting for the applied index took too long")]
    TimeoutWaitAppliedIndex,
    /// Too few members are well.
    #[error("etcdserver: unhealthy cluster")]
    UnhealthyCluster,
    /// The members do not have the same keys any more, and serve nobody.
    #[error("etcdserver: corrupt cluster")]
    CorruptCluster,
    /// The member is a learner, which does not serve this. Others do.
    #[error("etcdserver: rpc not supported for learner")]
    NotSupportedForLearner,
}

/// What a client does about an [`Error`], as etcd's own does (`client/v3`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum ErrorClass {
    /// It passes by itself: the same request may be sent again after a while, better to another member. It may have been carried out, so a
    /// request that must not be carried out twice has to tell by itself whether it was.
    Transient,
    /// Get a new token, and send the same request with it. It was not carried out.
    NeedsToken,
    /// The same request is refused again.
    Final,
}

impl Error {
    /// All that have a text of the server's, by which they are found.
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

    /// What a server means that answers with a gRPC status, by its message. The code alone does not say it: a member whose leader stalls
    /// answers with 2, as one does that is broken. It counts where the message is none of etcd's.
    ///
    /// ```
    /// use quorate::revision::{Error, ErrorClass};
    ///
    /// assert_eq!(Error::from_grpc(2, "not a primary lessor"), Error::NotPrimary);
    /// assert_eq!(Error::from_grpc(14, "connection refused").class(), ErrorClass::Transient);
    /// ```
    pub fn from_grpc(code: u32, message: &str) -> Self {
        if message == "raft: stopped" {
            return Self::ServerStopped;
        }
        let known = Self::ALL.into_iter().find(|known| known.to_string() == message);
        known.unwrap_or(Self::Server(code))
    }

    /// What is to be done about it.
    ///
    /// | | from where |
    /// |---|---|
    /// | gRPC's `Unavailable` and `Internal` pass | `isHaltErr` in `client.go`, `isSafeRetryImmutableRPC` in `retry.go` |
    /// | so do deadlines and cancellations that are not the caller's own | `isContextError` in `retry_interceptor.go` |
    /// | a learner sends one to the other members | `isSafeRetry` there |
    /// | a token is renewed | `shouldRefreshToken` there |
    /// | `not a primary lessor`, `too many requests` and dropped proposals, which come as `Unknown`, pass | `recvKeepAliveLoop` in `lease.go`, which outlasts every error; `LeaseRenew` and `processInternalRaftRequestOnce` in the server's `v3_server.go` say them before anything is done |
    ///
    /// For a lease that is to be kept alive, etcd's client outlasts final errors too, until the lease's own time is over.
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

    /// A stable name, the same in every binding.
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
            Self::RequestTooLarge => "request_too_large",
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

    /// The number that gRPC has for it, which the JSON gateway answers with.
    pub fn grpc_code(&self) -> u32 {
        match self {
            Self::NotPrimary | Self::ProposalDropped => 2,
            Self::LeaseNotFound => 5,
            Self::PermissionDenied => 7,
            Self::NoSpace | Self::TooManyRequests => 8,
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

    /// Texts and codes are those of `rpctypes/error.go` and `lease/lessor.go`; what is done about them, of `client/v3`.
    #[test]
    fn a_servers_error_is_known_by_its_text() {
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
