//! `XINFO`: describes streams, groups and consumers.

use quorate::resp::Value;

use super::group::{Consumer, Group};
use super::id::Id;
use super::stream::entry_reply;
use super::{Stream, bad_subcommand, no_group};
use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{CommandResult, Db, Item};

pub(super) fn run(db: &Db<'_>, subcommand: &[u8], key: &[u8], args: &[&[u8]]) -> CommandResult {
    let stream = db.get::<Stream>(key)?.ok_or("ERR no such key")?;
    Ok(match (&subcommand.to_ascii_lowercase()[..], args) {
        (b"stream", []) => brief(stream),
        (b"stream", [word]) if is(word, "full") => full(stream, 10),
        (b"stream", [word, option, limit]) if is(word, "full") && is(option, "count") => match int(limit)? {
            ..0 => full(stream, 10),
            limit => full(stream, zero_as_unlimited(saturate(limit))),
        },
        (b"groups", []) => array(stream.groups.iter().map(|(name, group)| {
            let sizes = [
                ("name", bulk(name)),
                ("consumers", count(group.consumers.len())),
                ("pending", count(group.pending.len())),
            ];
            map(sizes.into_iter().chain(progress(stream, group)))
        })),
        (b"consumers", [name]) => {
            let group = stream.groups.get(*name).ok_or_else(|| no_group(key, name))?;
            array(group.consumers.iter().map(|(name, consumer)| {
                map([
                    ("name", bulk(name)),
                    ("pending", count(consumer.pending.len())),
                    (
                        "idle",
                        Value::Integer(db.now_ms.saturating_sub(consumer.seen_ms).max(0)),
                    ),
                ])
            }))
        }
        _ => return Err(bad_subcommand("XINFO", subcommand)),
    })
}

fn brief(stream: &Stream) -> Value {
    map(counters(stream).into_iter().chain([
        ("groups", count(stream.groups.len())),
        ("first-entry", stream.entries.first().map_or(Value::Null, entry_reply)),
        ("last-entry", stream.entries.last().map_or(Value::Null, entry_reply)),
    ]))
}

/// Describes a stream with up to `limit` items in each list of entries.
fn full(stream: &Stream, limit: usize) -> Value {
    let groups = stream.groups.iter().map(|(name, group)| {
        let pending = group.pending.iter().take(limit).map(|(id, delivery)| {
            let [at, deliveries] = [delivery.at_ms, delivery.count].map(Value::Integer);
            array([id.reply(), bulk(&delivery.consumer), at, deliveries])
        });
        let consumers = group
            .consumers
            .iter()
            .map(|consumer| full_consumer(group, consumer, limit));
        let lists = [
            ("pel-count", count(group.pending.len())),
            ("pending", array(pending)),
            ("consumers", array(consumers)),
        ];
        map([("name", bulk(name))]
            .into_iter()
            .chain(progress(stream, group))
            .chain(lists))
    });
    map(counters(stream).into_iter().chain([
        ("entries", array(stream.entries.iter().take(limit).map(entry_reply))),
        ("groups", array(groups)),
    ]))
}

fn full_consumer(group: &Group, (name, consumer): &(Item, Consumer), limit: usize) -> Value {
    let pending = group
        .pending_of(name, Id::MIN, Id::MAX)
        .take(limit)
        .map(|(id, delivery)| {
            array([
                id.reply(),
                Value::Integer(delivery.at_ms),
                Value::Integer(delivery.count),
            ])
        });
    map([
        ("name", bulk(name)),
        ("seen-time", Value::Integer(consumer.seen_ms)),
        ("pel-count", count(consumer.pending.len())),
        ("pending", array(pending)),
    ])
}

fn counters(stream: &Stream) -> [(&'static str, Value); 7] {
    [
        ("length", count(stream.entries.len())),
        ("radix-tree-keys", count(stream.nodes.len())),
        // There is no radix tree. One with these keys has at least this many nodes.
        ("radix-tree-nodes", count(stream.nodes.len() + 1)),
        ("last-generated-id", stream.last_id.reply()),
        ("max-deleted-entry-id", stream.max_deleted_id.reply()),
        ("entries-added", Value::Integer(stream.entries_added)),
        ("recorded-first-entry-id", stream.first_id().reply()),
    ]
}

fn progress(stream: &Stream, group: &Group) -> [(&'static str, Value); 3] {
    [
        ("last-delivered-id", group.last_id.reply()),
        ("entries-read", group.entries_read.map_or(Value::Null, Value::Integer)),
        ("lag", stream.lag(group).map_or(Value::Null, Value::Integer)),
    ]
}
