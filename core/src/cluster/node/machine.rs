//! The node's state machine: inputs are methods, and outputs are drained with [`Node::poll`].

use alloc::borrow::ToOwned;
use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;

use super::config::Config;
use super::failover::election::Election;
use super::failover::manual::ManualFailover;
use super::gossip::links::Link;
use super::peers::table::{Peer, PeerIndex, SlotTable};
use super::reports::error::Error;
use super::reports::output::{ClusterState, Output};
use super::reports::trace::Trace;
use crate::cluster::bus::{Body, BusError, Message, MessageFlags, NodeFlags, NodeId, SlotSet};
use crate::cluster::{Address, Owner, SLOTS, SlotMap, SlotServing, key_slot};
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
pub struct Node {
    pub(super) config: Config,
    pub(super) random: Random,
    /// The time of the current input.
    pub(super) now: Millis,
    pub(super) peers: Vec<Peer>,
    pub(super) free: Vec<PeerIndex>,
    /// The known peers, sorted by node ID.
    pub(super) order: Vec<(NodeId, PeerIndex)>,
    pub(super) me: PeerIndex,
    /// The empty set that all peers without slots share.
    pub(super) no_slots: SlotSet,
    pub(super) owners: SlotTable,
    /// Slots that their owner no longer claims, and that no other node has claimed yet.
    pub(super) unclaimed: SlotSet,
    pub(super) migrating: BTreeMap<u16, PeerIndex>,
    pub(super) importing: BTreeMap<u16, PeerIndex>,
    /// The key count of each non-empty slot.
    pub(super) keys: BTreeMap<u16, u64>,
    pub(super) current_epoch: u64,
    pub(super) last_vote_epoch: u64,
    pub(super) state: ClusterState,
    /// The number of masters with slots.
    pub(super) size: u32,
    pub(super) links: BTreeMap<LinkId, Link>,
    pub(super) next_link: LinkId,
    pub(super) ticks: u64,
    pub(super) suspects: usize,
    pub(super) first_state_check: Option<Millis>,
    pub(super) among_minority: Option<Millis>,
    /// The blacklist: nodes that must not be added again, each with its expiry in seconds of Unix time.
    pub(super) forgotten: BTreeMap<NodeId, u64>,
    pub(super) election: Election,
    pub(super) manual: ManualFailover,
    pub(super) offset: u64,
    pub(super) replication: ReplicationLink,
    /// Whether the driver was asked to replicate a master.
    pub(super) replicating: bool,
    pub(super) todo: Todo,
    pub(super) sent: [u64; 11],
    pub(super) received: [u64; 11],
    outputs: VecDeque<Item>,
    /// The index in `outputs` of the current input's first output.
    #[cfg_attr(feature = "serde", serde(rename = "mark"))]
    input_start: usize,
    /// Whether a write is queued and not polled yet: without fsync at index 0, with fsync at index 1.
    queued: [bool; 2],
    next_ticket: Ticket,
    waiting: Option<Ticket>,
}

/// Work deferred to the end of an input (`clusterBeforeSleep`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Todo {
    pub(super) manual_failover: bool,
    pub(super) failover: bool,
    pub(super) update_state: bool,
    pub(super) save: bool,
    pub(super) fsync: bool,
}

/// An entry of the output queue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[allow(
    clippy::large_enum_variant,
    reason = "nearly all of them are outputs, and boxing each would cost more"
)]
enum Item {
    Output(Output),
    Persist { fsync: bool },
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
        node.me = node.add_peer(node.config.id, flags).unwrap_or(0);
        node.apply_config_to_myself();
        node.save(true);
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
        node.todo.update_state = true;
        node.finish();
        Ok(node)
    }

    pub(super) fn empty(config: Config, now: Millis) -> Self {
        let random = Random::new(config.seed);
        Self {
            config,
            random,
            now: now.max(1),
            peers: Vec::new(),
            free: Vec::new(),
            order: Vec::new(),
            me: 0,
            no_slots: SlotSet::new(),
            owners: SlotTable::new(),
            unclaimed: SlotSet::new(),
            migrating: BTreeMap::new(),
            importing: BTreeMap::new(),
            keys: BTreeMap::new(),
            current_epoch: 0,
            last_vote_epoch: 0,
            state: ClusterState::Fail,
            size: 1,
            links: BTreeMap::new(),
            next_link: 1,
            ticks: 0,
            suspects: 0,
            first_state_check: None,
            among_minority: None,
            forgotten: BTreeMap::new(),
            election: Election::default(),
            manual: ManualFailover::default(),
            offset: 0,
            replication: ReplicationLink::Down { since: now.max(1) },
            replicating: false,
            todo: Todo::default(),
            sent: [0; 11],
            received: [0; 11],
            outputs: VecDeque::new(),
            input_start: 0,
            queued: [false; 2],
            next_ticket: 1,
            waiting: None,
        }
    }

    fn apply_config_to_myself(&mut self) {
        let me = &mut self.peers[self.me];
        self.config.announce_ip.clone_into(&mut me.ip);
        me.port = self.config.port;
        me.other_port = self.config.other_port;
        me.bus_port = self.config.bus_port;
        self.config.hostname.clone_into(&mut me.hostname);
        me.clear(NodeFlags::NO_FAILOVER);
        if self.config.replica_no_failover {
            me.set(NodeFlags::NO_FAILOVER);
        }
    }

    /// Returns the next output, or `None` if there is none or a write still awaits [`persisted`](Self::persisted).
    pub fn poll(&mut self) -> Option<Output> {
        if self.waiting.is_some() {
            return None;
        }
        match self.outputs.pop_front()? {
            Item::Output(output) => Some(output),
            Item::Persist { fsync } => {
                self.queued[usize::from(fsync)] = false;
                let ticket = self.next_ticket;
                self.next_ticket += 1;
                self.waiting = fsync.then_some(ticket);
                Some(Output::Persist {
                    ticket,
                    text: self.file_text(),
                    fsync,
                })
            }
        }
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
        self.cron();
        self.finish();
    }

    /// Registers an inbound bus connection from `peer_ip` to the local address `own_ip`. Returns its link ID.
    pub fn accept(&mut self, peer_ip: &str, own_ip: &str, now: Millis) -> LinkId {
        self.begin(now);
        let id = self.new_link(None, true);
        if let Some(link) = self.links.get_mut(&id) {
            peer_ip.clone_into(&mut link.peer_ip);
            own_ip.clone_into(&mut link.own_ip);
        }
        id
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
        if let Some(link) = self.links.get_mut(&link) {
            link.decoder.feed(bytes);
        }
        let mut first: Option<BusError> = None;
        while let Some(open) = self.links.get_mut(&link) {
            match open.decoder.poll() {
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
        self.offset = offset;
        self.replication = link;
        self.finish();
    }

    /// Sets the number of keys in a slot. A slot above 16383 is ignored.
    pub fn set_keys(&mut self, slot: u16, keys: u64) {
        if slot >= SLOTS || keys == 0 {
            self.keys.remove(&slot);
        } else {
            self.keys.insert(slot, keys);
        }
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
        if ticket == 0 || ticket >= self.next_ticket {
            return Err(Error::UnknownTicket(ticket));
        }
        if self.waiting == Some(ticket) {
            self.waiting = None;
        }
        Ok(())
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
        self.state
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
        self.current_epoch
    }

    /// Returns this node's own config epoch.
    pub fn config_epoch(&self) -> u64 {
        self.myself().config_epoch
    }

    /// Returns the epoch in which this node last voted.
    pub fn last_vote_epoch(&self) -> u64 {
        self.last_vote_epoch
    }

    /// Returns the number of masters with slots, as last counted (`cluster_size`).
    pub fn size(&self) -> u32 {
        self.size
    }

    /// Iterates over the IDs of all known nodes, including this one, in ascending order.
    pub fn known_nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.order.iter().map(|(id, _)| *id)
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
        self.owners.get(slot).map(|index| self.peers[index].id)
    }

    /// Returns the owner of a key's slot as this node sees it, or `None` if the slot is unassigned.
    pub fn owner_of_key(&self, key: &[u8]) -> Option<NodeId> {
        self.owner(key_slot(key))
    }

    /// Returns a slot's owner and migration state, in the form that [`decide`](crate::cluster::decide) takes.
    pub fn serving(&self, slot: u16) -> SlotServing {
        let address = |index: PeerIndex| Address::new(self.peers[index].ip.as_str(), self.peers[index].port);
        let owner = match self.owners.get(slot) {
            None => Owner::Nobody,
            Some(index) if index == self.me => Owner::Me,
            Some(index) if self.myself().replica_of == Some(index) => Owner::MyPrimary(address(index)),
            Some(index) => Owner::Other(address(index)),
        };
        SlotServing {
            owner,
            migrating_to: self.migrating.get(&slot).map(|index| address(*index)),
            importing: self.importing.contains_key(&slot),
        }
    }

    /// Iterates over the slots that this node is migrating, each with its target node.
    pub fn migrating_slots(&self) -> impl Iterator<Item = (u16, NodeId)> + '_ {
        self.migrating
            .iter()
            .map(|(slot, index)| (*slot, self.peers[*index].id))
    }

    /// Iterates over the slots that this node is importing, each with its source node.
    pub fn importing_slots(&self) -> impl Iterator<Item = (u16, NodeId)> + '_ {
        self.importing
            .iter()
            .map(|(slot, index)| (*slot, self.peers[*index].id))
    }

    /// Returns the slot map that a client would get from this node.
    pub fn slot_map(&self) -> SlotMap {
        let address = Address::new(self.myself().ip.as_str(), self.config.port);
        SlotMap::from_nodes(self.nodes_text().as_bytes(), &address).unwrap_or_default()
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
        self.input_start = self.outputs.len();
    }

    /// Runs the deferred work, as the server does before it waits for the next event (`clusterBeforeSleep`).
    pub(super) fn finish(&mut self) {
        let (mut save, mut fsync, mut again) = (false, false, false);
        // Each round runs the work that the previous one deferred. A waiting manual failover defers itself every time,
        // so it is left for the next input.
        for _ in 0..4 {
            let todo = core::mem::take(&mut self.todo);
            if todo == Todo::default() {
                break;
            }
            if todo.manual_failover && !again {
                if self.myself().is_replica() {
                    self.handle_manual_failover();
                    self.handle_failover();
                }
                again = core::mem::take(&mut self.todo.manual_failover);
            } else if todo.failover {
                self.handle_failover();
            }
            if todo.update_state {
                self.update_state();
            }
            save |= todo.save;
            fsync |= todo.save && todo.fsync;
        }
        self.todo.manual_failover |= again;
        if save {
            self.save(fsync);
        }
    }

    /// Queues a write of `nodes.conf`. A write with fsync goes before all other outputs of the current input.
    pub(super) fn save(&mut self, fsync: bool) {
        if self.queued[1] || (!fsync && self.queued[0]) {
            return;
        }
        self.queued[usize::from(fsync)] = true;
        match fsync {
            true => self
                .outputs
                .insert(self.input_start.min(self.outputs.len()), Item::Persist { fsync }),
            false => self.outputs.push_back(Item::Persist { fsync }),
        }
    }

    fn find_link(&self, link: LinkId) -> Result<(), Error> {
        self.links
            .contains_key(&link)
            .then_some(())
            .ok_or(Error::UnknownLink(link))
    }

    pub(super) fn push(&mut self, output: Output) {
        self.outputs.push_back(Item::Output(output));
    }

    pub(super) fn trace(&mut self, trace: impl FnOnce(&Self) -> Trace) {
        if self.config.trace {
            let trace = trace(self);
            self.push(Output::Trace(trace));
        }
    }
}
