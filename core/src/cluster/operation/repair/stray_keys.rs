//! Finds stray keys: those that a primary holds outside its own slots. A failover during a move leaves them behind,
//! often without an open slot.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::bus::SlotSet;
use crate::cluster::operation::config::BrokenRule;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::dialect::{Servers, field};
use crate::cluster::operation::obstacle::{Obstacle, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::cluster::operation::{Goal, Remedy};
use crate::cluster::{OpenWay, SLOTS, key_slot};
use crate::resp::Value;

/// Up to this size, listing a database's keys is cheaper than a count for each slot.
const MAX_LISTED_KEYS: u64 = 1_000;
/// The counts in one pipeline for a node that is nearly full. Their commands and replies fit the buffers that a
/// connection has anyway.
const MAX_SMALL_COUNTS: usize = 250;

#[derive(Clone)]
pub(crate) struct Census {
    /// The survey after which it was taken.
    fingerprint: u64,
    links: Vec<u64>,
    /// The number of stray keys, by slot and link.
    pub(crate) strays: BTreeMap<(u16, u64), u64>,
}

/// A query of one primary's database.
#[derive(Clone)]
pub(crate) struct Count {
    method: Method,
    database: u32,
    foreign: SlotSet,
}

#[derive(Clone)]
enum Method {
    List,
    CountForeign,
    /// Redis 8.4 and later count no keys in a slot that they neither own nor import. Only `DBSIZE` shows them.
    /// The transaction must stay short: its queue counts against `maxmemory`, so a command per slot would evict keys.
    CompareTotal {
        hidden: SlotSet,
        id: String,
    },
    /// Imports each slot for a moment, to count it.
    Probe {
        id: String,
    },
}

impl Count {
    fn imported(&self, hidden: &SlotSet) -> impl Iterator<Item = u16> {
        self.foreign.iter().filter(|slot| !hidden.contains(*slot))
    }

    fn task(self, peer: &Peer) -> Task {
        let pipeline = Pipeline::in_database(self.database);
        let count = |pipeline: Pipeline, slot| pipeline.for_slots("COUNTKEYSINSLOT", &[slot], &[]);
        let pipeline = match &self.method {
            Method::List => pipeline.and(&["SCAN", "0", "COUNT", "10000"]),
            Method::CountForeign => self.foreign.iter().fold(pipeline, count),
            Method::CompareTotal { hidden, .. } => {
                let start = pipeline.and(&["UNWATCH"]).and(&["MULTI"]);
                let owned = start.and(&["CLUSTER", "SLOT-STATS", "SLOTSRANGE", "0", "16383"]);
                self.imported(hidden).fold(owned, count).and(&["DBSIZE"]).and(&["EXEC"])
            }
            Method::Probe { id } => self.foreign.iter().fold(pipeline, |pipeline, slot| {
                let opened = pipeline.for_slots("SETSLOT", &[slot], &["IMPORTING", id]);
                count(opened, slot).for_slots("SETSLOT", &[slot], &["STABLE"])
            }),
        };
        Task::new(peer, pipeline, Kind::Count(self))
    }
}

impl Planner {
    /// Returns whether the census is current, and starts another if not.
    ///
    /// Nodes answer a survey at different times. So a repair needs two equal surveys, with the census between them.
    pub(crate) fn has_census(&mut self, survey: &Survey) -> bool {
        let (fingerprint, links) = (
            survey.fingerprint(),
            survey.primaries().map(|node| node.peer.link).collect(),
        );
        let is_sound = survey.open_slots().next().is_none() && survey.unowned().is_empty();
        if self.census.as_ref().is_some_and(|census| {
            census.links == links && (census.fingerprint == fingerprint || (is_sound && census.strays.is_empty()))
        }) {
            return true;
        }
        let strays = BTreeMap::new();
        self.census = Some(Census {
            fingerprint,
            links,
            strays,
        });
        if !self.config.breaks(BrokenRule::IgnoreStrays) {
            survey.primaries().for_each(|node| self.count_strays(node));
        }
        false
    }

    pub(crate) fn strays(&self, node: &Status, slot: u16) -> u64 {
        let count = self
            .census
            .as_ref()
            .and_then(|census| census.strays.get(&(slot, node.peer.link)));
        count.copied().unwrap_or(0)
    }

    pub(crate) fn stray_slots(&self, node: &Status) -> impl Iterator<Item = u16> {
        let strays = self.census.iter().flat_map(|census| census.strays.keys());
        strays
            .filter(|(_, link)| *link == node.peer.link)
            .map(|(slot, _)| *slot)
    }

    fn count_strays(&mut self, node: &Status) {
        let mut foreign = SlotSet::from_bytes(&[u8::MAX; SLOTS as usize / 8]);
        node.slots.iter().for_each(|slot| _ = foreign.remove(*slot));
        let is_frugal = node.is_nearly_full() && self.goal == Goal::Check;
        if is_frugal && node.dialect == Some(Servers::Redis) {
            return self.note(format!(
                "{node} is nearly full, so it was not searched for stray keys, which would evict some"
            ));
        }
        for (database, keys) in node.databases().into_iter().filter(|_| !foreign.is_empty()) {
            let method = match node.dialect {
                Some(Servers::Redis) => {
                    let (mut hidden, id) = (foreign.clone(), node.id().into());
                    let imports = node
                        .map
                        .open_slots()
                        .iter()
                        .filter(|open| open.way == OpenWay::Importing);
                    imports.for_each(|open| _ = hidden.remove(open.slot));
                    Method::CompareTotal { hidden, id }
                }
                _ if keys <= MAX_LISTED_KEYS && !is_frugal => Method::List,
                _ => Method::CountForeign,
            };
            for slots in Vec::from_iter(foreign.iter()).chunks(if is_frugal { MAX_SMALL_COUNTS } else { usize::MAX }) {
                let (method, foreign) = (method.clone(), slots.iter().copied().collect());
                self.tasks.push_back(
                    Count {
                        method,
                        database,
                        foreign,
                    }
                    .task(&node.peer),
                );
            }
        }
    }

    pub(crate) fn counted(&mut self, peer: &Peer, count: Count, replies: &[Value]) -> Result<Vec<Task>, Obstacle> {
        let last = replies.last().map(Value::items).unwrap_or_default();
        let mut next = Vec::new();
        if !matches!(count.method, Method::List) {
            require_success(&peer.address, replies)?;
        }
        let found: Vec<(u16, u64)> = match (&count.method, last) {
            (Method::List, [cursor, keys]) if text(cursor) == "0" => keys
                .items()
                .iter()
                .filter_map(|key| Some((key_slot(key.as_bytes()?), 1)))
                .collect(),
            (Method::List, _) => {
                let method = Method::CountForeign;
                return Ok(Vec::from([Count { method, ..count }.task(peer)]));
            }
            (Method::CountForeign, _) => count.foreign.iter().zip(numbers(replies)).collect(),
            (Method::Probe { .. }, _) => count.foreign.iter().zip(numbers(replies).skip(1).step_by(3)).collect(),
            (Method::CompareTotal { hidden, id }, _) => {
                let owned = last.first().map_or(0, keys_in_slot_stats);
                let counts = last.get(1..).unwrap_or_default();
                let imported = count.imported(hidden).zip(numbers(counts)).collect();
                let not_imported = numbers(counts).rev().reduce(u64::saturating_sub).unwrap_or(0);
                match not_imported.saturating_sub(owned) {
                    0 => {}
                    keys if self.config.dry_run && self.goal != Goal::Check => {
                        self.note_change(format!(
                            "return {keys} stray keys from {} to their owners",
                            peer.address
                        ));
                    }
                    keys if self.is_read_only() => {
                        self.note_finding(
                            format!("{}: has {keys} keys outside its slots", peer.address),
                            Remedy::Fix,
                        );
                    }
                    _ if hidden.is_empty() => {}
                    _ => {
                        let (method, foreign) = (Method::Probe { id: id.clone() }, hidden.clone());
                        next.push(
                            Count {
                                method,
                                foreign,
                                ..count
                            }
                            .task(peer),
                        );
                    }
                }
                imported
            }
        };
        if let Some(census) = &mut self.census {
            for (slot, keys) in found
                .into_iter()
                .filter(|(slot, keys)| *keys > 0 && count.foreign.contains(*slot))
            {
                let total = census.strays.entry((slot, peer.link)).or_default();
                *total = total.saturating_add(keys);
            }
        }
        Ok(next)
    }
}

/// Adds up the keys in a reply to `CLUSTER SLOT-STATS`, which lists the node's own slots.
fn keys_in_slot_stats(reply: &Value) -> u64 {
    let counts = reply
        .items()
        .iter()
        .filter_map(|slot| field(slot.items().last()?, "key-count"));
    counts
        .flat_map(|count| numbers(core::slice::from_ref(count)))
        .fold(0, u64::saturating_add)
}

pub(crate) fn numbers(replies: &[Value]) -> impl DoubleEndedIterator<Item = u64> {
    replies.iter().map(|reply| match reply {
        Value::Integer(number) => number.unsigned_abs(),
        _ => 0,
    })
}
