//! Replication settings.

use core::ffi::c_char;

use quorate::replication::Config;

use crate::boundary;
use crate::error::*;
use crate::handle::put;
use crate::text::read_optional;

/// Settings of a replication server. Call quorate_replication_config_init first, then change individual fields. Names
/// and defaults follow `redis.conf` of Redis 7.0. Strings are NUL-terminated; NULL or an empty string counts as unset.
/// For flags, 0 is false and any other value is true. {@members replication::Config}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_replication_config {
    pub announce_ip: *const c_char,
    pub primary_user: *const c_char,
    pub primary_password: *const c_char,
    pub backlog_size: u64,
    pub backlog_ttl_s: u64,
    pub timeout_s: u64,
    pub ping_period_s: u64,
    pub min_replicas_to_write: u64,
    pub min_replicas_max_lag_s: u64,
    pub diskless_delay_s: u64,
    pub diskless_max_replicas: u64,
    pub held_limit: u64,
    pub priority: u64,
    pub max_replicas: u64,
    pub seed: u64,
    pub port: u16,
    /// `replica-announce-port`: the port that this replica announces. Default 0: announce `port`.
    pub announce_port: u16,
    pub diskless: u8,
    pub announced: u8,
    pub read_only: u8,
    pub serve_stale: u8,
    pub trace: u8,
}

impl quorate_replication_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated.
    pub(super) unsafe fn to_core(self) -> Result<Config, quorate_status> {
        // SAFETY: the caller guarantees that each string is NULL or NUL-terminated.
        let some = |text| Ok::<_, quorate_status>(unsafe { read_optional(text) }?.map(String::from));
        Ok(Config {
            port: self.port,
            announce_ip: some(self.announce_ip)?,
            announce_port: Some(self.announce_port).filter(|&port| port != 0),
            primary_user: some(self.primary_user)?,
            primary_password: some(self.primary_password)?,
            backlog_size: self.backlog_size,
            backlog_ttl_s: self.backlog_ttl_s,
            timeout_s: self.timeout_s,
            ping_period_s: self.ping_period_s,
            min_replicas_to_write: self.min_replicas_to_write,
            min_replicas_max_lag_s: self.min_replicas_max_lag_s,
            diskless: self.diskless != 0,
            diskless_delay_s: self.diskless_delay_s,
            diskless_max_replicas: self.diskless_max_replicas,
            held_limit: self.held_limit,
            priority: self.priority,
            announced: self.announced != 0,
            read_only: self.read_only != 0,
            serve_stale: self.serve_stale != 0,
            // A limit above `usize::MAX` can never be reached.
            max_replicas: usize::try_from(self.max_replicas).unwrap_or(usize::MAX),
            seed: self.seed,
            trace: self.trace != 0,
        })
    }
}

/// Fills `config` with the defaults, the given listening port and the seed for replication IDs.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_replication_config_init(
    config: *mut quorate_replication_config,
    port: u16,
    seed: u64,
) -> quorate_status {
    boundary::status(|| {
        let core = Config::default();
        let filled = quorate_replication_config {
            announce_ip: core::ptr::null(),
            primary_user: core::ptr::null(),
            primary_password: core::ptr::null(),
            backlog_size: core.backlog_size,
            backlog_ttl_s: core.backlog_ttl_s,
            timeout_s: core.timeout_s,
            ping_period_s: core.ping_period_s,
            min_replicas_to_write: core.min_replicas_to_write,
            min_replicas_max_lag_s: core.min_replicas_max_lag_s,
            diskless_delay_s: core.diskless_delay_s,
            diskless_max_replicas: core.diskless_max_replicas,
            held_limit: core.held_limit,
            priority: core.priority,
            max_replicas: core.max_replicas as u64,
            seed,
            port,
            announce_port: 0,
            diskless: core.diskless.into(),
            announced: core.announced.into(),
            read_only: core.read_only.into(),
            serve_stale: core.serve_stale.into(),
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
        // SAFETY: `config` is writable, and is initialized before it is read.
        let config = unsafe {
            quorate_replication_config_init(config.as_mut_ptr(), 6379, 0);
            config.assume_init().to_core().unwrap()
        };
        assert_eq!(config, Config::default());
    }
}
