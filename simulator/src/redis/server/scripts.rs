//! `EVAL` and `SCRIPT`: the script cache, shebang flags, and the checks on a script's commands (`eval.c`, `script.c`).

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::cluster::{CommandFlag, CommandInfo, key_slot};
use quorate::replication::{Access, Refusal};
use quorate::resp::{Bytes, Value, split_inline};
use rpds::RedBlackTreeMapSync;

use super::commands::catalog::find_command;
use super::conditions::OOM;
use super::sessions::session::CommandContext;
use crate::redis::gate::check_routing;
use crate::redis::keyspace::{CommandResult, array, count, int, is, unsupported};
use crate::redis::lua::{self, CallOptions, Host, Invocation, Program, sha1_hex};
use crate::redis::{Fact, bulk, keys_in, ok, text};

const NO_SCRIPT: &str = "NOSCRIPT No matching script. Please use EVAL.";

const HELP: [&str; 9] = [
    "SCRIPT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
    "EXISTS <sha1> [<sha1> ...]",
    "    Tell which of the scripts are in the cache.",
    "FLUSH [ASYNC|SYNC]",
    "    Empty the cache.",
    "KILL",
    "    End the state that the action `busy` has set.",
    "LOAD <script>",
    "    Add a script to the cache without running it.",
];

/// The commands that Redis 7.0 refuses in scripts, although later versions allow them.
const REFUSED_IN_7_0: [&str; 7] = ["blmove", "blpop", "brpop", "brpoplpush", "bzpopmax", "bzpopmin", "wait"];

/// What a process keeps between scripts. It is neither saved nor replicated.
#[derive(Clone, Debug, Default)]
pub(super) struct Scripts {
    /// The scripts by their SHA-1 digest.
    cache: RedBlackTreeMapSync<String, Arc<Script>>,
    settings: lua::Settings,
}

#[derive(Debug)]
struct Script {
    program: Program,
    /// `None` without a shebang line.
    flags: Option<Flags>,
}

/// The flags of a shebang line.
#[derive(Clone, Copy, Debug, Default)]
struct Flags {
    no_writes: bool,
    allow_stale: bool,
    allow_oom: bool,
    no_cluster: bool,
    allow_cross_slot_keys: bool,
}

impl CommandContext<'_, '_> {
    /// Executes a scripting command. Returns `None` if `name` is not one.
    pub(super) fn script_command(&mut self, name: &str, argv: &[Bytes]) -> Option<CommandResult> {
        Some(match name {
            "eval" | "eval_ro" | "evalsha" | "evalsha_ro" => self.eval(name, argv),
            "script|load" => self.load_script(&argv[2]).map(|sha| bulk(&sha)),
            "script|exists" => Ok(array(
                argv[2..].iter().map(|sha| count(self.cached_script(sha).is_some())),
            )),
            "script|flush" => self.flush_scripts(&argv[2..]),
            "script|help" => Ok(array(HELP.map(|line| Value::SimpleString(line.into())))),
            _ => return None,
        })
    }

    /// Returns whether a command runs a script that has to wait while writes are paused.
    pub(super) fn is_script_that_may_write(&self, argv: &[Bytes]) -> bool {
        let flags = match argv {
            [name, source, ..] if is(name, "eval") => split_shebang(source).ok().and_then(|(flags, _)| flags),
            [name, sha, ..] if is(name, "evalsha") => self.cached_script(sha).and_then(|script| script.flags),
            _ => return false,
        };
        flags.is_none_or(|flags| !flags.no_writes)
    }

    fn scripts(&mut self) -> Result<&mut Scripts, &'static str> {
        let process = self.redis.process.as_mut().ok_or("ERR down")?;
        Ok(&mut process.scripts)
    }

    fn cached_script(&self, sha: &[u8]) -> Option<Arc<Script>> {
        let cache = &self.redis.process.as_ref()?.scripts.cache;
        cache.get(&text(sha).to_ascii_lowercase()).cloned()
    }

    /// Compiles a script unless it is cached. Returns its digest.
    fn load_script(&mut self, source: &[u8]) -> Result<String, String> {
        let sha = sha1_hex(source);
        let cache = &mut self.scripts()?.cache;
        if !cache.contains_key(&sha) {
            let one_line = |message: String| message.trim_end_matches(['\r', '\n']).replace(['\r', '\n'], " ");
            let (flags, body) = split_shebang(source).map_err(one_line)?;
            let program = Program::compile(body)
                .map_err(|message| one_line(format!("ERR Error compiling script (new function): {message}")))?;
            cache.insert_mut(sha.clone(), Arc::new(Script { program, flags }));
        }
        Ok(sha)
    }

    fn flush_scripts(&mut self, options: &[Bytes]) -> CommandResult {
        if options.len() > 1 || options.iter().any(|mode| !is(mode, "sync") && !is(mode, "async")) {
            return Err("ERR SCRIPT FLUSH only support SYNC|ASYNC option".into());
        }
        let scripts = self.scripts()?;
        scripts.cache = RedBlackTreeMapSync::default();
        scripts.settings.reset_libraries();
        Ok(ok())
    }

    fn eval(&mut self, name: &str, argv: &[Bytes]) -> CommandResult {
        let is_by_sha = name.starts_with("evalsha");
        if is_by_sha && argv[1].len() != 40 {
            return Err(NO_SCRIPT.into());
        }
        let (keys, args) = match int(&argv[2])? {
            ..0 => return Err("ERR Number of keys can't be negative".into()),
            count => (usize::try_from(count).ok())
                .and_then(|count| argv[3..].split_at_checked(count))
                .ok_or("ERR Number of keys can't be greater than number of args")?,
        };
        let sha = if is_by_sha {
            text(&argv[1]).to_ascii_lowercase()
        } else {
            self.load_script(&argv[1])?
        };
        let script = self.cached_script(sha.as_bytes()).ok_or(NO_SCRIPT)?;
        let is_read_only = name.ends_with("_ro");
        if let Some(flags) = script.flags {
            self.check_flags(flags, keys, is_read_only)?;
        }
        let (database, resp3) = (self.session.database, self.session.resp3);
        let mut settings = self.scripts()?.settings;
        let invocation = Invocation {
            program: &script.program,
            sha: &sha,
            keys,
            args,
            resp3,
        };
        let reply = self.atomically(|context| {
            let mut client = ScriptClient {
                is_read_only: is_read_only || script.flags.is_some_and(|flags| flags.no_writes),
                ignores_memory: script.flags.is_some(),
                needs_one_slot: script.flags.is_some_and(|flags| !flags.allow_cross_slot_keys),
                slot: keys.first().map(|key| key_slot(key)),
                context,
            };
            lua::run(&invocation, &mut settings, &mut client)
        });
        self.session.database = database;
        self.session.resp3 = resp3;
        self.scripts()?.settings = settings;
        Ok(reply)
    }

    /// Checks a script with a shebang line before it runs. Unless it has `no-writes`, it counts as a write.
    fn check_flags(&self, flags: Flags, keys: &[Bytes], is_read_only: bool) -> Result<(), String> {
        if !flags.no_writes {
            let write = Vec::from_iter(["DEL".into()].into_iter().chain(keys.iter().cloned()));
            self.check_script_routing(&write)?;
            if !flags.allow_oom && self.redis.is_out_of_memory(self.now) {
                return Err(OOM.into());
            }
        }
        match self.access_refusal(if flags.no_writes { Access::Read } else { Access::Write }) {
            Some(Refusal::MasterDown) if flags.allow_stale => {}
            Some(refusal) => return Err(refusal.reply().into()),
            None => {}
        }
        if flags.no_cluster && self.gate.is_some() {
            return Err("ERR Can not run script on cluster, 'no-cluster' flag is set.".into());
        }
        if is_read_only && !flags.no_writes {
            return Err("ERR Can not execute a script with write flag using *_ro command.".into());
        }
        Ok(())
    }

    fn access_refusal(&self, access: Access) -> Option<Refusal> {
        self.redis.server()?.check(access).err()
    }

    fn check_script_routing(&self, argv: &[Bytes]) -> Result<(), String> {
        self.gate.as_ref().map_or(Ok(()), |gate| {
            let asked = gate.asked(self.session.asking, self.session.readonly);
            check_routing(gate.node, self.redis.data(), &[argv], asked)
        })
    }
}

/// Executes the commands of one running script.
struct ScriptClient<'c, 'a, 'b> {
    context: &'c mut CommandContext<'a, 'b>,
    is_read_only: bool,
    needs_one_slot: bool,
    /// Whether memory was checked at the start, or the script has written and so must not stop halfway.
    ignores_memory: bool,
    /// The slot of the first key that the script declared or used.
    slot: Option<u16>,
}

impl Host for ScriptClient<'_, '_, '_> {
    fn is_permitted(&self, argv: &[Bytes]) -> bool {
        self.context.check_permissions(argv).is_ok()
    }

    fn call(&mut self, argv: &[Bytes], options: CallOptions) -> CommandResult {
        let info = find_script_command(argv)?;
        self.context
            .check_permissions(argv)
            .map_err(|denial| denial.in_script())?;
        let writes = info.is(CommandFlag::Write);
        if self.is_read_only && (writes || matches!(info.name, "publish" | "spublish" | "pfcount")) {
            return Err("ERR Write commands are not allowed from read-only scripts.".into());
        }
        match self
            .context
            .access_refusal(if writes { Access::Write } else { Access::Read })
        {
            Some(Refusal::MasterDown) if info.is(CommandFlag::Stale) => {}
            Some(Refusal::MasterDown) => return Err("ERR Can not execute the command on a stale replica".into()),
            Some(refusal) => return Err(refusal.reply().into()),
            None => {}
        }
        if !self.ignores_memory
            && info.is(CommandFlag::Denyoom)
            && self.context.redis.is_out_of_memory(self.context.now)
        {
            return Err(OOM.into());
        }
        self.ignores_memory |= writes;
        self.check_slots(argv)?;
        if writes && options.skips_replicas {
            // The invariants require a replica to have all writes up to its offset.
            let missing = "redis.set_repl";
            self.context.effects.facts.redis.push(Fact::Unsupported(missing.into()));
            return Err(unsupported(missing));
        }
        self.context.session.resp3 = options.resp3;
        self.context.execute(argv)
    }
}

impl ScriptClient<'_, '_, '_> {
    fn check_slots(&mut self, argv: &[Bytes]) -> Result<(), &'static str> {
        self.context
            .check_script_routing(argv)
            .map_err(|refusal| match &*refusal {
                "CLUSTERDOWN The cluster is down" => {
                    "ERR Script attempted to execute a command while the cluster is down"
                }
                _ if refusal.starts_with("CLUSTERDOWN The cluster is down") => {
                    "ERR Script attempted to execute a write command while the cluster is down and readonly"
                }
                _ => "ERR Script attempted to access a non local key in a cluster node",
            })?;
        if self.needs_one_slot
            && self.context.gate.is_some()
            && let Some(slot) = keys_in(argv).next().map(|key| key_slot(key))
            && *self.slot.get_or_insert(slot) != slot
        {
            return Err("ERR Script attempted to access keys that do not hash to the same slot");
        }
        Ok(())
    }
}

/// Looks up a script's command, and checks what does not depend on the server's state.
fn find_script_command(argv: &[Bytes]) -> Result<&'static CommandInfo, String> {
    let info = find_command(argv)
        .filter(|info| !info.has_subcommands() || argv.len() == 1)
        .ok_or("ERR Unknown Redis command called from script")?;
    if !info.takes(argv.len()) {
        return Err("ERR Wrong number of args calling Redis command from script".into());
    }
    if info.is(CommandFlag::Noscript) || REFUSED_IN_7_0.contains(&info.name) {
        return Err("ERR This Redis command is not allowed from script".into());
    }
    let first_option = match info.name {
        "xread" => 1,
        "xreadgroup" if is(&argv[1], "group") => 4,
        _ => argv.len(),
    };
    let mut options = argv.iter().skip(first_option).take_while(|word| !is(word, "streams"));
    if options.any(|word| is(word, "block")) {
        return Err(format!(
            "ERR {} command is not allowed with BLOCK option from scripts",
            text(&argv[0])
        ));
    }
    Ok(info)
}

/// Splits a script into its flags and its code. The code keeps the line break, so that lines keep their numbers.
fn split_shebang(source: &[u8]) -> Result<(Option<Flags>, &[u8]), String> {
    if !source.starts_with(b"#!") {
        return Ok((None, source));
    }
    let end = source.iter().position(|byte| *byte == b'\n');
    let (line, body) = source.split_at(end.ok_or("ERR Invalid script shebang")?);
    let words = split_inline(line).unwrap_or_default();
    let (engine, options) = words.split_first().ok_or("ERR Invalid engine in script shebang")?;
    if engine != b"#!lua" {
        return Err(format!("ERR Unexpected engine in script shebang: {}", text(engine)));
    }
    let mut flags = Flags::default();
    for option in options {
        let unknown = || format!("ERR Unknown lua shebang option: {}", text(option));
        let names = option.strip_prefix(b"flags=").ok_or_else(unknown)?;
        if !names.is_empty() {
            for name in names.split(|byte| *byte == b',') {
                match name {
                    b"no-writes" => flags.no_writes = true,
                    b"allow-stale" => flags.allow_stale = true,
                    b"no-cluster" => flags.no_cluster = true,
                    b"allow-cross-slot-keys" => flags.allow_cross_slot_keys = true,
                    b"allow-oom" => flags.allow_oom = true,
                    _ => return Err(format!("ERR Unexpected flag in script shebang: {}", text(name))),
                }
            }
        }
    }
    Ok((Some(flags), body))
}
