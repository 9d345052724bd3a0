//! Typed queries on a Raft world. They are for Rust only; all languages can ask questions as text.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::raft::{Entry, Node, Status};

use super::World;
use crate::base::error::Error;
use crate::raft::{Group, RaftMachine, questions};

/// Queries on a Raft world. In other kinds of world, they find no node and no leader.
impl World {
    /// Returns the status of a Raft node, or `None` while it is down.
    ///
    /// # Errors
    /// [`Error::UnknownNode`].
    pub fn node(&self, node: u64) -> Result<Option<Status>, Error> {
        Ok(self.member(node)?.node().map(Node::status))
    }

    /// Returns the entries in a Raft node's log.
    ///
    /// # Errors
    /// [`Error::UnknownNode`], [`Error::Down`].
    pub fn log(&self, node: u64) -> Result<Vec<Entry>, Error> {
        let machine = self.member(node)?;
        machine.node().ok_or(Error::Down(node))?;
        Ok(machine.log())
    }

    /// Returns the value of `key` in a Raft node's state machine, or an empty string if it is not set.
    ///
    /// # Errors
    /// [`Error::UnknownNode`].
    pub fn value(&self, node: u64, key: &str) -> Result<String, Error> {
        Ok(self.member(node)?.state().get(key))
    }

    /// Returns the Raft leader with the highest term, if there is one.
    pub fn leader(&self) -> Option<u64> {
        questions::leader(self.group()?.machines())
    }

    /// Returns the ID and term of every Raft node that considers itself leader.
    pub fn leaders(&self) -> Vec<(u64, u64)> {
        self.group()
            .map_or_else(Vec::new, |group| questions::leaders(group.machines()).collect())
    }

    fn group(&self) -> Option<&Group> {
        self.engine.scene.raft()
    }

    fn member(&self, node: u64) -> Result<&RaftMachine, Error> {
        let machine = self.group().and_then(|group| group.machine(node));
        machine.ok_or(Error::UnknownNode(node))
    }
}
