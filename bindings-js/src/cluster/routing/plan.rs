//! Plans, which split a command into parts for several nodes, and the merging of their replies.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::cluster::{
    CommandInfo, KeysError, Part, Plan, PlanError, ReadPolicy, ReadRouter, RouteError, Scope, SlotMap, merge, plan,
};
use quorate::resp::Decoder;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::cluster::error::or_report;
use crate::cluster::map::RawSlotMap;
use crate::exchange;
use crate::marshal::{Arguments, read_json};
use crate::wire::encode_reply;

/// A chooser of nodes for reads.
#[wasm_bindgen]
#[derive(Clone)]
pub struct RawReadRouter {
    reads: ReadRouter,
}

/// Creates a read router from the JSON policy in the inbox.
#[wasm_bindgen]
pub fn read_router_of(len: usize, seed: u64) -> Option<RawReadRouter> {
    let policy: ReadPolicy = read_json(len)?;
    let reads = ReadRouter::new(policy, seed);
    Some(RawReadRouter { reads })
}

#[wasm_bindgen]
impl RawReadRouter {
    /// The inbox holds the node's ID, or its address if it has no ID.
    pub fn measured(&mut self, len: usize, microseconds: f64) {
        let measured = |name: &[u8]| {
            let name = String::from_utf8_lossy(name);
            self.reads.measured(&name, microseconds as u64);
        };
        exchange::read(len, measured);
    }

    /// Returns the chosen node's index, or 65535 for none.
    pub fn choose(&mut self, map: &RawSlotMap, shard: u16) -> u16 {
        let shard = map.map.shards().get(usize::from(shard));
        let node = shard.and_then(|shard| self.reads.choose(&map.map, shard));
        node.unwrap_or(u16::MAX)
    }

    pub fn copy(&self) -> RawReadRouter {
        self.clone()
    }

    /// Plans the command in the inbox, and writes its name to the outbox. Returns the scope and the key count, then for
    /// each part: its slot (65535 for none), node, argument count, key count, arguments and keys.
    pub fn plan(&mut self, map: &RawSlotMap, len: usize) -> Option<Vec<u32>> {
        plan_command(&map.map, &mut self.reads, len)
    }
}

#[wasm_bindgen]
impl RawSlotMap {
    /// Plans a command like [`RawReadRouter::plan`], but sends reads to primaries.
    pub fn plan(&self, len: usize) -> Option<Vec<u32>> {
        plan_command(&self.map, &mut ReadRouter::default(), len)
    }
}

fn plan_command(map: &SlotMap, reads: &mut ReadRouter, len: usize) -> Option<Vec<u32>> {
    let plan = Arguments::read(len, |arguments| plan(&arguments.collect::<Vec<_>>(), map, reads));
    let plan = or_report(plan)?;
    let scope = match plan.scope {
        Scope::AnyNode => 0,
        Scope::Slot(_) => 1,
        Scope::Slots => SLOTS,
        Scope::AllShards => 3,
        Scope::AllNodes => 4,
    };
    let numbers = plan.parts.iter().map(|part| 4 + part.arguments.len() + part.keys.len());
    let mut words = Vec::with_capacity(2 + numbers.sum::<usize>());
    words.extend([scope, plan.keys]);
    for part in &plan.parts {
        let slot = part.slot.map_or(u32::from(u16::MAX), u32::from);
        let [arguments, keys] = [&part.arguments, &part.keys].map(|list| list.len() as u32);
        words.extend([slot, u32::from(part.node), arguments, keys]);
        words.extend_from_slice(&part.arguments);
        words.extend_from_slice(&part.keys);
    }
    exchange::set_outbox(plan.command.name.as_bytes().to_vec());
    Some(words)
}

/// The number that encodes `Scope::Slots`.
const SLOTS: u32 = 2;

/// Merges the replies to a plan's parts, and writes the result to the outbox. The inbox holds:
///
/// 1. The command's name, the scope, the key count and the part count.
/// 2. For each part, its key count and its keys.
/// 3. The reply count, then one byte per reply that is 1 if it arrived.
/// 4. The replies that arrived, in RESP3.
#[wasm_bindgen]
pub fn merge_replies(len: usize) -> bool {
    let merged = Arguments::read(len, |arguments| {
        let name = arguments.text();
        // A subcommand follows a `|`.
        let command = CommandInfo::find(&name.split('|').collect::<Vec<_>>()).ok_or(KeysError::UnknownCommand);
        let [scope, keys, count] = [(); 3].map(|()| arguments.number());
        let part = |keys| Part {
            slot: None,
            node: 0,
            arguments: Vec::new(),
            keys,
        };
        let mut parts = Vec::new();
        for _ in 0..count {
            let keys = arguments.number();
            parts.push(part((0..keys).map(|_| arguments.number()).collect()));
        }
        let count = arguments.number() as usize;
        let (arrived, replies) = arguments.rest().split_at(count);
        let mut decoder = Decoder::default();
        decoder.feed(replies);
        let mut next = || decoder.poll().ok().flatten().map(|view| view.to_value());
        let replies = arrived.iter().map(|arrived| if *arrived == 1 { next() } else { None });
        let plan = Plan {
            command: command.map_err(PlanError::Keys)?,
            // Merging treats all other scopes alike.
            scope: if scope == SLOTS { Scope::Slots } else { Scope::AllNodes },
            parts,
            keys,
        };
        merge(&plan, replies.collect()).map_err(RouteError::Merge)
    });
    let write = |reply| exchange::set_outbox(encode_reply(&reply));
    or_report(merged).map(write).is_some()
}
