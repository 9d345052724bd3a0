//! Chooses random elements. The choice depends only on the command's seed.

use alloc::vec::{IntoIter, Vec};

use super::Db;
use super::collections::Sequence;
use super::convert::*;
use crate::base::random::Random;
use crate::redis::limits::limit_error;

/// The most elements that a negative count may ask for.
const MAX_DRAWS: u64 = 1_000_000;

/// Parses the count of `HRANDFIELD` or `ZRANDMEMBER`. Also returns whether `option` follows it.
pub(super) fn parse_count(count: &[u8], options: &[&[u8]], option: &str) -> Result<(i64, bool), &'static str> {
    match (symmetric_int(count)?, options) {
        (count, []) => Ok((count, false)),
        (count, [word]) if is(word, option) && count.abs() > i64::MAX / 2 => Err("ERR value is out of range"),
        (count, [word]) if is(word, option) => Ok((count, true)),
        _ => Err(SYNTAX),
    }
}

impl Db<'_> {
    /// Returns a pseudo-random index below `len`, or 0 if `len` is 0.
    pub(super) fn random_index(&self, len: usize) -> usize {
        Random::new(self.seed, 0).below(len.max(1) as u64) as usize
    }

    /// Returns up to `limit` distinct items, which are consecutive from a random index.
    pub(super) fn sample<'a, T>(
        &self,
        items: &'a Sequence<T>,
        limit: usize,
    ) -> impl Iterator<Item = &'a T> + use<'a, T> {
        let start = self.random_index(items.len());
        items.range(start..items.len()).chain(items.range(0..start)).take(limit)
    }

    /// Returns up to `count` distinct items, or `-count` independent ones. `size` gives an item's bytes.
    pub(super) fn draw<'a, T>(
        &self,
        items: &'a Sequence<T>,
        count: i64,
        size: impl Fn(&T) -> usize,
    ) -> Result<IntoIter<&'a T>, &'static str> {
        if count >= 0 || items.is_empty() {
            return Ok(Vec::from_iter(self.sample(items, saturate(count))).into_iter());
        } else if count.unsigned_abs() > MAX_DRAWS {
            return Err(limit_error!("the count exceeds", "1000000 random elements"));
        }
        let mut random = Random::new(self.seed, 0);
        let drawn = Vec::from_iter((count..0).filter_map(|_| items.get(random.below(items.len() as u64) as usize)));
        check_reply_size(drawn.iter().map(|item| size(item)))?;
        Ok(drawn.into_iter())
    }
}
