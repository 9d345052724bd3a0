//! Limits on the memory that a peer can make a decoder use.

/// The limits on one RESP reply. Each can be disabled, but on a 32-bit platform no string or reply may exceed 1 GiB.
///
/// `None` disables a limit. The defaults accept every reply that a real server sends, and bound the cost of a hostile
/// one. No memory is allocated for a declared length, so memory use follows the bytes actually received, up to
/// [`max_reply`](Self::max_reply).
///
/// ```
/// use quorate::resp::Limits;
///
/// let limits = Limits { max_bulk: Some(1 << 20), ..Limits::default() };
/// assert_eq!(limits.max_depth, Some(1024));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Limits {
    /// The maximum nesting depth of aggregates, including attributes. Default 1,024, as in hiredis.
    pub max_depth: Option<u32>,
    /// The maximum length of a bulk string, bulk error, verbatim string or streamed string, in bytes. Default 512 MiB,
    /// like the server's `proto-max-bulk-len`.
    pub max_bulk: Option<u64>,
    /// The maximum length of a line, in bytes between the type byte and the CR LF: headers, numbers, simple strings and
    /// simple errors. The default, [`DEFAULT_LINE`](Self::DEFAULT_LINE), allows 64 KiB for headers and numbers, and
    /// `max_bulk` for simple strings and errors. Any other value applies to every line.
    pub max_line: Option<u64>,
    /// The maximum number of values in one reply, at all depths. Default 2^27. Even when disabled the limit is 2^30,
    /// because token indexes have 32 bits.
    ///
    /// Values count when their aggregate declares them or, in streamed aggregates, as they arrive. A map or attribute
    /// of `n` pairs counts `2n`, and an empty attribute counts 1. The values of pushes inside the reply count too.
    pub max_elements: Option<u64>,
    /// The maximum size of one reply in bytes, including its attributes. Default 1 GiB.
    pub max_reply: Option<u64>,
}

/// The default length limit for headers and numbers, the same as the server's.
const MAX_LINE: u64 = 64 << 10;

impl Default for Limits {
    fn default() -> Self {
        Self {
            max_depth: Some(1024),
            max_bulk: Some(512 << 20),
            max_line: Some(Self::DEFAULT_LINE),
            max_elements: Some(1 << 27),
            max_reply: Some(1 << 30),
        }
    }
}

impl Limits {
    /// The value of [`max_line`](Self::max_line) that means "not set". It is a marker, not a length.
    ///
    /// Headers and numbers are then limited to 64 KiB. Simple strings and errors may be as long as
    /// [`max_bulk`](Self::max_bulk), because servers write whole values in them (`MONITOR`, the status reply of a
    /// script).
    pub const DEFAULT_LINE: u64 = u64::MAX - 1;

    /// Returns limits that are all disabled, for input that is trusted or already bounded elsewhere.
    pub fn off() -> Self {
        Self {
            max_depth: None,
            max_bulk: None,
            max_line: None,
            max_elements: None,
            max_reply: None,
        }
    }

    /// Returns the maximum length of a header or number.
    pub(super) fn max_header(&self) -> Option<u64> {
        match self.max_line {
            Some(Self::DEFAULT_LINE) => Some(MAX_LINE),
            line => line,
        }
    }

    /// Returns the maximum length of a simple string or error.
    pub(super) fn max_text(&self) -> Option<u64> {
        match self.max_line {
            Some(Self::DEFAULT_LINE) => self.max_bulk.map(|bulk| bulk.max(MAX_LINE)),
            line => line,
        }
    }
}

/// Serde for the limits in a saved decoder state. That format writes the default `max_line` as 65536, so an explicit
/// 65536 is written as the marker.
#[cfg(feature = "serde")]
pub(super) mod stored {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    use super::{Limits, MAX_LINE};

    pub(in crate::resp) fn serialize<S: Serializer>(limits: &Limits, serializer: S) -> Result<S::Ok, S::Error> {
        swap_default_line(limits.clone()).serialize(serializer)
    }

    pub(in crate::resp) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Limits, D::Error> {
        Limits::deserialize(deserializer).map(swap_default_line)
    }

    fn swap_default_line(limits: Limits) -> Limits {
        let max_line = match limits.max_line {
            Some(Limits::DEFAULT_LINE) => Some(MAX_LINE),
            Some(MAX_LINE) => Some(Limits::DEFAULT_LINE),
            other => other,
        };
        Limits { max_line, ..limits }
    }
}
