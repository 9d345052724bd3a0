//! A Raft node as a machine of the world: its disk, and the state machine that its group replicates.

pub(crate) mod action;
mod client;
pub(crate) mod config;
mod disk;
pub(crate) mod drawing;
mod driver;
pub(crate) mod explore;
mod group;
pub(crate) mod invariants;
pub(crate) mod payload;
pub(crate) mod questions;
mod reasons;
mod registers;
mod restart;
mod store;
pub(crate) mod storm;
pub(crate) mod view;
mod world;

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

use crate::error::Error;
use crate::event::What;
use crate::hash::Hasher;
use crate::network::Address;
use crate::payload::Effects;
use action::RaftAction;
use config::{RaftConfig, Reads};
use disk::Disk;
use driver::Pace;
pub(crate) use group::Group;
use payload::Payload;
use registers::Registers;

/// What a group replicates.
pub(crate) trait Replicated: Clone + fmt::Debug {
    /// All of it, for a snapshot.
    fn encode(&self) -> Vec<u8>;

    /// Takes what a snapshot holds in place of what is here. An empty one holds nothing.
    fn load(&mut self, snapshot: &[u8]);

    /// What of it is compared between machines that applied the entry at that index last.
    fn hash_at(&self, index: u64) -> u64;

    /// Applies what an entry says, and answers whoever waits for it here.
    fn apply(&mut self, index: u64, data: &[u8], effects: &mut Effects);

    /// The read that was asked for with that context takes place.
    fn read(&mut self, context: &[u8], effects: &mut Effects);

    /// The machine stops: it holds nothing, and nobody waits for it.
    fn crash(&mut self);

    /// What it holds, by name.
    fn values(&self) -> BTreeMap<String, String>;

    /// What is worth comparing, as text.
    fn describe(&self, into: &mut String);
}

/// What a machine can be told to do, beside what messages and the clock tell it.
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
    /// What an action tells a machine; none if it proposes something, for that is said by clients.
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

/// What invariants look at.
#[derive(Clone, Debug)]
pub(crate) enum Fact {
    /// The node started, with this log and hard state.
    Started {
        start: (u64, u64),
        log: Vec<Logged>,
        vote: HardState,
    },
    /// The log goes on from `first`; what stood there is gone.
    Logged { first: u64, entries: Vec<Logged> },
    /// The log starts anew behind a snapshot.
    Restored { index: u64, term: u64 },
    /// A vote is durable.
    Voted { term: u64, vote: u64 },
    /// An entry was applied, and leaves this state.
    Applied { index: u64, entry: Logged, state: u64 },
    /// The state machine's state is that of a snapshot.
    Loaded { index: u64, state: u64 },
    /// The membership as of an index: by an entry that was applied, or by a snapshot.
    Configured {
        index: u64,
        applied: bool,
        config: Membership,
    },
    /// The node stands for election although its log has two membership changes that it has not applied.
    StaleMembers { term: u64 },
    /// Whether the node has outputs that were not polled. Until they are, its log and commit index are not compared.
    Unpolled(bool),
    /// The node takes nothing more, or read something else than was written.
    Broken(String),
}

/// What is compared of an entry.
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
    /// None while it is down.
    node: Option<Node>,
    disk: Disk,
    state: S,
    applied: u64,
    /// The members as of `applied`.
    members: ConfState,
    /// Entries that were handed out and are not applied yet.
    applies: VecDeque<Entry>,
    pace: Pace,
    /// How often it started: each life draws other timeouts.
    lives: u64,
    soft_state: SoftState,
    hard_state: HardState,
}

impl<S: Replicated> RaftMachine<S> {
    /// A machine that is down, with a state machine that holds nothing.
    pub(crate) fn with(state: S, id: u64, seed: u64, config: &RaftConfig) -> Self {
        Self {
            id,
            seed,
            config: config.clone(),
            node: None,
            disk: Disk::new(restart::first_stored(id, config)),
            state,
            applied: 0,
            members: ConfState::default(),
            applies: VecDeque::new(),
            pace: Pace::Prompt,
            lives: 0,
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

    /// The entries that its log has; none while it is down.
    pub(crate) fn log(&self) -> Vec<Entry> {
        let node = self.node.as_ref();
        node.map_or_else(Vec::new, |node| {
            node.entries(node.status().first_index, node.last().index + 1)
        })
    }

    // ---- inputs

    /// The state machine has the state of a snapshot. The node itself may be ahead of it, with another snapshot on its way to the disk.
    fn loaded(&self, members: &ConfState, effects: &mut Effects) {
        effects.raft.push(Fact::Loaded {
            index: self.applied,
            state: self.state.hash_at(self.applied),
        });
        if !members.voters.is_empty() {
            effects.raft.push(Fact::Configured {
                index: self.applied,
                applied: false,
                config: membership(members),
            });
        }
    }

    fn node_config(&self, trace: bool) -> quorate::raft::Config {
        let config = &self.config;
        let seed = self.seed ^ self.lives.wrapping_mul(0x9e37_79b9_7f4a_7c15);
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

    pub(crate) fn tick(&mut self, effects: &mut Effects) {
        let Some(node) = &mut self.node else {
            return;
        };
        // Without timers only a leader's clock goes, for its heartbeats.
        if self.config.timers || self.soft_state.role == Role::Leader {
            let result = node.tick();
            self.note(result, effects);
            self.drain(effects);
        }
        self.catch_up(effects);
    }

    /// Another machine says something.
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
                    .raft
                    .push(Fact::Broken(format!("wrote {message:?}, read {other:?}"))),
            }
        }
        if let Some(node) = &mut self.node {
            let result = node.step(message);
            self.note(result, effects);
        }
    }

    /// Whether the node takes what is to be decided; if not, who leads, as far as it knows, or 0.
    pub(crate) fn propose(&mut self, data: &[u8], effects: &mut Effects) -> Result<(), u64> {
        self.ask(effects, |node| node.propose(data).map(drop))
    }

    /// Whether the node finds out from when on its state machine may be read; if not, as above.
    pub(crate) fn read_index(&mut self, context: &[u8], effects: &mut Effects) -> Result<(), u64> {
        self.ask(effects, |node| node.read_index(context))
    }

    fn ask(
        &mut self,
        effects: &mut Effects,
        question: impl FnOnce(&mut Node) -> Result<(), RaftError>,
    ) -> Result<(), u64> {
        let node = self.node.as_mut().ok_or(0u64)?;
        let taken = question(node).map_err(|_| node.soft_state().lead);
        self.drain(effects);
        taken
    }

    pub(crate) fn report(&mut self, peer: u64, ok: bool, effects: &mut Effects) {
        if let Some(node) = &mut self.node
            && self.pace.reports_snapshots()
        {
            let result = node.report_snapshot(peer, ok);
            self.note(result, effects);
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

    /// Keeps what the node says of an input.
    fn note(&self, result: Result<(), RaftError>, effects: &mut Effects) {
        let node = self.id;
        match result {
            Ok(()) => {}
            Err(error @ RaftError::Corrupt { .. }) => effects.raft.push(Fact::Broken(error.to_string())),
            Err(error) => effects.see(|| What::Refused {
                node,
                reason: error.to_string(),
            }),
        }
    }

    fn see_changes(&mut self, effects: &mut Effects) {
        let Some(node) = &self.node else {
            return;
        };
        let (soft_state, hard_state) = (node.soft_state(), node.hard_state());
        let id = self.id;
        if soft_state != self.soft_state || hard_state.term != self.hard_state.term {
            effects.see(|| What::Role {
                node: id,
                role: role_name(soft_state.role),
                term: hard_state.term,
                lead: soft_state.lead,
            });
        }
        let stands = matches!(soft_state.role, Role::PreCandidate | Role::Candidate);
        if stands && (soft_state.role, hard_state.term) != (self.soft_state.role, self.hard_state.term) {
            let unapplied = node.entries(self.applied + 1, node.last().index + 1);
            if unapplied.iter().filter(|entry| entry.kind != EntryKind::Normal).count() > 1 {
                effects.raft.push(Fact::StaleMembers { term: hard_state.term });
            }
        }
        if hard_state.commit != self.hard_state.commit {
            let index = hard_state.commit;
            effects.see(|| What::Committed { node: id, index });
        }
        (self.soft_state, self.hard_state) = (soft_state, hard_state);
    }

    fn take_snapshot(&mut self, effects: &mut Effects) {
        let Some(node) = &mut self.node else {
            return;
        };
        let index = self.applied;
        let Some(term) = node
            .term_at(index)
            .filter(|_| index > self.disk.snapshot_index().max(1))
        else {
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
        let taken = node.snapshot_taken(snapshot.clone());
        if let Err(error @ RaftError::InvalidSnapshot { .. }) = &taken {
            effects.raft.push(Fact::Broken(error.to_string()));
        }
        if taken.is_ok() {
            self.disk.keep_snapshot(snapshot);
            // An index that is compacted already is no loss.
            let _ = node.compact(index.saturating_sub(self.config.snapshot_keep));
            let node = self.id;
            effects.see(|| What::Snapshot { node, index });
        }
    }

    pub(crate) fn is_writing(&self) -> bool {
        self.disk.is_writing()
    }

    /// All that decides what it does next, but for clocks and chance.
    pub(crate) fn describe_future(&self, into: &mut Hasher) {
        let Some(node) = &self.node else {
            return;
        };
        let mut status = node.status();
        (status.election_elapsed, status.election_timeout) = (0, 0);
        status.votes.sort_unstable();
        let entries = node.entries(status.first_index, status.last.index + 1);
        let _ = write!(into, "{status:?} {entries:?}");
        if matches!(self.pace, Pace::Stepped) {
            let _ = write!(into, "{:?}", self.applies);
            self.disk.describe_future(into);
            // The messages that wait for the writes.
            if self.disk.is_writing() {
                into.u64(node.state_hash());
            }
        }
    }

    /// What is worth comparing, as text.
    pub(crate) fn describe(&self, into: &mut String) {
        let _ = writeln!(into, "node {} lives {}", self.id, self.lives);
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

/// Proposes a change as a forwarded one arrives. One that cannot be made then leaves an empty entry, as in etcd, which lessons show.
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
    effects.sends.push((to, crate::payload::Payload::Raft(payload)));
}

pub(crate) fn role_name(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-candidate",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// An entry in a few words.
pub(crate) fn describe_entry(entry: &Entry) -> String {
    match entry.conf_change() {
        Ok(Some(change)) if change.changes.is_empty() => "leave".to_string(),
        Ok(Some(change)) => describe_changes(&change.changes),
        _ if entry.data.is_empty() => "-".to_string(),
        // What comes behind a NUL is for machines.
        _ => String::from_utf8_lossy(entry.data.split(|byte| *byte == 0).next().unwrap_or_default()).into_owned(),
    }
}

/// As scripts write them: `+4`, `-1`, `~3`.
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

/// A message in a few words.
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
