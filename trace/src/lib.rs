//! Checks a trace of any Raft implementation for the five safety properties in Figure 3 of the Raft paper, and for the
//! rules in Figure 2.
//!
//! A trace is JSON Lines: each node prints a line when its state or its log changes. `docs/teaching/traces.md` has the
//! format. The verdict depends only on the order of each node's own lines, so a trace may have one file per node, needs
//! no clock, and may start or end in the middle of a run.
//!
//! ```
//! use quorate_trace::{Property, Trace};
//!
//! let first = br#"{"raft":"state","node":1,"term":2,"role":"leader"}"#;
//! let second = br#"{"raft":"state","node":2,"term":2,"role":"leader"}"#;
//! let report = Trace::parse(&[("1.jsonl", first), ("2.jsonl", second)])?.check();
//! assert_eq!(report.violations[0].property, Property::ElectionSafety);
//! assert_eq!(report.violations[0].explanation, "Node 1 and node 2 both became leader in term 2.");
//! # Ok::<(), quorate_trace::Error>(())
//! ```
#![forbid(unsafe_code)]

mod applies;
mod cause;
mod check;
mod completeness;
mod error;
mod event;
mod explain;
mod lines;
mod log;
mod order;
mod parse;
mod replay;
mod report;
mod rules;
mod steps;
mod trace;
mod view;

pub use error::Error;
pub use event::{Event, EventKind, Role};
pub use order::Order;
pub use parse::check_size;
pub use report::{Cause, CauseKind, Gap, Property, PropertyChecks, Report, Violation, ViolationKind};
pub use trace::Trace;
pub use view::{EntryView, MessageView, Milestone, NodeView, View};

/// The maximum number of events in a trace.
pub const MAX_EVENTS: usize = 1_000_000;
/// The maximum size of all files of a trace, in bytes.
pub const MAX_BYTES: usize = 256 << 20;
/// The maximum length of a line that holds an event, in bytes.
pub const MAX_LINE_BYTES: usize = 1 << 20;
/// The maximum number of nodes that print events.
pub const MAX_NODES: usize = 100;

#[cfg(doctest)]
#[doc = include_str!("../README.md")]
mod readme {}
