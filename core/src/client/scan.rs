//! Scans that outlive their server. A cursor is a position in one process's hash table, so another server would skip elements.
//!
//! The client remembers which server issued each recent cursor. If another one answers, the scan starts again, which `SCAN` allows:
//! it may return an element twice. If two servers issue the same cursor, the caller gets an alias for the second.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::ToString;
use alloc::vec::Vec;
use core::ops::Range;

use super::connection::Connection;
use super::machine::{Client, Event};
use super::queue::{PendingRequest, RequestKind};
use crate::cluster::{Address, scan_restart_cursor};
use crate::resp::{Value, View, encode_command};

/// How many issued cursors are remembered.
const MAX_CURSORS: usize = 1024;

/// An alias differs from its cursor in these bits. They are above those of any hash table, and within JavaScript's safe integers.
const ALIAS_BITS: Range<u32> = 44..53;

/// The `run_id` of a socket's server.
#[derive(Clone, Debug, Default)]
pub(super) struct ServerId {
    is_requested: bool,
    run_id: Option<Vec<u8>>,
}

impl ServerId {
    /// Reads the reply to `INFO server`.
    pub(super) fn replied(&mut self, reply: &View<'_>) {
        let mut lines = reply.as_bytes().unwrap_or_default().split(|byte| *byte == b'\n');
        self.run_id = lines.find_map(|line| line.strip_prefix(b"run_id:")).map(<[u8]>::to_vec);
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Server {
    address: Address,
    /// Whether `INFO` was sent on the socket. It was not if the scan was sent again after a lost connection.
    was_asked: bool,
    run_id: Option<Vec<u8>>,
}

impl Server {
    pub(super) fn of(connection: &Connection) -> Self {
        let id = &connection.socket.server_id;
        Self {
            address: connection.address.clone(),
            was_asked: id.is_requested,
            run_id: id.run_id.clone(),
        }
    }

    /// Returns whether this is the process that `issuer` was. Where `INFO` is forbidden, the address decides.
    pub(super) fn is(&self, issuer: &Self) -> bool {
        match (&self.run_id, &issuer.run_id) {
            (Some(one), Some(other)) => one == other,
            _ => self.was_asked && issuer.was_asked && self.address == issuer.address,
        }
    }
}

/// The scanned key, if there is one, and a cursor.
type Cursor = (Option<Vec<u8>>, Vec<u8>);

/// What is known of the cursors that were issued last.
#[derive(Clone, Debug)]
pub(super) struct RecentCursors<T> {
    /// The newest are at the front, where a scan finds its next one at once.
    entries: VecDeque<(Cursor, T)>,
}

impl<T> Default for RecentCursors<T> {
    fn default() -> Self {
        Self {
            entries: VecDeque::new(),
        }
    }
}

impl<T> RecentCursors<T> {
    fn find(&self, key: Option<&[u8]>, cursor: &[u8]) -> Option<usize> {
        let is_wanted = |(other, _): &(Cursor, T)| other.1 == cursor && other.0.as_deref() == key;
        self.entries.iter().position(is_wanted)
    }

    pub(super) fn get(&self, key: Option<&[u8]>, cursor: &[u8]) -> Option<&T> {
        self.entries.get(self.find(key, cursor)?).map(|(_, value)| value)
    }

    pub(super) fn insert(&mut self, key: Option<Vec<u8>>, cursor: Vec<u8>, value: T) {
        let evicted = self.find(key.as_deref(), &cursor).unwrap_or(MAX_CURSORS - 1);
        self.entries.remove(evicted);
        self.entries.push_front(((key, cursor), value));
    }
}

#[derive(Clone, Debug)]
struct Scan {
    pending: PendingRequest,
    key: Option<Vec<u8>>,
    /// The server that issued its cursor, and the command that starts again.
    origin: Option<(Server, Vec<Vec<u8>>)>,
    answered_by: Option<Server>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Scans {
    in_flight: BTreeMap<u64, Scan>,
    /// For each cursor that a caller has got, the server and that server's own cursor.
    issuers: RecentCursors<(Server, Vec<u8>)>,
}

impl Scans {
    pub(super) fn is_empty(&self) -> bool {
        self.in_flight.is_empty()
    }

    /// Takes over the cursors that were issued to another client.
    pub(super) fn inherit(&mut self, previous: &Self) {
        self.issuers.clone_from(&previous.issuers);
    }

    /// Records a `SCAN`, `HSCAN`, `SSCAN` or `ZSCAN`. Returns the command to send in its place, if its cursor is an alias.
    pub(super) fn begin(&mut self, pending: PendingRequest, argv: &[&[u8]], is_cluster: bool) -> Option<Vec<Vec<u8>>> {
        let position = if pending.name == "scan" { 1 } else { 2 };
        let cursor = argv.get(position)?;
        let key = (position == 2).then(|| argv[1].to_vec());
        let start = match is_cluster && key.is_none() {
            true => scan_restart_cursor(cursor),
            false => 0,
        };
        let start = start.to_string().into_bytes();
        // In a pipeline that writes, a second attempt would be out of order.
        let can_restart = **cursor != start && pending.can_resend();
        let with_cursor = |cursor: &[u8]| {
            let mut command: Vec<Vec<u8>> = argv.iter().map(|argument| argument.to_vec()).collect();
            command[position] = cursor.to_vec();
            command
        };
        let issued = self.issuers.get(key.as_deref(), cursor);
        let origin = issued.filter(|_| can_restart);
        let origin = origin.map(|(issuer, _)| (issuer.clone(), with_cursor(&start)));
        let replacement = issued.filter(|(_, own)| own != cursor).map(|(_, own)| with_cursor(own));
        let scan = Scan {
            pending,
            key,
            origin,
            answered_by: None,
        };
        self.in_flight.insert(pending.request, scan);
        replacement
    }

    /// Forgets a request if it is a scan, and remembers the cursor in its reply.
    #[inline]
    pub(super) fn finish(&mut self, request: u64, reply: Option<&View<'_>>) {
        if !self.is_empty() {
            self.remember(request, reply);
        }
    }

    fn remember(&mut self, request: u64, reply: Option<&View<'_>>) -> Option<()> {
        let scan = self.in_flight.remove(&request)?;
        let cursor = reply?.items().next()?.as_bytes().filter(|cursor| *cursor != b"0")?;
        let issued = (scan.answered_by?, cursor.to_vec());
        self.issuers.insert(scan.key, cursor.to_vec(), issued);
        Some(())
    }

    /// Finishes a scan whose new cursor another server has issued too. Returns its reply with an alias for that cursor.
    fn finish_with_alias(&mut self, request: u64, reply: &View<'_>) -> Option<Value> {
        let scan = self.in_flight.get(&request)?;
        let (key, server) = (scan.key.as_deref(), scan.answered_by.as_ref()?);
        let cursor = reply.items().next()?.as_bytes()?;
        let is_free = |alias: &[u8]| {
            let issued = self.issuers.get(key, alias);
            issued.is_none_or(|(issuer, own)| server.is(issuer) && own == cursor)
        };
        if is_free(cursor) {
            return None;
        }
        let number: u64 = str::from_utf8(cursor).ok()?.parse().ok()?;
        let aliases = (1..1 << ALIAS_BITS.len()).map(|tag: u64| number ^ (tag << ALIAS_BITS.start));
        let mut aliases = aliases.map(|alias| alias.to_string().into_bytes());
        let alias = aliases.find(|alias| alias != b"0" && is_free(alias))?;
        let page = Vec::from([Value::bulk(alias.clone()), reply.items().nth(1)?.to_value()]);
        let scan = self.in_flight.remove(&request)?;
        let issued = (scan.answered_by?, cursor.to_vec());
        self.issuers.insert(scan.key, alias, issued);
        Some(Value::Array(page.into()))
    }
}

impl Client {
    /// Returns whether any scan is in flight.
    #[inline]
    pub(super) fn is_scanning(&self) -> bool {
        !(self.scans.is_empty() && self.cluster_scans.is_empty())
    }

    /// Asks a connection's server for its `run_id`, ahead of the first scan on its socket.
    pub(super) fn identify_server(&mut self, index: usize, request: u64) {
        if (self.scans.in_flight.contains_key(&request) || self.cluster_scans.contains(request))
            && !core::mem::replace(&mut self.connections[index].socket.server_id.is_requested, true)
        {
            let info = PendingRequest::internal(RequestKind::ServerId);
            self.push(index, info, |buffer| encode_command(&[b"INFO", b"server"], buffer));
        }
    }

    /// Handles the decoder's last reply if it answers a scan and must not reach the caller as it is. Returns whether it did.
    #[inline]
    pub(super) fn intercept_scan(&mut self, index: usize, request: u64) -> bool {
        let Some(scan) = self.scans.in_flight.get_mut(&request) else {
            return false;
        };
        let connection = &self.connections[index];
        let server = scan.answered_by.insert(Server::of(connection));
        let pending = scan.pending;
        if let Some((_, argv)) = scan.origin.take_if(|(issuer, _)| !server.is(issuer)) {
            self.restart_scan(index, pending, &argv);
            return true;
        }
        // The router has yet to add its slot to the cursor of a cluster's `SCAN`.
        let can_alias = pending.can_resend() && (self.cluster.is_none() || scan.key.is_some());
        let reply = connection.socket.decoder.last().next().filter(|_| can_alias);
        let Some(reply) = reply.and_then(|reply| self.scans.finish_with_alias(request, &reply)) else {
            return false;
        };
        self.cancel_routed(request);
        self.events.push_back(Event::reply(request, &reply));
        true
    }

    fn restart_scan(&mut self, index: usize, pending: PendingRequest, argv: &[Vec<u8>]) {
        let argv: Vec<&[u8]> = argv.iter().map(Vec::as_slice).collect();
        if self.cancel_routed(pending.request) {
            if let Err(error) = self.route_command(pending, false, &argv) {
                self.fail(&pending, error);
            }
        } else {
            self.identify_server(index, pending.request);
            self.push(index, pending, |buffer| encode_command(&argv, buffer));
        }
    }
}
