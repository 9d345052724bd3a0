//! Parses the actions whose machines depend on the world's state, such as `crash leader`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use super::{Action, node};
use crate::base::error::Error;
use crate::kinds::Kind;

#[derive(Clone, Copy)]
pub(crate) enum Role {
    Master,
    Replica,
    Sentinel,
}

/// The machine that each role has named last.
pub(crate) type Named = [Option<u64>; 3];

/// Returns `None` if the text is no shorthand.
pub(crate) fn parse(kind: Kind, text: &str) -> Option<Result<Action, String>> {
    let words = Vec::from_iter(text.split_ascii_whitespace());
    let checked = match words[..] {
        ["failover"] => Ok(()),
        ["incident", _] if kind != Kind::Raft => Ok(()),
        ["isolate", _] if role_at(&words, 1).is_some() => Ok(()),
        ["isolate", machine] => node(machine).map(drop),
        _ => {
            (0..words.len()).find_map(|index| role_at(&words, index))?;
            Action::parse_plain(kind, &with_numbers(&words, |_| Some(1)).ok()?).map(drop)
        }
    };
    Some(checked.map(|()| Action::Shorthand(words.join(" "))))
}

fn role_at(words: &[&str], index: usize) -> Option<Role> {
    match words[index] {
        _ if index == 0 || (words[0] == "command" && index > 1) => None,
        "master" | "leader" => Some(Role::Master),
        "replica" | "follower" => Some(Role::Replica),
        "sentinel" => Some(Role::Sentinel),
        _ => None,
    }
}

pub(crate) fn with_numbers(words: &[&str], mut find: impl FnMut(Role) -> Option<u64>) -> Result<String, Error> {
    let replace = |(index, word): (usize, &&str)| match role_at(words, index).map(&mut find) {
        None => Ok(word.to_string()),
        Some(Some(node)) => Ok(node.to_string()),
        Some(None) => Err(Error::InvalidAction(format!("there is no {word} now"))),
    };
    let words: Vec<_> = words.iter().enumerate().map(replace).collect::<Result<_, _>>()?;
    Ok(words.join(" "))
}
