//! Processing of INFO replies: new replicas, restarts, role changes, and the progress of a failover.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;

use super::info::Info;
use super::instance::{Flags, InstanceKind, Role};
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::events::EventKind;

impl Sentinel {
    /// Processes an INFO reply (`sentinelRefreshInstanceInfo`).
    pub(crate) fn refresh_info(&mut self, index: usize, text: &[u8], now: Millis) {
        let decoded = String::from_utf8_lossy(text);
        let info = Info::parse(&decoded);
        self.suspect_data_loss(index, &info, now);
        self.instances[index].record_info(text, now);
        self.note_run_id(index, &info, now);
        if self.instances[index].kind == InstanceKind::Master {
            self.note_replicas(index, &info, now);
        }
        self.instances[index].record_replication(&info, now);
        self.note_failover_state(index, &info);
        self.schedule.wake(index);
        let role = info.role.unwrap_or(Role::Unknown);
        self.note_role(index, role, now);
        self.check_data_loss(index, &info);
        if self.tilt.is_on || self.instances[index].kind != InstanceKind::Replica {
            // A master that reports the replica role is eventually marked down. No other action is taken.
            return;
        }
        match role {
            Role::Master => self.replica_is_master(index, now),
            Role::Replica => self.replica_is_replica(index, now),
            Role::Unknown => {}
        }
    }

    fn note_run_id(&mut self, index: usize, info: &Info<'_>, now: Millis) {
        let Some(run_id) = info.run_id else { return };
        let instance = &mut self.instances[index];
        if instance.run_id == run_id {
            return;
        }
        let rebooted = !instance.run_id.is_empty();
        if rebooted {
            let description = self.describe(index);
            self.event(EventKind::Reboot, Some(index), description);
        }
        let instance = &mut self.instances[index];
        let period = self.groups[instance.group].config.master_reboot_down_after;
        if rebooted && instance.kind == InstanceKind::Master && period != 0 {
            instance.mark_rebooted(Flags::MASTER_REBOOT, now);
        }
        instance.set_run_id(run_id);
    }

    fn note_replicas(&mut self, index: usize, info: &Info<'_>, now: Millis) {
        for &(host, port) in &info.replicas {
            self.note_replica(self.instances[index].group, host, port, now);
        }
    }

    /// Adds the replicas that the master's last INFO listed under a newly resolved hostname.
    pub(crate) fn add_listed_replicas(&mut self, group: usize, name: &str, now: Millis) {
        let master = &self.instances[self.groups[group].master];
        // A reset clears the run ID. The cached INFO then belongs to an earlier master.
        let is_current = |info: &_| !master.run_id.is_empty() && memchr::memmem::find(info, name.as_bytes()).is_some();
        let Some(info) = master.info.clone().filter(|info| is_current(info)) else {
            return;
        };
        for &(host, port) in &Info::parse(&String::from_utf8_lossy(&info)).replicas {
            if host == name {
                self.note_replica(group, host, port, now);
            }
        }
    }

    /// Adds a replica unless it is known. As in Redis, one whose hostname does not resolve is not added, and INFO never
    /// removes one.
    fn note_replica(&mut self, group: usize, host: &str, port: i64, now: Millis) {
        if self.is_name(host) && self.ip_of(host).is_none() {
            self.awaits_lookup(host);
        } else if let Ok(replica) = self.add_replica(group, host, port, now) {
            let description = self.describe(replica);
            self.event(EventKind::Slave, Some(replica), description);
            self.flush();
        }
    }

    fn note_role(&mut self, index: usize, role: Role, now: Millis) {
        let instance = &mut self.instances[index];
        if instance.role_reported == role {
            return;
        }
        instance.record_role(role, now);
        let matches_kind = matches!(
            (instance.kind, role),
            (InstanceKind::Master, Role::Master) | (InstanceKind::Replica, Role::Replica)
        );
        let kind = if matches_kind {
            EventKind::RoleChange
        } else {
            EventKind::RoleMismatch
        };
        let word = if role == Role::Master { "master" } else { "slave" };
        let message = format!("{} new reported role is {word}", self.describe(index));
        self.event(kind, Some(index), message);
    }

    /// Handles a replica that reports the master role: either it was promoted, or it is a former master that came back.
    fn replica_is_master(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let group = instance.group;
        let master = &self.instances[self.groups[group].master];
        if instance.is(Flags::PROMOTED)
            && master.is(Flags::FAILOVER_IN_PROGRESS)
            && self.groups[group].failover.state == FailoverState::WaitPromotion
        {
            return self.promotion_seen(group, index, now);
        }
        if instance.is(Flags::PROMOTED) {
            return;
        }
        // Allow time for hellos to arrive: another sentinel may have promoted it.
        let wait = self.config.timing.publish.saturating_mul(4);
        let since = instance.role_reported_time;
        self.repair(index, EventKind::ConvertToSlave, wait, since, now);
    }

    fn replica_is_replica(&mut self, index: usize, now: Millis) {
        let instance = &self.instances[index];
        let state = &self.groups[instance.group];
        let master = &self.instances[state.master].address;
        let follows = instance.replica.master_host.as_deref();
        let port = instance.replica.master_port;
        if let Some(host) = follows
            && (port != master.port || !self.same_host(master, host))
        {
            let (wait, since) = (state.config.failover_timeout, instance.replica.conf_change_time);
            let host = host.to_owned();
            if !self.awaits_lookup(&host) {
                self.repair(index, EventKind::FixSlaveConfig, wait, since, now);
            }
        }
        self.note_reconf(index);
    }

    /// Tracks a replica's progress in switching to the new master. One INFO may advance it by two steps.
    fn note_reconf(&mut self, index: usize) {
        let instance = &self.instances[index];
        let promoted = self.groups[instance.group]
            .failover
            .promoted
            .map(|promoted| &self.instances[promoted].address);
        let follows = promoted.is_some_and(|promoted| {
            let host = instance.replica.master_host.as_deref();
            promoted.port == instance.replica.master_port && host.is_some_and(|host| self.same_host(promoted, host))
        });
        if instance.is(Flags::RECONF_SENT) && follows {
            self.instances[index].clear(Flags::RECONF_SENT);
            self.instances[index].set(Flags::RECONF_INPROG);
            let description = self.describe(index);
            self.event(EventKind::SlaveReconfInprog, Some(index), description);
        }
        let instance = &self.instances[index];
        if instance.is(Flags::RECONF_INPROG) && instance.replica.link_up {
            self.instances[index].clear(Flags::RECONF_INPROG);
            self.instances[index].set(Flags::RECONF_DONE);
            let description = self.describe(index);
            self.event(EventKind::SlaveReconfDone, Some(index), description);
        }
    }
}
