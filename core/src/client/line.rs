//! What goes over one connection, and goes on over the next when that breaks: commands in their order, each until its reply.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;
use core::ops::Range;

use super::greeting::Greeting;
use super::pubsub::Held;
use super::retries::Retries;
use crate::cluster::{Address, CommandName};
use crate::resp::{Decoder, Limits};

/// What a line carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Commands of everybody.
    Shared,
    /// The same for those that a replica may answer.
    Reader,
    /// One command at a time, which may wait for long.
    Alone,
    /// Commands of one caller, which may change the connection. `is_broken`: it was lost, and what it stood for with it.
    Session { is_broken: bool },
    /// Subscriptions, and what is published.
    Subscriptions,
    /// What the router of a cluster sends to a node, which is done with as that says.
    Node {
        /// Whether it takes one command at a time, which may wait for long.
        is_alone: bool,
    },
    /// Questions of who looks for a master, who calls the connection `link`.
    Search { link: u64, is_sentinel: bool },
    /// Nothing, until somebody looks for a master.
    Spare,
}

/// Where a line stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// There is no connection. If something waits, there will be one then.
    Down { until: u64 },
    /// It is being found out where to connect to.
    Looking,
    /// The driver is opening it; what waits until then is over.
    Opening { until: u64 },
    /// The greeting is not over.
    Greeting { until: u64 },
    /// Commands go over it.
    Up,
    /// The server is not what it was: when it owes nothing more, it is left.
    Leaving,
}

/// A command that has no reply yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Owed {
    /// Whose it is; [`NOBODY`] if nobody waits any more.
    pub(super) request: u64,
    /// Its bytes, counted from the first that the line ever carried.
    pub(super) start: u64,
    pub(super) end: u64,
    /// When its time is over; `u64::MAX` is never.
    pub(super) deadline: u64,
    /// Replies that come before the one that counts, as in a transaction.
    pub(super) skip: u32,
    /// How often the server had no time for it.
    pub(super) tries: u32,
    /// What tables call it.
    pub(super) name: CommandName,
    /// Whether it does no harm to do it twice.
    pub(super) is_harmless: bool,
}

/// The request of a command whose reply nobody waits for. Requests are numbered from 1.
pub(super) const NOBODY: u64 = 0;

impl Owed {
    /// A command whose reply nobody waits for, and which nothing ends.
    pub(super) fn nobodys() -> Self {
        Self {
            request: NOBODY,
            start: 0,
            end: 0,
            deadline: u64::MAX,
            skip: 0,
            tries: 0,
            name: "",
            is_harmless: false,
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Line {
    /// Where it leads, or led last.
    pub(super) address: Address,
    /// What the connection is called by who looked for the master.
    pub(super) found: Option<u64>,
    /// In a cluster: of a session, the slot of the first key that it named; of subscriptions, that of a channel which is kept apart by its slot.
    pub(super) slot: Option<u16>,
    pub(super) state: State,
    /// The connection, if there is one.
    pub(super) link: Option<u64>,
    pub(super) decoder: Decoder,
    pub(super) greeting: Greeting,
    /// What the greeting has to say.
    pub(super) words: Vec<u8>,
    pub(super) owed: VecDeque<Owed>,
    pub(super) retries: Retries,
    /// The subscriptions that the server has confirmed, or had before a connection was lost.
    pub(super) held: Held,
    pub(super) purpose: Purpose,
    /// How many replies came that [`Owed::skip`] counts, of the first command.
    pub(super) skipped: u32,
    /// Whether a server behind it once hung up on `HELLO`.
    pub(super) is_old: bool,
    /// Whether `HELLO` was tried again after a server had answered without it.
    pub(super) is_rechecked: bool,
    /// Attempts to connect that failed in a row.
    pub(super) failures: u32,
    /// When something came last, or began to be waited for.
    pub(super) heard: u64,
    /// Whether it waits for its turn to be looked at.
    pub(super) is_queued: bool,
    /// No deadline is before this.
    pub(super) look_at: u64,
    /// The commands, as long as they may have to be sent again.
    wire: Vec<u8>,
    /// What the wire's first byte is counted as.
    start: u64,
    /// Up to here it was given to the connection.
    handed: u64,
    /// Where requests start on the wire, of those before `indexed`. Only cancelling needs it and makes it.
    starts: BTreeMap<u64, u64>,
    indexed: u64,
    /// The bytes of commands that were cancelled before they were sent, and are still on the wire.
    cancelled: u64,
}

/// How much of a wire may be left in front before it is moved.
const SLACK: usize = 64 << 10;

impl Line {
    pub(super) fn new(limits: &Limits, purpose: Purpose, address: Address) -> Self {
        Self {
            address,
            found: None,
            slot: None,
            state: State::Down { until: 0 },
            link: None,
            decoder: Decoder::new(limits.clone()),
            greeting: Greeting::default(),
            words: Vec::new(),
            owed: VecDeque::new(),
            held: Held::new(),
            purpose,
            skipped: 0,
            is_old: false,
            is_rechecked: false,
            failures: 0,
            heard: 0,
            is_queued: false,
            look_at: u64::MAX,
            wire: Vec::new(),
            start: 0,
            handed: 0,
            retries: Retries::default(),
            starts: BTreeMap::new(),
            indexed: 0,
            cancelled: 0,
        }
    }

    /// Appends a command, whose bytes `write` writes.
    pub(super) fn push(&mut self, owed: Owed, write: impl FnOnce(&mut Vec<u8>)) {
        let start = self.end();
        write(&mut self.wire);
        let end = self.end();
        self.look_at = self.look_at.min(owed.deadline);
        self.owed.push_back(Owed { start, end, ..owed });
    }

    /// Where the next command will begin.
    fn end(&self) -> u64 {
        self.start + self.wire.len() as u64
    }

    /// How many bytes of commands have no reply.
    pub(super) fn waiting(&self) -> usize {
        self.owed.front().map_or(0, |first| (self.end() - first.start) as usize)
    }

    /// Whether a command was given to the connection, and so may have been carried out.
    pub(super) fn is_sent(&self, owed: &Owed) -> bool {
        owed.start < self.handed
    }

    /// Whether the connection owes a reply.
    pub(super) fn is_owing(&self) -> bool {
        self.owed.front().is_some_and(|first| self.is_sent(first))
    }

    pub(super) fn bytes(&self, owed: &Owed) -> &[u8] {
        self.piece((owed.start - self.start) as usize..(owed.end - self.start) as usize)
    }

    pub(super) fn piece(&self, range: Range<usize>) -> &[u8] {
        self.wire.get(range).unwrap_or_default()
    }

    /// What was not given to the connection yet, as a piece of the wire; it is given with this.
    pub(super) fn hand(&mut self) -> Range<usize> {
        if self.cancelled > 0 {
            self.drop_cancelled();
        }
        let range = (self.handed - self.start) as usize..self.wire.len();
        self.handed = self.end();
        range
    }

    /// Makes a request nobody's, and says whether it was here. What was not sent never is.
    pub(super) fn cancel(&mut self, request: u64) -> bool {
        // The numbers on these are not requests.
        if matches!(self.purpose, Purpose::Node { .. } | Purpose::Search { .. }) {
            return false;
        }
        let Some(place) = self.place_of(request) else {
            return self.retries.cancel(request);
        };
        let is_sent = self.is_sent(&self.owed[place]);
        let owed = &mut self.owed[place];
        (owed.request, owed.deadline) = (NOBODY, if is_sent { u64::MAX } else { 0 });
        if !is_sent {
            self.cancelled += owed.end - owed.start;
            // Many at a time, so that cancelling all costs no more than submitting them.
            if 2 * self.cancelled >= self.end() - self.handed {
                self.drop_cancelled();
            }
        }
        true
    }

    fn place_of(&mut self, request: u64) -> Option<usize> {
        let new = self.owed.partition_point(|owed| owed.start < self.indexed);
        self.starts
            .extend(self.owed.range(new..).map(|owed| (owed.request, owed.start)));
        self.indexed = self.end();
        let start = self.starts.remove(&request)?;
        let place = self.owed.partition_point(|owed| owed.start < start);
        (self.owed.get(place)?.request == request).then_some(place)
    }

    fn drop_cancelled(&mut self) {
        let first = self.owed.partition_point(|owed| self.is_sent(owed));
        self.sift(first, |owed| owed.request != NOBODY || owed.deadline > 0);
        self.cancelled = 0;
    }

    /// The first command has its reply.
    pub(super) fn settle(&mut self) -> Option<Owed> {
        let first = self.owed.pop_front()?;
        self.skipped = 0;
        // It has at most twice as many as there are commands.
        if self.starts.len() > 2 * self.owed.len() {
            (self.starts, self.indexed) = Default::default();
        }
        if self.owed.is_empty() {
            self.start = self.end();
            self.wire.clear();
            self.wire.shrink_to(SLACK);
            self.look_at = u64::MAX;
        } else {
            let done = (first.end - self.start) as usize;
            if done >= SLACK && done >= self.wire.len() / 2 {
                self.wire.drain(..done);
                self.start = first.end;
            }
        }
        Some(first)
    }

    /// Forgets all that waits, and gives it back.
    pub(super) fn give_up(&mut self) -> VecDeque<Owed> {
        self.start = self.end();
        self.handed = self.start;
        self.wire.clear();
        self.look_at = u64::MAX;
        self.starts.clear();
        self.skipped = 0;
        core::mem::take(&mut self.owed)
    }

    /// The connection is gone. Whatever is to stay will be sent over the next; the rest is given back, in order.
    pub(super) fn lose(&mut self, stays: impl Fn(&Owed, bool) -> bool) -> Vec<(Owed, bool)> {
        let handed = core::mem::take(&mut self.handed);
        self.link = None;
        self.skipped = 0;
        self.decoder.reset();
        self.words.clear();
        let dropped = self.sift(0, |owed| stays(owed, owed.start < handed));
        self.handed = self.owed.front().map_or(self.end(), |first| first.start);
        dropped.into_iter().map(|owed| (owed, owed.start < handed)).collect()
    }

    /// Takes out of what was not sent yet whatever has no time left.
    pub(super) fn expire(&mut self, now: u64) -> Vec<Owed> {
        let first = self.owed.partition_point(|owed| self.is_sent(owed));
        self.sift(first, |owed| owed.deadline > now)
    }

    /// Keeps of the commands from a place on only those that stay, with their bytes.
    fn sift(&mut self, from: usize, stays: impl Fn(&Owed) -> bool) -> Vec<Owed> {
        if self.owed.iter().skip(from).all(&stays) {
            return Vec::new();
        }
        let rest = self.owed.split_off(from);
        let at = rest
            .front()
            .map_or(self.wire.len(), |first| (first.start - self.start) as usize);
        let bytes = self.wire.split_off(at);
        let base = self.end();
        self.indexed = self.indexed.min(base);
        let mut dropped = Vec::new();
        for owed in rest {
            self.starts.remove(&owed.request);
            match stays(&owed) {
                true => {
                    let range = (owed.start - base) as usize..(owed.end - base) as usize;
                    self.push(owed, |wire| {
                        wire.extend_from_slice(bytes.get(range).unwrap_or_default());
                    });
                }
                false => dropped.push(owed),
            }
        }
        dropped
    }
}
