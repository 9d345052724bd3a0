//! All tests of this folder as one program: it is compiled and linked in a fraction of the time that one for each file takes.

#[path = "client.rs"]
mod client;
mod client_cache;
mod client_cluster_broadcasts;
mod client_cluster_scan;
mod client_cluster_sessions;
mod client_commands;
mod client_deployments;
mod client_direct_sends;
mod client_failover_time;
mod client_guarantees;
mod client_large_values;
mod client_observation;
mod client_options;
mod client_outcomes;
mod client_primary;
mod client_random;
#[path = "client_servers.rs"]
mod client_servers;
mod client_signs;
mod client_wait;
#[path = "cluster_bus.rs"]
mod cluster_bus;
#[path = "cluster_commands.rs"]
mod cluster_commands;
#[path = "cluster_node.rs"]
mod cluster_node;
#[path = "cluster_node_rules.rs"]
mod cluster_node_rules;
#[path = "cluster_node_today.rs"]
mod cluster_node_today;
#[path = "cluster_plan_checks.rs"]
mod cluster_plan_checks;
#[path = "cluster_planning.rs"]
mod cluster_planning;
#[path = "cluster_pubsub.rs"]
mod cluster_pubsub;
#[path = "cluster_router.rs"]
mod cluster_router;
#[path = "cluster_routing.rs"]
mod cluster_routing;
#[path = "cluster_topology.rs"]
mod cluster_topology;
#[path = "commands.rs"]
mod commands;
#[path = "corpus.rs"]
mod corpus;
#[path = "corpus_routing.rs"]
mod corpus_routing;
#[path = "deep.rs"]
mod deep;
#[path = "differential.rs"]
mod differential;
#[path = "discovery_rules.rs"]
mod discovery_rules;
#[path = "feeding.rs"]
mod feeding;
mod layers;
mod limits;
#[path = "linear.rs"]
mod linear;
#[path = "properties.rs"]
mod properties;
#[path = "raft_driver.rs"]
mod raft_driver;
#[path = "raft_features.rs"]
mod raft_features;
#[path = "raft_fuzz.rs"]
mod raft_fuzz;
mod raft_guards;
#[path = "raft_lease.rs"]
mod raft_lease;
#[path = "raft_memory.rs"]
mod raft_memory;
#[path = "raft_paper.rs"]
mod raft_paper;
mod raft_progress;
#[path = "raft_rules.rs"]
mod raft_rules;
#[path = "raft_rules_members.rs"]
mod raft_rules_members;
#[path = "raft_state.rs"]
mod raft_state;
#[path = "raft_wire.rs"]
mod raft_wire;
#[path = "recordings.rs"]
mod recordings;
#[path = "replication_failover.rs"]
mod replication_failover;
#[path = "replication_recordings.rs"]
mod replication_recordings;
#[path = "replication_rules.rs"]
mod replication_rules;
#[path = "replication_stream.rs"]
mod replication_stream;
mod resp_hold;
#[path = "revision_clients.rs"]
mod revision_clients;
mod revision_cluster;
#[path = "revision_gateway.rs"]
mod revision_gateway;
mod revision_grpc;
mod revision_http;
#[path = "revision_ids.rs"]
mod revision_ids;
mod revision_json;
#[path = "revision_layers.rs"]
mod revision_layers;
#[path = "revision_model.rs"]
mod revision_model;
#[path = "revision_pages.rs"]
mod revision_pages;
#[path = "revision_proxy.rs"]
mod revision_proxy;
mod revision_tracker;
#[path = "revision_unkind.rs"]
mod revision_unkind;
#[path = "revision_versions.rs"]
mod revision_versions;
mod revision_watches;
#[path = "saved.rs"]
mod saved;
mod saved_across_languages;
#[path = "sentinel_access.rs"]
mod sentinel_access;
#[path = "sentinel_bare.rs"]
mod sentinel_bare;
#[path = "sentinel_commands.rs"]
mod sentinel_commands;
#[path = "sentinel_convergence.rs"]
mod sentinel_convergence;
#[path = "sentinel_data.rs"]
mod sentinel_data;
#[path = "sentinel_disk.rs"]
mod sentinel_disk;
#[path = "sentinel_failover.rs"]
mod sentinel_failover;
#[path = "sentinel_files.rs"]
mod sentinel_files;
#[path = "sentinel_monitor.rs"]
mod sentinel_monitor;
#[path = "sentinel_names.rs"]
mod sentinel_names;
#[path = "sentinel_votes.rs"]
mod sentinel_votes;
#[path = "slots.rs"]
mod slots;
#[path = "states.rs"]
mod states;
#[path = "text.rs"]
mod text;
#[path = "traces.rs"]
mod traces;

// What several of them use.
mod cluster_net;
mod cluster_operation;
#[path = "cluster_operation_paths.rs"]
mod cluster_operation_paths;
#[path = "cluster_operation_roles.rs"]
mod cluster_operation_roles;
mod cluster_witnesses;
mod common;
mod discovery_net;
#[path = "common/etcd.rs"]
mod etcd;
#[path = "common/raft.rs"]
mod group;
mod replication_net;
#[path = "common/sentinel.rs"]
mod sentinels;
