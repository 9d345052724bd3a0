//! Expands the actions whose machines depend on the world's state: those that name a role, `isolate`, `failover` and
//! `incident`.

use alloc::format;
use alloc::vec::Vec;

use super::World;
use crate::base::error::Error;
use crate::kinds::Kind;
use crate::scene::action::shorthand::{Role, with_numbers};
use crate::scene::action::{Action, node};

impl World {
    pub(crate) fn apply_shorthand(&mut self, text: &str) -> Result<(), Error> {
        let words = Vec::from_iter(text.split(' '));
        match words[..] {
            ["failover"] => return self.start_failover(None).map(drop),
            #[cfg(feature = "all-kinds")]
            ["incident", name] => return self.start_incident(name),
            _ => {}
        }
        // A machine that has failed has lost its role.
        let ends_fault = matches!(words[0], "restart" | "resume" | "wipe" | "mend" | "release");
        let mut named = self.engine.named;
        let mut text = with_numbers(&words, |role| {
            let last = &mut named[role as usize];
            if !ends_fault || last.is_none() {
                *last = self.machine_with(role);
            }
            *last
        })?;
        if let Some(Ok(alone)) = text.strip_prefix("isolate ").map(node) {
            text = format!("partition {alone} |");
            text.extend(
                (1..=self.node_count())
                    .filter(|other| *other != alone)
                    .map(|other| format!(" {other}")),
            );
        }
        self.apply(Action::parse_plain(self.kind(), &text).map_err(Error::InvalidAction)?)?;
        self.engine.named = named;
        Ok(())
    }

    /// Makes a master or the leader lose its role, and returns its number.
    pub(crate) fn start_failover(&mut self, machine: Option<u64>) -> Result<u64, Error> {
        if self.node_count() == 1 || self.engine.scene.servers().len() == 1 {
            return Err(Error::InvalidAction(
                "a single server cannot fail over; crash and restart it instead".into(),
            ));
        }
        let primaries = self.primaries();
        let old = machine
            .or(primaries.first().copied())
            .filter(|old| primaries.contains(old));
        let old = old.ok_or_else(|| match machine {
            Some(machine) => Error::InvalidAction(format!("machine {machine} is neither a master nor the leader")),
            None => Error::InvalidAction("there is no master or leader now".into()),
        })?;
        self.engine.named[Role::Master as usize] = Some(old);
        #[cfg(feature = "all-kinds")]
        if self.is_managed() {
            return self.start_incident("demotion").map(|()| old);
        }
        self.apply(Action::Crash(old)).map(|()| old)
    }

    /// Returns a cluster's masters, or else the master or leader.
    pub(crate) fn primaries(&self) -> Vec<u64> {
        self.ask_numbers(if self.kind() == Kind::Cluster {
            "masters"
        } else {
            "leader"
        })
    }

    pub(crate) fn ask_numbers(&self, question: &str) -> Vec<u64> {
        self.ask(question)
            .unwrap_or_default()
            .split(' ')
            .flat_map(str::parse)
            .collect()
    }

    fn machine_with(&self, role: Role) -> Option<u64> {
        let mut running = (1..=self.node_count()).filter(|node| self.engine.scene.is_up(*node));
        match role {
            Role::Master => self.primaries().first().copied(),
            Role::Replica => {
                running.find(|node| matches!(self.ask(&format!("role {node}")).as_deref(), Ok("slave" | "follower")))
            }
            Role::Sentinel => running.find(|node| self.is_sentinel(*node)),
        }
    }

    pub(crate) fn is_sentinel(&self, node: u64) -> bool {
        self.kind() == Kind::Sentinel && node > self.engine.scene.servers().len() as u64
    }
}
