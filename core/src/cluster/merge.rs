//! Combines several nodes' views into one slot map, by config epoch or by plurality vote.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use super::SLOTS;
use super::address::Address;
use super::map::{ClusterNode, NONE, NodeRole, Shard, SlotMap};

/// The result of merging several nodes' views of a cluster.
#[derive(Clone, Debug, Default)]
pub struct Merged {
    /// The merged slot map.
    pub map: SlotMap,
    /// The slots that two nodes claim with the same config epoch, in ascending order. The cluster resolves such a
    /// collision itself by bumping one epoch. The node with the lower ID wins here, because it will get the higher
    /// epoch.
    pub disputed: Vec<u16>,
    /// The slots for which a view names an owner that has a lower config epoch or denies it, in ascending order.
    pub outdated: Vec<u16>,
}

/// The reason why a plurality vote among slot maps chose none.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NoPlurality {
    /// No views were given.
    #[error("no views to choose from")]
    NoViews,
    /// Several views are tied for most frequent, among at least three. Query the nodes again.
    #[error("no plurality among {views} views: {tied} are tied")]
    Tied {
        /// The number of views.
        views: usize,
        /// The number of distinct views that are tied.
        tied: usize,
    },
    /// The most frequent view makes up less than a fifth of all views.
    #[error("the most frequent of {views} views occurs only {count} times")]
    TooRare {
        /// The number of views.
        views: usize,
        /// The number of occurrences of the most frequent view.
        count: usize,
    },
}

impl NoPlurality {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::NoViews => "no_views",
            Self::Tied { .. } => "views_tied",
            Self::TooRare { .. } => "views_too_rare",
        }
    }
}

impl SlotMap {
    /// Merges several nodes' views slot by slot, as the nodes themselves do (`clusterUpdateSlotsConfigWith`): a slot
    /// belongs to the node that claims it with the highest config epoch. Use views from `CLUSTER NODES`, which includes
    /// epochs. A missing epoch counts as 0.
    ///
    /// This is the only sound rule. The number of nodes that agree is irrelevant, because several may be partitioned
    /// off together. A view in which a slot is unassigned does not override one in which it has an owner. The result
    /// has the open slots of all views.
    ///
    /// A node's own claim overrides a view that names another owner, if that owner denies it. A node's address is the
    /// one at which a peer reaches it, because its own line may keep an earlier one.
    pub fn merge(views: &[Self]) -> Merged {
        let mut merged = Merged::default();
        let mut nodes: BTreeMap<String, (u16, u64)> = BTreeMap::new();
        for view in views {
            for node in view.nodes() {
                let epoch = node.config_epoch.unwrap_or(0);
                let key = node.name();
                match nodes.get_mut(&key) {
                    // The record with the highest epoch wins. In a tie, the node's own record does.
                    Some((index, best)) if epoch > *best || (node.myself && epoch == *best) => {
                        *best = epoch;
                        if let Some(known) = merged.map.node_mut(*index) {
                            *known = node.clone();
                        }
                    }
                    Some(_) => {}
                    None => {
                        if let Some(index) = merged.map.add_node(node.clone()) {
                            nodes.insert(key, (index, epoch));
                        }
                    }
                }
            }
        }
        correct_addresses(&mut merged.map, views, &nodes);
        let own_view = |view| {
            Some((
                nodes.get(&own_line(view)?.name())?.0,
                (view, own_line(view)?.config_epoch),
            ))
        };
        let own_views: OwnViews<'_> = views.iter().filter_map(own_view).collect();
        let shards = merge_shards(&mut merged.map, views, &nodes);
        for slot in 0..SLOTS {
            merge_slot(&mut merged, slot, views, &own_views, &nodes, &shards);
        }
        let mut open: Vec<_> = views.iter().flat_map(Self::open_slots).collect();
        open.sort_by_key(|open| (open.slot, open.way as u8, &open.peer));
        open.dedup();
        open.into_iter().for_each(|open| merged.map.add_open(open.clone()));
        merged
    }

    /// Chooses a view by plurality vote, as clients such as Valkey GLIDE do, and returns its index. The most frequent
    /// view wins if it makes up at least a fifth of `views`. Unlike [`merge`](Self::merge), this ignores epochs.
    ///
    /// In a tie, the view that covers the most slots wins if there are fewer than three views or `last_try` is set.
    /// Otherwise a tie is an error, and the caller should query the nodes again.
    ///
    /// # Errors
    /// [`NoPlurality`] if there are no views, a tie, or no view that is frequent enough.
    pub fn plurality(views: &[Self], last_try: bool) -> Result<usize, NoPlurality> {
        let shapes: Vec<_> = views.iter().map(shape).collect();
        let counts: Vec<usize> = shapes
            .iter()
            .map(|shape| shapes.iter().filter(|other| *other == shape).count())
            .collect();
        let count = counts.iter().copied().max().ok_or(NoPlurality::NoViews)?;
        // The first of several equal views represents them.
        let first = |index: &usize| shapes.iter().position(|shape| *shape == shapes[*index]) == Some(*index);
        let best: Vec<usize> = (0..views.len())
            .filter(|index| counts[*index] == count)
            .filter(first)
            .collect();
        if best.len() > 1 && views.len() >= 3 && !last_try {
            return Err(NoPlurality::Tied {
                views: views.len(),
                tied: best.len(),
            });
        }
        if best.len() == 1 && count * 5 < views.len() {
            return Err(NoPlurality::TooRare {
                views: views.len(),
                count,
            });
        }
        let covers = |index: &usize| views[*index].coverage().assigned;
        // Reversed so that the first wins a tie: `max_by_key` returns the last maximum.
        best.iter()
            .rev()
            .copied()
            .max_by_key(covers)
            .ok_or(NoPlurality::NoViews)
    }
}

/// The view and the config epoch of each node that was asked, by its index in the merged map.
type OwnViews<'a> = BTreeMap<u16, (&'a SlotMap, Option<u64>)>;

fn own_line(view: &SlotMap) -> Option<&ClusterNode> {
    view.nodes().iter().find(|node| node.myself)
}

/// Replaces the address in a node's own line, if peers reach the node only at another.
fn correct_addresses(map: &mut SlotMap, views: &[SlotMap], nodes: &BTreeMap<String, (u16, u64)>) {
    let mut reached = BTreeMap::<u16, &ClusterNode>::new();
    let lines = views.iter().flat_map(SlotMap::nodes);
    for line in lines.filter(|line| !line.myself && line.is_reached()) {
        if let Some(&(index, _)) = nodes.get(&line.name())
            && let Some(own) = map.node(index).filter(|node| node.myself)
            && reached.get(&index).is_none_or(|known| known.address != own.address)
        {
            reached.insert(index, line);
        }
    }
    for (index, line) in reached {
        if let Some(node) = map.node_mut(index) {
            (node.address, node.ip) = (line.address.clone(), line.ip.clone());
        }
    }
}

/// The slot ranges with the addresses of their primaries and replicas. Views with the same shape count as equal.
type Shape = Vec<(u16, u16, Option<Address>, Vec<Address>)>;

fn shape(view: &SlotMap) -> Shape {
    let ranges = view.ranges().into_iter().map(|range| {
        let shard = view.shards().get(usize::from(range.shard));
        let address = |index: u16| view.node(index).and_then(|node| node.address.clone());
        let mut replicas: Vec<Address> = shard
            .map(|shard| shard.replicas.iter().filter_map(|index| address(*index)).collect())
            .unwrap_or_default();
        replicas.sort();
        let primary = shard.and_then(|shard| shard.primary).and_then(address);
        (*range.slots.start(), *range.slots.end(), primary, replicas)
    });
    ranges.collect()
}

/// Adds a shard for each node that is a primary in any view. Returns the shard indices by the primary's node index. A
/// replica's primary is taken from the view in which the replica has the highest epoch.
fn merge_shards(map: &mut SlotMap, views: &[SlotMap], nodes: &BTreeMap<String, (u16, u64)>) -> BTreeMap<u16, u16> {
    let index_of = |node: &ClusterNode| nodes.get(&node.name()).map(|(index, _)| *index);
    // A slot's owner may be a replica in the latest view, which no longer claims the slot. It still needs a shard.
    let mut shards = BTreeMap::new();
    for view in views {
        for shard in view.shards() {
            let primary = shard.primary.and_then(|primary| view.node(primary)).and_then(index_of);
            let Some(primary) = primary else { continue };
            if !shards.contains_key(&primary)
                && let Some(index) = map.add_shard(Shard {
                    primary: Some(primary),
                    replicas: Vec::new(),
                })
            {
                shards.insert(primary, index);
            }
        }
    }
    let mut primary_by_replica: BTreeMap<u16, (u16, u64)> = BTreeMap::new();
    for view in views {
        for shard in view.shards() {
            let Some(primary) = shard.primary.and_then(|primary| view.node(primary)).and_then(index_of) else {
                continue;
            };
            for replica in shard.replicas.iter().filter_map(|replica| view.node(*replica)) {
                let (Some(index), epoch) = (index_of(replica), replica.config_epoch.unwrap_or(0)) else {
                    continue;
                };
                let known = primary_by_replica.entry(index).or_insert((primary, epoch));
                if epoch > known.1 {
                    *known = (primary, epoch);
                }
            }
        }
    }
    for (replica, (primary, _)) in primary_by_replica {
        let is_replica = map.node(replica).is_some_and(|node| node.role == NodeRole::Replica);
        if let (true, Some(shard)) = (is_replica, shards.get(&primary))
            && let Some(shard) = map.shard_mut(*shard)
        {
            shard.replicas.push(replica);
        }
    }
    shards
}

fn merge_slot(
    merged: &mut Merged,
    slot: u16,
    views: &[SlotMap],
    own_views: &OwnViews<'_>,
    nodes: &BTreeMap<String, (u16, u64)>,
    shards: &BTreeMap<u16, u16>,
) {
    let mut best: Option<(u64, u16)> = None;
    let (mut disputed, mut outdated) = (false, false);
    let claims = |view: &SlotMap| view.node_for_slot(slot).is_some_and(|node| node.myself);
    let is_claimed = own_views.values().any(|(view, _)| claims(view));
    for owner in views.iter().filter_map(|view| view.node_for_slot(slot)) {
        let Some((index, _)) = nodes.get(&owner.name()) else {
            continue;
        };
        let is_denied = own_views
            .get(index)
            .is_some_and(|(view, epoch)| *epoch >= owner.config_epoch && !claims(view));
        if is_claimed && is_denied && !owner.myself {
            outdated = true;
            continue;
        }
        let claim = (owner.config_epoch.unwrap_or(0), *index);
        match best {
            None => best = Some(claim),
            Some(known) if known.1 == claim.1 => best = Some((known.0.max(claim.0), claim.1)),
            Some(known) if claim.0 == known.0 => {
                disputed = true;
                let name = |index| merged.map.node(index).map(|node| &node.id);
                if name(claim.1) < name(known.1) {
                    best = Some(claim);
                }
            }
            Some(known) => {
                outdated = true;
                if claim.0 > known.0 {
                    (best, disputed) = (Some(claim), false);
                }
            }
        }
    }
    let shard = best.and_then(|(_, owner)| shards.get(&owner)).copied();
    merged.map.set(slot, shard.unwrap_or(NONE));
    if disputed {
        merged.disputed.push(slot);
    }
    if outdated {
        merged.outdated.push(slot);
    }
}
