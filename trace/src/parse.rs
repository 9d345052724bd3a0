//! Turns the JSON objects of a trace into records.

use std::collections::HashMap;

use quorate_text::text::{Encoding, decode_marked};
use serde_json::{Map, Value};

use crate::event::{Change, Message, Record, Role, Symbol, shorten};
use crate::lines::{self, Fault, Object, Scanner};
use crate::{Error, MAX_BYTES, MAX_EVENTS, MAX_NODES};

/// The largest term or index. JavaScript represents every integer up to it exactly.
const MAX_NUMBER: f64 = ((1_u64 << 53) - 1) as f64;

/// Checks the total size of a trace's files, so that a caller need not read or copy files that would be refused.
///
/// # Errors
/// Fails if `bytes` exceeds [`MAX_BYTES`].
pub fn check_size(bytes: usize) -> Result<(), Error> {
    limit(bytes, MAX_BYTES, "bytes")
}

/// The records of all files, one file after the other.
#[derive(Default)]
pub(crate) struct Parsed {
    pub(crate) records: Vec<Record>,
    pub(crate) nodes: Vec<Symbol>,
    pub(crate) streams: HashMap<(usize, Symbol), usize>,
    pub(crate) skipped_lines: usize,
    symbols: HashMap<String, Symbol>,
}

impl Parsed {
    pub(crate) fn of(files: &[(&str, &[u8])]) -> Result<Self, Error> {
        let size = files
            .iter()
            .map(|(_, bytes)| bytes.len())
            .fold(0, usize::saturating_add);
        check_size(size)?;
        let texts = Vec::from_iter(
            files
                .iter()
                .map(|(_, bytes)| decode_marked(bytes, Encoding::default()).into_bytes()),
        );
        let scanner = Scanner::new();
        let markers = texts.iter().flat_map(|text| scanner.markers(text));
        limit(markers.take(MAX_EVENTS + 1).count(), MAX_EVENTS, "events")?;

        let mut parsed = Self::default();
        for (file, (text, (name, _))) in texts.iter().zip(files).enumerate() {
            for (text, line) in lines::split(text).zip(1..) {
                let invalid = |reason| Error::InvalidLine {
                    file: (*name).to_owned(),
                    line,
                    reason,
                };
                let objects = scanner.objects(text, line).map_err(|fault| match fault {
                    Fault::NotText => Error::NotText {
                        file: (*name).to_owned(),
                        line,
                    },
                    Fault::Invalid(reason) => invalid(reason),
                })?;
                parsed.skipped_lines += usize::from(objects.is_empty() && !text.trim_ascii().is_empty());
                for object in objects {
                    parsed.push(object, file, line).map_err(invalid)?;
                    limit(parsed.nodes.len(), MAX_NODES, "nodes")?;
                }
            }
        }
        if parsed.records.is_empty() {
            Err(Error::Empty)
        } else {
            Ok(parsed)
        }
    }

    /// Removes the interned strings, and returns them in the order of their symbols.
    pub(crate) fn take_strings(&mut self) -> Vec<String> {
        let mut strings = vec![String::new(); self.symbols.len()];
        for (string, symbol) in self.symbols.drain() {
            strings[symbol] = string;
        }
        strings
    }

    fn push(&mut self, (object, text): Object<'_>, file: usize, line: usize) -> Result<(), String> {
        let mut fields = Fields(object);
        let node = self.intern(fields.name("node")?);
        // Logging libraries add a date under this key, which is ignored.
        let time = fields.0.remove("time").and_then(|time| time.as_f64());
        let change = self.change(fields, node)?;
        let next = self.streams.len();
        let stream = *self.streams.entry((file, node)).or_insert(next);
        if stream == next && !self.nodes.contains(&node) {
            self.nodes.push(node);
        }
        let text = shorten(&String::from_utf8_lossy(text), 500).into();
        self.records.push(Record {
            file,
            line,
            node,
            stream,
            next: None,
            time,
            change,
            text,
        });
        Ok(())
    }

    fn change(&mut self, mut fields: Fields, node: Symbol) -> Result<Change, String> {
        let kind = fields.0.remove("raft").unwrap_or_default();
        Ok(match kind.as_str().unwrap_or_default() {
            "state" => {
                let shows_vote = fields.0.contains_key("votedFor");
                let vote = fields.optional("votedFor", Fields::name)?;
                let vote = vote.filter(|name| !["", "-1"].contains(&name.as_str()));
                Change::State {
                    term: fields.number("term")?,
                    role: fields.take(
                        "role",
                        "\"follower\", \"pre-candidate\", \"candidate\" or \"leader\"",
                        role,
                    )?,
                    voted_for: vote.map(|name| self.intern(name)),
                    shows_vote,
                }
            }
            "append" => Change::Append {
                index: fields.number("index")?,
                term: fields.number("term")?,
                command: self.command(fields),
            },
            "truncate" => Change::Truncate {
                index: fields.number("index")?,
            },
            "commit" => Change::Commit {
                index: fields.number("index")?,
            },
            "apply" => Change::Apply {
                index: fields.number("index")?,
                command: self.command(fields),
            },
            "snapshot" => Change::Snapshot {
                index: fields.number("index")?,
                term: fields.number("term")?,
                is_loaded: fields.optional("loaded", Fields::boolean)? == Some(true),
            },
            "crash" => Change::Crash,
            "restart" => Change::Restart {
                last_index: fields.optional("lastIndex", Fields::number)?,
                last_term: fields.optional("lastTerm", Fields::number)?,
            },
            "send" => {
                let to = self.intern(fields.name("to")?);
                Change::Send(self.message(fields, node, to)?)
            }
            "receive" => {
                let from = self.intern(fields.name("from")?);
                Change::Receive(self.message(fields, from, node)?)
            }
            _ => {
                let kinds = "state, append, truncate, commit, apply, snapshot, crash, restart, send or receive";
                return Err(mismatch("raft", kinds, Some(&kind)));
            }
        })
    }

    fn command(&mut self, mut fields: Fields) -> Option<Symbol> {
        let command = fields.0.remove("command")?;
        Some(self.intern_json(whole_number(&command).map_or(command, Value::from)))
    }

    fn message(&mut self, mut fields: Fields, from: Symbol, to: Symbol) -> Result<Message, String> {
        let name = self.intern(fields.name("type")?);
        // A program may print the whole message, with both addresses, at both ends.
        fields.0.remove("from");
        fields.0.remove("to");
        let fields = self.intern_json(Value::Object(fields.0));
        Ok(Message { from, to, name, fields })
    }

    fn intern_json(&mut self, mut value: Value) -> Symbol {
        // Keys are sorted even if another crate enables serde_json's `preserve_order`.
        value.sort_all_objects();
        self.intern(serde_json::to_string(&value).unwrap_or_default())
    }

    fn intern(&mut self, string: String) -> Symbol {
        let next = self.symbols.len();
        *self.symbols.entry(string).or_insert(next)
    }
}

/// The fields of an event that have not been read yet.
struct Fields(Map<String, Value>);

impl Fields {
    fn take<T>(&mut self, key: &str, expected: &str, convert: fn(&Value) -> Option<T>) -> Result<T, String> {
        let value = self.0.remove(key);
        value
            .as_ref()
            .and_then(convert)
            .ok_or_else(|| mismatch(key, expected, value.as_ref()))
    }

    fn optional<T>(&mut self, key: &str, read: fn(&mut Self, &str) -> Result<T, String>) -> Result<Option<T>, String> {
        let is_present = self.0.get(key).is_some_and(|value| !value.is_null());
        is_present.then(|| read(self, key)).transpose()
    }

    fn number(&mut self, key: &str) -> Result<i64, String> {
        self.take(key, "a whole number from -1 to 2^53 - 1", whole_number)
    }

    fn boolean(&mut self, key: &str) -> Result<bool, String> {
        self.take(key, "true or false", Value::as_bool)
    }

    fn name(&mut self, key: &str) -> Result<String, String> {
        self.take(key, "a string or a whole number", |value| match value {
            Value::String(name) => Some(name.clone()),
            Value::Number(number) if !number.is_f64() => Some(number.to_string()),
            _ => whole_number(value).map(|number| number.to_string()),
        })
    }
}

/// Also accepts `3.0`, which languages without an integer type print.
fn whole_number(value: &Value) -> Option<i64> {
    let is_valid = |number: &f64| (-1.0..=MAX_NUMBER).contains(number) && number.fract() == 0.0;
    value.as_f64().filter(is_valid).map(|number| number as i64)
}

fn role(value: &Value) -> Option<Role> {
    match value.as_str()?.to_ascii_lowercase().as_str() {
        "follower" => Some(Role::Follower),
        "pre-candidate" | "pre_candidate" | "precandidate" => Some(Role::PreCandidate),
        "candidate" => Some(Role::Candidate),
        "leader" => Some(Role::Leader),
        _ => None,
    }
}

fn mismatch(key: &str, expected: &str, found: Option<&Value>) -> String {
    let found = found.map_or("nothing".to_owned(), |value| shorten(&value.to_string(), 60));
    format!("\"{key}\" must be {expected}, found {found}")
}

fn limit(count: usize, limit: usize, unit: &'static str) -> Result<(), Error> {
    if count > limit {
        Err(Error::TooLarge { limit, unit })
    } else {
        Ok(())
    }
}
