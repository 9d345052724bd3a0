//! Links: the connections to an instance, and their liveness.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::hello::HELLO_CHANNEL;
use super::instance::{Flags, InstanceKind};
use crate::host::is_ip;
use crate::resp::{Bytes, Value};
use crate::sentinel::machine::{LinkId, Millis, NEVER, Output, Sentinel};
use crate::sentinel::reports::error::Error;
use crate::sentinel::reports::trace::Trace;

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

/// The connections to an instance (`instanceLink`). All entries for the same sentinel share one link across masters.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Link {
    /// The number of instances that use this link, or 0 if the slot is free.
    pub(crate) users: u32,
    /// Whether a required connection is missing.
    pub(crate) disconnected: bool,
    pub(crate) command: Option<LinkId>,
    pub(crate) pubsub: Option<LinkId>,
    /// The commands awaiting a reply, oldest first.
    pub(crate) pending: VecDeque<Pending>,
    /// The number of handshake replies still expected on the Pub/Sub connection.
    pub(crate) pubsub_pending: u32,
    /// When the oldest unanswered PING was sent. Initially the link's creation time, so that an instance that never
    /// replies is also marked down.
    pub(crate) act_ping: Option<Millis>,
    pub(crate) last_ping: Millis,
    /// The time of the last PING reply that showed the instance to be available.
    pub(crate) last_avail: Millis,
    /// The time of the last PING reply of any kind.
    pub(crate) last_pong: Millis,
    pub(crate) command_since: Millis,
    pub(crate) pubsub_since: Millis,
    pub(crate) pubsub_activity: Millis,
    pub(crate) last_reconnect: Millis,
    /// Whether the connection is waiting for a hostname lookup.
    pub(crate) resolving: bool,
}

impl Link {
    pub(crate) fn new(now: Millis) -> Self {
        Self {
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
        }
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

impl Sentinel {
    pub(crate) fn find_link(&self, id: LinkId) -> Result<(usize, LinkKind), Error> {
        self.open_position(id)
            .map(|at| (self.open[at].1, self.open[at].2))
            .ok_or(Error::UnknownLink(id))
    }

    fn open_position(&self, id: LinkId) -> Option<usize> {
        // IDs are consecutive until a connection is closed, so try the direct offset first.
        let guess = usize::try_from(id.checked_sub(self.open.first()?.0)?).ok()?;
        if self.open.get(guess).is_some_and(|entry| entry.0 == id) {
            return Some(guess);
        }
        self.open.binary_search_by_key(&id, |entry| entry.0).ok()
    }

    // ---- opening

    /// Opens the missing connections, at most once per ping period (`sentinelReconnectInstance`).
    pub(crate) fn reconnect(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let link = &mut self.links[instance.link];
        // Port 0 marks an invalid address.
        if !link.disconnected
            || instance.address.port == 0
            || now.saturating_sub(link.last_reconnect) < self.config.timing.ping
        {
            return;
        }
        link.last_reconnect = now;
        if link.command.is_none() && !is_ip(&instance.address.host) {
            // The hostname may resolve to a different address now.
            link.resolving = true;
            let host = instance.address.host.clone();
            self.look_up(&host);
            return;
        }
        self.connect(index, now);
    }

    pub(crate) fn connect(&mut self, index: usize, now: Millis) {
        let link_index = self.instances[index].link;
        let kind = self.instances[index].kind;
        if self.links[link_index].command.is_none() {
            let id = self.open_connection(index, LinkKind::Command);
            let link = &mut self.links[link_index];
            link.command = Some(id);
            link.pending.clear();
            link.pubsub_pending = 0;
            link.command_since = now;
            self.send_handshake(index, LinkKind::Command);
            self.send_ping(index, now);
        }
        if kind != InstanceKind::Sentinel && self.links[link_index].pubsub.is_none() {
            let id = self.open_connection(index, LinkKind::PubSub);
            let link = &mut self.links[link_index];
            link.pubsub = Some(id);
            link.pubsub_since = now;
            self.send_handshake(index, LinkKind::PubSub);
            let argv = [self.renamed(index, "SUBSCRIBE"), HELLO_CHANNEL.into()];
            self.send_pubsub(link_index, Vec::from(argv));
        }
        self.links[link_index].disconnected = false;
    }

    fn open_connection(&mut self, index: usize, kind: LinkKind) -> LinkId {
        let id = self.next_link;
        self.next_link += 1;
        let instance = &self.instances[index];
        self.open.push((id, instance.link, kind));
        let output = Output::Connect {
            link: id,
            address: instance.address.clone(),
            kind,
            instance: instance.kind,
        };
        self.push(output);
        id
    }

    /// Authenticates and sets the client name (`sentinelSendAuthIfNeeded`, `sentinelSetClientName`).
    fn send_handshake(&mut self, index: usize, kind: LinkKind) {
        let instance = &self.instances[index];
        let link_index = instance.link;
        let (user, pass) = if instance.kind != InstanceKind::Sentinel {
            let config = &self.groups[instance.group].config;
            (&config.auth_user, &config.auth_pass)
        } else if self.config.sentinel_pass.is_some() {
            (&self.config.sentinel_user, &self.config.sentinel_pass)
        } else {
            (&None, &self.config.requirepass)
        };
        let mut commands = Vec::new();
        if let Some(pass) = pass {
            let mut argv = Vec::from([self.renamed(index, "AUTH")]);
            argv.extend(user.as_deref().map(Bytes::from));
            argv.push(pass.as_str().into());
            commands.push(argv);
        }
        let suffix = match kind {
            LinkKind::Command => "cmd",
            LinkKind::PubSub => "pubsub",
        };
        let name = format!("sentinel-{}-{suffix}", self.config.id.get(..8).unwrap_or_default());
        commands.push(Vec::from([
            self.renamed(index, "CLIENT"),
            "SETNAME".into(),
            name.into(),
        ]));
        for argv in commands {
            match kind {
                LinkKind::Command => self.send(index, PendingKind::Ignore, argv),
                LinkKind::PubSub => {
                    self.links[link_index].pubsub_pending += 1;
                    self.send_pubsub(link_index, argv);
                }
            }
        }
    }

    // ---- sending

    /// Returns a command's name on that instance, after its group's `rename-command` (`sentinelInstanceMapCommand`).
    pub(crate) fn renamed(&self, index: usize, command: &str) -> Bytes {
        let renamed = &self.groups[self.instances[index].group].config.renamed_commands;
        let found = renamed.iter().find(|(from, _)| from.eq_ignore_ascii_case(command));
        found.map_or(command, |(_, to)| to).into()
    }

    /// Sends a command over the command link, if there is one.
    pub(crate) fn send(&mut self, index: usize, kind: PendingKind, argv: Vec<Bytes>) {
        let instance = &self.instances[index];
        let link = &mut self.links[instance.link];
        let Some(id) = link.command else { return };
        link.pending.push_back(Pending {
            kind,
            owner: index,
            serial: instance.serial,
        });
        self.push(Output::Send { link: id, argv });
    }

    fn send_pubsub(&mut self, link_index: usize, argv: Vec<Bytes>) {
        if let Some(id) = self.links[link_index].pubsub {
            self.push(Output::Send { link: id, argv });
        }
    }

    // ---- closing

    pub(crate) fn close_link(&mut self, link_index: usize) {
        self.close_connection(link_index, LinkKind::Command);
        self.close_connection(link_index, LinkKind::PubSub);
    }

    /// Closes one connection, if it is open (`instanceLinkCloseConnection`).
    pub(crate) fn close_connection(&mut self, link_index: usize, kind: LinkKind) {
        let id = match kind {
            LinkKind::Command => self.links[link_index].command,
            LinkKind::PubSub => self.links[link_index].pubsub,
        };
        if let Some(id) = id {
            self.link_lost(link_index, kind);
            if !self.retract(id) {
                self.push(Output::Close { link: id });
            }
        }
    }

    /// Records that a connection is closed (`instanceLinkConnectionError`).
    pub(crate) fn link_lost(&mut self, link_index: usize, kind: LinkKind) {
        let link = &mut self.links[link_index];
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
        if let Some(id) = id
            && let Some(at) = self.open_position(id)
        {
            self.open.remove(at);
        }
        self.schedule_users(link_index);
    }

    /// Schedules all instances that use the link for the next tick.
    pub(crate) fn schedule_users(&mut self, link_index: usize) {
        // A linear scan is fine: it only compares integers, and this is rare.
        for (instance, due) in self.instances.iter().zip(&mut self.due) {
            if instance.link == link_index {
                *due = NEVER;
            }
        }
    }

    // ---- receiving

    pub(crate) fn command_reply(
        &mut self,
        id: LinkId,
        link_index: usize,
        reply: &Value,
        now: Millis,
    ) -> Result<(), Error> {
        let Some(pending) = self.links[link_index].pending.pop_front() else {
            return Err(Error::UnexpectedReply(id));
        };
        let owner = &self.instances[pending.owner];
        let owner_exists = owner.live && owner.serial == pending.serial;
        match pending.kind {
            // A PING reply applies to the link, even if its instance was removed (`sentinelPingReplyCallback`).
            PendingKind::Ping => self.ping_reply(link_index, pending.owner, owner_exists, reply, now),
            _ if !owner_exists => {}
            PendingKind::Info => match reply {
                Value::BulkString(text) | Value::Verbatim { data: text, .. } => {
                    self.refresh_info(pending.owner, text, now);
                }
                _ => self.trace_ignored_reply(pending.owner, "INFO"),
            },
            PendingKind::Hello => {
                if !reply_is_error(reply) {
                    self.instances[pending.owner].last_pub = now;
                }
            }
            PendingKind::Ask => self.ask_reply(pending.owner, reply, now),
            PendingKind::Ignore => {}
        }
        Ok(())
    }

    pub(crate) fn trace_ignored_reply(&mut self, index: usize, command: &str) {
        self.trace(|sentinel| Trace::ReplyIgnored {
            instance: sentinel.instances[index].name.clone(),
            command: command.into(),
        });
    }

    /// Processes a PING reply. Any reply shows that the link works, but only some show that the instance is available
    /// (`sentinelPingReplyCallback`).
    fn ping_reply(&mut self, link_index: usize, index: usize, owner_exists: bool, reply: &Value, now: Millis) {
        let (text, simple) = match reply {
            Value::SimpleString(text) | Value::SimpleError(text) | Value::BulkError(text) => (&text[..], true),
            _ => (&[][..], false),
        };
        let is_available = simple
            && [&b"PONG"[..], b"LOADING", b"MASTERDOWN"]
                .iter()
                .any(|word| text.starts_with(word));
        let link = &mut self.links[link_index];
        link.last_pong = now;
        if is_available {
            link.last_avail = now;
            let ping_sent = link.act_ping.take();
            if ping_sent.is_some_and(|sent| now.saturating_sub(sent) > self.config.timing.ping) {
                self.schedule_users(link_index);
            }
        }
        if !owner_exists {
            return;
        }
        let instance = &mut self.instances[index];
        if is_available {
            if text.starts_with(b"PONG") && instance.is(Flags::MASTER_REBOOT) {
                instance.flags.clear(Flags::MASTER_REBOOT);
                self.due[index] = NEVER;
            }
            if instance.is(Flags::S_DOWN) {
                self.due[index] = NEVER;
            }
            return;
        }
        if text.starts_with(b"BUSY") && instance.is(Flags::S_DOWN) && !instance.is(Flags::SCRIPT_KILL_SENT) {
            instance.flags |= Flags::SCRIPT_KILL_SENT;
            let argv = Vec::from([self.renamed(index, "SCRIPT"), "KILL".into()]);
            self.send(index, PendingKind::Ignore, argv);
        }
        self.trace(|sentinel| Trace::PongRefused {
            instance: sentinel.instances[index].name.clone(),
            reply: String::from_utf8_lossy(text).into_owned(),
        });
    }

    pub(crate) fn pubsub_reply(&mut self, link_index: usize, reply: &Value, now: Millis) {
        let (Value::Array(items) | Value::Push(items)) = reply else {
            // A reply to a handshake command, sent before `SUBSCRIBE`.
            let link = &mut self.links[link_index];
            link.pubsub_pending = link.pubsub_pending.saturating_sub(1);
            // Without authentication no hello will arrive. As in Redis, the instance is `disconnected` until `AUTH`
            // succeeds.
            if matches!(reply, Value::SimpleError(text) if text.starts_with(b"NOAUTH")) {
                self.close_connection(link_index, LinkKind::PubSub);
            }
            return;
        };
        match &items[..] {
            [
                Value::BulkString(kind),
                Value::BulkString(_),
                Value::BulkString(payload),
            ] if &kind[..] == b"message" => {
                self.pubsub_message(link_index, payload, now);
            }
            _ => self.links[link_index].pubsub_activity = now,
        }
    }

    pub(crate) fn pubsub_message(&mut self, link_index: usize, payload: &[u8], now: Millis) {
        // This sentinel's own hellos count too: they show that the link is alive.
        self.links[link_index].pubsub_activity = now;
        if self.check_hello_cache(payload, now) {
            return;
        }
        let id = self.config.id.as_bytes();
        if memchr::memmem::find(payload, id).is_some() {
            // Every hello is echoed back to its sender, which ignores it.
            if payload.split(|&byte| byte == b',').nth(2) == Some(id) {
                self.cache_hello(payload, None);
            }
            return;
        }
        self.read_hello(payload, now);
    }
}

/// Returns whether the reply is an error.
pub(crate) fn reply_is_error(reply: &Value) -> bool {
    matches!(reply, Value::SimpleError(_) | Value::BulkError(_))
}
