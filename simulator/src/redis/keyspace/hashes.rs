//! Hashes (`t_hash.c`).

use alloc::string::{String, ToString};

use quorate::resp::Value;

use super::convert::*;
use super::{Db, Hash};
use crate::redis::ok;

pub(super) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = args else { return Ok(None) };
    let empty = Hash::new();
    let hash = db.get(key).map(|hash| hash.unwrap_or(&empty));
    Ok(Some(match (name, args) {
        ("hget", [field]) => bulk_or_null(hash?.get(*field)),
        ("hmget", fields) => hash.and_then(|hash| values(fields.iter().map(|field| hash.get(*field))))?,
        ("hgetall", []) => Value::Map(hash?.iter().map(|(field, value)| (bulk(field), bulk(value))).collect()),
        ("hkeys", []) => array(hash?.keys().map(bulk)),
        ("hvals", []) => array(hash?.values().map(bulk)),
        ("hlen", []) => count(hash?.len()),
        ("hexists", [field]) => count(hash?.contains_key(*field)),
        ("hstrlen", [field]) => count(hash?.get(*field).map_or(0, |value| value.len())),
        ("hsetnx", [field, _]) if hash?.contains_key(*field) => count(false),
        ("hset" | "hmset" | "hsetnx", words) => {
            let (pairs, hash) = (pairs(name, words)?, db.change::<Hash>(key)?);
            let new = pairs
                .iter()
                .filter(|[field, value]| hash.insert(field.to_vec(), value.to_vec()).is_none())
                .count();
            if name == "hmset" { ok() } else { count(new) }
        }
        ("hdel", fields) => {
            let hash = db.open::<Hash>(key)?;
            let removed = fields.iter().filter_map(|field| hash.remove(*field)).count();
            db.changes(removed)
        }
        ("hincrby", [field, by]) => {
            let (by, before) = (int(by)?, hash?.get(*field).map_or(Ok(0), |value| int(value)));
            let sum = add(before.or(Err("ERR hash value is not an integer"))?, by)?;
            db.change::<Hash>(key)?.insert(field.to_vec(), sum.to_string().into());
            Value::Integer(sum)
        }
        ("hincrbyfloat", [field, by]) => {
            let by = Some(float(by)?)
                .filter(|by| by.is_finite())
                .ok_or("ERR value is NaN or Infinity")?;
            let before = hash?.get(*field).map_or(Ok(0.0), |value| float(value));
            let sum = add_floats(before.or(Err("ERR hash value is not a float"))?, by)?;
            db.change::<Hash>(key)?.insert(field.to_vec(), sum.clone().into());
            bulk(sum)
        }
        _ => return Ok(None),
    }))
}
