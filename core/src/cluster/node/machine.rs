//! The node's state machine: inputs are methods, and outputs are drained with [`Node::poll`].

use alloc::borrow::ToOwned;
use alloc::vec::Vec;

use super::cron::Cron;
use super::deferred::Deferred;
use super::failover::election::Election;
use super::failover::manual::ManualFailover;
use super::gossip::links::Links;
use super::outbox::{Next, Outbox};
use super::peers::blacklist::Blacklist;
use super::peers::roles::Replication;
use super::peers::table::{PeerIndex, Peers};
use super::slots::cluster_state::Health;
use super::slots::epochs::Epochs;
use super::slots::open_slots::OpenSlots;
use super::slots::ownership::Ownership;
use super::{ClusterState, Config, Error, Output, Trace};
use crate::cluster::bus::{Body, BusError, Message, MessageFlags, NodeFlags, NodeId, SlotSet};
use crate::cluster::{Address, Owner, SlotMap, SlotServing, key_slot};
use crate::random::Random;
use crate::resp::Value;

/// A Unix time or a duration, in milliseconds. The clock may jump.
pub type Millis = u64;

/// The ID of a cluster bus connection. IDs are never reused.
pub type LinkId = u64;

/// The ID of one request to write `nodes.conf`.
pub type Ticket = u64;

/// The state of a replica's replication link to its master. Ignored on a master.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ReplicationLink {
    /// The replication link is up.
    Connected {
        /// The time when data last arrived from the master, in milliseconds of Unix time.
        last_heard: Millis,
    },
    /// The replication link is down.
    Down {
        /// The time when the link went down, in milliseconds of Unix time.
        since: Millis,
    },
}

/// A Redis Cluster node, as a state machine without IO. See the [module](super) for the contract.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "super::saved::Stored", into = "super::saved::Stored")
)]
pub struct Node {
    pub(super) config: Config,
    pub(super) random: Random,
    /// The time of the current input. At least 1, because 0 means "never".
    pub(super) now: Millis,
    pub(super) peers: Peers,
    pub(super) blacklist: Blacklist,
    pub(super) links: Links,
    /// A slot has an owner here exactly if that peer's own set of slots has it.
    pub(super) slots: Ownership,
    pub(super) open_slots: OpenSlots,
    pub(super) epochs: Epochs,
    pub(super) health: Health,
    pub(super) cron: Cron,
    pub(super) election: Election,
    pub(super) manual: ManualFailover,
    pub(super) replication: Replication,
    pub(super) deferred: Deferred,
    pub(super) outbox: Outbox,
}

impl Node {
    /// Creates a node that knows no other nodes: a master without slots.
    ///
    /// # Errors
    /// [`Error::Config`] if a setting is out of range.
    pub fn new(config: Config, now: Millis) -> Result<Self, Error> {
        config.check()?;
        let mut node = Self::empty(config, now);
        let flags = NodeFlags::MYSELF.with(NodeFlags::MASTER);
        let me = node.add_peer(node.config.id, flags).unwrap_or(0);
        node.peers.set_me(me);
        node.apply_config_to_myself();
        node.outbox.queue_write(true);
        Ok(node)
    }

    /// Restores a node from its `nodes.conf`, the text of the last [`Output::Persist`]. The node ID in the file
    /// overrides the one in `config`.
    ///
    /// # Errors
    /// [`Error::Config`] if a setting is out of range, or [`Error::Line`] if the file is invalid.
    pub fn restore(config: Config, text: &str, now: Millis) -> Result<Self, Error> {
        config.check()?;
        let mut node = Self::empty(config, now);
        node.load(text)?;
        node.apply_config_to_myself();
        node.deferred.update_state();
        node.finish();
        Ok(node)
    }

    pub(super) fn empty(config: Config, now: Millis) -> Self {
        let random = Random::new(config.seed);
        Self {
            config,
            random,
            now: now.max(1),
            peers: Peers::new(),
            blacklist: Blacklist::default(),
            links: Links::new(),
            slots: Ownership::new(),
            open_slots: OpenSlots::default(),
            epochs: Epochs::default(),
            health: Health::new(),
            cron: Cron::default(),
            election: Election::default(),
            manual: ManualFailover::default(),
            replication: Replication::new(now.max(1)),
            deferred: Deferred::default(),
            outbox: Outbox::new(),
        }
    }

    fn apply_config_to_myself(&mut self) {
        let (config, me) = (&self.config, self.peers.myself_mut());
        me.set_address(
            config.announce_ip.clone(),
            config.port,
            config.other_port,
            config.bus_port,
        );
        me.set_hostname(config.hostname.clone());
        me.clear(NodeFlags::NO_FAILOVER);
        if self.config.replica_no_failover {
            me.set(NodeFlags::NO_FAILOVER);
        }
    }

    /// Returns the next output, or `None` if there is none or a write still awaits [`persisted`](Self::persisted).
    pub fn poll(&mut self) -> Option<Output> {
        Some(match self.outbox.pop()? {
            Next::Output(output) => output,
            Next::Write { ticket, fsync } => Output::Persist {
                ticket,
                text: self.file_text(),
                fsync,
            },
        })
    }

    /// Appends all available outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        while let Some(output) = self.poll() {
            into.push(output);
        }
    }

    // ---- inputs

    /// Runs the periodic work at time `now` (`clusterCron`). Call this every 100 ms. The cost is linear in the number
    /// of known nodes.
    pub fn tick(&mut self, now: Millis) {
        self.begin(now);
        self.run_cron();
        self.finish();
    }

    /// Registers an inbound bus connection from `peer_ip` to the local address `own_ip`. Returns its link ID.
    pub fn accept(&mut self, peer_ip: &str, own_ip: &str, now: Millis) -> LinkId {
        self.begin(now);
        self.new_link(None, peer_ip, own_ip)
    }

    /// Call this when a connection requested by [`Output::Connect`] is established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link was closed in the meantime.
    pub fn connected(&mut self, link: LinkId, now: Millis) -> Result<(), Error> {
        self.find_link(link)?;
        self.begin(now);
        self.handle_connected(link);
        self.finish();
        Ok(())
    }

    /// Call this when a connection closes, or could not be established.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link was closed in the meantime.
    pub fn disconnected(&mut self, link: LinkId, now: Millis) -> Result<(), Error> {
        self.find_link(link)?;
        self.begin(now);
        self.drop_link(link);
        self.finish();
        Ok(())
    }

    /// Processes bytes received on a link. They may be split at any point.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open. [`Error::Bus`] for the first message that cannot be decoded.
    pub fn received(&mut self, link: LinkId, bytes: &[u8], now: Millis) -> Result<(), Error> {
        self.find_link(link)?;
        self.begin(now);
        self.links.feed(link, bytes);
        let mut first: Option<BusError> = None;
        loop {
            match self.links.decode(link) {
                Ok(Some(message)) => self.process(link, &message),
                Ok(None) => break,
                Err(error) => {
                    if error.is_fatal() {
                        self.close_link(link);
                    }
                    first.get_or_insert(error);
                }
            }
        }
        self.finish();
        first.map_or(Ok(()), |error| Err(Error::Bus(error)))
    }

    /// Processes a decoded message received on a link, for drivers that decode the bytes themselves or do not use
    /// bytes.
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open.
    pub fn message(&mut self, link: LinkId, message: &Message, now: Millis) -> Result<(), Error> {
        self.find_link(link)?;
        self.begin(now);
        self.process(link, message);
        self.finish();
        Ok(())
    }

    /// Executes a `CLUSTER` command and returns the reply. `argv` includes the command name. Send the reply only after
    /// carrying out the outputs. All subcommands of Redis 7.0 are supported, except `GETKEYSINSLOT`, which needs the
    /// keys.
    pub fn command(&mut self, argv: &[&[u8]], now: Millis) -> Value {
        self.begin(now);
        let reply = self.run_command(argv);
        self.finish();
        reply
    }

    /// Sets this node's replication offset, in bytes, and the state of its replication link to the master.
    pub fn set_replication(&mut self, offset: u64, link: ReplicationLink, now: Millis) {
        self.begin(now);
        self.replication.report(offset, link);
        self.finish();
    }

    /// Sets the number of keys in a slot. A slot above 16383 is ignored.
    pub fn set_keys(&mut self, slot: u16, keys: u64) {
        self.slots.set_keys(slot, keys);
    }

    /// Forwards a `PUBLISH` message to all nodes, or, if `sharded`, an `SPUBLISH` message to the nodes of this shard
    /// (`clusterPropagatePublish`).
    pub fn publish(&mut self, channel: &[u8], message: &[u8], sharded: bool, now: Millis) {
        self.begin(now);
        let (channel, message) = (channel.to_owned(), message.to_owned());
        if sharded {
            self.send_to_shard(&Body::PublishShard { channel, message });
        } else {
            self.broadcast(&Body::Publish { channel, message }, MessageFlags::default());
        }
        self.finish();
    }

    /// Call this when the file of the [`Output::Persist`] with this ticket is on disk.
    ///
    /// # Errors
    /// [`Error::UnknownTicket`] if the ticket was never issued.
    pub fn persisted(&mut self, ticket: Ticket) -> Result<(), Error> {
        self.outbox.write_succeeded(ticket)
    }

    // ---- queries

    /// Returns this node's ID.
    pub fn id(&self) -> NodeId {
        self.myself().id
    }

    /// Returns the settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the cluster state as this node sees it (`cluster_state`).
    pub fn state(&self) -> ClusterState {
        self.health.state
    }

    /// Returns whether this node is a master.
    pub fn is_master(&self) -> bool {
        self.myself().is_master()
    }

    /// Returns the ID of this node's master, or `None` if it is a master or does not know its master.
    pub fn master(&self) -> Option<NodeId> {
        self.myself().replica_of.map(|index| self.peers[index].id)
    }

    /// Returns the cluster's current epoch, as far as this node knows.
    pub fn current_epoch(&self) -> u64 {
        self.epochs.current
    }

    /// Returns this node's own config epoch.
    pub fn config_epoch(&self) -> u64 {
        self.myself().config_epoch
    }

    /// Returns the epoch in which this node last voted.
    pub fn last_vote_epoch(&self) -> u64 {
        self.epochs.last_vote
    }

    /// Returns the number of masters with slots, as last counted (`cluster_size`).
    pub fn size(&self) -> u32 {
        self.health.size
    }

    /// Iterates over the IDs of all known nodes, including this one, in ascending order.
    pub fn known_nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.peers.by_id.iter().map(|(id, _)| *id)
    }

    /// Returns the flags of `node` as this node sees them, or `None` if it is unknown.
    pub fn flags(&self, node: NodeId) -> Option<NodeFlags> {
        self.lookup(&node).map(|index| self.peers[index].flags)
    }

    /// Returns the slots of `node` as this node sees them, or `None` if it is unknown.
    pub fn slots_of(&self, node: NodeId) -> Option<&SlotSet> {
        self.lookup(&node).map(|index| &self.peers[index].slots)
    }

    /// Returns the config epoch of `node` as this node sees it, or `None` if it is unknown.
    pub fn config_epoch_of(&self, node: NodeId) -> Option<u64> {
        self.lookup(&node).map(|index| self.peers[index].config_epoch)
    }

    /// Returns the owner of a slot as this node sees it, or `None` if the slot is unassigned.
    pub fn owner(&self, slot: u16) -> Option<NodeId> {
        self.slots.owners.get(slot).map(|index| self.peers[index].id)
    }

    /// Returns the owner of a key's slot as this node sees it, or `None` if the slot is unassigned.
    pub fn owner_of_key(&self, key: &[u8]) -> Option<NodeId> {
        self.owner(key_slot(key))
    }

    /// Returns a slot's owner and migration state, in the form that [`decide`](crate::cluster::decide) takes.
    pub fn serving(&self, slot: u16) -> SlotServing {
        let address = |index: PeerIndex| Address::new(self.peers[index].ip.as_str(), self.peers[index].port);
        let owner = match self.slots.owners.get(slot) {
            None => Owner::Nobody,
            Some(index) if index == self.peers.me => Owner::Me,
            Some(index) if self.myself().replica_of == Some(index) => Owner::MyPrimary(address(index)),
            Some(index) => Owner::Other(address(index)),
        };
        SlotServing {
            owner,
            migrating_to: self.open_slots.migrating.get(&slot).map(|index| address(*index)),
            importing: self.open_slots.importing.contains_key(&slot),
        }
    }

    /// Iterates over the slots that this node is migrating, each with its target node.
    pub fn migrating_slots(&self) -> impl Iterator<Item = (u16, NodeId)> + '_ {
        self.open_slots
            .migrating
            .iter()
            .map(|(slot, index)| (*slot, self.peers[*index].id))
    }

    /// Iterates over the slots that this node is importing, each with its source node.
    pub fn importing_slots(&self) -> impl Iterator<Item = (u16, NodeId)> + '_ {
        self.open_slots
            .importing
            .iter()
            .map(|(slot, index)| (*slot, self.peers[*index].id))
    }

    /// Returns the slot map that a client would get from this node.
    pub fn slot_map(&self) -> SlotMap {
        let address = Address::new(self.myself().ip.as_str(), self.config.port);
        SlotMap::from_nodes_text(&self.nodes_text(), &address).unwrap_or_default()
    }

    /// Returns a hash of the node's whole state, the same on every platform and in every language. The cost is linear
    /// in the size of the state.
    #[cfg(feature = "serde")]
    pub fn state_hash(&self) -> u64 {
        crate::saved::hash(self)
    }

    // ---- before and after an input

    pub(super) fn begin(&mut self, now: Millis) {
        // Time 0 is reserved for "never".
        self.now = now.max(1);
        self.outbox.begin_input();
    }

    fn find_link(&self, link: LinkId) -> Result<(), Error> {
        self.links
            .open
            .contains_key(&link)
            .then_some(())
            .ok_or(Error::UnknownLink(link))
    }

    pub(super) fn push(&mut self, output: Output) {
        self.outbox.push(output);
    }

    pub(super) fn trace(&mut self, trace: impl FnOnce(&Self) -> Trace) {
        if self.config.trace {
            let trace = trace(self);
            self.push(Output::Trace(trace));
        }
    }
}
