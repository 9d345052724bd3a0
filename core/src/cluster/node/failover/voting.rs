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
        self.epochs.record_vote(self.epochs.current);
        self.peers[master].record_vote(self.now);
        self.deferred.save_durably();
        if let Some(link) = self.peers[candidate].link {
            self.send(link, Body::AuthAck, MessageFlags::default());
        }
        self.trace(|node| Trace::VoteGranted {
            to,
            epoch: node.epochs.current,
        });
    }

    /// Runs the server's checks on a vote request, in its order. Returns the candidate's master if all pass.
    fn check_vote_request(&self, candidate: PeerIndex, request: &Header) -> Result<PeerIndex, VoteRefusal> {
        if !self.myself().is_voting() {
            return Err(VoteRefusal::NotVoting);
        }
        // The request's epoch cannot be higher, because receiving it has already raised ours.
        if request.current_epoch < self.epochs.current {
            return Err(VoteRefusal::OldEpoch {
                requested: request.current_epoch,
                current: self.epochs.current,
            });
        }
        if self.epochs.last_vote == self.epochs.current {
            return Err(VoteRefusal::AlreadyVoted {
                epoch: self.epochs.current,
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
}
