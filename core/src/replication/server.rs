//! The server's state machine: its state, role changes and timers.

use alloc::string::String;
use alloc::vec::Vec;

use super::backlog::Backlog;
use super::config::Config;
use super::error::{Error, Refusal};
use super::failover::Failover;
use super::id::{self, ReplicationId};
use super::output::{HistoryCause, Outbox, Output};
use super::primary::Replicas;
use super::psync::{History, SecondId};
use super::replica::{Link, LinkState, PrimaryAddress};
use super::trace::Trace;
use super::wait::Waits;
use crate::added::Added;
use crate::host::same_host;
use crate::random::Random;
use crate::secrets::debug_only;

/// The interval of the replication cron (`replicationCron`), in milliseconds.
const CRON_MS: u64 = 1_000;

/// The replication state that survives a restart in a snapshot (`repl-id` and `repl-offset` of an RDB file).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Stored {
    /// The replication ID of the stored data.
    pub id: ReplicationId,
    /// The replication offset of the stored data, in bytes.
    pub offset: u64,
}

/// The kind of data access that a client's command needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Access {
    /// The command only reads data.
    Read,
    /// The command may change data, or is a script or transaction that may.
    Write,
}

/// The replication logic of one Redis server, as a state machine without IO. See the [module](super) for the contract.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Server {
    pub(super) config: Config,
    pub(super) now_ms: u64,
    pub(super) random: Random,
    pub(super) history: History,
    /// Without a backlog the offset does not advance: the stream starts with the first replica.
    pub(super) backlog: Option<Backlog>,
    pub(super) replicas: Replicas,
    pub(super) link: Link,
    pub(super) waits: Waits,
    pub(super) out: Outbox,
    cron_at_ms: u64,
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) failover: Added<Option<Failover>, 3>,
    /// The Valkey version that is announced to a primary.
    #[cfg_attr(feature = "serde", serde(default))]
    pub(super) version: Added<Option<(u8, u8, u8)>, 5>,
}

debug_only!(Server { config });

impl Server {
    /// Creates a primary without data, like a newly started `redis-server`. The first cron run is due at `now_ms`.
    ///
    /// # Errors
    /// [`Error::Config`] if a setting is out of range.
    pub fn new(config: Config, now_ms: u64) -> Result<Self, Error> {
        let config = config.checked().map_err(Error::Config)?;
        let mut random = Random::new(config.seed);
        let history = History {
            id: id::generate(&mut random),
            offset: 0,
            second: None,
        };
        Ok(Self {
            now_ms,
            random,
            history,
            backlog: None,
            replicas: Replicas::new(seconds(now_ms)),
            link: Link::default(),
            waits: Waits::default(),
            out: Outbox::new(config.trace),
            cron_at_ms: now_ms,
            failover: Added::default(),
            version: Added::default(),
            config,
        })
    }

    /// Creates a server that restarts from a snapshot on disk, as a primary or as a replica of `primary`.
    ///
    /// A replica requests a partial resynchronization from the stored offset. A primary generates a new replication ID
    /// and keeps the stored one as its second ID, so that its replicas can resynchronize partially
    /// (`loadDataFromDisk`).
    ///
    /// # Errors
    /// [`Error::Config`] if a setting is out of range, or [`Error::Stored`] if the offset is 2^63 or more.
    pub fn restore(
        config: Config,
        stored: Stored,
        primary: Option<PrimaryAddress>,
        now_ms: u64,
    ) -> Result<Self, Error> {
        let mut server = Self::new(config, now_ms)?;
        let Stored { id, offset } = stored;
        if i64::try_from(offset).is_err() {
            return Err(Error::Stored(offset));
        }
        server.history.offset = offset;
        match primary {
            Some(primary) => {
                server.history.id = id;
                server.link.primary = Some(primary);
                server.link.cached = true;
                server.link.state = LinkState::Connect;
            }
            None => {
                server.history.second = Some(SecondId { id, offset: offset + 1 });
                server.create_backlog();
            }
        }
        Ok(server)
    }

    /// Returns the next output, or `None` if there is none.
    pub fn poll(&mut self) -> Option<Output> {
        self.out.pop()
    }

    /// Appends all outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    // ---- inputs

    /// Runs the timers that are due at `now_ms`, in milliseconds of Unix time. Call this at
    /// [`next_tick_ms`](Self::next_tick_ms), or every 100 ms. However late the call is, the cron runs only once.
    pub fn tick(&mut self, now_ms: u64) {
        self.now_ms = now_ms;
        self.expire_waits();
        // The server schedules its cron by loop count, so setting the clock back must not stop it.
        let set_back = self.cron_at_ms.saturating_sub(now_ms) > CRON_MS;
        if now_ms >= self.cron_at_ms || set_back {
            self.cron_at_ms = now_ms.saturating_add(CRON_MS);
            self.cron();
        }
        self.finish();
    }

    /// Runs the steps of `replicationCron`, in the server's order.
    fn cron(&mut self) {
        self.cron_link();
        self.cron_replicas();
    }

    /// Executes `REPLICAOF host port`. Returns false, and does nothing, if that is already the primary.
    ///
    /// A demoted primary requests a partial resynchronization from its own ID and offset, so it keeps its data if the
    /// new primary has all of it. The server's own replicas stay connected (`replicationSetMaster`).
    pub fn replicate_from(&mut self, host: &str, port: u16, now_ms: u64) -> bool {
        self.now_ms = now_ms;
        let address = PrimaryAddress {
            host: host.into(),
            port,
        };
        let same = |old: &PrimaryAddress| same_host(&old.host, host) && old.port == port;
        if self.link.primary.as_ref().is_some_and(same) {
            return false;
        }
        let was_primary = self.is_primary();
        // Clear the address first, so that closing the link does not reconnect.
        self.link.primary = None;
        self.close_link();
        self.waits.break_all(&mut self.out);
        self.link.primary = Some(address);
        if was_primary {
            self.link.cached = true;
            let history = self.history;
            self.out.trace(|| Trace::Demoted { history });
        }
        self.set_link_state(LinkState::Connect);
        self.connect();
        self.finish();
        true
    }

    /// Executes `REPLICAOF NO ONE`. Returns false, and does nothing, if the server is already a primary.
    ///
    /// The server generates a new replication ID, and keeps the old one as its second ID up to the current offset. It
    /// disconnects its replicas, so that they reconnect and learn the new ID (`replicationUnsetMaster`).
    pub fn promote(&mut self, now_ms: u64) -> bool {
        self.now_ms = now_ms;
        if self.is_primary() {
            return false;
        }
        self.link.primary = None;
        self.close_link();
        self.link.cached = false;
        *self.failover = None;
        self.history = self.history.fork(id::generate(&mut self.random));
        let history = self.history;
        self.history_changed(HistoryCause::Promoted);
        self.disconnect_replicas();
        self.set_link_state(LinkState::None);
        self.replicas.selected = None;
        self.replicas.none_since_s = self.now_s();
        self.link.down_since_s = None;
        self.out.trace(|| Trace::Promoted { history });
        self.finish();
        true
    }

    /// Replaces the settings (`CONFIG SET`), and recounts the good replicas at once.
    ///
    /// # Errors
    /// [`Error::Config`] if a setting is out of range.
    pub fn configure(&mut self, config: Config, now_ms: u64) -> Result<(), Error> {
        let config = config.checked().map_err(Error::Config)?;
        self.now_ms = now_ms;
        self.out.trace = config.trace;
        self.config = config;
        if let Some(backlog) = &mut self.backlog {
            backlog.resize(self.config.backlog_size);
        }
        self.count_good_replicas();
        Ok(())
    }

    /// Checks whether replication allows a client's command. Changes nothing and emits no output.
    ///
    /// # Errors
    /// The first [`Refusal`] that applies, in the order of the server's checks (`processCommand`).
    pub fn check(&self, access: Access) -> Result<(), Refusal> {
        let writes = access == Access::Write;
        if writes && self.is_primary() && self.lacks_replicas() {
            Err(Refusal::NoReplicas)
        } else if writes && !self.is_primary() && self.config.read_only {
            Err(Refusal::ReadOnly)
        } else if !self.is_primary() && !self.link_is_up() && !self.config.serve_stale {
            Err(Refusal::MasterDown)
        } else {
            Ok(())
        }
    }

    /// Propagates a client's write to the replicas; call this before executing it. Returns the replication offset after
    /// the write, to pass to [`wait`](Self::wait).
    ///
    /// A write to a writable replica stays local. The offset does not advance until the first replica has attached.
    ///
    /// # Errors
    /// [`Error::Refused`] if the server does not accept writes. Do not execute the write then.
    pub fn write(&mut self, database: u32, command: &[&[u8]], now_ms: u64) -> Result<u64, Error> {
        self.now_ms = now_ms;
        if let Err(refusal) = self.check(Access::Write) {
            let (good, needed) = (self.replicas.good, self.config.min_replicas_to_write);
            self.out.trace(|| Trace::Refused { refusal, good, needed });
            return Err(Error::Refused(refusal));
        }
        Ok(self.propagate(database, command, now_ms))
    }

    /// Propagates a command that the write checks do not apply to, such as `PUBLISH` or the deletion of an expired key.
    /// Returns the replication offset after it.
    pub fn propagate(&mut self, database: u32, command: &[&[u8]], now_ms: u64) -> u64 {
        self.now_ms = now_ms;
        self.propagate_command(Some(database), command);
        self.history.offset
    }

    /// Runs the work that ends every input (`beforeSleep`).
    pub(super) fn finish(&mut self) {
        self.serve_waits();
        self.advance_failover();
    }

    // ---- queries

    /// Returns whether the server is a primary.
    pub fn is_primary(&self) -> bool {
        self.link.primary.is_none()
    }

    /// Returns the server's replication IDs and offset.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the replication ID and offset to store in a snapshot, for [`restore`](Self::restore).
    pub fn stored(&self) -> Stored {
        Stored {
            id: self.history.id,
            offset: self.history.offset,
        }
    }

    /// Returns the replication backlog, or `None` if there is none, as before the first replica attaches.
    pub fn backlog(&self) -> Option<&Backlog> {
        self.backlog.as_ref()
    }

    /// Returns the settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the time when [`tick`](Self::tick) is next due, in milliseconds of Unix time.
    pub fn next_tick_ms(&self) -> u64 {
        self.waits
            .next_deadline_ms()
            .map_or(self.cron_at_ms, |wait| wait.min(self.cron_at_ms))
    }

    /// Returns a hash of the server's whole state, the same on every platform and in every language.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- shared with the other modules

    /// Returns the time in whole seconds (`server.unixtime`), the unit of all lags and timeouts.
    pub(super) fn now_s(&self) -> i64 {
        seconds(self.now_ms)
    }

    pub(super) fn create_backlog(&mut self) {
        self.backlog = Some(Backlog::new(self.config.backlog_size, self.history.offset));
        let history = self.history;
        self.out.trace(|| Trace::BacklogCreated { history });
    }

    /// Starts a history that is unrelated to the previous one (`changeReplicationId`, `clearReplicationId2`).
    pub(super) fn renew_history(&mut self) {
        self.history.id = id::generate(&mut self.random);
        self.history.second = None;
        self.history_changed(HistoryCause::Renewed);
    }

    pub(super) fn history_changed(&mut self, cause: HistoryCause) {
        let history = self.history;
        self.out.push(Output::HistoryChanged { history, cause });
    }

    /// Generates the end marker of a diskless snapshot: 40 random hex digits.
    pub(super) fn random_mark(&mut self) -> String {
        alloc::format!("{}", id::generate(&mut self.random))
    }
}

fn seconds(now_ms: u64) -> i64 {
    // Any `u64` divided by 1,000 fits in `i64`.
    (now_ms / 1_000) as i64
}
