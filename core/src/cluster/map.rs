//! The slot map: one view of which node serves each slot.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::ops::RangeInclusive;

use super::address::Address;
use super::{SLOTS, key_slot};

/// A node's role in its shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum NodeRole {
    /// The node serves its shard's slots.
    Primary,
    /// The node replicates its shard's primary.
    Replica,
}

/// A node's health, as seen by the queried node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Health {
    /// No failure is reported for the node.
    Online,
    /// The node is loading its dataset and is not ready yet.
    Loading,
    /// The queried node cannot reach the node (`fail?`, PFAIL).
    Suspected,
    /// A majority of primaries cannot reach the node (`fail`, FAIL).
    Failed,
}

/// A cluster node, as described by `CLUSTER SLOTS`, `SHARDS` or `NODES`. `CLUSTER NODES` fills in the most fields.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ClusterNode {
    /// The node ID, 40 hex digits. Empty if the reply had none, as from servers before 4.0.
    pub id: String,
    /// The address that clients connect to. Absent if the server does not know it (`?`, `noaddr`).
    pub address: Option<Address>,
    /// The IP address, if the reply lists it separately from the address.
    pub ip: Option<String>,
    /// The host name, if the reply lists it separately from the address.
    pub hostname: Option<String>,
    /// The availability zone, if the server reports one.
    pub zone: Option<String>,
    /// The TLS client port, if the reply also lists a plaintext port.
    pub tls_port: Option<u16>,
    /// The cluster bus port, if the reply lists it.
    pub bus_port: Option<u16>,
    /// The node's role: primary or replica.
    pub role: NodeRole,
    /// The node's health, as seen by the queried node.
    pub health: Health,
    /// The config epoch; for a replica, that of its primary. Only `CLUSTER NODES` reports it.
    pub config_epoch: Option<u64>,
    /// The replication offset in bytes. Only `CLUSTER SHARDS` reports it.
    pub replication_offset: Option<u64>,
    /// Whether this is the queried node. Only `CLUSTER NODES` reports it.
    pub myself: bool,
    /// Whether the queried node's bus link to this node is connected. Only `CLUSTER NODES` reports it.
    pub linked: Option<bool>,
}

impl ClusterNode {
    /// Creates an online node with the given ID, address and role. The other fields are unset.
    pub fn new(id: impl Into<String>, address: Option<Address>, role: NodeRole) -> Self {
        Self {
            id: id.into(),
            address,
            ip: None,
            hostname: None,
            zone: None,
            tls_port: None,
            bus_port: None,
            role,
            health: Health::Online,
            config_epoch: None,
            replication_offset: None,
            myself: false,
            linked: None,
        }
    }

    /// Returns the node ID, or the address if the ID is empty.
    pub fn name(&self) -> String {
        match (&self.address, self.id.is_empty()) {
            (Some(address), true) => alloc::format!("{address}"),
            _ => self.id.clone(),
        }
    }

    /// Returns whether the queried node has a working link to this one.
    pub(super) fn is_reached(&self) -> bool {
        self.health == Health::Online && self.linked != Some(false) && self.address.is_some()
    }

    /// Returns whether `other` is the same node. Compares IDs, or addresses if either ID is empty.
    pub fn is(&self, other: &Self) -> bool {
        match self.id.is_empty() || other.id.is_empty() {
            true => self.address.is_some() && self.address == other.address,
            false => self.id == other.id,
        }
    }
}

/// A primary and its replicas, as indices into [`SlotMap::nodes`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Shard {
    /// The node index of the primary, if one is known.
    pub primary: Option<u16>,
    /// The node indices of the replicas.
    pub replicas: Vec<u16>,
}

/// A slot that the queried node is migrating or importing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct OpenSlot {
    /// The hash slot, from 0 to 16383.
    pub slot: u16,
    /// Whether the queried node is migrating or importing the slot.
    pub way: OpenWay,
    /// The ID of the other node: the target when migrating, the source when importing.
    pub peer: String,
}

/// The direction of a slot migration, as seen by the queried node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum OpenWay {
    /// The queried node is the source (`MIGRATING`).
    Migrating,
    /// The queried node is the target (`IMPORTING`).
    Importing,
}

/// A range of consecutive slots that one shard serves.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SlotRange {
    /// The range of slots, inclusive.
    pub slots: RangeInclusive<u16>,
    /// The owning shard, as an index into [`SlotMap::shards`].
    pub shard: u16,
}

/// A summary of which slots are assigned and served.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Coverage {
    /// The number of slots that are assigned to a shard.
    pub assigned: u16,
    /// The ranges of unassigned slots.
    pub missing: Vec<RangeInclusive<u16>>,
    /// The number of assigned slots whose primary has failed or is unknown.
    pub unserved: u16,
}

impl Coverage {
    /// Returns whether every slot is assigned to a shard.
    pub fn is_full(&self) -> bool {
        self.assigned == SLOTS
    }
}

/// The shard index of an unassigned slot.
pub(super) const NONE: u16 = u16::MAX;

/// A map from hash slots to shards and nodes, read from one node or merged from several. Finding a slot's shard is one
/// array access.
///
/// ```
/// use quorate::cluster::{Address, SlotMap};
/// use quorate::resp::Value;
///
/// let node = |port| Value::Array([Value::bulk("127.0.0.1"), Value::Integer(port), Value::bulk(format!("{port:040}"))].into());
/// let range = |first, last, port| Value::Array([Value::Integer(first), Value::Integer(last), node(port)].into());
/// let reply = Value::Array([range(0, 8191, 6379), range(8192, 16383, 6380)].into());
///
/// let map = SlotMap::from_slots(&reply, &Address::new("127.0.0.1", 6379))?;
/// assert_eq!(map.node_for_key(b"foo").and_then(|node| node.address.as_ref()), Some(&Address::new("127.0.0.1", 6380)));
/// assert!(map.coverage().is_full());
/// # Ok::<(), quorate::cluster::TopologyError>(())
/// ```
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(from = "Saved", into = "Saved")
)]
pub struct SlotMap {
    table: Box<[u16]>,
    shards: Vec<Shard>,
    nodes: Vec<ClusterNode>,
    open: Vec<OpenSlot>,
}

impl Default for SlotMap {
    fn default() -> Self {
        Self {
            table: Box::new([NONE; SLOTS as usize]),
            shards: Vec::new(),
            nodes: Vec::new(),
            open: Vec::new(),
        }
    }
}

impl SlotMap {
    /// Creates a map with no nodes, in which all slots are unassigned.
    pub fn new() -> Self {
        Self::default()
    }

    // ---- construction

    /// Adds a node and returns its index, or `None` if the map is full. Indices go up to 65,534: a bus message cannot
    /// list more nodes.
    pub(super) fn add_node(&mut self, node: ClusterNode) -> Option<u16> {
        let index = u16::try_from(self.nodes.len()).ok().filter(|index| *index < NONE)?;
        self.nodes.push(node);
        Some(index)
    }

    pub(super) fn add_shard(&mut self, shard: Shard) -> Option<u16> {
        let index = u16::try_from(self.shards.len()).ok().filter(|index| *index < NONE)?;
        self.shards.push(shard);
        Some(index)
    }

    pub(super) fn node_mut(&mut self, index: u16) -> Option<&mut ClusterNode> {
        self.nodes.get_mut(usize::from(index))
    }

    pub(super) fn shard_mut(&mut self, index: u16) -> Option<&mut Shard> {
        self.shards.get_mut(usize::from(index))
    }

    pub(super) fn add_open(&mut self, open: OpenSlot) {
        self.open.push(open);
    }

    /// Assigns a slot to a shard, or unassigns it with [`NONE`]. Returns the previous shard index.
    pub(super) fn set(&mut self, slot: u16, shard: u16) -> u16 {
        match self.table.get_mut(usize::from(slot)) {
            Some(owner) => core::mem::replace(owner, shard),
            None => NONE,
        }
    }

    /// Assigns the slots `first..=last` to a shard. If one belongs to another shard, returns that slot and changes
    /// nothing.
    pub(super) fn claim(&mut self, first: u16, last: u16, shard: u16) -> Option<u16> {
        let slots = self.table.get_mut(usize::from(first)..=usize::from(last))?;
        // Usually all are still `NONE`, which has all bits set. A loop without an early exit can be vectorised.
        if slots.iter().fold(NONE, |all, owner| all & owner) != NONE {
            let others = |owner: &u16| *owner != NONE && *owner != shard;
            if let Some(index) = slots.iter().position(others) {
                return u16::try_from(index).ok().map(|index| first + index);
            }
        }
        slots.fill(shard);
        None
    }

    // ---- lookups

    /// Returns the index of the shard that serves `slot`, or `None` if the slot is unassigned or out of range.
    #[inline]
    pub fn shard_index(&self, slot: u16) -> Option<u16> {
        self.table
            .get(usize::from(slot))
            .copied()
            .filter(|shard| *shard != NONE)
    }

    /// Returns the shard that serves `slot`, if any.
    #[inline]
    pub fn shard_for_slot(&self, slot: u16) -> Option<&Shard> {
        self.shards.get(usize::from(self.shard_index(slot)?))
    }

    /// Returns the primary that serves `slot`, if any.
    #[inline]
    pub fn node_for_slot(&self, slot: u16) -> Option<&ClusterNode> {
        self.node(self.shard_for_slot(slot)?.primary?)
    }

    /// Returns the primary that serves the hash slot of `key`, if any.
    pub fn node_for_key(&self, key: &[u8]) -> Option<&ClusterNode> {
        self.node_for_slot(key_slot(key))
    }

    /// Returns the node with the given index into [`nodes`](Self::nodes), or `None` if it is out of range.
    pub fn node(&self, index: u16) -> Option<&ClusterNode> {
        self.nodes.get(usize::from(index))
    }

    /// Returns the index of the node whose client address is `address`, if any.
    pub fn find_address(&self, address: &Address) -> Option<u16> {
        let found = self
            .nodes
            .iter()
            .position(|node| node.address.as_ref() == Some(address));
        found.and_then(|index| u16::try_from(index).ok())
    }

    /// Returns the index of the node with this ID, if any.
    pub fn find_id(&self, id: &str) -> Option<u16> {
        let found = self.nodes.iter().position(|node| node.id == id && !id.is_empty());
        found.and_then(|index| u16::try_from(index).ok())
    }

    /// Returns the index of the shard that contains the node with index `node`, if any.
    pub fn shard_of_node(&self, node: u16) -> Option<u16> {
        let found = self
            .shards
            .iter()
            .position(|shard| shard.primary == Some(node) || shard.replicas.contains(&node));
        found.and_then(|index| u16::try_from(index).ok())
    }

    /// Returns all shards, including those without slots.
    pub fn shards(&self) -> &[Shard] {
        &self.shards
    }

    /// Returns all nodes, in the order of the reply.
    pub fn nodes(&self) -> &[ClusterNode] {
        &self.nodes
    }

    /// Returns the slots that the queried node is migrating or importing. Only `CLUSTER NODES` reports them.
    pub fn open_slots(&self) -> &[OpenSlot] {
        &self.open
    }

    /// Returns the shard index of every slot, with 65535 for an unassigned slot. Copy it to do your own lookups.
    pub fn table(&self) -> &[u16] {
        &self.table
    }

    /// Returns the assigned slots in ascending order, in as few ranges as possible.
    pub fn ranges(&self) -> Vec<SlotRange> {
        let (mut ranges, mut first) = (Vec::new(), 0);
        while let Some(rest @ [shard, ..]) = self.table.get(first..) {
            // Most ranges are long, and whole blocks compare much faster than single slots.
            let block = [*shard; 64];
            let skipped = block.len() * rest.chunks(block.len()).take_while(|slots| *slots == block).count();
            let end = first + skipped + rest[skipped..].iter().take_while(|other| *other == shard).count();
            if *shard != NONE {
                ranges.push(SlotRange {
                    slots: first as u16..=(end - 1) as u16,
                    shard: *shard,
                });
            }
            first = end;
        }
        ranges
    }

    /// Returns a summary of the assigned, unassigned and unserved slots.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = Coverage {
            assigned: 0,
            missing: Vec::new(),
            unserved: 0,
        };
        for slot in 0..SLOTS {
            match self.shard_index(slot) {
                Some(_) => {
                    coverage.assigned += 1;
                    let failed = |node: &ClusterNode| node.health == Health::Failed;
                    coverage.unserved += u16::from(self.node_for_slot(slot).is_none_or(failed));
                }
                None => match coverage.missing.last_mut() {
                    Some(last) if *last.end() + 1 == slot => *last = *last.start()..=slot,
                    _ => coverage.missing.push(slot..=slot),
                },
            }
        }
        coverage
    }

    /// Returns the number of slots of each shard, by shard index. Shards without slots are omitted.
    pub fn slot_counts(&self) -> BTreeMap<u16, u16> {
        let mut counts = BTreeMap::new();
        for &shard in self.table.iter().filter(|shard| **shard != NONE) {
            *counts.entry(shard).or_insert(0) += 1;
        }
        counts
    }
}

/// The serialized form of a map, with ranges instead of the table.
#[cfg(feature = "serde")]
#[derive(serde::Serialize, serde::Deserialize)]
struct Saved {
    nodes: Vec<ClusterNode>,
    shards: Vec<Shard>,
    ranges: Vec<SlotRange>,
    open: Vec<OpenSlot>,
}

#[cfg(feature = "serde")]
impl From<SlotMap> for Saved {
    fn from(map: SlotMap) -> Self {
        Self {
            ranges: map.ranges(),
            nodes: map.nodes,
            shards: map.shards,
            open: map.open,
        }
    }
}

#[cfg(feature = "serde")]
impl From<Saved> for SlotMap {
    fn from(saved: Saved) -> Self {
        let mut map = Self {
            nodes: saved.nodes,
            shards: saved.shards,
            open: saved.open,
            ..Self::default()
        };
        // Ranges are expected in order. Skipping overlaps assigns each slot at most once, whatever the input.
        let mut next = 0;
        for range in saved.ranges {
            let end = range.slots.end().saturating_add(1).min(SLOTS);
            for slot in next.max(*range.slots.start())..end {
                map.set(slot, range.shard);
            }
            next = next.max(end);
        }
        map
    }
}

impl fmt::Debug for SlotMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SlotMap")
            .field("nodes", &self.nodes)
            .field("shards", &self.shards)
            .field("ranges", &self.ranges())
            .field("open", &self.open)
            .finish()
    }
}
