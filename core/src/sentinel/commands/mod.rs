//! The commands of clients and of other sentinels, and the state of their connections.

pub(crate) mod acl;
pub(crate) mod client;
pub(crate) mod dispatch;
pub(crate) mod introspection;
pub(crate) mod sentinel;
pub(crate) mod sessions;
pub(crate) mod settings;
pub(crate) mod table;
pub(crate) mod users;
