//! The sockets that an action has broken, until the listener has acted on that.

use alloc::vec::Vec;

use quorate::collections::{SortedMap, SortedSet};

use crate::base::time::Time;

#[derive(Clone, Debug, Default)]
pub(crate) struct Sockets {
    pub(crate) half_open: SortedSet<u64>,
    pub(crate) resets: SortedSet<u64>,
    pub(crate) readdressed: Vec<u64>,
    /// Since when each connection has been above its soft output limit.
    pub(crate) above_soft_limit: SortedMap<u64, Time>,
}
