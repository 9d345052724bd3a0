//! Handling of a slow or failing disk. Outputs are held back during a write, and that delay must not make peers look
//! unresponsive.
//!
//! As in Redis, two changes do not wait for the disk. A candidate asks for votes before its new epoch is durable, but
//! it cannot win until its own vote is. A newer config epoch for an unchanged address is saved with the next write;
//! after a crash, the next hello brings it again.

use crate::resp::Value;
use crate::sentinel::machine::{Millis, NEVER, Sentinel, Ticket};
use crate::sentinel::reports::error::Error;

impl Sentinel {
    /// Reports that the lines of an [`Output::Persist`](crate::sentinel::Output::Persist) could not be written. The write is requested again after the
    /// next tick.
    ///
    /// A command that changed a setting gets an error reply, as in Redis. Votes and other outputs that depend on the
    /// write are still held back.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`] if `ticket` is not that of the write in flight.
    pub fn persist_failed(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.outbox.write_failed(ticket)
    }

    /// Call this at the start of a tick, with the time elapsed since the previous tick.
    pub(crate) fn wait_for_disk(&mut self, elapsed: Millis, now: Millis) {
        if !self.outbox.begin_tick() {
            return;
        }
        self.pause_timers(elapsed.max(0), now);
        // Replies to `PING` and to hellos do not depend on durable state. Without them, peers would mark this sentinel
        // down.
        self.outbox.release_replies(|_, value| match value {
            Value::SimpleString(text) => &text[..] == b"PONG",
            value => matches!(value, Value::Integer(1)),
        });
    }

    /// Pauses the timers of each link that has no `PING` in flight, so that the instance is marked neither down nor up.
    fn pause_timers(&mut self, elapsed: Millis, now: Millis) {
        let unsent = self.outbox.unsent_commands();
        let pause = |time: &mut Millis| {
            if *time != NEVER {
                *time = time.saturating_add(elapsed).min(now);
            }
        };
        let paused = self.links.pause_timers(&unsent, pause);
        self.instances.pause_master_timers(&paused, pause);
    }
}
