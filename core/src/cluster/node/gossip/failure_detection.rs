//! Failure detection: PFAIL, failure reports, FAIL and recovery.

use crate::cluster::bus::{Body, MessageFlags, NodeFlags};
use crate::cluster::node::config::Profile;
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::Trace;

impl Node {
    /// Returns the number of masters that form a majority.
    pub(crate) fn quorum(&self) -> u32 {
        self.size / 2 + 1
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
        if self.config.profile == Profile::Valkey && self.may_report(self.me) {
            self.fail_if_agreed(index);
        }
        true
    }

    /// `clusterNodeAddFailureReport`.
    pub(crate) fn add_report(&mut self, index: PeerIndex, by: PeerIndex) {
        let now = self.now;
        if let Some((_, time)) = self.peers[index].reports.iter_mut().find(|(known, _)| *known == by) {
            *time = now;
            return;
        }
        self.peers[index].reports.push((by, now));
        self.trace(|node| Trace::FailureReported {
            node: node.peers[index].id,
            by: node.peers[by].id,
        });
    }

    /// `clusterNodeDelFailureReport`.
    pub(crate) fn withdraw_report(&mut self, index: PeerIndex, by: PeerIndex) {
        let before = self.peers[index].reports.len();
        self.peers[index].reports.retain(|(known, _)| *known != by);
        if self.peers[index].reports.len() != before {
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
        let (now, limit) = (self.now, self.config.node_timeout.saturating_mul(2));
        self.peers[index]
            .reports
            .retain(|(_, time)| now.saturating_sub(*time) <= limit);
    }

    /// Marks a suspected node as FAIL if a majority agrees, and broadcasts that (`markNodeAsFailingIfNeeded`). Replicas
    /// do this too.
    pub(crate) fn fail_if_agreed(&mut self, index: PeerIndex) {
        if !self.peers[index].is(NodeFlags::PFAIL) || self.peers[index].is(NodeFlags::FAIL) {
            return;
        }
        let needed = self.quorum();
        let reports = self.count_reports(index) + u32::from(self.may_report(self.me));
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
        peer.set(NodeFlags::FAIL);
        peer.fail_time = now;
        // Valkey does not wait for the next cron (valkey#2209).
        self.todo.failover |= self.config.profile == Profile::Valkey && self.myself().replica_of == Some(index);
        self.todo.update_state = true;
        self.todo.save = true;
    }

    /// Records a pong from a node, and clears its failure flags where allowed.
    pub(crate) fn record_pong(&mut self, index: PeerIndex) {
        let peer = &mut self.peers[index];
        peer.pong_received = self.now;
        peer.ping_sent = 0;
        if peer.is(NodeFlags::PFAIL) {
            peer.clear(NodeFlags::PFAIL);
            self.todo.update_state = true;
            self.todo.save = true;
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
            self.todo.update_state = true;
            self.todo.save = true;
            self.trace(|node| Trace::FailureCleared {
                node: node.peers[index].id,
            });
        }
    }
}
