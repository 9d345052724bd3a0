//! Chooses the slots that even out the memory of the primaries' keys.

use alloc::string::String;
use alloc::vec::Vec;

use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::survey::Survey;
use crate::cluster::planning::SlotMove;

/// The deviation from its share that a primary must exceed before any slot moves. Sizes change between two runs.
const TOLERANCE: f64 = 0.02;

struct Load<'a> {
    id: &'a str,
    /// Its slots in order, each with its bytes.
    slots: Vec<(u16, f64)>,
    /// The bytes above its share, which are negative if it has too few.
    surplus: f64,
    share: f64,
}

impl Planner {
    /// Returns whether all slots are measured. If not, it has queued the tasks that do that.
    pub(crate) fn weigh_slots(&mut self, survey: &Survey) -> bool {
        self.step = "measuring the keys".into();
        survey
            .voters()
            .for_each(|node| self.take_inventory(node, &node.slots, true));
        self.tasks.is_empty()
    }

    /// Returns the moves for these weights, by the primaries' IDs.
    pub(crate) fn balance_memory(&mut self, survey: &Survey, weights: &[(String, f32)]) -> Vec<SlotMove> {
        // The plan's own inventory has only the slots that move.
        let inventory = core::mem::take(&mut self.inventory);
        let weight = |id: &str| {
            weights
                .iter()
                .find(|(named, _)| named == id)
                .map_or(1.0, |it| f64::from(it.1))
        };
        let total: f64 = survey.primaries().map(|node| inventory.bytes(&node.slots) as f64).sum();
        let per_weight = total / survey.primaries().map(|node| weight(node.id())).sum::<f64>();
        let loads = survey.primaries().map(|node| Load {
            id: node.id(),
            slots: node
                .slots
                .iter()
                .map(|slot| (*slot, inventory.of(*slot).bytes as f64))
                .collect(),
            surplus: inventory.bytes(&node.slots) as f64 - per_weight * weight(node.id()),
            share: per_weight * weight(node.id()),
        });
        exchange(loads.collect())
    }
}

/// Each move brings both its sides nearer to their shares, so a repeated run cannot undo it.
fn exchange(mut loads: Vec<Load<'_>>) -> Vec<SlotMove> {
    let mut moves = Vec::new();
    if loads.iter().all(|load| load.surplus.abs() <= load.share * TOLERANCE) {
        return moves;
    }
    loads.sort_by(|one, other| one.surplus.total_cmp(&other.surplus));
    let short = loads.partition_point(|load| load.surplus < 0.0);
    let (receivers, sources) = loads.split_at_mut(short);
    for from in sources.iter_mut().rev() {
        for to in &mut *receivers {
            let mut taken = Vec::new();
            for (index, &(_, bytes)) in from.slots.iter().enumerate() {
                // A primary without slots would become a replica.
                if bytes < 2.0 * from.surplus.min(-to.surplus) && taken.len() + 1 < from.slots.len() {
                    from.surplus -= bytes;
                    to.surplus += bytes;
                    taken.push(index);
                }
            }
            // Empty slots move only to keep a range whole.
            while taken.pop_if(|index| from.slots[*index].1 == 0.0).is_some() {}
            moves.extend(taken.iter().map(|index| SlotMove {
                slot: from.slots[*index].0,
                from: from.id.into(),
                to: to.id.into(),
            }));
            let mut indexes = 0..;
            from.slots
                .retain(|_| indexes.next().is_some_and(|index| taken.binary_search(&index).is_err()));
        }
    }
    moves
}
