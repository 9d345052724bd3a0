//! Discovery settings.

use core::ffi::c_char;

use quorate::sentinel::discovery::{Config, Stale};

use super::config::quorate_sentinel_address;
use crate::boundary;
use crate::bytes::each;
use crate::error::*;
use crate::handle::put;
use crate::text::read;

/// {@core sentinel::discovery::Stale}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_stale {
    QUORATE_SENTINEL_STALE_LAST_RESORT = 0,
    QUORATE_SENTINEL_STALE_NEVER = 1,
}

/// A NAT mapping for one server or sentinel.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_nat {
    /// The address that the sentinels announce.
    pub announced: quorate_sentinel_address,
    /// The address to connect to instead.
    pub real: quorate_sentinel_address,
}

/// The load-balancing weight of one server.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_weight {
    /// The server's address as the sentinels announce it.
    pub announced: quorate_sentinel_address,
    /// The relative weight; 0 excludes the server from load balancing. Servers that are not listed have weight 1.
    pub weight: u32,
}

/// Settings of a discovery. Call quorate_sentinel_discovery_config_init first, then change individual fields. Strings
/// are NUL-terminated. For flags, 0 is false and any other value is true. {@members sentinel::discovery::Config}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_discovery_config {
    pub name: *const c_char,
    pub sentinels: *const quorate_sentinel_address,
    /// The number of elements in `sentinels`.
    pub sentinel_count: usize,
    pub sentinel_timeout_ms: i64,
    pub node_timeout_ms: i64,
    /// The time for which a request is retried before it fails. Default 10,000 ms. With 0, each sentinel is tried once.
    /// With a negative value, a request is retried forever.
    pub give_up_after_ms: i64,
    pub backoff_ms: i64,
    pub max_backoff_ms: i64,
    /// The interval between checks that the primary has not changed, while connections to it are open. A working
    /// connection does not prove that. Default 10,000 ms. A negative value disables the checks.
    pub check_every_ms: i64,
    pub listeners: u64,
    pub min_other_sentinels: u64,
    pub max_sentinels: u64,
    pub max_requests: u64,
    /// {@core} Default: none.
    pub nat: *const quorate_sentinel_nat,
    /// The number of elements in `nat`.
    pub nat_count: usize,
    pub weights: *const quorate_sentinel_weight,
    /// The number of elements in `weights`.
    pub weight_count: usize,
    pub seed: u64,
    /// {@core} The value is a quorate_sentinel_stale.
    pub stale: u32,
    pub learn_sentinels: u8,
    pub trace: u8,
}

/// Converts a count to `usize`. Saturating is harmless, because such a count can never be reached.
fn saturate(count: u64) -> usize {
    usize::try_from(count).unwrap_or(usize::MAX)
}

impl quorate_sentinel_discovery_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated, and each array has its count of readable elements with such strings.
    pub(super) unsafe fn to_core(self) -> Result<Config, quorate_status> {
        let some = |time| Some(time).filter(|&time| time >= 0);
        // SAFETY: the caller guarantees that the strings are NULL or NUL-terminated, and that the arrays are readable.
        unsafe {
            Ok(Config {
                name: read(self.name)?.into(),
                sentinels: each(self.sentinels, self.sentinel_count, |address| address.to_core())?,
                sentinel_timeout_ms: self.sentinel_timeout_ms,
                node_timeout_ms: self.node_timeout_ms,
                give_up_after_ms: some(self.give_up_after_ms),
                backoff_ms: self.backoff_ms,
                max_backoff_ms: self.max_backoff_ms,
                check_every_ms: some(self.check_every_ms),
                listeners: saturate(self.listeners),
                min_other_sentinels: saturate(self.min_other_sentinels),
                learn_sentinels: self.learn_sentinels != 0,
                max_sentinels: saturate(self.max_sentinels),
                max_requests: saturate(self.max_requests),
                stale: match self.stale {
                    0 => Stale::LastResort,
                    1 => Stale::Never,
                    _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
                },
                nat: each(self.nat, self.nat_count, |entry| {
                    Ok((entry.announced.to_core()?, entry.real.to_core()?))
                })?,
                weights: each(self.weights, self.weight_count, |entry| {
                    Ok((entry.announced.to_core()?, entry.weight))
                })?,
                seed: self.seed,
                trace: self.trace != 0,
            })
        }
    }
}

/// Fills `config` with the defaults, the master name `name` and the `count` initial sentinels at `sentinels`. Nothing
/// is copied, so both must stay valid until quorate_sentinel_discovery_new has returned.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_discovery_config_init(
    config: *mut quorate_sentinel_discovery_config,
    name: *const c_char,
    sentinels: *const quorate_sentinel_address,
    count: usize,
) -> quorate_status {
    boundary::status(|| {
        let core = Config::default();
        let filled = quorate_sentinel_discovery_config {
            name,
            sentinels,
            sentinel_count: count,
            sentinel_timeout_ms: core.sentinel_timeout_ms,
            node_timeout_ms: core.node_timeout_ms,
            give_up_after_ms: core.give_up_after_ms.unwrap_or(-1),
            backoff_ms: core.backoff_ms,
            max_backoff_ms: core.max_backoff_ms,
            check_every_ms: core.check_every_ms.unwrap_or(-1),
            listeners: core.listeners as u64,
            min_other_sentinels: core.min_other_sentinels as u64,
            max_sentinels: core.max_sentinels as u64,
            max_requests: core.max_requests as u64,
            nat: core::ptr::null(),
            nat_count: 0,
            weights: core::ptr::null(),
            weight_count: 0,
            seed: core.seed,
            stale: quorate_sentinel_stale::QUORATE_SENTINEL_STALE_LAST_RESORT as u32,
            learn_sentinels: core.learn_sentinels.into(),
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
            let name = c"mymaster".as_ptr();
            quorate_sentinel_discovery_config_init(config.as_mut_ptr(), name, core::ptr::null(), 0);
            config.assume_init().to_core().unwrap()
        };
        assert_eq!(config, Config::new("mymaster", &[]));
    }
}
