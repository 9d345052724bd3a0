//! Discovery outputs.

use core::ffi::c_char;

use quorate::sentinel::discovery::{InvalidReason, NodeRole, Output, Purpose};

use super::config::quorate_sentinel_address;
use super::output::{Views, quorate_sentinel_send, quorate_sentinel_trace};
use crate::error::*;
use crate::text::TraceJson;

/// {@core sentinel::discovery::NodeRole}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_node_role {
    QUORATE_SENTINEL_ROLE_PRIMARY = 0,
    QUORATE_SENTINEL_ROLE_REPLICA = 1,
}

/// {@core sentinel::discovery::Purpose}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_purpose {
    QUORATE_SENTINEL_PURPOSE_ASK = 0,
    QUORATE_SENTINEL_PURPOSE_LISTEN = 1,
    QUORATE_SENTINEL_PURPOSE_NODE = 2,
}

/// {@core sentinel::discovery::InvalidReason}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_invalid_reason {
    QUORATE_SENTINEL_PRIMARY_MOVED = 0,
    QUORATE_SENTINEL_PROMOTED = 1,
    QUORATE_SENTINEL_REFUSED = 2,
}

/// The kind of a discovery's output, which selects the member of its union `as`. {@members sentinel::discovery::Output}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_discovery_output_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_SENTINEL_DISCOVERY_UNLISTED = 0,
    /// {@core} See `as.connect`.
    QUORATE_SENTINEL_DISCOVERY_CONNECT = 1,
    /// {@core} See `as.close`.
    QUORATE_SENTINEL_DISCOVERY_CLOSE = 2,
    /// {@core} See `as.send`.
    QUORATE_SENTINEL_DISCOVERY_SEND = 3,
    /// {@core} See `as.resolved`.
    QUORATE_SENTINEL_DISCOVERY_RESOLVED = 4,
    /// {@core} See `as.failed`.
    QUORATE_SENTINEL_DISCOVERY_FAILED = 5,
    /// {@core} See `as.invalidate`.
    QUORATE_SENTINEL_DISCOVERY_INVALIDATE = 6,
    /// {@core} See `as.primary_changed`.
    QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED = 7,
    /// {@core} See `as.trace`.
    QUORATE_SENTINEL_DISCOVERY_TRACE = 8,
}

use quorate_sentinel_discovery_output_kind::*;

/// A connection that a discovery asks the caller to open. {@members sentinel::discovery::Output::Connect}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_discovery_connect {
    pub link: u64,
    /// The address, with the setting `nat` already applied. Connect to its `ip`, or to its `host` if `ip` is empty.
    pub address: quorate_sentinel_address,
    pub purpose: quorate_sentinel_purpose,
}

/// {@core sentinel::discovery::Output::Resolved}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_resolution {
    pub request: u64,
    pub link: u64,
    pub address: quorate_sentinel_address,
    pub role: quorate_sentinel_node_role,
}

/// A discovery request that found no server. {@members sentinel::discovery::Output::Failed}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_failure {
    pub request: u64,
    /// The reason for the failure, as a NUL-terminated message.
    pub message: *const c_char,
    /// The reason for the failure: QUORATE_ERR_NO_SENTINEL_ANSWERS, QUORATE_ERR_NO_SUCH_MASTER,
    /// QUORATE_ERR_TOO_FEW_SENTINELS, QUORATE_ERR_SENTINEL_REFUSED, QUORATE_ERR_NODE_UNREACHABLE,
    /// QUORATE_ERR_WRONG_ROLE, QUORATE_ERR_NO_REPLICA or QUORATE_ERR_TIMED_OUT.
    pub status: quorate_status,
}

/// A connection that the caller must close, because its server no longer serves its role. {@members
/// sentinel::discovery::Output::Invalidate}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_invalid {
    pub link: u64,
    pub reason: quorate_sentinel_invalid_reason,
}

/// {@core sentinel::discovery::Output::PrimaryChanged}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_primary_change {
    /// {@core} Otherwise its `host` is NULL.
    pub from: quorate_sentinel_address,
    pub to: quorate_sentinel_address,
}

/// The payload of a discovery's output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_sentinel_discovery_output_as {
    /// The payload of QUORATE_SENTINEL_DISCOVERY_CONNECT.
    pub connect: quorate_sentinel_discovery_connect,
    /// For QUORATE_SENTINEL_DISCOVERY_CLOSE: the ID of the connection to close.
    pub close: u64,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_SEND.
    pub send: quorate_sentinel_send,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_RESOLVED.
    pub resolved: quorate_sentinel_resolution,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_FAILED.
    pub failed: quorate_sentinel_failure,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_INVALIDATE.
    pub invalidate: quorate_sentinel_invalid,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED.
    pub primary_changed: quorate_sentinel_primary_change,
    /// The payload of QUORATE_SENTINEL_DISCOVERY_TRACE.
    pub trace: quorate_sentinel_trace,
}

/// An action that the caller must carry out for a discovery, or a notification. Its views are valid until the next
/// poll, or until the discovery is freed. Strings are NUL-terminated.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_discovery_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_sentinel_discovery_output_kind,
    /// The payload for this `kind`.
    pub r#as: quorate_sentinel_discovery_output_as,
}

impl quorate_sentinel_node_role {
    pub(super) fn of(role: NodeRole) -> Self {
        match role {
            NodeRole::Primary => Self::QUORATE_SENTINEL_ROLE_PRIMARY,
            NodeRole::Replica => Self::QUORATE_SENTINEL_ROLE_REPLICA,
        }
    }
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(super) struct Polled(Views);

impl Polled {
    /// Converts an output and stores its data, which invalidates the views of the previous one.
    pub(super) fn keep(&mut self, output: Output) -> quorate_sentinel_discovery_output {
        use quorate_sentinel_discovery_output_as as As;

        let views = &mut self.0;
        views.clear();
        let (kind, member) = match output {
            Output::Connect { link, address, purpose } => {
                let connect = quorate_sentinel_discovery_connect {
                    link,
                    address: quorate_sentinel_address::of(&address, &mut views.texts),
                    purpose: match purpose {
                        Purpose::Ask => quorate_sentinel_purpose::QUORATE_SENTINEL_PURPOSE_ASK,
                        Purpose::Listen => quorate_sentinel_purpose::QUORATE_SENTINEL_PURPOSE_LISTEN,
                        Purpose::Node => quorate_sentinel_purpose::QUORATE_SENTINEL_PURPOSE_NODE,
                    },
                };
                (QUORATE_SENTINEL_DISCOVERY_CONNECT, As { connect })
            }
            Output::Close { link } => (QUORATE_SENTINEL_DISCOVERY_CLOSE, As { close: link }),
            Output::Send { link, argv } => {
                let send = views.send(link, argv);
                (QUORATE_SENTINEL_DISCOVERY_SEND, As { send })
            }
            Output::Resolved {
                request,
                link,
                address,
                role,
            } => {
                let resolved = quorate_sentinel_resolution {
                    request,
                    link,
                    address: quorate_sentinel_address::of(&address, &mut views.texts),
                    role: quorate_sentinel_node_role::of(role),
                };
                (QUORATE_SENTINEL_DISCOVERY_RESOLVED, As { resolved })
            }
            Output::Failed { request, failure } => {
                let failed = quorate_sentinel_failure {
                    request,
                    message: views.texts.keep(&failure.to_string()),
                    status: quorate_status::of_code(failure.code()),
                };
                (QUORATE_SENTINEL_DISCOVERY_FAILED, As { failed })
            }
            Output::Invalidate { link, reason } => {
                let invalidate = quorate_sentinel_invalid {
                    link,
                    reason: match reason {
                        InvalidReason::PrimaryMoved => quorate_sentinel_invalid_reason::QUORATE_SENTINEL_PRIMARY_MOVED,
                        InvalidReason::Promoted => quorate_sentinel_invalid_reason::QUORATE_SENTINEL_PROMOTED,
                        InvalidReason::Refused => quorate_sentinel_invalid_reason::QUORATE_SENTINEL_REFUSED,
                    },
                };
                (QUORATE_SENTINEL_DISCOVERY_INVALIDATE, As { invalidate })
            }
            Output::PrimaryChanged { from, to } => {
                let none = quorate_sentinel_address {
                    host: core::ptr::null(),
                    ip: core::ptr::null(),
                    port: 0,
                };
                let from = from.map_or(none, |from| quorate_sentinel_address::of(&from, &mut views.texts));
                let to = quorate_sentinel_address::of(&to, &mut views.texts);
                let primary_changed = quorate_sentinel_primary_change { from, to };
                (QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED, As { primary_changed })
            }
            Output::Trace(trace) => {
                let trace = views.trace(TraceJson::of(&trace));
                (QUORATE_SENTINEL_DISCOVERY_TRACE, As { trace })
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_SENTINEL_DISCOVERY_UNLISTED, As { close: 0 }),
        };
        quorate_sentinel_discovery_output { kind, r#as: member }
    }
}
