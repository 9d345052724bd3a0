//! What a peer may make a decoder hold.

/// Bounds on one reply. `None` switches a bound off, as far as the machine goes: an address space of 32 bits holds no string or
/// reply above 1 GiB.
///
/// The defaults let through every reply that a real server sends, and bound what a hostile one can cost: nothing is ever
/// reserved by an announced number, so memory follows the bytes that really came, up to [`max_reply`](Self::max_reply).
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
    /// The most aggregates (attributes included) that may be open at once. Default 1,024, as hiredis has it.
    pub max_depth: Option<u32>,
    /// The longest bulk string, bulk error, verbatim string or streamed string, in bytes. Default 512 MiB, the server's own
    /// `proto-max-bulk-len`.
    pub max_bulk: Option<u64>,
    /// The longest line, in bytes between the type byte and the CR LF: headers, numbers, simple strings, simple errors.
    /// Default [`DEFAULT_LINE`](Self::DEFAULT_LINE). Any other value bounds every line.
    pub max_line: Option<u64>,
    /// The most values in one reply at all depths, counted as they are announced (a map of `n` pairs counts `2n`, an attribute
    /// likewise, or 1 if it is empty) or, in
    /// streams, as they come. Those of pushes that came inside the reply count too. Default 2^27. Without it 2^30 is still the most, for the tape's indices are 32 bits wide.
    pub max_elements: Option<u64>,
    /// The most bytes in one reply, its attributes included. Default 1 GiB.
    pub max_reply: Option<u64>,
}

/// The default bound on headers and numbers, which is the server's own.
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
    /// Headers and numbers may then have 64 KiB. Simple strings and errors may be as long as [`max_bulk`](Self::max_bulk), because servers
    /// write whole values in them (`MONITOR`, the status reply of a script).
    pub const DEFAULT_LINE: u64 = u64::MAX - 1;

    /// Every bound off, for input that is trusted or already bounded elsewhere.
    pub fn off() -> Self {
        Self {
            max_depth: None,
            max_bulk: None,
            max_line: None,
            max_elements: None,
            max_reply: None,
        }
    }

    /// Returns the longest header or number.
    pub(super) fn max_header(&self) -> Option<u64> {
        match self.max_line {
            Some(Self::DEFAULT_LINE) => Some(MAX_LINE),
            line => line,
        }
    }

    /// Returns the longest simple string or error.
    pub(super) fn max_text(&self) -> Option<u64> {
        match self.max_line {
            Some(Self::DEFAULT_LINE) => self.max_bulk.map(|bulk| bulk.max(MAX_LINE)),
            line => line,
        }
    }
}

/// Limits inside a stored decoder state. That format writes the default `max_line` as 65536, so a given 65536 is written as the marker.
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
