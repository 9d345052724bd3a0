//! Replication outputs.

use core::ffi::c_char;

use quorate::replication::{Framing, Output};

use super::history::{quorate_replication_history, quorate_replication_history_cause};
use crate::bytes::quorate_bytes;
use crate::text::{Texts, TraceJson};

/// The kind of a replication server's output, which selects the member of its union `as`. {@members
/// replication::Output}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_replication_output_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_REPLICATION_OUTPUT_UNLISTED = 0,
    /// {@core} See `as.send`.
    QUORATE_REPLICATION_OUTPUT_SEND = 1,
    /// {@core} See `as.close`.
    QUORATE_REPLICATION_OUTPUT_CLOSE = 2,
    /// {@core} See `as.take_snapshot`.
    QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT = 3,
    /// {@core} See `as.send_snapshot`.
    QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT = 4,
    /// {@core} See `as.connect`.
    QUORATE_REPLICATION_OUTPUT_CONNECT = 5,
    /// {@core} See `as.disconnect`.
    QUORATE_REPLICATION_OUTPUT_DISCONNECT = 6,
    /// {@core} See `as.send_to_primary`.
    QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY = 7,
    /// {@core} See `as.snapshot_begins`.
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS = 8,
    /// {@core} See `as.snapshot_bytes`.
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES = 9,
    QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT = 10,
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_ABORTED = 11,
    /// {@core} See `as.apply`.
    QUORATE_REPLICATION_OUTPUT_APPLY = 12,
    /// {@core} See `as.waited`.
    QUORATE_REPLICATION_OUTPUT_WAITED = 13,
    /// {@core} See `as.wait_broken`.
    QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN = 14,
    /// {@core} See `as.history_changed`.
    QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED = 15,
    /// {@core} See `as.link_changed`.
    QUORATE_REPLICATION_OUTPUT_LINK_CHANGED = 16,
    /// {@core} See `as.trace`.
    QUORATE_REPLICATION_OUTPUT_TRACE = 17,
}

use quorate_replication_output_kind::*;

/// Bytes to send to a replica or to the primary.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_send {
    /// The ID of the replica's connection. For QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY, the attempt number of the
    /// connection to the primary.
    pub to: u64,
    /// The bytes to send.
    pub data: quorate_bytes,
}

/// A request to send the snapshot to a replica. {@members replication::Output::SendSnapshot}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_send_snapshot {
    pub replica: u64,
    /// The NUL-terminated end marker of 40 bytes, or NULL for a length prefix. With a marker, send "$EOF:", the marker,
    /// CR LF, the snapshot and the marker again. With NULL, send "$", the snapshot's length in decimal, CR LF and the
    /// snapshot.
    pub mark: *const c_char,
}

/// A request to connect to the primary. {@members replication::Output::Connect}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_connect {
    pub attempt: u64,
    /// {@core} NUL-terminated.
    pub host: *const c_char,
    pub port: u16,
}

/// The start of a snapshot transfer from the primary. {@members replication::Output::SnapshotBegins}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_snapshot_begin {
    pub size: u64,
    /// Whether the primary announced the length. If not, `size` is 0.
    pub has_size: bool,
}

/// A command from the primary, to apply to the data. {@members replication::Output::Apply}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_apply {
    pub args: *const quorate_bytes,
    /// The number of elements in `args`.
    pub count: usize,
    pub offset: u64,
}

/// The result of a client's `WAIT`. {@members replication::Output::Waited}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_waited {
    pub client: u64,
    pub replicas: u64,
    pub timed_out: bool,
}

/// A change of the server's replication ID. {@members replication::Output::HistoryChanged}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_history_change {
    pub history: quorate_replication_history,
    pub cause: quorate_replication_history_cause,
}

/// A diagnostic that explains a decision of a replication server. Emitted only if the setting `trace` is on.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_trace {
    /// The type of the diagnostic in snake case, such as "psync_decided". NUL-terminated.
    pub kind: *const c_char,
    /// The diagnostic's fields, as a NUL-terminated JSON object on one line. Enum values are in snake case.
    pub json: *const c_char,
}

/// The payload of a replication server's output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_replication_output_as {
    /// The payload of QUORATE_REPLICATION_OUTPUT_SEND.
    pub send: quorate_replication_send,
    /// For QUORATE_REPLICATION_OUTPUT_CLOSE: the ID of the replica's connection.
    pub close: u64,
    /// For QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT. {@core replication::Output::TakeSnapshot::offset}
    pub take_snapshot: u64,
    /// The payload of QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT.
    pub send_snapshot: quorate_replication_send_snapshot,
    /// The payload of QUORATE_REPLICATION_OUTPUT_CONNECT.
    pub connect: quorate_replication_connect,
    /// For QUORATE_REPLICATION_OUTPUT_DISCONNECT: the attempt number of the connection.
    pub disconnect: u64,
    /// The payload of QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY.
    pub send_to_primary: quorate_replication_send,
    /// The payload of QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS.
    pub snapshot_begins: quorate_replication_snapshot_begin,
    /// For QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES: the next chunk of the snapshot.
    pub snapshot_bytes: quorate_bytes,
    /// The payload of QUORATE_REPLICATION_OUTPUT_APPLY.
    pub apply: quorate_replication_apply,
    /// The payload of QUORATE_REPLICATION_OUTPUT_WAITED.
    pub waited: quorate_replication_waited,
    /// For QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN: the ID of the waiting client.
    pub wait_broken: u64,
    /// The payload of QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED.
    pub history_changed: quorate_replication_history_change,
    /// For QUORATE_REPLICATION_OUTPUT_LINK_CHANGED: whether the link is up now.
    pub link_changed: bool,
    /// The payload of QUORATE_REPLICATION_OUTPUT_TRACE.
    pub trace: quorate_replication_trace,
}

/// An action that the caller must carry out for a replication server, or a notification. Its views are valid until the
/// next poll, or until the server is freed.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_replication_output_kind,
    /// The payload for this `kind`.
    pub r#as: quorate_replication_output_as,
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(super) struct Polled {
    bytes: Vec<u8>,
    words: Vec<Vec<u8>>,
    args: Vec<quorate_bytes>,
    texts: Texts,
    trace: Option<TraceJson>,
}

impl Polled {
    fn bytes(&mut self, bytes: Vec<u8>) -> quorate_bytes {
        self.bytes = bytes;
        quorate_bytes::of(&self.bytes)
    }

    /// Converts an output and stores its data, which invalidates the views of the previous one.
    pub(super) fn keep(&mut self, output: Output) -> quorate_replication_output {
        use quorate_replication_output_as as As;

        self.texts.clear();
        let nothing = As { close: 0 };
        let (kind, member) = match output {
            Output::Send { replica, bytes } => {
                let data = self.bytes(bytes);
                let send = quorate_replication_send { to: replica, data };
                (QUORATE_REPLICATION_OUTPUT_SEND, As { send })
            }
            Output::Close { replica } => (QUORATE_REPLICATION_OUTPUT_CLOSE, As { close: replica }),
            Output::TakeSnapshot { offset } => {
                let take_snapshot = offset;
                (QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT, As { take_snapshot })
            }
            Output::SendSnapshot { replica, framing } => {
                let mark = match &framing {
                    Framing::Length => None,
                    Framing::Mark(mark) => Some(&**mark),
                };
                let mark = self.texts.keep_optional(mark);
                let send_snapshot = quorate_replication_send_snapshot { replica, mark };
                (QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT, As { send_snapshot })
            }
            Output::Connect { attempt, host, port } => {
                let host = self.texts.keep(&host);
                let connect = quorate_replication_connect { attempt, host, port };
                (QUORATE_REPLICATION_OUTPUT_CONNECT, As { connect })
            }
            Output::Disconnect { attempt } => {
                let disconnect = attempt;
                (QUORATE_REPLICATION_OUTPUT_DISCONNECT, As { disconnect })
            }
            Output::SendToPrimary { attempt, bytes } => {
                let data = self.bytes(bytes);
                let send_to_primary = quorate_replication_send { to: attempt, data };
                (QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY, As { send_to_primary })
            }
            Output::SnapshotBegins { size } => {
                let snapshot_begins = quorate_replication_snapshot_begin {
                    size: size.unwrap_or(0),
                    has_size: size.is_some(),
                };
                (QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS, As { snapshot_begins })
            }
            Output::SnapshotBytes(bytes) => {
                let snapshot_bytes = self.bytes(bytes);
                (QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES, As { snapshot_bytes })
            }
            Output::LoadSnapshot => (QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT, nothing),
            Output::SnapshotAborted => (QUORATE_REPLICATION_OUTPUT_SNAPSHOT_ABORTED, nothing),
            Output::Apply { args, offset } => {
                self.words = args;
                self.args.clear();
                self.args.extend(self.words.iter().map(|word| quorate_bytes::of(word)));
                let apply = quorate_replication_apply {
                    args: self.args.as_ptr(),
                    count: self.args.len(),
                    offset,
                };
                (QUORATE_REPLICATION_OUTPUT_APPLY, As { apply })
            }
            Output::Waited {
                client,
                replicas,
                timed_out,
            } => {
                let waited = quorate_replication_waited {
                    client,
                    replicas,
                    timed_out,
                };
                (QUORATE_REPLICATION_OUTPUT_WAITED, As { waited })
            }
            Output::WaitBroken { client } => {
                let wait_broken = client;
                (QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN, As { wait_broken })
            }
            Output::HistoryChanged { history, cause } => {
                let history_changed = quorate_replication_history_change {
                    history: quorate_replication_history::of(&history),
                    cause: quorate_replication_history_cause::of(cause),
                };
                (QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED, As { history_changed })
            }
            Output::LinkChanged { up } => (QUORATE_REPLICATION_OUTPUT_LINK_CHANGED, As { link_changed: up }),
            Output::Trace(trace) => {
                let trace = self.trace.insert(TraceJson::of(&trace));
                let trace = quorate_replication_trace {
                    kind: trace.kind.as_ptr(),
                    json: trace.json.as_ptr(),
                };
                (QUORATE_REPLICATION_OUTPUT_TRACE, As { trace })
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (QUORATE_REPLICATION_OUTPUT_UNLISTED, nothing),
        };
        quorate_replication_output { kind, r#as: member }
    }
}
