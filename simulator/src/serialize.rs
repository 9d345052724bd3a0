//! Serialization for the values that are easier to read as text.

use alloc::string::{String, ToString};

use serde::ser::{Serialize, SerializeStruct, Serializer};

use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, Rule};
use crate::scene::invariant::Invariant;
use crate::scene::operation::{Fate, Op, Operation};
use crate::storm::Outcome as StormOutcome;
use crate::world::script::Report;

macro_rules! as_text {
    ($($type:ty),+) => {
        $(impl Serialize for $type {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        })+
    };
}

// Addresses are written as in scripts: `3` and `c1`.
as_text!(Address, MessageKind, Op);

impl Serialize for Invariant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

/// Written as in scripts: `drop`, `hold`, `delay 50ms`.
impl Serialize for Rule {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// Writes the reply as a separate field, and leaves out the linearizability checker's stamps.
impl Serialize for Operation {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("Operation", 7)?;
        fields.serialize_field("client", &self.client)?;
        fields.serialize_field("serial", &self.serial)?;
        fields.serialize_field("op", &self.op)?;
        fields.serialize_field("asked", &self.asked)?;
        fields.serialize_field("ended", &self.ended)?;
        fields.serialize_field("fate", &self.fate.to_string())?;
        let answer = match &self.fate {
            Fate::Done(answer) => Some(answer.as_str()),
            _ => None,
        };
        fields.serialize_field("answer", &answer)?;
        fields.end()
    }
}

impl Serialize for StormOutcome {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("StormOutcome", 7)?;
        fields.serialize_field("ok", &self.is_ok())?;
        fields.serialize_field("violations", &self.violations)?;
        fields.serialize_field("recovered", &self.recovered)?;
        fields.serialize_field("events", &self.events)?;
        fields.serialize_field("answered", &self.answered)?;
        fields.serialize_field("script", &self.script)?;
        fields.serialize_field("hash", &digits(self.hash))?;
        fields.end()
    }
}

/// Formats a hash as 16 hexadecimal digits, as in scripts.
fn digits(hash: u64) -> String {
    alloc::format!("{hash:016x}")
}

#[derive(serde::Serialize)]
struct Hash {
    line: usize,
    hash: String,
}

impl Serialize for Report {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let hashes = self.hashes.iter().map(|(line, hash)| Hash {
            line: *line,
            hash: digits(*hash),
        });
        let mut fields = serializer.serialize_struct("Report", 8)?;
        fields.serialize_field("ok", &self.is_ok())?;
        fields.serialize_field("failures", &self.failures)?;
        fields.serialize_field("expectations", &self.expectations)?;
        fields.serialize_field("hashes", &hashes.collect::<alloc::vec::Vec<_>>())?;
        fields.serialize_field("hash", &digits(self.hash))?;
        fields.serialize_field("at", &self.at)?;
        fields.serialize_field("events", &self.events)?;
        match &self.notice {
            Some(notice) => fields.serialize_field("notice", notice)?,
            None => fields.skip_field("notice")?,
        }
        fields.end()
    }
}
