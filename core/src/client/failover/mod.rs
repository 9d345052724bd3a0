//! Notices that a server is gone, and finds its successor: through sentinels, a cluster's election or a maintenance
//! notice.
//!
//! It may import `credentials` and `context`, and what those may.

pub(super) mod election;
pub(super) mod maintenance;
pub(super) mod outages;
pub(super) mod role_check;
pub(super) mod sentinel;
