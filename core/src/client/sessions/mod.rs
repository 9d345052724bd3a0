//! Connections that are reserved for one caller, as `WATCH` needs, and the callers that wait for one.
//!
//! It may import `context`, and what that may.

pub(super) mod backlog;
pub(super) mod session;
pub(super) mod transactions;
