//! Sharded pub/sub.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::cluster::{Address, ShardSubscriptions, SubscriptionOutput};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::cluster::map::{RawSlotMap, address, value};
use crate::macros::state_methods;
use crate::marshal::{Arguments, Outputs};
use crate::saved;

/// Subscriptions to sharded channels.
#[wasm_bindgen]
#[derive(Default)]
pub struct RawShardSubscriptions {
    subscriptions: ShardSubscriptions,
}

/// Restores subscriptions from the state in the inbox.
#[wasm_bindgen]
pub fn subscriptions_from_state(len: usize) -> Option<RawShardSubscriptions> {
    saved::read(len).map(|subscriptions| RawShardSubscriptions { subscriptions })
}

#[wasm_bindgen]
impl RawShardSubscriptions {
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    /// The inbox holds the channels.
    pub fn subscribe(&mut self, len: usize) {
        Arguments::read(len, |channels| {
            self.subscriptions.subscribe(&channels.collect::<Vec<_>>());
        });
    }

    /// The inbox holds the channels.
    pub fn unsubscribe(&mut self, len: usize) {
        Arguments::read(len, |channels| {
            self.subscriptions.unsubscribe(&channels.collect::<Vec<_>>());
        });
    }

    pub fn topology(&mut self, map: &RawSlotMap) {
        self.subscriptions.topology(&map.map);
    }

    /// The inbox holds the node's host and the push.
    pub fn push(&mut self, len: usize, port: u16) {
        Arguments::read(len, |arguments| {
            let node = Address::new(arguments.text(), port);
            if let Some(push) = value(arguments.rest()) {
                self.subscriptions.push(&node, &push);
            }
        });
    }

    /// The inbox holds the node's host and the channels.
    pub fn refused(&mut self, len: usize, port: u16) {
        Arguments::read(len, |arguments| {
            let node = Address::new(arguments.text(), port);
            self.subscriptions.refused(&node, &arguments.collect::<Vec<_>>());
        });
    }

    /// The inbox holds the node's host.
    pub fn lost(&mut self, len: usize, port: u16) {
        self.subscriptions.lost(&address(len, port));
    }

    /// Writes up to `max` outputs to the outbox, and returns their count.
    pub fn drain(&mut self, max: usize) -> usize {
        let mut outputs = Outputs::default();
        for _ in 0..max {
            let Some(output) = self.subscriptions.poll() else { break };
            put(&output, &mut outputs);
        }
        outputs.finish()
    }

    /// Writes one output, which lists the confirmed channels, to the outbox.
    pub fn standing(&self) -> usize {
        let mut outputs = Outputs::default();
        let channels: Vec<&[u8]> = self.subscriptions.standing().collect();
        outputs.begin("standing").words("channels", &channels).end();
        outputs.finish()
    }
}

state_methods!(RawShardSubscriptions, subscriptions);

fn put(output: &SubscriptionOutput, outputs: &mut Outputs) {
    match output {
        SubscriptionOutput::Subscribe { node, channels } => {
            outputs.begin("subscribe").put("node", node).words("channels", channels)
        }
        SubscriptionOutput::Unsubscribe { node, channels } => outputs
            .begin("unsubscribe")
            .put("node", node)
            .words("channels", channels),
        SubscriptionOutput::Refresh => outputs.begin("refresh"),
        SubscriptionOutput::Message { channel, payload } => outputs
            .begin("message")
            .word("channel", channel)
            .word("payload", payload),
        SubscriptionOutput::Interrupted { channel } => outputs.begin("interrupted").word("channel", channel),
        SubscriptionOutput::Resubscribed { channel } => outputs.begin("resubscribed").word("channel", channel),
        // The enum is `non_exhaustive`, but this crate is always built with the matching core.
        _ => outputs.begin("unknown"),
    }
    .end();
}
