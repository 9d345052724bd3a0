//! The choice of slots under the simulator's old rules.

use alloc::vec::Vec;

use crate::cluster::map::SlotMap;
use crate::cluster::planning::primaries::primaries;
use crate::cluster::planning::reshard::{first_slots, shares, sources};
use crate::cluster::planning::{PlanningError, SlotMove};

/// Like [`reshard`] from all primaries, without its checks and its remainder. Recorded scripts of the simulator replay
/// with these moves.
#[doc(hidden)]
pub fn legacy_reshard(map: &SlotMap, slots: u16, to: &str) -> Result<Vec<SlotMove>, PlanningError> {
    let primaries = primaries(map);
    let sources = sources(&primaries, to, &[])?;
    Ok(first_slots(&sources, &shares(&sources, slots), to))
}
