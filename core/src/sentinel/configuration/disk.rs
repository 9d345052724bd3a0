//! Handling of a slow or failing disk. Outputs are held back during a write, and that delay must not make peers look
//! unresponsive.
//!
//! As in Redis, two changes do not wait for the disk. A candidate asks for votes before its new epoch is durable, but
//! it cannot win until its own vote is. A newer config epoch for an unchanged address is saved with the next write;
//! after a crash, the next hello brings it again.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::resp::Value;
use crate::sentinel::machine::{ClientId, Item, LinkId, Millis, NEVER, Output, Sentinel, Ticket};
use crate::sentinel::monitoring::instance::InstanceKind;
use crate::sentinel::monitoring::links::PendingKind;
use crate::sentinel::reports::error::Error;

/// The progress of writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Disk {
    /// The number of durable changes at the end of the last tick, if a write was outstanding then.
    blocked_at: Option<Ticket>,
    /// Whether the last write failed. The next tick retries it.
    has_failed: bool,
    /// The clients whose next reply confirms a change that is not durable yet, and that change.
    pub(crate) unsaved: BTreeMap<ClientId, Ticket>,
}

impl Sentinel {
    /// Reports that the lines of an [`Output::Persist`] could not be written. The write is requested again after the
    /// next tick.
    ///
    /// A command that changed a setting gets an error reply, as in Redis. Votes and other outputs that depend on the
    /// write are still held back.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`] if `ticket` is not that of the write in flight.
    pub fn persist_failed(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.check_ticket(ticket)?;
        self.disk.has_failed = true;
        let mut unsaved = core::mem::take(&mut self.disk.unsaved);
        self.release_replies(|client, value| {
            let is_unsaved = unsaved.remove(&client).is_some();
            if is_unsaved {
                *value = Value::SimpleError("ERR Failed to save config file. Check server logs.".into());
            }
            is_unsaved
        });
        Ok(())
    }

    pub(crate) fn check_ticket(&self, ticket: Ticket) -> Result<(), Error> {
        match self.writing == Some(ticket) && !self.disk.has_failed {
            true => Ok(()),
            false => Err(Error::UnknownTicket(ticket)),
        }
    }

    /// Records that a client's next reply confirms the latest change, unless earlier replies are still queued.
    pub(crate) fn confirm_when_saved(&mut self, client: ClientId) {
        let is_reply = |item: &Item| matches!(item, Item::Reply { client: to, .. } if *to == client);
        if !self.outputs.iter().any(is_reply) {
            let change = self.changes();
            self.disk.unsaved.insert(client, change);
        }
    }

    /// Call this at the start of a tick, with the time elapsed since the previous tick.
    pub(crate) fn wait_for_disk(&mut self, elapsed: Millis, now: Millis) {
        if core::mem::take(&mut self.disk.has_failed) {
            self.writing = None;
        }
        if self.disk.blocked_at != Some(self.durable) {
            return;
        }
        self.pause_timers(elapsed.max(0), now);
        // Replies to `PING` and to hellos do not depend on durable state. Without them, peers would mark this sentinel
        // down.
        self.release_replies(|_, value| match value {
            Value::SimpleString(text) => &text[..] == b"PONG",
            value => matches!(value, Value::Integer(1)),
        });
    }

    /// Call this at the end of a tick.
    pub(crate) fn note_outstanding_write(&mut self) {
        self.disk.blocked_at = (self.changes() > self.durable).then_some(self.durable);
    }

    /// Pauses the timers of each link that has no `PING` in flight, so that the instance is marked neither down nor up.
    fn pause_timers(&mut self, elapsed: Millis, now: Millis) {
        let mut held = BTreeMap::<LinkId, usize>::new();
        for item in &self.outputs {
            if let Item::Output(Output::Send { link, .. }) = item {
                *held.entry(*link).or_default() += 1;
            }
        }
        let pause = |time: &mut Millis| {
            if *time != NEVER {
                *time = time.saturating_add(elapsed).min(now);
            }
        };
        let mut is_paused = Vec::with_capacity(self.links.len());
        for link in &mut self.links {
            let unsent = link.command.and_then(|id| held.get(&id)).copied().unwrap_or(0);
            let mut sent = link.pending.iter().rev().skip(unsent);
            let has_ping_in_flight = sent.any(|pending| pending.kind == PendingKind::Ping);
            if !has_ping_in_flight {
                link.act_ping.iter_mut().for_each(pause);
                pause(&mut link.last_avail);
            }
            // A subscription is known to be alive from this sentinel's own hellos, which are held back too.
            pause(&mut link.pubsub_activity);
            is_paused.push(!has_ping_in_flight);
        }
        for master in &mut self.instances {
            if master.live && master.kind == InstanceKind::Master && is_paused[master.link] {
                pause(&mut master.reboot_since);
                pause(&mut master.role_reported_time);
            }
        }
    }

    /// Moves replies ahead of the outstanding write: for each client, those before the first that `may_pass` rejects.
    fn release_replies(&mut self, mut may_pass: impl FnMut(ClientId, &mut Value) -> bool) {
        let is_barrier = |item: &Item| matches!(item, Item::Barrier(change) if *change > self.durable);
        let Some(barrier) = self.outputs.iter().position(is_barrier) else {
            return;
        };
        let (mut blocked, mut kept) = (BTreeSet::new(), Vec::new());
        for mut item in self.outputs.split_off(barrier) {
            if let Item::Reply { client, value, .. } = &mut item {
                if !blocked.contains(client) && may_pass(*client, value) {
                    self.outputs.push_back(item);
                    continue;
                }
                blocked.insert(*client);
            }
            kept.push(item);
        }
        self.outputs.extend(kept);
    }
}
