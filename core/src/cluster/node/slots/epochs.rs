//! Config epochs, which order competing claims to a slot.

use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::Trace;
use crate::parts::part;

part! {
    /// Both are persisted, and decrease only in a hard reset.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Epochs(EpochsFields) {
        current: u64,
        /// The epoch of this node's last vote. It votes at most once in each.
        last_vote: u64,
    }
}

impl Epochs {
    /// Adopts `epoch` as the current one if it is higher.
    pub(crate) fn raise_to(&mut self, epoch: u64) {
        self.edit().current = self.current.max(epoch);
    }

    /// Starts a new epoch, and returns it.
    pub(crate) fn advance(&mut self) -> u64 {
        self.raise_to(self.current.saturating_add(1));
        self.current
    }

    pub(crate) fn record_vote(&mut self, epoch: u64) {
        self.edit().last_vote = epoch;
    }
}

impl Node {
    /// Returns the highest known epoch (`clusterGetMaxEpoch`).
    pub(crate) fn max_epoch(&self) -> u64 {
        let epochs = self
            .peers
            .by_id
            .iter()
            .map(|(_, index)| self.peers[*index].config_epoch);
        epochs.max().unwrap_or(0).max(self.epochs.current)
    }

    /// Takes a new config epoch without a vote (`clusterBumpConfigEpochWithoutConsensus`). Returns whether that was
    /// necessary. If two nodes share the highest epoch, neither bumps it (redis#3442): collision handling resolves
    /// that.
    pub(crate) fn bump_epoch(&mut self) -> bool {
        let own = self.myself().config_epoch;
        if own != 0 && own == self.max_epoch() {
            return false;
        }
        self.take_next_epoch(None);
        true
    }

    /// Resolves a config epoch collision between two masters: the one with the smaller ID takes a new epoch
    /// (`clusterHandleConfigEpochCollision`).
    pub(crate) fn resolve_epoch_collision(&mut self, sender: PeerIndex) {
        let (me, other) = (self.myself(), &self.peers[sender]);
        if other.config_epoch != me.config_epoch || !other.is_master() || !me.is_master() || other.id <= me.id {
            return;
        }
        self.take_next_epoch(Some(sender));
    }

    fn take_next_epoch(&mut self, collided: Option<PeerIndex>) {
        let epoch = self.epochs.advance();
        self.peers.myself_mut().set_config_epoch(epoch);
        self.deferred.save_durably();
        self.trace(|node| Trace::ConfigEpochChanged {
            epoch,
            collided_with: collided.map(|index| node.peers[index].id),
        });
    }
}
