//! One connection per address, each with at most one pipeline in flight.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::obstacle::{Obstacle, require_success};
use super::{Cause, Output};
use crate::cluster::Address;
use crate::resp::{Decoder, Value, write_command};

/// A connection to a node. While it lasts, the node has not restarted, and no other has taken its address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Peer {
    pub(super) link: u64,
    pub(super) address: Address,
}

/// Encoded commands for one database.
#[derive(Clone, Default)]
pub(super) struct Pipeline {
    bytes: Vec<u8>,
    count: usize,
    database: u32,
}

impl Pipeline {
    pub(super) fn of(words: &[&str]) -> Self {
        Self::default().and(words)
    }

    pub(super) fn in_database(database: u32) -> Self {
        Self {
            database,
            ..Self::default()
        }
    }

    pub(super) fn and(self, words: &[&str]) -> Self {
        self.and_bytes(words, &[])
    }

    /// Appends a command that ends with binary arguments.
    pub(super) fn and_bytes(mut self, words: &[&str], rest: &[&[u8]]) -> Self {
        let argv = words.iter().map(|word| word.as_bytes()).chain(rest.iter().copied());
        write_command(&Vec::from_iter(argv), &mut self.bytes);
        self.count += 1;
        self
    }

    /// Appends `CLUSTER subcommand slot rest...` for each slot.
    pub(super) fn for_slots(self, subcommand: &str, slots: &[u16], rest: &[&str]) -> Self {
        slots.iter().fold(self, |pipeline, slot| {
            pipeline.and(&[&["CLUSTER", subcommand, &slot.to_string()], rest].concat())
        })
    }
}

/// One reply for each command of a pipeline.
pub(super) type Replies = Result<Vec<Value>, Obstacle>;

#[derive(Clone)]
struct Connection {
    address: Address,
    decoder: Decoder,
    /// `None` until the first pipeline, which logs in.
    database: Option<u32>,
    request: Option<Request>,
}

#[derive(Clone)]
struct Request {
    replies: Vec<Value>,
    expected: usize,
    /// The number of replies to `AUTH` and `SELECT`, which come first.
    preamble: usize,
    timeout_ms: u64,
    last_activity: u64,
}

impl Request {
    fn deadline(&self) -> u64 {
        self.last_activity.saturating_add(self.timeout_ms)
    }
}

#[derive(Clone)]
pub(super) struct Connections {
    open: BTreeMap<u64, Connection>,
    last_link: u64,
    login: Pipeline,
    pub(super) outputs: VecDeque<Output>,
    pub(super) completed: VecDeque<(Peer, Replies)>,
}

impl Connections {
    pub(super) fn new(login: &[&str]) -> Self {
        Self {
            open: BTreeMap::new(),
            last_link: 0,
            login: match login {
                [] => Pipeline::default(),
                _ => Pipeline::of(&[&["AUTH"], login].concat()),
            },
            outputs: VecDeque::new(),
            completed: VecDeque::new(),
        }
    }

    /// Returns the connection to an address, and opens it if there is none.
    pub(super) fn connect(&mut self, address: Address, hostname: Option<String>) -> Peer {
        if let Some((&link, _)) = self.open.iter().find(|(_, open)| open.address == address) {
            return Peer { link, address };
        }
        self.last_link += 1;
        let (link, node) = (self.last_link, address.clone());
        let connection = Connection {
            address: address.clone(),
            decoder: Decoder::default(),
            database: None,
            request: None,
        };
        self.open.insert(link, connection);
        let tls_name = hostname.unwrap_or_else(|| node.host.clone());
        self.outputs.push_back(Output::Connect { link, node, tls_name });
        Peer { link, address }
    }

    /// Sends a pipeline, which fails after `timeout_ms` of silence.
    pub(super) fn send(&mut self, peer: &Peer, pipeline: Pipeline, timeout_ms: u64, now: u64) {
        let Some(connection) = self.open.get_mut(&peer.link) else {
            return self.fail(peer.clone(), "the connection was lost");
        };
        let mut preamble = match connection.database {
            None => self.login.clone(),
            Some(_) => Pipeline::default(),
        };
        if connection.database.replace(pipeline.database).unwrap_or(0) != pipeline.database {
            preamble = preamble.and(&["SELECT", &pipeline.database.to_string()]);
        }
        connection.request = Some(Request {
            replies: Vec::new(),
            expected: preamble.count + pipeline.count,
            preamble: preamble.count,
            timeout_ms,
            last_activity: now,
        });
        let bytes = [preamble.bytes, pipeline.bytes].concat();
        self.outputs.push_back(Output::Send { link: peer.link, bytes });
    }

    pub(super) fn received(&mut self, link: u64, bytes: &[u8], now: u64) {
        let Some(connection) = self.open.get_mut(&link).filter(|_| !bytes.is_empty()) else {
            return;
        };
        let Some(request) = &mut connection.request else {
            return self.close(link, "it sent a reply to no command");
        };
        request.last_activity = now;
        connection.decoder.feed(bytes);
        while request.replies.len() < request.expected {
            match connection.decoder.poll() {
                Ok(Some(reply)) => request.replies.push(reply.to_value()),
                Ok(None) => return,
                Err(error) => return self.close(link, &format!("its reply is not RESP: {error}")),
            }
        }
        let (address, replies) = (connection.address.clone(), request.replies.split_off(request.preamble));
        let replies = require_success(&address, &request.replies).map(|()| replies);
        connection.request = None;
        if replies.is_err() || connection.decoder.buffered() > 0 {
            self.close(link, "");
        }
        self.completed.push_back((Peer { link, address }, replies));
    }

    /// Closes a connection. `reason` is for its pipeline in flight.
    pub(super) fn close(&mut self, link: u64, reason: &str) {
        let Some(Connection { address, request, .. }) = self.open.remove(&link) else {
            return;
        };
        self.outputs.push_back(Output::Close { link });
        // A full or protected server sends one error before it closes.
        match request.map(|request| require_success(&address, &request.replies)) {
            Some(Err(refusal)) => self.completed.push_back((Peer { link, address }, Err(refusal))),
            Some(Ok(())) => self.fail(Peer { link, address }, reason),
            None => {}
        }
    }

    pub(super) fn close_all(&mut self) {
        for link in Vec::from_iter(self.open.keys().copied()) {
            self.close(link, "");
        }
    }

    pub(super) fn expire(&mut self, now: u64) {
        let late = self.requests().filter(|(_, request)| request.deadline() <= now);
        for (link, timeout_ms) in Vec::from_iter(late.map(|(link, request)| (link, request.timeout_ms))) {
            self.close(link, &format!("no answer within {timeout_ms} ms"));
        }
    }

    /// Returns the earliest timeout, or `None` if nothing is in flight.
    pub(super) fn deadline(&self) -> Option<u64> {
        self.requests().map(|(_, request)| request.deadline()).min()
    }

    fn requests(&self) -> impl Iterator<Item = (u64, &Request)> {
        let open = self.open.iter();
        open.filter_map(|(link, connection)| Some((*link, connection.request.as_ref()?)))
    }

    fn fail(&mut self, peer: Peer, reason: &str) {
        let obstacle = Obstacle::new(&peer.address, Cause::Unreachable(reason.into()));
        self.completed.push_back((peer, Err(obstacle)));
    }
}
