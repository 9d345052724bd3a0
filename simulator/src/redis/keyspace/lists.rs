//! Lists (`t_list.c`). A blocking command replies here as if it had timed out; the session decides whether to block.

use alloc::string::String;

use quorate::resp::Value;

use super::convert::*;
use super::{CommandResult, Db, List, Text};
use crate::redis::ok;

pub(super) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let (empty, left) = (List::new(), name.trim_start_matches('b').starts_with('l'));
    let list = db.get(key).map(|list| list.unwrap_or(&empty));
    Ok(Some(match (name, args) {
        ("llen", []) => count(list?.len()),
        ("lrange", [start, stop]) => {
            let positions = span(int(start)?, int(stop)?, list?.len());
            array(list?.range(positions).map(bulk))
        }
        ("lindex", _) if list?.is_empty() => Value::Null,
        ("lindex", [position]) => bulk_or_null(list?.range(span(int(position)?, int(position)?, list?.len())).next()),
        ("lset", _) if list?.is_empty() => return Err("ERR no such key".into()),
        ("lset", [position, value]) => {
            let position = span(int(position)?, int(position)?, list?.len())
                .next()
                .ok_or("ERR index out of range")?;
            db.change::<List>(key)?[position] = value.to_vec();
            ok()
        }
        ("lpushx" | "rpushx", _) if list?.is_empty() => count(false),
        ("lpush" | "rpush" | "lpushx" | "rpushx", values) => {
            let list = db.change(key)?;
            values.iter().for_each(|value| push(list, left, value.to_vec()));
            count(list.len())
        }
        ("lpop" | "rpop", []) => bulk_or_null(pop(db, key, left)?),
        ("lpop" | "rpop", [limit]) => match (amount(limit)?, list?.is_empty()) {
            (_, true) => Value::NullArray,
            (limit, _) => array((0..limit).map_while(|_| pop(db, key, left).ok()?).map(bulk)),
        },
        ("blpop" | "brpop", _) => {
            for key in &all[..args.len()] {
                if let Some(value) = pop(db, key, left)? {
                    return Ok(Some(array([bulk(key), bulk(value)])));
                }
            }
            Value::NullArray
        }
        ("rpoplpush" | "brpoplpush", [to, ..]) => shift(db, (key, false), (to, true))?,
        ("lmove" | "blmove", [to, out, into, ..]) => shift(
            db,
            (key, side(out, "left", "right")?),
            (to, side(into, "left", "right")?),
        )?,
        ("ltrim", [start, stop]) => {
            let kept = span(int(start)?, int(stop)?, list?.len());
            if !list?.is_empty() {
                let list = db.change::<List>(key)?;
                list.truncate(kept.end);
                list.drain(..kept.start);
            }
            ok()
        }
        ("linsert", [position, pivot, value]) => match (
            side(position, "after", "before")?,
            list?.iter().position(|item| item == pivot),
        ) {
            (after, Some(position)) => {
                let list = db.change::<List>(key)?;
                list.insert(position + usize::from(after), value.to_vec());
                count(list.len())
            }
            _ => Value::Integer(-i64::from(!list?.is_empty())),
        },
        ("lrem", [limit, value]) => {
            let (limit, equal) = (int(limit)?, list?.iter().filter(|item| item == value).count());
            let (removed, mut seen) = (
                if limit < 0 {
                    span(limit, -1, equal)
                } else {
                    span(0, limit - 1, equal)
                },
                0..,
            );
            db.open::<List>(key)?
                .retain(|item| item != value || seen.next().is_some_and(|nth| !removed.contains(&nth)));
            db.changes(removed.len())
        }
        _ => return Ok(None),
    }))
}

fn side(word: &[u8], this: &str, other: &str) -> Result<bool, &'static str> {
    (is(word, this) || is(word, other))
        .then(|| is(word, this))
        .ok_or(SYNTAX)
}

fn push(list: &mut List, left: bool, value: Text) {
    list.insert(if left { 0 } else { list.len() }, value);
}

fn pop(db: &mut Db<'_>, key: &[u8], left: bool) -> Result<Option<Text>, &'static str> {
    if db.get::<List>(key)?.is_none() {
        return Ok(None);
    }
    db.change(key).map(if left { List::pop_front } else { List::pop_back })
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
