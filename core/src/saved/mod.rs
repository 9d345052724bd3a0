//! Machines as bytes: what one language wrote, any other takes up.
//!
//! ```
//! use quorate::saved;
//! use quorate::sentinel::discovery::{Config, Discovery};
//!
//! let mut config = Config::default();
//! config.name = "mymaster".into();
//! config.sentinels = vec![quorate::sentinel::Address::new("10.0.0.9", 26379)];
//! let discovery = Discovery::new(config)?;
//!
//! let bytes = saved::to_bytes("discovery", discovery.state_hash(), &discovery);
//! assert!(bytes.starts_with(b"quorate-state 3 discovery "));
//! let again: Discovery = saved::from_bytes("discovery", &bytes, Discovery::state_hash)?;
//! assert_eq!(again.state_hash(), discovery.state_hash());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The format has a version of its own. States of all earlier ones are read; they began with `quorate 0.1.0` in the first.

mod compact;

use alloc::string::String;
use alloc::vec::Vec;

use serde::Serialize;
use serde::de::DeserializeOwned;

use compact::{Reader, Writer};

/// Bytes are not the state of such a machine.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected}")]
pub struct InvalidState {
    /// What they should be.
    pub expected: String,
}

impl InvalidState {
    /// A stable name, the same in every binding.
    pub fn code(&self) -> &'static str {
        "invalid_state"
    }
}

/// A machine as bytes: a line that says of which version it is, what `kind` of machine, and what it hashes to; then its fields.
pub fn to_bytes<M: Serialize>(kind: &str, hash: u64, machine: &M) -> Vec<u8> {
    let mut bytes = header(kind, hash).into_bytes();
    write(machine, &mut bytes);
    bytes
}

fn write(data: &impl Serialize, bytes: &mut Vec<u8>) {
    // What serde derives for plain data does not fail.
    let _ = data.serialize(&mut Writer(bytes));
}

/// The machine that [`to_bytes`] wrote, in this release or an earlier one. What does not hash to what it says is refused: places in it might
/// lead nowhere.
///
/// # Errors
/// [`InvalidState`], also for the state of a later version.
pub fn from_bytes<M: DeserializeOwned>(
    kind: &str,
    bytes: &[u8],
    hash: impl FnOnce(&M) -> u64,
) -> Result<M, InvalidState> {
    let refuse = |expected: String| Err(InvalidState { expected });
    let end = bytes.iter().position(|&byte| byte == b'\n').map_or(0, |end| end + 1);
    let (head, body) = bytes.split_at(end);
    let written = |version: &str| head.starts_with(alloc::format!("{version} {kind} ").as_bytes());
    let Some(place) = VERSIONS.into_iter().position(written) else {
        return refuse(alloc::format!(
            "the state of a {kind}, of this release or an earlier one"
        ));
    };
    let machine = whole(Reader::of_version(place + 1, body))?;
    match head.ends_with(alloc::format!(" {:016x}\n", hash(&machine)).as_bytes()) {
        true => Ok(machine),
        false => refuse("a state that hashes to what it says".into()),
    }
}

/// Plain data alone, for two sides of one version: fields in their order, without names. Numbers are LEB128, signed ones in zigzag; what may be
/// absent, text, bytes and lists come after one number; of enums the number of the variant is written.
pub fn encode(data: &impl Serialize) -> Vec<u8> {
    let mut bytes = Vec::new();
    write(data, &mut bytes);
    bytes
}

/// What [`encode`] wrote, and nothing behind it.
///
/// # Errors
/// [`InvalidState`].
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, InvalidState> {
    whole(Reader::new(bytes))
}

fn whole<T: DeserializeOwned>(mut reader: Reader<'_>) -> Result<T, InvalidState> {
    let data = T::deserialize(&mut reader).ok().filter(|_| reader.is_empty());
    data.ok_or_else(|| InvalidState {
        expected: "a whole state".into(),
    })
}

/// What a state begins with.
const VERSION: &str = "quorate-state 3";
/// What those of each version begin with. They differ in the fields that were [`Added`](crate::added::Added).
const VERSIONS: [&str; 3] = ["quorate 0.1.0", "quorate-state 2", VERSION];

fn header(kind: &str, hash: u64) -> String {
    alloc::format!("{VERSION} {kind} {hash:016x}\n")
}
