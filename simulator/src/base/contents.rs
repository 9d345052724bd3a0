//! The contents of messages and log entries, as typed fields.

use alloc::string::String;
use alloc::vec::Vec;

/// The contents of a message. A field that the message does not have is left out when it is serialized.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Contents {
    /// The fields of a message between Raft members, also those of etcd.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub raft: Option<RaftMessageView>,
    /// The words of a Redis command: up to 100, each cut after 100 bytes. An event has up to 8 words.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub command: Option<Vec<String>>,
    /// The sender's current epoch, in a message on the cluster bus.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub epoch: Option<u64>,
    /// The machine whose failure a `Fail` on the cluster bus announces.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub failed: Option<u64>,
    /// The first word in a piece of Redis' replication stream, such as `PING` or `REPLCONF`.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub streamed: Option<String>,
    /// The operation that a client asks of a Raft group, as a script writes it: `x=1`, `x+=1` or `x?`.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub op: Option<String>,
    /// The value of a successful reply from Redis or a Raft group, or the elements of an array. It is cut like a
    /// command, and is empty if there is no value.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub reply: Option<Vec<String>>,
    /// The text of an error reply from Redis, or of a Raft member's refusal.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub error: Option<String>,
}

/// A message between two Raft members. A number that its kind does not use is 0.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct RaftMessageView {
    /// The sender's term.
    pub term: u64,
    /// The index of the entry before the appended ones, of a candidate's or a snapshot's last entry, or of the entry
    /// that a reply is about.
    pub index: u64,
    /// The term of that entry, in a request.
    pub log_term: u64,
    /// The leader's commit index.
    pub commit: u64,
    /// Whether a reply refuses the vote or the entries.
    pub reject: bool,
    /// The entries that it carries.
    pub entries: Vec<EntryView>,
}

/// An entry of a Raft log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct EntryView {
    /// The entry's log index.
    pub index: u64,
    /// The term in which the entry was created.
    pub term: u64,
    /// The kind of entry: `normal` or `conf-change`.
    pub kind: &'static str,
    /// A description of the contents: `c1#2 x=1`, `+4 -1`, or `-` for an empty entry.
    pub text: String,
    /// Its command or change without the client's ID, such as `x=1` or `+4 -1`. It is empty for an empty entry.
    pub command: String,
}
