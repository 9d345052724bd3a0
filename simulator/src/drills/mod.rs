//! Judges an external program from its runs in worlds: drills, storms and their reports.
//!
//! It may import every other folder.

pub mod defaults;
pub(crate) mod drill;
pub(crate) mod faults;
mod report;
pub(crate) mod row;
mod run;
pub mod runs;
pub(crate) mod search;
mod standing;
mod steady;
