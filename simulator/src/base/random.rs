//! Seeded randomness: SplitMix64 (Steele, Lea and Flood, 2014), the same on every platform.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Random(SplitMix64);

impl Random {
    /// Creates a generator. Each `(seed, stream)` pair gives its own sequence.
    pub(crate) fn new(seed: u64, stream: u64) -> Self {
        let mut random = Self(SplitMix64::seed_from_u64(
            seed ^ stream.wrapping_mul(0xd6e8_feb8_6659_fd93),
        ));
        random.next();
        random
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a number below `bound`, or 0 if `bound` is 0. Always consumes one draw.
    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        ((u128::from(self.next()) * u128::from(bound)) >> 64) as u64
    }

    /// Returns true with the given probability. Always consumes one draw.
    pub(crate) fn chance(&mut self, parts_per_million: u64) -> bool {
        self.below(1_000_000) < parts_per_million
    }
}
