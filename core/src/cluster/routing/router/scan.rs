//! A cluster-wide `SCAN` that tolerates failovers and slot migration. It makes passes of nodes, of some repeatedly, until
//! [every slot is covered](super::coverage).
//!
//! Before and after each pass, the node is asked for its `run_id` and its view of the cluster. The caller's cursor is
//! only a key to the position that the router remembers.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::Router;
use super::coverage::{Ownership, Progress};
use super::request::Request;
use crate::cluster::{Address, SLOTS, SlotMap, key_slot};
use crate::resp::Value;
use crate::text::number;

/// The commands whose replies make up a node's [`View`].
pub(super) const VIEW_COMMANDS: [&[&[u8]]; 2] = [&[b"INFO", b"server"], &[b"CLUSTER", b"NODES"]];
/// How many cursors are remembered. A running scan has two, so that its latest page can be asked for again.
const MAX_CURSORS: usize = 16_000;
/// How long a scan may repeat passes that cover no new slot before it fails, in milliseconds.
const MAX_STALL_MS: u64 = 60_000;

/// A node at one moment.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct View {
    address: Address,
    run_id: Vec<u8>,
    ownership: Ownership,
}

#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Position {
    /// A slot of the node that is being scanned, and that node's cursor.
    slot: u16,
    node_cursor: u64,
    /// The node when the pass began.
    start: Option<View>,
    progress: Progress,
    /// Since when passes have covered no new slot, and the earliest start of this one.
    stalled_since: Option<u64>,
    not_before: u64,
    /// The cursor of the page before.
    previous: u64,
}

/// The state of a request for one page.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Page {
    cursor: u64,
    position: Position,
    /// The keys of a pass's last page, held until the node's view arrives.
    last_keys: Option<Vec<Value>>,
}

impl Page {
    pub(super) fn wants_view(&self) -> bool {
        self.position.start.is_none() || self.last_keys.is_some()
    }

    pub(super) fn not_before(&self) -> u64 {
        self.position.not_before
    }
}

/// The positions by their cursors, which count up from a random number, so that another router's are not among them.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Cursors(BTreeMap<u64, Position>);

impl Cursors {
    fn get(&self, cursor: &[u8]) -> Option<(u64, Position)> {
        match number(cursor)? {
            0 => Some(Default::default()),
            cursor => Some((cursor, self.0.get(&cursor)?.clone())),
        }
    }

    #[cfg(feature = "client")]
    pub(super) fn knows(&self, cursor: &[u8]) -> bool {
        self.get(cursor).is_some()
    }

    /// Builds the request for the next page of a scan.
    pub(super) fn request(&self, mut argv: Vec<Vec<u8>>) -> Request {
        let found = self.get(&argv[1]);
        let (slot, node_cursor) = found.as_ref().map_or((0, 0), |(_, it)| (it.slot, it.node_cursor));
        argv[1] = node_cursor.to_string().into_bytes();
        let mut request = Request::new(alloc::vec![argv], true, Some(slot));
        *request.scan = true;
        *request.page = found.map(|(cursor, position)| {
            Box::new(Page {
                cursor,
                position,
                last_keys: None,
            })
        });
        request
    }
}

/// Returns `slot` if it is assigned, otherwise the next assigned slot, if there is one.
pub(super) fn served(map: &SlotMap, slot: u16) -> u16 {
    let ranges = map.ranges();
    let next = ranges.iter().find(|range| *range.slots.end() >= slot);
    next.map_or(slot, |range| slot.max(*range.slots.start()))
}

fn error(text: &str) -> Value {
    Value::SimpleError(format!("ERR {text}").into_bytes().into())
}

/// Parses the replies to the [`VIEW_COMMANDS`], or returns the caller's error reply.
fn view(address: &Address, replies: &[Value]) -> Result<(View, SlotMap), Value> {
    let text = |index: usize| replies.get(index).and_then(Value::as_bytes).unwrap_or_default();
    let lacks = |name: &str, index: usize| {
        let line = text(index)
            .split(|byte| b"\r\n".contains(byte))
            .next()
            .unwrap_or_default();
        error(&format!("a cluster's scan needs {name}: {}", line.escape_ascii()))
    };
    let run_id = text(0)
        .split(|byte| *byte == b'\n')
        .find_map(|line| line.strip_prefix(b"run_id:"));
    let run_id = run_id.ok_or_else(|| lacks("INFO", 0))?.to_vec();
    let map = SlotMap::from_nodes(text(1), address).map_err(|_| lacks("CLUSTER NODES", 1))?;
    let myself = map.nodes().iter().find(|node| node.myself);
    let node = myself.or_else(|| map.node(map.find_address(address)?));
    let ownership = node.map(|node| Ownership::of(node, &map)).unwrap_or_default();
    Ok((
        View {
            address: address.clone(),
            run_id,
            ownership,
        },
        map,
    ))
}

impl Router {
    /// Handles a node's replies to one step of a page. It then sends the next step, or completes the request.
    pub(super) fn scan_replied(&mut self, id: u64, node: &Address, replies: Vec<Value>, now: u64) {
        let Some(mut page) = self.requests.take_page(id) else {
            let unknown = error(
                "the cursor is not one of this router's latest, so the scan could miss keys; start it again at 0",
            );
            return self.finish(id, Ok(unknown));
        };
        match self.advance(&mut page, node, replies, now) {
            Some(reply) => self.finish(id, Ok(reply)),
            None => {
                self.requests.set_page(id, page);
                self.send_again(id, 0, now);
            }
        }
    }

    /// Returns the caller's reply, once the page needs no further step.
    fn advance(&mut self, page: &mut Page, node: &Address, mut replies: Vec<Value>, now: u64) -> Option<Value> {
        if page.wants_view() {
            let (view, map) = match view(node, &replies) {
                Ok(found) => found,
                Err(reply) => return Some(reply),
            };
            let Some(keys) = page.last_keys.take() else {
                page.position.start = Some(view);
                return None;
            };
            return Some(match self.end_pass(page.position.clone(), &view, &map, now) {
                Ok(next) => self.return_page(page, next, keys),
                Err(reply) => reply,
            });
        }
        let reply = replies.pop()?;
        let [cursor, Value::Array(keys)] = reply.items() else {
            return Some(reply);
        };
        let Some(node_cursor) = cursor.as_bytes().and_then(number::<u64>) else {
            return Some(reply);
        };
        let position = &page.position;
        let is_new = |key: &&Value| {
            !key.as_bytes()
                .is_some_and(|key| position.progress.is_covered(key_slot(key)))
        };
        let keys = keys.iter().filter(is_new).cloned().collect();
        let next = match &position.start {
            // The cursor was another node's, so the pass begins again.
            Some(start) if start.address != *node => Position {
                node_cursor: 0,
                start: None,
                ..position.clone()
            },
            _ if node_cursor > 0 => Position {
                node_cursor,
                ..position.clone()
            },
            _ => {
                page.last_keys = Some(keys);
                return None;
            }
        };
        Some(self.return_page(page, Some(next), keys))
    }

    /// Returns the next pass, if one is needed, or the caller's error reply.
    fn end_pass(&mut self, position: Position, end: &View, map: &SlotMap, now: u64) -> Result<Option<Position>, Value> {
        let Position {
            mut progress,
            start,
            stalled_since,
            ..
        } = position;
        let is_same = |start: &View| start.run_id == end.run_id && !end.ownership.has_changed_since(&start.ownership);
        let is_stalled = start
            .filter(is_same)
            .is_some_and(|start| !progress.add_pass(&start.ownership, &end.ownership, map));
        let stalled_since = is_stalled.then_some(stalled_since.unwrap_or(now));
        let is_assigned = |slot| map.shard_index(slot).or(self.map.shard_index(slot)).is_some();
        let Some(uncovered) = (0..SLOTS).find(|slot| !progress.is_covered(*slot) && is_assigned(*slot)) else {
            return Ok(None);
        };
        let stalled_ms = stalled_since.map(|since| now.saturating_sub(since));
        if stalled_ms >= Some(MAX_STALL_MS) {
            return Err(error(&format!(
                "the scan cannot cover slot {uncovered}: it stays open, or the nodes disagree on its owner"
            )));
        }
        let slot = progress.next_pass_for(uncovered, map);
        // No redirect corrects the route of a `SCAN`.
        let [owner, routed_to] = [map, &self.map].map(|map| map.node_for_slot(slot).map(|node| &node.id));
        if is_stalled || owner != routed_to {
            self.request_map(now);
        }
        // It waits as long as the stall has lasted, so that the delay doubles.
        let delay_ms = stalled_ms.map_or(0, |ms| ms.max(self.config.backoff_ms).min(self.config.max_backoff_ms));
        Ok(Some(Position {
            slot,
            progress,
            stalled_since,
            not_before: now.saturating_add(delay_ms),
            ..Position::default()
        }))
    }

    fn return_page(&mut self, page: &Page, next: Option<Position>, keys: Vec<Value>) -> Value {
        let positions = &mut self.cursors.0.0;
        let cursor = next.map_or(0, |next| {
            // It stays within JavaScript's safe integers.
            let cursor = 1 + positions
                .last_key_value()
                .map_or_else(|| self.random.below(1 << 52), |(last, _)| *last);
            positions.insert(
                cursor,
                Position {
                    previous: page.cursor,
                    ..next
                },
            );
            cursor
        });
        positions.remove(&page.position.previous);
        if positions.len() > MAX_CURSORS {
            positions.pop_first();
        }
        Value::Array(Vec::from([Value::bulk(cursor.to_string()), Value::Array(keys.into())]).into())
    }
}
