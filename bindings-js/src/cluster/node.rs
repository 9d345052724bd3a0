//! The cluster node. Messages go in and out as bytes of the bus.
#![allow(missing_docs, reason = "each does what the core's method of its name does")]

use quorate::cluster::bus::{Message, NodeId, SlotSet};
use quorate::cluster::node::{Config, Error, Node, Output, ReplicationLink};
use quorate::resp::{Encoder, Protocol};
use serde::Serialize;
use serde_json::Value;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::error::{self, Report};
use crate::macros::state_methods;
use crate::parts::{Arguments, Outputs, given, readable, settings};
use crate::{exchange, json, saved};

/// A node.
#[wasm_bindgen]
pub struct RawNode {
    node: Node,
}

/// Makes a node of its settings as JSON and, if there is more, of its file.
#[wasm_bindgen]
pub fn node_of(len: usize, now: f64) -> Option<RawNode> {
    let node = Arguments::read(len, |arguments| {
        let config = readable(config(arguments.text()))?;
        status(match arguments.next() {
            Some(file) => Node::restore(config, &String::from_utf8_lossy(file), now as u64),
            None => Node::new(config, now as u64),
        })
    });
    node.map(|node| RawNode { node })
}

/// Makes a node of the state in the inbox.
#[wasm_bindgen]
pub fn node_from_state(len: usize) -> Option<RawNode> {
    let node = saved::read(len)?;
    Some(RawNode { node })
}

fn config(text: &str) -> Result<Config, serde_json::Error> {
    let given: Value = serde_json::from_str(text)?;
    // The port of the bus follows the other, where nothing is said of it.
    let port = given.get("port").and_then(Value::as_u64).unwrap_or(0);
    settings(&Config::new(NodeId::NULL, port as u16, 0), given)
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn status<T>(result: Result<T, Error>) -> Option<T> {
    let report = |error: Error| {
        let details = match &error {
            Error::Line { line, text, reason } => {
                let [text, reason] = [text, reason].map(|text| json::text(text, ""));
                format!("{{\"line\":{line},\"text\":{text},\"reason\":{reason}}}")
            }
            _ => String::new(),
        };
        error::report(Report {
            code: error.code(),
            message: error.to_string(),
            details,
            ..Report::default()
        });
    };
    result.map_err(report).ok()
}

/// Calls say whether they were refused; why is reported. Links, tickets and times are exact up to 2^53.
#[wasm_bindgen]
impl RawNode {
    /// Leaves the next `max` outputs and says how many there are.
    pub fn drain(&mut self, max: usize) -> usize {
        let mut outputs = Outputs::default();
        for _ in 0..max {
            let Some(output) = self.node.poll() else { break };
            put(&output, &mut outputs);
        }
        outputs.leave()
    }

    pub fn tick(&mut self, now: f64) {
        self.node.tick(now as u64);
    }

    /// The inbox is the other's IP address, and the own one.
    pub fn accept(&mut self, len: usize, now: f64) -> f64 {
        Arguments::read(len, |arguments| {
            let (peer, own) = (arguments.text(), arguments.text());
            self.node.accept(peer, own, now as u64) as f64
        })
    }

    /// The inbox is the name.
    pub fn set_human_name(&mut self, len: usize, now: f64) -> bool {
        status(Arguments::read(len, |name| {
            self.node.set_human_name(name.text(), now as u64)
        }))
        .is_some()
    }

    pub fn connected(&mut self, link: f64, now: f64) -> bool {
        status(self.node.connected(link as u64, now as u64)).is_some()
    }

    pub fn disconnected(&mut self, link: f64, now: f64) -> bool {
        status(self.node.disconnected(link as u64, now as u64)).is_some()
    }

    /// The inbox is bytes of the bus.
    pub fn received(&mut self, link: f64, len: usize, now: f64) -> bool {
        let result = exchange::read(len, |bytes| self.node.received(link as u64, bytes, now as u64));
        status(result).is_some()
    }

    /// The inbox is the command. Leaves the answer in RESP3.
    pub fn command(&mut self, len: usize, now: f64) {
        let answer = Arguments::read(len, |argv| self.node.command(&argv.collect::<Vec<_>>(), now as u64));
        let mut encoder = Encoder::new(Protocol::Resp3);
        // A node says nothing that cannot be written.
        let _ = encoder.value(&answer);
        exchange::leave(encoder.take());
    }

    pub fn set_replication(&mut self, offset: f64, connected: bool, at: f64, now: f64) {
        let link = match connected {
            true => ReplicationLink::Connected { last_heard: at as u64 },
            false => ReplicationLink::Down { since: at as u64 },
        };
        self.node.set_replication(offset as u64, link, now as u64);
    }

    pub fn set_keys(&mut self, slot: u16, keys: f64) {
        self.node.set_keys(slot, keys as u64);
    }

    /// The inbox is the channel and the message.
    pub fn publish(&mut self, len: usize, sharded: bool, now: f64) {
        Arguments::read(len, |arguments| {
            let [channel, message] = [(); 2].map(|()| arguments.next().unwrap_or_default());
            self.node.publish(channel, message, sharded, now as u64);
        });
    }

    pub fn persisted(&mut self, ticket: f64) -> bool {
        status(self.node.persisted(ticket as u64)).is_some()
    }

    // ---- questions

    /// Leaves what the node says of itself and of the others.
    pub fn status(&self) {
        let node = &self.node;
        let known = node.known_nodes().map(|id| Known {
            id,
            flags: node.flags(id).unwrap_or_default().to_string(),
            config_epoch: node.config_epoch_of(id).unwrap_or(0),
            slots: node.slots_of(id).map(ranges).unwrap_or_default(),
        });
        leave(&Status {
            id: node.id(),
            cluster_state: node.state(),
            is_master: node.is_master(),
            master: node.master(),
            current_epoch: node.current_epoch(),
            config_epoch: node.config_epoch(),
            last_vote_epoch: node.last_vote_epoch(),
            size: node.size(),
            nodes: known.collect(),
        });
    }

    /// The name of a slot's owner; empty for nobody.
    pub fn owner(&self, slot: u16) -> String {
        self.node.owner(slot).map(|id| id.to_string()).unwrap_or_default()
    }

    pub fn nodes_text(&self) -> String {
        self.node.nodes_text()
    }
}

state_methods!(RawNode, node);

#[derive(Serialize)]
struct Status {
    id: NodeId,
    cluster_state: quorate::cluster::node::ClusterState,
    is_master: bool,
    master: Option<NodeId>,
    current_epoch: u64,
    config_epoch: u64,
    last_vote_epoch: u64,
    size: u32,
    nodes: Vec<Known>,
}

#[derive(Serialize)]
struct Known {
    id: NodeId,
    flags: String,
    config_epoch: u64,
    slots: Vec<Range>,
}

#[derive(Serialize)]
struct Range {
    start: u16,
    end: u16,
}

fn ranges(slots: &SlotSet) -> Vec<Range> {
    let range = |(start, end)| Range { start, end };
    slots.ranges().into_iter().map(range).collect()
}

fn leave(value: &impl Serialize) {
    exchange::leave(json::text(value, "kind").into_bytes());
}

fn put(output: &Output, outputs: &mut Outputs) {
    match output {
        Output::Connect { link, ip, port } => outputs
            .begin("connect")
            .put("link", link)
            .put("ip", ip)
            .put("port", port),
        Output::Close { link } => outputs.begin("close").put("link", link),
        Output::Send { link, message } => outputs
            .begin("send")
            .put("link", link)
            .bytes("bytes", &message.encode()),
        Output::Persist { ticket, text, fsync } => outputs
            .begin("persist")
            .put("ticket", ticket)
            .put("text", text)
            .put("fsync", fsync),
        Output::BecomeReplicaOf { node, ip, port } => outputs
            .begin("become_replica_of")
            .put("node", node)
            .put("ip", ip)
            .put("port", port),
        Output::BecomePrimary => outputs.begin("become_primary"),
        Output::StateChanged { state } => outputs.begin("state_changed").put("state", state),
        Output::SlotsLost { slots } => outputs.begin("slots_lost").put("slots", &ranges(slots)),
        Output::DeleteAllKeys => outputs.begin("delete_all_keys"),
        Output::PauseWrites { until } => outputs.begin("pause_writes").put("until", until),
        Output::ResumeWrites => outputs.begin("resume_writes"),
        Output::Published {
            channel,
            message,
            sharded,
        } => outputs
            .begin("published")
            .word("channel", channel)
            .word("message", message)
            .put("sharded", sharded),
        Output::ModuleMessage {
            from,
            module,
            kind,
            payload,
        } => outputs
            .begin("module_message")
            .put("from", from)
            .put("module", module)
            .put("type", kind)
            .bytes("payload", payload),
        Output::Trace(trace) => outputs.begin("trace").tagged("trace", trace, "event"),
        // The core's enum may grow; this module is built with the core that it was written for.
        _ => outputs.begin("unknown"),
    }
    .end();
}

/// Leaves what the message of the bus in the inbox says. What kind it is, is in the field `is`: modules have a `kind` of their own.
#[wasm_bindgen]
pub fn decode_message(len: usize) -> bool {
    let message = exchange::read(len, Message::decode).map_err(Error::Bus);
    let leave = |message: Message| {
        let (header, body) = (json::text(&message.header, "is"), json::text(&message.body, "is"));
        exchange::leave(format!("[{header},{body}]").into_bytes());
    };
    status(message).map(leave).is_some()
}

/// Leaves the bytes of a message, which is in the inbox as serde has it.
#[wasm_bindgen]
pub fn encode_message(len: usize) -> bool {
    let message: Option<Message> = given(len);
    message.map(|message| exchange::leave(message.encode())).is_some()
}
