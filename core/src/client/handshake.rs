//! The first commands on a new socket: protocol version, authentication, client name, database and tracking.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::config::Config;
use super::connection::{Purpose, State};
use super::credentials::is_wrong_password;
use super::error::Error;
use super::events::{Event, EventKind, Level};
use super::machine::Client;
use super::sentinel::Sentinels;
use crate::resp::{View, write_command};

/// The command that a reply answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Hello,
    Auth,
    Select,
    Tracking,
    Notices,
    /// Old servers and proxies may refuse it.
    Optional,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Progress {
    Waiting,
    Done,
    /// The server is temporarily unavailable, and replied with this error.
    Busy(String),
    Refused(String),
    /// The server refused credentials for which the provider may have newer ones.
    Outdated,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Handshake {
    steps: VecDeque<Step>,
    /// The bytes to write next.
    pub(super) output: Vec<u8>,
    /// Whether `HELLO` has failed, so that the handshake is repeated in RESP2.
    must_fall_back: bool,
    /// Whether it sends `READONLY`, to read from a replica of a cluster.
    is_reader: bool,
    /// Whether the server sends invalidations on this socket.
    pub(super) is_tracking: bool,
    /// The role that `HELLO` reported.
    pub(super) is_master: Option<bool>,
    /// The client's `credentials_version` when the handshake began.
    pub(super) credentials_version: u64,
    /// Whether it has not begun, because it waits for the credential provider.
    pub(super) awaits_credentials: bool,
    /// Whether its credentials are an earlier answer of the provider, and whether the server has refused those.
    has_cached_credentials: bool,
    is_outdated: bool,
}

impl Handshake {
    /// Sends `HELLO` and all that follows it in one write.
    fn begin(&mut self, config: &Config) -> Progress {
        let mut hello: Vec<&[u8]> = alloc::vec![b"HELLO", b"3"];
        if let Some(password) = password(config) {
            let user = config.username.as_deref().unwrap_or("default");
            hello.extend([&b"AUTH"[..], user.as_bytes(), password]);
        }
        if let Some(name) = &config.name {
            hello.extend([&b"SETNAME"[..], name.as_bytes()]);
        }
        self.send(Step::Hello, &hello);
        self.send(Step::Optional, &[b"CLIENT", b"SETINFO", b"LIB-NAME", b"quorate"]);
        let version = env!("CARGO_PKG_VERSION").as_bytes();
        self.send(Step::Optional, &[b"CLIENT", b"SETINFO", b"LIB-VER", version]);
        self.select(config);
        if config.cache_bytes > 0 {
            self.send(Step::Tracking, &[b"CLIENT", b"TRACKING", b"ON"]);
        }
        if let Some(endpoint) = config.maintenance_notices {
            let endpoint = endpoint.as_str().as_bytes();
            let argv = [
                &b"CLIENT"[..],
                b"MAINT_NOTIFICATIONS",
                b"ON",
                b"moving-endpoint-type",
                endpoint,
            ];
            self.send(Step::Notices, &argv);
        }
        Progress::Waiting
    }

    fn begin_resp2(&mut self, config: &Config) -> Progress {
        self.must_fall_back = false;
        if config.maintenance_notices.is_some() {
            return Progress::Refused("maintenance_notices needs RESP3, which the server lacks".into());
        }
        if let Some(auth) = auth_command(config) {
            self.send(Step::Auth, &auth);
        }
        if let Some(name) = &config.name {
            self.send(Step::Optional, &[b"CLIENT", b"SETNAME", name.as_bytes()]);
        }
        self.select(config);
        match self.steps.is_empty() {
            true => Progress::Done,
            false => Progress::Waiting,
        }
    }

    fn select(&mut self, config: &Config) {
        if config.database != 0 {
            self.send(Step::Select, &[b"SELECT", config.database.to_string().as_bytes()]);
        }
        if self.is_reader {
            self.send(Step::Optional, &[b"READONLY"]);
        }
    }

    fn send(&mut self, step: Step, argv: &[&[u8]]) {
        self.steps.push_back(step);
        write_command(argv, &mut self.output);
    }

    fn reply(&mut self, reply: &View<'_>, config: &Config) -> Progress {
        let step = self.steps.pop_front();
        if let Some(error) = reply.as_bytes().filter(|_| reply.is_error()) {
            let is = |prefixes: &[&[u8]]| prefixes.iter().any(|prefix| error.starts_with(prefix));
            let message = || without_arguments(error);
            let is_login = matches!(step, Some(Step::Hello | Step::Auth));
            match step {
                _ if is(&[b"LOADING", b"BUSY", b"ERR max number of clients"]) => return Progress::Busy(message()),
                // The commands after a failed `HELLO` ran unauthenticated.
                _ if self.must_fall_back || self.is_outdated => {}
                _ if is_login && self.has_cached_credentials && is_wrong_password(error) => {
                    self.is_outdated = true;
                }
                Some(Step::Hello) if is(&[b"NOAUTH", b"WRONGPASS", b"NOPERM", b"DENIED", b"ERR Client names"]) => {
                    return Progress::Refused(message());
                }
                Some(Step::Hello) => self.must_fall_back = true,
                Some(Step::Auth | Step::Select) => return Progress::Refused(message()),
                Some(Step::Notices) => return Progress::Refused(format!("maintenance_notices: {}", message())),
                Some(Step::Optional | Step::Tracking) | None => {}
            }
        } else if step == Some(Step::Tracking) {
            // In RESP2 the server accepts it, and then sends no invalidations.
            self.is_tracking = !self.must_fall_back;
        } else if step == Some(Step::Hello) {
            let role = reply.pairs().find(|(name, _)| name.as_bytes() == Some(b"role"));
            self.is_master = role.map(|(_, role)| role.as_bytes() == Some(b"master"));
        }
        match (self.steps.is_empty(), self.must_fall_back) {
            (false, _) => Progress::Waiting,
            (true, _) if self.is_outdated => Progress::Outdated,
            (true, true) => self.begin_resp2(config),
            (true, false) => Progress::Done,
        }
    }
}

/// Returns an error's text without the arguments that a server quotes for an unknown command, such as a password.
fn without_arguments(error: &[u8]) -> String {
    let text = String::from_utf8_lossy(error);
    text.split(", with args beginning with")
        .next()
        .unwrap_or_default()
        .into()
}

/// Returns the password to send. A user without one sends an empty one; otherwise the connection would run as
/// `default`.
fn password(config: &Config) -> Option<&[u8]> {
    let has_user = config.username.as_ref().is_some_and(|user| user != "default");
    let password = config.password.as_deref().or(has_user.then_some(""));
    password.map(str::as_bytes)
}

pub(super) fn auth_command(config: &Config) -> Option<Vec<&[u8]>> {
    let user = config.username.as_deref().map(str::as_bytes);
    Some(
        [&b"AUTH"[..]]
            .into_iter()
            .chain(user)
            .chain([password(config)?])
            .collect(),
    )
}

/// Returns the settings for a connection's server: sentinels have their own.
fn config_for<'a>(purpose: Purpose, config: &'a Config, sentinels: Option<&'a Sentinels>) -> &'a Config {
    match sentinels {
        Some(sentinels) if purpose.is_sentinel() => &sentinels.config,
        _ => config,
    }
}

impl Client {
    pub(super) fn config_of(&self, index: usize) -> &Config {
        config_for(self.connections[index].purpose, &self.config, self.sentinels.as_ref())
    }

    /// Sends the handshake. `has_waited` is whether the credential provider has just answered for it.
    pub(super) fn start_handshake(&mut self, index: usize, has_waited: bool) {
        let is_reader = self.is_replica_connection(index);
        let connection = &mut self.connections[index];
        let config = config_for(connection.purpose, &self.config, self.sentinels.as_ref());
        let handshake = &mut connection.socket.handshake;
        *handshake = Handshake {
            is_reader,
            credentials_version: self.credentials_version,
            has_cached_credentials: config.has_credential_provider && !has_waited,
            ..Handshake::default()
        };
        let mut progress = match config.resp2 || (connection.skips_hello && config.maintenance_notices.is_none()) {
            true => handshake.begin_resp2(config),
            false => handshake.begin(config),
        };
        // A load balancer accepts connections even without a backend. A write sent there would have an unknown outcome.
        if progress == Progress::Done && !matches!(connection.purpose, Purpose::Discovery { .. }) {
            handshake.send(Step::Optional, &[b"PING"]);
            progress = Progress::Waiting;
        }
        self.advance_handshake(index, progress);
    }

    /// Passes the decoder's last reply to the handshake.
    pub(super) fn handshake_replied(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        let config = config_for(connection.purpose, &self.config, self.sentinels.as_ref());
        let socket = &mut connection.socket;
        match socket.decoder.last().next() {
            Some(reply) if reply.is_push() => self.notice_received(index),
            // A server that is full or in protected mode says so without being asked.
            Some(reply) if socket.handshake.awaits_credentials => {
                let message = without_arguments(reply.as_bytes().unwrap_or_default());
                self.advance_handshake(index, Progress::Busy(message));
            }
            Some(reply) => {
                let progress = socket.handshake.reply(&reply, config);
                self.advance_handshake(index, progress);
            }
            None => {}
        }
    }

    fn advance_handshake(&mut self, index: usize, progress: Progress) {
        let connection = &mut self.connections[index];
        let is_discovery = matches!(connection.purpose, Purpose::Discovery { .. } | Purpose::Survey);
        match progress {
            Progress::Waiting => {}
            Progress::Outdated => self.repeat_handshake(index),
            // The server may just have been down when `HELLO` was sent, and RESP2 would change the reply types.
            Progress::Done if connection.skips_hello && !connection.has_retried_hello && !is_discovery => {
                (
                    connection.skips_hello,
                    connection.has_retried_hello,
                    connection.failures,
                ) = (false, true, 0);
                self.was_connected = true;
                self.close(index);
            }
            Progress::Done => {
                connection.has_retried_hello &= connection.skips_hello;
                match connection.purpose {
                    Purpose::Discovery { link, .. } => {
                        connection.state = State::Ready;
                        self.discovery_connected(link);
                    }
                    Purpose::Survey => connection.state = State::Ready,
                    _ => self.become_ready(index),
                }
            }
            // The credentials changed during the handshake.
            Progress::Refused(_) if connection.socket.handshake.credentials_version != self.credentials_version => {
                self.close(index);
            }
            Progress::Busy(message) => self.close_with_cause(index, message),
            Progress::Refused(message) => {
                let address = connection.address.clone();
                self.close_with_error(index, Error::Refused { address, message });
            }
        }
    }

    /// Lets commands use a connection whose handshake has succeeded.
    pub(super) fn become_ready(&mut self, index: usize) {
        let is_moving = self.is_on_old_endpoint(index);
        let connection = &mut self.connections[index];
        // A chosen node's answer says nothing about the configured servers.
        self.was_connected |= connection.purpose != Purpose::Direct;
        let level = if connection.was_lost { Level::Info } else { Level::Debug };
        (connection.socket.is_announced, connection.was_lost) = (true, false);
        (connection.failures, connection.last_failure) = (0, None);
        connection.last_activity = self.now;
        // A session would not survive a reconnect, so it keeps its old credentials, as open sessions do.
        let is_outdated = connection.socket.handshake.credentials_version != self.credentials_version;
        connection.state = match (is_outdated || is_moving) && !matches!(connection.purpose, Purpose::Session(_)) {
            true => State::Draining,
            false => State::Ready,
        };
        self.emit(|client| {
            Event::new(
                EventKind::Connect,
                level,
                Some(&client.connections[index].address),
                None,
            )
        });
    }
}
