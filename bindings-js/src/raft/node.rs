//! The Raft node. Arguments and results other than numbers pass through the inbox and the outbox.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use std::sync::Arc;

use quorate::raft::Node;
use wasm_bindgen::prelude::wasm_bindgen;

use super::codec::{Reader, Writer};
use super::error::or_report;
use super::macros::node_methods;
use crate::exchange;

/// A Raft node.
#[wasm_bindgen]
pub struct RawNode {
    node: Node,
}

/// Creates a node from the config and the stored state in the inbox. `group_id` is negative for none.
#[wasm_bindgen]
pub fn make_node(len: usize, group_id: f64) -> Option<RawNode> {
    let (config, stored) = Reader::read(len, |inbox| (inbox.config(), inbox.stored()));
    let node = match group_id < 0.0 {
        true => Node::without_group_id(config, stored),
        false => Node::with_group_id(config, stored, group_id as u64),
    };
    or_report(node).map(|node| RawNode { node })
}

/// Restores a node from the state in the inbox.
#[wasm_bindgen]
pub fn node_from_state(len: usize) -> Option<RawNode> {
    or_report(exchange::read(len, Node::from_state)).map(|node| RawNode { node })
}

/// A call that fails returns false and reports the error. Tickets, indices and ticks are exact up to 2^53.
#[wasm_bindgen]
impl RawNode {
    /// Writes the next output to the outbox. Returns false if there is none.
    pub fn poll(&mut self) -> bool {
        self.node.poll_with_contexts().is_some_and(|output| {
            let mut outbox = Writer::default();
            outbox.output(&output);
            outbox.finish();
            true
        })
    }

    /// Writes all outputs to the outbox, and returns their count.
    pub fn drain(&mut self) -> usize {
        let mut outbox = Writer::default();
        let mut count = 0;
        while let Some(output) = self.node.poll_with_contexts() {
            outbox.output(&output);
            count += 1;
        }
        if count > 0 {
            outbox.finish();
        }
        count
    }

    pub fn step_many(&mut self, len: usize) -> bool {
        let messages = Reader::read(len, |inbox| inbox.list(Reader::message));
        or_report(self.node.step_many(messages)).is_some()
    }

    pub fn persisted(&mut self, ticket: f64) -> bool {
        or_report(self.node.persisted(ticket as u64)).is_some()
    }

    pub fn applied(&mut self, index: f64) -> bool {
        or_report(self.node.applied(index as u64)).is_some()
    }

    /// The inbox holds the command.
    pub fn propose(&mut self, len: usize) -> bool {
        let command: Arc<[u8]> = exchange::read(len, |bytes| bytes.into());
        proposed(or_report(self.node.propose(command)))
    }

    pub fn propose_batch(&mut self, len: usize) -> bool {
        let commands = Reader::read(len, |inbox| inbox.list(|inbox| Arc::<[u8]>::from(inbox.bytes())));
        proposed(or_report(self.node.propose_batch(commands)))
    }

    pub fn propose_entries(&mut self, len: usize) -> bool {
        let entries = Reader::read(len, |inbox| inbox.entries());
        proposed(or_report(self.node.propose_entries(entries)))
    }

    pub fn propose_conf_change(&mut self, len: usize) -> bool {
        let change = Reader::read(len, |inbox| inbox.change());
        proposed(or_report(self.node.propose_conf_change(&change)))
    }

    /// The inbox holds the peer's ID and the entries.
    pub fn entries_fetched(&mut self, len: usize) -> bool {
        let (to, entries) = Reader::read(len, |inbox| (inbox.number(), inbox.entries()));
        or_report(self.node.entries_fetched(to, entries)).is_some()
    }

    pub fn request_snapshot(&mut self) -> bool {
        or_report(self.node.request_snapshot()).is_some()
    }

    /// The inbox holds pairs of a node ID and its commit group.
    pub fn assign_commit_groups(&mut self, len: usize) {
        let groups = Reader::read(len, |inbox| inbox.list(|inbox| (inbox.number(), inbox.number())));
        self.node.assign_commit_groups(&groups);
    }

    // ---- queries

    pub fn id(&self) -> u64 {
        self.node.id()
    }

    /// Returns the role as a number.
    pub fn role(&self) -> u8 {
        self.node.soft_state().role as u8
    }

    pub fn lead(&self) -> u64 {
        self.node.soft_state().lead
    }

    pub fn term(&self) -> f64 {
        self.node.term() as f64
    }

    pub fn hard_state(&self) {
        write_outbox(|outbox| outbox.hard_state(&self.node.hard_state()));
    }

    pub fn conf_state(&self) {
        write_outbox(|outbox| outbox.conf_state(&self.node.membership().conf_state()));
    }

    pub fn last(&self) {
        write_outbox(|outbox| outbox.entry_id(self.node.last()));
    }

    pub fn entries(&self, low: f64, high: f64) {
        write_outbox(|outbox| outbox.entries(&self.node.entries(low as u64, high as u64)));
    }

    /// Returns -1 if the term is unknown.
    pub fn term_at(&self, index: f64) -> f64 {
        self.node.term_at(index as u64).map_or(-1.0, |term| term as f64)
    }
}

node_methods!(RawNode);

fn proposed(proposed: Option<quorate::raft::Proposed>) -> bool {
    proposed.is_some_and(|proposed| write_outbox(|outbox| outbox.proposed(proposed)))
}

/// Fills the outbox with `write`. Always returns true, the result of a successful call.
pub(super) fn write_outbox(write: impl FnOnce(&mut Writer)) -> bool {
    let mut outbox = Writer::default();
    write(&mut outbox);
    outbox.finish();
    true
}
