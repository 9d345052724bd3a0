//! Hostname resolution. Redis resolves a name synchronously whenever it compares one. Here the driver resolves it, so
//! the decision waits for the result.

use alloc::borrow::ToOwned;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::groups::AddError;
use super::hello_cache::HelloCache;
use super::instance::InstanceKind;
use crate::host::{canonical_ip, is_ip, same_host};
use crate::parts::part;
use crate::sentinel::address::Address;
use crate::sentinel::machine::{ClientId, Millis, Sentinel};
use crate::sentinel::reports::output::Output;

/// The time after which an unanswered lookup counts as failed.
const LOOKUP_TIMEOUT: Millis = 10_000;

/// The maximum number of cached hostnames that no instance uses.
const MAX_UNUSED_NAMES: usize = 1_024;

/// The maximum number of commands per client that wait for a lookup. One more ends the wait.
const MAX_WAITING_COMMANDS: usize = 256;

pub(crate) type Command = Vec<Vec<u8>>;

part! {
    /// The hostnames that have been looked up, and the commands that wait for one.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    struct Hostnames(HostnamesFields) {
        /// The last address of each name, or `None` if it has never resolved.
        ips: BTreeMap<String, Option<String>>,
        /// The start times of the lookups in flight. Each of these names is in `ips`.
        started: BTreeMap<String, Millis>,
        /// For each waiting client, the hostname that its first command needs, and its queued commands.
        waiting: BTreeMap<ClientId, (String, Vec<Command>)>,
    }
}

impl Hostnames {
    /// Ends a client's wait, and returns its queued commands.
    pub(crate) fn take_commands(&mut self, client: ClientId) -> Vec<Command> {
        self.edit().waiting.remove(&client).unwrap_or_default().1
    }
}

impl Sentinel {
    /// Returns whether `host` matches an address, using the hostnames resolved so far (`sentinelAddrEqualsHostname`).
    pub(crate) fn same_host(&self, address: &Address, host: &str) -> bool {
        address.is_host(host) || self.ip_of(host).is_some_and(|ip| same_host(&address.ip, ip))
    }

    pub(crate) fn ip_of(&self, name: &str) -> Option<&str> {
        self.hostnames.ips.get(name)?.as_deref()
    }

    /// Returns whether `host` is a hostname and resolution is enabled.
    pub(crate) fn is_name(&self, host: &str) -> bool {
        self.config.resolve_hostnames && !host.is_empty() && !is_ip(host)
    }

    /// Returns whether a decision about a host must wait for a lookup. Starts one even for a known hostname, since its
    /// address may have changed.
    pub(crate) fn awaits_lookup(&mut self, host: &str) -> bool {
        if !self.is_name(host) {
            return false;
        }
        if self.hostnames.started.contains_key(host) {
            return self.ip_of(host).is_none();
        }
        let is_new = !self.hostnames.ips.contains_key(host);
        self.look_up(host);
        is_new
    }

    /// Builds an address from a host and a port. A hostname in it may still be unresolved.
    pub(crate) fn make_address(&mut self, host: &str, port: i64) -> Result<Address, AddError> {
        let port = u16::try_from(port).map_err(|_| AddError::BadPort)?;
        let mut address = Address::new(host, port);
        if is_ip(host) {
            return Ok(address);
        }
        if !self.is_name(host) {
            return Err(AddError::BadHost);
        }
        match self.hostnames.ips.get(host) {
            Some(known) => address.ip = known.clone().unwrap_or_default(),
            None => self.look_up(host),
        }
        Ok(address)
    }

    pub(crate) fn look_up(&mut self, host: &str) {
        let (HostnamesFields { ips, started, .. }, instances) = (self.hostnames.edit(), &self.instances.all);
        if ips.len() > instances.len() + started.len() + MAX_UNUSED_NAMES {
            let used: BTreeSet<&String> = instances.iter().map(|(_, instance)| &instance.address.host).collect();
            ips.retain(|name, _| used.contains(name) || started.contains_key(name));
        }
        ips.entry(host.to_owned()).or_default();
        started.entry(host.to_owned()).or_insert(self.tilt.previous_tick);
        self.push(Output::Resolve { host: host.to_owned() });
    }

    pub(crate) fn expire_lookups(&mut self, now: Millis) {
        let started = self.hostnames.started.iter();
        let late = started.filter(|(_, since)| now.saturating_sub(**since) > LOOKUP_TIMEOUT);
        for host in late.map(|(host, _)| host.clone()).collect::<Vec<_>>() {
            self.name_resolved(&host, None, now);
        }
    }

    pub(crate) fn name_resolved(&mut self, host: &str, ip: Option<&str>, now: Millis) {
        let hostnames = self.hostnames.edit();
        let Some(known) = hostnames.ips.get_mut(host) else {
            return;
        };
        hostnames.started.remove(host);
        let ip = ip.and_then(canonical_ip);
        let is_new = ip.is_some() && *known != ip;
        if is_new {
            known.clone_from(&ip);
            self.hello_cache = HelloCache::default();
        }
        let named = self
            .instances
            .all
            .iter()
            .filter(|(_, instance)| instance.address.host == host);
        for index in Vec::from_iter(named.map(|(index, _)| index)) {
            // Resolving one instance can remove another as its duplicate.
            if self.instances.all.contains(index) {
                self.instance_resolved(index, ip.as_deref(), now);
            }
        }
        for at in 0..if is_new { self.groups.by_name.len() } else { 0 } {
            self.add_listed_replicas(self.groups.by_name[at], host, now);
        }
        let waiting = self.hostnames.waiting.iter().filter(|(_, (name, _))| name == host);
        for client in waiting.map(|(client, _)| *client).collect::<Vec<_>>() {
            self.resume_commands(client, now);
        }
    }

    fn instance_resolved(&mut self, index: usize, ip: Option<&str>, now: Millis) {
        let instance = &mut self.instances[index];
        let (link, is_first) = (instance.link, instance.address.ip.is_empty());
        let connects = self.links[link].set_resolving(false);
        self.schedule.wake(index);
        if let Some(ip) = ip.filter(|ip| (connects || is_first) && instance.address.ip != *ip) {
            instance.set_ip(ip);
            let (group, kind) = (instance.group, instance.kind);
            if kind == InstanceKind::Replica {
                self.rename_replica(index);
            }
            // Only on the first lookup: later, two servers may have swapped addresses, with one hostname not yet
            // resolved again.
            if is_first && kind != InstanceKind::Sentinel {
                self.drop_duplicate_replicas(group);
            }
        }
        // After a failed lookup, the earlier address may still be right.
        if connects && self.instances.all.contains(index) && !self.instances[index].address.ip.is_empty() {
            self.connect(index, now);
        }
    }

    // ---- deferred commands

    /// Defers a command until a hostname has been resolved.
    pub(crate) fn defer_command(&mut self, client: ClientId, host: String, argv: &[&[u8]]) {
        if !self.hostnames.started.contains_key(&host) {
            self.look_up(&host);
        }
        self.hostnames
            .edit()
            .waiting
            .insert(client, (host, Vec::from([owned(argv)])));
    }

    /// Queues a command after the client's deferred one, to keep replies in order. Returns false if none is deferred.
    pub(crate) fn queue_behind_deferred(&mut self, client: ClientId, argv: &[&[u8]], now: Millis) -> bool {
        let Some((_, commands)) = self.hostnames.edit().waiting.get_mut(&client) else {
            return false;
        };
        commands.push(owned(argv));
        if commands.len() > MAX_WAITING_COMMANDS {
            self.resume_commands(client, now);
        }
        true
    }

    fn resume_commands(&mut self, client: ClientId, now: Millis) {
        let commands = self.hostnames.take_commands(client);
        for (position, command) in commands.iter().enumerate() {
            let argv: Vec<&[u8]> = command.iter().map(Vec::as_slice).collect();
            if self.connections.open.contains_key(&client) && !self.queue_behind_deferred(client, &argv, now) {
                self.client_command(client, &argv, position > 0, now);
            }
        }
    }
}

fn owned(argv: &[&[u8]]) -> Command {
    argv.iter().map(|argument| argument.to_vec()).collect()
}
