//! Scans that survive a restart or failover. A cursor is a position in one process's hash table, so using it on another
//! server would skip elements.
//!
//! The client remembers which server issued each recent cursor. If another server answers, the caller's next cursor is
//! an alias for the start of the scan. That is allowed, since `SCAN` may return an element twice. Aliases also
//! distinguish equal cursors of two servers.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;
use core::ops::Range;

use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose};
use crate::client::connections::pool::Connections;
use crate::client::context::Context;
use crate::client::settings::config::Servers;
use crate::command::Binding;
use crate::resp::{Value, View};

/// How many issued cursors are remembered.
const MAX_CURSORS: usize = 16_000;

/// An alias differs from its cursor in these bits. They are above those of any hash table, and within JavaScript's safe
/// integers.
const ALIAS_BITS: Range<u32> = 44..53;

#[derive(Clone, Debug, PartialEq)]
struct Server {
    /// Its socket, which identifies it if `INFO` does not.
    link: Option<u64>,
    run_id: Option<Vec<u8>>,
}

impl Server {
    pub(crate) fn of(connection: &Connection) -> Self {
        Self {
            link: connection.socket.link,
            run_id: connection.socket.server_id.run_id.clone(),
        }
    }

    /// Returns whether this is the same process as `issuer`.
    fn is_same_process(&self, issuer: &Self) -> bool {
        match (&self.run_id, &issuer.run_id) {
            (Some(one), Some(other)) => one == other,
            _ => self.link.is_some() && self.link == issuer.link,
        }
    }
}

/// The scanned key, if there is one, and a cursor.
type Cursor = (Option<Vec<u8>>, Vec<u8>);

/// A bounded map of the most recently issued cursors.
#[derive(Clone, Debug, Default)]
struct RecentCursors<T> {
    /// Each with its key in `order`.
    entries: BTreeMap<Cursor, (u64, T)>,
    order: BTreeMap<u64, Cursor>,
}

impl<T> RecentCursors<T> {
    pub(crate) fn get(&self, key: Option<&[u8]>, cursor: &[u8]) -> Option<&T> {
        Some(&self.entries.get(&(key.map(Vec::from), cursor.into()))?.1)
    }

    pub(crate) fn insert(&mut self, key: Option<Vec<u8>>, cursor: Vec<u8>, value: T) {
        let number = self.order.last_key_value().map_or(0, |(last, _)| last + 1);
        self.order.insert(number, (key.clone(), cursor.clone()));
        if let Some((replaced, _)) = self.entries.insert((key, cursor), (number, value)) {
            self.order.remove(&replaced);
        } else if self.order.len() > MAX_CURSORS
            && let Some((_, oldest)) = self.order.pop_first()
        {
            self.entries.remove(&oldest);
        }
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.entries.values_mut().map(|(_, value)| value)
    }
}

/// Returns a scan's key, if it has one, and the index of its cursor.
fn key_and_cursor<'a>(argv: &[&'a [u8]]) -> (Option<&'a [u8]>, usize) {
    match argv[0].eq_ignore_ascii_case(b"scan") {
        true => (None, 1),
        false => (argv.get(1).copied(), 2),
    }
}

/// The real cursor and server for a cursor that was returned to a caller.
#[derive(Clone, Debug, Default)]
struct Issued {
    /// The cursor to send, and the server that it is valid on. The start of a scan is valid on any.
    cursor: Vec<u8>,
    server: Option<Server>,
}

#[derive(Clone, Debug)]
struct Scan {
    key: Option<Vec<u8>>,
    /// The server that issued its cursor, if that is known.
    issuer: Option<Server>,
    /// In a transaction, its index in the reply of `EXEC`.
    position: Option<usize>,
}

/// The scans of one request: several in a transaction.
#[derive(Clone, Debug, Default)]
struct Request {
    scans: Vec<Scan>,
    answered_by: Option<Server>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Scans {
    /// By request. Those that a session has queued after `MULTI` are under the session's number.
    in_flight: BTreeMap<u64, Request>,
    issued: RecentCursors<Issued>,
    info: InfoSupport,
}

/// Whether `INFO` is safe on a connection that callers use. twemproxy answers it by closing the connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum InfoSupport {
    /// It counts as safe on a server that has accepted `HELLO`.
    #[default]
    Unknown,
    /// Only a probe may send it.
    Doubtful,
    Answered,
    Closes,
}

impl Scans {
    pub(crate) fn is_empty(&self) -> bool {
        self.in_flight.is_empty()
    }

    #[inline]
    pub(crate) fn contains(&self, request: u64) -> bool {
        !self.is_empty() && self.in_flight.contains_key(&request)
    }

    /// Returns whether a cursor was ever returned to a caller.
    pub(crate) fn has_issued(&self) -> bool {
        !self.issued.entries.is_empty()
    }

    /// Takes over the cursors that were issued to another client.
    pub(crate) fn inherit(&mut self, previous: &Self) {
        self.issued.clone_from(&previous.issued);
        let servers = self.issued.values_mut().filter_map(|issued| issued.server.as_mut());
        servers.for_each(|server| server.link = None);
    }

    /// Returns false if a scan continues from a cursor that is not remembered. The server refuses one that is no number.
    pub(crate) fn knows(&self, argv: &[&[u8]]) -> bool {
        let (key, at) = key_and_cursor(argv);
        let is_continued = |cursor: &&&[u8]| crate::text::number::<u64>(cursor).is_some_and(|number| number > 0);
        argv.get(at)
            .filter(is_continued)
            .is_none_or(|cursor| self.issued.get(key, cursor).is_some())
    }

    /// Records a `SCAN`, `HSCAN`, `SSCAN` or `ZSCAN`. If its cursor is an alias, returns the command with the real
    /// cursor.
    pub(crate) fn begin(&mut self, request: u64, position: Option<usize>, argv: &[&[u8]]) -> Option<Vec<Vec<u8>>> {
        let (key, at) = key_and_cursor(argv);
        let (key, given) = (key.map(Vec::from), *argv.get(at)?);
        let issued = self.issued.get(key.as_deref(), given);
        let cursor = issued.map_or(given, |issued| &issued.cursor);
        let issuer = issued.and_then(|issued| issued.server.clone());
        let scan = Scan { key, issuer, position };
        self.in_flight.entry(request).or_default().scans.push(scan);
        (cursor != given).then(|| {
            let mut command: Vec<Vec<u8>> = argv.iter().map(|argument| argument.to_vec()).collect();
            command[at] = cursor.to_vec();
            command
        })
    }

    /// Asks a connection's server for its `run_id`, unless that could make a proxy close the connection.
    pub(crate) fn identify_server(&self, cx: &mut Context<'_>, index: usize) {
        let speaks_resp3 = !cx.config.resp2 && cx.connections.iter().all(|other| !other.skips_hello);
        match self.info {
            _ if !matches!(cx.config.servers, Servers::One(_)) => cx.request_server_id(index),
            // If the server closes the connection on `HELLO`, the queued `INFO` is dropped.
            InfoSupport::Unknown if speaks_resp3 => cx.request_server_id(index),
            InfoSupport::Answered => cx.request_server_id(index),
            InfoSupport::Closes => {}
            _ if cx.connections.iter().any(|other| other.purpose == Purpose::Probe) => {}
            _ => {
                let probe = cx.connections.existing_or_new(None, Purpose::Probe);
                cx.connections[probe].skips_hello = true;
                cx.request_server_id(probe);
            }
        }
    }

    /// Handles the last reply of a connection, which answers `INFO`.
    pub(crate) fn identified(&mut self, connections: &mut Connections, index: usize) {
        let socket = &mut connections[index].socket;
        socket.decoder.last().for_each(|reply| socket.server_id.replied(&reply));
        self.info = InfoSupport::Answered;
        if connections[index].purpose == Purpose::Probe {
            connections.drain(index);
        }
    }

    /// Call this when a server has closed a connection.
    pub(crate) fn closed_by_peer(&mut self, connection: &Connection) {
        let (_, count) = connection
            .queue
            .summarize_sent(|pending| pending.kind == RequestKind::ServerId);
        match connection.purpose {
            _ if count == 0 || self.info == InfoSupport::Answered => {}
            Purpose::Probe => self.info = InfoSupport::Closes,
            _ => self.info = InfoSupport::Doubtful,
        }
    }

    /// Updates the scan state for a session's command, which has a `position` if it follows `MULTI`. Returns a
    /// replacement command, if one is needed.
    pub(crate) fn track_in_session(
        &mut self,
        session: u64,
        pending: &PendingRequest,
        position: Option<usize>,
        argv: &[&[u8]],
    ) -> Option<Vec<Vec<u8>>> {
        match (pending.name, position) {
            ("exec", _) => self.execute(session, pending.request),
            ("discard", _) => self.forget(session),
            (_, None) if pending.binding == Binding::Cursor => return self.begin(pending.request, None, argv),
            (_, Some(_)) if pending.binding == Binding::Cursor => return self.begin(session, position, argv),
            _ => {}
        }
        None
    }

    /// Transfers the scans that a session has queued to the request of its `EXEC`.
    fn execute(&mut self, session: u64, request: u64) {
        if let Some(queued) = self.in_flight.remove(&session) {
            self.in_flight.insert(request, queued);
        }
    }

    pub(crate) fn forget(&mut self, request: u64) {
        self.in_flight.remove(&request);
    }

    /// Records the connection whose server has answered a request, if that has a scan.
    pub(crate) fn answered(&mut self, request: u64, connection: &Connection) {
        if let Some(request) = self.in_flight.get_mut(&request) {
            request.answered_by = Some(Server::of(connection));
        }
    }

    /// Remembers the cursors in a request's reply. Returns the reply for the caller, if that needs an alias.
    pub(crate) fn finish(&mut self, request: u64, reply: &View<'_>) -> Option<Value> {
        let Request { scans, answered_by } = self.in_flight.remove(&request)?;
        let mut changed: Option<Value> = None;
        let results: Vec<View<'_>> = reply.items().collect();
        for scan in scans {
            let position = scan.position;
            let page = position.map_or(Some(reply), |position| results.get(position));
            let cursor = page.and_then(|page| page.items().next()?.as_bytes());
            let Some(alias) = cursor.and_then(|cursor| self.issue(scan, answered_by.as_ref(), cursor)) else {
                continue;
            };
            let reply = changed.get_or_insert_with(|| reply.to_value());
            let page = match position {
                Some(position) => item_of(reply, position),
                None => Some(reply),
            };
            if let Some(cursor) = page.and_then(|page| item_of(page, 0)) {
                *cursor = Value::bulk(alias);
            }
        }
        changed
    }

    /// Records where a scan continues, given the cursor that `server` returned. Returns the caller's cursor if it
    /// differs from that one.
    fn issue(&mut self, scan: Scan, server: Option<&Server>, replied: &[u8]) -> Option<Vec<u8>> {
        let is_valid = |issuer: &Server| server.is_some_and(|server| server.is_same_process(issuer));
        let (number, server) = match scan.issuer.as_ref().is_none_or(is_valid) {
            true if replied == b"0" => return None,
            true => (str::from_utf8(replied).ok()?.parse().ok()?, Some(server?.clone())),
            false => (0, None),
        };
        let cursor = number.to_string().into_bytes();
        let is_same = |other: &Issued| match (&server, &other.server) {
            (Some(server), Some(issuer)) => other.cursor == cursor && server.is_same_process(issuer),
            (None, None) => other.cursor == cursor,
            _ => false,
        };
        let aliases = (0..1 << ALIAS_BITS.len()).map(|tag: u64| number ^ (tag << ALIAS_BITS.start));
        // A cursor of 0 would end the scan.
        let mut aliases = aliases
            .filter(|alias| *alias != 0)
            .map(|alias| alias.to_string().into_bytes());
        let alias = aliases.find(|alias| self.issued.get(scan.key.as_deref(), alias).is_none_or(is_same))?;
        self.issued.insert(scan.key, alias.clone(), Issued { cursor, server });
        (alias != replied).then_some(alias)
    }
}

fn item_of(array: &mut Value, index: usize) -> Option<&mut Value> {
    match array {
        Value::Array(items) => items.get_mut(index),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::Fixture;

    #[test]
    fn info_stays_off_the_shared_connection_unless_a_probe_survives_it() {
        for expected in ["", "INFO server"] {
            let (mut fixture, mut scans) = (Fixture::new("redis://a?protocol=2"), Scans::default());
            scans.identify_server(&mut fixture.cx(), 0);
            assert_eq!([0, 1].map(|index| fixture.send(index)), ["", "INFO server"]);
            match expected {
                "" => scans.closed_by_peer(&fixture.connections[1]),
                _ => scans.identified(&mut fixture.connections, 1),
            }
            scans.identify_server(&mut fixture.cx(), 0);
            assert_eq!(fixture.send(0), expected);
        }
    }
}
