//! Shard IDs and human-readable names, which nodes exchange since Redis 7.2 (`clusterProcessPingExtensions`,
//! `updateShardId`).
//!
//! A node has no shard ID until it receives one or is asked for its own. Among 7.0 servers, its `nodes.conf` and its
//! messages therefore keep the 7.0 format.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::table::PeerIndex;
use crate::cluster::bus::{Extension, NodeId};
use crate::cluster::node::machine::{Millis, Node};
use crate::cluster::node::reports::error::Error;

/// A node's identifiers other than its node ID.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Labels {
    shard: Option<NodeId>,
    human_name: String,
}

impl Labels {
    pub(crate) fn has_shard(&self) -> bool {
        self.shard.is_some()
    }

    /// Sets the shard ID. Returns whether it has changed.
    pub(crate) fn set_shard(&mut self, shard: NodeId) -> bool {
        self.shard.replace(shard) != Some(shard)
    }

    /// Loads a `name=value` field of `nodes.conf`. Fields about client addresses are left to the driver.
    pub(crate) fn load(&mut self, field: &str) -> Result<(), String> {
        match field.split_once('=') {
            Some(("shard-id", id)) => {
                self.shard = Some(NodeId::parse(id).ok_or("expected a shard ID of 40 digits or lowercase letters")?);
            }
            Some(("nodename", name)) => self.human_name = name.into(),
            _ => {}
        }
        Ok(())
    }
}

/// Formats the labels as they follow the hostname in `nodes.conf`.
impl fmt::Display for Labels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.human_name.is_empty() {
            write!(f, ",nodename={}", self.human_name)?;
        }
        self.shard.map_or(Ok(()), |shard| write!(f, ",shard-id={shard}"))
    }
}

impl Node {
    /// Sets `cluster-announce-human-nodename`: the name that other nodes use for this one in their logs and files. An
    /// empty name clears it.
    ///
    /// # Errors
    /// [`Error::Config`] if the name exceeds 255 bytes, or has characters other than letters, digits and `-._:/`.
    pub fn set_human_name(&mut self, name: &str, now: Millis) -> Result<(), Error> {
        if !is_human_name(name) {
            let rule = "human name must be at most 255 bytes of letters, digits or -._:/";
            return Err(Error::Config(rule.into()));
        }
        self.begin(now);
        self.set_peer_human_name(self.peers.me, name);
        self.finish();
        Ok(())
    }

    /// Returns the human-readable name that `node` announced, or `None` if it has none or is unknown.
    pub fn human_name(&self, node: NodeId) -> Option<&str> {
        let name = &self.peers[self.lookup(&node)?].labels.human_name;
        (!name.is_empty()).then_some(name)
    }

    /// Returns a peer's shard ID: the one that its master announced, or else its master's node ID.
    pub(crate) fn shard_of(&self, index: PeerIndex) -> NodeId {
        let master = &self.peers[self.master_of(index).unwrap_or(index)];
        master.labels.shard.unwrap_or(master.id)
    }

    /// Returns this node's shard ID and stores it, so that it stays the same if the node replaces its master.
    pub(crate) fn own_shard(&mut self) -> NodeId {
        let shard = self.shard_of(self.peers.me);
        self.set_shard(self.peers.me, shard);
        shard
    }

    /// Returns a peer's labels for `nodes.conf`. Servers reject a file in which a replica's shard ID differs from its
    /// master's.
    pub(crate) fn labels_of(&self, index: PeerIndex) -> Labels {
        Labels {
            shard: self.myself().labels.shard.map(|_| self.shard_of(index)),
            human_name: self.peers[index].labels.human_name.clone(),
        }
    }

    pub(crate) fn add_label_extensions(&self, into: &mut Vec<Extension>) {
        let Labels { shard, human_name } = self.labels_of(self.peers.me);
        if !human_name.is_empty() {
            into.push(Extension::human_name(&human_name));
        }
        into.extend(shard.as_ref().map(Extension::shard_id));
    }

    pub(crate) fn update_labels(&mut self, sender: PeerIndex, extensions: &[Extension]) {
        let name = extensions.iter().find_map(Extension::as_human_name);
        self.set_peer_human_name(sender, &name.filter(|name| is_human_name(name)).unwrap_or_default());
        if let Some(shard) = extensions.iter().find_map(Extension::as_shard_id) {
            self.set_shard(sender, shard);
            self.own_shard();
        }
    }

    fn set_peer_human_name(&mut self, index: PeerIndex, name: &str) {
        if self.peers[index].labels.human_name != name {
            self.peers[index].labels_mut().human_name = name.into();
            self.deferred.save();
        }
    }

    fn set_shard(&mut self, index: PeerIndex, shard: NodeId) {
        if self.peers[index].labels_mut().set_shard(shard) {
            self.deferred.save();
        }
    }
}

fn is_human_name(name: &str) -> bool {
    name.len() <= 255
        && name
            .chars()
            .all(|letter| letter.is_alphanumeric() || "-._:/".contains(letter))
}
