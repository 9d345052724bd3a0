//! `SENTINEL FAILOVER name COORDINATED` of Valkey 9: the master itself hands over, by `FAILOVER`, so that no write is lost.
//!
//! The commands and their order are those that a sentinel of Valkey 9.1 was recorded to send.

use alloc::string::{String, ToString};

use super::info::Info;
use super::instance::{FailoverState, Flags};
use super::server::{Millis, Sentinel};

impl Sentinel {
    /// Whether an instance's last INFO showed that it has the command `FAILOVER`, as servers do since Redis 6.2.
    pub(super) fn can_hand_over(&self, index: usize) -> bool {
        let info = self.instances[index].info.as_ref();
        info.is_some_and(|text| Info::parse(&String::from_utf8_lossy(text)).failover_state.is_some())
    }

    pub(super) fn note_failover_state(&mut self, index: usize, info: &Info<'_>) {
        let flags = &mut self.instances[index].flags;
        match info.failover_state {
            None | Some("no-failover") => flags.clear(Flags::HANDS_OVER),
            Some(_) => *flags |= Flags::HANDS_OVER,
        }
    }

    /// Whether an instance is known to hold back what is written to it.
    pub(super) fn is_paused(&self, index: usize) -> bool {
        let instance = &self.instances[index];
        let waits = self.groups[instance.group].failover_state == FailoverState::WaitPromotion;
        (waits && instance.is(Flags::COORDINATED_FAILOVER)) || instance.is(Flags::HANDS_OVER)
    }

    pub(super) fn is_coordinated(&self, group: usize) -> bool {
        self.instances[self.groups[group].master].is(Flags::COORDINATED_FAILOVER)
    }

    /// Tells the master to hand over to a replica, within what is left of the failover's time (`sentinelFailoverTo`). Its clients stay paused beyond
    /// that, until sentinels name the new master.
    pub(super) fn send_failover(&mut self, group: usize, replica: usize, left: Millis) {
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

    /// The roles have changed: the instance writes that down, and its clients have to ask again who is the master (`sentinelKillClients`).
    pub(super) fn release_clients(&mut self, index: usize) {
        self.send_transaction(index, &[&AFTER_ROLE_CHANGE[..], &[&["CLIENT", "UNPAUSE"]]].concat());
    }
}

/// What makes a new role last, and known to clients.
pub(super) const AFTER_ROLE_CHANGE: [&[&str]; 3] = [
    &["CONFIG", "REWRITE"],
    &["CLIENT", "KILL", "TYPE", "normal"],
    &["CLIENT", "KILL", "TYPE", "pubsub"],
];
