//! `XREAD` and `XREADGROUP`. They reply here as if they had timed out; the session decides whether to block.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use quorate::resp::Value;

use super::group::Delivery;
use super::id::Id;
use super::stream::{entry_reply, reply_size};
use super::{Stream, no_key_or_group};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Impact, Item, Table, Text, Type};

/// The most entries that a blocked read without `COUNT` gets when it wakes.
const WAKE_COUNT: usize = 1_000;

const DOLLAR_IN_GROUP: &str = "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history \
                               of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ \
                               ID would just return an empty result set.";
const NEW_WITHOUT_GROUP: &str =
    "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.";

/// The arguments of `XREAD` or `XREADGROUP`.
#[derive(Default)]
pub(in crate::redis) struct StreamRead<'a> {
    /// The group and the consumer.
    group: Option<[&'a [u8]; 2]>,
    limit: Option<usize>,
    no_ack: bool,
    /// The argument of `BLOCK`.
    pub(in crate::redis) timeout_ms: Option<u64>,
    /// Each key with its ID argument.
    streams: Vec<[&'a [u8]; 2]>,
}

/// The last ID of each stream when a read blocked. That is what `$` stands for until the read ends.
#[derive(Clone, Debug, Default)]
pub(in crate::redis) struct StreamWait(Vec<Id>);

impl<'a> StreamRead<'a> {
    pub(in crate::redis) fn parse(name: &str, mut args: &[&'a [u8]]) -> Result<Self, String> {
        let mut read = Self::default();
        let only_in_group =
            |option| format!("ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.");
        loop {
            match (&args.split_off_first().ok_or(SYNTAX)?.to_ascii_lowercase()[..], args) {
                (b"block", [ms, rest @ ..]) => {
                    read.timeout_ms = Some(timeout_ms(ms)?);
                    args = rest;
                }
                (b"count", [limit, rest @ ..]) => {
                    read.limit = Some(int(limit)?).filter(|limit| *limit > 0).map(saturate);
                    args = rest;
                }
                (b"group", [_, _, ..]) if name == "xread" => return Err(only_in_group("GROUP")),
                (b"group", [group, consumer, rest @ ..]) => {
                    read.group = Some([*group, *consumer]);
                    args = rest;
                }
                (b"noack", _) if name == "xread" => return Err(only_in_group("NOACK")),
                (b"noack", _) => read.no_ack = true,
                (b"streams", [_, ..]) => break,
                _ => return Err(SYNTAX.into()),
            }
        }
        if !args.len().is_multiple_of(2) {
            return Err(
                "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.".into(),
            );
        } else if name == "xreadgroup" && read.group.is_none() {
            return Err("ERR Missing GROUP option for XREADGROUP".into());
        }
        let (keys, ids) = args.split_at(args.len() / 2);
        read.streams = keys.iter().zip(ids).map(|(key, id)| [*key, *id]).collect();
        Ok(read)
    }

    /// Records the streams' last IDs, for a read that blocks.
    pub(in crate::redis) fn start_waiting(&self, table: Option<&Table>, now_ms: i64) -> StreamWait {
        let streams = self.streams.iter().map(|[key, _]| live_stream(table, key, now_ms));
        StreamWait(
            streams
                .map(|stream| stream.map_or(Id::MIN, |stream| stream.last_id))
                .collect(),
        )
    }

    /// Returns the arguments of a read that serves a blocked one from its first stream with new entries, if any.
    pub(in crate::redis) fn wake(
        &self,
        wait: &StreamWait,
        table: Option<&Table>,
        now_ms: i64,
    ) -> Result<Option<Vec<Text>>, &'static str> {
        for ([key, word], last_id) in self.streams.iter().zip(&wait.0) {
            let stream = live_stream(table, key, now_ms);
            let after = match self.group {
                None => Id::parse(word).unwrap_or(*last_id),
                Some([group, _]) => {
                    let group = stream
                        .ok_or("UNBLOCKED the stream key no longer exists")?
                        .groups
                        .get(group);
                    group
                        .ok_or("NOGROUP the consumer group this client was blocked on no longer exists")?
                        .last_id
                }
            };
            if stream.is_some_and(|stream| stream.top_id() > after) {
                return Ok(Some(self.args_for(key, after)));
            }
        }
        Ok(None)
    }

    fn args_for(&self, key: &[u8], after: Id) -> Vec<Text> {
        // The count is replicated, so it must not depend on the width of `usize`.
        let limit = format!("{}", self.limit.unwrap_or(WAKE_COUNT).min(i32::MAX as usize));
        let after = format!("{}-{}", after.ms, after.sequence);
        let mut args: Vec<&[u8]> = Vec::new();
        args.extend(
            self.group
                .iter()
                .flat_map(|[group, consumer]| [b"GROUP", *group, *consumer]),
        );
        args.extend(self.no_ack.then_some(&b"NOACK"[..]));
        let id = if self.group.is_some() { ">" } else { &after };
        args.extend([b"COUNT", limit.as_bytes(), b"STREAMS", key, id.as_bytes()]);
        args.into_iter().map(Text::from).collect()
    }

    pub(super) fn run(&self, db: &mut Db<'_>) -> CommandResult {
        let starts = self.streams.iter().map(|[key, id]| self.start(db, key, id));
        let starts = starts.collect::<Result<Vec<_>, _>>()?;
        let (limit, mut found) = (self.limit.unwrap_or(usize::MAX), Vec::new());
        let keys = self.streams.iter().zip(&starts);
        check_reply_size(keys.map(|([key, _], after)| self.size_of_reread(db, key, *after, limit)))?;
        for ([key, _], after) in self.streams.iter().zip(starts) {
            let entries = match self.group {
                None => {
                    let entries = db
                        .get::<Stream>(key)?
                        .into_iter()
                        .flat_map(|stream| stream.after(after));
                    Vec::from_iter(entries.take(limit).map(entry_reply))
                }
                Some(reader) if after == Id::MAX => self.deliver_new(db, key, reader, limit)?,
                Some(reader) => deliver_again(db, key, reader, after, limit)?,
            };
            // A consumer's history is reported even if it is empty.
            if !entries.is_empty() || (self.group.is_some() && after < Id::MAX) {
                found.push((bulk(key), array(entries)));
            }
        }
        Ok(match db.resp3 {
            _ if found.is_empty() => Value::NullArray,
            true => Value::Map(found.into_iter().collect()),
            false => array(found.into_iter().map(|(key, entries)| array([key, entries]))),
        })
    }

    /// Returns the ID after which to read. For `>`, that is the highest ID.
    fn start(&self, db: &Db<'_>, key: &[u8], id: &[u8]) -> Result<Id, String> {
        let stream = db.get::<Stream>(key)?;
        match (self.group, id) {
            (Some([group, _]), _) if !stream.is_some_and(|stream| stream.groups.contains(group)) => {
                Err(no_key_or_group(key, group) + " in XREADGROUP with GROUP option")
            }
            (Some(_), b"$") => Err(DOLLAR_IN_GROUP.into()),
            (None, b">") => Err(NEW_WITHOUT_GROUP.into()),
            (_, b"$") => Ok(stream.map_or(Id::MIN, |stream| stream.last_id)),
            (_, b">") => Ok(Id::MAX),
            _ => Ok(Id::parse(id)?),
        }
    }

    /// Returns the size of the entries that a read would return again if it named the key twice.
    fn size_of_reread(&self, db: &Db<'_>, key: &[u8], after: Id, limit: usize) -> usize {
        let (Ok(Some(stream)), Some(first)) = (db.get::<Stream>(key), after.next()) else {
            return 0;
        };
        let Some([group, consumer]) = self.group else {
            return stream
                .after(after)
                .take(limit)
                .map(|(_, fields)| reply_size(fields))
                .fold(0, usize::saturating_add);
        };
        let groups = stream.groups.get(group).into_iter();
        let pending = groups
            .flat_map(|group| group.pending_of(consumer, first, Id::MAX))
            .take(limit);
        pending
            .map(|(id, _)| stream.entries.get(&id).map_or(64, reply_size))
            .fold(0, usize::saturating_add)
    }

    /// Delivers the entries that the group has not read.
    fn deliver_new(&self, db: &mut Db<'_>, key: &[u8], reader: [&[u8]; 2], limit: usize) -> Result<Vec<Value>, String> {
        let ((stream, group), now_ms) = (db.group(key, reader[0])?, db.now_ms);
        let entries = Vec::from_iter(stream.after(group.last_id).take(limit).cloned());
        let Some(&(last_id, _)) = entries.last() else {
            return Ok(Vec::new());
        };
        let entries_read = entries.iter().fold(group.entries_read, |read, (id, _)| match read {
            Some(read) if !stream.has_gap_from(*id) => Some(read.saturating_add(1)),
            _ => stream.added_through(*id),
        });
        let group = db.change_group(key, reader[0], Impact::Write)?;
        group.last_id = last_id;
        group.entries_read = entries_read;
        group.touch(reader[1], now_ms);
        let delivery = Delivery {
            consumer: Item::from(reader[1]),
            at_ms: now_ms,
            count: 1,
        };
        if !self.no_ack {
            for (id, _) in &entries {
                group.assign(*id, delivery.clone());
            }
        }
        Ok(entries.iter().map(entry_reply).collect())
    }
}

/// Delivers a consumer's pending entries. One that was deleted has no fields.
fn deliver_again(
    db: &mut Db<'_>,
    key: &[u8],
    reader: [&[u8]; 2],
    after: Id,
    limit: usize,
) -> Result<Vec<Value>, String> {
    let ((stream, group), now_ms) = (db.group(key, reader[0])?, db.now_ms);
    let pending = group
        .pending_of(reader[1], after.next().unwrap_or(Id::MAX), Id::MAX)
        .take(limit);
    let entries = Vec::from_iter(pending.map(|(id, _)| (id, stream.entries.get(&id).cloned())));
    let delivers = entries.iter().any(|(_, fields)| fields.is_some());
    let group = db.change_group(
        key,
        reader[0],
        if delivers { Impact::Write } else { Impact::Replicated },
    )?;
    group.touch(reader[1], now_ms);
    let replies = entries
        .into_iter()
        .map(|(id, fields)| match fields.zip(group.pending.get_mut(&id)) {
            Some((fields, delivery)) => {
                delivery.at_ms = now_ms;
                delivery.count = delivery.count.saturating_add(1);
                entry_reply(&(id, fields))
            }
            None => array([id.reply(), Value::NullArray]),
        });
    Ok(replies.collect())
}

fn live_stream<'a>(table: Option<&'a Table>, key: &[u8], now_ms: i64) -> Option<&'a Stream> {
    Stream::of(&table?.get(key).filter(|entry| entry.is_live(now_ms))?.object)
}
