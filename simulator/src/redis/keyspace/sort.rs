//! `SORT` and `SORT_RO` (`sort.c`). `ALPHA` compares bytes, as in the C locale.

use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use super::convert::*;
use super::{CommandResult, Db, Hash, Item, List, Object, Text, WRONG_TYPE};
use crate::redis::limits::limit_error;

/// The most values that `GET` patterns may produce beyond one for each element.
const MAX_LOOKUPS: u64 = 10_000_000;

pub(super) fn run(db: &mut Db<'_>, name: &str, key: &[u8], options: &[&[u8]]) -> CommandResult {
    let options = Options::parse(name, options)?;
    let elements = select(db, key, &options)?;
    if elements.len() as u64 * (options.gets.len() as u64 - 1) > MAX_LOOKUPS {
        return Err(limit_error!("the GET patterns exceed", "10000000 lookups").into());
    }
    let lookups = |element| options.gets.iter().map(move |pattern| (*pattern, element));
    let found = elements
        .into_iter()
        .flat_map(lookups)
        .map(|(pattern, element)| look_up(db, pattern, element));
    let Some(target) = options.store else {
        return Ok(values(found)?);
    };
    let found = Vec::from_iter(found.map(Option::unwrap_or_default));
    check_reply_size(found.iter().map(|value| value.len()))?;
    let list = List::from_iter(found.into_iter().map(Item::from));
    Ok(db.store(target, list.len(), list))
}

/// Returns the name of an option that reads other keys.
pub(in crate::redis) fn sort_lookup_option(name: &str, options: &[&[u8]]) -> Option<&'static str> {
    match Options::parse(name, options).ok()? {
        Options { by: Some(by), .. } if by.contains(&b'*') => Some("BY"),
        options => options.has_gets.then_some("GET"),
    }
}

#[derive(Default)]
struct Options<'a> {
    by: Option<&'a [u8]>,
    /// There is at least one pattern: `#` by default.
    gets: Vec<&'a [u8]>,
    has_gets: bool,
    limit: Option<[i64; 2]>,
    descending: bool,
    alpha: bool,
    store: Option<&'a [u8]>,
}

impl<'a> Options<'a> {
    fn parse(name: &str, mut words: &[&'a [u8]]) -> Result<Self, &'static str> {
        let mut options = Self::default();
        while let Some(word) = words.split_off_first() {
            match (&word.to_ascii_lowercase()[..], words) {
                (b"asc", _) => options.descending = false,
                (b"desc", _) => options.descending = true,
                (b"alpha", _) => options.alpha = true,
                (b"limit", [skip, limit, rest @ ..]) => {
                    options.limit = Some([int(skip)?, int(limit)?]);
                    words = rest;
                }
                (b"store", [key, rest @ ..]) if name == "sort" => {
                    options.store = Some(*key);
                    words = rest;
                }
                (b"by", [pattern, rest @ ..]) => {
                    options.by = Some(*pattern);
                    words = rest;
                }
                (b"get", [pattern, rest @ ..]) => {
                    options.gets.push(pattern);
                    options.has_gets = true;
                    words = rest;
                }
                _ => return Err(SYNTAX),
            }
        }
        options.gets.extend((!options.has_gets).then_some(&b"#"[..]));
        Ok(options)
    }

    /// Returns the positions that `LIMIT` keeps of `len` elements.
    fn window(&self, len: usize) -> Range<usize> {
        let [skip, limit] = self.limit.unwrap_or([0, -1]);
        let start = saturate(skip.max(0)).min(len);
        start..start.saturating_add(saturate(limit)).min(len)
    }
}

/// Returns the elements in order, within the limit.
fn select<'a>(db: &'a Db<'_>, key: &[u8], options: &Options<'_>) -> Result<Vec<&'a [u8]>, String> {
    let (mut elements, is_set): (Vec<&[u8]>, _) = match db.entry(key).map(|entry| &*entry.object) {
        None => return Ok(Vec::new()),
        Some(Object::List(list)) => (list.iter().map(|item| &**item).collect(), false),
        Some(Object::Set(set)) => (set.keys().map(|item| &**item).collect(), true),
        Some(Object::BTreeSet(set)) => (set.iter().map(|(_, item)| &**item).collect(), false),
        Some(_) => return Err(WRONG_TYPE.into()),
    };
    let keeps_order = options.by.is_some_and(|by| !by.contains(&b'*'));
    let weight = |element: &'a [u8]| options.by.map_or(Some(element), |by| look_up(db, by, element));
    if options.alpha && !keeps_order {
        // The sort is stable in both directions.
        if options.descending {
            elements.reverse();
        }
        let mut weighted = Vec::from_iter(elements.iter().map(|element| (weight(element), *element)));
        weighted.sort_by_key(|(weight, _)| *weight);
        elements = weighted.iter().map(|(_, element)| *element).collect();
    } else if !keeps_order {
        let score = |element| match weight(element) {
            None | Some([]) => Ok((0.0, element)),
            Some(text) => float(text).map(|score| (score + 0.0, element)),
        };
        let scored: Result<Vec<_>, _> = elements.into_iter().map(score).collect();
        let mut scored = scored.or(Err("ERR One or more scores can't be converted into double"))?;
        scored.sort_by(|(a, first), (b, second)| a.total_cmp(b).then_with(|| first.cmp(second)));
        elements = scored.into_iter().map(|(_, element)| element).collect();
    }
    // A set has no order to reverse, unless its result is stored: then it is sorted as text.
    if options.descending && !(keeps_order && is_set && options.store.is_none()) {
        elements.reverse();
    }
    Ok(elements.drain(options.window(elements.len())).collect())
}

/// Returns the value that a pattern names for an element: `#`, `key_*` or `key_*->field`.
fn look_up<'a>(db: &'a Db<'_>, pattern: &[u8], element: &'a [u8]) -> Option<&'a [u8]> {
    if pattern == b"#" {
        return Some(element);
    }
    let star = pattern.iter().position(|byte| *byte == b'*')?;
    let (prefix, suffix) = (&pattern[..star], &pattern[star + 1..]);
    match suffix.windows(2).position(|pair| pair == b"->") {
        Some(arrow) if arrow + 2 < suffix.len() => {
            let hash = db.get::<Hash>(&[prefix, element, &suffix[..arrow]].concat()).ok()??;
            hash.get(&suffix[arrow + 2..]).map(AsRef::as_ref)
        }
        _ => db
            .get::<Text>(&[prefix, element, suffix].concat())
            .ok()?
            .map(AsRef::as_ref),
    }
}
