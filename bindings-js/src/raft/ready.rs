//! The Raft node with etcd's `RawNode` interface. It follows the conventions of [`node`](super::node).
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use std::sync::Arc;

use quorate::raft::ReadyNode;
use wasm_bindgen::prelude::wasm_bindgen;

use super::codec::Reader;
use super::error::or_report;
use super::macros::node_methods;
use super::node::write_outbox;
use crate::exchange;

/// A Raft node that is driven with `Ready` and `advance`.
#[wasm_bindgen]
pub struct RawReadyNode {
    node: ReadyNode,
}

/// Creates a node from the config and the stored state in the inbox.
#[wasm_bindgen]
pub fn make_ready_node(len: usize, async_storage: bool) -> Option<RawReadyNode> {
    let (config, stored) = Reader::read(len, |inbox| (inbox.config(), inbox.stored()));
    or_report(ReadyNode::new(config, stored, async_storage)).map(|node| RawReadyNode { node })
}

/// Restores a node from the state in the inbox.
#[wasm_bindgen]
pub fn ready_node_from_state(len: usize) -> Option<RawReadyNode> {
    or_report(exchange::read(len, ReadyNode::from_state)).map(|node| RawReadyNode { node })
}

#[wasm_bindgen]
impl RawReadyNode {
    pub fn has_ready(&self) -> bool {
        self.node.has_ready()
    }

    pub fn ready(&mut self) {
        let ready = self.node.ready_with_contexts();
        write_outbox(|outbox| outbox.ready(&ready));
    }

    pub fn advance(&mut self) -> bool {
        or_report(self.node.advance()).is_some()
    }

    /// The inbox holds the command.
    pub fn propose(&mut self, len: usize) -> bool {
        let command: Arc<[u8]> = exchange::read(len, |bytes| bytes.into());
        or_report(self.node.propose(command)).is_some()
    }

    pub fn propose_entries(&mut self, len: usize) -> bool {
        let entries = Reader::read(len, |inbox| inbox.entries());
        or_report(self.node.propose_entries(entries)).is_some()
    }

    pub fn propose_conf_change(&mut self, len: usize) -> bool {
        let change = Reader::read(len, |inbox| inbox.change());
        or_report(self.node.propose_conf_change(&change)).is_some()
    }

    pub fn traces(&mut self) {
        let traces = self.node.traces();
        write_outbox(|outbox| outbox.traces(&traces));
    }
}

node_methods!(RawReadyNode);
