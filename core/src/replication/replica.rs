//! The replica's side of replication: connect, handshake, `PSYNC`, load the snapshot, apply the stream, reconnect.

use alloc::string::String;
use alloc::vec::Vec;

use super::error::Error;
use super::id::ReplicationId;
use super::output::{HistoryCause, Output};
use super::psync::{History, PsyncRequest};
use super::server::Server;
use super::stream::{Stream, Transfer};
use super::trace::Trace;
use crate::added::Added;
use crate::resp::write_command;

/// The maximum length of a handshake reply or a snapshot header, in bytes.
const MAX_LINE: usize = 1_024;

/// The address of a primary.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct PrimaryAddress {
    /// The primary's IP address or hostname.
    pub host: String,
    /// The primary's port.
    pub port: u16,
}

/// The state of a replica's link to its primary (`repl_state`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum LinkState {
    /// The server has no primary.
    #[default]
    None,
    /// The replica is disconnected, and connects in the next cron run.
    Connect,
    /// The connection to the primary is being established.
    Connecting,
    /// The replica is waiting for the reply to `PING`.
    Ping,
    /// The replica is waiting for the reply to `AUTH`.
    Auth,
    /// The replica is waiting for the reply to `REPLCONF listening-port`.
    Port,
    /// The replica is waiting for the reply to `REPLCONF ip-address`.
    Ip,
    /// The replica is waiting for the reply to `REPLCONF capa`.
    Capa,
    /// The replica is waiting for the reply to `PSYNC`.
    Psync,
    /// A snapshot is being received or loaded.
    Transfer,
    /// The link is up, and the replica receives the replication stream.
    Connected,
}

impl LinkState {
    /// Returns the name of the state in the reply to `ROLE`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Connect => "connect",
            Self::Connecting => "connecting",
            Self::Transfer => "sync",
            Self::Connected => "connected",
            _ => "handshake",
        }
    }

    fn is_handshake(self) -> bool {
        self.as_str() == "handshake"
    }
}

/// A replica's link to its primary.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Link {
    pub(super) primary: Option<PrimaryAddress>,
    pub(super) state: LinkState,
    /// The number of the latest connection attempt.
    attempt: u64,
    /// The partially received reply line.
    line: Vec<u8>,
    /// The time when handshake or snapshot data last arrived, in seconds.
    pub(super) transfer_s: i64,
    /// The time when stream data last arrived, in seconds.
    pub(super) heard_s: i64,
    pub(super) transfer: Transfer,
    stream: Stream,
    /// While disconnected: whether the data still matches the history, so that a partial resynchronization is possible.
    pub(super) cached: bool,
    /// The time when a link that had been up went down, in seconds.
    pub(super) down_since_s: Option<i64>,
    /// Whether the connection closed while the snapshot was loading. That is handled after the load.
    closed: bool,
    /// The database that the primary's stream has selected.
    #[cfg_attr(feature = "serde", serde(default))]
    database: Added<u32, 4>,
}

impl Link {
    /// Returns the number of stream bytes that are received but not applied yet.
    pub(super) fn pending(&self) -> u64 {
        self.stream.pending()
    }
}

impl Server {
    // ---- inputs

    /// Call this when the connection to the primary, requested by [`Output::Connect`], is established.
    ///
    /// # Errors
    /// [`Error::StaleAttempt`] if `attempt` is not the current attempt, or is already connected.
    pub fn connected(&mut self, attempt: u64, now_ms: u64) -> Result<(), Error> {
        self.check_attempt(attempt)?;
        if self.link.state != LinkState::Connecting {
            return Err(self.stale(attempt));
        }
        self.now_ms = now_ms;
        self.set_link_state(LinkState::Ping);
        self.send_to_primary(&[&[b"PING"]]);
        Ok(())
    }

    /// Call this when the connection to the primary closes, or could not be established.
    ///
    /// # Errors
    /// [`Error::StaleAttempt`] if `attempt` is not the current attempt.
    pub fn closed(&mut self, attempt: u64, now_ms: u64) -> Result<(), Error> {
        self.check_attempt(attempt)?;
        self.now_ms = now_ms;
        match self.link.state {
            LinkState::Connected => self.primary_lost(),
            LinkState::Transfer if self.link.transfer.is_loading() => self.link.closed = true,
            LinkState::Transfer => {
                self.attempt_failed("connection lost");
                self.connect();
            }
            _ => self.attempt_failed("connection lost"),
        }
        self.finish();
        Ok(())
    }

    /// Processes bytes received from the primary. They may be split at any point.
    ///
    /// Invalid input is not returned as an error: the server emits [`Output::Disconnect`] and connects again.
    ///
    /// # Errors
    /// [`Error::StaleAttempt`] if `attempt` is not the current attempt.
    pub fn received(&mut self, attempt: u64, bytes: &[u8], now_ms: u64) -> Result<(), Error> {
        self.check_attempt(attempt)?;
        self.now_ms = now_ms;
        let mut rest = bytes;
        // Discard the remaining bytes once the connection has ended.
        while !rest.is_empty() && self.link_attempt() == Some(attempt) {
            rest = self.consume(rest);
        }
        self.finish();
        Ok(())
    }

    /// Call this when the snapshot is loaded, as [`Output::LoadSnapshot`] requested, or with `ok` false if that failed.
    /// After a failure the replica has no data, and starts a new full resynchronization.
    ///
    /// # Errors
    /// [`Error::NotLoading`] if no load is pending.
    pub fn snapshot_loaded(&mut self, ok: bool, now_ms: u64) -> Result<(), Error> {
        if !self.link.transfer.is_loading() {
            return Err(Error::NotLoading);
        }
        self.now_ms = now_ms;
        if ok {
            self.finish_full_resync();
        } else {
            self.cancel_attempt("the snapshot could not be loaded");
            self.connect();
        }
        self.finish();
        Ok(())
    }

    /// Sets the database that the primary's stream has selected, from a snapshot's `repl-stream-db`. Call this before
    /// [`snapshot_loaded`](Self::snapshot_loaded), or after [`restore`](Self::restore).
    pub fn set_stream_database(&mut self, database: u32) {
        *self.link.database = database;
    }

    /// Tells primaries, from the next connection on, that the driver can load the snapshots of this Valkey version.
    ///
    /// Otherwise Valkey sends RDB version 11, and fails while its data needs a later one, as a hash field with a TTL
    /// does. Redis ignores the announcement.
    pub fn announce_version(&mut self, major: u8, minor: u8, patch: u8) {
        *self.version = Some((major, minor, patch));
    }

    // ---- queries

    /// Returns the database that the stream has selected. Store it in each snapshot, as `repl-stream-db`: a replica
    /// forwards the stream unchanged, so its own replicas get no `SELECT`.
    pub fn stream_database(&self) -> u32 {
        match self.is_primary() {
            true => self.replicas.selected.unwrap_or(0),
            false => *self.link.database,
        }
    }

    /// Returns the primary's address, or `None` if this server is a primary.
    pub fn primary(&self) -> Option<&PrimaryAddress> {
        self.link.primary.as_ref()
    }

    /// Returns the state of the link to the primary.
    pub fn link_state(&self) -> LinkState {
        self.link.state
    }

    /// Returns whether the link to the primary is up (`master_link_status:up`).
    pub fn link_is_up(&self) -> bool {
        self.link.state == LinkState::Connected
    }

    /// Returns the attempt number of the connection to the primary, if one is open or being opened.
    pub fn link_attempt(&self) -> Option<u64> {
        let none = matches!(self.link.state, LinkState::None | LinkState::Connect);
        (!none).then_some(self.link.attempt)
    }

    /// Returns the seconds since data last arrived from the primary, or `None` if the link is down
    /// (`master_last_io_seconds_ago`).
    pub fn link_silent_s(&self) -> Option<i64> {
        self.link_is_up().then(|| self.now_s() - self.link.heard_s)
    }

    /// Returns the seconds since the link went down, or `None` if it is up or has never been up
    /// (`master_link_down_since_seconds`).
    pub fn link_down_s(&self) -> Option<i64> {
        self.link.down_since_s.map(|since_s| self.now_s() - since_s)
    }

    // ---- opening and closing

    /// `connectWithMaster`.
    pub(super) fn connect(&mut self) {
        let Some(PrimaryAddress { host, port }) = self.link.primary.clone() else {
            return;
        };
        self.link.attempt += 1;
        self.link.line.clear();
        self.link.closed = false;
        self.link.transfer_s = self.now_s();
        self.set_link_state(LinkState::Connecting);
        let attempt = self.link.attempt;
        self.out.push(Output::Connect { attempt, host, port });
    }

    /// Closes the link in any state, because the primary changes.
    pub(super) fn close_link(&mut self) {
        if self.link.state == LinkState::Connected {
            self.disconnect();
            self.primary_lost();
        } else {
            self.cancel_attempt("another primary was named");
        }
    }

    /// Handles the loss of a link that was up (`replicationHandleMasterDisconnection`). Keeps the history for a partial
    /// resynchronization.
    fn primary_lost(&mut self) {
        self.link.cached = true;
        self.link.stream = Stream::default();
        self.link.down_since_s = Some(self.now_s());
        self.set_link_state(LinkState::Connect);
        self.connect();
    }

    /// Cancels an attempt whose link is not up yet, and closes its connection (`cancelReplicationHandshake`).
    fn cancel_attempt(&mut self, reason: &str) {
        self.disconnect();
        self.attempt_failed(reason);
    }

    fn disconnect(&mut self) {
        if let Some(attempt) = self.link_attempt().filter(|_| !self.link.closed) {
            self.out.push(Output::Disconnect { attempt });
        }
    }

    fn attempt_failed(&mut self, reason: &str) {
        let Some(attempt) = self.link_attempt() else {
            return;
        };
        if self.link.transfer.has_begun() && !self.link.transfer.is_loading() {
            self.out.push(Output::SnapshotAborted);
        }
        self.link.transfer = Transfer::default();
        self.link.stream = Stream::default();
        self.out.trace(|| Trace::AttemptFailed {
            attempt,
            reason: reason.into(),
        });
        self.set_link_state(LinkState::Connect);
    }

    pub(super) fn set_link_state(&mut self, to: LinkState) {
        let from = core::mem::replace(&mut self.link.state, to);
        if from == to {
            return;
        }
        self.out.trace(|| Trace::LinkChanged { from, to });
        let up = |state| state == LinkState::Connected;
        if up(from) != up(to) {
            self.out.push(Output::LinkChanged { up: up(to) });
        }
    }

    fn check_attempt(&self, attempt: u64) -> Result<(), Error> {
        if self.link_attempt() == Some(attempt) && !self.link.closed {
            Ok(())
        } else {
            Err(self.stale(attempt))
        }
    }

    fn stale(&self, found: u64) -> Error {
        let current = self.link_attempt().filter(|_| !self.link.closed);
        Error::StaleAttempt { found, current }
    }

    fn send_to_primary(&mut self, commands: &[&[&[u8]]]) {
        let mut bytes = Vec::new();
        for command in commands {
            write_command(command, &mut bytes);
        }
        let attempt = self.link.attempt;
        self.out.push(Output::SendToPrimary { attempt, bytes });
    }

    // ---- receiving

    /// Consumes the prefix of `bytes` that belongs to the current state, and returns the rest.
    fn consume<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        match self.link.state {
            LinkState::Connected => {
                self.link.heard_s = self.now_s();
                self.link.stream.feed(bytes);
                self.apply_stream();
                &[]
            }
            LinkState::Transfer if self.link.transfer.is_loading() => {
                self.link.stream.feed(bytes);
                &[]
            }
            LinkState::Transfer if self.link.transfer.has_begun() => {
                self.link.transfer_s = self.now_s();
                self.consume_snapshot_bytes(bytes)
            }
            _ => self.consume_line(bytes),
        }
    }

    fn consume_line<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        let (line, rest) = match memchr::memchr(b'\n', bytes) {
            Some(end) => (&bytes[..end], Some(&bytes[end + 1..])),
            None => (bytes, None),
        };
        self.link.line.extend(line);
        if self.link.line.len() > MAX_LINE {
            self.handshake_failed("the primary's answer is longer than 1,024 bytes");
            return &[];
        }
        let Some(rest) = rest else {
            return &[];
        };
        let mut line = core::mem::take(&mut self.link.line);
        if line.last() == Some(&b'\r') {
            line.pop();
        }
        self.link.transfer_s = self.now_s();
        self.handle_reply(&line);
        rest
    }

    /// Advances the handshake by one reply (`syncWithMaster`).
    fn handle_reply(&mut self, line: &[u8]) {
        let failed = line.first() == Some(&b'-');
        match self.link.state {
            LinkState::Ping => self.handle_ping_reply(line),
            LinkState::Auth if failed => {
                let reason = alloc::format!("unable to authenticate: {}", text(line));
                self.handshake_failed(&reason);
            }
            LinkState::Auth => self.set_link_state(LinkState::Port),
            LinkState::Port | LinkState::Ip | LinkState::Capa => {
                let state = self.link.state;
                if failed {
                    self.out.trace(|| Trace::HandshakeErrorIgnored {
                        state,
                        reply: text(line),
                    });
                }
                match state {
                    LinkState::Port if self.config.announce_ip.is_some() => self.set_link_state(LinkState::Ip),
                    LinkState::Port | LinkState::Ip => self.set_link_state(LinkState::Capa),
                    _ => self.send_psync(),
                }
            }
            // An empty line is a keepalive from a busy primary.
            LinkState::Psync | LinkState::Transfer if line.is_empty() => {}
            LinkState::Psync => self.handle_psync_reply(line),
            LinkState::Transfer => self.handle_snapshot_header(line),
            // No other state reads lines.
            _ => {}
        }
    }

    fn handle_ping_reply(&mut self, line: &[u8]) {
        // Authentication errors are expected before `AUTH`.
        let accepted: [&[u8]; 4] = [b"+", b"-NOAUTH", b"-NOPERM", b"-ERR operation not permitted"];
        if !accepted.iter().any(|start| line.starts_with(start)) {
            let reason = alloc::format!("PING was answered with {:?}", text(line));
            self.handshake_failed(&reason);
            return;
        }
        let port = alloc::format!("{}", self.config.announced_port());
        let (user, password) = (self.config.primary_user.clone(), self.config.primary_password.clone());
        let ip = self.config.announce_ip.clone();
        let mut bytes = Vec::new();
        if let Some(password) = &password {
            match &user {
                Some(user) => write_command(&[b"AUTH", user.as_bytes(), password.as_bytes()], &mut bytes),
                None => write_command(&[b"AUTH", password.as_bytes()], &mut bytes),
            }
        }
        write_command(&[b"REPLCONF", b"listening-port", port.as_bytes()], &mut bytes);
        if let Some(ip) = &ip {
            write_command(&[b"REPLCONF", b"ip-address", ip.as_bytes()], &mut bytes);
        }
        // Redis applies the options in order, so it has the capabilities when it refuses the version.
        let version = self
            .version
            .map(|(major, minor, patch)| alloc::format!("{major}.{minor}.{patch}"));
        let version = version.iter().flat_map(|version| ["version", version]);
        let words = ["REPLCONF", "capa", "eof", "capa", "psync2"].into_iter().chain(version);
        write_command(&Vec::from_iter(words.map(str::as_bytes)), &mut bytes);
        let attempt = self.link.attempt;
        self.out.push(Output::SendToPrimary { attempt, bytes });
        self.set_link_state(match password {
            Some(_) => LinkState::Auth,
            None => LinkState::Port,
        });
    }

    fn send_psync(&mut self) {
        let request = if self.link.cached {
            PsyncRequest::after(self.history.id, self.history.offset)
        } else {
            PsyncRequest::ANEW
        };
        let args = request.to_args();
        let mut args: Vec<&[u8]> = args.iter().map(Vec::as_slice).collect();
        if self.is_failing_over() {
            args.push(b"FAILOVER");
        }
        self.send_to_primary(&[&args]);
        self.set_link_state(LinkState::Psync);
    }

    /// Handles the reply to `PSYNC` (`slaveTryPartialResynchronization`).
    fn handle_psync_reply(&mut self, line: &[u8]) {
        if self.is_failing_over() && !line.starts_with(b"+") {
            return self.abort_failover();
        }
        *self.failover = None;
        let mut words = line.split(|&byte| byte == b' ');
        match words.next().unwrap_or_default() {
            b"+FULLRESYNC" => {
                let id = words.next().and_then(ReplicationId::parse);
                let offset = words.next().and_then(super::primary::integer);
                match (id, offset.and_then(|offset| u64::try_from(offset).ok())) {
                    (Some(id), Some(offset)) => {
                        // Keep the data and its history until the snapshot is complete, so that a failed transfer loses
                        // nothing.
                        self.link.transfer = Transfer::new(id, offset);
                        self.set_link_state(LinkState::Transfer);
                    }
                    _ => self.handshake_failed("FULLRESYNC does not name a history and an offset"),
                }
            }
            b"+CONTINUE" if self.link.cached => self.handle_continue(words.next().and_then(ReplicationId::parse)),
            b"+CONTINUE" => self.handshake_failed("CONTINUE answers one who asked to start anew"),
            // NOMASTERLINK and LOADING mean "retry later". Any other error means that the primary lacks PSYNC, which
            // every server since 2.8 has. In both cases the next cron run retries.
            _ => {
                let reason = alloc::format!("PSYNC was answered with {:?}", text(line));
                self.handshake_failed(&reason);
            }
        }
    }

    /// Handles `+CONTINUE`. If the replication ID changed, disconnects our own replicas so that they learn the new one.
    fn handle_continue(&mut self, id: Option<ReplicationId>) {
        if let Some(id) = id.filter(|id| *id != self.history.id) {
            self.history = self.history.fork(id);
            let history = self.history;
            self.history_changed(HistoryCause::Continued);
            self.out.trace(|| Trace::HistoryRenamed { history });
            self.disconnect_replicas();
        }
        self.link_up();
        if self.backlog.is_none() {
            self.create_backlog();
        }
    }

    fn link_up(&mut self) {
        self.link.cached = false;
        self.link.down_since_s = None;
        self.link.heard_s = self.now_s();
        self.set_link_state(LinkState::Connected);
    }

    fn handshake_failed(&mut self, reason: &str) {
        self.cancel_attempt(reason);
    }

    // ---- the snapshot

    fn handle_snapshot_header(&mut self, line: &[u8]) {
        match self.link.transfer.parse_header(line) {
            Ok(size) => {
                self.out.push(Output::SnapshotBegins { size });
                // An empty snapshot is already complete.
                self.consume_snapshot_bytes(&[]);
            }
            Err(reason) => {
                self.cancel_attempt(&reason);
                // Here the server reconnects at once, without waiting for the cron.
                self.connect();
            }
        }
    }

    fn consume_snapshot_bytes<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        let (chunk, rest) = self.link.transfer.consume(bytes);
        if !chunk.is_empty() {
            self.out.push(Output::SnapshotBytes(chunk));
        }
        if self.link.transfer.is_loading() {
            // `replicationAttachToNewMaster`: the old data is discarded now, so its history cannot be continued.
            self.link.cached = false;
            self.disconnect_replicas();
            self.backlog = None;
            self.set_stream_database(0);
            self.out.push(Output::LoadSnapshot);
        }
        rest
    }

    fn finish_full_resync(&mut self) {
        let transfer = core::mem::take(&mut self.link.transfer);
        let Some((id, offset)) = transfer.history() else {
            return;
        };
        self.history = History {
            id,
            offset,
            second: None,
        };
        self.history_changed(HistoryCause::Loaded);
        self.link_up();
        self.create_backlog();
        if transfer.is_marked() {
            // The primary holds the stream back until we acknowledge the end of the snapshot.
            self.send_ack();
        }
        self.apply_stream();
        if core::mem::take(&mut self.link.closed) && self.link.state == LinkState::Connected {
            self.primary_lost();
        }
    }

    // ---- the stream

    /// Applies each complete command: advances the offset, and forwards the command to our own replicas.
    fn apply_stream(&mut self) {
        loop {
            match self.link.stream.next() {
                Ok(Some(command)) => {
                    let is = |index: usize, name: &[u8]| {
                        command
                            .args
                            .get(index)
                            .is_some_and(|arg| arg.eq_ignore_ascii_case(name))
                    };
                    if is(0, b"REPLCONF") {
                        // The acknowledged offset excludes the `GETACK` itself.
                        if is(1, b"GETACK") {
                            self.send_ack();
                        }
                        self.feed(&command.raw);
                        continue;
                    }
                    self.feed(&command.raw);
                    if is(0, b"SELECT") {
                        let database = command.args.get(1).and_then(|text| super::primary::integer(text));
                        self.set_stream_database(database.and_then(|number| number.try_into().ok()).unwrap_or(0));
                    }
                    if !is(0, b"PING") {
                        let offset = self.history.offset;
                        self.out.push(Output::Apply {
                            args: command.args,
                            offset,
                        });
                    }
                }
                Ok(None) => return,
                Err(reason) => {
                    self.disconnect();
                    self.handle_protocol_error(&reason);
                    return;
                }
            }
        }
    }

    /// Drops the link after a protocol error, which rules out a partial resynchronization.
    fn handle_protocol_error(&mut self, reason: &str) {
        let attempt = self.link.attempt;
        self.out.trace(|| Trace::AttemptFailed {
            attempt,
            reason: reason.into(),
        });
        self.primary_lost();
        self.link.cached = false;
    }

    /// `replicationSendAck`.
    pub(super) fn send_ack(&mut self) {
        if self.link.state == LinkState::Connected && !self.link.closed {
            let offset = alloc::format!("{}", self.history.offset);
            self.send_to_primary(&[&[b"REPLCONF", b"ACK", offset.as_bytes()]]);
        }
    }

    // ---- once a second

    /// The replica's part of `replicationCron`.
    pub(super) fn cron_link(&mut self) {
        if self.is_primary() {
            return;
        }
        let limit_s = self.config.timeout_s;
        let now_s = self.now_s();
        let timed_out = |since_s: i64| u64::try_from(now_s - since_s).is_ok_and(|silent_s| silent_s > limit_s);
        match self.link.state {
            // An empty line keeps the primary from timing out (`replicationSendNewlineToMaster`).
            LinkState::Transfer if self.link.transfer.is_loading() => {
                if !self.link.closed {
                    let (attempt, bytes) = (self.link.attempt, Vec::from(*b"\n"));
                    self.out.push(Output::SendToPrimary { attempt, bytes });
                }
                return;
            }
            LinkState::Transfer if timed_out(self.link.transfer_s) => {
                self.cancel_attempt("timeout receiving the snapshot");
                self.connect();
            }
            LinkState::Connected if timed_out(self.link.heard_s) => {
                let silent_s = now_s - self.link.heard_s;
                self.out.trace(|| Trace::PrimaryTimedOut { silent_s });
                self.disconnect();
                self.primary_lost();
            }
            state if (state == LinkState::Connecting || state.is_handshake()) && timed_out(self.link.transfer_s) => {
                self.cancel_attempt("timeout connecting to the primary");
                self.connect();
            }
            _ => {}
        }
        if self.link.state == LinkState::Connect {
            self.connect();
        }
        self.send_ack();
    }
}

fn text(line: &[u8]) -> String {
    String::from_utf8_lossy(line).into_owned()
}
