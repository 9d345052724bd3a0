//! A simulated `redis-server`. Replication comes from [`quorate::replication::Server`]; this module adds the rest.

mod config_set;
mod greeting;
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
        let spreads = |argv: &[Bytes]| is_write(argv) || is(argv, b"PUBLISH");
        spreads(argv) || (is(argv, b"EXEC") && self.queued.iter().flatten().any(|argv| spreads(argv)))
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
struct Life {
    server: Server,
    run_id: String,
    peers: BTreeMap<u64, Peer>,
    /// Additional state for the peers that are guests.
    guests: BTreeMap<u64, session::Session>,
    link: Option<Link>,
    /// The snapshot that is sent to replicas.
    frozen: Shared,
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
    holds: bool,
}

impl Life {
    fn is_paused(&self, now: Time) -> bool {
        now < self.paused_until || self.server.is_failing_over()
    }
}

/// A disk write in progress.
#[derive(Clone, Debug)]
enum Writing {
    /// A snapshot for replicas.
    Frozen,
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
    life: Option<Life>,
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
    writing: VecDeque<Writing>,
    lives: u64,
    /// The offset of its clock from the world's, in milliseconds.
    pub(crate) ahead_ms: i64,
    numbers: Numbers,
    /// The history last reported to the invariant checkers.
    told: Option<History>,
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
            life: None,
            data: Shared::default(),
            saved,
            file: settings.file.clone(),
            keys_changed: false,
            guests_wrote: false,
            in_cluster: false,
            follows: settings.follows,
            writing: VecDeque::new(),
            lives: 0,
            // Stagger the clocks, so that they do not all reach the next second together.
            ahead_ms: Random::new(settings.replication.seed, 500 + id)
                .below(1_000)
                .cast_signed(),
            numbers: Numbers::of(Address::Node(id)),
            told: None,
            key_load_delay: 0,
            wraps_writes: false,
            refused: 0,
            settings,
        }
    }

    pub(crate) fn server(&self) -> Option<&Server> {
        self.life.as_ref().map(|life| &life.server)
    }

    pub(crate) fn data(&self) -> &Shared {
        &self.data
    }

    pub(crate) fn clock_ms(&self, now: Time) -> u64 {
        clock_ms(now, self.ahead_ms).max(0).cast_unsigned()
    }

    /// Returns the master's node number, if this server is a replica.
    pub(crate) fn follows(&self) -> Option<u64> {
        match &self.life {
            Some(life) => life.server.primary().and_then(|primary| node_at(&primary.host)),
            None => self.follows,
        }
    }

    pub(crate) fn connections(&self) -> usize {
        self.life.as_ref().map_or(0, |life| life.peers.len())
    }

    // ---- inputs

    pub(crate) fn start(&mut self, now: Time, effects: &mut Effects) -> Result<(), Error> {
        self.lives += 1;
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
        effects.redis.push(Fact::Forgot);
        if self.saved.is_none() {
            effects.redis.push(Fact::Gone);
        }
        self.told = None;
        effects.redis.push(Fact::Replaced(before));
        self.life = Some(Life {
            was_master: server.is_primary(),
            server,
            run_id: run_id(self.id, self.lives),
            peers: BTreeMap::new(),
            guests: BTreeMap::new(),
            link: None,
            frozen: Shared::default(),
            loading: Vec::new(),
            load_ends: None,
            in_transaction: false,
            saved_at: now,
            paused_until: 0,
            holds: false,
        });
        self.settle(now, effects);
        Ok(())
    }

    fn server_config(&self) -> ServerConfig {
        let settings = &self.settings.replication;
        ServerConfig {
            port: SERVER_PORT,
            seed: Random::new(settings.seed, self.id << 16 | self.lives).next(),
            ..settings.clone()
        }
    }

    pub(crate) fn crash(&mut self, random: &mut Random, torn: bool, effects: &mut Effects) {
        let Some(life) = self.life.take() else {
            return;
        };
        // Each write replaces the previous snapshot or file atomically.
        let reached = random.below(self.writing.len() as u64 + 1);
        for writing in core::mem::take(&mut self.writing)
            .into_iter()
            .take(if torn { reached as usize } else { 0 })
        {
            match writing {
                Writing::Saved(data, stored) => self.saved = Some((data, stored)),
                Writing::File { text, .. } => self.file = Some(text),
                Writing::Frozen => {}
            }
        }
        // The host closes the connections of the process.
        for (connection, peer) in &life.peers {
            send(peer.address, *connection, Body::Close, effects);
        }
        if let Some(link) = life.link {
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
        let has_guests = self.life.as_ref().is_some_and(|life| !life.guests.is_empty());
        wait.clamp(1, if has_guests { 100 } else { 1_000 }) * 1_000
    }

    pub(crate) fn tick(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        life.server.tick(clock);
        effects.redis.push(Fact::Ticked);
        self.keys_changed |= core::mem::take(&mut self.guests_wrote);
        let every = self.settings.save_every;
        if every > 0 && now - life.saved_at >= every {
            life.saved_at = now;
            let stored = life.server.stored();
            let old = self.saved.as_ref();
            if old.is_none_or(|(data, old)| *old != stored || !Arc::ptr_eq(data, &self.data)) {
                self.writing.push_back(Writing::Saved(self.data.clone(), stored));
                effects.writes += 1;
            }
        }
        if life.load_ends.take_if(|ends| *ends <= now).is_some() {
            self.load_snapshot(now, effects);
        }
        self.settle(now, effects);
    }

    /// Completes the oldest disk write. Returns its ticket if it wrote the auxiliary file.
    pub(crate) fn durable(&mut self, now: Time, effects: &mut Effects) -> Option<u64> {
        let writing = self.writing.pop_front()?;
        effects.see(|| What::Durable { node: self.id });
        match writing {
            Writing::Saved(data, stored) => self.saved = Some((data, stored)),
            Writing::File { ticket, text } => {
                self.file = Some(text);
                return Some(ticket);
            }
            Writing::Frozen => {
                let clock = self.clock_ms(now);
                if let Some(life) = &mut self.life {
                    let _ = life.server.snapshot_taken(true, clock);
                }
                self.settle(now, effects);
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
        self.writing.push_back(Writing::File { ticket, text });
        effects.writes += 1;
    }

    /// Sets the master to replicate at the next start.
    pub(crate) fn follow(&mut self, node: Option<u64>) {
        self.follows = node;
    }

    /// Returns whether the connection is open and belongs to a client, not a replica.
    pub(crate) fn serves(&self, connection: u64) -> bool {
        let peer = self.life.as_ref().and_then(|life| life.peers.get(&connection));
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
        if let Some(life) = &mut self.life {
            life.server.propagate(0, &args, clock);
        }
        let writes = self.data.writes.iter().filter(|(_, key)| wanted(key.as_bytes()));
        effects
            .redis
            .push(Fact::Dropped(writes.map(|(write, _)| *write).collect()));
        self.keys_changed |= Arc::make_mut(&mut self.data).apply(&argv);
        self.settle(now, effects);
    }

    pub(crate) fn deliver(&mut self, from: Address, payload: payload::Payload, now: Time, effects: &mut Effects) {
        let (connection, kind) = (payload.connection, payload.kind());
        let clock = self.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        let paused = life.is_paused(now) && from != GUESTS;
        if let (Body::Command(argv), Some(peer)) = (&payload.body, life.peers.get_mut(&connection))
            && (!peer.held.is_empty() || (paused && peer.may_replicate(argv)))
        {
            life.holds = true;
            return peer.held.push_back(payload);
        }
        let link = life.link.filter(|link| link.connection == connection);
        match payload.body {
            Body::Connect => {
                let peer = Peer {
                    address: from,
                    subscribed: false,
                    queued: None,
                    requests: None,
                    held: VecDeque::new(),
                };
                life.peers.insert(connection, peer);
                send(from, connection, Body::Accept, effects);
            }
            Body::Accept => match link {
                Some(link) => drop(life.server.connected(link.attempt, clock)),
                None => send(from, connection, Body::Close, effects),
            },
            Body::Close => {
                if let Some(link) = link {
                    life.link = None;
                    let _ = life.server.closed(link.attempt, clock);
                } else if life
                    .peers
                    .remove(&connection)
                    .is_some_and(|peer| peer.requests.is_some())
                {
                    let _ = life.server.replica_closed(connection, clock);
                }
            }
            Body::Stream(bytes) => match link {
                Some(link) => drop(life.server.received(link.attempt, &bytes, clock)),
                None => self.replica_says(from, connection, &bytes, now, effects),
            },
            Body::Command(argv) if from == GUESTS && life.peers.contains_key(&connection) => {
                life.guests.entry(connection).or_default().inbox.push_back(argv);
            }
            Body::Command(argv) if life.peers.contains_key(&connection) => {
                let value = self.answer(connection, &argv, now, effects);
                send(from, connection, Body::Reply(kind, value), effects);
            }
            Body::Command(_) => send(from, connection, Body::Close, effects),
            Body::Reply(..) | Body::Message(_) | Body::ConnectBus | Body::Bus(..) => {}
        }
        self.settle(now, effects);
    }

    fn replica_says(&mut self, from: Address, connection: u64, bytes: &[u8], now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        let Some(peer) = life.peers.get_mut(&connection) else {
            send(from, connection, Body::Close, effects);
            return;
        };
        if peer.requests.is_none() {
            let _ = life.server.accept(connection, &host_of(from), clock);
        }
        let requests = peer.requests.get_or_insert_default();
        requests.feed(bytes);
        effects.redis.push(Fact::Heard(connection));
        // A replica that loads a snapshot sends empty lines, which the decoder skips.
        if bytes.trim_ascii().is_empty() {
            let _ = life.server.request(connection, &[], clock);
        }
        loop {
            match requests.poll() {
                Ok(Some(request)) => {
                    let args: Vec<&[u8]> = request.args().collect();
                    if let Err(error) = life.server.request(connection, &args, clock) {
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
        self.settle(now, effects);
        value
    }

    fn answer(&mut self, connection: u64, argv: &[Bytes], now: Time, effects: &mut Effects) -> Value {
        let is = |word: &str| {
            argv.first()
                .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
        };
        let Some(peer) = self.life.as_mut().and_then(|life| life.peers.get_mut(&connection)) else {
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
        if self.life.as_ref().is_some_and(|life| life.load_ends.is_some()) && !runs_while_loading(argv) {
            return error("LOADING Redis is loading the dataset in memory");
        }
        if let [name, channel, message] = argv
            && name.eq_ignore_ascii_case(b"PUBLISH")
        {
            // A replica does not propagate a `PUBLISH`; it only delivers it to its own subscribers.
            if let Some(life) = self.life.as_mut().filter(|life| life.server.is_primary()) {
                life.server.propagate(0, &[name, channel, message], clock);
            }
            return Value::Integer(self.publish(channel, message, effects));
        }
        if let ([name, ..], Some(life)) = (argv, &self.life)
            && name.eq_ignore_ascii_case(b"PING")
        {
            return match life.server.check(Access::Read) {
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
        let Some(life) = &mut self.life else {
            return error("ERR down");
        };
        match (name.as_str(), rest.as_slice()) {
            ("INFO", _) => bulk(&self.info()),
            ("ROLE", _) => self.role(),
            ("GET", [key]) => match life.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => bulk(self.data.get(key)),
            },
            ("MGET", keys) => match life.server.check(Access::Read) {
                Err(refusal) => error(refusal.reply()),
                Ok(()) => Value::Array(keys.iter().map(|key| bulk(self.data.get(key))).collect()),
            },
            ("SUBSCRIBE", [channel]) => {
                if let Some(peer) = life.peers.get_mut(&connection) {
                    peer.subscribed = true;
                }
                Value::Array(Vec::from([bulk("subscribe"), bulk(channel), Value::Integer(1)]).into())
            }
            ("FAILOVER", _) => {
                let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
                let begun = life.server.failover(&args, clock);
                begun.map_or_else(|refused| error(&format!("ERR {refused}")), |()| ok())
            }
            ("SLAVEOF" | "REPLICAOF", _) if life.server.is_failing_over() => {
                error("ERR REPLICAOF not allowed while failing over.")
            }
            ("SLAVEOF" | "REPLICAOF", [host, port]) => {
                let changed = if host.eq_ignore_ascii_case("no") && port.eq_ignore_ascii_case("one") {
                    life.server.promote(clock)
                } else {
                    match port.parse() {
                        Ok(port) => life.server.replicate_from(host, port, clock),
                        Err(_) => return error("ERR Invalid master port"),
                    }
                };
                if changed {
                    effects.redis.push(Fact::Forgot);
                }
                ok()
            }
            ("CONFIG", [what, options @ ..]) if what.eq_ignore_ascii_case("set") => self.set(options, clock),
            ("CONFIG", [what]) if what.eq_ignore_ascii_case("rewrite") => {
                self.follows = self.follows();
                ok()
            }
            ("CLIENT", [what, kind, class, ..])
                if what.eq_ignore_ascii_case("kill") && kind.eq_ignore_ascii_case("type") =>
            {
                let subscribers = class.eq_ignore_ascii_case("pubsub");
                Value::Integer(self.kill(connection, subscribers, effects))
            }
            ("CLIENT", [what, span, ..]) if what.eq_ignore_ascii_case("pause") => match span.parse::<u32>() {
                Ok(span_ms) => {
                    life.paused_until = life.paused_until.max(now + Time::from(span_ms) * 1_000);
                    ok()
                }
                Err(_) => error("ERR timeout is not an integer or out of range"),
            },
            ("CLIENT", [what]) if what.eq_ignore_ascii_case("unpause") => {
                life.paused_until = 0;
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
        let Some(life) = &mut self.life else {
            return error("ERR down");
        };
        let args: Vec<&[u8]> = argv.iter().map(|word| &word[..]).collect();
        let is_wrapped = self.wraps_writes && life.server.check(Access::Write).is_ok();
        if is_wrapped {
            life.server.propagate(0, &[b"MULTI"], clock);
        }
        let mut written = life.server.write(0, &args, clock);
        if is_wrapped {
            written = written.and(Ok(life.server.propagate(0, &[b"EXEC"], clock)));
        }
        #[cfg(feature = "broken-rules")]
        if written == Err(ReplicationError::Refused(Refusal::NoReplicas)) && self.settings.ignores_lag {
            written = Ok(life.server.propagate(0, &args, clock));
        }
        match written {
            Ok(offset) => {
                let id = life.server.history().id;
                self.keys_changed |= Arc::make_mut(&mut self.data).apply(argv);
                // A master without a backlog does not advance its offset, so the ledger cannot track its writes.
                let counted = life.server.backlog().is_some();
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
        let Some(life) = &self.life else {
            return String::new();
        };
        format!(
            "# Server\r\nredis_version:7.0.15\r\nrun_id:{}\r\ntcp_port:{SERVER_PORT}\r\n# Replication\r\n{}",
            life.run_id,
            life.server.info()
        )
    }

    fn role(&self) -> Value {
        let mut decoder = Decoder::default();
        if let Some(life) = &self.life {
            decoder.feed(&life.server.role().encode());
        }
        match decoder.poll() {
            Ok(Some(view)) => view.to_value(),
            _ => error("ERR no role"),
        }
    }

    /// Executes `CLIENT KILL TYPE`, which spares the caller. Replicas are a separate type.
    fn kill(&mut self, connection: u64, subscribers: bool, effects: &mut Effects) -> i64 {
        let Some(life) = &mut self.life else {
            return 0;
        };
        let mut killed = 0;
        life.peers.retain(|other, peer| {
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
        let Some(life) = &self.life else {
            return 0;
        };
        let guests = life.guests.iter();
        let mut told = guests
            .map(|(connection, guest)| guest.hear(*connection, channel, message, effects))
            .sum();
        if channel != b"__sentinel__:hello" {
            return told;
        }
        let parts = [b"message", channel, message].map(|part| Value::BulkString(part.into()));
        let message = Arc::new(Value::Array(Vec::from(parts).into()));
        for (connection, peer) in life.peers.iter().filter(|(_, peer)| peer.subscribed) {
            send(peer.address, *connection, Body::Message(message.clone()), effects);
            told += 1;
        }
        told
    }

    // ---- outputs

    fn settle(&mut self, now: Time, effects: &mut Effects) {
        self.replicate(now, effects);
        self.release(now, effects);
        if !self.in_cluster {
            self.serve_guests(None, now, effects);
        }
    }

    /// Processes the outputs of replication, and reports the resulting history.
    fn replicate(&mut self, now: Time, effects: &mut Effects) {
        while let Some(output) = self.life.as_mut().and_then(|life| life.server.poll()) {
            self.carry_out(output, now, effects);
        }
        if self.life.as_ref().is_some_and(|life| life.in_transaction) {
            let text = format!("the offset of node {} is inside a transaction", self.id);
            effects.redis.push(Fact::Broken(text));
        }
        self.see_role(effects);
        let history = self.server().map(|server| *server.history());
        if history != self.told {
            self.told = history;
            effects.redis.extend(history.map(Fact::At));
        }
    }

    /// Delivers the commands that were held back, once the pause has ended.
    fn release(&mut self, now: Time, effects: &mut Effects) {
        let Some(life) = self.life.as_mut().filter(|life| life.holds && !life.is_paused(now)) else {
            return;
        };
        life.holds = false;
        let held = life
            .peers
            .values_mut()
            .map(|peer| (peer.address, core::mem::take(&mut peer.held)));
        for (from, payloads) in held.collect::<Vec<_>>() {
            for payload in payloads {
                self.deliver(from, payload, now, effects);
            }
        }
    }

    fn see_role(&mut self, effects: &mut Effects) {
        let Some(life) = &mut self.life else {
            return;
        };
        let master = life.server.is_primary();
        if master != life.was_master || self.told.is_none() {
            life.was_master = master;
            let node = self.id;
            effects.see(|| What::Role {
                node,
                role: role_name(master),
                term: 0,
                lead: 0,
            });
        }
    }

    fn carry_out(&mut self, output: Output, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        match output {
            Output::Send { replica, bytes } => {
                if let Some(peer) = life.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
            }
            Output::Close { replica } => {
                if let Some(peer) = life.peers.remove(&replica) {
                    send(peer.address, replica, Body::Close, effects);
                }
            }
            Output::TakeSnapshot { .. } => {
                life.frozen = self.data.clone();
                self.writing.push_back(Writing::Frozen);
                effects.writes += 1;
            }
            Output::SendSnapshot { replica, framing } => {
                let data = life.frozen.encode();
                let bytes = [&framing.head(data.len() as u64)[..], &data, framing.tail()].concat();
                if let Some(peer) = life.peers.get(&replica) {
                    send(peer.address, replica, Body::Stream(bytes), effects);
                }
                let _ = life.server.snapshot_sent(replica, true, clock);
                // A replica that goes online counts as heard from (`replicaPutOnline`).
                effects.redis.push(Fact::Heard(replica));
            }
            Output::Connect { attempt, host, .. } => match node_at(&host) {
                Some(node) => {
                    let connection = self.numbers.next();
                    life.link = Some(Link {
                        attempt,
                        connection,
                        node,
                    });
                    send(Address::Node(node), connection, Body::Connect, effects);
                }
                None => drop(life.server.closed(attempt, clock)),
            },
            Output::Disconnect { attempt } => {
                if let Some(link) = life.link.take_if(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Close, effects);
                }
            }
            Output::SendToPrimary { attempt, bytes } => {
                if let Some(link) = life.link.filter(|link| link.attempt == attempt) {
                    send(Address::Node(link.node), link.connection, Body::Stream(bytes), effects);
                }
            }
            Output::SnapshotBegins { .. } | Output::SnapshotAborted => {
                life.loading.clear();
                life.load_ends = None;
            }
            Output::SnapshotBytes(bytes) => life.loading.extend(bytes),
            Output::LoadSnapshot if self.key_load_delay > 0 => {
                let keys = Data::decode(&life.loading).keys().count() as u64;
                life.load_ends = Some(now.saturating_add(self.key_load_delay.saturating_mul(keys)));
            }
            Output::LoadSnapshot => self.load_snapshot(now, effects),
            Output::Apply { args, .. } => {
                let is = |word: &str| {
                    args.first()
                        .is_some_and(|name| name.eq_ignore_ascii_case(word.as_bytes()))
                };
                life.in_transaction = is("MULTI") || (life.in_transaction && !is("EXEC"));
                if let [_, channel, message] = &args[..]
                    && is("PUBLISH")
                {
                    self.publish(channel, message, effects);
                } else if args.first().is_some_and(|name| name[..] == *GUEST_WRITE) {
                    self.guests_wrote = true;
                    Arc::make_mut(&mut self.data).repeat(&args[1..]);
                } else if ["SET", "APPEND", "DEL", "RESTORE-ASKING"].into_iter().any(is) {
                    self.keys_changed |= Arc::make_mut(&mut self.data).apply(&args);
                }
            }
            Output::HistoryChanged { history, cause } => effects.redis.push(Fact::Changed(history, cause)),
            _ => {}
        }
    }

    /// Replaces the dataset with the received snapshot.
    fn load_snapshot(&mut self, now: Time, effects: &mut Effects) {
        let clock = self.clock_ms(now);
        let Some(life) = &mut self.life else {
            return;
        };
        #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
        let mut data = Data::decode(&core::mem::take(&mut life.loading));
        #[cfg(feature = "broken-rules")]
        if self.settings.keeps_data {
            data.writes.extend(self.data.writes.clone());
        }
        self.keys_changed = true;
        let before = core::mem::replace(&mut self.data, Arc::new(data));
        effects.redis.push(Fact::Replaced(before));
        let _ = life.server.snapshot_loaded(true, clock);
        if self.saved.is_some() {
            // The received snapshot becomes the file that the next start loads.
            self.saved = Some((self.data.clone(), life.server.stored()));
        }
    }

    /// Appends the server's state as text, for the state hash.
    pub(crate) fn describe(&self, into: &mut String) {
        let _ = match &self.life {
            None => writeln!(into, "server {} down", self.id),
            Some(life) => writeln!(
                into,
                "server {} {} {} {} link {} good {} replicas {} peers {}",
                self.id,
                role_name(life.server.is_primary()),
                life.server.history().id,
                life.server.history().offset,
                life.server.link_state().as_str(),
                life.server.good_replicas(),
                life.server.replicas().count(),
                life.peers.len(),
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
