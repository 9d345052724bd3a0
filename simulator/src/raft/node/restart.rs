//! Starting and crashing a simulated node.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::raft::{ConfState, Error as RaftError, HardState, Node, Stored};

use super::disk::Disk;
use super::driver::{Pace, Worst};
use crate::base::error::Error;
use crate::base::event::What;
use crate::base::random::Random;
use crate::raft::config::RaftConfig;
use crate::raft::{Fact, Logged, RaftMachine, Replicated, membership};
use crate::scene::effects::Effects;

/// The state that survives a crash if the state machine has a disk of its own.
#[derive(Clone, Debug)]
pub(super) struct DurableState {
    data: Vec<u8>,
    applied: u64,
    members: ConfState,
}

pub(crate) fn first_stored(id: u64, config: &RaftConfig) -> Stored {
    match id <= config.nodes {
        true => Stored::group(&Vec::from_iter(1..=config.nodes)),
        false => Stored::default(),
    }
}

impl<S: Replicated> RaftMachine<S> {
    /// Gives a new machine the driver that the world's settings select.
    pub(crate) fn with_driver_of(mut self, world: &crate::base::config::Config) -> Self {
        if world.has_worst_driver() {
            self.pace = Pace::Worst(Worst::new(self.seed, self.id).into());
            self.wipe();
        }
        self
    }

    pub(crate) fn start(&mut self, effects: &mut Effects) -> Result<(), Error> {
        let (stored, state) = self.read_disks();
        let (start, vote) = (
            (stored.snapshot.metadata.index, stored.snapshot.metadata.term),
            stored.hard_state,
        );
        let node = self
            .new_node(stored, effects.watched)
            .map_err(|error| Error::CannotStart {
                node: self.id,
                reason: error.to_string(),
            })?;
        self.starts += 1;
        self.state.load(&state.data);
        self.applied = state.applied;
        self.members = state.members;
        self.soft_state = node.soft_state();
        self.hard_state = node.hard_state();
        effects.record(|| What::Started { node: self.id });
        let log = node
            .entries(start.0 + 1, node.last().index + 1)
            .iter()
            .map(Logged::of)
            .collect();
        effects.facts.raft.push(Fact::Started { start, log, vote });
        self.emit_loaded(&self.members, effects);
        let (read, kept) = (node.membership(), membership(&self.members));
        if *read != kept {
            effects
                .facts
                .raft
                .push(Fact::Broken(format!("stored the members {kept}, but read {read}")));
        }
        self.node = Some(node);
        self.drain_now(effects);
        Ok(())
    }

    /// Returns the initial state of the node and that of the state machine.
    fn read_disks(&mut self) -> (Stored, DurableState) {
        let mut stored = match self.pace.worst() {
            // Without `applied`, the node takes the group's first snapshot as stored.
            None => Stored {
                applied: 0,
                ..self.disk.stored()
            },
            Some(_) if self.disk.is_blank() => first_stored(self.id, &self.config),
            Some(_) => self.disk.written(),
        };
        let metadata = &stored.snapshot.metadata;
        let mut state = DurableState {
            data: stored.snapshot.data.to_vec(),
            applied: metadata.index,
            members: metadata.conf_state.clone(),
        };
        let Some(worst) = self.pace.worst() else {
            return (stored, state);
        };
        worst.restart();
        if let Some(kept) = worst.durable_state.clone().filter(|kept| kept.applied > 1) {
            stored.applied = kept.applied;
            stored.conf_state = kept.members.clone();
            if kept.applied > state.applied {
                state = kept;
            }
        }
        (stored, state)
    }

    #[cfg_attr(not(feature = "broken-rules"), allow(unused_mut))]
    fn new_node(&self, mut stored: Stored, trace: bool) -> Result<Node, RaftError> {
        let config = self.node_config(trace);
        #[cfg(not(feature = "broken-rules"))]
        let node = Node::without_group_id(config, stored)?;
        #[cfg(feature = "broken-rules")]
        let node = {
            let mut rules = Vec::new();
            for broken in &self.config.broken {
                match broken {
                    crate::raft::config::Broken::Node(rule) => rules.push(*rule),
                    crate::raft::config::Broken::ForgetVote => stored.hard_state.vote = 0,
                }
            }
            Node::with_broken_rules(config, stored, &rules)?
        };
        Ok(node)
    }

    pub(crate) fn crash(&mut self, random: &mut Random, torn: bool, effects: &mut Effects) {
        match self.pace.worst() {
            None => self.disk.crash(random, torn),
            Some(worst) => {
                self.disk.lose_power(&mut worst.random);
                worst.durable_state = (worst.random.below(2) == 0).then(|| DurableState {
                    data: self.state.encode(),
                    applied: self.applied,
                    members: self.members.clone(),
                });
            }
        }
        self.node = None;
        self.state.crash();
        self.applied = 0;
        self.applies.clear();
        effects.record(|| What::Crashed { node: self.id });
        let HardState { term, vote, .. } = self.disk.stored().hard_state;
        effects.facts.raft.push(Fact::Voted { term, vote });
    }

    pub(crate) fn wipe(&mut self) {
        self.disk = Disk::new(match self.pace.worst() {
            // The worst driver stores only the node's outputs, so its disk starts blank.
            Some(worst) => {
                worst.durable_state = None;
                Stored::default()
            }
            None => first_stored(self.id, &self.config),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_equals_one_that_a_driver_creates_with_the_same_settings() {
        let (world, settings) = (crate::base::config::Config::default(), RaftConfig::default());
        let machine: RaftMachine = RaftMachine::new(1, world.seed, &settings).with_driver_of(&world);
        let stored = first_stored(1, &settings);
        assert_eq!(
            machine.new_node(stored.clone(), false),
            Node::without_group_id(machine.node_config(false), stored)
        );
    }
}
