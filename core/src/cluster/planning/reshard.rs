//! Chooses the slots that move to a primary (`redis-cli --cluster reshard`).

use alloc::vec::Vec;

use super::primaries::{Primary, find, primaries, require_healthy};
use super::{PlanningError, SlotMove};
use crate::cluster::map::SlotMap;

/// Chooses `slots` slots to move to the primary `to`, as `redis-cli --cluster reshard` does. Each source in `from`
/// contributes in proportion to its slot count, lowest slots first. Nodes are given by ID. If `from` is empty, all
/// other primaries are sources.
///
/// redis-cli drops the remainder after rounding. Here the largest sources supply it, so exactly `slots` slots move if
/// the sources have that many.
///
/// # Errors
/// - [`PlanningError::NoSuchPrimary`], [`PlanningError::ToItself`], [`PlanningError::NoSlots`]: the arguments are
///   invalid.
/// - [`PlanningError::PrimaryUnreachable`], [`PlanningError::SlotOpen`], [`PlanningError::SlotUnassigned`]: the cluster
///   needs a repair first.
pub fn reshard(map: &SlotMap, slots: u16, to: &str, from: &[&str]) -> Result<Vec<SlotMove>, PlanningError> {
    let primaries = primaries(map);
    let sources = sources(&primaries, to, from)?;
    primaries[find(&primaries, to)?].reachable()?;
    require_healthy(map, &primaries)?;
    let mut given = shares(&sources, slots);
    let mut moves = first_slots(&sources, &given, to);
    let available: usize = sources.iter().map(|source| source.slots.len()).sum();
    while moves.len() < available.min(usize::from(slots)) {
        for (source, given) in sources.iter().zip(&mut given) {
            if let Some(slot) = source.slots.get(*given).filter(|_| moves.len() < usize::from(slots)) {
                moves.push(slot_move(*slot, source, to));
                *given += 1;
            }
        }
    }
    if moves.is_empty() {
        return Err(PlanningError::NoSlots);
    }
    Ok(moves)
}

/// Returns each source once, largest first. Sources of equal size keep the given order.
pub(crate) fn sources<'a>(
    primaries: &'a [Primary<'a>],
    to: &str,
    from: &[&str],
) -> Result<Vec<&'a Primary<'a>>, PlanningError> {
    let mut indexes = Vec::new();
    for name in from {
        let index = find(primaries, name)?;
        if !indexes.contains(&index) {
            indexes.push(index);
        }
    }
    let target = find(primaries, to)?;
    if indexes.contains(&target) {
        return Err(PlanningError::ToItself(to.into()));
    }
    if from.is_empty() {
        indexes.extend((0..primaries.len()).filter(|index| *index != target));
    }
    indexes.sort_by_key(|index| core::cmp::Reverse(primaries[*index].slots.len()));
    Ok(indexes.into_iter().map(|index| &primaries[index]).collect())
}

/// Returns how many slots each source contributes. Follows `clusterManagerComputeReshardTable`, including its single
/// precision: the largest source rounds up, and the others down.
pub(crate) fn shares(sources: &[&Primary<'_>], wanted: u16) -> Vec<usize> {
    let total: usize = sources.iter().map(|source| source.slots.len()).sum();
    let mut left = usize::from(wanted);
    let share = |(index, source): (usize, &&Primary<'_>)| {
        let exact = f32::from(wanted) / total.max(1) as f32 * source.slots.len() as f32;
        // Shares are not negative, so the cast rounds down.
        let whole = exact as usize;
        let rounded = whole + usize::from(index == 0 && (whole as f32) < exact);
        let count = rounded.min(left).min(source.slots.len());
        left -= count;
        count
    };
    sources.iter().enumerate().map(share).collect()
}

pub(crate) fn first_slots(sources: &[&Primary<'_>], counts: &[usize], to: &str) -> Vec<SlotMove> {
    let mut moves = Vec::new();
    for (source, count) in sources.iter().zip(counts) {
        moves.extend(
            source
                .slots
                .iter()
                .take(*count)
                .map(|slot| slot_move(*slot, source, to)),
        );
    }
    moves
}

fn slot_move(slot: u16, from: &Primary<'_>, to: &str) -> SlotMove {
    SlotMove {
        slot,
        from: from.name.clone(),
        to: to.into(),
    }
}
