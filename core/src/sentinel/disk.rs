//! A slow or failing disk. Outputs wait behind a write, and that wait must not look like the silence of a peer.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::error::Error;
use super::instance::InstanceKind;
use super::link::PendingKind;
use super::server::{ClientId, Item, LinkId, Millis, NEVER, Output, Sentinel, Ticket};
use crate::hash::serde_names;
use crate::resp::Value;

/// The progress of writes.
#[serde_names("Disk blocked_at has_failed unsaved")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Disk {
    /// If a write was outstanding at the end of the last tick, how many changes were durable then.
    blocked_at: Option<Ticket>,
    /// Whether the last write has failed. The next tick repeats it.
    has_failed: bool,
    /// The clients whose next reply confirms a change that is not durable yet, and that change.
    pub(super) unsaved: BTreeMap<ClientId, Ticket>,
}

impl Sentinel {
    /// Reports that the lines of a ticket could not be written. The next tick asks again.
    ///
    /// A command that has changed a setting gets an error, as from Redis. Votes and all else that needs the write keep waiting.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`].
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

    pub(super) fn check_ticket(&self, ticket: Ticket) -> Result<(), Error> {
        match self.writing == Some(ticket) && !self.disk.has_failed {
            true => Ok(()),
            false => Err(Error::UnknownTicket(ticket)),
        }
    }

    /// Records that a client's next reply confirms the latest change, unless earlier replies are still queued.
    pub(super) fn confirm_when_saved(&mut self, client: ClientId) {
        let is_reply = |item: &Item| matches!(item, Item::Reply { client: to, .. } if *to == client);
        if !self.outputs.iter().any(is_reply) {
            let change = self.changes();
            self.disk.unsaved.insert(client, change);
        }
    }

    /// Call this at the start of a tick, with the time since the last.
    pub(super) fn wait_for_disk(&mut self, elapsed: Millis, now: Millis) {
        if core::mem::take(&mut self.disk.has_failed) {
            self.writing = None;
        }
        if self.disk.blocked_at != Some(self.durable) {
            return;
        }
        self.pause_timers(elapsed.max(0), now);
        // The replies to `PING` and to hellos promise nothing. Without them, peers would take this sentinel for dead.
        self.release_replies(|_, value| match value {
            Value::SimpleString(text) => &text[..] == b"PONG",
            value => matches!(value, Value::Integer(1)),
        });
    }

    /// Call this at the end of a tick.
    pub(super) fn note_outstanding_write(&mut self) {
        self.disk.blocked_at = (self.changes() > self.durable).then_some(self.durable);
    }

    /// Stops the clock of each link on which no `PING` has left, so that the instance neither goes down nor comes up.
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
            let has_ping_left = sent.any(|pending| pending.kind == PendingKind::Ping);
            if !has_ping_left {
                link.act_ping.iter_mut().for_each(pause);
                pause(&mut link.last_avail);
            }
            // The own hellos are what shows that a subscription is alive.
            pause(&mut link.pubsub_activity);
            is_paused.push(!has_ping_left);
        }
        for master in &mut self.instances {
            if master.live && master.kind == InstanceKind::Master && is_paused[master.link] {
                pause(&mut master.reboot_since);
                pause(&mut master.role_reported_time);
            }
        }
    }

    /// Moves replies ahead of the outstanding write. Of each client, it takes those before the first that `may_pass` refuses.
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
