//! The commands of a sentinel, and how many arguments each takes.

use alloc::borrow::ToOwned;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::command::Refusal;
use super::sentinel_command::in_old_words;
use crate::resp::Value;

/// A command's name, its least and greatest number of arguments, and the arguments as `HELP` shows them.
type Syntax = (&'static str, u8, u8, &'static str);

/// No greatest number of arguments.
const MANY: u8 = u8::MAX;

const COMMANDS: &[Syntax] = &[
    ("auth", 1, MANY, ""),
    ("client", 1, MANY, ""),
    ("command", 0, MANY, ""),
    ("hello", 0, MANY, ""),
    ("info", 0, MANY, ""),
    ("ping", 0, 1, ""),
    ("psubscribe", 1, MANY, ""),
    ("publish", 2, 2, ""),
    ("punsubscribe", 0, MANY, ""),
    ("role", 0, 0, ""),
    ("sentinel", 1, MANY, ""),
    ("shutdown", 0, MANY, ""),
    ("subscribe", 1, MANY, ""),
    ("unsubscribe", 0, MANY, ""),
];

pub(super) const CLIENT: &[Syntax] = &[
    ("getname", 0, 0, ""),
    ("help", 0, 0, ""),
    ("id", 0, 0, ""),
    ("setname", 1, 1, " <name>"),
];

pub(super) const SENTINEL: &[Syntax] = &[
    ("ckquorum", 1, 1, " <master>"),
    ("config", 2, MANY, " GET <pattern> | SET <option> <value>"),
    ("debug", 0, MANY, " [<period> <milliseconds> ...]"),
    ("failover", 1, 2, " <master> [COORDINATED]"),
    ("flushconfig", 0, 0, ""),
    ("get-master-addr-by-name", 1, 1, " <master>"),
    ("help", 0, 0, ""),
    ("info-cache", 1, MANY, " <master> ..."),
    ("is-master-down-by-addr", 4, 4, " <host> <port> <epoch> <run-id>"),
    ("master", 1, 1, " <master>"),
    ("masters", 0, 0, ""),
    ("monitor", 4, 4, " <master> <host> <port> <quorum>"),
    ("myid", 0, 0, ""),
    ("pending-scripts", 0, 0, ""),
    ("remove", 1, 1, " <master>"),
    ("replicas", 1, 1, " <master>"),
    ("reset", 1, 1, " <pattern>"),
    ("sentinels", 1, 1, " <master>"),
    ("set", 3, MANY, " <master> <option> <value> ..."),
    ("simulate-failure", 1, MANY, " <failure> ..."),
    ("slaves", 1, 1, " <master>"),
];

/// Checks a command's name and number of arguments. Returns its subcommand in lower case, if it has subcommands.
pub(super) fn check(name: &str, argv: &[&[u8]]) -> Result<Option<&'static str>, Refusal> {
    let command = find(COMMANDS, name).ok_or_else(|| unknown_command(argv))?;
    let args = argv.get(1..).unwrap_or_default();
    if !accepts(command, args) {
        return Err(wrong_arity(name));
    }
    let (table, subcommand, args) = match (name, args) {
        ("client", [subcommand, args @ ..]) => (CLIENT, subcommand, args),
        ("sentinel", [subcommand, args @ ..]) => (SENTINEL, subcommand, args),
        _ => return Ok(None),
    };
    let given = String::from_utf8_lossy(subcommand);
    let Some(subcommand) = find(table, in_old_words(&given.to_ascii_lowercase())) else {
        let name = name.to_ascii_uppercase();
        return Err(Refusal(format!("ERR unknown subcommand '{given}'. Try {name} HELP.")));
    };
    match accepts(subcommand, args) {
        true => Ok(Some(subcommand.0)),
        false => Err(wrong_arity(&full_name(name, Some(subcommand.0)))),
    }
}

/// Returns a command's name as errors give it, such as `sentinel|myid`.
pub(super) fn full_name(name: &str, subcommand: Option<&str>) -> String {
    subcommand.map_or_else(|| name.to_owned(), |subcommand| format!("{name}|{subcommand}"))
}

pub(super) fn wrong_arity(name: &str) -> Refusal {
    Refusal(format!("ERR wrong number of arguments for '{name}' command"))
}

/// Returns the reply to a `HELP` subcommand: one line for each subcommand.
pub(super) fn help(command: &str, subcommands: &[Syntax]) -> Value {
    let line = |(name, .., args): &Syntax| format!("{command} {}{args}", name.to_ascii_uppercase());
    let lines = subcommands
        .iter()
        .map(|syntax| Value::SimpleString(line(syntax).into()));
    Value::Array(lines.collect::<Vec<_>>().into())
}

fn find(table: &'static [Syntax], name: &str) -> Option<&'static Syntax> {
    table.iter().find(|syntax| syntax.0 == name)
}

fn accepts(&(_, least, most, _): &Syntax, args: &[&[u8]]) -> bool {
    (least..=most).contains(&u8::try_from(args.len()).unwrap_or(MANY))
}

fn unknown_command(argv: &[&[u8]]) -> Refusal {
    let cut = |arg: &[u8]| String::from_utf8_lossy(&arg[..arg.len().min(128)]).into_owned();
    let mut words = argv.iter().copied();
    let name = words.next().map(cut).unwrap_or_default();
    let mut args = String::new();
    for arg in words {
        if args.len() >= 128 {
            break;
        }
        args.push_str(&format!("'{}' ", cut(arg)));
    }
    Refusal(format!(
        "ERR unknown command '{name}', with args beginning with: {args}"
    ))
}
