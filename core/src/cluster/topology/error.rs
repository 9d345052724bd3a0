//! Errors from parsing a topology reply.

use alloc::string::String;
use alloc::vec::Vec;

/// An error from parsing the reply to `CLUSTER SLOTS`, `SHARDS` or `NODES`. No part of the reply is used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TopologyError {
    /// The server replied with this error, for example because cluster mode is disabled.
    #[error("server error: {0}")]
    Refused(String),
    /// A part of the reply has an unexpected type or value.
    #[error("{place}: expected {expected}, found {found}")]
    Unexpected {
        /// The location in the reply, such as `reply[2][0]` or `line 3`.
        place: String,
        /// A description of the expected value.
        expected: &'static str,
        /// The actual value, cut to 80 characters.
        found: String,
    },
    /// Two shards claim the same slot.
    #[error("{place}: slot {slot} already belongs to another shard")]
    SlotTwice {
        /// The location of the second claim in the reply.
        place: String,
        /// The hash slot, from 0 to 16383.
        slot: u16,
    },
    /// The reply lists too many nodes: node indices end at 65,534.
    #[error("too many nodes for a slot map: the limit is 65,535")]
    TooManyNodes,
}

impl TopologyError {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Refused(_) => "refused",
            Self::Unexpected { .. } => "unexpected_answer",
            Self::SlotTwice { .. } => "slot_claimed_twice",
            Self::TooManyNodes => "too_many_nodes",
        }
    }
}

/// A location in a reply. It is only formatted when there is an error.
#[derive(Clone, Copy)]
pub(super) enum Location<'a> {
    Reply,
    Item(&'a Location<'a>, usize),
    Field(&'a Location<'a>, &'a [u8]),
    Line(usize),
}

impl Location<'_> {
    pub(super) fn text(&self) -> String {
        let mut steps = Vec::new();
        let mut location = self;
        let start = loop {
            let (before, step) = match location {
                Self::Reply => break String::from("reply"),
                Self::Line(number) => break alloc::format!("line {number}"),
                Self::Item(before, index) => (*before, alloc::format!("[{index}]")),
                Self::Field(before, name) => (*before, alloc::format!(".{}", String::from_utf8_lossy(name))),
            };
            steps.push(step);
            location = before;
        };
        steps.into_iter().rev().fold(start, |text, step| text + &step)
    }

    pub(super) fn expected(&self, expected: &'static str, found: impl Into<String>) -> TopologyError {
        // The value may be of any length, and its beginning is enough to identify it.
        let found: String = found.into();
        TopologyError::Unexpected {
            place: self.text(),
            expected,
            found: found.chars().take(80).collect(),
        }
    }
}
