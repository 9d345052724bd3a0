//! What is broken and how it is mended (`redis-cli --cluster fix`).

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::{Step, with_databases};
use crate::cluster::SLOTS;
use crate::cluster::address::Address;

/// What one primary says of its slots.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct NodeSlots {
    /// Where it is.
    pub address: Address,
    /// Its name.
    pub name: String,
    /// The slots that it says are its own, in order.
    pub owned: Vec<u16>,
    /// The slots that it gives away, and the name of who gets them.
    pub migrating: Vec<(u16, String)>,
    /// The slots that it takes over, and the name of who gives them.
    pub importing: Vec<(u16, String)>,
    /// How many keys it has of slots that are nobody's, open, or claimed twice (`CLUSTER COUNTKEYSINSLOT`), in all databases together. Slots
    /// that are not named have none.
    pub keys: Vec<(u16, u64)>,
}

impl NodeSlots {
    fn keys_in(&self, slot: u16) -> u64 {
        self.keys
            .iter()
            .find(|(known, _)| *known == slot)
            .map_or(0, |(_, keys)| *keys)
    }

    fn owns(&self, slot: u16) -> bool {
        self.owned.binary_search(&slot).is_ok()
    }

    fn imports(&self, slot: u16) -> bool {
        self.importing.iter().any(|(open, _)| *open == slot)
    }

    fn migrates_to(&self, slot: u16, node: &Self) -> bool {
        self.migrating
            .iter()
            .any(|(open, to)| *open == slot && *to == node.name)
    }

    fn opens(&self, slot: u16) -> bool {
        self.imports(slot) || self.migrating.iter().any(|(open, _)| *open == slot)
    }
}

/// Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them,
/// from what each primary says of itself. No step loses a key: whose a slot is to be gets the keys of all others.
///
/// Whose it is to be, is as `redis-cli --cluster fix` has it. A slot of which several nodes hold keys, or which several have, goes to
/// the one that holds most; of equals, to an owner, then to the first. One that nobody has and of which there are no keys goes to
/// whoever has the fewest slots (the tool draws lots). Unlike the tool, this always completes a migration that both sides know of:
/// clients would miss the moved keys while it is reversed.
///
/// No key moves before all slots have an owner: a node that knows none of a slot takes the cluster to be down, and serves no `MIGRATE`.
/// And no node claims a slot before it has heard of all epochs ([`Step::AwaitEpochs`]); the tool does not wait for them. They are waited
/// for behind the last `BUMPEPOCH`, too: it tells nobody, while who closes an import tells all.
///
/// The plan moves the keys of database 0. Other databases may hold keys too, and only the owner of a slot can be made to check that. So a
/// slot passes from its one owner only to a node that imports it, and the old owner
/// is told first: it refuses while it has keys. Keys in other databases stay where they are if their node is not the slot's only owner.
/// [`fix_with_databases`] moves those as well.
pub fn fix(nodes: &[NodeSlots]) -> Vec<Step> {
    fix_with_databases(nodes, 0)
}

/// As [`fix`], for a cluster with that many databases; see [`with_databases`].
pub fn fix_with_databases(nodes: &[NodeSlots], databases: u32) -> Vec<Step> {
    match databases {
        1 => plan(nodes, Databases::One),
        _ => with_databases(plan(nodes, Databases::Any), databases),
    }
}

/// Whether keys may lie outside database 0.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Databases {
    One,
    Any,
}

fn plan(nodes: &[NodeSlots], databases: Databases) -> Vec<Step> {
    let (mut closed, mut moved) = (Vec::new(), Vec::new());
    // Slots that get another owner, by who that is, and the keys that go there.
    let (mut claimed, mut gathered) = (BTreeMap::<usize, Vec<Step>>::new(), Vec::new());
    let mut counts: Vec<usize> = nodes.iter().map(|node| node.owned.len()).collect();
    for slot in 0..SLOTS {
        let owners: Vec<usize> = (0..nodes.len()).filter(|place| nodes[*place].owns(slot)).collect();
        let open = nodes.iter().any(|node| node.opens(slot));
        let target = match owners[..] {
            [_] if !open => continue,
            [owner] => {
                let target = choose_without_hiding_keys(slot, owner, nodes, databases);
                if target == owner || nodes[target].imports(slot) {
                    let mut steps = close(slot, owner, target, nodes, databases);
                    let moving = steps.iter().any(|step| matches!(step, Step::MigrateKeys { .. }));
                    if moving { &mut moved } else { &mut closed }.append(&mut steps);
                    continue;
                }
                Some(target)
            }
            _ => {
                let candidates = (0..nodes.len()).filter(|place| open || owners.is_empty() || owners.contains(place));
                candidates.max_by_key(|place| {
                    let fewest = if owners.is_empty() { counts[*place] } else { 0 };
                    let keys = nodes[*place].keys_in(slot);
                    // A move that stopped after the old owner gave up the slot left all keys with the importer.
                    let imports = nodes[*place].imports(slot);
                    (keys, owners.contains(place), imports, Reverse(fewest), Reverse(*place))
                })
            }
        };
        let Some(target) = target else { continue };
        counts[target] += usize::from(!owners.contains(&target));
        claimed
            .entry(target)
            .or_default()
            .extend(claim(slot, &owners, target, nodes));
        gathered.extend(gather(slot, target, nodes));
    }
    let await_epochs = || Step::AwaitEpochs {
        nodes: nodes.iter().map(|node| node.address.clone()).collect(),
    };
    let mut steps = Vec::new();
    if !closed.is_empty() {
        steps.push(await_epochs());
        steps.append(&mut closed);
    }
    for (target, claims) in &mut claimed {
        steps.push(await_epochs());
        // So that what it claims is believed by those who knew of another owner.
        steps.push(Step::command(&nodes[*target].address, &["CLUSTER", "BUMPEPOCH"]));
        steps.append(claims);
    }
    // At once: until then nobody finds these keys.
    steps.append(&mut gathered);
    if !claimed.is_empty() || !moved.is_empty() {
        steps.push(await_epochs());
        steps.append(&mut moved);
    }
    steps
}

/// Whose an open slot of one owner is to be (`clusterManagerFixOpenSlot`).
fn choose(slot: u16, owner: usize, nodes: &[NodeSlots]) -> usize {
    let others = || (0..nodes.len()).filter(|place| *place != owner);
    if others().any(|place| nodes[place].keys_in(slot) > 0) {
        let rank = |place: &usize| (nodes[*place].keys_in(slot), *place == owner, Reverse(*place));
        return (0..nodes.len()).max_by_key(rank).unwrap_or(owner);
    }
    let given = nodes[owner].migrating.iter().find(|(open, _)| *open == slot);
    let importers: Vec<usize> = others().filter(|place| nodes[*place].imports(slot)).collect();
    match (given, &importers[..]) {
        (Some(_), [importer]) => *importer,
        (Some((_, to)), _) => importers
            .into_iter()
            .find(|place| nodes[*place].name == *to)
            .unwrap_or(owner),
        (None, _) => owner,
    }
}

/// As [`choose`], but a migration that both sides know of is completed. Reversing it would hide the moved keys from clients meanwhile.
///
/// With several databases, the slot also passes only to a node that imports it, so that the owner can refuse to leave keys behind.
fn choose_without_hiding_keys(slot: u16, owner: usize, nodes: &[NodeSlots], databases: Databases) -> usize {
    let destination = nodes
        .iter()
        .position(|node| node.imports(slot) && nodes[owner].migrates_to(slot, node));
    let is_safe = |chosen: &usize| databases == Databases::One || nodes[*chosen].imports(slot);
    let chosen = || Some(choose(slot, owner, nodes)).filter(is_safe);
    destination.or_else(chosen).unwrap_or(owner)
}

/// An open slot of one owner becomes that of a node that has opened it, or stays the owner's. On its way to another it stays open while
/// keys move, so that clients find them on either side. On its way back it cannot: an owner that gives a slot away answers `ASK` to
/// what `MIGRATE` brings.
fn close(slot: u16, owner: usize, target: usize, nodes: &[NodeSlots], databases: Databases) -> Vec<Step> {
    let text = slot.to_string();
    let (mut steps, mut opened) = (Vec::new(), Vec::new());
    // Who takes a slot over from a node that was replaced did not hear of the new owner (`clusterUpdateSlotsConfigWith`), and knows none:
    // such a node neither gives keys nor takes them.
    let unaware = |node: &&NodeSlots| {
        let from = node.importing.iter().find(|(open, _)| *open == slot);
        from.is_some_and(|(_, from)| *from != nodes[owner].name)
    };
    for node in nodes.iter().filter(unaware) {
        let words = ["CLUSTER", "SETSLOT", &text, "NODE", &nodes[owner].name];
        steps.push(Step::command(&node.address, &words));
    }
    // Redis 8.8 counts no keys in a slot that a node neither owns nor imports, so the owner's destination may hold some though it reports
    // none.
    let may_hold_keys =
        |node: &NodeSlots| node.keys_in(slot) > 0 || (nodes[owner].migrates_to(slot, node) && !node.imports(slot));
    let sources = || (0..nodes.len()).filter(|place| *place != target && may_hold_keys(&nodes[*place]));
    // They open the slot before the owner closes it. Otherwise an interrupted plan would leave no trace of their keys.
    for source in sources().filter(|place| *place != owner && !nodes[*place].imports(slot)) {
        steps.push(let_out(slot, &nodes[source], &nodes[target]));
        opened.push(source);
    }
    if target == owner && nodes[owner].opens(slot) {
        let words = ["CLUSTER", "SETSLOT", &text, "STABLE"];
        steps.push(Step::command(&nodes[owner].address, &words));
    }
    for source in sources() {
        let node = &nodes[source];
        let name = &nodes[target].name;
        if source == owner && !node.migrates_to(slot, &nodes[target]) {
            let words = ["CLUSTER", "SETSLOT", &text, "MIGRATING", name];
            steps.push(Step::command(&node.address, &words));
            opened.push(source);
        }
        steps.push(Step::MigrateKeys {
            slot,
            from: node.address.clone(),
            to: nodes[target].address.clone(),
        });
    }
    let first: &[usize] = match databases {
        Databases::Any if target != owner => &[owner, target],
        _ => &[target],
    };
    let rest = (0..nodes.len()).filter(|place| !first.contains(place));
    for place in first.iter().copied().chain(rest) {
        let node = &nodes[place];
        let open = node.opens(slot) || opened.contains(&place);
        if open && place != target && place != owner {
            steps.push(Step::command(&node.address, &["CLUSTER", "SETSLOT", &text, "STABLE"]));
        }
        steps.push(Step::command(
            &node.address,
            &["CLUSTER", "SETSLOT", &text, "NODE", &nodes[target].name],
        ));
    }
    steps
}

/// A slot of nobody's or of several becomes that of one node, and all are told.
fn claim(slot: u16, owners: &[usize], target: usize, nodes: &[NodeSlots]) -> Vec<Step> {
    let (text, name) = (slot.to_string(), nodes[target].name.as_str());
    let mut steps = Vec::new();
    let mut tell = |place: usize, words: &[&str]| {
        let argv: Vec<&str> = ["CLUSTER"].iter().chain(words).copied().collect();
        steps.push(Step::command(&nodes[place].address, &argv));
    };
    // The target's import ends with its `SETSLOT NODE`. If it ended earlier and the plan stopped there, Redis 8.8 would report none of its
    // keys, and the next plan would give the slot to another node.
    let needs_closing = |place: &usize| nodes[*place].opens(slot) && !(*place == target && nodes[target].imports(slot));
    for place in (0..nodes.len()).filter(needs_closing) {
        tell(place, &["SETSLOT", &text, "STABLE"]);
    }
    // An owner that still holds keys would refuse to hear of another one, or drop the keys when it hears of it.
    for &other in owners.iter().filter(|place| **place != target) {
        tell(other, &["DELSLOTS", &text]);
    }
    // Not `ADDSLOTS`: it refuses a slot that the node takes for somebody's, who may have given it up since.
    tell(target, &["SETSLOT", &text, "NODE", name]);
    for other in (0..nodes.len()).filter(|place| *place != target) {
        tell(other, &["SETSLOT", &text, "NODE", name]);
    }
    steps
}

/// The new owner of a slot gets the keys that others hold.
fn gather(slot: u16, target: usize, nodes: &[NodeSlots]) -> Vec<Step> {
    let to = &nodes[target];
    let sources = nodes
        .iter()
        .filter(|node| node.name != to.name && node.keys_in(slot) > 0);
    let steps = sources.flat_map(|from| {
        [
            let_out(slot, from, to),
            Step::MigrateKeys {
                slot,
                from: from.address.clone(),
                to: to.address.clone(),
            },
            Step::command(&from.address, &["CLUSTER", "SETSLOT", &slot.to_string(), "STABLE"]),
        ]
    });
    steps.collect()
}

/// A node that holds keys of a slot of another's opens it as if it took it over: otherwise `MIGRATE` would be sent away, to the owner
/// (`clusterManagerFixSlotsCoverage` does the same).
fn let_out(slot: u16, from: &NodeSlots, to: &NodeSlots) -> Step {
    let words = ["CLUSTER", "SETSLOT", &slot.to_string(), "IMPORTING", &to.name];
    Step::command(&from.address, &words)
}
