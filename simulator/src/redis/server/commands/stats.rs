//! Statistics of guests' commands, and the slow log (`slowlog.c`). In simulated time, only `DEBUG SLEEP` takes any.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo};
use quorate::resp::{Bytes, Value};

use super::catalog::find_command;
use super::errors::wrong_subcommand;
use crate::base::network::GUESTS;
use crate::base::time::Time;
use crate::redis::keyspace::{CommandResult, array, count, int, is, unsupported};
use crate::redis::server::sessions::client_list::client_address;
use crate::redis::server::sessions::session::CommandContext;
use crate::redis::{bulk, keys_in, ok, text};

/// The most arguments of a command that the slow log keeps, and the most bytes of each.
const MAX_LOGGED_ARGS: usize = 32;
const MAX_LOGGED_BYTES: usize = 128;

#[derive(Clone, Debug, Default)]
pub(crate) struct Stats {
    pub(crate) counters: Counters,
    /// The entries of the slow log as replies, newest first.
    slow_log: VecDeque<Value>,
    next_entry: i64,
    /// The date up to which expired keys have been counted.
    expiry_counted_ms: Option<u64>,
}

/// The statistics that `CONFIG RESETSTAT` clears.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counters {
    pub(crate) connections: u64,
    pub(crate) rejected_connections: u64,
    pub(crate) expired_keys: u64,
    pub(super) hits: u64,
    pub(super) misses: u64,
    pub(crate) commands: BTreeMap<&'static str, Calls>,
    /// The number of error replies, by code.
    pub(crate) errors: BTreeMap<String, u64>,
}

/// The statistics of one command.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Calls {
    pub(super) executed: u64,
    pub(super) duration: Time,
    pub(super) rejected: u64,
    pub(crate) failed: u64,
}

impl Counters {
    fn count_error(&mut self, reply: &str) {
        let code = reply.split(' ').next().unwrap_or_default();
        *self.errors.entry(code.into()).or_default() += 1;
    }
}

impl CommandContext<'_, '_> {
    /// Counts a command that was refused before it could run.
    pub(crate) fn count_rejection(&mut self, argv: &[Bytes], reply: &str) {
        if let Some(process) = &mut self.redis.process {
            let counters = &mut process.admin.stats.counters;
            counters.count_error(reply);
            if let Some(info) = find_command(argv) {
                counters.commands.entry(info.name).or_default().rejected += 1;
            }
        }
    }

    /// Calls `run`, and counts the command unless it has to wait or is only queued.
    pub(crate) fn counted(
        &mut self,
        argv: &[Bytes],
        run: impl FnOnce(&mut Self) -> Result<Option<Value>, String>,
    ) -> Result<Option<Value>, String> {
        let queue_length = |context: &Self| context.session.queued.as_ref().map_or(0, |(queued, _)| queued.len());
        let (slept, queued) = (self.redis.sleep_time(), queue_length(self));
        self.count_expired_keys();
        let reply = run(self);
        if let Some(reply) = reply.as_ref().map(Option::as_ref).transpose()
            && queue_length(self) <= queued
        {
            self.count_call(argv, reply, slept);
        }
        reply
    }

    /// Counts the keys that have expired since the last command. As in Redis, a replica counts none.
    fn count_expired_keys(&mut self) {
        let is_primary = self.redis.server().is_some_and(|server| server.is_primary());
        let started_at = self
            .redis
            .process
            .as_ref()
            .map_or(0, |process| process.admin.started_at);
        let [started, date] = [started_at, self.now].map(|time| self.redis.date_ms(time));
        let Some(process) = &mut self.redis.process else {
            return;
        };
        let stats = &mut process.admin.stats;
        let since = stats.expiry_counted_ms.replace(date).unwrap_or(started);
        if is_primary && since < date {
            let tables = &self.redis.data.tables;
            let live = |at: u64| {
                tables
                    .values()
                    .map(|table| table.count_live(at.cast_signed()))
                    .sum::<usize>()
            };
            stats.counters.expired_keys += (live(since) - live(date)) as u64;
        }
    }

    /// Counts a command that has run. `slept` is the server's sleep time before it.
    fn count_call(&mut self, argv: &[Bytes], reply: Result<&Value, &String>, slept: Time) {
        let Some(info) = CommandInfo::find(argv) else {
            return;
        };
        let duration = self.redis.sleep_time().saturating_sub(slept);
        let failure = match reply {
            Ok(Value::SimpleError(reason)) => Some(text(reason)),
            _ => reply.err().cloned(),
        };
        let (hits, misses) = match info.is_readonly() && failure.is_none() {
            true => self.count_lookups(argv),
            false => (0, 0),
        };
        let date = self.redis.date_ms(self.now) / 1_000;
        let Some(process) = &mut self.redis.process else {
            return;
        };
        let (stats, options) = (&mut process.admin.stats, &process.admin.options);
        let calls = stats.counters.commands.entry(info.name).or_default();
        calls.executed += 1;
        calls.duration += duration;
        calls.failed += u64::from(failure.is_some());
        stats.counters.hits += hits;
        stats.counters.misses += misses;
        if let Some(failure) = failure {
            stats.counters.count_error(&failure);
        }
        if (0..=duration.cast_signed()).contains(&options.slow_us) && !info.is(CommandFlag::SkipSlowlog) {
            let numbers = [stats.next_entry, date.cast_signed(), duration.cast_signed()].map(Value::Integer);
            let details = [
                logged_args(info.name, argv),
                bulk(&client_address(GUESTS, self.connection)),
                Value::BulkString(self.session.name.clone()),
            ];
            stats.next_entry += 1;
            stats.slow_log.push_front(array(numbers.into_iter().chain(details)));
            let limit = usize::try_from(options.slow_log_len).unwrap_or(usize::MAX);
            stats.slow_log.truncate(limit);
        }
    }

    /// Returns how many of a command's keys exist, and how many do not.
    fn count_lookups(&self, argv: &[Bytes]) -> (u64, u64) {
        let table = self.redis.data.tables.get(&self.session.database);
        let date = self.redis.date_ms(self.now).cast_signed();
        let keys = Vec::from_iter(keys_in(argv));
        let entries = keys.iter().filter_map(|key| table?.get(&key[..]));
        let hits = entries.filter(|entry| entry.is_live(date)).count() as u64;
        (hits, keys.len() as u64 - hits)
    }

    /// Executes a subcommand of `SLOWLOG`.
    pub(super) fn slowlog(&mut self, name: &str, words: &[&[u8]]) -> CommandResult {
        let log = &mut self.redis.running_mut()?.admin.stats.slow_log;
        Ok(match (name, words) {
            ("slowlog|len", _) => count(log.len()),
            ("slowlog|reset", _) => {
                log.clear();
                ok()
            }
            ("slowlog|get", [_, _]) => array(log.iter().take(10).cloned()),
            ("slowlog|get", [_, _, limit]) => {
                let limit = int(limit).ok().filter(|limit| *limit >= -1);
                let limit = limit.ok_or("ERR count should be greater than or equal to -1")?;
                array(log.iter().take(usize::try_from(limit).unwrap_or(usize::MAX)).cloned())
            }
            ("slowlog|get", _) => return Err(wrong_subcommand(words)),
            _ => return Err(unsupported(name)),
        })
    }
}

/// Returns a command as the slow log shows it: shortened, and without passwords.
fn logged_args(name: &str, argv: &[Bytes]) -> Value {
    let follows = |index: usize, back: usize, word: &str| index > back && is(&argv[index - back], word);
    let is_secret = |index: usize| match name {
        "auth" => index > 0,
        "acl|setuser" => index > 1,
        "hello" => follows(index, 1, "auth") || follows(index, 2, "auth"),
        "config|set" => follows(index, 1, "requirepass") || follows(index, 1, "masterauth"),
        _ => false,
    };
    let shown = |(index, arg): (usize, &Bytes)| match arg.split_at_checked(MAX_LOGGED_BYTES) {
        _ if is_secret(index) => bulk("(redacted)"),
        Some((kept, rest @ [_, ..])) => {
            Value::bulk([kept, format!("... ({} more bytes)", rest.len()).as_bytes()].concat())
        }
        _ => Value::BulkString(arg.clone()),
    };
    let mut args = Vec::from_iter(argv.iter().enumerate().take(MAX_LOGGED_ARGS).map(shown));
    if argv.len() > MAX_LOGGED_ARGS {
        args.pop();
        args.push(bulk(&format!("... ({} more arguments)", argv.len() - args.len())));
    }
    array(args)
}
