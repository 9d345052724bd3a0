//! Command metadata: which arguments are keys, how they are accessed, and how a cluster routes the command.

#[cfg(feature = "serde")]
pub(crate) mod by_name;
mod connection;
mod keys;
mod learned;
#[cfg(feature = "client")]
mod recent;
mod table;
mod traits;

use core::fmt;

pub use connection::Instead;
pub(crate) use connection::{Waits, instead_of, waits_of};
pub(crate) use keys::known_keys;
pub use keys::{KeyAccess, KeyPosition, KeysError, keys_of};
pub(crate) use learned::{Learned, LearnedCommands, query_name};
pub(crate) use traits::{Binding, CommandTraits};
#[cfg(feature = "client")]
pub(crate) use {recent::CommandCache, traits::is_node_local, traits::needs_all_shards, traits::spans_shards};

/// A command's metadata, as reported by `COMMAND`. [`CommandInfo::find`] looks it up in a built-in table, without a
/// server.
///
/// ```
/// use quorate::cluster::{CommandInfo, RequestPolicy};
///
/// let mget = CommandInfo::find(&["mget", "a", "b"]).expect("MGET is in the table");
/// assert_eq!((mget.name, mget.arity), ("mget", -2));
/// assert!(mget.is_readonly());
/// assert_eq!(mget.request_policy, RequestPolicy::MultiShard);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandInfo {
    /// The command name in lowercase. A subcommand follows a `|`, as in `config|get`.
    pub name: &'static str,
    /// The number of arguments, including the command name. A negative arity `-n` means at least `n`.
    pub arity: i8,
    /// The command's flags, as a bit set of [`CommandFlag`]s.
    pub flags: u32,
    /// The key specifications, which locate the keys among the arguments.
    pub keys: &'static [KeySpec],
    /// The nodes that the command is sent to.
    pub request_policy: RequestPolicy,
    /// The rule for combining replies from several nodes.
    pub response_policy: ResponsePolicy,
}

/// A command name in lowercase, such as `get` or `config|get`, as in [`CommandInfo::name`].
pub type CommandName = &'static str;

macro_rules! flags {
    ($($(#[doc = $doc:literal])+ $name:ident = $bit:literal, $text:literal;)+) => {
        /// A command flag, named as in the reply to `COMMAND`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u32)]
        pub enum CommandFlag {
            $($(#[doc = $doc])+ $name = 1 << $bit,)+
        }

        impl CommandFlag {
            /// All flags, each with the server's name for it.
            pub const ALL: &'static [(&'static str, Self)] = &[$(($text, Self::$name)),+];
        }
    };
}

flags! {
    /// The command may modify data.
    Write = 0, "write";
    /// The command only reads data.
    Readonly = 1, "readonly";
    /// The command is rejected when the server is out of memory.
    Denyoom = 2, "denyoom";
    /// The command is administrative.
    Admin = 3, "admin";
    /// The command is part of pub/sub.
    Pubsub = 4, "pubsub";
    /// The command is not allowed in scripts.
    Noscript = 5, "noscript";
    /// The command may block the client.
    Blocking = 6, "blocking";
    /// The command is allowed while the server loads its dataset.
    Loading = 7, "loading";
    /// The command is allowed on a replica with stale data.
    Stale = 8, "stale";
    /// The command is not shown by `MONITOR`.
    SkipMonitor = 9, "skip_monitor";
    /// The command is not recorded in the slow log.
    SkipSlowlog = 10, "skip_slowlog";
    /// The command implies a preceding `ASKING`.
    Asking = 11, "asking";
    /// The command runs in constant or logarithmic time.
    Fast = 12, "fast";
    /// The command does not require authentication.
    NoAuth = 13, "no_auth";
    /// The positions of the command's keys depend on its other arguments.
    Movablekeys = 14, "movablekeys";
    /// The command is not allowed in a transaction.
    NoMulti = 15, "no_multi";
    /// The command's keys are optional.
    NoMandatoryKeys = 16, "no_mandatory_keys";
    /// The command is allowed while a script is running.
    AllowBusy = 17, "allow_busy";
    /// The command is rejected during asynchronous loading, when a replica loads a new dataset alongside the old one.
    NoAsyncLoading = 18, "no_async_loading";
}

/// A key specification: how to find one group of keys among a command's arguments, and how they are accessed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeySpec {
    /// The start of the search for keys (`begin_search`).
    pub begin: BeginSearch,
    /// The rule that selects the keys from that start (`find_keys`).
    pub find: FindKeys,
    /// How the keys are accessed, as a bit set of [`KeyAccess`].
    pub access: u32,
}

/// The first step of a key specification (`begin_search`): the argument at which the search for keys starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BeginSearch {
    /// Start at the argument with this index. The command name is 0.
    Index(u8),
    /// Start after this keyword, which is searched for from the given index. A negative index counts from the end, and
    /// the search then runs backwards.
    Keyword(&'static str, i8),
    /// The start cannot be described by a rule.
    Unknown,
}

/// The second step of a key specification (`find_keys`): which arguments from the start of the search are keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FindKeys {
    /// Every `step`-th argument from the start of the search to `last`.
    Range {
        /// The offset of the last key from the start of the search. A negative value counts from the end: -1 is the
        /// last argument.
        last: i8,
        /// The distance from one key to the next, in arguments.
        step: u8,
        /// With a negative `last`, the fraction of the remaining arguments that holds the keys: 2 for the first half, 3
        /// for the first third. 0 and 1 mean all.
        limit: u8,
    },
    /// An argument such as `numkeys` gives the number of keys.
    KeyNum {
        /// The offset of the argument with the number of keys, from the start of the search.
        number: u8,
        /// The offset of the first key from the start of the search.
        first: u8,
        /// The distance from one key to the next, in arguments.
        step: u8,
    },
    /// The keys cannot be described by a rule.
    Unknown,
}

/// The nodes that a command is sent to (the command tip `request_policy`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum RequestPolicy {
    /// The node that serves the command's keys, or any node if it has no keys.
    Default,
    /// All nodes, including replicas.
    AllNodes,
    /// All primaries.
    AllShards,
    /// The nodes that serve the command's keys, with one command per slot.
    MultiShard,
    /// A command-specific rule, as for `SCAN`.
    Special,
}

/// The rule for combining the replies to a command that was sent to several nodes (the command tip `response_policy`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ResponsePolicy {
    /// Arrays are concatenated. If the command has keys, the values are put in the order of the keys.
    Default,
    /// The first reply that is not an error.
    OneSucceeded,
    /// Any one reply, provided that none is an error.
    AllSucceeded,
    /// The logical AND of the replies: 1 if all are 1.
    AggLogicalAnd,
    /// The logical OR of the replies: 1 if any is 1.
    AggLogicalOr,
    /// The minimum of the integer replies.
    AggMin,
    /// The maximum of the integer replies.
    AggMax,
    /// The sum of the integer replies.
    AggSum,
    /// A command-specific rule, as for `INFO`.
    Special,
}

impl RequestPolicy {
    /// All policies except the default, each with the server's name for it.
    pub const NAMES: &'static [(&'static str, Self)] = &[
        ("all_nodes", Self::AllNodes),
        ("all_shards", Self::AllShards),
        ("multi_shard", Self::MultiShard),
        ("special", Self::Special),
    ];
}

impl ResponsePolicy {
    /// All policies except the default, each with the server's name for it.
    pub const NAMES: &'static [(&'static str, Self)] = &[
        ("one_succeeded", Self::OneSucceeded),
        ("all_succeeded", Self::AllSucceeded),
        ("agg_logical_and", Self::AggLogicalAnd),
        ("agg_logical_or", Self::AggLogicalOr),
        ("agg_min", Self::AggMin),
        ("agg_max", Self::AggMax),
        ("agg_sum", Self::AggSum),
        ("special", Self::Special),
    ];
}

/// For each letter, the table index of the first name that starts with it. The last element is the end of `z`.
static LETTERS: [u16; 27] = {
    let mut letters = [0; 27];
    let (mut letter, mut index) = (0, 0);
    while letter < letters.len() {
        while index < CommandInfo::ALL.len() && CommandInfo::ALL[index].name.as_bytes()[0] < b'a' + letter as u8 {
            index += 1;
        }
        letters[letter] = index as u16;
        letter += 1;
    }
    letters
};

/// A command name in the tables' format: lowercase, with a subcommand after a `|`.
pub(crate) struct Folded {
    bytes: [u8; Self::LONGEST],
    len: usize,
}

impl Folded {
    /// No name in the tables is longer.
    const LONGEST: usize = 32;

    /// Returns `None` if the name is longer than `LONGEST`.
    pub(crate) fn new(name: &[u8], sub: Option<&[u8]>) -> Option<Self> {
        let mut bytes = [0; Self::LONGEST];
        bytes.get_mut(..name.len())?.copy_from_slice(name);
        let mut len = name.len();
        if let Some(sub) = sub {
            *bytes.get_mut(len)? = b'|';
            len += 1;
            bytes.get_mut(len..len + sub.len())?.copy_from_slice(sub);
            len += sub.len();
        }
        bytes.make_ascii_lowercase();
        Some(Self { bytes, len })
    }

    pub(crate) fn as_bytes(&self) -> &[u8] {
        self.bytes.get(..self.len).unwrap_or_default()
    }
}

impl CommandInfo {
    /// All commands and subcommands of Redis 8.12 and Valkey 9.2, sorted by name.
    pub const ALL: &'static [Self] = table::COMMANDS;

    /// The fallback for a command that is not in the table. It is assumed to write.
    pub(crate) const UNKNOWN: Self = Self {
        name: "",
        arity: -1,
        flags: CommandFlag::Write as u32,
        keys: &[],
        request_policy: RequestPolicy::Default,
        response_policy: ResponsePolicy::Default,
    };

    /// The fallback for a read-only command that is not in the table.
    pub(crate) const UNKNOWN_READ: Self = Self {
        flags: CommandFlag::Readonly as u32,
        ..Self::UNKNOWN
    };

    /// Looks up the command in `argv`, ignoring case. For a command with subcommands, returns the subcommand that the
    /// second argument names. Returns `None` if the command or subcommand is unknown.
    pub fn find<A: AsRef<[u8]>>(argv: &[A]) -> Option<&'static Self> {
        // `config|get` is the table's notation, not a valid command name.
        let name = argv.first().map(AsRef::as_ref).filter(|name| !name.contains(&b'|'))?;
        let index = Self::index_of(&Folded::new(name, None)?)?;
        match argv.get(1) {
            Some(sub) if Self::has_subcommands_at(index) => {
                let index = Self::index_of(&Folded::new(name, Some(sub.as_ref()))?)?;
                Self::ALL.get(index)
            }
            _ => Self::ALL.get(index),
        }
    }

    /// Returns whether the command's second argument is a subcommand, as in `CONFIG GET`.
    pub fn has_subcommands(&self) -> bool {
        let index = Self::ALL.binary_search_by(|info| info.name.cmp(self.name));
        index.is_ok_and(Self::has_subcommands_at)
    }

    fn has_subcommands_at(index: usize) -> bool {
        let mut names = Self::ALL.iter().skip(index).map(|info| info.name);
        let name = names.next().unwrap_or_default();
        let mut rests = names.map_while(|longer| longer.strip_prefix(name));
        rests.any(|rest| rest.starts_with('|'))
    }

    fn index_of(name: &Folded) -> Option<usize> {
        let letter = usize::from(name.bytes[0].checked_sub(b'a')?);
        let (from, to) = (
            usize::from(*LETTERS.get(letter)?),
            usize::from(*LETTERS.get(letter + 1)?),
        );
        let index = Self::ALL
            .get(from..to)?
            .binary_search_by(|info| info.name.as_bytes().cmp(name.as_bytes()));
        Some(from + index.ok()?)
    }

    /// Returns whether the command has `flag`.
    pub const fn is(&self, flag: CommandFlag) -> bool {
        self.flags & flag as u32 != 0
    }

    /// Returns whether the command only reads, so that a replica may serve it.
    pub const fn is_readonly(&self) -> bool {
        self.is(CommandFlag::Readonly)
    }

    /// Returns whether the command's arity allows this number of arguments, including the command name.
    pub const fn takes(&self, arguments: usize) -> bool {
        fits(self.arity as i32, arguments)
    }
}

const fn fits(arity: i32, arguments: usize) -> bool {
    match arity >= 0 {
        true => arguments == arity as usize,
        false => arguments >= arity.unsigned_abs() as usize,
    }
}

impl fmt::Display for CommandInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}
