//! The sockets that an action has broken, until the listener has acted on that.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::base::time::Time;

#[derive(Clone, Debug, Default)]
pub(crate) struct Sockets {
    pub(crate) half_open: BTreeSet<u64>,
    pub(crate) resets: BTreeSet<u64>,
    pub(crate) readdressed: Vec<u64>,
    /// Since when each connection has been above its soft output limit.
    pub(crate) above_soft_limit: BTreeMap<u64, Time>,
}
