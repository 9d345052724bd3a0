//! Derives a command's keyspace events from its arguments, and from the databases before and after it.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::{Changes, Entry, Stream, Table, Transfer, Type, is};

/// A key and its database.
type Place<'a> = (u8, &'a [u8]);

/// The letter of an event's class in `notify-keyspace-events`, the event's name, and its key.
pub(in crate::redis) type Event<'a> = (char, &'a str, Place<'a>);

/// A command that has run without an error.
pub(in crate::redis) struct Executed<'a> {
    pub(in crate::redis) name: &'a str,
    pub(in crate::redis) args: &'a [&'a [u8]],
    pub(in crate::redis) database: u8,
    pub(in crate::redis) now_ms: i64,
    pub(in crate::redis) before: &'a BTreeMap<u8, Table>,
    pub(in crate::redis) after: &'a BTreeMap<u8, Table>,
    pub(in crate::redis) changed: &'a Changes,
}

impl<'a> Executed<'a> {
    /// Returns the events in the order in which Redis publishes them.
    pub(in crate::redis) fn events(&self) -> Vec<Event<'a>> {
        let mut events = Vec::new();
        let mut seen = BTreeSet::new();
        for event @ (class, _, place) in self.own_events() {
            if seen.insert(place) && class != 'n' && self.entry(self.before, place).is_none() {
                events.push(('n', "new", place));
            }
            events.push(event);
            if "lshz".contains(class) && self.entry(self.after, place).is_none() {
                events.push(('g', "del", place));
            }
        }
        events
    }

    /// Leaves out `new` for a missing key, and `del` for a collection that became empty.
    fn own_events(&self) -> Vec<Event<'a>> {
        let at = |key: &'a [u8]| (self.database, key);
        let mut keys = self.changed.iter().map(|key| at(key));
        match (self.name, self.args) {
            ("ltrim", [key, ..]) if self.entry(self.before, at(key)).is_some() => [('l', "ltrim", at(key))].into(),
            _ if self.changed.is_empty() => Vec::new(),
            ("del" | "unlink" | "getdel", _) => keys.map(|key| ('g', "del", key)).collect(),
            ("mset" | "msetnx", _) => keys.map(|key| ('$', "set", key)).collect(),
            ("set" | "setex" | "psetex" | "setnx" | "getset", [key, _, options @ ..]) => self.of_set(at(key), options),
            ("rename" | "renamenx", [from, to]) => [
                ('n', "new", at(to)),
                ('g', "rename_from", at(from)),
                ('g', "rename_to", at(to)),
            ]
            .into(),
            ("restore" | "restore-asking", [key, ..]) => {
                match [self.before, self.after].map(|it| self.entry(it, at(key))) {
                    [_, Some(_)] => [('n', "new", at(key)), ('g', "restore", at(key))].into(),
                    [replaced, None] => Vec::from_iter(replaced.map(|_| ('g', "del", at(key)))),
                }
            }
            ("copy" | "move", _) => match Transfer::parse(self.name, self.args, self.database) {
                Ok(Some(Transfer::Copy { to, .. })) => [('n', "new", to), ('g', "copy_to", to)].into(),
                Ok(Some(Transfer::Move { from, to })) => {
                    [('n', "new", to), ('g', "move_from", from), ('g', "move_to", to)].into()
                }
                _ => Vec::new(),
            },
            ("rpoplpush" | "brpoplpush", [from, to, ..]) => [('l', "lpush", at(to)), ('l', "rpop", at(from))].into(),
            ("lmove" | "blmove", [from, to, pop, push, ..]) => {
                let pop = if is(pop, "left") { "lpop" } else { "rpop" };
                let push = if is(push, "left") { "lpush" } else { "rpush" };
                [('l', push, at(to)), ('l', pop, at(from))].into()
            }
            ("smove", _) => keys.zip(["srem", "sadd"]).map(|(key, name)| ('s', name, key)).collect(),
            ("xadd", [key, ..]) => {
                let [before, after] = self.measure(at(key), Stream::entry_count);
                let trim = (after <= before).then_some(('t', "xtrim", at(key)));
                [('t', "xadd", at(key))].into_iter().chain(trim).collect()
            }
            ("xreadgroup" | "xclaim" | "xautoclaim", _) => {
                let mut seen = BTreeSet::new();
                let joined = keys.filter(|key| {
                    let [before, after] = self.measure(*key, Stream::consumer_count);
                    seen.insert(*key) && after > before
                });
                joined.map(|key| ('t', "xgroup-createconsumer", key)).collect()
            }
            _ => Vec::from_iter(keys.next_back().and_then(|key| self.single_event(key))),
        }
    }

    fn of_set(&self, key: Place<'a>, options: &[&[u8]]) -> Vec<Event<'a>> {
        let expires = self.name.ends_with("ex")
            || options
                .iter()
                .any(|word| ["ex", "px", "exat", "pxat"].iter().any(|unit| is(word, unit)));
        let mut events = Vec::from([('$', "set", key)]);
        events.extend(expires.then_some(('g', "expire", key)));
        events.extend(self.entry(self.after, key).is_none().then_some(('x', "expired", key)));
        events
    }

    fn single_event(&self, key: Place<'a>) -> Option<Event<'a>> {
        let entry = self.entry(self.after, key);
        let stored = |class, name| if entry.is_some() { (class, name) } else { ('g', "del") };
        let (class, name) = match self.name {
            "persist" | "getex" if entry.is_some_and(|entry| entry.expires_ms.is_none()) => ('g', "persist"),
            "expire" | "pexpire" | "expireat" | "pexpireat" | "getex" => stored('g', "expire"),
            "append" | "setrange" | "incrbyfloat" => ('$', self.name),
            "incr" | "decr" | "incrby" | "decrby" => ('$', "incrby"),
            "setbit" | "bitfield" => ('$', "setbit"),
            "bitop" => stored('$', "set"),
            "pfadd" | "pfmerge" => ('$', "pfadd"),
            "hset" | "hsetnx" | "hmset" => ('h', "hset"),
            "hdel" | "hincrby" | "hincrbyfloat" => ('h', self.name),
            "lpush" | "rpush" | "lpushx" | "rpushx" => ('l', self.name.trim_end_matches('x')),
            "lpop" | "rpop" | "blpop" | "brpop" => ('l', self.name.trim_start_matches('b')),
            "linsert" | "lset" | "lrem" => ('l', self.name),
            "lmpop" | "blmpop" => (
                'l',
                if self.pops_from("left", "right") {
                    "lpop"
                } else {
                    "rpop"
                },
            ),
            "sort" => stored('l', "sortstore"),
            "sadd" | "srem" | "spop" => ('s', self.name),
            "sinterstore" | "sunionstore" | "sdiffstore" => stored('s', self.name),
            "zadd" if self.increments() => ('z', "zincr"),
            "zincrby" => ('z', "zincr"),
            "zadd" | "geoadd" => ('z', "zadd"),
            "zrem" | "zremrangebyscore" | "zremrangebyrank" | "zremrangebylex" => ('z', self.name),
            "zpopmin" | "zpopmax" | "bzpopmin" | "bzpopmax" => ('z', self.name.trim_start_matches('b')),
            "zmpop" | "bzmpop" => (
                'z',
                if self.pops_from("min", "max") {
                    "zpopmin"
                } else {
                    "zpopmax"
                },
            ),
            "zinterstore" | "zunionstore" | "zdiffstore" | "zrangestore" | "geosearchstore" => stored('z', self.name),
            "georadius" | "georadiusbymember" => stored('z', "georadiusstore"),
            "xtrim" | "xdel" | "xsetid" => ('t', self.name),
            "xgroup|create" => ('t', "xgroup-create"),
            "xgroup|setid" => ('t', "xgroup-setid"),
            "xgroup|destroy" => ('t', "xgroup-destroy"),
            "xgroup|createconsumer" => ('t', "xgroup-createconsumer"),
            "xgroup|delconsumer" => ('t', "xgroup-delconsumer"),
            _ => return None,
        };
        Some((class, name, key))
    }

    /// Searches from the end, because a key may have the name of a side.
    fn pops_from(&self, side: &str, other: &str) -> bool {
        let last = self.args.iter().rfind(|word| is(word, side) || is(word, other));
        last.is_some_and(|word| is(word, side))
    }

    /// Returns whether a `ZADD` has the option `INCR`.
    fn increments(&self) -> bool {
        let mut options = self.args.iter().skip(1).take_while(|word| super::float(word).is_err());
        options.any(|word| is(word, "incr"))
    }

    /// Measures a stream before and after the command.
    fn measure(&self, key: Place<'_>, size: fn(&Stream) -> usize) -> [usize; 2] {
        [self.before, self.after].map(|tables| {
            self.entry(tables, key)
                .and_then(|it| Stream::of(&it.object))
                .map_or(0, size)
        })
    }

    fn entry(&self, tables: &'a BTreeMap<u8, Table>, (database, key): Place<'_>) -> Option<&'a Entry> {
        tables
            .get(&database)?
            .get(key)
            .filter(|entry| entry.is_live(self.now_ms))
    }
}
