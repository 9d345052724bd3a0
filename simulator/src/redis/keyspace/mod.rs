//! The keyspace of guests and its commands. `tests/live/python/test_guest_commands.py` compares the replies with those
//! of `redis-server`.
//!
//! A command depends only on the keys, a time and a seed, so a replica that receives the time and seed gets the same
//! result as its master.

mod convert;
mod hashes;
mod keys;
mod lists;
mod scan;
mod sets;
mod sorted_sets;
mod strings;

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::resp::Value;
use rpds::RedBlackTreeMapSync;
use serde::{Deserialize, Serialize};

pub(super) use convert::{array, count, float, int, is, wrong_arity};
use sorted_sets::SortedSet;

/// A reply, or the text of an error.
pub(super) type CommandResult = Result<Value, String>;

type Text = Vec<u8>;
type Hash = BTreeMap<Text, Text>;
type List = VecDeque<Text>;
type Set = BTreeSet<Text>;

/// The keys of one database. Expired keys are hidden, and stay until they are overwritten.
pub(super) type Table = RedBlackTreeMapSync<Arc<[u8]>, Entry>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Entry {
    object: Arc<Object>,
    pub(super) expires_ms: Option<i64>,
}

/// A Redis data type.
trait Type: Default {
    fn of(object: &Object) -> Option<&Self>;
    fn of_mut(object: &mut Object) -> Option<&mut Self>;
    fn into_object(self) -> Object;
}

macro_rules! types {
    ($($type:ident = $name:literal),+) => {
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        enum Object { $($type($type)),+ }

        impl Object {
            fn type_name(&self) -> &'static str {
                match self { $(Self::$type(_) => $name),+ }
            }

            fn is_empty(&self) -> bool {
                match self { $(Self::$type(value) => value.is_empty()),+ }
            }
        }

        $(impl Type for $type {
            fn of(object: &Object) -> Option<&Self> {
                if let Object::$type(value) = object { Some(value) } else { None }
            }

            fn of_mut(object: &mut Object) -> Option<&mut Self> {
                if let Object::$type(value) = object { Some(value) } else { None }
            }

            fn into_object(self) -> Object {
                Object::$type(self)
            }
        })+
    };
}

types!(
    Text = "string",
    Hash = "hash",
    List = "list",
    Set = "set",
    SortedSet = "zset"
);

const WRONG_TYPE: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";

/// A database, borrowed for one command.
pub(super) struct Db<'a> {
    table: &'a mut Table,
    now_ms: i64,
    seed: u64,
    resp3: bool,
    /// The keys that were opened for writing, and whether anything changed.
    opened: Vec<Text>,
    changed: bool,
}

impl<'a> Db<'a> {
    pub(super) fn new(table: &'a mut Table, now_ms: i64, seed: u64, resp3: bool) -> Self {
        Self {
            table,
            now_ms,
            seed,
            resp3,
            opened: Vec::new(),
            changed: false,
        }
    }

    /// Executes a command; `name` is in lower case. Returns the reply and the changed keys.
    pub(super) fn run(mut self, name: &str, args: &[&[u8]]) -> (CommandResult, Vec<Text>) {
        let families = [
            strings::run,
            keys::run,
            hashes::run,
            lists::run,
            sets::run,
            sorted_sets::run,
            scan::run,
        ];
        let answer = families.iter().find_map(|run| run(&mut self, name, args).transpose());
        for key in &self.opened {
            if self
                .entry(key)
                .is_some_and(|entry| entry.object.is_empty() && Text::of(&entry.object).is_none())
            {
                self.table.remove_mut(&key[..]);
            }
        }
        self.opened.retain(|_| self.changed);
        (answer.unwrap_or_else(|| Err(unsupported(name))), self.opened)
    }

    fn entry(&self, key: &[u8]) -> Option<&Entry> {
        self.table.get(key).filter(|entry| entry.is_live(self.now_ms))
    }

    fn entries(&self) -> impl Iterator<Item = (&[u8], &Entry)> {
        self.table
            .iter()
            .filter(|(_, entry)| entry.is_live(self.now_ms))
            .map(|(key, entry)| (&**key, entry))
    }

    fn get<T: Type>(&self, key: &[u8]) -> Result<Option<&T>, &'static str> {
        self.entry(key)
            .map(|entry| T::of(&entry.object).ok_or(WRONG_TYPE))
            .transpose()
    }

    /// Opens a value for writing, and creates it if it is missing. The caller must record any change.
    fn open<T: Type>(&mut self, key: &[u8]) -> Result<&mut T, &'static str> {
        if self.get::<T>(key)?.is_none() {
            self.table.insert_mut(key.into(), Entry::of(T::default(), None));
        }
        self.opened.push(key.into());
        self.table
            .get_mut(key)
            .and_then(|entry| T::of_mut(Arc::make_mut(&mut entry.object)))
            .ok_or(WRONG_TYPE)
    }

    /// Opens a value for writing and marks the database as changed.
    fn change<T: Type>(&mut self, key: &[u8]) -> Result<&mut T, &'static str> {
        self.get::<T>(key)?;
        self.changed = true;
        self.open(key)
    }

    /// Records that `amount` items changed, and returns that number as the reply.
    fn changes(&mut self, amount: usize) -> Value {
        self.changed |= amount > 0;
        count(amount)
    }

    fn put(&mut self, key: &[u8], entry: Entry) {
        self.table.insert_mut(key.into(), entry);
        self.opened.push(key.into());
        self.changed = true;
    }

    fn remove(&mut self, key: &[u8]) -> Option<Entry> {
        let entry = self.entry(key)?.clone();
        self.opened.push(key.into());
        self.changed = true;
        self.table.remove_mut(key);
        Some(entry)
    }

    fn set_expiry(&mut self, key: &[u8], expires_ms: Option<i64>) {
        if let Some(entry) = self.remove(key) {
            self.put(key, Entry { expires_ms, ..entry });
        }
    }

    /// Returns a pseudo-random index below `len`, or 0 if `len` is 0.
    fn random_index(&self, len: usize) -> usize {
        crate::random::Random::new(self.seed, 0).below(len.max(1) as u64) as usize
    }
}

impl Entry {
    fn of(value: impl Type, expires_ms: Option<i64>) -> Self {
        Self {
            object: Arc::new(value.into_object()),
            expires_ms,
        }
    }

    pub(super) fn is_live(&self, now_ms: i64) -> bool {
        self.expires_ms.is_none_or(|at| now_ms < at)
    }
}

/// Returns the error for a Redis command or option that the simulated server lacks.
pub(super) fn unsupported(name: &str) -> String {
    alloc::format!("ERR unknown command '{name}': a simulated server does not have it, or not with these arguments")
}

/// Returns the name in an error from [`unsupported`].
pub(super) fn missing_command(reply: &str) -> Option<&str> {
    let (name, _) = reply
        .strip_prefix("ERR unknown command '")?
        .split_once("': a simulated server does not have it")?;
    Some(name)
}
