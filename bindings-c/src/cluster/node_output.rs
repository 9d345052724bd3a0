//! Cluster node outputs.

use core::ffi::c_char;

use quorate::cluster::node::{ClusterState, Output};

use super::address::quorate_cluster_address;
use crate::bytes::quorate_bytes;
use crate::text::{Texts, TraceJson};

/// {@core cluster::node::ClusterState}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_state {
    QUORATE_CLUSTER_FAIL = 0,
    QUORATE_CLUSTER_OK = 1,
}

impl quorate_cluster_state {
    pub(super) fn of(state: ClusterState) -> Self {
        match state {
            ClusterState::Ok => Self::QUORATE_CLUSTER_OK,
            ClusterState::Fail => Self::QUORATE_CLUSTER_FAIL,
        }
    }
}

/// The kind of a cluster node's output, which selects the member of its union `as`. {@members cluster::node::Output}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_node_output_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_CLUSTER_NODE_UNLISTED = 0,
    /// {@core} See `as.connect`.
    QUORATE_CLUSTER_NODE_CONNECT = 1,
    /// {@core} See `as.close`.
    QUORATE_CLUSTER_NODE_CLOSE = 2,
    /// {@core} See `as.send`.
    QUORATE_CLUSTER_NODE_SEND = 3,
    /// {@core} See `as.persist`.
    QUORATE_CLUSTER_NODE_PERSIST = 4,
    /// {@core} See `as.primary`.
    QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF = 5,
    QUORATE_CLUSTER_NODE_BECOME_PRIMARY = 6,
    /// {@core} See `as.state`.
    QUORATE_CLUSTER_NODE_STATE_CHANGED = 7,
    /// {@core} See `as.slots_lost`.
    QUORATE_CLUSTER_NODE_SLOTS_LOST = 8,
    QUORATE_CLUSTER_NODE_DELETE_ALL_KEYS = 9,
    /// {@core} See `as.pause_until`.
    QUORATE_CLUSTER_NODE_PAUSE_WRITES = 10,
    QUORATE_CLUSTER_NODE_RESUME_WRITES = 11,
    /// {@core} See `as.published`.
    QUORATE_CLUSTER_NODE_PUBLISHED = 12,
    /// {@core} See `as.module_message`.
    QUORATE_CLUSTER_NODE_MODULE_MESSAGE = 13,
    /// {@core} See `as.trace`.
    QUORATE_CLUSTER_NODE_TRACE = 14,
}

use quorate_cluster_node_output_kind::*;

/// A request to connect to another node's cluster bus. {@members cluster::node::Output::Connect}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_connect {
    pub link: u64,
    /// The IP address and the cluster bus port to connect to.
    pub address: quorate_cluster_address,
}

/// A cluster bus message to send. {@members cluster::node::Output::Send}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_send {
    pub link: u64,
    /// The encoded message, ready to write.
    pub wire: quorate_bytes,
}

/// A request to replace the node's `nodes.conf`. {@members cluster::node::Output::Persist}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_persist {
    pub ticket: u64,
    /// {@core} NUL-terminated.
    pub text: *const c_char,
    pub fsync: bool,
}

/// The master that a node must start replicating.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_primary {
    /// The master's node ID, NUL-terminated.
    pub id: *const c_char,
    /// The master's IP address and client port.
    pub address: quorate_cluster_address,
}

/// Slots that a node has lost to other nodes, and whose keys it must delete.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_slots {
    /// The lost slots that hold keys, in ascending order.
    pub slots: *const u16,
    /// The number of elements in `slots`.
    pub count: usize,
}

/// {@core cluster::node::Output::Published}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_published {
    pub channel: quorate_bytes,
    pub message: quorate_bytes,
    pub sharded: bool,
}

/// {@core cluster::node::Output::ModuleMessage}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_module_message {
    /// {@core} NUL-terminated.
    pub from: *const c_char,
    pub module: u64,
    pub payload: quorate_bytes,
    pub kind: u8,
}

/// A diagnostic that explains a decision of a cluster node. Emitted only if the setting `trace` is on.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_trace {
    /// The type of the diagnostic in snake case, such as "vote_refused". NUL-terminated.
    pub kind: *const c_char,
    /// The diagnostic's fields, as a NUL-terminated JSON object on one line.
    pub json: *const c_char,
}

/// The payload of a cluster node's output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_cluster_node_output_as {
    /// The payload of QUORATE_CLUSTER_NODE_CONNECT.
    pub connect: quorate_cluster_node_connect,
    /// For QUORATE_CLUSTER_NODE_CLOSE: the ID of the connection to close.
    pub close: u64,
    /// The payload of QUORATE_CLUSTER_NODE_SEND.
    pub send: quorate_cluster_node_send,
    /// The payload of QUORATE_CLUSTER_NODE_PERSIST.
    pub persist: quorate_cluster_node_persist,
    /// The payload of QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF.
    pub primary: quorate_cluster_node_primary,
    /// For QUORATE_CLUSTER_NODE_STATE_CHANGED: the new cluster state.
    pub state: quorate_cluster_state,
    /// The payload of QUORATE_CLUSTER_NODE_SLOTS_LOST.
    pub slots_lost: quorate_cluster_slots,
    /// For QUORATE_CLUSTER_NODE_PAUSE_WRITES: the time at which the pause ends at the latest, in milliseconds of Unix
    /// time.
    pub pause_until: u64,
    /// The payload of QUORATE_CLUSTER_NODE_PUBLISHED.
    pub published: quorate_cluster_node_published,
    /// The payload of QUORATE_CLUSTER_NODE_MODULE_MESSAGE.
    pub module_message: quorate_cluster_node_module_message,
    /// The payload of QUORATE_CLUSTER_NODE_TRACE.
    pub trace: quorate_cluster_node_trace,
}

/// An action that the driver must carry out for a cluster node, or a notification. Its views are valid until the next
/// poll, or until the node is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_cluster_node_output_kind,
    /// The payload for this `kind`.
    pub r#as: quorate_cluster_node_output_as,
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(crate) struct Polled {
    texts: Texts,
    trace: Option<TraceJson>,
    /// A message, or the payload of one.
    data: Vec<u8>,
    channel: Vec<u8>,
    slots: Vec<u16>,
}

impl Polled {
    /// Converts an output and stores its data, which invalidates the views of the previous one.
    pub(super) fn keep(&mut self, output: Output) -> quorate_cluster_node_output {
        use quorate_cluster_node_output_as as As;

        let texts = &mut self.texts;
        texts.clear();
        let address = |ip: &str, port, texts: &mut Texts| quorate_cluster_address {
            host: texts.keep(ip),
            port,
        };
        let nothing = As { close: 0 };
        let (kind, member) = match output {
            Output::Connect { link, ip, port } => {
                let address = address(&ip, port, texts);
                let connect = quorate_cluster_node_connect { link, address };
                (QUORATE_CLUSTER_NODE_CONNECT, As { connect })
            }
            Output::Close { link } => (QUORATE_CLUSTER_NODE_CLOSE, As { close: link }),
            Output::Send { link, message } => {
                self.data.clear();
                message.encode_into(&mut self.data);
                let wire = quorate_bytes::of(&self.data);
                let send = quorate_cluster_node_send { link, wire };
                (QUORATE_CLUSTER_NODE_SEND, As { send })
            }
            Output::Persist { ticket, text, fsync } => {
                let text = texts.keep(&text);
                let persist = quorate_cluster_node_persist { ticket, text, fsync };
                (QUORATE_CLUSTER_NODE_PERSIST, As { persist })
            }
            Output::BecomeReplicaOf { node, ip, port } => {
                let primary = quorate_cluster_node_primary {
                    id: texts.keep(&node.text()),
                    address: address(&ip, port, texts),
                };
                (QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF, As { primary })
            }
            Output::BecomePrimary => (QUORATE_CLUSTER_NODE_BECOME_PRIMARY, nothing),
            Output::StateChanged { state } => {
                let state = quorate_cluster_state::of(state);
                (QUORATE_CLUSTER_NODE_STATE_CHANGED, As { state })
            }
            Output::SlotsLost { slots } => {
                self.slots = slots.iter().collect();
                let slots_lost = quorate_cluster_slots {
                    slots: self.slots.as_ptr(),
                    count: self.slots.len(),
                };
                (QUORATE_CLUSTER_NODE_SLOTS_LOST, As { slots_lost })
            }
            Output::DeleteAllKeys => (QUORATE_CLUSTER_NODE_DELETE_ALL_KEYS, nothing),
            Output::PauseWrites { until } => (QUORATE_CLUSTER_NODE_PAUSE_WRITES, As { pause_until: until }),
            Output::ResumeWrites => (QUORATE_CLUSTER_NODE_RESUME_WRITES, nothing),
            Output::Published {
                channel,
                message,
                sharded,
            } => {
                (self.channel, self.data) = (channel, message);
                let published = quorate_cluster_node_published {
                    channel: quorate_bytes::of(&self.channel),
                    message: quorate_bytes::of(&self.data),
                    sharded,
                };
                (QUORATE_CLUSTER_NODE_PUBLISHED, As { published })
            }
            Output::ModuleMessage {
                from,
                module,
                kind,
                payload,
            } => {
                self.data = payload;
                let module_message = quorate_cluster_node_module_message {
                    from: texts.keep(&from.text()),
                    module,
                    payload: quorate_bytes::of(&self.data),
                    kind,
                };
                (QUORATE_CLUSTER_NODE_MODULE_MESSAGE, As { module_message })
            }
            Output::Trace(trace) => {
                let trace = self.trace.insert(TraceJson::of(&trace));
                let trace = quorate_cluster_node_trace {
                    kind: trace.kind.as_ptr(),
                    json: trace.json.as_ptr(),
                };
                (QUORATE_CLUSTER_NODE_TRACE, As { trace })
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_CLUSTER_NODE_UNLISTED, nothing),
        };
        quorate_cluster_node_output { kind, r#as: member }
    }
}
