//! The risks that an operation refuses, unless the setting of their name allows them.

use alloc::format;

use super::obstacle::{Obstacle, Wait};
use super::planner::Planner;
use super::{Cause, Config};
use crate::cluster::Address;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Risk {
    LargeKeys,
    Eviction,
    LessRedundancy,
    ServerFaults,
    Force,
}

impl Risk {
    pub(super) fn setting(self) -> &'static str {
        match self {
            Self::LargeKeys => "allow_large_keys",
            Self::Eviction => "allow_eviction",
            Self::LessRedundancy => "allow_less_redundancy",
            Self::ServerFaults => "allow_server_faults",
            Self::Force => "force",
        }
    }

    fn is_allowed(self, config: &Config) -> bool {
        match self {
            Self::LargeKeys => config.allow_large_keys,
            Self::Eviction => config.allow_eviction,
            Self::LessRedundancy => config.allow_less_redundancy,
            Self::ServerFaults => config.allow_server_faults,
            Self::Force => config.force,
        }
    }
}

impl Planner {
    /// Warns of the `harm` that the next step may do at a node, or fails with its `remedy` unless that is allowed.
    pub(super) fn take_risk(&mut self, risk: Risk, node: &Address, harm: &str, remedy: &str) -> Result<(), Obstacle> {
        if !risk.is_allowed(&self.config) {
            let refusal = Obstacle::new(node, Cause::Unsafe(format!("{harm}; {remedy}")));
            return Err(refusal.waiting(Wait::Never).unless(risk));
        }
        self.warn(format!("{node}: {harm}"));
        Ok(())
    }
}
