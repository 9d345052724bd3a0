//! The settings of a Raft group.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::settings::{number, settings, switch};
use crate::kinds::Setup;

/// The method by which a Raft group serves the clients' reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reads {
    /// ReadIndex: the leader confirms its leadership with a quorum (§6.4 of Ongaro's dissertation).
    Index,
    /// The leader relies on its lease (§6.4.1 of Ongaro's dissertation). This needs `check-quorum`.
    Lease,
    /// Each read is an entry in the log.
    Log,
    /// Any node replies from its local state. This is not linearizable.
    Local,
}

/// A Raft rule that can be broken, to see which invariant it protects.
#[cfg(feature = "broken-rules")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Broken {
    /// One of the node's own rules.
    Node(quorate::raft::BrokenRule),
    /// The node loses its vote when it restarts.
    ForgetVote,
}

#[cfg(feature = "broken-rules")]
impl Broken {
    /// The rules that matter under any driver, by name.
    pub const ALL: [(&'static str, Self); 9] = {
        use quorate::raft::BrokenRule as Rule;
        [
            ("commit-old-term", Self::Node(Rule::CommitOldTerm)),
            ("vote-without-log-check", Self::Node(Rule::VoteWithoutLogCheck)),
            ("forget-vote", Self::ForgetVote),
            ("commit-on-half", Self::Node(Rule::CommitOnHalf)),
            ("switch-directly", Self::Node(Rule::SwitchDirectly)),
            ("read-without-asking", Self::Node(Rule::ReadWithoutAsking)),
            ("append-unmatched", Self::Node(Rule::AppendUnmatched)),
            ("leader-rewrites", Self::Node(Rule::LeaderRewrites)),
            ("commit-goes-back", Self::Node(Rule::CommitGoesBack)),
        ]
    };

    /// The rules that matter when the driver delays or loses something, by name.
    pub const WITH_SLOW_DRIVERS: [(&'static str, Self); 10] = {
        use quorate::raft::BrokenRule as Rule;
        [
            ("lead-before-durable", Self::Node(Rule::LeadBeforeDurable)),
            ("campaign-before-durable", Self::Node(Rule::CampaignBeforeDurable)),
            ("keep-overtaken-size", Self::Node(Rule::KeepOvertakenSize)),
            ("apply-overtaken-change", Self::Node(Rule::ApplyOvertakenChange)),
            ("snapshot-without-sync", Self::Node(Rule::SnapshotWithoutSync)),
            (
                "refuse-applied-beyond-commit",
                Self::Node(Rule::RefuseAppliedBeyondCommit),
            ),
            ("forget-committed-changes", Self::Node(Rule::ForgetCommittedChanges)),
            ("read-before-applied", Self::Node(Rule::ReadBeforeApplied)),
            ("never-resend-snapshot", Self::Node(Rule::NeverResendSnapshot)),
            ("hide-removal", Self::Node(Rule::HideRemoval)),
        ]
    };

    fn named() -> impl Iterator<Item = (&'static str, Self)> {
        Self::ALL.into_iter().chain(Self::WITH_SLOW_DRIVERS)
    }
}

settings! {
    /// The settings of a Raft group. [`RaftConfig::default`] gives a group of five.
    RaftConfig {
        /// The initial number of members, from 1 to 9.
        "nodes" nodes: u64, number = 5;
        /// The number of additional machines that run but are not members yet. With `nodes`, at most 9.
        "spares" spares: u64, number = 0;
        /// The election timeout in ticks. The actual timeout is random, from this value to twice this value minus one.
        "election-ticks" election_ticks: u64, number = 15;
        /// The number of ticks between heartbeats.
        "heartbeat-ticks" heartbeat_ticks: u64, number = 5;
        /// Whether election timers run. If off, a node starts an election only on a `timeout` action.
        "timers" timers: bool, switch = true;
        /// Whether a node runs a pre-vote before it starts an election (§9.6 of Ongaro's dissertation).
        "prevote" prevote: bool, switch = false;
        /// Whether a leader steps down without a quorum, and a follower ignores candidates while it has a leader (§6.2
        /// of Ongaro's dissertation).
        "check-quorum" check_quorum: bool, switch = false;
        /// Whether a leader that is removed from the group steps down at once.
        "step-down-on-removal" step_down_on_removal: bool, switch = false;
        /// Whether followers forward proposals to the leader. If off, they refuse them.
        "forwarding" forwarding: bool, switch = true;
        /// The method by which the clients' reads are served: `index`, `lease`, `log` or `local`.
        "reads" reads: Reads, reads = Reads::Index;
        /// The maximum size of the entries in one message, in bytes.
        "max-message-size" max_message_size: u64, number = 1 << 20;
        /// The maximum number of unacknowledged append messages to one member.
        "max-inflight" max_inflight: u64, number = 256;
        /// The number of applied entries between two snapshots, or 0 for no automatic snapshots.
        "snapshot-every" snapshot_every: u64, number = 0;
        /// The number of entries before its snapshot that a node keeps in its log.
        "snapshot-keep" snapshot_keep: u64, number = 2;
        /// Whether each message is encoded to the wire format and decoded again.
        "wire" wire: bool, switch = false;
        /// Whether the state machine uses client sessions to detect repeated requests (§6.3 of Ongaro's dissertation).
        "sessions" sessions: bool, switch = true;
    }
    and {
        /// The rules that are broken. Empty by default.
        #[cfg(feature = "broken-rules")]
        broken: Vec<Broken> = Vec::new();
    }
}

impl RaftConfig {
    pub(crate) fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        self.set_own(name, value)
    }

    pub(crate) fn all(&self) -> Vec<(&'static str, String)> {
        self.own()
    }

    pub(crate) fn validate(&self) -> Result<(), Error> {
        let reason = if self.nodes == 0 || self.nodes.saturating_add(self.spares) > MAX_NODES {
            "nodes and spares together must be 1 to 9"
        } else if self.reads == Reads::Lease && !self.check_quorum {
            "lease reads need check-quorum"
        } else if self.election_ticks <= self.heartbeat_ticks || self.heartbeat_ticks == 0 {
            "election-ticks must be more than heartbeat-ticks, which must be at least 1"
        } else if self.election_ticks > 1_000_000 {
            "election-ticks must be at most 1000000"
        } else if self.max_inflight == 0 {
            "max-inflight must be at least 1"
        } else {
            return Ok(());
        };
        Err(Error::InvalidConfig(reason))
    }

    /// Returns the number of machines, including spares.
    pub(crate) fn machines(&self) -> u64 {
        self.nodes + self.spares
    }

    /// Disables the Raft rule with the given name, to show what it protects against.
    ///
    /// # Errors
    /// [`Error::UnknownRule`]; [`Error::BrokenRulesAbsent`] without the feature `broken-rules`.
    pub fn break_rule(&mut self, name: &str) -> Result<(), Error> {
        cfg_select! {
            feature = "broken-rules" => {
                let rule = Broken::named().find(|(known, _)| *known == name);
                let (_, rule) = rule.ok_or_else(|| Error::UnknownRule(name.to_string()))?;
                if !self.broken.contains(&rule) {
                    self.broken.push(rule);
                }
                Ok(())
            }
            _ => Err(Error::BrokenRulesAbsent(name.to_string())),
        }
    }

    pub(crate) fn broken_rules(&self) -> Vec<&'static str> {
        cfg_select! {
            feature = "broken-rules" => {
                let broken = Broken::named().filter(|(_, rule)| self.broken.contains(rule));
                broken.map(|(name, _)| name).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// The maximum number of machines.
const MAX_NODES: u64 = 9;

/// Uses the default settings for the network, clients and clocks.
impl From<RaftConfig> for Config {
    fn from(config: RaftConfig) -> Self {
        Self {
            setup: Setup::Raft(config),
            ..Self::default()
        }
    }
}

mod reads {
    use super::*;

    const NAMES: [(&str, Reads); 4] = [
        ("index", Reads::Index),
        ("lease", Reads::Lease),
        ("log", Reads::Log),
        ("local", Reads::Local),
    ];

    pub(super) fn parse(text: &str) -> Option<Reads> {
        NAMES.iter().find(|(name, _)| *name == text).map(|(_, reads)| *reads)
    }

    pub(super) fn print(value: &Reads) -> String {
        let name = NAMES.iter().find(|(_, reads)| reads == value);
        name.map_or("index", |(name, _)| name).to_string()
    }
}

impl Config {
    /// Returns the settings for a Raft group with `nodes` members.
    pub fn raft(nodes: u64) -> Self {
        RaftConfig {
            nodes,
            ..RaftConfig::default()
        }
        .into()
    }
}
