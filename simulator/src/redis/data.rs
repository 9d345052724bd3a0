//! A server's dataset: its keys, and the writes that produced them.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

use super::keyspace::{Changes, CommandResult, Db, Impact, Table, Transfer};
use super::{Write, write_name, write_named};
use quorate::cluster::key_slot;
use quorate::resp::Bytes;
use quorate::saved;
use rpds::{RedBlackTreeMapSync as Map, RedBlackTreeSetSync as Set};

/// A copy-on-write dataset. Its maps are persistent, so a copy shares all entries that have not changed since.
pub(crate) type Shared = Arc<Data>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Data {
    pub(crate) keys: Map<Arc<str>, String>,
    /// The key of every applied write, including writes that were overwritten since.
    writes: Map<Write, Arc<str>>,
    /// The same pairs, ordered by key.
    writes_by_key: Set<(Arc<str>, Write)>,
    /// The keys of guests, by database number.
    pub(super) tables: BTreeMap<u8, Table>,
}

/// A key that a write added or removed, given by its slot.
#[derive(Clone, Copy, Debug)]
pub(crate) enum KeyChange {
    Added(u16),
    Removed(u16),
}

/// The command that replicates a guest's write. Its arguments are the [`Stamp`] and the original command.
pub(super) const GUEST_WRITE: &[u8] = b"GUEST";

/// The inputs of a guest's command other than the keyspace.
#[derive(Clone, Copy, serde::Serialize, serde::Deserialize)]
pub(crate) struct Stamp {
    pub(super) write: Write,
    pub(super) database: u8,
    pub(super) now_ms: u64,
}

/// Precedes guest data in a snapshot or dump. This byte never occurs in UTF-8.
const GUEST_MARKER: u8 = 0xff;

impl Data {
    /// Executes a guest's command. Returns the reply and the changed keys.
    pub(super) fn run(&mut self, stamp: Stamp, resp3: bool, name: &str, args: &[&[u8]]) -> (CommandResult, Changes) {
        let now_ms = stamp.now_ms.cast_signed();
        let (answer, changed) = match Transfer::parse(name, args, stamp.database) {
            Ok(Some(transfer)) => transfer.run(&mut self.tables, now_ms),
            Ok(None) => Db::new(
                self.tables.entry(stamp.database).or_default(),
                now_ms,
                stamp.write,
                resp3,
            )
            .run(name, args),
            Err(error) => (Err(error.into()), Changes::default()),
        };
        self.tables.retain(|_, table| !table.is_empty());
        if changed.impact >= Impact::Write
            && let Some(key) = changed.first()
        {
            self.add_write(stamp.write, String::from_utf8_lossy(key).into());
        }
        (answer, changed)
    }

    /// Executes a guest's command on a replica. `words` are the arguments of [`GUEST_WRITE`].
    pub(super) fn replay<T: AsRef<[u8]>>(&mut self, words: &[T]) {
        if let [stamp, name, args @ ..] = &Vec::from_iter(words.iter().map(AsRef::as_ref))[..]
            && let Ok(stamp) = saved::decode(stamp)
        {
            drop(self.run(stamp, false, &String::from_utf8_lossy(name), args));
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.keys.size() + self.tables.get(&0).map_or(0, |table| table.size())
    }

    /// Executes `SET` or `APPEND` (key, value, write name), `RESTORE-ASKING` (key, value, the names of all writes to
    /// the key) or `DEL` (keys). Returns the keys that it added or removed.
    pub(crate) fn apply<T: AsRef<[u8]>>(&mut self, args: &[T]) -> Vec<KeyChange> {
        let bytes = |index: usize| args.get(index).map_or(&[][..], AsRef::as_ref);
        let word = |index: usize| String::from_utf8_lossy(bytes(index));
        if word(0).eq_ignore_ascii_case("del") {
            return args[1..].iter().flat_map(|key| self.delete(key.as_ref())).collect();
        }
        let before = self.len();
        let key: Arc<str> = word(1).into();
        let dumped = bytes(2).strip_prefix(&[GUEST_MARKER]);
        if let Some(Ok(entry)) = dumped.map(saved::decode) {
            self.tables.entry(0).or_default().insert(bytes(1).into(), entry);
        } else if word(0).eq_ignore_ascii_case("append")
            && let Some(value) = self.keys.get_mut(&key)
        {
            value.push_str(&word(2));
        } else {
            self.keys.insert_mut(key.clone(), word(2).into_owned());
        }
        for write in word(3).split(',').filter_map(write_named) {
            self.add_write(write, key.clone());
        }
        Vec::from_iter((self.len() > before).then(|| KeyChange::Added(key_slot(bytes(1)))))
    }

    /// Deletes a key and its writes.
    fn delete(&mut self, key: &[u8]) -> impl Iterator<Item = KeyChange> + use<> {
        let count = self.count(key);
        if let Some(table) = self.tables.get_mut(&0) {
            table.remove(key);
        }
        self.tables.retain(|_, table| !table.is_empty());
        let name: Arc<str> = String::from_utf8_lossy(key).into();
        self.keys.remove_mut(&name);
        for write in self.writes_to(key) {
            self.writes.remove_mut(&write);
            self.writes_by_key.remove_mut(&(name.clone(), write));
        }
        core::iter::repeat_n(KeyChange::Removed(key_slot(key)), count)
    }

    pub(super) fn add_write(&mut self, write: Write, key: Arc<str>) {
        // The commands of a guest's transaction are one write, which keeps the last key.
        if let Some(earlier) = self.writes.get(&write) {
            self.writes_by_key.remove_mut(&(earlier.clone(), write));
        }
        self.writes.insert_mut(write, key.clone());
        self.writes_by_key.insert_mut((key, write));
    }

    /// Drops the records of the other writes.
    pub(super) fn retain_writes(&mut self, is_kept: &dyn Fn(Write) -> bool) {
        self.writes_by_key = Set::default();
        for (write, key) in core::mem::take(&mut self.writes)
            .iter()
            .filter(|(write, _)| is_kept(**write))
        {
            self.add_write(*write, key.clone());
        }
    }

    /// Returns the key of a guest's write, unless it was deleted. A key that is not UTF-8 cannot be looked up, and
    /// counts as existing.
    pub(crate) fn existing_key_of(&self, write: Write) -> Option<&str> {
        let key = self.writes.get(&write)?;
        let exists = self.tables.values().any(|table| table.contains_key(key.as_bytes()));
        (exists || key.contains(char::REPLACEMENT_CHARACTER)).then_some(key)
    }

    /// Returns the key of every applied write.
    pub(crate) fn writes(&self) -> &Map<Write, Arc<str>> {
        &self.writes
    }

    pub(crate) fn writes_to(&self, key: &[u8]) -> Vec<Write> {
        let key: Arc<str> = String::from_utf8_lossy(key).into();
        let pairs = self.writes_by_key.range((key.clone(), Write::MIN)..=(key, Write::MAX));
        pairs.map(|(_, write)| *write).collect()
    }

    /// Returns the keys of the simulated clients in order, then those of guests in database 0.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &[u8]> {
        let guest_keys = self.tables.get(&0).into_iter().flat_map(|table| table.keys());
        self.keys
            .keys()
            .map(|key| key.as_bytes())
            .chain(guest_keys.map(|key| &**key))
    }

    pub(crate) fn has(&self, key: &[u8]) -> bool {
        self.count(key) > 0
    }

    /// Returns the number of keys with this name: a guest and a simulated client may each have one.
    pub(super) fn count(&self, key: &[u8]) -> usize {
        usize::from(self.keys.contains_key(&*String::from_utf8_lossy(key)))
            + usize::from(self.tables.get(&0).is_some_and(|table| table.contains_key(key)))
    }

    /// Returns the arguments that `RESTORE-ASKING` needs for a key: its value and the names of its writes.
    pub(crate) fn dump(&self, key: &[u8]) -> (Vec<u8>, String) {
        let entry = self.tables.get(&0).and_then(|table| table.get(key));
        let names: Vec<String> = self.writes_to(key).into_iter().map(write_name).collect();
        let key = &*String::from_utf8_lossy(key);
        let value = entry.map_or_else(
            || self.get(key).into(),
            |entry| [&[GUEST_MARKER][..], &saved::encode(entry)].concat(),
        );
        (value, names.join(","))
    }

    pub(crate) fn get(&self, key: &str) -> &str {
        self.keys.get(key).map_or("", String::as_str)
    }

    /// Serializes the dataset as a snapshot.
    pub(crate) fn encode(&self) -> Vec<u8> {
        if self
            .writes
            .last()
            .is_some_and(|(write, _)| *write >= super::guest_write(0, 0))
            || !self.tables.is_empty()
        {
            return [
                &[GUEST_MARKER][..],
                &saved::encode(&(&self.keys, &self.writes, &self.tables)),
            ]
            .concat();
        }
        let mut text = String::new();
        for (key, value) in &self.keys {
            let _ = writeln!(text, "{key}={value}");
        }
        for (write, key) in &self.writes {
            let _ = writeln!(text, "{write} {key}");
        }
        text.into()
    }

    pub(crate) fn decode(bytes: &[u8]) -> Self {
        let mut data = Self::default();
        let with_guests = bytes.strip_prefix(&[GUEST_MARKER]);
        if let Some(Ok((keys, writes, tables))) = with_guests.map(saved::decode::<(_, Vec<(Write, Arc<str>)>, _)>) {
            data.keys = keys;
            data.tables = tables;
            writes.into_iter().for_each(|(write, key)| data.add_write(write, key));
            return data;
        }
        for line in String::from_utf8_lossy(bytes).lines() {
            if let Some((key, value)) = line.split_once('=') {
                data.keys.insert_mut(key.into(), value.to_string());
            } else if let Some((write, key)) = line.split_once(' ')
                && let Ok(write) = write.parse()
            {
                data.add_write(write, key.into());
            }
        }
        data
    }
}

const WRITES: [&[u8]; 4] = [b"SET", b"APPEND", b"DEL", b"RESTORE-ASKING"];

/// Returns whether a command of a simulated client changes data.
pub(crate) fn is_write(argv: &[Bytes]) -> bool {
    argv.first()
        .is_some_and(|name| WRITES.iter().any(|write| name.eq_ignore_ascii_case(write)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_holds_all_data() {
        let mut data = Data::default();
        for command in [
            "SET x 1 c1#1",
            "APPEND x 2 c2#7",
            "SET z 1 c1#3",
            "SET y  c1#2",
            "DEL z",
        ] {
            let words: alloc::vec::Vec<_> = command.split(' ').map(str::as_bytes).collect();
            data.apply(&words);
        }
        assert_eq!((data.get("x"), data.get("y"), data.writes.size()), ("12", "", 3));
        assert_eq!(Data::decode(&data.encode()), data);
        assert_eq!(data.dump(b"x"), ("12".into(), "c1#1,c2#7".into()));
    }
}
