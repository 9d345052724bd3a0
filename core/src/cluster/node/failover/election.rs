//! The election in which a replica replaces its failed master (`clusterHandleSlaveFailover`).

use crate::added::Added;
use crate::cluster::bus::{Body, Header, MessageFlags, NodeFlags};
use crate::cluster::node::Profile;
use crate::cluster::node::machine::{Millis, Node, ReplicationLink};
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::{CannotFailOver, Trace};
use crate::parts::part;

part! {
    /// This node's latest or scheduled election.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Election(ElectionFields) {
        /// The start time, or 0 if there has been no election.
        time: Millis,
        /// The votes for this node in `epoch`.
        votes: u32,
        /// Whether the vote request was sent.
        sent: bool,
        /// The number of better replicas. It only grows until the next election is scheduled.
        rank: u32,
        epoch: u64,
        /// The last traced reason for not failing over, so that it is traced only once.
        reason: Option<CannotFailOver>,
        #[cfg_attr(feature = "serde", serde(default))]
        shard_rank: Added<u32, 3>,
    }
}

impl Node {
    pub(crate) fn handle_failover(&mut self) {
        let manual = self.manual.end != 0 && self.manual.can_start;
        let me = self.myself();
        let master = me.replica_of.filter(|_| !me.is_master()).filter(|index| {
            let master = &self.peers[*index];
            let wanted = master.is(NodeFlags::FAIL) && !self.config.replica_no_failover;
            (wanted || manual) && master.slot_count > 0
        });
        let Some(master) = master else {
            self.election.edit().reason = None;
            return;
        };
        if !manual && self.data_is_too_old() {
            return self.trace_cannot_fail_over(CannotFailOver::DataAge);
        }
        let timeout = self.config.node_timeout.saturating_mul(2).max(2_000);
        let age = self.now.saturating_sub(self.election.time);
        if age > timeout.saturating_mul(2) {
            self.schedule();
            if self.manual.end != 0 || !self.is_best_ranked() {
                return;
            }
        }
        if !self.election.sent && self.manual.end == 0 {
            self.update_rank();
            if self.now < self.election.time && self.is_best_ranked() {
                self.election.edit().time = self.now;
                // Masters vote only if they know of the failure.
                let node = self.peers[master].id;
                self.broadcast(&Body::Fail { node }, MessageFlags::default());
            }
        }
        if self.now < self.election.time {
            return self.trace_cannot_fail_over(CannotFailOver::WaitingDelay);
        }
        if self.now - self.election.time > timeout {
            return self.trace_cannot_fail_over(CannotFailOver::Expired);
        }
        if !self.election.sent {
            return self.request_votes();
        }
        if self.election.votes < self.needed_votes() {
            return self.trace_cannot_fail_over(CannotFailOver::WaitingVotes);
        }
        // The votes predate a claim to these slots by this node or its current master, so a claim with their epoch
        // would lose.
        if self.election.epoch <= self.myself().config_epoch.max(self.peers[master].config_epoch) {
            return self.schedule();
        }
        self.win();
    }

    /// Returns the majority of all masters with slots.
    ///
    /// A master that now follows its own replica has been replaced by it. Until that successor is heard from, neither
    /// has slots here. Leaving such shards out, as Redis 7.0 does, lets a minority elect.
    fn needed_votes(&self) -> u32 {
        let masters = self
            .peers
            .by_id
            .iter()
            .filter_map(|(_, index)| Some((*index, self.peers[*index].replica_of?)));
        let swapped = masters.filter(|(index, master)| self.peers[*master].replica_of == Some(*index));
        (self.health.size + swapped.count() as u32 / 2) / 2 + 1
    }

    /// Returns whether this replica has been disconnected for too long to fail over. The server counts whole seconds.
    fn data_is_too_old(&self) -> bool {
        let since = match self.replication.link {
            ReplicationLink::Connected { last_heard } => last_heard,
            ReplicationLink::Down { since } => since,
        };
        let mut age = (self.now / 1_000).saturating_sub(since / 1_000) * 1_000;
        let timeout = self.config.node_timeout;
        // Discount the time that it took to detect the master's failure.
        if age > timeout {
            age -= timeout;
        }
        let factor = u64::from(self.config.replica_validity_factor);
        let ping = u64::from(self.config.repl_ping_period_s) * 1_000;
        factor != 0 && age > timeout.saturating_mul(factor).saturating_add(ping)
    }

    /// Schedules an election. A manual failover starts at once.
    fn schedule(&mut self) {
        let base = self.base_delay();
        let (rank, shard_rank, base) = match self.manual.end {
            0 => (self.rank(), self.shard_rank(), base),
            _ => (0, 0, 0),
        };
        let delay_ms = base + self.rank_delay(rank, shard_rank);
        *self.election.edit().shard_rank = shard_rank;
        self.election.edit().time = self.now.saturating_add(delay_ms);
        self.election.edit().votes = 0;
        self.election.edit().sent = false;
        self.election.edit().rank = rank;
        if self.manual.end != 0 {
            self.deferred.check_failover();
        }
        self.trace(|node| Trace::ElectionScheduled {
            delay_ms,
            rank,
            offset: node.replication.offset,
        });
        // Send our offset to the other replicas, so that they can update their ranks.
        self.pong_siblings();
    }

    /// Delays the scheduled election if the rank has grown. The rank never shrinks.
    fn update_rank(&mut self) {
        let rank = self.rank().max(self.election.rank);
        let shard_rank = self.shard_rank().max(*self.election.shard_rank);
        let grown = (rank - self.election.rank, shard_rank - *self.election.shard_rank);
        if grown != (0, 0) {
            let added_ms = self.rank_delay(grown.0, grown.1);
            *self.election.edit().shard_rank = shard_rank;
            self.election.edit().time = self.election.time.saturating_add(added_ms);
            self.election.edit().rank = rank;
            self.trace(|_| Trace::RankGrew { rank, added_ms });
        }
    }

    /// Requests votes from all nodes, including those that cannot vote (`clusterRequestFailoverAuth`).
    fn request_votes(&mut self) {
        self.election.edit().epoch = self.epochs.advance();
        self.election.edit().sent = true;
        // Votes for an abandoned election may have arrived since this one was scheduled.
        self.election.edit().votes = 0;
        self.trace(|node| Trace::ElectionStarted {
            epoch: node.epochs.current,
            needed: node.needed_votes(),
        });
        let mut flags = MessageFlags::default();
        if self.manual.end != 0 {
            flags.set(MessageFlags::FORCE_ACK);
        }
        self.broadcast(&Body::AuthRequest, flags);
        self.save_and_update_state();
    }

    /// Abandons an election whose epoch another node has won. Valkey starts the next at once; Redis waits for the
    /// timeout.
    pub(crate) fn check_overtaken(&mut self, sender: PeerIndex, header: &Header) {
        let claims = header.replica_of.is_none() && header.config_epoch >= self.election.epoch;
        if self.config.profile == Profile::Valkey && self.election.sent && self.election.time != 0 && claims {
            self.election.edit().time = 0;
            self.deferred.check_failover();
            self.trace(|node| Trace::ElectionOvertaken {
                by: node.peers[sender].id,
                epoch: header.config_epoch,
            });
        }
    }

    /// Handles a vote. It counts if it is from a master with slots, and not from an earlier election.
    pub(crate) fn handle_vote(&mut self, sender: PeerIndex, header: &Header) {
        let from = self.peers[sender].id;
        if !self.peers[sender].is_voting() || header.current_epoch < self.election.epoch {
            return self.trace(|_| Trace::VoteIgnored { from });
        }
        self.election.edit().votes = self.election.votes.saturating_add(1);
        self.deferred.check_failover();
        self.trace(|node| Trace::VoteReceived {
            from,
            votes: node.election.votes,
        });
    }

    fn win(&mut self) {
        let (epoch, votes) = (self.election.epoch, self.election.votes);
        self.trace(|_| Trace::ElectionWon { epoch, votes });
        if self.myself().config_epoch < epoch {
            self.peers.myself_mut().set_config_epoch(epoch);
            self.trace(|_| Trace::ConfigEpochChanged {
                epoch,
                collided_with: None,
            });
        }
        self.replace_master();
    }

    fn trace_cannot_fail_over(&mut self, reason: CannotFailOver) {
        if self.election.reason != Some(reason) {
            self.election.edit().reason = Some(reason);
            self.trace(|_| Trace::CannotFailOver { reason });
        }
    }
}
