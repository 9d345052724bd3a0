//! The events that a watched world records, for diagrams, feeds and logs.

use alloc::string::String;

use super::message_kind::MessageKind;
use super::network::{Address, Loss};
use super::time::Time;

/// An event that a watched world has recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Event {
    /// The number of events that the world had processed before this one.
    pub number: u64,
    /// The time of the event, in microseconds since the world began.
    pub at: Time,
    /// The kind of event and its details.
    #[cfg_attr(feature = "serde", serde(flatten))]
    pub what: What,
}

/// The kind of a recorded event, and its details.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[allow(
    missing_docs,
    reason = "the field names are self-explanatory; each variant is documented"
)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[cfg_attr(feature = "serde", serde(tag = "what", rename_all = "kebab-case"))]
pub enum What {
    /// A message was sent.
    Sent {
        message: u64,
        kind: MessageKind,
        from: Address,
        to: Address,
        text: String,
    },
    /// A message was lost. It has no number if it was lost as it was sent.
    Lost {
        message: Option<u64>,
        kind: MessageKind,
        from: Address,
        to: Address,
        why: Loss,
    },
    /// A message arrived.
    Delivered {
        message: u64,
        kind: MessageKind,
        from: Address,
        to: Address,
        sent: Time,
        text: String,
    },
    /// A machine's disk write became durable.
    Durable { node: u64 },
    /// A machine's role, term or leader changed.
    Role {
        node: u64,
        role: &'static str,
        term: u64,
        lead: u64,
    },
    /// A machine's commit index changed to `index`.
    Committed { node: u64, index: u64 },
    /// A machine applied the log entry at `index`.
    Applied { node: u64, index: u64, text: String },
    /// A machine took or installed a snapshot.
    Snapshot { node: u64, index: u64 },
    /// A machine applied a membership change.
    Configured { node: u64, index: u64, text: String },
    /// A machine refused an input.
    Refused { node: u64, reason: String },
    /// A machine crashed and lost all state that was not durable.
    Crashed { node: u64 },
    /// A machine started.
    Started { node: u64 },
    /// A machine was paused or resumed.
    Paused { node: u64, paused: bool },
    /// A machine reported a decision or its reason. The `channel` depends on the machine:
    ///
    /// - A sentinel: the Pub/Sub channel on which it publishes the event.
    /// - A cluster node: `pfail`, `fail`, `votes`, `wins` and others.
    /// - A Raft node: `votes`, `refuses`, `ignores`, `rejects`, `drops` and others. An etcd member also has
    ///   `lease ended`.
    /// - A Redis server: `loses`, when it has lost the last copy of acknowledged writes.
    Told {
        node: u64,
        channel: &'static str,
        text: String,
    },
    /// A client's state changed. For an etcd client, `channel` is `queues`, `holds`, `leads`, `releases`, `loses`,
    /// `watched` or `relists`. For a cluster client it is `redirected`: the client must retry on another node, or
    /// later.
    Learned {
        client: u64,
        channel: &'static str,
        text: String,
    },
    /// A client sent a request.
    Asked { client: u64, serial: u64, text: String },
    /// A client's operation ended.
    Answered { client: u64, serial: u64, text: String },
    /// An action was applied to the world.
    Acted { text: String },
    /// An invariant was violated.
    Violated { invariant: &'static str, text: String },
}
