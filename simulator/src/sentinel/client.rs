//! Clients that find the master with [`quorate::sentinel::discovery::Discovery`] and write to it.
//!
//! A client never retries a write, so the outcome of an unanswered one is unknown.

use alloc::vec::Vec;

use quorate::client::Servers;
use quorate::cluster::Address as NodeAddress;
use quorate::collections::SortedMap;
use quorate::resp::{Bytes, Value};
use quorate::sentinel::discovery::{Config as DiscoveryConfig, Discovery, Output, ReadPreference};
use quorate::sentinel::{Address as CoreAddress, LinkId, Millis};

use super::config::SentinelConfig;
use super::{SENTINEL_PORT, group_name};
use crate::base::config::Config;
use crate::base::network::{Address, ConnectionIds};
use crate::base::time::Time;
use crate::redis::payload::{self, Body};
use crate::redis::{RedisClient, Workload, host, node_at, send};
use crate::scene::Context;
use crate::scene::effects::Effects;
use crate::scene::operation::{Fate, Op, Operation};
use crate::scene::view::ClientView;

/// An outbound connection.
#[derive(Clone, Debug)]
struct Outbound {
    /// The discovery's link ID; `None` for a connection to a server that a script addressed directly.
    link: Option<LinkId>,
    to: u64,
    is_connected: bool,
    waiting: Vec<Vec<Bytes>>,
}

/// A command that is in flight or waiting to be sent.
#[derive(Clone, Debug)]
struct Pending {
    argv: Vec<Bytes>,
    /// The node that a script addressed directly.
    to: Option<u64>,
    /// The connection on which the command was sent.
    sent_on: Option<u64>,
    deadline: Time,
}

#[derive(Clone, Debug)]
pub(crate) struct Client {
    workload: Workload,
    discovery: Option<Discovery>,
    connection_ids: ConnectionIds,
    outbound: SortedMap<u64, Outbound>,
    /// The connection to the master, once discovery has resolved it.
    master: Option<u64>,
    is_resolving: bool,
    target: u64,
    pending: Option<Pending>,
    token: u64,
    /// The time of the scheduled wake-up.
    wake_at: Option<Time>,
}

/// Returns a client's sentinels and the name of its master.
pub(super) fn sentinels(id: u64, settings: &SentinelConfig) -> Servers {
    let first = settings.all_servers() + 1;
    let sentinels = (0..settings.sentinels).map(|index| first + (index + id - 1) % settings.sentinels);
    Servers::Sentinels {
        name: group_name((id - 1) % settings.groups),
        sentinels: sentinels
            .map(|node| NodeAddress::new(host(node), SENTINEL_PORT))
            .collect(),
    }
}

impl Client {
    pub(super) fn new(id: u64, config: &Config, settings: &SentinelConfig) -> Self {
        let group = group_name((id - 1) % settings.groups);
        let first = settings.all_servers() + 1;
        let sentinels: Vec<CoreAddress> = (0..settings.sentinels)
            .map(|index| first + (index + id - 1) % settings.sentinels)
            .map(|node| CoreAddress::new(&host(node), SENTINEL_PORT))
            .collect();
        let mut discovery = Discovery::new(DiscoveryConfig {
            give_up_after_ms: None,
            check_every_ms: Some((settings.check_every / 1_000).max(1).cast_signed()),
            seed: config.seed ^ id.wrapping_mul(0x9e37_79b9_7f4a_7c15),
            ..DiscoveryConfig::new(&group, &sentinels)
        });
        if let (Ok(discovery), true) = (&mut discovery, config.rules().are_old()) {
            discovery.use_legacy_rules();
        }
        Self {
            workload: Workload::new(id, config),
            // The discovery's settings are valid for any world settings.
            discovery: discovery.ok(),
            connection_ids: ConnectionIds::of(Address::Client(id)),
            outbound: SortedMap::new(),
            master: None,
            is_resolving: false,
            target: 0,
            pending: None,
            token: 0,
            wake_at: None,
        }
    }

    fn answered(
        &mut self,
        value: &Value,
        link: Option<LinkId>,
        context: Context<'_>,
        history: &mut [Operation],
        effects: &mut Effects,
    ) {
        if let Value::SimpleError(reason) | Value::BulkError(reason) = value
            && let (Some(link), Some(discovery)) = (link, &mut self.discovery)
        {
            let _ = discovery.refused(link, reason, millis(context.now));
        }
        self.end(self.workload.fate(value), context, history, effects);
    }

    fn closed(&mut self, connection: u64, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        let link = self.outbound.remove(&connection).and_then(|outbound| outbound.link);
        if self.master == Some(connection) {
            self.master = None;
        }
        if let (Some(link), Some(discovery)) = (link, &mut self.discovery) {
            let _ = discovery.disconnected(link, millis(context.now));
        }
        if self
            .pending
            .as_ref()
            .is_some_and(|pending| pending.sent_on == Some(connection))
        {
            self.end(Fate::Unknown, context, history, effects);
        }
    }

    /// Closes a connection whose reply timed out.
    fn close(&mut self, connection: u64, context: Context<'_>, effects: &mut Effects) {
        if let Some(outbound) = self.outbound.remove(&connection) {
            send(Address::Node(outbound.to), connection, Body::Close, effects);
            if let (Some(link), Some(discovery)) = (outbound.link, &mut self.discovery) {
                let _ = discovery.disconnected(link, millis(context.now));
            }
        }
        if self.master == Some(connection) {
            self.master = None;
        }
    }

    fn end(&mut self, fate: Fate, context: Context<'_>, history: &mut [Operation], effects: &mut Effects) {
        self.pending = None;
        self.workload.end(fate, context, history, effects);
    }

    // ---- outputs

    fn send_pending(&mut self, context: Context<'_>, effects: &mut Effects) {
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.sent_on.is_none()) else {
            return;
        };
        let argv = pending.argv.clone();
        let connection = match pending.to {
            Some(node) => {
                let own = |(_, outbound): &(&u64, &Outbound)| outbound.link.is_none() && outbound.to == node;
                let open = self.outbound.iter().find(own).map(|(connection, _)| *connection);
                open.unwrap_or_else(|| self.open(None, node, effects))
            }
            None => match self.master {
                Some(connection) => connection,
                None => {
                    if !self.is_resolving
                        && let Some(discovery) = self.discovery.as_mut()
                    {
                        self.is_resolving = discovery.request(ReadPreference::Primary, millis(context.now)).is_ok();
                    }
                    return;
                }
            },
        };
        if let Some(pending) = &mut self.pending {
            pending.sent_on = Some(connection);
        }
        self.send_command(connection, argv, effects);
    }

    fn open(&mut self, link: Option<LinkId>, to: u64, effects: &mut Effects) -> u64 {
        let connection = self.connection_ids.next();
        let outbound = Outbound {
            link,
            to,
            is_connected: false,
            waiting: Vec::new(),
        };
        self.outbound.insert(connection, outbound);
        send(Address::Node(to), connection, Body::Connect, effects);
        connection
    }

    fn send_command(&mut self, connection: u64, argv: Vec<Bytes>, effects: &mut Effects) {
        if let Some(outbound) = self.outbound.get_mut(&connection) {
            self.target = if outbound.link.is_none() || self.master == Some(connection) {
                outbound.to
            } else {
                self.target
            };
            match outbound.is_connected {
                true => send(Address::Node(outbound.to), connection, Body::Command(argv), effects),
                false => outbound.waiting.push(argv),
            }
        }
    }

    fn connection_of(&self, link: LinkId) -> Option<u64> {
        let found = self.outbound.iter().find(|(_, outbound)| outbound.link == Some(link));
        found.map(|(connection, _)| *connection)
    }

    fn drain(&mut self, context: Context<'_>, effects: &mut Effects) {
        while let Some(output) = self.discovery.as_mut().and_then(Discovery::poll) {
            match output {
                Output::Connect { link, address, .. } => match node_at(address.target()) {
                    Some(node) => drop(self.open(Some(link), node, effects)),
                    None => {
                        if let Some(discovery) = &mut self.discovery {
                            let _ = discovery.disconnected(link, millis(context.now));
                        }
                    }
                },
                Output::Send { link, argv } => {
                    if let Some(connection) = self.connection_of(link) {
                        self.send_command(connection, argv, effects);
                    }
                }
                Output::Resolved { link, .. } => {
                    self.is_resolving = false;
                    self.master = self.connection_of(link);
                }
                Output::Failed { .. } => self.is_resolving = false,
                Output::Close { link } | Output::Invalidate { link, .. } => {
                    let Some(connection) = self.connection_of(link) else {
                        continue;
                    };
                    if let Some(outbound) = self.outbound.remove(&connection) {
                        send(Address::Node(outbound.to), connection, Body::Close, effects);
                    }
                    if self.master == Some(connection) {
                        self.master = None;
                    }
                }
                _ => {}
            }
        }
    }
}

impl RedisClient for Client {
    fn workload(&self) -> &Workload {
        &self.workload
    }

    fn workload_mut(&mut self) -> &mut Workload {
        &mut self.workload
    }

    fn begin_op(
        &mut self,
        op: Op,
        to: Option<u64>,
        context: Context<'_>,
        history: &mut Vec<Operation>,
        effects: &mut Effects,
    ) {
        self.pending = Some(Pending {
            argv: self.workload.start_operation(op, context, history, effects),
            to,
            sent_on: None,
            deadline: context.now + context.config.timeout.max(1),
        });
    }

    /// Processes outputs, sends the pending command and schedules the next wake-up.
    fn drive(&mut self, context: Context<'_>, _: &mut [Operation], effects: &mut Effects) {
        self.drain(context, effects);
        self.send_pending(context, effects);
        self.drain(context, effects);
        self.send_pending(context, effects);
        let deadline = self.pending.as_ref().map(|pending| pending.deadline);
        let discovery = self.discovery.as_ref().and_then(Discovery::next_tick_ms);
        let discovery = discovery.map(|at| at.max(0).cast_unsigned() * 1_000);
        let due = [deadline, self.workload.next(), discovery].into_iter().flatten().min();
        let due = due.map(|due| due.max(context.now + 1));
        if due.is_some() && due != self.wake_at {
            self.wake_at = due;
            self.token += 1;
            effects.wake = due.map(|due| (self.token, due - context.now));
        }
    }

    fn view(&self, history: &[Operation]) -> Option<ClientView> {
        let attempts = self.pending.iter().filter(|pending| pending.sent_on.is_some()).count() as u64;
        self.workload.view(self.target, attempts, history)
    }

    fn wake(&mut self, token: u64, context: Context<'_>, history: &mut Vec<Operation>, effects: &mut Effects) -> bool {
        if token != self.token {
            return false;
        }
        self.wake_at = None;
        if let Some(pending) = self.pending.as_ref().filter(|pending| pending.deadline <= context.now) {
            let sent_on = pending.sent_on;
            // A command that was sent may still be executed.
            let fate = if sent_on.is_some() {
                Fate::Unknown
            } else {
                Fate::Refused
            };
            self.end(fate, context, history, effects);
            if let Some(connection) = sent_on {
                self.close(connection, context, effects);
            }
        }
        if let Some(op) = self.workload.due(context) {
            self.begin_op(op, None, context, history, effects);
        }
        if let Some(discovery) = &mut self.discovery {
            discovery.tick(millis(context.now));
        }
        self.drive(context, history, effects);
        true
    }

    fn deliver(
        &mut self,
        payload: payload::Payload,
        context: Context<'_>,
        history: &mut [Operation],
        effects: &mut Effects,
    ) {
        let (now, connection) = (millis(context.now), payload.connection);
        let Some(outbound) = self.outbound.get_mut(&connection) else {
            return;
        };
        let link = outbound.link;
        match payload.body {
            Body::Accept => {
                outbound.is_connected = true;
                for argv in core::mem::take(&mut outbound.waiting) {
                    send(Address::Node(outbound.to), connection, Body::Command(argv), effects);
                }
                if let (Some(link), Some(discovery)) = (link, &mut self.discovery) {
                    let _ = discovery.connected(link, now);
                }
            }
            Body::Close => self.closed(connection, context, history, effects),
            Body::Reply(_, value) => {
                let own = self
                    .pending
                    .as_ref()
                    .is_some_and(|pending| pending.sent_on == Some(connection));
                if own {
                    self.answered(&value, link, context, history, effects);
                } else if let (Some(link), Some(discovery)) = (link, &mut self.discovery) {
                    // Discovery rejects a late reply on a connection that it has handed over.
                    let _ = discovery.reply(link, &value, now);
                }
            }
            _ => {}
        }
        self.drive(context, history, effects);
    }
}

fn millis(now: Time) -> Millis {
    (now / 1_000).cast_signed()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn discovery_has_its_defaults_apart_from_the_worlds_timers() {
        let settings = SentinelConfig {
            sentinels: 1,
            check_every: 7_000,
            ..SentinelConfig::default()
        };
        let simulated = Client::new(1, &settings.clone().into(), &settings).discovery;
        let real = Discovery::new(DiscoveryConfig {
            give_up_after_ms: None,
            check_every_ms: Some(7),
            seed: 1 ^ 0x9e37_79b9_7f4a_7c15,
            ..DiscoveryConfig::new("m1", &[CoreAddress::new(&host(4), SENTINEL_PORT)])
        });
        assert_eq!(
            alloc::format!("{:?}", simulated.unwrap()),
            alloc::format!("{:?}", real.unwrap())
        );
    }
}
