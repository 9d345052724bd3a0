//! The nodes that this one knows, with their roles and labels.

pub(crate) mod blacklist;
pub(crate) mod labels;
pub(crate) mod peer;
pub(crate) mod roles;
pub(crate) mod table;
