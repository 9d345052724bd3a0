//! Where the guests' requests went, so that a fault or an incident can aim at them.

use crate::base::time::{MILLISECOND, SECOND, Time};

/// The unit of the faults' times. It is coarse, so that a seed gives the same faults although a program's speed varies.
pub(crate) const STEP: Time = 100 * MILLISECOND;
/// Faults begin within this time of the guests' start.
pub(crate) const WINDOW: Time = 20 * SECOND;

/// The reason for a guest's command, in the order of what its success proves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    #[default]
    Handshake,
    Other,
    Data,
    Write,
}

/// The destination of a guest's request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Target {
    pub(crate) node: u64,
    pub(crate) slot: Option<u16>,
}
