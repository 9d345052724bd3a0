//! Plans a new cluster (`redis-cli --cluster create`).

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::{PlanningError, placement};
use crate::cluster::SLOTS;
use crate::cluster::address::Address;

/// The assignment of roles and slots in a new cluster. Nodes are indices into the list that was planned for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Creation {
    /// The node index of each primary, with its range of slots.
    pub primaries: Vec<(usize, RangeInclusive<u16>)>,
    /// The node index of each replica, with the node index of its primary.
    pub replicas: Vec<(usize, usize)>,
    /// The penalty for nodes of one shard that share a host. 0 is best. Each replica on its primary's host adds 10,000.
    pub affinity: u32,
}

/// Plans a cluster with `replicas` replicas per primary, as `redis-cli --cluster create` does. Primaries are picked
/// from the hosts in turn and get consecutive slot ranges. Where possible, the nodes of a shard are on different hosts.
///
/// If the first assignment does not achieve that, replicas are swapped at random, at most 500 times per node and never
/// for the worse. `seed` determines the swaps; `redis-cli` seeds with the time.
///
/// # Errors
/// [`PlanningError::TooFewPrimaries`], [`PlanningError::Twice`].
///
/// ```
/// use quorate::cluster::{Address, planning};
///
/// let nodes: Vec<Address> = (1..=6).map(|host| Address::new(format!("10.0.0.{host}"), 6379)).collect();
/// let creation = planning::create(&nodes, 1, 0)?;
/// assert_eq!(creation.primaries, [(0, 0..=5460), (1, 5461..=10922), (2, 10923..=16383)]);
/// assert_eq!(creation.replicas, [(4, 0), (5, 1), (3, 2)]);
/// # Ok::<(), planning::PlanningError>(())
/// ```
pub fn create(nodes: &[Address], replicas: usize, seed: u64) -> Result<Creation, PlanningError> {
    create_at_least(3, nodes, replicas, seed)
}

/// Plans a cluster like [`create`], with another lower limit on the number of primaries.
pub(crate) fn create_at_least(
    primaries: usize,
    nodes: &[Address],
    replicas: usize,
    seed: u64,
) -> Result<Creation, PlanningError> {
    let mut seen = BTreeSet::new();
    if let Some(twice) = nodes
        .iter()
        .find(|node| !seen.insert((crate::host::normalized(&node.host), node.port)))
    {
        return Err(PlanningError::Twice(twice.clone()));
    }
    let count = nodes.len() / replicas.saturating_add(1);
    if count < primaries {
        return Err(PlanningError::TooFewPrimaries {
            nodes: nodes.len(),
            replicas,
            primaries: count,
        });
    }
    let hosts = placement::host_numbers(nodes);
    let order = placement::interleave(&hosts);
    let (primaries, rest) = order.split_at(count);
    let mut replicas = placement::assign(&hosts, primaries, rest, replicas);
    Ok(Creation {
        primaries: primaries.iter().copied().zip(slot_ranges(count)).collect(),
        affinity: placement::improve(&hosts, &mut replicas, seed),
        replicas,
    })
}

/// Returns the slot range of each of `count` primaries. Uses single precision to match redis-cli, whose result differs
/// from exact rounding for 78 or more primaries.
fn slot_ranges(count: usize) -> Vec<RangeInclusive<u16>> {
    let each = f32::from(SLOTS) / count as f32;
    let (mut first, mut cursor) = (0_i64, 0_f32);
    let mut ranges = Vec::with_capacity(count);
    for index in 0..count {
        // `lround` rounds half away from zero. All values are positive here.
        let exact = f64::from(cursor + each - 1.0);
        let mut last = (exact + 0.5) as i64;
        if last > i64::from(SLOTS) || index == count - 1 {
            last = i64::from(SLOTS) - 1;
        }
        last = last.max(first);
        let clamp = |slot: i64| slot.clamp(0, i64::from(SLOTS) - 1) as u16;
        ranges.push(clamp(first)..=clamp(last));
        first = last + 1;
        cursor += each;
    }
    ranges
}
