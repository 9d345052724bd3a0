//! Replication IDs, each of which identifies one history of writes.

use alloc::string::String;
use core::fmt;
use core::str::FromStr;

use crate::random::Random;

/// The number of hexadecimal digits in an ID.
const DIGITS: usize = 40;

/// A replication ID, which identifies one history of writes. Two servers with the same ID and offset hold the same
/// data.
///
/// It is written as 40 hexadecimal digits, in lower case.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ReplicationId([u8; DIGITS / 2]);

impl ReplicationId {
    /// Parses 40 hexadecimal digits, or returns `None`. Case is ignored, as when the server compares IDs
    /// (`strcasecmp`).
    pub fn parse(digits: &[u8]) -> Option<Self> {
        if digits.len() != DIGITS {
            return None;
        }
        let mut bytes = [0; DIGITS / 2];
        for (byte, &[high, low]) in bytes.iter_mut().zip(digits.as_chunks().0) {
            *byte = (digit(high)? << 4) | digit(low)?;
        }
        Some(Self(bytes))
    }
}

fn digit(byte: u8) -> Option<u8> {
    char::from(byte).to_digit(16).and_then(|value| u8::try_from(value).ok())
}

impl fmt::Display for ReplicationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for ReplicationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for ReplicationId {
    type Err = InvalidId;

    fn from_str(text: &str) -> Result<Self, InvalidId> {
        Self::parse(text.as_bytes()).ok_or_else(|| InvalidId(text.into()))
    }
}

/// The error for a string that is not a valid replication ID.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected 40 hexadecimal digits, found {0:?}")]
pub struct InvalidId(String);

impl InvalidId {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_replication_id"
    }
}

#[cfg(feature = "serde")]
impl serde::Serialize for ReplicationId {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(feature = "serde")]
impl<'de> serde::Deserialize<'de> for ReplicationId {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        text.parse().map_err(serde::de::Error::custom)
    }
}

/// Generates a random ID.
pub(super) fn generate(random: &mut Random) -> ReplicationId {
    let mut bytes = [0; DIGITS / 2];
    for chunk in bytes.chunks_mut(8) {
        let word = random.next().to_le_bytes();
        chunk.copy_from_slice(&word[..chunk.len()]);
    }
    ReplicationId(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    #[test]
    fn an_id_is_read_in_either_case_and_written_in_lower_case() {
        let lower = "5819f5f3aa0123456789abcdef0123456789abcd";
        let id: ReplicationId = lower.to_uppercase().parse().unwrap();
        assert_eq!(id.to_string(), lower);
    }

    #[test]
    fn parse_rejects_anything_but_40_hex_digits() {
        for text in ["", "?", "5819f5f3", &"g".repeat(40), &"a".repeat(41)] {
            assert_eq!(ReplicationId::parse(text.as_bytes()), None, "{text}");
        }
    }

    #[test]
    fn generated_ids_are_deterministic_and_distinct() {
        let (mut one, mut other) = (Random::new(7), Random::new(7));
        let generated: alloc::vec::Vec<_> = (0..50).map(|_| generate(&mut one)).collect();
        assert!(generated.iter().all(|id| *id == generate(&mut other)));
        let distinct: alloc::collections::BTreeSet<_> = generated.iter().collect();
        assert_eq!(distinct.len(), generated.len());
    }
}
