//! Keeps a move from filling its receiver, and counts the keys that either side evicts.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::Move;
use super::sizes::fitting;
use crate::cluster::Address;
use crate::cluster::operation::Cause;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::migration::migrate::BYTES_PER_MIGRATE;
use crate::cluster::operation::obstacle::{Obstacle, Wait, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::Survey;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

/// A node's count of evicted keys before its first batch, and at the last survey.
#[derive(Clone)]
pub(crate) struct Evictions {
    address: Address,
    run_id: String,
    before: u64,
    latest: u64,
}

/// A query of the limits up to which a node stores a key compactly.
#[derive(Clone)]
pub(crate) enum Encodings {
    OfSource { receiver: Peer },
    OfReceiver { source: Vec<(String, u64)> },
}

impl Encodings {
    fn query(self, peer: &Peer) -> Task {
        let query = Pipeline::of(&["CONFIG", "GET", "*-max-*-entries"]).and(&["CONFIG", "GET", "*-max-*-value"]);
        Task::new(peer, query, Kind::Encodings(self))
    }
}

/// The memory of a receiver that has a `maxmemory`, at the last survey.
#[derive(Clone)]
pub(crate) struct Room {
    receiver: Peer,
    free: u64,
    /// The bytes that its clients' buffers take already.
    buffered: u64,
    /// The bytes by which its replication backlog can still grow.
    backlog: u64,
    can_evict: bool,
}

impl Room {
    pub(crate) fn new(from: &Status, to: &Status) -> Option<Self> {
        let backlog = match to.number("repl_backlog_active") {
            0 => 0,
            _ => to.number("repl_backlog_size"),
        };
        Some(Self {
            receiver: to.peer.clone(),
            free: to.free_memory()?,
            buffered: to.number("mem_clients_normal"),
            backlog: backlog.saturating_sub(to.number("mem_replication_backlog")),
            can_evict: to.can_evict_with(from),
        })
    }

    /// Returns whether keys of `bytes` in all could be too much, apart from the buffers that carry them.
    pub(crate) fn may_lack(&self, bytes: u64) -> bool {
        self.free < self.stored(bytes)
    }

    fn stored(&self, bytes: u64) -> u64 {
        bytes.saturating_add(bytes.min(self.backlog))
    }

    /// Returns the most memory that keys of `bytes` in all take while they arrive.
    fn peak(&self, bytes: u64, largest: u64) -> u64 {
        // A command is in the query buffer and among the arguments while its key is built. Earlier ones leave buffers.
        let buffers = largest.max(bytes.min(BYTES_PER_MIGRATE)).saturating_mul(2);
        self.stored(bytes).saturating_add(buffers.saturating_sub(self.buffered))
    }
}

impl Planner {
    /// Fails unless a receiver has room for planned keys of `bytes` in all, or may evict keys for them.
    pub(crate) fn require_room(&mut self, Move { from, to, slots }: &Move<'_>, bytes: u64) -> Result<(), Obstacle> {
        let Some(room) = Room::new(from, to) else { return Ok(()) };
        let needed = room.peak(self.with_arrivals(&room, bytes), self.inventory.largest(slots));
        // Once it has no other key to evict, an import takes Redis past its limit, and fails on Valkey.
        if self.must_evict(&room, needed)? && self.is_atomic {
            self.fall_back(&format!("{to} has to evict keys"));
        }
        Ok(())
    }

    /// Like [`Self::require_room`], for keys of slots that are open already. A receiver that cannot evict needs room
    /// only for the keys themselves, since its refusal of a command does no harm.
    pub(crate) fn require_room_in_open_slots(&mut self, room: &Room, bytes: u64, largest: u64) -> Result<(), Obstacle> {
        let total = self.with_arrivals(room, bytes);
        let needed = if room.can_evict {
            room.peak(total, largest)
        } else {
            total
        };
        if bytes > 0 {
            self.must_evict(room, needed)?;
        }
        Ok(())
    }

    /// Counts keys against a receiver's room until a survey shows them.
    pub(crate) fn take_room(&mut self, room: &Room, bytes: u64) {
        self.arrivals
            .insert(room.receiver.link, self.with_arrivals(room, bytes));
    }

    fn with_arrivals(&self, room: &Room, bytes: u64) -> u64 {
        bytes.saturating_add(self.arrivals.get(&room.receiver.link).copied().unwrap_or(0))
    }

    /// Returns whether a receiver has to evict keys, and then warns. Fails if it cannot, or if that is not allowed.
    fn must_evict(&mut self, room: &Room, needed: u64) -> Result<bool, Obstacle> {
        if needed <= room.free {
            return Ok(false);
        }
        if !(self.config.allow_eviction && room.can_evict) {
            return Err(out_of_memory(room, needed));
        }
        self.warn(eviction_warning(&room.receiver.address));
        Ok(true)
    }

    /// Returns the first slots that take at most an eighth of a receiver's free memory, at least one. The keys may
    /// take several times as much there, with other limits on compact encodings.
    pub(crate) fn fitting_slots<'a>(&self, to: &Status, slots: &'a [u16]) -> &'a [u16] {
        match to.free_memory() {
            Some(free) if !self.report.problems.contains(&eviction_warning(to.address())) => {
                fitting(slots, free / 8, |slot| self.inventory.of(*slot).bytes)
            }
            _ => slots,
        }
    }

    /// Queues the tasks that find out if keys may take more memory than measured, on a receiver that would then evict.
    pub(crate) fn compare_encodings(&mut self, from: &Status, to: &Status) {
        if to.free_memory().is_some() && to.may_evict() {
            self.tasks.push_back(
                Encodings::OfSource {
                    receiver: to.peer.clone(),
                }
                .query(&from.peer),
            );
        }
    }

    pub(crate) fn encodings_read(
        &mut self,
        peer: &Peer,
        step: Encodings,
        replies: &[Value],
    ) -> Result<Vec<Task>, Obstacle> {
        let pairs = replies.iter().flat_map(|reply| reply.items().as_chunks().0);
        let limits = Vec::from_iter(pairs.filter_map(|[name, limit]| Some((text(name), text(limit).parse().ok()?))));
        Ok(match step {
            Encodings::OfSource { receiver } => Vec::from([Encodings::OfReceiver { source: limits }.query(&receiver)]),
            Encodings::OfReceiver { source } => {
                let is_lower =
                    |(name, limit): &&(String, u64)| source.iter().any(|other| other.0 == *name && *limit < other.1);
                if let Some((name, _)) = limits.iter().filter(is_lower).min() {
                    let effect = "so keys may take more memory there than measured, and cause evictions";
                    let harm = format!("has a lower {name} than its source, {effect}");
                    self.take_risk(Risk::Eviction, &peer.address, &harm, "raise that limit")?;
                }
                Vec::new()
            }
        })
    }

    /// Watches a source, whose replies and commands take memory until they are sent. Fails if that may evict keys,
    /// unless it is allowed.
    pub(crate) fn watch_source(&mut self, from: &Status) -> Result<(), Obstacle> {
        self.watch_evictions(from);
        if from.is_nearly_full() {
            let harm = "is nearly full, so it may evict keys for the buffers of the move";
            self.take_risk(Risk::Eviction, from.address(), harm, "raise its maxmemory by 2 MB")?;
        }
        Ok(())
    }

    pub(crate) fn watch_evictions(&mut self, node: &Status) {
        if self.evictions.iter().all(|known| known.run_id != node.info("run_id")) {
            self.evictions.push(Evictions {
                address: node.address().clone(),
                run_id: node.info("run_id").into(),
                before: node.number("evicted_keys"),
                latest: node.number("evicted_keys"),
            });
        }
    }

    pub(crate) fn observe_evictions(&mut self, survey: &Survey) {
        for known in &mut self.evictions {
            if let Some(node) = survey.nodes.iter().find(|node| node.info("run_id") == known.run_id) {
                known.latest = known.latest.max(node.number("evicted_keys"));
            }
        }
    }

    /// Adds the evictions to the report. Call it at the end.
    pub(crate) fn report_evictions(&mut self) {
        let run = if self.is_read_only() { "dry run" } else { "move" };
        for Evictions {
            address,
            before,
            latest,
            ..
        } in core::mem::take(&mut self.evictions)
        {
            if latest > before {
                self.note_problem(format!("{address}: evicted {} keys during the {run}", latest - before));
            }
        }
    }
}

fn eviction_warning(to: &Address) -> String {
    format!("{to}: lacks the memory for its new slots, so it will evict keys if it can")
}

fn out_of_memory(room: &Room, needed: u64) -> Obstacle {
    let (to, free) = (&room.receiver.address, room.free);
    let remedy = "raise its maxmemory or move fewer slots";
    let reason = format!("OOM: its maxmemory leaves {free} bytes, and its new slots need about {needed}; {remedy}");
    let refusal = Obstacle::new(to, Cause::Refused(reason)).waiting(Wait::Never);
    if room.can_evict {
        refusal.unless(Risk::Eviction)
    } else {
        refusal
    }
}
