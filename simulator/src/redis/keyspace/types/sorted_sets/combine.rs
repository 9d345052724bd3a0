//! Unions, intersections and differences of sorted sets. A plain set counts as one whose scores are 1.

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{BTreeSet, Member, members_reply};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Item, Object, WRONG_TYPE};

/// Executes `ZUNION`, `ZINTER`, `ZDIFF` or a variant. `args` start with the number of keys.
pub(super) fn run(db: &mut Db<'_>, name: &str, target: Option<&[u8]>, args: &[&[u8]]) -> CommandResult {
    let mut request = Request::parse(db, name, args)?;
    if !name.starts_with("zdiff") {
        // Redis adds scores in this order, which decides their rounding.
        request.sources.sort_by_key(Source::len);
    }
    let mut members = match name {
        "zunion" | "zunionstore" => request.union(),
        "zdiff" | "zdiffstore" => request.difference(),
        _ => request.intersection(),
    };
    // Adding zero makes -0 equal to 0.
    members.sort_by(|(a, first), (b, second)| (a + 0.0).total_cmp(&(b + 0.0)).then_with(|| first.cmp(second)));
    Ok(match target {
        Some(key) => db.store(key, members.len(), BTreeSet::from_iter(members)),
        None if name == "zintercard" => count(members.len()),
        None => members_reply(db, &members, request.with_scores),
    })
}

struct Request<'a> {
    /// There is at least one.
    sources: Vec<Source<'a>>,
    aggregate: fn(f64, f64) -> f64,
    with_scores: bool,
    limit: usize,
}

impl<'a> Request<'a> {
    fn parse(db: &'a Db<'_>, name: &str, mut args: &[&[u8]]) -> Result<Self, String> {
        let key_count = int(args.split_off_first().ok_or(SYNTAX)?)?;
        if key_count < 1 {
            return Err(format!("ERR at least 1 input key is needed for '{name}' command"));
        }
        let keys = args.split_off(..saturate(key_count)).ok_or(SYNTAX)?;
        let mut request = Self {
            sources: keys.iter().map(|key| Source::open(db, key)).collect::<Result<_, _>>()?,
            aggregate: sum,
            with_scores: false,
            limit: usize::MAX,
        };
        let only_counts = name == "zintercard";
        let has_weights = !only_counts && !name.starts_with("zdiff");
        while let Some(word) = args.split_off_first() {
            match &word.to_ascii_lowercase()[..] {
                b"weights" if has_weights => {
                    let weights = args.split_off(..keys.len()).ok_or(SYNTAX)?;
                    for (source, weight) in request.sources.iter_mut().zip(weights) {
                        source.weight = float(weight).or(Err("ERR weight value is not a float"))?;
                    }
                }
                b"aggregate" if has_weights => {
                    request.aggregate = match &args.split_off_first().ok_or(SYNTAX)?.to_ascii_lowercase()[..] {
                        b"sum" => sum,
                        b"min" => |least, score| if score < least { score } else { least },
                        b"max" => |most, score| if score > most { score } else { most },
                        _ => return Err(SYNTAX.into()),
                    }
                }
                b"withscores" if !only_counts && !name.ends_with("store") => request.with_scores = true,
                b"limit" if only_counts => request.limit = cardinality_limit(args.split_off_first().ok_or(SYNTAX)?)?,
                _ => return Err(SYNTAX.into()),
            }
        }
        Ok(request)
    }

    fn union(&self) -> Vec<Member> {
        let mut scores = BTreeMap::new();
        for (score, member) in self.sources.iter().flat_map(Source::members) {
            match scores.get_mut(member) {
                Some(total) => *total = (self.aggregate)(*total, score),
                None => _ = scores.insert(member, score),
            }
        }
        scores
            .into_iter()
            .map(|(member, score)| (score, member.clone()))
            .collect()
    }

    fn intersection(&self) -> Vec<Member> {
        let common = self.sources[0].members().filter_map(|(score, member)| {
            let add = |total, source: &Source<'_>| Some((self.aggregate)(total, source.get(member)?));
            Some((self.sources[1..].iter().try_fold(score, add)?, member.clone()))
        });
        common.take(self.limit).collect()
    }

    fn difference(&self) -> Vec<Member> {
        let is_kept = |member| self.sources[1..].iter().all(|source| source.get(member).is_none());
        let kept = self.sources[0].members().filter(|(_, member)| is_kept(member));
        kept.map(|(score, member)| (score, member.clone())).collect()
    }
}

struct Source<'a> {
    object: Option<&'a Object>,
    weight: f64,
}

impl<'a> Source<'a> {
    fn open(db: &'a Db<'_>, key: &[u8]) -> Result<Self, &'static str> {
        match db.entry(key).map(|entry| &*entry.object) {
            object @ (None | Some(Object::Set(_) | Object::BTreeSet(_))) => Ok(Self { object, weight: 1.0 }),
            _ => Err(WRONG_TYPE),
        }
    }

    fn len(&self) -> usize {
        match self.object {
            Some(Object::Set(set)) => set.len(),
            Some(Object::BTreeSet(set)) => set.len(),
            _ => 0,
        }
    }

    /// Returns a member's weighted score, which may be NaN.
    fn get(&self, member: &[u8]) -> Option<f64> {
        match self.object? {
            Object::Set(set) => set.contains(member).then_some(self.weight),
            Object::BTreeSet(set) => set.get(member).map(|score| score * self.weight),
            _ => None,
        }
    }

    /// Returns the members with their weighted scores.
    fn members(&self) -> Box<dyn Iterator<Item = (f64, &'a Item)> + 'a> {
        let weight = self.weight;
        match self.object {
            Some(Object::Set(set)) => Box::new(set.keys().map(move |member| (weight, member))),
            Some(Object::BTreeSet(set)) => Box::new(
                set.iter()
                    .map(move |(score, member)| (nan_as_zero(score * weight), member)),
            ),
            _ => Box::new(core::iter::empty()),
        }
    }
}

fn sum(total: f64, score: f64) -> f64 {
    nan_as_zero(total + score)
}

fn nan_as_zero(score: f64) -> f64 {
    if score.is_nan() { 0.0 } else { score }
}
