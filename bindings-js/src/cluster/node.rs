//! The cluster node. Messages are passed in the cluster bus format.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::cluster::bus::{Message, NodeId, SlotSet};
use quorate::cluster::node::{Config, Error, Node, Output, ReplicationLink};
use quorate::resp::{Encoder, Protocol};
use serde::Serialize;
use serde_json::Value;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::error::{self, Report};
use crate::macros::state_methods;
use crate::marshal::{Arguments, Outputs, json_or_report, read_json, settings};
use crate::{exchange, json, saved};

/// A cluster node.
#[wasm_bindgen]
pub struct RawNode {
    node: Node,
}

/// Creates a node. The inbox holds its settings as JSON, then optionally the contents of its `nodes.conf`.
#[wasm_bindgen]
pub fn node_of(len: usize, now: f64) -> Option<RawNode> {
    let node = Arguments::read(len, |arguments| {
        let config = json_or_report(config(arguments.text()))?;
        or_report(match arguments.next() {
            Some(file) => Node::restore(config, &String::from_utf8_lossy(file), now as u64),
            None => Node::new(config, now as u64),
        })
    });
    node.map(|node| RawNode { node })
}

/// Restores a node from the state in the inbox.
#[wasm_bindgen]
pub fn node_from_state(len: usize) -> Option<RawNode> {
    let node = saved::read(len)?;
    Some(RawNode { node })
}

fn config(text: &str) -> Result<Config, serde_json::Error> {
    let overrides: Value = serde_json::from_str(text)?;
    // The default bus port is derived from the client port.
    let port = overrides.get("port").and_then(Value::as_u64).unwrap_or(0);
    settings(&Config::new(NodeId::NULL, port as u16, 0), overrides)
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn or_report<T>(result: Result<T, Error>) -> Option<T> {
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

/// A call that fails returns false and reports the error. IDs, tickets and times are exact up to 2^53.
#[wasm_bindgen]
impl RawNode {
    /// Writes up to `max` outputs to the outbox, and returns their count.
    pub fn drain(&mut self, max: usize) -> usize {
        let mut outputs = Outputs::default();
        for _ in 0..max {
            let Some(output) = self.node.poll() else { break };
            put(&output, &mut outputs);
        }
        outputs.finish()
    }

    pub fn tick(&mut self, now: f64) {
        self.node.tick(now as u64);
    }

    /// The inbox holds the peer's IP address, then the local one.
    pub fn accept(&mut self, len: usize, now: f64) -> f64 {
        Arguments::read(len, |arguments| {
            let (peer, own) = (arguments.text(), arguments.text());
            self.node.accept(peer, own, now as u64) as f64
        })
    }

    /// The inbox holds the name.
    pub fn set_human_name(&mut self, len: usize, now: f64) -> bool {
        or_report(Arguments::read(len, |name| {
            self.node.set_human_name(name.text(), now as u64)
        }))
        .is_some()
    }

    pub fn connected(&mut self, link: f64, now: f64) -> bool {
        or_report(self.node.connected(link as u64, now as u64)).is_some()
    }

    pub fn disconnected(&mut self, link: f64, now: f64) -> bool {
        or_report(self.node.disconnected(link as u64, now as u64)).is_some()
    }

    /// The inbox holds bytes received on the cluster bus.
    pub fn received(&mut self, link: f64, len: usize, now: f64) -> bool {
        let result = exchange::read(len, |bytes| self.node.received(link as u64, bytes, now as u64));
        or_report(result).is_some()
    }

    /// The inbox holds the command. Writes the reply to the outbox in RESP3.
    pub fn command(&mut self, len: usize, now: f64) {
        let answer = Arguments::read(len, |argv| self.node.command(&argv.collect::<Vec<_>>(), now as u64));
        let mut encoder = Encoder::new(Protocol::Resp3);
        // A node's replies can always be encoded.
        let _ = encoder.value(&answer);
        exchange::set_outbox(encoder.take());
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

    /// The inbox holds the channel and the message.
    pub fn publish(&mut self, len: usize, sharded: bool, now: f64) {
        Arguments::read(len, |arguments| {
            let [channel, message] = [(); 2].map(|()| arguments.next().unwrap_or_default());
            self.node.publish(channel, message, sharded, now as u64);
        });
    }

    pub fn persisted(&mut self, ticket: f64) -> bool {
        or_report(self.node.persisted(ticket as u64)).is_some()
    }

    // ---- queries

    /// Writes the node's status and its view of the known nodes to the outbox.
    pub fn status(&self) {
        let node = &self.node;
        let known = node.known_nodes().map(|id| KnownNode {
            id,
            flags: node.flags(id).unwrap_or_default().to_string(),
            config_epoch: node.config_epoch_of(id).unwrap_or(0),
            slots: node.slots_of(id).map(ranges).unwrap_or_default(),
        });
        write_json(&Status {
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

    /// Returns the node ID of the slot's owner, or an empty string if the slot is unassigned.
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
    nodes: Vec<KnownNode>,
}

#[derive(Serialize)]
struct KnownNode {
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

fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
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
        // The enum is `non_exhaustive`, but this crate is always built with the matching core.
        _ => outputs.begin("unknown"),
    }
    .end();
}

/// Decodes the bus message in the inbox, and writes it to the outbox as JSON. The tag field is `is`, because module
/// messages have their own `kind`.
#[wasm_bindgen]
pub fn decode_message(len: usize) -> bool {
    let message = exchange::read(len, Message::decode).map_err(Error::Bus);
    let write = |message: Message| {
        let (header, body) = (json::text(&message.header, "is"), json::text(&message.body, "is"));
        exchange::set_outbox(format!("[{header},{body}]").into_bytes());
    };
    or_report(message).map(write).is_some()
}

/// Encodes a bus message, which the inbox holds in serde's JSON form, and writes it to the outbox.
#[wasm_bindgen]
pub fn encode_message(len: usize) -> bool {
    let message: Option<Message> = read_json(len);
    message.map(|message| exchange::set_outbox(message.encode())).is_some()
}
