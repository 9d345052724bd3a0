//! Sentinel outputs.

use core::ffi::c_char;

use quorate::resp::{Bytes, write_command};
use quorate::sentinel::{InstanceKind, Level, LinkKind, Output};

use super::config::quorate_sentinel_address;
use crate::bytes::quorate_bytes;
use crate::text::{Texts, TraceJson};

/// {@core sentinel::LinkKind}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_link_kind {
    QUORATE_SENTINEL_LINK_COMMAND = 0,
    /// {@core PubSub}
    QUORATE_SENTINEL_LINK_PUBSUB = 1,
}

/// {@core sentinel::InstanceKind}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_instance_kind {
    QUORATE_SENTINEL_MASTER = 0,
    QUORATE_SENTINEL_REPLICA = 1,
    QUORATE_SENTINEL_SENTINEL = 2,
}

/// {@core sentinel::Level}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_level {
    QUORATE_SENTINEL_DEBUG = 0,
    QUORATE_SENTINEL_VERBOSE = 1,
    QUORATE_SENTINEL_NOTICE = 2,
    QUORATE_SENTINEL_WARNING = 3,
}

/// The kind of a sentinel's output, which selects the member of its union `as`. {@members sentinel::Output}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_output_kind {
    /// An output of a newer core that this header does not list. Ignore it.
    QUORATE_SENTINEL_OUTPUT_UNLISTED = 0,
    /// {@core} See `as.connect`.
    QUORATE_SENTINEL_OUTPUT_CONNECT = 1,
    /// {@core} See `as.close`.
    QUORATE_SENTINEL_OUTPUT_CLOSE = 2,
    /// {@core} See `as.send`.
    QUORATE_SENTINEL_OUTPUT_SEND = 3,
    /// {@summary} See `as.persist`.
    QUORATE_SENTINEL_OUTPUT_PERSIST = 4,
    /// A reply or a Pub/Sub message to send to a client. See `as.reply`.
    QUORATE_SENTINEL_OUTPUT_REPLY = 5,
    /// {@core} See `as.event`.
    QUORATE_SENTINEL_OUTPUT_EVENT = 6,
    /// {@core} See `as.run_script`.
    QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT = 7,
    /// {@core} See `as.kill_script`.
    QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT = 8,
    /// {@core} See `as.resolve`.
    QUORATE_SENTINEL_OUTPUT_RESOLVE = 9,
    /// {@core} See `as.exit_code`.
    QUORATE_SENTINEL_OUTPUT_EXIT = 10,
    /// {@core} See `as.trace`.
    QUORATE_SENTINEL_OUTPUT_TRACE = 11,
    /// {@core} See `as.close_client`.
    QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT = 12,
}

use quorate_sentinel_output_kind::*;

/// A connection that a sentinel asks the driver to open. {@members sentinel::Output::Connect}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_connect {
    pub link: u64,
    /// The address of the instance. Connect to its `ip`, or to its `host` if `ip` is empty.
    pub address: quorate_sentinel_address,
    pub kind: quorate_sentinel_link_kind,
    pub instance: quorate_sentinel_instance_kind,
}

/// A command that a sentinel or a discovery asks the driver to send. {@members sentinel::Output::Send}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_send {
    pub link: u64,
    /// The RESP-encoded command, ready to write.
    pub wire: quorate_bytes,
    /// The same command as separate arguments, starting with its name.
    pub args: *const quorate_bytes,
    /// The number of elements in `args`.
    pub count: usize,
}

/// The configuration lines that a sentinel asks the driver to store durably. {@members sentinel::Output::Persist}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_persist {
    pub ticket: u64,
    /// {@core} Each is NUL-terminated. Pass them to quorate_sentinel_new after a restart.
    pub lines: *const *const c_char,
    /// The number of elements in `lines`.
    pub count: usize,
}

/// A reply or a Pub/Sub message for a client of the sentinel.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_answer {
    /// The ID of the client to send to, as passed to quorate_sentinel_command.
    pub client: u64,
    /// The bytes to write, encoded in the client's RESP version.
    pub wire: quorate_bytes,
}

/// An event as a real sentinel publishes it. {@members sentinel::Event}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_event {
    /// The event's name, which is also its Pub/Sub channel, such as "+sdown" or "+switch-master".
    pub channel: *const c_char,
    pub message: *const c_char,
    /// The name of the master that the event concerns, or NULL if there is none.
    pub master: *const c_char,
    pub level: quorate_sentinel_level,
}

/// A script that a sentinel asks the driver to run. {@members sentinel::Output::RunScript}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_script {
    pub script: u64,
    pub path: *const c_char,
    /// {@core} A NULL follows the last one.
    pub args: *const *const c_char,
    /// The number of elements in `args`, without the final NULL.
    pub count: usize,
}

/// A diagnostic that explains a decision of a sentinel or a discovery. Emitted only if the setting `trace` is on.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_trace {
    /// The type of the diagnostic in snake case, such as "vote_kept" or "replica_passed_over". NUL-terminated.
    pub kind: *const c_char,
    /// The diagnostic's fields, as a NUL-terminated JSON object on one line. Enum values are in snake case.
    pub json: *const c_char,
}

/// The payload of a sentinel's output. The output's `kind` selects the member.
#[derive(Clone, Copy)]
#[repr(C)]
pub union quorate_sentinel_output_as {
    /// The payload of QUORATE_SENTINEL_OUTPUT_CONNECT.
    pub connect: quorate_sentinel_connect,
    /// For QUORATE_SENTINEL_OUTPUT_CLOSE: the ID of the connection to close.
    pub close: u64,
    /// The payload of QUORATE_SENTINEL_OUTPUT_SEND.
    pub send: quorate_sentinel_send,
    /// The payload of QUORATE_SENTINEL_OUTPUT_PERSIST.
    pub persist: quorate_sentinel_persist,
    /// The payload of QUORATE_SENTINEL_OUTPUT_REPLY.
    pub reply: quorate_sentinel_answer,
    /// The payload of QUORATE_SENTINEL_OUTPUT_EVENT.
    pub event: quorate_sentinel_event,
    /// The payload of QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT.
    pub run_script: quorate_sentinel_script,
    /// For QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT: the ID of the run to kill.
    pub kill_script: u64,
    /// For QUORATE_SENTINEL_OUTPUT_RESOLVE: the hostname to resolve.
    pub resolve: *const c_char,
    /// For QUORATE_SENTINEL_OUTPUT_EXIT: the exit code, which is 0 for `SHUTDOWN` and 99 for a simulated crash.
    pub exit_code: u8,
    /// The payload of QUORATE_SENTINEL_OUTPUT_TRACE.
    pub trace: quorate_sentinel_trace,
    /// For QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT: the ID of the client to disconnect.
    pub close_client: u64,
}

/// An action that the driver must carry out for a sentinel, or a notification. Its views are valid until the next poll,
/// or until the sentinel is freed. Strings are NUL-terminated.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_output {
    /// The kind of output, which selects the member of `as`.
    pub kind: quorate_sentinel_output_kind,
    /// The payload for this `kind`.
    pub r#as: quorate_sentinel_output_as,
}

/// The storage behind the views of one output.
#[derive(Default)]
pub(super) struct Views {
    pub(super) texts: Texts,
    pub(super) trace: Option<TraceJson>,
    pointers: Vec<*const c_char>,
    argv: Vec<Bytes>,
    args: Vec<quorate_bytes>,
    wire: Vec<u8>,
}

impl Views {
    pub(super) fn clear(&mut self) {
        self.texts.clear();
        self.pointers.clear();
        self.args.clear();
        self.wire.clear();
    }

    pub(super) fn send(&mut self, link: u64, argv: Vec<Bytes>) -> quorate_sentinel_send {
        self.argv = argv;
        self.args.extend(self.argv.iter().map(|arg| quorate_bytes::of(arg)));
        let words: Vec<&[u8]> = self.argv.iter().map(|arg| &**arg).collect();
        write_command(&words, &mut self.wire);
        quorate_sentinel_send {
            link,
            wire: quorate_bytes::of(&self.wire),
            args: self.args.as_ptr(),
            count: self.args.len(),
        }
    }

    pub(super) fn trace(&mut self, trace: TraceJson) -> quorate_sentinel_trace {
        let trace = self.trace.insert(trace);
        quorate_sentinel_trace {
            kind: trace.kind.as_ptr(),
            json: trace.json.as_ptr(),
        }
    }
}

/// The storage behind the most recently polled output.
#[derive(Default)]
pub(super) struct Polled(Views);

impl Polled {
    /// Converts an output and stores its data, which invalidates the views of the previous one. `encoded` has the bytes
    /// of a reply.
    pub(super) fn keep(&mut self, output: Output, encoded: Vec<u8>) -> quorate_sentinel_output {
        let views = &mut self.0;
        views.clear();
        let (kind, member) = match output {
            Output::Connect {
                link,
                address,
                kind,
                instance,
            } => {
                let connect = quorate_sentinel_connect {
                    link,
                    address: quorate_sentinel_address::of(&address, &mut views.texts),
                    kind: match kind {
                        LinkKind::Command => quorate_sentinel_link_kind::QUORATE_SENTINEL_LINK_COMMAND,
                        LinkKind::PubSub => quorate_sentinel_link_kind::QUORATE_SENTINEL_LINK_PUBSUB,
                    },
                    instance: match instance {
                        InstanceKind::Master => quorate_sentinel_instance_kind::QUORATE_SENTINEL_MASTER,
                        InstanceKind::Replica => quorate_sentinel_instance_kind::QUORATE_SENTINEL_REPLICA,
                        InstanceKind::Sentinel => quorate_sentinel_instance_kind::QUORATE_SENTINEL_SENTINEL,
                    },
                };
                (QUORATE_SENTINEL_OUTPUT_CONNECT, quorate_sentinel_output_as { connect })
            }
            Output::Close { link } => (
                QUORATE_SENTINEL_OUTPUT_CLOSE,
                quorate_sentinel_output_as { close: link },
            ),
            Output::Send { link, argv } => {
                let send = views.send(link, argv);
                (QUORATE_SENTINEL_OUTPUT_SEND, quorate_sentinel_output_as { send })
            }
            Output::Persist { ticket, lines } => {
                views.pointers = views.texts.keep_all(&lines);
                let persist = quorate_sentinel_persist {
                    ticket,
                    lines: views.pointers.as_ptr(),
                    count: views.pointers.len(),
                };
                (QUORATE_SENTINEL_OUTPUT_PERSIST, quorate_sentinel_output_as { persist })
            }
            Output::Reply { client, .. } => {
                views.wire = encoded;
                let reply = quorate_sentinel_answer {
                    client,
                    wire: quorate_bytes::of(&views.wire),
                };
                (QUORATE_SENTINEL_OUTPUT_REPLY, quorate_sentinel_output_as { reply })
            }
            Output::CloseClient { client } => (
                QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT,
                quorate_sentinel_output_as { close_client: client },
            ),
            Output::Event(event) => {
                let event = quorate_sentinel_event {
                    channel: views.texts.keep(event.kind.name()),
                    message: views.texts.keep(&event.message),
                    master: views.texts.keep_optional(event.master.as_deref()),
                    level: match event.level {
                        Level::Debug => quorate_sentinel_level::QUORATE_SENTINEL_DEBUG,
                        Level::Verbose => quorate_sentinel_level::QUORATE_SENTINEL_VERBOSE,
                        Level::Notice => quorate_sentinel_level::QUORATE_SENTINEL_NOTICE,
                        Level::Warning => quorate_sentinel_level::QUORATE_SENTINEL_WARNING,
                    },
                };
                (QUORATE_SENTINEL_OUTPUT_EVENT, quorate_sentinel_output_as { event })
            }
            Output::RunScript { script, path, args } => {
                views.pointers = views.texts.keep_all(&args);
                views.pointers.push(core::ptr::null());
                let run_script = quorate_sentinel_script {
                    script,
                    path: views.texts.keep(&path),
                    args: views.pointers.as_ptr(),
                    count: args.len(),
                };
                (
                    QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT,
                    quorate_sentinel_output_as { run_script },
                )
            }
            Output::KillScript { script } => (
                QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT,
                quorate_sentinel_output_as { kill_script: script },
            ),
            Output::Resolve { host } => {
                let resolve = views.texts.keep(&host);
                (QUORATE_SENTINEL_OUTPUT_RESOLVE, quorate_sentinel_output_as { resolve })
            }
            Output::Exit { code } => (
                QUORATE_SENTINEL_OUTPUT_EXIT,
                quorate_sentinel_output_as { exit_code: code },
            ),
            Output::Trace(trace) => {
                let trace = views.trace(TraceJson::of(&trace));
                (QUORATE_SENTINEL_OUTPUT_TRACE, quorate_sentinel_output_as { trace })
            }
            // The core's enum is non-exhaustive, but the binding is always built with a matching core.
            _ => (
                QUORATE_SENTINEL_OUTPUT_UNLISTED,
                quorate_sentinel_output_as { close: 0 },
            ),
        };
        quorate_sentinel_output { kind, r#as: member }
    }
}
