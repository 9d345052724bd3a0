//! Seeded randomness: SplitMix64 (Steele, Lea and Flood, 2014), the same on every platform.

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Random(u64);

impl Random {
    pub(crate) fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// Returns the seed from which [`new`](Self::new) recreates this generator.
    pub(crate) fn state(&self) -> u64 {
        self.0
    }

    pub(crate) fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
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
