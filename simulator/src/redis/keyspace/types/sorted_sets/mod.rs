//! The commands of sorted sets (`t_zset.c`).

mod combine;
mod ranges;
mod set;

use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Item, random};
use ranges::Query;
pub(in crate::redis::keyspace) use set::BTreeSet;

/// A score and its member.
type Member = (f64, Item);

pub(crate) fn run(db: &mut Db<'_>, name: &str, all: &[&[u8]]) -> Result<Option<Value>, String> {
    let [key, args @ ..] = all else { return Ok(None) };
    let empty = BTreeSet::default();
    let open = |key| db.get(key).map(|set| set.unwrap_or(&empty));
    let set = open(key);
    let score_of = |set: &BTreeSet, member| set.get(member).map_or(Value::Null, Value::Double);
    Ok(Some(match (name, args) {
        ("zcard", []) => count(set?.len()),
        ("zscore", [member]) => score_of(set?, member),
        ("zmscore", members) => set.map(|set| array(members.iter().map(|member| score_of(set, member))))?,
        ("zrank", [member]) => set?.rank(member).map_or(Value::Null, count),
        ("zrevrank", [member]) => {
            let set = set?;
            set.rank(member).map_or(Value::Null, |rank| count(set.len() - 1 - rank))
        }
        ("zadd", words) => add_members(db, key, words)?,
        ("zincrby", [by, member]) => add_members(db, key, &[b"incr", by, member])?,
        ("zrem", members) => remove(db, key, members.iter().copied())?,
        ("zcount" | "zlexcount", [from, to]) => count(Query::parse(name, &[])?.ranks(set, from, to)?.len()),
        ("zremrangebyrank" | "zremrangebyscore" | "zremrangebylex", [from, to]) => {
            let found = Query::parse(name, &[])?.find(set, from, to)?;
            remove(db, key, found.iter().map(|(_, member)| &member[..]))?
        }
        (
            "zrange" | "zrevrange" | "zrangebyscore" | "zrevrangebyscore" | "zrangebylex" | "zrevrangebylex",
            [from, to, options @ ..],
        ) => {
            let query = Query::parse(name, options)?;
            members_reply(db, &query.find(set, from, to)?, query.with_scores)
        }
        ("zrangestore", [source, from, to, options @ ..]) => {
            let found = Query::parse(name, options)?.find(open(source), from, to)?;
            db.store(key, found.len(), BTreeSet::from_iter(found))
        }
        ("zunion" | "zinter" | "zdiff" | "zintercard", _) => combine::run(db, name, None, all)?,
        ("zunionstore" | "zinterstore" | "zdiffstore", args) => combine::run(db, name, Some(key), args)?,
        ("zrandmember", []) => bulk_or_null(db.sample(set?.by_member(), 1).next().map(|(member, _)| member)),
        ("zrandmember", [limit, options @ ..]) => {
            let (limit, with_scores) = random::parse_count(limit, options, "withscores")?;
            let found = db.draw(set?.by_member(), limit, |(member, _)| member.len())?;
            let found = Vec::from_iter(found.map(|(member, score)| (score.value(), member.clone())));
            members_reply(db, &found, with_scores)
        }
        ("zpopmin" | "zpopmax", []) => scored(&pop(db, key, name == "zpopmin", 1)?, false),
        ("zpopmin" | "zpopmax", [limit]) => scored(&pop(db, key, name == "zpopmin", amount(limit)?)?, db.resp3),
        ("zpopmin" | "zpopmax", _) => return Err(SYNTAX.into()),
        ("bzpopmin" | "bzpopmax", [.., seconds]) => {
            timeout(seconds)?;
            for key in &all[..args.len()] {
                if let Some((score, member)) = pop(db, key, name == "bzpopmin", 1)?.pop() {
                    return Ok(Some(array([bulk(key), bulk(member), Value::Double(score)])));
                }
            }
            Value::NullArray
        }
        ("zmpop" | "bzmpop", _) => {
            let request = MultiPop::parse(name, all, ["min", "max"])?;
            for key in request.keys {
                let taken = pop(db, key, request.from_start, request.limit)?;
                if !taken.is_empty() {
                    return Ok(Some(array([bulk(key), scored(&taken, true)])));
                }
            }
            Value::NullArray
        }
        _ => return Ok(None),
    }))
}

/// Executes `ZADD`. `words` follow the key.
pub(super) fn add_members(db: &mut Db<'_>, key: &[u8], words: &[&[u8]]) -> CommandResult {
    const OPTIONS: [&str; 6] = ["nx", "xx", "gt", "lt", "ch", "incr"];
    let (options, words) = words.split_at(
        words
            .iter()
            .take_while(|word| OPTIONS.iter().any(|known| is(word, known)))
            .count(),
    );
    let [nx, xx, gt, lt, ch, incr] = OPTIONS.map(|known| options.iter().any(|word| is(word, known)));
    let pairs = pairs("zadd", words)
        .ok()
        .filter(|pairs| !pairs.is_empty())
        .ok_or(SYNTAX)?;
    if nx && xx {
        return Err("ERR XX and NX options at the same time are not compatible".into());
    } else if u8::from(nx) + u8::from(gt) + u8::from(lt) > 1 {
        return Err("ERR GT, LT, and/or NX options at the same time are not compatible".into());
    } else if incr && pairs.len() > 1 {
        return Err("ERR INCR option supports a single increment-element pair".into());
    }
    let values = pairs
        .iter()
        .map(|[value, _]| float(value))
        .collect::<Result<Vec<_>, _>>()?;
    let (set, mut added, mut changed, mut last) = (db.open::<BTreeSet>(key)?, 0, 0, Value::Null);
    for ([_, member], value) in pairs.iter().zip(values) {
        let before = set.get(member);
        let value = value + if incr { before.unwrap_or(0.0) } else { 0.0 };
        if before.map_or(xx, |before| nx || (gt && value <= before) || (lt && value >= before)) {
            continue;
        } else if value.is_nan() {
            return Err("ERR resulting score is not a number (NaN)".into());
        }
        set.insert((*member).into(), value);
        added += usize::from(before.is_none());
        changed += usize::from(before != Some(value));
        last = Value::Double(value);
    }
    db.changes(changed);
    Ok(if incr {
        last
    } else {
        count(if ch { changed } else { added })
    })
}

fn members_reply(db: &Db<'_>, members: &[Member], with_scores: bool) -> Value {
    match with_scores {
        true => scored(members, db.resp3),
        false => array(members.iter().map(|(_, member)| bulk(member))),
    }
}

fn scored(members: &[Member], nested: bool) -> Value {
    paired(
        members
            .iter()
            .map(|(score, member)| [bulk(member), Value::Double(*score)]),
        nested,
    )
}

fn remove<'a>(db: &mut Db<'_>, key: &[u8], members: impl Iterator<Item = &'a [u8]>) -> CommandResult {
    let set = db.open::<BTreeSet>(key)?;
    let removed = members.filter(|member| set.remove(member)).count();
    Ok(db.changes(removed))
}

fn pop(db: &mut Db<'_>, key: &[u8], lowest: bool, limit: usize) -> Result<Vec<Member>, String> {
    let Some(set) = db.get::<BTreeSet>(key)? else {
        return Ok(Vec::new());
    };
    let taken = ranges::take(set, 0..set.len(), !lowest, 0, limit);
    remove(db, key, taken.iter().map(|(_, member)| &member[..]))?;
    Ok(taken)
}
