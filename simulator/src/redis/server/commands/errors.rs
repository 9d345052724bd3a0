//! The error replies that several of the server's commands share.

use alloc::format;
use alloc::string::String;

use quorate::cluster::CommandInfo;
use quorate::resp::Bytes;

use super::catalog::is_in_redis_7_0;
use crate::redis::text;

pub(crate) const SYNTAX: &str = "ERR syntax error";

/// The most bytes of a command's arguments that an error repeats.
const MAX_SHOWN: usize = 128;

/// Returns the error for a command or subcommand that Redis 7.0 does not have (`commandCheckExistence`).
pub(crate) fn unknown_command(argv: &[Bytes]) -> String {
    let [name, args @ ..] = argv else {
        return SYNTAX.into();
    };
    let container = CommandInfo::find(&[name]).filter(|info| is_in_redis_7_0(info) && info.has_subcommands());
    if let (Some(container), [subcommand, ..]) = (container, args) {
        let container = container.name.to_uppercase();
        return format!("ERR unknown subcommand '{}'. Try {container} HELP.", shown(subcommand));
    }
    let mut quoted = String::new();
    for arg in args {
        let Some(room @ 1..) = MAX_SHOWN.checked_sub(quoted.len()) else {
            break;
        };
        quoted += &format!("'{}' ", shown(&arg[..arg.len().min(room)]));
    }
    format!(
        "ERR unknown command '{}', with args beginning with: {quoted}",
        shown(name)
    )
}

/// Returns the error for a subcommand with too many arguments (`addReplySubcommandSyntaxError`).
pub(crate) fn wrong_subcommand(words: &[&[u8]]) -> String {
    let word = |index: usize| words.get(index).map_or_else(String::new, |word| shown(word));
    format!(
        "ERR unknown subcommand or wrong number of arguments for '{}'. Try {} HELP.",
        word(1),
        word(0).to_uppercase()
    )
}

/// Formats an argument for an error reply, which must be one line.
pub(crate) fn shown(word: &[u8]) -> String {
    text(&word[..word.len().min(MAX_SHOWN)]).replace(['\r', '\n'], " ")
}
