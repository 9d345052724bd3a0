//! Diagnostics that explain a sentinel's decisions, for logs and visualizers.

use alloc::string::String;
use alloc::vec::Vec;

use crate::sentinel::Millis;

/// A diagnostic that explains one decision of a sentinel. Masters are identified by name, replicas by `host:port`, and
/// sentinels by run ID. Times are in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "the field names are self-explanatory, and each variant is documented"
)]
pub enum Trace {
    /// An instance was marked subjectively down.
    Down { instance: String, reason: DownReason },
    /// The master is subjectively down, but fewer sentinels than the quorum agree.
    QuorumMissing { master: String, agree: u32, quorum: u32 },
    /// No failover starts before `until`, because this sentinel recently attempted one or voted for another sentinel.
    FailoverHeldBack { master: String, until: Millis },
    /// This sentinel granted its vote for an epoch.
    VoteGiven { master: String, to: String, epoch: u64 },
    /// This sentinel refused a vote request, and replied with its existing vote.
    VoteKept {
        master: String,
        asked: String,
        asked_epoch: u64,
        vote: Option<String>,
        epoch: u64,
    },
    /// A sentinel asked whether a master is down, but no master is monitored at that address.
    UnknownAddress { host: String, port: u16 },
    /// The vote tally while this sentinel waits to be elected.
    VotesCounted {
        master: String,
        epoch: u64,
        votes: Vec<(String, u32)>,
        voters: u32,
        majority: u32,
        quorum: u32,
        winner: Option<String>,
    },
    /// A replica is not eligible for promotion.
    ReplicaPassedOver {
        master: String,
        replica: String,
        reason: ReplicaRefusal,
    },
    /// A replica was selected as the best one eligible for promotion.
    ReplicaChosen {
        master: String,
        replica: String,
        priority: u32,
        offset: u64,
    },
    /// The failover cannot end yet, because the promoted replica is down.
    EndHeldBack { master: String },
    /// A misconfigured replica needs to be reconfigured, but that is postponed.
    RepairHeldBack { instance: String, reason: RepairDelay },
    /// A hello message was ignored.
    HelloIgnored { payload: String, reason: HelloRefusal },
    /// A hello message announced a configuration epoch older than the known one.
    HelloNotNewer { master: String, epoch: u64, known: u64 },
    /// A reply had an unexpected format for its command, and was ignored.
    ReplyIgnored { instance: String, command: String },
    /// A PING got a reply other than `PONG`, `LOADING` or `MASTERDOWN`, so the instance does not count as available.
    PongRefused { instance: String, reply: String },
    /// The sentinel entered TILT mode, and takes no action before `until`.
    Tilted { until: Millis },
    /// A connection was closed for inactivity.
    LinkSilent { instance: String, subscription: bool },
    /// A link has too many unanswered commands, so periodic commands are skipped.
    LinkFull { instance: String },
    /// An instance was not added, because `max_instances` has been reached.
    TooManyInstances { instance: String },
}

/// The reason why an instance is subjectively down (`sentinelCheckSubjectivelyDown`). Times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(missing_docs, reason = "the field names are self-explanatory")]
pub enum DownReason {
    /// The instance has given no valid PING reply for longer than the limit.
    Silent { elapsed: Millis, limit: Millis },
    /// The master has reported the replica role for longer than the limit.
    ReportsReplica { elapsed: Millis, limit: Millis },
    /// The master restarted, and has been unable to serve for longer than the limit. That is 0 if it has lost data.
    Rebooted { elapsed: Millis, limit: Millis },
}

/// The reason why a replica is not eligible for promotion (`sentinelSelectSlave`). Times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(missing_docs, reason = "the field names are self-explanatory")]
pub enum ReplicaRefusal {
    /// The replica is down.
    Down,
    /// The sentinel is not connected to the replica.
    Disconnected,
    /// The replica has given no valid PING reply for longer than the limit.
    Silent { elapsed: Millis, limit: Millis },
    /// The replica's priority is 0.
    PriorityZero,
    /// The replica's last INFO reply is older than the limit, or there has been none.
    InfoTooOld { elapsed: Option<Millis>, limit: Millis },
    /// The replica's link to its master has been down too long, relative to how long this sentinel has seen the master
    /// down.
    LinkDownTooLong { elapsed: Millis, limit: Millis },
    /// In the `strict` profile, the replica has never had the master's data, or has dropped it.
    NoData,
}

/// The reason why reconfiguring a misconfigured replica is postponed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum RepairDelay {
    /// The master is down, does not report the master role, or has no recent INFO reply.
    MasterNotSane,
    /// The replica was down recently.
    WasDown,
    /// The misconfiguration is recent, so a hello message announcing a failover may still arrive.
    TooEarly,
    /// The sentinel is not connected to the replica.
    Disconnected,
}

/// The reason why a hello message was ignored (`sentinelProcessHelloMessage`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum HelloRefusal {
    /// The hello came from this sentinel itself.
    Own,
    /// The hello does not have exactly eight fields.
    Malformed,
    /// The hello is about a master that this sentinel does not monitor.
    UnknownMaster,
    /// The sender's address is invalid or, in the `strict` profile, the master's address is.
    BadAddress,
}
