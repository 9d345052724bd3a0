//! The invariants that are checked after every event, and their violations.

use alloc::string::String;
use alloc::vec::Vec;

use crate::base::sentence::Message;

/// A property that the simulator checks during a run.
///
/// Scenario scripts and reports use its [`name`](Self::name), such as `election-safety`. The last four are checked only
/// with the setting `served-within`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Invariant {
    /// At most one leader is elected in a term.
    ElectionSafety,
    /// A leader never overwrites or removes entries of its log.
    LeaderAppendOnly,
    /// If two logs have an entry with the same index and term, they are identical up to that entry.
    LogMatching,
    /// A committed entry is in the log of every leader of a later term.
    LeaderCompleteness,
    /// No two nodes apply different entries at the same index.
    StateMachineSafety,
    /// A node's commit index never decreases while the node runs, and never exceeds its last index.
    CommitMonotone,
    /// A node or sentinel votes for at most one candidate in a term or epoch, even across restarts.
    ///
    /// As in Redis, a cluster replica that has won an election can vote for another in the same epoch.
    OneVote,
    /// The clients' replies are consistent with a single register that executes one operation at a time, in real-time
    /// order.
    ///
    /// The check is Wing and Gong's search, with Lowe's memoization.
    Linearizable,
    /// All nodes go through the same sequence of memberships, and any two quorums of consecutive memberships intersect.
    ConfigurationSafety,
    /// No node receives input that contradicts its state, and all data reads back as it was written.
    ///
    /// In Redis worlds, also: no server is told to replicate itself, no offset lies inside a transaction, and a
    /// sentinel whose only fault is its own slow disk flags no master as down.
    Fence,
    /// At most one sentinel is elected to lead the failover of a master in an epoch.
    ///
    /// Manual failovers are excluded.
    OneLeader,
    /// No two sentinels record different masters for a group with the same configuration epoch.
    ConfigAgreement,
    /// The ledger of lost writes is exact: it lists all writes that were acknowledged and are gone, and no others.
    ///
    /// Masters without a backlog are excluded. A write that is in flight when its last holder dies counts as lost; the
    /// question `lost` leaves it out if it arrives.
    LedgerTruth,
    /// Write loss is bounded. A server that requires replicas accepts no write after hearing from too few for too long,
    /// and a cluster replica that fails over automatically is missing only recent writes.
    ///
    /// The bounds are `min-replicas-max-lag` plus two seconds, and the age that `replica-validity-factor` allows.
    BoundedLoss,
    /// No two masters own the same slot with the same configuration epoch.
    ///
    /// As in Redis, a manual takeover or slot assignment takes an epoch without a vote, and two owners may share it
    /// until the collision is resolved (`clusterBumpConfigEpochWithoutConsensus`).
    OneOwner,
    /// At most one node of a cluster is elected in an epoch.
    OneWinner,
    /// A master that cannot reach a majority of the masters soon stops accepting writes.
    ///
    /// The bound is 1.5 node timeouts, plus half a second and three ticks. As in Redis, a paused master serves waiting
    /// commands before it checks the clock, and one that starts cut off serves until it suspects the others.
    NoLateWrites,
    /// A client reaches the server that owns its key within the redirect limit.
    ///
    /// As in Redis, clients may be redirected in a circle if the target of a migration is replaced. An importing node
    /// may also miss a failover of the slot's owner and consider the cluster down, so `fix` first tells it the owner.
    ReachesOwner,
    /// A watch delivers events in revision order.
    Ordered,
    /// A watch delivers each event at most once.
    Unique,
    /// A watch skips no revision, and delivers no event that did not happen.
    Reliable,
    /// A watch delivers all events of a revision together.
    Atomic,
    /// A lost watch resumes where it stopped.
    Resumable,
    /// After a progress notification for a revision, a watch delivers no event up to that revision.
    Bookmarkable,
    /// A lock's fencing token belongs to one client, and no client acquires the lock while another may still act on it.
    ///
    /// Two workers that generate IDs with the same number and time also violate it.
    OneHolder,
    /// No client writes under a lock that another client has acquired since.
    NoStaleWrites,
    /// A client that is granted a lock or leadership has a key for it, and soon notices if that key is deleted.
    HoldsByKey,
    /// A session lasts as long as its lease, even if a member rejects requests.
    SessionLasts,
    /// A client that waits in a queue is served soon after all faults have ended.
    Served,
    /// Soon after all faults have ended, no abandoned key is left in a queue.
    CleanedUp,
}

impl Invariant {
    /// Returns the invariant's stable name, which is the same in every binding.
    pub fn name(self) -> &'static str {
        match self {
            Self::ElectionSafety => "election-safety",
            Self::LeaderAppendOnly => "leader-append-only",
            Self::LogMatching => "log-matching",
            Self::LeaderCompleteness => "leader-completeness",
            Self::StateMachineSafety => "state-machine-safety",
            Self::CommitMonotone => "commit-monotone",
            Self::OneVote => "one-vote",
            Self::Linearizable => "linearizable",
            Self::ConfigurationSafety => "configuration-safety",
            Self::Fence => "fence",
            Self::OneLeader => "one-leader",
            Self::ConfigAgreement => "config-agreement",
            Self::LedgerTruth => "ledger-truth",
            Self::BoundedLoss => "bounded-loss",
            Self::OneOwner => "one-owner",
            Self::OneWinner => "one-winner",
            Self::NoLateWrites => "no-late-writes",
            Self::ReachesOwner => "reaches-owner",
            Self::Ordered => "ordered",
            Self::Unique => "unique",
            Self::Reliable => "reliable",
            Self::Atomic => "atomic",
            Self::Resumable => "resumable",
            Self::Bookmarkable => "bookmarkable",
            Self::OneHolder => "one-holder",
            Self::NoStaleWrites => "no-stale-writes",
            Self::HoldsByKey => "holds-by-key",
            Self::SessionLasts => "session-lasts",
            Self::Served => "served",
            Self::CleanedUp => "cleaned-up",
        }
    }
}

/// A violation of an invariant, with the evidence for it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct Violation {
    /// The violated invariant.
    pub invariant: Invariant,
    /// The numbers of the nodes involved.
    pub nodes: Vec<u64>,
    /// The term or epoch involved, or 0.
    pub term: u64,
    /// The Raft log index involved, or 0.
    pub index: u64,
    /// A description of the violation.
    pub text: String,
}

/// A violation that a check has found, with the message from which its text was made.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Found {
    violation: Violation,
    message: Message,
}

impl Found {
    pub(crate) fn new(invariant: Invariant, nodes: &[u64], message: Message) -> Self {
        let violation = Violation {
            invariant,
            nodes: nodes.to_vec(),
            term: 0,
            index: 0,
            text: message.text(),
        };
        Self { violation, message }
    }

    /// Adds the term, or the epoch, in which it happened.
    pub(crate) fn in_term(mut self, term: u64) -> Self {
        self.violation.term = term;
        self
    }

    pub(crate) fn at_index(mut self, index: u64) -> Self {
        self.violation.index = index;
        self
    }
}

/// The first violation of each invariant.
#[derive(Clone, Debug, Default)]
pub(crate) struct Violations {
    list: Vec<Violation>,
    messages: Vec<Message>,
}

impl Violations {
    pub(crate) fn add(&mut self, Found { violation, message }: Found) {
        if !self.list.iter().any(|other| other.invariant == violation.invariant) {
            self.list.push(violation);
            self.messages.push(message);
        }
    }

    pub(crate) fn list(&self) -> &[Violation] {
        &self.list
    }

    /// Returns the message for the invariant with this name, if it was violated.
    pub(crate) fn message(&self, name: &str) -> Option<&Message> {
        let position = self
            .list
            .iter()
            .position(|violation| violation.invariant.name() == name)?;
        self.messages.get(position)
    }
}
