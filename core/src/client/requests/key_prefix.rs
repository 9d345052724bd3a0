//! Puts `key_prefix` before the keys and key patterns of commands, and removes it from the keys in replies.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use crate::client::reports::error::{Error, display_name};
use crate::command::{CommandInfo, CommandName, KeyAccess, LearnedCommands};
use crate::resp::Value;

#[derive(Clone, Debug, Default)]
pub(crate) struct KeyPrefix {
    prefix: Vec<u8>,
    /// The requests whose replies contain keys.
    replies: BTreeMap<u64, Keys>,
    /// The commands that each session has queued since `MULTI`.
    transactions: BTreeMap<u64, Vec<Keys>>,
}

/// Where a reply has keys.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Keys {
    None,
    All,
    First,
    /// In the second element, after the cursor.
    Page,
    Streams,
    Transaction(Vec<Keys>),
}

/// How commands were submitted.
#[derive(Clone, Copy)]
pub(crate) enum Submission {
    /// Each is a request of its own.
    Commands,
    Transaction,
    Session(u64),
}

impl KeyPrefix {
    pub(crate) fn new(prefix: &str) -> Self {
        Self {
            prefix: prefix.into(),
            ..Self::default()
        }
    }

    /// Returns the command as it is sent.
    pub(crate) fn apply<'a>(&self, argv: &[&'a [u8]], learned: &LearnedCommands) -> Result<Vec<Cow<'a, [u8]>>, Error> {
        let (name, mut words) = (name_of(argv), Vec::from_iter(argv.iter().copied().map(Cow::Borrowed)));
        let keys = match learned.all_keys(argv) {
            _ if matches!(
                name,
                "randomkey" | "flushdb" | "flushall" | "swapdb" | "bless|scan" | "cluster|flushslot"
            ) =>
            {
                return Err(Error::IgnoresPrefix(display_name(name)));
            }
            Some(keys) => keys,
            // These have no argument that could be a key, and are rejected later with a better message.
            None if argv.len() <= 1 && (argv.is_empty() || !name.is_empty()) => return Ok(words),
            _ => return Err(Error::UnknownKeys(display_name(name))),
        };
        let keys = keys.iter().filter(|key| !key.is(KeyAccess::NotKey));
        for index in keys.map(|key| key.index as usize) {
            words[index] = self.key(argv[index]).into();
        }
        match name {
            "keys" => words[1] = self.pattern(argv[1])?.into(),
            "scan" => {
                let patterns = (3..argv.len())
                    .step_by(2)
                    .filter(|at| argv[at - 1].eq_ignore_ascii_case(b"MATCH"));
                match patterns.max() {
                    Some(at) => words[at] = self.pattern(argv[at])?.into(),
                    None => _ = words.splice(2..2, [b"MATCH".into(), self.pattern(b"*")?.into()]),
                }
            }
            // A server names the first destination as the key, and writes to the last.
            "georadius" | "georadiusbymember"
                if argv[5..]
                    .iter()
                    .filter(|word| word.eq_ignore_ascii_case(b"STORE") || word.eq_ignore_ascii_case(b"STOREDIST"))
                    .count()
                    > 1 =>
            {
                return Err(Error::UnknownKeys(display_name(name)));
            }
            "sort" | "sort_ro" => {
                let takes_pattern = |at: usize| {
                    [&b"BY"[..], b"GET"]
                        .iter()
                        .any(|word| argv[at].eq_ignore_ascii_case(word))
                };
                for at in (3..argv.len()).filter(|at| takes_pattern(at - 1) && argv[*at].contains(&b'*')) {
                    // These patterns have no escapes.
                    if self.prefix.contains(&b'*') {
                        return Err(Error::UnknownKeys(display_name(name)));
                    }
                    words[at] = self.key(argv[at]).into();
                }
            }
            _ => {}
        }
        Ok(words)
    }

    pub(crate) fn key(&self, key: &[u8]) -> Vec<u8> {
        [&self.prefix, key].concat()
    }

    fn pattern(&self, pattern: &[u8]) -> Result<Vec<u8>, Error> {
        // Other clients leave patterns alone, so their users write the prefix, and would find nothing here.
        if pattern.starts_with(&self.prefix) {
            return Err(Error::PrefixedPattern(String::from_utf8_lossy(pattern).into_owned()));
        }
        let escape = |byte: &u8| br"*?[\".contains(byte).then_some(b'\\').into_iter().chain([*byte]);
        Ok(self
            .prefix
            .iter()
            .flat_map(escape)
            .chain(pattern.iter().copied())
            .collect())
    }

    /// Records commands that were accepted, whose requests start with `first`.
    pub(crate) fn submitted(&mut self, first: u64, commands: &[Vec<&[u8]>], submission: Submission) {
        let names = commands.iter().map(|argv| name_of(argv));
        let each: Vec<Keys> = match submission {
            Submission::Commands => names.map(Keys::of).collect(),
            Submission::Transaction => [Keys::of_transaction(names.map(Keys::of).collect())].into(),
            Submission::Session(session) => names.map(|name| self.in_session(session, name)).collect(),
        };
        self.replies
            .extend((first..).zip(each).filter(|(_, keys)| *keys != Keys::None));
    }

    fn in_session(&mut self, session: u64, name: CommandName) -> Keys {
        match (name, self.transactions.get_mut(&session)) {
            ("multi", None) => _ = self.transactions.insert(session, Vec::new()),
            (_, None) => return Keys::of(name),
            ("exec" | "discard", _) => {
                return Keys::of_transaction(self.transactions.remove(&session).unwrap_or_default());
            }
            // The server refuses these without queuing them.
            ("multi" | "watch", _) => {}
            (_, Some(queued)) => queued.push(Keys::of(name)),
        }
        Keys::None
    }

    pub(crate) fn changes_reply(&self, request: u64) -> bool {
        self.replies.contains_key(&request)
    }

    /// Removes the prefix from the keys in a request's reply.
    pub(crate) fn finish(&mut self, request: u64, reply: &mut Value) {
        if let Some(keys) = self.replies.remove(&request) {
            self.strip_reply(&keys, reply);
        }
    }

    /// Forgets a request or a session.
    pub(crate) fn forget(&mut self, id: u64) {
        self.replies.remove(&id);
        self.transactions.remove(&id);
    }

    pub(crate) fn strip<'a>(&self, key: &'a [u8]) -> &'a [u8] {
        key.strip_prefix(&*self.prefix).unwrap_or(key)
    }

    /// The depth of this recursion is that of `keys`, not that of the reply.
    fn strip_reply(&self, keys: &Keys, reply: &mut Value) {
        let strip = |value: &mut Value| {
            if let Value::BulkString(key) = value {
                *key = self.strip(key).to_vec().into();
            }
        };
        match (keys, reply) {
            (Keys::All, Value::Array(items)) => items.iter_mut().for_each(strip),
            (Keys::First, Value::Array(items)) => items.iter_mut().take(1).for_each(strip),
            (Keys::Page, Value::Array(items)) => items.iter_mut().for_each(|page| self.strip_reply(&Keys::All, page)),
            (Keys::Streams, Value::Array(items)) => items.iter_mut().for_each(|it| self.strip_reply(&Keys::First, it)),
            (Keys::Streams, Value::Map(pairs)) => pairs.iter_mut().for_each(|(key, _)| strip(key)),
            (Keys::Transaction(each), Value::Array(items)) => {
                each.iter()
                    .zip(items.iter_mut())
                    .for_each(|(keys, item)| self.strip_reply(keys, item));
            }
            _ => {}
        }
    }
}

impl Keys {
    fn of(name: CommandName) -> Self {
        match name {
            "keys" => Self::All,
            "scan" => Self::Page,
            "xread" | "xreadgroup" => Self::Streams,
            "blpop" | "brpop" | "bzpopmin" | "bzpopmax" | "lmpop" | "blmpop" | "zmpop" | "bzmpop" => Self::First,
            _ => Self::None,
        }
    }

    fn of_transaction(each: Vec<Self>) -> Self {
        match each.iter().all(|keys| *keys == Self::None) {
            true => Self::None,
            false => Self::Transaction(each),
        }
    }
}

fn name_of(argv: &[&[u8]]) -> CommandName {
    CommandInfo::find(argv).map_or("", |info| info.name)
}
