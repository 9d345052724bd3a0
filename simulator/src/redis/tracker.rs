//! Tracks acknowledged writes and the servers that hold them, and checks the ledger against that record.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::replication::{Ledger, ReplicationId, Risk, WriteStatus};

use super::{Fact, Redis, Write, write_name};
use crate::base::event::{What, details};
use crate::base::sentence::Message;
use crate::base::time::{MILLISECOND, Time};
use crate::scene::effects::Effects;

/// An error of the ledger: the nodes involved and a description.
pub(crate) type LedgerError = (Vec<u64>, Message);

/// The most writes in one status string.
const MAX_STATUSES: usize = 240;

#[derive(Clone, Debug, Default)]
pub(crate) struct WriteTracker {
    ledger: Ledger,
    /// The server, replication ID and offset at which each write was executed.
    executed: BTreeMap<Write, (u64, ReplicationId, u64)>,
    /// The time at which each write was acknowledged to its client.
    acknowledged: BTreeMap<Write, Time>,
    /// Writes that were migrated or deleted with their keys. The ledger tracks whole servers, so its verdict on these
    /// is ignored.
    moved: BTreeSet<Write>,
    /// The number of the ledger's losses that were checked.
    losses: usize,
    /// The writes that the ledger had reported as lost at the last check.
    lost: BTreeSet<Write>,
    /// The ledger without its writes. A ledger cannot forget, so a smaller one is built from this.
    positions: Ledger,
    forgotten: Option<Totals>,
}

/// The share of forgotten writes in the answers to questions.
#[derive(Clone, Copy, Debug, Default)]
struct Totals {
    acknowledged: u64,
    lost: u64,
    window_ms: u64,
}

impl WriteTracker {
    pub(crate) fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    pub(crate) fn is_acknowledged(&self, write: Write) -> bool {
        self.acknowledged.contains_key(&write)
    }

    /// Returns the number of lost writes. A write that was still in flight when its last holder lost it, and arrived
    /// later, does not count.
    pub(crate) fn lost(&self, servers: &[Redis]) -> u64 {
        let recovered = self
            .lost
            .iter()
            .filter(|write| !self.moved.contains(write) && holders(**write, servers).next().is_some());
        let known = self.lost.iter().filter(|write| self.moved.contains(write)).count();
        let gone = |write: &&Write| self.acknowledged.contains_key(write) && holders(**write, servers).next().is_none();
        let moved = self.moved.iter().filter(gone).count();
        (self.ledger.counts().lost + moved as u64).saturating_sub((known + recovered.count()) as u64)
            + self.forgotten.unwrap_or_default().lost
    }

    pub(crate) fn acknowledged(&self) -> u64 {
        self.ledger.counts().acknowledged + self.forgotten.unwrap_or_default().acknowledged
    }

    /// Returns the longest data loss window.
    pub(crate) fn window_ms(&self) -> u64 {
        let windows = self.ledger.losses().iter().map(|loss| loss.window_ms());
        windows.fold(self.forgotten.unwrap_or_default().window_ms, u64::max)
    }

    /// Compares two datasets. A forgotten write can return from a disk or a backlog, so then only the keys count.
    pub(crate) fn have_same_data(&self, one: &Redis, other: &Redis) -> bool {
        let (one, other) = (one.data(), other.data());
        match self.forgotten {
            Some(_) => one.keys == other.keys && one.tables == other.tables,
            None => one == other,
        }
    }

    /// Returns one character per acknowledged write, oldest first: `+` replicated, `1` on one server only, `?` in an
    /// abandoned history, `-` lost. Covers the latest writes, or starts at the first unreplicated one if that is older.
    pub(crate) fn status_string(&self, servers: &[Redis]) -> String {
        let mut latest: Vec<(Time, Write)> = self.acknowledged.iter().map(|(write, at)| (*at, *write)).collect();
        latest.sort();
        let letter = |write: Write| match self.ledger.status(write) {
            _ if self.moved.contains(&write) => match holders(write, servers).next() {
                Some(_) => '+',
                None => '-',
            },
            Some(WriteStatus::AtRisk(Risk::OneCopy)) => '1',
            Some(WriteStatus::AtRisk(Risk::Forked)) => '?',
            Some(WriteStatus::Lost { .. }) => '-',
            Some(WriteStatus::Replicated { .. }) | None => '+',
        };
        let all: Vec<char> = latest.iter().map(|(_, write)| letter(*write)).collect();
        let risky = all.iter().position(|letter| *letter != '+').unwrap_or(all.len());
        let first = risky.min(all.len().saturating_sub(MAX_STATUSES));
        all.into_iter().skip(first).take(MAX_STATUSES).collect()
    }

    /// Returns the earliest acknowledged write after `offset` in history `id`, and the time of its acknowledgement.
    pub(crate) fn oldest_after(&self, id: ReplicationId, offset: u64) -> Option<(Write, Time)> {
        let later = self
            .executed
            .iter()
            .filter(|(write, (_, known, at))| *known == id && *at > offset && !self.moved.contains(write));
        let acknowledged = later.filter_map(|(write, _)| Some((*write, *self.acknowledged.get(write)?)));
        acknowledged.min_by_key(|(_, at)| *at)
    }

    /// Records the facts of one input to a machine or client; `node` is 0 for a client. Returns the ledger's first
    /// error.
    pub(crate) fn record(
        &mut self,
        node: u64,
        effects: &mut Effects,
        servers: &[Redis],
        now: Time,
    ) -> Option<LedgerError> {
        let facts = &effects.facts.redis;
        let ms = now / MILLISECOND;
        let mut error = None;
        for fact in facts {
            match fact {
                Fact::Executed { write, id, offset } => {
                    let before = self.executed.insert(*write, (node, *id, *offset));
                    // A write that is executed twice was migrated with its key.
                    self.moved.extend(before.map(|_| *write));
                }
                Fact::Acknowledged(write) => {
                    self.acknowledged.insert(*write, now);
                    if let Some((server, id, offset)) = self.executed.get(write).copied() {
                        let _ = self.ledger.acknowledged(*write, server, id, offset, ms);
                        error = error.or_else(|| self.check_present(*write, servers));
                    }
                }
                Fact::Position(history) => self.ledgers().for_each(|it| it.at(node, history, ms)),
                Fact::HistoryChanged(history, cause) => {
                    self.ledgers().for_each(|it| it.changed(node, history, *cause, ms));
                }
                Fact::DataLost => self.ledgers().for_each(|it| it.gone(node, ms)),
                Fact::Dropped(writes) => self.moved.extend(writes),
                _ => {}
            }
        }
        // Check replaced data only after the ledger has seen all facts.
        for fact in facts {
            if let Fact::DataReplaced(before) = fact {
                let after = server(servers, node).map(Redis::data);
                let gone = before
                    .writes()
                    .keys()
                    .filter(|write| self.acknowledged.contains_key(write) && self.executed.contains_key(write))
                    .filter(|write| after.is_none_or(|after| !after.writes().contains_key(write)));
                error = error.or_else(|| gone.copied().find_map(|write| self.check_present(write, servers)));
            }
        }
        let false_loss = self.check_losses(node, servers, effects);
        error.or(false_loss)
    }

    /// Forgets the other writes, here and on the servers. Those that are already lost remain only in the totals.
    pub(crate) fn retain_writes(&mut self, is_kept: &dyn Fn(Write) -> bool, servers: &mut [Redis], now: Time) {
        let (acknowledged, lost, window_ms) = (self.acknowledged(), self.lost(servers), self.window_ms());
        servers.iter_mut().for_each(|server| server.retain_writes(is_kept));
        let is_tracked = |write: &Write| is_kept(*write) && !self.lost.contains(write);
        self.executed.retain(|write, _| is_tracked(write));
        self.acknowledged.retain(|write, _| is_tracked(write));
        self.moved.retain(is_tracked);
        self.rebuild_ledger(now);
        self.forgotten = None;
        self.forgotten = Some(Totals {
            acknowledged: acknowledged.saturating_sub(self.acknowledged()),
            lost: lost.saturating_sub(self.lost(servers)),
            window_ms,
        });
    }

    fn rebuild_ledger(&mut self, now: Time) {
        // An acknowledgement advances its server's position, which would be wrong for one that has restarted since.
        const NO_SERVER: u64 = 0;
        self.ledger = self.positions.clone();
        let mut executed = Vec::from_iter(&self.executed);
        executed.sort_by_key(|(_, (.., offset))| *offset);
        for (write, (_, id, offset)) in executed {
            if let Some(at) = self.acknowledged.get(write) {
                let _ = self
                    .ledger
                    .acknowledged(*write, NO_SERVER, *id, *offset, at / MILLISECOND);
            }
        }
        self.ledger.gone(NO_SERVER, now / MILLISECOND);
        self.losses = self.ledger.losses().len();
        self.lost = self.ledger.lost().collect();
    }

    fn ledgers(&mut self) -> impl Iterator<Item = &mut Ledger> {
        [&mut self.ledger, &mut self.positions].into_iter()
    }

    /// Checks that an acknowledged write is on some server, or that the ledger reports it as lost.
    fn check_present(&self, write: Write, servers: &[Redis]) -> Option<LedgerError> {
        let lost = matches!(self.ledger.status(write), Some(WriteStatus::Lost { .. }));
        if lost || self.moved.contains(&write) || holders(write, servers).next().is_some() {
            return None;
        }
        let location = self
            .executed
            .get(&write)
            .map(|(node, id, offset)| format!("{id}:{offset} on node {node}"));
        let known = servers.iter().filter_map(|server| {
            let history = server.server()?.history();
            let second = history
                .second
                .map(|second| format!(" from {}:{}", second.id, second.offset));
            Some(format!(
                "{} at {}:{}{}",
                server.id,
                history.id,
                history.offset,
                second.unwrap_or_default()
            ))
        });
        let known: Vec<String> = known.collect();
        let message = Message::new(
            "unrecorded-loss",
            "{} was acknowledged at {}, is on no server, and is not lost according to the ledger: {}",
            &[&write_name(write), &location.unwrap_or_default(), &known.join(", ")],
        );
        Some((Vec::new(), message))
    }

    /// Checks that each newly lost write was acknowledged and is on no server, and emits a `loses` event.
    fn check_losses(&mut self, node: u64, servers: &[Redis], effects: &mut Effects) -> Option<LedgerError> {
        let losses = self.ledger.losses();
        if losses.len() == self.losses {
            return None;
        }
        self.losses = losses.len();
        let new: Vec<Write> = self.ledger.lost().filter(|write| !self.lost.contains(write)).collect();
        self.lost.extend(&new);
        let gone = new.iter().filter(|write| !self.moved.contains(write)).count();
        if gone > 0 {
            // If a write was lost before it was acknowledged, blame the server that executed it: no other is known.
            let executor = |write| self.executed.get(write).map(|(node, ..)| *node);
            let node = if node == 0 {
                new.iter().find_map(executor).unwrap_or(0)
            } else {
                node
            };
            effects.record(|| What::Told {
                node,
                channel: "loses",
                text: format!("{gone} write{}", if gone == 1 { "" } else { "s" }),
                details: details!(count: gone as u64),
            });
        }
        new.into_iter().find_map(|write| {
            let name = write_name(write);
            if self.moved.contains(&write) {
                return None;
            }
            if !self.acknowledged.contains_key(&write) {
                let message = Message::new(
                    "never-acknowledged",
                    "the ledger reports {} as lost, but it was never acknowledged",
                    &[&name],
                );
                return Some((Vec::new(), message));
            }
            let node = holders(write, servers).next()?;
            Some((
                Vec::from([node]),
                Message::new(
                    "not-lost",
                    "the ledger reports {} as lost, but node {} has it",
                    &[&name, &node],
                ),
            ))
        })
    }
}

pub(crate) fn server(servers: &[Redis], node: u64) -> Option<&Redis> {
    servers.get(usize::try_from(node).ok()?.checked_sub(1)?)
}

/// Returns the servers that hold a write. A server that is down counts if it held the write when it stopped.
fn holders(write: Write, servers: &[Redis]) -> impl Iterator<Item = u64> {
    let holds = servers
        .iter()
        .filter(move |server| server.data().writes().contains_key(&write));
    holds.map(|server| server.id)
}
