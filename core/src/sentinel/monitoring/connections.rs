//! Opening, using and closing the connections to instances.

use alloc::format;
use alloc::vec::Vec;

use super::hello::HELLO_CHANNEL;
use super::instance::{Flags, InstanceKind};
use super::links::{LinkKind, Pending, PendingKind};
use crate::host::is_ip;
use crate::resp::Bytes;
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::output::Output;

impl Sentinel {
    // ---- opening

    /// Returns the least time between two attempts to connect. In `strict`, a master that may be up gets one in each
    /// tick: a wait would count as its silence, and let its replicas find it first after a restart.
    pub(crate) fn reconnect_period(&self, index: usize) -> Millis {
        let instance = &self.instances[index];
        let is_urgent = instance.kind == InstanceKind::Master && !instance.is(Flags::S_DOWN);
        match self.config.profile {
            Profile::Strict if is_urgent => 0,
            _ => self.config.timing.ping,
        }
    }

    /// Opens the missing connections, unless it has just tried that (`sentinelReconnectInstance`).
    pub(crate) fn reconnect(&mut self, index: usize, now: Millis) {
        let (instance, period) = (&self.instances[index], self.reconnect_period(index));
        let link = &mut self.links[instance.link];
        // Port 0 marks an invalid address.
        if !link.disconnected || instance.address.port == 0 || now.saturating_sub(link.last_reconnect) < period {
            return;
        }
        link.record_reconnect(now);
        if link.command.is_none() && !is_ip(&instance.address.host) {
            // The hostname may resolve to a different address now.
            link.set_resolving(true);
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
            self.open_connection(index, LinkKind::Command, now);
            self.send_handshake(index, LinkKind::Command);
            self.send_ping(index, now);
        }
        if kind != InstanceKind::Sentinel && self.links[link_index].pubsub.is_none() {
            self.open_connection(index, LinkKind::PubSub, now);
            self.send_handshake(index, LinkKind::PubSub);
            let argv = [self.renamed(index, "SUBSCRIBE"), HELLO_CHANNEL.into()];
            self.send_pubsub(link_index, Vec::from(argv));
        }
        self.links[link_index].mark_connected();
    }

    fn open_connection(&mut self, index: usize, kind: LinkKind, now: Millis) {
        let instance = &self.instances[index];
        let id = self.links.open_connection(instance.link, kind, now);
        let output = Output::Connect {
            link: id,
            address: instance.address.clone(),
            kind,
            instance: instance.kind,
        };
        self.push(output);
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
                    self.links[link_index].record_pubsub_handshake();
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
        link.push_pending(Pending {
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
            if !self.outbox.retract(id) {
                self.push(Output::Close { link: id });
            }
        }
    }

    /// Records that a connection is closed (`instanceLinkConnectionError`).
    pub(crate) fn link_lost(&mut self, link_index: usize, kind: LinkKind) {
        self.links.drop_connection(link_index, kind);
        self.schedule_users(link_index);
    }

    /// Schedules all instances that use the link for the next tick.
    pub(crate) fn schedule_users(&mut self, link_index: usize) {
        // A linear scan is fine: it only compares integers, and this is rare.
        for (index, instance) in self.instances.all.iter() {
            if instance.link == link_index {
                self.schedule.wake(index);
            }
        }
    }
}
