//! Router settings.

use core::ffi::c_char;

use quorate::cluster::RouterConfig;

use super::address::quorate_cluster_address;
use super::plan::{quorate_cluster_read_policy, read_policy};
use crate::boundary;
use crate::bytes::each;
use crate::error::*;
use crate::handle::put;

/// {@core cluster::RouterConfig} Call quorate_cluster_router_config_init first, then change individual fields.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_cluster_router_config {
    pub seeds: *const quorate_cluster_address,
    /// The number of elements in `seeds`.
    pub seed_count: usize,
    /// The NUL-terminated availability zone, if `reads` is a zone policy. Default NULL.
    pub zone: *const c_char,
    pub backoff_ms: u64,
    pub max_backoff_ms: u64,
    pub refresh_every_ms: u64,
    pub avoid_for_ms: u64,
    pub seed: u64,
    /// {@core} The value is a quorate_cluster_read_policy.
    pub reads: u32,
    pub max_redirects: u32,
    pub max_retries: u32,
    /// Whether to resend a write whose connection was lost after it was sent, although it may already have been
    /// executed. Any non-zero value is true. Default 0: the request fails with QUORATE_ERR_UNKNOWN_OUTCOME.
    pub retry_writes: u8,
}

impl quorate_cluster_router_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated, and `seeds` has `seed_count` readable elements with such strings.
    pub(super) unsafe fn to_core(self) -> Result<RouterConfig, quorate_status> {
        // SAFETY: the caller guarantees that the strings are NULL or NUL-terminated, and that `seeds` is readable.
        unsafe {
            Ok(RouterConfig {
                seeds: each(self.seeds, self.seed_count, |seed| seed.to_core())?,
                reads: read_policy(self.reads, self.zone)?,
                max_redirects: self.max_redirects,
                max_retries: self.max_retries,
                backoff_ms: self.backoff_ms,
                max_backoff_ms: self.max_backoff_ms,
                refresh_every_ms: self.refresh_every_ms,
                avoid_for_ms: self.avoid_for_ms,
                retry_writes: self.retry_writes != 0,
                seed: self.seed,
            })
        }
    }
}

/// Fills `config` with the defaults and the `count` seed nodes at `seeds`. They are not copied, so they must stay valid
/// until quorate_cluster_router_new has returned.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_cluster_router_config_init(
    config: *mut quorate_cluster_router_config,
    seeds: *const quorate_cluster_address,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        let core = RouterConfig::default();
        let filled = quorate_cluster_router_config {
            seeds,
            seed_count: count,
            zone: core::ptr::null(),
            backoff_ms: core.backoff_ms,
            max_backoff_ms: core.max_backoff_ms,
            refresh_every_ms: core.refresh_every_ms,
            avoid_for_ms: core.avoid_for_ms,
            seed: core.seed,
            reads: quorate_cluster_read_policy::QUORATE_CLUSTER_READ_PRIMARY as u32,
            max_redirects: core.max_redirects,
            max_retries: core.max_retries,
            retry_writes: core.retry_writes.into(),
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
            quorate_cluster_router_config_init(config.as_mut_ptr(), core::ptr::null(), 0);
            config.assume_init().to_core().unwrap()
        };
        assert_eq!(config, RouterConfig::default());
    }
}
