//! The `SENTINEL` command.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::dispatch::{Answer, Refusal, ok};
use super::sessions::{bulk, text};
use super::table::{self, Command};
use crate::resp::{Bytes, Value};
use crate::sentinel::configuration::settings::{MasterConfig, Profile};
use crate::sentinel::failover::state::FailoverState;
use crate::sentinel::machine::{ClientId, Millis, NEVER, Sentinel};
use crate::sentinel::monitoring::groups::{AddError, Keep};
use crate::sentinel::monitoring::instance::{Flags, InstanceKind, Role};
use crate::sentinel::reports::events::EventKind;
use crate::text::glob;

impl Sentinel {
    pub(crate) fn sentinel_command(
        &mut self,
        client: ClientId,
        subcommand: &str,
        args: &[&[u8]],
        now: Millis,
    ) -> Answer {
        match (subcommand, args) {
            ("masters", []) => {
                let masters = self.groups.by_name.iter().map(|&group| self.groups[group].master);
                Ok(self.instances_value(client, masters, now))
            }
            ("master", [name]) => {
                let group = self.known_master(name)?;
                Ok(self.instance_value(client, self.groups[group].master, now))
            }
            ("replicas" | "slaves", [name]) => {
                let group = self.known_master(name)?;
                // A replica with `replica-announced no` is hidden here, but can still be promoted.
                let replicas = self.groups[group].replicas.iter().copied();
                let announced = replicas.filter(|&index| self.instances[index].replica.announced);
                Ok(self.instances_value(client, announced, now))
            }
            ("sentinels", [name]) => {
                let group = self.known_master(name)?;
                let sentinels = self.groups[group].sentinels.iter().copied();
                Ok(self.instances_value(client, sentinels, now))
            }
            ("get-master-addr-by-name", [name]) => Ok(self.master_address_value(client, name)),
            ("is-master-down-by-addr", [host, port, epoch, run_id]) => {
                self.is_master_down(host, port, epoch, run_id, now)
            }
            ("ckquorum", [name]) => self.ckquorum(name),
            ("failover", [name]) => self.failover_command(name, None, now),
            ("failover", [name, option]) => self.failover_command(name, Some(option), now),
            ("reset", [pattern]) => Ok(self.reset(pattern, now)),
            ("monitor", [name, host, port, quorum]) => self.monitor(name, host, port, quorum, now),
            ("remove", [name]) => self.remove(name),
            ("set", [name, options @ ..]) => self.set_options(name, options),
            ("config", [action, options @ ..]) => self.config_command(client, action, options),
            ("debug", options) => self.debug(client, options),
            ("simulate-failure", kinds) => self.simulate_failure(kinds),
            ("myid", []) => Ok(bulk(&self.config.id)),
            ("flushconfig", []) => {
                self.flush();
                Ok(ok())
            }
            ("pending-scripts", []) => Ok(self.pending_scripts(client, now)),
            ("info-cache", names) => Ok(self.info_cache(names, now)),
            ("help", []) => Ok(table::help("sentinel")),
            _ => Err(table::wrong_arity(&format!("sentinel|{subcommand}"))),
        }
    }

    /// Returns the host name that must be resolved before a command can be answered.
    pub(crate) fn name_to_resolve(&self, command: Command, args: &[&[u8]]) -> Option<String> {
        let host = match (command.subcommand?, args) {
            _ if !self.config.resolve_hostnames => return None,
            ("monitor", [_, host, ..]) => text(host),
            ("is-master-down-by-addr", [host, port, ..]) => {
                let port = u16::try_from(integer(port)?).ok()?;
                Some(text(host)).filter(|host| self.find_master_at(host, port).is_none())?
            }
            _ => return None,
        };
        self.is_name(&host).then_some(host)
    }

    pub(crate) fn known_master(&self, name: &[u8]) -> Result<usize, Refusal> {
        let group = core::str::from_utf8(name).ok().and_then(|name| self.find_master(name));
        group.ok_or_else(|| Refusal::new("ERR No such master with that name"))
    }

    /// Runs `SENTINEL MONITOR`, which adds a master.
    fn monitor(&mut self, name: &[u8], host: &[u8], port: &[u8], quorum: &[u8], now: Millis) -> Answer {
        let quorum = integer(quorum).ok_or_else(|| Refusal::new("ERR Invalid quorum"))?;
        let port = integer(port).ok_or_else(|| Refusal::new("ERR Invalid port"))?;
        let quorum = u32::try_from(quorum).ok().filter(|quorum| *quorum > 0);
        let quorum = quorum.ok_or_else(|| Refusal::new("ERR Quorum must be 1 or greater."))?;
        let bad_name = || Refusal::new("ERR Invalid master name");
        let name = core::str::from_utf8(name).map_err(|_| bad_name())?;
        if name.is_empty() || name.contains([' ', ',', '\r', '\n']) {
            // A comma would break hellos, and a space would break events.
            return Err(bad_name());
        }
        let port = u16::try_from(port).map_err(|_| Refusal::new("ERR Invalid port number"))?;
        let host = String::from_utf8_lossy(host);
        let mut config = MasterConfig::new(name, &host, port, quorum);
        config.down_after = self.config.timing.default_down_after;
        config.failover_timeout = self.config.timing.default_failover_timeout;
        let added = match self.is_name(&host) && self.ip_of(&host).is_none() {
            true => Err(AddError::BadHost),
            false => self.add_master(config, now),
        };
        let group = added.map_err(|error| match error {
            AddError::Exists => Refusal::new("ERR Duplicate master name."),
            AddError::BadHost => Refusal::new("ERR Invalid IP address or hostname specified"),
            AddError::BadPort => Refusal::new("ERR Invalid port number"),
            AddError::TooMany => Refusal::new("ERR Too many instances"),
        })?;
        self.flush();
        self.emit_monitor(group);
        Ok(ok())
    }

    fn remove(&mut self, name: &[u8]) -> Answer {
        let group = self.known_master(name)?;
        let master = self.groups[group].master;
        let description = self.describe(master);
        self.event(EventKind::Unmonitor, Some(master), description);
        let name = self.groups[group].config.name.clone();
        self.remove_master(&name);
        self.flush();
        Ok(ok())
    }

    fn reset(&mut self, pattern: &[u8], now: Millis) -> Value {
        let mut count = 0;
        for at in 0..self.groups.by_name.len() {
            let group = self.groups.by_name[at];
            if glob(pattern, self.groups[group].config.name.as_bytes()) {
                let state = &self.groups[group];
                if self.config.profile == Profile::Strict && state.failover.state >= FailoverState::ReconfSlaves {
                    // Redis would revert to the old master, which would then have the new master's epoch.
                    self.switch_to_promoted(group, now);
                }
                self.reset_master(group, Keep::Settings, now);
                count += 1;
            }
        }
        Value::Integer(count)
    }

    /// Runs `SENTINEL FAILOVER`. It needs an eligible replica, but no ODOWN and no delay. Only a coordinated failover
    /// needs an election.
    fn failover_command(&mut self, name: &[u8], option: Option<&[u8]>, now: Millis) -> Answer {
        let group = self.known_master(name)?;
        let master = self.groups[group].master;
        let kind = match option {
            None => Flags::FORCE_FAILOVER,
            Some(word) if !word.eq_ignore_ascii_case(b"coordinated") => {
                return Err(Refusal::new("ERR Unknown failover option specified"));
            }
            Some(_) if self.supports_handover(master) => Flags::COORDINATED_FAILOVER,
            Some(_) => return Err(Refusal::new("NOGOODPRIMARY Primary does not support FAILOVER command")),
        };
        if self.instances[master].is(Flags::FAILOVER_IN_PROGRESS) {
            return Err(Refusal::new("INPROG Failover already in progress"));
        }
        if self.select_replica(group, now).is_none() {
            return Err(Refusal::new("NOGOODSLAVE No suitable replica to promote"));
        }
        self.start_failover(group, now);
        self.instances[master].set(kind);
        if self.is_coordinated(group) {
            self.ask_other_sentinels(group, true, now);
        }
        Ok(ok())
    }

    fn ckquorum(&self, name: &[u8]) -> Answer {
        let quorum = self.usable_quorum(self.known_master(name)?);
        let usable = quorum.available;
        let mut missing = Vec::new();
        if !quorum.can_mark_down {
            missing.push("Not enough available Sentinels to reach the specified quorum for this master");
        }
        if usable < quorum.majority {
            missing.push("Not enough available Sentinels to reach the majority and authorize a failover");
        }
        if quorum.can_elect {
            let text = format!("OK {usable} usable Sentinels. Quorum and failover authorization can be reached");
            return Ok(Value::SimpleString(text.into()));
        }
        Err(Refusal(format!(
            "NOQUORUM {usable} usable Sentinels. {}",
            missing.join(". ")
        )))
    }

    /// Runs `SENTINEL IS-MASTER-DOWN-BY-ADDR`, which is also a vote request unless `run_id` is `*`.
    fn is_master_down(&mut self, host: &[u8], port: &[u8], epoch: &[u8], run_id: &[u8], now: Millis) -> Answer {
        let port = integer(port).ok_or_else(Refusal::not_an_integer)?;
        // Reject a negative epoch. Redis casts it to a huge one, which exhausts the epochs.
        let epoch = integer(epoch)
            .and_then(|epoch| u64::try_from(epoch).ok())
            .ok_or_else(Refusal::not_an_integer)?;
        let host = String::from_utf8_lossy(host);
        let group = u16::try_from(port)
            .ok()
            .and_then(|port| self.find_master_at(&host, port));
        let Some(group) = group else {
            self.trace(|_| crate::sentinel::reports::trace::Trace::UnknownAddress {
                host: host.into_owned(),
                port: u16::try_from(port).unwrap_or(0),
            });
            return Ok(down_reply(false, None, 0));
        };
        let down = !self.tilt.is_on && self.instances[self.groups[group].master].is(Flags::S_DOWN);
        if run_id == b"*" {
            return Ok(down_reply(down, None, 0));
        }
        let run_id = String::from_utf8_lossy(run_id);
        let (leader, leader_epoch) = self.vote(group, epoch, &run_id, now);
        Ok(down_reply(down, leader.as_deref(), leader_epoch))
    }

    fn master_address_value(&self, client: ClientId, name: &[u8]) -> Value {
        match self.known_master(name) {
            Ok(group) => {
                let address = self.current_address(group);
                let pair = Vec::from([bulk(self.announced(address)), bulk(&address.port.to_string())]);
                Value::Array(pair.into())
            }
            Err(_) if self.speaks_resp3(client) => Value::Null,
            Err(_) => Value::NullArray,
        }
    }

    fn pending_scripts(&self, client: ClientId, now: Millis) -> Value {
        let scripts = self.scripts.queue.iter().map(|script| {
            let argv: Vec<Value> = script.argv.iter().map(|arg| bulk(arg)).collect();
            let (flags, label, time) = match script.run {
                Some(_) => ("running", "run-time", now.saturating_sub(script.start)),
                None if script.start == NEVER => ("scheduled", "run-delay", 0),
                None => ("scheduled", "run-delay", script.start.saturating_sub(now).max(0)),
            };
            let pairs = Vec::from([
                (bulk("argv"), Value::Array(argv.into())),
                (bulk("flags"), bulk(flags)),
                (bulk("pid"), bulk(&script.run.unwrap_or(0).to_string())),
                (bulk(label), bulk(&time.to_string())),
                (bulk("retry-num"), bulk(&script.tries.to_string())),
            ]);
            self.pairs(client, pairs)
        });
        Value::Array(scripts.collect::<Vec<_>>().into())
    }

    fn info_cache(&self, names: &[&[u8]], now: Millis) -> Value {
        let mut groups: Vec<usize> = names.iter().filter_map(|name| self.known_master(name).ok()).collect();
        groups.dedup();
        let mut items = Vec::new();
        for group in groups {
            let state = &self.groups[group];
            items.push(bulk(&state.config.name));
            let cached = [state.master]
                .into_iter()
                .chain(state.replicas.iter().copied())
                .map(|index| {
                    let instance = &self.instances[index];
                    let age = Value::Integer(since(instance.info_refresh, now));
                    let text = instance.info.as_deref();
                    let text = text.map_or(Value::Null, |text| Value::BulkString(Bytes::from(text)));
                    Value::Array(Vec::from([age, text]).into())
                });
            items.push(Value::Array(cached.collect::<Vec<_>>().into()));
        }
        Value::Array(items.into())
    }

    // ---- instances as clients see them

    fn instances_value(&self, client: ClientId, indexes: impl Iterator<Item = usize>, now: Millis) -> Value {
        let values: Vec<Value> = indexes.map(|index| self.instance_value(client, index, now)).collect();
        Value::Array(values.into())
    }

    /// Returns an instance's fields with the same names, order and formats as Redis (`addReplySentinelRedisInstance`).
    fn instance_value(&self, client: ClientId, index: usize, now: Millis) -> Value {
        let instance = &self.instances[index];
        let state = &self.groups[instance.group];
        let link = &self.links[instance.link];
        let mut fields = Vec::new();
        let mut field = |name: &str, value: &str| fields.push((bulk(name), bulk(value)));
        field("name", &instance.name);
        field("ip", self.announced(&instance.address));
        field("port", &instance.address.port.to_string());
        field("runid", &instance.run_id);
        field("flags", &self.flags_text(index));
        field("link-pending-commands", &link.pending_commands().to_string());
        field("link-refcount", &link.users.to_string());
        if instance.is(Flags::FAILOVER_IN_PROGRESS) {
            field("failover-state", state.failover.state.name());
        }
        let ago = |time: Millis| since(time, now).to_string();
        field("last-ping-sent", &link.act_ping.map_or_else(|| "0".into(), ago));
        field("last-ok-ping-reply", &ago(link.last_avail));
        field("last-ping-reply", &ago(link.last_pong));
        if instance.is(Flags::S_DOWN) {
            field("s-down-time", &ago(instance.s_down_since));
        }
        if instance.is(Flags::O_DOWN) {
            field("o-down-time", &ago(instance.o_down_since));
        }
        field("down-after-milliseconds", &instance.down_after.to_string());
        if instance.kind != InstanceKind::Sentinel {
            let role = if instance.role_reported == Role::Master {
                "master"
            } else {
                "slave"
            };
            field("info-refresh", &ago(instance.info_refresh));
            field("role-reported", role);
            field("role-reported-time", &ago(instance.role_reported_time));
        }
        match instance.kind {
            InstanceKind::Master => {
                field("config-epoch", &state.config_epoch.to_string());
                field("num-slaves", &state.replicas.len().to_string());
                field("num-other-sentinels", &state.sentinels.len().to_string());
                field("quorum", &state.config.quorum.to_string());
                field("failover-timeout", &state.config.failover_timeout.to_string());
                field("parallel-syncs", &state.config.parallel_syncs.to_string());
                if let Some(path) = &state.config.notification_script {
                    field("notification-script", path);
                }
                if let Some(path) = &state.config.client_reconfig_script {
                    field("client-reconfig-script", path);
                }
            }
            InstanceKind::Replica => {
                let replica = &instance.replica;
                field("master-link-down-time", &replica.link_down_time.to_string());
                field("master-link-status", if replica.link_up { "ok" } else { "err" });
                field("master-host", replica.master_host.as_deref().unwrap_or("?"));
                field("master-port", &replica.master_port.to_string());
                field("slave-priority", &replica.priority.to_string());
                field("slave-repl-offset", &replica.offset.to_string());
                field("replica-announced", if replica.announced { "1" } else { "0" });
            }
            InstanceKind::Sentinel => {
                field("last-hello-message", &ago(instance.peer.last_hello));
                field("voted-leader", instance.peer.leader.as_deref().unwrap_or("?"));
                field("voted-leader-epoch", &instance.peer.leader_epoch.to_string());
            }
        }
        self.pairs(client, fields)
    }

    fn flags_text(&self, index: usize) -> String {
        let instance = &self.instances[index];
        let mut words = Vec::new();
        for (at, (flag, word)) in Flags::names().enumerate() {
            if at == 2 {
                words.push(instance.kind.name());
                if self.links[instance.link].disconnected {
                    words.push("disconnected");
                }
            }
            if instance.is(*flag) {
                words.push(word);
            }
        }
        words.join(",")
    }
}

/// Maps a Valkey `primary` alias to the `master` name that both Redis and Valkey accept.
pub(crate) fn canonical_name(name: &str) -> &str {
    match name {
        "primaries" => "masters",
        "primary" => "master",
        "get-primary-addr-by-name" => "get-master-addr-by-name",
        "is-primary-down-by-addr" => "is-master-down-by-addr",
        "primary-reboot-down-after-period" => "master-reboot-down-after-period",
        name => name,
    }
}

fn down_reply(down: bool, leader: Option<&str>, epoch: u64) -> Value {
    let items = [
        Value::Integer(i64::from(down)),
        bulk(leader.unwrap_or("*")),
        // Redis casts it the same way.
        Value::Integer(epoch.cast_signed()),
    ];
    Value::Array(Vec::from(items).into())
}

/// Returns the time elapsed since `time`, or 0 for `NEVER`.
fn since(time: Millis, now: Millis) -> Millis {
    if time == NEVER { 0 } else { now.saturating_sub(time) }
}

/// Parses an integer as Redis does: an optional minus sign, then only digits.
pub(crate) fn integer(text: &[u8]) -> Option<i64> {
    let text = core::str::from_utf8(text).ok()?;
    (!text.starts_with('+')).then(|| text.parse().ok())?
}
