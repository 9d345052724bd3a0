//! The stored form of a [`Node`]. Its names and its order are fixed, so the machine's parts are free to change.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::cron::CronFields;
use super::deferred::Deferred;
use super::failover::election::Election;
use super::failover::manual::ManualFailover;
use super::gossip::links::{Link, LinksFields};
use super::outbox::{Item, OutboxFields};
use super::peers::blacklist::BlacklistFields;
use super::peers::peer::Peer;
use super::peers::roles::ReplicationFields;
use super::peers::table::PeersFields;
use super::slots::cluster_state::HealthFields;
use super::slots::epochs::EpochsFields;
use super::slots::open_slots::OpenSlotsFields;
use super::slots::ownership::{OwnershipFields, SlotTable};
use super::{ClusterState, Config, LinkId, Millis, Node, ReplicationLink, Ticket};
use crate::cluster::bus::{NodeFlags, NodeId, SlotSet};
use crate::parts::Slots;
use crate::random::Random;

#[derive(Serialize, Deserialize)]
#[serde(rename = "Node")]
pub(super) struct Stored {
    config: Config,
    random: Random,
    now: Millis,
    peers: Vec<Peer>,
    free: Vec<usize>,
    order: Vec<(NodeId, usize)>,
    me: usize,
    no_slots: SlotSet,
    owners: SlotTable,
    unclaimed: SlotSet,
    migrating: BTreeMap<u16, usize>,
    importing: BTreeMap<u16, usize>,
    keys: BTreeMap<u16, u64>,
    current_epoch: u64,
    last_vote_epoch: u64,
    state: ClusterState,
    size: u32,
    links: BTreeMap<LinkId, Link>,
    next_link: LinkId,
    ticks: u64,
    suspects: usize,
    first_state_check: Option<Millis>,
    among_minority: Option<Millis>,
    forgotten: BTreeMap<NodeId, u64>,
    election: Election,
    manual: ManualFailover,
    offset: u64,
    replication: ReplicationLink,
    replicating: bool,
    todo: Deferred,
    sent: [u64; 11],
    received: [u64; 11],
    outputs: VecDeque<Item>,
    mark: usize,
    queued: [bool; 2],
    next_ticket: Ticket,
    waiting: Option<Ticket>,
}

impl From<Node> for Stored {
    fn from(node: Node) -> Self {
        let (peers, links, outbox) = (
            node.peers.into_fields(),
            node.links.into_fields(),
            node.outbox.into_fields(),
        );
        let (slots, open_slots) = (node.slots.into_fields(), node.open_slots.into_fields());
        let no_peer = || Peer::new(NodeId::NULL, NodeFlags::NONE, peers.no_slots.clone(), 0);
        let (all_peers, free) = peers.all.into_stored(no_peer);
        Self {
            config: node.config,
            random: node.random,
            now: node.now,
            peers: all_peers,
            free,
            order: peers.by_id,
            me: peers.me,
            no_slots: peers.no_slots,
            owners: slots.owners,
            unclaimed: slots.unclaimed,
            migrating: open_slots.migrating,
            importing: open_slots.importing,
            keys: slots.keys,
            current_epoch: node.epochs.current,
            last_vote_epoch: node.epochs.last_vote,
            state: node.health.state,
            size: node.health.size,
            links: links.open,
            next_link: links.next_id,
            ticks: node.cron.ticks,
            suspects: node.cron.suspects,
            first_state_check: node.health.first_check,
            among_minority: node.health.among_minority,
            forgotten: node.blacklist.into_fields().until,
            election: node.election,
            manual: node.manual,
            offset: node.replication.offset,
            replication: node.replication.link,
            replicating: node.replication.is_started,
            todo: node.deferred,
            sent: links.sent,
            received: links.received,
            outputs: outbox.queue,
            mark: outbox.input_start,
            queued: outbox.queued,
            next_ticket: outbox.next_ticket,
            waiting: outbox.waiting,
        }
    }
}

impl TryFrom<Stored> for Node {
    type Error = &'static str;

    fn try_from(stored: Stored) -> Result<Self, Self::Error> {
        let peers = PeersFields {
            all: Slots::from_stored(stored.peers, &stored.free)?,
            by_id: stored.order,
            me: stored.me,
            no_slots: stored.no_slots,
        };
        let links = LinksFields {
            open: stored.links,
            next_id: stored.next_link,
            sent: stored.sent,
            received: stored.received,
        };
        let slots = OwnershipFields {
            owners: stored.owners,
            unclaimed: stored.unclaimed,
            keys: stored.keys,
        };
        let epochs = EpochsFields {
            current: stored.current_epoch,
            last_vote: stored.last_vote_epoch,
        };
        let health = HealthFields {
            state: stored.state,
            size: stored.size,
            first_check: stored.first_state_check,
            among_minority: stored.among_minority,
        };
        let replication = ReplicationFields {
            offset: stored.offset,
            link: stored.replication,
            is_started: stored.replicating,
        };
        let outbox = OutboxFields {
            queue: stored.outputs,
            input_start: stored.mark,
            queued: stored.queued,
            next_ticket: stored.next_ticket,
            waiting: stored.waiting,
        };
        let (migrating, importing) = (stored.migrating, stored.importing);
        let (ticks, suspects) = (stored.ticks, stored.suspects);
        Ok(Self {
            config: stored.config,
            random: stored.random,
            now: stored.now,
            peers: peers.into(),
            blacklist: BlacklistFields {
                until: stored.forgotten,
            }
            .into(),
            links: links.into(),
            slots: slots.into(),
            open_slots: OpenSlotsFields { migrating, importing }.into(),
            epochs: epochs.into(),
            health: health.into(),
            cron: CronFields { ticks, suspects }.into(),
            election: stored.election,
            manual: stored.manual,
            replication: replication.into(),
            deferred: stored.todo,
            outbox: outbox.into(),
        })
    }
}
