//! The single thread that owns the node, the map and the storage.
//!
//! It follows the driver contract of `quorate::raft`: create the node from the stored state (1), feed it inputs (2),
//! and process its outputs until there are none (3). All other threads communicate with it through channels. Events
//! that arrive during a disk write are fed as one batch and share the next write, so the cost per request falls as the
//! load rises.

use std::collections::{BTreeMap, HashMap};
use std::error::Error;
use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use quorate::raft::{
    Config, Entry, Error as RaftError, MessageKind, Node, NodeId, Output, Proposed, Role, Snapshot, SnapshotMetadata,
};

use crate::map::{Command, Map};
use crate::network::{Event, Peers};
use crate::storage::Storage;

/// The interval between ticks. The election timeout is 10 to 19 ticks.
const TICK: Duration = Duration::from_millis(30);
/// The limit on additional events fed to the node before its outputs are processed.
const BATCH: usize = 1024;
/// The timeout of a client request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

type Outcome = Result<(), Box<dyn Error>>;

pub(crate) struct Server {
    node: Node,
    storage: Storage,
    map: Map,
    /// The index of the last entry applied to the map.
    applied: u64,
    peers: Peers,
    members: BTreeMap<NodeId, SocketAddr>,
    snapshot_every: u64,
    /// The number of snapshots received from a leader because this member was too far behind.
    snapshots_received: u64,
    /// Proposals that wait to be applied, by log index.
    writes: BTreeMap<u64, Write>,
    /// Pending reads, by their ReadIndex context.
    reads: HashMap<u64, Read>,
    next_context: u64,
}

/// A command that was proposed here.
struct Write {
    term: u64,
    client: Sender<String>,
    deadline: Instant,
}

/// A linearizable read that was requested here.
struct Read {
    key: String,
    /// The read index, once it is known. The read is served when this index has been applied.
    index: Option<u64>,
    client: Sender<String>,
    deadline: Instant,
}

impl Server {
    /// 1. Creates the node from the stored state.
    pub(crate) fn new(
        id: NodeId,
        members: BTreeMap<NodeId, SocketAddr>,
        storage: Storage,
        peers: Peers,
        snapshot_every: u64,
    ) -> Result<Self, Box<dyn Error>> {
        // The seed must differ on each start: followers must not time out together, and a response to a read from
        // before a restart must not match a new read.
        let seed = SystemTime::now().duration_since(UNIX_EPOCH)?.as_nanos() as u64;
        let config = Config {
            // With pre-vote, a partitioned member does not disrupt the group. With the quorum check, a partitioned
            // leader steps down (Raft thesis §9.6, §6.2).
            pre_vote: true,
            check_quorum: true,
            // Redirect clients instead of forwarding proposals, because only the leader knows a proposal's index and
            // term.
            disable_proposal_forwarding: true,
            ..Config::new(id, seed)
        };
        let stored = storage.stored().clone();
        let mut server = Self {
            // Its logs have no group ID. Start a new service with `Node::with_group_id`.
            node: Node::without_group_id(config, stored.clone())?,
            storage,
            map: Map::default(),
            applied: 0,
            peers,
            members,
            snapshot_every,
            snapshots_received: 0,
            writes: BTreeMap::new(),
            reads: HashMap::new(),
            next_context: seed,
        };
        // The map starts from the snapshot. Later entries arrive as `Apply` once they are known to be committed.
        server.restore(&stored.snapshot)?;
        Ok(server)
    }

    pub(crate) fn run(&mut self, events: &Receiver<Event>) -> Outcome {
        let mut next_tick = Instant::now() + TICK;
        loop {
            match events.recv_timeout(next_tick.saturating_duration_since(Instant::now())) {
                Ok(first) => {
                    for event in std::iter::once(first).chain(events.try_iter().take(BATCH)) {
                        self.handle_event(event)?;
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
            }
            let now = Instant::now();
            if now >= next_tick {
                // Do not catch up on ticks missed while the disk or the machine stalled. No messages were read during
                // that time either, so the extra ticks would cause false timeouts.
                next_tick = now + TICK;
                self.node.tick()?;
                self.expire_requests(now);
            }
            self.process_outputs()?;
            self.compact_if_due()?;
        }
    }

    /// 2. Feeds an event to the node.
    fn handle_event(&mut self, event: Event) -> Outcome {
        match event {
            Event::Message(message) if message.to == self.node.id() => unless_corrupt(self.node.step(message)),
            Event::Message(_) => Ok(()),
            Event::Request(line, client) => self.request(line.trim_end(), client),
            Event::Unreachable(peer) => unless_corrupt(self.node.report_unreachable(peer)),
            Event::SnapshotSent(peer, ok) => unless_corrupt(self.node.report_snapshot(peer, ok)),
        }
    }

    /// 3. Processes the node's outputs in order, until there are none.
    fn process_outputs(&mut self) -> Outcome {
        while let Some(output) = self.node.poll() {
            match output {
                Output::Send(message) => {
                    let (to, is_snapshot) = (message.to, message.kind == MessageKind::Snap);
                    if !self.peers.send(message) {
                        self.node.report_unreachable(to)?;
                        if is_snapshot {
                            self.node.report_snapshot(to, false)?;
                        }
                    }
                }
                Output::Persist {
                    ticket,
                    hard_state,
                    snapshot,
                    entries,
                    must_sync,
                } => {
                    self.storage
                        .persist(snapshot.as_ref(), &entries, hard_state, must_sync)?;
                    if let Some(snapshot) = snapshot {
                        // The snapshot at index 1 bootstraps the group. It does not come from a leader.
                        self.snapshots_received += u64::from(snapshot.metadata.index > 1);
                        self.restore(&snapshot)?;
                    }
                    self.node.persisted(ticket)?;
                }
                Output::Apply(entries) => {
                    for entry in &entries {
                        self.apply(entry);
                    }
                    self.node.applied(self.applied)?;
                    self.answer_reads();
                }
                Output::ReadReady { index, context } => {
                    if let Some(read) = parse_context(&context).and_then(|context| self.reads.get_mut(&context)) {
                        read.index = Some(index);
                    }
                    self.answer_reads();
                }
                Output::ReadLost { context } => {
                    if let Some(read) = parse_context(&context).and_then(|context| self.reads.remove(&context)) {
                        answer(&read.client, "RETRY");
                    }
                }
                Output::RoleChanged { role, lead, term } => {
                    eprintln!("term {term}: {role:?}, led by {lead}");
                }
                // A member needs entries that were compacted. Returning none makes the node send the snapshot that
                // covers them.
                Output::Fetch { to, .. } => self.node.entries_fetched(to, Vec::new())?,
                _ => {}
            }
        }
        Ok(())
    }

    // ---- the state machine

    /// Applies a committed entry, and replies to its client if it was proposed here.
    fn apply(&mut self, entry: &Entry) {
        let result = self.map.apply(&entry.data);
        self.applied = entry.index;
        if let Some(write) = self.writes.remove(&entry.index) {
            // A different term means that another leader's entry replaced ours, which will never be committed.
            answer(&write.client, if write.term == entry.term { &result } else { "RETRY" });
        }
    }

    /// Replaces the map with a snapshot. The results of the pending writes that it covers are unknown.
    fn restore(&mut self, snapshot: &Snapshot) -> Outcome {
        self.map = Map::from_text(&snapshot.data).ok_or("a snapshot holds no map")?;
        self.applied = snapshot.metadata.index;
        let later = self.writes.split_off(&(self.applied + 1));
        for write in std::mem::replace(&mut self.writes, later).into_values() {
            answer(&write.client, "UNKNOWN");
        }
        self.answer_reads();
        Ok(())
    }

    /// Takes a snapshot and compacts the log every `snapshot_every` entries. The latest half of them stays in memory,
    /// for members that are slightly behind. The disk keeps none of them.
    fn compact_if_due(&mut self) -> Outcome {
        if self.applied < self.storage.stored().snapshot.metadata.index + self.snapshot_every {
            return Ok(());
        }
        let snapshot = Snapshot {
            data: self.map.to_text().into_bytes().into(),
            metadata: SnapshotMetadata {
                conf_state: self.node.membership().conf_state(),
                index: self.applied,
                term: self.node.term_at(self.applied).ok_or("what is applied has a term")?,
            },
        };
        self.node.snapshot_taken(snapshot.clone())?;
        self.storage.compact(snapshot)?;
        let compact_index = self.applied - self.snapshot_every / 2;
        if compact_index >= self.node.status().first_index {
            self.node.compact(compact_index)?;
        }
        Ok(())
    }

    // ---- clients

    fn request(&mut self, line: &str, client: Sender<String>) -> Outcome {
        let words: Vec<&str> = line.split_ascii_whitespace().collect();
        match words[..] {
            ["GET", key] => return self.read(key, client),
            ["STATUS"] => answer(&client, &self.status()),
            ["DUMP"] => answer(
                &client,
                format!("DUMP {}\n{}", self.map.len(), self.map.to_text()).trim_end(),
            ),
            _ if Command::parse(line).is_some() => return self.write(line, client),
            _ => answer(&client, "ERR expected PUT, CAS, GET, STATUS or DUMP"),
        }
        Ok(())
    }

    /// Proposes a command. The client gets its reply when the command is applied.
    fn write(&mut self, command: &str, client: Sender<String>) -> Outcome {
        match self.node.propose(command.as_bytes()) {
            Ok(Proposed::At(position)) => {
                let write = Write {
                    term: position.term,
                    client,
                    deadline: Instant::now() + REQUEST_TIMEOUT,
                };
                if let Some(earlier) = self.writes.insert(position.index, write) {
                    // This node proposed it in an earlier term, and it is not known to be lost.
                    answer(&earlier.client, "UNKNOWN");
                }
                Ok(())
            }
            Ok(Proposed::Forwarded(_)) => {
                answer(&client, "UNKNOWN");
                Ok(())
            }
            Err(error) => {
                answer(&client, &self.redirect());
                unless_corrupt(Err(error))
            }
        }
    }

    /// Requests a read index, which a follower gets from the leader. The read is served once that index is applied.
    fn read(&mut self, key: &str, client: Sender<String>) -> Outcome {
        let context = self.next_context;
        self.next_context = context.wrapping_add(1);
        if let Err(error) = self.node.read_index(context.to_be_bytes().to_vec()) {
            answer(&client, "RETRY");
            return unless_corrupt(Err(error));
        }
        let read = Read {
            key: key.to_owned(),
            index: None,
            client,
            deadline: Instant::now() + REQUEST_TIMEOUT,
        };
        self.reads.insert(context, read);
        Ok(())
    }

    /// Serves the reads whose index has been applied.
    fn answer_reads(&mut self) {
        let (map, applied) = (&self.map, self.applied);
        self.reads.retain(|_, read| {
            let ready = read.index.is_some_and(|index| index <= applied);
            if ready {
                let value = map.get(&read.key).map(|value| format!("VALUE {value}"));
                answer(&read.client, value.as_deref().unwrap_or("NONE"));
            }
            !ready
        });
    }

    /// Times out pending requests. The node does not report a read lost on its way to the leader, or a stalled write.
    fn expire_requests(&mut self, now: Instant) {
        self.writes.retain(|_, write| {
            let wait = now < write.deadline;
            if !wait {
                answer(&write.client, "UNKNOWN");
            }
            wait
        });
        self.reads.retain(|_, read| {
            let wait = now < read.deadline;
            if !wait {
                answer(&read.client, "RETRY");
            }
            wait
        });
    }

    fn redirect(&self) -> String {
        let lead = self.node.soft_state().lead;
        match self.members.get(&lead) {
            Some(address) if lead != self.node.id() => format!("LEADER {lead} {address}"),
            _ => "RETRY".to_owned(),
        }
    }

    fn status(&self) -> String {
        let status = self.node.status();
        let role = match status.role {
            Role::Follower => "follower",
            Role::PreCandidate | Role::Candidate => "candidate",
            Role::Leader => "leader",
        };
        format!(
            "STATUS id={} role={role} lead={} term={} first={} last={} commit={} applied={} keys={} snapshots-received={}",
            status.id,
            status.lead,
            status.hard_state.term,
            status.first_index,
            status.last.index,
            status.hard_state.commit,
            self.applied,
            self.map.len(),
            self.snapshots_received,
        )
    }
}

/// Ignores errors from late, duplicate or invalid input, which the node rejects without changing state. Only input that
/// contradicts committed entries stops the process.
fn unless_corrupt(result: Result<(), RaftError>) -> Outcome {
    match result {
        Err(error @ RaftError::Corrupt { .. }) => Err(error.into()),
        _ => Ok(()),
    }
}

fn parse_context(context: &[u8]) -> Option<u64> {
    context.try_into().ok().map(u64::from_be_bytes)
}

/// Sends a reply, unless the client has disconnected.
fn answer(client: &Sender<String>, line: &str) {
    let _ = client.send(line.to_owned());
}
