//! The Python bindings. Each function converts its arguments, calls the core and converts the result.
//!
//! There is one extension module. `python/quorate/*.py` re-exports it as the modules that users import, and defines the
//! exceptions and value classes. The classes here are frozen and keep their state behind a lock, so objects may be
//! shared between threads, with or without the GIL.
// The core's enums are `non_exhaustive`, so every match needs a wildcard. These lints fail as soon as a wildcard hides
// an existing variant.
#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

mod client;
mod cluster;
mod command;
mod data;
mod error;
mod http2;
mod listener;
mod lock;
mod object;
mod raft;
mod record;
mod replication;
mod resp;
mod revision;
mod sentinel;
mod sim;
mod state;
mod testing;
mod trace;

use pyo3::prelude::*;

/// The native part of `quorate`. Import `quorate.resp`, `quorate.cluster`, `quorate.raft` and so on instead.
#[pymodule]
mod _quorate {
    #[pymodule_export]
    use super::client::{RedisClient, command_name, is_server_error_code, script_hash};
    #[pymodule_export]
    use super::cluster::{
        bus::{BusDecoder, Message as BusMessage},
        command::{command_info, keys_of, parse_redirect},
        map::SlotMap,
        node::Node as BusNode,
        operation::{ClusterOperation, operation_url},
        plan::{Part, Plan, ReadRouter, merge, plan},
        planning::{create, rebalance, reshard},
        pubsub::ShardSubscriptions,
        router::Router,
        serve::decide,
        slots::{group_by_slot, hash_tag, key_slot, key_slots, tag_for_slot},
    };
    #[pymodule_export]
    use super::command::run_command;
    #[pymodule_export]
    use super::http2::Connections;
    #[pymodule_export]
    use super::listener::Listener;
    #[pymodule_export]
    use super::raft::{
        members::Members,
        message::{Entry, Message},
        node::Node,
        ready::ReadyNode,
        wire::{
            decode_conf_change, decode_conf_change_v1, decode_hard_state, decode_snapshot, encode_conf_change,
            encode_conf_change_v1, encode_hard_state, encode_snapshot,
        },
    };
    #[pymodule_export]
    use super::replication::{ledger::Ledger, server::Server};
    #[pymodule_export]
    use super::resp::{
        command::{Prefix, encode_command, encode_pipeline},
        decoder::Decoder,
        encoder::{Encoder, encode},
        hiredis::{Reader, pack_command},
        request::{RequestDecoder, split_inline},
    };
    #[pymodule_export]
    use super::revision::{
        client::{Client, Election, Fence, Mutex, Observer, Session, Stm, WatchCache, WatchTracker, Worker},
        cluster::ClusterClient,
        gateway::Gateway,
        ids::Snowflake,
        layers::{Auth, Namespace, to_json},
        pools::EtcdPools,
        store::{Store, prefix_end},
    };
    #[pymodule_export]
    use super::sentinel::{
        discovery::Discovery,
        files::{driver_directives, rewrite_config, script_paths},
        quorum::check_quorum,
        server::Sentinel,
    };
    #[pymodule_export]
    use super::sim::World;
    #[pymodule_export]
    use super::testing::{
        Drill, FaultSearch, applied_faults, can_replay, check_timeout, concurrent_runs, linked_report, parse_time,
        storm_report, system_url, unsupported_warning, world_for_guests, write_counts,
    };
    #[pymodule_export]
    use super::trace::check_trace;

    /// The number of hash slots in a cluster: 16384.
    #[pymodule_export]
    const SLOTS: u16 = quorate::cluster::SLOTS;

    #[allow(non_upper_case_globals)]
    #[pymodule_export]
    const __version__: &str = env!("CARGO_PKG_VERSION");
}
