//! The outputs of a Raft node. Each is a tagged union whose views point into the node's handle.

use core::ffi::c_char;

use quorate::raft;

use super::message::*;
use super::trace::{Text, quorate_raft_trace};
use super::views::{Capacity, Views};
use crate::boundary;
use crate::bytes::quorate_bytes;

/// {@core raft::Role}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_role {
    QUORATE_RAFT_FOLLOWER = 0,
    QUORATE_RAFT_PRE_CANDIDATE = 1,
    QUORATE_RAFT_CANDIDATE = 2,
    QUORATE_RAFT_LEADER = 3,
}

use quorate_raft_role::*;

/// {@members raft::Output} The kind of a quorate_raft_output, which selects the member of its union `as`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_raft_output_kind {
    /// An output of a newer library that this header does not know. Ignore it.
    QUORATE_RAFT_OUTPUT_UNLISTED = 0,
    /// {@core} See `as.send`.
    QUORATE_RAFT_OUTPUT_SEND = 1,
    /// {@core} See `as.persist`.
    QUORATE_RAFT_OUTPUT_PERSIST = 2,
    /// Committed entries to apply to the state machine, in `as.apply`: at least one, with consecutive indexes. Pass
    /// each that is not QUORATE_RAFT_ENTRY_NORMAL to quorate_raft_node_apply_entry. Then call quorate_raft_node_applied
    /// with the index of the last.
    QUORATE_RAFT_OUTPUT_APPLY = 3,
    /// {@core} See `as.read_ready`.
    QUORATE_RAFT_OUTPUT_READ_READY = 4,
    /// {@core} `as.read_lost` is its context.
    QUORATE_RAFT_OUTPUT_READ_LOST = 5,
    /// {@core} See `as.role_changed`.
    QUORATE_RAFT_OUTPUT_ROLE_CHANGED = 6,
    /// {@core} See `as.fetch`.
    QUORATE_RAFT_OUTPUT_FETCH = 7,
    /// {@core} See `as.trace`.
    QUORATE_RAFT_OUTPUT_TRACE = 8,
}

use quorate_raft_output_kind::*;

/// {@core raft::Output::Persist}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_persist {
    /// The ticket to pass to quorate_raft_node_persisted when the write is durable.
    pub ticket: u64,
    /// The hard state, or NULL if it did not change.
    pub hard_state: *const quorate_raft_hard_state,
    /// {@core} NULL if the write has no snapshot.
    pub snapshot: *const quorate_raft_snapshot,
    pub entries: quorate_raft_entries,
    pub must_sync: bool,
}

/// {@core raft::ReadState}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_read_state {
    pub index: u64,
    /// The context that was passed to quorate_raft_node_read_index or quorate_raft_ready_node_read_index.
    pub context: quorate_bytes,
}

/// {@core raft::Output::RoleChanged}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_role_change {
    pub lead: u64,
    pub term: u64,
    pub role: quorate_raft_role,
}

/// {@core raft::Output::Fetch}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_fetch {
    pub to: u64,
    pub previous: u64,
    pub end: u64,
}

/// The payload of a quorate_raft_output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_raft_output_as {
    /// For QUORATE_RAFT_OUTPUT_SEND, the message to send.
    pub send: quorate_raft_message,
    /// For QUORATE_RAFT_OUTPUT_PERSIST, the write to make durable.
    pub persist: quorate_raft_persist,
    /// For QUORATE_RAFT_OUTPUT_APPLY, the committed entries to apply.
    pub apply: quorate_raft_entries,
    /// For QUORATE_RAFT_OUTPUT_READ_READY, the read that may be served.
    pub read_ready: quorate_raft_read_state,
    /// For QUORATE_RAFT_OUTPUT_READ_LOST, the context of the failed read.
    pub read_lost: quorate_bytes,
    /// For QUORATE_RAFT_OUTPUT_ROLE_CHANGED, the new role and leader.
    pub role_changed: quorate_raft_role_change,
    /// For QUORATE_RAFT_OUTPUT_FETCH, the range of entries to fetch.
    pub fetch: quorate_raft_fetch,
    /// For QUORATE_RAFT_OUTPUT_TRACE, the trace event.
    pub trace: quorate_raft_trace,
}

/// An action for the caller to carry out, or an event from a Raft node. Its views are valid until the node is polled
/// again or freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_raft_output_kind,
    /// The output's payload.
    pub r#as: quorate_raft_output_as,
}

impl quorate_raft_role {
    pub(super) fn of(role: raft::Role) -> Self {
        match role {
            raft::Role::Follower => QUORATE_RAFT_FOLLOWER,
            raft::Role::PreCandidate => QUORATE_RAFT_PRE_CANDIDATE,
            raft::Role::Candidate => QUORATE_RAFT_CANDIDATE,
            raft::Role::Leader => QUORATE_RAFT_LEADER,
        }
    }
}

/// The output that was last polled, and the C structs behind its views.
#[derive(Default)]
pub(super) struct Polled {
    output: Option<raft::Output>,
    trace: Option<Text>,
    views: Views,
}

impl Polled {
    /// Stores an output, replacing the previous one, and returns its view.
    pub(super) fn keep(&mut self, output: raft::Output) -> quorate_raft_output {
        let Self {
            output: kept,
            trace,
            views,
        } = self;
        let output = kept.insert(output);
        let (kind, payload) = match output {
            raft::Output::Send(message) => {
                views.start(Capacity::default().for_message(message));
                let send = views.message(message);
                (QUORATE_RAFT_OUTPUT_SEND, quorate_raft_output_as { send })
            }
            raft::Output::Persist {
                ticket,
                hard_state,
                snapshot,
                entries,
                must_sync,
            } => {
                views.start(Capacity {
                    entries: entries.len(),
                    snapshots: 1,
                    ..Capacity::default()
                });
                let persist = quorate_raft_persist {
                    ticket: *ticket,
                    hard_state: views.hard_state(*hard_state),
                    snapshot: views.snapshot(snapshot.as_ref()),
                    entries: views.entries(entries),
                    must_sync: *must_sync,
                };
                (QUORATE_RAFT_OUTPUT_PERSIST, quorate_raft_output_as { persist })
            }
            raft::Output::Apply(entries) => {
                views.start(Capacity {
                    entries: entries.len(),
                    ..Capacity::default()
                });
                let apply = views.entries(entries);
                (QUORATE_RAFT_OUTPUT_APPLY, quorate_raft_output_as { apply })
            }
            raft::Output::ReadReady { index, context } => {
                let read_ready = quorate_raft_read_state {
                    index: *index,
                    context: quorate_bytes::of(context),
                };
                (QUORATE_RAFT_OUTPUT_READ_READY, quorate_raft_output_as { read_ready })
            }
            raft::Output::ReadLost { context } => {
                let read_lost = quorate_bytes::of(context);
                (QUORATE_RAFT_OUTPUT_READ_LOST, quorate_raft_output_as { read_lost })
            }
            raft::Output::RoleChanged { role, lead, term } => {
                let role_changed = quorate_raft_role_change {
                    lead: *lead,
                    term: *term,
                    role: quorate_raft_role::of(*role),
                };
                (
                    QUORATE_RAFT_OUTPUT_ROLE_CHANGED,
                    quorate_raft_output_as { role_changed },
                )
            }
            raft::Output::Fetch { to, previous, end } => {
                let fetch = quorate_raft_fetch {
                    to: *to,
                    previous: *previous,
                    end: *end,
                };
                (QUORATE_RAFT_OUTPUT_FETCH, quorate_raft_output_as { fetch })
            }
            raft::Output::Trace(event) => {
                let trace = trace.insert(Text::of(event)).view();
                (QUORATE_RAFT_OUTPUT_TRACE, quorate_raft_output_as { trace })
            }
            // The core's enum is non-exhaustive. This arm is not reached with the matching version of the core.
            _ => {
                let read_lost = quorate_bytes::of(&[]);
                (QUORATE_RAFT_OUTPUT_UNLISTED, quorate_raft_output_as { read_lost })
            }
        };
        quorate_raft_output { kind, r#as: payload }
    }
}

/// Returns the name of a quorate_raft_role in snake case, such as "pre_candidate", or "unlisted" for an unknown number.
/// The string is static, and never NULL.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_raft_role_str(role: u32) -> *const c_char {
    boundary::guard(|| {
        let names = [c"follower", c"pre_candidate", c"candidate", c"leader"];
        names
            .get(role as usize)
            .map_or(c"unlisted".as_ptr(), |name| name.as_ptr())
    })
}
