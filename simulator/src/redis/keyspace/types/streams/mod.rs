//! Streams (`t_stream.c`). Changes to consumer groups are writes, but they do not abort a `WATCH`.

mod entries;
mod group;
mod groups;
mod id;
mod info;
mod pending;
mod read;
mod stream;

use alloc::format;
use alloc::string::String;

use quorate::resp::Value;

use crate::redis::keyspace::convert::*;
use crate::redis::keyspace::{Db, Impact};
use crate::redis::text;
use group::Group;
pub(in crate::redis) use read::{StreamRead, StreamWait};
pub(in crate::redis::keyspace) use stream::Stream;

pub(crate) fn run(db: &mut Db<'_>, name: &str, args: &[&[u8]]) -> Result<Option<Value>, String> {
    Ok(Some(match (name, args) {
        ("xadd", [key, args @ ..]) => entries::append(db, key, args)?,
        ("xtrim", [key, args @ ..]) => entries::trim(db, key, args)?,
        ("xdel", [key, ids @ ..]) => entries::delete(db, key, ids)?,
        ("xsetid", [key, id, options @ ..]) => entries::set_id(db, key, id, options)?,
        ("xlen", [key]) => count(db.get::<Stream>(key)?.map_or(0, |stream| stream.entries.len())),
        ("xrange", [key, first, last, options @ ..]) | ("xrevrange", [key, last, first, options @ ..]) => {
            entries::range(db, name, key, [first, last], options)?
        }
        ("xread" | "xreadgroup", args) => StreamRead::parse(name, args)?.run(db)?,
        ("xack", [key, group, ids @ ..]) => pending::acknowledge(db, key, group, ids)?,
        ("xpending", [key, group, args @ ..]) => pending::list(db, key, group, args)?,
        ("xclaim", [key, group, consumer, min_idle, args @ ..]) => {
            pending::claim(db, [key, group, consumer], min_idle, args)?
        }
        ("xautoclaim", [key, group, consumer, min_idle, start, options @ ..]) => {
            pending::claim_idle(db, [key, group, consumer], min_idle, start, options)?
        }
        ("xgroup|help", _) => help("xgroup"),
        ("xinfo|help", _) => help("xinfo"),
        (_, [subcommand, key, group, args @ ..]) if name.starts_with("xgroup|") => {
            return groups::run(db, subcommand, key, group, args);
        }
        (_, [subcommand, key, args @ ..]) if name.starts_with("xinfo|") => info::run(db, subcommand, key, args)?,
        _ => return Ok(None),
    }))
}

impl Db<'_> {
    /// Returns a stream and one of its groups, or a `NOGROUP` error.
    fn group(&self, key: &[u8], name: &[u8]) -> Result<(&Stream, &Group), String> {
        let found = self
            .get::<Stream>(key)?
            .and_then(|stream| Some((stream, stream.groups.get(name)?)));
        found.ok_or_else(|| no_key_or_group(key, name))
    }

    /// Opens a group that exists for writing, and records the change.
    fn change_group(&mut self, key: &[u8], name: &[u8], impact: Impact) -> Result<&mut Group, String> {
        self.group(key, name)?;
        self.record(impact);
        let group = self.open::<Stream>(key)?.groups.get_mut(name);
        group.ok_or_else(|| no_key_or_group(key, name))
    }
}

fn no_key_or_group(key: &[u8], group: &[u8]) -> String {
    format!(
        "NOGROUP No such key '{}' or consumer group '{}'",
        quote(key),
        quote(group)
    )
}

fn no_group(key: &[u8], group: &[u8]) -> String {
    format!(
        "NOGROUP No such consumer group '{}' for key name '{}'",
        quote(group),
        quote(key)
    )
}

fn bad_subcommand(command: &str, subcommand: &[u8]) -> String {
    let subcommand = quote(subcommand);
    format!("ERR unknown subcommand or wrong number of arguments for '{subcommand}'. Try {command} HELP.")
}

/// Returns an argument for use in an error, which cannot hold line breaks.
fn quote(word: &[u8]) -> String {
    text(word).replace(['\r', '\n'], " ")
}
