//! Hello messages, through which sentinels discover each other and agree on the current master.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::groups::AddError;
use super::info::{leading_int, leading_u64};
use super::instance::Flags;
use super::links::{LinkKind, PendingKind};
use crate::resp::push_u64;
use crate::sentinel::address::Address;
use crate::sentinel::configuration::settings::Profile;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::reports::events::EventKind;
use crate::sentinel::reports::trace::{HelloRefusal, Trace};

/// The Pub/Sub channel for hello messages.
pub(crate) const HELLO_CHANNEL: &str = "__sentinel__:hello";

/// A sentinel's announcement of itself and one master: eight comma-separated fields.
struct Hello<'a> {
    host: &'a str,
    port: i64,
    run_id: &'a str,
    current_epoch: u64,
    master: &'a str,
    master_host: &'a str,
    master_port: i64,
    config_epoch: u64,
}

impl<'a> Hello<'a> {
    fn parse(payload: &'a str) -> Option<Self> {
        let mut parts = payload.split(',');
        let mut next = || parts.next();
        let hello = Self {
            host: next()?,
            port: leading_int(next()?),
            run_id: next()?,
            current_epoch: leading_u64(next()?),
            master: next()?,
            master_host: next()?,
            master_port: leading_int(next()?),
            config_epoch: leading_u64(next()?),
        };
        next().is_none().then_some(hello)
    }
}

fn text(payload: &mut Vec<u8>, part: &str) {
    payload.extend_from_slice(part.as_bytes());
    payload.push(b',');
}

fn number(payload: &mut Vec<u8>, part: u64) {
    push_u64(payload, part);
    payload.push(b',');
}

impl Sentinel {
    /// Publishes a hello about this sentinel and the instance's master (`sentinelSendHello`).
    pub(crate) fn send_hello(&mut self, index: usize) {
        let instance = &self.instances[index];
        let state = &self.groups[instance.group];
        let address = self.current_address(instance.group);
        let own_port = self.config.announce_port.filter(|port| *port != 0);
        let (host, own_port) = (self.own_host(), own_port.unwrap_or(self.config.port));
        let mut payload = Vec::with_capacity(128);
        text(&mut payload, host);
        number(&mut payload, own_port.into());
        text(&mut payload, &self.config.id);
        number(&mut payload, self.epoch.current);
        text(&mut payload, &state.config.name);
        text(&mut payload, self.announced(address));
        number(&mut payload, address.port.into());
        number(&mut payload, state.config_epoch);
        // Remove the trailing comma.
        payload.pop();
        let argv = Vec::from([self.renamed(index, "PUBLISH"), HELLO_CHANNEL.into(), payload.into()]);
        self.send(index, PendingKind::Hello, argv);
    }

    /// Makes the next tick send a hello to every instance of the group (`sentinelForceHelloUpdateForMaster`).
    pub(crate) fn force_hello(&mut self, group: usize) {
        let period = self.config.timing.publish + 1;
        let state = &self.groups[group];
        let all = [state.master].into_iter().chain(state.sentinels.iter().copied());
        let all: Vec<usize> = all.chain(state.replicas.iter().copied()).collect();
        for index in all {
            let instance = &mut self.instances[index];
            instance.set_last_published(instance.last_pub.saturating_sub(period));
            self.schedule.wake(index);
        }
    }

    /// Handles a hello that another sentinel published directly to this one.
    pub(crate) fn hello(&mut self, payload: &[u8], now: Millis) {
        if !self.check_hello_cache(payload, now) {
            self.read_hello(payload, now);
        }
    }

    /// Parses and applies a hello (`sentinelProcessHelloMessage`).
    pub(crate) fn read_hello(&mut self, payload: &[u8], now: Millis) {
        let text = String::from_utf8_lossy(payload);
        let Some(hello) = Hello::parse(&text) else {
            return self.refuse_hello(&text, HelloRefusal::Malformed);
        };
        let Some(group) = self.find_master(hello.master) else {
            return self.refuse_hello(&text, HelloRefusal::UnknownMaster);
        };
        if hello.run_id == self.config.id {
            return self.refuse_hello(&text, HelloRefusal::Own);
        }
        if self.hello_awaits_lookup(group, &hello) {
            // The sender will repeat it.
            return;
        }
        let master = self.groups[group].master;
        let sender = self.find_or_add_sender(group, &hello, now);
        // Adopt the epoch even if the sender cannot be added: epochs only increase.
        if hello.current_epoch > self.epoch.current {
            self.adopt_epoch(master, hello.current_epoch);
        }
        let Ok(sender) = sender else {
            return self.refuse_hello(&text, HelloRefusal::BadAddress);
        };
        self.instances[sender].record_hello(now);
        let known = self.groups[group].config_epoch;
        // Equal epochs never overwrite each other.
        if hello.config_epoch <= known {
            if hello.config_epoch < known {
                self.trace(|sentinel| Trace::HelloNotNewer {
                    master: sentinel.groups[group].config.name.clone(),
                    epoch: hello.config_epoch,
                    known,
                });
            }
            return self.cache_hello(payload, Some(sender));
        }
        if self.config.profile == Profile::Strict && self.make_address(hello.master_host, hello.master_port).is_err() {
            // Adopting the epoch without the address would create a configuration that no leader chose.
            return self.refuse_hello(&text, HelloRefusal::BadAddress);
        }
        self.adopt_config(group, sender, &hello, now);
    }

    /// Returns whether a hello has an unresolved hostname that may resolve to a known address.
    fn hello_awaits_lookup(&mut self, group: usize, hello: &Hello<'_>) -> bool {
        let sender = self.find_sentinel(group, hello.run_id);
        let has_moved = sender.is_some_and(|sender| !self.same_host(&self.instances[sender].address, hello.host));
        let is_newer = hello.config_epoch > self.groups[group].config_epoch;
        (has_moved && self.awaits_lookup(hello.host)) | (is_newer && self.awaits_lookup(hello.master_host))
    }

    /// Adopts the newer configuration that a hello announces.
    fn adopt_config(&mut self, group: usize, sender: usize, hello: &Hello<'_>, now: Millis) {
        let master = self.groups[group].master;
        self.groups[group].set_config_epoch(hello.config_epoch);
        let is_announced = |address: &Address| {
            hello.master_port == i64::from(address.port) && self.same_host(address, hello.master_host)
        };
        let mut old = &self.instances[master].address;
        if is_announced(old) {
            // Redis stops here even if it has promoted another replica since, which then gets this epoch too.
            if self.config.profile == Profile::Compat || !self.is_failover_outdated(group) {
                return;
            }
            old = self.current_address(group);
        }
        let (old, moved) = (old.clone(), !is_announced(old));
        let description = self.describe(sender);
        self.event(EventKind::ConfigUpdateFrom, Some(sender), description);
        if moved {
            let port = u16::try_from(hello.master_port).unwrap_or(0);
            self.emit_switch_master(group, &old, hello.master_host, port);
        }
        if self.change_master_address(group, hello.master_host, hello.master_port, now) && moved {
            let new = self.instances[master].address.clone();
            self.client_reconfig(group, "observer", &old, &new);
        }
    }

    /// Returns whether this sentinel is running a failover that is older than the known configuration.
    fn is_failover_outdated(&self, group: usize) -> bool {
        let state = &self.groups[group];
        self.instances[state.master].is(Flags::FAILOVER_IN_PROGRESS) && state.failover.epoch < state.config_epoch
    }

    fn refuse_hello(&mut self, payload: &str, reason: HelloRefusal) {
        self.trace(|_| Trace::HelloIgnored {
            payload: payload.to_owned(),
            reason,
        });
    }

    /// Returns the entry of a hello's sender. Adds it if it is unknown, and replaces it if its address has changed.
    fn find_or_add_sender(&mut self, group: usize, hello: &Hello<'_>, now: Millis) -> Result<usize, AddError> {
        if let Some(index) = self.find_sentinel(group, hello.run_id) {
            let address = &self.instances[index].address;
            if hello.port == i64::from(address.port) && self.same_host(address, hello.host) {
                return Ok(index);
            }
        }
        let master = self.groups[group].master;
        let moved = self.remove_sentinel(group, hello.run_id);
        if moved {
            let message = format!(
                "{} ip {} port {} for {}",
                self.describe(master),
                hello.host,
                hello.port,
                hello.run_id
            );
            self.event(EventKind::SentinelAddressSwitch, Some(master), message);
        } else {
            self.drop_sentinel_at(group, hello.host, hello.port);
        }
        let index = self.add_sentinel(group, hello.run_id, hello.host, hello.port, now)?;
        if !moved {
            let description = self.describe(index);
            self.event(EventKind::Sentinel, Some(index), description);
        }
        self.share_link(index);
        if moved {
            self.update_sentinel_address(index);
        }
        self.flush();
        Ok(index)
    }

    /// Removes the sentinel at this address from all groups, because another sentinel has claimed the address.
    fn drop_sentinel_at(&mut self, group: usize, host: &str, port: i64) {
        let at_that_address = self.groups[group].sentinels.iter().copied().find(|&index| {
            let address = &self.instances[index].address;
            i64::from(address.port) == port && self.same_host(address, host)
        });
        let Some(other) = at_that_address else { return };
        let description = self.describe(other);
        self.event(EventKind::SentinelInvalidAddr, Some(other), description);
        let run_id = self.instances[other].run_id.clone();
        for at in 0..self.groups.by_name.len() {
            self.remove_sentinel(self.groups.by_name[at], &run_id);
        }
    }

    /// Applies a sentinel's new address to its entries in all groups (`sentinelUpdateSentinelAddressInAllMasters`).
    fn update_sentinel_address(&mut self, index: usize) {
        let (run_id, address) = (
            self.instances[index].run_id.clone(),
            self.instances[index].address.clone(),
        );
        let mut others = 0;
        for at in 0..self.groups.by_name.len() {
            let Some(twin) = self.find_sentinel(self.groups.by_name[at], &run_id) else {
                continue;
            };
            let link = self.instances[twin].link;
            self.close_connection(link, LinkKind::Command);
            self.close_connection(link, LinkKind::PubSub);
            if twin != index {
                self.instances[twin].set_address(address.clone());
                others += 1;
            }
        }
        if others > 0 {
            let message = format!("{} {others} additional matching instances", self.describe(index));
            self.event(EventKind::SentinelAddressUpdate, Some(index), message);
        }
    }
}
