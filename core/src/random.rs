//! Seeded randomness: SplitMix64 (Steele, Lea and Flood, 2014), the same on every platform.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

/// A generator. Its saved form is its state, as one number.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(from = "u64", into = "u64")
)]
pub(crate) struct Random(SplitMix64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(SplitMix64::seed_from_u64(seed))
    }

    /// Returns the seed from which [`new`](Self::new) recreates this generator.
    pub(crate) fn state(&self) -> u64 {
        u64::from_le_bytes(self.0.state())
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a number below `bound`, which must not be 0. The bias is below 2^-40 for the bounds in use here.
    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        ((u128::from(self.next()) * u128::from(bound)) >> 64) as u64
    }

    /// Returns a backoff of at least 1: `first` doubled for each failure, at most `max`, with 50% jitter.
    #[cfg(any(feature = "resp", feature = "revision"))]
    pub(crate) fn backoff(&mut self, first: u64, max: u64, failures: u32) -> u64 {
        let wait = first.saturating_mul(1 << failures.min(32)).clamp(1, max.max(1));
        wait - wait / 2 + self.below(wait / 2 + 1)
    }
}

impl Default for Random {
    fn default() -> Self {
        Self::new(0)
    }
}

impl From<u64> for Random {
    fn from(state: u64) -> Self {
        Self::new(state)
    }
}

impl From<Random> for u64 {
    fn from(random: Random) -> Self {
        random.state()
    }
}
