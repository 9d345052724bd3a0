//! Hashes (`t_hash.c`).

use alloc::string::{String, ToString};

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{Db, Hash, random};
use crate::redis::ok;

pub(crate) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = args else { return Ok(None) };
    let empty = Hash::default();
    let hash = db.get(key).map(|hash| hash.unwrap_or(&empty));
    Ok(Some(match (name, args) {
        ("hget", [field]) => bulk_or_null(hash?.get(*field)),
        ("hmget", fields) => hash.and_then(|hash| values(fields.iter().map(|field| hash.get(*field))))?,
        ("hgetall", []) => Value::Map(hash?.iter().map(|(field, value)| (bulk(field), bulk(value))).collect()),
        ("hkeys", []) => array(hash?.keys().map(bulk)),
        ("hvals", []) => array(hash?.iter().map(|(_, value)| bulk(value))),
        ("hlen", []) => count(hash?.len()),
        ("hexists", [field]) => count(hash?.contains(*field)),
        ("hstrlen", [field]) => count(hash?.get(*field).map_or(0, |value| value.len())),
        ("hrandfield", []) => bulk_or_null(db.sample(hash?, 1).next().map(|(field, _)| field)),
        ("hrandfield", [limit, options @ ..]) => {
            let (limit, with_values) = random::parse_count(limit, options, "withvalues")?;
            let found = db.draw(hash?, limit, |(field, value)| field.len() + value.len())?;
            match with_values {
                true => paired(found.map(|(field, value)| [bulk(field), bulk(value)]), db.resp3),
                false => array(found.map(|(field, _)| bulk(field))),
            }
        }
        ("hsetnx", [field, _]) if hash?.contains(*field) => count(false),
        ("hset" | "hmset" | "hsetnx", words) => {
            let (pairs, hash) = (pairs(name, words)?, db.change::<Hash>(key)?);
            let new = pairs
                .iter()
                .filter(|[field, value]| hash.insert((*field).into(), (*value).into()).is_none())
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
            db.change::<Hash>(key)?
                .insert((*field).into(), sum.to_string().as_bytes().into());
            Value::Integer(sum)
        }
        ("hincrbyfloat", [field, by]) => {
            let by = Some(float(by)?)
                .filter(|by| by.is_finite())
                .ok_or("ERR value is NaN or Infinity")?;
            let before = hash?.get(*field).map_or(Ok(0.0), |value| float(value));
            let sum = add_floats(before.or(Err("ERR hash value is not a float"))?, by)?;
            db.change::<Hash>(key)?.insert((*field).into(), sum.as_bytes().into());
            bulk(sum)
        }
        _ => return Ok(None),
    }))
}
