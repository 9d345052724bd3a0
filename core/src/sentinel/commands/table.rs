//! The command table of a sentinel: arities and ACL categories.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;

use super::dispatch::Refusal;
use super::sentinel::canonical_name;
use super::sessions::{array, text};
use super::users::is_category;
use crate::resp::Value;

/// All ACL categories of Redis 7.0. Most have no command here.
pub(crate) const CATEGORIES: &str = "keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub \
                                     admin fast slow blocking dangerous connection transaction scripting";

/// A command's name, minimum and maximum argument count, ACL categories, and arguments as `HELP` shows them.
type Syntax = (&'static str, u8, u8, &'static str, &'static str);

/// The maximum argument count of a command that has no limit.
const MANY: u8 = u8::MAX;

const SLOW: &str = "slow";
const ADMIN: &str = "admin slow dangerous";
const PUBSUB: &str = "pubsub slow";
const CONNECTION: &str = "slow connection";
const FAST_CONNECTION: &str = "fast connection";
const ADMIN_CONNECTION: &str = "admin slow dangerous connection";

const COMMANDS: &[Syntax] = &[
    ("acl", 1, MANY, SLOW, " <subcommand> ..."),
    ("auth", 1, MANY, FAST_CONNECTION, " [<user>] <password>"),
    ("client", 1, MANY, SLOW, " <subcommand> ..."),
    ("command", 0, MANY, CONNECTION, " [<subcommand> ...]"),
    (
        "hello",
        0,
        MANY,
        FAST_CONNECTION,
        " [2|3 [AUTH <user> <password>] [SETNAME <name>]]",
    ),
    ("info", 0, MANY, "slow dangerous", " [<section> ...]"),
    ("ping", 0, 1, FAST_CONNECTION, " [<message>]"),
    ("psubscribe", 1, MANY, PUBSUB, " <pattern> ..."),
    ("publish", 2, 2, "pubsub fast", " <channel> <message>"),
    ("punsubscribe", 0, MANY, PUBSUB, " [<pattern> ...]"),
    ("role", 0, 0, "admin fast dangerous", ""),
    ("sentinel", 1, MANY, ADMIN, " <subcommand> ..."),
    ("shutdown", 0, MANY, ADMIN, " [NOSAVE|SAVE] [NOW] [FORCE] [ABORT]"),
    ("subscribe", 1, MANY, PUBSUB, " <channel> ..."),
    ("unsubscribe", 0, MANY, PUBSUB, " [<channel> ...]"),
];

const ACL: &[Syntax] = &[
    ("cat", 0, 1, SLOW, " [<category>]"),
    ("deluser", 1, MANY, ADMIN, " <user> ..."),
    ("dryrun", 2, MANY, ADMIN, " <user> <command> ..."),
    ("genpass", 0, 1, SLOW, " (not supported)"),
    ("getuser", 1, 1, ADMIN, " <user>"),
    ("help", 0, 0, SLOW, ""),
    ("list", 0, 0, ADMIN, ""),
    ("load", 0, 0, ADMIN, " (not supported)"),
    ("log", 0, 1, ADMIN, " [<count>|RESET]"),
    ("save", 0, 0, ADMIN, " (not supported)"),
    ("setuser", 1, MANY, ADMIN, " <user> [<rule> ...]"),
    ("users", 0, 0, ADMIN, ""),
    ("whoami", 0, 0, SLOW, ""),
];

const CLIENT: &[Syntax] = &[
    ("caching", 1, 1, CONNECTION, " (not supported)"),
    ("getname", 0, 0, CONNECTION, ""),
    ("getredir", 0, 0, CONNECTION, ""),
    ("help", 0, 0, CONNECTION, ""),
    ("id", 0, 0, CONNECTION, ""),
    ("info", 0, 0, CONNECTION, ""),
    (
        "kill",
        1,
        MANY,
        ADMIN_CONNECTION,
        " <address> | ID|TYPE|USER|ADDR|SKIPME <value> ...",
    ),
    ("list", 0, MANY, ADMIN_CONNECTION, " [TYPE <type> | ID <id> ...]"),
    ("no-evict", 1, 1, ADMIN_CONNECTION, " ON|OFF"),
    ("pause", 1, 2, ADMIN_CONNECTION, " (not supported)"),
    ("reply", 1, 1, CONNECTION, " ON|OFF|SKIP"),
    ("setname", 1, 1, CONNECTION, " <name>"),
    ("tracking", 1, MANY, CONNECTION, " OFF"),
    ("trackinginfo", 0, 0, CONNECTION, ""),
    ("unblock", 1, 2, ADMIN_CONNECTION, " <id>"),
    ("unpause", 0, 0, ADMIN_CONNECTION, ""),
];

const COMMAND: &[Syntax] = &[
    ("count", 0, 0, CONNECTION, ""),
    ("docs", 0, MANY, CONNECTION, " [<command> ...]"),
    ("getkeys", 2, MANY, CONNECTION, " <command> <argument> ..."),
    ("getkeysandflags", 2, MANY, CONNECTION, " <command> <argument> ..."),
    ("help", 0, 0, CONNECTION, ""),
    ("info", 0, MANY, CONNECTION, " [<command> ...]"),
    (
        "list",
        0,
        MANY,
        CONNECTION,
        " [FILTERBY ACLCAT <category> | FILTERBY PATTERN <pattern>]",
    ),
];

const SENTINEL: &[Syntax] = &[
    ("ckquorum", 1, 1, ADMIN, " <master>"),
    (
        "config",
        2,
        MANY,
        ADMIN,
        " GET <pattern> ... | SET <option> <value> ...",
    ),
    ("debug", 0, MANY, ADMIN, " [<period> <milliseconds> ...]"),
    ("failover", 1, 2, ADMIN, " <master> [COORDINATED]"),
    ("flushconfig", 0, 0, ADMIN, ""),
    ("get-master-addr-by-name", 1, 1, ADMIN, " <master>"),
    ("help", 0, 0, SLOW, ""),
    ("info-cache", 1, MANY, ADMIN, " <master> ..."),
    ("is-master-down-by-addr", 4, 4, ADMIN, " <host> <port> <epoch> <run-id>"),
    ("master", 1, 1, ADMIN, " <master>"),
    ("masters", 0, 0, ADMIN, ""),
    ("monitor", 4, 4, ADMIN, " <master> <host> <port> <quorum>"),
    ("myid", 0, 0, ADMIN, ""),
    ("pending-scripts", 0, 0, ADMIN, ""),
    ("remove", 1, 1, ADMIN, " <master>"),
    ("replicas", 1, 1, ADMIN, " <master>"),
    ("reset", 1, 1, ADMIN, " <pattern>"),
    ("sentinels", 1, 1, ADMIN, " <master>"),
    ("set", 3, MANY, ADMIN, " <master> <option> <value> ..."),
    ("simulate-failure", 1, MANY, ADMIN, " <failure> ..."),
    ("slaves", 1, 1, ADMIN, " <master>"),
];

/// A command, or one of its subcommands. Names are in lower case.
#[derive(Clone, Copy)]
pub(crate) struct Command {
    pub(crate) name: &'static str,
    pub(crate) subcommand: Option<&'static str>,
    syntax: &'static Syntax,
}

impl Command {
    /// Returns the name used in errors and ACL rules, such as `sentinel|myid`.
    pub(crate) fn full_name(self) -> String {
        let name = self.name;
        self.subcommand
            .map_or_else(|| name.to_owned(), |subcommand| format!("{name}|{subcommand}"))
    }

    pub(crate) fn categories(self) -> impl Iterator<Item = &'static str> {
        self.syntax.3.split(' ')
    }

    /// Returns whether the command is allowed before authentication.
    pub(crate) fn is_no_auth(self) -> bool {
        matches!(self.name, "auth" | "hello")
    }

    /// Returns the number of words including the name, negated if that is a minimum.
    pub(crate) fn arity(self) -> i64 {
        let (_, min, max, ..) = *self.syntax;
        let words = i64::from(min) + if self.subcommand.is_some() { 2 } else { 1 };
        if min == max { words } else { -words }
    }

    pub(crate) fn usage(self) -> String {
        self.full_name().replace('|', " ").to_ascii_uppercase() + self.syntax.4
    }

    pub(crate) fn subcommands(self) -> impl Iterator<Item = Self> {
        let table = match (self.name, self.subcommand) {
            ("acl", None) => ACL,
            ("client", None) => CLIENT,
            ("command", None) => COMMAND,
            ("sentinel", None) => SENTINEL,
            _ => &[],
        };
        table.iter().map(move |syntax| Self {
            subcommand: Some(syntax.0),
            syntax,
            ..self
        })
    }

    fn subcommand_named(self, name: &[u8]) -> Option<Self> {
        let name = text(name).to_ascii_lowercase();
        let name = canonical_name(&name);
        self.subcommands().find(|command| command.subcommand == Some(name))
    }

    fn accepting(self, args: &[&[u8]]) -> Result<Self, Refusal> {
        let (_, min, max, ..) = *self.syntax;
        match (min..=max).contains(&u8::try_from(args.len()).unwrap_or(MANY)) {
            true => Ok(self),
            false => Err(wrong_arity(&self.full_name())),
        }
    }
}

/// Returns the commands, without their subcommands.
pub(crate) fn commands() -> impl Iterator<Item = Command> {
    COMMANDS.iter().map(|syntax| Command {
        name: syntax.0,
        subcommand: None,
        syntax,
    })
}

/// Returns the commands and their subcommands.
pub(crate) fn all() -> impl Iterator<Item = Command> {
    commands().flat_map(|command| [command].into_iter().chain(command.subcommands()))
}

fn command_named(name: &[u8]) -> Option<Command> {
    commands().find(|command| command.name.as_bytes().eq_ignore_ascii_case(name))
}

/// Finds a command by its full name.
pub(crate) fn find(full_name: &str) -> Option<Command> {
    match full_name.split_once('|') {
        Some((name, subcommand)) => command_named(name.as_bytes())?.subcommand_named(subcommand.as_bytes()),
        None => command_named(full_name.as_bytes()),
    }
}

/// Returns the command or `@category` of an ACL rule, as it is stored.
pub(crate) fn rule_target(target: &str) -> Option<String> {
    match target.strip_prefix('@') {
        Some(category) => is_category(category).then(|| target.to_owned()),
        None => find(target).map(Command::full_name),
    }
}

/// Finds the command of a request, and checks its number of arguments.
pub(crate) fn check(argv: &[&[u8]]) -> Result<Command, Refusal> {
    let (name, args) = argv.split_first().ok_or_else(Refusal::syntax)?;
    let command = command_named(name).ok_or_else(|| unknown_command(name, args))?;
    let command = command.accepting(args)?;
    let Some((given, args)) = args.split_first().filter(|_| command.subcommands().next().is_some()) else {
        return Ok(command);
    };
    let Some(subcommand) = command.subcommand_named(given) else {
        let (given, name) = (text(given), command.name.to_ascii_uppercase());
        return Err(Refusal(format!("ERR unknown subcommand '{given}'. Try {name} HELP.")));
    };
    subcommand.accepting(args)
}

pub(crate) fn wrong_arity(name: &str) -> Refusal {
    Refusal(format!("ERR wrong number of arguments for '{name}' command"))
}

/// Returns the reply to a command's `HELP`: its own usage, and that of each subcommand.
pub(crate) fn help(name: &str) -> Value {
    let lines = all().filter(|command| command.name == name);
    array(lines.map(|command| Value::SimpleString(command.usage().into())))
}

fn unknown_command(name: &[u8], args: &[&[u8]]) -> Refusal {
    let cut = |arg: &[u8]| text(&arg[..arg.len().min(128)]);
    let mut shown = String::new();
    for arg in args {
        if shown.len() >= 128 {
            break;
        }
        shown.push_str(&format!("'{}' ", cut(arg)));
    }
    let name = cut(name);
    Refusal(format!(
        "ERR unknown command '{name}', with args beginning with: {shown}"
    ))
}
