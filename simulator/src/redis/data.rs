//! A server's dataset: its keys, and the writes that produced them.

use alloc::collections::BTreeMap;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt::Write as _;

use super::keyspace::{CommandResult, Db, Table};
use super::{Write, write_name, write_named};
use quorate::resp::Bytes;
use quorate::saved;

/// A copy-on-write dataset, which makes snapshots and checkpoints cheap.
pub(crate) type Shared = Arc<Data>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Data {
    pub(crate) keys: BTreeMap<String, String>,
    /// The key of every applied write, including writes that were overwritten since.
    pub(crate) writes: BTreeMap<Write, Arc<str>>,
    /// The keys of guests, by database number.
    pub(super) tables: BTreeMap<u8, Table>,
}

/// The command that replicates a guest's write. Its arguments are the [`Stamp`] and the original command.
pub(super) const GUEST_WRITE: &[u8] = b"GUEST";

/// The inputs of a guest's command other than the keyspace.
#[derive(Clone, Copy, serde::Serialize, serde::Deserialize)]
pub(super) struct Stamp {
    pub(super) write: Write,
    pub(super) database: u8,
    pub(super) now_ms: u64,
}

/// Precedes guest data in a snapshot or dump. This byte never occurs in UTF-8.
const GUEST_MARKER: u8 = 0xff;

impl Data {
    /// Executes a guest's command. Returns the reply and the changed keys.
    pub(super) fn run(
        &mut self,
        stamp: Stamp,
        resp3: bool,
        name: &str,
        args: &[&[u8]],
    ) -> (CommandResult, Vec<Vec<u8>>) {
        let table = self.tables.entry(stamp.database).or_default();
        let (answer, changed) = Db::new(table, stamp.now_ms.cast_signed(), stamp.write, resp3).run(name, args);
        self.tables.retain(|_, table| !table.is_empty());
        self.writes.extend(
            changed
                .first()
                .map(|key| (stamp.write, String::from_utf8_lossy(key).into())),
        );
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

    pub(super) fn len(&self) -> usize {
        self.keys.len() + self.tables.get(&0).map_or(0, Table::len)
    }

    /// Executes `SET` or `APPEND` (key, value, write name), `RESTORE-ASKING` (key, value, the names of all writes to
    /// the key) or `DEL` (keys). Returns whether the number of keys changed.
    pub(crate) fn apply<T: AsRef<[u8]>>(&mut self, args: &[T]) -> bool {
        let word = |index: usize| {
            args.get(index)
                .map_or("".into(), |word| String::from_utf8_lossy(word.as_ref()))
        };
        let before = self.len();
        if word(0).eq_ignore_ascii_case("del") {
            for (index, bytes) in args.iter().enumerate().skip(1) {
                self.tables
                    .entry(0)
                    .and_modify(|table| drop(table.remove(bytes.as_ref())));
                self.tables.retain(|_, table| !table.is_empty());
                let key = word(index);
                self.keys.remove(&*key);
                self.writes.retain(|_, known| **known != *key);
            }
            return self.len() != before;
        }
        let (key, value) = (word(1).into_owned(), word(2).into_owned());
        let name: Arc<str> = key.as_str().into();
        let dumped = args
            .get(2)
            .and_then(|value| value.as_ref().strip_prefix(&[GUEST_MARKER]));
        if let Some(Ok(entry)) = dumped.map(saved::decode) {
            self.tables.entry(0).or_default().insert(args[1].as_ref().into(), entry);
        } else if word(0).eq_ignore_ascii_case("append") {
            self.keys.entry(key).or_default().push_str(&value);
        } else {
            self.keys.insert(key, value);
        }
        let names = word(3);
        let writes = names.split(',').filter_map(write_named);
        self.writes.extend(writes.map(|write| (write, name.clone())));
        self.len() != before
    }

    /// Returns the keys of the simulated clients in order, then those of guests in database 0.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &[u8]> {
        let guest_keys = self.tables.get(&0).into_iter().flat_map(Table::keys);
        self.keys
            .keys()
            .map(String::as_bytes)
            .chain(guest_keys.map(|key| &**key))
    }

    pub(crate) fn has(&self, key: &[u8]) -> bool {
        self.keys.contains_key(&*String::from_utf8_lossy(key))
            || self.tables.get(&0).is_some_and(|table| table.contains_key(key))
    }

    /// Returns the arguments that `RESTORE-ASKING` needs for a key: its value and the names of its writes.
    pub(crate) fn dump(&self, key: &[u8]) -> (Vec<u8>, String) {
        let entry = self.tables.get(&0).and_then(|table| table.get(key));
        let key = &*String::from_utf8_lossy(key);
        let writes = self.writes.iter().filter(|(_, known)| ***known == *key);
        let names: Vec<String> = writes.map(|(write, _)| write_name(*write)).collect();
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
            .last_key_value()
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
        if let Some(Ok((keys, writes, tables))) = bytes.strip_prefix(&[GUEST_MARKER]).map(saved::decode) {
            return Self { keys, writes, tables };
        }
        let mut data = Self::default();
        for line in String::from_utf8_lossy(bytes).lines() {
            if let Some((key, value)) = line.split_once('=') {
                data.keys.insert(key.to_string(), value.to_string());
            } else if let Some((write, key)) = line.split_once(' ') {
                data.writes
                    .extend(write.parse::<Write>().map(|write| (write, key.into())));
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
        assert_eq!((data.get("x"), data.get("y"), data.writes.len()), ("12", "", 3));
        assert_eq!(Data::decode(&data.encode()), data);
        assert_eq!(data.dump(b"x"), ("12".into(), "c1#1,c2#7".into()));
    }
}
