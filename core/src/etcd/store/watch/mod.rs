//! The store's watches, and the delivery of their events.

pub(crate) mod delivery;
pub(super) mod set;
