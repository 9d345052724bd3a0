//! The slots that this node is migrating or importing.

use alloc::collections::BTreeMap;

use crate::cluster::node::peers::table::PeerIndex;
use crate::parts::part;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct OpenSlots(OpenSlotsFields) {
        /// Each slot with its target.
        migrating: BTreeMap<u16, PeerIndex>,
        /// Each slot with its source. Only `SETSLOT` changes the owner of such a slot.
        importing: BTreeMap<u16, PeerIndex>,
    }
}

impl OpenSlots {
    pub(crate) fn start_migration(&mut self, slot: u16, to: PeerIndex) {
        self.edit().migrating.insert(slot, to);
    }

    pub(crate) fn end_migration(&mut self, slot: u16) {
        self.edit().migrating.remove(&slot);
    }

    pub(crate) fn start_import(&mut self, slot: u16, from: PeerIndex) {
        self.edit().importing.insert(slot, from);
    }

    /// Returns whether the slot was being imported.
    pub(crate) fn end_import(&mut self, slot: u16) -> bool {
        self.edit().importing.remove(&slot).is_some()
    }

    /// Closes the slots that move to or from a peer.
    pub(crate) fn forget(&mut self, peer: PeerIndex) {
        self.edit().migrating.retain(|_, to| *to != peer);
        self.edit().importing.retain(|_, from| *from != peer);
    }

    pub(crate) fn clear(&mut self) {
        *self = Self::default();
    }
}
