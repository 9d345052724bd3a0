//! The `MIGRATE` command, and the limits that keep it from getting its sender failed over.
//!
//! The sender serves no client and answers no ping until the command ends. Its timeout applies to each step on the
//! network, but not to serializing or freeing a key (`migrateCommand`). So only a key's size can bound those.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::cluster::operation::Cause;
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, Wait, is_error_with, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::risk::Risk;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::{Address, key_slot};
use crate::host::is_ip;
use crate::resp::{Bytes, Value};

/// The size at which a `MIGRATE` aims. A larger key is sent alone.
pub(crate) const BYTES_PER_MIGRATE: u64 = 1 << 20;

/// The speed that a move is assumed to reach, in bytes of `MEMORY USAGE`. It is a third of a usual server's.
const BYTES_PER_MS: u64 = 8_000;

/// A probe's receiver only has to read a small key and refuse it.
const PROBE_TIMEOUT_MS: u64 = 1_000;

/// The part of `timeout_ms` that is kept for the reply to a `MIGRATE` that has timed out, unless half of it is less.
const REPLY_MARGIN_MS: u64 = 3_000;

/// The number of `IOERR` replies in a row at which the operation stops.
const MAX_ATTEMPTS: u32 = 3;
/// After an `IOERR`, a sender is left to its clients for twice as long as it was blocked, and at least this long.
const MIN_REST_MS: u64 = 1_000;

/// A sender, and its receiver's address as the sender knows it.
#[derive(Clone)]
pub(crate) struct Route {
    pub(crate) from: Peer,
    to: Address,
}

impl Route {
    pub(crate) fn new(from: &Status, to: &Status) -> Self {
        let listed = from.view_of(to.id()).and_then(|line| line.address.as_ref());
        let address = listed.filter(|address| is_ip(&address.host)).unwrap_or(to.address());
        Self {
            from: from.peer.clone(),
            to: address.clone(),
        }
    }
}

#[derive(Clone)]
pub(crate) struct Key {
    pub(crate) name: Bytes,
    /// Its measured size in bytes, or else the sender's average.
    pub(crate) size: u64,
}

impl Key {
    fn describe(&self) -> String {
        const MAX_NAME: usize = 200;
        let name = String::from_utf8_lossy(&self.name[..self.name.len().min(MAX_NAME)]);
        let (slot, megabytes) = (key_slot(&self.name), self.size.div_ceil(1_000_000));
        format!("the key {name:?} (slot {slot}, about {megabytes} MB)")
    }
}

/// The harm that earlier commands have done, which a retry must not exceed.
#[derive(Clone, Default)]
pub(crate) struct Retries {
    /// The number of `IOERR` replies in a row that no node's failure explains.
    failures: u32,
    /// The last of them, and the time until which its sender is left to its clients.
    rest: Option<(Obstacle, u64)>,
    /// The keys that have blocked a sender for a node timeout.
    blocking_keys: Vec<Bytes>,
}

impl Retries {
    pub(crate) fn reset(&mut self) {
        self.failures = 0;
        self.rest = None;
    }

    /// Fails while the sender rests.
    pub(crate) fn require_rested(&self, now: u64) -> Result<(), Obstacle> {
        match &self.rest {
            Some((failure, until)) if now < *until => Err(failure.clone()),
            _ => Ok(()),
        }
    }
}

impl Planner {
    /// Returns the size of the largest key that moves within the node timeout.
    pub(crate) fn key_size_limit(&self) -> u64 {
        self.node_timeout_ms.saturating_mul(BYTES_PER_MS).max(BYTES_PER_MIGRATE)
    }

    /// Returns the size of the largest key that needs neither a refusal nor a warning.
    pub(crate) fn harmless_size(&self) -> u64 {
        match self.config.allow_large_keys {
            true => BYTES_PER_MIGRATE,
            false => self.key_size_limit(),
        }
    }

    /// Returns whether a key could outlast the ordinary timeout on a slow server.
    fn is_large(&self, size: u64) -> bool {
        size > (self.key_size_limit() / 10).max(BYTES_PER_MIGRATE)
    }

    /// Returns the timeout of an ordinary `MIGRATE`. The server may wait twice, as it retries once by itself.
    pub(crate) fn migrate_timeout_ms(&self) -> u64 {
        self.within_timeout(self.node_timeout_ms / 3)
    }

    /// Shortens the timeout of a `MIGRATE`, so that its reply arrives within `timeout_ms`.
    fn within_timeout(&self, wanted_ms: u64) -> u64 {
        let margin_ms = REPLY_MARGIN_MS.min(self.config.timeout_ms / 2);
        wanted_ms.max(100).min(self.config.timeout_ms - margin_ms)
    }

    /// Returns whether a command on a key of this size may take all of `timeout_ms`.
    pub(crate) fn needs_patience(&self, size: u64) -> bool {
        self.is_large(size) || self.may_block(size)
    }

    fn may_block(&self, size: u64) -> bool {
        self.config.allow_large_keys && size > BYTES_PER_MIGRATE
    }

    /// Fails if a key could block its sender for the node timeout, unless that is allowed and has not happened yet.
    pub(crate) fn require_movable(&mut self, from: &Address, key: &Key) -> Result<(), Obstacle> {
        if self.retries.blocking_keys.contains(&key.name) {
            let reason = "is still there after it has blocked its source, probably because of a failover; raise \
                          cluster-node-timeout on all nodes";
            return Err(too_large(from, format!("{} {reason}", key.describe())));
        }
        if key.size <= self.key_size_limit() {
            if self.may_block(key.size) {
                let cause = "large keys are allowed, so each may block it until the operation's timeout";
                self.warn(format!("{from}: {cause}; with a slow node, that can cause a failover"));
            }
            return Ok(());
        }
        let risk = format!(
            "{} may block it for longer than the node timeout of {} ms, which can cause a failover",
            key.describe(),
            self.node_timeout_ms
        );
        if self.config.allow_large_keys {
            self.warn(format!("{from}: {risk}"));
            return Ok(());
        }
        let enough = key.size.div_ceil(BYTES_PER_MS).next_multiple_of(1_000);
        let remedy = format!("raise cluster-node-timeout to {enough} on all nodes or split the key");
        Err(too_large(from, format!("{risk}; {remedy}")).unless(Risk::LargeKeys))
    }

    /// `REPLACE` is never used: after a timeout, the receiver could still overwrite a newer value.
    pub(crate) fn migrate(&self, route: &Route, database: u32, keys: &[Key]) -> Pipeline {
        let timeout_ms = match keys {
            [key] if self.may_block(key.size) => self.within_timeout(u64::MAX),
            // It gets one attempt. The sender needs about a third of a key's time to serialize it, so even a key at the
            // size limit leaves this much of the node timeout to the receiver.
            [key] if self.is_large(key.size) => self.within_timeout(self.node_timeout_ms / 3 * 2),
            _ => self.migrate_timeout_ms(),
        };
        self.migrate_command(route, database, timeout_ms, &[], keys)
    }

    /// Offers the receiver a copy of a key whose slot it does not import. It answers `MOVED` only after it has accepted
    /// the login and the permission (`processCommand`), so this proves the route without a write.
    pub(crate) fn probe(&self, route: &Route, database: u32, key: Key) -> Pipeline {
        let timeout_ms = self.migrate_timeout_ms().min(PROBE_TIMEOUT_MS);
        self.migrate_command(route, database, timeout_ms, &["COPY"], &[key])
    }

    fn migrate_command(&self, route: &Route, database: u32, timeout_ms: u64, more: &[&str], keys: &[Key]) -> Pipeline {
        let numbers = [route.to.port.into(), database.into(), timeout_ms];
        let [port, number, timeout] = numbers.map(|number| number.to_string());
        let mut words = Vec::from(["MIGRATE", &route.to.host, &port, "", &number, &timeout]);
        words.extend(more);
        match self.config.login()[..] {
            [password] => words.extend(["AUTH", password]),
            [username, password] => words.extend(["AUTH2", username, password]),
            _ => {}
        }
        words.push("KEYS");
        Pipeline::in_database(database).and_bytes(&words, &Vec::from_iter(keys.iter().map(|key| &*key.name)))
    }

    pub(crate) fn probed(&mut self, route: &Route, replies: &[Value]) -> Result<(), Obstacle> {
        let Some(reply) = replies.last() else { return Ok(()) };
        let from = &route.from.address;
        // An atomic migration has a login of its own.
        let is_reached = self.is_atomic && !is_error_with(reply, "IOERR");
        if is_reached || is_error_with(reply, "Target instance replied with error: MOVED") {
            self.retries.reset();
        } else if is_error_with(reply, "IOERR") || is_error_with(reply, "Target instance") {
            return self.migrated(route, &[], replies);
        } else if text(reply) == "OK" {
            let reason = format!("leads from {from} to a server that takes keys of slots that it does not serve");
            return Err(Obstacle::invalid(&route.to, reason));
        } else if let Err(refusal) = require_success(from, replies) {
            if !self.is_read_only() {
                return Err(refusal);
            }
            self.note_problem(format!("the route to {} is not tested: {}", route.to, refusal.text()));
        }
        Ok(())
    }

    /// Handles any reply to `MIGRATE` but `BUSYKEY`.
    pub(crate) fn migrated(&mut self, route: &Route, keys: &[Key], replies: &[Value]) -> Result<(), Obstacle> {
        let Some(reply) = replies.last() else { return Ok(()) };
        let (from, blocked_ms) = (&route.from.address, self.now - self.sent_at);
        let single = match keys {
            [key] if key.size > BYTES_PER_MIGRATE => Some(key),
            _ => None,
        };
        if is_error_with(reply, "IOERR") {
            return Err(self.network_failed(route, single, &text(reply), blocked_ms));
        }
        let is_from_target = is_error_with(reply, "Target instance");
        require_success(if is_from_target { &route.to } else { from }, replies)?;
        if text(reply) == "OK" {
            self.has_progressed = true;
            self.inventory.keys_in_batch += keys.len() as u64;
            self.retries.reset();
        }
        if let Some(key) = single.filter(|_| blocked_ms >= self.node_timeout_ms) {
            self.retries.blocking_keys.push(key.name.clone());
            self.note_problem(format!("{from}: {} blocked it for {blocked_ms} ms", key.describe()));
        }
        Ok(())
    }

    /// Counts an `IOERR`. `key` is the one whose size may have caused it.
    fn network_failed(&mut self, route: &Route, key: Option<&Key>, error: &str, blocked_ms: u64) -> Obstacle {
        let Route { from, to } = route;
        self.retries.failures += 1;
        let is_last = self.retries.failures >= MAX_ATTEMPTS;
        let has_timed_out = blocked_ms >= self.migrate_timeout_ms();
        if let Some(key) = key.filter(|key| is_last || (has_timed_out && self.needs_patience(key.size))) {
            let remedy = match self.config.allow_large_keys {
                _ if !has_timed_out => "check the receiver's proto-max-bulk-len and client-query-buffer-limit",
                true => "raise the operation's timeout",
                false => "raise cluster-node-timeout on all nodes",
            };
            self.retries.reset();
            let reason = format!(
                "{} did not move to {to} ({error}, after {blocked_ms} ms); {remedy}",
                key.describe()
            );
            let failure = too_large(&from.address, reason);
            let may_wait_longer = has_timed_out && !self.config.allow_large_keys;
            return if may_wait_longer {
                failure.unless(Risk::LargeKeys)
            } else {
                failure
            };
        }
        let reason = format!(
            "{} cannot send keys to it ({error}); check that it is not paused, the firewall between them, and its \
             announced port, and use TLS exactly if the nodes have tls-cluster yes",
            from.address
        );
        let failure = Obstacle::new(to, Cause::Unreachable(reason));
        if is_last {
            self.retries.reset();
            return failure.waiting(Wait::Never);
        }
        let until = self.now.saturating_add(blocked_ms.saturating_mul(2).max(MIN_REST_MS));
        self.retries.rest = Some((failure.clone(), until));
        failure
    }
}

fn too_large(from: &Address, reason: String) -> Obstacle {
    Obstacle::new(from, Cause::KeyTooLarge(reason)).waiting(Wait::Never)
}
