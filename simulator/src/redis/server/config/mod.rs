//! A server's options, and the limits that they set.

pub(super) mod config_set;
pub(super) mod memory;
mod option_defaults;
pub(super) mod options;
mod output_limits;
