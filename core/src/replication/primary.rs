//! The primary's side of replication. A replica with replicas of its own uses it too.

use alloc::string::String;
use alloc::vec::Vec;

use super::ReplicaId;
use super::error::Error;
use super::output::{Framing, Output};
use super::psync::{self, PsyncRequest, Resync};
use super::replica::LinkState;
use super::server::Server;
use super::trace::Trace;
use crate::added::Added;
use crate::resp::write_command;

/// The synchronization state of a replica, as its primary sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ReplicaState {
    /// The connection has not sent `PSYNC` or `SYNC` yet, and may be an ordinary client.
    Handshake,
    /// The replica is waiting for a snapshot to start.
    WaitSnapshotStart,
    /// The replica is waiting for its snapshot to be taken, or is receiving a diskless snapshot.
    WaitSnapshotEnd,
    /// The replica is receiving a snapshot from disk.
    SendSnapshot,
    /// The replica is synchronized, and receives the replication stream.
    Online,
}

impl ReplicaState {
    /// Returns the name of the state in `INFO replication`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Handshake => "handshake",
            Self::WaitSnapshotStart | Self::WaitSnapshotEnd => "wait_bgsave",
            Self::SendSnapshot => "send_bulk",
            Self::Online => "online",
        }
    }
}

/// A connected replica, as its primary sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Replica {
    /// The ID of the replica's connection.
    pub id: ReplicaId,
    /// The replica's address: the one that it announced, or else the source address of its connection.
    pub ip: String,
    /// The listening port that the replica announced, or 0.
    pub port: i64,
    /// Whether the replica supports snapshots of unknown length (`capa eof`).
    pub eof: bool,
    /// Whether the replica supports a change of replication ID in a partial resynchronization (`capa psync2`).
    pub psync2: bool,
    /// The replica's synchronization state.
    pub state: ReplicaState,
    /// The highest replication offset that the replica has acknowledged.
    pub ack_offset: u64,
    /// The time of the replica's last acknowledgement, in seconds of Unix time.
    pub ack_s: i64,
    /// The stream since the replica's snapshot, buffered until it can be sent.
    held: Vec<u8>,
    /// The replication offset of the replica's snapshot.
    snapshot_offset: u64,
    /// Whether the stream starts only at the next acknowledgement. Sent earlier, it could be mistaken for part of the
    /// diskless snapshot.
    starts_on_ack: bool,
    /// The time of the replica's last command, in seconds.
    heard_s: i64,
    /// Whether the replica sent `SYNC`, and so supports neither `+FULLRESYNC` nor acknowledgements
    /// (`CLIENT_PRE_PSYNC`).
    #[cfg_attr(feature = "serde", serde(default))]
    used_sync: Added<bool, 4>,
}

impl Replica {
    /// Returns whether the replica is synchronized and receives the replication stream.
    pub fn is_online(&self) -> bool {
        self.state == ReplicaState::Online
    }

    fn is_attached(&self) -> bool {
        self.state != ReplicaState::Handshake
    }
}

/// All replicas of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Replicas {
    /// In the order in which they were attached.
    list: Vec<Replica>,
    /// The number of good replicas at the last count (`repl_good_slaves_count`). Writes depend on this number, not on
    /// the current lag.
    pub(super) good: u64,
    snapshot: Option<Snapshot>,
    /// The database that the stream has selected (`slaveseldb`).
    pub(super) selected: Option<u32>,
    /// The time when the last replica disconnected, in seconds.
    pub(super) none_since_s: i64,
    loops: u64,
}

/// The snapshot in progress. There is at most one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Snapshot {
    diskless: bool,
    taken: bool,
}

impl Replicas {
    pub(super) fn new(now_s: i64) -> Self {
        Self {
            list: Vec::new(),
            good: 0,
            snapshot: None,
            selected: None,
            none_since_s: now_s,
            loops: 0,
        }
    }

    /// Iterates over the replicas that have sent `PSYNC` or `SYNC`.
    pub(super) fn attached(&self) -> impl Iterator<Item = &Replica> {
        self.list.iter().filter(|replica| replica.is_attached())
    }

    fn position(&self, id: ReplicaId) -> Result<usize, Error> {
        let position = self.list.iter().position(|replica| replica.id == id);
        position.ok_or(Error::UnknownReplica(id))
    }

    fn any_in_state(&self, state: ReplicaState) -> bool {
        self.list.iter().any(|replica| replica.state == state)
    }
}

impl Server {
    // ---- inputs

    /// Registers a replica connection from `ip` under the ID `replica`. Call this when the connection opens, or at the
    /// latest before passing on its first `REPLCONF`, `PSYNC` or `SYNC`.
    ///
    /// # Errors
    /// [`Error::DuplicateReplica`] if the ID is in use, or [`Error::TooManyReplicas`] at the connection limit.
    pub fn accept(&mut self, replica: ReplicaId, ip: &str, now_ms: u64) -> Result<(), Error> {
        if self.replicas.position(replica).is_ok() {
            return Err(Error::DuplicateReplica(replica));
        }
        if self.replicas.list.len() >= self.config.max_replicas {
            return Err(Error::TooManyReplicas(self.replicas.list.len()));
        }
        self.now_ms = now_ms;
        self.replicas.list.push(Replica {
            id: replica,
            ip: ip.into(),
            port: 0,
            eof: false,
            psync2: false,
            state: ReplicaState::Handshake,
            ack_offset: 0,
            ack_s: 0,
            held: Vec::new(),
            snapshot_offset: 0,
            starts_on_ack: false,
            heard_s: self.now_s(),
            used_sync: Added(false),
        });
        Ok(())
    }

    /// Handles a `PING`, `REPLCONF`, `PSYNC` or `SYNC` received on a replica's connection. Authorization and all other
    /// commands are up to the caller.
    ///
    /// Pass empty `args` when bytes arrive that contain no command. A replica sends empty lines while it loads a
    /// snapshot, and would otherwise time out.
    ///
    /// # Errors
    /// [`Error::UnknownReplica`] if the connection is not registered, or [`Error::NotReplication`] for another command.
    pub fn request(&mut self, replica: ReplicaId, args: &[&[u8]], now_ms: u64) -> Result<(), Error> {
        let index = self.replicas.position(replica)?;
        let Some(&name) = args.first() else {
            self.now_ms = now_ms;
            if self.replicas.list[index].is_attached() {
                self.replicas.list[index].ack_s = self.now_s();
            }
            return Ok(());
        };
        let is = |command: &[u8]| name.eq_ignore_ascii_case(command);
        if !(is(b"PING") || is(b"REPLCONF") || is(b"PSYNC") || is(b"SYNC")) {
            return Err(Error::NotReplication(String::from_utf8_lossy(name).into_owned()));
        }
        self.now_ms = now_ms;
        self.replicas.list[index].heard_s = self.now_s();
        if is(b"PING") {
            self.out.send(replica, *b"+PONG\r\n");
        } else if is(b"REPLCONF") {
            if let Some(reply) = self.replconf(index, &args[1..]) {
                self.out.send(replica, reply);
            }
        } else {
            self.sync(index, args);
        }
        self.finish();
        Ok(())
    }

    /// Call this when a replica's connection closes.
    ///
    /// # Errors
    /// [`Error::UnknownReplica`] if the connection is not registered.
    pub fn replica_closed(&mut self, replica: ReplicaId, now_ms: u64) -> Result<(), Error> {
        let index = self.replicas.position(replica)?;
        self.now_ms = now_ms;
        self.remove_replica(index);
        self.finish();
        Ok(())
    }

    /// Call this when the snapshot requested by [`Output::TakeSnapshot`] is taken, or with `ok` false if that failed.
    ///
    /// # Errors
    /// [`Error::NoSnapshotWanted`] if no request is pending.
    pub fn snapshot_taken(&mut self, ok: bool, now_ms: u64) -> Result<(), Error> {
        let Some(snapshot) = self.replicas.snapshot.as_mut().filter(|snapshot| !snapshot.taken) else {
            return Err(Error::NoSnapshotWanted);
        };
        snapshot.taken = true;
        let diskless = snapshot.diskless;
        self.now_ms = now_ms;
        let waiting = |replica: &&Replica| replica.state == ReplicaState::WaitSnapshotEnd;
        let ids: Vec<ReplicaId> = self
            .replicas
            .list
            .iter()
            .filter(waiting)
            .map(|replica| replica.id)
            .collect();
        for replica in ids {
            if !ok {
                self.close_replica(replica);
                continue;
            }
            let framing = if diskless {
                Framing::Mark(self.random_mark())
            } else {
                self.set_replica_state(replica, ReplicaState::SendSnapshot);
                Framing::Length
            };
            self.out.push(Output::SendSnapshot { replica, framing });
        }
        self.end_snapshot();
        self.finish();
        Ok(())
    }

    /// Call this when the last byte of the snapshot is sent to `replica`, or with `ok` false if the transfer failed.
    ///
    /// # Errors
    /// [`Error::UnknownReplica`] if the connection is not registered, or [`Error::NotSending`] if it has no transfer.
    pub fn snapshot_sent(&mut self, replica: ReplicaId, ok: bool, now_ms: u64) -> Result<(), Error> {
        let index = self.replicas.position(replica)?;
        let streamed = self
            .replicas
            .snapshot
            .is_some_and(|snapshot| snapshot.diskless && snapshot.taken);
        let from_disk = match self.replicas.list[index].state {
            ReplicaState::SendSnapshot => true,
            ReplicaState::WaitSnapshotEnd if streamed => false,
            _ => return Err(Error::NotSending(replica)),
        };
        self.now_ms = now_ms;
        if ok {
            self.put_online(index);
            if from_disk {
                self.start_stream(index);
            } else {
                self.replicas.list[index].starts_on_ack = true;
            }
        } else {
            self.close_replica(replica);
        }
        self.end_snapshot();
        self.finish();
        Ok(())
    }

    // ---- queries

    /// Iterates over the replicas that have sent `PSYNC` or `SYNC`, in the order in which they did.
    pub fn replicas(&self) -> impl Iterator<Item = &Replica> {
        self.replicas.attached()
    }

    /// Returns the number of good replicas at the last count (`min_slaves_good_slaves`). They are counted once a
    /// second, and whenever one comes online or disconnects. They are not counted, and the number starts at 0, unless
    /// both `min-replicas` settings are non-zero.
    pub fn good_replicas(&self) -> u64 {
        self.replicas.good
    }

    // ---- handshake

    /// Executes `REPLCONF`, and returns the reply if there is one (`replconfCommand`).
    fn replconf(&mut self, index: usize, options: &[&[u8]]) -> Option<Vec<u8>> {
        if !options.len().is_multiple_of(2) {
            return Some(b"-ERR syntax error\r\n".to_vec());
        }
        for &[option, value] in options.as_chunks().0 {
            let is = |name: &[u8]| option.eq_ignore_ascii_case(name);
            let replica = &mut self.replicas.list[index];
            if is(b"listening-port") {
                match integer(value) {
                    Some(port) => replica.port = port,
                    None => return Some(b"-ERR value is not an integer or out of range\r\n".to_vec()),
                }
            } else if is(b"ip-address") {
                // NET_HOST_STR_LEN.
                if value.len() >= 256 {
                    let text = alloc::format!(
                        "-ERR REPLCONF ip-address provided by replica instance is too long: {} bytes\r\n",
                        value.len()
                    );
                    return Some(text.into_bytes());
                }
                replica.ip = String::from_utf8_lossy(value).into_owned();
            } else if is(b"capa") {
                replica.eof |= value.eq_ignore_ascii_case(b"eof");
                replica.psync2 |= value.eq_ignore_ascii_case(b"psync2");
            } else if is(b"ack") {
                self.handle_ack(index, value);
                return None;
            } else if is(b"getack") {
                if self.link.state == LinkState::Connected {
                    self.send_ack();
                }
                return None;
            } else {
                let mut text = b"-ERR Unrecognized REPLCONF option: ".to_vec();
                text.extend(
                    option
                        .iter()
                        .map(|&byte| if matches!(byte, b'\r' | b'\n') { b' ' } else { byte }),
                );
                text.extend(b"\r\n");
                return Some(text);
            }
        }
        Some(b"+OK\r\n".to_vec())
    }

    /// Handles `REPLCONF ACK`. Any acknowledgement makes a replica good: lag is the time since the last one, not the
    /// number of missing bytes.
    fn handle_ack(&mut self, index: usize, value: &[u8]) {
        let now_s = self.now_s();
        let replica = &mut self.replicas.list[index];
        let Some(offset) = integer(value).filter(|_| replica.is_attached()) else {
            return;
        };
        let offset = u64::try_from(offset).unwrap_or(0);
        replica.ack_offset = replica.ack_offset.max(offset);
        replica.ack_s = now_s;
        let (id, starts) = (replica.id, replica.starts_on_ack && replica.is_online());
        let behind = self.history.offset.saturating_sub(offset);
        self.out.trace(|| Trace::Acknowledged {
            replica: id,
            offset,
            behind,
        });
        if starts {
            self.start_stream(index);
        }
    }

    /// `syncCommand`.
    fn sync(&mut self, index: usize, args: &[&[u8]]) {
        let id = self.replicas.list[index].id;
        if self.replicas.list[index].is_attached() {
            return;
        }
        let refusal = match args {
            [_, name, _, word] if word.eq_ignore_ascii_case(b"FAILOVER") => {
                if self.is_primary() {
                    Some("ERR PSYNC FAILOVER can't be sent to a master.")
                } else if super::ReplicationId::parse(name) != Some(self.history.id) {
                    Some("ERR PSYNC FAILOVER replid must match my replid.")
                } else {
                    // Our primary has stepped down in our favour. Promotion disconnects the attached replicas, which
                    // shifts the indices.
                    self.promote(self.now_ms);
                    if let Ok(index) = self.replicas.position(id) {
                        self.sync(index, &args[..3]);
                    }
                    return;
                }
            }
            _ if self.is_failing_over() => Some("NOMASTERLINK Can't SYNC while failing over"),
            _ if !self.is_primary() && self.link.state != LinkState::Connected => {
                Some("NOMASTERLINK Can't SYNC while not connected with my master")
            }
            _ => None,
        };
        if let Some(reason) = refusal {
            self.out.trace(|| Trace::PsyncRefused {
                replica: id,
                reason: reason.into(),
            });
            self.out.send(id, alloc::format!("-{reason}\r\n"));
            return;
        }
        let is_sync = args[0].eq_ignore_ascii_case(b"SYNC");
        let request = match args {
            [_] if is_sync => PsyncRequest::ANEW,
            [_, name, offset] if !is_sync => match integer(offset) {
                Some(offset) => PsyncRequest {
                    id: super::ReplicationId::parse(name),
                    offset,
                },
                None => {
                    self.out.send(id, *b"-ERR value is not an integer or out of range\r\n");
                    return;
                }
            },
            _ => {
                let name = if is_sync { "sync" } else { "psync" };
                self.out.send(
                    id,
                    alloc::format!("-ERR wrong number of arguments for '{name}' command\r\n"),
                );
                return;
            }
        };
        let resync = psync::decide(&self.history, self.backlog.as_ref(), &request);
        self.out.trace(|| Trace::PsyncDecided {
            replica: id,
            request,
            resync,
        });
        // The replica is attached now, so move it to the end of the list.
        let mut replica = self.replicas.list.remove(index);
        *replica.used_sync = is_sync;
        self.replicas.list.push(replica);
        let index = self.replicas.list.len() - 1;
        match resync {
            Resync::Partial { from, .. } => self.start_partial_resync(index, from),
            Resync::Full { .. } => self.start_full_resync(index),
        }
    }

    fn start_partial_resync(&mut self, index: usize, from: u64) {
        let (now_s, history) = (self.now_s(), self.history.id);
        let missing = self
            .backlog
            .as_ref()
            .and_then(|backlog| backlog.from(from))
            .unwrap_or_default();
        let replica = &mut self.replicas.list[index];
        replica.state = ReplicaState::Online;
        replica.ack_s = now_s;
        replica.starts_on_ack = false;
        let (id, reply) = match replica.psync2 {
            true => (replica.id, alloc::format!("+CONTINUE {history}\r\n")),
            false => (replica.id, "+CONTINUE\r\n".into()),
        };
        self.out.send(id, reply);
        self.out.send(id, missing);
        let offset = self.history.offset;
        self.out.trace(|| Trace::ReplicaOnline { replica: id, offset });
        self.count_good_replicas();
    }

    fn start_full_resync(&mut self, index: usize) {
        self.replicas.list[index].state = ReplicaState::WaitSnapshotStart;
        if self.backlog.is_none() {
            // Writes without a backlog did not advance the offset, so the old ID no longer identifies the data.
            self.renew_history();
            self.create_backlog();
        }
        let (id, eof) = (self.replicas.list[index].id, self.replicas.list[index].eof);
        match self.replicas.snapshot {
            Some(snapshot) => self.share_snapshot(index, snapshot),
            None if self.config.diskless && eof && self.config.diskless_delay_s > 0 => {
                let delay_s = self.config.diskless_delay_s;
                self.out.trace(|| Trace::SnapshotDelayed { replica: id, delay_s });
            }
            None => self.start_snapshot(eof),
        }
    }

    /// Lets a replica join a disk snapshot in progress, by copying another replica's buffered stream.
    fn share_snapshot(&mut self, index: usize, snapshot: Snapshot) {
        let (id, eof, psync2) = {
            let replica = &self.replicas.list[index];
            (replica.id, replica.eof, replica.psync2)
        };
        let compatible = |other: &&Replica| {
            other.state == ReplicaState::WaitSnapshotEnd && (eof || !other.eof) && (psync2 || !other.psync2)
        };
        let other = self
            .replicas
            .list
            .iter()
            .find(compatible)
            .filter(|_| !snapshot.diskless);
        let Some((offset, held)) = other.map(|other| (other.snapshot_offset, other.held.clone())) else {
            self.out.trace(|| Trace::SnapshotQueued { replica: id });
            return;
        };
        self.replicas.list[index].held = held;
        self.set_up_full_resync(index, offset);
        self.out.trace(|| Trace::SnapshotShared { replica: id, offset });
    }

    // ---- snapshots

    /// `startBgsaveForReplication`.
    fn start_snapshot(&mut self, all_support_eof: bool) {
        let offset = self.history.offset;
        self.replicas.snapshot = Some(Snapshot {
            diskless: self.config.diskless && all_support_eof,
            taken: false,
        });
        for index in 0..self.replicas.list.len() {
            if self.replicas.list[index].state == ReplicaState::WaitSnapshotStart {
                self.set_up_full_resync(index, offset);
            }
        }
        self.out.push(Output::TakeSnapshot { offset });
    }

    /// `replicationSetupSlaveForFullResync`.
    fn set_up_full_resync(&mut self, index: usize, offset: u64) {
        let replica = &mut self.replicas.list[index];
        replica.snapshot_offset = offset;
        replica.state = ReplicaState::WaitSnapshotEnd;
        // The new replica does not know which database is selected, so force a `SELECT`.
        self.replicas.selected = None;
        if !*replica.used_sync {
            let reply = alloc::format!("+FULLRESYNC {} {offset}\r\n", self.history.id);
            self.out.send(replica.id, reply);
        }
    }

    /// Ends the current snapshot once no replica is waiting for it, so that another can start.
    fn end_snapshot(&mut self) {
        if let Some(snapshot) = self.replicas.snapshot
            && snapshot.taken
            && !(snapshot.diskless && self.replicas.any_in_state(ReplicaState::WaitSnapshotEnd))
        {
            self.replicas.snapshot = None;
        }
    }

    fn set_replica_state(&mut self, id: ReplicaId, state: ReplicaState) {
        if let Ok(index) = self.replicas.position(id) {
            self.replicas.list[index].state = state;
        }
    }

    /// `replicaPutOnline`.
    fn put_online(&mut self, index: usize) {
        let now_s = self.now_s();
        let replica = &mut self.replicas.list[index];
        replica.state = ReplicaState::Online;
        replica.ack_s = now_s;
        let (id, offset) = (replica.id, replica.snapshot_offset);
        self.out.trace(|| Trace::ReplicaOnline { replica: id, offset });
        self.count_good_replicas();
    }

    /// `replicaStartCommandStream`.
    fn start_stream(&mut self, index: usize) {
        let replica = &mut self.replicas.list[index];
        replica.starts_on_ack = false;
        let held = core::mem::take(&mut replica.held);
        self.out.send(replica.id, held);
    }

    // ---- the stream

    /// Appends a command to a primary's stream. `database` is `None` for a command that needs no `SELECT`
    /// (`replicationFeedSlaves`).
    pub(super) fn propagate_command(&mut self, database: Option<u32>, command: &[&[u8]]) {
        if !self.is_primary() || self.backlog.is_none() {
            return;
        }
        let mut bytes = Vec::new();
        if let Some(database) = database
            && self.replicas.selected != Some(database)
        {
            self.replicas.selected = Some(database);
            write_command(&[b"SELECT", alloc::format!("{database}").as_bytes()], &mut bytes);
        }
        write_command(command, &mut bytes);
        self.feed(&bytes);
    }

    /// Appends to the stream.
    pub(super) fn feed(&mut self, bytes: &[u8]) {
        let Some(backlog) = &mut self.backlog else {
            return;
        };
        backlog.push(bytes);
        self.history.offset += bytes.len() as u64;
        let mut overflowed = Vec::new();
        for replica in &mut self.replicas.list {
            match replica.state {
                ReplicaState::Handshake | ReplicaState::WaitSnapshotStart => {}
                ReplicaState::Online if !replica.starts_on_ack => self.out.send(replica.id, bytes),
                _ => {
                    replica.held.extend(bytes);
                    if replica.held.len() as u64 > self.config.held_limit {
                        overflowed.push((replica.id, replica.held.len() as u64));
                    }
                }
            }
        }
        for (replica, held) in overflowed {
            self.out.trace(|| Trace::ReplicaOverflowed { replica, held });
            self.close_replica(replica);
        }
    }

    // ---- disconnection

    pub(super) fn disconnect_replicas(&mut self) {
        let ids: Vec<ReplicaId> = self.replicas.attached().map(|replica| replica.id).collect();
        for id in ids {
            self.close_replica(id);
        }
    }

    fn close_replica(&mut self, replica: ReplicaId) {
        if let Ok(index) = self.replicas.position(replica) {
            self.remove_replica(index);
            self.out.push(Output::Close { replica });
        }
    }

    /// Removes a replica, and recounts the good ones at once (`freeClient`).
    fn remove_replica(&mut self, index: usize) {
        let replica = self.replicas.list.remove(index);
        if replica.is_attached() {
            if self.replicas.attached().next().is_none() {
                self.replicas.none_since_s = self.now_s();
            }
            self.end_snapshot();
            self.count_good_replicas();
        }
    }

    // ---- counting

    /// `refreshGoodSlavesCount`.
    pub(super) fn count_good_replicas(&mut self) {
        if !self.config.counts_replicas() {
            return;
        }
        let (now_s, max_lag_s) = (self.now_s(), self.config.min_replicas_max_lag_s);
        let is_good = |replica: &&Replica| {
            replica.is_online() && u64::try_from(now_s - replica.ack_s).map_or(true, |lag| lag <= max_lag_s)
        };
        let now = self.replicas.attached().filter(is_good).count() as u64;
        let before = core::mem::replace(&mut self.replicas.good, now);
        let needed = self.config.min_replicas_to_write;
        if before != now {
            self.out.trace(|| Trace::GoodReplicasChanged { before, now, needed });
        }
    }

    /// `checkGoodReplicasStatus`.
    pub(super) fn lacks_replicas(&self) -> bool {
        self.config.counts_replicas() && self.replicas.good < self.config.min_replicas_to_write
    }

    // ---- once a second

    pub(super) fn cron_replicas(&mut self) {
        let pings = self.replicas.loops.is_multiple_of(self.config.ping_period_s);
        self.replicas.loops += 1;
        if pings && !self.is_failing_over() && self.replicas.attached().next().is_some() {
            self.propagate_command(None, &[b"PING"]);
        }
        self.send_keepalives();
        self.drop_silent_replicas();
        self.drop_unused_backlog();
        self.start_pending_snapshot();
        self.count_good_replicas();
    }

    /// Sends a newline as a keepalive to replicas that are waiting for a snapshot.
    fn send_keepalives(&mut self) {
        let streamed = self.replicas.snapshot.is_some_and(|snapshot| snapshot.diskless);
        for replica in &self.replicas.list {
            if replica.state == ReplicaState::WaitSnapshotStart
                || replica.state == ReplicaState::WaitSnapshotEnd && !streamed
            {
                self.out.send(replica.id, *b"\n");
            }
        }
    }

    fn drop_silent_replicas(&mut self) {
        let now_s = self.now_s();
        let silence = |replica: &Replica| (replica.id, now_s - replica.ack_s);
        let silent: Vec<(ReplicaId, i64)> = self
            .replicas()
            .filter(|replica| replica.is_online() && !*replica.used_sync)
            .map(silence)
            .filter(|&(_, silent_s)| u64::try_from(silent_s).is_ok_and(|silent_s| silent_s > self.config.timeout_s))
            .collect();
        for (replica, silent_s) in silent {
            self.out.trace(|| Trace::ReplicaTimedOut { replica, silent_s });
            self.close_replica(replica);
        }
    }

    /// Frees the backlog after its TTL. Later writes do not advance the offset, so the replication ID must change.
    fn drop_unused_backlog(&mut self) {
        let idle_s = self.now_s() - self.replicas.none_since_s;
        let long_enough = self.config.backlog_ttl_s > 0
            && u64::try_from(idle_s).is_ok_and(|idle_s| idle_s > self.config.backlog_ttl_s);
        if long_enough && self.is_primary() && self.backlog.is_some() && self.replicas.attached().next().is_none() {
            self.backlog = None;
            self.renew_history();
            let history = self.history;
            self.out.trace(|| Trace::BacklogFreed { idle_s, history });
        }
    }

    /// `replicationStartPendingFork`.
    fn start_pending_snapshot(&mut self) {
        if self.replicas.snapshot.is_some() {
            return;
        }
        let now_s = self.now_s();
        let waiting = |replica: &&Replica| replica.state == ReplicaState::WaitSnapshotStart;
        let (mut count, mut longest_s, mut eof) = (0, 0, true);
        for replica in self.replicas.list.iter().filter(waiting) {
            count += 1;
            longest_s = longest_s.max(now_s - replica.heard_s);
            eof &= replica.eof;
        }
        let enough = self.config.diskless_max_replicas > 0 && count >= self.config.diskless_max_replicas;
        let late = u64::try_from(longest_s).is_ok_and(|longest_s| longest_s >= self.config.diskless_delay_s);
        if count > 0 && (!self.config.diskless || enough || late) {
            self.start_snapshot(eof);
        }
    }
}

/// Parses a decimal integer as the server does: no plus sign, no leading zeros.
pub(super) fn integer(text: &[u8]) -> Option<i64> {
    let digits = text.strip_prefix(b"-").unwrap_or(text);
    let plain = match digits {
        [] => false,
        [b'0'] => text.len() == 1,
        [first, ..] => (b'1'..=b'9').contains(first),
    };
    plain.then(|| core::str::from_utf8(text).ok()?.parse().ok()).flatten()
}
