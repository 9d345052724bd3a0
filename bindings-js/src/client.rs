//! The Redis client, for standalone servers, Sentinel and Cluster. Inputs and outputs are binary, without JSON.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::client::{Channels, Client, Config, ConnectOptions, Error, Event, LARGE_VALUE, Level, Nodes, Output};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::ascii::is_ascii;
use crate::marshal::Arguments;
use crate::wire::put_sized;
use crate::{error, exchange};

/// Returned instead of a request ID on failure.
const REFUSED: f64 = -1.0;
/// Returned instead of a request ID or a length if the core has none. No error is reported.
const NONE: f64 = -2.0;

/// The Redis client.
#[wasm_bindgen]
pub struct RawClient {
    client: Client,
}

/// Creates a client from the URL in the inbox. `tls` and `sentinel_tls` enable TLS regardless of the scheme. `seed`
/// should be random.
#[wasm_bindgen]
pub fn client_of(len: usize, tls: bool, sentinel_tls: bool, has_provider: bool, seed: f64) -> Option<RawClient> {
    let config = exchange::read(len, |url| Config::from_url(&String::from_utf8_lossy(url)))
        .and_then(|config| config.with_tls(tls, sentinel_tls))
        .and_then(|config| match has_provider {
            true => config.with_credential_provider(),
            false => Ok(config),
        })
        .map_err(|refused| error::report_plain(refused.code(), &refused))
        .ok()?;
    Some(RawClient {
        client: Client::with_seed(config, seed as u64),
    })
}

/// The inbox holds the command's first words. Returns an empty string if it has no name.
#[wasm_bindgen]
pub fn command_name(len: usize) -> String {
    Arguments::read(len, |argv| quorate::client::command_name(&argv.collect::<Vec<_>>())).unwrap_or_default()
}

/// Returns the size in bytes from which a value is passed by reference.
#[wasm_bindgen]
pub fn large_value() -> usize {
    LARGE_VALUE
}

/// The inbox holds the word.
#[wasm_bindgen]
pub fn is_server_error_code(len: usize) -> bool {
    exchange::read(len, |word| {
        str::from_utf8(word).is_ok_and(quorate::client::is_server_error_code)
    })
}

/// The inbox holds the script.
#[wasm_bindgen]
pub fn script_hash(len: usize) -> String {
    exchange::read(len, quorate::client::script_hash)
}

/// Calls `use_login` with the username and the password. The inbox holds the password, a NUL, and the username if any.
fn read_login(len: usize, use_login: impl FnOnce(Option<&str>, &str)) {
    exchange::read(len, |login| {
        let words = String::from_utf8_lossy(login);
        let (password, username) = words.split_once('\0').unwrap_or((&words, ""));
        use_login(Some(username).filter(|name| !name.is_empty()), password);
    });
}

fn or_report<T>(result: Result<T, Error>) -> Option<T> {
    result
        .map_err(|refused| error::report_plain(refused.code(), &refused))
        .ok()
}

fn request_id(result: Result<u64, Error>) -> f64 {
    or_report(result).map_or(REFUSED, |request| request as f64)
}

/// Decodes a subscription kind: 0 for a channel, 1 for a pattern, 2 for a shard channel.
fn channels(kind: u32) -> Channels {
    match kind {
        1 => Channels::Matching,
        2 => Channels::Sharded,
        _ => Channels::Named,
    }
}

/// IDs and times are exact up to 2^53. A rejected request returns -1 and reports the error.
#[wasm_bindgen]
impl RawClient {
    /// The inbox holds the command.
    pub fn submit(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |argv| {
            argv.with_command(|argv| client.submit(argv, now as u64))
        }))
    }

    /// The inbox holds the index and the length of each of the `count` references, then the command.
    pub fn submit_by_reference(&mut self, count: usize, len: usize, now: f64) -> f64 {
        let result = Arguments::read(len, |arguments| {
            let reference = |_| (arguments.number() as usize, arguments.number() as usize);
            let references: Vec<_> = (0..count).map(reference).collect();
            arguments.with_command(|argv| self.client.submit_by_reference(argv, &references, now as u64))
        });
        result.transpose().map_or(NONE, request_id)
    }

    /// The inbox holds the commands, each prefixed with its argument count. Returns the first of their consecutive
    /// request IDs.
    pub fn submit_all(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |arguments| {
            let requests = client.submit_all(&arguments.commands(), now as u64);
            requests.map(|requests| requests.start)
        }))
    }

    /// The inbox holds the commands, each prefixed with its argument count.
    pub fn submit_transaction(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |arguments| {
            client.submit_transaction(&arguments.commands(), now as u64)
        }))
    }

    /// The inbox holds the command.
    pub fn submit_script(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |argv| {
            client.submit_script(&argv.collect::<Vec<_>>(), now as u64)
        }))
    }

    /// The inbox holds the command.
    pub fn submit_attempt(&mut self, len: usize, wait_ms: f64, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |argv| {
            client.submit_attempt(&argv.collect::<Vec<_>>(), wait_ms as u64, now as u64)
        }))
    }

    /// The inbox holds the name, as a command of one word.
    pub fn submit_name(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |argv| {
            client.submit_name(&argv.collect::<Vec<_>>().concat(), now as u64)
        }))
    }

    /// The inbox holds the node, then the command.
    pub fn submit_to(&mut self, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |arguments| {
            let node = arguments.text();
            client.submit_to(node, &arguments.collect::<Vec<_>>(), now as u64)
        }))
    }

    /// `nodes` is 0 for all, 1 for the primaries, 2 for the replicas.
    pub fn submit_nodes(&mut self, nodes: u32, now: f64) -> f64 {
        let nodes = match nodes {
            1 => Nodes::Primaries,
            2 => Nodes::Replicas,
            _ => Nodes::All,
        };
        request_id(self.client.submit_nodes(nodes, now as u64))
    }

    pub fn session(&mut self) -> f64 {
        self.client.session() as f64
    }

    /// The inbox holds the command.
    pub fn submit_in(&mut self, session: f64, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |argv| {
            client.submit_in(session as u64, &argv.collect::<Vec<_>>(), now as u64)
        }))
    }

    /// The inbox holds the commands, each prefixed with its argument count.
    pub fn submit_transaction_in(&mut self, session: f64, len: usize, now: f64) -> f64 {
        let client = &mut self.client;
        request_id(Arguments::read(len, |arguments| {
            client.submit_transaction_in(session as u64, &arguments.commands(), now as u64)
        }))
    }

    pub fn end_session(&mut self, session: f64, now: f64) -> bool {
        or_report(self.client.end_session(session as u64, now as u64)).is_some()
    }

    /// The inbox holds the channel or pattern.
    pub fn subscribe(&mut self, len: usize, kind: u32, now: f64) -> f64 {
        let client = &mut self.client;
        exchange::read(len, |name| client.subscribe(channels(kind), name, now as u64) as f64)
    }

    /// The inbox holds the channel or pattern.
    pub fn unsubscribe(&mut self, len: usize, kind: u32, now: f64) -> f64 {
        let client = &mut self.client;
        exchange::read(len, |name| client.unsubscribe(channels(kind), name, now as u64) as f64)
    }

    /// The inbox holds the password, then optionally a NUL and the username.
    pub fn login(&mut self, len: usize, now: f64) {
        read_login(len, |username, password| {
            self.client.login(username, password, now as u64);
        });
    }

    /// The inbox is as for `login`. `lifetime_ms` is NaN if the credentials do not expire.
    pub fn credentials_provided(&mut self, len: usize, lifetime_ms: f64, now: f64) {
        let (client, lifetime_ms) = (&mut self.client, (!lifetime_ms.is_nan()).then_some(lifetime_ms as u64));
        read_login(len, |username, password| {
            client.credentials_provided(username, password, lifetime_ms, now as u64);
        });
    }

    /// The inbox holds the cause.
    pub fn credentials_failed(&mut self, len: usize, now: f64) {
        let client = &mut self.client;
        exchange::read(len, |cause| {
            client.credentials_failed(&String::from_utf8_lossy(cause), now as u64);
        });
    }

    /// `level` is 0 for debug, 1 for info, 2 for warning, and anything else for no events.
    pub fn set_event_level(&mut self, level: usize) {
        let levels = [Level::Debug, Level::Info, Level::Warning];
        self.client.set_event_level(levels.get(level).copied());
    }

    pub fn set_timeout(&mut self, timeout_ms: Option<f64>) {
        self.client.set_timeout(timeout_ms.map(|ms| ms as u64));
    }

    pub fn messages_dropped(&mut self, count: u32, now: f64) {
        self.client.messages_dropped(count.into(), now as u64);
    }

    pub fn trust_settings(&mut self) {
        self.client.trust_settings();
    }

    pub fn wind_down(&mut self) -> bool {
        self.client.wind_down()
    }

    pub fn track_peers(&mut self) {
        self.client.track_peers();
    }

    /// Writes the fields `host` and `port` to the outbox, if there is such a server.
    pub fn take_peer(&mut self, first: f64, count: f64) {
        let peer = self.client.take_peer(first as u64..(first + count) as u64);
        exchange::write(|bytes| {
            let mut record = Record(bytes);
            record.text("host", peer.as_ref().map(|peer| &*peer.host));
            record.number("port", peer.as_ref().map(|peer| peer.port.into()));
            record.end();
        });
    }

    pub fn cancel(&mut self, request: f64, now: f64) -> bool {
        or_report(self.client.cancel(request as u64, now as u64)).is_some()
    }

    pub fn connected(&mut self, link: f64, now: f64) -> bool {
        or_report(self.client.connected(link as u64, now as u64)).is_some()
    }

    /// The inbox holds the received bytes.
    pub fn received(&mut self, link: f64, len: usize, now: f64) -> bool {
        let client = &mut self.client;
        or_report(exchange::read(len, |bytes| {
            client.received(link as u64, bytes, now as u64)
        }))
        .is_some()
    }

    /// Returns the string's length, and writes its received start to the outbox.
    pub fn partial_string(&self, link: f64) -> f64 {
        self.client.partial_string(link as u64).map_or(NONE, |(length, start)| {
            exchange::write(|bytes| bytes.extend_from_slice(start));
            length as f64
        })
    }

    /// `first` and `second` are the bytes that followed the string.
    pub fn string_received(&mut self, link: f64, first: u8, second: u8, now: f64) -> f64 {
        let request = self.client.string_received(link as u64, [first, second], now as u64);
        request.map_or(NONE, |request| request as f64)
    }

    /// The inbox holds the cause.
    pub fn closed(&mut self, link: f64, len: usize, now: f64) -> bool {
        let client = &mut self.client;
        or_report(exchange::read(len, |cause| {
            client.closed_with_cause(link as u64, &String::from_utf8_lossy(cause), now as u64)
        }))
        .is_some()
    }

    /// The inbox holds the channel or pattern. If its subscription failed, reports the error and returns false.
    /// The report's `found` is the text of the cause.
    pub fn subscription_error(&self, len: usize, kind: u32) -> bool {
        let failure = exchange::read(len, |name| {
            self.client.subscription_error(channels(kind), name).cloned()
        });
        let Some(failure) = failure else { return true };
        error::report(error::Report {
            code: failure.code(),
            message: failure.to_string(),
            found: failure.cause_text().unwrap_or_default().to_owned(),
            ..error::Report::default()
        });
        false
    }

    pub fn tick(&mut self, now: f64) {
        self.client.tick(now as u64);
    }

    /// Writes all outputs to the outbox, and returns their count.
    pub fn drain(&mut self) -> usize {
        exchange::write(|bytes| {
            let mut count = 0;
            while let Some(output) = self.client.poll() {
                let is_connect = matches!(output, Output::Connect { .. });
                count += usize::from(put(&output, bytes));
                if is_connect {
                    put_connect_options(self.client.connect_options(), bytes);
                }
            }
            count
        })
    }

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.client.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn waiting(&self) -> usize {
        self.client.waiting()
    }

    /// Writes the statistics to the outbox, as a record.
    pub fn stats(&self) {
        exchange::write(|bytes| {
            let mut record = Record(bytes);
            for (name, value) in self.client.stats().fields() {
                record.number(name, Some(value));
            }
            record.end();
        });
    }

    /// Writes the settings that concern a driver to the outbox, as a record.
    pub fn settings(&self) {
        let config = self.client.config();
        let keepalive_ms = Some(config.keepalive_ms).filter(|ms| *ms != Config::default().keepalive_ms);
        exchange::write(|bytes| {
            let mut record = Record(bytes);
            record.text("host", Some(&config.servers.first().host));
            record.number("port", Some(config.servers.first().port.into()));
            record.number("database", Some(config.database.into()));
            record.text("tls_name", config.tls_name.as_deref());
            record.text("sentinel_tls_name", config.sentinel_tls_name.as_deref());
            record.number("keepalive_ms", keepalive_ms);
            record.number("cache_bytes", Some(config.cache_bytes as u64));
            record.end();
        });
    }
}

/// A writer of named fields, each after a tag for its type. A field without a value is left out.
struct Record<'a>(&'a mut Vec<u8>);

impl Record<'_> {
    const END: u8 = 0;
    const TEXT: u8 = 1;
    const NUMBER: u8 = 2;

    fn text(&mut self, name: &str, value: Option<&str>) {
        if let Some(value) = value {
            self.0.push(Self::TEXT);
            put_sized(name.as_bytes(), self.0);
            put_sized(value.as_bytes(), self.0);
        }
    }

    fn number(&mut self, name: &str, value: Option<u64>) {
        if let Some(value) = value {
            self.0.push(Self::NUMBER);
            put_sized(name.as_bytes(), self.0);
            self.0.extend((value as f64).to_le_bytes());
        }
    }

    fn end(self) {
        self.0.push(Self::END);
    }
}

fn put_connect_options(options: &ConnectOptions, bytes: &mut Vec<u8>) {
    bytes.extend([u8::from(options.is_unix), u8::from(options.is_sentinel)]);
    put_sized(options.tls_name.as_bytes(), bytes);
    bytes.extend((options.keepalive_ms as f64).to_le_bytes());
}

fn put_event(event: &Event, bytes: &mut Vec<u8>) {
    let mut record = Record(bytes);
    record.text("kind", Some(event.kind.as_str()));
    record.text("level", Some(event.level.as_str()));
    record.text("message", Some(&event.to_string()));
    for (name, address) in [("address", &event.address), ("target", &event.target)] {
        record.text(name, address.as_ref().map(ToString::to_string).as_deref());
    }
    record.text("command", event.command.as_deref());
    record.text("channel", event.channel.as_deref());
    record.number("slot", event.slot.map(u64::from));
    record.number("count", event.count);
    record.text("cause", event.cause.as_deref());
    record.end();
}

/// The tags that start each output. `ts/client/machine.ts` decodes the rest.
const CONNECT: u8 = 0;
const SEND: u8 = 1;
const CLOSE: u8 = 2;
const DONE: u8 = 3;
const FAILED: u8 = 4;
const MESSAGE: u8 = 5;
const INTERRUPTED: u8 = 6;
const INVALIDATED: u8 = 7;
const MONITORED: u8 = 8;
const ENDED: u8 = 9;
const EVENT: u8 = 10;
const CREDENTIALS_NEEDED: u8 = 11;
const SEND_ARGUMENT: u8 = 12;

/// Appends an output. Returns false for a kind that the wrapper does not know.
fn put(output: &Output<'_>, bytes: &mut Vec<u8>) -> bool {
    let mut begin = |kind: u8, number: u64| {
        bytes.push(kind);
        bytes.extend_from_slice(&(number as f64).to_le_bytes());
    };
    match output {
        Output::Connect { link, address, tls } => {
            begin(CONNECT, *link);
            bytes.push(u8::from(*tls));
            bytes.extend(u32::from(address.port).to_le_bytes());
            put_sized(address.host.as_bytes(), bytes);
        }
        Output::Send { link, bytes: data } => {
            begin(SEND, *link);
            put_sized(data, bytes);
        }
        Output::SendArgument { link, request, index } => {
            begin(SEND_ARGUMENT, *link);
            bytes.extend((*request as f64).to_le_bytes());
            bytes.extend((*index as u32).to_le_bytes());
        }
        Output::Close { link } => begin(CLOSE, *link),
        Output::Done { request, reply } => {
            begin(DONE, *request);
            let raw = reply.raw();
            bytes.push(u8::from(is_ascii(raw)));
            bytes.extend_from_slice(raw);
        }
        Output::Failed { request, error } => {
            begin(FAILED, *request);
            bytes.push(u8::from(error.may_be_done()));
            put_sized(error.code().as_bytes(), bytes);
            put_sized(error.to_string().as_bytes(), bytes);
            put_sized(error.cause_text().unwrap_or_default().as_bytes(), bytes);
        }
        Output::Message {
            channel,
            pattern,
            payload,
            is_sharded,
        } => {
            begin(MESSAGE, u64::from(pattern.is_some()) + 2 * u64::from(*is_sharded));
            for part in [Some(channel), pattern.as_ref(), Some(payload)].into_iter().flatten() {
                put_sized(part, bytes);
            }
        }
        Output::Interrupted => begin(INTERRUPTED, 0),
        Output::Invalidated { key } => {
            begin(INVALIDATED, u64::from(key.is_some()));
            put_sized(key.unwrap_or_default(), bytes);
        }
        Output::Monitored { session, line } => {
            begin(MONITORED, *session);
            put_sized(line, bytes);
        }
        Output::Ended { session } => begin(ENDED, *session),
        Output::Event(event) => {
            begin(EVENT, 0);
            put_event(event, bytes);
        }
        Output::CredentialsNeeded => begin(CREDENTIALS_NEEDED, 0),
        _ => return false,
    }
    true
}
