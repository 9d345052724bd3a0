//! The actions and events that a node emits.

use alloc::string::String;
use alloc::vec::Vec;

use super::trace::Trace;
use crate::cluster::bus::{Message, NodeId, SlotSet};
use crate::cluster::node::machine::{LinkId, Millis, Ticket};

/// The state of the cluster as one node sees it (`cluster_state`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ClusterState {
    /// The cluster is up, and the node serves its slots.
    Ok,
    /// The cluster is down, and the node replies with `CLUSTERDOWN`.
    Fail,
}

/// An action that the driver must carry out for a cluster node, or an event that it may observe.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// Open a connection to another node's cluster bus. Report the result with
    /// [`Node::connected`](crate::cluster::node::Node::connected) or [`Node::disconnected`](crate::cluster::node::Node::disconnected).
    Connect {
        /// The ID of the new connection.
        link: LinkId,
        /// The IP address to connect to.
        ip: String,
        /// The cluster bus port to connect to.
        port: u16,
    },
    /// Close a cluster bus connection. There is no need to report that it closed.
    Close {
        /// The ID of the connection to close.
        link: LinkId,
    },
    /// Send a cluster bus message.
    Send {
        /// The ID of the connection to send on.
        link: LinkId,
        /// The message. [`Message::encode`] returns its bytes.
        message: Message,
    },
    /// Replace the node's `nodes.conf` with this text. [`Node::restore`](crate::cluster::node::Node::restore) reads it after a
    /// restart.
    Persist {
        /// The ID with which to confirm the write.
        ticket: Ticket,
        /// The whole file, in the format of `nodes.conf`.
        text: String,
        /// Whether the file must be synced to disk. If so, the node emits nothing more until
        /// [`Node::persisted`](crate::cluster::node::Node::persisted) is called. Otherwise no confirmation is needed.
        fsync: bool,
    },
    /// Start replicating the given master (`replicationSetMaster`).
    BecomeReplicaOf {
        /// The master's node ID.
        node: NodeId,
        /// The master's IP address.
        ip: String,
        /// The master's client port.
        port: u16,
    },
    /// Stop replicating, and keep the data (`replicationUnsetMaster`).
    BecomePrimary,
    /// The cluster went up or down, as this node sees it.
    StateChanged {
        /// The new cluster state.
        state: ClusterState,
    },
    /// Other nodes own these slots now. Delete their keys (`delKeysInSlot`).
    SlotsLost {
        /// The lost slots that hold keys.
        slots: SlotSet,
    },
    /// Delete all keys, because this replica executed `CLUSTER RESET`.
    DeleteAllKeys,
    /// Pause client writes, so that a replica can catch up for a manual failover.
    PauseWrites {
        /// The time at which the pause ends at the latest, in milliseconds of Unix time.
        until: Millis,
    },
    /// Resume client writes after a pause.
    ResumeWrites,
    /// A pub/sub message from another node, to deliver to local subscribers.
    Published {
        /// The channel name.
        channel: Vec<u8>,
        /// The published payload.
        message: Vec<u8>,
        /// Whether the message was published with `SPUBLISH`.
        sharded: bool,
    },
    /// A message from another node, to deliver to a Redis module.
    ModuleMessage {
        /// The sender's node ID.
        from: NodeId,
        /// The module ID.
        module: u64,
        /// The message type, defined by the module.
        kind: u8,
        /// The payload, defined by the module.
        payload: Vec<u8>,
    },
    /// A diagnostic event that explains a decision. Emitted only with [`Config::trace`](crate::cluster::node::Config::trace).
    Trace(Trace),
}
