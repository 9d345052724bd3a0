//! The guarantee: after a storm, a connected majority completes requests in time, and without wasted traffic.

use std::collections::BTreeMap;

use quorate::raft::quorum::VoteResult;
use quorate::raft::{
    ConfChangeKind, ConfChangeSingle, ConfChangeV2, Entry, Members, Membership, Message, MessageKind, NodeId, Status,
};

use crate::faults::propose_change;
use crate::group::{Faults, Group, STEPS_PER_TICK, Stall};
use crate::machine::{Machine, accepted, either};
use crate::member::{Member, SNAPSHOT_SIZE};
use crate::settings::Interface;

/// The number of election timeouts within which a request completes.
const MAX_TIMEOUTS: u64 = 20;

/// The number of bytes that a leader may send to a member for each byte that the member lacks.
const MAX_TRAFFIC: f64 = 4.0;

/// The ID of a learner that never runs.
const ABSENT: NodeId = 99;

/// The highest figures of one recovery.
pub(crate) struct Outcome {
    pub(crate) timeouts: f64,
    pub(crate) traffic: f64,
}

/// Ends the faults, but stops some members or their disks for good. A leader whose disk hangs may lose a link too. Then
/// makes each kind of request, in random order.
pub(crate) fn check(mut group: Group) -> Outcome {
    group.faults = Faults::default();
    let late: Vec<Message> = group
        .in_flight
        .drain(..)
        .flatten()
        .filter(|message| message.kind == MessageKind::Snap || group.random.bool())
        .collect();
    group.in_flight.push_back(late);
    for _ in 0..group.random.u8(..3) {
        let leader = group.leader().filter(|_| group.random.bool());
        let id = leader.map_or(group.any_id(), |leader| leader.id);
        // A driver that waits for each write does nothing else while its disk hangs.
        if group.random.bool() && group.member(id).settings.interface != Interface::Ready {
            group.faults.stalls.push((id, Stall::Write));
            let other = group.any_id();
            if group.leader().is_some_and(|leader| leader.id == id) && group.random.bool() {
                group.faults.cut_links.extend([(id, other), (other, id)]);
            }
        } else {
            group.member(id).is_up = false;
        }
    }
    // The storm's reordered messages arrive, and are answered.
    group.step();
    group.step();
    let mut requests = [
        Recovery::write,
        Recovery::read,
        Recovery::change_members,
        Recovery::settle,
    ];
    group.random.shuffle(&mut requests);
    let election_ticks = group.members.iter().map(|member| member.settings.config.election_tick);
    let mut recovery = Recovery {
        timeout: STEPS_PER_TICK * election_ticks.max().unwrap(),
        reads_until: group.now + group.random.u64(..2) * 100,
        connected_at: 0,
        longest: 0,
        traffic: BTreeMap::new(),
        storm_term: group.history.last_term(),
        group,
    };
    recovery.keep_majority();
    requests.iter().for_each(|request| request(&mut recovery));
    recovery.settle();
    let traffic = recovery.traffic.values().map(Traffic::ratio).fold(0.0, f64::max);
    assert!(
        traffic <= MAX_TRAFFIC,
        "a member was sent {traffic:.1} times the bytes that it needed"
    );
    Outcome {
        timeouts: recovery.longest as f64 / recovery.timeout as f64,
        traffic,
    }
}

/// Times are in steps.
struct Recovery {
    group: Group,
    timeout: u64,
    /// Until then, the leader takes several reads in every step.
    reads_until: u64,
    /// The time since which a majority is running.
    connected_at: u64,
    longest: u64,
    /// The term of the storm's last leader.
    storm_term: u64,
    /// By term and recipient.
    traffic: BTreeMap<(u64, NodeId), Traffic>,
}

impl Recovery {
    fn write(&mut self) {
        let command = self.group.history.next_command();
        self.request(
            "a write",
            |group, id| {
                either!(&mut group.member(id).machine, |node| accepted(
                    node.propose(&command[..])
                ))
            },
            |group| group.history.entries.values().any(|entry| *entry.data == command),
        );
    }

    fn read(&mut self) {
        let served = |group: &Group| group.members.iter().map(|member| member.served_reads).sum::<u64>();
        self.group.members.iter_mut().for_each(|member| member.served_reads = 0);
        self.request(
            "a read",
            |group, id| group.members[id as usize - 1].read(&mut group.history),
            |group| served(group) > 0,
        );
    }

    fn change_members(&mut self) {
        let propose = |group: &mut Group, id| {
            let mut change = ConfChangeV2::leave_joint();
            if group.history.members.voters_outgoing.is_empty() || group.history.members.auto_leave {
                change.changes.push(ConfChangeSingle {
                    kind: ConfChangeKind::AddLearnerNode,
                    node_id: ABSENT,
                });
            }
            propose_change(group.member(id), &change)
        };
        self.request("a membership change", propose, |group| group.history.is_member(ABSENT));
    }

    /// Waits, without requests, until every running member is up to date and has nothing unfinished.
    fn settle(&mut self) {
        let is_settled = |group: &Group| {
            let Some(leader) = group.leader() else { return false };
            // An idle leader has no write that could hang, so it may stay although it has lost a link.
            let is_reached = |id| group.is_healthy(id) && !group.faults.cut_links.contains(&(leader.id, id));
            let mut members = group
                .running()
                .filter(|member| is_reached(member.id()) && group.history.is_member(member.id()));
            !leader.config.auto_leave
                && members.all(|member| {
                    member.state.index == leader.last.index
                        && (!member.awaits_snapshot || member.id() == leader.id)
                        && (member.reads.is_empty() || matches!(member.machine, Machine::Ready(_)))
                })
        };
        self.request("catching up", |_, _| true, is_settled);
    }

    /// Acts as a client: it tries any member first, and repeats the request on the leader after an election timeout.
    fn request(&mut self, name: &str, send: impl Fn(&mut Group, NodeId) -> bool, is_done: impl Fn(&Group) -> bool) {
        let start = self.group.now;
        let first = self.group.any_id();
        let is_sent = self.group.is_up(first) && send(&mut self.group, first);
        let mut retry_at = if is_sent { start + self.timeout } else { start };
        while !is_done(&self.group) {
            if self.group.now >= retry_at
                && let Some(leader) = self.group.leader()
                && send(&mut self.group, leader.id)
            {
                retry_at = self.group.now + self.timeout;
            }
            self.tick();
            self.longest = self.longest.max(self.group.now - start.max(self.connected_at));
            assert!(
                self.longest <= MAX_TIMEOUTS * self.timeout,
                "{name} did not complete\n{}",
                self.describe()
            );
        }
    }

    fn tick(&mut self) {
        let leader = self.group.leader().map(|leader| leader.id as usize - 1);
        for _ in 0..STEPS_PER_TICK {
            if let Some(leader) = leader.filter(|_| self.group.now < self.reads_until) {
                (0..3).for_each(|_| _ = self.group.members[leader].read(&mut self.group.history));
            }
            self.group.step();
            self.count_traffic();
        }
        // A `ReadyNode` does not ask for the snapshots that it needs.
        if let Some(leader) = leader.map(|leader| &mut self.group.members[leader])
            && matches!(leader.machine, Machine::Ready(_))
        {
            leader.take_snapshot();
        }
        self.keep_majority();
    }

    /// Restarts members until the guarantee's condition holds.
    fn keep_majority(&mut self) {
        while !has_majority(&self.group) {
            let id = self.group.any_id();
            if !self.group.is_healthy(id) {
                self.group.faults.stalls.retain(|(stalled, _)| *stalled != id);
                self.group.faults.cut_links.retain(|&(from, to)| from != id && to != id);
                self.group.member(id).restart();
                self.connected_at = self.group.now;
            }
        }
    }

    fn count_traffic(&mut self) {
        for message in self.group.in_flight.iter().flatten() {
            if matches!(message.kind, MessageKind::App | MessageKind::Snap) && self.group.is_up(message.to) {
                // A leader from the storm may have lost acknowledgements, and then cannot know what a member has.
                let recipient =
                    (message.term > self.storm_term).then_some(&self.group.members[message.to as usize - 1]);
                self.traffic
                    .entry((message.term, message.to))
                    .or_default()
                    .add(message, recipient);
            }
        }
    }

    fn describe(&self) -> String {
        let line = |member: &Member| {
            let Status {
                id,
                role,
                hard_state,
                last,
                config,
                log,
                ..
            } = member.machine.status();
            format!(
                "{id}: {role:?}, {hard_state:?}, {last:?}, applied {}, {config}\n   {:?}\n",
                log.applied, member.settings
            )
        };
        self.group.running().map(line).collect()
    }
}

/// Returns whether a majority of the voters is healthy, also of those that any healthy member knows. Group commit may
/// need all of them.
fn has_majority(group: &Group) -> bool {
    let is_won = |members: &Membership| members.vote_result(|id| Some(group.is_healthy(id))) == VoteResult::Won;
    is_won(Members::of(&group.history.members).unwrap().config())
        && group.running().all(|member| {
            let members = member.machine.status().config;
            match member.settings.config.group_commit {
                true => members.voters().as_slice().iter().all(|&id| group.is_healthy(id)),
                false => !group.is_healthy(member.id()) || is_won(&members),
            }
        })
}

/// The payload that one leader sent to one member.
#[derive(Default)]
struct Traffic {
    sent: usize,
    /// The sizes of the entries that the member lacked, by index.
    lacked: BTreeMap<u64, usize>,
}

impl Traffic {
    fn add(&mut self, message: &Message, recipient: Option<&Member>) {
        let is_stored = |entry: &Entry| {
            recipient.is_some_and(|member| {
                entry.index <= member.state.index || member.disk.entries_from(entry.index).first() == Some(entry)
            })
        };
        self.sent += message.snapshot.as_ref().map_or(0, |snapshot| snapshot.data.len());
        for entry in &message.entries {
            self.sent += entry.data.len();
            if !is_stored(entry) {
                self.lacked.insert(entry.index, entry.data.len());
            }
        }
    }

    /// Any member may need one snapshot.
    fn ratio(&self) -> f64 {
        self.sent as f64 / (SNAPSHOT_SIZE + self.lacked.values().sum::<usize>()) as f64
    }
}
