//! The stored form of a [`Sentinel`]. Its names and its order are fixed, so the machine's parts are free to change.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::commands::acl::{AclLogFields, Denial};
use super::commands::client::{Connection, ConnectionsFields};
use super::commands::sessions::{Session, SessionsFields};
use super::commands::users::Users;
use super::election::epoch::EpochFields;
use super::election::voting::BallotFields;
use super::failover::simulated_failures::SimulatedFailuresFields;
use super::failover::state::FailoverFields;
use super::monitoring::groups::{Group, GroupFields, GroupsFields};
use super::monitoring::hello_cache::HelloCache;
use super::monitoring::hostnames::{Command, HostnamesFields};
use super::monitoring::instance::{Instance, InstancesFields};
use super::monitoring::links::{Link, LinksFields};
use super::monitoring::schedule::ScheduleFields;
use super::monitoring::tilt::TiltFields;
use super::outbox::{Item, OutboxFields};
use super::scripts::{Script, ScriptsFields};
use super::{Address, ClientId, Config, FailoverState, InstanceKind, LinkId, LinkKind, MasterConfig, Millis, Sentinel};
use crate::added::Added;
use crate::parts::Slots;
use crate::random::Random;

#[derive(Serialize, Deserialize)]
#[serde(rename = "Sentinel")]
pub(super) struct Stored {
    config: Config,
    current_epoch: u64,
    groups: Vec<StoredGroup>,
    masters: Vec<usize>,
    free_groups: Vec<usize>,
    instances: Vec<Instance>,
    due: Vec<Millis>,
    order: Vec<usize>,
    order_stale: bool,
    free_instances: Vec<usize>,
    links: Vec<Link>,
    free_links: Vec<usize>,
    open: Vec<(LinkId, usize, LinkKind)>,
    next_link: LinkId,
    next_serial: u64,
    tilt: bool,
    tilt_start: Millis,
    previous_time: Millis,
    random: Random,
    tick_period: Millis,
    crash_after_election: bool,
    crash_after_promotion: bool,
    scripts: StoredScripts,
    clients: BTreeMap<ClientId, Session>,
    names: BTreeMap<String, Option<String>>,
    outputs: VecDeque<Item>,
    changes: u64,
    durable: u64,
    writing: Option<u64>,
    #[serde(default)]
    connections: Added<StoredConnections, 4>,
    #[serde(default)]
    acl: Added<Users, 4>,
    #[serde(default)]
    lookups: Added<StoredLookups, 4>,
    #[serde(default)]
    disk: Added<StoredDisk, 4>,
    #[serde(default)]
    configured_masters: Added<BTreeSet<String>, 4>,
    #[serde(default)]
    missing_scripts: Added<Vec<String>, 4>,
    #[serde(default)]
    cpu_us: Added<Option<(u64, u64)>, 4>,
}

#[derive(Serialize, Deserialize)]
struct StoredGroup {
    config: MasterConfig,
    master: usize,
    replicas: Vec<usize>,
    sentinels: Vec<usize>,
    config_epoch: u64,
    leader: Option<String>,
    leader_epoch: u64,
    failover_state: FailoverState,
    failover_epoch: u64,
    failover_state_change: Millis,
    failover_start: Millis,
    failover_delay_told: Millis,
    promoted: Option<usize>,
    answered: bool,
}

#[derive(Serialize, Deserialize)]
struct StoredScripts {
    queue: VecDeque<Script>,
    next: u64,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredConnections {
    open: BTreeMap<ClientId, Connection>,
    max_clients: Option<u32>,
    denials: VecDeque<Denial>,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredLookups {
    started: BTreeMap<String, Millis>,
    waiting: BTreeMap<ClientId, (String, Vec<Command>)>,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct StoredDisk {
    blocked_at: Option<u64>,
    has_failed: bool,
    unsaved: BTreeMap<ClientId, u64>,
}

impl From<Sentinel> for Stored {
    fn from(sentinel: Sentinel) -> Self {
        let no_group = || Group::new(MasterConfig::new("", "", 0, 1), 0);
        let no_instance = || Instance::new(InstanceKind::Master, 0, String::new(), Address::new("", 0), 0, 0, 0);
        let (groups, hostnames) = (sentinel.groups.into_fields(), sentinel.hostnames.into_fields());
        let (instances, links) = (sentinel.instances.into_fields(), sentinel.links.into_fields());
        let (schedule, outbox) = (sentinel.schedule.into_fields(), sentinel.outbox.into_fields());
        let (scripts, connections) = (sentinel.scripts.into_fields(), sentinel.connections.into_fields());
        let (all_groups, free_groups) = groups.all.into_stored(no_group);
        let (all_instances, free_instances) = instances.all.into_stored(no_instance);
        let (all_links, free_links) = links.all.into_stored(|| Link::new(0));
        Self {
            config: sentinel.config,
            current_epoch: sentinel.epoch.current,
            groups: all_groups.into_iter().map(StoredGroup::from).collect(),
            masters: groups.by_name,
            free_groups,
            instances: all_instances,
            due: schedule.due,
            order: schedule.order,
            order_stale: schedule.is_order_stale,
            free_instances,
            links: all_links,
            free_links,
            open: links.open,
            next_link: links.next_id,
            next_serial: instances.next_serial,
            tilt: sentinel.tilt.is_on,
            tilt_start: sentinel.tilt.since,
            previous_time: sentinel.tilt.previous_tick,
            random: sentinel.random,
            tick_period: sentinel.tick_period,
            crash_after_election: sentinel.simulated_failures.after_election,
            crash_after_promotion: sentinel.simulated_failures.after_promotion,
            scripts: StoredScripts {
                queue: scripts.queue,
                next: scripts.last_id,
            },
            clients: sentinel.sessions.into_fields().by_client,
            names: hostnames.ips,
            outputs: outbox.queue,
            changes: outbox.changes,
            durable: outbox.durable,
            writing: outbox.writing,
            connections: Added(StoredConnections {
                open: connections.open,
                max_clients: connections.max_clients,
                denials: sentinel.acl_log.into_fields().denials,
            }),
            acl: Added(sentinel.users),
            lookups: Added(StoredLookups {
                started: hostnames.started,
                waiting: hostnames.waiting,
            }),
            disk: Added(StoredDisk {
                blocked_at: outbox.blocked_at,
                has_failed: outbox.has_failed,
                unsaved: outbox.unsaved,
            }),
            configured_masters: Added(sentinel.configured_masters),
            missing_scripts: Added(scripts.missing),
            cpu_us: Added(sentinel.cpu_us),
        }
    }
}

impl TryFrom<Stored> for Sentinel {
    type Error = &'static str;

    fn try_from(stored: Stored) -> Result<Self, Self::Error> {
        let (Added(connections), Added(lookups), Added(disk)) = (stored.connections, stored.lookups, stored.disk);
        let groups = stored.groups.into_iter().map(Group::from).collect();
        let groups = GroupsFields {
            all: Slots::from_stored(groups, &stored.free_groups)?,
            by_name: stored.masters,
        };
        let instances = InstancesFields {
            all: Slots::from_stored(stored.instances, &stored.free_instances)?,
            next_serial: stored.next_serial,
        };
        let links = LinksFields {
            all: Slots::from_stored(stored.links, &stored.free_links)?,
            open: stored.open,
            next_id: stored.next_link,
        };
        let schedule = ScheduleFields {
            due: stored.due,
            order: stored.order,
            is_order_stale: stored.order_stale,
        };
        let tilt = TiltFields {
            is_on: stored.tilt,
            since: stored.tilt_start,
            previous_tick: stored.previous_time,
        };
        let hostnames = HostnamesFields {
            ips: stored.names,
            started: lookups.started,
            waiting: lookups.waiting,
        };
        let simulated_failures = SimulatedFailuresFields {
            after_election: stored.crash_after_election,
            after_promotion: stored.crash_after_promotion,
        };
        let scripts = ScriptsFields {
            queue: stored.scripts.queue,
            last_id: stored.scripts.next,
            missing: stored.missing_scripts.0,
        };
        let outbox = OutboxFields {
            queue: stored.outputs,
            changes: stored.changes,
            durable: stored.durable,
            writing: stored.writing,
            blocked_at: disk.blocked_at,
            has_failed: disk.has_failed,
            unsaved: disk.unsaved,
        };
        let StoredConnections {
            open,
            max_clients,
            denials,
        } = connections;
        let (current, by_client) = (stored.current_epoch, stored.clients);
        Ok(Self {
            config: stored.config,
            configured_masters: stored.configured_masters.0,
            epoch: EpochFields { current }.into(),
            groups: groups.into(),
            instances: instances.into(),
            links: links.into(),
            schedule: schedule.into(),
            tilt: tilt.into(),
            hostnames: hostnames.into(),
            hello_cache: HelloCache::default(),
            simulated_failures: simulated_failures.into(),
            scripts: scripts.into(),
            connections: ConnectionsFields { open, max_clients }.into(),
            sessions: SessionsFields { by_client }.into(),
            users: stored.acl.0,
            acl_log: AclLogFields { denials }.into(),
            outbox: outbox.into(),
            random: stored.random,
            tick_period: stored.tick_period,
            cpu_us: stored.cpu_us.0,
        })
    }
}

impl From<Group> for StoredGroup {
    fn from(group: Group) -> Self {
        let group = group.into_fields();
        Self {
            config: group.config,
            master: group.master,
            replicas: group.replicas,
            sentinels: group.sentinels,
            config_epoch: group.config_epoch,
            leader: group.ballot.candidate.clone(),
            leader_epoch: group.ballot.epoch,
            failover_state: group.failover.state,
            failover_epoch: group.failover.epoch,
            failover_state_change: group.failover.state_since,
            failover_start: group.failover.start,
            failover_delay_told: group.failover.traced_start,
            promoted: group.failover.promoted,
            answered: group.ballot.has_peer_replies,
        }
    }
}

impl From<StoredGroup> for Group {
    fn from(stored: StoredGroup) -> Self {
        let ballot = BallotFields {
            candidate: stored.leader,
            epoch: stored.leader_epoch,
            has_peer_replies: stored.answered,
        };
        let failover = FailoverFields {
            state: stored.failover_state,
            epoch: stored.failover_epoch,
            state_since: stored.failover_state_change,
            start: stored.failover_start,
            traced_start: stored.failover_delay_told,
            promoted: stored.promoted,
        };
        Self::from(GroupFields {
            config: stored.config,
            master: stored.master,
            replicas: stored.replicas,
            sentinels: stored.sentinels,
            config_epoch: stored.config_epoch,
            ballot: ballot.into(),
            failover: failover.into(),
        })
    }
}
