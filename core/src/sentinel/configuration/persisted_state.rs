//! Writing the persisted configuration lines, and loading them.

use alloc::borrow::ToOwned;
use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::settings::{MasterConfig, is_run_id};
use super::syntax::{self, Directive, REMOVED_MASTER, format_line};
use crate::sentinel::commands::sentinel::canonical_name;
use crate::sentinel::machine::{Millis, Sentinel};
use crate::sentinel::monitoring::groups::AddError;
use crate::sentinel::reports::error::Error;
use crate::sentinel::reports::events::EventKind;

impl Sentinel {
    /// Returns the state that must survive a restart, as configuration file lines (`rewriteConfigSentinelOption`).
    ///
    /// Only the epoch of a vote is saved, not its candidate. That is enough to prevent a second vote in the same epoch.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let mut line = |words: &[&str]| lines.push(format_line(["sentinel"].iter().chain(words).copied()));
        let yes_no = |on: bool| if on { "yes" } else { "no" };
        let config = &self.config;
        line(&["myid", &config.id]);
        line(&["deny-scripts-reconfig", yes_no(config.deny_scripts_reconfig)]);
        line(&["resolve-hostnames", yes_no(config.resolve_hostnames)]);
        line(&["announce-hostnames", yes_no(config.announce_hostnames)]);
        for &group in &self.groups.by_name {
            let state = &self.groups[group];
            let config = &state.config;
            let name = &*config.name;
            let master = &self.instances[state.master].address;
            let current = self.current_address(group);
            let port = current.port.to_string();
            line(&[
                "monitor",
                name,
                self.announced(current),
                &port,
                &config.quorum.to_string(),
            ]);
            line(&["down-after-milliseconds", name, &config.down_after.to_string()]);
            line(&["failover-timeout", name, &config.failover_timeout.to_string()]);
            line(&["parallel-syncs", name, &config.parallel_syncs.to_string()]);
            let reboot = config.master_reboot_down_after;
            if reboot != 0 {
                line(&["master-reboot-down-after-period", name, &reboot.to_string()]);
            }
            let options = [
                ("notification-script", &config.notification_script),
                ("client-reconfig-script", &config.client_reconfig_script),
                ("auth-pass", &config.auth_pass),
                ("auth-user", &config.auth_user),
            ];
            for (option, value) in options {
                if let Some(value) = value {
                    line(&[option, name, value]);
                }
            }
            for (from, to) in &config.renamed_commands {
                line(&["rename-command", name, from, to]);
            }
            line(&["config-epoch", name, &state.config_epoch.to_string()]);
            line(&["leader-epoch", name, &state.ballot.epoch.to_string()]);
            for &index in &state.replicas {
                let own = &self.instances[index].address;
                // The promoted replica is already written as the master, so list the old master instead.
                let address = if own.same(current) { master } else { own };
                line(&[
                    "known-replica",
                    name,
                    self.announced(address),
                    &address.port.to_string(),
                ]);
            }
            for &index in &state.sentinels {
                let peer = &self.instances[index];
                let port = peer.address.port.to_string();
                line(&[
                    "known-sentinel",
                    name,
                    self.announced(&peer.address),
                    &port,
                    &peer.run_id,
                ]);
            }
        }
        line(&["current-epoch", &self.epoch.current.to_string()]);
        let port = config.announce_port.map(|port| port.to_string());
        let options = [
            ("announce-ip", &config.announce_ip),
            ("announce-port", &port),
            ("sentinel-user", &config.sentinel_user),
            ("sentinel-pass", &config.sentinel_pass),
        ];
        for (option, value) in options {
            if let Some(value) = value {
                line(&[option, value]);
            }
        }
        let requirepass = config
            .requirepass
            .as_deref()
            .filter(|_| self.users.persists_requirepass);
        lines.extend(requirepass.map(|password| format_line(["requirepass", password])));
        lines.extend(self.users.by_name.iter().map(|(name, user)| user.line(name)));
        let removed = self
            .configured_masters
            .iter()
            .filter(|name| self.find_master(name).is_none());
        lines.extend(removed.map(|name| format!("{REMOVED_MASTER}{name}")));
        lines
    }

    /// Loads the settings and the configuration lines.
    pub(crate) fn load(&mut self, lines: &[String], now: Millis) -> Result<(), Error> {
        let mut directives = syntax::parse(lines)?;
        // Apply global options, then masters and users, then per-master settings, regardless of their order in the
        // file.
        directives.sort_by_key(|line| match line.words.len() {
            _ if line.is("monitor") || line.name() == "user" => 1,
            0..=3 => 0,
            _ => 2,
        });
        self.config.unset_empty_values();
        let monitored = directives.iter().filter(|line| line.is("monitor"));
        let monitored = monitored.filter_map(|line| line.words.get(2).map(String::as_str));
        let removed = lines
            .iter()
            .filter_map(|line| line.trim_end().strip_prefix(REMOVED_MASTER));
        let overridden: BTreeSet<&str> = monitored.chain(removed).collect();
        for config in core::mem::take(&mut self.config.masters) {
            let (name, host) = (config.name.clone(), config.host.clone());
            if !overridden.contains(name.as_str()) {
                self.add_master(config, now)
                    .map_err(|error| Error::Config(format!("master `{name}` at `{host}`: {}", error.text())))?;
            }
            self.configured_masters.insert(name);
        }
        for line in &directives {
            self.load_directive(line, now).map_err(|reason| line.error(&reason))?;
        }
        Ok(())
    }

    fn load_directive(&mut self, line: &Directive<'_>, now: Millis) -> Result<(), String> {
        match (line.name(), line.words.get(1..).unwrap_or_default()) {
            ("sentinel", words) => self.load_line(&words.iter().map(String::as_str).collect::<Vec<_>>(), now)?,
            // An empty `requirepass` line does not clear the password from the settings.
            ("requirepass", [password]) if password.is_empty() => {}
            ("requirepass", [password]) => {
                self.config.requirepass = Some(password.clone());
                self.users.persist_requirepass();
            }
            ("user", [name, rules @ ..]) => self.load_user(name, rules)?,
            ("maxclients", [count]) => {
                let count = count.parse().ok().filter(|count| *count > 0);
                self.connections.set_limit(count.ok_or("expected a positive integer")?);
            }
            ("requirepass" | "user" | "maxclients", _) => return Err("wrong number of arguments".into()),
            _ => {}
        }
        Ok(())
    }

    /// Applies the words after `sentinel` in a configuration line (`sentinelHandleConfiguration`).
    fn load_line(&mut self, words: &[&str], now: Millis) -> Result<(), &'static str> {
        let Some((option, rest)) = words.split_first() else {
            return Err("missing option name");
        };
        match (canonical_name(&option.to_ascii_lowercase()), rest) {
            ("monitor", [name, host, port, quorum]) => {
                let port = port.parse().map_err(|_| AddError::BadPort.text())?;
                let quorum = quorum.parse().ok().filter(|quorum| *quorum > 0);
                let quorum = quorum.ok_or("the quorum must be 1 or greater")?;
                let mut config = MasterConfig::new(name, host, port, quorum);
                config.down_after = self.config.timing.default_down_after;
                config.failover_timeout = self.config.timing.default_failover_timeout;
                self.add_master(config, now).map(|_| ()).map_err(AddError::text)
            }
            ("myid", [id]) if is_run_id(id) => {
                (*id).clone_into(&mut self.config.id);
                Ok(())
            }
            ("current-epoch", [epoch]) => {
                self.epoch.raise_to(number(epoch)?);
                Ok(())
            }
            ("announce-ip", [host]) => set(&mut self.config.announce_ip, unless_empty(host)),
            ("announce-port", [port]) => set(
                &mut self.config.announce_port,
                Some(port.parse().map_err(|_| AddError::BadPort.text())?),
            ),
            ("sentinel-user", [user]) => set(&mut self.config.sentinel_user, unless_empty(user)),
            ("sentinel-pass", [pass]) => set(&mut self.config.sentinel_pass, unless_empty(pass)),
            ("deny-scripts-reconfig", [on]) => set(&mut self.config.deny_scripts_reconfig, yes_no(on)?),
            ("resolve-hostnames", [on]) => set(&mut self.config.resolve_hostnames, yes_no(on)?),
            ("announce-hostnames", [on]) => set(&mut self.config.announce_hostnames, yes_no(on)?),
            ("monitor", _) => Err("expected `sentinel monitor <name> <host> <port> <quorum>`"),
            (option, [name, values @ ..]) => {
                let group = self.find_master(name).ok_or("unknown master name")?;
                self.load_master_line(group, option, values, now)
            }
            _ => Err(UNKNOWN),
        }
    }

    fn load_master_line(
        &mut self,
        group: usize,
        option: &str,
        values: &[&str],
        now: Millis,
    ) -> Result<(), &'static str> {
        let state = &mut self.groups[group];
        let config = state.config_mut();
        match (option, values) {
            ("down-after-milliseconds", [value]) => {
                config.down_after = period(value)?;
                self.propagate_down_after(group);
                Ok(())
            }
            ("failover-timeout", [value]) => set(&mut config.failover_timeout, period(value)?),
            ("parallel-syncs", [value]) => {
                let count = value.parse().ok().filter(|count| *count > 0);
                set(&mut config.parallel_syncs, count.ok_or("expected a positive integer")?)
            }
            ("master-reboot-down-after-period", [value]) => {
                let value = value.parse().ok().filter(|value| *value >= 0);
                set(
                    &mut config.master_reboot_down_after,
                    value.ok_or("expected a non-negative integer")?,
                )
            }
            ("notification-script", [path]) => set(&mut config.notification_script, unless_empty(path)),
            ("client-reconfig-script", [path]) => set(&mut config.client_reconfig_script, unless_empty(path)),
            ("auth-pass", [pass]) => set(&mut config.auth_pass, unless_empty(pass)),
            ("auth-user", [user]) => set(&mut config.auth_user, unless_empty(user)),
            ("rename-command", [from, to]) => {
                config
                    .renamed_commands
                    .retain(|(known, _)| !known.eq_ignore_ascii_case(from));
                config.renamed_commands.push(((*from).to_owned(), (*to).to_owned()));
                Ok(())
            }
            ("config-epoch", [epoch]) => {
                state.set_config_epoch(number(epoch)?);
                self.epoch.raise_to(state.config_epoch);
                Ok(())
            }
            ("leader-epoch", [epoch]) => {
                state.ballot_mut().restore_epoch(number(epoch)?);
                Ok(())
            }
            ("known-replica" | "known-slave", [host, port]) => {
                let port = port.parse().map_err(|_| AddError::BadPort.text())?;
                ignore_existing(self.add_replica(group, host, port, now)).map(|_| ())
            }
            // Skip Redis' older form, which has no run ID.
            ("known-sentinel", [_, _]) => Ok(()),
            ("known-sentinel", [host, port, run_id]) => {
                let port = port.parse().map_err(|_| AddError::BadPort.text())?;
                if let Some(index) = ignore_existing(self.add_sentinel(group, run_id, host, port, now))? {
                    self.share_link(index);
                }
                Ok(())
            }
            _ => Err(UNKNOWN),
        }
    }

    /// Emits `+monitor` for every master (`sentinelGenerateInitialMonitorEvents`).
    pub(crate) fn announce_masters(&mut self) {
        for at in 0..self.groups.by_name.len() {
            self.emit_monitor(self.groups.by_name[at]);
        }
    }

    pub(crate) fn emit_monitor(&mut self, group: usize) {
        let state = &self.groups[group];
        let master = state.master;
        let message = format!("{} quorum {}", self.describe(master), state.config.quorum);
        self.event(EventKind::Monitor, Some(master), message);
    }

    /// Copies the group's `down_after` to all of its instances (`sentinelPropagateDownAfterPeriod`).
    pub(crate) fn propagate_down_after(&mut self, group: usize) {
        let state = &self.groups[group];
        for &index in [&state.master]
            .into_iter()
            .chain(&state.replicas)
            .chain(&state.sentinels)
        {
            self.instances[index].set_down_after(state.config.down_after);
            self.schedule.wake(index);
        }
    }
}

const UNKNOWN: &str = "unknown option or wrong number of arguments";

impl AddError {
    pub(crate) fn text(self) -> &'static str {
        match self {
            Self::Exists => "duplicate master name",
            Self::BadHost => "expected an IP address, or a hostname with resolve-hostnames",
            Self::BadPort => "the port must be a number from 0 to 65535",
            Self::TooMany => "max_instances reached",
        }
    }
}

/// Treats an instance that already exists as success.
fn ignore_existing(added: Result<usize, AddError>) -> Result<Option<usize>, &'static str> {
    match added {
        Ok(index) => Ok(Some(index)),
        Err(AddError::Exists) => Ok(None),
        Err(error) => Err(error.text()),
    }
}

fn unless_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

fn set<T>(setting: &mut T, value: T) -> Result<(), &'static str> {
    *setting = value;
    Ok(())
}

fn number(text: &str) -> Result<u64, &'static str> {
    text.parse().map_err(|_| "expected a non-negative integer")
}

fn period(text: &str) -> Result<Millis, &'static str> {
    let value = text.parse().ok().filter(|value| *value > 0);
    value.ok_or("expected a positive number of milliseconds")
}

fn yes_no(text: &str) -> Result<bool, &'static str> {
    match text.to_ascii_lowercase().as_str() {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err("expected yes or no"),
    }
}
