//! The names and attributes of the drivers' OpenTelemetry data, by the semantic conventions for databases.

/// The attribute whose value is [`SYSTEM`].
pub const SYSTEM_NAME: &str = "db.system.name";
/// The kind of database, also for Valkey.
pub const SYSTEM: &str = "redis";
/// The attribute for the database's number.
pub const NAMESPACE: &str = "db.namespace";
/// The attribute for the command's name.
pub const OPERATION_NAME: &str = "db.operation.name";
/// The attribute of a span for the number of its commands.
pub const BATCH_SIZE: &str = "db.operation.batch.size";
/// The attribute of a span for its script's hash.
pub const SCRIPT_NAME: &str = "db.stored_procedure.name";
/// The attribute for the first word of an error reply.
pub const STATUS_CODE: &str = "db.response.status_code";
/// The attribute for a failure's code.
pub const ERROR_TYPE: &str = "error.type";
/// The value for a name that is unknown, or may be data.
pub const OTHER: &str = "_OTHER";
/// The attribute for the host that got the operation, or else the URL's first.
pub const SERVER_ADDRESS: &str = "server.address";
/// The attribute for that server's port.
pub const SERVER_PORT: &str = "server.port";
/// The attribute for the host that got the operation.
pub const PEER_ADDRESS: &str = "network.peer.address";
/// The attribute for that peer's port.
pub const PEER_PORT: &str = "network.peer.port";
/// The histogram of the operations' durations in seconds.
pub const DURATION: &str = "db.client.operation.duration";
/// That histogram's description.
pub const DURATION_DESCRIPTION: &str = "Duration of database client operations.";
/// The start of the name of the instrument for each field of [`Stats`](crate::client::Stats).
pub const STATS_PREFIX: &str = "quorate.client.";
/// The first version in which the conventions for databases are stable.
pub const SCHEMA_URL: &str = "https://opentelemetry.io/schemas/1.33.0";
/// The boundaries of the histogram's buckets.
pub const BUCKETS: [f64; 9] = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 10.0];
