//! The sockets that an action has broken, until the listener has acted on that.

use alloc::vec::Vec;

use quorate::collections::{SortedMap, SortedSet};

use crate::time::Time;

#[derive(Clone, Debug, Default)]
pub(super) struct Sockets {
    pub(super) half_open: SortedSet<u64>,
    pub(super) resets: SortedSet<u64>,
    pub(super) readdressed: Vec<u64>,
    /// Since when each connection has been above its soft output limit.
    pub(super) above_soft_limit: SortedMap<u64, Time>,
}
