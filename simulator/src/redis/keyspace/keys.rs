//! Keys of any type, and their expiry (`db.c`, `expire.c`).

use alloc::format;
use alloc::string::String;

use quorate::resp::Value;
use quorate::text::glob;

use super::convert::*;
use super::{CommandResult, Db, Entry, Impact, sort};
use crate::redis::{ok, text};

pub(super) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("del" | "unlink", keys) => count(keys.iter().filter_map(|key| db.remove(key)).count()),
        ("exists" | "touch", keys) => count(keys.iter().filter_map(|key| db.entry(key)).count()),
        ("type", [key]) => Value::SimpleString(db.entry(key).map_or("none", Entry::type_name).into()),
        ("keys", [pattern]) => array(db.keys().into_iter().filter(|key| glob(pattern, key)).map(bulk)),
        ("dbsize", []) => count(db.table.count_live(db.now_ms)),
        ("randomkey", []) => {
            let index = db.random_index(db.table.count_live(db.now_ms));
            bulk_or_null(db.table.live_keys(db.now_ms, index).next())
        }
        ("flushdb", mode) => {
            check_flush_mode(mode)?;
            db.opened = core::mem::take(db.table).keys().map(|key| key.to_vec()).collect();
            db.record(Impact::Watched);
            ok()
        }
        ("sort" | "sort_ro", [key, options @ ..]) => sort::run(db, name, key, options)?,
        ("rename" | "renamenx", [from, to]) => {
            let entry = db.entry(from).ok_or("ERR no such key")?.clone();
            let is_done = from != to && (name == "rename" || db.entry(to).is_none());
            if is_done {
                db.remove(from);
                db.put(to, entry);
            }
            if name == "rename" { ok() } else { count(is_done) }
        }
        ("expire" | "pexpire" | "expireat" | "pexpireat", [key, time, options @ ..]) => {
            expire(db, name, key, time, options)?
        }
        ("ttl" | "pttl" | "expiretime" | "pexpiretime", [key]) => {
            let (from, scale) = (if name.ends_with("ttl") { db.now_ms } else { 0 }, scale(name));
            let left = |at: i64| (at - from).saturating_add(scale / 2) / scale;
            Value::Integer(db.entry(key).map_or(-2, |entry| entry.expires_ms.map_or(-1, left)))
        }
        ("persist", [key]) => {
            let expires = db.entry(key).is_some_and(|entry| entry.expires_ms.is_some());
            if expires {
                db.set_expiry(key, None);
            }
            count(expires)
        }
        _ => return Ok(None),
    }))
}

/// Checks the arguments of `FLUSHDB` or `FLUSHALL`.
pub(in crate::redis) fn check_flush_mode(args: &[&[u8]]) -> Result<(), &'static str> {
    match args {
        [] => Ok(()),
        [mode] => either(mode, "sync", "async").map(drop),
        _ => Err(SYNTAX),
    }
}

/// Returns the command's time unit in milliseconds.
fn scale(name: &str) -> i64 {
    if name.starts_with('p') { 1 } else { 1_000 }
}

fn expire(db: &mut Db<'_>, name: &str, key: &[u8], time: &[u8], options: &[&[u8]]) -> CommandResult {
    const OPTIONS: [&str; 4] = ["nx", "xx", "gt", "lt"];
    if let Some(other) = options.iter().find(|word| !OPTIONS.iter().any(|known| is(word, known))) {
        return Err(format!("ERR Unsupported option {}", text(other)));
    }
    let [nx, xx, gt, lt] = OPTIONS.map(|known| options.iter().any(|word| is(word, known)));
    if nx && (xx || gt || lt) {
        return Err("ERR NX and XX, GT or LT options at the same time are not compatible".into());
    } else if gt && lt {
        return Err("ERR GT and LT options at the same time are not compatible".into());
    }
    let from = if name.ends_with("at") { 0 } else { db.now_ms };
    let at = int(time)?
        .checked_mul(scale(name))
        .and_then(|time| time.checked_add(from));
    let at = at.ok_or_else(|| format!("ERR invalid expire time in '{name}' command"))?;
    let is_done = db.entry(key).is_some_and(|entry| match entry.expires_ms {
        None => !xx && !gt,
        Some(before) => !nx && (!gt || at > before) && (!lt || at < before),
    });
    if is_done {
        db.set_expiry(key, Some(at));
    }
    Ok(count(is_done))
}
