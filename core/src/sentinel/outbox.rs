//! The queue of outputs, which holds back those that depend on a write until that write is durable.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use super::{ClientId, Error, LinkId, Output, Ticket};
use crate::parts::part;
use crate::resp::{Protocol, Value};

part! {
    /// The outputs that have not been polled, and the progress of the writes that they wait for.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Outbox(OutboxFields) {
        /// Has a barrier for each change above `durable`, in ascending order.
        queue: VecDeque<Item>,
        /// The number of changes to durable state so far.
        changes: u64,
        /// The number of those changes that have been persisted. At most `changes`.
        durable: u64,
        /// The value of `changes` that the write in flight covers. There is at most one such write.
        writing: Option<u64>,
        /// The value of `durable` at the end of the last tick, if a write was outstanding then.
        blocked_at: Option<Ticket>,
        /// Whether the write in flight has failed. The next tick retries it.
        has_failed: bool,
        /// The clients whose next reply confirms a change that is not durable yet, and that change.
        unsaved: BTreeMap<ClientId, Ticket>,
    }
}

/// An entry of the output queue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum Item {
    Output(Output),
    /// Later entries must wait until this change is durable.
    Barrier(u64),
    /// An [`Output::Reply`] with the protocol that the client used at the time. A later `HELLO` must not change it.
    Reply {
        client: ClientId,
        value: Value,
        resp3: bool,
    },
}

/// What to hand to the driver next.
pub(crate) enum Next {
    /// An output, with its protocol if it is a reply that has one.
    Output(Output, Option<Protocol>),
    /// A write of all changes so far.
    Write(Ticket),
}

impl Outbox {
    pub(crate) fn push(&mut self, output: Output) {
        self.edit().queue.push_back(Item::Output(output));
    }

    pub(crate) fn push_reply(&mut self, client: ClientId, value: Value, resp3: bool) {
        self.edit().queue.push_back(Item::Reply { client, value, resp3 });
    }

    /// Records a change that must be persisted before any later output is released.
    pub(crate) fn record_change(&mut self) {
        let outbox = self.edit();
        outbox.changes += 1;
        outbox.queue.push_back(Item::Barrier(outbox.changes));
    }

    pub(crate) fn pop(&mut self) -> Option<Next> {
        while !self.is_waiting(self.queue.front()?) {
            match self.edit().queue.pop_front()? {
                Item::Output(output) => return Some(Next::Output(output, None)),
                Item::Reply { client, value, resp3 } => {
                    let protocol = if resp3 { Protocol::Resp3 } else { Protocol::Resp2 };
                    return Some(Next::Output(Output::Reply { client, value }, Some(protocol)));
                }
                Item::Barrier(_) => {}
            }
        }
        if self.writing.is_some() {
            return None;
        }
        self.edit().writing = Some(self.changes);
        Some(Next::Write(self.changes))
    }

    /// Removes the queued `Connect` and `Send` outputs of a connection. Returns whether its `Connect` was still queued.
    pub(crate) fn retract(&mut self, closed: LinkId) -> bool {
        let mut unopened = false;
        self.edit().queue.retain(|item| match item {
            Item::Output(Output::Connect { link, .. }) if *link == closed => {
                unopened = true;
                false
            }
            Item::Output(Output::Send { link, .. }) => *link != closed,
            _ => true,
        });
        unopened
    }

    /// Records that a client's next reply confirms the latest change, unless earlier replies are still queued.
    pub(crate) fn confirm_when_saved(&mut self, client: ClientId) {
        let outbox = self.edit();
        let is_reply = |item: &Item| matches!(item, Item::Reply { client: to, .. } if *to == client);
        if !outbox.queue.iter().any(is_reply) {
            outbox.unsaved.insert(client, outbox.changes);
        }
    }

    pub(crate) fn forget_client(&mut self, client: ClientId) {
        self.edit().unsaved.remove(&client);
    }

    pub(crate) fn write_succeeded(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.check_ticket(ticket)?;
        let outbox = self.edit();
        outbox.unsaved.retain(|_, change| *change > ticket);
        outbox.writing = None;
        outbox.durable = ticket;
        Ok(())
    }

    /// Turns each reply that confirms an unsaved change into an error, and releases it.
    pub(crate) fn write_failed(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.check_ticket(ticket)?;
        self.edit().has_failed = true;
        let mut unsaved = core::mem::take(&mut self.edit().unsaved);
        self.release_replies(|client, value| {
            let is_unsaved = unsaved.remove(&client).is_some();
            if is_unsaved {
                *value = Value::SimpleError("ERR Failed to save config file. Check server logs.".into());
            }
            is_unsaved
        });
        Ok(())
    }

    /// Lets a failed write be requested again. Returns whether one write has been outstanding since the last tick.
    pub(crate) fn begin_tick(&mut self) -> bool {
        if core::mem::take(&mut self.edit().has_failed) {
            self.edit().writing = None;
        }
        self.blocked_at == Some(self.durable)
    }

    pub(crate) fn end_tick(&mut self) {
        self.edit().blocked_at = (self.changes > self.durable).then_some(self.durable);
    }

    /// Moves replies ahead of the outstanding write: for each client, those before the first that `may_pass` rejects.
    pub(crate) fn release_replies(&mut self, mut may_pass: impl FnMut(ClientId, &mut Value) -> bool) {
        let Some(barrier) = self.queue.iter().position(|item| self.is_waiting(item)) else {
            return;
        };
        let queue = &mut self.edit().queue;
        let (mut blocked, mut kept) = (BTreeSet::new(), Vec::new());
        for mut item in queue.split_off(barrier) {
            if let Item::Reply { client, value, .. } = &mut item {
                if !blocked.contains(client) && may_pass(*client, value) {
                    queue.push_back(item);
                    continue;
                }
                blocked.insert(*client);
            }
            kept.push(item);
        }
        queue.extend(kept);
    }

    /// Returns the number of queued commands for each connection that has any.
    pub(crate) fn unsent_commands(&self) -> BTreeMap<LinkId, usize> {
        let mut unsent = BTreeMap::new();
        for item in &self.queue {
            if let Item::Output(Output::Send { link, .. }) = item {
                *unsent.entry(*link).or_default() += 1;
            }
        }
        unsent
    }

    fn is_waiting(&self, item: &Item) -> bool {
        matches!(item, Item::Barrier(change) if *change > self.durable)
    }

    fn check_ticket(&self, ticket: Ticket) -> Result<(), Error> {
        match self.writing == Some(ticket) && !self.has_failed {
            true => Ok(()),
            false => Err(Error::UnknownTicket(ticket)),
        }
    }
}
