//! Ranges of a sorted set: by rank, by score or by member.

use alloc::vec::Vec;
use core::cmp::Ordering;
use core::ops::Range;

use super::{BTreeSet, Member};
use crate::redis::keyspace::convert::*;

/// A range query, parsed from a command's name and options.
pub(super) struct Query {
    by: By,
    reverse: bool,
    pub(super) with_scores: bool,
    limit: [i64; 2],
}

#[derive(Clone, Copy, PartialEq)]
enum By {
    Rank,
    Score,
    Member,
}

impl Query {
    pub(super) fn parse(name: &str, mut options: &[&[u8]]) -> Result<Self, &'static str> {
        let mut query = Self {
            by: match name {
                _ if name.contains("lex") => By::Member,
                _ if name.ends_with("score") || name == "zcount" => By::Score,
                _ => By::Rank,
            },
            reverse: name.starts_with("zrev"),
            with_scores: false,
            limit: [0, -1],
        };
        let is_general = matches!(name, "zrange" | "zrangestore");
        while let Some(word) = options.split_off_first() {
            match (&word.to_ascii_lowercase()[..], options) {
                (b"withscores", _) if name != "zrangestore" => query.with_scores = true,
                (b"rev", _) if is_general && !query.reverse => query.reverse = true,
                (b"byscore", _) if is_general && query.by == By::Rank => query.by = By::Score,
                (b"bylex", _) if is_general && query.by == By::Rank => query.by = By::Member,
                (b"limit", [skip, limit, rest @ ..]) => {
                    query.limit = [int(skip)?, int(limit)?];
                    options = rest;
                }
                _ => return Err(SYNTAX),
            }
        }
        match query.by {
            By::Rank if query.limit[1] != -1 => {
                Err("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX")
            }
            By::Member if query.with_scores => {
                Err("ERR syntax error, WITHSCORES not supported in combination with BYLEX")
            }
            _ => Ok(query),
        }
    }

    /// Returns the members in the range, within the limit.
    pub(super) fn find(
        &self,
        set: Result<&BTreeSet, &'static str>,
        from: &[u8],
        to: &[u8],
    ) -> Result<Vec<Member>, &'static str> {
        let [skip, limit] = if self.by == By::Rank { [0, -1] } else { self.limit }.map(saturate);
        let ranks = self.ranks(set, from, to)?;
        Ok(take(set?, ranks, self.reverse, skip, limit))
    }

    /// Returns the ranks in the range. An invalid bound is reported before a wrong type.
    pub(super) fn ranks(
        &self,
        set: Result<&BTreeSet, &'static str>,
        from: &[u8],
        to: &[u8],
    ) -> Result<Range<usize>, &'static str> {
        if self.by == By::Rank {
            let (ranks, len) = (span(int(from)?, int(to)?, set?.len()), set?.len());
            return Ok(if self.reverse {
                len - ranks.end..len - ranks.start
            } else {
                ranks
            });
        }
        let (min, max) = if self.reverse { (to, from) } else { (from, to) };
        let (min, max, set) = (Bound::parse(min, self.by)?, Bound::parse(max, self.by)?, set?);
        let start = set.partition_point(|score, member| min.locate(score, member).then(min.tie()).is_lt());
        let end = set.partition_point(|score, member| max.locate(score, member).then(max.tie().reverse()).is_lt());
        Ok(start..end.max(start))
    }
}

/// Returns up to `limit` members of `ranks`, after the first `skip` in the given direction.
pub(super) fn take(set: &BTreeSet, ranks: Range<usize>, reverse: bool, skip: usize, limit: usize) -> Vec<Member> {
    let (skip, own) = (skip.min(ranks.len()), |(score, member)| (score, Clone::clone(member)));
    match reverse {
        true => set
            .range(ranks.start..ranks.end - skip)
            .rev()
            .take(limit)
            .map(own)
            .collect(),
        false => set.range(ranks.start + skip..ranks.end).take(limit).map(own).collect(),
    }
}

struct Bound<'a> {
    point: Point<'a>,
    is_exclusive: bool,
}

enum Point<'a> {
    Score(f64),
    Member(&'a [u8]),
    Lowest,
    Highest,
}

impl<'a> Bound<'a> {
    fn parse(word: &'a [u8], by: By) -> Result<Self, &'static str> {
        let point = match (by, word) {
            (By::Score, [b'(', score @ ..] | score) => {
                Point::Score(rounded_float(score).ok_or("ERR min or max is not a float")?)
            }
            (_, b"-") => Point::Lowest,
            (_, b"+") => Point::Highest,
            (_, [b'(' | b'[', member @ ..]) => Point::Member(member),
            _ => return Err("ERR min or max not valid string range item"),
        };
        Ok(Self {
            point,
            is_exclusive: word.starts_with(b"("),
        })
    }

    /// Compares a member with the bound.
    fn locate(&self, score: f64, member: &[u8]) -> Ordering {
        match self.point {
            Point::Score(bound) => score.partial_cmp(&bound).unwrap_or(Ordering::Equal),
            Point::Member(bound) => member.cmp(bound),
            Point::Lowest => Ordering::Greater,
            Point::Highest => Ordering::Less,
        }
    }

    /// Returns the side of a lower bound on which an equal member lies.
    fn tie(&self) -> Ordering {
        if self.is_exclusive {
            Ordering::Less
        } else {
            Ordering::Greater
        }
    }
}
