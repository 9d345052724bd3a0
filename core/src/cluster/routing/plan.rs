//! Which nodes a command goes to, and which of its arguments each of them gets.

use alloc::vec::Vec;

use super::read::ReadRouter;
#[cfg(feature = "serde")]
use crate::cluster::command::by_name;
use crate::cluster::command::{
    CommandInfo, CommandName, FindKeys, KeyPosition, KeysError, RequestPolicy, ResponsePolicy, known_keys,
};
use crate::cluster::map::SlotMap;
use crate::cluster::slots::{SlotGroups, key_slot, key_slots};
use crate::hash::pinned;

/// Why a command cannot be sent.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum PlanError {
    /// Its keys cannot be told.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// Its keys belong to several slots, and it cannot be split: the server would refuse it (`CROSSSLOT`).
    #[error("{} needs keys of one slot, and has some of slots {first} and {second}", if name.is_empty() { "the command" } else { name })]
    CrossSlot {
        /// The command.
        #[cfg_attr(feature = "serde", serde(deserialize_with = "by_name::name"))]
        name: CommandName,
        /// A slot of its keys.
        first: u16,
        /// Another.
        second: u16,
    },
    /// Nobody that can be reached serves a slot. Ask for the map again.
    #[error("nobody is known to serve slot {slot}")]
    SlotUnserved {
        /// Which.
        slot: u16,
    },
    /// The map has no node that can be reached.
    #[error("no node is known")]
    NoNodes,
}

impl PlanError {
    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Keys(error) => error.code(),
            Self::CrossSlot { .. } => "cross_slot",
            Self::SlotUnserved { .. } => "slot_unserved",
            Self::NoNodes => "no_nodes",
        }
    }
}

/// What a command is about: keys of one slot, of several, or the whole.
#[pinned]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Scope {
    /// No keys: any node will do.
    AnyNode,
    /// Keys of one slot.
    Slot(u16),
    /// Keys of several slots: a command for each.
    Slots,
    /// All primaries.
    AllShards,
    /// All nodes.
    AllNodes,
}

/// What one node gets of a command.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Part {
    /// The slot of its keys.
    pub slot: Option<u16>,
    /// Which node, as a place in the map.
    pub node: u16,
    /// Which arguments, by their places in the whole command, in order; its name is the first.
    pub arguments: Vec<u32>,
    /// Which of the command's keys these are, counted from 0.
    pub keys: Vec<u32>,
}

impl Part {
    /// The arguments themselves.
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

/// Where a command goes.
#[pinned]
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Plan {
    /// The command.
    #[cfg_attr(feature = "serde", serde(with = "by_name"))]
    pub command: &'static CommandInfo,
    /// What it is about.
    pub scope: Scope,
    /// Who gets what. Parts for one node stand together, so that they leave in one write.
    pub parts: Vec<Part>,
    /// How many keys the command has.
    pub keys: u32,
}

impl Plan {
    /// What becomes of the replies.
    pub fn response_policy(&self) -> ResponsePolicy {
        self.command.response_policy
    }
}

/// Plans where a command goes: its keys' slots, its tips and the map decide. Reads go where `reads` says.
///
/// A command whose tips allow it is split by slot, even where one node serves several of them, because the server takes keys of one slot
/// only. What is split is not atomic any more. `MSETNX` and `MSETEX` are not split, although their tips say so: all or nothing is what they are
/// for.
///
/// # Errors
/// [`PlanError`].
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

/// [`plan`], of a command whose keys are known.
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
            Some(_) if splits(command) => (Scope::Slots, split(argv.len(), command, &keys, &slots, map, reads)?),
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
                RequestPolicy::AllNodes => (Scope::AllNodes, everyone(map)),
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

/// The plan of a command that its caller sends to whoever serves `slot`, whatever it is: it is taken for one that writes.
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

/// The slot of each key. Many that stand together are hashed together.
fn slots_of<A: AsRef<[u8]>>(argv: &[A], keys: &[KeyPosition]) -> Vec<u16> {
    let first = keys.first().map_or(0, |key| key.index);
    if (first..).zip(keys).all(|(index, key)| key.index == index) {
        return key_slots(&argv[first as usize..][..keys.len()]);
    }
    let slots = keys.iter().map(|key| key_slot(argv[key.index as usize].as_ref()));
    slots.collect()
}

/// One that says how many keys it has (`MSETEX`) would say too many in each part, and is all or nothing too.
fn splits(command: &CommandInfo) -> bool {
    let counts = command
        .keys
        .iter()
        .any(|spec| matches!(spec.find, FindKeys::KeyNum { .. }));
    command.request_policy == RequestPolicy::MultiShard && command.name != "msetnx" && !counts
}

fn node_for(command: &CommandInfo, slot: u16, map: &SlotMap, reads: &mut ReadRouter) -> Result<u16, PlanError> {
    let shard = map.shard_for_slot(slot).ok_or(PlanError::SlotUnserved { slot })?;
    let reachable = |place: &u16| map.node(*place).is_some_and(|node| node.address.is_some());
    let node = match command.is_readonly() {
        true => reads.choose(map, shard),
        false => shard.primary.filter(reachable),
    };
    node.ok_or(PlanError::SlotUnserved { slot })
}

/// A command for each slot, those for one node together, in the order in which the keys name the nodes.
fn split(
    length: usize,
    command: &'static CommandInfo,
    keys: &[KeyPosition],
    slots: &[u16],
    map: &SlotMap,
    reads: &mut ReadRouter,
) -> Result<Vec<Part>, PlanError> {
    let groups = SlotGroups::new(slots);
    // Nodes are chosen in the order in which the keys name the slots, for some take turns.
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

    let before_keys = keys.first().map_or(1, |key| key.index);
    let each = (length - before_keys as usize).div_ceil(keys.len().max(1));
    let parts = order.into_iter().map(|(node, slot, group)| {
        let members = groups.group(group.into());
        let mut arguments = Vec::with_capacity(before_keys as usize + members.len() * each);
        arguments.extend(0..before_keys);
        for &nth in members {
            // What follows a key belongs to it, up to the next: the value of MSET.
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

/// The primaries that can be reached, in the order of the map; those without slots too.
fn primaries(map: &SlotMap) -> Vec<u16> {
    let reachable = |place: &u16| map.node(*place).is_some_and(|node| node.address.is_some());
    map.shards()
        .iter()
        .filter_map(|shard| shard.primary)
        .filter(reachable)
        .collect()
}

/// The nodes that can be reached.
fn everyone(map: &SlotMap) -> Vec<u16> {
    let reachable = |place: &u16| map.node(*place).is_some_and(|node| node.address.is_some());
    (0..map.nodes().len() as u16).filter(reachable).collect()
}
