//! Keeps a master that has restarted without its data from passing that loss on to its replicas (`strict` only).
//!
//! The replicas are about to copy it, so there is no time for an election. Any sentinel that finds the loss makes the
//! master a replica of one of them. Neither has a link then, so both refuse to be copied (`syncCommand`), and the master
//! refuses writes. It counts as down, and an ordinary failover follows.

use alloc::string::ToString;

use super::coordinated::AFTER_ROLE_CHANGE;
use crate::restart;
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::info::Info;
use crate::sentinel::monitoring::instance::{Flags, InstanceKind, Role};

/// The uptime by which a master lists its replicas again. A new sentinel knows no others.
const RECONNECT_SECONDS: i64 = 3;

impl Sentinel {
    /// Starts to check a master that has a new run ID, or that this sentinel sees for the first time. One that has served
    /// for long has writes of its own to lose.
    pub(crate) fn suspect_data_loss(&mut self, index: usize, info: &Info<'_>, now: Millis) {
        let instance = &self.instances[index];
        let has_restarted = !instance.run_id.is_empty() && info.run_id.is_some_and(|run_id| run_id != instance.run_id);
        let is_new = instance.kind == InstanceKind::Master && (has_restarted || instance.info.is_none());
        let limit = instance.down_after.saturating_add(self.config.timing.info) / 1_000;
        let is_recent = info.is_loading || info.uptime_seconds.is_some_and(|seconds| seconds <= limit);
        if self.config.profile == Profile::Strict && is_new && is_recent {
            self.instances[index].mark_rebooted(Flags::UNCHECKED, now);
            self.schedule_replicas(self.instances[index].group);
        }
    }

    /// Compares the INFO of such a master with its replicas', until all have answered since the restart.
    pub(crate) fn check_data_loss(&mut self, index: usize, info: &Info<'_>) {
        let master = &self.instances[index];
        let is_master = master.role_reported == Role::Master;
        if !master.is(Flags::UNCHECKED) {
            // An operator has decided to go on with it.
            if is_master {
                self.instances[index].clear(Flags::LOST_DATA);
            }
            return;
        }
        if info.is_loading {
            return;
        }
        let replicas = self.groups[master.group].replicas.iter().copied();
        let mut replicas = replicas.filter(|replica| !self.instances[*replica].is(Flags::S_DOWN));
        let ahead = replicas.clone().filter(|replica| self.has_lost_writes(*replica));
        match ahead.max_by_key(|replica| self.instances[*replica].replica.offset) {
            Some(replica) if is_master => {
                self.instances[index].set(Flags::LOST_DATA);
                self.demote(index, replica);
            }
            Some(_) => {
                self.instances[index].set(Flags::LOST_DATA);
                self.instances[index].clear(Flags::UNCHECKED);
            }
            None if replicas.any(|replica| self.awaits_comparison(replica)) => {}
            None if info.uptime_seconds < Some(RECONNECT_SECONDS) => {}
            None => self.instances[index].clear(Flags::UNCHECKED | Flags::LOST_DATA),
        }
    }

    /// Returns whether a replica has yet to report since its master's restart.
    pub(crate) fn awaits_comparison(&self, replica: usize) -> bool {
        let replica = &self.instances[replica];
        let master = &self.instances[self.groups[replica.group].master];
        master.is(Flags::UNCHECKED) && replica.info_refresh < master.reboot_since
    }

    /// Returns whether a replica has writes that its restarted master lacks.
    fn has_lost_writes(&self, index: usize) -> bool {
        let state = &self.instances[index].replica;
        let master = &self.instances[self.groups[self.instances[index].group].master].address;
        let is_same_host = state
            .master_host
            .as_deref()
            .is_some_and(|host| self.same_host(master, host));
        is_same_host
            && state.master_port == master.port
            && self.compare(index, |own, master| own.has_lost_writes(master))
    }

    /// Returns whether promoting a replica would lose the data that its group has.
    pub(super) fn lacks_data(&self, index: usize) -> bool {
        match self.instances[self.groups[self.instances[index].group].master].is(Flags::LOST_DATA) {
            true => !self.has_lost_writes(index),
            false => !self.compare(index, |own, master| own.has_copy(master)),
        }
    }

    /// Applies a rule to the last INFO of a replica, and to that of its master.
    fn compare(&self, index: usize, rule: impl Fn(restart::Info<'_>, restart::Info<'_>) -> bool) -> bool {
        let replica = &self.instances[index];
        let master = &self.instances[self.groups[replica.group].master];
        let (own, other) = (replica.info_text(), master.info_text());
        let info = |text, at| restart::Info { text, at };
        rule(info(&own, replica.info_refresh), info(&other, master.info_refresh))
    }

    /// A replica that is waiting for its snapshot would still get it, so those are disconnected too.
    fn demote(&mut self, master: usize, replica: usize) {
        let address = &self.instances[replica].address;
        let (host, port) = (self.announced(address).to_string(), address.port.to_string());
        let demotion: [&[&str]; 2] = [&["SLAVEOF", &host, &port], &["CLIENT", "KILL", "TYPE", "slave"]];
        self.send_transaction(master, &[&demotion[..], &AFTER_ROLE_CHANGE].concat());
    }
}
