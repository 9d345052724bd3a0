//! The events that a watched world records, for diagrams, feeds and logs.

use alloc::boxed::Box;
use alloc::string::String;

use super::contents::Contents;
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

/// The kind of a recorded event, and its details. A `text` is for people, and its wording may change.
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
        #[cfg_attr(feature = "serde", serde(flatten))]
        contents: Box<Contents>,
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
        #[cfg_attr(feature = "serde", serde(flatten))]
        contents: Box<Contents>,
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
        details: Box<Details>,
    },
    /// A client's state changed. For an etcd client, `channel` is `queues`, `holds`, `leads`, `releases`, `loses`,
    /// `watched` or `relists`. For a cluster client it is `redirected`: the client must retry on another node, or
    /// later.
    Learned {
        client: u64,
        channel: &'static str,
        text: String,
        details: Box<Details>,
    },
    /// A client sent a request.
    Asked { client: u64, serial: u64, text: String },
    /// A client's operation ended. `fate` is `ok`, `refused` or `unknown`.
    Answered {
        client: u64,
        serial: u64,
        fate: &'static str,
        text: String,
    },
    /// An action was applied to the world.
    Acted { text: String },
    /// An invariant was violated.
    Violated { invariant: &'static str, text: String },
}

/// The facts of a `told` or a `learned` event. Those that the event does not have are left out when it is serialized.
/// A sentinel's events have none: their text is the payload that Redis defines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Details {
    /// The machine that it is about: the other side of a vote, a suspect, or the server that has replied.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub peer: Option<u64>,
    /// The machine that has reported the failure of `peer`.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub informant: Option<u64>,
    /// The machine that a redirect or a correction names.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub target: Option<u64>,
    /// The client whose lease has ended.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub client: Option<u64>,
    /// The term or epoch of an election, or the term that the leader has at `index`.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub term: Option<u64>,
    /// The index of the entry at which two logs differ.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub index: Option<u64>,
    /// The term of its own entry at `index`, if it has one.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub own_term: Option<u64>,
    /// The code of a refusal, such as `log_behind` or `MOVED`.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub reason: Option<String>,
    /// The number of votes, slots or writes.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub count: Option<u64>,
    /// The number of replicas that have more of the data.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub rank: Option<u64>,
    /// The time until a planned election.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub delay_ms: Option<u64>,
    /// The slot that a redirect names.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub slot: Option<u64>,
    /// The fencing token of a lock or an election.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub token: Option<i64>,
    /// The revision that a watch has reached.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub revision: Option<i64>,
    /// The worker number that a client has claimed.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub worker: Option<u64>,
}

/// Returns boxed [`Details`] with the given fields. Each value may be an `Option` or not.
macro_rules! details {
    ($($field:ident: $value:expr),* $(,)?) => {
        alloc::boxed::Box::new($crate::base::event::Details {
            $($field: $value.into(),)*
            ..Default::default()
        })
    };
}
pub(crate) use details;
