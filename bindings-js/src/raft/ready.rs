//! The node as etcd's `RawNode` is driven, by the same rules as [`node`](super::node).
#![allow(missing_docs, reason = "each does what the core's method of its name does")]

use std::sync::Arc;

use quorate::raft::ReadyNode;
use wasm_bindgen::prelude::wasm_bindgen;

use super::codec::Reader;
use super::error::status;
use super::macros::node_methods;
use super::node::left;
use crate::exchange;

/// A node that is driven by what is ready.
#[wasm_bindgen]
pub struct RawReadyNode {
    node: ReadyNode,
}

/// Makes a node of its config and of what is stored.
#[wasm_bindgen]
pub fn make_ready_node(len: usize, async_storage: bool) -> Option<RawReadyNode> {
    let (config, stored) = Reader::read(len, |inbox| (inbox.config(), inbox.stored()));
    status(ReadyNode::new(config, stored, async_storage)).map(|node| RawReadyNode { node })
}

/// Makes a node of the state in the inbox.
#[wasm_bindgen]
pub fn ready_node_from_state(len: usize) -> Option<RawReadyNode> {
    status(exchange::read(len, ReadyNode::from_state)).map(|node| RawReadyNode { node })
}

#[wasm_bindgen]
impl RawReadyNode {
    pub fn has_ready(&self) -> bool {
        self.node.has_ready()
    }

    pub fn ready(&mut self) {
        let ready = self.node.ready_with_contexts();
        left(|outbox| outbox.ready(&ready));
    }

    pub fn advance(&mut self) -> bool {
        status(self.node.advance()).is_some()
    }

    /// The inbox is the command.
    pub fn propose(&mut self, len: usize) -> bool {
        let command: Arc<[u8]> = exchange::read(len, |bytes| bytes.into());
        status(self.node.propose(command)).is_some()
    }

    pub fn propose_entries(&mut self, len: usize) -> bool {
        let entries = Reader::read(len, |inbox| inbox.entries());
        status(self.node.propose_entries(entries)).is_some()
    }

    pub fn propose_conf_change(&mut self, len: usize) -> bool {
        let change = Reader::read(len, |inbox| inbox.change());
        status(self.node.propose_conf_change(&change)).is_some()
    }

    pub fn traces(&mut self) {
        let traces = self.node.traces();
        left(|outbox| outbox.traces(&traces));
    }
}

node_methods!(RawReadyNode);
