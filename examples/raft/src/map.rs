//! The state machine: a map of strings, and the commands that change it.
//!
//! A log entry holds the command line that the client sent. The same commands in the same order must produce the same
//! map, so this code must be deterministic: no clock, no randomness, no hash table order.

use std::collections::BTreeMap;
use std::fmt::Write;

/// Represents a missing key in `CAS` and its reply.
const MISSING: &str = "-";

/// The replicated state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Map(BTreeMap<String, String>);

impl Map {
    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Applies a committed command, and returns the reply for its client. Other data changes nothing, such as the empty
    /// entry that a leader appends at the start of its term.
    pub(crate) fn apply(&mut self, command: &[u8]) -> String {
        match std::str::from_utf8(command).ok().and_then(Command::parse) {
            Some(Command::Put { key, value }) => {
                self.0.insert(key.to_owned(), value.to_owned());
                "OK".to_owned()
            }
            Some(Command::Cas { key, expected, value }) => {
                let found = self.get(key).unwrap_or(MISSING);
                if found != expected {
                    return format!("NO {found}");
                }
                self.0.insert(key.to_owned(), value.to_owned());
                "OK".to_owned()
            }
            None => "ERR no command".to_owned(),
        }
    }

    /// Serializes the map for a snapshot, as `key value` lines in key order.
    pub(crate) fn to_text(&self) -> String {
        self.0.iter().fold(String::new(), |mut text, (key, value)| {
            let _ = writeln!(text, "{key} {value}");
            text
        })
    }

    /// Parses the output of [`to_text`](Self::to_text).
    pub(crate) fn from_text(text: &[u8]) -> Option<Self> {
        let lines = std::str::from_utf8(text).ok()?.lines();
        let pairs = lines.map(|line| {
            let (key, value) = line.split_once(' ')?;
            Some((key.to_owned(), value.to_owned()))
        });
        pairs.collect::<Option<_>>().map(Self)
    }
}

/// A write command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Command<'a> {
    /// `PUT key value`.
    Put { key: &'a str, value: &'a str },
    /// `CAS key expected value`: a PUT if the key has the expected value, or is missing for `-`. Unlike PUT, it is
    /// harmless if a client retries after a timeout and the first request arrives late.
    Cas {
        key: &'a str,
        expected: &'a str,
        value: &'a str,
    },
}

impl<'a> Command<'a> {
    pub(crate) fn parse(line: &'a str) -> Option<Self> {
        let words: Vec<&str> = line.split_ascii_whitespace().collect();
        let command = match words[..] {
            ["PUT", key, value] => Self::Put { key, value },
            ["CAS", key, expected, value] => Self::Cas { key, expected, value },
            _ => return None,
        };
        let (Self::Put { value, .. } | Self::Cas { value, .. }) = command;
        (value != MISSING).then_some(command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_change_the_map_and_return_replies() {
        let mut map = Map::default();
        let answers = [
            ("PUT a 1", "OK"),
            ("CAS a 1 2", "OK"),
            ("CAS a 1 3", "NO 2"),
            ("CAS b 1 2", "NO -"),
            ("CAS b - 1", "OK"),
            ("", "ERR no command"),
            ("PUT a -", "ERR no command"),
            ("PUT a", "ERR no command"),
        ];
        for (command, answer) in answers {
            assert_eq!(map.apply(command.as_bytes()), answer, "{command}");
        }
        assert_eq!(map.to_text(), "a 2\nb 1\n");
        assert_eq!(map.get("a"), Some("2"));
        assert_eq!(map.get("c"), None);
    }

    #[test]
    fn a_snapshot_holds_the_whole_map() {
        let mut map = Map::default();
        for n in 0..100 {
            map.apply(format!("PUT key{n} {}", n * n).as_bytes());
        }
        assert_eq!(Map::from_text(map.to_text().as_bytes()), Some(map));
        assert_eq!(Map::from_text(b""), Some(Map::default()));
        assert_eq!(Map::from_text(b"no-pair\n"), None);
    }
}
