//! Periodic work, ten times a second (`clusterCron`).

use super::failover::replica_migration::Orphans;
use super::machine::Node;
use super::peers::table::PeerIndex;
use super::reports::output::ClusterState;
use crate::cluster::bus::{MessageKind, NodeFlags};
use crate::parts::part;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Cron(CronFields) {
        ticks: u64,
        /// The number of peers that were PFAIL at the start of the last tick.
        suspects: usize,
    }
}

impl Node {
    pub(super) fn run_cron(&mut self) {
        self.cron.edit().ticks = self.cron.ticks.wrapping_add(1);
        self.cron.edit().suspects = 0;
        for index in self.peer_indices() {
            self.reconnect(index);
        }
        if self.cron.ticks.is_multiple_of(10) {
            self.ping_random_peer();
        }
        let mut orphans = Orphans::default();
        let mut newly_suspected = false;
        for index in self.peer_indices() {
            newly_suspected |= self.check_peer(index, &mut orphans);
        }
        self.start_replication_if_needed();
        self.check_manual_timeout();
        if self.myself().is_replica() {
            self.leave_demoted_master();
            self.handle_manual_failover();
            self.handle_failover();
            self.migrate_if_due(orphans);
        }
        if newly_suspected || self.health.state == ClusterState::Fail {
            self.update_state();
        }
    }

    /// `clusterNodeCronHandleReconnect`.
    fn reconnect(&mut self, index: PeerIndex) {
        let peer = &self.peers[index];
        if peer.is(NodeFlags::MYSELF.with(NodeFlags::NO_ADDRESS)) {
            return;
        }
        self.cron.edit().suspects += usize::from(peer.is(NodeFlags::PFAIL));
        let limit = self.config.node_timeout.max(1_000);
        if peer.is(NodeFlags::HANDSHAKE) && self.now.saturating_sub(peer.created) > limit {
            return self.remove_peer(index);
        }
        if peer.link.is_none() {
            self.open_link(index);
        }
    }

    /// Samples five random nodes and pings the one with the oldest pong. Runs once a second.
    fn ping_random_peer(&mut self) {
        let mut oldest: Option<PeerIndex> = None;
        for _ in 0..5 {
            let index = self.random_peer();
            let peer = &self.peers[index];
            let busy = peer.link.is_none() || peer.ping_sent != 0;
            if busy || peer.is(NodeFlags::MYSELF.with(NodeFlags::HANDSHAKE)) {
                continue;
            }
            if oldest.is_none_or(|known| self.peers[known].pong_received > peer.pong_received) {
                oldest = Some(index);
            }
        }
        if let Some(link) = oldest.and_then(|index| self.peers[index].link) {
            self.send_ping(link, MessageKind::Ping);
        }
    }

    /// Pings a peer that has been silent for half the node timeout, and suspects it after the full timeout. Returns
    /// whether the peer is newly suspected.
    fn check_peer(&mut self, index: PeerIndex, orphans: &mut Orphans) -> bool {
        let skipped = NodeFlags::MYSELF.with(NodeFlags::NO_ADDRESS).with(NodeFlags::HANDSHAKE);
        if self.peers[index].is(skipped) {
            return false;
        }
        self.count_orphans(index, orphans);
        let timeout = self.config.node_timeout;
        let peer = &self.peers[index];
        let ping_sent = peer.ping_sent;
        let ping_delay = self.now.saturating_sub(ping_sent);
        let data_delay = self.now.saturating_sub(peer.data_received);
        let is_waiting = ping_sent != 0 && ping_delay > timeout / 2 && data_delay > timeout / 2;
        if let Some(link) = peer.link.filter(|_| is_waiting) {
            // The connection may be at fault rather than the node, so reconnect.
            let created = self.links.open.get(&link).map_or(self.now, |link| link.created);
            if self.now.saturating_sub(created) > timeout {
                self.close_link(link);
            }
        }
        if let Some(link) = self.peers[index].link {
            let pong_overdue = self.now.saturating_sub(self.peers[index].pong_received) > timeout / 2;
            let is_taking_over =
                self.manual.end != 0 && self.myself().is_master() && self.manual.replica == Some(index);
            if (ping_sent == 0 && pong_overdue) || is_taking_over {
                self.send_ping(link, MessageKind::Ping);
                return false;
            }
        }
        let silent = ping_delay.min(data_delay);
        ping_sent != 0 && silent > timeout && self.suspect(index, silent)
    }

    /// Starts replication if this replica has not started it yet and knows its master's address.
    fn start_replication_if_needed(&mut self) {
        let master = self
            .myself()
            .replica_of
            .filter(|_| self.myself().is_replica() && !self.replication.is_started);
        if let Some(master) = master.filter(|index| !self.peers[*index].is(NodeFlags::NO_ADDRESS)) {
            self.replicate(master);
        }
    }
}
