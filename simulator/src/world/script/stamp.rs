//! The stamp on the last line of a saved run. It records the final hash, so that a replay can report that the run has
//! changed.
//!
//! `at 2s;rules=5;hash=531875e8f8e696d2;script=9f3c…` has no space after the time, because tools parse `at TIME WORD`
//! as an action.

use alloc::format;
use alloc::string::String;
use core::fmt;

use crate::base::hash::Hasher;
use crate::kinds::Kind;
use crate::world::World;

/// The version of the stamp, which follows `rules=`. It changes only if hashes are computed differently: before 5, the
/// hash of an etcd world covered its clients' locks, sessions and watches in another form.
const VERSION: u32 = 5;

pub(crate) const EARLIER_RELEASE: &str =
    "this script was saved by an earlier release, and the simulator's rules have changed since";
pub(crate) const UNKNOWN_END: &str = "this script was saved by an earlier release, which hashed etcd's clients \
    differently, so it is unknown whether the run ends as it did then";
pub(crate) const UNSTAMPED: &str = "this script has no final hash, so if an earlier release saved it, it is unknown \
    whether the run ends as it did then";

/// How the end of a replay compares with the end of the saved run.
pub(crate) enum End {
    Same,
    /// Holds the message of the failure.
    Changed(String),
    Unknown,
}

/// The final state hash of a saved run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp {
    version: u32,
    state_hash: u64,
    /// Distinguishes an edited script, which may end in any state, from a changed run.
    checksum: u64,
}

impl Stamp {
    /// Returns the stamp for `script`, which is the text up to the stamp.
    pub(crate) fn new(script: &str, state_hash: u64) -> Self {
        let mut checksum = Checksum::default();
        quorate::text::lines(script).for_each(|(_, line)| checksum.add_line(line));
        Self {
            version: VERSION,
            state_hash,
            checksum: checksum.0.finish(),
        }
    }

    /// Parses the text after the first `;`.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        // A checksum that was cut short must not pass for an edited script.
        let hex = |digits: &str| match digits.len() {
            16 => u64::from_str_radix(digits, 16).ok(),
            _ => None,
        };
        let parse = || {
            let (version, rest) = text.strip_prefix("rules=")?.split_once(";hash=")?;
            let (state_hash, checksum) = rest.split_once(";script=")?;
            Some(Self {
                version: version.parse().ok()?,
                state_hash: hex(state_hash)?,
                checksum: hex(checksum)?,
            })
        };
        parse().ok_or_else(|| format!("expected a stamp as rules=N;hash=HEX;script=HEX, found {text:?}"))
    }

    /// Returns whether the stamp was made for the lines that gave `checksum`.
    pub(crate) fn covers(&self, checksum: Checksum) -> bool {
        self.checksum == checksum.0.finish()
    }

    pub(crate) fn is_from_earlier_release(&self) -> bool {
        self.version < VERSION
    }

    /// Compares the end of a replay with the end of the saved run.
    pub(crate) fn compare(&self, world: &World) -> End {
        let (saved, found) = (self.state_hash, world.state_hash());
        if found == saved {
            End::Same
        } else if self.is_from_earlier_release() && world.kind() == Kind::Revision {
            End::Unknown
        } else {
            End::Changed(format!(
                "this run has changed since it was saved: it ended with the hash {saved:016x}, and ends with {found:016x}"
            ))
        }
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            ";rules={};hash={:016x};script={:016x}",
            self.version, self.state_hash, self.checksum
        )
    }
}

/// A checksum of a script's lines, without comments and line endings.
#[derive(Clone, Debug)]
pub(crate) struct Checksum(Hasher);

impl Checksum {
    pub(crate) fn add_line(&mut self, line: &str) {
        self.0.bytes(line.as_bytes());
    }
}

impl Default for Checksum {
    fn default() -> Self {
        Self(Hasher::new())
    }
}

/// Returns the failure message for a `hash` line. Such a line has no checksum, so the message names both possible
/// causes.
pub(crate) fn hash_mismatch(expected: u64, found: u64) -> String {
    format!(
        "expected the hash {expected:016x}, found {found:016x}: this run has changed. Unless the script was edited, a rule was \
         corrected after it was saved"
    )
}
