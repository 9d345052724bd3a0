//! The kinds of message, by which scripts select messages.

use core::fmt;

use crate::kinds::{Kind, message_name};

/// The kind of a message. `Display` gives the name that scripts use.
///
/// Raft worlds have the names of `raftpb`, and `Request` and `Reply`. Redis worlds have `Connect`, `Accept`, `Close`,
/// and names for the purpose of a command or reply: `Ping`, `Pong`, `Hello`, `Ask`, `Stream` and others. Cluster nodes
/// also send `Meet`, `Fail`, `VoteRequest`, `Vote`, `Update` and `Takeover`. etcd clients have `Call`, `Answer`,
/// `Refusal`, `Watch`, `Progress`, `News` and `End`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageKind(pub(crate) u8);

/// The names of the Raft paper and of Redis, which the Lab shows, without their spaces.
const PROTOCOL_NAMES: [(&str, &str); 15] = [
    ("RequestVote", "Vote"),
    ("RequestVoteReply", "VoteResp"),
    ("PreVoteReply", "PreVoteResp"),
    ("AppendEntries", "App"),
    ("AppendEntriesReply", "AppResp"),
    ("AppendEntries(heartbeat)", "Heartbeat"),
    ("HeartbeatReply", "HeartbeatResp"),
    ("InstallSnapshot", "Snap"),
    ("ForwardedCommand", "Prop"),
    ("is-master-down", "Ask"),
    ("is-master-downReply", "AskReply"),
    ("REPLICAOF", "Slaveof"),
    ("FAILOVER_AUTH_REQUEST", "VoteRequest"),
    ("FAILOVER_AUTH_ACK", "Vote"),
    ("MFSTART", "Takeover"),
];

impl MessageKind {
    /// Returns the message kind with the given name, if there is one.
    pub fn named(name: &str) -> Option<Self> {
        (0..u8::MAX).map(Self).find(|kind| message_name(*kind) == Some(name))
    }

    /// Returns the message kind that a script means: by its own name or by the protocol's, in any letter case.
    pub(crate) fn parse(world: Kind, words: &[&str]) -> Option<Self> {
        let name = words.concat();
        let is_meant = |other: &str| other.eq_ignore_ascii_case(&name);
        let own = PROTOCOL_NAMES
            .iter()
            .find(|(other, _)| is_meant(other))
            .map(|(_, own)| *own);
        let mut kinds = (0..u8::MAX)
            .map(Self)
            .filter(|kind| message_name(*kind).is_some_and(|it| is_meant(it) || Some(it) == own));
        // Raft and the cluster bus both have a `Vote`.
        if world == Kind::Cluster {
            kinds.next_back()
        } else {
            kinds.next()
        }
    }
}

impl fmt::Debug for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(message_name(*self).unwrap_or("?"))
    }
}
