//! Failure detection: PFAIL, failure reports, FAIL and recovery.

use crate::cluster::bus::{Body, MessageFlags, NodeFlags};
use crate::cluster::node::config::Profile;
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::Trace;

impl Node {
    /// Returns the number of masters that form a majority.
    pub(crate) fn quorum(&self) -> u32 {
        self.health.size / 2 + 1
    }

    /// Returns whether a node's failure reports count. Redis counts every master, Valkey only masters with slots.
    pub(crate) fn may_report(&self, index: PeerIndex) -> bool {
        match self.config.profile {
            Profile::Redis => self.peers[index].is_master(),
            Profile::Valkey => self.peers[index].is_voting(),
        }
    }

    /// Marks a silent node as PFAIL (`clusterCron`). Returns false if it was already PFAIL or FAIL.
    pub(crate) fn suspect(&mut self, index: PeerIndex, silent_ms: Millis) -> bool {
        if self.peers[index].is(NodeFlags::PFAIL.with(NodeFlags::FAIL)) {
            return false;
        }
        self.peers[index].set(NodeFlags::PFAIL);
        self.trace(|node| Trace::Suspected {
            node: node.peers[index].id,
            silent_ms,
        });
        if self.config.profile == Profile::Valkey && self.may_report(self.peers.me) {
            self.fail_if_agreed(index);
        }
        true
    }

    /// `clusterNodeAddFailureReport`.
    pub(crate) fn add_report(&mut self, index: PeerIndex, by: PeerIndex) {
        if !self.peers[index].add_report(by, self.now) {
            return;
        }
        self.trace(|node| Trace::FailureReported {
            node: node.peers[index].id,
            by: node.peers[by].id,
        });
    }

    /// `clusterNodeDelFailureReport`.
    pub(crate) fn withdraw_report(&mut self, index: PeerIndex, by: PeerIndex) {
        if self.peers[index].withdraw_report(by) {
            self.expire_reports(index);
            self.trace(|node| Trace::ReportWithdrawn {
                node: node.peers[index].id,
                by: node.peers[by].id,
            });
        }
    }

    /// Returns the number of unexpired failure reports (`clusterNodeFailureReportsCount`).
    pub(crate) fn count_reports(&mut self, index: PeerIndex) -> u32 {
        self.expire_reports(index);
        self.peers[index].reports.len() as u32
    }

    /// Drops reports older than two node timeouts (`clusterNodeCleanupFailureReports`).
    fn expire_reports(&mut self, index: PeerIndex) {
        let oldest = self.now.saturating_sub(self.config.node_timeout.saturating_mul(2));
        self.peers[index].drop_reports_before(oldest);
    }

    /// Marks a suspected node as FAIL if a majority agrees, and broadcasts that (`markNodeAsFailingIfNeeded`). Replicas
    /// do this too.
    pub(crate) fn fail_if_agreed(&mut self, index: PeerIndex) {
        if !self.peers[index].is(NodeFlags::PFAIL) || self.peers[index].is(NodeFlags::FAIL) {
            return;
        }
        let needed = self.quorum();
        let reports = self.count_reports(index) + u32::from(self.may_report(self.peers.me));
        if reports < needed {
            return self.trace(|node| Trace::FailureNotAgreed {
                node: node.peers[index].id,
                reports,
                needed,
            });
        }
        let node = self.peers[index].id;
        self.set_failed(index);
        self.trace(|_| Trace::Failed {
            node,
            by: None,
            reports,
        });
        self.broadcast(&Body::Fail { node }, MessageFlags::default());
    }

    /// Handles a `FAIL` message from a known node, which is trusted without counting reports.
    pub(crate) fn handle_fail(&mut self, index: PeerIndex, by: PeerIndex) {
        if self.peers[index].is(NodeFlags::FAIL.with(NodeFlags::MYSELF)) {
            return;
        }
        self.set_failed(index);
        self.trace(|node| Trace::Failed {
            node: node.peers[index].id,
            by: Some(node.peers[by].id),
            reports: node.peers[index].reports.len() as u32,
        });
    }

    fn set_failed(&mut self, index: PeerIndex) {
        let now = self.now;
        let peer = &mut self.peers[index];
        peer.clear(NodeFlags::PFAIL);
        peer.mark_failed(now);
        // Valkey does not wait for the next cron (valkey#2209).
        if self.config.profile == Profile::Valkey && self.myself().replica_of == Some(index) {
            self.deferred.check_failover();
        }
        self.deferred.update_state();
        self.deferred.save();
    }

    /// Records a pong from a node, and clears its failure flags where allowed.
    pub(crate) fn record_pong(&mut self, index: PeerIndex) {
        let peer = &mut self.peers[index];
        peer.record_pong(self.now);
        if peer.is(NodeFlags::PFAIL) {
            peer.clear(NodeFlags::PFAIL);
            self.deferred.update_state();
            self.deferred.save();
            self.trace(|node| Trace::SuspicionCleared {
                node: node.peers[index].id,
            });
        } else if peer.is(NodeFlags::FAIL) {
            self.clear_failure_if_due(index);
        }
    }

    /// Clears FAIL at once for replicas and masters without slots. A master with slots must wait two node timeouts: if
    /// it still has them then, no replica is going to replace it (`clearNodeFailureIfNeeded`).
    fn clear_failure_if_due(&mut self, index: PeerIndex) {
        let peer = &mut self.peers[index];
        let old = self.now.saturating_sub(peer.fail_time) > self.config.node_timeout.saturating_mul(2);
        if peer.is_replica() || peer.slot_count == 0 || (peer.is_master() && old) {
            peer.clear(NodeFlags::FAIL);
            self.deferred.update_state();
            self.deferred.save();
            self.trace(|node| Trace::FailureCleared {
                node: node.peers[index].id,
            });
        }
    }
}
