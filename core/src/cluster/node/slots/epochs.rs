//! Config epochs, which order competing claims to a slot.

use crate::cluster::node::machine::Node;
use crate::cluster::node::peers::table::PeerIndex;
use crate::cluster::node::reports::trace::Trace;

impl Node {
    /// Returns the highest known epoch (`clusterGetMaxEpoch`).
    pub(crate) fn max_epoch(&self) -> u64 {
        let epochs = self.order.iter().map(|(_, index)| self.peers[*index].config_epoch);
        epochs.max().unwrap_or(0).max(self.current_epoch)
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
        self.current_epoch = self.current_epoch.saturating_add(1);
        let epoch = self.current_epoch;
        self.peers[self.me].config_epoch = epoch;
        self.todo.save = true;
        self.todo.fsync = true;
        self.trace(|node| Trace::ConfigEpochChanged {
            epoch,
            collided_with: collided.map(|index| node.peers[index].id),
        });
    }
}
