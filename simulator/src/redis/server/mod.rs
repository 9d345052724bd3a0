//! A simulated `redis-server`. Replication comes from [`quorate::replication::Server`]; this module adds the rest.

mod config_set;
mod guest_commands;
mod pubsub;
mod session;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

use quorate::replication::{
    Access, Config as ServerConfig, Error as ReplicationError, History, Output, PrimaryAddress, Refusal, ReplicationId,
    Server, Stored,
};
use quorate::resp::{Bytes, Decoder, RequestDecoder, Value};

use super::data::{Data, GUEST_WRITE, Shared, is_write};
use super::payload::{self, Body};
use super::{Fact, SERVER_PORT, bulk, clock_ms, error, host, host_of, node_at, ok, run_id, send, text, write_named};
use crate::error::Error;
use crate::event::What;
use crate::network::{Address, GUESTS, Numbers};
use crate::payload::Effects;
use crate::random::Random;
use crate::time::Time;

/// An inbound connection.
#[derive(Clone, Debug)]
struct Peer {
    address: Address,
    subscribed: bool,
    /// The commands queued since `MULTI`.
    queued: Option<Vec<Vec<Bytes>>>,
    /// Present if the peer is a replica, whose requests arrive as bytes.
    requests: Option<RequestDecoder>,
    /// A command that waits for the end of a pause, and the commands after it.
    held: VecDeque<payload::Payload>,
}

impl Peer {
    /// Returns whether a command would be propagated to replicas.
    fn may_replicate(&self, argv: &[Bytes]) -> bool {
        let is = |argv: &[Bytes], word: &[u8]| argv.first().is_some_and(|name| name.eq_ignore_ascii_case(word));
        let propagates = |argv: &[Bytes]| is_write(argv) || is(argv, b"PUBLISH");
        propagates(argv) || (is(argv, b"EXEC") && self.queued.iter().flatten().any(|argv| propagates(argv)))
    }
}

/// The connection to the master.
#[derive(Clone, Copy, Debug)]
struct Link {
    attempt: u64,
    connection: u64,
    node: u64,
}

/// The state of a running server, which a crash discards.
#[derive(Clone, Debug)]
struct Process {
    server: Server,
    run_id: String,
    peers: BTreeMap<u64, Peer>,
    /// Additional state for the peers that are guests.
    guests: BTreeMap<u64, session::Session>,
    link: Option<Link>,
    /// The snapshot that is sent to replicas.
    snapshot: Shared,
    /// The bytes of an incoming snapshot received so far.
    loading: Vec<u8>,
    /// When a slow load of that snapshot ends.
    load_ends: Option<Time>,
    /// Whether the stream has applied a `MULTI` and not its `EXEC`.
    in_transaction: bool,
    saved_at: Time,
    was_master: bool,
    /// The end of the current `CLIENT PAUSE`.
    paused_until: Time,
    /// Whether any command is held back by a pause.
    has_held_commands: bool,
}

impl Process {
    fn is_paused(&self, now: Time) -> bool {
        now < self.paused_until || self.server.is_failing_over()
    }
}

/// A disk write in progress.
#[derive(Clone, Debug)]
enum DiskWrite {
    /// A snapshot for replicas.
    ForReplicas,
    /// A snapshot that survives a crash.
    Saved(Shared, Stored),
    /// The auxiliary file.
    File { ticket: u64, text: String },
}

/// A server's settings.
#[derive(Clone, Debug, Default)]
pub(crate) struct Settings {
    /// The replication settings. Each start derives a new seed from this one.
    pub(crate) replication: ServerConfig,
    /// The interval between saves of the dataset to disk; 0 disables them.
    pub(crate) save_every: Time,
    /// The node whose replication history the initial dataset belongs to.
    pub(crate) founder: u64,
    /// The initial master, if the server starts as a replica.
    pub(crate) follows: Option<u64>,
    /// The initial content of the auxiliary file, which a cluster node uses as `nodes.conf`.
    pub(crate) file: Option<String>,
    /// Broken rule: keeps old data when loading the master's snapshot.
    #[cfg(feature = "broken-rules")]
    pub(crate) keeps_data: bool,
    /// Broken rule: accepts writes without checking `min-replicas-to-write`.
    #[cfg(feature = "broken-rules")]
    pub(crate) ignores_lag: bool,
}

/// A server with its disk.
#[derive(Clone, Debug)]
pub(crate) struct Redis {
    pub(crate) id: u64,
    settings: Settings,
    process: Option<Process>,
    /// The dataset. While the server is down, the dataset that it had when it stopped.
    data: Shared,
    saved: Option<(Shared, Stored)>,
    file: Option<String>,
    /// Whether the set of keys may have changed since the last `take_keys_changed`.
    keys_changed: bool,
    /// Whether guests wrote since the last tick. This avoids recounting the keys after each of their writes.
    guests_wrote: bool,
    /// Whether a cluster node decides when guests are served.
    pub(crate) in_cluster: bool,
    /// `replicaof` in the configuration file.
    follows: Option<u64>,
    writing: VecDeque<DiskWrite>,
    starts: u64,
    /// The offset of its clock from the world's, in milliseconds.
    pub(crate) ahead_ms: i64,
    numbers: Numbers,
    /// The history last reported to the invariant checkers.
    reported: Option<History>,
    /// `key-load-delay`: how long each key of a primary's snapshot takes to load.
    key_load_delay: Time,
    /// `stream-transactions`: whether each write reaches replicas between `MULTI` and `EXEC`.
    wraps_writes: bool,
    /// The number of writes refused with `NOREPLICAS`.
    pub(crate) refused: u64,
}

impl Redis {
    /// Creates a stopped server. Its saved dataset shares a history with its master and replicas.
    pub(crate) fn new(id: u64, settings: Settings) -> Self {
        let founding = ReplicationId::parse(run_id(settings.founder, 0).as_bytes());
        let saved = founding.map(|id| (Shared::default(), Stored { id, offset: 0 }));
        Self {
            id,
            process: None,
            data: Shared::default(),
            saved,
            file: settings.file.clone(),
            keys_changed: false,
            guests_wrote: false,
            in_cluster: false,
            follows: settings.follows,
            writing: VecDeque::new(),
            starts: 0,
            // Stagger the clocks, so that they do not all reach the next second together.
            ahead_ms: Random::new(settings.replication.seed, 500 + id)
                .below(1_000)
                .cast_signed(),
            numbers: Numbers::of(Address::Node(id)),
            reported: None,
            key_load_delay: 0,
            wraps_writes: false,
            refused: 0,
            settings,
        }
    }

    pub(crate) fn server(&self) -> Option<&Server> {
        self.process.as_ref().map(|process| &process.server)
    }

    pub(crate) fn data(&self) -> &Shared {
        &self.data
    }

    pub(crate) fn clock_ms(&self, now: Time) -> u64 {
        clock_ms(now, self.ahead_ms).max(0).cast_unsigned()
    }

    /// Returns the master's node number, if this server is a replica.
    pub(crate) fn follows(&self) -> Option<u64> {
        match &self.process {
            Some(process) => process.server.primary().and_then(|primary| node_at(&primary.host)),
            None => self.follows,
        }
    }

    pub(crate) fn connections(&self) -> usize {
        self.process.as_ref().map_or(0, |process| process.peers.len())
    }

    // ---- inputs

    pub(crate) fn start(&mut self, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.starts += 1;
        let clock = self.clock_ms(now);
        let primary = self.follows.map(|node| PrimaryAddress {
            host: host(node),
            port: SERVER_PORT,
        });
        let config = self.server_config();
        let server = match &self.saved {
            Some((_, stored)) => Server::restore(config, *stored, primary, clock),
            None => Server::new(config, clock).map(|mut server| {
                if let Some(primary) = &primary {
                    server.replicate_from(&primary.host, primary.port, clock);
                }
                server
            }),
        };
        let server = server.map_err(|error| Error::CannotStart {
            node: self.id,
            reason: error.to_string(),
        })?;
        effects.see(|| What::Started { node: self.id });
        let data = self
            .saved
            .as_ref()
            .map_or_else(Shared::default, |(data, _)| data.clone());
        self.keys_changed = true;
        let before = core::mem::replace(&mut self.data, data);
        effects.redis.push(Fact::ReplicasReset);
        if self.saved.is_none() {
            effects.redis.push(Fact::DataLost);
        }
        self.reported = None;
        effects.redis.push(Fact::DataReplaced(before));
        self.process = Some(Process {
            was_master: server.is_primary(),
            server,
            run_id: run_id(self.id, self.starts),
            peers: BTreeMap::new(),
            guests: BTreeMap::new(),
            link: None,
            snapshot: Shared::default(),
            loading: Vec::new(),
            load_ends: None,
            in_transaction: false,
            saved_at: now,
            paused_until: 0,
            has_held_commands: false,
        });
        self.process_outputs(now, effects);
        Ok(())
    }

    fn server_config(&self) -> ServerConfig {
        let settings = &self.settings.replication;
        ServerConfig {
            port: SERVER_PORT,
            seed: Random::new(settings.seed, self.id << 16 | self.starts).next(),
            ..settings.clone()
        }
    }

    pub(crate) fn crash(&mut self, random: &mut Random, torn: bool, effects: &mut Effects) {
        let Some(process) = self.process.take() else {
            return;
        };
        // Each write replaces the previous snapshot or file atomically.
        let reached = random.below(self.writing.len() as u64 + 1);
        for writing in core::mem::take(&mut self.writing)
            .into_iter()
            .take(if torn { reached as usize } else { 0 })
        {
            match writing {
                DiskWrite::Saved(data, stored) => self.saved = Some((data, stored)),
                DiskWrite::File { text, .. } => self.file = Some(text),
                DiskWrite::ForReplicas => {}
            }
        }
        // The host closes the connections of the process.
        for (connection, peer) in &process.peers {
            send(peer.address, *connection, Body::Close, effects);
        }
        if let Some(link) = process.link {
            send(Address::Node(link.node), link.connection, Body::Close, effects);
        }
        effects.see(|| What::Crashed { node: self.id });
    }

    pub(crate) fn wipe(&mut self) {
        self.saved = None;
        self.file = None;
    }

    pub(crate) fn tick_after(&self, now: Time) -> Time {
        let clock = self.clock_ms(now);
        let wait = self
            .server()
            .map_or(0, |server| server.next_tick_ms().saturating_sub(clock));
        // Blocking commands time out on a tick, as with Redis's `hz`.
        let has_guests = self.process.as_ref().is_some_and(|process| !process.guests.is_empty());
        wait.clamp(1, if has_guests { 100 } else { 1_000 }) * 1_000
    }

    pub(crate) fn tick(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        process.server.tick(clock);
        effects.redis.push(Fact::Ticked);
        self.keys_changed |= core::mem::take(&mut self.guests_wrote);
        let every = self.settings.save_every;
        if every > 0 && now - process.saved_at >= every {
            process.saved_at = now;
            let stored = process.server.stored();
            let old = self.saved.as_ref();
            if old.is_none_or(|(data, old)| *old != stored || !Arc::ptr_eq(data, &self.data)) {
                self.writing.push_back(DiskWrite::Saved(self.data.clone(), stored));
                effects.writes += 1;
            }
        }
        if process.load_ends.take_if(|ends| *ends <= now).is_some() {
            self.load_snapshot(now, effects);
        }
        self.process_outputs(now, effects);
    }

    /// Completes the oldest disk write. Returns its ticket if it wrote the auxiliary file.
    pub(crate) fn durable(&mut self, now: Time, effects: &mut Effects) -> Option<u64> {
        let writing = self.writing.pop_front()?;
        effects.see(|| What::Durable { node: self.id });
        match writing {
            DiskWrite::Saved(data, stored) => self.saved = Some((data, stored)),
            DiskWrite::File { ticket, text } => {
                self.file = Some(text);
                return Some(ticket);
            }
            DiskWrite::ForReplicas => {
                let clock = self.clock_ms(now);
                if let Some(process) = &mut self.process {
                    let _ = process.server.snapshot_taken(true, clock);
                }
                self.process_outputs(now, effects);
            }
        }
        None
    }

    // ---- for the cluster node

    /// Returns the durable content of the auxiliary file.
    pub(crate) fn file(&self) -> Option<&str> {
        self.file.as_deref()
    }

    /// Replaces the auxiliary file immediately.
    pub(crate) fn replace_file(&mut self, text: String) {
        self.file = Some(text);
    }

    /// Starts a write of the auxiliary file.
    pub(crate) fn write_file(&mut self, ticket: u64, text: String, effects: &mut Effects) {
        self.writing.push_back(DiskWrite::File { ticket, text });
        effects.writes += 1;
    }

    /// Sets the master to replicate at the next start.
    pub(crate) fn follow(&mut self, node: Option<u64>) {
        self.follows = node;
    }

    /// Returns whether the connection is open and belongs to a client, not a replica.
    pub(crate) fn serves(&self, connection: u64) -> bool {
        let peer = self.process.as_ref().and_then(|process| process.peers.get(&connection));
        peer.is_some_and(|peer| peer.requests.is_none())
    }

    /// Returns whether the set of keys may have changed since the last call.
    pub(crate) fn take_keys_changed(&mut self) -> bool {
        core::mem::take(&mut self.keys_changed)
    }

    /// Deletes the matching keys, bypassing the checks on client writes, and propagates the deletion.
    pub(crate) fn drop_keys(&mut self, wanted: impl Fn(&[u8]) -> bool, now: Time, effects: &mut Effects) {
        let keys: Vec<&[u8]> = self.data.keys().filter(|key| wanted(key)).collect();
        if keys.is_empty() {
            return;
        }
        let argv: Vec<Bytes> = [&b"DEL"[..]].into_iter().chain(keys).map(Bytes::from).collect();
        let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let clock = self.clock_ms(now);
        if let Some(process) = &mut self.process {
            process.server.propagate(0, &args, clock);
        }
        let writes = self.data.writes.iter().filter(|(_, key)| wanted(key.as_bytes()));
        effects
            .redis
            .push(Fact::Dropped(writes.map(|(write, _)| *write).collect()));
        self.keys_changed |= Arc::make_mut(&mut self.data).apply(&argv);
        self.process_outputs(now, effects);
    }

    pub(crate) fn deliver(&mut self, from: Address, payload: payload::Payload, now: Time, effects: &mut Effects) {
        let (connection, kind) = (payload.connection, payload.kind());
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        let paused = process.is_paused(now) && from != GUESTS;
        if let (Body::Command(argv), Some(peer)) = (&payload.body, process.peers.get_mut(&connection))
            && (!peer.held.is_empty() || (paused && peer.may_replicate(argv)))
        {
            process.has_held_commands = true;
            return peer.held.push_back(payload);
        }
        let link = process.link.filter(|link| link.connection == connection);
        match payload.body {
            Body::Connect => {
                let peer = Peer {
                    address: from,
                    subscribed: false,
                    queued: None,
                    requests: None,
                    held: VecDeque::new(),
                };
                process.peers.insert(connection, peer);
                send(from, connection, Body::Accept, effects);
            }
            Body::Accept => match link {
                Some(link) => drop(process.server.connected(link.attempt, clock)),
                None => send(from, connection, Body::Close, effects),
            },
            Body::Close => {
                if let Some(link) = link {
                    process.link = None;
                    let _ = process.server.closed(link.attempt, clock);
                } else if process
                    .peers
                    .remove(&connection)
                    .is_some_and(|peer| peer.requests.is_some())
                {
                    let _ = process.server.replica_closed(connection, clock);
                }
            }
            Body::Stream(bytes) => match link {
                Some(link) => drop(process.server.received(link.attempt, &bytes, clock)),
                None => self.on_replica_bytes(from, connection, &bytes, now, effects),
            },
            Body::Command(argv) if from == GUESTS && process.peers.contains_key(&connection) => {
                process.guests.entry(connection).or_default().inbox.push_back(argv);
            }
            Body::Command(argv) if process.peers.contains_key(&connection) => {
                let value = self.handle_command(connection, &argv, now, effects);
                send(from, connection, Body::Reply(kind, value), effects);
            }
            Body::Command(_) => send(from, connection, Body::Close, effects),
            Body::Reply(..) | Body::Message(_) | Body::ConnectBus | Body::Bus(..) => {}
        }
        self.process_outputs(now, effects);
    }

    fn on_replica_bytes(&mut self, from: Address, connection: u64, bytes: &[u8], now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        let Some(peer) = process.peers.get_mut(&connection) else {
            send(from, connection, Body::Close, effects);
            return;
        };
        if peer.requests.is_none() {
            let _ = process.server.accept(connection, &host_of(from), clock);
        }
        let requests = peer.requests.get_or_insert_default();
        requests.feed(bytes);
        effects.redis.push(Fact::HeardFromReplica(connection));
        // A replica that loads a snapshot sends empty lines, which the decoder skips.
        if bytes.trim_ascii().is_empty() {
            let _ = process.server.request(connection, &[], clock);
        }
        loop {
            match requests.poll() {
                Ok(Some(request)) => {
                    let args: Vec<&[u8]> = request.args().collect();
                    if let Err(error) = process.server.request(connection, &args, clock) {
                        effects.redis.push(Fact::Broken(error.to_string()));
                    }
                }
                Ok(None) => return,
                Err(error) => {
                    effects.redis.push(Fact::Broken(error.to_string()));
                    return;
                }
            }
        }
    }

    // ---- commands

    /// Executes a command without a connection, as a local operator would.
    pub(crate) fn command(&mut self, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let value = self.execute(0, argv, now, effects);
        self.process_outputs(now, effects);
        value
    }

    fn handle_command(&mut self, connection: u64, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let is = |word: &str| {
            argv.first()
                .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
        };
        let Some(peer) = self
            .process
            .as_mut()
            .and_then(|process| process.peers.get_mut(&connection))
        else {
            return error("ERR no such connection");
        };
        if is("MULTI") {
            peer.queued = Some(Vec::new());
            return ok();
        }
        if is("EXEC") {
            let Some(queued) = peer.queued.take() else {
                return error("ERR EXEC without MULTI");
            };
            let values: Vec<Value> = queued
                .iter()
                .map(|argv| self.execute(connection, argv, now, effects))
                .collect();
            return Value::Array(values.into());
        }
        if let Some(queued) = &mut peer.queued {
            queued.push(argv.to_vec());
            return Value::SimpleString("QUEUED".into());
        }
        self.execute(connection, argv, now, effects)
    }

    fn execute(&mut self, connection: u64, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let clock = self.clock_ms(now);
        if self.process.as_ref().is_some_and(|process| process.load_ends.is_some()) && !runs_while_loading(argv) {
            return error("LOADING Redis is loading the dataset in memory");
        }
        if let [name, channel, message] = argv
            && name.eq_ignore_ascii_case(b"PUBLISH")
        {
            // A replica does not propagate a `PUBLISH`; it only delivers it to its own subscribers.
            if let Some(process) = self.process.as_mut().filter(|process| process.server.is_primary()) {
                process.server.propagate(0, &[name, channel, message], clock);
            }
            return Value::Integer(self.publish(channel, message, effects));
        }
        if let ([name, ..], Some(process)) = (argv, &self.process)
            && name.eq_ignore_ascii_case(b"PING")
        {
            return match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => Value::SimpleString("PONG".into()),
            };
        }
        let words: Vec<String> = argv.iter().map(|word| text(word)).collect();
        let name = words.first().map(|name| name.to_ascii_uppercase()).unwrap_or_default();
        let rest: Vec<&str> = words.iter().skip(1).map(String::as_str).collect();
        if is_write(argv) {
            return self.write(argv, now, effects);
        }
        let Some(process) = &mut self.process else {
            return error("ERR down");
        };
        match (name.as_str(), rest.as_slice()) {
            ("INFO", _) => bulk(&self.info()),
            ("ROLE", _) => self.role(),
            ("GET", [key]) => match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => bulk(self.data.get(key)),
            },
            ("MGET", keys) => match process.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => Value::Array(keys.iter().map(|key| bulk(self.data.get(key))).collect()),
            },
            ("SUBSCRIBE", [channel]) => {
                if let Some(peer) = process.peers.get_mut(&connection) {
                    peer.subscribed = true;
                }
                Value::Array(Vec::from([bulk("subscribe"), bulk(channel), Value::Integer(1)]).into())
            }
            ("FAILOVER", _) => {
                let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                let begun = process.server.failover(&args, clock);
                begun.map_or_else(|refused| error(&format!("ERR {refused}")), |()| ok())
            }
            ("SLAVEOF" | "REPLICAOF", _) if process.server.is_failing_over() => {
                error("ERR REPLICAOF not allowed while failing over.")
            }
            ("SLAVEOF" | "REPLICAOF", [host, port]) => {
                let changed = if host.eq_ignore_ascii_case("no") && port.eq_ignore_ascii_case("one") {
                    process.server.promote(clock)
                } else {
                    match port.parse() {
                        Ok(port) => process.server.replicate_from(host, port, clock),
                        Err(_) => return error("ERR Invalid master port"),
                    }
                };
                if changed {
                    effects.redis.push(Fact::ReplicasReset);
                }
                ok()
            }
            ("CONFIG", [subcommand, options @ ..]) if subcommand.eq_ignore_ascii_case("set") => {
                self.set(options, clock)
            }
            ("CONFIG", [subcommand]) if subcommand.eq_ignore_ascii_case("rewrite") => {
                self.follows = self.follows();
                ok()
            }
            ("CLIENT", [subcommand, kind, class, ..])
                if subcommand.eq_ignore_ascii_case("kill") && kind.eq_ignore_ascii_case("type") =>
            {
                let subscribers = class.eq_ignore_ascii_case("pubsub");
                Value::Integer(self.kill(connection, subscribers, effects))
            }
            ("CLIENT", [subcommand, span, ..]) if subcommand.eq_ignore_ascii_case("pause") => match span.parse::<u32>()
            {
                Ok(span_ms) => {
                    process.paused_until = process.paused_until.max(now + Time::from(span_ms) * 1_000);
                    ok()
                }
                Err(_) => error("ERR timeout is not an integer or out of range"),
            },
            ("CLIENT", [subcommand]) if subcommand.eq_ignore_ascii_case("unpause") => {
                process.paused_until = 0;
                ok()
            }
            ("CLIENT", _) => ok(),
            ("SCRIPT", _) => error("NOTBUSY No scripts in execution right now."),
            _ => error(&format!("ERR unknown command '{name}'")),
        }
    }

    /// Executes a write of a simulated client.
    fn write(&mut self, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return error("ERR down");
        };
        let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let is_wrapped = self.wraps_writes && process.server.check(Access::Write).is_ok();
        if is_wrapped {
            process.server.propagate(0, &[b"MULTI"], clock);
        }
        let mut written = process.server.write(0, &args, clock);
        if is_wrapped {
            written = written.and(Ok(process.server.propagate(0, &[b"EXEC"], clock)));
        }
        #[cfg(feature = "broken-rules")]
        if written == Err(ReplicationError::Refused(Refusal::NoReplicas)) && self.settings.ignores_lag {
            written = Ok(process.server.propagate(0, &args, clock));
        }
        match written {
            Ok(offset) => {
                let id = process.server.history().id;
                self.keys_changed |= Arc::make_mut(&mut self.data).apply(argv);
                // A master without a backlog does not advance its offset, so the ledger cannot track its writes.
                let counted = process.server.backlog().is_some();
                let names = argv
                    .get(3)
                    .filter(|_| counted)
                    .map_or_else(String::new, |names| text(names));
                for write in names.split(',').filter_map(write_named) {
                    effects.redis.push(Fact::Executed { write, id, offset });
                }
                ok()
            }
            Err(ReplicationError::Refused(refusal)) => {
                self.refused += u64::from(refusal == Refusal::NoReplicas);
                error(refusal.reply())
            }
            Err(other) => error(&format!("ERR {other}")),
        }
    }

    fn info(&self) -> String {
        let Some(process) = &self.process else {
            return String::new();
        };
        format!(
            "# Server\r\nredis_version:7.0.15\r\nrun_id:{}\r\ntcp_port:{SERVER_PORT}\r\n# Replication\r\n{}",
            process.run_id,
            process.server.info()
        )
    }

    fn role(&self) -> Value {
        let mut decoder = Decoder::default();
        if let Some(process) = &self.process {
            decoder.feed(&process.server.role().encode());
        }
        match decoder.poll() {
            Ok(Some(view)) => view.to_value(),
            _ => error("ERR no role"),
        }
    }

    /// Executes `CLIENT KILL TYPE`, which spares the caller. Replicas are a separate type.
    fn kill(&mut self, connection: u64, subscribers: bool, effects: &mut Effects) -> i64 {
        let Some(process) = &mut self.process else {
            return 0;
        };
        let mut killed = 0;
        process.peers.retain(|other, peer| {
            if *other == connection || peer.requests.is_some() || peer.subscribed != subscribers {
                return true;
            }
            killed += 1;
            send(peer.address, *other, Body::Close, effects);
            false
        });
        killed
    }

    /// Delivers a message to subscribers and returns their number. Subscribers other than guests are sentinels, which
    /// use only the hello channel.
    pub(crate) fn publish(&self, channel: &[u8], message: &[u8], effects: &mut Effects) -> i64 {
        let Some(process) = &self.process else {
            return 0;
        };
        let guests = process.guests.iter();
        let mut receivers = guests
            .map(|(connection, guest)| guest.deliver_message(*connection, channel, message, effects))
            .sum();
        if channel != b"__sentinel__:hello" {
            return receivers;
        }
        let parts = [b"message", channel, message].map(|part| Value::BulkString(part.into()));
        let message = Arc::new(Value::Array(Vec::from(parts).into()));
        for (connection, peer) in process.peers.iter().filter(|(_, peer)| peer.subscribed) {
            send(peer.address, *connection, Body::Message(message.clone()), effects);
            receivers += 1;
        }
        receivers
    }

    // ---- outputs

    fn process_outputs(&mut self, now: Time, effects: &mut Effects) {
        self.replicate(now, effects);
        self.release(now, effects);
        if !self.in_cluster {
            self.serve_guests(None, now, effects);
        }
    }

    /// Processes the outputs of replication, and reports the resulting history.
    fn replicate(&mut self, now: Time, effects: &mut Effects) {
        while let Some(output) = self.process.as_mut().and_then(|process| process.server.poll()) {
            self.handle_output(output, now, effects);
        }
        if self.process.as_ref().is_some_and(|process| process.in_transaction) {
            let text = format!("the offset of node {} is inside a transaction", self.id);
            effects.redis.push(Fact::Broken(text));
        }
        self.emit_role(effects);
        let history = self.server().map(|server| *server.history());
        if history != self.reported {
            self.reported = history;
            effects.redis.extend(history.map(Fact::Position));
        }
    }

    /// Delivers the commands that were held back, once the pause has ended.
    fn release(&mut self, now: Time, effects: &mut Effects) {
        let Some(process) = self
            .process
            .as_mut()
            .filter(|process| process.has_held_commands && !process.is_paused(now))
        else {
            return;
        };
        process.has_held_commands = false;
        let held = process
            .peers
            .values_mut()
            .map(|peer| (peer.address, core::mem::take(&mut peer.held)));
        for (from, payloads) in held.collect::<Vec<_>>() {
            for payload in payloads {
                self.deliver(from, payload, now, effects);
            }
        }
    }

    fn emit_role(&mut self, effects: &mut Effects) {
        let Some(process) = &mut self.process else {
            return;
        };
        let master = process.server.is_primary();
        if master != process.was_master || self.reported.is_none() {
            process.was_master = master;
            let node = self.id;
            effects.see(|| What::Role {
                node,
                role: role_name(master),
                term: 0,
                lead: 0,
            });
        }
    }

    fn handle_output(&mut self, output: Output, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        match output {
            Output::Send { replica, bytes } => {
                if let Some(peer) = process.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
            }
            Output::Close { replica } => {
                if let Some(peer) = process.peers.remove(&replica) {
                    send(peer.address, replica, Body::Close, effects);
                }
            }
            Output::TakeSnapshot { .. } => {
                process.snapshot = self.data.clone();
                self.writing.push_back(DiskWrite::ForReplicas);
                effects.writes += 1;
            }
            Output::SendSnapshot { replica, framing } => {
                let data = process.snapshot.encode();
                let bytes = [&framing.head(data.len() as u64)[..], &data, framing.tail()].concat();
                if let Some(peer) = process.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
                let _ = process.server.snapshot_sent(replica, true, clock);
                // A replica that goes online counts as heard from (`replicaPutOnline`).
                effects.redis.push(Fact::HeardFromReplica(replica));
            }
            Output::Connect { attempt, host, .. } => match node_at(&host) {
                Some(node) => {
                    let connection = self.numbers.next();
                    process.link = Some(Link {
                        attempt,
                        connection,
                        node,
                    });
                    send(Address::Node(node), connection, Body::Connect, effects);
                }
                None => drop(process.server.closed(attempt, clock)),
            },
            Output::Disconnect { attempt } => {
                if let Some(link) = process.link.take_if(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Close, effects);
                }
            }
            Output::SendToPrimary { attempt, bytes } => {
                if let Some(link) = process.link.filter(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Stream(bytes), effects);
                }
            }
            Output::SnapshotBegins { .. } | Output::SnapshotAborted => {
                process.loading.clear();
                process.load_ends = None;
            }
            Output::SnapshotBytes(bytes) => process.loading.extend(bytes),
            Output::LoadSnapshot if self.key_load_delay > 0 => {
                let keys = Data::decode(&process.loading).keys().count() as u64;
                process.load_ends = Some(now.saturating_add(self.key_load_delay.saturating_mul(keys)));
            }
            Output::LoadSnapshot => self.load_snapshot(now, effects),
            Output::Apply { args, .. } => {
                let is = |word: &str| {
                    args.first()
                        .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
                };
                process.in_transaction = is("MULTI") || (process.in_transaction && !is("EXEC"));
                if let [_, channel, message] = &args[..]
                    && is("PUBLISH")
                {
                    self.publish(channel, message, effects);
                } else if args.first().is_some_and(|name| name[..] == *GUEST_WRITE) {
                    self.guests_wrote = true;
                    Arc::make_mut(&mut self.data).replay(&args[1..]);
                } else if ["SET", "APPEND", "DEL", "RESTORE-ASKING"].into_iter().any(is) {
                    self.keys_changed |= Arc::make_mut(&mut self.data).apply(&args);
                }
            }
            Output::HistoryChanged { history, cause } => effects.redis.push(Fact::HistoryChanged(history, cause)),
            _ => {}
        }
    }

    /// Replaces the dataset with the received snapshot.
    fn load_snapshot(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(process) = &mut self.process else {
            return;
        };
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut data = Data::decode(&core::mem::take(&mut process.loading));
        #[cfg(feature = "broken-rules")]
        if self.settings.keeps_data {
            data.writes.extend(self.data.writes.clone());
        }
        self.keys_changed = true;
        let before = core::mem::replace(&mut self.data, Arc::new(data));
        effects.redis.push(Fact::DataReplaced(before));
        let _ = process.server.snapshot_loaded(true, clock);
        if self.saved.is_some() {
            // The received snapshot becomes the file that the next start loads.
            self.saved = Some((self.data.clone(), process.server.stored()));
        }
    }

    /// Appends the server's state as text, for the state hash.
    pub(crate) fn describe(&self, into: &mut String) {
        let _ = match &self.process {
            None => writeln!(into, "server {} down", self.id),
            Some(process) => writeln!(
                into,
                "server {} {} {} {} link {} good {} replicas {} peers {}",
                self.id,
                role_name(process.server.is_primary()),
                process.server.history().id,
                process.server.history().offset,
                process.server.link_state().as_str(),
                process.server.good_replicas(),
                process.server.replicas().count(),
                process.peers.len(),
            ),
        };
        let _ = writeln!(
            into,
            "follows {} ahead {} writing {} refused {} data {:016x}",
            crate::hash::optional(self.follows()),
            self.ahead_ms,
            self.writing.len(),
            self.refused,
            crate::hash::hash(&self.data.encode())
        );
    }
}

/// Returns whether Redis runs a command while it loads a snapshot.
fn runs_while_loading(argv: &[Bytes]) -> bool {
    let allowed = ["INFO", "ROLE", "CONFIG", "CLIENT", "PUBLISH", "SUBSCRIBE"];
    let is_name = |word: &&str| {
        argv.first()
            .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
    };
    allowed.iter().any(is_name)
}

/// Returns the role's name as in the `ROLE` reply.
pub(crate) fn role_name(master: bool) -> &'static str {
    if master { "master" } else { "slave" }
}
