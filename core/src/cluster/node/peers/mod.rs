//! The nodes that this one knows, with their roles and labels.

pub(crate) mod labels;
pub(crate) mod roles;
pub(crate) mod table;
