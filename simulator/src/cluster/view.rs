//! Views of cluster members.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::bus::SlotSet;
use quorate::cluster::node::{ClusterState, Node};

use super::invariants::Checker;
use super::member::Member;
use super::questions::open_slots;
use crate::base::time::Time;
use crate::redis::Redis;
use crate::redis::node_id::machine;
use crate::redis::view::ServerView;

/// The state of a Redis Cluster member: its server, and its view of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct MemberView {
    /// The server's replication state and data. Its group is the node number of the shard's master.
    #[cfg_attr(feature = "serde", serde(flatten))]
    pub server: ServerView,
    /// The node ID, as in `CLUSTER MYID`.
    pub name: String,
    /// The cluster state as this node sees it: `ok` or `fail`; `down` if the node is not running.
    pub state: &'static str,
    /// The node's `currentEpoch`.
    pub epoch: u64,
    /// The node's `configEpoch`, the version of its claim to slots.
    pub config_epoch: u64,
    /// The last epoch in which the node voted (`lastVoteEpoch`).
    pub vote_epoch: u64,
    /// The node's hash slots, as inclusive ranges. A replica has none.
    pub slots: Vec<(u16, u16)>,
    /// The number of hash slots that the node owns.
    pub slot_count: u16,
    /// The open slots: `12182->2` is migrating to node 2, and `12182<-1` is importing from node 1.
    pub open: Vec<String>,
    /// The other nodes, as this node sees them.
    pub peers: Vec<PeerView>,
}

/// A cluster node, as another node sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct PeerView {
    /// The peer's node number; none while its node ID is unknown, as during a handshake.
    pub node: Option<u64>,
    /// The peer's flags as in `CLUSTER NODES`, such as `master` or `slave,fail?`.
    pub flags: String,
    /// The peer's `configEpoch`, the version of its claim to slots.
    pub config_epoch: u64,
    /// The number of hash slots that the peer owns.
    pub slot_count: u16,
}

impl Member {
    pub(super) fn view(&self, redis: &Redis, checker: &Checker, now: Time) -> MemberView {
        let node = self.node();
        let slots = self.claim().map(|(_, slots)| slots);
        let group = redis.follows().unwrap_or(self.id).to_string();
        MemberView {
            server: redis.view(group, checker.tracker().ledger(), now),
            name: self.name.to_string(),
            state: match node.map(Node::state) {
                None => "down",
                Some(ClusterState::Ok) => "ok",
                Some(ClusterState::Fail) => "fail",
            },
            epoch: node.map_or(0, Node::current_epoch),
            config_epoch: node.map_or(0, Node::config_epoch),
            vote_epoch: node.map_or(0, Node::last_vote_epoch),
            slots: slots.map(SlotSet::ranges).unwrap_or_default(),
            slot_count: slots.map_or(0, SlotSet::len),
            open: node.map(open_slots).unwrap_or_default(),
            peers: node.map(peers).unwrap_or_default(),
        }
    }
}

fn peers(node: &Node) -> Vec<PeerView> {
    let others = node.known_nodes().filter(|id| *id != node.id());
    others
        .map(|id| PeerView {
            node: machine(&id),
            flags: node.flags(id).unwrap_or_default().to_string(),
            config_epoch: node.config_epoch_of(id).unwrap_or(0),
            slot_count: node.slots_of(id).map_or(0, SlotSet::len),
        })
        .collect()
}
