//! A cache of command lookups. Most traffic uses a few commands, and a lookup takes as long as the rest of a send.

use super::connection::{Waits, instead_of, waits_of};
use super::{CommandFlag, CommandInfo, CommandTraits, LearnedCommands, fits};

const CAPACITY: usize = 16;

/// A direct-mapped cache of recent commands whose properties depend only on the name. Keys are case-sensitive.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommandCache {
    entries: [(u128, CommandTraits); CAPACITY],
    uncached: CommandTraits,
}

impl CommandCache {
    /// Returns whether the table has a command, with this number of arguments.
    #[inline]
    pub(crate) fn is_listed<A: AsRef<[u8]>>(&self, argv: &[A]) -> bool {
        match argv.first().and_then(|name| packed(name.as_ref())) {
            Some((key, index)) if self.entries[index].0 == key => fits(self.entries[index].1.arity.into(), argv.len()),
            _ => CommandInfo::find(argv).is_some_and(|info| info.takes(argv.len())),
        }
    }

    /// Returns the properties of a command. Returning them by value would take longer than the lookup.
    pub(crate) fn traits(&mut self, argv: &[&[u8]], learned: &LearnedCommands) -> &CommandTraits {
        let name = argv.first().copied().unwrap_or_default();
        let traits = match packed(name) {
            Some((key, index)) if self.entries[index].0 == key => return &self.entries[index].1,
            Some((key, index)) if is_plain(name) => {
                self.entries[index].0 = key;
                &mut self.entries[index].1
            }
            _ => &mut self.uncached,
        };
        *traits = learned.traits(argv);
        traits
    }
}

/// Packs a name of 1 to 15 bytes into a nonzero cache key. Returns the key and its index in the cache.
fn packed(name: &[u8]) -> Option<(u128, usize)> {
    let len = Some(name.len()).filter(|len| (1..16).contains(len))?;
    let key = name.iter().rfold(0, |key, byte| key << 8 | u128::from(*byte)) << 8 | len as u128;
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
                    assert_eq!(
                        *recent.traits(&argv, &LearnedCommands::default()),
                        CommandTraits::of(&argv),
                        "{words:?}"
                    );
                    assert_eq!(
                        *recent.traits(&argv, &LearnedCommands::default()),
                        CommandTraits::of(&argv),
                        "{words:?}"
                    );
                }
            }
        }
    }
}
