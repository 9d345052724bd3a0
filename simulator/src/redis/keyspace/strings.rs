//! Strings and counters (`t_string.c`).

use alloc::format;
use alloc::string::{String, ToString};

use quorate::resp::Value;

use super::convert::*;
use super::{CommandResult, Db, Entry, Text};
use crate::redis::ok;

pub(super) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("get", [key]) => bulk_or_null(db.get::<Text>(key)?),
        ("mget", keys) => values(keys.iter().map(|key| db.get::<Text>(key).ok().flatten()))?,
        ("getrange", [key, start, stop]) => {
            let (start, stop) = (int(start)?, int(stop)?);
            let text = db.get::<Text>(key)?.map_or(&[][..], AsRef::as_ref);
            // Unlike in a list, a negative end that precedes the start of the string selects the first byte.
            let last = stop.max(-(text.len() as i64));
            bulk(
                text.get(span(start, last, text.len()))
                    .filter(|_| start >= 0 || start <= stop)
                    .unwrap_or_default(),
            )
        }
        ("strlen", [key]) => count(db.get(key)?.map_or(0, Text::len)),
        ("set", [key, value, options @ ..]) => set(db, name, key, value, options)?,
        ("setnx", [key, value]) => count(set(db, name, key, value, &[b"nx"])? != Value::Null),
        ("getset", [key, value]) => set(db, name, key, value, &[b"get"])?,
        ("setex", [key, time, value]) => set(db, name, key, value, &[b"ex", time])?,
        ("psetex", [key, time, value]) => set(db, name, key, value, &[b"px", time])?,
        ("mset" | "msetnx", words) => {
            let pairs = pairs(name, words)?;
            let is_done = name == "mset" || pairs.iter().all(|[key, _]| db.entry(key).is_none());
            pairs
                .iter()
                .filter(|_| is_done)
                .for_each(|[key, value]| db.put(key, Entry::of(value.to_vec(), None)));
            if name == "mset" { ok() } else { count(is_done) }
        }
        ("getdel" | "getex", [key, options @ ..]) => {
            let value = bulk_or_null(db.get::<Text>(key)?);
            match options {
                _ if value == Value::Null => {}
                _ if name == "getdel" => drop(db.remove(key)),
                [] => {}
                [word] if is(word, "persist") => db.set_expiry(key, None),
                [unit, time] => db.set_expiry(key, Some(deadline(db, name, unit, time)?)),
                _ => return Err(SYNTAX.into()),
            }
            value
        }
        ("append", [key, more]) => {
            let text = db.change::<Text>(key)?;
            text.extend(*more);
            count(text.len())
        }
        ("incr", [key]) => increment(db, key, 1)?,
        ("decr", [key]) => increment(db, key, -1)?,
        ("incrby", [key, by]) => increment(db, key, int(by)?)?,
        ("decrby", [key, by]) => increment(db, key, int(by)?.checked_neg().ok_or("ERR decrement would overflow")?)?,
        ("incrbyfloat", [key, by]) => {
            let sum = add_floats(db.get::<Text>(key)?.map_or(Ok(0.0), |text| float(text))?, float(by)?)?;
            *db.change::<Text>(key)? = sum.clone().into();
            bulk(sum)
        }
        _ => return Ok(None),
    }))
}

fn increment(db: &mut Db<'_>, key: &[u8], by: i64) -> CommandResult {
    let sum = add(db.get::<Text>(key)?.map_or(Ok(0), |text| int(text))?, by)?;
    *db.change::<Text>(key)? = sum.to_string().into();
    Ok(Value::Integer(sum))
}

fn set(db: &mut Db<'_>, name: &str, key: &[u8], value: &[u8], mut options: &[&[u8]]) -> CommandResult {
    let (mut must_exist, mut gets, mut keeps, mut expiry) = (None, false, false, None);
    while let Some(word) = options.split_off_first() {
        match &word.to_ascii_lowercase()[..] {
            b"nx" if must_exist != Some(true) => must_exist = Some(false),
            b"xx" if must_exist != Some(false) => must_exist = Some(true),
            b"get" => gets = true,
            b"keepttl" if expiry.is_none() => keeps = true,
            _ if !keeps && expiry.is_none() => expiry = Some((word, options.split_off_first().ok_or(SYNTAX)?)),
            _ => return Err(SYNTAX.into()),
        }
    }
    let expires_ms = expiry.map(|(unit, time)| deadline(db, name, unit, time)).transpose()?;
    let before = if gets {
        bulk_or_null(db.get::<Text>(key)?)
    } else {
        Value::Null
    };
    if must_exist.is_some_and(|must| must != db.entry(key).is_some()) {
        return Ok(before);
    }
    let kept = db.entry(key).filter(|_| keeps).and_then(|entry| entry.expires_ms);
    db.put(key, Entry::of(value.to_vec(), expires_ms.or(kept)));
    Ok(if gets { before } else { ok() })
}

fn deadline(db: &Db<'_>, name: &str, unit: &[u8], time: &[u8]) -> Result<i64, String> {
    let (scale, from) = match &unit.to_ascii_lowercase()[..] {
        b"ex" => (1_000, db.now_ms),
        b"px" => (1, db.now_ms),
        b"exat" => (1_000, 0),
        b"pxat" => (1, 0),
        _ => return Err(SYNTAX.into()),
    };
    let at = Some(int(time)?)
        .filter(|time| *time > 0)
        .and_then(|time| time.checked_mul(scale)?.checked_add(from));
    at.ok_or_else(|| format!("ERR invalid expire time in '{name}' command"))
}
