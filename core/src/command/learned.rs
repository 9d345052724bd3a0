//! What a server has told with `COMMAND INFO` about commands that the table lacks or contradicts.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::{CommandInfo, KeyPosition, KeysError, Waits, fits, instead_of, keys_of, waits_of};
use crate::added::Added;
use crate::resp::Value;

/// More commands than any application uses.
const MAX_LEARNED: usize = 1_000;
/// Modules declare only the first of these commands' keys.
const UNDERSTATED: [&[u8]; 3] = [b"cms.merge", b"json.mget", b"tdigest.merge"];

/// A server's description of a command. The default is that of a command which it has not described.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Learned {
    pub(crate) is_readonly: bool,
    /// The key positions: first, last (from the end if negative) and step. There are no keys if `first` is 0.
    first: i32,
    last: i32,
    step: i32,
    #[cfg_attr(feature = "serde", serde(default))]
    details: Added<Details, 6>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Details {
    arity: i32,
    is_blocking: bool,
    /// Whether it may have keys at other positions too.
    has_other_keys: bool,
    /// Whether it is another name of a command such as `SUBSCRIBE`.
    changes_connection: bool,
}

/// Returns the name under which to ask for a command: in lower case, with the subcommand of a known container.
pub(crate) fn query_name<A: AsRef<[u8]>>(argv: &[A]) -> Vec<u8> {
    let is_container = CommandInfo::find(&argv[..argv.len().min(1)]).is_some_and(CommandInfo::has_subcommands);
    let words = argv.iter().take(1 + usize::from(is_container));
    Vec::from_iter(words.map(|word| word.as_ref().to_ascii_lowercase())).join(&b'|')
}

impl Learned {
    /// Parses the reply to `COMMAND INFO` with one name.
    pub(crate) fn from_reply(reply: &Value) -> Self {
        let Some(Value::Array(info)) = reply.items().first() else {
            return Self::default();
        };
        let flags = info.get(2).map(Value::items).unwrap_or_default();
        let has = |name: &[u8]| flags.iter().any(|flag| flag.as_bytes() == Some(name));
        let number = |index: usize| match info.get(index) {
            Some(Value::Integer(number)) => i32::try_from(*number).unwrap_or(0),
            _ => 0,
        };
        let name = info.first().and_then(Value::as_bytes).unwrap_or_default();
        let is_understated = UNDERSTATED.iter().any(|known| name.eq_ignore_ascii_case(known)) && number(3) == number(4);
        Self {
            is_readonly: has(b"readonly"),
            first: number(3),
            last: number(4),
            step: number(5),
            details: Added(Details {
                arity: number(1),
                is_blocking: has(b"blocking"),
                has_other_keys: has(b"movablekeys") || is_understated,
                changes_connection: instead_of(&[name]).is_some(),
            }),
        }
    }

    pub(crate) fn takes(&self, arguments: usize) -> bool {
        fits(self.details.arity, arguments)
    }

    fn keys(&self, arguments: usize) -> Vec<KeyPosition> {
        let first = usize::try_from(self.first).unwrap_or(0);
        let last = match usize::try_from(self.last) {
            Ok(last) => last,
            Err(_) => arguments.saturating_sub(self.last.unsigned_abs() as usize),
        };
        let step = usize::try_from(self.step).unwrap_or(1).max(1);
        let indices = (first..=last).step_by(step).take_while(|index| *index < arguments);
        let indices = indices
            .filter(|_| first > 0)
            .filter_map(|index| u32::try_from(index).ok());
        indices.map(|index| KeyPosition { index, access: 0 }).collect()
    }
}

/// The learned commands, by their [`query_name`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(transparent))]
pub(crate) struct LearnedCommands(BTreeMap<Vec<u8>, Learned>);

impl LearnedCommands {
    pub(crate) fn get<A: AsRef<[u8]>>(&self, argv: &[A]) -> Option<&Learned> {
        self.0.get(&query_name(argv))
    }

    pub(crate) fn insert(&mut self, name: Vec<u8>, learned: Learned) {
        self.0.insert(name, learned);
    }

    /// Forgets all commands if there are too many.
    pub(crate) fn limit(&mut self) {
        if self.0.len() >= MAX_LEARNED {
            self.0.clear();
        }
    }

    /// Returns the keys by which to route a command. An unknown one has none, and its node redirects it if necessary.
    pub(crate) fn keys<A: AsRef<[u8]>>(&self, argv: &[A]) -> Result<Vec<KeyPosition>, KeysError> {
        keys_of(argv).or_else(|error| match (&error, self.get(argv)) {
            (KeysError::UnknownCommand, learned) if !argv.is_empty() => {
                Ok(learned.map(|learned| learned.keys(argv.len())).unwrap_or_default())
            }
            (KeysError::WrongArity { .. }, Some(learned)) if learned.takes(argv.len()) => Ok(learned.keys(argv.len())),
            _ => Err(error),
        })
    }

    /// Returns a command's keys if all of them are known. A module's command without any may still reach keys, as a
    /// search does.
    #[cfg(feature = "client")]
    pub(crate) fn all_keys<A: AsRef<[u8]>>(&self, argv: &[A]) -> Option<Vec<KeyPosition>> {
        keys_of(argv).ok().or_else(|| {
            let learned = self
                .get(argv)
                .filter(|it| it.takes(argv.len()) && !it.details.has_other_keys)?;
            Some(learned.keys(argv.len())).filter(|keys| !keys.is_empty())
        })
    }

    #[cfg(feature = "client")]
    pub(crate) fn traits(&self, argv: &[&[u8]]) -> super::CommandTraits {
        let mut traits = super::CommandTraits::of(argv);
        if traits.name.is_empty() {
            traits.waits = self.waits(argv);
            let is_refused = self.get(argv).is_some_and(|learned| learned.details.changes_connection);
            traits.instead = traits
                .instead
                .or(is_refused.then_some(("", super::Instead::OwnConnection)));
        }
        traits
    }

    /// Like [`waits_of`]. No server tells where a command has its timeout, so a learned one may block for ever.
    pub(crate) fn waits<A: AsRef<[u8]>>(&self, argv: &[A]) -> Waits {
        let is_unlisted = !self.0.is_empty() && CommandInfo::find(argv).is_none();
        match is_unlisted && self.get(argv).is_some_and(|learned| learned.details.is_blocking) {
            true => Waits::OwnConnection(None),
            false => waits_of(argv),
        }
    }
}
