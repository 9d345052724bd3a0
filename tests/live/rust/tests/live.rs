//! All tests of this folder as one program. `cargo xtask test` runs it: it needs a redis-server's port in `QUORATE_REDIS_PORT`.

mod cluster_net;
#[path = "../../../../tests/core/common/corpus.rs"]
#[allow(dead_code)]
mod corpus;

mod client;
mod client_large_values;
mod client_methods;
mod client_operations;
mod client_stories;
mod client_telemetry;
mod cluster_client;
mod cluster_planning;
mod cluster_pubsub;
mod cluster_seat;
mod cluster_serving;
mod cluster_topology;
mod commands;
mod discovery;
mod proxy;
mod raft;
mod readme;
mod replication;
mod resp;
mod revision;
mod revision_tokio;
#[allow(dead_code)]
mod router_client;
mod sentinel;
mod slots;
mod split_brain;
