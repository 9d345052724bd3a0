//! The monitored state: groups and their instances.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::{BitOr, BitOrAssign};

use crate::sentinel::address::Address;
use crate::sentinel::configuration::settings::MasterConfig;
use crate::sentinel::machine::{Millis, NEVER};

/// The kind of a monitored instance, according to the sentinel's configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum InstanceKind {
    /// A monitored master.
    Master,
    /// A replica of a monitored master.
    Replica,
    /// Another sentinel that monitors the same master.
    Sentinel,
}

impl InstanceKind {
    /// Returns the name used in events: `master`, `slave` or `sentinel`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Master => "master",
            Self::Replica => "slave",
            Self::Sentinel => "sentinel",
        }
    }
}

/// The role that an instance reports in INFO.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Role {
    /// The instance reports `role:master`.
    Master,
    /// The instance reports `role:slave`.
    Replica,
    /// The instance has reported no known role.
    Unknown,
}

/// The status flags of an instance, such as `s_down` and `promoted`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Flags(u16);

impl Flags {
    /// Subjectively down: this sentinel considers the instance down.
    pub const S_DOWN: Self = Self(1);
    /// Objectively down: a quorum of sentinels considers the instance down. Set only on masters.
    pub const O_DOWN: Self = Self(1 << 1);
    /// Set on another sentinel that reports the master as down.
    pub const MASTER_DOWN: Self = Self(1 << 2);
    /// Set on a master while this sentinel runs a failover of it.
    pub const FAILOVER_IN_PROGRESS: Self = Self(1 << 3);
    /// Set on the replica selected for promotion.
    pub const PROMOTED: Self = Self(1 << 4);
    /// Set on a replica that was sent `SLAVEOF` with the new master's address.
    pub const RECONF_SENT: Self = Self(1 << 5);
    /// Set on a replica that has switched to the new master and is still synchronizing.
    pub const RECONF_INPROG: Self = Self(1 << 6);
    /// Set on a replica whose reconfiguration is complete or has timed out.
    pub const RECONF_DONE: Self = Self(1 << 7);
    /// Set on a master whose failover was forced with `SENTINEL FAILOVER`.
    pub const FORCE_FAILOVER: Self = Self(1 << 8);
    /// Set on an instance that was sent `SCRIPT KILL` because it is busy with a script.
    pub const SCRIPT_KILL_SENT: Self = Self(1 << 9);
    /// Set on a master that has restarted and cannot serve yet.
    pub const MASTER_REBOOT: Self = Self(1 << 10);
    /// Set on a master during `SENTINEL FAILOVER name COORDINATED`, in which the master itself hands over its role.
    pub const COORDINATED_FAILOVER: Self = Self(1 << 11);
    /// Set on an instance whose INFO shows a `FAILOVER` command in progress.
    pub(crate) const IN_HANDOVER: Self = Self(1 << 12);
    /// Set on another sentinel whose [`MASTER_DOWN`](Self::MASTER_DOWN) refers to the previous master.
    pub(crate) const STALE_REPORT: Self = Self(1 << 13);

    /// The Redis flags with their names in `SENTINEL MASTER`, in the order of that reply. The reply lists the instance
    /// kind and `disconnected` between the second and the third.
    pub const NAMES: [(Self, &'static str); 11] = [
        (Self::S_DOWN, "s_down"),
        (Self::O_DOWN, "o_down"),
        (Self::MASTER_DOWN, "master_down"),
        (Self::FAILOVER_IN_PROGRESS, "failover_in_progress"),
        (Self::PROMOTED, "promoted"),
        (Self::RECONF_SENT, "reconf_sent"),
        (Self::RECONF_INPROG, "reconf_inprog"),
        (Self::RECONF_DONE, "reconf_done"),
        (Self::FORCE_FAILOVER, "force_failover"),
        (Self::SCRIPT_KILL_SENT, "script_kill_sent"),
        (Self::MASTER_REBOOT, "master_reboot"),
    ];

    /// Returns [`NAMES`](Self::NAMES) with Valkey's `coordinated_failover` inserted at its position in Valkey.
    pub(crate) fn names() -> impl Iterator<Item = &'static (Self, &'static str)> {
        let (before, after) = Self::NAMES.split_at(9);
        before
            .iter()
            .chain(&[(Self::COORDINATED_FAILOVER, "coordinated_failover")])
            .chain(after)
    }

    /// Returns whether any of `flags` is set.
    pub fn any(self, flags: Self) -> bool {
        self.0 & flags.0 != 0
    }

    pub(crate) fn clear(&mut self, flags: Self) {
        self.0 &= !flags.0;
    }
}

impl BitOr for Flags {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Flags {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

/// The stage of a failover that this sentinel runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum FailoverState {
    /// No failover is in progress.
    #[default]
    None,
    /// Waiting for this sentinel to be elected leader.
    WaitStart,
    /// Selecting the replica to promote.
    SelectSlave,
    /// About to send `SLAVEOF NO ONE` to the selected replica.
    SendSlaveofNoone,
    /// Waiting for the selected replica to report the master role.
    WaitPromotion,
    /// Reconfiguring the other replicas to replicate from the new master.
    ReconfSlaves,
    /// Replacing the old master with the new one in the sentinel's configuration.
    UpdateConfig,
}

impl FailoverState {
    /// Returns the name of the state as shown by `SENTINEL MASTER`.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::WaitStart => "wait_start",
            Self::SelectSlave => "select_slave",
            Self::SendSlaveofNoone => "send_slaveof_noone",
            Self::WaitPromotion => "wait_promotion",
            Self::ReconfSlaves => "reconf_slaves",
            Self::UpdateConfig => "update_config",
        }
    }
}

/// A master with its replicas, its other sentinels and its failover state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Group {
    /// The settings. The current address is in the master instance, not here.
    pub(crate) config: MasterConfig,
    pub(crate) master: usize,
    /// Instance indexes, sorted by name.
    pub(crate) replicas: Vec<usize>,
    /// Instance indexes, sorted by run ID.
    pub(crate) sentinels: Vec<usize>,
    pub(crate) config_epoch: u64,
    /// The run ID that this sentinel voted for. Unlike `leader_epoch`, it is not persisted and a reset clears it.
    pub(crate) leader: Option<String>,
    pub(crate) leader_epoch: u64,
    pub(crate) failover_state: FailoverState,
    pub(crate) failover_epoch: u64,
    pub(crate) failover_state_change: Millis,
    pub(crate) failover_start: Millis,
    /// The `failover_start` for which `Trace::FailoverHeldBack` was already emitted.
    #[cfg_attr(feature = "serde", serde(rename = "failover_delay_told"))]
    pub(crate) failover_delay_logged: Millis,
    pub(crate) promoted: Option<usize>,
    /// Whether another sentinel's down report or vote is stored and has yet to expire.
    #[cfg_attr(feature = "serde", serde(rename = "answered"))]
    pub(crate) has_peer_replies: bool,
}

impl Group {
    pub(crate) fn new(config: MasterConfig, master: usize) -> Self {
        Self {
            config,
            master,
            replicas: Vec::new(),
            sentinels: Vec::new(),
            config_epoch: 0,
            leader: None,
            leader_epoch: 0,
            failover_state: FailoverState::None,
            failover_epoch: 0,
            failover_state_change: NEVER,
            failover_start: NEVER,
            failover_delay_logged: NEVER,
            promoted: None,
            has_peer_replies: false,
        }
    }
}

/// A monitored process. It has a separate entry under each master that it belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Instance {
    /// A unique number. Unlike the instance's index, it is never reused.
    pub(crate) serial: u64,
    /// False if this slot is free.
    pub(crate) live: bool,
    pub(crate) kind: InstanceKind,
    pub(crate) group: usize,
    pub(crate) name: String,
    /// Empty until known.
    pub(crate) run_id: String,
    pub(crate) address: Address,
    pub(crate) link: usize,
    pub(crate) flags: Flags,
    pub(crate) down_after: Millis,
    pub(crate) last_pub: Millis,
    pub(crate) s_down_since: Millis,
    pub(crate) o_down_since: Millis,
    pub(crate) reboot_since: Millis,
    pub(crate) info_refresh: Millis,
    pub(crate) info: Option<alloc::sync::Arc<[u8]>>,
    pub(crate) role_reported: Role,
    pub(crate) role_reported_time: Millis,
    pub(crate) replica: ReplicaState,
    pub(crate) peer: PeerState,
}

impl Instance {
    /// Returns whether this peer reports the current master as down. Redis also counts reports about the previous
    /// master.
    pub(crate) fn reports_master_down(&self) -> bool {
        self.is(Flags::MASTER_DOWN) && !self.is(Flags::STALE_REPORT)
    }

    pub(crate) fn is(&self, flags: Flags) -> bool {
        self.flags.any(flags)
    }

    /// Returns whether there was no down event in the last `period` (`sentinelRedisInstanceNoDownFor`).
    pub(crate) fn no_down_for(&self, period: Millis, now: Millis) -> bool {
        let recent = self.s_down_since.max(self.o_down_since);
        recent == NEVER || now.saturating_sub(recent) > period
    }
}

/// A replica's state, mostly as reported in its INFO.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct ReplicaState {
    pub(crate) priority: u32,
    pub(crate) offset: u64,
    pub(crate) announced: bool,
    pub(crate) link_down_time: Millis,
    pub(crate) link_up: bool,
    pub(crate) master_host: Option<String>,
    pub(crate) master_port: u16,
    pub(crate) conf_change_time: Millis,
    pub(crate) reconf_sent_time: Millis,
}

/// The latest reports from another sentinel.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct PeerState {
    pub(crate) last_hello: Millis,
    pub(crate) last_down_reply: Millis,
    pub(crate) leader: Option<String>,
    pub(crate) leader_epoch: u64,
}
