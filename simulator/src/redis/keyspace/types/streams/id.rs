//! The IDs of stream entries.

use alloc::format;

use quorate::resp::Value;
use serde::{Deserialize, Serialize};

use crate::redis::keyspace::convert::bulk;

const INVALID: &str = "ERR Invalid stream ID specified as stream command argument";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Id {
    pub(super) ms: u64,
    pub(super) sequence: u64,
}

impl Id {
    pub(super) const MIN: Self = Self::new(0, 0);
    pub(super) const MAX: Self = Self::new(u64::MAX, u64::MAX);

    pub(super) const fn new(ms: u64, sequence: u64) -> Self {
        Self { ms, sequence }
    }

    /// Parses `ms-sequence`, or `ms` with the sequence number 0.
    pub(super) fn parse(word: &[u8]) -> Result<Self, &'static str> {
        Self::parse_or(word, 0)
    }

    /// Parses an ID, `-` or `+`.
    pub(super) fn parse_bound(word: &[u8], default_sequence: u64) -> Result<Self, &'static str> {
        match word {
            b"-" => Ok(Self::MIN),
            b"+" => Ok(Self::MAX),
            _ => Self::parse_or(word, default_sequence),
        }
    }

    /// Returns the first ID of a range. A leading `(` excludes the given one.
    pub(super) fn parse_start(word: &[u8]) -> Result<Self, &'static str> {
        match word.strip_prefix(b"(") {
            Some(id) => Self::parse(id)?.next().ok_or("ERR invalid start ID for the interval"),
            None => Self::parse_bound(word, 0),
        }
    }

    /// Returns the last ID of a range. A leading `(` excludes the given one.
    pub(super) fn parse_end(word: &[u8]) -> Result<Self, &'static str> {
        match word.strip_prefix(b"(") {
            Some(id) => Self::parse_or(id, u64::MAX)?
                .previous()
                .ok_or("ERR invalid end ID for the interval"),
            None => Self::parse_bound(word, u64::MAX),
        }
    }

    pub(super) fn next(self) -> Option<Self> {
        self.number().checked_add(1).map(Self::of_number)
    }

    pub(super) fn reply(self) -> Value {
        bulk(format!("{}-{}", self.ms, self.sequence))
    }

    fn previous(self) -> Option<Self> {
        self.number().checked_sub(1).map(Self::of_number)
    }

    fn parse_or(word: &[u8], default_sequence: u64) -> Result<Self, &'static str> {
        let text = core::str::from_utf8(word).or(Err(INVALID))?;
        let number = |text: &str| text.parse().or(Err(INVALID));
        match text.split_once('-') {
            Some((ms, sequence)) => Ok(Self::new(number(ms)?, number(sequence)?)),
            None => Ok(Self::new(number(text)?, default_sequence)),
        }
    }

    fn of_number(number: u128) -> Self {
        Self::new((number >> 64) as u64, number as u64)
    }

    fn number(self) -> u128 {
        u128::from(self.ms) << 64 | u128::from(self.sequence)
    }
}
