//! What a router says: a tagged struct, whose views stand in its handle.

use core::ffi::c_char;
use core::ptr::null;

use quorate::cluster::{MergeError, RouteError, RouterOutput};
use quorate::resp::Value;

use super::address::quorate_cluster_address;
use super::topology::changes_text;
use crate::bytes::quorate_bytes;
use crate::error::*;
use crate::resp::reply::{Kept, quorate_resp_reply};
use crate::text::Texts;

/// What an output of a router is, and which member of `as` it is in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_router_output_kind {
    /// What a newer core says and this header does not know.
    QUORATE_CLUSTER_ROUTER_UNLISTED = 0,
    /// `as.send`: write these bytes to a node in one go, and hand each reply to quorate_cluster_router_reply; or call
    /// quorate_cluster_router_lost.
    QUORATE_CLUSTER_ROUTER_SEND = 1,
    /// `as.refresh`: ask one of these nodes for CLUSTER SLOTS, SHARDS or NODES, and hand the map to
    /// quorate_cluster_router_topology; or call quorate_cluster_router_topology_failed.
    QUORATE_CLUSTER_ROUTER_REFRESH = 2,
    /// `as.done`: a request is over.
    QUORATE_CLUSTER_ROUTER_DONE = 3,
    /// `as.changed`: the map changed.
    QUORATE_CLUSTER_ROUTER_CHANGED = 4,
    /// `as.send.node`, and nothing else of it: the connections to that node lead to a server that is another by now, for behind a name or a
    /// proxy only a new one reaches the new server. What is sent there from now on goes over new ones. The old ones are closed once all that
    /// is under way on them is answered.
    QUORATE_CLUSTER_ROUTER_RECONNECT = 5,
    /// `as.send.id`, and nothing else of it: nobody waits for that send any more, and its connection is of no use. Close it, and call
    /// quorate_cluster_router_lost for all that is under way on it.
    QUORATE_CLUSTER_ROUTER_CLOSE = 6,
}

use quorate_cluster_router_output_kind::*;

/// Commands to be sent. If quorate_cluster_router_is_blocking says so, over a connection of their own.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_send {
    /// What to answer with.
    pub id: u64,
    /// Who gets it.
    pub node: quorate_cluster_address,
    /// The commands as they go over the wire.
    pub wire: quorate_bytes,
    /// How many replies come.
    pub replies: u32,
    /// Whether the connection must have said READONLY: the node is a replica.
    pub readonly: bool,
}

/// A question for the map.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_refresh {
    /// Whom to ask, best first.
    pub nodes: *const quorate_cluster_address,
    /// How many.
    pub count: usize,
}

/// A request that is over.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_done {
    /// Which.
    pub request: u64,
    /// What the nodes replied, errors of theirs too. If there is no reply, the error that was answered last, or a null if nobody
    /// answered.
    pub reply: quorate_resp_reply,
    /// Why there is no reply, in words. Ended by NUL; NULL if there is one.
    pub message: *const c_char,
    /// QUORATE_OK if there is a reply. QUORATE_ERR_UNKNOWN_OUTCOME if the connection was lost behind a write, which may have been done;
    /// QUORATE_ERR_TIMED_OUT if its deadline came first, and nothing was done; QUORATE_ERR_TOO_MANY_REDIRECTS, QUORATE_ERR_TOO_MANY_RETRIES; else as quorate_cluster_plan_new and quorate_cluster_plan_merge.
    pub status: quorate_status,
}

/// A map that changed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_changed {
    /// What changed, as quorate_cluster_map_diff has it. Ended by NUL.
    pub json: *const c_char,
    /// How many changes that are.
    pub count: usize,
}

/// What an output of a router holds. Its kind says which member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_cluster_router_output_as {
    /// QUORATE_CLUSTER_ROUTER_SEND, QUORATE_CLUSTER_ROUTER_RECONNECT, QUORATE_CLUSTER_ROUTER_CLOSE
    pub send: quorate_cluster_send,
    /// QUORATE_CLUSTER_ROUTER_REFRESH
    pub refresh: quorate_cluster_refresh,
    /// QUORATE_CLUSTER_ROUTER_DONE
    pub done: quorate_cluster_done,
    /// QUORATE_CLUSTER_ROUTER_CHANGED
    pub changed: quorate_cluster_changed,
}

/// What the caller must do, or may want to know. Its views are valid until the next poll of the router, or until it is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_router_output {
    /// What it is.
    pub kind: quorate_cluster_router_output_kind,
    /// What it holds, by its kind.
    pub r#as: quorate_cluster_router_output_as,
}

/// The output that was polled last.
#[derive(Default)]
pub(crate) struct Polled {
    texts: Texts,
    nodes: Vec<quorate_cluster_address>,
    wire: Vec<u8>,
    reply: Kept,
}

impl Polled {
    /// Keeps an output, in place of the one before.
    pub(super) fn keep(&mut self, output: RouterOutput) -> quorate_cluster_router_output {
        use quorate_cluster_router_output_as as As;

        self.texts.clear();
        let (kind, of_kind) = match output {
            RouterOutput::Send {
                id,
                node,
                bytes,
                replies,
                readonly,
            } => {
                self.wire = bytes;
                let send = quorate_cluster_send {
                    id,
                    node: quorate_cluster_address::of(&node, &mut self.texts),
                    wire: quorate_bytes::of(&self.wire),
                    replies,
                    readonly,
                };
                (QUORATE_CLUSTER_ROUTER_SEND, As { send })
            }
            RouterOutput::Refresh { nodes } => {
                let address = |node| quorate_cluster_address::of(node, &mut self.texts);
                self.nodes = nodes.iter().map(address).collect();
                let (nodes, count) = (self.nodes.as_ptr(), self.nodes.len());
                let refresh = quorate_cluster_refresh { nodes, count };
                (QUORATE_CLUSTER_ROUTER_REFRESH, As { refresh })
            }
            RouterOutput::Done { request, reply } => match self.done(request, reply) {
                Ok(done) => (QUORATE_CLUSTER_ROUTER_DONE, As { done }),
                // Only a caller who has freed the decoder that the replies lie in comes here.
                Err(_) => (QUORATE_CLUSTER_ROUTER_UNLISTED, As { send: NONE }),
            },
            RouterOutput::Changed(changes) => {
                let changed = quorate_cluster_changed {
                    json: self.texts.keep(&changes_text(&changes)),
                    count: changes.len(),
                };
                (QUORATE_CLUSTER_ROUTER_CHANGED, As { changed })
            }
            RouterOutput::Reconnect { node } => {
                let node = quorate_cluster_address::of(&node, &mut self.texts);
                let send = quorate_cluster_send { node, ..NONE };
                (QUORATE_CLUSTER_ROUTER_RECONNECT, As { send })
            }
            RouterOutput::Close { id } => {
                let send = quorate_cluster_send { id, ..NONE };
                (QUORATE_CLUSTER_ROUTER_CLOSE, As { send })
            }
            // The core's enum may grow; the binding is built with the core it was written for.
            _ => (QUORATE_CLUSTER_ROUTER_UNLISTED, As { send: NONE }),
        };
        quorate_cluster_router_output { kind, r#as: of_kind }
    }

    fn done(&mut self, request: u64, reply: Result<Value, RouteError>) -> Result<quorate_cluster_done, quorate_status> {
        let (mut status, mut message) = (QUORATE_OK, null());
        let kept = match &reply {
            Ok(value) => self.reply.keep(value),
            Err(error) => {
                status = quorate_status::of_code(error.code());
                message = self.texts.keep(&error.to_string());
                self.reply.keep(answered(error).unwrap_or(&Value::Null))
            }
        };
        let reply = kept.or_else(|refused| {
            status = refused;
            self.reply.keep(&Value::Null)
        });
        Ok(quorate_cluster_done {
            request,
            reply: reply?,
            message,
            status,
        })
    }
}

const NONE: quorate_cluster_send = quorate_cluster_send {
    id: 0,
    node: quorate_cluster_address { host: null(), port: 0 },
    wire: quorate_bytes { data: null(), len: 0 },
    replies: 0,
    readonly: false,
};

/// What a node answered last to a request that has no reply.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn answered(error: &RouteError) -> Option<&Value> {
    match error {
        RouteError::TooManyRetries { last, .. } => last.as_ref(),
        RouteError::Merge(MergeError::Failed { failed, .. }) => failed.iter().find_map(|part| part.error.as_ref()),
        RouteError::Merge(MergeError::Unexpected { found, .. }) => Some(found),
        _ => None,
    }
}
