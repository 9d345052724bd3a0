//! Moves saved states through the inbox and the outbox.

use quorate::saved::Saved;

use crate::{error, exchange};

/// Puts a machine's state in the outbox.
#[cfg(any(feature = "revision", feature = "sentinel", feature = "cluster", feature = "node"))]
pub(crate) fn write(machine: &impl Saved) {
    exchange::set_outbox(machine.state());
}

/// Restores a machine from the inbox, or reports why its state is invalid.
pub(crate) fn read<M: Saved>(len: usize) -> Option<M> {
    exchange::read(len, M::from_state)
        .map_err(|failed| error::report_plain(failed.code(), &failed))
        .ok()
}
