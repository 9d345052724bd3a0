//! What is in a message, and what comes of an input.

use alloc::vec::Vec;
use core::fmt;

use crate::cluster;
use crate::event::What;
use crate::network::Address;
use crate::raft;
use crate::redis;
use crate::revision;
use crate::sentinel;
use crate::time::Time;

/// What kind of message it is. `Display` gives its name, by which scripts know it.
///
/// In worlds of Raft those are the names of `raftpb`, `Request` and `Reply`; in those of servers, `Connect`, `Accept`, `Close`, and what
/// commands and replies are about: `Ping`, `Pong`, `Hello`, `Ask`, `Stream`... Nodes of a cluster also say `Meet`, `Fail`, `VoteRequest`,
/// `Vote`, `Update` and `Takeover`. Clients of etcd have `Call`, `Answer`, `Refusal`, `Watch`, `Progress`, `News` and `End`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageKind(pub(crate) u8);

impl MessageKind {
    /// The kind of that name.
    pub fn named(name: &str) -> Option<Self> {
        (0..u8::MAX).map(Self).find(|kind| kind.name() == Some(name))
    }

    /// No two kinds have the same name, nor the same number: each kind of world has some of its own.
    fn name(self) -> Option<&'static str> {
        raft::payload::name(self)
            .or_else(|| revision::payload::name(self))
            .or_else(|| redis::payload::name(self))
    }
}

impl fmt::Debug for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for MessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name().unwrap_or("?"))
    }
}

/// What a message holds.
#[derive(Clone, Debug)]
pub(crate) enum Payload {
    Raft(raft::payload::Payload),
    Redis(redis::payload::Payload),
    Revision(revision::payload::Payload),
}

impl Payload {
    pub(crate) fn kind(&self) -> MessageKind {
        match self {
            Self::Raft(payload) => payload.kind(),
            Self::Redis(payload) => payload.kind(),
            Self::Revision(payload) => payload.kind(),
        }
    }

    /// Whether who sends it learns what became of it, as from a transport that sends large messages by themselves.
    pub(crate) fn is_reported(&self) -> bool {
        match self {
            Self::Raft(payload) => payload.is_reported(),
            Self::Redis(_) | Self::Revision(_) => false,
        }
    }

    /// The connection that it goes over, if it does not travel alone.
    pub(crate) fn connection(&self) -> Option<u64> {
        match self {
            Self::Raft(_) => None,
            Self::Redis(payload) => Some(payload.connection),
            Self::Revision(payload) => Some(payload.stream),
        }
    }

    /// What is answered where nobody is there.
    pub(crate) fn reset(&self) -> Option<Self> {
        match self {
            Self::Raft(_) => None,
            Self::Redis(payload) => payload.reset().map(Self::Redis),
            Self::Revision(payload) => payload.reset().map(Self::Revision),
        }
    }
}

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Raft(payload) => payload.fmt(f),
            _ if !cfg!(feature = "all-kinds") => Ok(()),
            Self::Redis(payload) => payload.fmt(f),
            Self::Revision(payload) => payload.fmt(f),
        }
    }
}

/// What came of one input to a machine or a client.
#[derive(Clone, Debug, Default)]
pub(crate) struct Effects {
    /// Whether anybody wants to see what happens.
    pub(crate) watched: bool,
    /// Whether what happens is known already, for the world was further: then it is only counted.
    pub(crate) is_known: bool,
    pub(crate) known: usize,
    pub(crate) sends: Vec<(Address, Payload)>,
    /// How many writes were begun.
    pub(crate) writes: usize,
    /// Whether the machine is to crash in a moment, and restart quickly.
    pub(crate) crash_soon: bool,
    /// That the client looks again, with this token, after so long.
    pub(crate) wake: Option<(u64, Time)>,
    /// What a reader of the run wants to see.
    pub(crate) seen: Vec<What>,
    /// What invariants of Raft look at.
    pub(crate) raft: Vec<raft::Fact>,
    /// What invariants look at of servers.
    pub(crate) redis: Vec<redis::Fact>,
    /// What invariants of Sentinel look at.
    pub(crate) sentinel: Vec<sentinel::Fact>,
    /// What invariants of Redis Cluster look at.
    pub(crate) cluster: Vec<cluster::Fact>,
    /// What invariants of etcd look at.
    pub(crate) revision: Vec<revision::Fact>,
}

impl Effects {
    pub(crate) fn clear(&mut self) {
        self.sends.clear();
        self.writes = 0;
        self.crash_soon = false;
        self.wake = None;
        self.seen.clear();
        self.raft.clear();
        self.redis.clear();
        self.sentinel.clear();
        self.cluster.clear();
        self.revision.clear();
    }

    /// Shows something to whoever watches.
    pub(crate) fn see(&mut self, what: impl FnOnce() -> What) {
        match (self.watched, self.is_known) {
            (false, _) => {}
            (true, true) => self.known += 1,
            (true, false) => self.seen.push(what()),
        }
    }
}
