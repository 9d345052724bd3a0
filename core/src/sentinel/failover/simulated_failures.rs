//! `SENTINEL SIMULATE-FAILURE`, which makes the sentinel exit at a stage of its next failover.

use crate::parts::part;
use crate::resp::Value;
use crate::sentinel::Sentinel;
use crate::sentinel::commands::dispatch::{Answer, Refusal, any_of, ok};
use crate::sentinel::commands::sessions::bulk;

part! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct SimulatedFailures(SimulatedFailuresFields) {
        after_election: bool,
        after_promotion: bool,
    }
}

impl Sentinel {
    pub(crate) fn simulate_failure(&mut self, kinds: &[&[u8]]) -> Answer {
        self.simulated_failures = SimulatedFailures::default();
        for kind in kinds {
            if any_of(kind, &["crash-after-election"]) {
                self.simulated_failures.edit().after_election = true;
            } else if any_of(kind, &["crash-after-promotion"]) {
                self.simulated_failures.edit().after_promotion = true;
            } else if any_of(kind, &["help"]) {
                let kinds = ["crash-after-election", "crash-after-promotion"];
                return Ok(Value::Array(kinds.map(bulk).into()));
            } else {
                return Err(Refusal::new("ERR Unknown failure simulation specified"));
            }
        }
        Ok(ok())
    }
}
