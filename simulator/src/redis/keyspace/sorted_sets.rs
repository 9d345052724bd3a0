//! Sorted sets, by rank and by score (`t_zset.c`).

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;
use serde::{Deserialize, Serialize};

use super::convert::*;
use super::{CommandResult, Db, Text, unsupported};

/// A double encoded as an integer with the same order. Adding 1 gives the next double.
type Score = i64;
type Member = (Score, Text);

fn score(value: f64) -> Score {
    let size = value.abs().to_bits().cast_signed();
    if value < 0.0 { -size } else { size }
}

fn double(score: Score) -> f64 {
    f64::from_bits(score.unsigned_abs()).copysign(score as f64)
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct SortedSet {
    scores: BTreeMap<Text, Score>,
    order: BTreeSet<Member>,
}

impl SortedSet {
    pub(super) fn is_empty(&self) -> bool {
        self.scores.is_empty()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&Text, f64)> {
        self.order.iter().map(|(score, member)| (member, double(*score)))
    }

    fn get(&self, member: &[u8]) -> Option<f64> {
        self.scores.get(member).copied().map(double)
    }

    fn insert(&mut self, member: &[u8], value: f64) {
        self.remove(member);
        self.scores.insert(member.into(), score(value));
        self.order.insert((score(value), member.into()));
    }

    fn remove(&mut self, member: &[u8]) -> bool {
        self.scores
            .remove_entry(member)
            .is_some_and(|(member, score)| self.order.remove(&(score, member)))
    }
}

pub(super) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let empty = SortedSet::default();
    let set = db.get(key).map(|set| set.unwrap_or(&empty));
    let score_of = |set: &SortedSet, member| set.get(member).map_or(Value::Null, Value::Double);
    Ok(Some(match (name, args) {
        ("zcard", []) => count(set?.scores.len()),
        ("zscore", [member]) => score_of(set?, member),
        ("zmscore", members) => set.map(|set| array(members.iter().map(|member| score_of(set, member))))?,
        ("zrank", [member]) => set?
            .order
            .iter()
            .position(|(_, other)| other == member)
            .map_or(Value::Null, count),
        ("zrevrank", [member]) => set?
            .order
            .iter()
            .rev()
            .position(|(_, other)| other == member)
            .map_or(Value::Null, count),
        ("zadd", words) => add_members(db, key, words)?,
        ("zincrby", [by, member]) => add_members(db, key, &[b"incr", by, member])?,
        ("zrem", members) => remove(db, key, members.iter().copied())?,
        ("zcount", [from, to]) => count(Query::of("zrangebyscore", &[])?.find(set, from, to)?.len()),
        ("zremrangebyrank" | "zremrangebyscore", [from, to]) => {
            let found = Query::of(name, &[])?.find(set, from, to)?;
            remove(db, key, found.iter().map(|(_, member)| &member[..]))?
        }
        ("zrange" | "zrevrange" | "zrangebyscore" | "zrevrangebyscore", [from, to, options @ ..]) => {
            let query = Query::of(name, options)?;
            let found = query.find(set, from, to)?;
            match query.with_scores {
                true => with_scores(&found, db.resp3),
                false => array(found.iter().map(|(_, member)| bulk(member))),
            }
        }
        ("zpopmin" | "zpopmax", []) => with_scores(&pop(db, name, key, 1)?, false),
        ("zpopmin" | "zpopmax", [limit]) => with_scores(&pop(db, name, key, amount(limit)?)?, db.resp3),
        ("bzpopmin" | "bzpopmax", _) => {
            for key in &all[..args.len()] {
                if let Some((score, member)) = pop(db, name, key, 1)?.pop() {
                    return Ok(Some(array([bulk(key), bulk(member), Value::Double(double(score))])));
                }
            }
            Value::NullArray
        }
        _ => return Ok(None),
    }))
}

fn with_scores(members: &[Member], nested: bool) -> Value {
    let pairs = members
        .iter()
        .map(|(score, member)| [bulk(member), Value::Double(double(*score))]);
    if nested {
        array(pairs.map(array))
    } else {
        array(pairs.flatten())
    }
}

fn remove<'a>(db: &mut Db<'_>, key: &[u8], members: impl Iterator<Item = &'a [u8]>) -> CommandResult {
    let set = db.open::<SortedSet>(key)?;
    let removed = members.filter(|member| set.remove(member)).count();
    Ok(db.changes(removed))
}

fn pop(db: &mut Db<'_>, name: &str, key: &[u8], limit: usize) -> Result<Vec<Member>, String> {
    let Some(set) = db.get::<SortedSet>(key)? else {
        return Ok(Vec::new());
    };
    let taken = take(set.order.iter(), name.ends_with("max"), 0, limit);
    remove(db, key, taken.iter().map(|(_, member)| &member[..]))?;
    Ok(taken)
}

fn take<'a>(
    members: impl DoubleEndedIterator<Item = &'a Member>,
    reverse: bool,
    skip: usize,
    limit: usize,
) -> Vec<Member> {
    match reverse {
        true => members.rev().skip(skip).take(limit).cloned().collect(),
        false => members.skip(skip).take(limit).cloned().collect(),
    }
}

fn add_members(db: &mut Db<'_>, key: &[u8], words: &[&[u8]]) -> CommandResult {
    const OPTIONS: [&str; 6] = ["nx", "xx", "gt", "lt", "ch", "incr"];
    let (options, words) = words.split_at(
        words
            .iter()
            .take_while(|word| OPTIONS.iter().any(|known| is(word, known)))
            .count(),
    );
    let [nx, xx, gt, lt, ch, incr] = OPTIONS.map(|known| options.iter().any(|word| is(word, known)));
    let pairs = pairs("zadd", words)
        .ok()
        .filter(|pairs| !pairs.is_empty())
        .ok_or(SYNTAX)?;
    if nx && xx {
        return Err("ERR XX and NX options at the same time are not compatible".into());
    } else if u8::from(nx) + u8::from(gt) + u8::from(lt) > 1 {
        return Err("ERR GT, LT, and/or NX options at the same time are not compatible".into());
    } else if incr && pairs.len() > 1 {
        return Err("ERR INCR option supports a single increment-element pair".into());
    }
    let values = pairs
        .iter()
        .map(|[value, _]| float(value))
        .collect::<Result<Vec<_>, _>>()?;
    let (set, mut added, mut changed, mut last) = (db.open::<SortedSet>(key)?, 0, 0, Value::Null);
    for ([_, member], value) in pairs.iter().zip(values) {
        let before = set.get(member);
        let value = value + before.filter(|_| incr).unwrap_or(0.0);
        if before.map_or(xx, |before| nx || (gt && value <= before) || (lt && value >= before)) {
            continue;
        } else if value.is_nan() {
            return Err("ERR resulting score is not a number (NaN)".into());
        }
        set.insert(member, value);
        added += usize::from(before.is_none());
        changed += usize::from(before != Some(value));
        last = Value::Double(value);
    }
    db.changes(changed);
    Ok(if incr {
        last
    } else {
        count(if ch { changed } else { added })
    })
}

/// A range query, parsed from a command's name and options.
struct Query {
    by_score: bool,
    reverse: bool,
    with_scores: bool,
    limit: [i64; 2],
}

impl Query {
    fn of(name: &str, mut options: &[&[u8]]) -> Result<Self, String> {
        let mut query = Self {
            by_score: name.ends_with("score"),
            reverse: name.starts_with("zrev"),
            with_scores: false,
            limit: [0, -1],
        };
        while let Some(word) = options.split_off_first() {
            match (&word.to_ascii_lowercase()[..], options) {
                (b"withscores", _) => query.with_scores = true,
                (b"rev", _) if name == "zrange" => query.reverse = true,
                (b"byscore", _) if name == "zrange" => query.by_score = true,
                (b"bylex", _) => return Err(unsupported("zrange bylex")),
                (b"limit", [skip, limit, rest @ ..]) => (query.limit, options) = ([int(skip)?, int(limit)?], rest),
                _ => return Err(SYNTAX.into()),
            }
        }
        if query.limit[1] != -1 && !query.by_score {
            return Err("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX".into());
        }
        Ok(query)
    }

    /// Returns the members in the range. An invalid bound is reported before a wrong type.
    fn find(&self, set: Result<&SortedSet, &'static str>, from: &[u8], to: &[u8]) -> Result<Vec<Member>, &'static str> {
        if !self.by_score {
            let ranks = span(int(from)?, int(to)?, set?.order.len());
            return Ok(take(set?.order.iter(), self.reverse, ranks.start, ranks.len()));
        }
        let bound = |word: &[u8], inwards: Score| {
            let (word, step) = word.strip_prefix(b"(").map_or((word, 0), |rest| (rest, inwards));
            float(word)
                .map(|value| score(value) + step)
                .or(Err("ERR min or max is not a float"))
        };
        let (min, max) = if self.reverse { (to, from) } else { (from, to) };
        let (min, end) = (bound(min, 1)?, bound(max, -1)? + 1);
        let [skip, limit] = self.limit.map(|number| usize::try_from(number).unwrap_or(usize::MAX));
        Ok(take(
            set?.order.range((min, Text::new())..(end.max(min), Text::new())),
            self.reverse,
            skip,
            limit,
        ))
    }
}
