//! Follows the election in a cluster's failed shard, by asking one of its replicas for `CLUSTER INFO`.
//!
//! A cluster announces no failover to clients. But it marks the primary as failed shortly before the election, so only
//! that time needs frequent questions. The answer just says when to fetch the slot map, which alone routes commands.

use super::context::Context;
use super::queue::{PendingRequest, RequestKind};
use super::recovery::LOOKUP_INTERVAL_MS;
use crate::cluster::{Address, SlotMap};

/// The milliseconds between two questions while the primary is marked as failed, and while it is only suspected.
const FAILED_INTERVAL_MS: u64 = 20;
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
    /// The number of questions without an answer. Each one moves the next to another replica.
    unanswered: u64,
    /// The latest answer, and since when it has been the same.
    report: Option<(Report, u64)>,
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

impl Election {
    /// Records that commands wait for a node which does not serve them.
    pub(super) fn suspect(&mut self, cx: &Context<'_>, node: &Address) {
        let until = cx.now.saturating_add(WATCH_MS);
        let has_replica = || cx.map().is_some_and(|map| replica_of(map, node, 0).is_some());
        match &mut self.0 {
            Some(watch) if watch.primary == *node => watch.until = until,
            None if cx.config.recovery.follows_elections && has_replica() => {
                self.0 = Some(Watch {
                    primary: node.clone(),
                    until,
                    next_at: cx.now,
                    unanswered: 0,
                    report: None,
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
        watch.next_at = cx.now.saturating_add(LOOKUP_INTERVAL_MS);
        // This is the connection that the writes will take.
        let index = cx.connections.node(replica, false, false);
        cx.push(
            index,
            PendingRequest::internal(RequestKind::Election),
            &[b"CLUSTER", b"INFO"],
        );
    }

    /// Handles a replica's answer. Returns whether a failover may have ended.
    pub(super) fn replied(&mut self, info: &[u8], now: u64) -> bool {
        let (Some(watch), Some(report)) = (&mut self.0, Report::parse(info)) else {
            return false;
        };
        let (before, since) = watch.report.unwrap_or((report, now));
        let since = if before == report { since } else { now };
        (watch.report, watch.unanswered) = (Some((report, since)), watch.unanswered.saturating_sub(1));
        watch.next_at = now.saturating_add(match report {
            _ if now.saturating_sub(since) > ELECTION_MS => LOOKUP_INTERVAL_MS,
            Report { failed_slots: 1.., .. } => FAILED_INTERVAL_MS,
            Report {
                suspected_slots: 1.., ..
            } => SUSPECTED_INTERVAL_MS,
            _ => LOOKUP_INTERVAL_MS,
        });
        report.epoch != before.epoch || report.failed_slots < before.failed_slots
    }
}
