//! Trace events as a name and a JSON object. There are some sixty kinds, so they are serialized with serde.

use core::ffi::c_char;

use quorate::raft;

use crate::text::TraceJson;

/// A diagnostic event that explains a decision of a Raft node. Emitted only if `trace` is on in quorate_raft_config.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_trace {
    /// The event's name in snake case, such as "became_leader" or "vote_refused". NUL-terminated.
    pub kind: *const c_char,
    /// The event's fields as a one-line JSON object with sorted keys, such as {"term":1,"to":2}. Enum values are in
    /// snake case. NUL-terminated.
    pub json: *const c_char,
}

/// A view of an array of trace events.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_raft_traces {
    /// The first trace event.
    pub data: *const quorate_raft_trace,
    /// The number of trace events.
    pub len: usize,
}

/// The strings that a `quorate_raft_trace` points to.
pub(super) struct Text(TraceJson);

impl Text {
    pub(super) fn of(trace: &raft::Trace) -> Self {
        Self(TraceJson::of(trace))
    }

    pub(super) fn view(&self) -> quorate_raft_trace {
        quorate_raft_trace {
            kind: self.0.kind.as_ptr(),
            json: self.0.json.as_ptr(),
        }
    }
}
