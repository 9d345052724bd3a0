//! How a kind's diagrams look.

use alloc::string::String;

/// The style of a kind's diagrams.
pub(crate) struct Drawing {
    /// Returns the character for a machine's lane, given its role. The role is `""` right after a start.
    pub(crate) lane: fn(&str) -> char,
    /// Returns the label of an arrow, given the message's kind and text.
    pub(crate) label: fn(&str, &str) -> String,
    /// Returns whether messages of a kind are counted instead of drawn.
    pub(crate) is_counted_only: fn(&str) -> bool,
    /// The caption for the count of such messages.
    pub(crate) counted_caption: &'static str,
    /// Returns whether a machine's reports on a channel are marked in its lane. Those that repeat its replies are not.
    pub(crate) is_marked: fn(&str) -> bool,
}
