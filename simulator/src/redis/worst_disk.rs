//! The disk of `driver worst`: it delays and loses every write that the contract of `Persist` allows it to.

use alloc::string::String;
use alloc::vec::Vec;

use crate::base::random::Random;
use crate::scene::effects::Effects;

/// The most crashes that are aimed at one machine. Without a limit, an election might never end.
const MAX_CRASHES: u8 = 3;

/// The choices of one machine's disk. It has its own random stream, so that worlds without it keep their runs.
#[derive(Clone, Debug)]
pub(crate) struct WorstDisk {
    random: Random,
    /// The tickets of finished writes that have not been reported to the machine.
    unreported: Vec<u64>,
    /// One of the files written without `fsync` since the last synced one. A crash may leave it on the disk.
    unsynced: Option<String>,
    crashes: u8,
}

impl WorstDisk {
    pub(crate) fn new(seed: u64, node: u64) -> Self {
        Self {
            random: Random::new(seed, 0xd15c_0000 + node),
            unreported: Vec::new(),
            unsynced: None,
            crashes: 0,
        }
    }

    fn toss(&mut self) -> bool {
        self.random.below(2) == 0
    }

    /// Accepts a write without `fsync`. It never becomes durable by waiting, and may never be reported.
    pub(crate) fn write_unsynced(&mut self, ticket: u64, text: String) {
        if self.toss() || self.unsynced.is_none() {
            self.unsynced = Some(text);
        }
        if self.toss() {
            self.unreported.push(ticket);
        }
    }

    /// Records that a synced write is durable. Returns the tickets to report now.
    pub(crate) fn synced(&mut self, ticket: u64) -> Vec<u64> {
        self.unsynced = None;
        self.unreported.push(ticket);
        self.take_reports()
    }

    /// Returns either no tickets or all unreported ones, the newest first.
    pub(crate) fn take_reports(&mut self) -> Vec<u64> {
        if self.unreported.is_empty() || self.toss() {
            return Vec::new();
        }
        self.unreported.drain(..).rev().collect()
    }

    /// Drops all pending reports. Returns the unsynced file that reached the disk, if one did.
    pub(crate) fn crash(&mut self, torn: bool) -> Option<String> {
        self.unreported.clear();
        let write = self.unsynced.take()?;
        (torn && self.toss()).then_some(write)
    }

    /// Asks for a crash and a quick restart, with a chance of one in `odds`.
    pub(crate) fn aim_crash(&mut self, odds: u64, effects: &mut Effects) {
        if !effects.crash_soon && self.crashes < MAX_CRASHES && self.random.below(odds) == 0 {
            self.crashes += 1;
            effects.crash_soon = true;
        }
    }
}
