//! The steps of an atomic slot migration.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::moves::{CheckedMove, check_moves};
use super::step::Step;
use crate::cluster::map::SlotMap;
use crate::cluster::planning::atomic::{FINAL_STATES, Servers, field};
use crate::cluster::planning::primaries::{Primary, primaries};
use crate::cluster::planning::{PlanningError, SlotMove};
use crate::cluster::{Address, tag_for_slot};
use crate::resp::Value;

/// Returns the steps that migrate slots atomically, with their keys in all databases. Clients never see a partly moved
/// slot. Moves between the same two primaries are batched.
///
/// The last steps send each new owner an `EXISTS` for a key of its new slots. It answers `MOVED` if the slots did not
/// arrive.
///
/// # Errors
/// [`PlanningError::NoSlots`], [`PlanningError::SlotOpen`], and those of [`move_slots`](crate::cluster::planning::move_slots).
#[deprecated(note = "use `cluster::operation`, which also waits through failures")]
pub fn migrate(map: &SlotMap, moves: &[SlotMove], servers: Servers) -> Result<Vec<Step>, PlanningError> {
    let primaries = primaries(map);
    // Moves between the same primaries are batched, and are checked in that order.
    let mut groups: Vec<Vec<SlotMove>> = Vec::new();
    for one in moves {
        match groups
            .iter_mut()
            .find(|group| (&group[0].from, &group[0].to) == (&one.from, &one.to))
        {
            Some(group) => group.push(one.clone()),
            None => groups.push(Vec::from([one.clone()])),
        }
    }
    let moves = groups.concat();
    let checked = check_moves(map, &primaries, &moves)?;
    // Servers refuse an atomic migration while any slot is open.
    if let Some(open) = map.open_slots().first() {
        return Err(PlanningError::SlotOpen(open.slot));
    }
    if checked.is_empty() {
        return Err(PlanningError::NoSlots);
    }
    let (mut steps, mut checks) = (Vec::new(), Vec::new());
    for group in checked.chunk_by(|one, next| (one.from, one.to) == (next.from, next.to)) {
        let CheckedMove {
            from,
            to,
            empties_source,
            ..
        } = group[group.len() - 1];
        let slots: Vec<u16> = group.iter().map(|one| one.slot).collect();
        let (source, target, name) = (
            primaries[from].reachable()?,
            primaries[to].reachable()?,
            &primaries[to].name,
        );
        // A migration moves all its slots or none, so one slot is checked. It must be one that does not move again.
        let stays = |slot: &&u16| {
            moves
                .iter()
                .rfind(|one| one.slot == **slot)
                .is_some_and(|one| one.to == *name)
        };
        if let Some(Ok(key)) = slots.iter().rfind(stays).map(|slot| tag_for_slot(*slot)) {
            checks.push(Step::command(target, &["EXISTS", &key]));
        }
        let migration = |node: &Address, slots: &[u16], status_command: &[&str]| {
            let words = servers.migration_command(slots, name);
            let wait = Step::AwaitMigration {
                node: node.clone(),
                argv: status_command.iter().map(|word| word.as_bytes().to_vec()).collect(),
            };
            [
                Step::command(node, &Vec::from_iter(words.iter().map(String::as_str))),
                wait,
            ]
        };
        const STATUS: &[&str] = &["CLUSTER", "GETSLOTMIGRATIONS"];
        match (servers, slots.split_last()) {
            (Servers::Redis, _) => steps.extend(migration(target, &slots, &["CLUSTER", "MIGRATION", "STATUS", "ALL"])),
            // Without slots, Valkey becomes a replica and forgets its migrations. Only its map shows that the last slot
            // has left.
            (Servers::Valkey, Some((last, rest))) if empties_source => {
                if !rest.is_empty() {
                    steps.extend(migration(source, rest, STATUS));
                }
                steps.extend(migration(source, &[*last], &["CLUSTER", "NODES"]));
            }
            (Servers::Valkey, _) => steps.extend(migration(source, &slots, STATUS)),
        }
    }
    steps.push(Step::AwaitAgreement {
        nodes: primaries.iter().filter_map(Primary::connected).cloned().collect(),
    });
    steps.append(&mut checks);
    Ok(steps)
}

/// Parses the reply in a [`Step::AwaitMigration`]. Returns whether the node's latest migration has succeeded and none
/// is in progress.
///
/// Redis retries a failed import without limit, so that counts as in progress. To give up, send
/// `CLUSTER MIGRATION CANCEL ALL`. For a Valkey primary's last slot the reply is `CLUSTER NODES`, which shows success
/// but not failure. So give every wait a time limit.
///
/// # Errors
/// [`PlanningError::MigrationFailed`] if the latest migration failed or was cancelled, or if the node lists none, as
/// after a restart. Read the map again before you make another plan.
pub fn migration_over(reply: &Value) -> Result<bool, PlanningError> {
    let nodes = reply
        .as_bytes()
        .map(|text| SlotMap::from_nodes(text, &Address::new("", 0)));
    if let Some(Ok(map)) = nodes
        && map.nodes().iter().any(|node| node.myself)
    {
        return Ok(primaries(&map)
            .iter()
            .all(|primary| !primary.node.myself || primary.slots.is_empty()));
    }
    let mut latest: Option<(i64, &str, &str, bool)> = None;
    for entry in reply.items() {
        let text = |names: &[&str]| {
            let found = names
                .iter()
                .find_map(|name| field(entry, name))
                .and_then(Value::as_bytes);
            found
                .and_then(|text| core::str::from_utf8(text).ok())
                .unwrap_or_default()
        };
        let state = text(&["state"]);
        if !FINAL_STATES.contains(&state) {
            return Ok(false);
        }
        let created = match field(entry, "create_time") {
            Some(Value::Integer(time)) => *time,
            _ => text(&["create_time"]).parse().unwrap_or(0),
        };
        // Both servers list the latest migration first among those created in the same second.
        if latest.is_none_or(|(time, ..)| created > time) {
            // Valkey writes its operations in capitals.
            let is_retried = state == "failed" && text(&["operation"]) == "import";
            latest = Some((created, state, text(&["message", "last_error"]), is_retried));
        }
    }
    match latest {
        Some((.., true)) => Ok(false),
        Some((_, "success" | "completed", ..)) => Ok(true),
        Some((_, state, reason, _)) => Err(PlanningError::MigrationFailed(alloc::format!("{state}: {reason}"))),
        None if reply.is_error() => Err(PlanningError::MigrationFailed(reply.to_string())),
        None => Err(PlanningError::MigrationFailed(
            "the node lists no migration; it may have restarted".into(),
        )),
    }
}
