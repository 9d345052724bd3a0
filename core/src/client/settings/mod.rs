//! The client's settings, and the URLs that express them.
//!
//! It may import `reports`.

pub(super) mod address_map;
pub(super) mod config;
pub(super) mod endpoint_type;
pub(super) mod url;
mod url_options;
