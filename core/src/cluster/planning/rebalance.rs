//! Slots in proportion to weights (`redis-cli --cluster rebalance`).

use alloc::string::String;
use alloc::vec::Vec;

use super::primaries::{find, primaries, require_healthy};
use super::{PlanningError, SlotMove};
use crate::cluster::SLOTS;
use crate::cluster::map::SlotMap;

/// How slots are balanced.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Balance {
    /// The weight of nodes by name; 1 where nothing is said. A node of weight 0 gives all that it has.
    pub weights: Vec<(String, f32)>,
    /// Whether primaries without slots get some, whatever their weight. Dead ones never do. Default false.
    pub use_empty: bool,
    /// By more than how many percent a node must be off for anything to be done. With 0 nothing ever is, as the tool has it. Default 2.
    pub threshold: f32,
}

impl Default for Balance {
    fn default() -> Self {
        Self {
            weights: Vec::new(),
            use_empty: false,
            threshold: 2.0,
        }
    }
}

struct Side {
    name: String,
    slots: Vec<u16>,
    /// How many slots more than it should it has.
    balance: i32,
    has_weight: bool,
}

/// Plans which slots move so that each primary has its share, as `redis-cli --cluster rebalance` would. Nothing moves if everybody is
/// within the threshold.
///
/// # Errors
/// - [`PlanningError::NoSuchPrimary`], [`PlanningError::InvalidWeight`]: about the weights.
/// - [`PlanningError::NoSlots`]: no primary takes part.
/// - [`PlanningError::PrimaryUnreachable`], [`PlanningError::SlotOpen`], [`PlanningError::SlotUnassigned`]: the cluster needs a repair first.
pub fn rebalance(map: &SlotMap, balance: &Balance) -> Result<Vec<SlotMove>, PlanningError> {
    let primaries = primaries(map);
    for (name, weight) in &balance.weights {
        let primary = &primaries[find(&primaries, name)?];
        if !(*weight >= 0.0 && weight.is_finite()) {
            return Err(PlanningError::InvalidWeight);
        }
        if *weight > 0.0 {
            primary.reachable()?;
        }
    }
    let weight = |name: &str| {
        balance
            .weights
            .iter()
            .find(|(known, _)| known == name)
            .map_or(1.0, |(_, weight)| *weight)
    };
    let mut involved: Vec<(String, Vec<u16>)> = Vec::new();
    for primary in &primaries {
        if !primary.slots.is_empty() || (balance.use_empty && primary.connected().is_some()) {
            involved.push((primary.name.clone(), primary.slots.clone()));
        }
    }
    if involved.is_empty() {
        return Err(PlanningError::NoSlots);
    }
    require_healthy(map, &primaries)?;
    let total: f32 = involved.iter().map(|(name, _)| weight(name)).sum();
    if total <= 0.0 {
        return Err(PlanningError::InvalidWeight);
    }
    let mut off = false;
    let mut sides: Vec<Side> = Vec::new();
    for (name, slots) in involved {
        let expected = (f32::from(SLOTS) / total * weight(&name)) as i32;
        let have = i32::try_from(slots.len()).unwrap_or(i32::MAX);
        // Reckoned in double precision and kept in single, as the tool does.
        let by = match have {
            0 => None,
            _ => Some((100.0 - 100.0 * f64::from(expected) / f64::from(have)) as f32),
        };
        off |= balance.threshold > 0.0
            && match by {
                Some(by) => by > balance.threshold || -by > balance.threshold,
                None => expected > 1,
            };
        sides.push(Side {
            has_weight: weight(&name) > 0.0,
            name,
            slots,
            balance: have - expected,
        });
    }
    if !off {
        return Ok(Vec::new());
    }
    // Rounding leaves some slots over: those who want slots want one more each, in turn, until the sum is nothing.
    let mut sum: i32 = sides.iter().map(|side| side.balance).sum();
    while sum > 0 {
        let before = sum;
        for side in &mut sides {
            if side.has_weight && side.balance <= 0 && sum > 0 {
                side.balance -= 1;
                sum -= 1;
            }
        }
        if sum == before {
            break;
        }
    }
    sides.sort_by_key(|side| side.balance);
    Ok(exchange(&mut sides))
}

/// Who wants most gets from who has most, until one of them is even.
fn exchange(sides: &mut [Side]) -> Vec<SlotMove> {
    let mut moves = Vec::new();
    let (mut to, mut from) = (0, sides.len().saturating_sub(1));
    while to < from {
        let count = sides[to].balance.saturating_neg().min(sides[from].balance);
        let given = usize::try_from(count).unwrap_or(0).min(sides[from].slots.len());
        let (source, target) = (sides[from].name.clone(), sides[to].name.clone());
        moves.extend(sides[from].slots.drain(..given).map(|slot| SlotMove {
            slot,
            from: source.clone(),
            to: target.clone(),
        }));
        sides[to].balance += count.max(0);
        sides[from].balance -= count.max(0);
        if sides[to].balance >= 0 {
            to += 1;
        }
        if sides[from].balance <= 0 {
            from = from.saturating_sub(1);
        }
    }
    moves
}
