//! Events, which tell an operator what a client does.

use alloc::string::String;
use core::fmt;

use crate::level::Level;

/// What an [`Event`] reports. Each kind lists the fields that it sets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EventKind {
    /// The member at `endpoint` has shown a quorum, for the first time or after a failure.
    Connect,
    /// `endpoint` could not be used because of `cause`. This is reported once until it has worked.
    ConnectFailed,
    /// The member in use, at `endpoint`, has failed with `cause`.
    MemberLost,
    /// The member at `endpoint` has replaced another.
    Failover,
    /// The protocol for `endpoint` has changed, as `cause` says.
    Protocol,
    /// Requests are sent again because of `cause`.
    Retry,
    /// Calls have timed out. `cause` is what the client saw meanwhile.
    Timeout,
    /// The login has failed with `cause`.
    LoginFailed,
    /// The lease `lease` is lost because of `cause`.
    LeaseLost,
    /// The lock `name`, which had `lease`, is lost because of `cause`.
    LockLost,
    /// The leadership of the election `name`, which had `lease`, is lost because of `cause`.
    LeadershipLost,
    /// The worker `name` has lost its number, which had `lease`, because of `cause`.
    NumberLost,
    /// The worker `name` has a number again, with `lease`.
    NumberClaimed,
    /// A watch lists its keys again because of `cause`.
    Relist,
    /// The cluster has gone back to an earlier revision, as `cause` says.
    Restore,
    /// A watch at `endpoint` gets no response, although other requests do.
    WatchHeldBack,
}

impl EventKind {
    /// Returns the stable name, which is the same in every binding.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Connect => "connect",
            Self::ConnectFailed => "connect_failed",
            Self::MemberLost => "member_lost",
            Self::Failover => "failover",
            Self::Protocol => "protocol",
            Self::Retry => "retry",
            Self::Timeout => "timeout",
            Self::LoginFailed => "login_failed",
            Self::LeaseLost => "lease_lost",
            Self::LockLost => "lock_lost",
            Self::LeadershipLost => "leadership_lost",
            Self::NumberLost => "number_lost",
            Self::NumberClaimed => "number_claimed",
            Self::Relist => "relist",
            Self::Restore => "restore",
            Self::WatchHeldBack => "watch_held_back",
        }
    }

    fn level(self) -> Level {
        match self {
            Self::Connect | Self::Protocol | Self::Retry | Self::NumberClaimed => Level::Info,
            _ => Level::Warning,
        }
    }
}

/// Something that an etcd client did or noticed. It never contains keys, values or passwords. `Display` gives a log
/// message.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event {
    /// What happened. This determines which of the optional fields are set.
    pub kind: EventKind,
    /// The log level.
    pub level: Level,
    /// The URL of the member concerned.
    pub endpoint: Option<String>,
    /// The name of the lock, the election or the worker. Bytes that are not UTF-8 are replaced.
    pub name: Option<String>,
    /// The lease's ID.
    pub lease: Option<i64>,
    /// The reason, from the operating system, the TLS library, the server or the client.
    pub cause: Option<String>,
}

impl Event {
    pub(crate) fn new(kind: EventKind, endpoint: Option<&str>, cause: Option<&str>) -> Self {
        Self {
            kind,
            level: kind.level(),
            endpoint: endpoint.map(String::from),
            name: None,
            lease: None,
            cause: cause.map(String::from),
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The quotes around a name escape line ends, which could otherwise forge log lines.
        let [endpoint, name] = [&self.endpoint, &self.name].map(|field| field.as_deref().unwrap_or_default());
        match self.kind {
            EventKind::Connect => write!(f, "connected to the etcd member {endpoint}"),
            EventKind::ConnectFailed => write!(f, "could not use the etcd member {endpoint}"),
            EventKind::MemberLost => write!(f, "lost the etcd member {endpoint}"),
            EventKind::Failover => write!(f, "changed to the etcd member {endpoint}"),
            EventKind::Protocol => write!(f, "etcd {endpoint}"),
            EventKind::Retry => f.write_str("retrying etcd requests"),
            EventKind::Timeout => f.write_str("etcd calls timed out"),
            EventKind::LoginFailed => f.write_str("could not log in to etcd"),
            // `etcdctl` shows leases in hexadecimal.
            EventKind::LeaseLost => write!(f, "lost the etcd lease {:016x}", self.lease.unwrap_or(0)),
            EventKind::LockLost => write!(f, "lost the etcd lock {name:?}"),
            EventKind::LeadershipLost => write!(f, "lost the leadership of the etcd election {name:?}"),
            EventKind::NumberLost => write!(f, "the etcd worker {name:?} lost its number"),
            EventKind::NumberClaimed => write!(f, "the etcd worker {name:?} has a number again"),
            EventKind::Relist => f.write_str("an etcd watch lists its keys again"),
            EventKind::Restore => f.write_str("etcd was restored from a backup, or replaced"),
            EventKind::WatchHeldBack => write!(
                f,
                "etcd {endpoint}: a watch gets no response, although other requests do; a proxy must not buffer \
                 responses (nginx: proxy_buffering off)"
            ),
        }?;
        self.cause.as_ref().map_or(Ok(()), |cause| write!(f, ": {cause}"))
    }
}
