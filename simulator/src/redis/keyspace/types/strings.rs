//! Strings and counters (`t_string.c`).

use alloc::format;
use alloc::string::{String, ToString};

use quorate::resp::Value;

use super::lcs;
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Entry, Text};
use crate::redis::ok;

pub(crate) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("get", [key]) => bulk_or_null(db.get::<Text>(key)?),
        ("mget", keys) => values(keys.iter().map(|key| db.get::<Text>(key).ok().flatten()))?,
        ("getrange" | "substr", [key, start, stop]) => {
            let (start, stop) = (int(start)?, int(stop)?);
            let text = db.get::<Text>(key)?.map_or(&[][..], AsRef::as_ref);
            // Unlike in a list, a negative end that precedes the start of the string selects the first byte.
            let last = stop.max(-(text.len() as i64));
            if start < 0 && start > stop {
                bulk(b"")
            } else {
                bulk(text.get(span(start, last, text.len())).unwrap_or_default())
            }
        }
        ("setrange", [key, offset, value]) => set_range(db, key, int(offset)?, value)?,
        ("lcs", [first, second, options @ ..]) => lcs::run(db, [first, second], options)?,
        ("strlen", [key]) => count(db.get(key)?.map_or(0, Text::len)),
        ("set", [key, value, options @ ..]) => set(db, name, key, value, options)?,
        ("setnx", [key, value]) => count(set(db, name, key, value, &[b"nx"])? != Value::Null),
        ("getset", [key, value]) => set(db, name, key, value, &[b"get"])?,
        ("setex", [key, time, value]) => set(db, name, key, value, &[b"ex", time])?,
        ("psetex", [key, time, value]) => set(db, name, key, value, &[b"px", time])?,
        ("mset" | "msetnx", words) => {
            let pairs = pairs(name, words)?;
            let is_done = name == "mset" || pairs.iter().all(|[key, _]| db.entry(key).is_none());
            if is_done {
                for [key, value] in pairs {
                    db.put(key, Entry::of(value.to_vec(), None));
                }
            }
            if name == "mset" { ok() } else { count(is_done) }
        }
        ("getdel", [key]) => {
            let value = bulk_or_null(db.get::<Text>(key)?);
            db.remove(key);
            value
        }
        ("getex", [key, options @ ..]) => get_and_expire(db, key, options)?,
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

fn set_range(db: &mut Db<'_>, key: &[u8], offset: i64, value: &[u8]) -> CommandResult {
    let offset = u64::try_from(offset).or(Err("ERR offset is out of range"))?;
    let (len, end) = (db.get(key)?.map_or(0, Text::len), offset + value.len() as u64);
    if value.is_empty() {
        return Ok(count(len));
    } else if end > 512 << 20 {
        return Err("ERR string exceeds maximum allowed size (proto-max-bulk-len)".into());
    }
    let len = padded_len(end, len)?;
    let text = db.change::<Text>(key)?;
    text.resize(len, 0);
    text[offset as usize..end as usize].copy_from_slice(value);
    Ok(count(len))
}

/// The options of `SET` and `GETEX`.
#[derive(Default)]
struct Options<'a> {
    must_exist: Option<bool>,
    gets: bool,
    keeps: bool,
    persists: bool,
    /// The unit and the time.
    expiry: Option<(&'a [u8], &'a [u8])>,
}

impl<'a> Options<'a> {
    fn parse(name: &str, mut words: &[&'a [u8]]) -> Result<Self, &'static str> {
        let (mut options, sets) = (Self::default(), name != "getex");
        while let Some(word) = words.split_off_first() {
            let is_same_unit = options.expiry.is_none_or(|(unit, _)| unit.eq_ignore_ascii_case(word));
            match &word.to_ascii_lowercase()[..] {
                b"nx" if sets && options.must_exist != Some(true) => options.must_exist = Some(false),
                b"xx" if sets && options.must_exist != Some(false) => options.must_exist = Some(true),
                b"get" if sets => options.gets = true,
                b"keepttl" if sets && options.expiry.is_none() => options.keeps = true,
                b"persist" if !sets && options.expiry.is_none() => options.persists = true,
                b"ex" | b"px" | b"exat" | b"pxat" if is_same_unit && !options.keeps && !options.persists => {
                    options.expiry = Some((word, words.split_off_first().ok_or(SYNTAX)?));
                }
                _ => return Err(SYNTAX),
            }
        }
        Ok(options)
    }
}

fn get_and_expire(db: &mut Db<'_>, key: &[u8], options: &[&[u8]]) -> CommandResult {
    let options = Options::parse("getex", options)?;
    let Some(value) = db.get::<Text>(key)?.map(bulk) else {
        return Ok(Value::Null);
    };
    let expires = db.entry(key).is_some_and(|entry| entry.expires_ms.is_some());
    match options.expiry {
        Some((unit, time)) => db.set_expiry(key, Some(deadline(db, "getex", unit, time)?)),
        None if options.persists && expires => db.set_expiry(key, None),
        None => {}
    }
    Ok(value)
}

fn set(db: &mut Db<'_>, name: &str, key: &[u8], value: &[u8], options: &[&[u8]]) -> CommandResult {
    let Options {
        must_exist,
        gets,
        keeps,
        expiry,
        ..
    } = Options::parse(name, options)?;
    let expires_ms = expiry.map(|(unit, time)| deadline(db, name, unit, time)).transpose()?;
    let before = if gets {
        bulk_or_null(db.get::<Text>(key)?)
    } else {
        Value::Null
    };
    if must_exist.is_some_and(|must| must != db.entry(key).is_some()) {
        return Ok(before);
    }
    let kept = match db.entry(key) {
        Some(entry) if keeps => entry.expires_ms,
        _ => None,
    };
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
