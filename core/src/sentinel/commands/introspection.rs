//! The `INFO` and `COMMAND` commands.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::dispatch::{Answer, Refusal, any_of};
use super::sessions::{array, bulk, bulks, text};
use super::table::{self, Command};
use crate::resp::Value;
use crate::sentinel::machine::{ClientId, Millis, Sentinel};
use crate::sentinel::monitoring::instance::Flags;
use crate::text::glob;

impl Sentinel {
    /// Returns the reply to `INFO` (`sentinelInfoCommand`).
    pub(crate) fn info_command(&self, args: &[&[u8]], now: Millis) -> Value {
        let all = args.is_empty() || args.iter().any(|arg| any_of(arg, &["all", "default", "everything"]));
        let wants = |section| all || args.iter().any(|arg| any_of(arg, &[section]));
        let mut sections = Vec::new();
        if wants("server") {
            sections.push(format!(
                "# Server\r\nredis_version:7.0.15\r\nredis_mode:sentinel\r\nrun_id:{}\r\ntcp_port:{}\r\n",
                self.config.id, self.config.port
            ));
        }
        if wants("clients") {
            let (count, limit) = (self.connections.open.len(), self.connections.limit());
            sections.push(format!(
                "# Clients\r\nconnected_clients:{count}\r\nmaxclients:{limit}\r\n"
            ));
        }
        if let Some((user, system)) = self.cpu_us.filter(|_| wants("cpu")) {
            let [user, system] = [user, system].map(|us| format!("{}.{:06}", us / 1_000_000, us % 1_000_000));
            sections.push(format!("# CPU\r\nused_cpu_sys:{system}\r\nused_cpu_user:{user}\r\n"));
        }
        if wants("sentinel") {
            sections.push(self.info_sentinel(now));
        }
        bulk(&sections.join("\r\n"))
    }

    fn info_sentinel(&self, now: Millis) -> String {
        let tilt_seconds = if self.tilt.is_on {
            now.saturating_sub(self.tilt.since) / 1_000
        } else {
            -1
        };
        let simulated =
            u8::from(self.simulated_failures.after_election) | u8::from(self.simulated_failures.after_promotion) << 1;
        let mut text = format!(
            "# Sentinel\r\nsentinel_masters:{}\r\nsentinel_tilt:{}\r\nsentinel_tilt_since_seconds:{tilt_seconds}\r\n\
             sentinel_running_scripts:{}\r\nsentinel_scripts_queue_length:{}\r\n\
             sentinel_simulate_failure_flags:{simulated}\r\n",
            self.groups.by_name.len(),
            u8::from(self.tilt.is_on),
            self.scripts.running(),
            self.scripts.queue.len()
        );
        for (at, &group) in self.groups.by_name.iter().enumerate() {
            let state = &self.groups[group];
            let master = &self.instances[state.master];
            let status = if master.is(Flags::O_DOWN) {
                "odown"
            } else if master.is(Flags::S_DOWN) {
                "sdown"
            } else {
                "ok"
            };
            text.push_str(&format!(
                "master{at}:name={},status={status},address={}:{},slaves={},sentinels={}\r\n",
                state.config.name,
                self.announced(&master.address),
                master.address.port,
                state.replicas.len(),
                state.sentinels.len() + 1
            ));
        }
        text
    }

    /// Runs `COMMAND`, or a subcommand that [`table::check`] has accepted.
    pub(crate) fn command_subcommand(&self, client: ClientId, subcommand: Option<&str>, args: &[&[u8]]) -> Answer {
        let named: Vec<Option<Command>> = match args {
            [] => table::commands().map(Some).collect(),
            names => names.iter().map(|name| table::find(&text(name))).collect(),
        };
        match subcommand {
            None | Some("info") => Ok(array(
                named.into_iter().map(|one| one.map_or(Value::Null, command_info)),
            )),
            Some("docs") => Ok(self.command_docs(client, named.into_iter().flatten().collect())),
            Some("count") => Ok(Value::Integer(table::commands().count() as i64)),
            Some("list") => list_commands(args),
            Some("help") => Ok(table::help("command")),
            // `GETKEYS` and `GETKEYSANDFLAGS`.
            Some(_) if named[0].is_none() => Err(Refusal::new("ERR Invalid command specified")),
            Some(_) => Err(Refusal::new("ERR The command has no key arguments")),
        }
    }

    fn command_docs(&self, client: ClientId, commands: Vec<Command>) -> Value {
        let docs = commands.into_iter().map(|command| {
            let mut fields = Vec::from([("summary", bulk(&command.usage())), ("group", bulk("sentinel"))]);
            let subcommands: Vec<Command> = command.subcommands().collect();
            if !subcommands.is_empty() {
                fields.push(("subcommands", self.command_docs(client, subcommands)));
            }
            (bulk(&command.full_name()), self.fields(client, fields))
        });
        self.pairs(client, docs.collect())
    }
}

/// Returns a command's entry of `COMMAND INFO`. No command has keys or tips.
fn command_info(command: Command) -> Value {
    let flags = command
        .categories()
        .filter(|name| matches!(*name, "admin" | "pubsub" | "fast"));
    let flags = flags.chain(command.is_no_auth().then_some("no_auth"));
    let categories = command.categories().map(|name| format!("@{name}"));
    array([
        bulk(&command.full_name()),
        Value::Integer(command.arity()),
        array(flags.map(|flag| Value::SimpleString(flag.into()))),
        Value::Integer(0),
        Value::Integer(0),
        Value::Integer(0),
        array(categories.map(|name| Value::SimpleString(name.into()))),
        array([]),
        array([]),
        array(command.subcommands().map(command_info)),
    ])
}

fn list_commands(args: &[&[u8]]) -> Answer {
    let (filter, value) = match args {
        [] => (&b"pattern"[..], Vec::from(*b"*")),
        [word, filter, value] if any_of(word, &["filterby"]) && any_of(filter, &["aclcat", "pattern", "module"]) => {
            (*filter, value.to_ascii_lowercase())
        }
        _ => return Err(Refusal::syntax()),
    };
    let matches = |command: &Command| match any_of(filter, &["aclcat"]) {
        true => command.categories().any(|name| name.as_bytes() == value),
        false => any_of(filter, &["pattern"]) && glob(&value, command.full_name().as_bytes()),
    };
    Ok(bulks(table::all().filter(matches).map(Command::full_name)))
}
