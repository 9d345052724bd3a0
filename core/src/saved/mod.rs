//! Saves machines as bytes. A state saved in one language can be restored in the other three, and in later releases.
//!
//! ```
//! use quorate::saved::Saved;
//! use quorate::sentinel::discovery::{Config, Discovery};
//!
//! let mut config = Config::default();
//! config.name = "mymaster".into();
//! config.sentinels = vec![quorate::sentinel::Address::new("10.0.0.9", 26379)];
//! let discovery = Discovery::new(config)?;
//!
//! let bytes = discovery.state();
//! assert!(bytes.starts_with(b"quorate-state 3 discovery "));
//! assert_eq!(Discovery::from_state(&bytes)?.state_hash(), discovery.state_hash());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Format
//! A state is the line `quorate-state 3 KIND sum=CHECKSUM HASH`, followed by the machine's fields as [`encode`] writes
//! them. The checksum is the 64-bit FNV-1a of the kind, the hash and the fields' bytes. The hash is that of the fields
//! alone, and a reader does not compute it. The version is above 3 only if the machine uses a field that the version
//! before lacks.
//!
//! The oldest states have no `sum=`. They open if they parse to their end, and a store's snapshot in them has a checksum of its own. Version 1
//! begins with `quorate 0.1.0`.

mod compact;
mod envelope;
mod machines;

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use compact::{Reader, Writer};
pub(crate) use envelope::hash;

/// A machine that can be saved as bytes and restored, in any language.
///
/// Raft's nodes have inherent methods of the same names.
pub trait Saved: Sized {
    /// Returns the machine as bytes, including outputs that have not been polled.
    fn state(&self) -> Vec<u8>;

    /// Restores a machine that this release or an earlier one saved.
    ///
    /// # Errors
    /// [`InvalidState`] if the bytes are damaged, hold another kind of machine, or have a later format version.
    fn from_state(bytes: &[u8]) -> Result<Self, InvalidState>;
}

/// The bytes are not a valid state of the requested machine.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected}")]
pub struct InvalidState {
    /// A description of the expected input.
    pub expected: String,
}

impl InvalidState {
    /// Returns the stable error code, which is the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_state"
    }

    fn new(expected: impl Into<String>) -> Self {
        Self {
            expected: expected.into(),
        }
    }
}

/// Encodes a value without a version or checksum, for a reader of the same release.
///
/// Fields are written in declaration order, without names. Integers are LEB128, and signed ones are zigzag-encoded
/// first. An option starts with 0 or 1; strings, bytes and lists with their length; an enum with its variant's index.
pub fn encode(data: &impl Serialize) -> Vec<u8> {
    let mut bytes = Vec::new();
    // Derived serializers of plain data cannot fail.
    let _ = data.serialize(&mut Writer::new(&mut bytes));
    bytes
}

/// Decodes a value that [`encode`] wrote.
///
/// # Errors
/// [`InvalidState`] if the input is malformed, truncated, or has trailing bytes.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, InvalidState> {
    let mut reader = Reader::new(bytes);
    let data = read(&mut reader)?;
    expect_end(&reader)?;
    Ok(data)
}

fn read<T: DeserializeOwned>(reader: &mut Reader<'_>) -> Result<T, InvalidState> {
    T::deserialize(reader).map_err(|_| InvalidState::new("a complete, well-formed state"))
}

fn expect_end(reader: &Reader<'_>) -> Result<(), InvalidState> {
    match reader.is_empty() {
        true => Ok(()),
        false => Err(InvalidState::new("a complete, well-formed state")),
    }
}
