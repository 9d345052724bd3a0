//! Marshalling: reads arguments from the inbox, and writes outputs as JSON followed by their binary data.
#![allow(dead_code, reason = "no single WebAssembly module uses all of it")]

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::{error, exchange, json};

/// A reader of arguments, each prefixed with its length as a little-endian `u32`. The wrapper never truncates one.
pub(crate) struct Arguments<'a>(&'a [u8]);

impl<'a> Arguments<'a> {
    /// Calls `read` with the arguments in the inbox.
    pub(crate) fn read<T>(len: usize, read: impl FnOnce(&mut Arguments<'_>) -> T) -> T {
        exchange::read(len, |bytes| read(&mut Arguments(bytes)))
    }

    pub(crate) fn text(&mut self) -> &'a str {
        // The wrapper writes UTF-8.
        std::str::from_utf8(self.next().unwrap_or_default()).unwrap_or_default()
    }

    /// Reads a little-endian `u32`, which has no length prefix.
    pub(crate) fn number(&mut self) -> u32 {
        let Some((number, rest)) = self.0.split_first_chunk() else {
            return 0;
        };
        self.0 = rest;
        u32::from_le_bytes(*number)
    }

    /// Calls `use_command` with the remaining arguments. A short command needs no allocation.
    pub(crate) fn with_command<T>(&mut self, use_command: impl FnOnce(&[&[u8]]) -> T) -> T {
        let (mut first, mut count): ([&[u8]; 8], _) = ([&[]; 8], 0);
        while count < first.len()
            && let Some(argument) = self.next()
        {
            first[count] = argument;
            count += 1;
        }
        let all: Vec<&[u8]>;
        use_command(if self.is_empty() {
            &first[..count]
        } else {
            all = first.into_iter().chain(self).collect();
            &all
        })
    }

    /// Reads the remaining input as commands, each prefixed with its argument count.
    pub(crate) fn commands(&mut self) -> Vec<Vec<&'a [u8]>> {
        let mut commands = Vec::new();
        while !self.is_empty() {
            let count = self.number() as usize;
            // The wrapper wrote that many arguments.
            let mut command = Vec::with_capacity(count);
            command.extend(self.by_ref().take(count));
            commands.push(command);
        }
        commands
    }

    /// Returns the remaining input, which has no length prefix.
    pub(crate) fn rest(&self) -> &'a [u8] {
        self.0
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl<'a> Iterator for Arguments<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        let (len, rest) = self.0.split_first_chunk()?;
        let len = u32::from_le_bytes(*len) as usize;
        let (bytes, rest) = rest.split_at(len.min(rest.len()));
        self.0 = rest;
        Some(bytes)
    }
}

/// Returns `settings` with the fields in `overrides` replaced.
pub(crate) fn settings<C: Serialize + DeserializeOwned>(
    settings: &C,
    overrides: Value,
) -> Result<C, serde_json::Error> {
    // Converts through text: converting to and from `Value` directly would make the module 50% larger.
    let mut merged = serde_json::from_slice(&serde_json::to_vec(settings)?)?;
    overlay(&mut merged, overrides);
    serde_json::from_slice(&serde_json::to_vec(&merged)?)
}

/// Returns the value parsed from the wrapper's JSON, or reports `invalid_config`.
pub(crate) fn json_or_report<T>(result: Result<T, serde_json::Error>) -> Option<T> {
    let report = |error: serde_json::Error| error::report_plain("invalid_config", &error);
    result.map_err(report).ok()
}

/// Parses the inbox as JSON, or reports `invalid_config`.
pub(crate) fn read_json<T: DeserializeOwned>(len: usize) -> Option<T> {
    json_or_report(exchange::read(len, |text| serde_json::from_slice(text)))
}

fn overlay(settings: &mut Value, overrides: Value) {
    match (settings, overrides) {
        (Value::Object(settings), Value::Object(overrides)) => {
            for (name, value) in overrides {
                overlay(settings.entry(name).or_insert(Value::Null), value);
            }
        }
        (setting, overrides) => *setting = overrides,
    }
}

/// A writer for a list of outputs.
#[derive(Default)]
pub(crate) struct Outputs {
    text: String,
    bytes: Vec<u8>,
    count: usize,
}

impl Outputs {
    /// Begins an output.
    pub(crate) fn begin(&mut self, kind: &str) -> Fields<'_> {
        self.text.push_str(if self.count == 0 { "[" } else { "," });
        self.text.push_str("{\"kind\":\"");
        self.text.push_str(kind);
        self.text.push('"');
        self.count += 1;
        Fields(self)
    }

    /// Writes the length of the JSON, the JSON and the binary data to the outbox. Returns the number of outputs.
    pub(crate) fn finish(mut self) -> usize {
        if self.count > 0 {
            self.text.push(']');
            let length = self.text.len() as u32;
            exchange::set_outbox([&length.to_le_bytes(), self.text.as_bytes(), &self.bytes].concat());
        }
        self.count
    }

    /// Appends bytes to the binary data, and their `[offset, length]` there to the JSON.
    fn push_bytes(&mut self, bytes: &[u8]) {
        self.text.push_str(&format!("[{},{}]", self.bytes.len(), bytes.len()));
        self.bytes.extend_from_slice(bytes);
    }

    fn push_word(&mut self, word: &[u8]) {
        match std::str::from_utf8(word) {
            Ok(text) => self.text.push_str(&json::text(&text, "")),
            Err(_) => self.push_bytes(word),
        }
    }
}

/// The fields of one output.
pub(crate) struct Fields<'a>(&'a mut Outputs);

impl Fields<'_> {
    fn name(&mut self, name: &str) {
        self.0.text.push_str(",\"");
        self.0.text.push_str(name);
        self.0.text.push_str("\":");
    }

    pub(crate) fn put(self, name: &str, value: &impl Serialize) -> Self {
        self.tagged(name, value, "kind")
    }

    /// Adds a field. If the value is a variant with fields, its name is written to the field `tag`.
    pub(crate) fn tagged(mut self, name: &str, value: &impl Serialize, tag: &'static str) -> Self {
        self.name(name);
        self.0.text.push_str(&json::text(value, tag));
        self
    }

    /// Adds a field whose value is already JSON text.
    pub(crate) fn json(mut self, name: &str, text: &str) -> Self {
        self.name(name);
        self.0.text.push_str(text);
        self
    }

    pub(crate) fn bytes(mut self, name: &str, bytes: &[u8]) -> Self {
        self.name(name);
        self.0.push_bytes(bytes);
        self
    }

    /// Adds a field as text if it is valid UTF-8, and otherwise as bytes.
    pub(crate) fn word(mut self, name: &str, word: &[u8]) -> Self {
        self.name(name);
        self.0.push_word(word);
        self
    }

    /// Adds a command's arguments, each as text if it is valid UTF-8, and otherwise as bytes.
    pub(crate) fn words(mut self, name: &str, words: &[impl AsRef<[u8]>]) -> Self {
        self.name(name);
        for (at, word) in words.iter().enumerate() {
            self.0.text.push(if at == 0 { '[' } else { ',' });
            self.0.push_word(word.as_ref());
        }
        self.0.text.push_str(if words.is_empty() { "[]" } else { "]" });
        self
    }

    pub(crate) fn end(self) {
        self.0.text.push('}');
    }
}
