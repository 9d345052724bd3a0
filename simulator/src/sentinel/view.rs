//! Views of sentinels.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::sentinel::Status;

use super::machine::SentinelMachine;
use crate::base::time::Time;

/// The state of a simulated sentinel. While it is down, only its clock and its saved configuration are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
pub struct SentinelView {
    /// The sentinel's clock, in milliseconds of Unix time. The times in `status` use this clock.
    pub clock_ms: i64,
    /// The sentinel's view of its masters, replicas and peers; none while it is down.
    pub status: Option<Status>,
    /// The durable lines of the sentinel's configuration file.
    pub lines: Vec<String>,
}

impl SentinelMachine {
    pub(super) fn view(&self, now: Time) -> SentinelView {
        SentinelView {
            clock_ms: self.clock_ms(now),
            status: self.status(),
            lines: self.lines().to_vec(),
        }
    }
}
