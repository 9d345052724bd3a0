//! Valkey 9's `SENTINEL FAILOVER name COORDINATED`: the master hands over with `FAILOVER`, so no write is lost.
//!
//! The commands and their order follow a recording of a Valkey 9.1 sentinel.

use alloc::string::ToString;

use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::info::Info;
use crate::sentinel::monitoring::instance::Flags;

impl Sentinel {
    /// Returns whether an instance's last INFO showed support for `FAILOVER`, which Redis has since 6.2.
    pub(crate) fn supports_handover(&self, index: usize) -> bool {
        Info::parse(&self.instances[index].info_text()).failover_state.is_some()
    }

    pub(crate) fn note_failover_state(&mut self, index: usize, info: &Info<'_>) {
        let instance = &mut self.instances[index];
        match info.failover_state {
            None | Some("no-failover") => instance.clear(Flags::IN_HANDOVER),
            Some(_) => instance.set(Flags::IN_HANDOVER),
        }
    }

    /// Returns whether an instance is known to have paused writes.
    pub(crate) fn is_paused(&self, index: usize) -> bool {
        let instance = &self.instances[index];
        let waits = self.groups[instance.group].failover.state == FailoverState::WaitPromotion;
        (waits && instance.is(Flags::COORDINATED_FAILOVER)) || instance.is(Flags::IN_HANDOVER)
    }

    pub(crate) fn is_coordinated(&self, group: usize) -> bool {
        self.instances[self.groups[group].master].is(Flags::COORDINATED_FAILOVER)
    }

    /// Sends `FAILOVER TO` to the master, with the remaining failover time as its timeout (`sentinelFailoverTo`). Its
    /// clients stay paused after the handover, until the sentinels report the new master.
    pub(crate) fn send_failover(&mut self, group: usize, replica: usize, left: Millis) {
        let address = &self.instances[replica].address;
        let (host, port) = (self.announced(address).to_string(), address.port.to_string());
        let left = left.max(1).to_string();
        self.send_transaction(
            self.groups[group].master,
            &[
                &["CLIENT", "PAUSE", &left, "WRITE"],
                &["FAILOVER", "TO", &host, &port, "TIMEOUT", &left],
            ],
        );
    }

    /// After a role change, makes the instance rewrite its configuration, and disconnect and unpause its clients so
    /// that they look up the master again (`sentinelKillClients`).
    pub(crate) fn release_clients(&mut self, index: usize) {
        self.send_transaction(index, &[&AFTER_ROLE_CHANGE[..], &[&["CLIENT", "UNPAUSE"]]].concat());
    }
}

/// The commands that persist a new role and make clients reconnect.
pub(crate) const AFTER_ROLE_CHANGE: [&[&str]; 3] = [
    &["CONFIG", "REWRITE"],
    &["CLIENT", "KILL", "TYPE", "normal"],
    &["CLIENT", "KILL", "TYPE", "pubsub"],
];
