//! Starts the servers of a deployment, tells their roles, and fails them over.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::base::error::Error;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::guests::system::System;
use crate::kinds::Kind;
use crate::world::World;

/// The longest time that servers get to start, or to fail over.
const PATIENCE: Time = 60 * SECOND;

impl World {
    /// Runs a new world until its servers are ready for guests, for at most a minute.
    pub fn start_servers(&mut self) {
        // Every kind answers this question.
        _ = self.until("converged == yes", PATIENCE);
        if self.kind() == Kind::Revision {
            // Reports learn of a leader at its next tick, and would list the first one as a failover.
            self.run_for(self.config().tick);
        }
    }

    /// [Starts the servers](Self::start_servers) of a world that has a system's settings, and gives it that system's
    /// incidents and endpoint.
    pub fn start_system(&mut self, system: System) {
        self.engine.guests.system = Some(system);
        self.start_servers();
    }

    /// Returns a few words about each machine, such as `replica of 1` or `down`.
    pub fn roles(&self) -> Vec<String> {
        let describe = |node: u64| match self.follows(node) {
            _ if !self.engine.scene.is_up(node) => "down".into(),
            _ if self.is_paused(node) == Ok(true) => "paused".into(),
            _ if self.is_sentinel(node) => "sentinel".into(),
            Some(master) => format!("replica of {master}"),
            None => self.ask(&format!("role {node}")).unwrap_or_default(),
        };
        (1..=self.node_count()).map(describe).collect()
    }

    pub(crate) fn follows(&self, node: u64) -> Option<u64> {
        crate::redis::server(self.engine.scene.servers(), node)?.follows()
    }

    pub(crate) fn is_managed(&self) -> bool {
        self.engine.guests.system == Some(System::Managed)
    }

    /// Returns the machine that a guest reaches at the address of `node`. A managed endpoint has that of machine 1.
    pub(super) fn reached_at(&self, node: u64) -> u64 {
        if node != 1 || !self.is_managed() {
            return node;
        }
        let master = self.primaries().pop().or_else(|| self.ask_numbers("masters m1").pop());
        master.unwrap_or(node)
    }

    /// Crashes a master or the leader, and runs until another machine has taken its place. Returns the numbers of
    /// both. `machine` defaults to the leader, or to a cluster's first master. A managed master is demoted instead.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if that machine has no such role or no peer, or if no other has taken over after a
    /// minute. The machine stays down in that case.
    pub fn fail_over(&mut self, machine: Option<u64>) -> Result<(u64, u64), Error> {
        let before = self.primaries();
        let old = self.start_failover(machine)?;
        let deadline = self.now().saturating_add(PATIENCE);
        while self.now() < deadline {
            self.serve_guests(10 * MILLISECOND, 0);
            if let Some(new) = self.primaries().into_iter().find(|new| !before.contains(new))
                && self.all_follow(new)?
            {
                return Ok((old, new));
            }
        }
        Err(Error::InvalidAction(format!(
            "machine {old} has crashed, but no other has taken over within a minute"
        )))
    }

    /// Returns whether all running machines would direct a client to a new master or leader.
    fn all_follow(&self, new: u64) -> Result<bool, Error> {
        let running = (1..=self.node_count()).filter(|node| self.engine.scene.is_up(*node));
        let (questions, expected): (Vec<String>, _) = match self.kind() {
            Kind::Sentinel => (Vec::from(["masters m1".into()]), format!("{new}")),
            Kind::Cluster => (running.map(|node| format!("state {node}")).collect(), "ok".into()),
            _ => (running.map(|node| format!("lead {node}")).collect(), format!("{new}")),
        };
        let answers: Vec<String> = questions
            .iter()
            .map(|question| self.ask(question))
            .collect::<Result<_, _>>()?;
        Ok(answers
            .iter()
            .all(|answer| answer.split(' ').all(|word| word == expected)))
    }
}
