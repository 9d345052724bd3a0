//! The guests' connections to a server: the order of their commands, transactions, blocking and `CLIENT`.

mod blocking;
pub(super) mod client_list;
pub(super) mod clients;
pub(super) mod schedule;
pub(super) mod session;
