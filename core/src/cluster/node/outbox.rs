//! The queue of outputs, which holds back those that follow a write with fsync until that write is durable.

use alloc::collections::VecDeque;

use super::{Error, Output, Ticket};
use crate::parts::part;

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Outbox(OutboxFields) {
        queue: VecDeque<Item>,
        /// The index in `queue` of the current input's first output.
        input_start: usize,
        /// Whether `queue` has a write: without fsync at index 0, with fsync at index 1.
        queued: [bool; 2],
        /// Tickets start at 1.
        next_ticket: Ticket,
        /// The write with fsync that the driver has yet to confirm. No output is released until then.
        waiting: Option<Ticket>,
    }
}

/// An entry of the output queue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(
    clippy::large_enum_variant,
    reason = "nearly all of them are outputs, and boxing each would cost more"
)]
pub(crate) enum Item {
    Output(Output),
    Persist { fsync: bool },
}

/// What to hand to the driver next.
#[allow(clippy::large_enum_variant, reason = "it is unpacked at once")]
pub(crate) enum Next {
    Output(Output),
    Write { ticket: Ticket, fsync: bool },
}

impl Outbox {
    pub(crate) fn new() -> Self {
        Self(OutboxFields {
            queue: VecDeque::new(),
            input_start: 0,
            queued: [false; 2],
            next_ticket: 1,
            waiting: None,
        })
    }

    pub(crate) fn begin_input(&mut self) {
        self.edit().input_start = self.queue.len();
    }

    pub(crate) fn push(&mut self, output: Output) {
        self.edit().queue.push_back(Item::Output(output));
    }

    /// Queues a write of `nodes.conf`. A write with fsync goes before all other outputs of the current input.
    pub(crate) fn queue_write(&mut self, fsync: bool) {
        if self.queued[1] || (!fsync && self.queued[0]) {
            return;
        }
        let length = self.queue.len();
        let position = if fsync { self.input_start.min(length) } else { length };
        self.edit().queued[usize::from(fsync)] = true;
        self.edit().queue.insert(position, Item::Persist { fsync });
    }

    pub(crate) fn pop(&mut self) -> Option<Next> {
        if self.waiting.is_some() {
            return None;
        }
        let outbox = self.edit();
        match outbox.queue.pop_front()? {
            Item::Output(output) => Some(Next::Output(output)),
            Item::Persist { fsync } => {
                outbox.queued[usize::from(fsync)] = false;
                let ticket = outbox.next_ticket;
                outbox.next_ticket += 1;
                outbox.waiting = fsync.then_some(ticket);
                Some(Next::Write { ticket, fsync })
            }
        }
    }

    pub(crate) fn write_succeeded(&mut self, ticket: Ticket) -> Result<(), Error> {
        if ticket == 0 || ticket >= self.next_ticket {
            return Err(Error::UnknownTicket(ticket));
        }
        self.edit().waiting.take_if(|waiting| *waiting == ticket);
        Ok(())
    }
}
