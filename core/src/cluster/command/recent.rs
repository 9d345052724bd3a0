//! A cache of command lookups. Most traffic uses a few commands, and a lookup takes as long as the rest of a send.

use super::connection::{Instead, Waits, instead_of, waits_of};
use super::{CommandFlag, CommandInfo, CommandName};

/// The properties of a command that a client needs before sending it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CommandTraits {
    /// The command's name and the alternative to it, if it would change the connection's state.
    pub(crate) instead: Option<(&'static str, Instead)>,
    pub(crate) waits: Waits,
    pub(crate) is_readonly: bool,
    /// The name in the command table, or empty if the command is unknown.
    pub(crate) name: CommandName,
}

impl CommandTraits {
    pub(crate) fn of(argv: &[&[u8]]) -> Self {
        let info = CommandInfo::find(argv);
        Self {
            instead: instead_of(argv),
            waits: waits_of(argv),
            is_readonly: info.is_some_and(CommandInfo::is_readonly),
            name: info.map_or("", |info| info.name),
        }
    }
}

const CAPACITY: usize = 16;

/// A direct-mapped cache of recent commands whose properties depend only on the name. Keys are case-sensitive.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommandCache([(u128, bool, CommandName); CAPACITY]);

impl CommandCache {
    /// Returns the properties of a command.
    pub(crate) fn traits(&mut self, argv: &[&[u8]]) -> CommandTraits {
        let Some((name, (key, index))) = argv.first().and_then(|name| Some((*name, packed(name)?))) else {
            return CommandTraits::of(argv);
        };
        let known = &mut self.0[index];
        if known.0 != key {
            if !is_plain(name) {
                return CommandTraits::of(argv);
            }
            let traits = CommandTraits::of(argv);
            *known = (key, traits.is_readonly, traits.name);
        }
        CommandTraits {
            instead: None,
            waits: Waits::No,
            is_readonly: known.1,
            name: known.2,
        }
    }
}

/// Packs a name of 1 to 15 bytes into a nonzero cache key. Returns the key and its index in the cache.
fn packed(name: &[u8]) -> Option<(u128, usize)> {
    let mut bytes = [0; 16];
    let (len, text) = bytes.split_first_mut()?;
    *len = u8::try_from(name.len()).ok().filter(|len| *len > 0)?;
    text.get_mut(..name.len())?.copy_from_slice(name);
    let key = u128::from_le_bytes(bytes);
    let mixed = (key as u64 ^ (key >> 64) as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    Some((key, (mixed >> 60) as usize))
}

/// Returns whether a command neither blocks nor changes the connection's state, whatever its arguments.
fn is_plain(name: &[u8]) -> bool {
    let some = [name, b"x"];
    let info = CommandInfo::find(&some[..1]);
    let is_simple = info.is_some_and(|info| !info.is(CommandFlag::Blocking) && !info.has_subcommands());
    is_simple && instead_of(&some).is_none() && waits_of(&some) == Waits::No
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    #[test]
    fn cached_lookups_match_uncached_ones() {
        let mut recent = CommandCache::default();
        let commands = CommandInfo::ALL
            .iter()
            .map(|info| info.name.split('|').collect::<Vec<_>>());
        for _ in 0..3 {
            for mut words in commands.clone().chain([["hello", "3"].to_vec(), ["nonsense"].to_vec()]) {
                for more in [&[][..], &["a", "BLOCK", "5"]] {
                    words.extend(more);
                    let argv: Vec<&[u8]> = words.iter().map(|word| word.as_bytes()).collect();
                    assert_eq!(recent.traits(&argv), CommandTraits::of(&argv), "{words:?}");
                    assert_eq!(recent.traits(&argv), CommandTraits::of(&argv), "{words:?}");
                }
            }
        }
    }
}
