//! A sorted set, which finds members by name, score or rank in logarithmic time.

use core::ops::Range;

use serde::{Deserialize, Serialize};

use super::Member;
use crate::redis::keyspace::Item;
use crate::redis::keyspace::collections::BTreeMap;

/// A double encoded as an integer with the same order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(in crate::redis::keyspace) struct Score(i64);

impl Score {
    fn of(value: f64) -> Self {
        let size = value.abs().to_bits().cast_signed();
        Self(if value < 0.0 { -size } else { size })
    }

    pub(crate) fn value(self) -> f64 {
        f64::from_bits(self.0.unsigned_abs()).copysign(self.0 as f64)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::redis::keyspace) struct BTreeSet {
    scores: BTreeMap<Item, Score>,
    order: BTreeMap<(Score, Item)>,
}

impl BTreeSet {
    pub(super) fn insert(&mut self, member: Item, value: f64) {
        if let Some(before) = self.scores.insert(member.clone(), Score::of(value)) {
            self.order.remove(&(before, member.clone()));
        }
        self.order.insert((Score::of(value), member), ());
    }

    pub(super) fn remove(&mut self, member: &[u8]) -> bool {
        let score = self.scores.remove(member);
        score.is_some_and(|score| self.order.remove(&(score, member.into())).is_some())
    }

    pub(crate) fn len(&self) -> usize {
        self.order.len()
    }

    pub(crate) fn get(&self, member: &[u8]) -> Option<f64> {
        self.scores.get(member).map(|score| score.value())
    }

    pub(super) fn rank(&self, member: &[u8]) -> Option<usize> {
        self.order.search(&(*self.scores.get(member)?, member.into())).ok()
    }

    /// Returns the rank of the first member for which `is_before` is false.
    pub(crate) fn partition_point(&self, is_before: impl Fn(f64, &[u8]) -> bool) -> usize {
        self.order
            .partition_point(|((score, member), ())| is_before(score.value(), member))
    }

    pub(crate) fn range(&self, ranks: Range<usize>) -> impl DoubleEndedIterator<Item = (f64, &Item)> {
        self.order
            .range(ranks)
            .map(|((score, member), ())| (score.value(), member))
    }

    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = (f64, &Item)> {
        self.range(0..self.len())
    }

    pub(crate) fn by_member(&self) -> &BTreeMap<Item, Score> {
        &self.scores
    }
}

impl FromIterator<Member> for BTreeSet {
    fn from_iter<I: IntoIterator<Item = Member>>(members: I) -> Self {
        let mut set = Self::default();
        members
            .into_iter()
            .for_each(|(score, member)| set.insert(member, score));
        set
    }
}
