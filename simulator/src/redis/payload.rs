//! The messages that servers, sentinels and clients exchange over connections.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use quorate::cluster::bus::{Body as BusBody, Message, MessageKind as BusKind, NodeFlags, NodeId};
use quorate::resp::{Bytes, Value};

use super::last_heard::LastHeard;
use crate::base::message_kind::MessageKind;

/// The names of the Redis message kinds, which are numbered from 128. A command has an even number, and its reply the
/// next one.
const NAMES: [&str; 35] = [
    "Connect",
    "Accept",
    "Close",
    "Stream",
    "Ping",
    "Pong",
    "Info",
    "InfoReply",
    "Hello",
    "HelloReply",
    "Ask",
    "AskReply",
    "Slaveof",
    "SlaveofReply",
    "Subscribe",
    "SubscribeReply",
    "Write",
    "WriteReply",
    "Read",
    "ReadReply",
    "Where",
    "WhereReply",
    "Command",
    "CommandReply",
    "Message",
    "Meet",
    "Migrate",
    "MigrateReply",
    "Cluster",
    "ClusterReply",
    "Fail",
    "VoteRequest",
    "Vote",
    "Update",
    "Takeover",
];

const FIRST: u8 = 128;

pub(crate) fn name(kind: MessageKind) -> Option<&'static str> {
    NAMES.get(usize::from(kind.0.checked_sub(FIRST)?)).copied()
}

const CONNECT: MessageKind = MessageKind(FIRST);
const ACCEPT: MessageKind = MessageKind(FIRST + 1);
const CLOSE: MessageKind = MessageKind(FIRST + 2);
const STREAM: MessageKind = MessageKind(FIRST + 3);
pub(crate) const PING: MessageKind = MessageKind(FIRST + 4);
pub(crate) const INFO: MessageKind = MessageKind(FIRST + 6);
pub(crate) const HELLO: MessageKind = MessageKind(FIRST + 8);
pub(crate) const ASK: MessageKind = MessageKind(FIRST + 10);
pub(crate) const SLAVEOF: MessageKind = MessageKind(FIRST + 12);
pub(crate) const SUBSCRIBE: MessageKind = MessageKind(FIRST + 14);
pub(crate) const WRITE: MessageKind = MessageKind(FIRST + 16);
pub(crate) const READ: MessageKind = MessageKind(FIRST + 18);
pub(crate) const WHERE: MessageKind = MessageKind(FIRST + 20);
pub(crate) const COMMAND: MessageKind = MessageKind(FIRST + 22);
pub(crate) const MESSAGE: MessageKind = MessageKind(FIRST + 24);
const MEET: MessageKind = MessageKind(FIRST + 25);
const MIGRATE: MessageKind = MessageKind(FIRST + 26);
const CLUSTER: MessageKind = MessageKind(FIRST + 28);
const FAIL: MessageKind = MessageKind(FIRST + 30);
const VOTE_REQUEST: MessageKind = MessageKind(FIRST + 31);
const VOTE: MessageKind = MessageKind(FIRST + 32);
const UPDATE: MessageKind = MessageKind(FIRST + 33);
const TAKEOVER: MessageKind = MessageKind(FIRST + 34);

/// A reply that is a push with these items tells a guest's connection that `CLIENT REPLY` has suppressed the real one.
pub(crate) const NO_REPLY: [Value; 0] = [];

/// A message on a connection.
#[derive(Clone, Debug)]
pub(crate) struct Payload {
    /// The connection's number, unique in the world.
    pub(crate) connection: u64,
    kind: MessageKind,
    pub(crate) body: Body,
}

#[derive(Clone, Debug)]
pub(crate) enum Body {
    /// A request to open a connection.
    Connect,
    /// The connection was accepted.
    Accept,
    /// The connection was closed by the peer, or reset by its host if the peer is down.
    Close,
    Command(Vec<Bytes>),
    /// The reply to a command of this kind, or a push message.
    Reply(MessageKind, Value),
    /// A Pub/Sub message, shared by all subscribers.
    Message(Arc<Value>),
    /// Bytes on a replication link.
    Stream(Vec<u8>),
    /// A request to open a cluster bus connection.
    ConnectBus,
    /// A cluster bus message. For the invariants, it also carries when the sender last heard of each node.
    Bus(Box<Message>, LastHeard),
}

/// Returns the message kind of a command.
pub(crate) fn kind_of(argv: &[Bytes]) -> MessageKind {
    let is = |index: usize, word: &str| {
        argv.get(index)
            .is_some_and(|argument| argument.eq_ignore_ascii_case(word.as_bytes()))
    };
    let first = |words: &[&str]| words.iter().any(|word| is(0, word));
    if is(0, "PING") {
        PING
    } else if is(0, "INFO") {
        INFO
    } else if is(0, "PUBLISH") {
        HELLO
    } else if is(0, "SENTINEL") && is(1, "is-master-down-by-addr") {
        ASK
    } else if first(&["MULTI", "SLAVEOF", "REPLICAOF", "EXEC", "CONFIG"]) || is(0, "CLIENT") && is(1, "KILL") {
        SLAVEOF
    } else if first(&["SUBSCRIBE", "PSUBSCRIBE"]) {
        SUBSCRIBE
    } else if first(&["MIGRATE", "RESTORE-ASKING"]) {
        MIGRATE
    } else if is(0, "CLUSTER") {
        CLUSTER
    } else if first(&["SET", "APPEND", "DEL"]) {
        WRITE
    } else if first(&["GET", "MGET"]) {
        READ
    } else if is(0, "SENTINEL") || is(0, "ROLE") {
        WHERE
    } else {
        COMMAND
    }
}

fn kind_on_bus(message: &Message) -> MessageKind {
    match message.body.kind() {
        BusKind::Ping => PING,
        BusKind::Pong => MessageKind(PING.0 + 1),
        BusKind::Meet => MEET,
        BusKind::Fail => FAIL,
        BusKind::AuthRequest => VOTE_REQUEST,
        BusKind::AuthAck => VOTE,
        BusKind::Update => UPDATE,
        BusKind::ManualFailoverStart => TAKEOVER,
        _ => MESSAGE,
    }
}

impl Payload {
    pub(crate) fn new(connection: u64, body: Body) -> Self {
        let kind = match &body {
            Body::Connect | Body::ConnectBus => CONNECT,
            Body::Accept => ACCEPT,
            Body::Close => CLOSE,
            Body::Stream(_) => STREAM,
            Body::Bus(message, _) => kind_on_bus(message),
            Body::Command(argv) => kind_of(argv),
            Body::Reply(MESSAGE, _) | Body::Message(_) => MESSAGE,
            Body::Reply(kind, _) => MessageKind(kind.0 + 1),
        };
        Self { connection, kind, body }
    }

    pub(crate) fn kind(&self) -> MessageKind {
        self.kind
    }

    /// Returns the reset that a host sends back if the recipient is down.
    pub(crate) fn reset(&self) -> Option<Self> {
        (!matches!(self.body, Body::Close)).then(|| Self::new(self.connection, Body::Close))
    }
}

/// The most characters of a message that are displayed.
const MAX_SHOWN: usize = 120;

impl fmt::Display for Payload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match &self.body {
            Body::Connect | Body::ConnectBus => "connect".to_string(),
            Body::Accept => "accept".to_string(),
            Body::Close => "close".to_string(),
            Body::Stream(bytes) => alloc::format!("{} ({} bytes)", first_word(bytes), bytes.len()),
            Body::Bus(message, _) => on_bus(message),
            Body::Command(argv) => {
                let words: Vec<_> = argv.iter().map(|word| String::from_utf8_lossy(word)).collect();
                words.join(" ")
            }
            Body::Reply(INFO, Value::BulkString(text)) => {
                let text = String::from_utf8_lossy(text);
                let role = text.lines().find(|line| line.starts_with("role:"));
                role.unwrap_or("info").to_string()
            }
            Body::Reply(_, value) => value.to_string(),
            Body::Message(value) => value.to_string(),
        };
        match text.char_indices().nth(MAX_SHOWN) {
            Some((end, _)) => write!(f, "{}...", &text[..end]),
            None => f.write_str(&text),
        }
    }
}

/// Describes a bus message: the sender's epochs, and the nodes that it reports as failing.
fn on_bus(message: &Message) -> String {
    let header = &message.header;
    let mut text = alloc::format!("epoch {}, config epoch {}", header.current_epoch, header.config_epoch);
    let node_label = |id: &NodeId| super::node_id::machine(id).map_or_else(|| "?".to_string(), |node| node.to_string());
    match &message.body {
        BusBody::Fail { node } => text = alloc::format!("{} failed, {text}", node_label(node)),
        BusBody::Update { node, config_epoch, .. } => {
            text = alloc::format!("{} since {config_epoch}, {text}", node_label(node));
        }
        _ => {}
    }
    let gossip = message.body.ping().map_or(&[][..], |ping| &ping.gossip);
    let down = NodeFlags::PFAIL.with(NodeFlags::FAIL);
    for gossip in gossip.iter().filter(|gossip| gossip.flags.any(down)) {
        text += &alloc::format!(", {} {}", node_label(&gossip.node), gossip.flags);
    }
    text
}

/// Returns the beginning of the first textual line in replication bytes.
pub(crate) fn first_word(bytes: &[u8]) -> String {
    let printable = |byte: &&u8| (b' '..=b'~').contains(*byte);
    let words = bytes.split(|byte| b"\r\n".contains(byte));
    let words = words.filter(|word| {
        word.first()
            .is_some_and(|first| first.is_ascii_alphabetic() || *first == b'+')
    });
    let word = words.map(|word| word.iter().take_while(printable).take(24)).next();
    word.into_iter().flatten().map(|byte| char::from(*byte)).collect()
}
