//! The invariants of an etcd world: those of Raft, the watch guarantees, fencing of stale lock holders, and the
//! guarantees of clients.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::Fact;
use super::client::Client;
use super::config::RevisionConfig;
use super::guarantees::ClientGuarantees;
use super::keys::Keys;
use super::watch_guarantees::ReferenceStore;
use crate::base::config::Config;
use crate::base::network::{Address, GUESTS};
use crate::base::sentence::Message;
use crate::base::time::{MILLISECOND, Time};
use crate::raft::RaftMachine;
use crate::raft::invariants::Checker as RaftChecker;
use crate::scene::effects::Effects;
use crate::scene::invariant::{Found, Invariant, Violations};

/// The invariants of an etcd world.
pub(crate) const ALL: [Invariant; 22] = [
    Invariant::ElectionSafety,
    Invariant::LeaderAppendOnly,
    Invariant::LogMatching,
    Invariant::LeaderCompleteness,
    Invariant::StateMachineSafety,
    Invariant::CommitMonotone,
    Invariant::OneVote,
    Invariant::Linearizable,
    Invariant::ConfigurationSafety,
    Invariant::Fence,
    Invariant::Ordered,
    Invariant::Unique,
    Invariant::Reliable,
    Invariant::Atomic,
    Invariant::Resumable,
    Invariant::Bookmarkable,
    Invariant::OneHolder,
    Invariant::NoStaleWrites,
    Invariant::HoldsByKey,
    Invariant::SessionLasts,
    Invariant::Served,
    Invariant::CleanedUp,
];

#[derive(Clone, Debug)]
pub(super) struct Checker {
    /// Also stores the violations of the etcd invariants.
    raft: RaftChecker,
    reference: ReferenceStore,
    guarantees: ClientGuarantees,
    /// Whether progress notifications may overtake events, as in old etcd versions. If so, they are not checked.
    overtaking: bool,
    has_guests: bool,
    /// The client that held each fencing token.
    tokens: BTreeMap<i64, u64>,
    /// The client and timestamp of the last ID, by worker number.
    ids: BTreeMap<u32, (u64, u64)>,
}

impl Checker {
    pub(super) fn new(config: &Config, settings: &RevisionConfig) -> Self {
        Self {
            raft: RaftChecker::new(settings.raft.machines()),
            reference: ReferenceStore::new(config.setup.profile()),
            guarantees: ClientGuarantees::new(config, settings),
            overtaking: settings.overtaking > 0,
            has_guests: false,
            tokens: BTreeMap::new(),
            ids: BTreeMap::new(),
        }
    }

    pub(super) fn violations(&self) -> &Violations {
        self.raft.violations()
    }

    pub(super) fn reference(&self) -> &ReferenceStore {
        &self.reference
    }

    pub(super) fn guarantees(&self) -> &ClientGuarantees {
        &self.guarantees
    }

    /// Records that clients have stopped generating operations.
    pub(super) fn stop_clients(&mut self, now: Time) {
        self.guarantees.stop_clients(now);
    }

    /// Drops the records of old log entries, and of the changes before `revision`.
    pub(super) fn compact(&mut self, revision: i64) {
        self.raft.forget_old_entries();
        self.reference.compact(revision);
    }

    pub(super) fn add_violation(&mut self, found: Found) {
        self.raft.add_violation(found);
    }

    fn violate(&mut self, invariant: Invariant, nodes: Vec<u64>, message: Message) {
        self.add_violation(Found::new(invariant, &nodes, message));
    }

    pub(super) fn check(
        &mut self,
        source: Address,
        effects: &Effects,
        machines: &[RaftMachine<Keys>],
        clients: &[Client],
        now: Time,
    ) {
        self.has_guests |= source == GUESTS;
        let node = match source {
            Address::Node(node) => node,
            Address::Client(_) => 0,
        };
        if let Some(machine) = machines.get((node as usize).wrapping_sub(1)) {
            self.raft.check(node, machine.node(), &effects.facts.raft);
        }
        for fact in &effects.facts.revision {
            let found = match (fact, source) {
                (Fact::Applied { index, request }, _) => {
                    let before = self.reference.revision();
                    let found = self.reference.apply(*index, request);
                    for event in self.reference.between(before, self.reference.revision()) {
                        self.guarantees.changed(event, now);
                    }
                    // For a guest, the lock holders' key is like any other.
                    let is_guests_write = self.has_guests && self.tokens.is_empty();
                    found.filter(|(invariant, _)| !(is_guests_write && *invariant == Invariant::NoStaleWrites))
                }
                (
                    Fact::Notified {
                        revision,
                        events,
                        relisted,
                    },
                    Address::Client(client),
                ) => self.reference.received(client, *revision, events, *relisted),
                (Fact::Bookmark { revision }, Address::Client(client)) if !self.overtaking => {
                    self.reference.bookmark(client, *revision)
                }
                (Fact::WatchStarted, Address::Client(client)) => {
                    self.reference.began(client);
                    None
                }
                (Fact::WatchLost, Address::Client(client)) => {
                    self.reference.lost(client);
                    None
                }
                (Fact::Held { token }, Address::Client(client)) => self.check_holder(client, *token, clients, now),
                (Fact::SessionFailed { lease, left }, Address::Client(client)) if self.guarantees.is_enabled() => {
                    ClientGuarantees::check_session(client, *lease, *left, &self.reference)
                }
                (&Fact::Id { number, unix_ms }, Address::Client(client)) => {
                    let before = self.ids.insert(number, (client, unix_ms));
                    before
                        .filter(|(other, until)| *other != client && unix_ms <= *until)
                        .map(|(other, _)| {
                            (
                                Invariant::OneHolder,
                                Message::new(
                                    "shared-worker",
                                    "c{} and c{} generated IDs as worker {} with overlapping times",
                                    &[&other, &client, &number],
                                ),
                            )
                        })
                }
                (Fact::Broken(text), _) => Some((Invariant::Fence, Message::fault(text))),
                _ => None,
            };
            if let Some((invariant, message)) = found {
                let nodes = Vec::from_iter((node != 0).then_some(node));
                self.violate(invariant, nodes, message);
            }
        }
        if self.guarantees.is_enabled() {
            self.check_guarantees(source, clients, now);
        }
    }

    fn check_guarantees(&mut self, source: Address, clients: &[Client], now: Time) {
        let client = clients.iter().find(|client| source == Address::Client(client.id));
        let stale = client.and_then(|client| self.guarantees.check_stale_token(client, now));
        let overdue = self.guarantees.check_deadline(clients, &self.reference, now);
        for (invariant, message) in stale.into_iter().chain(overdue) {
            self.violate(invariant, Vec::new(), message);
        }
    }

    /// Checks that a token belongs to one client, and that at most one client with a locally valid session holds the
    /// lock.
    fn check_holder(&mut self, client: u64, token: i64, clients: &[Client], now: Time) -> Option<(Invariant, Message)> {
        let first = *self.tokens.entry(token).or_insert(client);
        if self.guarantees.is_enabled()
            && let Some(found) = self.guarantees.check_grant(client, token, now)
        {
            return Some(found);
        }
        // A resumed client may learn only now that it had the lock, just before it notices that its session has
        // expired.
        let (ours, theirs): (Vec<&Client>, Vec<&Client>) = clients
            .iter()
            .filter(|other| other.may_act(now / MILLISECOND))
            .partition(|other| other.id == client);
        // The election and the lock do not exclude each other.
        let same_queue = |other: &&&Client| ours.iter().all(|ours| ours.wants_lock() == other.wants_lock());
        let other = theirs
            .iter()
            .filter(same_queue)
            .find_map(|other| Some((other.id, other.holds()?)));
        let other = if ours.is_empty() { None } else { other };
        let message = match other {
            _ if first != client => Message::new(
                "shared-token",
                "c{} and c{} both held the lock with token {}",
                &[&first, &client, &token],
            ),
            Some((other, theirs)) => Message::new(
                "two-holders",
                "c{} holds the lock with token {} while c{} may still use token {}",
                &[&client, &token, &other, &theirs],
            ),
            None => return None,
        };
        Some((Invariant::OneHolder, message))
    }
}
