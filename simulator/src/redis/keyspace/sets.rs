//! Sets (`t_set.c`).

use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::words::*;
use super::{Db, Entry, Set, Text};

pub(super) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let none = Set::new();
    let set = db.get(key).map(|set| set.unwrap_or(&none));
    let some = |set: &Set, most: usize| -> Vec<Text> {
        set.iter()
            .cycle()
            .skip(db.any(set.len()))
            .take(most.min(set.len()))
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
            let is_there = !set?.is_empty() && db.get::<Set>(to).and(set)?.contains(*member);
            if is_there && key != to {
                db.change::<Set>(key)?.remove(*member);
                db.change::<Set>(to)?.insert(member.to_vec());
            }
            count(is_there)
        }
        ("srandmember", []) => maybe(some(set?, 1).first()),
        ("srandmember", [most]) if int(most)? >= 0 => array(some(set?, amount(most)?).iter().map(bulk)),
        ("spop", [] | [_]) => {
            let most = args.first().map_or(Ok(1), |most| amount(most))?;
            let taken = some(set?, most);
            for member in &taken {
                db.change::<Set>(key)?.remove(member);
            }
            if args.is_empty() {
                maybe(taken.first())
            } else {
                Value::Set(taken.iter().map(bulk).collect())
            }
        }
        _ => return Ok(None),
    }))
}

fn combine(db: &Db<'_>, name: &str, keys: &[&[u8]]) -> Result<Set, &'static str> {
    let (none, mut result) = (Set::new(), Set::new());
    for (place, key) in keys.iter().enumerate() {
        let set = db.get(key)?.unwrap_or(&none);
        match place == 0 || name.starts_with("sunion") {
            true => result.extend(set.iter().cloned()),
            false => result.retain(|member| set.contains(member) == name.starts_with("sinter")),
        }
    }
    Ok(result)
}
