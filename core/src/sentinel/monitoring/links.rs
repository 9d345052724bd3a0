//! Links: the connections to an instance, and their liveness.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::vec::Vec;

use crate::parts::part;
use crate::parts::{Slots, indexed};
use crate::sentinel::Error;
use crate::sentinel::machine::{LinkId, Millis, NEVER};

/// The purpose of a connection to a monitored instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum LinkKind {
    /// A connection for commands and their replies.
    Command,
    /// A connection that is subscribed to the `__sentinel__:hello` channel.
    PubSub,
}

part! {
    /// The connections to an instance (`instanceLink`). All entries for the same sentinel share one link across masters.
    #[derive(Clone, Debug, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Link(LinkFields) {
        /// The number of instances that use this link. At least 1.
        users: u32,
        /// Whether a required connection is missing.
        disconnected: bool,
        command: Option<LinkId>,
        pubsub: Option<LinkId>,
        /// The commands awaiting a reply, oldest first. Empty while `command` is `None`.
        pending: VecDeque<Pending>,
        /// The number of handshake replies still expected on the Pub/Sub connection.
        pubsub_pending: u32,
        /// When the oldest unanswered PING was sent. Initially the link's creation time, so that an instance that never
        /// replies is also marked down.
        act_ping: Option<Millis>,
        last_ping: Millis,
        /// The time of the last PING reply that showed the instance to be available.
        last_avail: Millis,
        /// The time of the last PING reply of any kind.
        last_pong: Millis,
        command_since: Millis,
        pubsub_since: Millis,
        pubsub_activity: Millis,
        last_reconnect: Millis,
        /// Whether the connection is waiting for a hostname lookup.
        resolving: bool,
    }
}

impl Link {
    pub(crate) fn new(now: Millis) -> Self {
        Self(LinkFields {
            users: 1,
            disconnected: true,
            command: None,
            pubsub: None,
            pending: VecDeque::new(),
            pubsub_pending: 0,
            act_ping: Some(now),
            last_ping: NEVER,
            last_avail: now,
            last_pong: now,
            command_since: NEVER,
            pubsub_since: NEVER,
            pubsub_activity: NEVER,
            last_reconnect: NEVER,
            resolving: false,
        })
    }

    pub(crate) fn add_user(&mut self) {
        self.edit().users += 1;
    }

    pub(crate) fn record_reconnect(&mut self, now: Millis) {
        self.edit().last_reconnect = now;
    }

    /// Sets whether the link waits for a hostname lookup, and returns whether it did.
    pub(crate) fn set_resolving(&mut self, is_resolving: bool) -> bool {
        core::mem::replace(&mut self.edit().resolving, is_resolving)
    }

    /// Call this once all required connections are open.
    pub(crate) fn mark_connected(&mut self) {
        self.edit().disconnected = false;
    }

    pub(crate) fn push_pending(&mut self, pending: Pending) {
        self.edit().pending.push_back(pending);
    }

    pub(crate) fn pop_pending(&mut self) -> Option<Pending> {
        self.edit().pending.pop_front()
    }

    pub(crate) fn record_pubsub_handshake(&mut self) {
        self.edit().pubsub_pending += 1;
    }

    pub(crate) fn record_pubsub_handshake_reply(&mut self) {
        self.edit().pubsub_pending = self.pubsub_pending.saturating_sub(1);
    }

    pub(crate) fn record_pubsub_activity(&mut self, now: Millis) {
        self.edit().pubsub_activity = now;
    }

    pub(crate) fn record_ping(&mut self, now: Millis) {
        self.edit().last_ping = now;
        self.edit().act_ping.get_or_insert(now);
    }

    /// Records a reply to PING. If it shows the instance to be available, returns the time of the oldest PING.
    pub(crate) fn record_pong(&mut self, is_available: bool, now: Millis) -> Option<Millis> {
        let link = self.edit();
        link.last_pong = now;
        if !is_available {
            return None;
        }
        link.last_avail = now;
        link.act_ping.take()
    }

    /// Restarts the timers, as for a new instance.
    pub(crate) fn reset_liveness(&mut self, now: Millis) {
        let link = self.edit();
        link.act_ping = Some(now);
        link.last_ping = NEVER;
        link.last_avail = now;
        link.last_pong = now;
    }

    pub(crate) fn awaits(&self, kind: PendingKind) -> bool {
        self.pending.iter().any(|pending| pending.kind == kind)
    }

    /// Returns the number of commands awaiting a reply on both connections.
    pub(crate) fn pending_commands(&self) -> u32 {
        u32::try_from(self.pending.len())
            .unwrap_or(u32::MAX)
            .saturating_add(self.pubsub_pending)
    }
}

/// A command awaiting its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Pending {
    pub(crate) kind: PendingKind,
    /// The index and serial number of the instance that it was sent for. They detect an instance removed since.
    pub(crate) owner: usize,
    pub(crate) serial: u64,
}

/// The handler for a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) enum PendingKind {
    Ping,
    Info,
    Hello,
    Ask,
    Ignore,
}

part! {
    /// The links of all instances.
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Links(LinksFields) {
        all: Slots<Link>,
        /// The connections that the links name, sorted by ID, each with the index of its link.
        open: Vec<(LinkId, usize, LinkKind)>,
        /// Above every ID that was ever used.
        next_id: LinkId,
    }
}

indexed!(Links.all: Link);

impl Links {
    pub(crate) fn new() -> Self {
        Self(LinksFields {
            all: Slots::default(),
            open: Vec::new(),
            next_id: 1,
        })
    }

    /// Adds a link with one user, and returns its index.
    pub(crate) fn add(&mut self, now: Millis) -> usize {
        self.edit().all.insert(Link::new(now))
    }

    /// Removes a user, and the link with its last one. Close its connections before that.
    pub(crate) fn release(&mut self, index: usize) {
        match self[index].users {
            ..=1 => drop(self.edit().all.remove(index)),
            _ => self[index].edit().users -= 1,
        }
    }

    /// Records a new connection of a link, and returns its ID.
    pub(crate) fn open_connection(&mut self, index: usize, kind: LinkKind, now: Millis) -> LinkId {
        let id = self.next_id;
        self.edit().next_id += 1;
        self.edit().open.push((id, index, kind));
        let link = self[index].edit();
        match kind {
            LinkKind::Command => {
                link.command = Some(id);
                link.command_since = now;
                link.pubsub_pending = 0;
            }
            LinkKind::PubSub => {
                link.pubsub = Some(id);
                link.pubsub_since = now;
            }
        }
        id
    }

    /// Forgets a connection of a link, with the replies that it owed.
    pub(crate) fn drop_connection(&mut self, index: usize, kind: LinkKind) {
        let link = self[index].edit();
        let id = match kind {
            LinkKind::Command => {
                link.pending.clear();
                link.command.take()
            }
            LinkKind::PubSub => {
                link.pubsub_pending = 0;
                link.pubsub.take()
            }
        };
        link.disconnected = true;
        if let Some(at) = id.and_then(|id| self.position(id)) {
            self.edit().open.remove(at);
        }
    }

    /// Applies `pause` to the timers of each link that has no `PING` in flight, and returns those links. `unsent` has
    /// the number of commands that are still held back for each connection.
    pub(crate) fn pause_timers(
        &mut self,
        unsent: &BTreeMap<LinkId, usize>,
        pause: impl Fn(&mut Millis),
    ) -> BTreeSet<usize> {
        let mut paused = BTreeSet::new();
        for (index, link) in self.edit().all.iter_mut() {
            let link = link.edit();
            let unsent = link.command.and_then(|id| unsent.get(&id)).copied().unwrap_or(0);
            let mut sent = link.pending.iter().rev().skip(unsent);
            if !sent.any(|pending| pending.kind == PendingKind::Ping) {
                link.act_ping.iter_mut().for_each(&pause);
                pause(&mut link.last_avail);
                paused.insert(index);
            }
            // A subscription is known to be alive from this sentinel's own hellos, which are held back too.
            pause(&mut link.pubsub_activity);
        }
        paused
    }

    /// Returns the index of a connection's link, and the connection's purpose.
    pub(crate) fn find(&self, id: LinkId) -> Result<(usize, LinkKind), Error> {
        let (_, index, kind) = self.open[self.position(id).ok_or(Error::UnknownLink(id))?];
        Ok((index, kind))
    }

    fn position(&self, id: LinkId) -> Option<usize> {
        // IDs are consecutive until a connection is closed, so try the direct offset first.
        let guess = usize::try_from(id.checked_sub(self.open.first()?.0)?).ok()?;
        if self.open.get(guess).is_some_and(|entry| entry.0 == id) {
            return Some(guess);
        }
        self.open.binary_search_by_key(&id, |entry| entry.0).ok()
    }
}
