//! The commands for entries that were delivered and not acknowledged: `XACK`, `XPENDING`, `XCLAIM` and `XAUTOCLAIM`.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::resp::Value;

use super::group::{Delivery, Group};
use super::id::Id;
use super::stream::{entry_reply, reply_size};
use super::{Stream, quote};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Impact};

/// How many pending entries `XAUTOCLAIM` examines for each that it may claim.
const ATTEMPTS: usize = 10;

/// A key, a group and a consumer.
type Claimant<'a> = [&'a [u8]; 3];

/// Executes `XACK`.
pub(super) fn acknowledge(db: &mut Db<'_>, key: &[u8], name: &[u8], ids: &[&[u8]]) -> CommandResult {
    let Some(group) = db.get::<Stream>(key)?.and_then(|stream| stream.groups.get(name)) else {
        return Ok(count(false));
    };
    let ids = ids.iter().map(|id| Id::parse(id)).collect::<Result<Vec<_>, _>>()?;
    if !ids.iter().any(|id| group.pending.contains(id)) {
        return Ok(count(false));
    }
    let group = db.change_group(key, name, Impact::Write)?;
    Ok(count(ids.into_iter().filter(|id| group.acknowledge(*id)).count()))
}

/// Executes `XPENDING`.
pub(super) fn list(db: &Db<'_>, key: &[u8], name: &[u8], args: &[&[u8]]) -> CommandResult {
    let (min_idle, args) = match args {
        [] => return Ok(summary(db.group(key, name)?.1)),
        _ if !(3..=6).contains(&args.len()) => return Err(SYNTAX.into()),
        [word, ms, rest @ ..] if is(word, "idle") => (int(ms)?, rest),
        _ => (0, args),
    };
    let [first, last, limit, consumer @ ..] = args else {
        return Err(SYNTAX.into());
    };
    let (limit, first, last) = (
        saturate(int(limit)?.max(0)),
        Id::parse_start(first)?,
        Id::parse_end(last)?,
    );
    let (_, group) = db.group(key, name)?;
    let row = |(id, delivery): (Id, &Delivery)| {
        let (idle, deliveries) = (delivery.idle_ms(db.now_ms), Value::Integer(delivery.count));
        (idle >= min_idle).then(|| array([id.reply(), bulk(&delivery.consumer), Value::Integer(idle), deliveries]))
    };
    Ok(match consumer.first() {
        Some(consumer) => array(group.pending_of(consumer, first, last).filter_map(row).take(limit)),
        None => {
            let pending = group.pending.range(group.pending.ranks(&first, &last));
            array(pending.filter_map(|(id, delivery)| row((*id, delivery))).take(limit))
        }
    })
}

fn summary(group: &Group) -> Value {
    let (Some((first, _)), Some((last, _))) = (group.pending.first(), group.pending.last()) else {
        return array([count(false), Value::Null, Value::Null, Value::NullArray]);
    };
    let busy = group
        .consumers
        .iter()
        .filter(|(_, consumer)| !consumer.pending.is_empty());
    let busy = busy.map(|(name, consumer)| array([bulk(name), bulk(consumer.pending.len().to_string())]));
    array([count(group.pending.len()), first.reply(), last.reply(), array(busy)])
}

/// Executes `XCLAIM`. `args` are IDs, then options.
pub(super) fn claim(db: &mut Db<'_>, claimant: Claimant<'_>, min_idle: &[u8], args: &[&[u8]]) -> CommandResult {
    let [key, name, _] = claimant;
    let (stream, group) = db.group(key, name)?;
    let min_idle = int(min_idle).or(Err("ERR Invalid min-idle-time argument for XCLAIM"))?;
    let ids = Vec::from_iter(args.iter().map_while(|word| Id::parse(word).ok()));
    let (mut claim, mut last_id) = (Claim::new(claimant, min_idle, db.now_ms), Id::MIN);
    let mut options = &args[ids.len()..];
    while let Some(word) = options.split_off_first() {
        let number = |value, option| int(value).map_err(|_| format!("ERR Invalid {option} option argument for XCLAIM"));
        match (&word.to_ascii_lowercase()[..], options) {
            (b"force", _) => claim.force = true,
            (b"justid", _) => claim.just_id = true,
            (b"idle", [ms, rest @ ..]) => {
                claim.at_ms = db.now_ms.saturating_sub(number(ms, "IDLE")?);
                options = rest;
            }
            (b"time", [ms, rest @ ..]) => {
                claim.at_ms = number(ms, "TIME")?;
                options = rest;
            }
            (b"retrycount", [count, rest @ ..]) => {
                claim.count = Some(number(count, "RETRYCOUNT")?).filter(|count| *count >= 0);
                options = rest;
            }
            (b"lastid", [id, rest @ ..]) => {
                last_id = Id::parse(id)?;
                options = rest;
            }
            _ => return Err(format!("ERR Unrecognized XCLAIM option '{}'", quote(word))),
        }
    }
    if !(0..=db.now_ms).contains(&claim.at_ms) {
        claim.at_ms = db.now_ms;
    }
    let entries = ids.iter().filter_map(|id| stream.entries.get(id));
    if !claim.just_id {
        check_reply_size(entries.map(reply_size))?;
    }
    if last_id > group.last_id {
        db.change_group(key, name, Impact::Write)?.last_id = last_id;
    }
    for id in ids {
        claim.attempt(db, id)?;
    }
    Ok(array(claim.claimed))
}

/// Executes `XAUTOCLAIM`.
pub(super) fn claim_idle(
    db: &mut Db<'_>,
    claimant: Claimant<'_>,
    min_idle: &[u8],
    start: &[u8],
    mut options: &[&[u8]],
) -> CommandResult {
    let min_idle = int(min_idle).or(Err("ERR Invalid min-idle-time argument for XAUTOCLAIM"))?;
    let (mut claim, start, mut limit) = (Claim::new(claimant, min_idle, db.now_ms), Id::parse_start(start)?, 100);
    while let Some(word) = options.split_off_first() {
        match (&word.to_ascii_lowercase()[..], options) {
            (b"justid", _) => claim.just_id = true,
            (b"count", [count, rest @ ..]) => {
                let count = int(count).ok().filter(|count| (1..=i64::MAX / 16).contains(count));
                limit = saturate(count.ok_or("ERR COUNT must be > 0")?);
                options = rest;
            }
            _ => return Err(SYNTAX.into()),
        }
    }
    let pending = db.group(claimant[0], claimant[1])?.1.pending.clone();
    let mut ids = pending.range(pending.ranks(&start, &Id::MAX)).map(|(id, _)| *id);
    for id in ids.by_ref().take(limit.saturating_mul(ATTEMPTS)) {
        claim.attempt(db, id)?;
        if claim.claimed.len() + claim.deleted.len() == limit {
            break;
        }
    }
    let cursor = ids.next().unwrap_or(Id::MIN);
    Ok(array([cursor.reply(), array(claim.claimed), array(claim.deleted)]))
}

/// The settings and results of a claim.
struct Claim<'a> {
    claimant: Claimant<'a>,
    min_idle: i64,
    /// The delivery time to record.
    at_ms: i64,
    /// The delivery count to record, in place of counting this delivery.
    count: Option<i64>,
    force: bool,
    just_id: bool,
    claimed: Vec<Value>,
    /// The pending IDs that were dropped, because their entries no longer exist.
    deleted: Vec<Value>,
}

impl<'a> Claim<'a> {
    fn new(claimant: Claimant<'a>, min_idle: i64, at_ms: i64) -> Self {
        Self {
            claimant,
            min_idle,
            at_ms,
            count: None,
            force: false,
            just_id: false,
            claimed: Vec::new(),
            deleted: Vec::new(),
        }
    }

    fn attempt(&mut self, db: &mut Db<'_>, id: Id) -> Result<(), String> {
        let ([key, name, consumer], now_ms) = (self.claimant, db.now_ms);
        let (stream, group) = db.group(key, name)?;
        let (fields, deliveries) = match (stream.entries.get(&id), group.pending.get(&id)) {
            (None, Some(_)) => {
                db.change_group(key, name, Impact::Write)?.acknowledge(id);
                self.deleted.push(id.reply());
                return Ok(());
            }
            (Some(fields), Some(before)) if before.idle_ms(now_ms) >= self.min_idle => (fields.clone(), before.count),
            (Some(fields), None) if self.force => (fields.clone(), 1),
            _ => return Ok(()),
        };
        let delivery = Delivery {
            consumer: consumer.into(),
            at_ms: self.at_ms,
            count: self.count.unwrap_or(deliveries.saturating_add((!self.just_id).into())),
        };
        let group = db.change_group(key, name, Impact::Write)?;
        group.touch(consumer, now_ms);
        group.assign(id, delivery);
        self.claimed.push(if self.just_id {
            id.reply()
        } else {
            entry_reply(&(id, fields))
        });
        Ok(())
    }
}
