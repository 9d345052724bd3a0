//! What this node knows about one node of the cluster, which may be itself (`clusterNode`).

use alloc::string::String;
use alloc::vec::Vec;

use super::labels::Labels;
use super::table::PeerIndex;
use crate::added::Added;
use crate::cluster::bus::{NodeFlags, NodeId, SlotSet};
use crate::cluster::node::machine::{LinkId, Millis};
use crate::parts::part;

part! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
    struct Peer(PeerFields) {
        id: NodeId,
        created: Millis,
        flags: NodeFlags,
        config_epoch: u64,
        slots: SlotSet,
        /// The size of `slots`.
        slot_count: u16,
        /// The peers whose `replica_of` is this one, in the order in which they were added.
        replicas: Vec<PeerIndex>,
        replica_of: Option<PeerIndex>,
        /// The time of the pending ping, or 0 if there is none.
        ping_sent: Millis,
        pong_received: Millis,
        data_received: Millis,
        fail_time: Millis,
        voted_time: Millis,
        /// The time since which this master has had no working replica, or 0.
        orphaned_since: Millis,
        offset: u64,
        ip: String,
        port: u16,
        other_port: u16,
        bus_port: u16,
        hostname: String,
        /// The open link that this node made to the peer.
        link: Option<LinkId>,
        /// The open link that the peer made to this node.
        inbound: Option<LinkId>,
        /// Failure reports about this peer: each reporter once, with the time of its latest report.
        reports: Vec<(PeerIndex, Millis)>,
        /// Whether the peer announced support for ping extensions.
        #[cfg_attr(feature = "serde", serde(default))]
        reads_extensions: Added<bool>,
        #[cfg_attr(feature = "serde", serde(default))]
        labels: Added<Labels, 3>,
    }
}

impl Peer {
    pub(crate) fn new(id: NodeId, flags: NodeFlags, no_slots: SlotSet, now: Millis) -> Self {
        Self(PeerFields {
            id,
            created: now,
            flags,
            config_epoch: 0,
            slots: no_slots,
            slot_count: 0,
            replicas: Vec::new(),
            replica_of: None,
            ping_sent: 0,
            pong_received: 0,
            data_received: 0,
            fail_time: 0,
            voted_time: 0,
            orphaned_since: 0,
            offset: 0,
            ip: String::new(),
            port: 0,
            other_port: 0,
            bus_port: 0,
            hostname: String::new(),
            link: None,
            inbound: None,
            reports: Vec::new(),
            reads_extensions: Added(false),
            labels: Added::default(),
        })
    }

    // ---- identity

    pub(crate) fn set_id(&mut self, id: NodeId) {
        self.edit().id = id;
    }

    pub(crate) fn set_address(&mut self, ip: String, port: u16, other_port: u16, bus_port: u16) {
        let peer = self.edit();
        peer.ip = ip;
        peer.port = port;
        peer.other_port = other_port;
        peer.bus_port = bus_port;
    }

    pub(crate) fn set_ip(&mut self, ip: String) {
        self.edit().ip = ip;
    }

    pub(crate) fn set_hostname(&mut self, hostname: String) {
        self.edit().hostname = hostname;
    }

    pub(crate) fn labels_mut(&mut self) -> &mut Labels {
        &mut self.edit().labels
    }

    pub(crate) fn mark_reads_extensions(&mut self) {
        *self.edit().reads_extensions = true;
    }

    // ---- role and slots

    pub(crate) fn set_config_epoch(&mut self, epoch: u64) {
        self.edit().config_epoch = epoch;
    }

    pub(crate) fn set_offset(&mut self, offset: u64) {
        self.edit().offset = offset;
    }

    pub(crate) fn set_orphaned_since(&mut self, time: Millis) {
        self.edit().orphaned_since = time;
    }

    /// Records that this node has voted for one of this master's replicas.
    pub(crate) fn record_vote(&mut self, now: Millis) {
        self.edit().voted_time = now;
    }

    /// Sets this peer's master, and returns the previous one.
    pub(super) fn replace_master(&mut self, master: Option<PeerIndex>) -> Option<PeerIndex> {
        core::mem::replace(&mut self.edit().replica_of, master)
    }

    /// `clusterNodeAddSlave`.
    pub(super) fn add_replica(&mut self, replica: PeerIndex) {
        if !self.replicas.contains(&replica) {
            self.edit().replicas.push(replica);
            self.set(NodeFlags::MIGRATE_TO);
        }
    }

    /// `clusterNodeRemoveSlave`.
    pub(super) fn remove_replica(&mut self, replica: PeerIndex) {
        let before = self.replicas.len();
        self.edit().replicas.retain(|known| *known != replica);
        if self.replicas.is_empty() && before > 0 {
            self.clear(NodeFlags::MIGRATE_TO);
        }
    }

    /// Drops every reference to a peer that is being removed.
    pub(super) fn forget(&mut self, removed: PeerIndex) {
        self.withdraw_report(removed);
        self.edit().replica_of.take_if(|master| *master == removed);
        if self.replicas.contains(&removed) {
            self.remove_replica(removed);
        }
    }

    /// Adds a slot. Returns whether it is this peer's first.
    pub(crate) fn add_slot(&mut self, slot: u16) -> bool {
        let is_new = self.edit().slots.insert(slot);
        self.edit().slot_count += u16::from(is_new);
        is_new && self.slot_count == 1
    }

    pub(crate) fn remove_slot(&mut self, slot: u16) {
        let was_owned = self.edit().slots.remove(slot);
        self.edit().slot_count -= u16::from(was_owned);
    }

    /// Returns whether this peer has exactly these slots. If so, the two sets share one allocation from then on, so
    /// that the next comparison only compares pointers.
    pub(crate) fn confirm_slots(&mut self, slots: &SlotSet) -> bool {
        let is_equal = self.slots == *slots;
        if is_equal {
            self.edit().slots.clone_from(slots);
        }
        is_equal
    }

    // ---- liveness

    pub(crate) fn attach_outbound(&mut self, link: LinkId) {
        self.edit().link = Some(link);
    }

    pub(crate) fn attach_inbound(&mut self, link: LinkId) {
        self.edit().inbound = Some(link);
    }

    pub(crate) fn detach(&mut self, link: LinkId) {
        self.edit().link.take_if(|known| *known == link);
        self.edit().inbound.take_if(|known| *known == link);
    }

    pub(crate) fn record_ping(&mut self, time: Millis) {
        self.edit().ping_sent = time;
    }

    pub(crate) fn record_data(&mut self, now: Millis) {
        self.edit().data_received = now;
    }

    /// Records the time of a pong, which ends the pending ping.
    pub(crate) fn record_pong(&mut self, time: Millis) {
        self.edit().pong_received = time;
        self.edit().ping_sent = 0;
    }

    pub(crate) fn mark_failed(&mut self, now: Millis) {
        self.set(NodeFlags::FAIL);
        self.edit().fail_time = now;
    }

    /// Adds or renews a failure report about this peer. Returns whether it is new.
    pub(crate) fn add_report(&mut self, by: PeerIndex, now: Millis) -> bool {
        let reports = &mut self.edit().reports;
        if let Some((_, time)) = reports.iter_mut().find(|(known, _)| *known == by) {
            *time = now;
            return false;
        }
        reports.push((by, now));
        true
    }

    /// Removes a failure report. Returns whether it was found.
    pub(crate) fn withdraw_report(&mut self, by: PeerIndex) -> bool {
        let before = self.reports.len();
        self.edit().reports.retain(|(known, _)| *known != by);
        self.reports.len() != before
    }

    pub(crate) fn drop_reports_before(&mut self, oldest: Millis) {
        self.edit().reports.retain(|(_, time)| *time >= oldest);
    }

    // ---- flags

    pub(crate) fn is(&self, flags: NodeFlags) -> bool {
        self.flags.any(flags)
    }

    pub(crate) fn set(&mut self, flags: NodeFlags) {
        self.edit().flags = self.flags.with(flags);
    }

    pub(crate) fn clear(&mut self, flags: NodeFlags) {
        self.edit().flags = self.flags.without(flags);
    }

    pub(crate) fn is_master(&self) -> bool {
        self.is(NodeFlags::MASTER)
    }

    pub(crate) fn is_replica(&self) -> bool {
        self.is(NodeFlags::REPLICA)
    }

    /// Returns whether this is a master with slots, which can vote and counts in the cluster size.
    pub(crate) fn is_voting(&self) -> bool {
        self.is_master() && self.slot_count > 0
    }
}
