//! Shard ids and names for people, which nodes tell each other since Redis 7.2 (`clusterProcessPingExtensions`, `updateShardId`).
//!
//! A node has no shard id until it hears one or is asked for its own. So among servers of 7.0 it writes the file and the messages of 7.0.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::error::Error;
use super::machine::{Millis, Node};
use super::peer::At;
use crate::cluster::bus::{Extension, NodeId};
use crate::hash::pinned;

/// What a node is called beside its name.
#[pinned("Labels shard human_name")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Labels {
    pub(super) shard: Option<NodeId>,
    human_name: String,
}

impl Labels {
    /// Takes a `name=value` of the file. Fields about the addresses of clients are left to the driver.
    pub(super) fn load(&mut self, field: &str) -> Result<(), String> {
        match field.split_once('=') {
            Some(("shard-id", id)) => {
                self.shard = Some(NodeId::parse(id).ok_or("expected a shard id of 40 digits and small letters")?);
            }
            Some(("nodename", name)) => self.human_name = name.into(),
            _ => {}
        }
        Ok(())
    }
}

/// As the file has them behind the hostname.
impl fmt::Display for Labels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.human_name.is_empty() {
            write!(f, ",nodename={}", self.human_name)?;
        }
        self.shard.map_or(Ok(()), |shard| write!(f, ",shard-id={shard}"))
    }
}

impl Node {
    /// `cluster-announce-human-nodename`: what other nodes call this one in their logs and files. Empty for nothing.
    ///
    /// # Errors
    /// [`Error::Config`] for what a node's file cannot hold.
    pub fn set_human_name(&mut self, name: &str, now: Millis) -> Result<(), Error> {
        if !is_human_name(name) {
            let rule = "a human name has at most 255 bytes, and of signs only - . _ : and /";
            return Err(Error::Config(rule.into()));
        }
        self.begin(now);
        self.name_peer(self.me, name);
        self.finish();
        Ok(())
    }

    /// What a node announced as its name for people.
    pub fn human_name(&self, node: NodeId) -> Option<&str> {
        let name = &self.peers[self.lookup(&node)?].labels.human_name;
        (!name.is_empty()).then_some(name)
    }

    /// The id of a peer's shard: what its master told, or else its master's name.
    pub(super) fn shard_of(&self, at: At) -> NodeId {
        let master = &self.peers[self.master_of(at).unwrap_or(at)];
        master.labels.shard.unwrap_or(master.id)
    }

    /// The id of this node's shard, which it keeps from now on when it takes its master's place.
    pub(super) fn own_shard(&mut self) -> NodeId {
        let shard = self.shard_of(self.me);
        self.set_shard(self.me, shard);
        shard
    }

    /// What the file says of a peer. Servers refuse a file in which a replica has another shard than its master.
    pub(super) fn labels_of(&self, at: At) -> Labels {
        Labels {
            shard: self.myself().labels.shard.map(|_| self.shard_of(at)),
            human_name: self.peers[at].labels.human_name.clone(),
        }
    }

    pub(super) fn tell_labels(&self, into: &mut Vec<Extension>) {
        let Labels { shard, human_name } = self.labels_of(self.me);
        if !human_name.is_empty() {
            into.push(Extension::human_name(&human_name));
        }
        into.extend(shard.as_ref().map(Extension::shard_id));
    }

    pub(super) fn take_labels(&mut self, sender: At, extensions: &[Extension]) {
        let name = extensions.iter().find_map(Extension::as_human_name);
        self.name_peer(sender, &name.filter(|name| is_human_name(name)).unwrap_or_default());
        if let Some(shard) = extensions.iter().find_map(Extension::as_shard_id) {
            self.set_shard(sender, shard);
            self.own_shard();
        }
    }

    fn name_peer(&mut self, at: At, name: &str) {
        if self.peers[at].labels.human_name != name {
            self.peers[at].labels.human_name = name.into();
            self.todo.save = true;
        }
    }

    fn set_shard(&mut self, at: At, shard: NodeId) {
        self.todo.save |= self.peers[at].labels.shard.replace(shard) != Some(shard);
    }
}

fn is_human_name(name: &str) -> bool {
    name.len() <= 255
        && name
            .chars()
            .all(|letter| letter.is_alphanumeric() || "-._:/".contains(letter))
}
