//! Voting in failover elections (`clusterSendFailoverAuthIfNeeded`).

use crate::cluster::bus::{Body, Header, MessageFlags, NodeFlags};
use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::{Trace, VoteRefusal};

impl Node {
    /// Handles a vote request. A granted vote is sent only after it is on disk.
    pub(crate) fn handle_vote_request(&mut self, candidate: PeerIndex, request: &Header) {
        let to = self.peers[candidate].id;
        let master = match self.check_vote_request(candidate, request) {
            Ok(master) => master,
            Err(reason) => return self.trace(|_| Trace::VoteRefused { to, reason }),
        };
        self.last_vote_epoch = self.current_epoch;
        self.peers[master].voted_time = self.now;
        self.todo.save = true;
        self.todo.fsync = true;
        if let Some(link) = self.peers[candidate].link {
            self.send(link, Body::AuthAck, MessageFlags::default());
        }
        self.trace(|node| Trace::VoteGranted {
            to,
            epoch: node.current_epoch,
        });
    }

    /// Runs the server's checks on a vote request, in its order. Returns the candidate's master if all pass.
    fn check_vote_request(&self, candidate: PeerIndex, request: &Header) -> Result<PeerIndex, VoteRefusal> {
        if !self.myself().is_voting() {
            return Err(VoteRefusal::NotVoting);
        }
        // The request's epoch cannot be higher, because receiving it has already raised ours.
        if request.current_epoch < self.current_epoch {
            return Err(VoteRefusal::OldEpoch {
                requested: request.current_epoch,
                current: self.current_epoch,
            });
        }
        if self.last_vote_epoch == self.current_epoch {
            return Err(VoteRefusal::AlreadyVoted {
                epoch: self.current_epoch,
            });
        }
        if self.peers[candidate].is_master() {
            return Err(VoteRefusal::IsMaster);
        }
        let master = self.peers[candidate].replica_of.ok_or(VoteRefusal::UnknownMaster)?;
        let forced = request.message_flags.has(MessageFlags::FORCE_ACK);
        if !self.peers[master].is(NodeFlags::FAIL) && !forced {
            return Err(VoteRefusal::MasterIsUp);
        }
        // Not needed for safety: it gives the previous winner time to announce itself.
        let pause = self.config.node_timeout.saturating_mul(2);
        let since = self.now.saturating_sub(self.peers[master].voted_time);
        if self.peers[master].voted_time != 0 && since < pause {
            return Err(VoteRefusal::TooSoon { wait_ms: pause - since });
        }
        for slot in request.slots.iter() {
            let owner_epoch = self.claimed_owner(slot).map(|owner| self.peers[owner].config_epoch);
            if let Some(owner_epoch) = owner_epoch.filter(|epoch| *epoch > request.config_epoch) {
                return Err(VoteRefusal::StaleSlots {
                    slot,
                    owner_epoch,
                    requested_epoch: request.config_epoch,
                });
            }
        }
        Ok(master)
    }

    /// Handles a vote. It counts if it is from a master with slots, and not from an earlier election.
    pub(crate) fn handle_vote(&mut self, sender: PeerIndex, header: &Header) {
        let from = self.peers[sender].id;
        if !self.peers[sender].is_voting() || header.current_epoch < self.election.epoch {
            return self.trace(|_| Trace::VoteIgnored { from });
        }
        self.election.votes = self.election.votes.saturating_add(1);
        self.todo.failover = true;
        self.trace(|node| Trace::VoteReceived {
            from,
            votes: node.election.votes,
        });
    }
}
