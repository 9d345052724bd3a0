//! Checks the guarantees of the lock, election and watch clients: a holder has a key, a session lasts as long as its
//! lease, and eventually all waiters are served, all events are delivered and the queues are empty.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::revision::{Event, EventType};

use super::client::Client;
use super::config::RevisionConfig;
use super::watch_guarantees::{Finding, ReferenceStore};
use super::{ELECTION, LOCK, owner};
use crate::base::config::Config;
use crate::base::sentence::Message;
use crate::base::time::{MILLISECOND, Time, print_time};
use crate::scene::invariant::Invariant;

/// A key in a queue.
#[derive(Clone, Copy, Debug)]
struct QueueKey {
    token: i64,
    client: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ClientGuarantees {
    /// The time allowed for completion after clients stop; 0 disables these checks.
    within: Time,
    /// The largest age of a reply: the client times out after that.
    timeout: Time,
    /// The longest time for which a client may be unaware that its lease was revoked: until its session expires
    /// locally.
    max_unaware: Time,
    queue_keys: BTreeMap<Arc<[u8]>, QueueKey>,
    /// The deletion times of removed keys, by token.
    deleted_at: BTreeMap<i64, Time>,
    stopped: Option<Time>,
    is_checked: bool,
}

impl ClientGuarantees {
    pub(super) fn new(config: &Config, settings: &RevisionConfig) -> Self {
        Self {
            within: settings.served_within,
            timeout: config.timeout,
            max_unaware: settings.ttl - settings.margin.min(settings.ttl / 2),
            queue_keys: BTreeMap::new(),
            deleted_at: BTreeMap::new(),
            stopped: None,
            is_checked: false,
        }
    }

    /// Returns whether these checks are enabled.
    pub(super) fn is_enabled(&self) -> bool {
        self.within > 0
    }

    /// Records that clients have stopped generating operations.
    pub(super) fn stop_clients(&mut self, now: Time) {
        self.stopped = self.stopped.or(Some(now));
    }

    /// Records a change when the first member applies it.
    pub(super) fn changed(&mut self, event: &Event, now: Time) {
        let key = &event.kv.key;
        let is_queue_key = [LOCK, ELECTION]
            .iter()
            .any(|queue| key.strip_prefix(*queue).is_some_and(|rest| rest.starts_with(b"/")));
        if !is_queue_key || !self.is_enabled() {
            return;
        }
        let before = match event.kind {
            EventType::Put => {
                let entry = QueueKey {
                    token: event.kv.create_revision,
                    client: owner(event.kv.lease),
                };
                self.queue_keys.insert(key.clone(), entry)
            }
            EventType::Delete => self.queue_keys.remove(key),
        };
        // A key whose value was updated keeps its token.
        let still_exists = |entry: &QueueKey| self.queue_keys.get(key).is_some_and(|now| now.token == entry.token);
        if let Some(entry) = before.filter(|entry| !still_exists(entry)) {
            self.deleted_at.insert(entry.token, now);
        }
    }

    /// Checks that a client is not granted the lock or leadership long after its key was deleted.
    pub(super) fn check_grant(&self, client: u64, token: i64, now: Time) -> Option<Finding> {
        let since = now - *self.deleted_at.get(&token)?;
        (since > self.timeout).then(|| {
            let message = Message::new(
                "late-grant",
                "c{} was granted token {}, but its key was deleted {} earlier",
                &[&client, &token, &format_ms(since)],
            );
            (Invariant::HoldsByKey, message)
        })
    }

    /// Checks, after an input to a client, that it does not act on a token whose key was deleted too long ago.
    pub(super) fn check_stale_token(&self, client: &Client, now: Time) -> Option<Finding> {
        let token = client.holds()?;
        if !client.may_act(now / MILLISECOND) {
            return None;
        }
        let since = now - *self.deleted_at.get(&token)?;
        (since > self.max_unaware + MILLISECOND).then(|| {
            let message = Message::new(
                "stale-token",
                "c{} still uses token {}, but its key was deleted {} earlier",
                &[&client.id, &token, &format_ms(since)],
            );
            (Invariant::HoldsByKey, message)
        })
    }

    /// Checks that a session that failed early has really lost its lease.
    pub(super) fn check_session(client: u64, lease: i64, left: Time, reference: &ReferenceStore) -> Option<Finding> {
        reference.has_lease(lease).then(|| {
            let message = Message::new(
                "abandoned-session",
                "c{} abandoned its session with {} left on its lease",
                &[&client, &format_ms(left)],
            );
            (Invariant::SessionLasts, message)
        })
    }

    /// Returns false if the checks are enabled, the clients have stopped, and a key or waiter remains.
    pub(super) fn are_met(&self, clients: &[Client]) -> bool {
        let applies = self.is_enabled() && self.stopped.is_some();
        !applies || self.queue_keys.is_empty() && !clients.iter().any(waits)
    }

    /// Returns the remaining violations, once, after the deadline has passed.
    pub(super) fn check_deadline(&mut self, clients: &[Client], reference: &ReferenceStore, now: Time) -> Vec<Finding> {
        let is_due = self.stopped.is_some_and(|at| now > at + self.within);
        if !self.is_enabled() || !is_due || core::mem::replace(&mut self.is_checked, true) {
            return Vec::new();
        }
        let (within, mut found) = (format_ms(self.within), Vec::new());
        for client in clients.iter().filter(|client| client.is_awake()) {
            let id = client.id;
            if waits(client) {
                let message = Message::new(
                    "not-served",
                    "c{} waits in a queue, and was not served within {}",
                    &[&id, &within],
                );
                found.push((Invariant::Served, message));
            }
            if let Some(missing) = reference.first_missing(id) {
                let message = Message::new(
                    "not-received",
                    "c{} did not receive revision {} within {}",
                    &[&id, &missing, &within],
                );
                found.push((Invariant::Reliable, message));
            }
        }
        for QueueKey { token, client } in self.queue_keys.values() {
            let message = Message::new(
                "key-remains",
                "the key of c{} with token {} is still in a queue after {}",
                &[&client, &token, &within],
            );
            found.push((Invariant::CleanedUp, message));
        }
        found
    }
}

/// Returns whether a running client still awaits or holds the lock or leadership.
fn waits(client: &Client) -> bool {
    client.is_awake() && client.queues()
}

/// Formats a time, rounded down to milliseconds.
fn format_ms(time: Time) -> String {
    print_time(time / MILLISECOND * MILLISECOND)
}
