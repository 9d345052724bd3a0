//! `OBJECT`, `DUMP` and `RESTORE`.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate::resp::Value;
use quorate::saved;

use super::convert::*;
use super::{CommandResult, Db, Entry, Item, Object};
use crate::base::hash::hash;
use crate::redis::ok;

const NO_FREQUENCY: &str = "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note \
                            that when switching between policies at runtime LRU and LFU data will take some time to adjust.";

pub(super) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("object|help", _) => help("object"),
        (_, [_, key]) if name.starts_with("object|") => match (name, db.entry(key)) {
            (_, None) => Value::Null,
            ("object|encoding", Some(entry)) => bulk(encoding(&entry.object)),
            ("object|refcount", _) => Value::Integer(1),
            // Reads leave no trace in the dataset.
            ("object|idletime", _) => Value::Integer(0),
            _ => return Err(NO_FREQUENCY.into()),
        },
        ("dump", [key]) => bulk_or_null(db.entry(key).map(|entry| dump(&entry.object))),
        ("restore", [key, ttl, payload, options @ ..]) => restore(db, key, ttl, payload, options)?,
        _ => return Ok(None),
    }))
}

/// Returns the encoding that Redis chooses, with its default settings, for a new value with this content.
fn encoding(object: &Object) -> &'static str {
    let is_short = |item: &Item| item.len() <= 64;
    match object {
        Object::Text(text) if text.len() > 44 => "raw",
        Object::Text(text) if int(text).is_ok() => "int",
        Object::Text(_) => "embstr",
        Object::List(_) => "quicklist",
        Object::Set(set) if set.len() <= 512 && set.keys().all(|member| int(member).is_ok()) => "intset",
        Object::Hash(hash) if hash.len() <= 512 && hash.iter().all(|(a, b)| is_short(a) && is_short(b)) => "listpack",
        Object::Set(_) | Object::Hash(_) => "hashtable",
        Object::BTreeSet(set) if set.len() <= 128 && set.by_member().keys().all(is_short) => "listpack",
        Object::BTreeSet(_) => "skiplist",
        Object::Stream(_) => "stream",
    }
}

/// Returns the value in the simulator's own encoding, followed by a checksum. It is not RDB.
fn dump(object: &Object) -> Vec<u8> {
    let mut payload = saved::encode(object);
    payload.extend(hash(&payload).to_le_bytes());
    payload
}

fn restore(db: &mut Db<'_>, key: &[u8], ttl: &[u8], payload: &[u8], mut options: &[&[u8]]) -> CommandResult {
    let (mut replaces, mut from_ms, mut has_idle_time, mut has_frequency) = (false, db.now_ms, false, false);
    while let Some(word) = options.split_off_first() {
        match (&word.to_ascii_lowercase()[..], options) {
            (b"replace", _) => replaces = true,
            (b"absttl", _) => from_ms = 0,
            (b"idletime", [seconds, rest @ ..]) if !has_frequency => match int(seconds)? {
                0.. => {
                    has_idle_time = true;
                    options = rest;
                }
                _ => return Err("ERR Invalid IDLETIME value, must be >= 0".into()),
            },
            (b"freq", [frequency, rest @ ..]) if !has_idle_time => match int(frequency)? {
                0..=255 => {
                    has_frequency = true;
                    options = rest;
                }
                _ => return Err("ERR Invalid FREQ value, must be >= 0 and <= 255".into()),
            },
            _ => return Err(SYNTAX.into()),
        }
    }
    if !replaces && db.entry(key).is_some() {
        return Err("BUSYKEY Target key name already exists.".into());
    }
    let expires_ms = match int(ttl)? {
        ..0 => return Err("ERR Invalid TTL value, must be >= 0".into()),
        0 => None,
        ttl => Some(ttl.saturating_add(from_ms)),
    };
    let (bytes, _) = payload
        .split_last_chunk()
        .filter(|(bytes, checksum)| hash(bytes).to_le_bytes() == **checksum)
        .ok_or("ERR DUMP payload version or checksum are wrong")?;
    let object = Arc::new(saved::decode(bytes).or(Err("ERR Bad data format"))?);
    db.put(key, Entry { object, expires_ms });
    Ok(ok())
}
