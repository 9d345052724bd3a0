//! A cluster-wide `SCAN` that tolerates slot migration. It scans nodes, some of them repeatedly, until [every slot is
//! covered](super::covered_slots).
//!
//! A cursor has the router's format: the node's cursor, then a slot of that node. The client stores the scan's position
//! under that cursor. If another position already uses it, the next slot is used. Unknown cursors are left to the
//! router.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::covered_slots::{Ownership, Progress};
use super::server::{RecentCursors, Server};
use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::pending_outputs::Queued;
use crate::client::context::Context;
use crate::client::reports::error::Error;
use crate::cluster::{RouteError, SLOTS, SlotMap, key_slot, scan_cursor};
use crate::resp::Value;

/// How long a scan may repeat passes that cover no new slot before it fails, in milliseconds.
const MAX_STALL_MS: u64 = 60_000;

#[derive(Clone, Debug, Default, PartialEq)]
struct Position {
    /// A slot of the node that is being scanned, and that node's cursor.
    slot: u16,
    node_cursor: u64,
    /// The process that issued `node_cursor`, and its slots when the pass began.
    server: Option<Server>,
    start: Option<Arc<Ownership>>,
    progress: Arc<Progress>,
    stalled_since: Option<u64>,
}

impl Position {
    /// Returns the start of a pass of the node that owns `slot`.
    fn new_pass(self, slot: u16) -> Self {
        Self {
            slot,
            progress: self.progress,
            stalled_since: self.stalled_since,
            ..Self::default()
        }
    }
}

#[derive(Clone, Debug)]
struct ClusterScan {
    argv: Vec<Vec<u8>>,
    position: Position,
    /// The send that ended the pass, and its keys, held until the node's view of the cluster arrives.
    last_page: Option<(u64, Vec<Value>)>,
}

impl ClusterScan {
    /// Returns the command for the router.
    fn command(&self) -> Vec<Vec<u8>> {
        let cursor = scan_cursor(self.position.node_cursor, self.position.slot);
        let mut argv = self.argv.clone();
        argv[1] = cursor.to_string().into_bytes();
        argv
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ClusterScans {
    in_flight: BTreeMap<u64, ClusterScan>,
    positions: RecentCursors<Position>,
    /// The last pages of passes that covered no new slot, by request. Each is held until its due time, so that the scan
    /// backs off.
    delayed_pages: BTreeMap<u64, (u64, Queued)>,
}

impl ClusterScans {
    pub(crate) fn is_empty(&self) -> bool {
        self.in_flight.is_empty()
    }

    pub(crate) fn contains(&self, request: u64) -> bool {
        self.in_flight.contains_key(&request)
    }

    pub(crate) fn forget(&mut self, request: u64) {
        self.in_flight.remove(&request);
    }

    /// Cancels a request whose page is delayed. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        self.delayed_pages.remove(&request).is_some()
    }

    pub(crate) fn count_delayed(&self) -> usize {
        self.delayed_pages.len()
    }

    pub(crate) fn next_tick_ms(&self) -> Option<u64> {
        self.delayed_pages.values().map(|(due_at, _)| *due_at).min()
    }

    pub(crate) fn take_due_pages(&mut self, now: u64) -> Vec<Queued> {
        let due = self.delayed_pages.values().filter(|(due_at, _)| *due_at <= now);
        let due = due.map(|(_, page)| page.clone()).collect();
        self.delayed_pages.retain(|_, (due_at, _)| *due_at > now);
        due
    }

    /// Takes over the cursors that another client has issued.
    pub(crate) fn inherit(&mut self, previous: &Self) {
        self.positions.clone_from(&previous.positions);
    }

    /// Records a `SCAN` whose cursor is 0 or remembered. Returns the command for the router.
    pub(crate) fn begin(&mut self, request: u64, argv: &[&[u8]]) -> Option<Vec<Vec<u8>>> {
        let position = match *argv.get(1)? {
            b"0" => Position::default(),
            cursor => self.positions.get(None, cursor)?.clone(),
        };
        let scan = ClusterScan {
            argv: argv.iter().map(|argument| argument.to_vec()).collect(),
            position,
            last_page: None,
        };
        let command = scan.command();
        self.in_flight.insert(request, scan);
        Some(command)
    }

    /// Remembers a position, and returns its cursor.
    fn issue(&mut self, position: Position) -> Vec<u8> {
        let slots = (position.slot..SLOTS).chain(0..position.slot);
        let cursors = slots.map(|slot| scan_cursor(position.node_cursor, slot));
        // A cursor of 0 would end the scan. There are more slots than remembered cursors, so one is free.
        let mut cursors = cursors
            .filter(|cursor| *cursor != 0)
            .map(|cursor| cursor.to_string().into_bytes());
        let is_free = |cursor: &Vec<u8>| self.positions.get(None, cursor).is_none_or(|other| *other == position);
        let cursor = cursors.find(is_free).unwrap_or_default();
        self.positions.insert(None, cursor.clone(), position);
        cursor
    }
}

/// Returns a node's cursor and keys.
fn page(reply: Value) -> Option<(u64, Vec<Value>)> {
    let Value::Array(mut items) = reply else { return None };
    let Value::Array(keys) = items.pop()? else { return None };
    let cursor = str::from_utf8(items.first()?.as_bytes()?).ok()?.parse().ok()?;
    Some((cursor, keys.into_vec()))
}

fn request_view(cx: &mut Context<'_>, index: usize, pending: PendingRequest) {
    cx.push(index, pending, &[b"CLUSTER", b"NODES"]);
}

/// Parses the decoder's last reply as a node's view. If `CLUSTER NODES` is forbidden, uses the router's map
/// instead.
fn view(cx: &Context<'_>, index: usize) -> (Ownership, SlotMap) {
    let connection = &cx.connections[index];
    let reply = connection.socket.decoder.last().next();
    let text = reply
        .filter(|reply| !reply.is_error())
        .and_then(|reply| reply.as_bytes());
    let own = text.and_then(|text| SlotMap::from_nodes_text(str::from_utf8(text).ok()?, &connection.address).ok());
    let map = own.or_else(|| cx.map().cloned()).unwrap_or_default();
    let myself = map.nodes().iter().find(|node| node.myself);
    let node = myself.or_else(|| map.node(map.find_address(&connection.address)?));
    (node.map(|node| Ownership::of(node, &map)).unwrap_or_default(), map)
}

/// Handles the decoder's last reply, which is the view at the end of a pass. Returns the next pass, if one is
/// needed.
fn end_pass(cx: &mut Context<'_>, index: usize, mut position: Position) -> Result<Option<Position>, Error> {
    let (end, view) = view(cx, index);
    let start = position.start.take().filter(|start| !end.has_changed_since(start));
    let is_stalled = start.is_some_and(|start| !Arc::make_mut(&mut position.progress).add_pass(&start, &end, &view));
    position.stalled_since = is_stalled.then_some(position.stalled_since.unwrap_or(cx.now));

    let routed = cx.map().unwrap_or(&view);
    let is_assigned = |slot| view.shard_index(slot).or(routed.shard_index(slot)).is_some();
    let Some(uncovered) = (0..SLOTS).find(|slot| !position.progress.is_covered(*slot) && is_assigned(*slot)) else {
        return Ok(None);
    };
    if position
        .stalled_since
        .is_some_and(|since| cx.now.saturating_sub(since) >= MAX_STALL_MS)
    {
        let cause =
            format!("the scan cannot cover slot {uncovered}: it stays open, or the nodes disagree on its owner");
        return Err(Error::Cluster(RouteError::TimedOut).caused_by(cause));
    }
    let next = position.progress.next_pass_for(uncovered, &view);
    // No redirect corrects the route of a `SCAN`.
    let [owner, routed_to] = [&view, routed].map(|map| map.node_for_slot(next).map(|node| &node.id));
    if is_stalled || owner != routed_to {
        cx.refresh_map();
    }
    Ok(Some(position.new_pass(next)))
}

impl ClusterScans {
    /// Requests a node's view of the cluster, if this request begins a pass of that node.
    pub(crate) fn begin_pass(&self, cx: &mut Context<'_>, index: usize, request: u64) {
        let scan = self.in_flight.get(&request);
        if scan.is_some_and(|scan| scan.position.node_cursor == 0) {
            request_view(cx, index, PendingRequest::internal(RequestKind::PassStart(request)));
        }
    }

    /// Handles the decoder's last reply, which is the view at the start of a pass.
    pub(crate) fn pass_started(&mut self, cx: &Context<'_>, index: usize, request: u64) {
        let (ownership, _) = view(cx, index);
        if let Some(scan) = self.in_flight.get_mut(&request) {
            scan.position.start = Some(Arc::new(ownership));
        }
    }

    /// Handles the decoder's last reply, which answers a send of a scan. Returns false if it should go to the router.
    pub(crate) fn replied(&mut self, cx: &mut Context<'_>, index: usize, send: u64, pending: PendingRequest) -> bool {
        let Some(mut scan) = self.in_flight.remove(&pending.request) else {
            return false;
        };
        let connection = &cx.connections[index];
        let server = Server::of(connection);
        let reply = connection.socket.decoder.last().next();
        if let Some((_, keys)) = scan.last_page.take().filter(|(last, _)| *last == send) {
            cx.cluster.as_mut().and_then(|cluster| cluster.cancel(pending.request));
            match end_pass(cx, index, scan.position) {
                Ok(next) => self.return_page(cx, &pending, next, keys),
                Err(error) => cx.outbox.fail(&pending, error),
            }
        } else if scan
            .position
            .server
            .as_ref()
            .is_some_and(|issuer| !server.is_same_process(issuer))
        {
            let slot = scan.position.slot;
            scan.position = scan.position.new_pass(slot);
            cx.cluster.as_mut().and_then(|cluster| cluster.cancel(pending.request));
            let (connections, config, now) = (&mut *cx.connections, cx.config, cx.now);
            let cluster = cx.cluster.as_mut().ok_or(Error::NoServers);
            let result = cluster.and_then(|cluster| cluster.route(pending, &scan.command(), connections, config, now));
            self.in_flight.insert(pending.request, scan);
            if let Err(error) = result {
                cx.outbox.fail(&pending, error);
            }
        } else {
            let Some((node_cursor, mut keys)) = reply.and_then(|reply| page(reply.to_value())) else {
                return false;
            };
            let is_covered = |key: &[u8]| scan.position.progress.is_covered(key_slot(key));
            keys.retain(|key| !key.as_bytes().is_some_and(is_covered));
            if node_cursor == 0 {
                scan.last_page = Some((send, keys));
                self.in_flight.insert(pending.request, scan);
                // The view request reuses the send's ID, so the router repeats the page if the connection is lost.
                let request = PendingRequest::internal(RequestKind::Command);
                request_view(
                    cx,
                    index,
                    PendingRequest {
                        request: send,
                        ..request
                    },
                );
                return true;
            }
            cx.cluster.as_mut().and_then(|cluster| cluster.cancel(pending.request));
            scan.position.node_cursor = node_cursor;
            scan.position.server = Some(server);
            self.return_page(cx, &pending, Some(scan.position), keys);
        }
        if let Some(cluster) = &mut cx.cluster {
            cluster.reply(send, Value::Null, cx.now);
        }
        true
    }

    fn return_page(
        &mut self,
        cx: &mut Context<'_>,
        pending: &PendingRequest,
        next: Option<Position>,
        keys: Vec<Value>,
    ) {
        let new_pass = next.as_ref().filter(|next| next.node_cursor == 0);
        let stalled_since = new_pass.and_then(|next| next.stalled_since);
        let cursor = next.map_or(b"0".to_vec(), |next| self.issue(next));
        let reply = Value::Array(Vec::from([Value::bulk(cursor), Value::Array(keys.into())]).into());
        let page = Queued::reply(pending.request, &reply);
        let Some(since) = stalled_since else {
            return cx.outbox.push(page);
        };
        // Wait as long as the stall has lasted, so that the delay doubles.
        let delay = cx.now.saturating_sub(since).max(cx.config.backoff_ms);
        let due_at = cx.now.saturating_add(delay.min(cx.config.max_backoff_ms));
        let delayed = &mut self.delayed_pages;
        delayed.insert(pending.request, (due_at.min(pending.deadline), page));
    }
}
