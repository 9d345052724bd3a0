//! A simulated sentinel process, with its connections and its disk.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::resp::{Bytes, Value};
use quorate::sentinel::{
    Config as CoreConfig, Error as SentinelError, Event, EventKind, LinkId, MasterConfig, MasterStatus, Output,
    Sentinel, Status, Ticket, Timing,
};

use super::config::SentinelConfig;
use super::fault_free::FaultFree;
use super::login::Login;
use super::{Fact, SENTINEL_PORT, group_name, group_named, node_of};
use crate::base::config::Config;
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::hash::{optional, quoted, quoted_list};
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, ConnectionIds, GUESTS};
use crate::base::random::Random;
use crate::base::sequence_map::SequenceMap;
use crate::base::time::Time;
use crate::redis::payload::{self, ASK, Body, INFO, MESSAGE};
use crate::redis::worst_disk::WorstDisk;
use crate::redis::{SERVER_PORT, clock_ms, error, host, host_fields, node_at, run_id, send, text};
use crate::scene::effects::Effects;

/// An outbound connection.
#[derive(Clone, Debug)]
struct Outbound {
    to: Address,
    is_connected: bool,
    waiting: Vec<Vec<Bytes>>,
}

/// An inbound connection.
#[derive(Clone, Debug)]
struct Peer {
    address: Address,
    login: Login,
    /// The unanswered commands: the kind of each, the group if it is `is-master-down-by-addr`, and the login's refusal.
    pending: VecDeque<(MessageKind, Option<u64>, Option<&'static str>)>,
}

/// The state of a running sentinel, which a crash discards.
#[derive(Clone, Debug)]
struct Process {
    sentinel: Sentinel,
    /// The outbound connections, by link ID.
    outbound: SequenceMap<Outbound>,
    /// Added to a link ID to get a connection number that no earlier start has used.
    connection_base: u64,
    peers: BTreeMap<u64, Peer>,
    /// The reply to the operator's command.
    operator_reply: Option<Value>,
    /// The names that are resolved at the next tick.
    lookups: Vec<String>,
    started_at: Time,
}

/// A sentinel with its disk.
#[derive(Clone, Debug)]
pub(crate) struct SentinelMachine {
    pub(super) id: u64,
    seed: u64,
    config: SentinelConfig,
    process: Option<Process>,
    lines: Vec<String>,
    writing: VecDeque<(Ticket, Vec<String>)>,
    worst_disk: Option<WorstDisk>,
    fault_free: Option<FaultFree>,
    /// The last epoch in which it announced a vote, by group.
    voted: BTreeMap<u64, u64>,
    starts: u64,
    /// The offset of its clock from the world's, in milliseconds.
    pub(super) ahead_ms: i64,
    /// The password that guests need.
    pub(super) password: Option<Bytes>,
    connection_ids: ConnectionIds,
    /// The number of published events of each kind.
    event_count: BTreeMap<EventKind, u64>,
}

/// The client ID of the local operator.
const OPERATOR: u64 = u64::MAX;

impl SentinelMachine {
    /// Creates a stopped sentinel that is configured with the initial masters.
    pub(super) fn new(id: u64, config: &Config, settings: &SentinelConfig) -> Self {
        Self {
            id,
            seed: config.seed,
            config: settings.clone(),
            process: None,
            lines: Vec::new(),
            writing: VecDeque::new(),
            worst_disk: config.has_worst_driver().then(|| WorstDisk::new(config.seed, id)),
            fault_free: None,
            voted: BTreeMap::new(),
            starts: 0,
            ahead_ms: 0,
            password: None,
            connection_ids: ConnectionIds::of(Address::Node(id)),
            event_count: BTreeMap::new(),
        }
    }

    pub(super) fn sentinel(&self) -> Option<&Sentinel> {
        self.process.as_ref().map(|process| &process.sentinel)
    }

    pub(super) fn status(&self) -> Option<Status> {
        self.sentinel().map(Sentinel::status)
    }

    pub(super) fn master(&self, group: &str) -> Option<MasterStatus> {
        let status = self.status()?;
        status.masters.into_iter().find(|master| master.name == group)
    }

    pub(super) fn clock_ms(&self, now: Time) -> i64 {
        clock_ms(now, self.ahead_ms)
    }

    /// Returns the number of published events of a kind.
    pub(super) fn event_count(&self, kind: EventKind) -> u64 {
        self.event_count.get(&kind).copied().unwrap_or(0)
    }

    pub(super) fn lines(&self) -> &[String] {
        &self.lines
    }

    fn core_config(&self) -> CoreConfig {
        let settings = &self.config;
        let ms = |time: Time| (time / 1_000).cast_signed();
        let narrow = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
        let masters = (0..settings.groups).map(|group| MasterConfig {
            down_after: ms(settings.down_after),
            failover_timeout: ms(settings.failover_timeout),
            parallel_syncs: narrow(settings.parallel_syncs),
            ..MasterConfig::new(
                &group_name(group),
                &host(settings.first_master(group)),
                SERVER_PORT,
                narrow(settings.quorum),
            )
        });
        let seed = self.seed ^ (self.id << 16 | self.starts).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        CoreConfig {
            ip: host(self.id),
            port: SENTINEL_PORT,
            profile: settings.profile,
            masters: masters.collect(),
            timing: Timing {
                ping: ms(settings.ping_period),
                info: ms(settings.info_period),
                ask: ms(settings.ask_period),
                publish: ms(settings.publish_period),
                tilt_trigger: ms(settings.tilt_trigger),
                tilt_period: ms(settings.tilt_period),
                ..Timing::default()
            },
            ..CoreConfig::new(&run_id(self.id, 0), seed)
        }
    }

    // ---- inputs

    pub(super) fn start(&mut self, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.starts += 1;
        #[cfg(feature = "broken-rules")]
        if self.config.broken.contains(&super::config::BrokenSentinel::ForgetVote) {
            self.lines
                .retain(|line| !line.contains(" leader-epoch ") && !line.contains(" current-epoch "));
        }
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut lines = self.lines.clone();
        #[cfg(feature = "broken-rules")]
        {
            use super::config::BrokenSentinel as Broken;
            if self.config.broken.contains(&Broken::LoseLines) {
                lines.retain(|line| !line.contains(" known-sentinel "));
            }
        }
        let cannot_start = |error: SentinelError| Error::CannotStart {
            node: self.id,
            reason: error.to_string(),
        };
        let sentinel = Sentinel::new(self.core_config(), &lines, self.clock_ms(now)).map_err(cannot_start)?;
        let sorted = |mut lines: Vec<String>| {
            lines.sort();
            lines
        };
        if self.has_saved_config() && sorted(sentinel.lines()) != sorted(self.lines.clone()) {
            let text = alloc::format!("wrote {:?}, read {:?}", self.lines, sentinel.lines());
            effects.facts.sentinel.push(Fact::Broken(text));
        }
        if self.worst_disk.is_some() {
            effects
                .facts
                .sentinel
                .extend(self.lost_vote(&sentinel).map(Fact::Broken));
        }
        effects.record(|| What::Started { node: self.id });
        self.process = Some(Process {
            sentinel,
            outbound: SequenceMap::new(),
            connection_base: self.connection_ids.last,
            peers: BTreeMap::new(),
            operator_reply: None,
            lookups: Vec::new(),
            started_at: now,
        });
        self.fault_free = if self.starts == 1 {
            FaultFree::new(self.config.down_after, now)
        } else {
            None
        };
        self.process_outputs(now, effects);
        Ok(())
    }

    /// Describes a vote that was announced before the crash and that the restarted sentinel could give again.
    fn lost_vote(&self, sentinel: &Sentinel) -> Option<String> {
        let status = sentinel.status();
        status.masters.iter().find_map(|master| {
            let voted = *self.voted.get(&group_named(&master.name)?)?;
            let (id, name, read) = (self.id, &master.name, master.leader_epoch.min(status.current_epoch));
            (read < voted).then(|| {
                alloc::format!("sentinel {id} voted in epoch {voted} of {name}, and restarted in epoch {read}")
            })
        })
    }

    /// Returns whether `lines` holds a complete saved configuration.
    fn has_saved_config(&self) -> bool {
        #[cfg(feature = "broken-rules")]
        if self.config.broken.contains(&super::config::BrokenSentinel::ForgetVote) {
            return false;
        }
        !self.lines.is_empty()
    }

    pub(super) fn crash(&mut self, random: &mut Random, torn: bool, effects: &mut Effects) {
        // The new file replaces the old one atomically, or not at all.
        let reached = random.below(2) == 1;
        if let Some((_, lines)) = self.writing.pop_front()
            && torn
            && reached
        {
            self.lines = lines;
        }
        self.stop(effects);
    }

    fn stop(&mut self, effects: &mut Effects) {
        self.writing.clear();
        if let Some(disk) = &mut self.worst_disk {
            // A sentinel has no unsynced writes.
            disk.crash(false);
        }
        let Some(process) = self.process.take() else {
            return;
        };
        for (link, outbound) in process.outbound.iter() {
            send(outbound.to, process.connection_base + link, Body::Close, effects);
        }
        for (connection, peer) in &process.peers {
            send(peer.address, *connection, Body::Close, effects);
        }
        effects.record(|| What::Crashed { node: self.id });
    }

    pub(super) fn wipe(&mut self) {
        self.lines.clear();
        self.voted.clear();
    }

    pub(super) fn tick_after(&self) -> Time {
        let period = self.sentinel().map_or(100, Sentinel::tick_period);
        period.max(1).cast_unsigned() * 1_000
    }

    pub(super) fn tick(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        self.fault_free
            .take_if(|fault_free| !fault_free.ticked(now) || self.ahead_ms != 0);
        if let Some(process) = &mut self.process {
            for name in core::mem::take(&mut process.lookups) {
                process
                    .sentinel
                    .resolved(&name, node_at(&name).map(host).as_deref(), clock);
            }
            process.sentinel.tick(clock);
        }
        for ticket in self
            .worst_disk
            .as_mut()
            .map(WorstDisk::take_reports)
            .unwrap_or_default()
        {
            self.persisted(ticket, effects);
        }
        self.process_outputs(now, effects);
    }

    pub(super) fn durable(&mut self, now: Time, effects: &mut Effects) {
        let Some((ticket, lines)) = self.writing.pop_front() else {
            return;
        };
        effects.record(|| What::Durable { node: self.id });
        self.lines = lines;
        let tickets = self.worst_disk.as_mut().map(|disk| disk.synced(ticket));
        for &ticket in tickets.as_deref().unwrap_or(&[ticket]) {
            self.persisted(ticket, effects);
        }
        self.process_outputs(now, effects);
    }

    fn persisted(&mut self, ticket: Ticket, effects: &mut Effects) {
        #[cfg(feature = "broken-rules")]
        if self
            .config
            .broken
            .contains(&super::config::BrokenSentinel::VoteBeforeDurable)
        {
            return;
        }
        if let Some(process) = &mut self.process
            && let Err(error) = process.sentinel.persisted(ticket)
        {
            effects.facts.sentinel.push(Fact::Broken(error.to_string()));
        }
    }

    pub(super) fn deliver(&mut self, from: Address, payload: payload::Payload, now: Time, effects: &mut Effects) {
        let (connection, kind) = (payload.connection, payload.kind());
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        let link: LinkId = connection.saturating_sub(process.connection_base);
        self.fault_free.take_if(|fault_free| match &payload.body {
            Body::Reply(_, value) if value.is_error() => true,
            Body::Accept | Body::Reply(..) => !fault_free.answered(link, now),
            Body::Close => process.outbound.get(link).is_some(),
            _ => false,
        });
        let mut result = Ok(());
        match payload.body {
            Body::Connect => {
                let peer = Peer {
                    address: from,
                    login: Login {
                        is_authenticated: self.password.is_none(),
                    },
                    pending: VecDeque::new(),
                };
                process.peers.insert(connection, peer);
                send(from, connection, Body::Accept, effects);
            }
            Body::Accept => match process.outbound.get_mut(link) {
                Some(outbound) => {
                    outbound.is_connected = true;
                    for argv in core::mem::take(&mut outbound.waiting) {
                        send(from, connection, Body::Command(argv), effects);
                    }
                    result = process.sentinel.connected(link);
                }
                None => send(from, connection, Body::Close, effects),
            },
            Body::Close => {
                if process.outbound.take(link).is_some() {
                    result = process.sentinel.disconnected(link);
                } else if process.peers.remove(&connection).is_some() {
                    process.sentinel.client_closed(connection);
                }
            }
            Body::Command(mut argv) => match process.peers.get_mut(&connection) {
                Some(peer) => {
                    let group = match argv.get(2) {
                        Some(host) if kind == ASK => node_at(&text(host)),
                        _ => None,
                    };
                    let group = group
                        .and_then(|node| node.checked_sub(1))
                        .map(|node| node / self.config.servers);
                    let password = if from == GUESTS { self.password.as_ref() } else { None };
                    let refusal = password.and_then(|password| peer.login.check(&mut argv, password).err());
                    if refusal.is_some() {
                        // The refusal replaces this reply, and so stays behind those that wait for the disk.
                        argv = Vec::from(["PING".into()]);
                    }
                    peer.pending.push_back((kind, group, refusal));
                    let argv: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                    process.sentinel.command(connection, &argv, clock);
                }
                None => send(from, connection, Body::Close, effects),
            },
            Body::Reply(_, value) if process.outbound.get(link).is_some() => {
                result = process.sentinel.reply(link, &value, clock);
            }
            Body::Message(value) if process.outbound.get(link).is_some() => {
                result = process.sentinel.reply(link, &value, clock);
            }
            Body::Reply(..) | Body::Message(_) => {}
            Body::Stream(_) | Body::ConnectBus | Body::Bus(..) => send(from, connection, Body::Close, effects),
        }
        match result {
            // Late input for a link that the sentinel has closed, before the peer knew.
            Ok(()) | Err(SentinelError::UnknownLink(_)) => {}
            Err(error) => effects.facts.sentinel.push(Fact::Broken(error.to_string())),
        }
        self.process_outputs(now, effects);
    }

    /// Executes a command as the local operator. Returns the reply if it is immediate.
    pub(super) fn command(&mut self, argv: &[Bytes], now: Time, effects: &mut Effects) -> Option<Value> {
        let clock = self.clock_ms(now);
        let argv: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let process = self.process.as_mut()?;
        process.operator_reply = None;
        process.sentinel.command(OPERATOR, &argv, clock);
        self.process_outputs(now, effects);
        self.process.as_mut()?.operator_reply.take()
    }

    // ---- outputs

    fn process_outputs(&mut self, now: Time, effects: &mut Effects) {
        while let Some(output) = self.process.as_mut().and_then(|process| process.sentinel.poll()) {
            self.handle_output(output, now, effects);
        }
    }

    fn handle_output(&mut self, output: Output, now: Time, effects: &mut Effects) {
        let Some(process) = &mut self.process else {
            return;
        };
        if let (Some(fault_free), Output::Connect { link, .. } | Output::Send { link, .. }) =
            (&mut self.fault_free, &output)
        {
            fault_free.sent(*link, now);
        }
        match output {
            Output::Connect { link, address, .. } => match node_at(address.target()) {
                Some(node) => {
                    let to = Address::Node(node);
                    let outbound = Outbound {
                        to,
                        is_connected: false,
                        waiting: Vec::new(),
                    };
                    process.outbound.push(link, outbound);
                    self.connection_ids.last = process.connection_base + link;
                    send(to, process.connection_base + link, Body::Connect, effects);
                }
                None => drop(process.sentinel.disconnected(link)),
            },
            Output::Close { link } => {
                if let Some(outbound) = process.outbound.take(link) {
                    send(outbound.to, process.connection_base + link, Body::Close, effects);
                }
            }
            Output::Send { link, argv } => {
                if let Some(outbound) = process.outbound.get_mut(link) {
                    if let [name, master, _] = &argv[..]
                        && name.eq_ignore_ascii_case(b"SLAVEOF")
                        && node_at(&text(master)).map(Address::Node) == Some(outbound.to)
                    {
                        let text = alloc::format!("sentinel {} told {} to replicate itself", self.id, text(master));
                        effects.facts.sentinel.push(Fact::Broken(text));
                    }
                    match outbound.is_connected {
                        true => send(
                            outbound.to,
                            process.connection_base + link,
                            Body::Command(argv),
                            effects,
                        ),
                        false => outbound.waiting.push(argv),
                    }
                }
            }
            Output::Persist { ticket, lines } => {
                self.writing.push_back((ticket, lines));
                effects.writes += 1;
                #[cfg(feature = "broken-rules")]
                if self
                    .config
                    .broken
                    .contains(&super::config::BrokenSentinel::VoteBeforeDurable)
                {
                    let _ = process.sentinel.persisted(ticket);
                }
            }
            Output::Reply { client, value } => self.reply(client, value, now, effects),
            Output::Event(event) => self.on_event(event, effects),
            Output::Exit { .. } => self.stop(effects),
            Output::Resolve { host } if node_at(&host).is_some() => process.lookups.push(host),
            Output::Resolve { host } => process.sentinel.resolved(&host, None, clock_ms(now, self.ahead_ms)),
            _ => {}
        }
    }

    fn reply(&mut self, client: u64, mut value: Value, now: Time, effects: &mut Effects) {
        let Some(process) = &mut self.process else {
            return;
        };
        if client == OPERATOR {
            process.operator_reply = Some(value);
            return;
        }
        let Some(peer) = process.peers.get_mut(&client) else {
            return;
        };
        let is_message = match &value {
            Value::Array(items) | Value::Push(items) => {
                matches!(items.first(), Some(Value::BulkString(word)) if word.ends_with(b"message"))
            }
            _ => false,
        };
        let (kind, group, refusal) = match is_message {
            true => (MESSAGE, None, None),
            false => peer.pending.pop_front().unwrap_or((payload::COMMAND, None, None)),
        };
        value = refusal.map_or(value, error);
        if let (Some(group), Value::Array(items)) = (group, &value)
            && let [_, Value::BulkString(leader), Value::Integer(epoch)] = &items[..]
            && &leader[..] != b"*"
        {
            let (leader, epoch) = (text(leader), epoch.cast_unsigned());
            effects.facts.sentinel.push(Fact::Voted { group, leader, epoch });
        }
        if (peer.address, kind) == (GUESTS, INFO) {
            add_host_fields(&mut value, now - process.started_at);
        }
        send(peer.address, client, Body::Reply(kind, value), effects);
    }

    fn on_event(&mut self, event: Event, effects: &mut Effects) {
        let Event {
            kind, message, master, ..
        } = event;
        *self.event_count.entry(kind).or_insert(0) += 1;
        // Another sentinel may have to wait for its own disk, and a replica's name may not resolve.
        let is_false_alarm = kind == EventKind::Sdown && message.starts_with("master ");
        if self.fault_free.take_if(|_| !FaultFree::expects(kind)).is_some() && is_false_alarm {
            let text = alloc::format!(
                "sentinel {} flags {message} as down although it answered every request",
                self.id
            );
            effects.facts.sentinel.push(Fact::Broken(text));
        }
        if kind == EventKind::VoteForLeader
            && let Some((leader, epoch)) = message.split_once(' ')
            && let (Some(group), Ok(epoch)) = (master.as_deref().and_then(group_named), epoch.parse())
        {
            let leader = leader.to_string();
            self.voted.insert(group, epoch);
            effects.facts.sentinel.push(Fact::Voted { group, leader, epoch });
        }
        if let Some(disk) = &mut self.worst_disk
            && matches!(
                kind,
                EventKind::TryFailover | EventKind::VoteForLeader | EventKind::ElectedLeader
            )
        {
            disk.aim_crash(3, effects);
        }
        let node = self.id;
        effects.record(|| What::Told {
            node,
            channel: kind.name(),
            text: message,
            details: Box::default(),
        });
        effects.facts.sentinel.push(Fact::Event { kind, group: master });
    }

    /// Appends the sentinel's state as text, for the state hash.
    pub(super) fn describe(&self, into: &mut String) {
        let Some(status) = self.status() else {
            let _ = writeln!(into, "sentinel {} down", self.id);
            return;
        };
        let _ = writeln!(
            into,
            "sentinel {} epoch {} tilt {} ahead {} writing {}",
            self.id,
            status.current_epoch,
            status.tilt_since.is_some(),
            self.ahead_ms,
            self.writing.len()
        );
        for master in &status.masters {
            let _ = writeln!(
                into,
                "{} {} now {} config {} vote {} {} failover {} of {} promoted {} {}",
                master.name,
                master.instance.address,
                master.current_address,
                master.config_epoch,
                optional(master.leader.as_deref().map(quoted)),
                master.leader_epoch,
                master.failover_state.name(),
                master.failover_epoch,
                optional(master.promoted.as_deref().map(quoted)),
                quoted_list(&master.instance.flags)
            );
            for replica in &master.replicas {
                let instance = &replica.instance;
                let _ = writeln!(
                    into,
                    "{} {} {}",
                    instance.name,
                    quoted_list(&instance.flags),
                    replica.offset
                );
            }
            for peer in &master.sentinels {
                let _ = writeln!(
                    into,
                    "{} {} {} {}",
                    peer.instance.name,
                    quoted_list(&peer.instance.flags),
                    optional(peer.leader.as_deref().map(quoted)),
                    peer.leader_epoch
                );
            }
        }
        for line in &self.lines {
            let _ = writeln!(into, "{line}");
        }
    }
}

/// Adds the fields that only the host knows to the `Server` section of an `INFO` reply.
fn add_host_fields(reply: &mut Value, uptime: Time) {
    if let Value::BulkString(info) = reply {
        let port = alloc::format!("tcp_port:{SENTINEL_PORT}\r\n");
        *info = text(info)
            .replacen(&port, &(port.clone() + &host_fields(uptime)), 1)
            .into();
    }
}

/// Returns the node that a sentinel voted for, according to its own state.
pub(super) fn voted_for(master: &MasterStatus) -> Option<u64> {
    master.leader.as_deref().and_then(node_of)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentinel_has_a_drivers_defaults_with_the_worlds_address_and_timeouts() {
        let simulated = SentinelMachine::new(4, &Config::default(), &SentinelConfig::default()).core_config();
        let mut master = MasterConfig::new(&group_name(0), &host(1), SERVER_PORT, 2);
        master.down_after = 3_000;
        master.failover_timeout = 10_000;
        let mut real = CoreConfig::new(&simulated.id, simulated.seed);
        // The simulator imitates Redis.
        real.profile = quorate::sentinel::Profile::Compat;
        real.ip = host(4);
        real.masters = Vec::from([master]);
        assert_eq!(simulated, real);
    }
}
