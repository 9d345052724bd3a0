//! The table of the guests' connections.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::replication::HistoryCause;
use quorate::revision::gateway::Accounts;

use super::activities::name::Name;
use super::activities::{Activities, Ticket};
use super::addresses::{Ports, RecordedPorts};
use super::etcd::EtcdConnection;
use super::incident_steps::Incident;
use super::journal::Journal;
use super::redis::RedisConnection;
use super::schedule::Schedule;
use super::secrets::Secrets;
use super::sockets::Sockets;
use super::system::System;
use super::targets::{Purpose, Target, WINDOW};
use crate::base::error::Error;
use crate::base::network::{Address, ConnectionIds, GUESTS};
use crate::base::time::{MILLISECOND, Time};
use crate::kinds::{Kind, Payload};
use crate::redis::Fact;
use crate::scene::action::Action;
use crate::scene::action::guest::GuestAction;
use crate::scene::action::guest_setting::GuestSetting;
use crate::scene::effects::Effects;
use crate::scene::{Context, Scene};

/// The time that a guest is assumed to wait before it retries.
const BACKOFF: Time = 500 * MILLISECOND;

/// The size up to which replies are joined. One buffer for all could not be freed while its guest reads it.
const MAX_JOINED_BYTES: usize = 1 << 19;

/// The number of early requests at which a storm can aim.
const MAX_TARGETS: usize = 100_000;

/// An output for a guest (an external program that is connected to a world).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GuestOutput {
    /// The connection with this number is established.
    Connected(u64),
    /// Bytes arrived on the connection with this number.
    Data(u64, Vec<u8>),
    /// The machine has closed or refused the connection with this number.
    Closed(u64),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Guests {
    /// The open connections by number, each with its machine.
    connections: BTreeMap<u64, (u64, Connection)>,
    pub(crate) last: u64,
    pub(crate) shared: Shared,
    pub(crate) schedule: Schedule,
    /// How far the world's clock is ahead of the real one.
    pub(crate) lead: Time,
    /// The real time after which the listener was asked to advance the clock again.
    pub(crate) sleep: Time,
    pub(crate) system: Option<System>,
    /// The latest incident.
    pub(crate) incident: Option<Incident>,
}

#[derive(Clone, Debug)]
enum Connection {
    Redis(Box<RedisConnection>),
    Etcd(Box<EtcdConnection>),
}

/// The state that all connections share.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shared {
    /// `None` in a replay, where no program polls the outputs.
    pub(crate) outputs: Option<VecDeque<GuestOutput>>,
    pub(crate) ports: Ports,
    pub(crate) recorded_ports: RecordedPorts,
    pub(crate) secrets: Secrets,
    pub(crate) journal: Journal,
    /// The time until which the guests count as waiting, even if no reply is pending.
    pub(crate) busy_until: Time,
    /// The connection that each etcd stream belongs to.
    pub(super) streams: BTreeMap<u64, u64>,
    pub(super) last_stream: u64,
    /// etcd's users, roles and alarms, which all members share.
    pub(super) accounts: Accounts,
    /// The outputs of each paused etcd member. Its gateway is part of its process, so that is paused too.
    held: BTreeMap<u64, Vec<GuestOutput>>,
    /// The name by which guests know the master `m1`, if they have their own.
    pub(super) master_name: Option<String>,
    /// The time at which the date was first set. Reports count from it.
    pub(crate) started_at: Time,
    /// The number of requests for data, and the targets of the early ones.
    pub(crate) requests: u64,
    pub(crate) targets: Vec<Target>,
    pub(crate) last_target: Option<Target>,
    pub(crate) best_success: Purpose,
    /// The machine on which a guest has last subscribed, blocked or watched.
    pub(crate) listened_at: Option<u64>,
    pub(crate) activities: Activities,
    pub(crate) sockets: Sockets,
    /// The times at which a machine became a master or the leader.
    pub(crate) promotions: Vec<(Time, u64)>,
    /// The etcd members that led at their last tick.
    leaders: Vec<u64>,
}

impl Shared {
    /// Returns the time since the guests' start.
    pub(crate) fn elapsed(&self, now: Time) -> Time {
        now.saturating_sub(self.started_at)
    }
}

/// The context for handling one input to a connection.
pub(super) struct GuestContext<'a> {
    pub(crate) number: u64,
    pub(crate) node: u64,
    pub(crate) shared: &'a mut Shared,
    pub(crate) scene: &'a dyn Scene,
    pub(super) context: Context<'a>,
    pub(super) effects: &'a mut Effects,
}

impl GuestContext<'_> {
    pub(super) fn emit(&mut self, output: GuestOutput) {
        let is_half_open = self.shared.sockets.half_open.contains(&self.number);
        if is_half_open {
            return;
        }
        let Some(outputs) = self.shared.outputs.as_mut() else {
            return;
        };
        // The host accepts connections for a paused process.
        if let Some(held) = self.shared.held.get_mut(&self.node)
            && !matches!(output, GuestOutput::Connected(_))
        {
            return held.push(output);
        }
        match (outputs.back_mut(), output) {
            (Some(GuestOutput::Data(last, before)), GuestOutput::Data(number, bytes))
                if *last == number && before.len() < MAX_JOINED_BYTES =>
            {
                before.extend(bytes);
            }
            (_, output) => outputs.push_back(output),
        }
    }

    /// Counts a request for data. In a cluster, `slot` is that of its first key.
    pub(super) fn count_request(&mut self, slot: Option<u16>) {
        let target = Target { node: self.node, slot };
        self.shared.last_target = Some(target);
        self.shared.requests += 1;
        if self.shared.elapsed(self.context.now) < WINDOW && self.shared.targets.len() < MAX_TARGETS {
            self.shared.targets.push(target);
        }
    }

    /// Notes a request of an activity. In a cluster, `slot` is that of its first key.
    pub(super) fn note_request(&mut self, name: Name, purpose: Purpose, slot: Option<u16>) -> Option<Ticket> {
        let place = slot.and_then(|slot| Some((slot, self.context.config.setup.first_owner(slot)?)));
        let activities = &mut self.shared.activities;
        activities.request(name, purpose, place, self.node, self.context.now)
    }

    /// Notes the reply to a request, with its error code unless it has succeeded.
    pub(super) fn note_reply(&mut self, ticket: Option<Ticket>, error: Option<&str>) {
        let (activities, now) = (&mut self.shared.activities, self.context.now);
        if let Some(code) = error {
            activities.last_error = Some(code.into());
        }
        match (ticket, error) {
            (Some(ticket), Some(code)) => activities.note_error(ticket, code, self.node, now),
            (Some(ticket), None) => activities.note_success(ticket, self.node, now),
            (None, _) => {}
        }
    }

    /// Notes that a subscription, a watch or a blocking read is open. `token` tells those of a connection apart.
    pub(super) fn open_listener(&mut self, ticket: Option<Ticket>, token: Vec<u8>) {
        if let Some(ticket) = ticket {
            let activities = &mut self.shared.activities;
            activities.open_listener(ticket, (self.number, token), self.node, self.context.now);
        }
    }

    pub(super) fn close_listener(&mut self, token: Vec<u8>, is_answered: bool) -> Option<Ticket> {
        let activities = &mut self.shared.activities;
        activities.close_listener(&(self.number, token), is_answered, self.context.now)
    }

    pub(super) fn note_success(&mut self, purpose: Purpose) {
        self.shared.best_success = self.shared.best_success.max(purpose);
    }

    /// Closes the connection from the machine's side. The host of a process that dies with unread input sends a reset.
    pub(super) fn close(&mut self, has_unread_input: bool) {
        if has_unread_input && !self.scene.is_up(self.node) {
            self.shared.sockets.resets.insert(self.number);
        }
        self.back_off();
        self.emit(GuestOutput::Closed(self.number));
    }

    pub(super) fn is_paused_member(&self) -> bool {
        self.shared.held.contains_key(&self.node)
    }

    /// Lets time advance for the guest's backoff, after a failure that it can only wait out.
    pub(super) fn back_off(&mut self) {
        self.shared.busy_until = self.context.now + BACKOFF;
    }
}

/// Returns the network's ID for a guest's connection or stream.
pub(crate) fn network_id(number: u64) -> u64 {
    ConnectionIds::of(GUESTS).last + number
}

impl Guests {
    pub(crate) fn check(
        &self,
        number: u64,
        action: &GuestAction,
        config: &crate::base::config::Config,
    ) -> Result<(), Error> {
        match action {
            _ if config.kind() == Kind::Raft => Err(Error::InvalidAction(
                "guests need a sentinel, cluster or revision world".into(),
            )),
            GuestAction::Connect(node) if !(1..=config.setup.machines()).contains(node) => {
                Err(Error::UnknownNode(*node))
            }
            GuestAction::Set(GuestSetting::SentinelPassword(_))
                if matches!(self.system, Some(System::Redis | System::Managed)) =>
            {
                Err(Error::InvalidAction(
                    "only the system sentinel has a password for sentinels".into(),
                ))
            }
            GuestAction::Set(setting) if number == 0 => setting.check(config.kind()),
            GuestAction::Connect(_) if number == self.last + 1 => Ok(()),
            GuestAction::Write(_) | GuestAction::Unread(_) | GuestAction::Close
                if (1..=self.last).contains(&number) =>
            {
                Ok(())
            }
            _ => Err(Error::InvalidAction(format!(
                "invalid connection {number}; guests have opened {}",
                self.last
            ))),
        }
    }

    pub(crate) fn set(&mut self, setting: &GuestSetting, now: Time) {
        match setting {
            GuestSetting::Date(_) if self.shared.started_at == 0 => self.shared.started_at = now,
            GuestSetting::MasterName(name) => self.shared.master_name = Some(name.clone()),
            GuestSetting::Ports(ports) => self.shared.recorded_ports.ports.clone_from(ports),
            _ => {}
        }
    }

    /// Returns the bytes to record for a guest's write: whole requests, with stand-ins for their passwords.
    pub(crate) fn filter(&mut self, number: u64, bytes: &[u8]) -> Vec<u8> {
        let secrets = &mut self.shared.secrets;
        match self.connections.get_mut(&number) {
            Some((_, Connection::Redis(connection))) => connection.filter.filter(bytes, secrets),
            Some((_, Connection::Etcd(connection))) => connection.filter.filter(bytes, |password| {
                crate::redis::text(&secrets.stand_in(password.as_bytes()))
            }),
            // Nothing reads these bytes, but the guest has acted.
            None => bytes.iter().take(1).map(|_| b'-').collect(),
        }
    }

    /// Called after an action that is not a guest's.
    pub(crate) fn acted(&mut self, action: &Action, kind: Kind) {
        match *action {
            Action::Pause(node) if kind == Kind::Revision => _ = self.shared.held.entry(node).or_default(),
            Action::NoSpace(node) => self.shared.accounts.raise_no_space(node),
            Action::Disarm => self.shared.accounts.disarm(),
            Action::Readdress(node) => self.shared.sockets.readdressed.push(node),
            Action::Resume(node) | Action::Crash(node) => {
                let held = self.shared.held.remove(&node).into_iter().flatten();
                let is_sent = |output: &_| *action == Action::Resume(node) || matches!(output, GuestOutput::Closed(_));
                if let Some(outputs) = &mut self.shared.outputs {
                    outputs.extend(held.filter(is_sent));
                }
            }
            _ => {}
        }
    }

    pub(crate) fn act(
        &mut self,
        number: u64,
        action: &GuestAction,
        scene: &dyn Scene,
        context: Context<'_>,
        effects: &mut Effects,
    ) {
        if let GuestAction::Connect(node) = *action {
            let connection = match context.config.kind() {
                Kind::Revision => Connection::Etcd(Box::default()),
                _ => Connection::Redis(Box::new(RedisConnection::new())),
            };
            self.connections.insert(number, (node, connection));
            self.last = number;
        }
        // Allow for one round trip.
        self.shared.busy_until = self
            .shared
            .busy_until
            .max(context.now + 2 * (context.config.latency + context.config.jitter));
        self.with_connection(number, scene, context, effects, |connection, guest| match connection {
            Connection::Redis(connection) => connection.act(action, guest),
            Connection::Etcd(connection) => connection.act(action, guest),
        });
    }

    /// Applies `disconnect` or `half-open`.
    pub(crate) fn end_all(&mut self, action: &Action, scene: &dyn Scene, context: Context<'_>, effects: &mut Effects) {
        for number in Vec::from_iter(self.connections.keys().copied()) {
            if *action == Action::HalfOpen {
                self.shared.sockets.half_open.insert(number);
            }
            self.with_connection(number, scene, context, effects, |_, guest| {
                guest.close(false);
                true
            });
            self.act(number, &GuestAction::Close, scene, context, effects);
        }
    }

    pub(crate) fn deliver(&mut self, payload: Payload, scene: &dyn Scene, context: Context<'_>, effects: &mut Effects) {
        let id = payload.connection().unwrap_or(0).wrapping_sub(network_id(0));
        let number = match payload {
            Payload::Revision(_) => self.shared.streams.get(&id).copied().unwrap_or(0),
            _ => id,
        };
        self.with_connection(number, scene, context, effects, |connection, guest| {
            match (connection, payload) {
                (Connection::Redis(connection), Payload::Redis(payload)) => connection.deliver(payload.body, guest),
                (Connection::Etcd(connection), Payload::Revision(payload)) => {
                    connection.deliver(id, payload.body, guest)
                }
                _ => true,
            }
        });
    }

    /// Called when a machine has ticked or crashed. An etcd gateway is part of its member, so it does the same.
    pub(crate) fn node_changed(&mut self, node: u64, scene: &dyn Scene, context: Context<'_>, effects: &mut Effects) {
        if !scene.is_up(node) {
            // Let the crash reach the guests before they do anything else.
            self.shared.busy_until = self
                .shared
                .busy_until
                .max(context.now + context.config.latency + context.config.jitter);
        }
        let is_leader = scene.store(node).is_some_and(|(_, leader)| leader == node);
        let was_leader = self.shared.leaders.contains(&node);
        if is_leader && !was_leader {
            self.shared.leaders.push(node);
            self.shared.promotions.push((context.now, node));
        } else if !is_leader {
            self.shared.leaders.retain(|leader| *leader != node);
        }
        let at_node = self
            .connections
            .iter()
            .filter(|(_, (at, connection))| *at == node && matches!(connection, Connection::Etcd(_)));
        for number in Vec::from_iter(at_node.map(|(number, _)| *number)) {
            self.with_connection(number, scene, context, effects, |connection, guest| {
                if let Connection::Etcd(connection) = connection {
                    connection.node_changed(guest)
                } else {
                    true
                }
            });
        }
    }

    pub(crate) fn observe(&mut self, target: Address, effects: &Effects, now: Time) {
        let Address::Node(node) = target else { return };
        for fact in &effects.facts.redis {
            match fact {
                Fact::GuestWrote(write) => self.shared.journal.executed(*write),
                Fact::Unsupported(name) => self.shared.journal.unsupported(name),
                Fact::HistoryChanged(_, HistoryCause::Promoted) => self.shared.promotions.push((now, node)),
                _ => {}
            }
        }
    }

    pub(crate) fn reacts_to_unsent(&self, number: u64, bytes: u64) -> bool {
        matches!(self.connections.get(&number), Some((_, Connection::Etcd(etcd))) if etcd.front.reacts_to_unsent(bytes))
    }

    /// Returns whether some guest is waiting for a reply that does not depend on another guest.
    pub(crate) fn has_pending_reply(&self) -> bool {
        self.connections.values().any(|(_, connection)| match connection {
            Connection::Redis(connection) => connection.has_pending_reply(),
            Connection::Etcd(connection) => connection.has_pending_reply(),
        })
    }

    /// Calls `handle` on a connection, and removes the connection if it returns false.
    fn with_connection(
        &mut self,
        number: u64,
        scene: &dyn Scene,
        context: Context<'_>,
        effects: &mut Effects,
        handle: impl FnOnce(&mut Connection, &mut GuestContext<'_>) -> bool,
    ) {
        let Some((node, connection)) = self.connections.get_mut(&number) else {
            return;
        };
        if !handle(
            connection,
            &mut GuestContext {
                number,
                node: *node,
                shared: &mut self.shared,
                scene,
                context,
                effects,
            },
        ) {
            self.shared.sockets.above_soft_limit.remove(&number);
            self.shared.activities.close_listeners_of(number, context.now);
            match self.connections.remove(&number) {
                Some((_, Connection::Etcd(connection))) => {
                    connection
                        .streams()
                        .for_each(|stream| _ = self.shared.streams.remove(&stream));
                }
                _ => self.shared.journal.closed(number, self.shared.elapsed(context.now)),
            }
        }
    }
}
