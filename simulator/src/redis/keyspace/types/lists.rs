//! Lists (`t_list.c`). A blocking command replies here as if it had timed out; the session decides whether to block.

use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Item, List};
use crate::redis::ok;

pub(crate) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let (empty, left) = (List::default(), name.trim_start_matches('b').starts_with('l'));
    let list = db.get(key).map(|list| list.unwrap_or(&empty));
    Ok(Some(match (name, args) {
        ("llen", []) => count(list?.len()),
        ("lrange", [start, stop]) => {
            let positions = span(int(start)?, int(stop)?, list?.len());
            array(list?.range(positions).map(bulk))
        }
        ("lindex", _) if list?.is_empty() => Value::Null,
        ("lindex", [position]) => bulk_or_null(list?.range(span(int(position)?, int(position)?, list?.len())).next()),
        ("lpos", [value, options @ ..]) => position(list, value, options)?,
        ("lset", _) if list?.is_empty() => return Err("ERR no such key".into()),
        ("lset", [position, value]) => {
            let position = span(int(position)?, int(position)?, list?.len())
                .next()
                .ok_or("ERR index out of range")?;
            if let Some(item) = db.change::<List>(key)?.get_mut(position) {
                *item = (*value).into();
            }
            ok()
        }
        ("lpushx" | "rpushx", _) if list?.is_empty() => count(false),
        ("lpush" | "rpush" | "lpushx" | "rpushx", values) => {
            let list = db.change(key)?;
            values.iter().for_each(|value| push(list, left, (*value).into()));
            count(list.len())
        }
        ("lpop" | "rpop", []) => bulk_or_null(pop(db, key, left)?),
        ("lpop" | "rpop", [limit]) => pop_many(db, key, left, amount(limit)?)?.unwrap_or(Value::NullArray),
        ("lpop" | "rpop", _) => return Err(wrong_arity(name)),
        ("blpop" | "brpop", [.., seconds]) => {
            timeout(seconds)?;
            for key in &all[..args.len()] {
                if let Some(value) = pop(db, key, left)? {
                    return Ok(Some(array([bulk(key), bulk(value)])));
                }
            }
            Value::NullArray
        }
        ("lmpop" | "blmpop", _) => {
            let request = MultiPop::parse(name, all, ["left", "right"])?;
            for key in request.keys {
                if let Some(values) = pop_many(db, key, request.from_start, request.limit)? {
                    return Ok(Some(array([bulk(key), values])));
                }
            }
            Value::NullArray
        }
        ("rpoplpush" | "brpoplpush", [to, ..]) => shift(db, (key, false), (to, true))?,
        ("lmove" | "blmove", [to, out, into, ..]) => shift(
            db,
            (key, either(out, "left", "right")?),
            (to, either(into, "left", "right")?),
        )?,
        ("ltrim", [start, stop]) => {
            let kept = span(int(start)?, int(stop)?, list?.len());
            if !list?.is_empty() {
                let list = db.change::<List>(key)?;
                for index in (0..kept.start).chain(kept.end..list.len()).rev() {
                    list.remove(index);
                }
            }
            ok()
        }
        ("linsert", [position, pivot, value]) => match (
            either(position, "after", "before")?,
            list?.iter().position(|item| **item == **pivot),
        ) {
            (after, Some(position)) => {
                let list = db.change::<List>(key)?;
                list.insert(position + usize::from(after), (*value).into());
                count(list.len())
            }
            _ => Value::Integer(-i64::from(!list?.is_empty())),
        },
        ("lrem", [limit, value]) => {
            let limit = int(limit)?;
            let most = zero_as_unlimited(saturate(limit.saturating_abs()));
            let mut found = Vec::from_iter(find(list?, value, limit >= 0, usize::MAX).take(most));
            found.sort();
            let list = db.open::<List>(key)?;
            let removed = found.iter().rev().filter_map(|index| list.remove(*index)).count();
            db.changes(removed)
        }
        _ => return Ok(None),
    }))
}

/// Returns the indexes of `value` among the first or last `most` items, from that end.
fn find(list: &List, value: &[u8], left: bool, most: usize) -> impl Iterator<Item = usize> {
    let mut items = list.iter().enumerate();
    let items = core::iter::from_fn(move || if left { items.next() } else { items.next_back() });
    items
        .take(most)
        .filter(move |(_, item)| ***item == *value)
        .map(|(index, _)| index)
}

fn position(list: Result<&List, &'static str>, value: &[u8], mut options: &[&[u8]]) -> CommandResult {
    const ZERO_RANK: &str = "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... \
                             or use negative to start from the end of the list";
    let (mut rank, mut limit, mut most) = (1, None, 0);
    while let Some(word) = options.split_off_first() {
        let number = options.split_off_first().ok_or(SYNTAX)?;
        match &word.to_ascii_lowercase()[..] {
            b"rank" => {
                rank = Some(symmetric_int(number)?)
                    .filter(|rank| *rank != 0)
                    .ok_or(ZERO_RANK)?;
            }
            b"count" => limit = Some(at_least(number, 0, "ERR COUNT can't be negative")?),
            b"maxlen" => most = at_least(number, 0, "ERR MAXLEN can't be negative")?,
            _ => return Err(SYNTAX.into()),
        }
    }
    let found = find(list?, value, rank > 0, zero_as_unlimited(most));
    let mut found = found.skip(saturate(rank.abs() - 1)).map(count);
    Ok(match limit {
        Some(limit) => array(found.take(zero_as_unlimited(limit))),
        None => found.next().unwrap_or(Value::Null),
    })
}

fn push(list: &mut List, left: bool, value: Item) {
    list.insert(if left { 0 } else { list.len() }, value);
}

fn pop(db: &mut Db<'_>, key: &[u8], left: bool) -> Result<Option<Item>, &'static str> {
    let Some(last) = db.get::<List>(key)?.and_then(|list| list.len().checked_sub(1)) else {
        return Ok(None);
    };
    Ok(db.change::<List>(key)?.remove(if left { 0 } else { last }))
}

/// Returns `None` if the list does not exist.
fn pop_many(db: &mut Db<'_>, key: &[u8], left: bool, limit: usize) -> Result<Option<Value>, &'static str> {
    let exists = db.get::<List>(key)?.is_some();
    Ok(exists.then(|| array((0..limit).map_while(|_| pop(db, key, left).ok()?).map(bulk))))
}

fn shift(db: &mut Db<'_>, from: (&[u8], bool), to: (&[u8], bool)) -> CommandResult {
    if db.get::<List>(from.0)?.is_some() {
        db.get::<List>(to.0)?;
    }
    let Some(value) = pop(db, from.0, from.1)? else {
        return Ok(Value::Null);
    };
    push(db.change(to.0)?, to.1, value.clone());
    Ok(bulk(value))
}
