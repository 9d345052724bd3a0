//! Sentinel settings.

use core::ffi::c_char;

use quorate::sentinel::{Address, Config, MasterConfig, Profile, Timing};

use crate::boundary;
use crate::bytes::{each, slice};
use crate::error::*;
use crate::handle::put;
use crate::text::{Texts, read, read_optional};

/// {@core sentinel::Profile}
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_sentinel_profile {
    QUORATE_SENTINEL_COMPAT = 0,
    QUORATE_SENTINEL_STRICT = 1,
}

/// {@core sentinel::Address} Connect to `ip`, or to `host` if `ip` is empty.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_address {
    pub host: *const c_char,
    /// {@core} In an argument, NULL derives it from `host`.
    pub ip: *const c_char,
    pub port: u16,
}

impl quorate_sentinel_address {
    pub(super) fn of(address: &Address, texts: &mut Texts) -> Self {
        Self {
            host: texts.keep(&address.host),
            ip: texts.keep(&address.ip),
            port: address.port,
        }
    }

    /// # Safety
    /// `host` and `ip` are NULL or NUL-terminated.
    pub(super) unsafe fn to_core(self) -> Result<Address, quorate_status> {
        // SAFETY: the caller guarantees that `host` and `ip` are NULL or NUL-terminated.
        let (host, ip) = unsafe { (read(self.host)?, read_optional(self.ip)?) };
        let mut address = Address::new(host, self.port);
        if let Some(ip) = ip {
            address.ip = ip.into();
        }
        Ok(address)
    }
}

/// {@core sentinel::Timing} Each value must be at least 1.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_timing {
    pub ping: i64,
    pub info: i64,
    pub ask: i64,
    pub publish: i64,
    pub default_down_after: i64,
    pub default_failover_timeout: i64,
    pub tilt_trigger: i64,
    pub tilt_period: i64,
    pub slave_reconf_timeout: i64,
    pub min_link_reconnect: i64,
    pub election_timeout: i64,
    pub script_max_runtime: i64,
    pub script_retry_delay: i64,
}

/// A command that is renamed on a master and its replicas (`rename-command`).
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_rename {
    /// The command's original name.
    pub from: *const c_char,
    /// The command's name on these servers.
    pub to: *const c_char,
}

/// {@core sentinel::MasterConfig} Call quorate_sentinel_master_config_init first, then change individual fields.
/// Strings are NUL-terminated.
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_master_config {
    pub name: *const c_char,
    pub host: *const c_char,
    pub down_after: i64,
    pub failover_timeout: i64,
    pub master_reboot_down_after: i64,
    /// {@core} Default NULL: none.
    pub auth_user: *const c_char,
    /// {@core} Default NULL: none.
    pub auth_pass: *const c_char,
    /// {@core} Default NULL: none.
    pub notification_script: *const c_char,
    /// {@core} Default NULL: none.
    pub client_reconfig_script: *const c_char,
    /// The commands that are renamed on the master and its replicas (`rename-command`). Default: none.
    pub renames: *const quorate_sentinel_rename,
    /// The number of elements in `renames`.
    pub rename_count: usize,
    pub quorum: u32,
    pub parallel_syncs: u32,
    pub port: u16,
}

/// Settings of a sentinel. Call quorate_sentinel_config_init first, then change individual fields. Strings are
/// NUL-terminated. For flags, 0 is false and any other value is true. {@members sentinel::Config}
#[derive(Clone, Copy)]
#[repr(C)]
pub struct quorate_sentinel_config {
    pub id: *const c_char,
    pub seed: u64,
    pub ip: *const c_char,
    /// {@core} Default NULL: none.
    pub announce_ip: *const c_char,
    /// {@core} Default NULL: none.
    pub requirepass: *const c_char,
    /// {@core} Default NULL: none.
    pub sentinel_user: *const c_char,
    /// {@core} Default NULL: none.
    pub sentinel_pass: *const c_char,
    pub masters: *const quorate_sentinel_master_config,
    /// The number of elements in `masters`.
    pub master_count: usize,
    pub max_instances: u64,
    pub timing: quorate_sentinel_timing,
    /// {@core} The value is a quorate_sentinel_profile.
    pub profile: u32,
    pub port: u16,
    /// {@core} Default 0: announce `port`.
    pub announce_port: u16,
    pub resolve_hostnames: u8,
    pub announce_hostnames: u8,
    pub deny_scripts_reconfig: u8,
    pub trace: u8,
}

macro_rules! timing {
    ($($field:ident),*) => {
        impl quorate_sentinel_timing {
            fn of(timing: &Timing) -> Self {
                Self { $($field: timing.$field),* }
            }

            fn to_core(self) -> Timing {
                Timing { $($field: self.$field),* }
            }
        }
    };
}
timing!(
    ping,
    info,
    ask,
    publish,
    default_down_after,
    default_failover_timeout,
    tilt_trigger,
    tilt_period,
    slave_reconf_timeout,
    min_link_reconnect,
    election_timeout,
    script_max_runtime,
    script_retry_delay
);

impl quorate_sentinel_master_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated, and `renames` has `rename_count` readable elements with such strings.
    unsafe fn to_core(self) -> Result<MasterConfig, quorate_status> {
        // SAFETY: the caller guarantees that the strings are NULL or NUL-terminated, and that `renames` is readable.
        unsafe {
            let some = |text| Ok::<_, quorate_status>(read_optional(text)?.map(String::from));
            Ok(MasterConfig {
                down_after: self.down_after,
                failover_timeout: self.failover_timeout,
                parallel_syncs: self.parallel_syncs,
                master_reboot_down_after: self.master_reboot_down_after,
                auth_user: some(self.auth_user)?,
                auth_pass: some(self.auth_pass)?,
                notification_script: some(self.notification_script)?,
                client_reconfig_script: some(self.client_reconfig_script)?,
                renamed_commands: each(self.renames, self.rename_count, |rename| {
                    Ok((read(rename.from)?.into(), read(rename.to)?.into()))
                })?,
                ..MasterConfig::new(read(self.name)?, read(self.host)?, self.port, self.quorum)
            })
        }
    }
}

impl quorate_sentinel_config {
    /// # Safety
    /// Each string is NULL or NUL-terminated, and `masters` has `master_count` readable elements with valid pointers.
    pub(super) unsafe fn to_core(self) -> Result<Config, quorate_status> {
        // SAFETY: the caller guarantees that the strings are NULL or NUL-terminated, and that `masters` is valid.
        unsafe {
            let some = |text| Ok::<_, quorate_status>(read_optional(text)?.map(String::from));
            Ok(Config {
                ip: read(self.ip)?.into(),
                port: self.port,
                profile: match self.profile {
                    0 => Profile::Compat,
                    1 => Profile::Strict,
                    _ => return Err(QUORATE_ERR_INVALID_ARGUMENT),
                },
                masters: each(self.masters, self.master_count, |master| master.to_core())?,
                announce_ip: some(self.announce_ip)?,
                announce_port: Some(self.announce_port).filter(|&port| port != 0),
                resolve_hostnames: self.resolve_hostnames != 0,
                announce_hostnames: self.announce_hostnames != 0,
                requirepass: some(self.requirepass)?,
                sentinel_user: some(self.sentinel_user)?,
                sentinel_pass: some(self.sentinel_pass)?,
                deny_scripts_reconfig: self.deny_scripts_reconfig != 0,
                timing: self.timing.to_core(),
                trace: self.trace != 0,
                // A limit above `usize::MAX` can never be reached.
                max_instances: usize::try_from(self.max_instances).unwrap_or(usize::MAX),
                ..Config::new(read(self.id)?, self.seed)
            })
        }
    }
}

/// Copies an array of C strings.
///
/// # Safety
/// `lines` has `count` readable pointers, each NULL or NUL-terminated.
pub(super) unsafe fn read_lines(lines: *const *const c_char, count: usize) -> Result<Vec<String>, quorate_status> {
    // SAFETY: the caller guarantees that `lines` has `count` readable pointers.
    let lines = unsafe { slice(lines, count) }?.iter();
    // SAFETY: the caller guarantees that each line is NULL or NUL-terminated.
    lines.map(|&line| unsafe { read(line) }.map(String::from)).collect()
}

/// Fills `config` with the defaults, the given run ID and random seed, and no masters. `id` is not copied, so it must
/// stay valid until quorate_sentinel_new has returned.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_config_init(
    config: *mut quorate_sentinel_config,
    id: *const c_char,
    seed: u64,
) -> quorate_status {
    boundary::status(|| {
        let core = Config::new("", seed);
        let filled = quorate_sentinel_config {
            id,
            seed,
            ip: c"127.0.0.1".as_ptr(),
            announce_ip: core::ptr::null(),
            requirepass: core::ptr::null(),
            sentinel_user: core::ptr::null(),
            sentinel_pass: core::ptr::null(),
            masters: core::ptr::null(),
            master_count: 0,
            max_instances: core.max_instances as u64,
            timing: quorate_sentinel_timing::of(&core.timing),
            profile: quorate_sentinel_profile::QUORATE_SENTINEL_STRICT as u32,
            port: core.port,
            announce_port: 0,
            resolve_hostnames: core.resolve_hostnames.into(),
            announce_hostnames: core.announce_hostnames.into(),
            deny_scripts_reconfig: core.deny_scripts_reconfig.into(),
            trace: core.trace.into(),
        };
        // SAFETY: the header requires that `config` is NULL or writable.
        unsafe { put(config, filled) }?;
        Ok(QUORATE_OK)
    })
}

/// Fills `config` with the defaults for the master `name` at `host` and `port`. The strings are not copied, so they
/// must stay valid until quorate_sentinel_new has returned.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn quorate_sentinel_master_config_init(
    config: *mut quorate_sentinel_master_config,
    name: *const c_char,
    host: *const c_char,
    port: u16,
    quorum: u32,
) -> quorate_status {
    boundary::status(|| {
        let core = MasterConfig::new("", "", port, quorum);
        let filled = quorate_sentinel_master_config {
            name,
            host,
            down_after: core.down_after,
            failover_timeout: core.failover_timeout,
            master_reboot_down_after: core.master_reboot_down_after,
            auth_user: core::ptr::null(),
            auth_pass: core::ptr::null(),
            notification_script: core::ptr::null(),
            client_reconfig_script: core::ptr::null(),
            renames: core::ptr::null(),
            rename_count: 0,
            quorum,
            parallel_syncs: core.parallel_syncs,
            port,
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
        let id = c"0123456789012345678901234567890123456789";
        // SAFETY: `config` is writable, and is initialized before it is read.
        let config = unsafe {
            assert_eq!(
                quorate_sentinel_config_init(config.as_mut_ptr(), id.as_ptr(), 7),
                QUORATE_OK
            );
            config.assume_init().to_core().unwrap()
        };
        assert_eq!(config, Config::new(id.to_str().unwrap(), 7));
        let mut master = core::mem::MaybeUninit::uninit();
        // SAFETY: `master` is writable, and is initialized before it is read.
        let master = unsafe {
            let (name, host) = (c"mymaster".as_ptr(), c"10.0.0.1".as_ptr());
            quorate_sentinel_master_config_init(master.as_mut_ptr(), name, host, 6379, 2);
            master.assume_init().to_core().unwrap()
        };
        assert_eq!(master, MasterConfig::new("mymaster", "10.0.0.1", 6379, 2));
    }
}
