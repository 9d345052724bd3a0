//! Follows the election in a cluster's failed shard, by asking one of its replicas.
//!
//! A cluster announces no failover to clients. But `CLUSTER INFO` shows the primary as failed shortly before the election,
//! so only that time needs frequent questions. Those are `ROLE`, because `CLUSTER INFO` visits every slot. The answers just
//! say when to fetch the slot map, which alone routes commands.
//!
//! The questions grow with the calls that wait, and a single call causes none. A thousand workers would otherwise flood
//! the replica during its election.

use alloc::vec::Vec;

use super::context::Context;
use super::queue::{PendingRequest, RequestKind};
use super::recovery::LOOKUP_INTERVAL_MS;
use crate::cluster::{Address, SlotMap};
use crate::resp::View;

/// The least milliseconds between two questions while the primary is marked as failed, and while it is only suspected.
const FAILED_INTERVAL_MS: u64 = 25;
const SUSPECTED_INTERVAL_MS: u64 = 100;
/// For how long those apply. The best replica starts its election within a second (`clusterHandleSlaveFailover`).
const ELECTION_MS: u64 = 1_500;
/// For how long questions go on after the last command that needed the primary.
const WATCH_MS: u64 = 1_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Election(Option<Watch>);

#[derive(Clone, Debug)]
struct Watch {
    primary: Address,
    until: u64,
    next_at: u64,
    next_report_at: u64,
    /// The number of waiting calls at the last question.
    calls: u64,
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
        let lines = core::str::from_utf8(info).ok()?.lines();
        let field = |name| lines.clone().find_map(|line| line.strip_prefix(name)?.parse().ok());
        Some(Self {
            suspected_slots: field("cluster_slots_pfail:")?,
            failed_slots: field("cluster_slots_fail:")?,
            epoch: field("cluster_my_epoch:")?,
        })
    }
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
    pub(super) fn suspect(&mut self, cx: &Context<'_>, node: &Address) {
        let until = cx.now.saturating_add(WATCH_MS);
        let has_replica = || cx.map().is_some_and(|map| replica_of(map, node, 0).is_some());
        match &mut self.0 {
            Some(watch) if watch.primary == *node => watch.until = until,
            None if cx.config.recovery.follows_elections && waiting_calls(cx) > 1 && has_replica() => {
                self.0 = Some(Watch {
                    primary: node.clone(),
                    until,
                    next_at: cx.now,
                    next_report_at: cx.now,
                    calls: 1,
                    unanswered: 0,
                    report: None,
                    followed: None,
                });
            }
            _ => {}
        }
    }

    pub(super) fn next_tick_ms(&self) -> Option<u64> {
        self.0.as_ref().map(|watch| watch.next_at)
    }

    pub(super) fn tick(&mut self, cx: &mut Context<'_>) {
        let Some(watch) = self.0.as_mut().filter(|watch| watch.next_at <= cx.now) else {
            return;
        };
        let turn = cx.config.seed.wrapping_add(watch.unanswered);
        let replica = cx.map().and_then(|map| replica_of(map, &watch.primary, turn));
        let Some(replica) = replica.filter(|_| cx.now <= watch.until) else {
            self.0 = None;
            return;
        };
        watch.unanswered += 1;
        watch.calls = waiting_calls(cx).max(1);
        let argv: &[&[u8]] = if watch.next_report_at <= cx.now {
            watch.next_report_at = cx.now.saturating_add(LOOKUP_INTERVAL_MS);
            &[b"CLUSTER", b"INFO"]
        } else {
            &[b"ROLE"]
        };
        watch.next_at = watch.next_report_at;
        // This is the connection that the writes will take.
        let index = cx.connections.node(replica, false, false);
        cx.push(index, PendingRequest::internal(RequestKind::Election), argv);
    }

    /// Handles a replica's answer. Returns whether a failover may have ended.
    pub(super) fn replied(&mut self, reply: &View<'_>, now: u64) -> bool {
        let Some(watch) = self.0.as_mut().filter(|_| !reply.is_error()) else {
            return false;
        };
        watch.unanswered = watch.unanswered.saturating_sub(1);
        let has_changed = match reply.as_bytes() {
            Some(info) => Report::parse(info).is_some_and(|report| watch.record_report(report, now)),
            None => watch.record_role(reply),
        };
        let interval = match watch
            .report
            .filter(|(_, since)| now.saturating_sub(*since) <= ELECTION_MS)
        {
            Some((report, _)) if report.failed_slots > 0 => FAILED_INTERVAL_MS,
            Some((report, _)) if report.suspected_slots > 0 => SUSPECTED_INTERVAL_MS,
            _ => LOOKUP_INTERVAL_MS,
        };
        let interval = interval.max(LOOKUP_INTERVAL_MS / watch.calls);
        watch.next_at = watch.next_report_at.min(now.saturating_add(interval));
        has_changed
    }
}

impl Watch {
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
