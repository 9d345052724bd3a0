//! Adding, finding and removing groups and instances.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::instance::{FailoverState, Flags, Group, Instance, InstanceKind, PeerState, ReplicaState, Role};
use super::links::Link;
use crate::sentinel::address::{Address, write_host_port};
use crate::sentinel::configuration::settings::MasterConfig;
use crate::sentinel::machine::{Millis, NEVER, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::Trace;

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
        self.master_position(name).ok().map(|at| self.masters[at])
    }

    fn master_position(&self, name: &str) -> Result<usize, usize> {
        self.masters
            .binary_search_by(|&group| self.groups[group].config.name.as_str().cmp(name))
    }

    /// Returns the first group whose master is at that address (`getSentinelRedisInstanceByAddrAndRunID`).
    pub(crate) fn find_master_at(&self, host: &str, port: u16) -> Option<usize> {
        self.masters.iter().copied().find(|&group| {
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
        match state.promoted {
            Some(promoted)
                if master.is(Flags::FAILOVER_IN_PROGRESS) && state.failover_state >= FailoverState::ReconfSlaves =>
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
        let group = match self.free_groups.pop() {
            Some(group) => group,
            None => self.groups.len(),
        };
        let added = self.add_instance(
            InstanceKind::Master,
            group,
            config.name.clone(),
            address,
            config.down_after,
            now,
        );
        let master = match added {
            Ok(master) => master,
            Err(error) => {
                if group < self.groups.len() {
                    self.free_groups.push(group);
                }
                return Err(error);
            }
        };
        let state = Group::new(config, master);
        if group < self.groups.len() {
            self.groups[group] = state;
        } else {
            self.groups.push(state);
        }
        self.masters.insert(at, group);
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
        self.groups[group].replicas.insert(at, index);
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
        self.instances[index].name = self.replica_name(&self.instances[index].address);
        let replicas = &mut self.groups[self.instances[index].group].replicas;
        replicas.sort_by_key(|index| &self.instances[*index].name);
        self.order_stale = true;
    }

    /// Removes each replica that has the same address as the master or another replica. A promoted replica is kept.
    pub(crate) fn drop_duplicate_replicas(&mut self, group: usize) {
        let (master, promoted) = (self.groups[group].master, self.groups[group].promoted);
        let mut kept: Vec<usize> = [master].into_iter().chain(promoted).collect();
        for index in self.groups[group].replicas.clone() {
            let address = &self.instances[index].address;
            if Some(index) != promoted && kept.iter().any(|other| self.instances[*other].address.same(address)) {
                self.groups[group].replicas.retain(|other| *other != index);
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
        self.instances[index].run_id = run_id.to_owned();
        self.groups[group].sentinels.insert(at, index);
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
        if self.instances.len() - self.free_instances.len() >= self.config.max_instances {
            self.trace(|_| Trace::TooManyInstances { instance: name });
            return Err(AddError::TooMany);
        }
        let link = Link::new(now);
        let link = match self.free_links.pop() {
            Some(slot) => {
                self.links[slot] = link;
                slot
            }
            None => {
                self.links.push(link);
                self.links.len() - 1
            }
        };
        let serial = self.next_serial;
        self.next_serial += 1;
        let instance = Instance {
            serial,
            live: true,
            kind,
            group,
            name,
            run_id: String::new(),
            address,
            link,
            flags: Flags::default(),
            down_after,
            last_pub: now,
            s_down_since: NEVER,
            o_down_since: NEVER,
            reboot_since: NEVER,
            info_refresh: NEVER,
            info: None,
            role_reported: match kind {
                InstanceKind::Master => Role::Master,
                InstanceKind::Replica => Role::Replica,
                InstanceKind::Sentinel => Role::Unknown,
            },
            role_reported_time: now,
            replica: ReplicaState {
                priority: 100,
                offset: 0,
                announced: true,
                link_down_time: 0,
                link_up: false,
                master_host: None,
                master_port: 0,
                conf_change_time: now,
                reconf_sent_time: NEVER,
            },
            peer: PeerState {
                last_hello: now,
                last_down_reply: now,
                leader: None,
                leader_epoch: 0,
            },
        };
        self.order_stale = true;
        Ok(match self.free_instances.pop() {
            Some(slot) => {
                self.instances[slot] = instance;
                self.due[slot] = NEVER;
                slot
            }
            None => {
                self.instances.push(instance);
                self.due.push(NEVER);
                self.instances.len() - 1
            }
        })
    }

    /// Makes a sentinel entry share the link of the same sentinel under another master
    /// (`sentinelTryConnectionSharing`).
    pub(crate) fn share_link(&mut self, index: usize) {
        let (group, link) = (self.instances[index].group, self.instances[index].link);
        if self.links[link].users > 1 {
            return;
        }
        let run_id = &self.instances[index].run_id;
        let others = self.masters.iter().filter(|&&other| other != group);
        let twin = others.filter_map(|&other| self.find_sentinel(other, run_id)).next();
        if let Some(twin) = twin {
            let shared = self.instances[twin].link;
            self.release_link(link);
            self.instances[index].link = shared;
            self.links[shared].users += 1;
        }
    }

    // ---- removing

    pub(crate) fn remove_master(&mut self, name: &str) {
        let Ok(at) = self.master_position(name) else { return };
        let group = self.masters.remove(at);
        self.release_replicas(group);
        self.release_sentinels(group);
        self.release_instance(self.groups[group].master);
        self.free_groups.push(group);
    }

    pub(crate) fn release_replicas(&mut self, group: usize) {
        self.groups[group].promoted = None;
        for index in core::mem::take(&mut self.groups[group].replicas) {
            self.release_instance(index);
        }
    }

    pub(crate) fn release_sentinels(&mut self, group: usize) {
        for index in core::mem::take(&mut self.groups[group].sentinels) {
            self.release_instance(index);
        }
    }

    /// Removes a sentinel from a group. Returns whether it was found (`removeMatchingSentinelFromMaster`).
    pub(crate) fn remove_sentinel(&mut self, group: usize, run_id: &str) -> bool {
        let Ok(at) = self.find_in(&self.groups[group].sentinels, run_id) else {
            return false;
        };
        let index = self.groups[group].sentinels.remove(at);
        self.release_instance(index);
        true
    }

    fn release_instance(&mut self, index: usize) {
        let instance = &mut self.instances[index];
        instance.live = false;
        self.order_stale = true;
        // Replies still in flight for this instance then fail the serial number check.
        instance.serial = 0;
        instance.info = None;
        let link = instance.link;
        self.free_instances.push(index);
        self.release_link(link);
    }

    fn release_link(&mut self, link: usize) {
        self.links[link].users = self.links[link].users.saturating_sub(1);
        if self.links[link].users == 0 {
            self.close_link(link);
            self.links[link].resolving = false;
            self.free_links.push(link);
        }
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
        let state = &mut self.groups[group];
        // Keep `leader_epoch`, to prevent a second vote in that epoch.
        state.leader = None;
        state.failover_state = FailoverState::None;
        state.failover_state_change = NEVER;
        state.failover_start = NEVER;
        state.promoted = None;
        let master = &mut self.instances[index];
        master.flags = Flags::default();
        master.run_id.clear();
        master.replica.master_host = None;
        master.role_reported = Role::Master;
        master.role_reported_time = now;
        self.due[index] = NEVER;
        let link = &mut self.links[link];
        link.act_ping = Some(now);
        link.last_ping = NEVER;
        link.last_avail = now;
        link.last_pong = now;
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
        let instance = &mut self.instances[master];
        instance.address = address;
        instance.s_down_since = NEVER;
        instance.o_down_since = NEVER;
        for &peer in &self.groups[group].sentinels {
            if self.instances[peer].is(Flags::MASTER_DOWN) {
                self.instances[peer].flags |= Flags::STALE_REPORT;
            }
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
