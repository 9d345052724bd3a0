//! Drives a simulated node: its disk, its start and crash, and its outputs.

pub(super) mod disk;
pub(super) mod driver;
mod reasons;
pub(super) mod restart;
