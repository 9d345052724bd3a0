//! Keeps a master that has restarted without its data from passing that loss on to its replicas (`strict` only).
//!
//! The replicas are about to copy it, so there is no time for an election. Any sentinel that finds the loss makes the
//! master a replica of one of them. Neither has a link then, so both refuse to be copied (`syncCommand`), and the master
//! refuses writes. It counts as down, and an ordinary failover follows.

use alloc::string::ToString;

use super::coordinated::AFTER_ROLE_CHANGE;
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::info::Info;
use crate::sentinel::monitoring::instance::{Flags, Role};

impl Sentinel {
    /// Starts to check a master that has a new run ID. One that has served for long has writes of its own to lose.
    pub(crate) fn suspect_data_loss(&mut self, master: usize, info: &Info<'_>, now: Millis) {
        let limit = self.instances[master]
            .down_after
            .saturating_add(self.config.timing.info);
        let is_recent = info.is_loading || info.uptime_seconds.saturating_mul(1_000) <= limit;
        if self.config.profile == Profile::Strict && is_recent {
            self.instances[master].mark_rebooted(Flags::UNCHECKED, now);
            self.schedule_replicas(self.instances[master].group);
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
        let ahead = replicas.clone().filter(|replica| self.has_lost_writes(*replica, info));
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
    pub(crate) fn has_lost_writes(&self, index: usize, restarted: &Info<'_>) -> bool {
        let instance = &self.instances[index];
        let (state, master) = (&instance.replica, &self.instances[self.groups[instance.group].master]);
        let host = state.master_host.as_deref();
        let follows =
            state.master_port == master.address.port && host.is_some_and(|host| self.same_host(&master.address, host));
        // An append-only file has no replication ID, and is about as recent as a replica.
        let may_have_lost = !(restarted.has_aof && restarted.has_keys);
        let is_ahead = instance.with_info(|info| {
            let (former, end) = restarted.former_history;
            let is_covered = info.history == restarted.history || (info.history == former && state.offset < end);
            info.role == Some(Role::Replica) && info.has_keys && !is_covered
        });
        follows && may_have_lost && is_ahead && has_history(state.offset)
    }

    /// A replica that is waiting for its snapshot would still get it, so those are disconnected too.
    fn demote(&mut self, master: usize, replica: usize) {
        let address = &self.instances[replica].address;
        let (host, port) = (self.announced(address).to_string(), address.port.to_string());
        let demotion: [&[&str]; 2] = [&["SLAVEOF", &host, &port], &["CLIENT", "KILL", "TYPE", "slave"]];
        self.send_transaction(master, &[&demotion[..], &AFTER_ROLE_CHANGE].concat());
    }
}

/// A replica without a master's data reports the offset 0 or 1. Hellos alone take any other beyond that.
pub(super) fn has_history(offset: u64) -> bool {
    offset > 1
}
