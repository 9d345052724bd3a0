//! Bounds the journal of a world that has given up its recording.
//!
//! Old writes to one key that are in the same datasets are merged into the latest of them. Replication keeps their
//! order, so a fault that loses any of them loses that one too, and its finding counts the others.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::{Journal, Outcome, RETRY_WITHIN, Request, SHOWN_COMMAND};
use crate::base::hash::hash;
use crate::base::time::Time;
use crate::redis::{Redis, Write, guest_write};

/// The number of latest writes that are never merged.
const KEPT_LATEST: usize = 2_000;
/// The number of earliest entries that are kept of each class of writes, of late replies and of redirects.
const KEPT_EARLIEST: usize = 1_000;
/// The least number of new entries between two passes.
const MIN_GROWTH: usize = 5_000;

/// The facts that decide which finding a write becomes, apart from its key.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Class {
    node: u64,
    is_answered: bool,
    has_changed_data: bool,
    /// Whether each dataset in memory or on a disk has the write.
    holders: Vec<bool>,
}

impl Journal {
    /// Returns whether the journal has grown enough to pay for a pass over all its entries.
    pub(crate) fn should_forget(&self) -> bool {
        self.remembered
            .is_none_or(|before| self.len() >= before + MIN_GROWTH.max(before / 2))
    }

    /// Merges or drops old entries. `now` counts from the guests' start.
    pub(crate) fn forget(&mut self, servers: &[Redis], now: Time) {
        self.writes.values_mut().for_each(|(request, _)| request.shorten());
        self.merge_writes(servers, now);
        self.forget_connections(now);
        for list in [&mut self.late, &mut self.redirected] {
            self.omitted += list.drain(KEPT_EARLIEST.min(list.len())..).len() as u64;
        }
        self.remembered = Some(self.len());
    }

    /// Returns whether servers must keep their record of a write. Those of simulated clients always stay.
    pub(crate) fn needs(&self, write: Write) -> bool {
        write < guest_write(0, 0) || self.writes.contains_key(&write)
    }

    /// Returns the number of merged writes, and that of dropped late replies and redirects.
    pub(crate) fn forgotten(&self) -> (u64, u64) {
        (self.merged.values().sum(), self.omitted)
    }

    fn len(&self) -> usize {
        self.open.len() + self.writes.len() + self.clients.len() + self.late.len() + self.redirected.len()
    }

    fn merge_writes(&mut self, servers: &[Redis], now: Time) {
        let datasets = Vec::from_iter(servers.iter().flat_map(Redis::datasets));
        let (mut sizes, mut latest) = (BTreeMap::new(), BTreeMap::new());
        for (write, node, outcome) in self.old_writes(now) {
            let deciding = match outcome {
                Outcome::Unchanged { missed: None } => {
                    self.writes.remove(&write);
                    continue;
                }
                Outcome::Unchanged { missed: Some(missed) } => missed,
                _ => write,
            };
            let class = Class {
                node,
                is_answered: outcome != Outcome::Unanswered,
                has_changed_data: deciding == write,
                holders: datasets
                    .iter()
                    .map(|data| data.writes().contains_key(&deciding))
                    .collect(),
            };
            let size = sizes.entry(class.clone()).or_insert(0);
            *size += 1;
            // Deleted keys count as one, or a queue of jobs would leave an entry for each.
            let key = datasets.iter().find_map(|data| data.existing_key_of(deciding));
            if *size > KEPT_EARLIEST
                && let Some(earlier) = latest.insert((class, key), write)
            {
                self.writes.remove(&earlier);
                self.unanswered -= usize::from(outcome == Outcome::Unanswered);
                let count = 1 + self.merged.remove(&earlier).unwrap_or(0);
                *self.merged.entry(write).or_default() += count;
            }
        }
    }

    /// Returns the writes that may be merged, with their machines, oldest first. It leaves out those that await a
    /// reply, and those that another's finding depends on.
    fn old_writes(&self, now: Time) -> Vec<(Write, u64, Outcome)> {
        let mut writes = Vec::from_iter(&self.writes);
        writes.sort_by_key(|(_, (request, _))| request.at);
        let (mut needed, mut retriable) = (BTreeSet::new(), BTreeMap::<_, Vec<&Request>>::new());
        for (write, (request, outcome)) in &writes {
            if let Some(same) = retriable.get_mut(&request.identity())
                && *outcome != Outcome::Unanswered
                && let Some(position) = same.iter().rposition(|first| self.may_be_retry(first, request))
            {
                same.remove(position);
                needed.insert(**write);
            }
            match outcome {
                Outcome::Unchanged { missed } => needed.extend(missed),
                Outcome::Unanswered => {
                    retriable.entry(request.identity()).or_default().push(request);
                    let is_awaited = self.closed_at(request).is_none() && now < request.at + RETRY_WITHIN;
                    needed.extend(is_awaited.then_some(**write));
                }
                Outcome::Acknowledged => {}
            }
        }
        writes.truncate(writes.len().saturating_sub(KEPT_LATEST));
        writes.retain(|(write, _)| !needed.contains(write));
        Vec::from_iter(
            writes
                .iter()
                .map(|(write, (request, outcome))| (**write, request.node, *outcome)),
        )
    }

    fn forget_connections(&mut self, now: Time) {
        // A command can still reach its server after its guest has closed the connection.
        let closed_at = |request: &Request| self.clients.get(&request.connection)?.closed_at;
        self.open
            .retain(|_, request| closed_at(request).is_none_or(|at| now < at + RETRY_WITHIN));
        let requests = self
            .writes
            .values()
            .map(|(request, _)| request)
            .chain(self.open.values());
        let used = BTreeSet::from_iter(requests.map(|request| request.connection));
        self.clients
            .retain(|connection, client| client.closed_at.is_none() || used.contains(connection));
    }
}

impl Request {
    /// Replaces the part of each word that no finding shows by a hash, which still identifies a retry.
    pub(super) fn shorten(&mut self) {
        for word in self.commands.iter_mut().flatten() {
            if word.len() > SHOWN_COMMAND + size_of::<u64>() {
                *word = [&word[..SHOWN_COMMAND], &hash(word).to_le_bytes()].concat()[..].into();
            }
        }
    }
}
