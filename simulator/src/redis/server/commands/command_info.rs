//! The `COMMAND` command.

use alloc::format;
use alloc::vec::Vec;

use quorate::cluster::{
    BeginSearch, CommandFlag, CommandInfo, FindKeys, KeyAccess, RequestPolicy, ResponsePolicy, keys_of,
};
use quorate::resp::Value;
use quorate::text::glob;

use super::catalog::{all_commands, categories_of, commands_in, find_command, subcommands_of};
use super::errors::SYNTAX;
use crate::redis::bulk;
use crate::redis::keyspace::{CommandResult, array, count, is, unsupported, wrong_arity};

/// Executes `COMMAND` or one of its subcommands.
pub(crate) fn command(name: &str, args: &[&[u8]]) -> CommandResult {
    let top_level = || all_commands().filter(|info| !info.name.contains('|'));
    let named = |name: &&[u8]| all_commands().find(|info| is(name, info.name));
    Ok(match (name, args) {
        ("command", []) | ("command|info", [_]) => array(top_level().map(describe)),
        ("command|count", _) => count(top_level().count()),
        ("command|info", [_, names @ ..]) => array(names.iter().map(|it| named(it).map_or(Value::Null, describe))),
        ("command|list", [_, filter @ ..]) => array(list(filter)?.into_iter().map(|info| bulk(info.name))),
        ("command|getkeys" | "command|getkeysandflags", [_, _]) => return Err(wrong_arity(name)),
        ("command|getkeys" | "command|getkeysandflags", [_, argv @ ..]) => keys(name, argv)?,
        _ => return Err(unsupported(name)),
    })
}

fn list(filter: &[&[u8]]) -> Result<Vec<&'static CommandInfo>, &'static str> {
    let (kind, value) = match filter {
        [] => return Ok(all_commands().collect()),
        [option, kind, value] if is(option, "filterby") => (kind.to_ascii_lowercase(), value.to_ascii_lowercase()),
        _ => return Err(SYNTAX),
    };
    match &kind[..] {
        b"module" => Ok(Vec::new()),
        b"aclcat" => Ok(commands_in(&value).into_iter().flatten().collect()),
        b"pattern" => Ok(Vec::from_iter(
            all_commands().filter(|it| glob(&value, it.name.as_bytes())),
        )),
        _ => Err(SYNTAX),
    }
}

fn keys(name: &str, argv: &[&[u8]]) -> Result<Value, &'static str> {
    let info = find_command(argv).ok_or("ERR Invalid command specified")?;
    if info.keys.iter().all(|spec| spec.access & KeyAccess::NotKey as u32 != 0) {
        return Err("ERR The command has no key arguments");
    }
    if !info.takes(argv.len()) {
        return Err("ERR Invalid number of arguments specified for command");
    }
    let keys = keys_of(argv).or(Err("ERR Invalid arguments specified for command"))?;
    Ok(array(keys.iter().filter_map(|key| {
        let word = Value::bulk(*argv.get(key.index as usize)?);
        let flags = KeyAccess::ALL.iter().filter(|(_, access)| key.is(*access));
        let flags = flags.map(|(name, _)| Value::SimpleString((*name).into()));
        Some(match name {
            "command|getkeys" => word,
            _ => array([word, Value::Set(flags.collect())]),
        })
    })))
}

/// Returns a command's entry in the `COMMAND` reply. It has no key specifications: keys are given as first, last and
/// step.
fn describe(info: &CommandInfo) -> Value {
    let mut keys = [0; 3];
    for spec in info.keys {
        if let (BeginSearch::Index(first), FindKeys::Range { last, step, .. }) = (spec.begin, spec.find) {
            let (first, last) = (i64::from(first), i64::from(last));
            keys = [
                if keys[0] == 0 { first } else { keys[0] },
                if last < 0 { last } else { first + last },
                step.into(),
            ];
        }
    }
    let flags = CommandFlag::ALL
        .iter()
        .filter(|(_, flag)| info.is(*flag))
        .map(|(name, _)| Value::SimpleString((*name).into()));
    let request = RequestPolicy::NAMES
        .iter()
        .filter(|(_, policy)| *policy == info.request_policy);
    let response = ResponsePolicy::NAMES
        .iter()
        .filter(|(_, policy)| *policy == info.response_policy);
    let tips = request
        .map(|(name, _)| format!("request_policy:{name}"))
        .chain(response.map(|(name, _)| format!("response_policy:{name}")));
    let head = [bulk(info.name), Value::Integer(info.arity.into()), array(flags)];
    let categories = categories_of(info).map(|name| Value::SimpleString(format!("@{name}").into()));
    let tail = [
        array(categories),
        array(tips.map(|tip| bulk(&tip))),
        array([]),
        array(subcommands_of(info).map(describe)),
    ];
    array(head.into_iter().chain(keys.map(Value::Integer)).chain(tail))
}
