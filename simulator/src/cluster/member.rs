//! The cluster side of a simulated `redis-server`: its node, its bus connections and command routing. [`Redis`] handles
//! keys and replication.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::cluster::bus::{NodeFlags, NodeId, SlotSet};
use quorate::cluster::key_slot;
use quorate::cluster::node::{ClusterState, Error as NodeError, LinkId, Node, Output, ReplicationLink, Trace};
use quorate::resp::{Bytes, Value};

use super::administrator::commands::{Watch, deleted};
use super::config::ClusterConfig;
use super::migration::Migration;
use super::reasons;
use super::{Fact, serving};
use crate::base::error::Error;
use crate::base::event::{Details, What};
use crate::base::hash::optional;
use crate::base::network::{Address, ConnectionIds, GUESTS};
use crate::base::random::Random;
use crate::base::time::{MILLISECOND, Time};
use crate::redis::gate::{self, Gate};
use crate::redis::last_heard::LastHeard;
use crate::redis::node_id::{machine, name};
use crate::redis::payload::{Body, MESSAGE, Payload, kind_of};
use crate::redis::worst_disk::WorstDisk;
use crate::redis::{KeyChange, Redis, Subscription, command, error, host, host_of, node_at, ok, send, text};
use crate::scene::effects::Effects;

/// A queued command, with its sender and connection.
type Waiting = (Address, u64, Vec<Bytes>);

/// The state of a running cluster node, which a crash discards.
#[derive(Clone, Debug)]
pub(super) struct Process {
    pub(super) node: Node,
    /// The bus connections, by link ID. `link_ids` is the reverse map.
    links: BTreeMap<LinkId, (u64, Address)>,
    link_ids: BTreeMap<u64, LinkId>,
    /// The connections whose last command was `ASKING`, and those in `READONLY` mode.
    pub(super) asking: BTreeSet<u64>,
    pub(super) readonly: BTreeSet<u64>,
    pub(super) watches: BTreeMap<u64, Watch>,
    /// The end of the write pause that lets a replica catch up, on the server's clock.
    paused: Option<u64>,
    pub(super) waiting: VecDeque<Waiting>,
    /// The running `MIGRATE`, which blocks all other commands.
    pub(super) migration: Option<Migration>,
    /// The replication offset and link state last reported to the node.
    replication: Option<(u64, ReplicationLink)>,
    /// The key counts last reported to the node, by slot.
    keys: BTreeMap<u16, u64>,
}

/// A master's slots, with the config epoch under which it claims them.
#[derive(Clone, Debug)]
pub(super) struct Claim {
    pub(super) epoch: u64,
    pub(super) slots: SlotSet,
}

#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(super) id: u64,
    pub(super) config: ClusterConfig,
    seed: u64,
    pub(super) process: Option<Process>,
    /// The node ID.
    pub(super) name: NodeId,
    starts: u64,
    pub(super) connection_ids: ConnectionIds,
    /// The number of emitted events, by channel.
    event_count: BTreeMap<&'static str, u64>,
    /// The last reply to an operator's command.
    pub(super) reply: String,
    pub(super) last_heard: LastHeard,
    /// The time of the last tick, and the time since which it has ticked without a gap.
    pub(super) ticked: Time,
    pub(super) running_since: Time,
    /// Whether it has started a manual failover.
    pub(super) is_manual_failover: bool,
    /// The last epoch in which it won an election.
    won: u64,
    /// What it last announced as a master.
    pub(super) claimed: Claim,
    worst_disk: Option<WorstDisk>,
    /// The last epoch in which it announced a vote, and the last in which it asked for votes.
    voted: u64,
    asked: u64,
}

/// A longer gap between two ticks, normally 100 ms apart, means that the process was paused.
pub(super) const MAX_TICK_GAP: Time = 300 * MILLISECOND;

impl Member {
    pub(super) fn new(id: u64, config: &ClusterConfig, seed: u64, has_worst_disk: bool) -> Self {
        Self {
            id,
            config: config.clone(),
            seed,
            process: None,
            name: name(id, 0),
            starts: 0,
            connection_ids: ConnectionIds::of(Address::Node(id)).second_range(),
            event_count: BTreeMap::new(),
            reply: String::new(),
            last_heard: LastHeard::new(config.machines()),
            ticked: 0,
            running_since: 0,
            is_manual_failover: false,
            won: 0,
            claimed: Claim {
                epoch: 0,
                slots: SlotSet::new(),
            },
            worst_disk: has_worst_disk.then(|| WorstDisk::new(seed, id)),
            voted: 0,
            asked: 0,
        }
    }

    pub(super) fn node(&self) -> Option<&Node> {
        self.process.as_ref().map(|process| &process.node)
    }

    /// Returns the number of events emitted on a channel.
    pub(super) fn event_count(&self, channel: &str) -> u64 {
        self.event_count.get(channel).copied().unwrap_or(0)
    }

    /// Returns the node's config epoch and slots, if it is a running master.
    pub(super) fn claim(&self) -> Option<(u64, &SlotSet)> {
        let node = self.node().filter(|node| node.is_master())?;
        Some((node.config_epoch(), node.slots_of(node.id())?))
    }

    /// Returns the number of slots of the node or its master. For a node that is down, these are its last ones.
    pub(super) fn shard_size(&self) -> u16 {
        let slots = self
            .node()
            .and_then(|node| node.slots_of(node.master().unwrap_or(node.id())));
        slots.unwrap_or(&self.claimed.slots).len()
    }

    // ---- inputs

    pub(super) fn start(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.starts += 1;
        let clock = redis.clock_ms(now);
        let seed = self.seed ^ (self.id << 16 | self.starts).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        if self.starts > 1 && redis.file().is_none() {
            self.name = name(self.id, self.starts);
            self.voted = 0;
            self.asked = 0;
        }
        let config = self.config.node(self.id, self.name, seed);
        let node = match redis.file() {
            Some(file) => Node::restore(config, &self.read(file), clock).inspect(|node| {
                effects.facts.cluster.extend(misread(file, node).map(Fact::Broken));
                if self.worst_disk.is_some() {
                    effects.facts.cluster.extend(self.lost_epoch(node).map(Fact::Broken));
                }
            }),
            None => Node::new(config, clock),
        };
        let node = node.map_err(|error| Error::CannotStart {
            node: self.id,
            reason: error.to_string(),
        })?;
        self.name = node.id();
        redis.follow(node.master().and_then(|master| machine(&master)));
        redis.in_cluster = true;
        redis.start(now, effects)?;
        self.ticked = now;
        self.running_since = now;
        self.process = Some(Process {
            node,
            links: BTreeMap::new(),
            link_ids: BTreeMap::new(),
            asking: BTreeSet::new(),
            readonly: BTreeSet::new(),
            watches: BTreeMap::new(),
            paused: None,
            waiting: VecDeque::new(),
            migration: None,
            replication: None,
            keys: BTreeMap::new(),
        });
        self.process_outputs(redis, now, effects);
        Ok(())
    }

    /// Describes an epoch that was used before the crash and that the restarted node could use again.
    fn lost_epoch(&self, node: &Node) -> Option<String> {
        let epochs = [
            ("voted", self.voted, node.last_vote_epoch()),
            ("asked for votes", self.asked, node.current_epoch()),
        ];
        let (action, used, read) = epochs.into_iter().find(|(_, used, read)| read < used)?;
        Some(alloc::format!(
            "node {} {action} in epoch {used}, and restarted in epoch {read}",
            self.id
        ))
    }

    #[cfg(not(feature = "broken-rules"))]
    fn read(&self, file: &str) -> String {
        file.to_string()
    }

    /// Returns the content of `nodes.conf` as read at start, altered by any broken rules.
    #[cfg(feature = "broken-rules")]
    fn read(&self, file: &str) -> String {
        use super::config::BrokenCluster;
        let mut lines: Vec<&str> = file.lines().collect();
        if self.config.is_broken(BrokenCluster::LoseLine)
            && let Some(last) = lines
                .iter()
                .rposition(|line| !line.contains("myself") && !line.starts_with("vars"))
        {
            lines.remove(last);
        }
        let mut text = lines.join("\n");
        if self.config.is_broken(BrokenCluster::ForgetVote)
            && let Some(index) = text.rfind("lastVoteEpoch")
        {
            text.replace_range(index.., "lastVoteEpoch 0");
        }
        text
    }

    pub(super) fn crash(&mut self, redis: &mut Redis, random: &mut Random, torn: bool, effects: &mut Effects) {
        if let Some(process) = self.process.take() {
            for (connection, to) in process.links.into_values() {
                send(to, connection, Body::Close, effects);
            }
            if let Some(migration) = process.migration {
                migration.close(effects);
            }
        }
        // A synced write in flight is newer than this file, and may still replace it.
        if let Some(text) = self.worst_disk.as_mut().and_then(|disk| disk.crash(torn)) {
            redis.replace_file(text);
        }
        redis.crash(random, torn, effects);
    }

    pub(super) fn tick(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        let clock = redis.clock_ms(now);
        if now - self.ticked > MAX_TICK_GAP {
            self.running_since = now;
        }
        self.ticked = now;
        redis.tick(now, effects);
        self.report_replication(redis, clock);
        if let Some(process) = &mut self.process {
            process.node.tick(clock);
            if process.paused.is_some_and(|until| until <= clock) {
                process.paused = None;
            }
        }
        if let Some(tickets) = self.worst_disk.as_mut().map(WorstDisk::take_reports) {
            self.persisted(&tickets, effects);
        }
        self.expire_migration(redis, now, effects);
        self.process_outputs(redis, now, effects);
    }

    pub(super) fn durable(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        if let Some(ticket) = redis.durable(now, effects) {
            let tickets = self.worst_disk.as_mut().map(|disk| disk.synced(ticket));
            self.persisted(tickets.as_deref().unwrap_or(&[ticket]), effects);
            redis.recheck_guests();
        }
        self.process_outputs(redis, now, effects);
    }

    fn persisted(&mut self, tickets: &[u64], effects: &mut Effects) {
        let Some(process) = &mut self.process else {
            return;
        };
        for &ticket in tickets {
            if let Err(error) = process.node.persisted(ticket) {
                effects.facts.cluster.push(Fact::Broken(error.to_string()));
            }
        }
    }

    pub(super) fn deliver(
        &mut self,
        redis: &mut Redis,
        from: Address,
        payload: Payload,
        now: Time,
        effects: &mut Effects,
    ) {
        let (connection, clock) = (payload.connection, redis.clock_ms(now));
        if from != GUESTS && payload.kind() != MESSAGE {
            redis.recheck_guests();
        }
        let Some(process) = &mut self.process else {
            return;
        };
        let link = process.link_ids.get(&connection).copied();
        // A replica's new epoch comes from an election, and a master's from a collision.
        let master_epoch = process.node.is_master().then(|| process.node.config_epoch());
        let result = match (payload.body, link) {
            (Body::ConnectBus, _) => {
                let link = process.node.accept(&host_of(from), &host(self.id), clock);
                process.links.insert(link, (connection, from));
                process.link_ids.insert(connection, link);
                send(from, connection, Body::Accept, effects);
                Ok(())
            }
            (Body::Accept, Some(link)) => process.node.connected(link, clock),
            (Body::Close, Some(link)) => {
                process.link_ids.remove(&connection);
                process.links.remove(&link);
                process.node.disconnected(link, clock)
            }
            (Body::Bus(message, last_heard), link) => {
                if let Address::Node(from) = from {
                    self.last_heard.merge(from, &last_heard, now);
                }
                // Drop messages on a connection that this side has closed.
                link.map_or(Ok(()), |link| process.node.message(link, &message, clock))
            }
            (body, _) => {
                let payload = Payload::new(connection, body);
                self.deliver_to_server(redis, from, payload, now, effects);
                Ok(())
            }
        };
        match result {
            // Late input for a link that the node has closed.
            Ok(()) | Err(NodeError::UnknownLink(_)) => {}
            Err(error) => effects.facts.cluster.push(Fact::Broken(error.to_string())),
        }
        if let Some(before) = master_epoch {
            self.record_bump(before, effects);
        }
        self.process_outputs(redis, now, effects);
    }

    /// Records an epoch that was taken without an election. Its trace is emitted only after the write is durable, so a
    /// crash may keep the epoch and lose the trace.
    fn record_bump(&self, before: u64, effects: &mut Effects) {
        if let Some((epoch, _)) = self.claim().filter(|(epoch, _)| *epoch > before) {
            effects.facts.cluster.push(Fact::BumpedEpoch { epoch });
        }
    }

    fn deliver_to_server(
        &mut self,
        redis: &mut Redis,
        from: Address,
        payload: Payload,
        now: Time,
        effects: &mut Effects,
    ) {
        let Some(process) = &mut self.process else {
            return;
        };
        let connection = payload.connection;
        if process
            .migration
            .as_ref()
            .is_some_and(|migration| migration.connection == connection)
        {
            return self.on_migration_message(redis, payload.body, now, effects);
        }
        match payload.body {
            Body::Command(argv) if from != GUESTS && redis.serves(connection) => {
                process.waiting.push_back((from, connection, argv));
            }
            Body::Close => {
                process.asking.remove(&connection);
                process.readonly.remove(&connection);
                process.watches.remove(&connection);
                process.waiting.retain(|(_, other, _)| *other != connection);
                redis.deliver(from, payload, now, effects);
            }
            _ => redis.deliver(from, payload, now, effects),
        }
    }

    /// Executes a command as the local operator.
    pub(super) fn command(
        &mut self,
        redis: &mut Redis,
        argv: &[Bytes],
        now: Time,
        effects: &mut Effects,
    ) -> Option<Value> {
        let value = match redis.is_world_command(argv) {
            true => self.execute(redis, Address::Node(self.id), 0, argv, now, effects),
            false => Some(redis.operate(argv, self.gate().as_mut(), now, effects)),
        };
        redis.recheck_guests();
        self.reply = value.as_ref().map_or_else(String::new, value_text);
        self.process_outputs(redis, now, effects);
        value
    }

    /// Records a clock step. A clock that went back detects no timeouts until it has caught up.
    pub(super) fn clock_jumped(&mut self, back: bool, by: Time, now: Time) {
        if back {
            self.running_since = self.running_since.max(now.saturating_add(by));
        }
    }

    // ---- commands

    fn gate(&mut self) -> Option<Gate<'_>> {
        self.process.as_mut().map(|process| Gate {
            node: &mut process.node,
            paused: process.paused.is_some(),
            allow_reads_when_down: self.config.allow_reads_when_down,
        })
    }

    /// Executes the queued commands in order. Skips blocked commands and later ones on the same connection.
    fn serve(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        let mut held: BTreeSet<u64> = BTreeSet::new();
        let mut index = 0;
        while let Some(process) = &mut self.process {
            let Some((_, connection, argv)) = process.waiting.get(index) else {
                return;
            };
            let is_paused = process.paused.is_some() && gate::writes(argv) || redis.holds(argv, now);
            let waits = process.migration.is_some() || is_paused;
            if waits || held.contains(connection) {
                held.insert(*connection);
                index += 1;
                continue;
            }
            let Some((from, connection, argv)) = process.waiting.remove(index) else {
                return;
            };
            let kind = kind_of(&argv);
            redis.recheck_guests();
            if let Some(value) = self.execute(redis, from, connection, &argv, now, effects) {
                send(from, connection, Body::Reply(kind, value), effects);
            }
        }
    }

    /// Executes a command. Returns `None` if the reply comes later.
    fn execute(
        &mut self,
        redis: &mut Redis,
        from: Address,
        connection: u64,
        argv: &[Bytes],
        now: Time,
        effects: &mut Effects,
    ) -> Option<Value> {
        let clock = redis.clock_ms(now);
        self.report_keys(redis);
        let Some(process) = &mut self.process else {
            return Some(error("ERR down"));
        };
        if let Some(reply) = redis.condition_reply(argv, now) {
            process.asking.remove(&connection);
            return Some(reply);
        }
        let name = argv.first().map(|name| name.to_ascii_uppercase()).unwrap_or_default();
        match name.as_slice() {
            b"ASKING" => {
                process.asking.insert(connection);
                return Some(ok());
            }
            b"READONLY" => {
                process.readonly.insert(connection);
                return Some(ok());
            }
            b"READWRITE" => {
                process.readonly.remove(&connection);
                return Some(ok());
            }
            b"CLUSTER" => {
                if let Some(keys) = serving::keys_in_slot(redis.data(), argv) {
                    return Some(keys);
                }
                let argv: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                let before = process.node.config_epoch();
                let reply = process.node.command(&argv, clock);
                self.record_bump(before, effects);
                return Some(reply);
            }
            b"REPLICAOF" | b"SLAVEOF" => return Some(error("ERR REPLICAOF not allowed in cluster mode.")),
            _ => {}
        }
        let asking = process.asking.remove(&connection) || name == b"RESTORE-ASKING";
        if asking && name == b"MULTI" {
            process.asking.insert(connection);
        }
        if let Err(refusal) = self.check_routing(redis, connection, argv, asking) {
            return Some(refusal);
        }
        if name == b"MIGRATE" {
            return self.start_migration(redis, (from, connection), argv, now, effects);
        }
        if let (b"RESTORE-ASKING", [_, key, _, _, _keep]) = (&*name, argv) {
            return Some(match redis.data().has(key) {
                true => error("BUSYKEY Target key name already exists."),
                false => redis.command(&argv[..4], now, effects),
            });
        }
        let is_client = matches!(from, Address::Client(_));
        let reply = is_client.then(|| self.admin_command(redis, connection, argv, now, effects));
        reply.flatten().or_else(|| Some(redis.command(argv, now, effects)))
    }

    // ---- outputs

    fn report_replication(&mut self, redis: &Redis, clock: u64) {
        let (Some(process), Some(server)) = (&mut self.process, redis.server()) else {
            return;
        };
        let ms = |seconds: i64| (clock / 1_000).saturating_sub(seconds.max(0).cast_unsigned()) * 1_000;
        let link = match (server.link_silent_s(), server.link_down_s()) {
            (Some(silent), _) => ReplicationLink::Connected { last_heard: ms(silent) },
            (None, Some(down)) => ReplicationLink::Down { since: ms(down) },
            // The link has never been up.
            (None, None) => ReplicationLink::Down { since: 0 },
        };
        let current = Some((server.history().offset, link));
        if process.replication != current {
            process.replication = current;
            process.node.set_replication(server.history().offset, link, clock);
        }
    }

    fn report_keys(&mut self, redis: &mut Redis) {
        let Some(process) = &mut self.process else { return };
        if let Some(changes) = redis.take_key_changes() {
            for change in changes {
                let (slot, step) = match change {
                    KeyChange::Added(slot) => (slot, 1),
                    KeyChange::Removed(slot) => (slot, -1),
                };
                let count = process.keys.remove(&slot).unwrap_or(0).saturating_add_signed(step);
                process.keys.extend((count > 0).then_some((slot, count)));
                process.node.set_keys(slot, count);
            }
            return;
        }
        let keys = serving::count_keys(redis.data());
        for slot in process.keys.keys().filter(|slot| !keys.contains_key(slot)) {
            process.node.set_keys(*slot, 0);
        }
        for (slot, count) in &keys {
            process.node.set_keys(*slot, *count);
        }
        process.keys = keys;
    }

    /// Processes the node's outputs and serves commands until neither makes progress.
    pub(super) fn process_outputs(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        loop {
            let clock = redis.clock_ms(now);
            self.report_keys(redis);
            self.report_replication(redis, clock);
            while let Some(output) = self.process.as_mut().and_then(|process| process.node.poll()) {
                self.handle_output(output, redis, now, effects);
            }
            let before = self.process.as_ref().map_or(0, |process| process.waiting.len());
            self.serve(redis, now, effects);
            let is_migrating = self.process.as_ref().is_some_and(|it| it.migration.is_some());
            let gate = if is_migrating { None } else { self.gate() };
            let served = gate.is_some() && redis.serve_guests(gate, now, effects);
            if !served && self.process.as_ref().map_or(0, |process| process.waiting.len()) == before {
                return;
            }
        }
    }

    fn handle_output(&mut self, output: Output, redis: &mut Redis, now: Time, effects: &mut Effects) {
        let clock = redis.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        match output {
            Output::Connect { link, ip, .. } => match node_at(&ip) {
                Some(node) => {
                    let (connection, to) = (self.connection_ids.next(), Address::Node(node));
                    process.links.insert(link, (connection, to));
                    process.link_ids.insert(connection, link);
                    send(to, connection, Body::ConnectBus, effects);
                }
                None => drop(process.node.disconnected(link, clock)),
            },
            Output::Close { link } => {
                if let Some((connection, to)) = process.links.remove(&link) {
                    process.link_ids.remove(&connection);
                    send(to, connection, Body::Close, effects);
                }
            }
            Output::Send { link, message } => {
                let header = &message.header;
                let claims = (header.config_epoch, &header.slots);
                if header.flags.any(NodeFlags::MASTER) && claims != (self.claimed.epoch, &self.claimed.slots) {
                    self.claimed = Claim {
                        epoch: header.config_epoch,
                        slots: header.slots.clone(),
                    };
                    let Claim { epoch, slots } = self.claimed.clone();
                    effects.facts.cluster.push(Fact::Claimed { epoch, slots });
                }
                if let Some((connection, to)) = process.links.get(&link) {
                    let body = Body::Bus(Box::new(message), self.last_heard.clone());
                    send(*to, *connection, body, effects);
                }
            }
            Output::Persist { ticket, text, fsync } => {
                match &mut self.worst_disk {
                    Some(disk) if !fsync => return disk.write_unsynced(ticket, text),
                    Some(disk) => disk.aim_crash(16, effects),
                    None => {}
                }
                redis.write_file(ticket, text, effects);
                #[cfg(feature = "broken-rules")]
                if self.config.is_broken(super::config::BrokenCluster::VoteBeforeDurable) {
                    let _ = process.node.persisted(ticket);
                }
            }
            Output::BecomeReplicaOf { ip, port, .. } => {
                redis.command(&command(&["REPLICAOF", &ip, &port.to_string()]), now, effects);
                // The node believes that the link has been down since now.
                if let Some(process) = &mut self.process {
                    process.replication = None;
                }
            }
            Output::BecomePrimary => {
                redis.command(&command(&["REPLICAOF", "NO", "ONE"]), now, effects);
            }
            Output::StateChanged { state } => {
                let (channel, name) = match state {
                    ClusterState::Ok => ("ok", "serves"),
                    ClusterState::Fail => ("down", "does not serve"),
                };
                self.emit(channel, || (name.to_string(), Box::default()), effects);
            }
            Output::SlotsLost { slots } => {
                let lost = redis.data().keys().filter(|key| slots.contains(key_slot(key)));
                effects
                    .facts
                    .cluster
                    .extend(lost.map(|key| deleted(redis.data(), key, false)));
                redis.drop_keys(|key| slots.contains(key_slot(key)), now, effects);
            }
            Output::DeleteAllKeys => redis.drop_keys(|_| true, now, effects),
            Output::PauseWrites { until } => process.paused = Some(until),
            Output::Published {
                channel,
                message,
                sharded,
            } => {
                let kind = if sharded {
                    Subscription::Shard
                } else {
                    Subscription::Channel
                };
                redis.publish(kind, &channel, &message, effects);
            }
            Output::ResumeWrites => process.paused = None,
            Output::Trace(trace) => self.on_trace(&trace, effects),
            _ => {}
        }
    }

    fn on_trace(&mut self, trace: &Trace, effects: &mut Effects) {
        if let Some(disk) = &mut self.worst_disk
            && matches!(
                trace,
                Trace::ElectionStarted { .. } | Trace::VoteGranted { .. } | Trace::ElectionWon { .. }
            )
        {
            disk.aim_crash(3, effects);
        }
        if let Some(channel) = reasons::channel(trace) {
            self.emit(channel, || (reasons::text(trace), reasons::details_of(trace)), effects);
        }
        match *trace {
            Trace::ElectionStarted { epoch, .. } => self.asked = epoch,
            Trace::VoteGranted { ref to, epoch } => {
                self.voted = epoch;
                let to = machine(to).unwrap_or(0);
                effects.facts.cluster.push(Fact::Voted { epoch, to });
            }
            Trace::ElectionWon { epoch, .. } => {
                self.won = epoch;
                effects.facts.cluster.push(Fact::Won { epoch });
            }
            Trace::ConfigEpochChanged { epoch, .. } if self.won != epoch => {
                effects.facts.cluster.push(Fact::BumpedEpoch { epoch });
            }
            Trace::ManualFailoverStarted => self.is_manual_failover = true,
            Trace::ReplicaOf { .. } | Trace::ManualFailoverTimedOut => self.is_manual_failover = false,
            _ => {}
        }
    }

    fn emit(
        &mut self,
        channel: &'static str,
        describe: impl FnOnce() -> (String, Box<Details>),
        effects: &mut Effects,
    ) {
        *self.event_count.entry(channel).or_insert(0) += 1;
        let node = self.id;
        effects.record(|| {
            let (text, details) = describe();
            What::Told {
                node,
                channel,
                text,
                details,
            }
        });
    }

    /// Appends the node's state as text, for the state hash.
    pub(super) fn describe(&self, into: &mut String) {
        let _ = match &self.process {
            None => writeln!(into, "node {} down", self.name),
            Some(process) => writeln!(
                into,
                "node {} links {} waiting {} paused {}\n{}{}",
                self.name,
                process.links.len(),
                process.waiting.len(),
                optional(process.paused),
                process.node.nodes_text(),
                process.node.info_text(),
            ),
        };
    }
}

/// Describes a difference between a restored node's table and its `nodes.conf`. Ping times and link states are ignored.
fn misread(file: &str, node: &Node) -> Option<String> {
    let text = node.nodes_text();
    let known: BTreeSet<Vec<&str>> = text.lines().map(stable_fields).collect();
    let lines = file.lines().filter(|line| !line.starts_with("vars"));
    let written: BTreeSet<Vec<&str>> = lines.map(stable_fields).collect();
    let (read, wrote) = (known.difference(&written).next(), written.difference(&known).next());
    let text = |line: Option<&Vec<&str>>| line.map_or_else(|| "nothing".to_string(), |words| words.join(" "));
    (read.is_some() || wrote.is_some())
        .then(|| alloc::format!("nodes.conf was read as {} but written as {}", text(read), text(wrote)))
}

fn stable_fields(line: &str) -> Vec<&str> {
    // A replica's line shows its master's config epoch.
    let replica = line
        .split_ascii_whitespace()
        .nth(2)
        .is_some_and(|flags| flags.contains("slave"));
    let words = line.split_ascii_whitespace().enumerate();
    words
        .filter(|(index, _)| !([4, 5, 7].contains(index) || replica && *index == 6))
        .map(|(_, word)| word)
        .collect()
}

/// Formats a reply for the operator: strings have no quotes.
fn value_text(value: &Value) -> String {
    value.as_bytes().map_or_else(|| value.to_string(), text)
}
