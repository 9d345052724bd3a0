//! Finds the keys among a command's arguments (`getKeysFromCommandWithSpecs`), without a server.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

#[cfg(feature = "serde")]
use super::by_name;
use super::{BeginSearch, CommandFlag, CommandInfo, CommandName, FindKeys, KeySpec};

macro_rules! access {
    ($($(#[doc = $doc:literal])+ $name:ident = $bit:literal, $text:literal;)+) => {
        /// A key specification flag, which describes how a command accesses a key. Named as in the reply to `COMMAND`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u32)]
        pub enum KeyAccess {
            $($(#[doc = $doc])+ $name = 1 << $bit,)+
        }

        impl KeyAccess {
            /// All flags, each with the server's name for it.
            pub const ALL: &'static [(&'static str, Self)] = &[$(($text, Self::$name)),+];
        }
    };
}

access! {
    /// The key is only read (`RO`).
    ReadOnly = 0, "RO";
    /// The key is read and written (`RW`).
    ReadWrite = 1, "RW";
    /// The key is overwritten, regardless of its value (`OW`).
    Overwrite = 2, "OW";
    /// The key is removed (`RM`).
    Remove = 3, "RM";
    /// The key's value is returned or copied.
    Access = 4, "access";
    /// The key's value is updated, and the new value may be returned.
    Update = 5, "update";
    /// Data is added to the key's value, regardless of its contents.
    Insert = 6, "insert";
    /// Data is deleted from the key's value.
    Delete = 7, "delete";
    /// The argument is not a key but is hashed like one, such as a sharded pub/sub channel.
    NotKey = 8, "not_key";
    /// The key specification may not find all keys.
    Incomplete = 9, "incomplete";
    /// The kind of access depends on other arguments.
    VariableFlags = 10, "variable_flags";
}

/// The position of a key among a command's arguments, and how the key is accessed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct KeyPosition {
    /// The argument index. The command name is 0.
    pub index: u32,
    /// How the key is accessed, as a bit set of [`KeyAccess`].
    pub access: u32,
}

impl KeyPosition {
    /// Returns whether the key has the flag `access`.
    pub const fn is(&self, access: KeyAccess) -> bool {
        self.access & access as u32 != 0
    }
}

/// The reason why a command's keys cannot be determined.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum KeysError {
    /// The command is not in the built-in table. It may belong to a module or a newer server.
    #[error("unknown command")]
    UnknownCommand,
    /// The command has too few or too many arguments.
    #[error("wrong number of arguments for {name}: {}", arity_problem(*.arity, *.found))]
    WrongArity {
        /// The command name, in lowercase.
        #[cfg_attr(feature = "serde", serde(deserialize_with = "by_name::name"))]
        name: CommandName,
        /// The expected number of arguments, including the command name. A negative arity `-n` means at least `n`.
        arity: i8,
        /// The actual number of arguments, including the command name.
        found: usize,
    },
    /// The arguments are invalid, for example because `numkeys` exceeds the number of arguments.
    #[error("invalid arguments for {name}: cannot determine its keys")]
    InvalidArguments {
        /// The command name, in lowercase.
        #[cfg_attr(feature = "serde", serde(deserialize_with = "by_name::name"))]
        name: CommandName,
    },
}

impl KeysError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::UnknownCommand => "unknown_command",
            Self::WrongArity { .. } => "wrong_arity",
            Self::InvalidArguments { .. } => "invalid_arguments",
        }
    }
}

/// Explains a wrong number of arguments. One that meets a minimum is wrong only in an `MSET` that would be split.
fn arity_problem(arity: i8, found: usize) -> String {
    match arity < 0 && found >= usize::from(arity.unsigned_abs()) {
        true => "the last key lacks its value".into(),
        false => format!("arity is {arity}, found {found}"),
    }
}

/// Returns the positions and access flags of a command's keys, in the order in which the server finds them. The list is
/// empty for a command without keys. Sharded pub/sub channels are included with [`KeyAccess::NotKey`], because they are
/// hashed like keys.
///
/// This is a local equivalent of `COMMAND GETKEYSANDFLAGS`.
///
/// # Errors
/// [`KeysError`] if the command is unknown or its arguments are invalid.
///
/// ```
/// use quorate::cluster::keys_of;
///
/// let argv = ["ZUNIONSTORE", "sum", "2", "a", "b", "WEIGHTS", "1", "2"];
/// let keys: Vec<_> = keys_of(&argv)?.iter().map(|key| argv[key.index as usize]).collect();
/// assert_eq!(keys, ["sum", "a", "b"]);
/// # Ok::<(), quorate::cluster::KeysError>(())
/// ```
pub fn keys_of<A: AsRef<[u8]>>(argv: &[A]) -> Result<Vec<KeyPosition>, KeysError> {
    known_keys(CommandInfo::find(argv).ok_or(KeysError::UnknownCommand)?, argv)
}

/// Like [`keys_of`], for a command that was already looked up.
pub(crate) fn known_keys<A: AsRef<[u8]>>(
    info: &'static CommandInfo,
    argv: &[A],
) -> Result<Vec<KeyPosition>, KeysError> {
    if !info.takes(argv.len()) {
        return Err(KeysError::WrongArity {
            name: info.name,
            arity: info.arity,
            found: argv.len(),
        });
    }
    let mut keys = Vec::new();
    match info.name {
        "sort" => sort_keys(argv, &mut keys),
        "migrate" => migrate_keys(argv, &mut keys),
        _ => {
            let found = info.keys.iter().try_for_each(|spec| spec_keys(spec, argv, &mut keys));
            let needed = !info.keys.is_empty() && !info.is(CommandFlag::NoMandatoryKeys);
            match found {
                Some(()) if needed && keys.is_empty() => {
                    return Err(KeysError::InvalidArguments { name: info.name });
                }
                Some(()) => {}
                // Any node rejects a script with an invalid number of keys, so it needs no slot.
                None if info.is(CommandFlag::NoMandatoryKeys) => keys.clear(),
                None => return Err(KeysError::InvalidArguments { name: info.name }),
            }
        }
    }
    match info.name {
        "set" if has_word(argv, 3, b"GET") => set_access(&mut keys, READ_WRITE | UPDATE | ACCESS),
        "set" => set_access(&mut keys, OVERWRITE | UPDATE),
        "delex"
            if !["IFEQ", "IFNE", "IFDEQ", "IFDNE"]
                .iter()
                .any(|word| has_word(argv, 2, word.as_bytes())) =>
        {
            set_access(&mut keys, KeyAccess::Remove as u32 | DELETE);
        }
        "delex" => set_access(&mut keys, READ_WRITE | DELETE),
        "bitfield" if only_reads(argv) => set_access(&mut keys, READ_ONLY | ACCESS),
        "bitfield" => set_access(&mut keys, READ_WRITE | UPDATE | ACCESS),
        _ => {}
    }
    Ok(keys)
}

const READ_ONLY: u32 = KeyAccess::ReadOnly as u32;
const READ_WRITE: u32 = KeyAccess::ReadWrite as u32;
const OVERWRITE: u32 = KeyAccess::Overwrite as u32;
const ACCESS: u32 = KeyAccess::Access as u32;
const UPDATE: u32 = KeyAccess::Update as u32;
const DELETE: u32 = KeyAccess::Delete as u32;

fn set_access(keys: &mut [KeyPosition], access: u32) {
    keys.iter_mut().for_each(|key| key.access = access);
}

fn is_word<A: AsRef<[u8]>>(argument: &A, word: &[u8]) -> bool {
    argument.as_ref().eq_ignore_ascii_case(word)
}

fn has_word<A: AsRef<[u8]>>(argv: &[A], from: usize, word: &[u8]) -> bool {
    argv.iter().skip(from).any(|argument| is_word(argument, word))
}

/// Returns whether every `BITFIELD` operation is `GET type offset` (`bitfieldGetKeys`).
fn only_reads<A: AsRef<[u8]>>(argv: &[A]) -> bool {
    let mut position = 2;
    while position < argv.len() {
        if !is_word(&argv[position], b"GET") || position + 2 >= argv.len() {
            return false;
        }
        position += 3;
    }
    true
}

/// Appends the keys that one key specification finds. Returns `None` if the arguments do not fit it.
fn spec_keys<A: AsRef<[u8]>>(spec: &KeySpec, argv: &[A], keys: &mut Vec<KeyPosition>) -> Option<()> {
    let begin = match spec.begin {
        BeginSearch::Index(index) => usize::from(index),
        BeginSearch::Keyword(word, from) => match find_keyword(argv, word, from) {
            Some(position) => position + 1,
            None => return Some(()),
        },
        BeginSearch::Unknown => return Some(()),
    };
    let (first, count, step) = match spec.find {
        FindKeys::Range { last, step, limit } => {
            let rest = argv.len().checked_sub(begin)?;
            let end = match usize::try_from(last) {
                Ok(last) => begin.checked_add(last)?,
                Err(_) => {
                    let back = usize::from(last.unsigned_abs());
                    let of = if limit <= 1 { rest } else { rest / usize::from(limit) };
                    (begin + of).checked_sub(back)?
                }
            };
            let count = (end + 1).checked_sub(begin)?.div_ceil(usize::from(step).max(1));
            (begin, count, step)
        }
        FindKeys::KeyNum { number, first, step } => {
            let argument = argv.get(begin + usize::from(number))?.as_ref();
            let count = crate::text::number::<u32>(argument)?;
            (begin + usize::from(first), count as usize, step)
        }
        FindKeys::Unknown => return Some(()),
    };
    let step = usize::from(step).max(1);
    // The count comes from the caller's arguments, and must not reach past them.
    if count > 0 && first.checked_add((count - 1).checked_mul(step)?)? >= argv.len() {
        return None;
    }
    // Every index is below `argv.len()`, so this check makes the casts to `u32` lossless.
    u32::try_from(argv.len()).ok()?;
    keys.extend((0..count).map(|nth| KeyPosition {
        index: (first + nth * step) as u32,
        access: spec.access,
    }));
    Some(())
}

/// Returns the index of a keyword, searching forwards from `from`, or backwards from the end if `from` is negative. A
/// forward search skips the last argument, because a key must follow the keyword.
fn find_keyword<A: AsRef<[u8]>>(argv: &[A], word: &str, from: i8) -> Option<usize> {
    let is = |position: &usize| {
        argv.get(*position)
            .is_some_and(|argument| is_word(argument, word.as_bytes()))
    };
    match usize::try_from(from) {
        Ok(from) => (from..argv.len().saturating_sub(1)).find(is),
        Err(_) => {
            let start = argv.len().checked_sub(usize::from(from.unsigned_abs()))?;
            (2..=start).rev().find(is)
        }
    }
}

/// Appends the key of `SORT` and the destination of its last `STORE` (`sortGetKeys`). Skips the values of other
/// options.
fn sort_keys<A: AsRef<[u8]>>(argv: &[A], keys: &mut Vec<KeyPosition>) {
    keys.push(KeyPosition {
        index: 1,
        access: READ_ONLY | ACCESS,
    });
    let mut store = None;
    let mut position = 2;
    while position < argv.len() {
        let word = &argv[position];
        if is_word(word, b"LIMIT") {
            position += 2;
        } else if is_word(word, b"GET") || is_word(word, b"BY") {
            position += 1;
        } else if is_word(word, b"STORE") && position + 1 < argv.len() {
            store = u32::try_from(position + 1).ok();
            position += 1;
        }
        position += 1;
    }
    keys.extend(store.map(|index| KeyPosition {
        index,
        access: OVERWRITE | UPDATE,
    }));
}

/// Appends the keys of `MIGRATE`: the third argument or, if that is empty, all arguments after `KEYS`
/// (`migrateGetKeys`).
fn migrate_keys<A: AsRef<[u8]>>(argv: &[A], keys: &mut Vec<KeyPosition>) {
    let (mut first, mut end) = (3, 4);
    let mut position = 6;
    while position < argv.len() {
        let word = &argv[position];
        if is_word(word, b"KEYS") && argv[3].as_ref().is_empty() {
            first = position + 1;
            end = argv.len();
            break;
        }
        position += match () {
            () if is_word(word, b"AUTH") => 2,
            () if is_word(word, b"AUTH2") => 3,
            () => 1,
        };
    }
    keys.extend((first..end).filter_map(|index| {
        Some(KeyPosition {
            index: u32::try_from(index).ok()?,
            access: READ_WRITE | ACCESS | DELETE,
        })
    }));
}

impl CommandInfo {
    /// Returns whether the command's keys are at fixed positions, which do not depend on its other arguments.
    pub fn has_fixed_keys(&self) -> bool {
        !self.is(CommandFlag::Movablekeys)
    }
}
