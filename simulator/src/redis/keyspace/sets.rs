//! Sets (`t_set.c`).

use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::convert::*;
use super::{Db, Entry, Set, Text};

pub(super) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let empty = Set::new();
    let set = db.get(key).map(|set| set.unwrap_or(&empty));
    let sample = |set: &Set, limit: usize| -> Vec<Text> {
        set.iter()
            .cycle()
            .skip(db.random_index(set.len()))
            .take(limit.min(set.len()))
            .cloned()
            .collect()
    };
    Ok(Some(match (name, args) {
        ("scard", []) => count(set?.len()),
        ("sismember", [member]) => count(set?.contains(*member)),
        ("smismember", members) => set.map(|set| array(members.iter().map(|member| count(set.contains(*member)))))?,
        ("smembers" | "sinter" | "sunion" | "sdiff", _) => {
            Value::Set(combine(db, name, all)?.iter().map(bulk).collect())
        }
        ("sinterstore" | "sunionstore" | "sdiffstore", keys) => {
            let set = combine(db, name, keys)?;
            let size = set.len();
            if db.remove(key).is_some() || size > 0 {
                db.put(key, Entry::of(set, None));
            }
            count(size)
        }
        ("sadd" | "srem", members) => {
            let set = db.open::<Set>(key)?;
            let changed = members.iter().filter(|member| {
                if name == "sadd" {
                    set.insert(member.to_vec())
                } else {
                    set.remove(**member)
                }
            });
            let changed = changed.count();
            db.changes(changed)
        }
        ("smove", [to, member]) => {
            let is_member = !set?.is_empty() && db.get::<Set>(to).and(set)?.contains(*member);
            if is_member && key != to {
                db.change::<Set>(key)?.remove(*member);
                db.change::<Set>(to)?.insert(member.to_vec());
            }
            count(is_member)
        }
        ("srandmember", []) => bulk_or_null(sample(set?, 1).first()),
        ("srandmember", [limit]) if int(limit)? >= 0 => array(sample(set?, amount(limit)?).iter().map(bulk)),
        ("spop", [] | [_]) => {
            let limit = args.first().map_or(Ok(1), |limit| amount(limit))?;
            let taken = sample(set?, limit);
            for member in &taken {
                db.change::<Set>(key)?.remove(member);
            }
            if args.is_empty() {
                bulk_or_null(taken.first())
            } else {
                Value::Set(taken.iter().map(bulk).collect())
            }
        }
        _ => return Ok(None),
    }))
}

fn combine(db: &Db<'_>, name: &str, keys: &[&[u8]]) -> Result<Set, &'static str> {
    let (empty, mut result) = (Set::new(), Set::new());
    for (index, key) in keys.iter().enumerate() {
        let set = db.get(key)?.unwrap_or(&empty);
        match index == 0 || name.starts_with("sunion") {
            true => result.extend(set.iter().cloned()),
            false => result.retain(|member| set.contains(member) == name.starts_with("sinter")),
        }
    }
    Ok(result)
}
