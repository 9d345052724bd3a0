//! Sets (`t_set.c`).

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Item, Set};

pub(crate) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let empty = Set::default();
    let set = db.get(key).map(|set| set.unwrap_or(&empty));
    Ok(Some(match (name, args) {
        ("scard", []) => count(set?.len()),
        ("sismember", [member]) => count(set?.contains(*member)),
        ("smismember", members) => set.map(|set| array(members.iter().map(|member| count(set.contains(*member)))))?,
        ("smembers" | "sinter" | "sunion" | "sdiff", _) => {
            Value::Set(combine(db, name, all, usize::MAX)?.iter().map(bulk).collect())
        }
        ("sinterstore" | "sunionstore" | "sdiffstore", keys) => {
            let members = combine(db, name, keys, usize::MAX)?;
            let set = Set::from_iter(members.into_iter().map(|member| (member, ())));
            db.store(key, set.len(), set)
        }
        ("sintercard", args) => count_common(db, key, args)?,
        ("sadd" | "srem", members) => {
            let set = db.open::<Set>(key)?;
            let changed = members.iter().filter(|member| match name {
                "sadd" => set.insert((**member).into(), ()).is_none(),
                _ => set.remove(**member).is_some(),
            });
            let changed = changed.count();
            db.changes(changed)
        }
        ("smove", [to, member]) => {
            let is_member = !set?.is_empty() && db.get::<Set>(to).and(set)?.contains(*member);
            if is_member && key != to {
                db.change::<Set>(key)?.remove(*member);
                if !db.get::<Set>(to)?.is_some_and(|target| target.contains(*member)) {
                    db.change::<Set>(to)?.insert((*member).into(), ());
                }
            }
            count(is_member)
        }
        ("srandmember", []) => bulk_or_null(db.sample(set?, 1).next().map(|(member, ())| member)),
        ("srandmember", [limit]) => {
            let limit = symmetric_int(limit)?;
            let found = db.draw(set?, limit, |(member, ())| member.len())?;
            array(found.map(|(member, ())| bulk(member)))
        }
        ("spop", [] | [_]) => {
            let limit = args.first().map_or(Ok(1), |limit| amount(limit))?;
            let taken = Vec::from_iter(db.sample(set?, limit).map(|(member, ())| member.clone()));
            for member in &taken {
                db.change::<Set>(key)?.remove(member);
            }
            if args.is_empty() {
                bulk_or_null(taken.first())
            } else {
                Value::Set(taken.iter().map(bulk).collect())
            }
        }
        ("srandmember" | "spop", _) => return Err(SYNTAX.into()),
        _ => return Ok(None),
    }))
}

/// Returns the union, intersection or difference, in order. An intersection stops at `limit` members.
fn combine(db: &Db<'_>, name: &str, keys: &[&[u8]], limit: usize) -> Result<Vec<Item>, &'static str> {
    let empty = Set::default();
    let sets = keys.iter().map(|key| Ok(db.get(key)?.unwrap_or(&empty)));
    let mut sets = sets.collect::<Result<Vec<&Set>, &str>>()?;
    let intersects = name.starts_with("sinter");
    if name.starts_with("sunion") {
        let members = BTreeSet::from_iter(sets.iter().flat_map(|set| set.keys()));
        return Ok(members.into_iter().cloned().collect());
    } else if intersects {
        sets.sort_by_key(|set| set.len());
    }
    let (first, others) = sets.split_first().ok_or(SYNTAX)?;
    let is_kept = |member: &&Item| others.iter().all(|set| set.contains(*member) == intersects);
    Ok(first.keys().filter(is_kept).take(limit).cloned().collect())
}

fn count_common(db: &Db<'_>, key_count: &[u8], mut args: &[&[u8]]) -> CommandResult {
    let keys = args.split_off(..at_least(key_count, 1, NO_KEYS)?);
    let keys = keys.ok_or("ERR Number of keys can't be greater than number of args")?;
    let mut limit = usize::MAX;
    while let Some(word) = args.split_off_first() {
        if !is(word, "limit") {
            return Err(SYNTAX.into());
        }
        limit = cardinality_limit(args.split_off_first().ok_or(SYNTAX)?)?;
    }
    Ok(count(combine(db, "sinter", keys, limit)?.len()))
}
