//! Storms: a world and its faults, generated from a seed, followed by a period without faults in which it must recover.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::base::error::Error;
use crate::base::time::{MILLISECOND, SECOND, Time, print_time};
use crate::kinds::Kind;
use crate::scene::action::Action;
use crate::scene::faults::Storm;
use crate::scene::invariant::Violation;
use crate::world::World;

/// Runs the storm for a seed, on the kind of world with the given name.
///
/// # Errors
/// [`Error::UnknownKind`].
///
/// ```
/// let outcome = quorate_simulator::storm("raft", 7)?;
/// assert!(outcome.is_ok(), "{}\n{}", outcome.text(), outcome.script);
/// # Ok::<(), quorate_simulator::Error>(())
/// ```
pub fn storm(kind: &str, seed: u64) -> Result<Outcome, Error> {
    Storm::new(Kind::find(kind)?, seed).run()
}

/// The result of a storm.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The first violation of each invariant.
    pub violations: Vec<Violation>,
    /// Whether the system recovered after the faults ended. Also true if a violation ended the run first.
    pub recovered: bool,
    /// The time allowed for recovery, in microseconds.
    pub patience: Time,
    /// The number of events processed.
    pub events: u64,
    /// The number of client operations that ended, whatever their outcome.
    pub answered: u64,
    /// A script that reproduces the run.
    pub script: String,
    /// The state hash at the end.
    pub hash: u64,
}

impl Outcome {
    /// Returns whether no invariant was violated and the system recovered.
    pub fn is_ok(&self) -> bool {
        self.violations.is_empty() && self.recovered
    }

    /// Returns a description of the failures, one per line. It is empty if there were none.
    pub fn text(&self) -> String {
        let mut text: Vec<String> = self
            .violations
            .iter()
            .map(|violation| format!("{}: {}", violation.invariant.name(), violation.text))
            .collect();
        if !self.recovered {
            text.push(format!(
                "no recovery within {} after the faults ended",
                print_time(self.patience)
            ));
        }
        text.join("\n")
    }
}

impl Storm {
    /// Returns the duration of the storm's faults, in microseconds.
    pub fn lasts(&self) -> Time {
        self.config.kind().storm_duration()
    }

    /// Returns the time allowed for recovery after the faults end, in microseconds.
    pub fn patience(&self) -> Time {
        self.config.kind().recovery_timeout()
    }

    /// Generates the storm for a seed and a kind of world.
    pub fn new(kind: Kind, seed: u64) -> Self {
        kind.storm(seed)
    }

    /// Runs the storm, ends its faults, and waits for recovery.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn run(&self) -> Result<Outcome, Error> {
        let mut world = World::new(self.config.clone())?;
        world.disable_checkpoints();
        for (at, action) in &self.actions {
            world.run_while_right(*at);
            // Skip impossible actions, such as crashing a machine that is down.
            let _ = world.apply(action.clone());
            if !world.violations().is_empty() {
                break;
            }
        }
        world.run_while_right(self.lasts());
        let safe = world.violations().is_empty();
        let recovered = !safe || heal_and_recover(&mut world);
        let answered = world
            .history()
            .iter()
            .filter(|operation| operation.ended.is_some())
            .count() as u64;
        let mut script = world.to_script();
        script += "expect violations == none\n";
        if safe {
            script += "expect converged == yes\n";
        }
        Ok(Outcome {
            violations: world.violations().to_vec(),
            recovered,
            patience: self.patience(),
            events: world.event_count(),
            answered,
            script,
            hash: world.state_hash(),
        })
    }

    /// Returns this storm without the actions that are not needed to fail like `outcome`: by violating its first
    /// invariant or, if it has no violation, by not recovering.
    ///
    /// # Errors
    /// [`Error::InvalidConfig`].
    pub fn shrunk(&self, outcome: &Outcome) -> Result<Self, Error> {
        let violated = outcome.violations.first().map(|violation| violation.invariant);
        let fails = |storm: &Self| {
            storm.run().map(|found| match violated {
                Some(invariant) => found
                    .violations
                    .iter()
                    .any(|violation| violation.invariant == invariant),
                None => !found.recovered,
            })
        };
        let mut best = self.clone();
        let mut part = best.actions.len().div_ceil(2);
        while part > 0 {
            let mut from = 0;
            while from < best.actions.len() {
                let mut fewer = best.clone();
                fewer.actions.drain(from..(from + part).min(best.actions.len()));
                if fails(&fewer)? {
                    best = fewer;
                } else {
                    from += part;
                }
            }
            part /= 2;
        }
        Ok(best)
    }
}

/// Ends all faults and waits for recovery. Returns false only on a timeout; a violation ends the wait early.
pub(crate) fn heal_and_recover(world: &mut World) -> bool {
    let nodes = 1..=world.node_count();
    let mut actions = Vec::from([Action::Heal, Action::StopClients]);
    for (name, value) in [("loss", "0%"), ("duplicates", "0%"), ("reordering", "0%")] {
        actions.push(Action::Set {
            name: name.to_string(),
            value: value.to_string(),
        });
    }
    for node in nodes {
        actions.push(Action::Restart(node));
        actions.push(Action::Resume(node));
        let parts_per_million = 0;
        actions.push(Action::Drift {
            node,
            parts_per_million,
        });
    }
    for action in actions {
        // Restarting a machine that is up fails harmlessly.
        let _ = world.apply(action);
    }
    // Let the clients' pending operations finish.
    world.run_while_right(world.now() + 2 * SECOND);
    let until = world.now() + world.kind().recovery_timeout();
    while world.now() < until {
        if !world.violations().is_empty() || world.engine.scene.converged() {
            return true;
        }
        world.run_while_right(world.now() + 50 * MILLISECOND);
    }
    false
}
