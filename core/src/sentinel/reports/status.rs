//! A snapshot of a sentinel's state, for display, tests and visualization.

use alloc::string::String;
use alloc::vec::Vec;

use crate::sentinel::address::Address;
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{Millis, NEVER, Sentinel};
use crate::sentinel::monitoring::instance::{Flags, Instance, InstanceKind, Role};

/// A snapshot of a sentinel's state. Timestamps are in milliseconds on the driver's clock, and are absent if the event
/// has never happened.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Status {
    /// This sentinel's run ID.
    pub id: String,
    /// The current epoch, which all monitored masters share.
    pub current_epoch: u64,
    /// The time at which TILT mode began, in milliseconds on the driver's clock. Absent outside TILT mode.
    pub tilt_since: Option<Millis>,
    /// The monitored masters, sorted by name.
    pub masters: Vec<MasterStatus>,
}

/// The state of a monitored master, with its replicas, its other sentinels and its failover.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MasterStatus {
    /// The master name.
    pub name: String,
    /// The state of the master instance. It keeps the old master's address until a failover has ended.
    pub instance: InstanceStatus,
    /// The master address given to clients. During a failover, it changes as soon as the promotion is confirmed.
    pub current_address: Address,
    /// The number of sentinels that must consider the master down before a failover is attempted.
    pub quorum: u32,
    /// The number of votes that make a majority of all sentinels ever known for this master.
    pub majority: u32,
    /// The number of sentinels that currently consider the master down, including this one.
    pub agree: u32,
    /// The epoch of the master's current configuration.
    pub config_epoch: u64,
    /// The run ID of the sentinel that this one last voted for as failover leader.
    pub leader: Option<String>,
    /// The epoch of this sentinel's last vote.
    pub leader_epoch: u64,
    /// The stage of the failover that this sentinel is running, if any.
    pub failover_state: FailoverState,
    /// The epoch of this sentinel's last failover attempt.
    pub failover_epoch: u64,
    /// The start time of the last failover attempt, by this sentinel or by one that it voted for,
    /// in milliseconds on the driver's clock. Absent if there was none.
    pub failover_start: Option<Millis>,
    /// The earliest time at which this sentinel starts another automatic failover,
    /// in milliseconds on the driver's clock. Absent before the first attempt.
    pub next_failover: Option<Millis>,
    /// The time at which the failover entered its current stage, in milliseconds on the driver's clock.
    /// Absent before the first failover.
    pub failover_state_change: Option<Millis>,
    /// The name (`host:port`) of the replica selected for promotion.
    pub promoted: Option<String>,
    /// The time without a valid reply after which an instance is considered down, in milliseconds
    /// (`down-after-milliseconds`).
    pub down_after: Millis,
    /// The time limit for each stage of a failover, in milliseconds (`failover-timeout`).
    pub failover_timeout: Millis,
    /// The number of replicas that a failover reconfigures at the same time (`parallel-syncs`).
    pub parallel_syncs: u32,
    /// The master's replicas, sorted by name.
    pub replicas: Vec<ReplicaStatus>,
    /// The other sentinels that monitor this master, sorted by run ID.
    pub sentinels: Vec<SentinelStatus>,
}

/// The state common to all monitored instances: masters, replicas and sentinels.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct InstanceStatus {
    /// The kind of instance, according to the sentinel's configuration.
    pub kind: InstanceKind,
    /// The name used in events: the master name, a replica's `host:port`, or a sentinel's run ID.
    pub name: String,
    /// The instance's run ID, if known.
    pub run_id: Option<String>,
    /// The instance's network address.
    pub address: Address,
    /// The names of the flags that are set, such as `s_down`, as shown by `SENTINEL MASTER`.
    pub flags: Vec<String>,
    /// Whether the command connection or the Pub/Sub connection to the instance is missing.
    pub disconnected: bool,
    /// The time at which the oldest unanswered PING was sent, in milliseconds on the driver's clock.
    /// Absent if all were answered.
    pub ping_pending_since: Option<Millis>,
    /// The time of the last valid PING reply, or the start of monitoring if there was none,
    /// in milliseconds on the driver's clock.
    pub last_avail: Option<Millis>,
    /// The time at which the instance last became subjectively down, in milliseconds on the driver's clock.
    /// It is kept after the instance recovers, and absent if it was never down.
    pub s_down_since: Option<Millis>,
    /// The time at which the instance last became objectively down, in milliseconds on the driver's clock.
    /// It is kept after the instance recovers, and absent if it was never down.
    pub o_down_since: Option<Millis>,
    /// The time of the last INFO reply, in milliseconds on the driver's clock. Absent if there was none.
    pub info_refresh: Option<Millis>,
    /// The role that the instance reports in INFO.
    pub role_reported: Role,
    /// The time at which the reported role last changed, in milliseconds on the driver's clock.
    pub role_reported_since: Millis,
}

/// The state of a monitored replica.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ReplicaStatus {
    /// The replica's address, flags and liveness.
    pub instance: InstanceStatus,
    /// The replica's `replica-priority`. Lower values are promoted first, and 0 means never.
    pub priority: u32,
    /// The replica's replication offset, in bytes.
    pub offset: u64,
    /// The time for which the replica reports its link to the master as down, in milliseconds.
    pub link_down_time: Millis,
    /// Whether the replica reports its link to the master as up.
    pub link_up: bool,
    /// The host of the master that the replica reports replicating from.
    pub master_host: Option<String>,
    /// The port of the master that the replica reports replicating from.
    pub master_port: u16,
}

/// The state of another sentinel that monitors the same master.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct SentinelStatus {
    /// The other sentinel's address, flags and liveness.
    pub instance: InstanceStatus,
    /// Whether the other sentinel reports the master as down.
    pub master_down: bool,
    /// The time of the other sentinel's last reply to `SENTINEL IS-MASTER-DOWN-BY-ADDR`,
    /// in milliseconds on the driver's clock.
    pub last_down_reply: Millis,
    /// The time of the other sentinel's last hello message, in milliseconds on the driver's clock.
    pub last_hello: Millis,
    /// The run ID that the other sentinel voted for as failover leader.
    pub leader: Option<String>,
    /// The epoch of the other sentinel's vote.
    pub leader_epoch: u64,
}

impl Sentinel {
    /// Returns a snapshot of the sentinel's view of all masters, replicas and other sentinels.
    pub fn status(&self) -> Status {
        Status {
            id: self.config.id.clone(),
            current_epoch: self.epoch.current,
            tilt_since: self.tilt.is_on.then_some(self.tilt.since),
            masters: self
                .groups
                .by_name
                .iter()
                .map(|&group| self.master_status(group))
                .collect(),
        }
    }

    fn master_status(&self, group: usize) -> MasterStatus {
        let state = &self.groups[group];
        let instances = |indexes: &[usize]| indexes.iter().map(|&index| &self.instances[index]).collect::<Vec<_>>();
        let (replicas, sentinels) = (instances(&state.replicas), instances(&state.sentinels));
        let master = &self.instances[state.master];
        let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let agree = sentinels.iter().filter(|peer| peer.reports_master_down()).count();
        let retry_at = state
            .failover
            .start
            .saturating_add(state.config.failover_timeout.saturating_mul(2));
        MasterStatus {
            name: state.config.name.clone(),
            instance: self.instance_status(master),
            current_address: self.current_address(group).clone(),
            quorum: state.config.quorum,
            majority: count(sentinels.len().div_ceil(2) + 1),
            agree: count(agree) + u32::from(master.is(Flags::S_DOWN)),
            config_epoch: state.config_epoch,
            leader: state.ballot.candidate.clone(),
            leader_epoch: state.ballot.epoch,
            failover_state: state.failover.state,
            failover_epoch: state.failover.epoch,
            failover_start: unless_never(state.failover.start),
            next_failover: unless_never(state.failover.start).map(|_| retry_at),
            failover_state_change: unless_never(state.failover.state_since),
            promoted: state.failover.promoted.map(|index| self.instances[index].name.clone()),
            down_after: state.config.down_after,
            failover_timeout: state.config.failover_timeout,
            parallel_syncs: state.config.parallel_syncs,
            replicas: replicas.iter().map(|instance| self.replica_status(instance)).collect(),
            sentinels: sentinels
                .iter()
                .map(|instance| self.sentinel_status(instance))
                .collect(),
        }
    }

    fn instance_status(&self, instance: &Instance) -> InstanceStatus {
        let link = &self.links[instance.link];
        let flags = Flags::names().filter(|(flag, _)| instance.is(*flag));
        InstanceStatus {
            kind: instance.kind,
            name: instance.name.clone(),
            run_id: (!instance.run_id.is_empty()).then(|| instance.run_id.clone()),
            address: instance.address.clone(),
            flags: flags.map(|(_, word)| (*word).into()).collect(),
            disconnected: link.disconnected,
            ping_pending_since: link.act_ping,
            last_avail: unless_never(link.last_avail),
            s_down_since: unless_never(instance.s_down_since),
            o_down_since: unless_never(instance.o_down_since),
            info_refresh: unless_never(instance.info_refresh),
            role_reported: instance.role_reported,
            role_reported_since: instance.role_reported_time,
        }
    }

    fn replica_status(&self, instance: &Instance) -> ReplicaStatus {
        let replica = &instance.replica;
        ReplicaStatus {
            instance: self.instance_status(instance),
            priority: replica.priority,
            offset: replica.offset,
            link_down_time: replica.link_down_time,
            link_up: replica.link_up,
            master_host: replica.master_host.clone(),
            master_port: replica.master_port,
        }
    }

    fn sentinel_status(&self, instance: &Instance) -> SentinelStatus {
        let peer = &instance.peer;
        SentinelStatus {
            instance: self.instance_status(instance),
            master_down: instance.is(Flags::MASTER_DOWN),
            last_down_reply: peer.last_down_reply,
            last_hello: peer.last_hello,
            leader: peer.leader.clone(),
            leader_epoch: peer.leader_epoch,
        }
    }
}

fn unless_never(time: Millis) -> Option<Millis> {
    (time != NEVER).then_some(time)
}
