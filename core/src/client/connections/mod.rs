//! One connection, and the table of all: the handshake, the commands in flight, their order and retries, and the
//! outputs that wait for the driver. Whatever is kept for each socket belongs here.
//!
//! It may import `reports` and `settings`.

pub(super) mod addresses;
pub(super) mod command_queue;
pub(super) mod connection;
mod deadlines;
mod effects;
pub(super) mod endpoint;
pub(super) mod handshake;
pub(super) mod pending_outputs;
pub(super) mod pipeline_order;
pub(super) mod pool;
pub(super) mod pubsub;
mod retries;
mod server_id;
pub(super) mod transaction;
pub(super) mod written_keys;
