//! The nodes of a check, as a table or as JSON.

use quorate::cluster::bus::SlotSet;
use quorate::cluster::operation::NodeSummary;
use quorate::cluster::{Address, NodeRole};
use serde_json::{Value, json};

use super::report::count;

/// The number of slot ranges in a row of the table.
const MAX_RANGES: usize = 3;

/// Sorts the shards by their first slots, each with its primary first.
pub(super) fn in_shard_order(nodes: &[NodeSummary]) -> Vec<&NodeSummary> {
    let mut sorted = Vec::from_iter(nodes);
    sorted.sort_by_cached_key(|node| {
        let primary = nodes.iter().find(|other| Some(&other.id) == node.shard.as_ref());
        let first_slot = primary.and_then(|primary| primary.slots.first().copied());
        (
            first_slot.unwrap_or(u16::MAX),
            node.shard.clone(),
            node.role != NodeRole::Primary,
            node.address.clone(),
        )
    });
    sorted
}

fn role(node: &NodeSummary) -> &'static str {
    if node.role == NodeRole::Primary {
        "primary"
    } else {
        "replica"
    }
}

fn ranges(slots: &[u16]) -> Vec<(u16, u16)> {
    SlotSet::from_iter(slots.iter().copied()).ranges()
}

pub(super) fn node_json(node: &NodeSummary) -> Value {
    json!({
        "id": node.id,
        "address": node.address.as_ref().map(Address::to_string),
        "role": role(node),
        "shard": node.shard,
        "slots": ranges(&node.slots),
        "keys": node.keys,
        "version": node.version,
        "follows": node.follows,
        "memory": node.memory,
        "max_memory": node.max_memory,
        "lag": node.lag,
    })
}

pub(super) fn table(nodes: &[&NodeSummary]) -> Vec<String> {
    let mut rows = vec![["NODE", "ROLE", "KEYS", "MEMORY", "LAG", "SERVER", "ID", "SLOTS"].map(String::from)];
    for node in nodes {
        let indent = match node.role {
            NodeRole::Primary => "",
            _ if node.follows.is_some() && node.follows != node.shard => "    ",
            _ => "  ",
        };
        let limit = node.max_memory.map(|limit| format!(" of {}", size(limit)));
        let silence = if node.has_refused { "refused" } else { "no answer" };
        let address = node.address.as_ref().map_or("no address".into(), Address::to_string);
        rows.push([
            format!("{indent}{address}"),
            role(node).into(),
            node.keys.map_or("?".into(), count),
            node.memory.map_or("?".into(), size) + &limit.unwrap_or_default(),
            match (node.lag, &node.follows) {
                (Some(lag), _) => size(lag),
                (None, Some(_)) => "no link".into(),
                (None, None) => String::new(),
            },
            node.version.clone().unwrap_or(silence.into()),
            node.id.clone(),
            if node.role == NodeRole::Primary {
                slots_cell(&node.slots)
            } else {
                String::new()
            },
        ]);
    }
    let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let [node, role, keys, memory, lag, server, id] = std::array::from_fn(width);
    let line = |[a, b, c, d, e, f, g, slots]: &[String; 8]| {
        format!("{a:node$}  {b:role$}  {c:>keys$}  {d:>memory$}  {e:>lag$}  {f:server$}  {g:id$}  {slots}")
            .trim_end()
            .into()
    };
    rows.iter().map(line).collect()
}

fn size(bytes: u64) -> String {
    match bytes {
        0..1_000_000 => format!("{} kB", bytes / 1_000),
        _ => format!("{} MB", count(bytes / 1_000_000)),
    }
}

fn slots_cell(slots: &[u16]) -> String {
    if slots.is_empty() {
        return "0".into();
    }
    let ranges = ranges(slots);
    let texts = ranges
        .iter()
        .enumerate()
        .take(MAX_RANGES + 1)
        .map(|(index, (first, last))| match index {
            MAX_RANGES => "...".into(),
            _ if first == last => first.to_string(),
            _ => format!("{first}-{last}"),
        });
    format!("{} ({})", count(slots.len() as u64), Vec::from_iter(texts).join(", "))
}
