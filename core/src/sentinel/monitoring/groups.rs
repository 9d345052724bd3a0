//! Groups: the masters with their replicas and other sentinels, and adding, finding and removing those.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::instance::{Flags, Instance, InstanceKind};
use crate::parts::{Slots, indexed, part};
use crate::sentinel::address::{Address, write_host_port};
use crate::sentinel::configuration::settings::MasterConfig;
use crate::sentinel::election::voting::Ballot;
use crate::sentinel::failover::state::Failover;
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::Trace;

part! {
    /// A master with its replicas, its other sentinels, and the election and failover about it.
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Group(GroupFields) {
        /// The settings. The current address is in the master instance, not here.
        config: MasterConfig,
        /// The index of an instance. It stays the same when a failover changes that instance's address.
        master: usize,
        /// Instance indexes, sorted by name. No two have the same address, or that of the master.
        replicas: Vec<usize>,
        /// Instance indexes, sorted by run ID.
        sentinels: Vec<usize>,
        /// The epoch of the failover that chose the master. A hello with a higher one overrides the address.
        config_epoch: u64,
        ballot: Ballot,
        failover: Failover,
    }
}

impl Group {
    pub(crate) fn new(config: MasterConfig, master: usize) -> Self {
        Self(GroupFields {
            config,
            master,
            replicas: Vec::new(),
            sentinels: Vec::new(),
            config_epoch: 0,
            ballot: Ballot::default(),
            failover: Failover::new(),
        })
    }

    pub(crate) fn set_config_epoch(&mut self, epoch: u64) {
        self.edit().config_epoch = epoch;
    }

    pub(crate) fn config_mut(&mut self) -> &mut MasterConfig {
        &mut self.edit().config
    }

    pub(crate) fn ballot_mut(&mut self) -> &mut Ballot {
        &mut self.edit().ballot
    }

    pub(crate) fn failover_mut(&mut self) -> &mut Failover {
        &mut self.edit().failover
    }
}

part! {
    /// The monitored masters.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Groups(GroupsFields) {
        all: Slots<Group>,
        /// The index of each group in `all`, sorted by master name.
        by_name: Vec<usize>,
    }
}

indexed!(Groups.all: Group);

/// The reason why an instance could not be added.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AddError {
    /// An instance with that name or address already exists.
    Exists,
    /// The host is not an IP address and cannot be resolved.
    BadHost,
    /// The port is out of range.
    BadPort,
    /// `max_instances` has been reached.
    TooMany,
}

impl Sentinel {
    // ---- queries

    /// Returns the index of the group with that master name.
    pub(crate) fn find_master(&self, name: &str) -> Option<usize> {
        self.master_position(name).ok().map(|at| self.groups.by_name[at])
    }

    fn master_position(&self, name: &str) -> Result<usize, usize> {
        self.groups
            .by_name
            .binary_search_by(|&group| self.groups[group].config.name.as_str().cmp(name))
    }

    /// Returns the first group whose master is at that address (`getSentinelRedisInstanceByAddrAndRunID`).
    pub(crate) fn find_master_at(&self, host: &str, port: u16) -> Option<usize> {
        self.groups.by_name.iter().copied().find(|&group| {
            let address = &self.instances[self.groups[group].master].address;
            address.port == port && self.same_host(address, host)
        })
    }

    pub(crate) fn find_sentinel(&self, group: usize, run_id: &str) -> Option<usize> {
        self.find_in(&self.groups[group].sentinels, run_id)
            .ok()
            .map(|at| self.groups[group].sentinels[at])
    }

    fn find_in(&self, indexes: &[usize], name: &str) -> Result<usize, usize> {
        indexes.binary_search_by(|&index| self.instances[index].name.as_str().cmp(name))
    }

    /// Returns whether two instances are the same process. A server can have several addresses, but only one run ID.
    pub(crate) fn is_same_server(&self, one: usize, other: usize) -> bool {
        let (one, other) = (&self.instances[one], &self.instances[other]);
        one.address.same(&other.address) || (!one.run_id.is_empty() && one.run_id == other.run_id)
    }

    /// Returns the master's address, or the promoted replica's once its promotion is confirmed
    /// (`sentinelGetCurrentMasterAddress`).
    pub(crate) fn current_address(&self, group: usize) -> &Address {
        let state = &self.groups[group];
        let master = &self.instances[state.master];
        match state.failover.promoted {
            Some(promoted)
                if master.is(Flags::FAILOVER_IN_PROGRESS) && state.failover.state >= FailoverState::ReconfSlaves =>
            {
                &self.instances[promoted].address
            }
            _ => &master.address,
        }
    }

    /// Formats an instance like `%@` in Redis events: `<type> <name> <ip> <port>`, followed by
    /// ` @ <master> <ip> <port>` unless it is a master.
    pub(crate) fn describe(&self, index: usize) -> String {
        let instance = &self.instances[index];
        let kind = instance.kind.name();
        let own = format!(
            "{kind} {} {} {}",
            instance.name,
            self.announced(&instance.address),
            instance.address.port
        );
        if instance.kind == InstanceKind::Master {
            return own;
        }
        let group = &self.groups[instance.group];
        let master = &self.instances[group.master].address;
        format!(
            "{own} @ {} {} {}",
            group.config.name,
            self.announced(master),
            master.port
        )
    }

    // ---- adding

    pub(crate) fn add_master(&mut self, config: MasterConfig, now: Millis) -> Result<usize, AddError> {
        let address = self.make_address(&config.host, i64::from(config.port))?;
        let Err(at) = self.master_position(&config.name) else {
            return Err(AddError::Exists);
        };
        let (group, name) = (self.groups.all.vacant_key(), config.name.clone());
        let master = self.add_instance(InstanceKind::Master, group, name, address, config.down_after, now)?;
        let groups = self.groups.edit();
        groups.all.insert(Group::new(config, master));
        groups.by_name.insert(at, group);
        Ok(group)
    }

    pub(crate) fn add_replica(&mut self, group: usize, host: &str, port: i64, now: Millis) -> Result<usize, AddError> {
        let address = self.make_address(host, port)?;
        let (state, name) = (&self.groups[group], self.replica_name(&address));
        let Err(at) = self.find_in(&state.replicas, &name) else {
            return Err(AddError::Exists);
        };
        let has_address = |index: &usize| self.instances[*index].address.same(&address);
        if has_address(&state.master) || state.replicas.iter().any(has_address) {
            return Err(AddError::Exists);
        }
        let down_after = self.groups[group].config.down_after;
        let index = self.add_instance(InstanceKind::Replica, group, name, address, down_after, now)?;
        self.groups[group].edit().replicas.insert(at, index);
        Ok(index)
    }

    fn replica_name(&self, address: &Address) -> String {
        let mut name = String::new();
        // Writing to a string does not fail.
        let _ = write_host_port(&mut name, self.announced(address), address.port);
        name
    }

    /// Renames a replica after its address has changed.
    pub(crate) fn rename_replica(&mut self, index: usize) {
        let name = self.replica_name(&self.instances[index].address);
        self.instances[index].rename(name);
        let replicas = &mut self.groups[self.instances[index].group].edit().replicas;
        replicas.sort_by_key(|index| &self.instances[*index].name);
        self.schedule.invalidate_order();
    }

    /// Removes each replica that has the same address as the master or another replica. A promoted replica is kept.
    pub(crate) fn drop_duplicate_replicas(&mut self, group: usize) {
        let (master, promoted) = (self.groups[group].master, self.groups[group].failover.promoted);
        let mut kept: Vec<usize> = [master].into_iter().chain(promoted).collect();
        for index in self.groups[group].replicas.clone() {
            let address = &self.instances[index].address;
            if Some(index) != promoted && kept.iter().any(|other| self.instances[*other].address.same(address)) {
                self.groups[group].edit().replicas.retain(|other| *other != index);
                self.release_instance(index);
                self.flush();
            } else {
                kept.push(index);
            }
        }
    }

    pub(crate) fn add_sentinel(
        &mut self,
        group: usize,
        run_id: &str,
        host: &str,
        port: i64,
        now: Millis,
    ) -> Result<usize, AddError> {
        let address = self.make_address(host, port)?;
        let Err(at) = self.find_in(&self.groups[group].sentinels, run_id) else {
            return Err(AddError::Exists);
        };
        let down_after = self.groups[group].config.down_after;
        let index = self.add_instance(
            InstanceKind::Sentinel,
            group,
            run_id.to_owned(),
            address,
            down_after,
            now,
        )?;
        self.instances[index].set_run_id(run_id);
        self.groups[group].edit().sentinels.insert(at, index);
        Ok(index)
    }

    fn add_instance(
        &mut self,
        kind: InstanceKind,
        group: usize,
        name: String,
        address: Address,
        down_after: Millis,
        now: Millis,
    ) -> Result<usize, AddError> {
        if self.instances.all.len() >= self.config.max_instances {
            self.trace(|_| Trace::TooManyInstances { instance: name });
            return Err(AddError::TooMany);
        }
        let link = self.links.add(now);
        let instance = Instance::new(kind, group, name, address, link, down_after, now);
        let index = self.instances.add(instance);
        self.schedule.add(index);
        Ok(index)
    }

    /// Makes a sentinel entry share the link of the same sentinel under another master
    /// (`sentinelTryConnectionSharing`).
    pub(crate) fn share_link(&mut self, index: usize) {
        let (group, link) = (self.instances[index].group, self.instances[index].link);
        if self.links[link].users > 1 {
            return;
        }
        let run_id = &self.instances[index].run_id;
        let others = self.groups.by_name.iter().filter(|&&other| other != group);
        let twin = others.filter_map(|&other| self.find_sentinel(other, run_id)).next();
        if let Some(twin) = twin {
            let shared = self.instances[twin].link;
            self.release_link(link);
            self.instances[index].set_link(shared);
            self.links[shared].add_user();
        }
    }

    // ---- removing

    pub(crate) fn remove_master(&mut self, name: &str) {
        let Ok(at) = self.master_position(name) else { return };
        let group = self.groups.edit().by_name.remove(at);
        self.release_replicas(group);
        self.release_sentinels(group);
        self.release_instance(self.groups[group].master);
        self.groups.edit().all.remove(group);
    }

    fn release_replicas(&mut self, group: usize) {
        for index in core::mem::take(&mut self.groups[group].edit().replicas) {
            self.release_instance(index);
        }
    }

    fn release_sentinels(&mut self, group: usize) {
        for index in core::mem::take(&mut self.groups[group].edit().sentinels) {
            self.release_instance(index);
        }
    }

    /// Removes a sentinel from a group. Returns whether it was found (`removeMatchingSentinelFromMaster`).
    pub(crate) fn remove_sentinel(&mut self, group: usize, run_id: &str) -> bool {
        let Ok(at) = self.find_in(&self.groups[group].sentinels, run_id) else {
            return false;
        };
        let index = self.groups[group].edit().sentinels.remove(at);
        self.release_instance(index);
        true
    }

    fn release_instance(&mut self, index: usize) {
        let link = self.instances.remove(index).link;
        self.schedule.invalidate_order();
        self.release_link(link);
    }

    fn release_link(&mut self, link: usize) {
        if self.links[link].users == 1 {
            self.close_link(link);
        }
        self.links.release(link);
    }

    // ---- reset

    /// Resets a master's state and removes its replicas (`sentinelResetMaster`). `Keep::Settings` also removes its
    /// sentinels.
    pub(crate) fn reset_master(&mut self, group: usize, keep: Keep, now: Millis) {
        self.release_replicas(group);
        if keep == Keep::Settings {
            self.release_sentinels(group);
        }
        let index = self.groups[group].master;
        let link = self.instances[index].link;
        self.close_link(link);
        self.groups[group].ballot_mut().forget_candidate();
        self.groups[group].failover_mut().reset();
        self.instances[index].reset_master(now);
        self.links[link].reset_liveness(now);
        self.schedule.wake(index);
        if keep == Keep::Settings {
            let description = self.describe(index);
            self.event(EventKind::ResetMaster, Some(index), description);
        }
    }

    /// Switches the group to a new master address. The old master becomes a replica, and the new one leaves the replica
    /// list (`sentinelResetMasterAndChangeAddress`). Returns false if the address is invalid.
    pub(crate) fn change_master_address(&mut self, group: usize, host: &str, port: i64, now: Millis) -> bool {
        let Ok(address) = self.make_address(host, port) else {
            return false;
        };
        let master = self.groups[group].master;
        let mut others = self.groups[group].replicas.clone();
        if let Some(new) = others
            .iter()
            .copied()
            .find(|index| self.instances[*index].address.same(&address))
        {
            others.retain(|index| !self.is_same_server(*index, new));
        }
        let mut replicas: Vec<Address> = others
            .iter()
            .map(|index| self.instances[*index].address.clone())
            .collect();
        if !self.instances[master].address.same(&address) {
            replicas.push(self.instances[master].address.clone());
        }
        self.reset_master(group, Keep::Sentinels, now);
        self.instances[master].switch_master(address);
        for &peer in &self.groups[group].sentinels {
            self.instances[peer].mark_report_stale();
        }
        for replica in replicas {
            if let Ok(index) = self.add_replica(group, &replica.host, i64::from(replica.port), now) {
                let description = self.describe(index);
                self.event(EventKind::Slave, Some(index), description);
            }
        }
        self.flush();
        true
    }
}

/// The state that a reset preserves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Keep {
    /// Only the settings, for `SENTINEL RESET`.
    Settings,
    /// The settings and the other sentinels, for a change of the master's address.
    Sentinels,
}
