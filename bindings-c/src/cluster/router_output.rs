//! Router outputs.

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

/// The kind of a router's output, which selects the member of its union `as`. {@members cluster::RouterOutput}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_router_output_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_CLUSTER_ROUTER_UNLISTED = 0,
    /// {@core} See `as.send`.
    QUORATE_CLUSTER_ROUTER_SEND = 1,
    /// {@core} See `as.refresh`.
    QUORATE_CLUSTER_ROUTER_REFRESH = 2,
    /// {@core} See `as.done`.
    QUORATE_CLUSTER_ROUTER_DONE = 3,
    /// The slot map changed. See `as.changed`.
    QUORATE_CLUSTER_ROUTER_CHANGED = 4,
    /// {@core} Only `as.send.node` is set.
    QUORATE_CLUSTER_ROUTER_RECONNECT = 5,
    /// {@core} Only `as.send.id` is set.
    QUORATE_CLUSTER_ROUTER_CLOSE = 6,
}

use quorate_cluster_router_output_kind::*;

/// Commands to write to a node. Use a dedicated connection if quorate_cluster_router_is_blocking returns true for `id`.
/// {@members cluster::RouterOutput::Send}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_send {
    pub id: u64,
    pub node: quorate_cluster_address,
    /// {@core bytes}
    pub wire: quorate_bytes,
    pub replies: u32,
    pub readonly: bool,
}

/// A request to fetch the slot map. {@members cluster::RouterOutput::Refresh}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_refresh {
    pub nodes: *const quorate_cluster_address,
    /// The number of elements in `nodes`.
    pub count: usize,
}

/// The result of a completed request. {@members cluster::RouterOutput::Done}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_done {
    pub request: u64,
    /// The reply, which may be a server error. If `status` is an error, this is the error reply or unexpected reply
    /// that caused it, or a RESP null if there is none.
    pub reply: quorate_resp_reply,
    /// The NUL-terminated reason why the request failed, or NULL if there is a reply.
    pub message: *const c_char,
    /// QUORATE_OK if there is a reply. QUORATE_ERR_UNKNOWN_OUTCOME if the connection was lost after a write was sent,
    /// which may have been executed. QUORATE_ERR_TIMED_OUT if the deadline passed and the request had no effect.
    /// Otherwise QUORATE_ERR_TOO_MANY_REDIRECTS, QUORATE_ERR_TOO_MANY_RETRIES, or an error of quorate_cluster_plan_new
    /// or quorate_cluster_plan_merge.
    pub status: quorate_status,
}

/// A change of a router's slot map.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_changed {
    /// The changes, as a NUL-terminated JSON array in the format of quorate_cluster_map_diff.
    pub json: *const c_char,
    /// The number of changes in the array.
    pub count: usize,
}

/// The payload of a router's output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_cluster_router_output_as {
    /// The payload of QUORATE_CLUSTER_ROUTER_SEND, QUORATE_CLUSTER_ROUTER_RECONNECT and QUORATE_CLUSTER_ROUTER_CLOSE.
    pub send: quorate_cluster_send,
    /// The payload of QUORATE_CLUSTER_ROUTER_REFRESH.
    pub refresh: quorate_cluster_refresh,
    /// The payload of QUORATE_CLUSTER_ROUTER_DONE.
    pub done: quorate_cluster_done,
    /// The payload of QUORATE_CLUSTER_ROUTER_CHANGED.
    pub changed: quorate_cluster_changed,
}

/// An action that the caller must carry out for a router, or a notification. Its views are valid until the next poll,
/// or until the router is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_router_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_cluster_router_output_kind,
    /// The payload for this `kind`.
    pub r#as: quorate_cluster_router_output_as,
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(crate) struct Polled {
    texts: Texts,
    nodes: Vec<quorate_cluster_address>,
    wire: Vec<u8>,
    reply: Kept,
}

impl Polled {
    /// Converts an output and stores its data, which invalidates the views of the previous one.
    pub(super) fn keep(&mut self, output: RouterOutput) -> quorate_cluster_router_output {
        use quorate_cluster_router_output_as as As;

        self.texts.clear();
        let (kind, member) = match output {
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
                // Reached only if the caller has freed the decoder that holds the replies.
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
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_CLUSTER_ROUTER_UNLISTED, As { send: NONE }),
        };
        quorate_cluster_router_output { kind, r#as: member }
    }

    fn done(&mut self, request: u64, reply: Result<Value, RouteError>) -> Result<quorate_cluster_done, quorate_status> {
        let (mut status, mut message) = (QUORATE_OK, null());
        let kept = match &reply {
            Ok(value) => self.reply.keep(value),
            Err(error) => {
                status = quorate_status::of_code(error.code());
                message = self.texts.keep(&error.to_string());
                self.reply.keep(failure_reply(error).unwrap_or(&Value::Null))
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

/// Returns the node's reply that caused a request to fail, if there is one.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn failure_reply(error: &RouteError) -> Option<&Value> {
    match error {
        RouteError::TooManyRetries { last, .. } => last.as_ref(),
        RouteError::Merge(MergeError::Failed { failed, .. }) => failed.iter().find_map(|part| part.error.as_ref()),
        RouteError::Merge(MergeError::Unexpected { found, .. }) => Some(found),
        _ => None,
    }
}
