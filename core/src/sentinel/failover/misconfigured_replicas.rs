//! Points a returning master, or a replica of the wrong server, at the current master.

use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::instance::{Flags, Role};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::{RepairDelay, Trace};

impl Sentinel {
    /// Makes the instance a replica of the master, if the master looks sane and the instance has been up and
    /// misconfigured for longer than `wait`.
    pub(crate) fn repair(&mut self, index: usize, kind: EventKind, wait: Millis, since: Millis, now: Millis) {
        let instance = &self.instances[index];
        if self.is_same_server(index, self.groups[instance.group].master) {
            return;
        }
        let master = &self.instances[self.groups[instance.group].master];
        let delay = if !self.looks_sane(self.groups[instance.group].master, now) {
            RepairDelay::MasterNotSane
        } else if !instance.no_down_for(wait, now) {
            RepairDelay::WasDown
        } else if now.saturating_sub(since) <= wait {
            RepairDelay::TooEarly
        } else if self.links[instance.link].command.is_none() {
            RepairDelay::Disconnected
        } else {
            let target = (self.announced(&master.address).into(), master.address.port);
            self.send_slaveof(index, Some(target));
            let description = self.describe(index);
            self.event(kind, Some(index), description);
            return;
        };
        self.trace(|sentinel| Trace::RepairHeldBack {
            instance: sentinel.instances[index].name.clone(),
            reason: delay,
        });
    }

    /// Returns whether the master is up, reports the master role and has a recent INFO (`sentinelMasterLooksSane`).
    fn looks_sane(&self, index: usize, now: Millis) -> bool {
        let master = &self.instances[index];
        master.role_reported == Role::Master
            && !master.is(Flags::S_DOWN | Flags::O_DOWN)
            && now.saturating_sub(master.info_refresh) < self.config.timing.info.saturating_mul(2)
    }
}
