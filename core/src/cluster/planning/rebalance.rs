//! Distributes slots in proportion to weights (`redis-cli --cluster rebalance`).

use alloc::string::String;
use alloc::vec::Vec;

use super::primaries::{find, primaries, require_healthy};
use super::{PlanningError, SlotMove};
use crate::cluster::SLOTS;
use crate::cluster::map::SlotMap;

/// The settings for rebalancing a cluster.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Balance {
    /// The weights of primaries, by node ID. An unlisted primary has weight 1. A primary with weight 0 gives up all its
    /// slots.
    pub weights: Vec<(String, f32)>,
    /// Whether primaries without slots take part. If not, they get none, whatever their weight. Dead ones never take
    /// part. Default false.
    pub use_empty: bool,
    /// The deviation from its share, in percent, that some primary must exceed before any slot moves. With 0 nothing
    /// moves, as in redis-cli. Default 2.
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

struct Participant {
    name: String,
    slots: Vec<u16>,
    /// The number of slots above its share; negative if it has too few.
    balance: i32,
    has_weight: bool,
}

/// Chooses the slot moves that give each primary its weighted share, as `redis-cli --cluster rebalance` does. Returns
/// no moves if every primary is within the threshold.
///
/// # Errors
/// - [`PlanningError::NoSuchPrimary`], [`PlanningError::InvalidWeight`]: a weight is invalid, or names an unknown
///   primary.
/// - [`PlanningError::NoSlots`]: no primary takes part.
/// - [`PlanningError::PrimaryUnreachable`], [`PlanningError::SlotOpen`], [`PlanningError::SlotUnassigned`]: the cluster
///   needs a repair first.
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
    let mut is_unbalanced = false;
    let mut participants: Vec<Participant> = Vec::new();
    for (name, slots) in involved {
        let expected = (f32::from(SLOTS) / total * weight(&name)) as i32;
        let actual = i32::try_from(slots.len()).unwrap_or(i32::MAX);
        // Computed in double precision and stored in single, as redis-cli does.
        let deviation = match actual {
            0 => None,
            _ => Some((100.0 - 100.0 * f64::from(expected) / f64::from(actual)) as f32),
        };
        is_unbalanced |= balance.threshold > 0.0
            && match deviation {
                Some(deviation) => deviation > balance.threshold || -deviation > balance.threshold,
                None => expected > 1,
            };
        participants.push(Participant {
            has_weight: weight(&name) > 0.0,
            name,
            slots,
            balance: actual - expected,
        });
    }
    if !is_unbalanced {
        return Ok(Vec::new());
    }
    // Rounding leaves some slots over. Primaries without a surplus take one more each, in turn, until the sum is 0.
    let mut sum: i32 = participants.iter().map(|participant| participant.balance).sum();
    while sum > 0 {
        let before = sum;
        for participant in &mut participants {
            if participant.has_weight && participant.balance <= 0 && sum > 0 {
                participant.balance -= 1;
                sum -= 1;
            }
        }
        if sum == before {
            break;
        }
    }
    participants.sort_by_key(|participant| participant.balance);
    Ok(exchange(&mut participants))
}

/// Moves slots from the primary with the largest surplus to the one with the largest deficit, until one of them is
/// balanced, and repeats.
fn exchange(participants: &mut [Participant]) -> Vec<SlotMove> {
    let mut moves = Vec::new();
    let (mut to, mut from) = (0, participants.len().saturating_sub(1));
    while to < from {
        let count = participants[to]
            .balance
            .saturating_neg()
            .min(participants[from].balance);
        let given = usize::try_from(count).unwrap_or(0).min(participants[from].slots.len());
        let (source, target) = (participants[from].name.clone(), participants[to].name.clone());
        moves.extend(participants[from].slots.drain(..given).map(|slot| SlotMove {
            slot,
            from: source.clone(),
            to: target.clone(),
        }));
        participants[to].balance += count.max(0);
        participants[from].balance -= count.max(0);
        if participants[to].balance >= 0 {
            to += 1;
        }
        if participants[from].balance <= 0 {
            from = from.saturating_sub(1);
        }
    }
    moves
}
