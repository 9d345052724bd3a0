//! The keyspace of guests and its commands. `tests/live/python/test_guest_*.py` compare the replies with those of
//! `redis-server`.
//!
//! A command depends only on the keys, a time and a seed, so a replica that receives the time and seed gets the same
//! result as its master.

mod collections;
mod convert;
mod doubles;
mod events;
mod keys;
mod objects;
mod random;
mod scan;
mod sort;
mod table;
mod transfer;
mod types;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Deref;

use quorate::resp::Value;
use serde::{Deserialize, Serialize};

use collections::{BTreeMap, Sequence};
pub(super) use convert::{array, count, float, int, is, timeout, timeout_ms, wrong_arity};
pub(crate) use doubles::encode_reply;
pub(super) use events::{Event, Executed};
pub(super) use keys::check_flush_mode;
pub(super) use sort::sort_lookup_option;
pub(super) use table::Table;
pub(super) use transfer::Transfer;
use types::sorted_sets::BTreeSet;
use types::streams::Stream;
pub(super) use types::streams::{StreamRead, StreamWait};
use types::{bitmaps, geo, hashes, hyperloglogs, lists, sets, sorted_sets, streams, strings};

pub(super) const DATABASES: u8 = 16;

/// A reply, or the text of an error.
pub(super) type CommandResult = Result<Value, String>;

type Text = Vec<u8>;
/// A key or an element. Copying a node of a collection does not copy its bytes.
type Item = Arc<[u8]>;
type Hash = BTreeMap<Item, Item>;
type List = Sequence<Item>;
type Set = BTreeMap<Item>;

/// The effect of a command. It dereferences to the changed keys.
#[derive(Debug, Default)]
pub(crate) struct Changes {
    keys: Vec<Text>,
    pub(super) impact: Impact,
}

/// How much a change matters. Each level includes the one before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    #[default]
    None,
    /// Replicas must follow, but no client would miss the change: a consumer was seen.
    Replicated,
    /// It is a write that can be lost or repeated, such as a change to a consumer group.
    Write,
    /// It also aborts the transactions that watch the keys.
    Watched,
}

impl Deref for Changes {
    type Target = [Text];

    fn deref(&self) -> &[Text] {
        &self.keys
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Entry {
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

// State hashes cover the position of each type, so add new ones at the end.
types!(
    Text = "string",
    Hash = "hash",
    List = "list",
    Set = "set",
    BTreeSet = "zset",
    Stream = "stream"
);

impl Object {
    /// Returns whether this is an empty collection, whose key is deleted.
    fn is_spent(&self) -> bool {
        match self {
            Self::Text(_) | Self::Stream(_) => false,
            Self::Hash(hash) => hash.is_empty(),
            Self::List(list) => list.is_empty(),
            Self::Set(set) => set.is_empty(),
            Self::BTreeSet(set) => set.len() == 0,
        }
    }
}

const WRONG_TYPE: &str = "WRONGTYPE Operation against a key holding the wrong kind of value";

/// A database, borrowed for one command.
pub(super) struct Db<'a> {
    table: &'a mut Table,
    now_ms: i64,
    seed: u64,
    resp3: bool,
    /// The keys that were opened for writing.
    opened: Vec<Text>,
    impact: Impact,
}

impl<'a> Db<'a> {
    pub(super) fn new(table: &'a mut Table, now_ms: i64, seed: u64, resp3: bool) -> Self {
        Self {
            table,
            now_ms,
            seed,
            resp3,
            opened: Vec::new(),
            impact: Impact::None,
        }
    }

    /// Executes a command; `name` is in lower case. Returns the reply and the changed keys.
    pub(super) fn run(mut self, name: &str, args: &[&[u8]]) -> (CommandResult, Changes) {
        let families = [
            strings::run,
            keys::run,
            hashes::run,
            lists::run,
            sets::run,
            sorted_sets::run,
            streams::run,
            scan::run,
            bitmaps::run,
            hyperloglogs::run,
            geo::run,
            objects::run,
        ];
        let answer = families.iter().find_map(|run| run(&mut self, name, args).transpose());
        for key in &self.opened {
            if self.entry(key).is_some_and(|entry| entry.object.is_spent()) {
                self.table.remove(key);
            }
        }
        self.opened.retain(|_| self.impact > Impact::None);
        let changes = Changes {
            keys: self.opened,
            impact: self.impact,
        };
        (answer.unwrap_or_else(|| Err(unsupported(name))), changes)
    }

    fn entry(&self, key: &[u8]) -> Option<&Entry> {
        self.table.get(key).filter(|entry| entry.is_live(self.now_ms))
    }

    /// Returns the keys that have not expired, in order.
    fn keys(&self) -> Vec<&[u8]> {
        let mut keys = Vec::from_iter(self.table.live_keys(self.now_ms, 0));
        keys.sort();
        keys
    }

    fn get<T: Type>(&self, key: &[u8]) -> Result<Option<&T>, &'static str> {
        self.entry(key)
            .map(|entry| T::of(&entry.object).ok_or(WRONG_TYPE))
            .transpose()
    }

    /// Opens a value for writing, and creates it if it is missing. The caller must record any change.
    fn open<T: Type>(&mut self, key: &[u8]) -> Result<&mut T, &'static str> {
        if self.get::<T>(key)?.is_none() {
            self.table.insert(key.into(), Entry::of(T::default(), None));
        }
        self.opened.push(key.into());
        self.table.object_mut(key).and_then(T::of_mut).ok_or(WRONG_TYPE)
    }

    /// Opens a value for writing and marks the database as changed.
    fn change<T: Type>(&mut self, key: &[u8]) -> Result<&mut T, &'static str> {
        self.get::<T>(key)?;
        self.record(Impact::Watched);
        self.open(key)
    }

    fn record(&mut self, impact: Impact) {
        self.impact = self.impact.max(impact);
    }

    /// Records that `amount` items changed, and returns that number as the reply.
    fn changes(&mut self, amount: usize) -> Value {
        if amount > 0 {
            self.record(Impact::Watched);
        }
        count(amount)
    }

    fn put(&mut self, key: &[u8], entry: Entry) {
        self.table.insert(key.into(), entry);
        self.opened.push(key.into());
        self.record(Impact::Watched);
    }

    /// Replaces a key with a command's result of `len` items, or deletes it if there are none. Returns `len`.
    fn store(&mut self, key: &[u8], len: usize, value: impl Type) -> Value {
        self.remove(key);
        if len > 0 {
            self.put(key, Entry::of(value, None));
        }
        count(len)
    }

    fn remove(&mut self, key: &[u8]) -> Option<Entry> {
        let entry = self.entry(key)?.clone();
        self.opened.push(key.into());
        self.record(Impact::Watched);
        self.table.remove(key);
        Some(entry)
    }

    fn set_expiry(&mut self, key: &[u8], expires_ms: Option<i64>) {
        if let Some(entry) = self.remove(key) {
            self.put(key, Entry { expires_ms, ..entry });
        }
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

    pub(super) fn type_name(&self) -> &'static str {
        self.object.type_name()
    }

    fn deadline(&self) -> i64 {
        self.expires_ms.unwrap_or(i64::MAX)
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
