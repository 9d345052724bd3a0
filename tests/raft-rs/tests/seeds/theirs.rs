//! A member of raft-rs', with storage that may take its time.

use std::collections::VecDeque;

use protobuf::Message as _;
use quorate::raft::wire::{Dialect, decode_entry_as, decode_message, encode_message};
use quorate::raft::{ConfChangeKind, ConfChangeTransition as Transition, ConfState as Members, EntryKind};
use raft::eraftpb::{
    ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2, ConfState, Entry, EntryType,
    HardState, Message, Snapshot,
};
use raft::storage::MemStorage;
use raft::{Config, INVALID_ID, RawNode, SnapshotStatus, StateRole};
use slog::{Discard, Logger, o};

use crate::member::{Change, Event, Item, Member, Settings, View, sorted};

const ELECTION_TICK: usize = 10;

pub(crate) struct Theirs {
    id: u64,
    settings: Settings,
    node: RawNode<MemStorage>,
    disk: Disk,
    writes: VecDeque<Write>,
    /// What came of durable writes since the last work.
    events: Vec<Event>,
    applied: u64,
}

/// What survives a crash. The storage that the node reads also has what is not durable yet.
#[derive(Default)]
struct Disk {
    hard_state: HardState,
    snapshot: Snapshot,
    entries: Vec<Entry>,
}

struct Write {
    number: u64,
    hard_state: Option<HardState>,
    snapshot: Option<Snapshot>,
    entries: Vec<Entry>,
    /// What may leave once it is durable.
    messages: Vec<Message>,
}

impl Theirs {
    pub(crate) fn new(id: u64, settings: Settings) -> Self {
        let mut disk = Disk::default();
        if id <= settings.voters {
            // The group begins as one of ours does: see `Stored::group`.
            let metadata = disk.snapshot.mut_metadata();
            (metadata.index, metadata.term) = (1, 1);
            metadata.mut_conf_state().voters = (1..=settings.voters).collect();
            (disk.hard_state.term, disk.hard_state.commit) = (1, 1);
        }
        Self {
            id,
            settings,
            node: start(id, settings, &disk),
            applied: disk.snapshot.get_metadata().index,
            disk,
            writes: VecDeque::new(),
            events: Vec::new(),
        }
    }

    fn do_ready(&mut self) -> Vec<Event> {
        let mut events = Vec::new();
        let mut ready = self.node.ready();
        for read in ready.take_read_states() {
            let context = <[u8; 8]>::try_from(&*read.request_ctx).expect("a context of the test");
            events.push(Event::ReadReady {
                context: u64::from_le_bytes(context),
                index: read.index,
            });
        }
        events.extend(ready.take_messages().into_iter().map(send));
        let write = Write {
            number: ready.number(),
            hard_state: ready.hs().cloned(),
            snapshot: Some(ready.snapshot().clone()).filter(|snapshot| snapshot.get_metadata().index > 0),
            entries: ready.entries().clone(),
            messages: ready.take_persisted_messages(),
        };
        // What the node wrote it must be able to read, durable or not.
        let mut storage = self.node.mut_store().wl();
        if let Some(snapshot) = &write.snapshot {
            storage
                .apply_snapshot(snapshot.clone())
                .expect("a snapshot that is news");
        }
        storage.append(&write.entries).expect("entries that follow");
        drop(storage);
        let committed = ready.take_committed_entries();
        self.node.advance_append_async(ready);
        let restored = write.snapshot.is_some();
        if let Some(snapshot) = &write.snapshot {
            let metadata = snapshot.get_metadata();
            self.applied = metadata.index;
            events.push(Event::Restored {
                index: metadata.index,
                term: metadata.term,
                members: members(metadata.get_conf_state()),
            });
        }
        self.writes.push_back(write);
        if restored {
            // The node takes nothing else before it is durable.
            self.sync();
        }
        for entry in &committed {
            self.apply(entry, &mut events);
        }
        self.node.advance_apply_to(self.applied);
        events
    }

    fn apply(&mut self, entry: &Entry, events: &mut Vec<Event>) {
        events.push(Event::Applied(item(entry)));
        // One that cannot be made changes nothing, here and elsewhere.
        let changed = match entry.get_entry_type() {
            EntryType::EntryNormal => None,
            EntryType::EntryConfChange => {
                let change = ConfChange::parse_from_bytes(&entry.data).expect("a change that a leader took");
                Some(self.node.apply_conf_change(&change))
            }
            EntryType::EntryConfChangeV2 => {
                let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("a change that a leader took");
                Some(self.node.apply_conf_change(&change))
            }
        };
        // It would lead on, and panic at the next commit (`maybe_commit`).
        let raft = &mut self.node.raft;
        if raft.state == StateRole::Leader && raft.prs().get(self.id).is_none() {
            raft.become_follower(raft.term, INVALID_ID);
        }
        self.applied = entry.index;
        let mut storage = self.node.mut_store().wl();
        // Its snapshots are of what is committed there, with these members.
        storage.mut_hard_state().commit = entry.index;
        if let Some(Ok(state)) = &changed {
            storage.set_conf_state(state.clone());
        }
        drop(storage);
        if changed.is_some() {
            events.push(Event::Switched {
                index: entry.index,
                members: self.members(),
            });
        }
    }
}

fn start(id: u64, settings: Settings, disk: &Disk) -> RawNode<MemStorage> {
    let applied = disk.snapshot.get_metadata().index;
    let storage = MemStorage::new();
    if applied > 0 {
        let snapshot = disk.snapshot.clone();
        storage.wl().apply_snapshot(snapshot).expect("the only snapshot");
    }
    storage.wl().append(&disk.entries).expect("entries that follow");
    storage.wl().set_hardstate(disk.hard_state.clone());
    let config = Config {
        id,
        election_tick: ELECTION_TICK,
        heartbeat_tick: 1,
        applied,
        pre_vote: settings.pre_vote,
        check_quorum: settings.check_quorum,
        batch_append: settings.coalesce,
        max_size_per_msg: settings.max_size_per_msg,
        max_inflight_msgs: settings.max_inflight_msgs,
        ..Config::default()
    };
    let node = RawNode::new(&config, storage, &Logger::root(Discard, o!())).expect("what is stored fits together");
    node.store().wl().mut_hard_state().commit = applied;
    node
}

fn send(message: Message) -> Event {
    let bytes = message.write_to_bytes().expect("a message in memory");
    // What we read of it says all that it says.
    let ours = decode_message(&bytes, Dialect::RaftRs).expect("a message of raft-rs");
    let again = Message::parse_from_bytes(&encode_message(&ours, Dialect::RaftRs)).expect("a message of ours");
    assert_eq!(again, message);
    Event::Send { to: message.to, bytes }
}

impl Member for Theirs {
    fn tick(&mut self) {
        // It draws from the thread's randomness, which no seed repeats.
        let term = self.node.raft.term;
        let drawn = (term.wrapping_mul(7) + self.id.wrapping_mul(3)) as usize % ELECTION_TICK;
        self.node.raft.set_randomized_election_timeout(ELECTION_TICK + drawn);
        self.node.tick();
    }

    fn receive(&mut self, bytes: &[u8]) {
        let message = Message::parse_from_bytes(bytes).expect("a message of a member");
        let _ = self.node.step(message);
    }

    fn propose(&mut self, data: &[u8], context: &[u8]) -> bool {
        self.node.propose(context.to_vec(), data.to_vec()).is_ok()
    }

    fn propose_change(&mut self, Change { change, kind, context }: &Change) -> bool {
        let mut all = ConfChangeV2::default();
        all.set_transition(match change.transition {
            Transition::Auto => ConfChangeTransition::Auto,
            Transition::JointImplicit => ConfChangeTransition::Implicit,
            Transition::JointExplicit => ConfChangeTransition::Explicit,
        });
        for single in &change.changes {
            let kind = match single.kind {
                ConfChangeKind::AddNode => ConfChangeType::AddNode,
                ConfChangeKind::RemoveNode => ConfChangeType::RemoveNode,
                ConfChangeKind::AddLearnerNode => ConfChangeType::AddLearnerNode,
                ConfChangeKind::UpdateNode => return false,
            };
            let mut part = ConfChangeSingle::default();
            part.set_change_type(kind);
            part.node_id = single.node_id;
            all.mut_changes().push(part);
        }
        let context = context.clone();
        let proposed = match (kind, all.get_changes()) {
            (EntryKind::ConfChange, [single]) => {
                let mut one = ConfChange::default();
                one.set_change_type(single.get_change_type());
                one.node_id = single.node_id;
                self.node.propose_conf_change(context, one)
            }
            _ => self.node.propose_conf_change(context, all),
        };
        proposed.is_ok()
    }

    fn read(&mut self, context: u64) {
        self.node.read_index(context.to_le_bytes().to_vec());
    }

    fn transfer(&mut self, to: u64) {
        self.node.transfer_leader(to);
    }

    fn report_unreachable(&mut self, to: u64) {
        self.node.report_unreachable(to);
    }

    fn report_snapshot(&mut self, to: u64, ok: bool) {
        let status = if ok {
            SnapshotStatus::Finish
        } else {
            SnapshotStatus::Failure
        };
        self.node.report_snapshot(to, status);
    }

    fn work(&mut self) -> Vec<Event> {
        let mut events = std::mem::take(&mut self.events);
        while self.node.has_ready() {
            events.extend(self.do_ready());
        }
        events.append(&mut self.events);
        events
    }

    fn sync(&mut self) {
        while let Some(write) = self.writes.pop_front() {
            let disk = &mut self.disk;
            if let Some(snapshot) = write.snapshot {
                disk.snapshot = snapshot;
                disk.entries.clear();
            }
            if let Some(first) = write.entries.first() {
                let first = first.index;
                disk.entries.retain(|entry| entry.index < first);
                disk.entries.extend(write.entries);
            }
            disk.hard_state = write.hard_state.unwrap_or_else(|| disk.hard_state.clone());
            self.node.on_persist_ready(write.number);
            self.events.extend(write.messages.into_iter().map(send));
        }
    }

    fn compact(&mut self) {
        self.sync();
        let index = self.applied;
        let Some(entry) = self.disk.entries.iter().find(|entry| entry.index == index) else {
            return;
        };
        let mut snapshot = Snapshot::default();
        let metadata = snapshot.mut_metadata();
        metadata.index = index;
        metadata.term = entry.term;
        metadata.set_conf_state(self.node.raft.prs().conf().to_conf_state());
        self.disk.snapshot = snapshot;
        self.disk.entries.retain(|entry| entry.index > index);
        self.disk.hard_state.commit = self.disk.hard_state.commit.max(index);
        // The last of them stays, for its term.
        self.node.mut_store().wl().compact(index).expect("all this is applied");
    }

    fn crash(&mut self) -> (u64, u64) {
        self.writes.clear();
        self.events.clear();
        if self.settings.forgets_votes {
            self.disk.hard_state.vote = 0;
        }
        self.node = start(self.id, self.settings, &self.disk);
        let metadata = self.disk.snapshot.get_metadata();
        self.applied = metadata.index;
        (metadata.index, metadata.term)
    }

    fn view(&self) -> View {
        View {
            term: self.node.raft.term,
            leads: self.node.raft.state == StateRole::Leader,
            commit: self.node.raft.raft_log.committed,
            last: self.node.raft.raft_log.last_index(),
        }
    }

    fn members(&self) -> Members {
        members(&self.node.raft.prs().conf().to_conf_state())
    }

    fn log(&self) -> Vec<Item> {
        self.node.raft.raft_log.all_entries().iter().map(item).collect()
    }
}

fn item(entry: &Entry) -> Item {
    if entry.get_entry_type() != EntryType::EntryNormal {
        // Its numbers are others.
        let bytes = entry.write_to_bytes().expect("an entry in memory");
        return Item::of(&decode_entry_as(&bytes, Dialect::RaftRs).expect("an entry of raft-rs"));
    }
    Item {
        index: entry.index,
        term: entry.term,
        kind: EntryKind::Normal,
        context: entry.context.to_vec(),
        data: entry.data.to_vec(),
    }
}

fn members(state: &ConfState) -> Members {
    sorted(Members {
        voters: state.voters.clone(),
        learners: state.learners.clone(),
        voters_outgoing: state.voters_outgoing.clone(),
        learners_next: state.learners_next.clone(),
        auto_leave: state.auto_leave,
    })
}
