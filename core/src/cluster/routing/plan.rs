//! Determines the nodes that a command is sent to, and the arguments that each node receives.

use alloc::vec::Vec;

use super::read::ReadRouter;
use crate::cluster::SLOTS;
use crate::cluster::map::SlotMap;
use crate::cluster::slots::{SlotGroups, key_slot, key_slots};
#[cfg(feature = "serde")]
use crate::command::by_name;
use crate::command::{
    CommandInfo, CommandName, FindKeys, KeyPosition, KeysError, RequestPolicy, ResponsePolicy, known_keys,
};
use crate::text::number;

/// The reason why a command cannot be routed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum PlanError {
    /// The command's keys cannot be determined.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The keys hash to different slots and the command cannot be split. The server would reply `CROSSSLOT`.
    #[error("{} needs keys in one slot, found slots {first} and {second}", if name.is_empty() { "the command" } else { name })]
    CrossSlot {
        /// The command name in lowercase, or empty if the command is not in the built-in table.
        #[cfg_attr(feature = "serde", serde(deserialize_with = "by_name::name"))]
        name: CommandName,
        /// The slot of the first key.
        first: u16,
        /// The slot of the first key that hashes differently.
        second: u16,
    },
    /// No node with a known address serves a slot. Refresh the slot map.
    #[error("no known node serves slot {slot}")]
    SlotUnserved {
        /// The hash slot, from 0 to 16383.
        slot: u16,
    },
    /// The slot map has no node with a known address.
    #[error("no node is known")]
    NoNodes,
}

impl PlanError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Keys(error) => error.code(),
            Self::CrossSlot { .. } => "cross_slot",
            Self::SlotUnserved { .. } => "slot_unserved",
            Self::NoNodes => "no_nodes",
        }
    }
}

/// The part of the cluster that a command addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Scope {
    /// The command has no keys, and any node can serve it.
    AnyNode,
    /// All keys hash to this slot.
    Slot(u16),
    /// The keys hash to several slots, and the command is split into one per slot.
    Slots,
    /// The command is sent to all primaries.
    AllShards,
    /// The command is sent to all nodes, including replicas.
    AllNodes,
}

/// The part of a command that is sent to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Part {
    /// The hash slot of this part's keys, if it has any.
    pub slot: Option<u16>,
    /// The destination, as an index into the slot map's nodes.
    pub node: u16,
    /// This part's arguments in order, as indices into the original command. The first is the command name.
    pub arguments: Vec<u32>,
    /// This part's keys, as indices into the original command's list of keys.
    pub keys: Vec<u32>,
}

impl Part {
    /// Returns this part's arguments, selected from the original command `argv`.
    pub fn argv<'a, A: AsRef<[u8]>>(&self, argv: &'a [A]) -> Vec<&'a [u8]> {
        let mut arguments = Vec::with_capacity(self.arguments.len());
        arguments.extend(
            self.arguments
                .iter()
                .filter_map(|index| argv.get(*index as usize))
                .map(AsRef::as_ref),
        );
        arguments
    }
}

/// The routing plan of a command: its destinations, and the arguments for each.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Plan {
    /// The command's metadata.
    #[cfg_attr(feature = "serde", serde(with = "by_name"))]
    pub command: &'static CommandInfo,
    /// The part of the cluster that the command addresses.
    pub scope: Scope,
    /// The parts to send. Parts for the same node are adjacent, so that they can be sent in one write.
    pub parts: Vec<Part>,
    /// The number of keys in the command.
    pub keys: u32,
}

impl Plan {
    /// Returns the rule for combining the parts' replies.
    pub fn response_policy(&self) -> ResponsePolicy {
        self.command.response_policy
    }
}

/// Plans the routing of a command from its keys' slots, its command tips and `map`. `reads` chooses the node for a
/// read-only command.
///
/// If its tips allow it, a command is split by slot, even when one node serves several of the slots, because a server
/// only accepts keys of one slot per command. A split command is no longer atomic. `MSETNX` and `MSETEX` are never
/// split, despite their tips, because their purpose is to set all keys or none.
///
/// # Errors
/// [`PlanError`] if the command is unknown or invalid, spans slots but cannot be split, or has no node to go to.
///
/// ```
/// use quorate::cluster::{Address, ReadPolicy, ReadRouter, SlotMap, plan};
///
/// let mut map = SlotMap::new();
/// for slot in 0..16384 {
///     map.apply_moved(slot, &Address::new(if slot < 8192 { "10.0.0.1" } else { "10.0.0.2" }, 6379));
/// }
/// let argv = ["MGET", "foo", "bar", "{foo}2"];
/// let plan = plan(&argv, &map, &mut ReadRouter::new(ReadPolicy::Primary, 1))?;
/// let parts: Vec<_> = plan.parts.iter().map(|part| part.argv(&argv)).collect();
/// assert_eq!(parts, [vec![&b"MGET"[..], b"bar"], vec![b"MGET", b"foo", b"{foo}2"]]);
/// # Ok::<(), quorate::cluster::PlanError>(())
/// ```
pub fn plan<A: AsRef<[u8]>>(argv: &[A], map: &SlotMap, reads: &mut ReadRouter) -> Result<Plan, PlanError> {
    let command = CommandInfo::find(argv).ok_or(KeysError::UnknownCommand)?;
    plan_known(command, known_keys(command, argv)?, argv, map, reads)
}

/// Like [`plan`], for a command whose keys are already known.
pub(super) fn plan_known<A: AsRef<[u8]>>(
    command: &'static CommandInfo,
    keys: Vec<KeyPosition>,
    argv: &[A],
    map: &SlotMap,
    reads: &mut ReadRouter,
) -> Result<Plan, PlanError> {
    let slots = slots_of(argv, &keys);
    let count = u32::try_from(keys.len()).unwrap_or(u32::MAX);
    let whole = |slot, node| Part {
        slot,
        node,
        arguments: (0..argv.len() as u32).collect(),
        keys: (0..count).collect(),
    };
    let (scope, parts) = match slots.first() {
        Some(&first) => match slots.iter().find(|slot| **slot != first) {
            None => (
                Scope::Slot(first),
                alloc::vec![whole(Some(first), node_for(command, first, map, reads)?)],
            ),
            Some(_) if can_split(command) => (Scope::Slots, split(argv.len(), command, &keys, &slots, map, reads)?),
            Some(&second) => {
                return Err(PlanError::CrossSlot {
                    name: command.name,
                    first,
                    second,
                });
            }
        },
        None => {
            let (scope, nodes) = match command.request_policy {
                RequestPolicy::AllShards => (Scope::AllShards, primaries(map)),
                RequestPolicy::AllNodes => (Scope::AllNodes, all_nodes(map)),
                _ => (Scope::AnyNode, primaries(map).into_iter().take(1).collect()),
            };
            (scope, nodes.into_iter().map(|node| whole(None, node)).collect())
        }
    };
    if parts.is_empty() {
        return Err(PlanError::NoNodes);
    }
    Ok(Plan {
        command,
        scope,
        parts,
        keys: count,
    })
}

/// Plans any command for the owner of `slot`. The command is treated as a write.
pub(super) fn plan_for_slot(slot: u16, arguments: usize, map: &SlotMap) -> Result<Plan, PlanError> {
    let command = &CommandInfo::UNKNOWN;
    let node = node_for(command, slot, map, &mut ReadRouter::default())?;
    let part = Part {
        slot: Some(slot),
        node,
        arguments: (0..arguments as u32).collect(),
        keys: Vec::new(),
    };
    Ok(Plan {
        command,
        scope: Scope::Slot(slot),
        parts: alloc::vec![part],
        keys: 0,
    })
}

/// Returns the slot of each key. Consecutive keys are hashed as a batch.
fn slots_of<A: AsRef<[u8]>>(argv: &[A], keys: &[KeyPosition]) -> Vec<u16> {
    let first = keys.first().map_or(0, |key| key.index);
    if (first..).zip(keys).all(|(index, key)| key.index == index) {
        return key_slots(&argv[first as usize..][..keys.len()]);
    }
    let slots = keys.iter().map(|key| key_slot(argv[key.index as usize].as_ref()));
    slots.collect()
}

/// Returns whether a command may be split by slot. One with a key count (`MSETEX`) may not: the count would be wrong in
/// each part, and the command is all-or-nothing.
fn can_split(command: &CommandInfo) -> bool {
    let counts = command
        .keys
        .iter()
        .any(|spec| matches!(spec.find, FindKeys::KeyNum { .. }));
    command.request_policy == RequestPolicy::MultiShard && command.name != "msetnx" && !counts
}

fn node_for(command: &CommandInfo, slot: u16, map: &SlotMap, reads: &mut ReadRouter) -> Result<u16, PlanError> {
    let shard = map.shard_for_slot(slot).ok_or(PlanError::SlotUnserved { slot })?;
    let reachable = |index: &u16| map.node(*index).is_some_and(|node| node.address.is_some());
    let node = match command.is_readonly() {
        true => reads.choose(map, shard),
        false => shard.primary.filter(reachable),
    };
    node.ok_or(PlanError::SlotUnserved { slot })
}

/// Splits a command into one part per slot. Parts are sorted by node index, then by the position of their first key.
fn split(
    length: usize,
    command: &'static CommandInfo,
    keys: &[KeyPosition],
    slots: &[u16],
    map: &SlotMap,
    reads: &mut ReadRouter,
) -> Result<Vec<Part>, PlanError> {
    let before_keys = keys.first().map_or(1, |key| key.index);
    let each = (length - before_keys as usize) / keys.len().max(1);
    // A server would refuse only the part that lacks a value, and run the others.
    if before_keys as usize + each * keys.len() != length {
        return Err(PlanError::Keys(KeysError::WrongArity {
            name: command.name,
            arity: command.arity,
            found: length,
        }));
    }

    let groups = SlotGroups::new(slots);
    // Choose nodes in the order in which the slots first occur among the keys, because round-robin depends on the
    // order.
    let mut begins = alloc::vec![None; keys.len()];
    for (group, (_, members)) in groups.iter().enumerate() {
        begins[members[0] as usize] = Some(group as u16);
    }
    let mut order = Vec::with_capacity(groups.len());
    for (begun, &slot) in begins.into_iter().zip(slots) {
        if let Some(group) = begun {
            order.push((node_for(command, slot, map, reads)?, slot, group));
        }
    }
    order.sort_by_key(|(node, ..)| *node);

    let parts = order.into_iter().map(|(node, slot, group)| {
        let members = groups.group(group.into());
        let mut arguments = Vec::with_capacity(before_keys as usize + members.len() * each);
        arguments.extend(0..before_keys);
        for &nth in members {
            // The arguments up to the next key belong to this key, such as the value in MSET.
            let next = keys.get(nth as usize + 1).map_or(length as u32, |next| next.index);
            arguments.extend(keys[nth as usize].index..next);
        }
        Part {
            slot: Some(slot),
            node,
            arguments,
            keys: members.to_vec(),
        }
    });
    Ok(parts.collect())
}

/// Returns the primaries with a known address in map order, including those without slots.
fn primaries(map: &SlotMap) -> Vec<u16> {
    let reachable = |index: &u16| map.node(*index).is_some_and(|node| node.address.is_some());
    map.shards()
        .iter()
        .filter_map(|shard| shard.primary)
        .filter(reachable)
        .collect()
}

/// Returns all nodes with a known address.
fn all_nodes(map: &SlotMap) -> Vec<u16> {
    let reachable = |index: &u16| map.node(*index).is_some_and(|node| node.address.is_some());
    (0..map.nodes().len() as u16).filter(reachable).collect()
}

/// Returns the slot of a command without keys that only the slot's owner answers correctly.
pub(super) fn implied_slot<A: AsRef<[u8]>>(name: CommandName, argv: &[A]) -> Option<u16> {
    let mut arguments = argv.iter().skip(2).map(AsRef::as_ref);
    match name {
        "cluster|countkeysinslot" | "cluster|flushslot" | "cluster|getkeysinslot" => {
            number(arguments.next()?).filter(|slot| *slot < SLOTS)
        }
        "pubsub|shardnumsub" => {
            let slot = key_slot(arguments.next()?);
            arguments.all(|channel| key_slot(channel) == slot).then_some(slot)
        }
        _ => None,
    }
}
