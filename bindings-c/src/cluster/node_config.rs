//! Cluster node settings.

use core::ffi::c_char;

use quorate::cluster::bus::NodeId;
use quorate::cluster::node::{Config, Profile};

use crate::boundary;
use crate::error::*;
use crate::handle::put;
use crate::text::read;

/// {@core cluster::node::Profile}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_cluster_profile {
    QUORATE_CLUSTER_REDIS = 0,
    QUORATE_CLUSTER_VALKEY = 1,
}

/// Settings of a cluster node. Call quorate_cluster_node_config_init first, then change individual fields. Names follow
/// `redis.conf`, without the prefix `cluster-`. Strings are NUL-terminated, and must not be NULL. For flags, 0 is false
/// and any other value is true. {@members cluster::node::Config}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_node_config {
    pub id: *const c_char,
    pub announce_ip: *const c_char,
    pub hostname: *const c_char,
    pub seed: u64,
    pub node_timeout: u64,
    pub replica_validity_factor: u32,
    pub repl_ping_period_s: u32,
    pub migration_barrier: u32,
    pub max_message: u32,
    /// {@core} The value is a quorate_cluster_profile.
    pub profile: u32,
    pub port: u16,
    pub other_port: u16,
    pub bus_port: u16,
    pub max_nodes: u16,
    pub allow_replica_migration: u8,
    pub replica_no_failover: u8,
    pub require_full_coverage: u8,
    pub trace: u8,
}

impl quorate_cluster_node_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated.
    pub(super) unsafe fn to_core(self) -> Result<Config, quorate_status> {
        // SAFETY: the caller guarantees that each string is NULL or NUL-terminated.
        let (id, announce_ip, hostname) = unsafe { (read(self.id)?, read(self.announce_ip)?, read(self.hostname)?) };
        Ok(Config {
            profile: match self.profile {
                0 => Profile::Redis,
                1 => Profile::Valkey,
                _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
            },
            // The core rejects the null ID, with a message that describes a valid one.
            id: NodeId::parse(id).unwrap_or(NodeId::NULL),
            announce_ip: announce_ip.into(),
            port: self.port,
            other_port: self.other_port,
            bus_port: self.bus_port,
            hostname: hostname.into(),
            seed: self.seed,
            node_timeout: self.node_timeout,
            replica_validity_factor: self.replica_validity_factor,
            repl_ping_period_s: self.repl_ping_period_s,
            migration_barrier: self.migration_barrier,
            allow_replica_migration: self.allow_replica_migration != 0,
            replica_no_failover: self.replica_no_failover != 0,
            require_full_coverage: self.require_full_coverage != 0,
            max_nodes: self.max_nodes,
            max_message: self.max_message,
            trace: self.trace != 0,
        })
    }
}

/// Fills `config` with the defaults, the node ID `id`, the client port and the random seed. For a port above 55,535,
/// also set `bus_port`. `id` is not copied, so it must stay valid until the node has been created.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_node_config_init(
    config: *mut quorate_cluster_node_config,
    id: *const c_char,
    port: u16,
    seed: u64,
) -> quorate_status {
    boundary::status(|| {
        let core = Config::new(NodeId::NULL, port, seed);
        let filled = quorate_cluster_node_config {
            id,
            announce_ip: c"".as_ptr(),
            hostname: c"".as_ptr(),
            seed,
            node_timeout: core.node_timeout,
            replica_validity_factor: core.replica_validity_factor,
            repl_ping_period_s: core.repl_ping_period_s,
            migration_barrier: core.migration_barrier,
            max_message: core.max_message,
            profile: quorate_cluster_profile::QUORATE_CLUSTER_REDIS as u32,
            port,
            other_port: core.other_port,
            bus_port: core.bus_port,
            max_nodes: core.max_nodes,
            allow_replica_migration: core.allow_replica_migration.into(),
            replica_no_failover: core.replica_no_failover.into(),
            require_full_coverage: core.require_full_coverage.into(),
            trace: core.trace.into(),
        };
        // SAFETY: the header requires that `config` is NULL or writable.
        unsafe { put(config, filled) }?;
        Ok(QUORATE_OK)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_match_the_core() {
        let mut config = core::mem::MaybeUninit::uninit();
        let id = c"07c37dfeb235213a872192d90877d0cd55635b91";
        // SAFETY: `config` is writable, and is initialized before it is read.
        let config = unsafe {
            quorate_cluster_node_config_init(config.as_mut_ptr(), id.as_ptr(), 7000, 5);
            config.assume_init().to_core().unwrap()
        };
        let id = NodeId::parse(id.to_str().unwrap()).unwrap();
        assert_eq!(config, Config::new(id, 7000, 5));
    }
}
