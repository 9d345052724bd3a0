//! Follows the election in a cluster's failed shard, by asking one of its replicas.
//!
//! A cluster announces no failover to clients. But `CLUSTER INFO` shows the primary as failed shortly before the
//! election, so only that time needs frequent questions. Those are `ROLE`, because `CLUSTER INFO` visits every slot.
//! The answers just say when to fetch the slot map, which alone routes commands.
//!
//! A thousand workers would flood the replica during its election. So each client first asks it how many clients it
//! has, and takes a share of the questions for each waiting call.

use alloc::vec::Vec;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::context::Context;
use crate::client::settings::config::LOOKUP_INTERVAL_MS;
use crate::cluster::{Address, SlotMap};
use crate::resp::View;

/// The least milliseconds between two questions while the primary is marked as failed, and while it is only suspected.
const FAILED_INTERVAL_MS: u64 = 25;
const SUSPECTED_INTERVAL_MS: u64 = 100;
/// For how long those apply. The best replica starts its election within a second (`clusterHandleSlaveFailover`).
/// Valkey 9 starts at once, so that only the suspicion can be seen, which lasts up to half the node timeout.
const ELECTION_MS: u64 = 1_500;
const SUSPICION_MS: u64 = 7_500;
/// The number of clients that is assumed if the replica does not tell.
const ASSUMED_CLIENTS: u64 = 100;
/// For how long questions go on after the last command that needed the primary.
const WATCH_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(crate) struct Election(Option<Watch>);

#[derive(Clone, Debug)]
struct Watch {
    primary: Address,
    until: u64,
    next_at: u64,
    next_report_at: u64,
    /// The number of waiting calls at the last question.
    calls: u64,
    /// The number of the replica's clients, once it has answered.
    clients: Option<u64>,
    /// The number of questions without an answer. Each one moves the next to another replica.
    unanswered: u64,
    /// The latest `CLUSTER INFO`, and since when it has been the same.
    report: Option<(Report, u64)>,
    /// The host and port that the replica last followed, as `ROLE` encodes them.
    followed: Option<Vec<u8>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Report {
    suspected_slots: u64,
    failed_slots: u64,
    /// The configuration epoch of the shard, which a failover raises.
    epoch: u64,
}

impl Report {
    fn parse(info: &[u8]) -> Option<Self> {
        Some(Self {
            suspected_slots: field(info, "cluster_slots_pfail:")?,
            failed_slots: field(info, "cluster_slots_fail:")?,
            epoch: field(info, "cluster_my_epoch:")?,
        })
    }
}

fn field(info: &[u8], name: &str) -> Option<u64> {
    let mut lines = core::str::from_utf8(info).ok()?.lines();
    lines.find_map(|line| line.strip_prefix(name)?.parse().ok())
}

fn replica_of(map: &SlotMap, primary: &Address, turn: u64) -> Option<Address> {
    let index = map.find_address(primary)?;
    let replicas = &map.shards().iter().find(|shard| shard.primary == Some(index))?.replicas;
    map.node(replicas[turn.checked_rem(replicas.len() as u64)? as usize])?
        .address
        .clone()
}

/// Calls that fail fast cannot be counted, and each of them is an error.
fn waiting_calls(cx: &Context<'_>) -> u64 {
    match cx.config.fail_fast {
        true => u64::MAX,
        false => cx.cluster.as_ref().map_or(0, |cluster| cluster.routed.len() as u64),
    }
}

impl Election {
    /// Records that commands wait for a node which does not serve them.
    pub(crate) fn suspect(&mut self, cx: &Context<'_>, node: &Address) {
        let until = cx.now.saturating_add(WATCH_MS);
        let has_replica = || cx.map().is_some_and(|map| replica_of(map, node, 0).is_some());
        match &mut self.0 {
            Some(watch) if watch.primary == *node => watch.until = until,
            None if has_replica() => {
                self.0 = Some(Watch {
                    primary: node.clone(),
                    until,
                    next_at: cx.now,
                    next_report_at: cx.now,
                    calls: 1,
                    clients: None,
                    unanswered: 0,
                    report: None,
                    followed: None,
                });
            }
            _ => {}
        }
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        self.0.as_ref().map(|watch| watch.next_at)
    }

    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        let Some(watch) = self.0.as_mut().filter(|watch| watch.next_at <= cx.now) else {
            return;
        };
        let turn = cx.config.seed.wrapping_add(watch.unanswered);
        let replica = cx.map().and_then(|map| replica_of(map, &watch.primary, turn));
        let replica = if cx.now <= watch.until { replica } else { None };
        let Some(replica) = replica else {
            self.0 = None;
            return;
        };
        watch.calls = waiting_calls(cx).max(1);
        let is_report_due = watch.next_report_at <= cx.now;
        if is_report_due {
            watch.next_report_at = cx.now.saturating_add(LOOKUP_INTERVAL_MS);
        }
        watch.next_at = watch.next_report_at;
        let argv: &[&[u8]] = match watch.clients {
            None => &[b"INFO", b"clients"],
            // The slot map is fetched this often anyway.
            Some(_) if watch.least_interval_ms() == LOOKUP_INTERVAL_MS => return,
            Some(_) if is_report_due => &[b"CLUSTER", b"INFO"],
            Some(_) => &[b"ROLE"],
        };
        watch.unanswered += 1;
        // This is the connection that the writes will take.
        let index = cx.connections.node(replica, false, false);
        cx.push(index, PendingRequest::internal(RequestKind::Election), argv);
    }

    /// Handles a replica's answer. Returns whether a failover may have ended.
    pub(crate) fn replied(&mut self, reply: &View<'_>, now: u64) -> bool {
        let Some(watch) = self.0.as_mut().filter(|it| it.clients.is_none() || !reply.is_error()) else {
            return false;
        };
        watch.unanswered = watch.unanswered.saturating_sub(1);
        if watch.clients.is_none() {
            let clients = reply.as_bytes().and_then(|info| field(info, "connected_clients:"));
            watch.clients = clients.or(Some(ASSUMED_CLIENTS));
            watch.next_at = now;
            watch.next_report_at = now;
            return false;
        }
        let has_changed = match reply.as_bytes() {
            Some(info) => Report::parse(info).is_some_and(|report| watch.record_report(report, now)),
            None => watch.record_role(reply),
        };
        let interval = match watch.report.map(|(report, since)| (report, now.saturating_sub(since))) {
            Some((report, ..=ELECTION_MS)) if report.failed_slots > 0 => FAILED_INTERVAL_MS,
            Some((report, ..=SUSPICION_MS)) if report.suspected_slots > 0 => SUSPECTED_INTERVAL_MS,
            _ => LOOKUP_INTERVAL_MS,
        };
        let interval = interval.max(watch.least_interval_ms());
        watch.next_at = watch.next_report_at.min(now.saturating_add(interval));
        has_changed
    }
}

impl Watch {
    /// With one call each, the replica's clients together ask once a millisecond.
    fn least_interval_ms(&self) -> u64 {
        self.clients.unwrap_or(0).min(LOOKUP_INTERVAL_MS) / self.calls
    }

    fn record_report(&mut self, report: Report, now: u64) -> bool {
        let (before, since) = self.report.unwrap_or((report, now));
        self.report = Some((report, if before == report { since } else { now }));
        report.epoch != before.epoch
    }

    fn record_role(&mut self, reply: &View<'_>) -> bool {
        let mut items = reply.items();
        let is_primary = items.next().and_then(|role| role.as_bytes()) == Some(b"master");
        let followed = Vec::from_iter(items.take(2).flat_map(|item| item.raw()).copied());
        is_primary
            || self
                .followed
                .replace(followed.clone())
                .is_some_and(|before| before != followed)
    }
}
