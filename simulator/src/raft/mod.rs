//! A simulated Raft machine: a node, its disk, and the state machine that its group replicates.
//!
//! This folder is the Raft world. It may import `base` and `scene`.

pub(crate) mod action;
mod client;
pub(crate) mod config;
pub(crate) mod drawing;
pub(crate) mod explore;
mod group;
pub(crate) mod invariants;
mod node;
pub(crate) mod payload;
pub(crate) mod questions;
mod registers;
pub(crate) mod store;
pub(crate) mod storm;
pub(crate) mod view;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::{self, Write as _};

use quorate::raft::{
    ConfChangeKind, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Data, Entry, EntryKind,
    Error as RaftError, HardState, Membership, Message, MessageKind, Node, ReadOnly, Role, Snapshot, SnapshotMetadata,
    SoftState, wire,
};

use crate::base::error::Error;
use crate::base::event::What;
use crate::base::hash::Hasher;
use crate::base::network::Address;
use crate::base::sorted::sorted;
use crate::scene::effects::Effects;
use action::RaftAction;
use config::{RaftConfig, Reads};
pub(crate) use group::Group;
use node::disk::Disk;
use node::driver::Pace;
use payload::Payload;
use registers::Registers;

/// The most entries that are kept for a slow follower (etcd's `DefaultSnapshotCatchUpEntries`).
const CATCH_UP_ENTRIES: u64 = 5_000;

/// A replicated state machine.
pub(crate) trait Replicated: Clone + fmt::Debug {
    /// Serializes the whole state, for a snapshot.
    fn encode(&self) -> Vec<u8>;

    /// Replaces the state with a snapshot. An empty snapshot gives the empty state.
    fn load(&mut self, snapshot: &[u8]);

    /// Returns a hash that must be equal on all machines whose last applied entry is `index`.
    fn hash_at(&self, index: u64) -> u64;

    /// Applies an entry, and replies to any client that is waiting for it on this machine.
    fn apply(&mut self, index: u64, data: &[u8], effects: &mut Effects);

    /// Serves the read that was requested with `context`.
    fn read(&mut self, context: &[u8], effects: &mut Effects);

    /// Drops the state and all pending requests.
    fn crash(&mut self);

    /// Returns the stored values by key.
    fn values(&self) -> BTreeMap<String, String>;

    /// Writes the state as text, for state hashes.
    fn describe(&self, into: &mut String);
}

/// An input to a machine other than a message or a tick.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Campaign,
    Propose(Vec<u8>),
    Change {
        transition: ConfChangeTransition,
        changes: Vec<ConfChangeSingle>,
    },
    Transfer(u64),
    Snapshot,
    ForgetLeader,
}

impl Command {
    /// Returns the command for an action, or `None` for a proposal, whose encoding depends on the state machine.
    pub(crate) fn of(action: &RaftAction) -> Option<Self> {
        Some(match action {
            RaftAction::Propose { .. } => return None,
            RaftAction::Timeout(_) => Self::Campaign,
            RaftAction::Transfer { to, .. } => Self::Transfer(*to),
            RaftAction::ForgetLeader(_) => Self::ForgetLeader,
            RaftAction::Snapshot(_) => Self::Snapshot,
            RaftAction::Change {
                transition, changes, ..
            } => Self::Change {
                transition: *transition,
                changes: changes.clone(),
            },
        })
    }
}

/// An observation for the invariant checker.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// The node started, with this log and hard state.
    Started {
        start: (u64, u64),
        log: Vec<Logged>,
        vote: HardState,
    },
    /// Entries were written from index `first` on, replacing any that were there.
    Logged { first: u64, entries: Vec<Logged> },
    /// A snapshot replaced the log.
    Restored { index: u64, term: u64 },
    /// A vote is durable.
    Voted { term: u64, vote: u64 },
    /// An entry was applied. `state` is the hash of the resulting state.
    Applied { index: u64, entry: Logged, state: u64 },
    /// The state machine loaded a snapshot.
    Loaded { index: u64, state: u64 },
    /// The membership at an index, from an applied entry or from a snapshot.
    Configured {
        index: u64,
        applied: bool,
        config: Membership,
    },
    /// The node started an election although its log has two unapplied membership changes.
    StaleMembers { term: u64 },
    /// Whether the node has outputs that were not polled. Until they are, its log and commit index are not compared.
    Unpolled(bool),
    /// The node is fenced, or data did not read back as it was written.
    Broken(String),
}

/// An entry as the checker compares it: its term and a hash of its contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Logged {
    pub(crate) term: u64,
    pub(crate) content: u64,
}

impl Logged {
    fn of(entry: &Entry) -> Self {
        let mut hasher = Hasher::new();
        hasher.u64(u64::from(entry.kind.number()));
        hasher.bytes(&entry.data);
        Self {
            term: entry.term,
            content: hasher.finish(),
        }
    }
}

/// A node with its disk.
#[derive(Clone, Debug)]
pub(crate) struct RaftMachine<S = Registers> {
    id: u64,
    seed: u64,
    config: RaftConfig,
    /// `None` while the machine is down.
    node: Option<Node>,
    disk: Disk,
    state: S,
    applied: u64,
    /// The membership as of `applied`.
    members: ConfState,
    /// The entries that the node has output for applying and that are not applied yet.
    applies: VecDeque<Entry>,
    pace: Pace,
    /// The number of starts. It is mixed into the seed, so that each incarnation has different timeouts.
    starts: u64,
    soft_state: SoftState,
    hard_state: HardState,
}

impl<S: Replicated> RaftMachine<S> {
    /// Creates a machine that is down, with `state` as its empty state machine.
    pub(crate) fn with(state: S, id: u64, seed: u64, config: &RaftConfig) -> Self {
        Self {
            id,
            seed,
            config: config.clone(),
            node: None,
            disk: Disk::new(node::restart::first_stored(id, config)),
            state,
            applied: 0,
            members: ConfState::default(),
            applies: VecDeque::new(),
            pace: Pace::Prompt,
            starts: 0,
            soft_state: SoftState::default(),
            hard_state: HardState::default(),
        }
    }

    pub(crate) fn id(&self) -> u64 {
        self.id
    }

    pub(crate) fn node(&self) -> Option<&Node> {
        self.node.as_ref()
    }

    pub(crate) fn state(&self) -> &S {
        &self.state
    }

    pub(crate) fn state_mut(&mut self) -> &mut S {
        &mut self.state
    }

    pub(crate) fn applied(&self) -> u64 {
        self.applied
    }

    /// Returns the entries in the log, or none while the machine is down.
    pub(crate) fn log(&self) -> Vec<Entry> {
        let node = self.node.as_ref();
        node.map_or_else(Vec::new, |node| {
            node.entries(node.status().first_index, node.last().index + 1)
        })
    }

    // ---- inputs

    /// Emits the facts for a state machine that has loaded a snapshot. The node may be ahead of it, with a newer
    /// snapshot still being written.
    fn emit_loaded(&self, members: &ConfState, effects: &mut Effects) {
        effects.facts.raft.push(Fact::Loaded {
            index: self.applied,
            state: self.state.hash_at(self.applied),
        });
        if !members.voters.is_empty() {
            effects.facts.raft.push(Fact::Configured {
                index: self.applied,
                applied: false,
                config: membership(members),
            });
        }
    }

    fn node_config(&self, trace: bool) -> quorate::raft::Config {
        let config = &self.config;
        let seed = self.seed ^ self.starts.wrapping_mul(0x9e37_79b9_7f4a_7c15);
        quorate::raft::Config {
            election_tick: config.election_ticks,
            heartbeat_tick: config.heartbeat_ticks,
            pre_vote: config.prevote,
            check_quorum: config.check_quorum,
            read_only: match config.reads {
                Reads::Lease => ReadOnly::LeaseBased,
                _ => ReadOnly::Safe,
            },
            disable_proposal_forwarding: !config.forwarding,
            step_down_on_removal: config.step_down_on_removal,
            max_size_per_msg: config.max_message_size,
            max_inflight_msgs: usize::try_from(config.max_inflight).unwrap_or(usize::MAX),
            trace,
            ..quorate::raft::Config::new(self.id, seed)
        }
    }

    pub(crate) fn reconfigure(&mut self, config: &crate::base::config::Config) {
        self.config.timers = config.all().contains(&("timers", "on".into()));
    }

    pub(crate) fn tick(&mut self, effects: &mut Effects) {
        let Some(node) = &mut self.node else {
            return;
        };
        // With timers off, only the leader ticks, so that it sends heartbeats.
        if self.config.timers || self.soft_state.role == Role::Leader {
            let result = node.tick();
            self.record_error(result, effects);
            self.drain(effects);
        }
        self.catch_up(effects);
    }

    /// Handles a message from another node.
    pub(crate) fn receive(&mut self, message: Message, effects: &mut Effects) {
        self.step(message, effects);
        self.drain(effects);
    }

    fn step(&mut self, message: Message, effects: &mut Effects) {
        let mut message = message;
        if self.config.wire {
            let bytes = wire::encode_message(&message, wire::Dialect::RaftRs);
            match wire::decode_message(&bytes, wire::Dialect::RaftRs) {
                Ok(read) if read == message => message = read,
                other => effects
                    .facts
                    .raft
                    .push(Fact::Broken(format!("wrote {message:?}, read {other:?}"))),
            }
        }
        if let Some(node) = &mut self.node {
            let result = node.step(message);
            self.record_error(result, effects);
        }
    }

    /// Proposes an entry. If the node refuses, the error is the leader that it knows, or 0.
    pub(crate) fn propose(&mut self, data: &[u8], effects: &mut Effects) -> Result<(), u64> {
        self.try_request(effects, |node| node.propose(data).map(drop))
    }

    /// Requests a read index. If the node refuses, the error is the leader that it knows, or 0.
    pub(crate) fn read_index(&mut self, context: &[u8], effects: &mut Effects) -> Result<(), u64> {
        self.try_request(effects, |node| node.read_index(context))
    }

    fn try_request(
        &mut self,
        effects: &mut Effects,
        request: impl FnOnce(&mut Node) -> Result<(), RaftError>,
    ) -> Result<(), u64> {
        let node = self.node.as_mut().ok_or(0u64)?;
        let accepted = request(node).map_err(|_| node.soft_state().lead);
        self.drain(effects);
        accepted
    }

    pub(crate) fn delivery_report(&mut self, peer: u64, ok: bool, effects: &mut Effects) {
        if let Some(node) = &mut self.node
            && self.pace.reports_snapshots()
        {
            let result = node.report_snapshot(peer, ok);
            self.record_error(result, effects);
        }
        self.drain(effects);
    }

    pub(crate) fn command(&mut self, command: &Command, effects: &mut Effects) -> Result<(), Error> {
        let Some(node) = &mut self.node else {
            return Err(Error::Down(self.id));
        };
        let result = match command {
            Command::Campaign => node.campaign(),
            Command::Propose(data) => node.propose(data.as_slice()).map(drop),
            Command::Change { transition, changes } => propose_change(node, *transition, changes),
            Command::Transfer(to) => node.transfer_leader(*to),
            Command::ForgetLeader => node.forget_leader(),
            Command::Snapshot => {
                self.take_snapshot(effects);
                Ok(())
            }
        };
        self.drain(effects);
        result.map_err(|error| Error::Refused {
            node: self.id,
            reason: error.to_string(),
        })
    }

    /// Records an error that the node returned for an input.
    fn record_error(&self, result: Result<(), RaftError>, effects: &mut Effects) {
        let node = self.id;
        match result {
            Ok(()) => {}
            Err(error @ RaftError::Corrupt { .. }) => effects.facts.raft.push(Fact::Broken(error.to_string())),
            Err(error) => effects.record(|| What::Refused {
                node,
                reason: error.to_string(),
            }),
        }
    }

    fn record_changes(&mut self, effects: &mut Effects) {
        let Some(node) = &self.node else {
            return;
        };
        let (soft_state, hard_state) = (node.soft_state(), node.hard_state());
        let id = self.id;
        if soft_state != self.soft_state || hard_state.term != self.hard_state.term {
            effects.record(|| What::Role {
                node: id,
                role: role_name(soft_state.role),
                term: hard_state.term,
                lead: soft_state.lead,
            });
        }
        let is_candidate = matches!(soft_state.role, Role::PreCandidate | Role::Candidate);
        if is_candidate && (soft_state.role, hard_state.term) != (self.soft_state.role, self.hard_state.term) {
            let unapplied = node.entries(self.applied + 1, node.last().index + 1);
            if unapplied.iter().filter(|entry| entry.kind != EntryKind::Normal).count() > 1 {
                effects.facts.raft.push(Fact::StaleMembers { term: hard_state.term });
            }
        }
        if hard_state.commit != self.hard_state.commit {
            let index = hard_state.commit;
            effects.record(|| What::Committed { node: id, index });
        }
        self.soft_state = soft_state;
        self.hard_state = hard_state;
    }

    /// Takes a snapshot if the log has outgrown the last one, which keeps the total time linear. `slowest` is the
    /// lowest index that a running node has applied.
    pub(crate) fn compact_log(&mut self, slowest: u64) {
        // A follower that gets a snapshot instead of entries cannot answer the requests in them.
        self.config.snapshot_keep = CATCH_UP_ENTRIES;
        if self.disk.is_log_larger_than_snapshot() {
            self.take_snapshot(&mut Effects::default());
        }
        if let Some(node) = &mut self.node {
            // An error means that the index is already compacted.
            let _ = node.compact(slowest.min(self.disk.snapshot_index()));
        }
    }

    fn take_snapshot(&mut self, effects: &mut Effects) {
        let Some(node) = &mut self.node else {
            return;
        };
        let index = self.applied;
        if index <= self.disk.snapshot_index().max(1) {
            return;
        }
        let Some(term) = node.term_at(index) else {
            return;
        };
        let snapshot = Snapshot {
            data: Data::from(self.state.encode()),
            metadata: SnapshotMetadata {
                conf_state: node.membership().conf_state(),
                index,
                term,
            },
        };
        let accepted = node.snapshot_taken(snapshot.clone());
        if let Err(error @ RaftError::InvalidSnapshot { .. }) = &accepted {
            effects.facts.raft.push(Fact::Broken(error.to_string()));
        }
        if accepted.is_ok() {
            self.disk.store_snapshot(snapshot);
            // An error means that the index is already compacted, which is harmless.
            let _ = node.compact(index.saturating_sub(self.config.snapshot_keep));
            let node = self.id;
            effects.record(|| What::Snapshot { node, index });
        }
    }

    pub(crate) fn is_writing(&self) -> bool {
        self.disk.is_writing()
    }

    /// Hashes all state that determines the machine's future behaviour, except timers and randomness.
    pub(crate) fn hash_relevant_state(&self, into: &mut Hasher) {
        let Some(node) = &self.node else {
            return;
        };
        let mut status = node.status();
        status.election_elapsed = 0;
        status.election_timeout = 0;
        status.votes = sorted(status.votes);
        let entries = node.entries(status.first_index, status.last.index + 1);
        let _ = write!(into, "{status:?} {entries:?}");
        if matches!(self.pace, Pace::Stepped) {
            let _ = write!(into, "{:?}", self.applies);
            self.disk.hash_relevant_state(into);
            // The messages that wait for the writes.
            if self.disk.is_writing() {
                into.u64(node.state_hash());
            }
        }
    }

    /// Writes the machine's state as text, for state hashes.
    pub(crate) fn describe(&self, into: &mut String) {
        let _ = writeln!(into, "node {} lives {}", self.id, self.starts);
        self.disk.describe(into);
        let Some(node) = &self.node else {
            return;
        };
        let (HardState { term, vote, commit }, SoftState { lead, role }) = (node.hard_state(), node.soft_state());
        let _ = writeln!(
            into,
            "{} term {term} vote {vote} lead {lead} commit {commit} applied {} last {}",
            role_name(role),
            self.applied,
            node.last().index
        );
        let _ = writeln!(into, "{}", node.membership());
        for entry in node.entries(node.status().first_index, node.last().index + 1) {
            let _ = writeln!(into, "{} {} {}", entry.index, entry.term, describe_entry(&entry));
        }
        self.state.describe(into);
    }
}

/// Proposes a membership change as if it were forwarded. A change that is not allowed then becomes an empty entry, as
/// in etcd. The lessons rely on this.
fn propose_change(
    node: &mut Node,
    transition: ConfChangeTransition,
    changes: &[ConfChangeSingle],
) -> Result<(), RaftError> {
    let change = ConfChangeV2 {
        transition,
        changes: changes.to_vec(),
        context: Vec::new(),
    };
    let entry = Entry {
        kind: EntryKind::ConfChangeV2,
        ..Entry::normal(wire::encode_change_v2(&change))
    };
    node.step(Message {
        from: node.id(),
        entries: Vec::from([entry]),
        ..Message::new(MessageKind::Prop)
    })
}

fn membership(state: &ConfState) -> Membership {
    Membership {
        incoming: state.voters.iter().copied().collect(),
        outgoing: state.voters_outgoing.iter().copied().collect(),
        learners: state.learners.iter().copied().collect(),
        learners_next: state.learners_next.iter().copied().collect(),
        auto_leave: state.auto_leave,
    }
}

fn send(to: Address, payload: Payload, effects: &mut Effects) {
    effects.sends.push((to, crate::kinds::Payload::Raft(payload)));
}

pub(crate) fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// Returns a short description of an entry. It is part of state hashes.
pub(crate) fn describe_entry(entry: &Entry) -> String {
    match entry.conf_change() {
        Ok(Some(change)) if change.changes.is_empty() => "leave".to_string(),
        Ok(Some(change)) => describe_changes(&change.changes),
        _ if entry.data.is_empty() => "-".to_string(),
        // The data after a NUL is not meant for display.
        _ => String::from_utf8_lossy(entry.data.split(|byte| *byte == 0).next().unwrap_or_default()).into_owned(),
    }
}

/// Formats membership changes as in scripts: `+4`, `-1`, `~3`.
pub(crate) fn describe_changes(changes: &[ConfChangeSingle]) -> String {
    let mut text = String::new();
    for change in changes {
        let sign = match change.kind {
            ConfChangeKind::AddNode => '+',
            ConfChangeKind::RemoveNode => '-',
            ConfChangeKind::AddLearnerNode => '~',
            ConfChangeKind::UpdateNode => '=',
        };
        let space = if text.is_empty() { "" } else { " " };
        let _ = write!(text, "{space}{sign}{}", change.node_id);
    }
    text
}

/// Writes a short description of a message. It is part of state hashes.
pub(crate) fn describe_message(message: &Message, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    use MessageKind as Kind;

    write!(f, "t{}", message.term)?;
    match message.kind {
        Kind::App => {
            write!(f, " {}/{} commit {}", message.index, message.log_term, message.commit)?;
            for entry in &message.entries {
                write!(f, " [{} {} {}]", entry.index, entry.term, describe_entry(entry))?;
            }
            Ok(())
        }
        Kind::AppResp if message.reject => {
            let (hint, term) = (message.reject_hint, message.log_term);
            write!(f, " no {} hint {hint}/{term}", message.index)
        }
        Kind::AppResp => write!(f, " {}", message.index),
        Kind::Vote | Kind::PreVote => write!(f, " {}/{}", message.index, message.log_term),
        Kind::VoteResp | Kind::PreVoteResp => f.write_str(if message.reject { " no" } else { " yes" }),
        Kind::Snap => {
            let index = message.snapshot.as_ref().map_or(0, |snapshot| snapshot.metadata.index);
            write!(f, " {index}")
        }
        Kind::Heartbeat => write!(f, " commit {}", message.commit),
        Kind::Prop | Kind::ReadIndex | Kind::ReadIndexResp => {
            for entry in &message.entries {
                write!(f, " {}", describe_entry(entry))?;
            }
            Ok(())
        }
        _ => Ok(()),
    }
}
