//! Global sentinel settings and per-master settings.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::secrets::debug_without_secrets;
use crate::sentinel::Millis;
use crate::sentinel::reports::error::Error;

/// Settings of a [`Sentinel`](crate::sentinel::Sentinel).
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Config {
    /// The sentinel's permanent run ID: 40 lower-case hexadecimal digits. A `sentinel myid` line overrides it.
    pub id: String,
    /// The random seed for the jitter of ticks and of failover start times. Give each sentinel a different seed.
    pub seed: u64,
    /// The IP address at which others reach this sentinel. [`announce_ip`](Self::announce_ip) overrides it. Default
    /// 127.0.0.1.
    pub ip: String,
    /// The port at which others reach this sentinel. [`announce_port`](Self::announce_port) overrides it. Default
    /// 26379.
    pub port: u16,
    /// The rules of failovers. Default [`Profile::Strict`].
    pub profile: Profile,
    /// The masters to monitor from the start. `SENTINEL MONITOR` and configuration lines can add more. A master removed
    /// with `SENTINEL REMOVE` stays removed after a restart, because the persisted lines record the removal.
    pub masters: Vec<MasterConfig>,
    /// The host to announce in hello messages instead of [`ip`](Self::ip) (`sentinel announce-ip`).
    pub announce_ip: Option<String>,
    /// The port to announce in hello messages instead of [`port`](Self::port) (`sentinel announce-port`).
    pub announce_port: Option<u16>,
    /// Whether hostnames are accepted as well as IP addresses (`sentinel resolve-hostnames`). Default false.
    pub resolve_hostnames: bool,
    /// Whether replies, hello messages and commands use hostnames instead of IP addresses
    /// (`sentinel announce-hostnames`). Default false.
    pub announce_hostnames: bool,
    /// The password that clients must authenticate with (`requirepass`). It is also used to authenticate to other
    /// sentinels, unless [`sentinel_pass`](Self::sentinel_pass) is set.
    pub requirepass: Option<String>,
    /// The username for authenticating to other sentinels (`sentinel sentinel-user`).
    pub sentinel_user: Option<String>,
    /// The password for authenticating to other sentinels (`sentinel sentinel-pass`).
    pub sentinel_pass: Option<String>,
    /// Whether `SENTINEL SET` is forbidden to change script paths (`sentinel deny-scripts-reconfig`). Default true.
    pub deny_scripts_reconfig: bool,
    /// The periods and timeouts that are constant in a real sentinel unless `SENTINEL DEBUG` changes them.
    pub timing: Timing,
    /// Whether to emit [`Output::Trace`](crate::sentinel::Output::Trace) diagnostics. Default false.
    pub trace: bool,
    /// The maximum total number of masters, replicas and sentinels to track. Further ones are ignored. Default 100,000.
    pub max_instances: usize,
}

debug_without_secrets!(Config {
    id, seed, ip, port, profile, masters, announce_ip, announce_port, resolve_hostnames, announce_hostnames, sentinel_user,
    deny_scripts_reconfig, timing, trace, max_instances; requirepass, sentinel_pass
});

impl Config {
    /// Creates default settings with the given run ID and random seed, and no masters.
    pub fn new(id: &str, seed: u64) -> Self {
        Self {
            id: id.to_owned(),
            seed,
            ip: "127.0.0.1".to_owned(),
            port: 26379,
            profile: Profile::Strict,
            masters: Vec::new(),
            announce_ip: None,
            announce_port: None,
            resolve_hostnames: false,
            announce_hostnames: false,
            requirepass: None,
            sentinel_user: None,
            sentinel_pass: None,
            deny_scripts_reconfig: true,
            timing: Timing::default(),
            trace: false,
            max_instances: 100_000,
        }
    }

    /// Treats empty strings as unset, as Redis does.
    pub(crate) fn unset_empty_values(&mut self) {
        let own = [
            &mut self.announce_ip,
            &mut self.requirepass,
            &mut self.sentinel_user,
            &mut self.sentinel_pass,
        ];
        let per_master = self.masters.iter_mut().flat_map(|master| {
            [
                &mut master.auth_user,
                &mut master.auth_pass,
                &mut master.notification_script,
                &mut master.client_reconfig_script,
            ]
        });
        for value in own.into_iter().chain(per_master) {
            value.take_if(|text| text.is_empty());
        }
    }

    /// Validates the settings, as far as that is possible without the configuration lines.
    pub(crate) fn check(&self) -> Result<(), Error> {
        if !is_run_id(&self.id) {
            return Err(Error::Config(format!(
                "id must be 40 lower-case hexadecimal digits, found `{}`",
                self.id
            )));
        }
        self.timing.check()?;
        let mut names: Vec<&str> = self.masters.iter().map(|master| master.name.as_str()).collect();
        names.sort();
        if let Some(pair) = names.windows(2).find(|pair| pair[0] == pair[1]) {
            return Err(Error::Config(format!("two masters are named `{}`", pair[0])));
        }
        self.masters.iter().try_for_each(MasterConfig::check)
    }
}

/// Returns whether `text` is a run ID: 40 lower-case hexadecimal digits.
pub(crate) fn is_run_id(text: &str) -> bool {
    text.len() == 40 && text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
}

/// The rules of failovers: those of Redis, or stricter ones without its known faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Profile {
    /// The behaviour of Redis, for simulations and comparisons. It can promote an empty replica, let a restarted master
    /// empty its replicas, and elect two leaders for one outage (redis/redis#12865).
    Compat,
    /// There is at most one leader and one master per epoch. A replica without the data is never promoted, and a master
    /// that restarts without it is failed over. This is safe alongside real sentinels, but the guarantees need all
    /// sentinels to use it.
    #[default]
    Strict,
}

/// Settings for one monitored master.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MasterConfig {
    /// The master name, by which all sentinels and clients refer to it. It must not contain spaces or commas.
    pub name: String,
    /// The master's IP address, or its hostname if [`Config::resolve_hostnames`] is set.
    pub host: String,
    /// The master's TCP port.
    pub port: u16,
    /// The number of sentinels that must consider the master down before a failover is attempted. At least 1. Electing
    /// a leader also needs a majority of all sentinels.
    pub quorum: u32,
    /// The time without a valid reply after which an instance is considered down (`down-after-milliseconds`). Default
    /// 30,000 ms; at least 1.
    pub down_after: Millis,
    /// The time limit for each stage of a failover (`failover-timeout`). Attempts are at least twice this far apart.
    /// Default 180,000 ms; at least 1.
    pub failover_timeout: Millis,
    /// The number of replicas that a failover reconfigures at the same time (`parallel-syncs`). Default 1; at least 1.
    pub parallel_syncs: u32,
    /// The time that a restarted master may spend loading before it is considered down
    /// (`master-reboot-down-after-period`). Default 0 ms, which means no limit.
    pub master_reboot_down_after: Millis,
    /// The username for authenticating to the master and its replicas (`auth-user`).
    pub auth_user: Option<String>,
    /// The password for authenticating to the master and its replicas (`auth-pass`).
    pub auth_pass: Option<String>,
    /// The path of a script to run for each warning-level event (`notification-script`).
    pub notification_script: Option<String>,
    /// The path of a script to run when the master's address changes (`client-reconfig-script`).
    pub client_reconfig_script: Option<String>,
    /// The commands that are renamed on the master and its replicas, as pairs of the original name and the new name
    /// (`rename-command`).
    pub renamed_commands: Vec<(String, String)>,
}

debug_without_secrets!(MasterConfig {
    name, host, port, quorum, down_after, failover_timeout, parallel_syncs, master_reboot_down_after, auth_user,
    notification_script, client_reconfig_script, renamed_commands; auth_pass
});

impl MasterConfig {
    /// Creates settings for the master at `host` and `port`, with defaults for everything else.
    pub fn new(name: &str, host: &str, port: u16, quorum: u32) -> Self {
        Self {
            name: name.to_owned(),
            host: host.to_owned(),
            port,
            quorum,
            down_after: 30_000,
            failover_timeout: 180_000,
            parallel_syncs: 1,
            master_reboot_down_after: 0,
            auth_user: None,
            auth_pass: None,
            notification_script: None,
            client_reconfig_script: None,
            renamed_commands: Vec::new(),
        }
    }

    fn check(&self) -> Result<(), Error> {
        let requirement = if self.name.is_empty() || self.name.contains([' ', ',', '\r', '\n']) {
            "a name without spaces and commas"
        } else if self.quorum == 0 {
            "a quorum of at least 1"
        } else if self.down_after < 1 {
            "down_after of at least 1 ms"
        } else if self.failover_timeout < 1 {
            "failover_timeout of at least 1 ms"
        } else if self.parallel_syncs == 0 {
            "parallel_syncs of at least 1"
        } else if self.master_reboot_down_after < 0 {
            "master_reboot_down_after of at least 0 ms"
        } else {
            return Ok(());
        };
        Err(Error::Config(format!("master `{}` needs {requirement}", self.name)))
    }
}

/// Periods and timeouts in milliseconds. In Redis they are constants that only `SENTINEL DEBUG` can change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Timing {
    /// The maximum interval between PINGs to an instance (`ping-period`). Default 1,000 ms.
    pub ping: Millis,
    /// The interval between INFO requests (`info-period`). A replica is polled every second instead while its master is
    /// objectively down or failing over, or its replication link is down. Default 10,000 ms.
    pub info: Millis,
    /// The interval between requests that ask another sentinel whether a master is down (`ask-period`). Default 1,000
    /// ms.
    pub ask: Millis,
    /// The interval between hello messages (`publish-period`). Default 2,000 ms.
    pub publish: Millis,
    /// The initial `down-after-milliseconds` of a master added by `SENTINEL MONITOR` (`default-down-after`). Default
    /// 30,000 ms.
    pub default_down_after: Millis,
    /// The initial `failover-timeout` of a master added by `SENTINEL MONITOR` (`default-failover-timeout`). Default
    /// 180,000 ms.
    pub default_failover_timeout: Millis,
    /// The longest gap between two ticks that does not trigger TILT mode (`tilt-trigger`). Default 2,000 ms.
    pub tilt_trigger: Millis,
    /// The duration of TILT mode, in which the sentinel takes no action (`tilt-period`). Default 30,000 ms.
    pub tilt_period: Millis,
    /// The time that a replica may take to switch to the new master (`slave-reconf-timeout`). Default 10,000 ms.
    pub slave_reconf_timeout: Millis,
    /// The minimum age of a connection before it may be closed for inactivity (`min-link-reconnect-period`). Default
    /// 15,000 ms.
    pub min_link_reconnect: Millis,
    /// The time that a failover attempt waits to win its election, capped by `failover-timeout` (`election-timeout`).
    /// Default 10,000 ms.
    pub election_timeout: Millis,
    /// The time after which a running script is killed (`script-max-runtime`). Default 60,000 ms.
    pub script_max_runtime: Millis,
    /// The delay before the first retry of a script, doubled for each further retry (`script-retry-delay`). Default
    /// 30,000 ms. A script runs at most ten times.
    pub script_retry_delay: Millis,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            ping: 1_000,
            info: 10_000,
            ask: 1_000,
            publish: 2_000,
            default_down_after: 30_000,
            default_failover_timeout: 180_000,
            tilt_trigger: 2_000,
            tilt_period: 30_000,
            slave_reconf_timeout: 10_000,
            min_link_reconnect: 15_000,
            election_timeout: 10_000,
            script_max_runtime: 60_000,
            script_retry_delay: 30_000,
        }
    }
}

impl Timing {
    /// Returns each period with its name in `SENTINEL DEBUG`, in the order of that command's reply.
    pub(crate) fn fields(&mut self) -> [(&'static str, &mut Millis); 13] {
        [
            ("info-period", &mut self.info),
            ("ping-period", &mut self.ping),
            ("ask-period", &mut self.ask),
            ("publish-period", &mut self.publish),
            ("default-down-after", &mut self.default_down_after),
            ("default-failover-timeout", &mut self.default_failover_timeout),
            ("tilt-trigger", &mut self.tilt_trigger),
            ("tilt-period", &mut self.tilt_period),
            ("slave-reconf-timeout", &mut self.slave_reconf_timeout),
            ("min-link-reconnect-period", &mut self.min_link_reconnect),
            ("election-timeout", &mut self.election_timeout),
            ("script-max-runtime", &mut self.script_max_runtime),
            ("script-retry-delay", &mut self.script_retry_delay),
        ]
    }

    fn check(&self) -> Result<(), Error> {
        let mut timing = *self;
        match timing.fields().into_iter().find(|(_, value)| **value < 1) {
            Some((name, _)) => Err(Error::Config(format!("{name} must be at least 1 ms"))),
            None => Ok(()),
        }
    }
}
