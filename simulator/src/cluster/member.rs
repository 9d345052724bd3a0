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

use super::config::ClusterConfig;
use super::news::News;
use super::serving;
use super::transfer::Transfer;
use super::{Fact, machine, name};
use crate::error::Error;
use crate::event::What;
use crate::hash::optional;
use crate::network::GUESTS;
use crate::network::{Address, Numbers};
use crate::payload::Effects;
use crate::random::Random;
use crate::redis::gate::{self, Gate};
use crate::redis::payload::{Body, Payload, kind_of};
use crate::redis::worst_disk::WorstDisk;
use crate::redis::{Redis, command, error, host, host_of, node_at, ok, send, text};
use crate::time::{MILLISECOND, Time};

/// A queued command, with its sender and connection.
type Waiting = (Address, u64, Vec<Bytes>);

/// The state of a running cluster node, which a crash discards.
#[derive(Clone, Debug)]
pub(super) struct Life {
    pub(super) node: Node,
    /// The bus connections, by link ID. `wires` is the reverse map.
    links: BTreeMap<LinkId, (u64, Address)>,
    wires: BTreeMap<u64, LinkId>,
    /// The connections whose last command was `ASKING`, and those in `READONLY` mode.
    pub(super) asking: BTreeSet<u64>,
    pub(super) readonly: BTreeSet<u64>,
    /// The end of the write pause that lets a replica catch up, on the server's clock.
    paused: Option<u64>,
    pub(super) waiting: VecDeque<Waiting>,
    /// The running `MIGRATE`, which blocks all other commands.
    pub(super) transfer: Option<Transfer>,
    /// The replication offset and link state last reported to the node.
    replication: Option<(u64, ReplicationLink)>,
    /// The key counts last reported to the node, by slot.
    keys: BTreeMap<u16, u64>,
}

#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(super) id: u64,
    pub(super) config: ClusterConfig,
    seed: u64,
    pub(super) life: Option<Life>,
    /// The node ID.
    pub(super) name: NodeId,
    lives: u64,
    pub(super) numbers: Numbers,
    /// The number of emitted events, by channel.
    told: BTreeMap<&'static str, u64>,
    /// The last reply to an operator's command.
    pub(super) reply: String,
    pub(super) news: News,
    /// The time of the last tick, and the time since which it has ticked without a gap.
    pub(super) ticked: Time,
    pub(super) awake: Time,
    /// Whether it has started a manual failover.
    pub(super) ordered: bool,
    /// The last epoch in which it won an election.
    won: u64,
    /// The config epoch and slots that it last announced as a master.
    claimed: (u64, SlotSet),
    worst_disk: Option<WorstDisk>,
    /// The last epoch in which it announced a vote, and the last in which it asked for votes.
    voted: u64,
    asked: u64,
}

/// A longer gap between two ticks, normally 100 ms apart, means that the process was paused.
pub(super) const GAP: Time = 300 * MILLISECOND;

impl Member {
    pub(super) fn new(id: u64, config: &ClusterConfig, seed: u64, has_worst_disk: bool) -> Self {
        Self {
            id,
            config: config.clone(),
            seed,
            life: None,
            name: name(id, 0),
            lives: 0,
            numbers: Numbers::of(Address::Node(id)).others(),
            told: BTreeMap::new(),
            reply: String::new(),
            news: News::new(config.machines()),
            ticked: 0,
            awake: 0,
            ordered: false,
            won: 0,
            claimed: (0, SlotSet::new()),
            worst_disk: has_worst_disk.then(|| WorstDisk::new(seed, id)),
            voted: 0,
            asked: 0,
        }
    }

    pub(super) fn node(&self) -> Option<&Node> {
        self.life.as_ref().map(|life| &life.node)
    }

    /// Returns the number of events emitted on a channel.
    pub(super) fn told(&self, what: &str) -> u64 {
        self.told.get(what).copied().unwrap_or(0)
    }

    /// Returns the node's config epoch and slots, if it is a running master.
    pub(super) fn claim(&self) -> Option<(u64, &SlotSet)> {
        let node = self.node().filter(|node| node.is_master())?;
        Some((node.config_epoch(), node.slots_of(node.id())?))
    }

    // ---- inputs

    pub(super) fn start(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.lives += 1;
        let clock = redis.clock_ms(now);
        let seed = self.seed ^ (self.id << 16 | self.lives).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        if self.lives > 1 && redis.file().is_none() {
            self.name = name(self.id, self.lives);
            (self.voted, self.asked) = (0, 0);
        }
        let config = self.config.node(self.id, self.name, seed);
        let node = match redis.file() {
            Some(file) => Node::restore(config, &self.read(file), clock).inspect(|node| {
                effects.cluster.extend(misread(file, node).map(Fact::Broken));
                if self.worst_disk.is_some() {
                    effects.cluster.extend(self.lost_epoch(node).map(Fact::Broken));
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
        (self.ticked, self.awake) = (now, now);
        self.life = Some(Life {
            node,
            links: BTreeMap::new(),
            wires: BTreeMap::new(),
            asking: BTreeSet::new(),
            readonly: BTreeSet::new(),
            paused: None,
            waiting: VecDeque::new(),
            transfer: None,
            replication: None,
            keys: BTreeMap::new(),
        });
        self.settle(redis, now, effects);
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
            && let Some(place) = text.rfind("lastVoteEpoch")
        {
            text.replace_range(place.., "lastVoteEpoch 0");
        }
        text
    }

    pub(super) fn crash(&mut self, redis: &mut Redis, random: &mut Random, torn: bool, effects: &mut Effects) {
        if let Some(life) = self.life.take() {
            for (connection, to) in life.links.into_values() {
                send(to, connection, Body::Close, effects);
            }
            if let Some(transfer) = life.transfer {
                transfer.close(effects);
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
        if now - self.ticked > GAP {
            self.awake = now;
        }
        self.ticked = now;
        redis.tick(now, effects);
        self.tell_replication(redis, clock);
        if let Some(life) = &mut self.life {
            life.node.tick(clock);
            if life.paused.is_some_and(|until| until <= clock) {
                life.paused = None;
            }
        }
        if let Some(tickets) = self.worst_disk.as_mut().map(WorstDisk::take_reports) {
            self.persisted(&tickets, effects);
        }
        self.give_up_transfer(redis, now, effects);
        self.settle(redis, now, effects);
    }

    pub(super) fn durable(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        if let Some(ticket) = redis.durable(now, effects) {
            let tickets = self.worst_disk.as_mut().map(|disk| disk.synced(ticket));
            self.persisted(tickets.as_deref().unwrap_or(&[ticket]), effects);
        }
        self.settle(redis, now, effects);
    }

    fn persisted(&mut self, tickets: &[u64], effects: &mut Effects) {
        let Some(life) = &mut self.life else {
            return;
        };
        for &ticket in tickets {
            if let Err(error) = life.node.persisted(ticket) {
                effects.cluster.push(Fact::Broken(error.to_string()));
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
        let Some(life) = &mut self.life else {
            return;
        };
        let link = life.wires.get(&connection).copied();
        // A replica's new epoch comes from an election, and a master's from a collision.
        let master_epoch = life.node.is_master().then(|| life.node.config_epoch());
        let result = match (payload.body, link) {
            (Body::ConnectBus, _) => {
                let link = life.node.accept(&host_of(from), &host(self.id), clock);
                life.links.insert(link, (connection, from));
                life.wires.insert(connection, link);
                send(from, connection, Body::Accept, effects);
                Ok(())
            }
            (Body::Accept, Some(link)) => life.node.connected(link, clock),
            (Body::Close, Some(link)) => {
                life.wires.remove(&connection);
                life.links.remove(&link);
                life.node.disconnected(link, clock)
            }
            (Body::Bus(message, news), link) => {
                if let Address::Node(from) = from {
                    self.news.hear(from, &news, now);
                }
                // Drop messages on a connection that this side has closed.
                link.map_or(Ok(()), |link| life.node.message(link, &message, clock))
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
            Err(error) => effects.cluster.push(Fact::Broken(error.to_string())),
        }
        if let Some(before) = master_epoch {
            self.record_bump(before, effects);
        }
        self.settle(redis, now, effects);
    }

    /// Records an epoch that was taken without an election. Its trace is emitted only after the write is durable, so a
    /// crash may keep the epoch and lose the trace.
    fn record_bump(&self, before: u64, effects: &mut Effects) {
        if let Some((epoch, _)) = self.claim().filter(|(epoch, _)| *epoch > before) {
            effects.cluster.push(Fact::Took { epoch });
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
        let Some(life) = &mut self.life else {
            return;
        };
        let connection = payload.connection;
        if life
            .transfer
            .as_ref()
            .is_some_and(|transfer| transfer.connection == connection)
        {
            return self.go_on_with_transfer(redis, payload.body, now, effects);
        }
        match payload.body {
            Body::Command(argv) if from != GUESTS && redis.serves(connection) => {
                life.waiting.push_back((from, connection, argv));
            }
            Body::Close => {
                life.asking.remove(&connection);
                life.readonly.remove(&connection);
                life.waiting.retain(|(_, other, _)| *other != connection);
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
        let value = self.execute(redis, Address::Node(self.id), 0, argv, now, effects);
        self.reply = value.as_ref().map_or_else(String::new, value_text);
        self.settle(redis, now, effects);
        value
    }

    /// Records a clock step. A clock that went back detects no timeouts until it has caught up.
    pub(super) fn clock_jumped(&mut self, back: bool, by: Time, now: Time) {
        if back {
            self.awake = self.awake.max(now.saturating_add(by));
        }
    }

    // ---- commands

    /// Executes the queued commands in order. Skips blocked commands and later ones on the same connection.
    fn serve(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        let mut held: BTreeSet<u64> = BTreeSet::new();
        let mut place = 0;
        while let Some(life) = &mut self.life {
            let Some((_, connection, argv)) = life.waiting.get(place) else {
                return;
            };
            let waits = life.transfer.is_some() || life.paused.is_some() && gate::writes(argv);
            if waits || held.contains(connection) {
                held.insert(*connection);
                place += 1;
                continue;
            }
            let Some((from, connection, argv)) = life.waiting.remove(place) else {
                return;
            };
            let kind = kind_of(&argv);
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
        self.tell_keys(redis);
        let Some(life) = &mut self.life else {
            return Some(error("ERR down"));
        };
        let name = argv.first().map(|name| name.to_ascii_uppercase()).unwrap_or_default();
        match name.as_slice() {
            b"ASKING" => {
                life.asking.insert(connection);
                return Some(ok());
            }
            b"READONLY" => {
                life.readonly.insert(connection);
                return Some(ok());
            }
            b"READWRITE" => {
                life.readonly.remove(&connection);
                return Some(ok());
            }
            b"CLUSTER" => {
                if let Some(keys) = serving::keys_in_slot(redis.data(), argv) {
                    return Some(keys);
                }
                let argv: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                let before = life.node.config_epoch();
                let reply = life.node.command(&argv, clock);
                self.record_bump(before, effects);
                return Some(reply);
            }
            b"REPLICAOF" | b"SLAVEOF" => return Some(error("ERR REPLICAOF not allowed in cluster mode.")),
            _ => {}
        }
        let asking = life.asking.remove(&connection) || name == b"RESTORE-ASKING";
        if let Err(refusal) = self.judge(redis, connection, argv, asking) {
            return Some(refusal);
        }
        if name == b"MIGRATE" {
            return self.begin_transfer(redis, (from, connection), argv, now, effects);
        }
        Some(redis.command(argv, now, effects))
    }

    // ---- outputs

    fn tell_replication(&mut self, redis: &Redis, clock: u64) {
        let (Some(life), Some(server)) = (&mut self.life, redis.server()) else {
            return;
        };
        let ms = |seconds: i64| (clock / 1_000).saturating_sub(seconds.max(0).cast_unsigned()) * 1_000;
        let link = match (server.link_silent_s(), server.link_down_s()) {
            (Some(silent), _) => ReplicationLink::Connected { last_heard: ms(silent) },
            (None, Some(down)) => ReplicationLink::Down { since: ms(down) },
            // The link has never been up.
            (None, None) => ReplicationLink::Down { since: 0 },
        };
        let told = Some((server.history().offset, link));
        if life.replication != told {
            life.replication = told;
            life.node.set_replication(server.history().offset, link, clock);
        }
    }

    fn tell_keys(&mut self, redis: &mut Redis) {
        let Some(life) = self.life.as_mut().filter(|_| redis.take_keys_changed()) else {
            return;
        };
        let keys = serving::count_keys(redis.data());
        for slot in life.keys.keys().filter(|slot| !keys.contains_key(slot)) {
            life.node.set_keys(*slot, 0);
        }
        for (slot, count) in &keys {
            life.node.set_keys(*slot, *count);
        }
        life.keys = keys;
    }

    /// Processes the node's outputs and serves commands until neither makes progress.
    pub(super) fn settle(&mut self, redis: &mut Redis, now: Time, effects: &mut Effects) {
        loop {
            let clock = redis.clock_ms(now);
            self.tell_keys(redis);
            self.tell_replication(redis, clock);
            while let Some(output) = self.life.as_mut().and_then(|life| life.node.poll()) {
                self.carry_out(output, redis, now, effects);
            }
            let before = self.life.as_ref().map_or(0, |life| life.waiting.len());
            self.serve(redis, now, effects);
            let gate = self
                .life
                .as_mut()
                .filter(|life| life.transfer.is_none())
                .map(|life| Gate {
                    node: &mut life.node,
                    paused: life.paused.is_some(),
                    allow_reads_when_down: self.config.allow_reads_when_down,
                });
            let served = gate.is_some() && redis.serve_guests(gate, now, effects);
            if !served && self.life.as_ref().map_or(0, |life| life.waiting.len()) == before {
                return;
            }
        }
    }

    fn carry_out(&mut self, output: Output, redis: &mut Redis, now: Time, effects: &mut Effects) {
        let clock = redis.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        match output {
            Output::Connect { link, ip, .. } => match node_at(&ip) {
                Some(node) => {
                    let (connection, to) = (self.numbers.next(), Address::Node(node));
                    life.links.insert(link, (connection, to));
                    life.wires.insert(connection, link);
                    send(to, connection, Body::ConnectBus, effects);
                }
                None => drop(life.node.disconnected(link, clock)),
            },
            Output::Close { link } => {
                if let Some((connection, to)) = life.links.remove(&link) {
                    life.wires.remove(&connection);
                    send(to, connection, Body::Close, effects);
                }
            }
            Output::Send { link, message } => {
                let header = &message.header;
                let claims = (header.config_epoch, &header.slots);
                if header.flags.any(NodeFlags::MASTER) && claims != (self.claimed.0, &self.claimed.1) {
                    self.claimed = (header.config_epoch, header.slots.clone());
                    let (epoch, slots) = self.claimed.clone();
                    effects.cluster.push(Fact::Claimed { epoch, slots });
                }
                if let Some((connection, to)) = life.links.get(&link) {
                    let body = Body::Bus(Box::new(message), self.news.clone());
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
                    let _ = life.node.persisted(ticket);
                }
            }
            Output::BecomeReplicaOf { ip, port, .. } => {
                redis.command(&command(&["REPLICAOF", &ip, &port.to_string()]), now, effects);
                // The node believes that the link has been down since now.
                if let Some(life) = &mut self.life {
                    life.replication = None;
                }
            }
            Output::BecomePrimary => {
                redis.command(&command(&["REPLICAOF", "NO", "ONE"]), now, effects);
            }
            Output::StateChanged { state } => {
                let (what, name) = match state {
                    ClusterState::Ok => ("ok", "serves"),
                    ClusterState::Fail => ("down", "does not serve"),
                };
                self.tell(what, || name.to_string(), effects);
            }
            Output::SlotsLost { slots } => {
                redis.drop_keys(|key| slots.contains(key_slot(key)), now, effects);
            }
            Output::DeleteAllKeys => redis.drop_keys(|_| true, now, effects),
            Output::PauseWrites { until } => life.paused = Some(until),
            Output::Published { channel, message, .. } => _ = redis.publish(&channel, &message, effects),
            Output::ResumeWrites => life.paused = None,
            Output::Trace(trace) => self.take_trace(&trace, effects),
            _ => {}
        }
    }

    fn take_trace(&mut self, trace: &Trace, effects: &mut Effects) {
        let who = |id: &NodeId| machine(id).map_or_else(|| "?".to_string(), |node| node.to_string());
        if let Some(disk) = &mut self.worst_disk
            && matches!(
                trace,
                Trace::ElectionStarted { .. } | Trace::VoteGranted { .. } | Trace::ElectionWon { .. }
            )
        {
            disk.aim_crash(3, effects);
        }
        match trace {
            Trace::Suspected { node, .. } => self.tell("pfail", || who(node), effects),
            Trace::SuspicionCleared { node } | Trace::FailureCleared { node } => {
                self.tell("well", || who(node), effects);
            }
            Trace::Failed { node, by, .. } => {
                let by = by
                    .as_ref()
                    .map_or_else(String::new, |by| alloc::format!(" says {}", who(by)));
                self.tell("fail", || who(node) + &by, effects);
            }
            Trace::ElectionScheduled { delay_ms, rank, .. } => {
                self.tell("plans", || alloc::format!("in {delay_ms}ms, rank {rank}"), effects);
            }
            Trace::ElectionStarted { epoch, .. } => {
                self.asked = *epoch;
                self.tell("asks", || alloc::format!("epoch {epoch}"), effects);
            }
            Trace::VoteGranted { to, epoch } => {
                self.voted = *epoch;
                self.tell("votes", || alloc::format!("{} in epoch {epoch}", who(to)), effects);
                let (epoch, to) = (*epoch, machine(to).unwrap_or(0));
                effects.cluster.push(Fact::Voted { epoch, to });
            }
            Trace::VoteRefused { to, reason } => {
                self.tell("refuses", || alloc::format!("{}: {}", who(to), reason.code()), effects);
            }
            Trace::ElectionWon { epoch, votes } => {
                self.won = *epoch;
                self.tell("wins", || alloc::format!("epoch {epoch} by {votes} votes"), effects);
                effects.cluster.push(Fact::Won { epoch: *epoch });
            }
            Trace::ConfigEpochChanged { epoch, .. } => {
                self.tell("epoch", || epoch.to_string(), effects);
                if self.won != *epoch {
                    effects.cluster.push(Fact::Took { epoch: *epoch });
                }
            }
            Trace::SlotsMoved { to, epoch, count } => {
                self.tell(
                    "slots",
                    || alloc::format!("{count} to {} since {epoch}", who(to)),
                    effects,
                );
            }
            Trace::UpdateSent { to, about } => {
                self.tell(
                    "corrects",
                    || alloc::format!("{} about {}", who(to), who(about)),
                    effects,
                );
            }
            Trace::ReplicaOf { node } => {
                self.ordered = false;
                self.tell("follows", || who(node), effects);
            }
            Trace::ManualFailoverStarted => {
                self.ordered = true;
                self.tell("takes over", || "as ordered".to_string(), effects);
            }
            Trace::ManualFailoverTimedOut => {
                self.ordered = false;
                self.tell("gives up", || "too late".to_string(), effects);
            }
            Trace::Migrated { to } => self.tell("migrates", || who(to), effects),
            _ => {}
        }
    }

    fn tell(&mut self, channel: &'static str, text: impl FnOnce() -> String, effects: &mut Effects) {
        *self.told.entry(channel).or_insert(0) += 1;
        let node = self.id;
        effects.see(|| What::Told {
            node,
            channel,
            text: text(),
        });
    }

    /// Appends the node's state as text, for the state hash.
    pub(super) fn describe(&self, into: &mut String) {
        let _ = match &self.life {
            None => writeln!(into, "node {} down", self.name),
            Some(life) => writeln!(
                into,
                "node {} links {} waiting {} paused {}\n{}{}",
                self.name,
                life.links.len(),
                life.waiting.len(),
                optional(life.paused),
                life.node.nodes_text(),
                life.node.info_text(),
            ),
        };
    }
}

/// Describes a difference between a restored node's table and its `nodes.conf`. Ping times and link states are ignored.
fn misread(file: &str, node: &Node) -> Option<String> {
    let text = node.nodes_text();
    let known: BTreeSet<Vec<&str>> = text.lines().map(facts_of).collect();
    let lines = file.lines().filter(|line| !line.starts_with("vars"));
    let written: BTreeSet<Vec<&str>> = lines.map(facts_of).collect();
    let (read, wrote) = (known.difference(&written).next(), written.difference(&known).next());
    let text = |line: Option<&Vec<&str>>| line.map_or_else(|| "nothing".to_string(), |words| words.join(" "));
    (read.is_some() || wrote.is_some())
        .then(|| alloc::format!("nodes.conf was read as {} but written as {}", text(read), text(wrote)))
}

fn facts_of(line: &str) -> Vec<&str> {
    // A replica's line shows its master's config epoch.
    let replica = line
        .split_ascii_whitespace()
        .nth(2)
        .is_some_and(|flags| flags.contains("slave"));
    let words = line.split_ascii_whitespace().enumerate();
    words
        .filter(|(place, _)| !([4, 5, 7].contains(place) || replica && *place == 6))
        .map(|(_, word)| word)
        .collect()
}

/// Formats a reply for the operator: strings have no quotes.
fn value_text(value: &Value) -> String {
    value.as_bytes().map_or_else(|| value.to_string(), text)
}
