//! The first commands on a new socket: protocol version, authentication, client name, database and tracking.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::connection::Purpose;
use crate::client::settings::config::Config;
use crate::resp::{View, with_slices, write_command};

/// The command that a reply answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Hello,
    Auth,
    Select,
    Tracking,
    Notices,
    /// A command of `on_connect`.
    Added,
    /// Old servers and proxies may refuse it.
    Optional,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum HandshakeStatus {
    Waiting,
    Done,
    /// The server is temporarily unavailable, and replied with this error.
    Busy(String),
    Refused(String),
    /// The server refused credentials for which the provider may have newer ones.
    Outdated,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Handshake {
    steps: VecDeque<Step>,
    /// The bytes to write next.
    pub(crate) output: Vec<u8>,
    /// Whether `HELLO` has failed, so that the handshake is repeated in RESP2.
    must_fall_back: bool,
    /// Whether it sends `READONLY`, to read from a replica of a cluster.
    pub(crate) is_reader: bool,
    /// Whether the server sends invalidations on this socket.
    pub(crate) is_tracking: bool,
    pub(crate) tracking_error: Option<String>,
    /// The role that `HELLO` reported, and the server's ID for the socket.
    pub(crate) is_master: Option<bool>,
    pub(crate) client_id: Option<u64>,
    /// The client's `credentials_version` when the handshake began.
    pub(crate) credentials_version: u64,
    /// Whether it has not begun, because it waits for the credential provider.
    pub(crate) awaits_credentials: bool,
    /// Whether its credentials are an earlier answer of the provider, and whether the server has refused those.
    has_cached_credentials: bool,
    is_outdated: bool,
}

impl Handshake {
    /// `has_waited` is whether the credential provider has just answered for it.
    pub(crate) fn new(config: &Config, is_reader: bool, credentials_version: u64, has_waited: bool) -> Self {
        Self {
            is_reader,
            credentials_version,
            has_cached_credentials: config.has_credential_provider && !has_waited,
            ..Self::default()
        }
    }

    pub(crate) fn start(&mut self, config: &Config, purpose: Purpose, skips_hello: bool) -> HandshakeStatus {
        let progress = match config.resp2 || (skips_hello && config.maintenance_notices.is_none()) {
            true => self.begin_resp2(config),
            false => self.begin(config),
        };
        // A load balancer accepts connections even without a backend. A write sent there would have an unknown outcome.
        if progress == HandshakeStatus::Done && !matches!(purpose, Purpose::Discovery { .. } | Purpose::Survey) {
            self.send(Step::Optional, &[b"PING"]);
            return HandshakeStatus::Waiting;
        }
        progress
    }

    /// Sends `HELLO` and all that follows it in one write.
    fn begin(&mut self, config: &Config) -> HandshakeStatus {
        let mut hello: Vec<&[u8]> = alloc::vec![b"HELLO", b"3"];
        if let Some(password) = password(config) {
            let user = config.username.as_deref().unwrap_or("default");
            hello.extend([&b"AUTH"[..], user.as_bytes(), password]);
        }
        if let Some(name) = &config.name {
            hello.extend([&b"SETNAME"[..], name.as_bytes()]);
        }
        self.send(Step::Hello, &hello);
        let own_version = config.lib_name.is_none().then_some(env!("CARGO_PKG_VERSION"));
        self.name_library(
            config.lib_name.as_deref().or(Some("quorate")),
            config.lib_version.as_deref().or(own_version),
        );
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
        HandshakeStatus::Waiting
    }

    fn begin_resp2(&mut self, config: &Config) -> HandshakeStatus {
        self.must_fall_back = false;
        if config.maintenance_notices.is_some() {
            return HandshakeStatus::Refused("maintenance_notices needs RESP3, which the server lacks".into());
        }
        if let Some(auth) = auth_command(config) {
            self.send(Step::Auth, &auth);
        }
        if let Some(name) = &config.name {
            self.send(Step::Optional, &[b"CLIENT", b"SETNAME", name.as_bytes()]);
        }
        // Only on request, because twemproxy closes the connection on it.
        self.name_library(config.lib_name.as_deref(), config.lib_version.as_deref());
        self.select(config);
        match self.steps.is_empty() {
            true => self.send_added(config),
            false => HandshakeStatus::Waiting,
        }
    }

    pub(crate) fn awaits_hello(&self) -> bool {
        self.steps.front() == Some(&Step::Hello)
    }

    fn name_library(&mut self, name: Option<&str>, version: Option<&str>) {
        for (field, value) in [("LIB-NAME", name), ("LIB-VER", version)] {
            if let Some(value) = value {
                self.send(Step::Optional, &["CLIENT", "SETINFO", field, value].map(str::as_bytes));
            }
        }
    }

    /// Sends the commands of `on_connect`. Behind a failed login or `SELECT`, they would run in the wrong place.
    fn send_added(&mut self, config: &Config) -> HandshakeStatus {
        let Some(commands) = &config.on_connect else {
            return HandshakeStatus::Done;
        };
        for argv in commands {
            with_slices(argv, |argv| self.send(Step::Added, argv));
        }
        HandshakeStatus::Waiting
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

    pub(crate) fn reply(&mut self, reply: &View<'_>, config: &Config) -> HandshakeStatus {
        // A server that is full or in protected mode says so without being asked.
        if self.awaits_credentials {
            return HandshakeStatus::Busy(without_arguments(reply.as_bytes().unwrap_or_default()));
        }
        let step = self.steps.pop_front();
        if reply.is_error()
            && let Some(error) = reply.as_bytes()
        {
            let is = |prefixes: &[&[u8]]| prefixes.iter().any(|prefix| error.starts_with(prefix));
            let message = || without_arguments(error);
            let is_login = matches!(step, Some(Step::Hello | Step::Auth));
            match step {
                // An operator needs a new connection to kill the script.
                Some(Step::Optional) if is(&[b"BUSY"]) => {}
                _ if is(&[b"LOADING", b"BUSY", b"ERR max number of clients"]) => {
                    return HandshakeStatus::Busy(message());
                }
                // The commands after a failed `HELLO` ran unauthenticated.
                _ if self.must_fall_back || self.is_outdated => {}
                _ if is_login && self.has_cached_credentials && is_wrong_password(error) => {
                    self.is_outdated = true;
                }
                Some(Step::Hello) if is(&[b"NOAUTH", b"WRONGPASS", b"NOPERM", b"DENIED", b"ERR Client names"]) => {
                    return HandshakeStatus::Refused(message());
                }
                Some(Step::Hello) => self.must_fall_back = true,
                Some(Step::Auth | Step::Select) => return HandshakeStatus::Refused(message()),
                Some(Step::Notices) => return HandshakeStatus::Refused(format!("maintenance_notices: {}", message())),
                Some(Step::Added) => return HandshakeStatus::Refused(format!("on_connect: {}", message())),
                Some(Step::Tracking) => self.tracking_error = Some(message()),
                Some(Step::Optional) | None => {}
            }
        } else if step == Some(Step::Tracking) {
            // In RESP2 the server accepts it, and then sends no invalidations.
            self.is_tracking = !self.must_fall_back;
        } else if step == Some(Step::Hello) {
            self.is_master = is_master(reply);
            let id = reply.pairs().find(|(name, _)| name.as_bytes() == Some(b"id"));
            self.client_id = id.and_then(|(_, id)| id.as_int()?.try_into().ok());
        }
        match (self.steps.is_empty(), self.must_fall_back) {
            (false, _) => HandshakeStatus::Waiting,
            (true, _) if self.is_outdated => HandshakeStatus::Outdated,
            (true, true) => self.begin_resp2(config),
            (true, false) if step == Some(Step::Added) => HandshakeStatus::Done,
            (true, false) => self.send_added(config),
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

pub(crate) fn auth_command(config: &Config) -> Option<Vec<&[u8]>> {
    let user = config.username.as_deref().map(str::as_bytes);
    Some(
        [&b"AUTH"[..]]
            .into_iter()
            .chain(user)
            .chain([password(config)?])
            .collect(),
    )
}

/// Returns whether an error reply says that a password is wrong.
pub(crate) fn is_wrong_password(error: &[u8]) -> bool {
    error.starts_with(b"WRONGPASS") || error.starts_with(b"ERR invalid password")
}

/// Returns whether a reply to `HELLO` comes from a primary, if it tells.
pub(crate) fn is_master(reply: &View<'_>) -> Option<bool> {
    let (_, role) = reply.pairs().find(|(name, _)| name.as_bytes() == Some(b"role"))?;
    Some(role.as_bytes() == Some(b"master"))
}
