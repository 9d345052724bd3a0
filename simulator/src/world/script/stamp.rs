//! The stamp on the last line of a saved run. It records the rules version and the final hash, so that a replay can
//! report that the run has changed.
//!
//! `at 2s;rules=2;hash=531875e8f8e696d2;script=9f3c…` has no space after the time, because tools parse `at TIME WORD`
//! as an action.

use alloc::format;
use alloc::string::String;
use core::fmt;

use crate::base::hash::Hasher;
use crate::base::rules::RULES_VERSION;

/// The rules version and the final state hash of a saved run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp {
    pub(crate) rules: u32,
    state_hash: u64,
    /// Distinguishes an edited script, which may end in any state, from a changed run.
    checksum: u64,
}

impl Stamp {
    /// Returns the stamp for `script`, which is the text up to the stamp.
    pub(crate) fn new(script: &str, rules: u32, state_hash: u64) -> Self {
        let mut checksum = Checksum::default();
        quorate::text::lines(script).for_each(|(_, line)| checksum.add_line(line));
        Self {
            rules,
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
            let (rules, rest) = text.strip_prefix("rules=")?.split_once(";hash=")?;
            let (state_hash, checksum) = rest.split_once(";script=")?;
            Some(Self {
                rules: rules.parse().ok()?,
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

    /// Compares the end of a replay with the end of the saved run. The error is the notice for the report.
    pub(crate) fn check(&self, found: u64, used_rules: u32) -> Result<(), String> {
        let Self { rules, state_hash, .. } = *self;
        if found == state_hash {
            return Ok(());
        }
        Err(format!(
            "this run has changed since it was saved: it ended with the hash {state_hash:016x} under version {rules} of the rules, \
             and ends with {found:016x} under version {used_rules}"
        ))
    }
}

impl fmt::Display for Stamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            ";rules={};hash={:016x};script={:016x}",
            self.rules, self.state_hash, self.checksum
        )
    }
}

/// A checksum of a script's lines, without comments and line endings.
#[derive(Clone, Copy, Debug)]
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

/// Returns the failure message for a `hash` line. Such a line has no rules version, so the message names both possible
/// causes.
pub(crate) fn hash_mismatch(expected: u64, found: u64) -> String {
    format!(
        "expected the hash {expected:016x}, found {found:016x}: this run has changed. Unless the script was edited, a rule was \
         corrected after it was saved; the rules are now at version {RULES_VERSION}"
    )
}
