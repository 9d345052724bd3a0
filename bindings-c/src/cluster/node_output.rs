//! What a node of a cluster says: a tagged struct, whose views stand in its handle.

use core::ffi::c_char;

use quorate::cluster::node::{ClusterState, Output};

use super::address::quorate_cluster_address;
use crate::bytes::quorate_bytes;
use crate::text::{Texts, TraceJson};

/// Whether a node takes the cluster to be working.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_state {
    /// It answers CLUSTERDOWN.
    QUORATE_CLUSTER_FAIL = 0,
    /// It serves its slots.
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

/// What an output of a node is, and which member of `as` it is in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_node_output_kind {
    /// What a newer core says and this header does not know.
    QUORATE_CLUSTER_NODE_UNLISTED = 0,
    /// `as.connect`: open a connection to the bus of a node, then call quorate_cluster_node_connected or
    /// quorate_cluster_node_disconnected.
    QUORATE_CLUSTER_NODE_CONNECT = 1,
    /// `as.close`: close this connection. Nothing needs to be said of it again.
    QUORATE_CLUSTER_NODE_CLOSE = 2,
    /// `as.send`: send a message.
    QUORATE_CLUSTER_NODE_SEND = 3,
    /// `as.persist`: write the node's file in place of what was written before: it is what quorate_cluster_node_restore takes.
    QUORATE_CLUSTER_NODE_PERSIST = 4,
    /// `as.primary`: replicate that node from now on.
    QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF = 5,
    /// Stop replicating, and keep the data.
    QUORATE_CLUSTER_NODE_BECOME_PRIMARY = 6,
    /// `as.state`: the cluster works from now on, or is down, to this node.
    QUORATE_CLUSTER_NODE_STATE_CHANGED = 7,
    /// `as.slots_lost`: other nodes own these slots now. Delete their keys.
    QUORATE_CLUSTER_NODE_SLOTS_LOST = 8,
    /// Delete all keys: CLUSTER RESET of a replica.
    QUORATE_CLUSTER_NODE_DELETE_ALL_KEYS = 9,
    /// `as.pause_until`: hold the clients' writes back until that time at the most, so that a replica can catch up.
    QUORATE_CLUSTER_NODE_PAUSE_WRITES = 10,
    /// Take the clients' writes again.
    QUORATE_CLUSTER_NODE_RESUME_WRITES = 11,
    /// `as.published`: a message for the subscribers of a channel.
    QUORATE_CLUSTER_NODE_PUBLISHED = 12,
    /// `as.module_message`: a message for a module.
    QUORATE_CLUSTER_NODE_MODULE_MESSAGE = 13,
    /// `as.trace`: why something happened, or did not.
    QUORATE_CLUSTER_NODE_TRACE = 14,
}

use quorate_cluster_node_output_kind::*;

/// A connection to be opened.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_connect {
    /// What it is called from now on.
    pub link: u64,
    /// Where to: an IP address, and the port of a bus.
    pub address: quorate_cluster_address,
}

/// A message to be sent.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_send {
    /// Over which connection.
    pub link: u64,
    /// The message as it goes over the wire.
    pub wire: quorate_bytes,
}

/// What must survive a restart.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_persist {
    /// What to answer with.
    pub ticket: u64,
    /// The whole file, as nodes.conf has it. Ended by NUL.
    pub text: *const c_char,
    /// Whether it has to be on the disk: then nothing else is given out until quorate_cluster_node_persisted. If not, nothing needs to
    /// be answered.
    pub fsync: bool,
}

/// A primary to be replicated.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_primary {
    /// Its name. Ended by NUL.
    pub id: *const c_char,
    /// Where it is for clients.
    pub address: quorate_cluster_address,
}

/// Slots that are another's.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_slots {
    /// Which, in order.
    pub slots: *const u16,
    /// How many.
    pub count: usize,
}

/// A message for subscribers.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_published {
    /// On which channel.
    pub channel: quorate_bytes,
    /// What it says.
    pub message: quorate_bytes,
    /// Whether it came by SPUBLISH.
    pub sharded: bool,
}

/// A message for a module.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_module_message {
    /// The name of who sent it. Ended by NUL.
    pub from: *const c_char,
    /// Which module.
    pub module: u64,
    /// What it says.
    pub payload: quorate_bytes,
    /// What kind it is, as the module likes.
    pub kind: u8,
}

/// Why something happened, or did not. Only with `trace` of the settings.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_trace {
    /// What happened, in snake case, such as "vote_refused". Ended by NUL.
    pub kind: *const c_char,
    /// What goes with it, as a JSON object in one line, by name. Ended by NUL.
    pub json: *const c_char,
}

/// What an output of a node holds. Its kind says which member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_cluster_node_output_as {
    /// QUORATE_CLUSTER_NODE_CONNECT
    pub connect: quorate_cluster_node_connect,
    /// QUORATE_CLUSTER_NODE_CLOSE: which link
    pub close: u64,
    /// QUORATE_CLUSTER_NODE_SEND
    pub send: quorate_cluster_node_send,
    /// QUORATE_CLUSTER_NODE_PERSIST
    pub persist: quorate_cluster_node_persist,
    /// QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF
    pub primary: quorate_cluster_node_primary,
    /// QUORATE_CLUSTER_NODE_STATE_CHANGED
    pub state: quorate_cluster_state,
    /// QUORATE_CLUSTER_NODE_SLOTS_LOST
    pub slots_lost: quorate_cluster_slots,
    /// QUORATE_CLUSTER_NODE_PAUSE_WRITES: in milliseconds of Unix time
    pub pause_until: u64,
    /// QUORATE_CLUSTER_NODE_PUBLISHED
    pub published: quorate_cluster_node_published,
    /// QUORATE_CLUSTER_NODE_MODULE_MESSAGE
    pub module_message: quorate_cluster_node_module_message,
    /// QUORATE_CLUSTER_NODE_TRACE
    pub trace: quorate_cluster_node_trace,
}

/// What the caller must do, or may want to know. Its views are valid until the next poll of the node, or until it is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_output {
    /// What it is.
    pub kind: quorate_cluster_node_output_kind,
    /// What it holds, by its kind.
    pub r#as: quorate_cluster_node_output_as,
}

/// The output that was polled last.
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
    /// Keeps an output, in place of the one before.
    pub(super) fn keep(&mut self, output: Output) -> quorate_cluster_node_output {
        use quorate_cluster_node_output_as as As;

        let texts = &mut self.texts;
        texts.clear();
        let address = |ip: &str, port, texts: &mut Texts| quorate_cluster_address {
            host: texts.keep(ip),
            port,
        };
        let nothing = As { close: 0 };
        let (kind, of_kind) = match output {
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
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => (QUORATE_CLUSTER_NODE_UNLISTED, nothing),
        };
        quorate_cluster_node_output { kind, r#as: of_kind }
    }
}
