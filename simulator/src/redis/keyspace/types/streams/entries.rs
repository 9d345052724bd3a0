//! The commands that add, remove and list a stream's entries.

use alloc::vec::Vec;

use quorate::resp::Value;

use super::id::Id;
use super::stream::{NODE_ENTRIES, Stream, Threshold, entry_reply};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Impact, Item};
use crate::redis::ok;

/// Executes `XADD`.
pub(super) fn append(db: &mut Db<'_>, key: &[u8], mut args: &[&[u8]]) -> CommandResult {
    let options = Options::parse("xadd", &mut args)?;
    let wanted = args.split_off_first().map(|word| NewId::parse(word)).transpose()?;
    let trimming = options.trimming("xadd")?;
    let wanted = if !args.is_empty() && args.len().is_multiple_of(2) {
        wanted
    } else {
        None
    };
    let wanted = wanted.ok_or_else(|| wrong_arity("xadd"))?;
    if wanted == NewId::Exact(Id::MIN) {
        return Err("ERR The ID specified in XADD must be greater than 0-0".into());
    }
    let last = match db.get::<Stream>(key)? {
        None if options.must_exist => return Ok(Value::Null),
        stream => stream.map_or(Id::MIN, |stream| stream.last_id),
    };
    let id = wanted.after(last, db.now_ms)?;
    let stream = db.change::<Stream>(key)?;
    stream.append(id, args.iter().map(|word| Item::from(*word)).collect());
    if let Some(trimming) = trimming {
        trimming.apply(stream);
    }
    Ok(id.reply())
}

/// Executes `XTRIM`.
pub(super) fn trim(db: &mut Db<'_>, key: &[u8], mut args: &[&[u8]]) -> CommandResult {
    let trimming = Options::parse("xtrim", &mut args)?.trimming("xtrim")?;
    let (Some(trimming), Some(_)) = (trimming, db.get::<Stream>(key)?) else {
        return Ok(count(false));
    };
    let stream = db.open::<Stream>(key)?;
    let nodes = stream.nodes.len();
    let removed = trimming.apply(stream);
    // An exact trim may have left a node without entries.
    if stream.nodes.len() < nodes {
        db.record(Impact::Replicated);
    }
    Ok(db.changes(removed))
}

/// Executes `XDEL`.
pub(super) fn delete(db: &mut Db<'_>, key: &[u8], ids: &[&[u8]]) -> CommandResult {
    if db.get::<Stream>(key)?.is_none() {
        return Ok(count(false));
    }
    let ids = ids.iter().map(|id| Id::parse(id)).collect::<Result<Vec<_>, _>>()?;
    let stream = db.open::<Stream>(key)?;
    let removed = ids.into_iter().filter(|id| stream.delete(*id)).count();
    Ok(db.changes(removed))
}

/// Executes `XSETID`.
pub(super) fn set_id(db: &mut Db<'_>, key: &[u8], id: &[u8], mut options: &[&[u8]]) -> CommandResult {
    let (id, mut added, mut max_deleted) = (Id::parse(id)?, None, Id::MIN);
    while let Some(word) = options.split_off_first() {
        let value = options.split_off_first().ok_or(SYNTAX)?;
        match either(word, "entriesadded", "maxdeletedid")? {
            true if int(value)? < 0 => return Err("ERR entries_added must be positive".into()),
            true => added = Some(int(value)?),
            false if id < Id::parse(value)? => {
                return Err("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id".into());
            }
            false => max_deleted = Id::parse(value)?,
        }
    }
    let stream = db.get::<Stream>(key)?.ok_or("ERR no such key")?;
    if id < stream.top_id() {
        return Err("ERR The ID specified in XSETID is smaller than the target stream top item".into());
    } else if added.is_some_and(|added| added < stream.entries.len() as i64) {
        return Err("ERR The entries_added specified in XSETID is smaller than the target stream length".into());
    }
    db.record(Impact::Write);
    let stream = db.open::<Stream>(key)?;
    stream.last_id = id;
    stream.entries_added = added.unwrap_or(stream.entries_added);
    if max_deleted > Id::MIN {
        stream.max_deleted_id = max_deleted;
    }
    Ok(ok())
}

/// Executes `XRANGE` or `XREVRANGE`.
pub(super) fn range(db: &Db<'_>, name: &str, key: &[u8], bounds: [&[u8]; 2], mut options: &[&[u8]]) -> CommandResult {
    let (first, last, mut limit) = (Id::parse_start(bounds[0])?, Id::parse_end(bounds[1])?, usize::MAX);
    while let Some(word) = options.split_off_first() {
        if !is(word, "count") {
            return Err(SYNTAX.into());
        }
        limit = saturate(int(options.split_off_first().ok_or(SYNTAX)?)?.max(0));
    }
    let Some(stream) = db.get::<Stream>(key)? else {
        return Ok(array([]));
    };
    let entries = stream.entries.range(stream.entries.ranks(&first, &last));
    Ok(match name {
        _ if limit == 0 => Value::NullArray,
        "xrange" => array(entries.take(limit).map(entry_reply)),
        _ => array(entries.rev().take(limit).map(entry_reply)),
    })
}

/// The ID argument of `XADD`: `*`, `ms-*` or a whole ID.
#[derive(Clone, Copy, PartialEq)]
enum NewId {
    Automatic,
    InMillisecond(u64),
    Exact(Id),
}

impl NewId {
    fn parse(word: &[u8]) -> Result<Self, &'static str> {
        Ok(match word.strip_suffix(b"-*") {
            _ if word == b"*" => Self::Automatic,
            Some(ms) if !ms.contains(&b'-') => Self::InMillisecond(Id::parse(ms)?.ms),
            _ => Self::Exact(Id::parse(word)?),
        })
    }

    /// Returns the ID for a stream whose last one is `last`.
    fn after(self, last: Id, now_ms: i64) -> Result<Id, &'static str> {
        let next = last.next();
        let next = next.ok_or("ERR The stream has exhausted the last possible ID, unable to add more items")?;
        match self {
            Self::Automatic => Ok(next.max(Id::new(now_ms.cast_unsigned(), 0))),
            Self::InMillisecond(ms) if ms >= next.ms => Ok(next.max(Id::new(ms, 0))),
            Self::Exact(id) if id >= next => Ok(id),
            _ => Err("ERR The ID specified in XADD is equal or smaller than the target stream top item"),
        }
    }
}

/// The options of `XADD` and `XTRIM`.
#[derive(Default)]
struct Options {
    threshold: Option<Threshold>,
    is_approximate: bool,
    limit: Option<usize>,
    must_exist: bool,
}

impl Options {
    /// Removes the options from the start of `args`.
    fn parse(name: &str, args: &mut &[&[u8]]) -> Result<Self, &'static str> {
        let mut options = Self::default();
        while let [word, rest @ ..] = *args {
            *args = match (&word.to_ascii_lowercase()[..], rest) {
                (b"maxlen" | b"minid", [_, ..]) if options.threshold.is_some() => {
                    return Err("ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
                }
                (kind @ (b"maxlen" | b"minid"), [b"~" | b"=", value, after @ ..] | [value, after @ ..]) => {
                    options.is_approximate = rest[0] == b"~";
                    options.threshold = Some(match kind {
                        b"minid" => Threshold::MinId(Id::parse(value)?),
                        _ => Threshold::MaxLen(int(value).and(at_least(
                            value,
                            0,
                            "ERR The MAXLEN argument must be >= 0.",
                        ))?),
                    });
                    after
                }
                (b"limit", [value, after @ ..]) => {
                    options.limit = Some(int(value).and(at_least(value, 0, "ERR The LIMIT argument must be >= 0."))?);
                    after
                }
                (b"nomkstream", _) if name == "xadd" => {
                    options.must_exist = true;
                    rest
                }
                _ if name == "xadd" => break,
                _ => return Err(SYNTAX),
            };
        }
        Ok(options)
    }

    fn trimming(&self, name: &str) -> Result<Option<Trimming>, &'static str> {
        match (self.threshold, self.limit) {
            (None, Some(1..)) => Err("ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"),
            (None, _) if name == "xtrim" => Err("ERR syntax error, XTRIM must be called with a trimming strategy"),
            (_, Some(_)) if !self.is_approximate => {
                Err("ERR syntax error, LIMIT cannot be used without the special ~ option")
            }
            (None, _) => Ok(None),
            (Some(threshold), _) if !self.is_approximate => Ok(Some(Trimming::Exact(threshold))),
            (Some(threshold), limit) => {
                let limit = limit.map_or(100 * usize::from(NODE_ENTRIES), zero_as_unlimited);
                Ok(Some(Trimming::Approximate { threshold, limit }))
            }
        }
    }
}

#[derive(Clone, Copy)]
enum Trimming {
    Exact(Threshold),
    Approximate { threshold: Threshold, limit: usize },
}

impl Trimming {
    /// Returns the number of entries removed.
    fn apply(self, stream: &mut Stream) -> usize {
        match self {
            Self::Exact(threshold) => stream.trim_exactly(threshold),
            Self::Approximate { threshold, limit } => stream.trim_nodes(threshold, limit),
        }
    }
}
