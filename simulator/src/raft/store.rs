//! The state machine that the group replicates: named registers, and a session for each client (§6.3 of Ongaro's
//! dissertation).

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use crate::base::hash::{Hasher, hash};
use crate::scene::operation::Op;

/// A client's request. As text, and in the log: `c1#2 x=1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) client: u64,
    pub(crate) serial: u64,
    pub(crate) op: Op,
}

impl Request {
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        let (name, op) = core::str::from_utf8(bytes).ok()?.split_once(' ')?;
        let (client, serial) = name.strip_prefix('c')?.split_once('#')?;
        Some(Self {
            client: client.parse().ok()?,
            serial: serial.parse().ok()?,
            op: Op::parse(op)?,
        })
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}#{} {}", self.client, self.serial, self.op)
    }
}

/// The reply to an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The operation was executed and returned this value.
    Done(String),
    /// The operation was refused, possibly with a hint about the leader.
    Refused {
        /// The leader, or 0.
        lead: u64,
    },
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done(value) if value.is_empty() => f.write_str("ok"),
            Self::Done(value) => write!(f, "ok {value}"),
            Self::Refused { lead: 0 } => f.write_str("refused"),
            Self::Refused { lead } => write!(f, "refused: ask {lead}"),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Store {
    values: BTreeMap<String, String>,
    /// The sum of the hashes of all registers and sessions, which a write updates without reading the others.
    sum: u64,
    /// The serial number and the result of each client's last operation.
    sessions: BTreeMap<u64, (u64, String)>,
}

impl Store {
    /// Applies a request and returns its result, or `None` if it is older than its client's last one.
    pub(crate) fn apply(&mut self, request: &Request, sessions: bool) -> Option<String> {
        if sessions {
            match self.sessions.get(&request.client) {
                Some((serial, answer)) if *serial == request.serial => return Some(answer.clone()),
                Some((serial, _)) if *serial > request.serial => return None,
                _ => {}
            }
        }
        let answer = match &request.op {
            Op::Put { key, value } => {
                self.set(key, value.clone());
                String::new()
            }
            Op::Append { key, value } => {
                let appended = self.get(key) + value;
                self.set(key, appended.clone());
                appended
            }
            Op::Get { key } => self.get(key),
        };
        if sessions {
            self.set_session(request.client, request.serial, answer.clone());
        }
        Some(answer)
    }

    fn set(&mut self, key: &str, value: String) {
        let added = pair_hash(key, &value);
        let removed = self
            .values
            .insert(key.into(), value)
            .map_or(0, |old| pair_hash(key, &old));
        self.sum = self.sum.wrapping_add(added).wrapping_sub(removed);
    }

    fn set_session(&mut self, client: u64, serial: u64, answer: String) {
        let session_hash = |(serial, answer): &(u64, String)| pair_hash(&format!("{client} {serial}"), answer);
        let session = (serial, answer);
        let added = session_hash(&session);
        let removed = self
            .sessions
            .insert(client, session)
            .map_or(0, |old| session_hash(&old));
        self.sum = self.sum.wrapping_add(added).wrapping_sub(removed);
    }

    /// Returns a hash of the registers and sessions. That of an empty store is the hash of no bytes.
    pub(crate) fn hash(&self) -> u64 {
        hash(b"").wrapping_add(self.sum)
    }

    pub(crate) fn get(&self, key: &str) -> String {
        self.values.get(key).cloned().unwrap_or_default()
    }

    pub(crate) fn values(&self) -> &BTreeMap<String, String> {
        &self.values
    }

    /// Returns the serial number and the result of the client's last operation.
    pub(crate) fn session(&self, client: u64) -> Option<&(u64, String)> {
        self.sessions.get(&client)
    }

    pub(crate) fn encode(&self) -> String {
        let values = self.values.iter().map(|(key, value)| format!("v {key} {value}\n"));
        let sessions = self.sessions.iter();
        let sessions = sessions.map(|(client, (serial, answer))| format!("s {client} {serial} {answer}\n"));
        values.chain(sessions).collect()
    }

    /// Parses the output of [`encode`](Self::encode). Malformed lines cannot occur there, and are ignored.
    pub(crate) fn decode(bytes: &[u8]) -> Self {
        let mut store = Self::default();
        for line in core::str::from_utf8(bytes).unwrap_or_default().lines() {
            let words: Vec<&str> = line.split(' ').collect();
            match words.as_slice() {
                ["v", key, value] => {
                    store.set(key, (*value).to_string());
                }
                ["s", client, serial, answer] => {
                    if let (Ok(client), Ok(serial)) = (client.parse(), serial.parse()) {
                        store.set_session(client, serial, (*answer).to_string());
                    }
                }
                _ => {}
            }
        }
        store
    }
}

fn pair_hash(name: &str, value: &str) -> u64 {
    let mut hasher = Hasher::new();
    hasher.bytes(name.as_bytes());
    hasher.bytes(value.as_bytes());
    // The last byte barely reaches FNV's high bits, so swapped values would often have the same sum.
    hasher.u64(hasher.finish().rotate_left(32));
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(serial: u64, op: &str) -> Request {
        Request {
            client: 1,
            serial,
            op: Op::parse(op).expect("an operation"),
        }
    }

    #[test]
    fn requests_and_stores_round_trip() {
        let mut store = Store::default();
        for (serial, op) in [(1, "x=1"), (2, "y+=2"), (3, "empty="), (4, "x?")] {
            store.apply(&request(serial, op), true);
            assert_eq!(
                Request::parse(request(serial, op).to_string().as_bytes()),
                Some(request(serial, op))
            );
        }
        assert_eq!(Store::decode(store.encode().as_bytes()), store);
    }

    #[test]
    fn the_hash_depends_on_the_state_but_not_on_its_history() {
        let hash_of = |ops: &[&str]| {
            let mut store = Store::default();
            for op in ops {
                store.apply(&request(1, op), false);
            }
            store.hash()
        };
        assert_eq!(hash_of(&["x=12", "y=3"]), hash_of(&["y=0", "x=1", "x+=2", "y=3"]));
        assert_ne!(hash_of(&["x=1", "y=3"]), hash_of(&["x=3", "y=1"]));
    }

    #[test]
    fn a_session_deduplicates_repeated_requests() {
        for (sessions, twice) in [(true, "1"), (false, "11")] {
            let mut store = Store::default();
            store.apply(&request(1, "x+=1"), sessions);
            assert_eq!(store.apply(&request(1, "x+=1"), sessions).as_deref(), Some(twice));
            assert_eq!(store.get("x"), twice);
        }
    }
}
