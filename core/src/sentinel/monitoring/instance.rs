//! Instances: what this sentinel knows about each master, replica and other sentinel.

use alloc::borrow::{Cow, ToOwned};
use alloc::collections::BTreeSet;
use alloc::string::String;
use core::ops::{BitOr, BitOrAssign};

use super::info::Info;
use crate::parts::part;
use crate::parts::{Slots, indexed};
use crate::sentinel::address::Address;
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
    /// Set on a master that has restarted, while its data is being compared with its replicas'.
    pub(crate) const UNCHECKED: Self = Self(1 << 14);
    /// Set on a master that has restarted without data that a replica has.
    pub(crate) const LOST_DATA: Self = Self(1 << 15);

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

part! {
    /// A monitored process. It has a separate entry under each master that it belongs to.
    #[derive(Clone, Debug, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Instance(InstanceFields) {
        /// A unique number from 1. Unlike the instance's index, it is never reused.
        serial: u64,
        /// True, except in the placeholders for free slots that stored states have.
        live: bool,
        kind: InstanceKind,
        group: usize,
        /// Unique among the instances of its kind in its group.
        name: String,
        /// Empty until known.
        run_id: String,
        address: Address,
        link: usize,
        flags: Flags,
        /// A copy of its group's setting.
        down_after: Millis,
        /// When a hello was last published to it.
        last_pub: Millis,
        /// When it was last marked down. That time stays after it is up again.
        s_down_since: Millis,
        o_down_since: Millis,
        reboot_since: Millis,
        info_refresh: Millis,
        info: Option<alloc::sync::Arc<[u8]>>,
        role_reported: Role,
        role_reported_time: Millis,
        replica: ReplicaState,
        peer: PeerState,
    }
}

impl Instance {
    /// Creates an instance that has not been added to the [`Instances`] yet.
    pub(crate) fn new(
        kind: InstanceKind,
        group: usize,
        name: String,
        address: Address,
        link: usize,
        down_after: Millis,
        now: Millis,
    ) -> Self {
        Self(InstanceFields {
            serial: 0,
            live: false,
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
        })
    }

    // ---- identity

    pub(crate) fn rename(&mut self, name: String) {
        self.edit().name = name;
    }

    pub(crate) fn set_address(&mut self, address: Address) {
        self.edit().address = address;
    }

    pub(crate) fn set_ip(&mut self, ip: &str) {
        self.edit().address.ip = ip.into();
    }

    pub(crate) fn set_run_id(&mut self, run_id: &str) {
        self.edit().run_id = run_id.into();
    }

    pub(crate) fn set_link(&mut self, link: usize) {
        self.edit().link = link;
    }

    pub(crate) fn set_down_after(&mut self, down_after: Millis) {
        self.edit().down_after = down_after;
    }

    /// Forgets what a master has reported, and all its flags.
    pub(crate) fn reset_master(&mut self, now: Millis) {
        let master = self.edit();
        master.flags = Flags::default();
        master.run_id.clear();
        master.replica.master_host = None;
        master.role_reported = Role::Master;
        master.role_reported_time = now;
    }

    /// Makes this entry stand for a new master, which has never been down.
    pub(crate) fn switch_master(&mut self, address: Address) {
        let master = self.edit();
        master.address = address;
        master.s_down_since = NEVER;
        master.o_down_since = NEVER;
    }

    // ---- flags

    pub(crate) fn set(&mut self, flags: Flags) {
        self.edit().flags |= flags;
    }

    pub(crate) fn clear(&mut self, flags: Flags) {
        self.edit().flags.clear(flags);
    }

    pub(crate) fn mark_subjectively_down(&mut self, now: Millis) {
        self.set(Flags::S_DOWN);
        self.edit().s_down_since = now;
    }

    pub(crate) fn mark_objectively_down(&mut self, now: Millis) {
        self.set(Flags::O_DOWN);
        self.edit().o_down_since = now;
    }

    pub(crate) fn mark_rebooted(&mut self, flag: Flags, now: Millis) {
        self.set(flag);
        self.edit().reboot_since = now;
    }

    pub(crate) fn record_reconf_sent(&mut self, now: Millis) {
        self.set(Flags::RECONF_SENT);
        self.edit().replica.reconf_sent_time = now;
    }

    // ---- what a server reports

    pub(crate) fn record_info(&mut self, text: &[u8], now: Millis) {
        self.edit().info = Some(text.into());
        self.edit().info_refresh = now;
    }

    /// Stores what an INFO reply says about replication.
    pub(crate) fn record_replication(&mut self, info: &Info<'_>, now: Millis) {
        let replica = &mut self.edit().replica;
        replica.link_down_time = info.link_down_seconds.saturating_mul(1_000);
        if let Some(host) = info.master_host
            && !replica
                .master_host
                .as_deref()
                .is_some_and(|known| known.eq_ignore_ascii_case(host))
        {
            replica.master_host = Some(host.to_owned());
            replica.conf_change_time = now;
        }
        if let Some(port) = info.master_port {
            let port = u16::try_from(port).unwrap_or(0);
            if replica.master_port != port {
                replica.master_port = port;
                replica.conf_change_time = now;
            }
        }
        replica.link_up = info.link_up.unwrap_or(replica.link_up);
        replica.offset = info.offset.unwrap_or(replica.offset);
        replica.announced = info.announced.unwrap_or(replica.announced);
        if let Some(priority) = info.priority {
            replica.priority = u32::try_from(priority).unwrap_or(0);
        }
    }

    pub(crate) fn record_role(&mut self, role: Role, now: Millis) {
        let instance = self.edit();
        instance.role_reported = role;
        instance.role_reported_time = now;
        if role == Role::Replica {
            instance.replica.conf_change_time = now;
        }
    }

    pub(crate) fn set_last_published(&mut self, time: Millis) {
        self.edit().last_pub = time;
    }

    // ---- what another sentinel reports

    pub(crate) fn record_hello(&mut self, now: Millis) {
        self.edit().peer.last_hello = now;
    }

    pub(crate) fn record_report(&mut self, is_master_down: bool, now: Millis) {
        self.edit().peer.last_down_reply = now;
        self.clear(Flags::MASTER_DOWN | Flags::STALE_REPORT);
        if is_master_down {
            self.set(Flags::MASTER_DOWN);
        }
    }

    pub(crate) fn record_vote(&mut self, candidate: String, epoch: u64) {
        self.edit().peer.leader = Some(candidate);
        self.edit().peer.leader_epoch = epoch;
    }

    /// Marks this peer's down report, if it has one, as being about the previous master.
    pub(crate) fn mark_report_stale(&mut self) {
        if self.is(Flags::MASTER_DOWN) {
            self.set(Flags::STALE_REPORT);
        }
    }

    /// Drops this peer's down report and its vote.
    pub(crate) fn expire_report(&mut self) {
        self.clear(Flags::MASTER_DOWN | Flags::STALE_REPORT);
        self.edit().peer.leader = None;
    }

    // ---- queries

    /// Returns whether this peer reports the current master as down. Redis also counts reports about the previous
    /// master.
    pub(crate) fn reports_master_down(&self) -> bool {
        self.is(Flags::MASTER_DOWN) && !self.is(Flags::STALE_REPORT)
    }

    /// Returns the last INFO reply, which is empty if there has been none.
    pub(crate) fn info_text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(self.info.as_deref().unwrap_or_default())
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

part! {
    /// The instances of all groups.
    #[derive(Clone, Debug, PartialEq, Eq)]
    struct Instances(InstancesFields) {
        all: Slots<Instance>,
        /// Above every serial number in use.
        next_serial: u64,
    }
}

indexed!(Instances.all: Instance);

impl Instances {
    pub(crate) fn new() -> Self {
        Self(InstancesFields {
            all: Slots::default(),
            next_serial: 1,
        })
    }

    pub(crate) fn add(&mut self, mut instance: Instance) -> usize {
        instance.edit().serial = self.next_serial;
        instance.edit().live = true;
        self.edit().next_serial += 1;
        self.edit().all.insert(instance)
    }

    pub(crate) fn remove(&mut self, index: usize) -> Instance {
        self.edit().all.remove(index)
    }

    /// Applies `pause` to the timers that can mark a master down, if it uses one of these links.
    pub(crate) fn pause_master_timers(&mut self, links: &BTreeSet<usize>, pause: impl Fn(&mut Millis)) {
        for (_, master) in self.edit().all.iter_mut() {
            if master.kind == InstanceKind::Master && links.contains(&master.link) {
                pause(&mut master.edit().reboot_since);
                pause(&mut master.edit().role_reported_time);
            }
        }
    }

    /// Returns whether the instance that had this index and serial number still exists.
    pub(crate) fn exists(&self, index: usize, serial: u64) -> bool {
        self.all.get(index).is_some_and(|instance| instance.serial == serial)
    }
}
